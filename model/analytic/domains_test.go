package analytic

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"nines/model"
	"nines/model/analytic/internal/cells"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
	"nines/model/dist"
	"nines/model/modeltest"
	"nines/model/modeltest/sketch"
)

// zoned has two groups in common zones, among them a quorum that elects its leader, and a
// part beside them; all rates are drawn.
func zoned(rng *rand.Rand) *sketch.Builder {
	s := &sketch.Builder{}
	between := func(low, high float64) float64 { return low * math.Pow(high/low, rng.Float64()) }
	var zones []int
	for i := range 2 + rng.IntN(2) {
		zones = append(zones, s.Part(fmt.Sprintf("zone[%d]", i+1), sketch.Stop(between(30*day, 1000*day), between(hour, 10*hour))))
	}
	failure := func() model.Mode { return sketch.Stop(between(10*day, 1000*day), between(10*minute, 2*day)) }
	var groups []int
	for i := range 2 {
		name, mode := fmt.Sprintf("db%d", i), failure()
		members := s.Leaves(s.In(zones[0], name+"[1]", mode), s.In(zones[1], name+"[2]", mode))
		node := model.Node{Kind: model.Standby, Name: name, Children: members, Waiting: &model.Waiting{
			Rate: rng.Float64(), Detect: sketch.Exp(between(1, 100)), Switch: sketch.Exp(between(1, 100)), Succeeds: model.Prob{P: 0.9, Q: 0.1}, Else: sketch.Exp(hour),
		}}
		if rng.IntN(3) == 0 {
			node.Children = append(members, s.Leaf(s.In(zones[len(zones)-1], name+"[3]", mode)))
			node.Kind, node.K, node.Waiting, node.Elect = model.Quorum, 2, nil, sketch.Exp(between(1, 100))
		}
		groups = append(groups, s.Add(node))
	}
	beside := s.Leaf(s.In(zones[1], "beside", failure()))
	s.Target("all", s.Series(groups...))
	s.Target("any", s.AtLeast(1, groups...))
	s.Target("most", s.AtLeast(2, groups[0], groups[1], beside))
	s.Target("fallback", s.Fallback(groups[0], s.Series(groups[1], beside), 0.7))
	return s
}

// inDomainsIf is the plan that works out groups as cells in their domains, or else in one chain.
func inDomainsIf(s *sketch.Builder, divided bool) structure.Plan {
	if !divided {
		return structure.Plan{}
	}
	return structure.Plan{Division: cells.Divide(&s.System, s.Targets), EveryMember: true, EveryDomain: true}
}

// TestReversals holds outages that begin when a domain is back, as one of a pool hangs there,
// or when it fails, as something is not to work, against the joint chain.
func TestReversals(t *testing.T) {
	s := &sketch.Builder{}
	a, b := s.Part("zone[1]", sketch.Stop(5*day, 12*hour)), s.Part("zone[2]", sketch.Stop(9*day, 6*hour))
	members := func(name string, m model.Mode) []int { return s.Leaves(s.In(a, name+"[1]", m), s.In(b, name+"[2]", m)) }
	standby := func(name string, m model.Mode) int {
		return s.Add(model.Node{Kind: model.Standby, Name: name, Children: members(name, m), Waiting: &model.Waiting{Rate: 1, Detect: dist.Fixed{}, Switch: sketch.Exp(60), Succeeds: model.ProbOf(1)}})
	}
	first, second := standby("first", sketch.Stop(20*day, hour)), standby("second", sketch.Stop(10*day, 5*hour))
	s.Target("pool", s.Series(first, second, s.Group(model.Pool, 1, members("pod", sketch.Silent(5*day, 12*hour, hour))...)))
	s.Target("inverted", s.Series(second, s.Add(model.Node{Kind: model.Not, Children: []int{first}})))
	var found [2][]*result.Report
	for i := range found {
		_, found[i] = byPlan(t, &s.System, s.Targets, Options{LongRun: true}, inDomainsIf(s, i == 1))
	}
	for i, target := range s.Targets {
		for _, m := range []model.Measure{model.Outages, model.CompleteOutages} {
			want, _ := found[0][i].Find(m)
			got, _ := found[1][i].Find(m)
			if low, high := modeltest.Ends(got); want.Value < low || want.Value > high || high > 10*want.Value {
				t.Errorf("%s.%s: %s, and %s by the joint chain", target.Name, m, modeltest.Text(got), modeltest.Text(want))
			}
		}
	}
}

