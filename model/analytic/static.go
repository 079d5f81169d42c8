package analytic

import (
	"cmp"
	"context"
	"errors"
	"math"
	"math/big"
	"slices"

	"nines/model"
	"nines/model/analytic/faulttree"
	"nines/model/analytic/internal/process"
	"nines/model/bdd"
)

// ErrBounds says that a target has no bounds by trimmed diagrams: it has
// fractions of requests, wrong answers, cycles or parts that interact.
var ErrBounds = errors.New("there are no bounds for it")

const (
	fewestTrimmed  = 1 << 5 // nodes that trimmed functions have at first, or what many of them may have
	leastFunctions = 64
	someTrimmed    = 1 << 11 // before cases are told apart
	mostTrimmed    = 1 << 15 // at most, unless there is a time to use up
	closeEnough    = 1e-6    // relative distance of the bounds, or
	closeCases     = 1e-3    // where cases are told apart
	mostNumbers    = 1 << 26 // in the tables of a case
	mostCases      = 200     // to be solved, unless there is a time to use up
	mostByCases    = 50      // targets
)

// Bounds encloses the unavailability of targets whose diagrams are too large:
// each gate is built twice, once too small and once too large, by leaving out
// the parts of the diagram that are least likely to hold, so that the bounds
// hold whatever is left out. Where small diagrams do not suffice the bounds close by
// cases, see faulttree.Enclosure; where these are of no use the diagrams grow until the bounds
// are close, a limit is reached, or ctx ends.
//
// Errors are ErrBounds, and those of the last round if nothing is known.
func Bounds(ctx context.Context, sys *model.System, opts Options) ([]model.Result, error) {
	sys = sys.Unannounced()
	targets, err := choose(sys, opts.Targets)
	if err != nil {
		return nil, err
	}
	if !HasBounds(sys, opts) {
		return nil, ErrBounds
	}
	gap := func(r model.Result) float64 {
		u, _ := r.Find(model.Unavailability)
		return (u.High - u.Low) / max(u.High, math.SmallestNonzeroFloat64)
	}
	enough := closeEnough
	apart := func(r model.Result) bool { return gap(r) > enough }
	st := model.NewStructure(sys)
	_, timed := ctx.Deadline()
	known, limit := []model.Result(nil), bdd.ErrNodes
	most := min(fewestTrimmed, max(1, cmp.Or(opts.MaxNodes, defaultMaxNodes)/leastFunctions))
	for ; (timed || most <= mostTrimmed) && (known == nil || slices.ContainsFunc(known, apart)); most *= 4 {
		b := newBounding(ctx, st, most, opts)
		results := b.results(targets)
		if err := cmp.Or(b.m.Err(), ctx.Err()); err != nil {
			limit = err
			break
		}
		for i, r := range known {
			if gap(r) < gap(results[i]) {
				results[i] = r
			}
		}
		known = results
		if most >= someTrimmed && enough == closeEnough {
			enough = closeCases
			var wide []*model.Result
			for i := range known {
				if apart(known[i]) {
					wide = append(wide, &known[i])
				}
			}
			if len(wide) <= mostByCases {
				byCases(ctx, st, wide)
			}
		}
	}
	if !slices.ContainsFunc(known, func(r model.Result) bool { // they exclude something
		u, _ := r.Find(model.Unavailability)
		return u.Low > 0 || u.High < 1
	}) {
		return nil, limit
	}
	return known, nil
}

// HasBounds says whether Bounds knows a way to enclose the targets: each is a
// Boolean function of parts that are up or down. Nothing below it is fractional,
// wrong, circular or coupled in time.
func HasBounds(sys *model.System, opts Options) bool {
	targets, err := choose(sys, opts.Targets)
	if err != nil || len(sys.Crews) > 0 || len(sys.Shocks) > 0 || len(sys.Maintenances) > 0 || !sys.Timeless() {
		return false
	}
	st := model.NewStructure(sys)
	seen := map[int]bool{}
	var boolean func(node int) bool
	boolean = func(node int) bool {
		if seen[node] {
			return true
		}
		seen[node] = true
		n := &sys.Nodes[node]
		if n.Loads != nil || n.Over != nil || st.Cyclic(st.Component[node]) {
			return false
		}
		switch n.Kind {
		case model.Leaf:
			return upOrDown(sys, n.Part, 0)
		case model.Series, model.AtLeast, model.Not, model.Vote:
		case model.Pool: // some requests to one with a lost member fail
			if slices.ContainsFunc(n.Children, func(child int) bool { return !upOrDown(sys, sys.Nodes[child].Part, observesLost) }) {
				return false
			}
		case model.Quorum:
			stale := func(child int) bool { return !upOrDown(sys, sys.Nodes[child].Part, observesStale) }
			if n.Elect != nil || slices.ContainsFunc(n.Children, stale) {
				return false
			}
		case model.Service:
			if n.Deploys != model.None {
				return false
			}
		default:
			return false
		}
		return !slices.ContainsFunc(n.Children, func(c int) bool { return !boolean(c) })
	}
	return !slices.ContainsFunc(targets, func(t model.Target) bool { return !boolean(t.Node) })
}

