package analytic

import (
	"cmp"
	"context"
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/renewal"
	"nines/model/bdd"
	"nines/model/dist"
)

// What tolerates outages is to all others one more part, which is down as much and as often, and so is a target of which only
// long outages count. Where some outages take only a share of the requests there is a second part for these. In the long run nothing else of
// them matters, as long as what they stand for has nothing in common with the rest; see overlaps where it has.

// A surrogate is in the place of a node.
type surrogate struct {
	name          string // of the subsystem whose outages are looked at
	node          int
	overlap       lasting      // at most what it loses together with others that it has parts in common with
	refused       error        // nil: all that follows is known
	sources       map[any]bool // all that it rests on, see sourcesOf
	whole, partly lasting      // of the parts
	hits          float64      // share of the requests that the second one takes
	off           lasting
	settles       float64 // s, after which it is as in the long run; +Inf where that is not known
	clusters      float64 // relative: what the time to its first outage may be off by
	parts         [2]int
}

// A rewriting is a system in which nothing is tolerated, and all outages count.
type rewriting struct {
	whole      *model.System
	sys        *model.System      // with the surrogates, and still with what goes by the week
	surrogates map[int]*surrogate // by node of sys
	users      map[int][]int      // of the nodes that tolerate
	known      map[int]recovery   // by part
}

// newRewriting puts surrogates into what some targets need, the innermost first. Other nodes tolerate nothing in it.
func newRewriting(ctx context.Context, whole *model.System, targets []model.Target, opts Options) *rewriting {
	sys := *whole
	sys.Parts, sys.Nodes, sys.Targets = slices.Clone(sys.Parts), slices.Clone(sys.Nodes), slices.Clone(sys.Targets)
	w := &rewriting{whole: whole, sys: &sys, surrogates: map[int]*surrogate{}, users: map[int][]int{}, known: map[int]recovery{}}
	var roots []int
	for _, t := range targets {
		roots = append(roots, t.Node)
	}
	for i := range sys.Nodes {
		if n := &sys.Nodes[i]; n.Kind == model.Tolerant {
			n.Kind = model.Series
		}
		for _, child := range whole.Dependencies(i) {
			if whole.Nodes[child].Kind == model.Tolerant {
				w.users[child] = append(w.users[child], i)
			}
		}
	}
	seen := make([]bool, len(whole.Nodes))
	var visit func(node int)
	visit = func(node int) {
		if seen[node] {
			return
		}
		seen[node] = true
		n := &whole.Nodes[node]
		for _, child := range slices.Concat(n.Children, n.Uses) {
			visit(child)
		}
		if n.Kind == model.Tolerant {
			w.replace(ctx, node, model.Target{Name: whole.NameOf(node), Node: n.Children[0]}, n.Tolerates, opts)
		}
	}
	for _, node := range roots {
		visit(node)
	}
	for i := range sys.Targets {
		t := &sys.Targets[i]
		if t.Over > 0 && slices.ContainsFunc(targets, func(u model.Target) bool { return u.Name == t.Name }) {
			node := w.add(model.NewNode(model.Series, t.Node))
			w.replace(ctx, node, *t, t.Over, opts)
			t.Node = node
		}
		t.Over = 0
	}
	return w
}

func (w *rewriting) add(n model.Node) int {
	w.sys.Nodes = append(w.sys.Nodes, n)
	return len(w.sys.Nodes) - 1
}

