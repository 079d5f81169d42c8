package edit_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/dsl/edit"
	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
)

// beside is what random models have beside the constructs of modeltest: what the file says once of several things, and what goes by the calendar.
var beside = []string{
	"",
	"maintenance rounds { takes c1, c2 every 30d for 20m }",
	"maintenance rounds { takes c1, c2 every 1w for fixed(20m) 2 at a time anyway }\nmaintenance others { takes c2 every 4w for 1h announced }",
	"param pods = 2\nparam undo = 30m\ncomponent pod { fails every 90d repair undo }\n" +
		"service left { runs pod x pods needs c1 }\nservice right { runs pod x pods retry 1 needs c1, c2 }\ndeploys 5/w bad 2% detect 20m rollback undo hits 30%",
	"domain region[2] {\n  fails every 1y repair 3h\n  domain zone[3] { fails every 200d repair 1h }\n  component db in zone[3] { fails every 60d repair 30m }\n" +
		"  component pod { fails every 30d repair 10m }\n  service shop { runs 2 of pod x 2 in zone needs db, c1 }\n}\nsystem world = any of region.shop",
	"component relief[2] { fails silent every 2y detect every 6mo repair 8h }\nsystem valves = series(c1, any of relief)",
}

func random(seed uint64) string {
	text := modeltest.Random(seed, modeltest.Telling{})
	return text + beside[int(seed/7)%len(beside)] + "\n"
}

// asked is what random models are required, and fail.
var asked = []string{
	"%s.wrong <= 1e-30", "%s.outages <= 1e-30/y", "%s.mean_outage <= 1us", "%s.time_up >= 40 nines", "%s.mttf >= 1e30y", "%s.degraded <= 1e-30",
	"%s.reliability(30d) >= 40 nines", "%s survives any component", "%s survives any 2 of component", "%s.takeovers <= 1e-30/y", "%s.planned <= 1us/y",
	"%s.interval_availability(1y) >= 40 nines", // takes longer
}

// TestAdvice writes each change that an explanation proposes into the text of random models, and holds what it promises against what the
// new text says; and the same for what is advised where a requirement fails.
func TestAdvice(t *testing.T) {
	tried := map[string]int{}
	for seed := range uint64(modeltest.Cases(100, 2000)) {
		r := rand.New(rand.NewPCG(seed, 2))
		w := &writing{T: t, seed: seed, text: random(seed), tried: tried, cache: new(analytic.Cache)}
		sys, mistakes := dsl.Load(name, []byte(w.text), dsl.Options{})
		if sys == nil {
			t.Fatalf("seed %d: %v\n%s", seed, mistakes, w.text)
		}
		w.target = sys.Targets[r.IntN(len(sys.Targets))].Name
		w.explain(sys)
		w.require(fmt.Sprintf("require "+asked[r.Perm(modeltest.Cases(len(asked)-1, len(asked)))[0]]+"\n", w.target))
	}
	t.Log(tried)
	for _, change := range []string{"half_repair", "half_detect", "half_bad", "one_more", "outages", "survives"} {
		if tried[change] < 5 {
			t.Errorf("%s was tried %d times", change, tried[change])
		}
	}
}

const name = "random.nines"

// A writing puts changes into a text.
type writing struct {
	*testing.T
	seed         uint64
	text, target string
	tried        map[string]int // by change, and by what is required
	cache        *analytic.Cache
	vague        float64 // what is not known of the figures that changes start from, as a share of them
}

func (w *writing) options(measures ...model.Measure) analytic.Options {
	return analytic.Options{Targets: []string{w.target}, MaxStates: 300, Cache: w.cache, Measures: measures}
}

// explain holds all that an explanation proposes against the text, and how often another member takes over against what eval says.
func (w *writing) explain(sys *model.System) {
	of := edit.New(name, []byte(w.text), dsl.Options{})
	list, _, err := analytic.Explain(w.Context(), sys, analytic.ExplainOptions{Options: w.options(), Advise: true, Text: of})
	if err != nil {
		return // a limit
	}
	if u, _ := list[0].Find(model.Unavailability); u.Bounded && u.Low > 0 {
		w.vague = (u.High - u.Low) / u.Low
	}
	defer func() { w.vague = 0 }()
	for _, i := range list[0].Improvements {
		if i.Change == model.Perfect {
			continue
		}
		w.tried[string(i.Change)]++
		opts := w.options(model.Unavailability)
		opts.LongRun = true
		if changed, about := w.change(of, i); changed != nil {
			w.holds(changed, opts, i.Unavailability, about)
		}
	}
	if times, known := list[0].Find(model.Takeovers); known {
		w.tried["explained takeovers"]++
		w.holds(sys, w.options(model.Takeovers), times.Value, "as it is")
	}
}

