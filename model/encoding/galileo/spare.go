package galileo

import (
	"slices"

	"nines/model"
)

// maxDomains that lie in each other, as in the language.
const maxDomains = 15

// spare says whether an event is a gate with spares.
func (e *event) spare() bool {
	return e.gate == "csp" || e.gate == "wsp" || e.gate == "hsp" || e.gate == "spare"
}

// shared says whether several spare gates list a basic event.
func shared(m *event) bool { return len(m.spareOf) > 1 }

// findSpares finds the spare gates that are standbys, and what triggers do to their parts.
func (r *decoder) findSpares() {
	var gates []*event
	for _, g := range r.all {
		if !g.spare() {
			continue
		}
		gates = append(gates, g)
		for i, m := range g.inputs {
			switch n := len(m.spareOf); {
			case m.gate != "":
				r.errorf("E125", g.at, "If the spare fails at the same rate while it is idle, use an `and` gate instead.",
					"%q has the gate %q as an input, but a spare gate only supports basic events.", g.name, m.name)
				return
			case n > 0 && m.spareOf[n-1] == g:
				r.errorf("E125", g.at, "Remove one of them.", "%q lists %q twice.", g.name, m.name)
				return
			case i > 0:
				r.dormancy(g, m)
			}
			m.spareOf = append(m.spareOf, g)
		}
	}
	for _, g := range gates {
		// Spares that fail as fast as all others, and serve nobody else, are only redundant.
		g.standby = slices.ContainsFunc(g.inputs[1:], func(m *event) bool { return m.dorm < 1 }) || slices.ContainsFunc(g.inputs, shared)
		if g.standby {
			r.checkStandby(g)
		}
	}
	seen := map[*event]bool{}
	for _, g := range gates {
		if r.Failed || !g.standby || seen[g] {
			continue
		}
		seen[g] = true
		var members []*event
		linked := []*event{g} // by spares that they share
		for i := 0; i < len(linked); i++ {
			for _, m := range linked[i].inputs {
				if seen[m] {
					continue
				}
				seen[m], members = true, append(members, m)
				for _, other := range m.spareOf {
					if !seen[other] {
						seen[other], linked = true, append(linked, other)
					}
				}
			}
		}
		r.depend(linked, members)
	}
}

// dormancy checks at which speed m waits as a spare of g. Tools differ on what a csp or hsp does
// with a dorm that says otherwise.
func (r *decoder) dormancy(g, m *event) {
	usual, known := map[string]float64{"csp": 0, "hsp": 1}[g.gate]
	switch {
	case m.dorm > 1:
		r.errorf("E123", m.at, "", "`dorm` of the spare %q must be at most 1, but it is %g.", m.name, m.dorm)
	case m.dorm == unsaid && known:
		m.dorm = usual
	case m.dorm == unsaid:
		r.errorf("E125", m.at, "Add `dorm=0` if it cannot fail while idle, or `dorm=1` if it fails at the full rate.",
			"%q is a spare of %q, but has no dormancy factor.", m.name, g.name)
	case known && m.dorm != usual:
		r.errorf("E125", g.at, "Change the gate to `wsp`, which uses the spare's `dorm`.",
			"%q has the gate type `%s`, but its spare %q has `dorm=%g`, which contradicts that.", g.name, g.gate, m.name, m.dorm)
	}
}

// checkStandby refuses what a standby would do otherwise than the gate.
func (r *decoder) checkStandby(g *event) {
	refuse := func(help, format string, args ...any) { r.errorf("E125", g.at, help, format, args...) }
	common, first := false, g.inputs[0]
	if shared(first) {
		refuse("Give each spare gate its own first input.",
			"%q has %q as its primary, but another spare gate lists it too.", g.name, first.name)
	}
	for i, m := range g.inputs {
		switch {
		case m.chance > 0:
			refuse("Replace its `prob` with a `lambda`.",
				"%q is a spare gate, so its input %q needs a failure rate, not only a probability.", g.name, m.name)
		case i == 0:
		case m.dorm != g.inputs[1].dorm:
			refuse("Give them the same `dorm`.",
				"The spares %q and %q of %q have different dormancy factors, which is not supported.", g.inputs[1].name, m.name, g.name)
		case m.ages() && m.dorm > 0 && m.dorm < 1:
			refuse("Use `dorm=0` or `dorm=1`, or give it a constant rate with `lambda`.",
				"%q, a spare of %q, has a failure rate that changes with age. The format does not define how `dorm=%g` affects that.", m.name, g.name, m.dorm)
		case m.inputOf != nil:
			refuse("Use a separate event for each gate.",
				"%q is both a spare of %q and an input of %q, so it is unclear whether it starts out idle.", m.name, g.name, m.inputOf.name)
		case common && !shared(m):
			refuse("List the gate's own spares before the shared ones.",
				"%q lists its own spare %q after a shared spare, but nines always uses a gate's own spares first.", g.name, m.name)
		}
		common = common || shared(m)
	}
	if r.repairs {
		r.Report(model.Warning, "W155", g.at, "Check that this matches your system before you compare results with another tool.",
			"%q has both spares and repairs. nines assumes that a repaired component becomes an idle spare.", g.name)
	}
}

// depend lets standbys that share spares, and their members, go down with triggers. One that
// takes down all members takes down the gates. Of others each gate has to know which members are left,
// so they are domains.
func (r *decoder) depend(gates, members []*event) {
	hits := map[*event]int{}
	for _, m := range members {
		for _, t := range m.triggers {
			hits[t]++
		}
	}
	domains := map[*event][]*event{}
	for _, m := range members {
		kept := m.triggers[:0]
		for _, t := range m.triggers {
			if hits[t] == len(members) {
				if m == members[0] {
					for _, g := range gates {
						g.triggers = append(g.triggers, t)
					}
				}
				kept = append(kept, t)
				continue
			}
			if domains[t] == nil {
				if domains[t] = r.domainsOf(t); domains[t] == nil {
					r.errorf("E125", t.at, "Make the trigger a basic event with its own failure rate, or an `or` of a few such events.",
						"%q takes down %q but not the rest of its spare group, which is only supported for simple triggers.", t.name, m.name)
					return
				}
				if len(gates) > 1 && hits[t] > 1 {
					r.Report(model.Warning, "W156", t.at, "If the order matters, give each gate its own spare.",
						"Results may differ from other tools: %q takes down several events at once, "+
							"and the format does not define which gate then gets a shared spare.", t.name)
				}
			}
			for _, cause := range domains[t] {
				if !slices.Contains(m.causes, cause) {
					m.causes = append(m.causes, cause)
				}
			}
			if len(m.causes) > maxDomains {
				r.errorf("E125", m.at, "Combine some of the triggers into one event.", "%q depends on more than %d triggers.", m.name, maxDomains)
				return
			}
		}
		m.triggers = kept
	}
}

// domainsOf lists the basic events of which each is enough for trigger t, and makes them domains; nil
// if they cannot be.
func (r *decoder) domainsOf(t *event) []*event {
	const most = 100 // events that are looked into
	var causes []*event
	for todo, n := []*event{t}, 0; n < len(todo); n++ {
		switch e := todo[n]; {
		case len(todo)+len(e.inputs) > most || len(e.triggers) > 0:
			return nil
		case e.gate == "or":
			todo = append(todo, e.inputs...)
		case e.gate != "" || e.law == nil || len(e.spareOf) > 0:
			return nil
		case !slices.Contains(causes, e):
			causes = append(causes, e)
		}
	}
	for _, e := range causes {
		e.domain = true
	}
	return causes
}