// replace puts into a node what is left of the outages of a subsystem after a time; with Over, those of which anything is left.
func (w *rewriting) replace(ctx context.Context, node int, t model.Target, after float64, opts Options) {
	parts := w.sys.Relevant([]model.Target{t})
	if t.Over == 0 && !slices.ContainsFunc(parts, func(p int) bool { return w.sys.Parts[p].Modes != nil }) && len(w.sourcesOf(t.Node, nil)) == len(w.failing(parts)) {
		return // it never changes
	}
	x := &surrogate{node: node, name: t.Name}
	s, left, err := w.look(ctx, x, t, after, w.beside(node), opts)
	if w.surrogates[node], x.refused = x, err; err != nil {
		return
	}
	if t.Over > 0 {
		for _, l := range []*lasting{&left.down, &left.complete, &left.lost, &left.off} {
			l.share += after * l.rate
		}
	}
	x.off = left.off
	if x.whole, x.partly, x.hits = left.divided(); x.partly.share > 0 {
		sheds := slices.ContainsFunc(s.shedding, func(f bdd.Ref) bool { return f != bdd.False })
		if x.partly.rate <= 0 || t.Over > 0 && (t.UpAt > 0 || sheds) {
			x.refused = refusef("the share of the requests to %s that fail changes within its outages", t.Name)
			return
		}
	}
	n := &w.sys.Nodes[node]
	n.Children = nil
	for k := range x.parts {
		if x.parts[k] = model.None; k == 1 && x.partly.share == 0 {
			break
		}
		x.parts[k] = len(w.sys.Parts)
		p := model.NewPart(t.Name)
		p.Template, p.Bought, p.Pos = t.Name, true, w.sys.Nodes[node].Pos
		w.sys.Parts = append(w.sys.Parts, p)
		leaf := model.NewNode(model.Leaf)
		leaf.Part = x.parts[k]
		child := w.add(leaf)
		if k == 1 {
			mix := model.NewNode(model.Mix, child, w.add(model.NewNode(model.Series)))
			mix.Shares = []model.Prob{model.ProbOf(x.hits), model.ProbOf(x.hits).Not()}
			child = w.add(mix)
		}
		w.sys.Nodes[node].Children = append(w.sys.Nodes[node].Children, child)
		w.known[x.parts[k]] = func(times []float64) ([]renewal.Process, error) { return s.later(after, times, k) }
	}
	if x.partly.share > 0 {
		w.sys.Parts[x.parts[1]].Name += ", in part"
	}
	x.fail(w.sys, 0)
}

// beside has the parts without which the only user of a node gives no answer, whatever that node does.
func (w *rewriting) beside(node int) map[int]bool {
	needed, seen := map[int]bool{}, map[int]bool{node: true}
	var visit func(at int)
	visit = func(at int) {
		n := &w.whole.Nodes[at]
		if seen[at] {
			return
		}
		switch seen[at] = true; n.Kind {
		case model.Leaf:
			for part := n.Part; part != model.None; part = w.whole.Parts[part].Place {
				needed[part] = true
			}
		case model.Series, model.Service, model.Called:
			for _, child := range n.Children {
				visit(child)
			}
		}
	}
	users := w.users[node]
	if len(users) == 1 && slices.Contains(w.whole.Nodes[users[0]].Children, node) && w.whole.Nodes[users[0]].Kind == model.Service {
		visit(users[0])
	}
	return needed
}

// look works out a subsystem, whose user needs some parts anyway.
func (w *rewriting) look(ctx context.Context, x *surrogate, t model.Target, after float64, needed map[int]bool, opts Options) (*subsystem, remainder, error) {
	inner, sharing, err := w.within(t)
	switch x.sources = w.sourcesOf(t.Node, inner); {
	case err != nil:
		return nil, remainder{}, err
	case sharing != nil:
		return nil, remainder{}, inCommon(sharing[0], t)
	case t.Hours != nil || t.Traffic != nil || w.weekly(t):
		return nil, remainder{}, refusef("how long the outages of %s last depends on the time of the week", t.Name)
	}
	s, err := newSubsystem(ctx, timeless(w.sys), model.Target{Name: t.Name, Node: t.Node, UpAt: t.UpAt}, opts)
	if err != nil {
		return nil, remainder{}, err
	}
	if s.known = w.known; !s.recovers() || len(s.lossy) > 0 {
		return nil, remainder{}, refusef("%s has more than outages that are repaired", t.Name)
	}
	s.anyway = map[int]bool{}
	for _, b := range s.blocks {
		if needed[b.part] && !slices.ContainsFunc(s.sys.Parts[b.part].Modes, func(m model.Mode) bool { return m.Resync != nil }) {
			s.anyway[b.part] = true
			delete(x.sources, b.part)
		}
	}
	all, err := s.after(evenly(after))
	if err != nil {
		return nil, remainder{}, err
	}
	left := all[steps]
	x.settles = after
	for _, l := range []lasting{all[0].down, left.down} {
		if l.share > 0 {
			x.settles += l.share / l.rate
		}
	}
	for _, y := range inner {
		left.off.share, left.off.rate = left.off.share+y.off.share, left.off.rate+y.off.rate
		x.settles += y.settles
	}
	for _, b := range s.blocks {
		if x.clusters += 1 - b.Pi[0]; b.dependence != nil || b.part != model.None && s.sys.Parts[b.part].Ages() {
			x.settles = math.Inf(1)
		}
	}
	if left.down.share > 0 && !(left.down.rate > 0) || left.down.share+left.off.share >= 0.5 {
		return nil, remainder{}, refusef("%s is down for most of the time", t.Name)
	}
	return s, left, nil
}