// upOrDown says whether a part and the domains around it are seen up or down,
// and in no other condition, by who tells apart s of the part.
func upOrDown(sys *model.System, part int, s conditionSet) bool {
	for ; part != model.None; part, s = sys.Parts[part].Place, 0 {
		for i := range sys.Parts[part].Automaton.States {
			if c := s.observe(sys.Parts[part].Automaton.States[i].Condition); c != model.Up && c != model.Down {
				return false
			}
		}
	}
	return true
}

// A bounding builds each node of a structure between two functions.
type bounding struct {
	*model.Structure
	ctx   context.Context
	m     *bdd.Manager
	most  int // nodes of a function
	parts map[int]bdd.Ref
	vars  []bdd.Prob
	w     *bdd.Weights
	nodes map[int]enclosure
	users map[int]int // parents of a node that are still to be built
}

// enclosure are functions that imply "the node is down" and are implied by it.
type enclosure struct{ low, high bdd.Ref }

func (f enclosure) not() enclosure { return enclosure{f.high.Not(), f.low.Not()} }

func newBounding(ctx context.Context, st *model.Structure, most int, opts Options) *bounding {
	m := bdd.New(bdd.Options{MaxNodes: cmp.Or(opts.MaxNodes, defaultMaxNodes), Context: ctx})
	return &bounding{Structure: st, ctx: ctx, m: m, most: most, parts: map[int]bdd.Ref{}, nodes: map[int]enclosure{}, users: map[int]int{}}
}

func (b *bounding) results(targets []model.Target) []model.Result {
	for _, t := range targets {
		b.place(t.Node)
		b.users[t.Node]++
	}
	b.w = b.m.Weigh(b.vars)
	done := map[int]bool{}
	var list []model.Result
	for _, t := range targets {
		down := b.down(t.Node, done)
		low, high := b.w.Prob(down.low), b.w.Prob(down.high)
		list = append(list, enclosed(t, low, high))
	}
	return list
}

// enclosed is what is known of a target that is down at least as often as low says, and at most as
// high does.
func enclosed(t model.Target, low, high bdd.Prob) model.Result {
	r := model.Result{Target: t}
	add := func(m model.Measure, x, y float64) {
		r.Values = append(r.Values, model.Value{
			Measure: m, Value: (x + y) / 2, Method: model.Approximate, Bounded: true, Low: x, High: y,
			Note: "bounds: the exact answer takes too long, so what is least likely is left out, once as up and once as down",
		})
	}
	add(model.Availability, high.Q, low.Q)
	r.Values[0].Complement = model.Estimate{Value: (low.P + high.P) / 2, Low: low.P, High: high.P}
	add(model.Unavailability, low.P, high.P)
	if low.P > 0 {
		add(model.Nines, math.Abs(math.Log10(high.P)), math.Abs(math.Log10(low.P)))
	}
	r.Conclude()
	return r
}

// place makes the variables of the parts below a node, depth first.
func (b *bounding) place(node int) {
	if _, done := b.nodes[node]; done {
		return
	}
	b.nodes[node] = enclosure{}
	n := &b.System.Nodes[node]
	if n.Kind == model.Leaf {
		b.placePart(n.Part)
	}
	for _, child := range n.Children {
		b.users[child]++
		b.place(child)
	}
}

// placePart makes the variables of a part and of the domains around it.
func (b *bounding) placePart(part int) {
	if _, known := b.parts[part]; part == model.None || known {
		return
	}
	p := &b.System.Parts[part]
	b.placePart(p.Place)
	for _, cause := range p.Causes {
		b.placePart(cause)
	}
	pi := newBlock(p, 0).Pi
	b.parts[part] = b.m.Var()
	b.vars = append(b.vars, bdd.Prob{P: process.Sum(pi[1:]), Q: pi[0]})
}

