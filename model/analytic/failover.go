package analytic

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/copies"
	"nines/model/analytic/internal/cells"
	"nines/model/bdd"
	"nines/model/dist"
	"nines/model/markov"
)

// A standby of whole stacks, such as regions, has too many states for one chain. So each stack is worked out by itself, and seen
// from outside. The outages that last until the standby notices them become the failures of one part, and a standby of these parts, which
// notices at once, is a small chain. What the active stack loses without a takeover is in series with it: the time until an outage is
// noticed, hidden failures, and outages of some of the requests. So is what all stacks have in common.

const failoverError = 3e-3 // relative, of the quadrature over the time until an outage is noticed

// standIn replaces the outermost standbys of stacks that some targets depend on, the same for each. It gives those targets that reach the parts
// of the stacks in no other way. The error is markov.ErrSize where that does not work.
func standIn(ctx context.Context, d *cells.Division, targets []int, opts Options) (next *cells.Division, apart []int, err error) {
	if opts.sameDraws { // what announced work takes is not seen from outside
		return nil, nil, errLarge
	}
	sys := *d.System
	sys.Parts, sys.Nodes = slices.Clone(sys.Parts), slices.Clone(sys.Nodes)
	next = &cells.Division{System: &sys, Given: d.Given, Images: slices.Clone(d.Images), Standbys: map[int]int{}}
	standbys, own := outermostStacked(d.System, d.Targets[targets[0]]), map[int]bool{}
	for _, node := range standbys {
		f := &failover{ctx: ctx, given: withoutStandbys(d, node), to: next, node: &d.Nodes[node], opts: opts}
		if err := f.replace(node); err != nil {
			return nil, nil, err
		}
		for p := range f.own.parts {
			if own[p] {
				return nil, nil, f.refuse("%s is in another standby of stacks too", d.Parts[p].Name)
			}
			own[p] = true
		}
	}
	others := withoutStandbys(d, standbys...)
	return next, slices.DeleteFunc(targets, func(i int) bool {
		return slices.ContainsFunc(others.Relevant(d.Targets[i:i+1]), func(p int) bool { return own[p] })
	}), nil
}

// outermostStacked lists the standbys of stacks that a target depends on, but for those inside of others.
func outermostStacked(sys *model.System, t model.Target) []int {
	all := below(sys, []int{t.Node}, func(node int) bool { return !sys.Stacked(node) })
	maps.DeleteFunc(all, func(node int, _ bool) bool { return !sys.Stacked(node) })
	return slices.Sorted(maps.Keys(all))
}

// untilTakeover is the system as it is until the first outage of a target, where that is down whenever one of its standbys of stacks
// takes over: each of these is its first stack alone. It is nil for other targets.
func (e *evaluation) untilTakeover(r *report) *model.System {
	sys := *e.division.Given
	sys.Nodes = slices.Clone(sys.Nodes)
	for node := range e.division.Standbys {
		n := &sys.Nodes[node]
		if n.Waiting.Detect.Mean()+n.Waiting.Switch.Mean() == 0 || e.m.Implies(r.up, e.chance.Possible(e.ok(node))) != bdd.True {
			return nil
		}
		n.Kind, n.Children, n.K, n.Waiting = model.Series, n.Children[:1], 0, nil
	}
	return &sys
}

// withoutStandbys is a system in which some standbys are only what their switches need, so that their stacks go their own ways.
func withoutStandbys(d *cells.Division, nodes ...int) *cells.Division {
	apart, sys := *d, *d.System
	apart.System, sys.Nodes = &sys, slices.Clone(d.Nodes)
	for _, node := range nodes {
		sys.Nodes[node] = model.Node{Kind: model.Series, Children: d.Nodes[node].Waiting.Needs, Part: model.None, Deploys: model.None}
	}
	return &apart
}

// below gives some nodes with all that they depend on, by way of the nodes that are entered.
func below(sys *model.System, nodes []int, enter func(node int) bool) map[int]bool {
	all := map[int]bool{}
	for open := slices.Clone(nodes); len(open) > 0; open = open[1:] {
		if node := open[0]; !all[node] {
			if all[node] = true; enter(node) {
				open = append(open, sys.Dependencies(node)...)
			}
		}
	}
	return all
}

