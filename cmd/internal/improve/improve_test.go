package improve

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/answer"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/dsl"
	"nines/dsl/edit"
	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
)

const name = "random.nines"

// shop writes a model that is quick to evaluate and has many things to change: some share a zone, some stand in for others, some have no
// price, and scenarios exclude each other or make other changes dearer.
func shop(seed uint64) string {
	r := rand.New(rand.NewPCG(seed, 3))
	var b strings.Builder
	say := func(format string, args ...any) { fmt.Fprintf(&b, format+"\n", args...) }
	fails := func() string { return fmt.Sprintf("fails every %dd repair %dm", 20+r.IntN(300), 2*(5+r.IntN(60))) }
	costs := func() string {
		if r.IntN(6) == 0 {
			return ""
		}
		return fmt.Sprintf("costs %d/mo", 10+r.IntN(500))
	}
	say("domain zone[2] { fails every %dy repair %dh }", 1+r.IntN(4), 1+r.IntN(6))
	var needs []string
	for i := range 4 + r.IntN(2) {
		switch c := fmt.Sprint("c", i); r.IntN(7) {
		case 0, 1:
			say("component %s { %s %s }", c, fails(), costs())
			needs = append(needs, "any of "+c+" x 1 in zone")
		case 2:
			say("component %s { %s %s }", c, fails(), costs())
			needs = append(needs, c)
		case 3:
			say("component %s { availability 99.9%d%% repair 20m %s }", c, r.IntN(9), costs())
			needs = append(needs, c)
		case 4:
			say("component %s { fails every %dd repair %dh %s }", c, 5+r.IntN(20), 2+r.IntN(5), costs())
			needs = append(needs, []string{"2 of ", "majority of "}[r.IntN(2)]+c+" x 3")
		case 5:
			say("component %s { %s %s }\nservice by-%[1]s { %[2]s }", c, fails(), costs())
			needs = append(needs, fmt.Sprintf("any of %s x 1 else by-%[1]s covers %d%%", c, 20+r.IntN(60)))
		case 6:
			say("service %s { %s }", c, fails())
			needs = append(needs, c)
		}
	}
	if r.IntN(3) == 0 {
		say("param n = 1\nparam mend = 2h\ncomponent db { fails every 200d repair mend costs 90/mo }\ncomponent log { never fails costs 7/mo }")
		say(`scenario "two" { n = 2 }` + "\n" + `scenario "two, on call" { n = 2  mend = 20m }` + "\n" + `scenario "on call" { mend = 30m }`)
		needs = append(needs, "any of db x n", "any of log x ceil(n * n)")
	}
	say("service shop {\n%s\ndeploys 2/w bad %d%% detect %dm rollback 10m hits 50%%", fails(), 1+r.IntN(5), 2+r.IntN(30))
	say("needs %s\n}", strings.Join(needs, "\nneeds "))
	return b.String()
}

// TestAllSets holds plans for random models against all sets of their candidates, each written into the text and read again.
func TestAllSets(t *testing.T) {
	var n counts
	for seed := range uint64(modeltest.Cases(12, 200)) {
		most := min(11, modeltest.Cases(3, 4)+int(seed)%modeltest.Cases(4, 9))
		(&written{T: t, seed: seed, text: shop(seed), target: "shop"}).allSets(most, &n)
	}
	if t.Logf("%+v", n); n.several < 20 || modeltest.Long() && n.byCandidates[11] < 30 {
		t.Error("too few have several steps, or eleven candidates")
	}
}

// TestAllConstructs does the same with fewer candidates, for models of every construct.
func TestAllConstructs(t *testing.T) {
	var n counts
	for seed := range uint64(modeltest.Cases(6, 3*modeltest.Constructs)) {
		r := rand.New(rand.NewPCG(seed, 3))
		text := modeltest.Random(seed, modeltest.Telling{}) + "deploys 2/w bad 4% detect 20m rollback 10m hits 30%\n"
		m := &written{T: t, seed: seed, text: regexp.MustCompile(`(?m)^component [^{]*\{`).ReplaceAllStringFunc(text, func(head string) string {
			if r.IntN(4) == 0 { // so that the rest is work
				return head
			}
			return fmt.Sprintf("%s costs %d/mo ", head, 10+r.IntN(500))
		})}
		targets := m.load(m.text).Targets
		m.target = targets[seed%uint64(len(targets))].Name
		m.allSets(modeltest.Cases(3, 4), &n)
	}
	if t.Logf("%+v", n); n.several < 5 || 30*n.withoutOracle > n.plans {
		t.Error("too few plans have several steps, or too many models were not compared")
	}
}

