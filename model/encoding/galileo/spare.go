package galileo

import (
	"slices"

	"nines/model"
)

// This file handles spare gates. The inputs of a spare gate are its members: first the primary, and then the spares.
// An idle spare fails at its normal rate times its dormancy factor, which is 0 for a cold spare and 1 for a hot spare.

// maxDomains limits how deeply failure domains are nested. The model language has the same limit.
const maxDomains = 15

// isSpareGate reports whether e is a cold, warm or hot spare gate.
func (e *event) isSpareGate() bool {
	return e.gate == "csp" || e.gate == "wsp" || e.gate == "hsp" || e.gate == "spare"
}

// isShared reports whether the basic event m is an input of more than one spare gate.
func isShared(m *event) bool { return len(m.spareGates) > 1 }

// analyzeSpares checks the spare gates, marks those that must become a standby group in the model, and applies the
// triggers of their members. A gate needs a standby group if a spare has a dormancy factor below 1, or if another spare
// gate shares one of its inputs. It reports an error if an input is a gate or is listed twice.
func (r *decoder) analyzeSpares() {
	var gates []*event
	for _, g := range r.all {
		if !g.isSpareGate() {
			continue
		}
		gates = append(gates, g)
		if !r.registerMembers(g) {
			return
		}
	}
	for _, g := range gates {
		// Hot spares that no other gate uses are plain redundancy, and need no standby group.
		hasDormantSpare := slices.ContainsFunc(g.inputs[1:], func(m *event) bool { return m.dormancy < 1 })
		g.needsStandby = hasDormantSpare || slices.ContainsFunc(g.inputs, isShared)
		if g.needsStandby {
			r.checkStandby(g)
		}
	}
	seen := map[*event]bool{}
	for _, g := range gates {
		if r.Failed || !g.needsStandby || seen[g] {
			continue
		}
		r.applyTriggers(linkedGates(g, seen))
	}
}

// registerMembers adds the spare gate g to the list of spare gates of each of its inputs, and checks the dormancy
// factors of its spares. If an input is a gate or is listed twice, it reports an error and returns false.
func (r *decoder) registerMembers(g *event) bool {
	for i, m := range g.inputs {
		if !m.isBasic() {
			r.errorf("E125", g.at,
				"If the spare fails at the same rate while it is idle, use an `and` gate instead.",
				"%q has the gate %q as an input, but a spare gate only supports basic events.", g.name, m.name)
			return false
		}
		if listedTwice := len(m.spareGates) > 0 && m.spareGates[len(m.spareGates)-1] == g; listedTwice {
			r.errorf("E125", g.at, "Remove one of them.", "%q lists %q twice.", g.name, m.name)
			return false
		}
		if isSpare := i > 0; isSpare {
			r.checkDormancy(g, m)
		}
		m.spareGates = append(m.spareGates, g)
	}
	return true
}

// linkedGates returns the spare gates that are connected to g through shared spares, including g, and
// all of their inputs. It adds them to seen.
func linkedGates(g *event, seen map[*event]bool) (gates, members []*event) {
	seen[g] = true
	gates = []*event{g}
	for i := 0; i < len(gates); i++ {
		for _, m := range gates[i].inputs {
			if seen[m] {
				continue
			}
			seen[m] = true
			members = append(members, m)
			for _, other := range m.spareGates {
				if !seen[other] {
					seen[other] = true
					gates = append(gates, other)
				}
			}
		}
	}
	return gates, members
}

// impliedDormancy holds the dormancy factor that a cold or a hot spare gate implies.
var impliedDormancy = map[string]float64{"csp": 0, "hsp": 1}

// checkDormancy checks the dormancy factor of m, a spare of the gate g. If m has none, it sets 0 for a
// cold gate and 1 for a hot gate. It reports a factor above 1, and a missing factor for any other gate.
// A factor that contradicts the gate type is also an error, because other tools disagree on its meaning.
func (r *decoder) checkDormancy(g, m *event) {
	usual, known := impliedDormancy[g.gate]
	switch {
	case m.dormancy > 1:
		r.errorf("E123", m.at, "", "`dorm` of the spare %q must be at most 1, but it is %g.", m.name, m.dormancy)
	case m.dormancy == noDormancy && known:
		m.dormancy = usual
	case m.dormancy == noDormancy:
		r.errorf("E125", m.at, "Add `dorm=0` if it cannot fail while idle, or `dorm=1` if it fails at the full rate.",
			"%q is a spare of %q, but has no dormancy factor.", m.name, g.name)
	case known && m.dormancy != usual:
		r.errorf("E125", g.at, "Change the gate to `wsp`, which uses the spare's `dorm`.",
			"%q has the gate type `%s`, but its spare %q has `dorm=%g`, which contradicts that.",
			g.name, g.gate, m.name, m.dormancy)
	}
}

