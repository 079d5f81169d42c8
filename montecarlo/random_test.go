package montecarlo

import (
	"context"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
)

// A writer writes random models whose parts fail once in a day to once in a million
// years.
type writer struct {
	*rand.Rand
	text   strings.Builder
	parts  []string
	ageing bool
}

func (w *writer) line(format string, args ...any) { fmt.Fprintf(&w.text, format+"\n", args...) }

// between is a time in s, any order of magnitude as likely as the other.
func (w *writer) between(low, high float64) float64 {
	return low * math.Pow(high/low, w.Float64())
}

func (w *writer) component(name string) {
	every := w.between(day, 1e6*model.Year)
	repair := w.between(10, min(10*day, every/20))
	if w.ageing && w.IntN(2) == 0 {
		w.line("component %s { fails every weibull(shape %.2g, mean %.4gs) repair lognormal(mean %.4gs, cv %.2g) }", name, w.between(0.6, 4), every, repair, w.between(0.3, 2))
		return
	}
	switch w.IntN(6) {
	case 0:
		w.line("component %s { fails silent every %.4gs detect %.4gs repair %.4gs }", name, every, repair, repair/2)
	case 1:
		w.line("component %s { fails every %.4gs repair %.4gs  fails restart every %.4gs repair %.4gs resync %.4gs }", name, every, repair, w.between(day, 1e6*model.Year), 30.0, 60.0)
	default:
		w.line("component %s { fails every %.4gs repair %.4gs }", name, every, repair)
	}
}

func (w *writer) some(most int) string {
	n := 1 + w.IntN(min(most, len(w.parts)))
	w.Shuffle(len(w.parts), func(i, j int) { w.parts[i], w.parts[j] = w.parts[j], w.parts[i] })
	return strings.Join(w.parts[:n], ", ")
}

func (w *writer) system(name string) {
	switch w.IntN(5) {
	case 0:
		w.line("system %s = series(%s)", name, w.some(4))
	case 1:
		w.line("system %s = any of (%s)", name, w.some(3))
	case 2:
		w.line("system %s = series(any of (%s), any of (%s))", name, w.some(3), w.some(2))
	case 3:
		w.line("system %s = any of (series(%s), series(%s))", name, w.some(2), w.some(2))
	case 4:
		w.line("service %s { needs any of (%s)  uses %s }", name, w.some(2), w.some(2))
	}
}

// model writes one, of parts that interact in time or not.
func (w *writer) model(joined bool) string {
	for i := range 2 + w.IntN(4) {
		name := fmt.Sprintf("c%d", i)
		w.component(name)
		w.parts = append(w.parts, name)
	}
	if joined {
		switch w.IntN(4) {
		case 0:
			w.line("crew ops x 1 { repairs %s }", strings.Join(w.parts, ", "))
		case 1:
			w.component("q[2]")
			w.line("common cause %.3g%% among q", w.between(0.01, 50))
			w.parts = append(w.parts, "q[1]", "q[2]")
		case 2:
			w.line("shock every %.4gs hits %s, %s each %.3g%% repair %.4gs", w.between(10*day, 1e6*model.Year), w.parts[0], w.parts[1], w.between(0.1, 99), w.between(60, day))
		case 3:
			w.line("component m { fails every %.4gs repair %.4gs }", w.between(day, 5*model.Year), w.between(60, day/20))
			w.line("standby pair { m x %d hot detect 10s switch %.4gs succeeds %.12g%% else %.4gs }", 2+w.IntN(2), w.between(1, 600), 100-w.between(1e-7, 50), w.between(600, 30*day))
			w.parts = append(w.parts, "pair")
		}
	}
	for i := range 1 + w.IntN(3) {
		w.system(fmt.Sprintf("s%d", i))
	}
	return w.text.String()
}

// A tally is how often intervals held the exact value, by method and measure, and how
// wide those of rare events were beside those of plain simulation of as many events.
type tally struct {
	held, all map[string]int
	widths    map[string][]float64
}

// methodOf names the way in which a measure of a target was simulated, and gives the
// events that it took.
func (s *simulation) methodOf(target int, m model.Measure) (string, float64) {
	name, events := "", int64(0)
	for _, study := range s.studies {
		if !slices.Contains(study.program.targets, target) {
			continue
		}
		switch m {
		case model.Reliability, model.PointAvailability, model.IntervalAvailability:
			if study.kind == mission {
				return "missions", float64(study.events)
			}
		case model.MTTF:
			if study.kind == lifetime && !study.abandoned[slices.Index(study.program.targets, target)] {
				return "lives", float64(study.events)
			}
		}
		if study.kind.long() {
			name, events = study.kind.method(), study.events
		}
	}
	return name, float64(events)
}

// random simulates a model by a method with so many runs of each study. Lives are cut
// early: most would take for ever.
func random(t *testing.T, sys *model.System, o Options) (*simulation, *Report) {
	t.Helper()
	s, chosen, err := prepare(context.Background(), sys, o)
	if err != nil {
		return nil, nil
	}
	for _, study := range s.studies {
		if study.kind == lifetime {
			study.most = 1 << 12
		}
	}
	if err := s.work(t.Context()); err != nil {
		t.Fatal(err)
	}
	return s, s.conclude(chosen)
}