// divided gives two independent parts for a remainder: one that takes all requests, and one that takes the share hits of them.
func (x remainder) divided() (whole, partly lasting, hits float64) {
	const rounding = 1e-9
	more := x.down.share - x.complete.share
	if more <= rounding*x.down.share {
		return x.down, partly, 1
	}
	whole = x.complete
	partly.share = more / (1 - whole.share)
	partly.rate = (x.down.rate - whole.rate*(1-partly.share)) / (1 - whole.share)
	return whole, partly, min(1, max(0, (x.lost.share-whole.share)/more))
}

// later is how one of the parts recovers that stand in for what is left after some time.
func (s *subsystem) later(after float64, times []float64, part int) ([]renewal.Process, error) {
	times = slices.Clone(times)
	for k := range times {
		times[k] += after
	}
	left, err := s.after(times)
	var all []renewal.Process
	for _, x := range left {
		l, partly, _ := x.divided()
		if part == 1 {
			l = partly
		}
		all = append(all, renewal.Process{Pi: []float64{1 - l.share, l.share}, Moves: []renewal.Move{{From: 1, Rate: max(0, l.rate)}}})
	}
	return all, err
}

// fail gives the parts their failures in a system, with so many times what they may be off by beside the best guess.
func (x *surrogate) fail(sys *model.System, off float64) {
	for k, l := range []lasting{x.whole, x.partly} {
		if x.parts[k] == model.None {
			continue
		}
		if k == 0 {
			l.share, l.rate = max(l.share, x.off.share/2)+off*(x.off.share+x.overlap.share), max(l.rate, x.off.rate/2)+off*(x.off.rate+x.overlap.rate)
		}
		const least = 1e-200 // below which a mean time is no number
		if p := &sys.Parts[x.parts[k]]; l.share > least && l.rate > least {
			p.Modes = []model.Mode{{Every: dist.Exponential{MeanTime: (1 - l.share) / l.rate}, Repair: dist.Exponential{MeanTime: l.share / l.rate}, Loses: model.ProbOf(0), Pos: p.Pos}}
			p.Automaton = model.NewAutomaton(p.Modes)
		}
	}
}

// within lists the surrogates that a target needs or uses, and those of them that have parts in common with anything else in it; or it says why
// they do not tell how it is.
func (w *rewriting) within(t model.Target) (list, sharing []*surrogate, err error) {
	upAt := t.UpAt > 0
	for node, below := range w.sys.Below(t.Node) {
		upAt = upAt || below && w.sys.Nodes[node].UpAt > 0
		if x := w.surrogates[node]; below && x != nil {
			if list = append(list, x); x.refused != nil {
				return nil, nil, x.refused
			}
		}
	}
	if list == nil {
		return nil, nil, nil
	}
	taken := w.sourcesOf(t.Node, nil)
	for _, x := range list {
		if upAt && x.partly.share > 0 {
			return nil, nil, refusef("outages of %s take different shares of the requests", x.name)
		}
		shares := false
		for source := range x.sources {
			shares, taken[source] = shares || taken[source], true
		}
		if shares {
			sharing = append(sharing, x)
		}
	}
	return list, sharing, nil
}

func inCommon(x *surrogate, t model.Target) error {
	return refusef("%s has parts in common with the rest of %s", x.name, t.Name)
}

// mostSharing is of how many surrogates of a target the overlap is worked out.
const mostSharing = 8

