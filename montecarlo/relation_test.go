package montecarlo

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// A mixer writes random models that combine `tolerates`, inspections, aging, scheduled maintenance and failover.
type mixer struct {
	*rand.Rand
	text strings.Builder
}

// line appends a formatted line to the model.
func (m *mixer) line(format string, args ...any) { fmt.Fprintf(&m.text, format+"\n", args...) }

// oneOf returns one of choices at random.
func (m *mixer) oneOf(choices ...string) string { return choices[m.IntN(len(choices))] }

// component declares a component. The periods of inspections share no factor with the 168 hours of a week, so their
// dates favor no time of the week.
func (m *mixer) component(name string, inspected bool) {
	every := fmt.Sprintf(m.oneOf("%dd", "%dd", "weibull(shape 2, mean %dd)"), 20+m.IntN(60))
	repair := fmt.Sprintf(m.oneOf("%dh", "fixed(%dh)", "lognormal(mean %dh, cv 1.2)"), 2+m.IntN(8))
	if inspected {
		m.line("component %s { fails silent every %s detect every %s repair %s }", name, every, m.oneOf("53h", "101h"), repair)
	} else {
		m.line("component %s { fails every %s repair %s }", name, every, repair)
	}
}

// The kinds of redundancy in mixedModel.
const (
	activeActive = iota
	primaryAndReplica
	unequalSites
	patchedPool
	redundancies
)

// mixedModel returns a model with a service s that needs a single component and a redundant group.
func mixedModel(seed uint64) string {
	m := &mixer{Rand: rand.New(rand.NewPCG(seed, 43))}
	m.component("single", seed%5 == 0)
	m.component("a", seed%7 == 4)
	m.component("b", seed%9 == 5)
	switch seed % redundancies {
	case activeActive:
		m.line("system group = any of (a, b)")
	case primaryAndReplica:
		m.line("standby group { a, b %s detect 10m switch 1h %s }", m.oneOf("hot", "cold"), m.oneOf("", "succeeds 80% else 5h"))
	case unequalSites:
		m.line("service east { needs any of a x 3 }")
		m.line("service west { needs any of b x 3  deploys 1/w bad 50%%  detect 3h rollback 3h }")
		m.line("standby group { east, west  detect 5m  switch 10m }")
	case patchedPool:
		m.line("service group { runs 1 of a x 2  needs b  maintenance every 101h for fixed(1h) rolling }")
	}
	if seed%redundancies != unequalSites && m.IntN(3) == 0 {
		m.line("crew ops x 1 { repairs a, b }")
	}
	m.line("service s {")
	m.line("  needs single %s", m.oneOf("", "tolerates 2h", "tolerates 12h"))
	m.line("  needs group %s", m.oneOf("", "tolerates 20m", "tolerates 2h"))
	m.line("}")
	return m.text.String()
}

// A comparison holds one measure as two simulations estimated it.
type comparison struct {
	what      string
	low, high model.Value // the smaller and the larger estimate
}

// newComparison pairs the values of measure in two results, the smaller first. what describes the comparison.
func newComparison(what string, one, other *model.Result, measure model.Measure) comparison {
	low, _ := one.Find(measure)
	high, _ := other.Find(measure)
	if low.Value > high.Value {
		low, high = high, low
	}
	return comparison{what: fmt.Sprintf("%s by %s", measure, what), low: low, high: high}
}

// allowed is the largest logarithm of the ratio of the estimates that their confidence intervals explain.
func (c comparison) allowed() float64 {
	return math.Hypot(math.Log(c.low.High/c.low.Value), math.Log(c.high.Value/c.high.Low))
}

// differs reports whether the two estimates in c are further apart than their confidence intervals explain. That is so
// if the logarithm of their ratio is larger than c.Allowed(), or is NaN.
func (c comparison) differs() bool { return !(math.Log(c.high.Value/c.low.Value) <= c.allowed()) }

// compareMethods simulates a mixedModel by plain runs, by rare-event simulation if that accepts it, and during working
// hours only. Nothing in the model depends on the time of the week, so the hours must not change the unavailability.
func compareMethods(t *testing.T, text string, seed uint64, events int) (found []comparison, byBoth bool) {
	run := func(text, target string, method Method) *model.Result {
		r, err := Simulate(t.Context(), simtest.Load(t, text), Options{
			Events:     int64(events),
			Seed:       seed,
			Confidence: 0.999,
			Method:     method,
			Targets:    []string{target},
			Measures:   []model.Measure{model.Unavailability, model.Outages},
		})
		if errors.Is(err, ErrRare) {
			return nil
		}
		if err != nil {
			t.Fatal(err)
		}
		return &r.Results[0]
	}
	reference := run(text, "s", Plain)
	if rare := run(text, "s", Rare); rare != nil {
		found = append(found,
			newComparison("plain runs and rare events", reference, rare, model.Unavailability),
			newComparison("plain runs and rare events", reference, rare, model.Outages))
		reference, byBoth = rare, true
	}
	office := run(text+"service office { needs s  hours mon-fri 08:00-18:00 }", "office", Auto)
	return append(found, newComparison("all hours and working hours", reference, office, model.Unavailability)), byBoth
}

// TestPlainAndRareAgree simulates random models from mixedModel by plain runs, by rare-event simulation and during
// working hours only. The estimates must agree within their intervals. About one comparison in a thousand differs by
// chance, so a difference counts only if it recurs in a longer, independent simulation.
func TestPlainAndRareAgree(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	models, events := modeltest.Sample(8, 40), modeltest.Sample(100_000, 200_000)
	ranByBoth, compared, sharp := 0, 0, 0
	for seed := range uint64(models) {
		text := mixedModel(seed)
		found, byBoth := compareMethods(t, text, seed, events)
		if slices.ContainsFunc(found, comparison.differs) {
			t.Logf("model %d is simulated again", seed)
			found, _ = compareMethods(t, text, seed+1<<32, 4*events)
		}
		if byBoth {
			ranByBoth++
		}
		for _, c := range found {
			if c.differs() {
				t.Errorf("model %d: %s is %s and %s in\n%s",
					seed, c.what, modeltest.Text(c.low), modeltest.Text(c.high), text)
			}
			compared++
			if c.allowed() < math.Log(1.5) {
				sharp++
			}
		}
	}
	t.Logf("%d of %d models ran by both methods, and %d of %d comparisons were sharp", ranByBoth, models, sharp, compared)
	if 2*ranByBoth < models || 2*sharp < compared {
		t.Error("want at least half of the models to run by both methods, and half of the comparisons to notice 50 %")
	}
}