// checkStandby reports an error for each way in which a standby group would behave differently from the spare gate g:
//
//   - Another spare gate shares the primary.
//   - An input has a fixed probability instead of a failure rate.
//   - The spares have different dormancy factors.
//   - A spare whose failure rate changes with age has a dormancy factor between 0 and 1.
//   - A spare is also an input of an ordinary gate.
//   - A spare that only g uses is listed after a shared spare.
//
// It also warns if the tree has repairs.
func (r *decoder) checkStandby(g *event) {
	refuse := func(help, format string, args ...any) {
		r.errorf("E125", g.at, help, format, args...)
	}
	first := g.inputs[0]
	if isShared(first) {
		refuse("Give each spare gate its own first input.",
			"%q has %q as its primary, but another spare gate lists it too.", g.name, first.name)
	}
	afterShared := false
	for i, m := range g.inputs {
		switch {
		case m.failedAtStart > 0:
			refuse("Replace its `prob` with a `lambda`.",
				"%q is a spare gate, so its input %q needs a failure rate, not only a probability.", g.name, m.name)
		case i == 0: // the remaining checks are for spares, not the primary
		case m.dormancy != g.inputs[1].dormancy:
			refuse("Give them the same `dorm`.",
				"The spares %q and %q of %q have different dormancy factors, which is not supported.",
				g.inputs[1].name, m.name, g.name)
		case m.hasAgeDependentRate() && m.dormancy > 0 && m.dormancy < 1:
			refuse("Use `dorm=0` or `dorm=1`, or give it a constant rate with `lambda`.",
				"%q, a spare of %q, has a failure rate that changes with age. "+
					"The format does not define how `dorm=%g` affects that.", m.name, g.name, m.dormancy)
		case m.ordinaryGate != nil:
			refuse("Use a separate event for each gate.",
				"%q is both a spare of %q and an input of %q, so it is unclear whether it starts out idle.",
				m.name, g.name, m.ordinaryGate.name)
		case afterShared && !isShared(m):
			refuse("List the gate's own spares before the shared ones.",
				"%q lists its own spare %q after a shared spare, but nines always uses a gate's own spares first.",
				g.name, m.name)
		}
		afterShared = afterShared || isShared(m)
	}
	if r.hasRepairs {
		r.Report(model.Warning, "W155", g.at,
			"Check that this matches your system before you compare results with another tool.",
			"%q has both spares and repairs. nines assumes that a repaired component becomes an idle spare.", g.name)
	}
}

// applyTriggers decides how to model the events that take down members through an fdep gate. These events are called
// triggers. The arguments come from linkedGates.
//
// If a trigger takes down every member, it becomes a trigger of the gates too. Otherwise it becomes a failure domain
// around the members that it takes down, so that each gate knows which members are left.
//
// applyTriggers reports an error if a trigger cannot become a failure domain, or if a member would be in too
// many. It warns if the result can depend on which gate gets a shared spare first.
func (r *decoder) applyTriggers(gates, members []*event) {
	hits := map[*event]int{} // the number of members that each trigger takes down
	for _, m := range members {
		for _, t := range m.triggers {
			hits[t]++
		}
	}
	// A trigger that is an `or` of several basic events becomes several failure domains, one for each event.
	domains := map[*event][]*event{} // by trigger
	for _, m := range members {
		var common []*event // the triggers that take down every member
		for _, t := range m.triggers {
			if hits[t] == len(members) {
				common = append(common, t)
				continue
			}
			if domains[t] == nil {
				domains[t] = r.markDomains(t)
				if domains[t] == nil {
					r.reportComplexTrigger(t, m)
					return
				}
				if len(gates) > 1 && hits[t] > 1 {
					r.warnSimultaneousFailures(t)
				}
			}
			m.addDomains(domains[t])
			if len(m.domains) > maxDomains {
				r.errorf("E125", m.at, "Combine some of the triggers into one event.",
					"%q depends on more than %d triggers.", m.name, maxDomains)
				return
			}
		}
		m.triggers = common
	}
	// Every member is now left with the same triggers. The gates get them too.
	for _, g := range gates {
		g.triggers = append(g.triggers, members[0].triggers...)
	}
}

// reportComplexTrigger reports the error that a trigger of only some members cannot become a failure domain.
func (r *decoder) reportComplexTrigger(trigger, member *event) {
	r.errorf("E125", trigger.at,
		"Make the trigger a basic event with its own failure rate, or an `or` of a few such events.",
		"%q takes down %q but not the rest of its spare group, which is only supported for simple triggers.",
		trigger.name, member.name)
}

// warnSimultaneousFailures warns that a trigger can make several gates need a shared spare at the same moment.
func (r *decoder) warnSimultaneousFailures(trigger *event) {
	r.Report(model.Warning, "W156", trigger.at, "If the order matters, give each gate its own spare.",
		"Results may differ from other tools: %q takes down several events at once, "+
			"and the format does not define which gate then gets a shared spare.", trigger.name)
}

// addDomains adds to e.domains the events that are not in it yet.
func (e *event) addDomains(domains []*event) {
	for _, d := range domains {
		if !slices.Contains(e.domains, d) {
			e.domains = append(e.domains, d)
		}
	}
}

// markDomains returns the basic events that the trigger t consists of, and marks them as failure
// domains. It returns nil unless t is a basic event or a small tree of or gates. Each basic event must
// have a failure rate, and must not be an input of a spare gate or have triggers of its own.
func (r *decoder) markDomains(t *event) []*event {
	const maxEvents = 100
	var domains []*event
	queue := []*event{t}
	for i := 0; i < len(queue); i++ {
		e := queue[i]
		if len(queue)+len(e.inputs) > maxEvents || len(e.triggers) > 0 {
			return nil
		}
		if e.gate == "or" {
			queue = append(queue, e.inputs...)
			continue
		}
		canBeDomain := e.isBasic() && e.failure != nil && len(e.spareGates) == 0
		if !canBeDomain {
			return nil
		}
		if !slices.Contains(domains, e) {
			domains = append(domains, e)
		}
	}
	for _, e := range domains {
		e.isDomain = true
	}
	return domains
}
