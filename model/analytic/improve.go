package analytic

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/model"
	"nines/model/internal/effort"
)

// A Text is what a system was read from. It writes a change to what stands at some places, and reads the model with that: so a
// change is worth what the text with it says.
type Text interface {
	Edits(change model.Change, at []model.Pos) []model.Edit // nil: the text does not say what is to change
	Load(edits []model.Edit) *model.System                  // nil: that leaves no model
}

// An adviser works out what changes would do to a target.
type adviser struct {
	*failure
	opts  ExplainOptions
	ctx   context.Context
	tried map[string]bool // edits, of which several things may want the same
	found []model.Improvement
}

// mostForAdvice is the share of the work that is left which trying changes may take.
const mostForAdvice = 0.5

// improvements works out what each change would do, the best first. Parts that fail less, and are repaired sooner, are other weights of the
// same diagram, unless they interact with others in time; all else is another system, as its text would be with the change. Untried is
// as that of a model.Explanation.
func (f *failure) improvements(ctx context.Context, opts ExplainOptions, list []model.Importance) (found []model.Improvement, untried float64) {
	a := &adviser{failure: f, opts: opts, ctx: effort.Part(ctx, mostForAdvice), tried: map[string]bool{}}
	for i, c := range f.candidates(list) {
		if i >= mostCandidates {
			untried += c.weight
			continue
		}
		for _, how := range [...]model.Change{model.Perfect, model.HalfRepair, model.HalfDetect, model.Careful, model.Singly, model.HalfOften} {
			if c.allows(f.sys, how) && (opts.asked == nil || how != model.Perfect) {
				a.try(c, how)
			}
		}
		a.fewerBad(c)
		groups := f.groups(c)
		if len(groups) > mostCandidates {
			groups, untried = f.weakest(groups), untried+c.weight
		}
		for _, g := range groups {
			a.twoMore(g)
			if a.oneMore(g) && len(groups) > 1 {
				a.try(g, model.Perfect)
			}
		}
		if a.ctx.Err() != nil {
			untried += c.weight
		}
	}
	a.retryAndCarry()
	slices.SortStableFunc(a.found, func(a, b model.Improvement) int {
		return cmp.Or(
			cmp.Compare(rounded(a.Unavailability), rounded(b.Unavailability)),
			comparePositions(a.Subject.Pos, b.Subject.Pos), compareNames(a.Subject.Name, b.Subject.Name))
	})
	return a.found, min(untried, 1)
}

// try works out a change to what a candidate has.
func (a *adviser) try(c candidate, how model.Change) {
	var edits []model.Edit
	if how != model.Perfect && a.opts.Text != nil {
		if edits = a.write(how, c.places(a.sys, how)); edits == nil {
			return
		}
	}
	if names := a.alongWith(c); edits != nil && len(names) > 1 {
		subject := a.change(c, how, "", a.total).Subject
		subject.Name, subject.Title = list(names, "and"), ""
		a.rewritten(c, how, edits, subject, 1)
		return
	}
	down, ok := 0.0, true
	switch {
	case a.opts.asked != nil:
		if changed := a.load(edits); changed != nil {
			a.promise(a.change(c, how, "", a.total), edits, changed)
		}
		return
	case !c.coupled && how == model.Perfect:
		down = a.reweighed(c, (*block).perfect)
	case !c.coupled && len(c.parts) > 0:
		down = a.reweighed(c, func(b *block) []float64 { return a.halved(b, how) })
	case edits != nil:
		down, ok = a.read(edits)
	default:
		down, ok = a.rebuilt(a.ctx, c, a.opts.Options, how)
	}
	if ok {
		a.add(c, how, "", down, edits)
	}
}

