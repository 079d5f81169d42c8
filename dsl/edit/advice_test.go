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

// extraDeclarations adds features that the random models of modeltest lack: maintenance, inspections, and params and
// defaults that apply to several declarations.
var extraDeclarations = []string{
	"",
	"maintenance rounds { takes c1, c2 every 30d for 20m }",
	"maintenance rounds { takes c1, c2 every 1w for fixed(20m) 2 at a time anyway }\n" +
		"maintenance others { takes c2 every 4w for 1h announced }",
	"param pods = 2\nparam undo = 30m\ncomponent pod { fails every 90d repair undo }\n" +
		"service left { runs pod x pods needs c1 }\nservice right { runs pod x pods retry 1 needs c1, " +
		"c2 }\ndeploys 5/w bad 2% detect 20m rollback undo hits 30%",
	"domain region[2] {\n  fails every 1y repair 3h\n  domain zone[3] { fails every 200d repair 1h }\n" +
		"  component db in zone[3] { fails every 60d repair 30m }\n" +
		"  component pod { fails every 30d repair 10m }\n" +
		"  service shop { runs 2 of pod x 2 in zone needs db, c1 }\n}\nsystem world = any of region.shop",
	"component relief[2] { fails silent every 2y detect every 6mo repair 8h }\nsystem valves = series(c1, any of relief)",
}

// randomModel returns the text of a random model, followed by one of extraDeclarations, which add features such as
// maintenance and inspections. The seed decides both.
func randomModel(seed uint64) string {
	text := modeltest.Random(seed, modeltest.Telling{})
	return text + extraDeclarations[int(seed/7)%len(extraDeclarations)] + "\n"
}

// impossibleRequirements are requirements that random models miss. The verb is for the name of the target.
var impossibleRequirements = []string{
	"%s.wrong <= 1e-30",
	"%s.outages <= 1e-30/y",
	"%s.mean_outage <= 1us",
	"%s.time_up >= 40 nines",
	"%s.mttf >= 1e30y",
	"%s.degraded <= 1e-30",
	"%s.reliability(30d) >= 40 nines",
	"%s survives any component",
	"%s survives any 2 of component",
	"%s.takeovers <= 1e-30/y",
	"%s.planned <= 1us/y",
	"%s.interval_availability(1y) >= 40 nines",
}

// TestAdvice applies each change that an explanation recommends to the text of random models, and checks that the
// edited model gives the predicted result. It does the same for the remedy of a missed requirement.
func TestAdvice(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	tried := map[string]int{}
	for seed := range uint64(modeltest.Sample(100, 2000)) {
		r := rand.New(rand.NewPCG(seed, 2))
		w := &adviceChecker{T: t, seed: seed, text: randomModel(seed), tried: tried, cache: new(analytic.Cache)}
		sys, diagnostics := dsl.Load(fileName, []byte(w.text), dsl.Options{})
		if sys == nil {
			t.Fatalf("seed %d: %v\n%s", seed, diagnostics, w.text)
		}
		w.target = sys.Targets[r.IntN(len(sys.Targets))].Name
		w.checkExplanation(sys)
		requirement := impossibleRequirements[r.Perm(len(impossibleRequirements))[0]]
		w.checkRemedy(fmt.Sprintf("require "+requirement+"\n", w.target))
	}
	t.Log(tried)
	for _, change := range []string{"half_repair", "half_detect", "half_bad", "one_more", "outages", "survives"} {
		if tried[change] < 5 {
			t.Errorf("%s was tried %d times", change, tried[change])
		}
	}
}

const fileName = "random.nines"

// An adviceChecker checks the recommendations for one target of one model.
type adviceChecker struct {
	*testing.T
	seed         uint64
	text, target string
	tried        map[string]int // the number of checks, by kind of change or by required measure
	cache        *analytic.Cache
	uncertainty  float64 // the relative width of the bounds on the result that predictions start from
}

// options returns solver options for the target and the given measures, with a low limit on states.
func (w *adviceChecker) options(measures ...model.Measure) analytic.Options {
	return analytic.Options{Targets: []string{w.target}, MaxStates: 300, Cache: w.cache, Measures: measures}
}

// checkExplanation checks each change that the explanation of sys recommends, and that its number of failovers matches
// the solver's.
func (w *adviceChecker) checkExplanation(sys *model.System) {
	editor := edit.New(fileName, []byte(w.text), dsl.Options{})
	explainOpts := analytic.ExplainOptions{Options: w.options(), Advise: true, Text: editor}
	list, _, err := analytic.Explain(w.Context(), sys, explainOpts)
	if err != nil {
		return // the solver reached a limit
	}
	if u, _ := list[0].Find(model.Unavailability); u.Bounded && u.Low > 0 {
		w.uncertainty = (u.High - u.Low) / u.Low
	}
	defer func() { w.uncertainty = 0 }()
	for _, i := range list[0].Improvements {
		if i.Change == model.Perfect {
			continue
		}
		w.tried[string(i.Change)]++
		opts := w.options(model.Unavailability)
		opts.LongRun = true
		if changed, about := w.apply(editor, i); changed != nil {
			w.checkPrediction(changed, opts, i.Unavailability, about)
		}
	}
	if times, known := list[0].Find(model.Takeovers); known {
		w.tried["explained takeovers"]++
		w.checkPrediction(sys, w.options(model.Takeovers), times.Value, "as it is")
	}
}