// counts say how much a test has tried.
type counts struct {
	plans, reached, several int
	withoutOracle           int     // models that the solver only approximates
	byCandidates            [12]int // models
}

// A trial is what a model gives with some changes.
type trial struct {
	down, outages, cost float64
	unranged            bool // the downtime is an approximation of unknown error
}

// allSets holds the plans for three targets, with and without prices, against all sets of so many candidates.
func (m *written) allSets(candidates int, n *counts) {
	m.cache = new(analytic.Cache)
	as := m.try(m.load(m.text))
	if !(as.down > 0 && as.down < 1) {
		return
	}
	outages := math.Inf(1)
	if m.seed%2 == 0 && as.outages > 0 { // which a second one that takes over may break
		outages = 1.02 * as.outages
		m.text += fmt.Sprintf("require %s.outages <= %g/y\n", m.target, outages)
	}
	sys := m.load(m.text)
	m.of = edit.New(name, []byte(m.text), dsl.Options{})
	opts := Options{Options: analytic.Options{Cache: m.cache, MaxStates: 1000}, Text: m.of, candidates: candidates}
	p := newPlanner(m.Context(), sys, m.target, opts)
	if err := p.candidates(as.down); err != nil || len(p.list) == 0 {
		return
	}
	n.byCandidates[len(p.list)]++
	tried, least := map[set]trial{0: as}, as.down
	for of := set(1); of <= p.all(); of++ {
		if !slices.ContainsFunc(of.members(), func(i int) bool { return p.conflicts[i]&of != 0 }) {
			tried[of] = m.try(m.load(string(m.of.Apply(p.edits(of))[name])))
			least = min(least, tried[of].down)
		}
	}
	for _, with := range tried {
		if with.unranged { // the planner simulates such a model, so the solver's value is not what it promises
			n.withoutOracle++
			return
		}
	}
	for _, share := range []float64{0.3, 0.7, 0.97} {
		for _, opts.Fewest = range []bool{false, true} {
			opts.Allowed = as.down * math.Pow(least/as.down, share)
			want := math.Inf(1)
			for of, with := range tried {
				if with.down > opts.Allowed || with.outages > outages {
					continue
				}
				price := work * float64(len(of.members()))
				if p.costs != nil && !opts.Fewest {
					price = work*float64(len((of&^p.priced()).members())) + with.cost - as.cost
				}
				want = min(want, price)
			}
			again := newPlanner(m.Context(), sys, m.target, opts)
			again.known = p.known // what planners have evaluated, not what this test has
			plan, err := again.plan()
			if err != nil {
				m.Fatalf("seed %d: %v\n%s", m.seed, err, m.text)
			}
			found := plan.Cost + work*float64(len(lists.Filter(plan.Steps, func(s model.Step) bool { return math.IsNaN(s.Cost) })))
			if plan.Reached == math.IsInf(want, 1) || plan.Reached && math.Abs(found-want) > 1e-4 {
				m.Errorf("seed %d, %s: found %v for %v (reached %t), %v is enough\n%s", m.seed, m.target, found, opts.Allowed, plan.Reached, want, m.text)
			}
			m.holds(plan, as, outages)
			if n.plans++; plan.Reached {
				n.reached++
				n.several += min(len(plan.Steps)/2, 1)
			}
		}
	}
}

// TestZone finds three second ones in one zone, of which each alone saves next to nothing. What saves most at a time takes five changes.
func TestZone(t *testing.T) {
	if !modeltest.Long() {
		t.Skip("three groups that share zones take seconds")
	}
	m := &written{T: t, target: "shop", cache: new(analytic.Cache), text: `domain zone[3] { fails every 1y repair 6h }
component lb { availability 99.99% repair 10m }
component app in zone[1] { fails every 180d repair 5m }
component db in zone[1] { fails every 1y repair 10m }
component mq in zone[1] { fails every 1y repair 5m }
service login { fails every 120d repair 30m }
service shop { fails every 90d repair 30m  deploys 5/w bad 2% detect 10m rollback 10m hits 50%  needs lb, app, db, mq, login }`}
	m.of = edit.New(name, []byte(m.text), dsl.Options{})
	plan, err := Find(t.Context(), m.load(m.text), m.target, Options{Options: analytic.Options{Cache: m.cache}, Text: m.of, Allowed: 1e-3})
	if err != nil || !plan.Reached || !plan.Proven || len(plan.Steps) != 3 {
		t.Errorf("%+v, %v", plan, err)
	}
}