// overlaps finds what is counted twice where surrogates are taken to be independent of a target that has parts in common with them. If it
// needs them all in series that is no more than what their subsystems lose together with the rest, when nothing is tolerated:
// P(A and B) = P(A) + P(B) - P(A or B), and so for how often.
func (w *rewriting) overlaps(ctx context.Context, t model.Target, all, sharing []*surrogate, opts Options) error {
	if t.UpAt > 0 || len(sharing) > mostSharing || !t.Timeless() || w.weekly(t) || slices.ContainsFunc(all, func(x *surrogate) bool { return !w.inSeries(t.Node, x.node) }) {
		return inCommon(sharing[0], t)
	}
	opts.Targets, opts.Budget, opts.LongRun, opts.Progress, opts.Measures = nil, false, true, nil, []model.Measure{model.Unavailability, model.Outages}
	var failed error
	down := func(node, perfect int) (low, high lasting) {
		sys := *timeless(w.whole)
		if sys.Targets, sys.Requirements = []model.Target{{Name: t.Name, Node: node}}, nil; perfect != model.None {
			sys.Nodes[perfect].Children = nil
		}
		results, _, err := Evaluate(ctx, &sys, opts)
		if failed = cmp.Or(failed, err); err != nil {
			return low, high
		}
		ends := func(m model.Measure) (low, high float64) {
			v, known := results[0].Find(m)
			if !known || v.Method != model.Exact && !v.Bounded {
				failed = cmp.Or(failed, inCommon(sharing[0], t))
			}
			if v.Measure.NearOne() {
				v = v.Not()
			}
			if v.Bounded {
				return v.Low, v.High
			}
			return v.Value, v.Value
		}
		low.share, high.share = ends(model.TimeUp)
		low.rate, high.rate = ends(model.Outages)
		return low, high
	}
	either, _ := down(t.Node, model.None)
	for _, x := range sharing {
		_, own := down(x.node, model.None)
		_, rest := down(t.Node, x.node)
		x.overlap.share = max(x.overlap.share, min(own.share+rest.share-either.share, x.whole.share+x.partly.share))
		x.overlap.rate = max(x.overlap.rate, min((own.rate+rest.rate-either.rate)/model.Year, x.whole.rate+x.partly.rate))
		x.settles = math.Inf(1)
	}
	return failed
}

// inSeries says whether a node needs another, on all ways that lead there through nothing but what needs all of its children.
func (w *rewriting) inSeries(top, node int) bool {
	known := map[int][2]bool{}
	var look func(at int) (reaches, series bool)
	look = func(at int) (reaches, series bool) {
		if found, seen := known[at]; seen || at == node {
			return found[0] || at == node, found[1] || at == node
		}
		known[at], series = [2]bool{false, true}, true
		n := &w.sys.Nodes[at]
		for k, child := range slices.Concat(n.Children, n.Uses) {
			below, all := look(child)
			needed := k < len(n.Children) && (n.Kind == model.Series || n.Kind == model.Service || n.Kind == model.Called)
			reaches, series = reaches || below, series && all && (needed || !below)
		}
		known[at] = [2]bool{reaches, series}
		return reaches, series
	}
	_, series := look(top)
	return series
}

// sourcesOf has all that happens by chance to a node and to some surrogates: the parts that fail, their shocks, and bad deploys.
func (w *rewriting) sourcesOf(node int, inner []*surrogate) map[any]bool {
	sources := map[any]bool{}
	for _, part := range w.failing(w.sys.Relevant([]model.Target{{Node: node}})) {
		sources[part] = true
	}
	for i := range w.sys.Shocks {
		if s := &w.sys.Shocks[i]; slices.ContainsFunc(s.Parts, func(part int) bool { return sources[part] }) {
			sources[s] = true
		}
	}
	below := w.sys.Below(node)
	for i := range w.sys.Deploys {
		if d := &w.sys.Deploys[i]; below[d.Service] {
			sources[d] = true
		}
	}
	for _, x := range inner {
		for source := range x.sources {
			sources[source] = true
		}
	}
	return sources
}

// failing are those of some parts that can.
func (w *rewriting) failing(parts []int) []int {
	return slices.DeleteFunc(slices.Clone(parts), func(p int) bool { return len(w.sys.Parts[p].Automaton.States) == 1 })
}

// weekly says whether anything that a target depends on goes by the week.
func (w *rewriting) weekly(t model.Target) bool {
	for node, below := range w.sys.Below(t.Node) {
		if below && w.sys.Nodes[node].Weekly() {
			return true
		}
	}
	return slices.ContainsFunc(w.sys.Relevant([]model.Target{t}), func(p int) bool { return w.sys.Parts[p].Weekly() })
}