// checkRemedy temporarily adds the requirement what to the model. If it is missed and has a remedy, it checks the
// predicted value and whether the remedy is enough.
func (w *adviceChecker) checkRemedy(what string) {
	was := w.text
	defer func() { w.text = was }()
	w.text += what
	sys, _ := dsl.Load(fileName, []byte(w.text), dsl.Options{})
	if sys == nil {
		return // the measure does not apply to this target
	}
	editor := edit.New(fileName, []byte(w.text), dsl.Options{})
	if model.CountsOutages(sys.Requirements[0].Measure) {
		editor.Takeover = ""
	}
	v := w.verdict(sys)
	if v.Status != model.Fail {
		return
	}
	explainOpts := analytic.ExplainOptions{Options: w.options(), Text: editor}
	analytic.Advise(w.Context(), sys, []*model.Verdict{&v}, explainOpts)
	if v.Remedy == nil {
		return
	}
	changed, about := w.apply(editor, *v.Remedy)
	if changed == nil {
		return
	}
	if v.Requirement.Survives != nil {
		w.tried["survives"]++
	} else {
		w.tried[string(v.Requirement.Measure)]++
		opts := w.options(v.Requirement.Measure)
		opts.At = v.Requirement.At
		w.checkPrediction(changed, opts, v.Remedy.Value.Value, about)
	}
	if is := w.verdict(changed); is.Status != "" && (is.Status == model.Pass) != v.Enough {
		w.Errorf("%s\nit is said to be enough: %t, and is %s", about, v.Enough, is.Status)
	}
}

// verdict checks the first requirement of sys. The verdict has no status if the solver reaches a limit.
func (w *adviceChecker) verdict(sys *model.System) model.Verdict {
	q := &sys.Requirements[0]
	opts := w.options(q.Measure)
	opts.At = q.At
	if q.Survives != nil {
		v, _ := analytic.Survives(w.Context(), sys, q, opts)
		return v
	}
	results, _, err := analytic.Evaluate(w.Context(), sys, opts)
	if err != nil {
		return model.Verdict{}
	}
	return q.Judge(&results[0])
}

// apply applies the edits of a recommended change and loads the result. It returns the system, or nil after a test
// error, and a description of the change for error messages.
func (w *adviceChecker) apply(editor *edit.Text, i model.Improvement) (changed *model.System, about string) {
	text := string(editor.Apply(i.Edits)[fileName])
	about = fmt.Sprintf("seed %d, %s: %s\n%s", w.seed, w.target, i, lineDiff(w.text, text))
	changed, diagnostics := dsl.Load(fileName, []byte(text), dsl.Options{})
	if changed == nil || len(i.Edits) == 0 {
		w.Errorf("%s\n%v", about, diagnostics)
	}
	return changed, about
}

// checkPrediction checks that the first measure in opts has the predicted value in sys, within its bounds and a
// tolerance. About describes the case in error messages.
func (w *adviceChecker) checkPrediction(sys *model.System, opts analytic.Options, predicted float64, about string) {
	results, _, err := analytic.Evaluate(w.Context(), sys, opts)
	if err != nil {
		return // the solver reached a limit
	}
	v, known := results[0].Find(opts.Measures[0])
	low, high := v.Value, v.Value
	if v.Bounded {
		low, high = v.Low, v.High
	}
	tolerance := 1e-4 + w.uncertainty
	holds := func() bool {
		return predicted >= low-tolerance*math.Abs(low) && predicted <= high+tolerance*math.Abs(high)
	}
	if known && !holds() && v.Method == model.Approximate && !v.Bounded {
		// With few states, distributions are approximated with few phases, both here and in the prediction. Accept
		// anything between this result and a more precise one.
		opts.MaxStates = 10_000
		if results, _, err = analytic.Evaluate(w.Context(), sys, opts); err == nil {
			better, _ := results[0].Find(opts.Measures[0])
			low, high = min(low, better.Value), max(high, better.Value)
		}
	}
	if !known || !holds() {
		w.Errorf("%s\n%s is %v (%v to %v), promised was %v", about, opts.Measures[0], v.Value, low, high, predicted)
	}
}

// lineDiff returns the lines that are only in before, marked "-", and those only in after, marked "+".
func lineDiff(before, after string) string {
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
