package montecarlo

import (
	"fmt"
	"math"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/dist"
	"nines/model/modeltest"
	"nines/montecarlo/internal/graph"
)

// gates has a sample node of each kind. The children are the nodes of gateMembers: the leaves 0 to 3, the pool 4 and
// the lossy call 5.
var gates = map[model.NodeKind]model.Node{
	model.Leaf:    {Part: 0},
	model.Series:  {Children: []int{0, 4, 5}},
	model.AtLeast: {Children: []int{1, 4, 5}, K: 2},
	model.Else:    {Children: []int{4, 5}, Covers: model.ProbOf(0.7)},
	model.Mix:     {Children: []int{4, 5}, Shares: []model.Prob{model.ProbOf(0.3), model.ProbOf(0.7)}},
	model.Not:     {Children: []int{5}},
	model.Pool:    {Children: []int{0, 1, 2}, K: 1, Retry: 1},
	model.Quorum:  {Children: []int{0, 1, 2}, K: 2},
	model.Vote:    {Children: []int{0, 1, 2}, K: 2},
	model.BFT:     {Children: []int{0, 1, 2, 3}},
	model.Standby: {Children: []int{0, 3}, Waiting: &model.Waiting{
		Rate:     1,
		Detect:   exponential(hour),
		Switch:   exponential(hour),
		Succeeds: model.ProbOf(1),
	}},
	model.Service:   {Children: []int{4, 5}, Uses: []int{3}, UpAt: 0.5},
	model.Cached:    {Children: []int{4, 5}, Hit: model.ProbOf(0.8)},
	model.Connected: {Children: []int{0, 1}, Over: &model.Over{At: []int{0, 1}}},
	model.Called:    {Children: []int{4}, Call: &model.Call{}},
}

// gateMembers returns a builder with the children for gates. Its parts spend much of their time down, undetected, wrong
// or stale.
func gateMembers() *builder {
	b := newBuilder()
	b.one(silent(20*hour, 3*hour, 2*hour), restart(30*hour, 2*hour, 3*hour))
	b.one(byzantine(25*hour, 3*hour, 2*hour))
	b.one(restart(20*hour, 2*hour, 3*hour), byzantine(40*hour, 4*hour, 2*hour))
	b.one(silent(30*hour, 2*hour, 3*hour))
	for i := range b.sys.Parts {
		b.sys.Parts[i].Capacity = 50
	}
	b.group(model.Pool, 1, 0, []int{0, 1})
	b.node(model.Node{Kind: model.Called, Children: []int{2}, Call: &model.Call{Retry: 1}})
	b.sys.Networks = []model.Network{{Nodes: []int{0, 1}, Links: []model.Link{{Leaf: 3, From: 0, To: 1}}, Loss: model.ProbOf(0.2)}}
	return b
}

// TestGates checks that the solver and the simulator follow the reference rule for each kind of node, with and
// without overload. It also checks that Validate rejects unknown kinds of node.
func TestGates(t *testing.T) {
	for kind := range model.Missing {
		gate, known := gates[kind]
		// The solver supports tolerances only in part. See TestEvaluatorIsReference and TestTimeByFormula.
		if kind == model.Tolerant {
			continue
		}
		if !known {
			t.Errorf("there is no system with a node of kind %d", kind)
			continue
		}
		for _, loaded := range []bool{false, true} {
			if loaded && !kind.IsGroup() && kind != model.Service {
				continue
			}
			t.Run(fmt.Sprintf("%d loaded %v", kind, loaded), func(t *testing.T) {
				b, n := gateMembers(), gate
				n.Kind = kind
				if loaded {
					n.Loads = []model.Load{{Demand: 40}, {Demand: 80, Fronts: []model.Front{{Cache: 4, Hit: model.ProbOf(0.6)}}}}
					if kind != model.Pool {
						n.Capacity = 60
					}
				}
				node := b.node(n)
				if kind == model.Service {
					b.deploys(node, 0.1/hour, exponential(hour), dist.Fixed{}, 0.4)
				}
				sys := b.target("gate", node)
				sys.Targets[0].UpAt = n.UpAt
				if err := sys.Validate(); err != nil {
					t.Fatal(err)
				}
				agree(t, sys)
			})
		}
	}
	for _, unknown := range []model.NodeKind{model.Missing, model.Missing + 1} {
		b := gateMembers()
		if b.target("gate", b.node(model.Node{Kind: unknown, Children: []int{0}})).Validate() == nil {
			t.Errorf("a node of kind %d is valid, and not held against anything here", unknown)
		}
	}
}