func (y *tally) model(t *testing.T, seed, runs int) {
	w := &writer{Rand: rand.New(rand.NewPCG(uint64(seed), 7)), ageing: seed%3 == 1}
	text := w.model(seed%3 == 2)
	sys, diagnostics := dsl.Load("random.nines", []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatal(text, diagnostics)
	}
	exact, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{})
	if err != nil {
		t.Fatal(text, err)
	}
	widths := map[[2]any]float64{}
	for _, method := range []Method{Plain, Rare} {
		s, r := random(t, sys, Options{Runs: runs, Seed: uint64(seed), Method: method, Workers: 1})
		if s == nil {
			continue
		}
		told := false
		for i := range r.Results {
			for _, v := range r.Results[i].Values {
				want, ok := exact[i].Find(v.Measure)
				if !ok || v.Method != model.Simulated || want.Method != model.Exact || want.Bounded {
					continue
				}
				name, events := s.methodOf(i, v.Measure)
				width := (v.High - v.Low) * math.Sqrt(events)
				if key := [2]any{i, v.Measure}; method == Plain && v.Note == "" && v.High > v.Low {
					widths[key] = width
				} else if plain := widths[key]; plain > 0 && name != "missions" && name != "lives" {
					y.widths[name+" "+string(v.Measure)] = append(y.widths[name+" "+string(v.Measure)], width/plain)
				}
				name += " " + string(v.Measure)
				y.all[name]++
				const rounding = 1e-9
				if v.Low <= want.Value*(1+rounding) && want.Value <= v.High*(1+rounding) {
					y.held[name]++
					continue
				}
				if !told {
					t.Logf("model %d\n%s", seed, text)
				}
				told = true
				t.Logf("%s %s: %.5g in %.5g to %.5g, want %.5g", r.Results[i].Target.Name, name, v.Value, v.Low, v.High, want.Value)
			}
		}
	}
}

// TestRandomCalibration: of the 95 % intervals at least 92 % hold the exact value, for
// each measure by each method, and those of rare events are in the median at most half
// as wide again as those of plain simulation. Few models tell that only roughly.
func TestRandomCalibration(t *testing.T) {
	y := tally{map[string]int{}, map[string]int{}, map[string][]float64{}}
	for seed := range modeltest.Cases(4, 500) {
		y.model(t, seed, 100)
	}
	for _, name := range slices.Sorted(maps.Keys(y.all)) {
		n := float64(y.all[name])
		share, least := float64(y.held[name])/n, 0.92
		if !modeltest.Long() {
			least -= 3 * math.Sqrt(0.05*0.95/n)
		}
		t.Logf("%-40s %4.0f, %.1f %% held", name, n, 100*share)
		if share < least {
			t.Errorf("%s: of %.0f intervals %.1f %% hold the exact value, want %.1f", name, n, 100*share, 100*least)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(y.widths)) {
		slices.Sort(y.widths[name])
		n := len(y.widths[name])
		median := y.widths[name][n/2]
		t.Logf("%-40s %4d, median width %.2f", name, n, median)
		if modeltest.Long() && n >= 10 && median > 1.5 { // fewer tell of their models, not of the method
			t.Errorf("%s: the median width is %.2f times that of plain simulation, want 1.5 at most", name, median)
		}
	}
}

// TestWornMeanwhile: a part that may wear out while another one is repaired fails by its age, which no branch tells.
func TestWornMeanwhile(t *testing.T) {
	sys, list := dsl.Load("worn.nines", []byte(`
component pump { fails every weibull(shape 3.7, mean 8d) repair 5h }
component motor { fails every 80y repair 10d }
system s = any of (pump, motor)`), dsl.Options{})
	if sys == nil {
		t.Fatal(list)
	}
	if s, _ := random(t, sys, Options{Runs: 100, Seed: 1, Method: Rare, Workers: 1}); s != nil {
		t.Error("branches are followed")
	}
	want, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{Measures: []model.Measure{model.Unavailability}})
	if err != nil {
		t.Fatal(err)
	}
	_, r := random(t, sys, Options{Runs: modeltest.Cases(800, 2000), Seed: 1, Workers: 1, Measures: []model.Measure{model.Unavailability}})
	v, _ := r.Results[0].Find(model.Unavailability)
	if u, _ := want[0].Find(model.Unavailability); v.Low > u.Value || u.Value > v.High {
		t.Errorf("the unavailability is %v, from %v to %v, want %v", v.Value, v.Low, v.High, u.Value)
	}
}

// TestHarmless: much that loses no data fails while a copy is made anew, and yet the loss of data is told.
func TestHarmless(t *testing.T) {
	sys, list := dsl.Load("store.nines", []byte(`
component drive { fails every 3y repair 2d loses data  fails restart every 20d repair 3h }
store s { drive x 3 read 2 write 2 }`), dsl.Options{})
	if sys == nil {
		t.Fatal(list)
	}
	exact, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{})
	if err != nil {
		t.Fatal(err)
	}
	want, _ := exact[0].Find(model.MTTDL)
	r := simulate(t, sys, Options{Runs: 300, Confidence: 0.999, Measures: []model.Measure{model.MTTDL}})
	holds(t, &r.Results[0], map[model.Measure]float64{model.MTTDL: want.Value})
	if got, _ := r.Results[0].Find(model.MTTDL); !(got.High < 3*got.Low) {
		t.Errorf("got %g to %g, want an interval", got.Low, got.High)
	}
}
