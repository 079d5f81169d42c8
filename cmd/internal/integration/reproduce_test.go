package integration_test

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gonum.org/v1/gonum/stat/distuv"

	"nines/model/modeltest"
)

// A disturbedSystem is a random tree of services below web, whose metrics are hard to attribute.
type disturbedSystem struct {
	fakePrometheus
	random   *rand.Rand
	database []float64 // by minute: the error ratio of a database that the metrics do not show
	services int
}

func (s *disturbedSystem) sometimes(p float64) bool { return s.random.Float64() < p }

// outages returns the error ratio in each minute, for some outages of up to the given length.
func (s *disturbedSystem) outages(count, longest int, ratio float64) []float64 {
	ratios := make([]float64, s.minutes)
	for range count {
		start := 60 + s.random.IntN(s.minutes-60-2*longest)
		copy(ratios[start:], slices.Repeat([]float64{ratio}, longest-s.random.IntN(1+longest*3/4)))
	}
	return ratios
}

// record adds a call, with whole numbers of failures. It records no requests in the minutes in which cut is 1.
func (s *disturbedSystem) record(client, server string, total float64, ratios, cut []float64) {
	failed := make([]float64, s.minutes)
	for m, p := range ratios {
		failed[m] = distuv.Binomial{N: total, P: min(p, 1), Src: s.random}.Rand()
	}
	counts := func(m int) (float64, float64) { return total * (1 - cut[m]), failed[m] * (1 - cut[m]) }
	s.calls = append(s.calls, fakeCall{client: client, server: server, counts: counts})
}

// add adds a service and its dependencies, and returns its error ratio in each minute.
func (s *disturbedSystem) add(name string, total float64, depth int, cut []float64) []float64 {
	none := make([]float64, s.minutes)
	ratios := s.outages(s.random.IntN(3), 30, 1)
	inherit := func(from []float64, hits, tries float64) {
		for m := range ratios {
			ratios[m] += (1 - ratios[m]) * hits * math.Pow(from[m], tries)
		}
	}
	if s.sometimes(0.3) { // steady errors
		inherit(slices.Repeat([]float64{0.01 * s.random.Float64()}, s.minutes), 1, 1)
	}
	if s.sometimes(0.3) { // blips
		inherit(s.outages(10, 1, 0.1), 1, 1)
	}
	if s.sometimes(0.2) { // a brownout
		inherit(s.outages(1, 30, 0.4), 1, 1)
	}
	if depth > 0 && s.sometimes(0.4) {
		inherit(s.database, 1, 1)
	}
	for range []int{2 + s.random.IntN(2), s.random.IntN(3), 0}[depth] {
		s.services++
		server := fmt.Sprint("s", s.services)
		kinds := []struct{ share, hits, tries float64 }{{1, 1, 1}, {1, 1, 3}, {1, 0, 1}, {0.4, 0.4, 1}, {0.02, 0.02, 1}}
		kind := kinds[s.random.IntN(len(kinds))]
		sent := math.Ceil(total * kind.share)
		below := s.add(server, sent, depth+1, cut)
		s.record(name, server, sent, below, cut)
		inherit(below, kind.hits, kind.tries)
		if s.sometimes(0.3) { // health checks
			s.record("user", server, 24, none, none)
		}
		if depth > 0 && kind.hits == 1 && s.sometimes(0.3) { // a cycle
			s.record(server, name, math.Ceil(sent/10), below, cut)
		}
	}
	return ratios
}

// newDisturbedSystem returns two days of metrics, and the true unavailability of web.
func newDisturbedSystem(seed uint64) (*fakePrometheus, float64) {
	const requests = 2000
	s := &disturbedSystem{fakePrometheus: fakePrometheus{minutes: 2880}, random: rand.New(rand.NewPCG(seed, 1))}
	s.database = s.outages(s.random.IntN(3), 40, 1)
	cut := s.outages(s.random.IntN(3)/2, 60, 1) // users cannot reach web, which only a slow probe shows
	ratios := s.add("web", requests, 0, cut)
	s.record("gateway", "web", requests, ratios, cut)
	s.probe = func(m int) float64 { return []float64{1 - cut[m], math.NaN()}[m%2] }
	truth := 0.0
	for m := range ratios {
		truth += max(ratios[m], cut[m]) / float64(s.minutes)
	}
	return &s.fakePrometheus, truth
}

