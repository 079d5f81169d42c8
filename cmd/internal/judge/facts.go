package judge

import (
	"cmp"
	"slices"

	"nines/cmd/internal/words/lists"
	"nines/model"
	"nines/model/derive"
)

// Facts are the properties of a model that change how the result of one service is put into words.
type Facts struct {
	UpAt         float64  // the share of requests that must succeed for the service to count as up; 0 means all
	ServiceHours bool     // only the time within its `hours` counts
	RandomErrors bool     // some of its requests fail at random, even when every component is up
	Repaired     bool     // it depends on a component that is repaired after some of its failures
	Unrepaired   []string // the components that it depends on and that can fail permanently
	NoRepairTime []string // the components that it depends on and that have an availability but no repair time
	Unpriced     []string // the components that the running cost leaves out
	Currency     string
}

// FactsOf returns the Facts about the target t of sys. It takes time in proportion to the size of the model.
// Only hard dependencies count, because no other can make a time unknown.
func FactsOf(sys *model.System, t model.Target) Facts { return FactsWithOptional(sys.Hard(), t) }

// FactsWithOptional is like FactsOf, but counts soft dependencies too.
func FactsWithOptional(sys *model.System, t model.Target) Facts {
	f := Facts{UpAt: t.UpAt, ServiceHours: t.Hours != nil}
	if t.Money != nil {
		f.Currency = t.Money.Currency
		f.Unpriced = t.Money.Unknown
	}
	// Below marks the nodes that t depends on. A node with a Call can fail single requests, as by a timeout.
	for node, isBelow := range sys.Below(t.Node) {
		if isBelow && sys.Nodes[node].Call != nil {
			f.RandomErrors = true
		}
	}
	for _, i := range derive.RelevantParts(sys, []model.Target{t}) {
		p := &sys.Parts[i]
		if len(p.Modes) == 0 { // without failure modes, there is nothing to repair
			continue
		}
		// A part with several failure modes may be repaired after some of them, and not after others.
		repairable := p.Automaton.Repairable()
		if repairable || p.Automaton.Renews() {
			f.Repaired = true
		}
		if !repairable {
			// Use the declared name (Template) without indexes, so that all replicas are listed once.
			f.Unrepaired = append(f.Unrepaired, model.Unindexed(cmp.Or(p.Template, p.Name)))
		}
	}
	f.Unrepaired = lists.Unique(f.Unrepaired)
	f.NoRepairTime = derive.ComponentsWithoutRepairTime(sys, t)
	return f
}

// HasMission reports whether sys sets a mission time, even if that is as long as the default of a year.
func HasMission(sys *model.System) bool { return sys.StatedMission() > 0 }

// HasUnrepaired reports whether some component of sys can fail permanently. A static component has a fixed probability
// of being down, so it needs no repair.
func HasUnrepaired(sys *model.System) bool {
	return slices.ContainsFunc(sys.Parts, func(p model.Part) bool { return p.Static == nil && !p.Automaton.Repairable() })
}

// FailsOverSlowly reports whether n is a standby or quorum whose failover takes time.
func FailsOverSlowly(n *model.Node) bool {
	takesTime := func(d interface{ Mean() float64 }) bool { return d != nil && d.Mean() > 0 }
	w := n.Waiting
	return takesTime(n.Elect) || w != nil && !n.IsRoute() && (takesTime(w.Detect) || takesTime(w.Switch))
}

// MayNotSwitch reports whether n is a standby whose failover can fail.
func MayNotSwitch(n model.Node) bool { return n.Waiting != nil && n.Waiting.Succeeds.Q > 0 }
