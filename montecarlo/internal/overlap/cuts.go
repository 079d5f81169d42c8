package overlap

import (
	"cmp"
	"math"
	"slices"

	"nines/model"
	"nines/montecarlo/internal/engine"
)

// An Outage is the overlap of failures that takes one redundant node down.
type Outage struct {
	Node     int
	Loss     float64 // the share of the target's requests that then fail
	Failures int     // the number of failures that it takes, if no failure domain takes several members down
	IsSoft   bool    // it only degrades the target, and Loss is 0
	Traits

	layers *layers
}

// A Layer is the part of an outage that takes a certain number of failures.
type Layer struct {
	*Curve
	Failures int

	// IsIrregular is set if mean times and rates say little about one of the failures. It has an uneven life, a
	// heavy-tailed repair or no repair, or is that of a spare that starts young.
	IsIrregular bool
}

// Layers yields the layers of o that can occur.
func (o *Outage) Layers(yield func(Layer) bool) {
	for i := range o.layers {
		l := Layer{Curve: &o.layers[i], Failures: i % irregular, IsIrregular: i >= irregular}
		if l.Failures == Deep {
			l.Failures = max(Deep, o.Failures)
		}
		if l.Unavailability() > 0 && !yield(l) {
			return
		}
	}
}

// Unavailability returns the probability that o is under way.
func (o *Outage) Unavailability() float64 { return o.layers.unavailability() }

// Traits describe the components behind an outage.
type Traits struct {
	Rate float64 // their failures per second, in the mode that keeps each down the longest

	// Ripe is the probability that the ages at a random moment let branches force all failures after the first. It is
	// below 1 for lives that end only in a narrow range of ages, and 0 for fixed ones.
	Ripe    float64
	ripeAll float64 // the same, including the first failure

	// Spread is the factor by which each forced failure raises the mean square of a branch's weight. It is at least 1.
	Spread float64

	// SpareSpread is the factor by which the length of the first repair raises that mean square, or 0 without young spares.
	// They fail almost only during an unusually long repair. It is also 0 for exponential repairs, which branches prolong.
	SpareSpread float64

	Rhythm
}

// A cut is one way for a node to be down: a single part, or the outage of a redundant node. Cuts have numbers, so that
// a shared dependency counts once.
type cut struct {
	Outage
	part   int    // the single part, or model.None
	queued *queue // the failures of that part that need a repairer
}

func (c *cut) isOverlap() bool { return c.Failures > 1 }

// A finder finds the cuts of all nodes.
type finder struct {
	*engine.Program
	mission float64
	cuts    []*cut
	ofNode  [][]int
	ofPart  map[int]int
	alike   map[alikeKey]*cut
	crewOf  map[int]int // by part that may have to wait

	maintenanceOf map[int]int // by work part
}

type alikeKey struct {
	first int32
	inSet bool

	renewalInterval float64
}

// Find returns the outages of each target of p. If mission is not 0, the components that are never repaired count with
// their probability of failing within that many seconds.
func Find(p *engine.Program, mission float64) [][]Outage {
	f := &finder{
		Program: p,
		mission: mission,
		ofNode:  make([][]int, len(p.Sys.Nodes)),
		ofPart:  map[int]int{},
		alike:   map[alikeKey]*cut{},
		crewOf:  map[int]int{},

		maintenanceOf: map[int]int{},
	}
	for k, m := range p.Sys.Maintenances {
		for _, slot := range m.Slots {
			f.maintenanceOf[slot] = k
		}
	}
	for k := range p.Sys.Crews {
		for _, part := range p.Sys.Queue(k) {
			f.crewOf[part] = k
		}
	}
	for _, n := range slices.Concat(p.Graph.Structure.Components...) { // Dependencies come first.
		if n < len(p.Sys.Nodes) {
			found := f.cutsOf(n)
			slices.Sort(found)
			f.ofNode[n] = slices.Compact(found)
		}
	}
	all := make([][]Outage, len(p.Sys.Targets))
	for t, target := range p.Sys.Targets {
		cuts := f.ofNode[target.Node]
		if target.Over > 0 { // An outage counts in full, but only if it lasts that long.
			cuts = f.softened(cuts, 1, target.Over, target.Over)
		}
		for _, i := range cuts {
			if c := f.cuts[i]; c.isOverlap() {
				all[t] = append(all[t], c.Outage)
			}
		}
		if p.Scopes[t].CanDegrade {
			all[t] = append(all[t], f.softOutages(target.Node)...)
		}
	}
	return all
}

