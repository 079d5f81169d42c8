// Package failover replaces standbys of whole stacks, such as regions, which have too many states for one chain.
//
// Each stack is worked out by itself and seen from outside. The outages that last until the standby notices them become the failures of one
// part, and a standby of these parts, which notices at once, is a small chain. In series with it is what the active stack loses without
// a takeover: the time until an outage is noticed, hidden failures and partial outages. So is what all stacks have in common.
// METHODS.md in this folder has the formulas and the estimate of the error.
package failover

import (
	"context"
	"fmt"
	"math"
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/copies"
	"nines/model/analytic/internal/cells"
	"nines/model/analytic/internal/outside"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/structure"
	"nines/model/bdd"
	"nines/model/dist"
	"nines/model/markov"
)

// Standbys returns, sorted, the nodes that t depends on and that are standbys of stacks. Standbys nested in another such standby are left
// out.
func Standbys(sys *model.System, t model.Target) []int {
	return lists.Filter(structure.Below(sys, t.Node, sys.Stacked), sys.Stacked)
}

// WithoutIdleThresholds returns sys with instant detection in each standby whose stacks are series of the very same things. Such stacks fail and
// recover together, so none ever takes over, and the time until it would makes no difference.
func WithoutIdleThresholds(sys *model.System) *model.System {
	isThing := func(node int) bool {
		n := &sys.Nodes[node]
		return n.Kind != model.Series && n.Kind != model.Service || n.Deploys != model.None || n.Loads != nil || n.Uses != nil || n.UpAt > 0
	}
	things := func(stack int) string { return fmt.Sprint(lists.Filter(structure.Below(sys, stack, isThing), isThing)) }
	for _, node := range lists.Where(len(sys.Nodes), sys.Stacked) {
		if w := *sys.Nodes[node].Waiting; w.By == "" && len(lists.Group(sys.Nodes[node].Children, things)) == 1 {
			sys = structure.Clone(sys)
			w.Detect, sys.Nodes[node].Waiting = dist.Fixed{}, &w
		}
	}
	return sys
}

// Replace returns a copy of d in which the standbys of stacks are replaced by equivalent parts. targets are indexes into d.Targets, and
// must all have the same Standbys. Replace also filters targets, in place, to those for which the copy is valid: those that depend on the
// stacks in no other way. It returns markov.ErrSize if the method does not apply.
func Replace(ctx context.Context, d *cells.Division, targets []int, limits structure.Limits) (*cells.Division, []int, error) {
	next := &cells.Division{System: structure.Clone(d.System), Given: d.Given, SharedShocks: d.SharedShocks, Images: slices.Clone(d.Images), Standbys: map[int]int{}, TakeoverErrors: map[int]float64{}}
	standbys, inStack := Standbys(d.System, d.Targets[targets[0]]), map[int]bool{}
	for _, node := range standbys {
		f := &failover{ctx: ctx, limits: limits, node: &d.Nodes[node], before: withoutStandbys(d, node), after: next, errorEstimate: cells.Image{Cells: [][]int{nil}}}
		if err := f.replace(node); err != nil {
			return nil, nil, err
		}
		for p := range f.ownOfStacks.parts {
			if inStack[p] {
				return nil, nil, f.refuse(d.Parts[p].Name + " is also part of another standby of services")
			}
			inStack[p] = true
		}
	}
	rest := withoutStandbys(d, standbys...)
	return next, slices.DeleteFunc(targets, func(i int) bool {
		return slices.ContainsFunc(rest.Relevant(d.Targets[i:i+1]), func(p int) bool { return inStack[p] })
	}), nil
}

// UntilTakeover returns a copy of the given system in which each replaced standby is its first stack alone. The copy has the same time to
// the first outage of t, provided that every takeover takes t down. Otherwise UntilTakeover returns nil.
func UntilTakeover(s *structure.Structure, t *structure.Target) *model.System {
	sys := structure.Clone(s.Division.Given)
	for node := range s.Division.Standbys {
		n := &sys.Nodes[node]
		if n.Waiting.Detect.Mean()+n.Waiting.Switch.Mean() == 0 || s.M.Implies(t.Up, s.Chance.Possible(s.OK(node))) != bdd.True {
			return nil
		}
		n.Kind, n.Children, n.K, n.Waiting = model.Series, n.Children[:1], 0, nil
	}
	return sys
}