// require adds a requirement to the model. If it fails, what is advised does what it promises.
func (w *writing) require(what string) {
	was := w.text
	defer func() { w.text = was }()
	w.text += what
	sys, _ := dsl.Load(name, []byte(w.text), dsl.Options{})
	if sys == nil {
		return // such a target has no such measure
	}
	of := edit.New(name, []byte(w.text), dsl.Options{})
	if model.CountsOutages(sys.Requirements[0].Measure) {
		of.Takeover = ""
	}
	v := w.verdict(sys)
	if v.Status != model.Fail {
		return
	}
	analytic.Advise(w.Context(), sys, []*model.Verdict{&v}, analytic.ExplainOptions{Options: w.options(), Text: of})
	if v.Remedy == nil {
		return
	}
	changed, about := w.change(of, *v.Remedy)
	if changed == nil {
		return
	}
	if v.Requirement.Survives != nil {
		w.tried["survives"]++
	} else {
		w.tried[string(v.Requirement.Measure)]++
		opts := w.options(v.Requirement.Measure)
		opts.At = v.Requirement.At
		w.holds(changed, opts, v.Remedy.Value.Value, about)
	}
	if is := w.verdict(changed); is.Status != "" && (is.Status == model.Pass) != v.Enough {
		w.Errorf("%s\nit is said to be enough: %t, and is %s", about, v.Enough, is.Status)
	}
}

// verdict decides the only requirement, if no limit is reached.
func (w *writing) verdict(sys *model.System) model.Verdict {
	q := &sys.Requirements[0]
	opts := w.options(q.Measure)
	if opts.At = q.At; q.Survives != nil {
		v, _ := analytic.Survives(w.Context(), sys, q, opts)
		return v
	}
	results, _, err := analytic.Evaluate(w.Context(), sys, opts)
	if err != nil {
		return model.Verdict{}
	}
	return q.Judge(&results[0])
}

// change writes a change into the text.
func (w *writing) change(of *edit.Text, i model.Improvement) (changed *model.System, about string) {
	text := string(of.Apply(i.Edits)[name])
	about = fmt.Sprintf("seed %d, %s: %s\n%s", w.seed, w.target, i, difference(w.text, text))
	changed, mistakes := dsl.Load(name, []byte(text), dsl.Options{})
	if changed == nil || len(i.Edits) == 0 {
		w.Errorf("%s\n%v", about, mistakes)
	}
	return changed, about
}

// holds compares what was promised of a measure with what a system gives.
func (w *writing) holds(sys *model.System, opts analytic.Options, promised float64, about string) {
	results, _, err := analytic.Evaluate(w.Context(), sys, opts)
	if err != nil {
		return // a limit
	}
	v, known := results[0].Find(opts.Measures[0])
	low, high := v.Value, v.Value
	if v.Bounded {
		low, high = v.Low, v.High
	}
	off := 1e-4 + w.vague
	holds := func() bool { return promised >= low-off*math.Abs(low) && promised <= high+off*math.Abs(high) }
	if known && !holds() && v.Method == model.Approximate && !v.Bounded {
		// Few states leave few phases for a law, here as for the promise: what more of them change, the text does not say.
		opts.MaxStates = 10_000
		if results, _, err = analytic.Evaluate(w.Context(), sys, opts); err == nil {
			better, _ := results[0].Find(opts.Measures[0])
			low, high = min(low, better.Value), max(high, better.Value)
		}
	}
	if !known || !holds() {
		w.Errorf("%s\n%s is %v (%v to %v), promised was %v", about, opts.Measures[0], v.Value, low, high, promised)
	}
}

// difference lists the lines that only one of two texts has.
func difference(before, after string) string {
	a, b := strings.Split(before, "\n"), strings.Split(after, "\n")
	var list []string
	for _, line := range a {
		if !slices.Contains(b, line) {
			list = append(list, "- "+line)
		}
	}
	for _, line := range b {
		if !slices.Contains(a, line) {
			list = append(list, "+ "+line)
		}
	}
	return strings.Join(list, "\n")
}