// A failover is a standby of stacks that is being replaced.
type failover struct {
	ctx         context.Context
	given, to   *cells.Division
	node        *model.Node
	opts        Options
	own, common members // of one stack, and of all
	together    float64 // of the images that reach into several stacks
	image       cells.Image
}

// members are some parts and nodes of a system.
type members struct{ parts, nodes map[int]bool }

func (f *failover) refuse(format string, args ...any) error {
	return fmt.Errorf("%w: %s: %s", markov.ErrSize, f.node.Name, fmt.Sprintf(format, args...))
}

// A stack is a member of a failover, without what all members have in common.
type stack struct {
	*outside
	noticed spell   // what is left of the outages that the standby notices
	lengths []spell // of these
	hidden  float64 // share of the time in which it is down unknown to the standby
}

func (f *failover) replace(node int) error {
	w := *f.node.Waiting
	if f.node.K > 1 || w.Rate != 1 || w.By != "" {
		return f.refuse("several stacks are active, some wait cold, or a detector watches them")
	}
	if err := f.sortParts(); err != nil {
		return err
	}
	stacks, err := f.stacks()
	if err != nil {
		return err
	}
	standby := *f.node
	standby.Children, standby.Waiting = nil, &w
	w.Detect = dist.Fixed{}
	whole := model.Node{Kind: model.Series, Name: f.node.Name, Title: f.node.Title, UpAt: f.node.UpAt, Part: model.None, Deploys: model.None, Pos: f.node.Pos}
	var unnoticed, partial spell
	lost, noticed, allDown := 0.0, 0.0, 1.0 // without a takeover; per second; all stacks at once
	for i, active := range f.activeShares(stacks) {
		s, n := stacks[i], &f.given.Nodes[f.node.Children[i]]
		standby.Children = append(standby.Children, f.add(model.Node{Kind: model.Series, Children: []int{f.part(n.Name, n.Pos, s.lengths...)}}))
		unnoticed, partial = unnoticed.plus(active, s.complete.minus(s.noticed)), partial.plus(active, s.outages.minus(s.complete))
		lost, noticed, allDown = lost+active*max(0, s.lost-s.noticed.share), noticed+active*s.noticed.rate, allDown*s.noticed.share
		f.image.Error = max(f.image.Error, failoverError+s.error+s.outages.share)
	}
	if down := lost + noticed*w.Switch.Mean() + allDown; down > 0 {
		f.image.Error += f.together*allDown/down + f.hiddenError(stacks, down)
	}
	f.to.Standbys[node] = f.add(standby)
	whole.Children = []int{f.to.Standbys[node], f.part(f.node.Name+": not noticed", f.node.Pos, unnoticed)}
	if partial.share > 1e-9*(unnoticed.share+allDown) {
		if f.sharesMatter() {
			return f.refuse("it matters for how many requests its stacks fail")
		}
		some := []int{f.part(f.node.Name+": partly down", f.node.Pos, partial), f.part(f.node.Name, f.node.Pos)}
		covers := model.ProbOf(min(1, max(0, 1-(lost-unnoticed.share)/partial.share)))
		whole.Children = append(whole.Children, f.add(model.Node{Kind: model.Else, Children: some, Covers: covers}))
	}
	if len(f.common.parts)+len(f.common.nodes) > 0 {
		if len(f.given.Shocks) > 0 {
			return f.refuse("the stacks have parts in common, beside shocks")
		}
		whole.Children = append(whole.Children, f.node.Children[0])
		withoutFailures(f.to.System, f.own)
	}
	f.to.Nodes[node] = whole
	// At time 0 nothing has failed, and the first stack is active.
	first := stacks[0]
	f.image.Memory = first.outages.share / max(first.outages.rate, math.SmallestNonzeroFloat64)
	if lost > 0 && noticed > 0 {
		f.image.Memory += math.Abs((first.lost-first.noticed.share)/lost-1) / noticed
	}
	f.image.RateError = f.image.Error
	f.to.Images = append(f.to.Images, f.image)
	return nil
}

// hiddenError is the relative error of leaving out what takeovers have to do with hidden failures, where the standby is down for a share
// of the time: they find them before they would be noticed, and fail on them.
func (f *failover) hiddenError(stacks []stack, down float64) float64 {
	var noticed spell
	hidden, longest := 0.0, 0.0
	for _, s := range stacks {
		noticed, hidden = noticed.plus(1, s.noticed), max(hidden, s.hidden)
	}
	for p := range f.own.parts {
		for _, m := range f.given.Parts[p].Modes {
			if m.Kind.Hidden() {
				longest = max(longest, m.Detect.Mean())
			}
		}
	}
	return noticed.rate*longest + noticed.share*hidden/down
}