// withoutStandbys returns a copy of d in which each standby in nodes depends only on what its switch needs. Its stacks are then
// independent.
func withoutStandbys(d *cells.Division, nodes ...int) *cells.Division {
	apart := *d
	apart.System = structure.Clone(d.System)
	for _, node := range nodes {
		apart.Nodes[node] = model.NewNode(model.Series, d.Nodes[node].Waiting.Needs...)
	}
	return &apart
}

// A failover is a standby of stacks while it is being replaced.
type failover struct {
	ctx                         context.Context
	limits                      structure.Limits
	node                        *model.Node
	before, after               *cells.Division
	ownOfStacks, commonToStacks subset      // what belongs to one stack only, and what all stacks share
	tied                        bool        // the stacks fail together more often than by chance, even without commonToStacks
	neverCommon                 []int       // parts that a shock over several stacks strikes, and domains around their groups
	sharedImageError            float64     // sum of Image.Together over the images that reach into several stacks
	errorEstimate               cells.Image // of the parts that are added
}

func (f *failover) refuse(why string) error {
	return fmt.Errorf("%w: %s: %s", markov.ErrSize, f.node.Name, why)
}

// A stack is a member of a failover, without what all members have in common.
type stack struct {
	*outside.Outages
	afterDetection  outside.Spell   // what is left of its outages once the standby has noticed them
	shortAndLong    []outside.Spell // the same, divided into short and long ones
	undetectedShare float64         // share of the time in which it is down unknown to the standby
}

func (f *failover) replace(node int) error {
	w := *f.node.Waiting
	if f.node.K > 1 || w.Rate != 1 || w.By != "" {
		return f.refuse("it has several active members, cold members or a detector")
	}
	if slices.ContainsFunc(f.node.Children, f.dependsOnRole) {
		return f.refuse("one of its members has a detector, can fail to start, or fails only while it runs")
	}
	for _, below := range structure.Below(f.after.System, node, nil) {
		if f.after.Nodes[below].TakesOverflow() {
			return f.refuse("the load on one of its members depends on a fallback")
		}
		if f.after.Nodes[below].CapacityVaries() {
			return f.refuse("the capacity of one of its members depends on another standby")
		}
	}
	if err := f.findCommon(); err != nil {
		return err
	}
	if f.hidesInGroup() {
		return f.refuse("a standby or quorum inside one of its members can fail undetected")
	}
	stacks, err := f.solveStacks()
	if err != nil {
		return err
	}
	tie, err := f.untie(stacks)
	if err != nil {
		return err
	}
	standby, whole := *f.node, model.NewNode(model.Series)
	standby.Children, standby.Waiting, w.Detect = nil, &w, dist.Fixed{}
	whole.Name, whole.Title, whole.UpAt, whole.Pos = f.node.Name, f.node.Title, f.node.UpAt, f.node.Pos
	var unnoticed, partial outside.Spell
	lost, takeovers, allDown := 0.0, 0.0, 1.0 // share of requests lost without a takeover; takeovers per second; share of time all stacks are down
	for i, active := range f.activeShares(stacks) {
		s, n := stacks[i], &f.before.Nodes[f.node.Children[i]]
		standby.Children = append(standby.Children, structure.AddNode(f.after.System, model.NewNode(model.Series, f.addEquivalentPart(n.Name, n.Pos, s.shortAndLong...))))
		unnoticed, partial = unnoticed.Plus(active, s.Complete.Minus(s.afterDetection)), partial.Plus(active, s.Any.Minus(s.Complete))
		lost, takeovers, allDown = lost+active*max(0, s.Lost-s.afterDetection.Share), takeovers+active*s.afterDetection.Rate, allDown*s.afterDetection.Share
		f.errorEstimate.Error = max(f.errorEstimate.Error, quadratureError+s.Error+s.Any.Share)
	}
	if down := lost + takeovers*w.Switch.Mean() + allDown + tie.wait.Share; down > 0 {
		f.errorEstimate.Error += (f.sharedImageError*allDown+tie.shareError)/down + tie.turnError + f.hiddenFailureError(stacks, down)
	}
	f.after.Standbys[node] = structure.AddNode(f.after.System, standby)
	f.after.TakeoverErrors[f.after.Standbys[node]] = tie.rateError
	whole.Children = []int{f.after.Standbys[node], f.addEquivalentPart(f.node.Name+model.DetectionSuffix, f.node.Pos, unnoticed.Minus(outside.Spell{Rate: tie.wait.Rate}))}
	if tie.wait.Share > 0 {
		whole.Children = append(whole.Children, f.addEquivalentPart(f.node.Name+": all stacks down at once", f.node.Pos, tie.wait))
	}
	if partial.Share > 1e-9*(unnoticed.Share+allDown) {
		if sharesMatter(f.after.System) {
			return f.refuse("its members can fail for only a share of requests")
		}
		some := model.NewNode(model.Else, f.addEquivalentPart(f.node.Name+": partly down", f.node.Pos, partial), f.addEquivalentPart(f.node.Name, f.node.Pos))
		some.Covers = model.ProbOf(min(1, max(0, 1-(lost-unnoticed.Share)/partial.Share)))
		whole.Children = append(whole.Children, structure.AddNode(f.after.System, some))
	}
	if len(f.commonToStacks.parts)+len(f.commonToStacks.nodes) > 0 { // the first stack, with only its common parts left to fail
		whole.Children = append(whole.Children, f.node.Children[0])
		f.ownOfStacks.makePerfect(f.after.System)
	}
	first := stacks[0] // is active at the start, and has not failed
	if f.errorEstimate.Memory = first.Any.Share / max(first.Any.Rate, math.SmallestNonzeroFloat64); lost > 0 && takeovers > 0 {
		f.errorEstimate.Memory += math.Abs((first.Lost-first.afterDetection.Share)/lost-1) / takeovers
	}
	f.errorEstimate.RateError = f.errorEstimate.Error
	f.after.Nodes[node], f.after.Images = whole, append(f.after.Images, f.errorEstimate)
	return nil
}

