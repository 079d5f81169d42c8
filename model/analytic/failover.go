package analytic

import (
	"context"
	"fmt"
	"slices"

	"nines/model"
	"nines/model/analytic/copies"
	"nines/model/analytic/internal/cells"
	"nines/model/bdd"
	"nines/model/dist"
	"nines/model/markov"
)

// A standby of whole stacks, such as a second region, is one part for everybody outside. Of each stack it takes how often it is down and
// for how long, its two-time function. With the share θ of the time in which a stack is active, A of the time in which it is down and that
// is not noticed, and ν how often per second it is, the standby is down
//
//	Σ θ (A + ν S) + P(all stacks are down)
//
// where a takeover takes S. Which stack is active changes at the rate ν of that stack.

const (
	failoverError = 1.9e-2 // relative
	clustersError = 0.15   // relative, of the time until the first outage
	detections    = 64     // quantiles of the time until an outage is noticed
)

// standIn puts one part in the place of each standby of stacks in a system that is divided into cells, innermost first. The error is
// markov.ErrSize where such a standby is not understood: stacks have parts in common, or others need these too.
func standIn(ctx context.Context, d *cells.Division, targets []model.Target, opts Options) (*cells.Division, error) {
	st := model.NewStructure(d.System)
	relevant := map[int]bool{}
	for _, p := range d.Relevant(targets) {
		relevant[p] = true
	}
	for _, component := range st.Components {
		node := component[0]
		if !d.Stacked(node) || !slices.ContainsFunc(d.Inside(node), func(p int) bool { return relevant[p] }) {
			continue
		}
		part, err := outline(ctx, d, node, opts)
		if err != nil {
			return nil, err
		}
		next, sys := *d, *d.System
		sys.Parts, sys.Nodes = append(slices.Clone(sys.Parts), part), slices.Clone(sys.Nodes)
		n := &sys.Nodes[node]
		inside := below(d.System, n.Children)
		*n = model.Node{Kind: model.Leaf, Name: n.Name, Title: n.Title, Part: len(sys.Parts) - 1, Deploys: model.None, Pos: n.Pos}
		for i := range targets {
			all := sys.Relevant(targets[i : i+1])
			if slices.Contains(all, n.Part) && slices.ContainsFunc(all, func(p int) bool { return inside[p] }) {
				return nil, fmt.Errorf("%w: %s needs parts of %s by themselves", markov.ErrSize, targets[i].Name, n.Name)
			}
		}
		next.System, next.Error, next.Clusters = &sys, max(d.Error, failoverError), clustersError
		d = &next
	}
	return d, nil
}

func below(sys *model.System, nodes []int) map[int]bool {
	inside := map[int]bool{}
	for _, node := range nodes {
		for _, p := range sys.Relevant([]model.Target{{Node: node}}) {
			inside[p] = true
		}
	}
	return inside
}

