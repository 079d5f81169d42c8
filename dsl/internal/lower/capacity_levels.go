package lower

import (
	"math"
	"slices"

	"nines/model"
)

// This file expresses percentage capacities as gates. A level is a share of the requests that some set of members can
// serve together.

// maxLevels limits the levels of members that differ. Percentages with one decimal never exceed it.
const maxLevels = 1024

// A capacityClass holds the members that have one percentage capacity.
type capacityClass struct {
	share   float64
	members []int

	// These describe the class together with all later ones.
	levels []float64   // ascending from 0, and at most 1
	gates  map[int]int // by index of a level: the node that is up while the members reach it
}

// classes returns the classes of g by ascending share, or nil if they have too many levels.
func (g LimitedGroup) classes(sys *model.System) []capacityClass {
	shares := slices.Compact(slices.Sorted(slices.Values(g.Shares)))
	classes := make([]capacityClass, len(shares))
	for i, member := range sys.Nodes[g.Node].Children {
		c := &classes[slices.Index(shares, g.Shares[i])]
		c.members = append(c.members, member)
	}
	later := []float64{0}
	for i, share := range slices.Backward(shares) {
		c := &classes[i]
		c.share = share
		c.gates = map[int]int{}
		for count := range len(c.members) + 1 {
			for _, level := range later {
				c.levels = append(c.levels, min(1, level+float64(count)*share))
			}
		}
		slices.Sort(c.levels)
		c.levels = slices.CompactFunc(c.levels, func(a, b float64) bool { return math.Abs(a-b) < ShareTolerance })
		if len(classes) > 1 && len(c.levels) > maxLevels {
			return nil
		}
		later = c.levels
	}
	return classes
}

// DivideRequests adds and returns a node that serves the shares of those members of g that are up. It serves nothing
// while fewer members are up than the group needs. All members together must be able to serve all requests. The result
// is model.None after an error.
func (l *Graph) DivideRequests(g LimitedGroup) int {
	add := func(n model.Node) int {
		n.Pos = g.Pos
		return l.AddBeside(n, g.Node)
	}
	members := l.sys.Nodes[g.Node].Children
	least := l.sys.Nodes[g.Node].K // the number of members that must be up
	if l.sys.Nodes[g.Node].Kind == model.Series {
		least = len(members)
	}
	classes := g.classes(l.sys)
	if classes == nil {
		l.ReportAt("E031", g.Pos, "The percentage capacities of these services add up in too many different ways.").
			Help("Round each `capacity` to one decimal, as in `capacity %.1f%%`.", 100*g.Shares[0])
		return model.None
	}
	lowest := 0.0 // of the levels at which the group is up
	for _, share := range slices.Sorted(slices.Values(g.Shares))[:least] {
		lowest += share
	}
	levels := classes[0].levels
	levels = levels[min(levelIndex(levels, lowest), len(levels)-1):]
	// A Mix node splits the requests into portions. For example, with three members of 40% each, 40% of the requests need
	// one member, another 40% need two, and the last 20% need all three.
	mix := model.NewNode(model.Mix)
	isUp := add(KOfN(least, members))
	assigned := 0.0
	for i, level := range levels {
		gate := isUp
		if i > 0 {
			fewest, most := membersFor(classes, level)
			gate = add(KOfN(most, members))
			if fewest < most {
				exact := model.NewNode(model.Series, isUp, addLevelGate(classes, level, add))
				exact.View = &model.View{Of: gate} // diagrams show how many members are always enough
				gate = add(exact)
			}
		}
		if i == len(levels)-1 {
			level = 1
		}
		mix.Children = append(mix.Children, gate)
		mix.Shares = append(mix.Shares, model.ProbOf(level-assigned))
		assigned = level
	}
	return add(mix)
}

// levelIndex returns the index of the lowest level that can serve a share, or len(levels).
func levelIndex(levels []float64, share float64) int {
	i, _ := slices.BinarySearch(levels, share-ShareTolerance)
	return i
}

// membersFor returns how many of the largest members can serve a share, and how many of the smallest.
func membersFor(classes []capacityClass, share float64) (fewest, most int) {
	take := func(c capacityClass, left *float64) int {
		if *left <= ShareTolerance {
			return 0
		}
		count := min(float64(len(c.members)), math.Ceil((*left-ShareTolerance)/c.share))
		*left -= count * c.share
		return int(count)
	}
	leftByLargest, leftBySmallest := share, share
	for i := range classes {
		fewest += take(classes[len(classes)-1-i], &leftByLargest)
		most += take(classes[i], &leftBySmallest)
	}
	return fewest, most
}

// addLevelGate returns a node that is up while the working members of the classes can serve a share above 0. It returns
// model.None if they never can.
func addLevelGate(classes []capacityClass, share float64, add func(model.Node) int) int {
	first := classes[0]
	level := levelIndex(first.levels, share)
	if level == len(first.levels) {
		return model.None
	}
	if gate, isMade := first.gates[level]; isMade {
		return gate
	}
	if fewest, most := membersFor(classes, share); fewest == most { // always so for the last class
		var members []int
		for _, c := range classes {
			members = append(members, c.members...)
		}
		first.gates[level] = add(KOfN(most, members))
		return first.gates[level]
	}
	var cases []int
	for count := range len(first.members) + 1 {
		working := KOfN(count, slices.Clone(first.members))
		left := share - float64(count)*first.share
		if left <= ShareTolerance {
			cases = append(cases, add(working))
			break
		}
		gate := addLevelGate(classes[1:], left, add)
		if gate == model.None {
			continue
		}
		if count > 0 {
			gate = add(model.NewNode(model.Series, add(working), gate))
		}
		cases = append(cases, gate)
	}
	first.gates[level] = add(KOfN(1, cases))
	return first.gates[level]
}