// dependsOnRole reports whether a member is a single component that behaves differently when it is active. Solving the
// member by itself would miss that.
func (f *failover) dependsOnRole(member int) bool {
	n := &f.before.Nodes[member]
	if n.Kind != model.Leaf {
		return false
	}
	p := &f.before.Parts[n.Part]
	return p.Static != nil && p.Static.Q > 0 || slices.ContainsFunc(p.Modes, func(m model.Mode) bool {
		return m.By != "" || m.Starts != nil || m.Running
	})
}

// views returns the system without failures of what the stacks have in common: as it is, and as the standby sees it.
func (f *failover) views() (actual, known cells.Division) {
	actual, known = *f.before, *f.before
	actual.System = structure.Clone(f.before.System)
	f.commonToStacks.makePerfect(actual.System)
	known.System = withoutHiddenFailures(actual.System, f.ownOfStacks.parts)
	return actual, known
}

// quadratureError is the relative error of the quadrature over the time until an outage is noticed.
const quadratureError = 3e-3

// hiddenFailureError returns the relative error of neglecting that takeovers reveal hidden failures early, and fail because of them. down
// is the unavailability of the standby.
func (f *failover) hiddenFailureError(stacks []stack, down float64) float64 {
	var noticed outside.Spell
	hidden, longest := 0.0, 0.0
	for _, s := range stacks {
		noticed, hidden = noticed.Plus(1, s.afterDetection), max(hidden, s.undetectedShare)
	}
	for p := range f.ownOfStacks.parts {
		hides := lists.Filter(f.before.Parts[p].Modes, func(m model.Mode) bool { return m.Kind.Hidden() })
		longest = max(longest, lists.Max(hides, func(m model.Mode) float64 { return m.Detect.Mean() }))
	}
	return noticed.Rate*longest + noticed.Share*hidden/down
}

// sharesMatter reports whether results depend on the share of requests that each outage fails, not only on its mean.
func sharesMatter(sys *model.System) bool {
	return slices.ContainsFunc(sys.Nodes, func(n model.Node) bool { return n.UpAt > 0 || n.TakesOverflow() }) ||
		slices.ContainsFunc(sys.Targets, func(t model.Target) bool { return t.UpAt > 0 })
}

func (f *failover) stackTargets() []model.Target {
	return lists.Map(f.node.Children, func(node int) model.Target { return model.Target{Name: f.before.Nodes[node].Name, Node: node} })
}