// TestSharedDomains holds groups that are independent given the last events of the domains
// around them against the joint chain of all.
func TestSharedDomains(t *testing.T) {
	var compared, outside int
	for seed := range uint64(modeltest.Cases(2, 100)) {
		s, cache := zoned(rand.New(rand.NewPCG(seed, 1))), new(Cache)
		evaluate := func(targets []model.Target, budget, divided bool) []*result.Report {
			_, reports := byPlan(t, &s.System, targets, Options{Budget: budget, LongRun: true, Cache: cache}, inDomainsIf(s, divided))
			return reports
		}
		all, some := compareReports(t, evaluate(s.Targets, false, true), evaluate(s.Targets, false, false), fmt.Sprint("seed ", seed))
		compared, outside = compared+all, outside+some
		r, other := evaluate(s.Targets[:1], true, false)[0], evaluate(s.Targets[:1], true, true)[0]
		costs, total := map[string]float64{}, 0.0
		for _, c := range r.Budget {
			costs[c.Name+" "+c.Cause] = c.Share
		}
		for _, c := range other.Budget {
			total += c.Share
			if want := costs[c.Name+" "+c.Cause]; math.Abs(c.Share-want) > 2e-2 { // here it is divided among the groups first
				t.Errorf("seed %d: %s %s has the share %g of the downtime, and %g by the joint chain", seed, c.Name, c.Cause, c.Share, want)
			}
		}
		if math.Abs(total-1) > 1e-9 {
			t.Errorf("seed %d: the shares of the downtime add up to %g", seed, total)
		}
		compareImportance(t, s, cache, fmt.Sprint("seed ", seed))
	}
	if t.Log(outside, "of", compared, "figures are outside of their error, or of 1 %"); 100*outside > compared {
		t.Fail()
	}
}

// compareReports holds figures that come from cells against those of the joint chain. They are within three times the error that they state, at which
// `check` decides by them; it gives how many there are, and how many of them are outside of that error itself or more than 1 % off.
func compareReports(t *testing.T, divided, joint []*result.Report, what string) (compared, outside int) {
	t.Helper()
	for i, r := range joint {
		for _, v := range r.Values {
			got, ok := divided[i].Find(v.Measure)
			low, high := modeltest.Ends(got)
			off, stated := math.Abs(got.Value-v.Value), (high-low)/2
			if compared++; off > stated || off > 0.01*v.Value {
				outside++
			}
			if !ok || off > 3*stated {
				t.Errorf("%s: %s.%s: %s, and %s by the joint chain", what, r.Target.Name, v.Measure, modeltest.Text(got), modeltest.Text(v))
			}
		}
	}
	return compared, outside
}

// severalModes has a quorum and a standby in common zones, whose members fail in two ways, so many times
// as seldom as every few days.
func severalModes(seldom float64) *sketch.Builder {
	s := &sketch.Builder{}
	a, b := s.Part("zone[1]", sketch.Stop(seldom*100*day, 2*hour)), s.Part("zone[2]", sketch.Stop(seldom*100*day, 2*hour))
	members := func(name string, zones ...int) []int {
		var all []int
		for i, zone := range zones {
			all = append(all, s.In(zone, fmt.Sprintf("%s[%d]", name, i+1), sketch.Restart(seldom*6*day, 20, 0), sketch.Stop(seldom*13*day, 370)))
		}
		return s.Leaves(all...)
	}
	quorum := s.Add(model.Node{Kind: model.Quorum, Name: "quorum", K: 2, Children: members("voter", a, a, b), Elect: sketch.Exp(5)})
	standby := s.Add(model.Node{Kind: model.Standby, Name: "standby", Children: members("db", a, b), Waiting: &model.Waiting{Rate: 1, Detect: sketch.Exp(30), Switch: sketch.Exp(5), Succeeds: model.ProbOf(1)}})
	s.Target("both", s.Series(quorum, standby))
	s.Target("either", s.AtLeast(1, quorum, standby))
	return s
}