// down gives the bounds of a node. What nobody needs any more is forgotten.
func (b *bounding) down(node int, done map[int]bool) enclosure {
	if done[node] || b.ended() {
		return b.nodes[node]
	}
	done[node] = true
	n := &b.System.Nodes[node]
	children := make([]enclosure, len(n.Children))
	for i, child := range n.Children {
		children[i] = b.down(child, done)
	}
	var f enclosure
	switch n.Kind {
	case model.Leaf:
		down := bdd.False
		for p := n.Part; p != model.None; p = b.System.Parts[p].Place {
			down = b.m.Or(down, b.parts[p])
			for _, cause := range b.System.Parts[p].Causes {
				down = b.m.Or(down, b.parts[cause])
			}
		}
		f = enclosure{down, down}
	case model.Not:
		f = children[0].not()
	case model.Series, model.Service:
		f = b.atLeast(1, children)
	default:
		f = b.atLeast(len(children)-max(n.K, 1)+1, children)
	}
	f = b.trimmed(f)
	b.nodes[node] = f
	b.m.Protect(f.low, f.high)
	for i, child := range n.Children {
		if b.users[child]--; b.users[child] == 0 {
			b.m.Release(children[i].low, children[i].high)
		}
	}
	b.m.Collect()
	return f
}

// ended says whether a limit was reached. Nothing is worth building then.
func (b *bounding) ended() bool { return cmp.Or(b.m.Err(), b.ctx.Err()) != nil }

// atLeast says whether at least k of the children are down, one child after
// the other, and trims what becomes too large on the way.
func (b *bounding) atLeast(k int, children []enclosure) enclosure {
	if up := len(children) - k + 1; up < k { // there are fewer to count until it is not so
		others := make([]enclosure, len(children))
		for i, c := range children {
			others[i] = c.not()
		}
		return b.atLeast(up, others).not()
	}
	row := make([]enclosure, max(k, 0)+1) // at least so many of those seen
	row[0] = enclosure{bdd.True, bdd.True}
	for i, c := range children {
		if b.ended() {
			break
		}
		for j := min(i+1, k); j > 0; j-- {
			row[j] = b.trimmed(enclosure{
				b.m.Or(row[j].low, b.m.And(row[j-1].low, c.low)),
				b.m.Or(row[j].high, b.m.And(row[j-1].high, c.high)),
			})
		}
	}
	return row[max(k, 0)]
}

func (b *bounding) trimmed(f enclosure) enclosure {
	return enclosure{b.w.Below(f.low, b.most), b.w.Above(f.high, b.most)}
}

// byCases narrows bounds, of targets for which HasBounds holds, by telling cases apart until they
// are close or ctx ends. The target whose bounds are furthest apart is always next.
func byCases(ctx context.Context, st *model.Structure, results []*model.Result) {
	targets := make([]model.Target, len(results))
	for i, r := range results {
		targets[i] = r.Target
	}
	g, up := newGates(st, targets)
	inputs := failing(g.parts, 1)
	all := make([]*faulttree.Enclosure, len(results))
	for i, r := range results {
		u, _ := r.Find(model.Unavailability)
		all[i] = g.tree.Enclose(up[i].Not(), inputs, mostNumbers)
		all[i].Narrow(u.Low, u.High)
	}
	_, timed := ctx.Deadline()
	wide := slices.Clone(all)
	for cases := 0; len(wide) > 0 && (timed || cases < mostCases); cases++ {
		slices.SortStableFunc(wide, func(a, b *faulttree.Enclosure) int { return cmp.Compare(b.Gap(), a.Gap()) })
		if wide[0].Gap() <= closeCases || !wide[0].Improve(ctx) {
			wide = wide[1:]
		}
	}
	for i, e := range all {
		*results[i] = enclosed(results[i].Target, bdd.Prob{P: e.Low, Q: 1 - e.Low}, bdd.Prob{P: e.High, Q: 1 - e.High})
	}
}

// mostBroken is how many ways to break a requirement are told.
const mostBroken = 6