// solveStacks computes the outages of each stack. Identical stacks are solved only once.
func (f *failover) solveStacks() ([]stack, error) {
	actual, known := f.views()
	all, alike := make([]stack, len(f.node.Children)), copies.Find(actual.System, f.stackTargets())
	for i, node := range f.node.Children {
		if all[i] = all[alike[i].Of]; alike[i].Of != i {
			continue
		}
		o, err := outside.OutagesOf(f.ctx, &actual, node, f.limits)
		seen, s, detect := o, &all[i], f.node.Waiting.Detect
		if err == nil && known.System != actual.System {
			seen, err = outside.OutagesOf(f.ctx, &known, node, f.limits)
		}
		if err == nil {
			s.afterDetection, err = seen.Outlasting(detect)
		}
		if err == nil {
			s.shortAndLong, err = seen.ShortAndLong(s.afterDetection, detect.Mean())
		}
		if err != nil {
			return nil, err
		}
		s.Outages, s.undetectedShare, o.Error = o, max(0, o.Complete.Share-seen.Complete.Share), max(o.Error, seen.Error)
	}
	return all, nil
}

// hidesInGroup reports whether a part of a standby or electing quorum inside a stack, or a domain around it, can fail unnoticed. Such a
// group is down meanwhile in every view of it, so the standby of stacks would seem to notice.
func (f *failover) hidesInGroup() bool {
	hides := func(p int) bool {
		return f.ownOfStacks.parts[p] && slices.ContainsFunc(f.before.Parts[p].Modes, func(m model.Mode) bool { return m.Kind.Hidden() })
	}
	inside := lists.FlatMap(f.node.Children, func(stack int) []int { return structure.Below(f.before.System, stack, nil) })
	return slices.ContainsFunc(inside, func(node int) bool { return f.before.Timed(node) && slices.ContainsFunc(f.before.Around(node), hides) })
}

// withoutHiddenFailures returns sys as the standby sees it: a copy in which bad deploys and the hidden failures of parts do no harm. It
// returns sys itself if there are neither.
func withoutHiddenFailures(sys *model.System, parts map[int]bool) *model.System {
	known, differs := structure.Clone(sys), len(sys.Deploys) > 0
	known.Behaviour = sys.Parts
	for i := range known.Nodes {
		known.Nodes[i].Deploys = model.None
	}
	for i := range parts {
		a := &known.Parts[i].Automaton
		a.States = slices.Clone(a.States)
		for k := range a.States {
			if a.States[k].Condition.Hidden() {
				a.States[k].Condition, differs = model.Up, true
			}
		}
	}
	if !differs {
		return sys
	}
	return known
}

// activeShares returns the share of the time in which each stack is active. Without `returns` they take turns, each until it is noticed to be down.
func (f *failover) activeShares(stacks []stack) []float64 {
	shares := make([]float64, len(stacks))
	if w, first := f.node.Waiting, stacks[0].afterDetection; w.Returns || first.Rate == 0 {
		if shares[0] = 1; first.Rate > 0 { // the second is active for what is left after the takeover, and during the switch back
			left, takeover := first.Share/first.Rate, w.Switch.Mean()
			shares[1] = first.Rate * (left*left/(left+takeover) + takeover)
		}
	} else {
		shares = lists.Map(stacks, func(s stack) float64 { return 1 / max(s.afterDetection.Rate, 1e-100) })
	}
	return process.Scaled(shares, 1/process.Sum(shares))
}

// addEquivalentPart adds to f.after a part with one failure mode for each non-empty spell, and returns the index of its leaf node.
func (f *failover) addEquivalentPart(name string, pos model.Pos, spells ...outside.Spell) int {
	var modes []model.Mode
	up := 1 - lists.Sum(spells, func(s outside.Spell) float64 { return s.Share })
	for _, s := range spells {
		if s.Rate = max(s.Rate, 1e-6*s.Share/model.Year); s.Share > 0 {
			modes = append(modes, s.Mode(up, pos))
		}
	}
	part, leaf := structure.AddPart(f.after.System, outside.StandIn(name, pos, modes...))
	f.errorEstimate.Cells[0] = append(f.errorEstimate.Cells[0], part)
	return leaf
}