// softOutages returns the outages of the soft dependencies below a node, and of the first sides of its fallbacks.
func (f *finder) softOutages(top int) (outages []Outage) {
	var cuts []int
	for n, isBelow := range f.Sys.Below(top) {
		node := &f.Sys.Nodes[n]
		if !isBelow {
			continue
		}
		for _, used := range node.Uses {
			cuts = append(cuts, f.ofNode[used]...)
		}
		if node.Kind == model.Else || node.Kind == model.Cached {
			cuts = append(cuts, f.ofNode[node.Children[0]]...)
		}
	}
	slices.Sort(cuts)
	for _, i := range slices.Compact(cuts) {
		if c := f.cuts[i]; c.isOverlap() {
			o := c.Outage
			o.IsSoft = true
			o.Loss = 0
			outages = append(outages, o)
		}
	}
	return outages
}

func (f *finder) add(c *cut) int {
	f.cuts = append(f.cuts, c)
	return len(f.cuts) - 1
}

// cutsOf returns the cuts of a node, perhaps with duplicates.
func (f *finder) cutsOf(n int) (found []int) {
	node := &f.Sys.Nodes[n]
	switch node.Kind {
	case model.Leaf:
		for _, cause := range append([]int{node.Part}, f.Sys.Parts[node.Part].Causes...) {
			for part := cause; part != model.None; part = f.Sys.Parts[part].Place {
				found = append(found, f.partCut(part))
			}
		}
		return found
	case model.Not:
		return nil
	case model.Tolerant:
		return f.softened(f.ofNode[node.Children[0]], 1, node.Tolerates, node.Recovers)
	case model.Mix:
		for i, child := range node.Children {
			found = append(found, f.softened(f.ofNode[child], node.Shares[i].P, 0, 0)...)
		}
		return found
	case model.Cached:
		found = f.softened(f.ofNode[node.Children[1]], node.Hit.Q, 0, 0)
	case model.Else:
		found = f.softened(f.ofNode[node.Children[0]], node.Covers.Q, 0, 0)
	}
	toFail, loss := f.membersToOverload(node)
	if toFail > 1 {
		return append(found, f.groupCuts(n, toFail, loss)...)
	}
	for _, child := range node.Children {
		found = append(found, f.ofNode[child]...)
	}
	return found
}

// ChildrenToFail returns the number of children of a node that must fail to take it down.
func ChildrenToFail(node *model.Node) int {
	all := len(node.Children)
	switch node.Kind {
	case model.AtLeast, model.Vote, model.Quorum, model.Pool, model.Standby:
		// K children must work, so the node fails when one more than the rest have failed.
		return all - max(1, node.K) + 1
	case model.BFT:
		return (all + 2) / 3 // a third of the members, rounded up
	case model.Else, model.Cached: // a fallback or a cache, each with two children
		return 2
	}
	return 1
}

// membersToOverload is ChildrenToFail, but also counts a pool as down once it lacks the capacity for its peak. loss is
// the share of requests that then fail, allowing for one more failure.
func (f *finder) membersToOverload(node *model.Node) (toFail int, loss float64) {
	toFail = ChildrenToFail(node)
	if node.Kind != model.Pool || node.Capacity > 0 || node.Loads == nil {
		return toFail, 1
	}
	var always, peak float64
	for _, load := range node.Loads {
		demand := load.Demand
		for _, front := range load.Fronts {
			demand *= front.Passes(model.Shares{OK: 1})
		}
		if load.Hours == nil {
			always += demand
		} else {
			peak = max(peak, demand)
		}
	}
	demand := always + peak
	var capacities []float64
	for _, child := range node.Children {
		capacities = append(capacities, f.Sys.Parts[f.Sys.Nodes[child].Part].Carries())
	}
	slices.Sort(capacities)
	enough, carried := 0, 0.0 // the fewest of the smallest members that carry the demand
	for ; enough < len(capacities) && carried < demand; enough++ {
		carried += capacities[enough]
	}
	if overloads := len(capacities) - enough + 1; overloads < toFail {
		return overloads, min(1, 2*capacities[enough-1]/demand)
	}
	return toFail, 1
}

