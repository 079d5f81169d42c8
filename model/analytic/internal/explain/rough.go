package explain

import (
	"math"
	"slices"
	"time"

	"nines/model"
	"nines/model/dist"
)

// This file estimates model.Single.Rough. The independent system has the rate of each event times its duration, but knows
// nothing of time: neither the working hours of a repair, nor `tolerates` and `recovers in`, nor the mission.

// A mask says how an outage of a dependency shows in a target: not at all if it is shorter than hidden, and otherwise
// without that time and with the tail. Both are in seconds.
type mask struct{ hidden, tail float64 }

// An outage is one way in which an event happens.
type outage struct {
	rate           float64
	detect, repair dist.Law // either may be nil
	shift          *model.Shift
}

// addRough sets Rough in the singles of t, which have the probabilities of the independent system.
func (o *outliner) addRough(singles []model.Single, t model.Target) {
	sys := o.original
	ofNode := map[int]mask{}
	addMasks(sys, t.Node, mask{}, ofNode)
	masks := map[string]mask{} // by the name of a node or part
	for node, m := range ofNode {
		names := []string{sys.Nodes[node].Name}
		if n := &sys.Nodes[node]; n.Kind == model.Leaf {
			for _, part := range slices.Concat(sys.WithEnclosing(n.Part), sys.Parts[n.Part].Causes) {
				names = append(names, sys.Parts[part].Name)
			}
		}
		for _, name := range names {
			if other, found := masks[name]; found {
				masks[name] = m.worse(other)
			} else {
				masks[name] = m
			}
		}
	}
	type kind struct { // replicas are alike
		pos        model.Pos
		cause, how string
		mask
	}
	factors := map[kind]float64{}
	parts := sys.PartsByName()
	for i := range singles {
		s := &singles[i]
		k := kind{pos: s.Pos, cause: s.Cause, how: s.How, mask: masks[s.Name]}
		if _, known := factors[k]; !known {
			factors[k] = lengthening(outagesOf(sys, s.Event, parts), k.mask, t.Hours)
		}
		s.Rough = s.Probability * factors[k]
		if part, found := parts[s.Name]; found && s.How == "" {
			if lost := lostForGood(&sys.Parts[part], o.missionTime); lost > 0 {
				s.Rough = lost
			}
		}
	}
}

// worse returns a mask that shows at least as much as m and other.
func (m mask) worse(other mask) mask {
	return mask{hidden: min(m.hidden, other.hidden), tail: max(m.tail, other.tail)}
}

// addMasks records that an outage of node has the mask m, and continues with its hard dependencies.
func addMasks(sys *model.System, node int, m mask, masks map[int]mask) {
	if known, found := masks[node]; found {
		if m = m.worse(known); m == known {
			return
		}
	}
	masks[node] = m
	n := &sys.Nodes[node] // A Tolerant node is in no dependency cycle, so the recursion ends.
	below := mask{
		hidden: n.Tolerates + max(m.hidden-n.Recovers, 0),
		tail:   m.tail + max(n.Recovers-m.hidden, 0),
	}
	for _, child := range n.Children {
		addMasks(sys, child, below, masks)
	}
}

// outagesOf returns the outages of a component, a domain, a failover or bad deploys, and nil for any other event.
func outagesOf(sys *model.System, e model.Event, parts map[string]int) (outages []outage) {
	if part, found := parts[e.Name]; found && e.Cause == sys.Parts[part].Kind.Cause() {
		for _, m := range sys.Parts[part].Modes {
			o := outage{rate: 1 / m.Every.Mean(), detect: m.Detect}
			if e.How == "" { // and not only its first stage
				o.repair = m.Repair
				o.shift = m.Shift
			}
			outages = append(outages, o)
		}
		return outages
	}
	for i := range sys.Nodes {
		switch n := &sys.Nodes[i]; {
		case n.Name != e.Name:
		case n.Kind == model.Service && n.Deploys != model.None && e.Cause == model.DeploysCause:
			return []outage{{rate: 1, detect: sys.Deploys[n.Deploys].Detect, repair: sys.Deploys[n.Deploys].Rollback}}
		case n.Waiting != nil:
			return []outage{{rate: 1, detect: n.Waiting.Detect, repair: n.Waiting.Switch}}
		case n.Elect != nil:
			return []outage{{rate: 1, repair: n.Elect}}
		}
	}
	return nil
}

// lengthening returns the time for which some outages show in a target, divided by their plain duration. hours are the
// service hours of the target. The stages of an outage are taken to be long or short together.
func lengthening(outages []outage, m mask, hours *model.Hours) float64 {
	const (
		step  = 0.95 // the ratio between the probabilities of exceeding two successive durations
		least = 1e-9
	)
	if m == (mask{}) && !slices.ContainsFunc(outages, func(o outage) bool { return o.shift != nil }) {
		return 1
	}
	var shown, plain float64
	for _, o := range outages {
		for q := 1.0; q > least; q *= step {
			middle := q * (1 + step) / 2
			detect, repair := exceeded(o.detect, middle), exceeded(o.repair, middle)
			plain += o.rate * q * (detect + repair)
			shown += o.rate * q * m.shown(detect, repair, o.shift, hours)
		}
	}
	if plain == 0 {
		return 1
	}
	return shown / plain
}

// shown returns the mean time for which an outage shows, over all the times of the week at which it may begin.
func (m mask) shown(detect, repair float64, shift *model.Shift, hours *model.Hours) float64 {
	starts := 7 * 24
	if shift == nil || repair == 0 {
		starts = 1
		shift = nil
		hours = nil
	}
	sum := 0.0
	for i := range starts {
		start := (float64(i) + 0.5) * time.Hour.Seconds()
		if end := shift.End(start+detect, repair); end > start+m.hidden {
			sum += (hours.Until(end+m.tail) - hours.Until(start+m.hidden)) / hours.Share()
		}
	}
	return sum / float64(starts)
}

// exceeded returns the duration that is exceeded with probability q, or 0 if law is nil.
func exceeded(law dist.Law, q float64) float64 {
	if law == nil {
		return 0
	}
	return law.SurvivalQuantile(q)
}

// lostForGood returns the probability that p fails within the mission in a way that is never repaired.
func lostForGood(p *model.Part, mission float64) float64 {
	logSurvival := 0.0
	for _, m := range p.Modes {
		if m.Repair == nil && m.Every != nil {
			logSurvival += m.Every.LogSurvival(mission)
		}
	}
	return -math.Expm1(logSurvival)
}
