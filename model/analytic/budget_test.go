package analytic_test

import (
	"fmt"
	"math"
	"math/bits"
	"slices"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
	"nines/model/modeltest/sketch"
)

// worths are, for each set of wheels, the share of requests to a target that get no right
// answer if only those ever leave their first value. One wheel after the other is summed out,
// and becomes the highest bit of the set.
func (c *census) worths(target int) []float64 {
	worths := make([]float64, len(c.refused))
	for state := range worths {
		worths[state] = c.refused[state][target]
	}
	for _, w := range c.wheels {
		values := len(w.Pi)
		rest := len(worths) / values
		next := make([]float64, 2*rest)
		for i := range rest {
			next[i] = worths[i*values]
			for value, p := range w.Pi {
				next[rest+i] += p * worths[i*values+value]
			}
		}
		worths = next
	}
	return worths
}

// shapley is the mean, over all orders in which the wheels may join, of what
// each adds: the definition.
func (c *census) shapley(target int) []float64 {
	n, worth := len(c.wheels), c.worths(target)
	values := make([]float64, n)
	for set := range worth {
		k := bits.OnesCount(uint(set))
		orders := math.Gamma(float64(k+1)) * math.Gamma(float64(n-k)) / math.Gamma(float64(n+1))
		for i := range values {
			if set>>i&1 == 0 {
				values[i] += orders * (worth[set|1<<i] - worth[set])
			}
		}
	}
	return values
}

func (c *census) name(s *model.System, i int) string {
	w := c.wheels[i]
	switch {
	case w.part == model.None:
		return "deploys of " + s.Nodes[s.Deploys[w.deploys].Service].Name
	case s.Parts[w.part].Kind == model.ServiceItself:
		return "itself of " + s.Nodes[s.Parts[w.part].Owner].Name
	}
	return s.Parts[w.part].Name
}

func costName(c model.Cost) string {
	switch c.Cause {
	case "deploys", "itself":
		return c.Cause + " of " + c.Name
	case "messages", "timeout":
		return lostMessages
	}
	return c.Name
}

// TestBudget compares the shares of random systems with the definition of the
// Shapley value.
func TestBudget(t *testing.T) {
	divided, seeds := 0, modeltest.Cases(100, 300)
	for seed := range uint64(seeds) {
		d := sketch.NewRandom(seed)
		if d.States > 2000 || len(d.Parts)+len(d.Deploys) > 9 {
			continue
		}
		c, err := enumerate(lossAsParts(&d.System))
		if err != nil {
			t.Fatal(err)
		}
		results, notes, err := analytic.Evaluate(t.Context(), &d.System, analytic.Options{Budget: true, LongRun: true})
		if err != nil {
			t.Fatal(err)
		}
		for i, r := range results {
			what := fmt.Sprintf("seed %d, %s", seed, r.Target.Name)
			if c.refused[0][i] > 0 {
				if r.Budget != nil || !hasCode(notes, "N207") {
					t.Errorf("%s is down with nothing failed and has the budget %v", what, r.Budget)
				}
				continue
			}
			divided++
			c.compareBudget(t, lossAsParts(&d.System), i, r)
		}
	}
	if divided < seeds/3 {
		t.Errorf("only %d budgets compared", divided)
	}
}

// lossAsParts is a system in which a part by itself is down for each call that may
// be lost on its way, as often as that happens.
func lossAsParts(s *model.System) *model.System {
	all := *s
	all.Parts, all.Nodes = slices.Clone(s.Parts), slices.Clone(s.Nodes)
	for i := range s.Nodes {
		if n := &all.Nodes[i]; n.Kind == model.Called {
			n.Kind, n.Children = model.Series, append(slices.Clone(n.Children), len(all.Nodes))
			leaf := model.NewNode(model.Leaf)
			leaf.Part = len(all.Parts)
			all.Nodes, all.Parts = append(all.Nodes, leaf), append(all.Parts, model.NewStaticPart(lostMessages, s.Through(n.Call)))
		}
	}
	return &all
}

const lostMessages = "lost messages"

func hasCode(notes []model.Diagnostic, code string) bool {
	for _, n := range notes {
		if n.Code == code {
			return true
		}
	}
	return false
}