// evaluatedDowntime returns the unavailability of a service in a model, and whether eval says that the model differs
// from its data.
func evaluatedDowntime(t *testing.T, file, service string) (unavailability float64, warned bool) {
	t.Helper()
	// Ranges and the shapes of repair times do not change the result, and are slow to evaluate.
	text := regexp.MustCompile(` \(\S+ to \S+\)|lognormal\(mean |, sigma [\d.]+\)`).ReplaceAllString(read(t, file), "")
	code, stdout, stderr := run("eval", reportModel(t, text), "--service", service, "--format", "json")
	var report struct {
		Results []struct {
			Measures struct{ Unavailability struct{ Value float64 } }
		}
	}
	if err := json.Unmarshal([]byte(stdout), &report); err != nil || code != 0 {
		t.Fatalf("exit code %d, %v\n%s%s", code, err, stderr, text)
	}
	warned = regexp.MustCompile("W195|N273").MatchString(stdout + stderr)
	return report.Results[0].Measures.Unavailability.Value, warned
}

func TestImportReproducesDisturbedMetrics(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	systems := uint64(modeltest.Sample(10, 100))
	warnings := uint64(0)
	for seed := range systems {
		f, truth := newDisturbedSystem(seed)
		file := filepath.Join(t.TempDir(), "m.nines")
		runOn(t, f.start(t), 0, "import", "prometheus", "-o", file)
		got, warned := evaluatedDowntime(t, file, "web")
		if strings.Contains(read(t, file), "[differs") && math.Abs(got-truth)*float64(f.minutes) > 1 {
			t.Errorf("seed %d: got %g with only a note, want %g", seed, got, truth)
		}
		if warned {
			warnings++
			t.Logf("seed %d: a warning for %.2f times the true downtime", seed, got/truth)
		} else if math.Abs(got/truth-1) > 0.2 {
			t.Errorf("seed %d: got %g without a warning, want %g\n%s", seed, got, truth, read(t, file))
		}
	}
	t.Logf("%d of %d models have the warning", warnings, systems)
	if warnings > systems/10 {
		t.Error("want nine of ten without it")
	}
}

// web needs api, whose outages last an hour in all. Each fails 0.5 % of the other requests by itself.
func TestFitHandwrittenModel(t *testing.T) {
	counts := func(errors float64) func(int) (float64, float64) {
		return func(m int) (float64, float64) { return 1000, max(errors, 1000*during(m%1000, 400, 20)) }
	}
	f := &fakePrometheus{minutes: 2880, calls: []fakeCall{
		{client: "user", server: "web", counts: counts(10)},
		{client: "web", server: "api", counts: counts(5)},
	}}
	server := append(f.start(t), "--error-ratio", "ratio")
	const want = (60 + 0.01*2820) / 2880
	for _, api := range []string{"service api { runs pod x 2 }", "component api { availability 99% repair 1h }"} {
		file := reportModel(t, "component pod { fails every 60d repair 1m }\nservice web { runs pod x 2 needs api }\n"+api)
		runOn(t, server, 0, "fit", "--update", file)
		if got, warned := evaluatedDowntime(t, file, "web"); warned || math.Abs(got/want-1) > 0.01 {
			t.Errorf("got %g, want %g\n%s", got, want, read(t, file))
		}
		wantPhrases(t, runOn(t, server, 0, "fit", "--update", file), "No changes")
	}
	other := reportModel(t, "service shop { fails every 1y repair 1h }\n")
	wantPhrases(t, runOn(t, server, 2, "fit", "--update", other), "--map")
}

// Two days without an outage are no evidence against the default failures, but they are against hourly crashes.
func TestCalmSystem(t *testing.T) {
	calm := func(int) (float64, float64) { return 100, 0 }
	f := &fakePrometheus{minutes: 2880, calls: []fakeCall{{client: "gateway", server: "web", counts: calm}}}
	for i := range 6 {
		f.calls = append(f.calls, fakeCall{client: "web", server: fmt.Sprint("s", i), counts: calm})
	}
	server := f.start(t)
	file := filepath.Join(t.TempDir(), "m.nines")
	wantPhrases(t, runOn(t, server, 0, "import", "prometheus", "-o", file), "!W195")
	_, stdout, stderr := run("eval", file)
	wantPhrases(t, stdout+stderr, "N273", "by chance", "!W195")

	file = reportModel(t, regexp.MustCompile(`param crash .*`).ReplaceAllString(read(t, file), "param crash = 1h"))
	wantPhrases(t, runOn(t, server, 0, "import", "prometheus", "--update", file), "W195")
	wantPhrases(t, read(t, file), "[disagrees: web]", "![differs")
}
