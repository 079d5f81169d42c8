package montecarlo_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
	"nines/model/modeltest/reference"
	"nines/montecarlo"
	"nines/montecarlo/internal/simtest"
)

// shopDesign is a small design with frequent failures. Features fill in the slots in angle brackets. A slot that no
// feature fills gets the text after its colon.
const shopDesign = `
system all = mix(50% paid, 50% free)
component pod <place> { fails restart every 20h repair 30m  <pod> }
component pg { fails every 40h repair 1h  <pg> }
component queue { fails every 50h repair 1h }
standby db { pg x 2  switch 10m  <db> }
service app {
  runs pod x 2 <runs>
  needs db <via>
  needs queue <queue>
  <app>
}
service paid { <paid>  needs <entry:app> }
service free { <free>  needs <entry:app> }
<top>
`

// A feature gives the text for some slots of shopDesign.
type feature struct {
	name  string
	slots map[string][]string

	// faint is set if the solver declines the feature in some pairs. It replaces each key by its value, which leaves the
	// feature in the model but without an effect on the first target. The simulator must then agree with the solver's
	// result without the feature.
	faint []string
}

// with returns a feature that puts the text after each slot name into that slot.
func with(name string, slotsAndTexts ...string) feature {
	f := feature{name: name, slots: map[string][]string{}}
	for pair := range slices.Chunk(slotsAndTexts, 2) {
		f.slots[pair[0]] = append(f.slots[pair[0]], pair[1])
	}
	return f
}

func (f feature) faintly(oldAndNew ...string) feature {
	f.faint = oldAndNew
	return f
}

const (
	registry = "service registry { fails every 30h repair 3h  <registry> }"
	spareApp = "service spare { fails every 60h repair 2h }"
)

var mainFeatures = []feature{
	with("zones", "place", "in zone", "top", "domain zone { fails every 100h repair 1h }"),
	with("hangs", "pod", "hangs every 30h for 20m"),
	with("silent failures", "pg", "fails silent every 80h detect 30m repair 30m"),
	with("errors", "pod", "errors 1%"),
	with("health check", "runs", "health check every 2m fall 3 rise 2").
		faintly("health check every 2m fall 3 rise 2", "health check every 1ms fall 3 rise 2"),
	with("ejection", "runs", "eject for 10m timeout 1m"),
	with("retry", "runs", "retry 1"),
	with("retry on connect-failure", "runs", "retry 1 on connect-failure", "pod", "hangs every 60h for 5m"),
	with("percentage capacity", "pod", "capacity 60%"),
	with("start dependency", "app", "needs registry to start", "top", registry),
	with("cold start", "app", "needs registry to start", "app", "cold start 1h", "top", registry),
	with("start after bad deploys", "app", "needs registry to start", "top", registry,
		"registry", "deploys 1/d bad 50% detect 1h rollback 1h"),
	with("start after a failover", "pod", "needs db to start"),
	with("bad deploys", "app", "deploys 1/d bad 20% detect 20m rollback 20m"),
	with("canary", "app", "deploys gradual 1/d bad 50% detect 20m rollback 20m hits 30%"),
	with("tolerates", "queue", "tolerates 30m").faintly("tolerates 30m", "tolerates 1ms"),
	with("recovers in", "queue", "recovers in 45m").faintly("recovers in 45m", "recovers in 1ms"),
	with("serves", "db", "serves 40% for 1h"),
	with("lag", "db", "lag 5s"),
	with("backup", "db", "backup every 6h restore 2h", "pg", "fails every 30h repair 3h loses data"),
	with("failed failovers", "db", "succeeds 80% else 1h"),
	with("failback", "db", "returns"),
	with("cache", "via", "via hot", "top",
		"component redis { fails every 30h repair 1h }\ncache hot { redis hit 80% before db }"),
	with("soft dependency", "app", "optional ads", "top", "component ads { fails every 10h repair 1h }"),
	with("threshold", "app", "up at 70%"),
	with("crew", "top", "crew ops x 1 { repairs db, queue }"),
	with("shock", "top", "shock every 100h hits db, queue each 50% repair 1h"),
	with("maintenance", "top", "maintenance patch { takes db every 2d for 30m }"),
	with("standby of services", "entry", "site", "top", spareApp, "top", "standby site { app, spare switch 20m returns }"),
	with("priority", "paid", "demand 60 rps", "free", "demand 60 rps", "pg", "capacity 100 rps",
		"paid", "priority high").faintly("priority high", "priority high"), // the sum of all priorities stays the same
	with("active-active", "entry", "1 of (app, spare) switch 20m hits 50%", "top", spareApp).
		faintly("switch 20m hits 50%", "switch 1ms hits 50%"),
}