// softened returns copies of some cuts that fail only a share of the requests, and whose outages are shifted as by
// Curve.shifted. The single parts among them become one cut.
func (f *finder) softened(cuts []int, share, tolerated, prolonged float64) (found []int) {
	if share == 0 {
		return nil
	}
	singles := &cut{Outage: Outage{Loss: share, Failures: 1, layers: &layers{}}, part: model.None}
	singles.Traits = f.traitsOf(cuts)
	copies := []*cut{singles}
	for _, i := range cuts {
		c := *f.cuts[i]
		if c.isOverlap() {
			c.Loss *= share
			copies = append(copies, &c)
		} else {
			singles.layers.add(c.layers, c.Loss)
		}
	}
	for _, c := range copies {
		if tolerated > 0 || prolonged > 0 {
			c.layers = new(*c.layers)
			for i := range c.layers {
				if c.layers[i][0] > 0 {
					c.layers[i] = c.layers[i].shifted(tolerated, prolonged)
				}
			}
		}
		found = append(found, f.add(c))
	}
	return found
}

// traitsOf returns the traits of something that any of the cuts takes down. They are those of the least favorable cut.
func (f *finder) traitsOf(cuts []int) Traits {
	t := Traits{Ripe: 1, ripeAll: 1, Spread: 1}
	for _, i := range cuts {
		c := f.cuts[i]
		t.Rate += c.Rate
		t.Ripe = min(t.Ripe, c.Ripe)
		t.ripeAll = min(t.ripeAll, c.ripeAll)
		t.Spread = max(t.Spread, c.Spread)
		if c.Memory() > t.Memory() {
			t.Rhythm = c.Rhythm
		}
	}
	return t
}

// partCut returns the cut of a single part.
func (f *finder) partCut(part int) int {
	if _, known := f.ofPart[part]; !known {
		key := alikeKey{first: f.Parts[part].FirstAlike, inSet: f.Parts[part].InSet, renewalInterval: f.Sys.RenewalInterval(part)}
		if f.alike[key] == nil {
			f.alike[key] = f.newPartCut(part)
		}
		c := *f.alike[key]
		c.part = part
		f.ofPart[part] = f.add(&c)
	}
	return f.ofPart[part]
}

func (f *finder) newPartCut(part int) *cut {
	c := &cut{Outage: Outage{Loss: 1, Failures: 1, layers: &layers{}}, queued: &queue{layer: 1}}
	c.Ripe = 1
	c.ripeAll = 1
	c.Spread = 1
	longest := 0.0
	for _, m := range f.Sys.Parts[part].Modes {
		if m.Every == nil || m.Starts != nil || m.Round != nil {
			continue
		}
		if m.Repair == nil {
			for k := 0; k < points && times[k] < f.mission; k++ {
				c.layers[irregular+1][k] += m.Every.CDF(f.mission - times[k])
			}
			continue
		}
		repair := m.Repair.Mean()
		wait := engine.MeanRepair(m.Shift, repair) - repair
		if m.Detect != nil {
			wait += m.Detect.Mean()
		}
		rate := 1 / (f.Sys.MeanTimeToFailure(part, m.Every) + wait + repair)
		own := recoveryCurve(rate, wait, m.Repair)
		if own[0] > longest {
			longest = own[0]
			c.Rate = rate
			c.Spread = spreadOf(&m, f.Parts[part].InSet)
		}
		layer := 1
		if !engine.Memoryless(m.Every) {
			if rhythm := newRhythm(m.Every, m.Repair, wait); rhythm.Memory() > c.Memory() {
				c.Rhythm = rhythm
			}
			if !engine.HasUsableHazard(m.Every) {
				layer = irregular + 1
				if f.Parts[part].InSet { // Branches average over the ages of an independent component.
					c.ripeAll = min(c.ripeAll, ripeShare(m.Every))
				}
			}
		}
		if !f.Keyed && engine.HasHeavyTail(m.Repair) { // A history favors long repairs.
			layer = irregular + 1
		}
		c.layers[layer].Add(&own, 1)
		if m.NeedsRepairer() {
			c.queued.curve.Add(&own, 1)
			c.queued.rate += rate
			c.queued.layer = max(c.queued.layer, layer)
		}
	}
	return c
}

// A member is an independent way to take some children of a redundant node down: all cuts of one child, or one cut that
// several children share, such as a zone.
type member struct {
	cuts     []int
	children int
}