// work is more than all money.
const work = 1e6

// A written model is one that changes are written into.
type written struct {
	*testing.T
	seed         uint64
	text, target string
	of           *edit.Text
	cache        *analytic.Cache
}

func (m *written) load(text string) *model.System {
	m.Helper()
	sys, mistakes := dsl.Load(name, []byte(text), dsl.Options{})
	if sys == nil {
		m.Fatalf("seed %d: %v\n%s", m.seed, mistakes, text)
	}
	return sys
}

// try evaluates a model; figures are NaN where a limit was reached.
func (m *written) try(sys *model.System) trial {
	t := trial{down: math.NaN(), outages: math.NaN()}
	if money := sys.Targets[0].Money; money != nil {
		t.cost = money.Running * model.Month
	}
	measures := []model.Measure{model.Unavailability, model.Outages}[:2-m.seed%2]
	results, _, err := analytic.Evaluate(m.Context(), sys, analytic.Options{Targets: []string{m.target}, Measures: measures, LongRun: true, Cache: m.cache, MaxStates: 1000})
	if err != nil {
		return t
	}
	if v, known := results[0].Find(model.Unavailability); known {
		t.down = v.Most()
		t.unranged = answer.Unranged(v)
	}
	if v, known := results[0].Find(model.Outages); known {
		t.outages = v.Most()
	}
	return t
}

// holds compares what the steps of a plan promise with what the text gives that has them: the downtime to the digits shown, the money,
// and no more outages than are required.
func (m *written) holds(plan *model.Plan, as trial, outages float64) {
	if len(plan.Steps) == 0 {
		return
	}
	with, promised := m.try(m.load(string(m.of.Apply(plan.Edits())[name]))), plan.Steps[len(plan.Steps)-1].Unavailability
	if quantity.Number(with.down) != quantity.Number(promised) || quantity.Number(with.down) != quantity.Number(plan.After.Most()) {
		m.Errorf("seed %d, %s: down %v, promised were %v and %v", m.seed, m.target, with.down, promised, plan.After)
	}
	if plan.Reached && with.outages > outages || plan.Priced && math.Abs(with.cost-as.cost-plan.Cost) > 1e-4 {
		m.Errorf("seed %d, %s: %+v, promised were %v more a month and at most %v outages", m.seed, m.target, with, plan.Cost, outages)
	}
}

func TestNextNine(t *testing.T) {
	for down, want := range map[float64]float64{5.3e-4: 1e-4, 1e-3: 1e-4, 1.01e-3: 1e-3, 0.5: 0.1} {
		if got := nextNine(down); got != want {
			t.Errorf("after %v comes %v, want %v", down, got, want)
		}
	}
}

// expiring is a text whose context ends at one of its loads.
type expiring struct {
	*edit.Text
	left   *int
	cancel func()
}

func (e expiring) Load(edits []model.Edit) *model.System {
	if *e.left--; *e.left == 0 {
		e.cancel()
	}
	return e.Text.Load(edits)
}

// TestTimeIsUp ends the context at each load of a changed text in turn. The text then gives no model, and Find the error of the context.
func TestTimeIsUp(t *testing.T) {
	source := []byte("component a { fails every 20d repair 3h costs 9/mo }\ncomponent b { fails every 30d repair 2h costs 7/mo }\n" +
		"service s { needs a, b }\nrequire s.cost <= 17/mo")
	sys, mistakes := dsl.Load(name, source, dsl.Options{})
	if len(mistakes) > 0 {
		t.Fatal(mistakes)
	}
	for loads := 1; ; loads++ {
		ctx, cancel := context.WithCancel(t.Context())
		left := loads
		plan, err := Find(ctx, sys, "s", Options{Text: expiring{edit.New(name, source, dsl.Options{Context: ctx}), &left, cancel}, Allowed: 1e-4})
		cancel()
		if left > 0 { // it was done before
			if err != nil || plan.Breaks == nil || !plan.Priced {
				t.Fatalf("got %+v, %v, want a plan with prices that breaks the requirement", plan, err)
			}
			return
		}
		if !errors.Is(err, context.Canceled) {
			t.Errorf("cancelled at load %d: got %v", loads, err)
		}
	}
}
