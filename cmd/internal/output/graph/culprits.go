package graph

import (
	"math"
	"slices"

	"nines/cmd/internal/words/lists"
	"nines/model"
)

// A Blame says how the failures in Subject.Down reach a service.
type Blame struct {
	AtPeak   bool     // it is overloaded by a demand that varies, so fewer requests fail at other times
	Failing  float64  // the share of its requests that fail after all failovers; 0 if no more fail than usual
	Culprits []string // phrases for the deepest dependencies that fail, apart from the parts in Down
	Delay    float64  // the seconds until the failures have their full effect, because the service tolerates them

	FailoverMayFail bool // a hard dependency fails over, and that does not always work

	Failovers []string // the names of the hard dependencies that take time to fail over
}

// findBlames fills the Blames of the graph.
func (b *builder) findBlames() {
	known := map[int]Blame{}
	for _, v := range b.Impacts {
		t := b.System.Targets[v.Requirement.Target]
		var blame Blame
		if b.isWorse(b.withFailures, t.Node) {
			blame = b.blame(b.System.Original(t.Node), t.Name, known)
		}
		others := lists.Filter(blame.Culprits, func(name string) bool { return name != b.labels.Phrase(t.Name) })
		if others != nil && len(others) < len(blame.Culprits) { // They alone would seem to be the reason.
			others = slices.Insert(others, 0, "its own losses")
		}
		blame.Culprits = others
		blame.Failing = 1 - b.answered(v)
		blame.FailoverMayFail = b.failoverMayFail(t.Node)
		blame.Failovers = b.slowFailovers(t.Node)
		b.graph.Blames = append(b.graph.Blames, blame)
	}
}

// addReason names the dependencies that fail the requests to a service, so that its lost replicas do not seem to.
func (b *builder) addReason(box *Node) {
	const maxListed = 2
	var names []string
	var visit func(node int)
	visit = func(node int) {
		for _, child := range b.nodes[node].Children {
			switch {
			case !b.isWorse(b.withFailures, child):
			case !b.hasName(child):
				visit(child)
			case b.System.NameOf(child) == box.ID:
				names = append(names, "its own failure")
			default:
				names = append(names, b.labelWithin(b.System.NameOf(child), box.scope))
			}
		}
	}
	for _, node := range b.declared[box.ID] {
		visit(node)
	}
	if names != nil && box.Fails() {
		box.addFinding("fails because of " + lists.And(lists.Few(lists.Unique(names), maxListed)))
	}
}

// answered returns the share of the requests that succeed in one of the Impacts, or 1 if the failures do not change it.
func (b *builder) answered(v model.Verdict) float64 {
	node := b.System.Targets[v.Requirement.Target].Node
	switch {
	case v.Status != model.Fail && !b.isWorse(b.withFailures, node):
		return 1
	case v.Status != model.Fail && v.Answered == 0: // The verdict does not know the share.
		now, _ := b.withFailures.Shares(node)
		return now.OK
	}
	return v.Answered
}

// blame follows the failing dependencies of a failing model node, which belongs to the declaration owner.
func (b *builder) blame(node int, owner string, known map[int]Blame) Blame {
	n := &b.nodes[node]
	if n.Kind == model.Leaf {
		switch p := &b.System.Parts[n.Part]; {
		case p.Kind == model.Domain:
			return Blame{Culprits: []string{b.labels.Phrase(owner)}}
		case slices.Contains(b.Down, n.Part):
			return Blame{}
		case p.Group != "":
			return Blame{Culprits: []string{b.labels.Phrase(p.Group)}}
		default:
			return Blame{Culprits: []string{b.labels.Phrase(p.Name)}}
		}
	}
	if blame, found := known[node]; found {
		return blame
	}
	known[node] = Blame{Delay: math.Inf(1)} // A dependency cycle adds nothing.
	if n.Name != "" {
		owner = n.Name
	}
	children := n.Children
	if n.Kind == model.Cached { // The loss of the cache matters only through the load that it adds.
		children = children[1:]
	}
	varies := func(l model.Load) bool { return l.Hours != nil }
	shares, _ := b.withFailures.Shares(node)
	blame := Blame{AtPeak: shares.OK > 0 && slices.ContainsFunc(n.Loads, varies)}
	var delays []float64
	firstStop := math.Inf(1) // the least delay of a child that fails all requests
	for _, child := range children {
		if b.isWorse(b.withFailures, child) {
			below := b.blame(child, owner, known)
			blame.Culprits = lists.Unique(slices.Concat(blame.Culprits, below.Culprits))
			blame.AtPeak = blame.AtPeak || below.AtPeak
			delays = append(delays, below.Delay)
			if now, _ := b.withFailures.Shares(child); now.OK == 0 && n.Kind != model.Mix {
				firstStop = min(firstStop, below.Delay)
			}
		}
	}
	slices.Sort(delays)
	switch {
	case delays == nil && n.Loads != nil:
		if len(children) == 1 && n.Name == "" {
			owner = b.System.NameOf(children[0])
		}
		blame.Culprits = []string{"overload of " + b.labels.Phrase(owner)}
	case delays == nil:
		blame.Culprits = []string{b.labels.Phrase(owner)}
	case n.Kind == model.AtLeast || n.Kind == model.Else || n.Kind == model.Standby:
		spares := len(children) - max(n.K, 1)
		blame.Delay = delays[max(0, min(spares, len(delays)-1))]
	default:
		blame.Delay = min(firstStop, slices.Max(delays)) + n.Tolerates
	}
	known[node] = blame
	return blame
}