// TestUnlikelyStates holds cells of which only the likeliest states are followed against the joint chain.
func TestUnlikelyStates(t *testing.T) {
	s := severalModes(1)
	small, divided := byPlan(t, &s.System, s.Targets, Options{LongRun: true, MaxStates: 1000}, inDomainsIf(s, true))
	large, _ := byPlan(t, &s.System, s.Targets, Options{Measures: []model.Measure{model.Unavailability}}, inDomainsIf(s, true))
	if slices.EqualFunc(small.Blocks, large.Blocks, func(a, b *structure.Block) bool { return !a.IsCell() || len(a.Group.Steady) == len(b.Group.Steady) }) {
		t.Fatal("no states are left out")
	}
	_, joint := byPlan(t, &s.System, s.Targets, Options{LongRun: true}, structure.Plan{})
	if _, outside := compareReports(t, divided, joint, "several modes"); outside > 0 {
		t.Errorf("%d figures are outside of their error", outside)
	}
	down, _ := divided[0].Find(model.Unavailability)
	if low, high := modeltest.Ends(down); low == high || high > 1.01*low {
		t.Errorf("both are down %s, want a narrow range", modeltest.Text(down))
	}
}

// TestRareJointFailure holds a target that only goes down when all groups do, about as rarely as the states
// that are left out are met, against the joint chain.
func TestRareJointFailure(t *testing.T) {
	s := severalModes(300)
	var found [2]model.Result
	for i, maxStates := range []int{0, 300} {
		results, _, err := Evaluate(t.Context(), &s.System, Options{LongRun: true, MaxStates: maxStates})
		if err != nil {
			t.Fatal(err)
		}
		found[i] = results[1]
	}
	for _, m := range []model.Measure{model.Unavailability, model.Outages} {
		want, _ := found[0].Find(m)
		got, _ := found[1].Find(m)
		if low, high := modeltest.Ends(got); low == high || want.Value < low || want.Value > high {
			t.Errorf("%s: %s, and %s by the joint chain", m, modeltest.Text(got), modeltest.Text(want))
		}
	}
}

// compareImportance does the same with the importance of parts and domains.
func compareImportance(t *testing.T, s *sketch.Builder, cache *Cache, what string) {
	t.Helper()
	importance := func(divided bool) (all map[string]model.Importance, down float64) {
		x := explainByPlan(t, &s.System, s.Targets[0], cache, inDomainsIf(s, divided))
		if u, _ := x.Find(model.Unavailability); !near(x.Down, u.Value, 1e-9) { // which compareReports holds against the joint chain
			t.Errorf("%s: the unavailability is %g in the explanation, and %g in the report", what, x.Down, u.Value)
		}
		all = map[string]model.Importance{}
		for _, i := range x.Importance {
			all[i.String()] = i
		}
		return all, x.Down
	}
	joint, down := importance(false)
	divided, other := importance(true)
	for name, i := range divided {
		want, both := joint[name]
		if !both {
			continue // the joint chain has groups together
		}
		for _, of := range [][3]any{{"probability", i.Probability, want.Probability}, {"P(down | event)", i.RAW * other, want.RAW * down}, {"P(down | no event)", other / i.RRW, down / want.RRW}} {
			if a, b := of[1].(float64), of[2].(float64); math.Abs(a-b) > 5e-3*b {
				t.Errorf("%s: %s: %s is %g, and %g by the joint chain", what, name, of[0], a, b)
			}
		}
	}
}