// sharesMatter says whether anything in the system is up while it fails some of its requests.
func (f *failover) sharesMatter() bool {
	return slices.ContainsFunc(f.to.Nodes, func(n model.Node) bool { return n.UpAt > 0 }) || slices.ContainsFunc(f.to.Targets, func(t model.Target) bool { return t.UpAt > 0 })
}

// sortParts finds the parts that belong to one stack and those that all have in common.
func (f *failover) sortParts() error {
	f.own, f.common = members{map[int]bool{}, map[int]bool{}}, members{map[int]bool{}, map[int]bool{}}
	stacks, in, stackOf, above := f.targets(), map[int]int{}, map[int]int{}, map[int]int{}
	for i, t := range stacks {
		for _, p := range f.given.Relevant(stacks[i : i+1]) {
			in[p], stackOf[p] = in[p]+1, i
		}
		for node := range below(f.given.System, []int{t.Node}, func(int) bool { return true }) {
			above[node]++
		}
	}
	for node, n := range above {
		if n == len(stacks) {
			f.common.nodes[node] = true
		} else {
			f.own.nodes[node] = true
		}
	}
	spans := func(parts []int) bool { // some are in one stack, and others are not
		i := slices.IndexFunc(parts, func(p int) bool { return in[p] > 0 })
		return i >= 0 && slices.ContainsFunc(parts, func(p int) bool { return in[p] != 1 || stackOf[p] != stackOf[parts[i]] })
	}
	if slices.ContainsFunc(f.given.Shocks, func(s model.Shock) bool { return spans(s.Parts) }) {
		return f.refuse("a shock strikes more than one stack")
	}
	for _, image := range f.given.Images {
		if spans(slices.Concat(image.Cells...)) {
			f.together += image.Together
		}
	}
	var watched []int
	for _, p := range slices.Sorted(maps.Keys(in)) {
		part := &f.given.Parts[p]
		switch in[p] {
		case 1:
			f.own.parts[p] = true
		case len(stacks):
			f.common.parts[p] = true
		default:
			return f.refuse("some stacks have %s in common", part.Name)
		}
		if f.common.parts[p] || slices.ContainsFunc(part.Modes, func(m model.Mode) bool { return m.Round != nil }) {
			watched = append(watched, p)
		}
	}
	if watched == nil {
		return nil
	}
	return f.checkWatched(watched)
}

// checkWatched makes sure that all stacks need their common parts in the same way, a common domain for everything, and that planned work takes
// down no whole stack, for which another one would take over in time.
func (f *failover) checkWatched(parts []int) error {
	e, err := buildSurvival(f.ctx, f.given.System, parts, f.targets(), f.opts.afresh())
	if err != nil {
		return err
	}
	ownUp := map[int]bool{}
	for _, b := range e.blocks {
		if f.own.parts[b.part] {
			ownUp[b.first] = true
		}
	}
	allUp := e.weigh((*block).perfect)
	for _, node := range f.node.Children {
		if e.m.Restrict(e.ok(node), ownUp) != e.m.Restrict(e.ok(f.node.Children[0]), ownUp) {
			return f.refuse("the stacks need their common parts in different ways")
		}
		given, _ := allUp.Given(e.ok(node))
		for _, b := range e.blocks {
			takesDown := given[b.first] != nil && given[b.first][1] == 0
			if f.own.parts[b.part] && takesDown || f.common.parts[b.part] && f.given.Parts[b.part].Kind == model.Domain && !takesDown && f.holdsOwn(b.part) {
				return f.refuse("%s", f.given.Parts[b.part].Name)
			}
		}
	}
	return nil
}

// holdsOwn says whether a part of one stack lies in a domain.
func (f *failover) holdsOwn(domain int) bool {
	for p := range f.own.parts {
		if f.given.Parts[p].Place == domain {
			return true
		}
	}
	return false
}

func (f *failover) targets() (all []model.Target) {
	for _, node := range f.node.Children {
		all = append(all, model.Target{Name: f.given.Nodes[node].Name, Node: node})
	}
	return all
}