// alongWith names the parts of a candidate, and all whose failures the file tells in the same words: `component a, b`, `like`.
func (a *adviser) alongWith(c candidate) (names []string) {
	if len(c.parts) == 0 || a.opts.Text == nil {
		return nil
	}
	modes := a.sys.Parts[c.parts[0]].Modes
	for i := range a.sys.Parts {
		p := &a.sys.Parts[i]
		if len(p.Modes) == 0 || len(modes) == 0 || p.Modes[0].Pos != modes[0].Pos {
			continue
		}
		_, among := slices.BinarySearch(c.parts, i)
		if name := model.Unindexed(cmp.Or(p.Template, p.Name)); (i == c.parts[0] || !among) && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// promise keeps a change if it is known what it does to what is required.
func (a *adviser) promise(i model.Improvement, edits []model.Edit, changed *model.System) {
	if i.Edits = edits; promise(a.ctx, &i, a.opts.asked, a.Target.Name, changed, a.opts.Options) {
		a.found = append(a.found, i)
	}
}

func (a *adviser) add(c candidate, how model.Change, where string, down float64, edits []model.Edit) {
	i := a.change(c, how, where, down)
	i.Edits = edits
	a.found = append(a.found, i)
}

// rewritten works out a change that only the text can make.
func (a *adviser) rewritten(c candidate, how model.Change, edits []model.Edit, subject model.Event, parts int) {
	changed := a.load(edits)
	if changed == nil {
		return
	}
	down, ok := a.total, true
	if a.opts.asked == nil {
		down, ok = a.unavailability(a.ctx, changed, a.opts.Options)
	}
	i := a.change(c, how, "", down)
	switch i.Subject, i.Parts, i.Edits = subject, parts, edits; {
	case a.opts.asked != nil:
		a.promise(i, edits, changed)
	case ok:
		a.found = append(a.found, i)
	}
}

// fewerBad works out half as many bad deploys. Where the file says their share once for several services, it names none.
func (a *adviser) fewerBad(c candidate) {
	if a.opts.Text == nil || c.blocks[0].deploys == model.None {
		return
	}
	edits := a.write(model.HalfBad, c.places(a.sys, model.HalfBad))
	if edits == nil {
		return
	}
	subject := a.subject(c.blocks[0])
	subject.Name, subject.Pos = model.Unindexed(subject.Name), edits[0].At
	if slices.ContainsFunc(a.sys.Deploys, func(d model.Deploys) bool {
		return model.Unindexed(a.sys.Nodes[d.Service].Name) != subject.Name && slices.Equal(a.opts.Text.Edits(model.HalfBad, []model.Pos{d.Pos}), edits)
	}) {
		subject.Name, subject.Title = "", ""
	}
	a.rewritten(c, model.HalfBad, edits, subject, 1)
}

// twoMore works out two more members where a majority is needed: with one more of an odd number no more may be down than before.
func (a *adviser) twoMore(c candidate) {
	if a.opts.Text == nil || len(c.parts) < 2 {
		return
	}
	members := c.copies[0]
	k := slices.IndexFunc(a.sys.Nodes, func(n model.Node) bool {
		votes := n.Kind == model.Quorum || n.Kind == model.Vote || a.sys.Parts[members[0]].Group != ""
		return votes && len(n.Children) == len(members) && n.K == len(members)/2+1 && slices.ContainsFunc(n.Children, func(child int) bool {
			return child != model.None && a.sys.Nodes[child].Kind == model.Leaf && a.sys.Nodes[child].Part == members[0]
		})
	})
	if k < 0 {
		return
	}
	if edits := a.write(model.TwoMore, c.places(a.sys, model.TwoMore)); edits != nil {
		subject := a.change(c, model.OneMore, "", a.total).Subject
		a.rewritten(c, model.TwoMore, edits, subject, len(members))
	}
}

// write gives the edits of a change, nil where there are none or they have been tried.
func (a *adviser) write(how model.Change, at []model.Pos) []model.Edit {
	edits := a.opts.Text.Edits(how, at)
	key := fmt.Sprint(edits)
	if a.tried[key] {
		return nil
	}
	a.tried[key] = true
	return edits
}

// load is the system that the text describes with some edits, nil for none.
func (a *adviser) load(edits []model.Edit) *model.System {
	sys := a.opts.Text.Load(edits)
	if sys == nil {
		return nil
	}
	if sys.Mission = a.sys.Mission; a.opts.asked == nil || a.opts.asked.Measure != model.Planned {
		sys = sys.Unannounced()
	}
	return sys
}

// read is the unavailability with some edits of the text.
func (a *adviser) read(edits []model.Edit) (down float64, ok bool) {
	if sys := a.load(edits); sys != nil {
		return a.unavailability(a.ctx, sys, a.opts.Options)
	}
	return 0, false
}

// truncatedStates is the size of a chain of a changed system in which few failures at once are followed.
const truncatedStates = 5000

// unavailability of the target in a changed system. Where few failures at once are followed, fewer are in the
// systems before and after the change; then their ratio counts. It is false where the change makes no clear difference: less than a fifth of
// the bounds, which the guesses are well within.
func (f *failure) unavailability(ctx context.Context, sys *model.System, opts Options) (down float64, ok bool) {
	switch {
	case f.division != nil:
		return f.byItself(ctx, sys, opts)
	case f.out != nil:
		opts.MaxStates = truncatedStates
	case f.once:
		down, _, ok = f.evaluateTarget(ctx, sys, opts)
		return down, ok
	default:
		return f.byItself(ctx, sys, opts)
	}
	if f.truncated == 0 {
		if f.truncated, f.truncatedError, ok = f.evaluateTarget(ctx, f.sys, opts); !ok {
			return 0, false
		}
	}
	down, error, ok := f.evaluateTarget(ctx, sys, opts)
	return f.total * down / f.truncated, ok && f.truncated > 0 && math.Abs(down-f.truncated) >= (error+f.truncatedError)/5
}

// byItself is the unavailability of the target in a system as if that was all that is asked.
func (f *failure) byItself(ctx context.Context, sys *model.System, opts Options) (down float64, ok bool) {
	results, _, err := Evaluate(ctx, sys, Options{
		Targets: []string{f.Target.Name}, Measures: []model.Measure{model.Unavailability}, LongRun: true,
		MaxNodes: opts.MaxNodes, MaxStates: opts.MaxStates, Cache: opts.Cache,
		plan: plan{oneEvent: f.environment != nil && f.olderEvents < leastError/4*f.total},
	})
	if err != nil {
		return 0, false
	}
	u, ok := results[0].Find(model.Unavailability)
	return u.Value, ok
}

// evaluateTarget is the unavailability of the target in a system, and what it may be off by
// where states are left out.
func (f *failure) evaluateTarget(ctx context.Context, sys *model.System, opts Options) (down, error float64, ok bool) {
	targets, err := choose(sys, []string{f.Target.Name})
	if err != nil {
		return 0, 0, false
	}
	e, err := build(ctx, sys, targets, opts)
	if err != nil {
		return 0, 0, false
	}
	e.at = f.at
	r := &report{Result: model.Result{Target: targets[0]}, right: e.ok(targets[0].Node)}
	r.affecting = e.support(r.right)
	changed, err := e.newFailure(r)
	left := 0.0
	if o := e.omissionFor(targets[0]); o != nil {
		left = o.share
	}
	return changed.total, left, err == nil && e.m.Err() == nil
}

// retryAndCarry works out one more try of the calls that lose messages or wait in vain, and more capacity of what turns requests away
// with everything up, where that costs enough.
func (a *adviser) retryAndCarry() {
	for _, cost := range a.Budget {
		if cost.Share < leastSaved {
			continue
		}
		sys, subject := *a.sys, model.Event{Name: cost.Name, Cause: cost.Cause, Pos: cost.Pos}
		sys.Nodes = slices.Clone(sys.Nodes)
		var how model.Change
		var at []model.Pos
		switch cost.Cause {
		case "messages", "timeout", "errors":
			if how, at = model.Retry, retryMore(&sys, subject); at == nil {
				continue
			}
		case "demand": // of all that has too much to carry at once
			if slices.ContainsFunc(a.found, func(i model.Improvement) bool { return i.Change == model.Capacity }) {
				continue
			}
			how = model.Capacity
			var names []string
			operational, needed := a.weighCoins(a.losing(0), (*block).perfect), a.needed(a.Target)
			for i := range sys.Nodes {
				if n := &sys.Nodes[i]; needed[i] && operational.Prob(a.shedding[i]).P > 0 {
					names = append(names, a.overloaded(i))
					if at = append(at, n.Pos); n.Kind != model.Service {
						for _, child := range n.Children {
							if leaf := &sys.Nodes[child]; leaf.Kind == model.Leaf {
								at = append(at, sys.Parts[leaf.Part].Pos)
							}
						}
					}
					n.Loads, n.Capacity = nil, 0
				}
			}
			subject.Name = strings.Join(names, ", ")
		default:
			continue
		}
		changed := &sys
		var edits []model.Edit
		if a.opts.Text != nil {
			if edits = a.write(how, at); edits == nil {
				continue // the same calls lose messages and wait in vain
			}
			if changed = a.load(edits); changed == nil {
				continue
			}
		}
		if a.opts.asked != nil {
			a.promise(model.Improvement{Subject: subject, Parts: 1, Change: how, Unavailability: a.total}, edits, changed)
			continue
		}
		if down, ok := a.unavailability(a.ctx, changed, a.opts.Options); ok {
			same := func(i model.Improvement) bool { return i.Change == how && rounded(i.Unavailability) == rounded(down) }
			if how == model.Retry && slices.ContainsFunc(a.found, same) {
				continue
			}
			a.found = append(a.found, model.Improvement{
				Subject: subject, Parts: 1, Change: how, Unavailability: down, Saved: (a.total - down) * model.Year, Nines: math.Log10(a.total / down), Edits: edits,
			})
		}
	}
}

// reweighed is the unavailability with other probabilities of the values of
// the candidate's blocks.
func (f *failure) reweighed(c candidate, pi func(*block) []float64) float64 {
	if len(c.blocks) == 1 {
		down := 0.0
		for v, p := range pi(c.blocks[0]) {
			down += p * f.given[c.blocks[0].first][v]
		}
		return down
	}
	with := func(others func(*block) []float64) float64 {
		return f.weigh(func(b *block) []float64 {
			if slices.Contains(c.blocks, b) {
				return pi(b)
			}
			return others(b)
		}).Prob(f.down).P
	}
	if f.scenarios == nil {
		return with(func(b *block) []float64 { return f.values[b] })
	}
	down := 0.0
	for _, s := range f.scenarios {
		down += s.weight * with(s.pi)
	}
	return down
}

// oneMore works out one more part like those of a candidate: a further member of their group, or for a part that stands alone another
// beside it, either of which will do. It says whether that makes a difference.
//
// Other systems are only built where it could matter: where perfect parts in perfect domains would save some of the down time.
func (a *adviser) oneMore(c candidate) bool {
	if len(c.parts) == 0 || a.sys.Parts[c.parts[0]].Kind != model.Component {
		return false
	}
	how := model.OneMore
	if p := &a.sys.Parts[c.parts[0]]; p.Bought && len(c.copies[0]) == 1 && p.Group == "" {
		how = model.Fallback
	}
	var edits []model.Edit
	if a.opts.Text != nil {
		if allNeeded(a.sys, c.parts) {
			return false
		}
		if edits = a.write(how, c.places(a.sys, how)); edits == nil {
			return false
		}
	}
	if !c.coupled && a.opts.asked == nil {
		all := candidate{blocks: slices.Clone(c.blocks)}
		for _, part := range c.parts {
			for place := a.sys.Parts[part].Place; place != model.None; place = a.sys.Parts[place].Place {
				i := slices.IndexFunc(a.blocks, func(b *block) bool { return b.part == place })
				if i >= 0 && !slices.Contains(all.blocks, a.blocks[i]) {
					all.blocks = append(all.blocks, a.blocks[i])
				}
			}
		}
		if a.total-a.reweighed(all, (*block).perfect) < leastSaved*a.total {
			return false
		}
	}
	sys, where := a.sys, ""
	if edits != nil {
		if sys = a.load(edits); sys == nil {
			return false
		}
		where = newPlace(a.sys, sys, c.copies[0])
	} else {
		if len(c.copies) > mostCandidates {
			return false
		}
		for i, parts := range c.copies {
			changed, added, ok := withOneMore(sys, parts)
			if !ok {
				return false
			}
			sys = changed
			if p := &sys.Parts[added]; i == 0 && p.Place != model.None && !declaredIn(p, &sys.Parts[p.Place]) {
				where = sys.Parts[p.Place].Name
			}
		}
	}
	if len(c.copies) > 1 {
		where = strings.TrimPrefix(where[strings.LastIndexByte(where, '.')+1:]+" of each copy", " of ")
	}
	if how == model.Fallback {
		where = ""
	}
	takeover := newTakeover(a.sys, sys, &a.sys.Parts[c.parts[0]])
	if a.opts.asked != nil {
		i := a.change(c, how, where, a.total)
		i.Takeover = takeover
		a.promise(i, edits, sys)
		return false
	}
	down, ok := a.unavailability(a.ctx, sys, a.opts.Options)
	if ok {
		a.add(c, how, where, down, edits)
		a.found[len(a.found)-1].Takeover = takeover
	}
	return ok
}

// newTakeover is how long the standby takes to switch that a changed system has in the place of a part, 0 if it has none.
func newTakeover(sys, changed *model.System, part *model.Part) float64 {
	if part.Group != "" {
		return 0
	}
	for i := range changed.Nodes {
		n := &changed.Nodes[i]
		if n.Kind != model.Standby || slices.ContainsFunc(sys.Nodes, func(had model.Node) bool { return had.Name == n.Name }) {
			continue
		}
		if first := &changed.Nodes[n.Children[0]]; first.Kind == model.Leaf && changed.Parts[first.Part].Template == part.Template {
			return n.Waiting.Switch.Mean()
		}
	}
	return 0
}

// allNeeded says whether several of some alike parts are needed together somewhere, so that one more would be one more to fail.
func allNeeded(sys *model.System, parts []int) bool {
	if len(parts) == 1 {
		return false
	}
	return slices.ContainsFunc(sys.Nodes, func(n model.Node) bool {
		some := 0
		for _, child := range n.Children {
			if child != model.None && sys.Nodes[child].Kind == model.Leaf && slices.Contains(parts, sys.Nodes[child].Part) {
				some++
			}
		}
		return n.Kind == model.Series && some > 1
	})
}

// newPlace names the domains in which there are more parts like some in a changed system, unless they are declared in them.
func newPlace(sys, changed *model.System, parts []int) string {
	like := &sys.Parts[parts[0]]
	alone := like.Group == ""
	more := map[string]int{}
	count := func(s *model.System, by int) {
		for i := range s.Parts {
			p := &s.Parts[i]
			if p.Template == like.Template && p.Kind == like.Kind && (alone || p.Group == like.Group) && p.Place != model.None && !declaredIn(p, &s.Parts[p.Place]) {
				more[s.Parts[p.Place].Name] += by
			}
		}
	}
	count(changed, 1)
	count(sys, -1)
	var names []string
	for name, n := range more {
		if n > 0 {
			names = append(names, name)
		}
	}
	slices.SortFunc(names, compareNames)
	return list(names, "and")
}

// declaredIn says whether a part, or what makes it, is declared in a domain, and so cannot
// be in another.
func declaredIn(p, domain *model.Part) bool {
	return strings.HasPrefix(p.Template, domain.Name+".") || strings.HasPrefix(p.Group, domain.Name+".")
}

// leastSaved is the share of the down time below which savings are not worth
// a system of their own.
const leastSaved = 1e-3