// outline is what a standby of stacks looks like to others: a part that fails as often, and is as long down.
func outline(ctx context.Context, d *cells.Division, node int, opts Options) (part model.Part, err error) {
	n := &d.Nodes[node]
	w := n.Waiting
	if len(n.Children) != 2 || n.K > 1 || w.Rate != 1 || w.By != "" || w.Fenced {
		return part, fmt.Errorf("%w: %s", markov.ErrSize, n.Name)
	}
	takeover := w.Switch.Mean()
	if w.Else != nil {
		takeover += w.Succeeds.Q * w.Else.Mean()
	}
	var lost, noticed, left, outages, shares []float64 // of each stack, while it is active; left: after it is noticed
	all, total := 1.0, 0.0
	seen := map[int]bool{}
	var stacks []model.Target
	for _, child := range n.Children {
		stacks = append(stacks, model.Target{Name: d.Nodes[child].Name, Node: child})
	}
	alike, known := copies.Find(d.System, stacks), make([]outside, len(stacks))
	for i, child := range n.Children {
		inside := below(d.System, []int{child})
		for p := range inside {
			if seen[p] {
				return part, fmt.Errorf("%w: the stacks of %s have %s in common", markov.ErrSize, n.Name, d.Parts[p].Name)
			}
			seen[p] = true
		}
		o := known[alike[i].Of]
		if alike[i].Of == i {
			if o, err = fromOutside(ctx, d, child, w.Detect, opts); err != nil {
				return part, err
			}
			known[i] = o
		}
		if o.noticed == 0 || o.down == 0 {
			return part, fmt.Errorf("%w: a stack of %s is never down", markov.ErrSize, n.Name)
		}
		all *= o.down
		share := 1 / o.noticed
		if w.Returns && len(shares) > 0 {
			share = 0
		}
		lost, noticed, left = append(lost, o.unnoticed+o.noticed*takeover), append(noticed, o.noticed), append(left, o.down-o.unnoticed)
		outages, shares, total = append(outages, o.outages), append(shares, share), total+share
	}
	share, often := all, 0.0
	for i, x := range shares {
		share += x / total * lost[i]
		often += x / total * outages[i]
	}
	for _, need := range w.Needs { // without it nobody takes over
		o, err := fromOutside(ctx, d, need, nil, opts)
		if err != nil {
			return part, err
		}
		if o.down == 0 {
			continue
		}
		for i, x := range shares { // until it is back, or the stack is
			share += x / total * o.down * noticed[i] / (o.outages/o.down + noticed[i]/left[i])
		}
	}
	mode := model.Mode{Every: dist.Exponential{MeanTime: (1 - share) / often}, Repair: dist.Exponential{MeanTime: share / often}, Pos: n.Pos}
	return model.Part{
		Name: n.Name, Title: n.Title, Template: n.Name, Owner: model.None, Place: model.None,
		Modes: []model.Mode{mode}, Automaton: model.NewAutomaton([]model.Mode{mode}), Pos: n.Pos,
	}, nil
}

// An outside is what a subsystem does in the long run.
type outside struct {
	down, outages float64 // share of the time, per second
	unnoticed     float64 // share of the time in which it is down and nobody knows
	noticed       float64 // outages that last until they are noticed, per second
}

// fromOutside works out a node by itself, whose outages are noticed after some time; nil: at once.
func fromOutside(ctx context.Context, d *cells.Division, node int, notice dist.Law, opts Options) (o outside, err error) {
	opts = opts.afresh()
	opts.division, opts.Budget, opts.Measures = d, false, []model.Measure{model.Unavailability, model.Outages}
	e, reports, err := evaluateTogether(ctx, d.System, []model.Target{{Name: d.Nodes[node].Name, Node: node}}, opts)
	if err != nil {
		return o, err
	}
	up, _ := reports[0].Find(model.TimeUp)
	often, _ := reports[0].Find(model.Outages)
	o.down, o.outages = up.Complement.Value, often.Value/model.Year
	if notice == nil || notice.Mean() == 0 || o.down == 0 {
		o.noticed = o.outages
		return o, nil
	}
	if e.m == nil || reports[0].up == bdd.True {
		return o, fmt.Errorf("%w: %s has no diagram", markov.ErrSize, d.Nodes[node].Name)
	}
	var times []float64
	for k := range detections {
		share := float64(k+1) / detections
		if at := notice.SurvivalQuantile(max(1-share*share, 1e-3)); len(times) == 0 || at > times[len(times)-1]*(1+1e-9) {
			times = append(times, at)
		}
	}
	if len(times) == 1 { // a fixed time
		times = []float64{0.98 * times[0], 1.02 * times[0]}
	}
	twice, err := e.downTwice(reports[0].up, times)
	if err != nil {
		return o, err
	}
	before, now, unaware := 0.0, o.down, 1.0
	for k, t := range times {
		s, ended := notice.Survival(t), now-twice[k] // by then
		o.unnoticed += ended * (unaware + s) / 2
		o.noticed += ended / (t - before) * (unaware - s)
		before, now, unaware = t, twice[k], s
	}
	return o, nil
}