// stacks works out each member, and only one of those that are copies.
func (f *failover) stacks() ([]stack, error) {
	d, sys := *f.given, *f.given.System
	d.System, sys.Parts = &sys, slices.Clone(sys.Parts)
	withoutFailures(&sys, f.common)
	known := d
	known.System = asKnown(&sys, f.own.parts)
	all, alike := make([]stack, len(f.node.Children)), copies.Find(&sys, f.targets())
	for i, node := range f.node.Children {
		if all[i] = all[alike[i].Of]; alike[i].Of != i {
			continue
		}
		o, err := fromOutside(f.ctx, &d, node, f.opts)
		seen := o
		if err == nil && known.System != &sys {
			seen, err = fromOutside(f.ctx, &known, node, f.opts)
		}
		if err != nil {
			return nil, err
		}
		s := &all[i]
		if s.noticed, err = seen.outlasting(f.node.Waiting.Detect); err != nil {
			return nil, err
		}
		if s.lengths, err = seen.lengths(s.noticed, f.node.Waiting.Detect.Mean()); err != nil {
			return nil, err
		}
		s.outside, s.hidden, o.error = o, max(0, o.complete.share-seen.complete.share), max(o.error, seen.error)
	}
	return all, nil
}

// activeShares are the shares of the time in which each stack is active. Without `returns` they take turns, each until it is noticed to be down.
func (f *failover) activeShares(stacks []stack) []float64 {
	shares, total := make([]float64, len(stacks)), 0.0
	for i, s := range stacks {
		shares[i] = 1 / max(s.noticed.rate, 1e-100)
	}
	if w, first := f.node.Waiting, stacks[0].noticed; w.Returns || first.rate == 0 {
		clear(shares)
		shares[0] = 1
		if first.rate > 0 { // the second one stands in for what is left after the takeover, and while the first is brought back
			left, takeover := first.share/first.rate, w.Switch.Mean()
			shares[1] = first.rate * (left*left/(left+takeover) + takeover)
		}
	}
	for _, x := range shares {
		total += x
	}
	for i := range shares {
		shares[i] /= total
	}
	return shares
}

// part adds a part that is down for some spells, and gives its leaf.
func (f *failover) part(name string, pos model.Pos, spells ...spell) int {
	var modes []model.Mode
	up := 1.0
	for _, s := range spells {
		up -= s.share
	}
	for _, s := range spells {
		if s.share > 0 {
			rate := math.Max(s.rate, 1e-6*s.share/model.Year)
			modes = append(modes, model.Mode{Every: dist.Exponential{MeanTime: up / rate}, Repair: dist.Exponential{MeanTime: s.share / rate}, Pos: pos})
		}
	}
	p := len(f.to.Parts)
	f.to.Parts = append(f.to.Parts, model.Part{
		Name: name, Template: name, Bought: true, Owner: model.None, Place: model.None,
		Modes: modes, Automaton: model.NewAutomaton(modes), Pos: pos,
	})
	if f.image.Cells == nil {
		f.image.Cells = [][]int{nil}
	}
	f.image.Cells[0] = append(f.image.Cells[0], p)
	leaf := f.add(model.Node{Kind: model.Leaf, Pos: pos})
	f.to.Nodes[leaf].Part = p
	return leaf
}

func (f *failover) add(n model.Node) int {
	n.Part, n.Deploys = model.None, model.None
	f.to.Nodes = append(f.to.Nodes, n)
	return len(f.to.Nodes) - 1
}

// withoutFailures makes some parts of a system perfect, and takes away the deploys of some nodes.
func withoutFailures(sys *model.System, some members) {
	sys.Nodes = slices.Clone(sys.Nodes)
	for node := range some.nodes {
		sys.Nodes[node].Deploys = model.None
	}
	for i := range some.parts {
		p := &sys.Parts[i]
		p.Static, p.Modes, p.Automaton = nil, nil, model.NewAutomaton(nil)
	}
}

// asKnown is a system as a standby sees some of its parts: hidden failures and bad deploys make no difference. It is sys where there are none.
func asKnown(sys *model.System, parts map[int]bool) *model.System {
	known, differs := *sys, len(sys.Deploys) > 0
	known.Behaviour, known.Parts, known.Nodes = sys.Parts, slices.Clone(sys.Parts), slices.Clone(sys.Nodes)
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
	return &known
}