// Survives decides a requirement that a target survives the loss of parts: with
// every combination of Count of them down and noticed, everything else up and
// all promotions and elections ended, it is up. The combinations are not
// gone through one by one: those that take the target down are a function.
//
// Errors are those of Evaluate.
func Survives(ctx context.Context, sys *model.System, r *model.Requirement, opts Options) (model.Verdict, error) {
	t, s := sys.Targets[r.Target], r.Survives
	e, err := buildSurvival(ctx, sys, s.Parts, []model.Target{t}, opts)
	if err != nil {
		return model.Verdict{}, err
	}
	var downs []bdd.Ref
	for _, b := range e.blocks {
		downs = append(downs, e.isDown(b))
	}
	others := len(s.Parts) - len(downs) // those that t does not depend on may make up the number
	down, cases := e.serves(t.Node, t.UpAt).Not(), e.m.And(e.m.AtLeast(s.Count+1, downs).Not(), e.m.AtLeast(s.Count-others, downs))
	v := model.Verdict{Requirement: r, Status: model.Pass}
	if left := e.m.And(down, cases); left != bdd.False {
		v.Status = model.Fail
		// A few sets of parts that break it: the smallest that take the target down, whatever
		// else makes up the number. Where a part that is down can bring it up again they are
		// whole combinations, which are counted if they are few.
		var list [][]*block
		blocks := e.support(down)
		choices, weight := make([]bdd.Choice, len(blocks)), make([]float64, len(blocks))
		for i, b := range blocks {
			choices[i], weight[i] = bdd.Choice{Group: b.first, Values: []int{0, 1}}, 0.5
		}
		if e.m.Coherent(down, choices) {
			f := bdd.NewFamilies(bdd.Options{Context: e.ctx})
			all := f.Minimal(e.m, down, choices, s.Count)
			for _, set := range f.Best(all, weight, mostBroken) {
				var parts []*block
				for _, i := range set {
					parts = append(parts, blocks[i])
				}
				list = append(list, parts)
			}
			v.Ways = f.Count(all)
		} else {
			for left != bdd.False && len(list) < mostBroken {
				parts, with := e.oneOf(left), bdd.True
				for _, b := range parts {
					with = e.m.And(with, e.isDown(b))
				}
				list = append(list, parts)
				left = e.m.And(left, with.Not())
			}
			if left == bdd.False {
				v.Ways = big.NewInt(int64(len(list)))
			}
		}
		v.Answered = 1
		for _, parts := range list {
			answered := e.answeredWithout(t.Node, parts)
			v.AtBest, v.Answered = max(v.AtBest, answered), min(v.Answered, answered)
		}
		// As long as some case is worse, that one.
		for tries := 0; v.Answered > 0 && e.m.Err() == nil; tries++ {
			worse := e.m.And(e.serves(t.Node, v.Answered).Not(), cases)
			if worse == bdd.False {
				break
			}
			if answered := e.answeredWithout(t.Node, e.oneOf(worse)); answered < v.Answered && tries < mostBroken {
				v.Answered = answered
			} else {
				v.Answered = 0
			}
		}
		for _, blocks := range list {
			slices.SortFunc(blocks, func(a, b *block) int { return a.part - b.part })
			names := make([]string, len(blocks))
			for i, b := range blocks {
				names[i] = sys.Parts[b.part].Name
			}
			v.Broken = append(v.Broken, names)
		}
	}
	return v, e.m.Err()
}

// oneOf gives the parts that are down in one state of a function that is not false, as few as
// the order of the variables makes easy to find.
func (e *evaluation) oneOf(f bdd.Ref) (parts []*block) {
	for f != bdd.True {
		b := e.blockOf[e.m.Top(f)]
		cases := e.cases(f, b, nil)
		if f = cases[0]; f == bdd.False {
			f, parts = cases[1], append(parts, b)
		}
	}
	return parts
}

// answeredWithout is the share of the requests to a node that get a right answer while some
// parts are down.
func (e *evaluation) answeredWithout(node int, parts []*block) float64 {
	return e.weigh(func(b *block) []float64 {
		if slices.Contains(parts, b) {
			return []float64{0, 1}
		}
		return b.perfect()
	}).Prob(e.delivered(node)).P
}

// buildSurvival builds the static system behind survives: the given parts may be
// down, which all know, everything else is up, and detection, promotions and
// elections have ended. So a standby is up while any member is, and a quorum that
// has its members has a leader.
func buildSurvival(ctx context.Context, sys *model.System, parts []int, targets []model.Target, opts Options) (*evaluation, error) {
	s := *timeless(sys).Settled()
	s.Crews, s.Shocks, s.Maintenances, s.Deploys = nil, nil, nil, nil
	s.Parts = slices.Clone(sys.Parts)
	for i := range s.Parts {
		p := &s.Parts[i]
		p.Static, p.Modes, p.Automaton = nil, nil, model.NewAutomaton(nil)
	}
	for _, i := range parts {
		s.Parts[i].Static, s.Parts[i].Automaton = &model.Prob{P: 0.5, Q: 0.5}, model.StaticAutomaton()
	}
	for i := range s.Nodes {
		s.Nodes[i].Deploys = model.None
	}
	opts.everyMember = true
	return build(ctx, &s, targets, opts)
}

// isDown is the function that the part of a block, either up or down, is down.
func (e *evaluation) isDown(b *block) bdd.Ref { return e.m.Literal(b.first).Not() }