// groupCuts returns the cuts of a node that fails the share loss of the requests while toFail of its children are down.
func (f *finder) groupCuts(n, toFail int, loss float64) (found []int) {
	node := &f.Sys.Nodes[n]
	children := map[int]int{} // by cut: the children that it takes down
	for _, child := range node.Children {
		for _, i := range f.ofNode[child] {
			children[i]++
		}
	}
	var members []member
	for _, child := range node.Children {
		own := member{children: 1}
		for _, i := range f.ofNode[child] {
			switch count := children[i]; {
			case count >= toFail:
				found = append(found, i)
			case count > 1:
				members = append(members, member{cuts: []int{i}, children: count})
			case count == 1:
				own.cuts = append(own.cuts, i)
			}
			children[i] = 0
		}
		members = append(members, own)
	}
	group := &cut{Outage: Outage{Node: n, Loss: loss, Failures: toFail}, part: model.None}
	members, turns := f.withoutTurns(members, toFail)
	group.layers = f.atLeast(members, toFail)
	spareSpread := f.addWaits(group.layers, node, members, toFail)
	f.addTurns(group.layers, node, members, turns, toFail)
	if group.layers.unavailability() == 0 {
		return found
	}
	group.Traits = f.groupTraits(members, toFail)
	group.SpareSpread = spareSpread
	group.Failures = f.failuresOf(members, toFail)
	return append(found, f.add(group))
}

// negligible is an unavailability that no requirement can ask about. It was guessed.
const negligible = 1e-20

// atLeast returns the layers of the case that independent members take toFail children or more down.
func (f *finder) atLeast(members []member, toFail int) *layers {
	// Chernoff's bound with the base 64 spares large, healthy groups the work. The base was guessed, and any base above
	// 1 gives a true bound. The limit on its exponent only prevents an overflow.
	const base = 64
	logBound := -float64(toFail) * math.Log(base)
	for _, m := range members {
		down := 0.0
		for _, i := range m.cuts {
			down += f.cuts[i].layers.unavailability()
		}
		logBound += math.Log1p(down * math.Pow(base, float64(min(m.children, 100))))
	}
	if logBound < math.Log(negligible) {
		return &layers{}
	}
	down := make([]layers, toFail+1) // by the number of children that are down; the last includes any more
	for k := range down[0][0] {
		down[0][0][k] = 1
	}
	for _, m := range members {
		var own layers
		for _, i := range m.cuts {
			own.add(f.cuts[i].layers, f.cuts[i].Loss)
		}
		whole := own.sum()
		for count := toFail - 1; count >= 0 && whole[0] > 0; count-- {
			down[min(toFail, count+m.children)].addProduct(&down[count], &own)
			down[count].exclude(&whole)
		}
	}
	return new(down[toFail])
}

// failuresOf returns the number of failures that take toFail members down one by one. A member that is redundant itself
// counts with the failures of its likeliest cut.
func (f *finder) failuresOf(members []member, toFail int) (total int) {
	var counts []int
	for _, m := range members {
		failures, likeliest := 1, 0.0
		for _, i := range m.cuts {
			if down := f.cuts[i].layers.unavailability(); down > likeliest {
				failures = f.cuts[i].Failures
				likeliest = down
			}
		}
		counts = append(counts, failures)
	}
	slices.Sort(counts)
	for _, failures := range counts[:toFail] {
		total += failures
	}
	return total
}

// groupTraits returns the traits of an outage that takes toFail members.
func (f *finder) groupTraits(members []member, toFail int) Traits {
	t := Traits{Ripe: 1}
	var all []Traits
	for _, m := range members {
		own := f.traitsOf(m.cuts)
		t.Rate += own.Rate
		t.Spread = max(t.Spread, own.Spread)
		all = append(all, own)
	}
	// One regular life among irregular ones meets them at all its phases, so the second most regular counts.
	slices.SortStableFunc(all, func(a, b Traits) int { return cmp.Compare(b.Memory(), a.Memory()) })
	t.Rhythm = all[1].Rhythm
	t.partners = toFail - 1
	slices.SortStableFunc(all, func(a, b Traits) int { return cmp.Compare(a.ripeAll, b.ripeAll) })
	for _, later := range all[1:min(toFail, len(all))] {
		t.Ripe *= later.ripeAll
	}
	t.ripeAll = t.Ripe * all[0].ripeAll
	t.Ripe *= all[0].Ripe
	return t
}