func (c *census) compareBudget(t *testing.T, s *model.System, target int, r model.Result) {
	t.Helper()
	got := map[string]model.Cost{}
	total := 0.0
	for _, cost := range r.Budget {
		of := got[costName(cost)]
		got[costName(cost)] = model.Cost{Share: of.Share + cost.Share, Down: of.Down + cost.Down}
		total += cost.Share
	}
	u := c.figures[target].refused
	if u > 0 && math.Abs(total-1) > 1e-9 {
		t.Errorf("%s: the shares add up to %v", r.Target.Name, total)
	}
	costs := map[string]float64{}
	for i, share := range c.shapley(target) {
		costs[c.name(s, i)] += share
	}
	for name, want := range costs {
		if math.Abs(got[name].Share*u-want) > 1e-11*u {
			t.Errorf("%s: %s has the share %v, want %v", r.Target.Name, name, got[name].Share, want/u)
		}
		if math.Abs(got[name].Down-want*model.Year) > 1e-11*u*model.Year {
			t.Errorf("%s: %s costs %v s/y, want %v", r.Target.Name, name, got[name].Down, want*model.Year)
		}
	}
}

// Of a request that nobody answered messages and time-outs bear their shares of
// the tries that were lost.
func TestBudgetLate(t *testing.T) {
	s := &sketch.Builder{}
	s.Networks = []model.Network{{Name: "wan", Loss: model.ProbOf(0.2)}}
	called := model.NewNode(model.Called, s.Leaf(s.Static("db", 0)))
	called.Call = &model.Call{Retry: 1, Timeout: 1, Late: model.ProbOf(0.1)}
	s.Target("called", s.Add(called))
	const messages, late = 0.36, 0.64 * 0.1 // of the tries
	budget := evaluate(t, &s.System, analytic.Options{Budget: true})["called"].Budget
	if len(budget) < 2 || math.Abs(budget[0].Share-messages/(messages+late)) > 1e-12 || math.Abs(budget[1].Share-late/(messages+late)) > 1e-12 ||
		budget[0].Cause != "messages" || budget[1].Cause != "timeout" || budget[1].Name != "db" {
		t.Errorf("the budget is %v", budget)
	}
}

// What belongs to a service is its own, and to a system what belongs to none.
func TestBudgetOwn(t *testing.T) {
	s := &sketch.Builder{}
	login := s.Service("login", 0)
	s.OwnFailures(login, sketch.Stop(30*day, hour))
	shop := s.Service("shop", 0, login, s.Leaf(s.Part("db", sketch.Stop(90*day, hour))))
	s.OwnFailures(shop, sketch.Stop(60*day, hour))
	s.AddDeploys(shop, model.Deploys{Rate: 1 / day, Detect: sketch.Exp(minute), Rollback: sketch.Exp(minute), Hits: model.Prob{P: 1}})
	s.Report(shop)
	s.Target("all", shop)
	want := map[string]map[string]bool{
		"shop": {"itself of login": false, "db": false, "itself of shop": true, "deploys of shop": true},
		"all":  {"itself of login": false, "db": true, "itself of shop": false, "deploys of shop": false},
	}
	results := evaluate(t, &s.System, analytic.Options{Budget: true})
	for name, own := range want {
		if n := len(results[name].Budget); n != len(own) {
			t.Errorf("%s has %d causes, want %d", name, n, len(own))
		}
		for _, c := range results[name].Budget {
			if c.Own != own[costName(c)] {
				t.Errorf("%s: %s: own is %v", name, costName(c), c.Own)
			}
		}
	}
}

// Two hundred parts, each down with the probability 1/2, of which half are
// needed: the derivative of U is concentrated in a narrow range of t.
func TestBudgetOfLikelyFailures(t *testing.T) {
	s := &sketch.Builder{}
	s.Target("half", s.AtLeast(100, s.Copies(200, "part", sketch.Stop(1, 1))...))
	for _, c := range evaluate(t, &s.System, analytic.Options{Budget: true})["half"].Budget {
		if !near(c.Share, 1.0/200, 1e-9) {
			t.Fatalf("%s has the share %v, want 1/200", c.Name, c.Share)
		}
	}
}