// agree checks that a simulation of a system's first target agrees with the solver. Unless the target has a state of
// its own, it also enumerates all states. In each of them it compares the simulator's evaluator with model.Structure,
// and it compares the solver with the probability-weighted sum over them.
func agree(t *testing.T, sys *model.System) {
	t.Helper()
	exact, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{LongRun: true})
	if err != nil {
		t.Fatal(err)
	}
	simulated, err := Simulate(t.Context(), sys, Options{Runs: modeltest.Cases(60, 150), Confidence: 0.9999, Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	compared := 0
	for _, v := range simulated.Results[0].Values {
		if want, ok := exact[0].Find(v.Measure); ok && v.Bounded {
			compared++
			if want.Value < v.Low*(1-1e-12) || want.Value > v.High*(1+1e-12) {
				t.Errorf("%s: simulated [%g, %g], exact %g", v.Measure, v.Low, v.High, want.Value)
			}
		}
	}
	if compared < 6 {
		t.Errorf("only %d values are both exact and simulated", compared)
	}
	target := sys.Targets[0]
	if sys.Timed(target.Node) {
		return
	}
	g := graph.New(sys)
	ev, sums := graph.NewEvaluator(g), map[model.Measure]float64{}
	look := func(p float64) {
		ev.Propagate()
		if _, settled := compare(t, ev); !settled {
			t.Fatal(model.ErrUnsettled)
		}
		reference := g.Structure.Evaluate(model.Snapshot{Conditions: ev.OwnCondition, Live: ev.LiveDeploys})
		shares, _ := reference.Shares(target.Node)
		sums[model.Availability] += p * shares.OK
		sums[model.Unavailability] += p * (shares.Wrong + shares.None)
		sums[model.WrongShare] += p * shares.Wrong
		if up, _ := reference.Up(target); up {
			sums[model.TimeUp] += p
			if full, _ := reference.Full(target.Node); !full {
				sums[model.Degraded] += p
			}
		}
	}
	var visit func(part int, p float64)
	visit = func(part int, p float64) {
		if part == len(sys.Parts) {
			if len(sys.Deploys) == 0 {
				look(p)
				return
			}
			mean := sys.Deploys[0].MeanLive()
			p *= math.Exp(-mean)
			for live := range 8 { // more deploys have a probability below 1e-12
				ev.SetLiveDeploys(0, live)
				look(p)
				p *= mean / float64(live+1)
			}
			return
		}
		states := sys.Parts[part].Automaton.States
		times := make([]float64, len(states)) // the time in each state, per unit of time in state 0
		total := 1.0
		times[0] = 1
		for _, c := range states[0].Clocks {
			for at := c.To; at != 0; at = states[at].Clocks[0].To {
				times[at] = states[at].Clocks[0].Law.Mean() / c.Law.Mean()
				total += times[at]
			}
		}
		for i, time := range times {
			ev.SetPart(part, states[i].Condition)
			visit(part+1, p*time/total)
		}
	}
	visit(0, 1)
	for measure, want := range sums {
		if got, ok := exact[0].Find(measure); !ok || math.Abs(got.Value-want) > 1e-11 {
			t.Errorf("%s: exact %v, want %v by the reference", measure, got.Value, want)
		}
	}
}