// refusedPairs gives the reason for each pair that does not load.
var refusedPairs = map[string]string{
	"health check+ejection":             "a pool removes its members in one way or the other",
	"standby of services+active-active": "the same two services cannot be both at once",
	"inspected pods+health check":       "a failure is detected in one way or the other",
	"inspected pods+ejection":           "a failure is detected in one way or the other",
	"partial loss in racks+backup":      "a restore needs to know whether a domain has destroyed its copies",
}

var slot = regexp.MustCompile(`<(\w+)(?::([\w ]+))?>`)

// shopWith returns shopDesign with the given features.
func shopWith(features ...feature) string { return designWith(shopDesign, features...) }

// designWith returns the text of a design in which the given features have filled the slots.
func designWith(text string, features ...feature) string {
	for slot.MatchString(text) {
		text = slot.ReplaceAllStringFunc(text, func(match string) string {
			nameAndDefault := slot.FindStringSubmatch(match)
			var texts []string
			for _, f := range features {
				for _, text := range f.slots[nameAndDefault[1]] {
					if !slices.Contains(texts, text) {
						texts = append(texts, text)
					}
				}
			}
			switch {
			case texts == nil:
				return nameAndDefault[2]
			case nameAndDefault[1] == "top":
				return strings.Join(texts, "\n")
			}
			return strings.Join(texts, "  ")
		})
	}
	return text
}

// TestAgreementOnPairs loads every pair of the main features in one design. The simulator must agree with the
// reference interpreter, or else with the solver.
func TestAgreementOnPairs(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	for i, a := range mainFeatures {
		for _, b := range mainFeatures[i+1:] {
			name := a.name + "+" + b.name
			t.Run(name, func(t *testing.T) {
				text := shopWith(a, b)
				sys, diagnostics := dsl.Load("pair.nines", []byte(text), dsl.Options{})
				reason, isRefused := refusedPairs[name]
				switch {
				case sys != nil && isRefused:
					t.Errorf("it loads, although %s:\n%s", reason, text)
				case sys == nil && !isRefused:
					t.Errorf("%v\n%s", diagnostics, text)
				case sys != nil:
					checkPair(t, text, a, b)
				}
			})
		}
	}
}

// checkPair compares the simulated unavailability of a model with an independent result. If there is none, it does so
// with one or both of the features a and b made faint.
func checkPair(t *testing.T, text string, a, b feature) {
	got := simulatedPair(t, text)
	want, known := independentResult(t, text)
	for _, faint := range [][]string{a.faint, b.faint, slices.Concat(a.faint, b.faint)} {
		if known || faint == nil {
			continue
		}
		withFaint := text
		without := text
		for pair := range slices.Chunk(faint, 2) {
			withFaint = strings.ReplaceAll(withFaint, pair[0], pair[1])
			without = strings.ReplaceAll(without, pair[0], "")
		}
		if want, known = independentResult(t, without); known {
			t.Log("compared with faint features:", faint)
			got = simulatedPair(t, withFaint)
		}
	}
	if !known {
		t.Fatalf("there is nothing to compare with:\n%s", text)
	}
	low, high := modeltest.Ends(want)
	if got.High < low || got.Low > high || got.High > widest*got.Low || high > widest*low {
		t.Errorf("got %s, want %s:\n%s", modeltest.Text(got), modeltest.Text(want), text)
	}
}

var onlyUnavailability = []model.Measure{model.Unavailability}

// loadPair loads a model, and keeps only its first target.
func loadPair(t *testing.T, text string) *model.System {
	sys := simtest.Load(t, text)
	sys.Targets = sys.Targets[:1]
	return sys
}

// widest is the largest ratio between the ends of an interval that is still worth comparing.
const widest = 1.1

// simulatedPair returns the simulated unavailability. It adds runs if the interval is too wide.
func simulatedPair(t *testing.T, text string) (v model.Value) {
	for runs := 100; runs < 30_000; runs *= 4 {
		opts := montecarlo.Options{Runs: runs, Confidence: 0.99999, Seed: 1, Measures: onlyUnavailability}
		found, err := montecarlo.Simulate(t.Context(), loadPair(t, text), opts)
		if err != nil {
			t.Fatal(err, text)
		}
		if v, _ = found.Results[0].Find(model.Unavailability); v.High <= widest*v.Low {
			break
		}
	}
	return v
}

// independentResult returns the unavailability by the reference interpreter, or else by the solver.
func independentResult(t *testing.T, text string) (v model.Value, known bool) {
	sys := loadPair(t, text)
	hangs := func(p model.Part) bool { return p.CanHang() || p.Declared != nil } // it has no rule for hangs
	if in, err := reference.New(sys); err == nil && !slices.ContainsFunc(sys.Parts, hangs) {
		in.MaxStates = 300
		if v, err := in.Measure(sys.Targets[0], model.Unavailability, 0); err == nil {
			t.Log("compared with the reference interpreter")
			return v, true
		}
	}
	results, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{Measures: onlyUnavailability})
	if err != nil {
		return v, false
	}
	return results[0].Find(model.Unavailability)
}
