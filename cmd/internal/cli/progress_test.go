package cli

import (
	"io"
	"math"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"nines/cmd/internal/analyze"
	"nines/montecarlo"
)

// TestDescribe compares the progress line of a simulation with the expected runs, speed, precision and time left. It
// covers several stopping rules, the JSON form, a resumed simulation and the start.
func TestDescribe(t *testing.T) {
	now := montecarlo.Progress{Runs: 1000, Events: 5e6, Elapsed: 10 * time.Second, Speed: 5e5, Done: 1.0 / 3, Precision: 0.04}
	tests := []struct {
		rule StoppingRule
		want string
	}{
		{StoppingRule{}, "1000 runs, 500 k events/s, precision ± 4.00 %, 20 s left"},
		{StoppingRule{Until: 0.03}, "1000 runs, 500 k events/s, precision ± 4.00 % (goal 3.00 %), 8 s left"},
		{StoppingRule{Until: 0.02, Time: 15 * time.Second}, "1000 runs, 500 k events/s, precision ± 4.00 % (goal 2.00 %), 5 s left"},
	}
	for _, test := range tests {
		now.Left = 0
		if test.rule.Until > 0 {
			now.Left = 7777777777
		}
		if got := test.rule.describe(now); got != test.want {
			t.Errorf("%+v: got %q, want %q", test.rule, got, test.want)
		}
	}
	if got, want := string(StoppingRule{Until: 0.03}.json(now)), `{"runs":1000,"events":5000000,"events_per_second":500000,"elapsed":10,"precision":0.04,"left":7.777777777}`+"\n"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	// A resumed simulation has taken 10 s for a quarter of the work.
	now.Before = 0.5
	now.Done = 0.75
	now.Left = 0
	if got := (StoppingRule{}).describe(now); !strings.HasSuffix(got, "10 s left") {
		t.Errorf("got %q, want 10 s left", got)
	}
	first := StoppingRule{Until: 0.01}.describe(montecarlo.Progress{Precision: math.Inf(1)})
	if first != "simulating" {
		t.Errorf("at the start: %q", first)
	}
	history := StoppingRule{}.describe(montecarlo.Progress{Events: 5e6, Speed: 5e5, Precision: 0.04})
	if want := "simulating, 500 k events/s, precision ± 4.00 %"; history != want {
		t.Errorf("during a history: got %q, want %q", history, want)
	}
}

// TestProgress checks that a progress line stays hidden for a second, then overwrites itself, and is erased at the end.
func TestProgress(t *testing.T) {
	var out strings.Builder
	g := &progress{w: &out, columns: 12, start: time.Now()}
	g.show("too early")
	if out.Len() > 0 {
		t.Errorf("too early: %q", out.String())
	}
	g.start = g.start.Add(-progressDelay)
	g.show("a line that is too long")
	g.end()
	g.end()
	g.show("too late")
	if want := "\ra line tha…\x1b[K\r\x1b[K"; out.String() != want {
		t.Errorf("got %q, want %q", out.String(), want)
	}
	silent := &progress{start: g.start}
	silent.show("nothing")
	silent.end()
}

// TestProgressOverSteps checks that the elapsed time keeps counting from one step to the next, until the line ends.
func TestProgressOverSteps(t *testing.T) {
	p := &Program{Stderr: new(strings.Builder)}
	first := p.startProgressLine("working")
	first.start = first.start.Add(-time.Minute)
	if second := p.startProgressLine("working"); second.start != first.start {
		t.Errorf("the second step starts at %v, want %v", second.start, first.start)
	}
	p.EndProgressLine()
	if later := p.startProgressLine("working"); later.start == first.start {
		t.Error("new work took over the start time of finished work")
	}
}

// TestProgressOutlastsDetails checks that an activity keeps its line after a batch or a simulation.
func TestProgressOutlastsDetails(t *testing.T) {
	p := &Program{Stderr: new(strings.Builder)}
	line := p.startProgressLine("working")
	_, end := progressObserver{p}.BeginBatch(2)
	end()
	progressObserver{p}.BeginSimulation(0, 0)(montecarlo.Progress{})
	if !line.isOpen() {
		t.Error("the line of the activity has ended")
	}
}

// TestStopHint checks that the hint about Ctrl-C is shown whole or not at all.
func TestStopHint(t *testing.T) {
	for columns, want := range map[int]string{22: "work (Ctrl-C to stop)", 21: "work"} {
		var out strings.Builder
		line := &progress{w: &out, columns: columns}
		line.showStoppable("work", "")
		if got := out.String(); got != toLineStart+want+eraseRestOfLine {
			t.Errorf("%d columns: got %q, want %q", columns, got, want)
		}
	}
}

// TestHeadlineInProgress checks that the line starts with the service that misses its SLO, which is up 99 of 100 hours.
func TestHeadlineInProgress(t *testing.T) {
	const text = "service api { fails every 99h repair 1h }\nservice web { optional api  fails every 1y repair 1h }\nslo api 99.9%"
	var out strings.Builder
	p := NewProgram(strings.NewReader(text), &out, &out)
	a, err := p.Load([]string{Stdio}, &ModelFlags{})
	if err != nil {
		t.Fatal(err)
	}
	headline := a.Preview(t.Context())
	p.early.Store(new(earlyAnswer))
	p.early.Load().headline.Store(&headline)
	line := p.startProgressLine("working")
	line.w = &out
	line.start = time.Time{}
	line.showStoppable("working", "")
	if want := "api 99.00 % · working"; !strings.Contains(out.String(), want) {
		t.Errorf("got %q, want %q", out.String(), want)
	}
}

// A lineRecorder is the observer of a command, and records the progress line at each batch of samples and each rating
// of fixes.
type lineRecorder struct {
	progressObserver
	mutex sync.Mutex
	lines []string
}

func (r *lineRecorder) record() {
	var out strings.Builder
	line := &progress{w: &out, columns: 80, early: &r.p.early}
	line.showStoppable("working", "")
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.lines = append(r.lines, out.String())
}

func (r *lineRecorder) RatedFixes(string, int, int) { r.record() }

func (r *lineRecorder) BeginBatch(all int) (func(int), func()) {
	r.record()
	return r.progressObserver.BeginBatch(all)
}

// TestVerdictsInProgress checks that the line has the verdicts and the missed value before the work on ranges and fixes
// begins. With --sure, the verdicts depend on that work, so the line must not have them.
func TestVerdictsInProgress(t *testing.T) {
	const text = `param mttr = 1h (30m to 2h)
component db { fails every 99h repair mttr }
service api { needs db }
require api.downtime <= 100d/y
require api.availability >= 99.9%`
	const withVerdicts = "api 99.00 % · ✗ 1 of 2 missed · working"
	check := func(a *analyze.Analyzer, sure float64) error {
		_, err := a.Check(t.Context(), analyze.CheckOptions{Sure: sure})
		return err
	}
	for name, test := range map[string]struct {
		run  func(*analyze.Analyzer) error
		want string
	}{
		"check":        {func(a *analyze.Analyzer) error { return check(a, 0) }, withVerdicts},
		"check --sure": {func(a *analyze.Analyzer) error { return check(a, 0.9) }, "working"},
		"eval": {func(a *analyze.Analyzer) error {
			_, err := a.Evaluate(t.Context(), analyze.EvaluateOptions{Brief: true})
			return err
		}, withVerdicts},
	} {
		p := NewProgram(strings.NewReader(text), io.Discard, io.Discard)
		a, err := p.Load([]string{Stdio}, &ModelFlags{})
		if err != nil {
			t.Fatal(err)
		}
		p.early.Store(new(earlyAnswer))
		recorder := &lineRecorder{progressObserver: progressObserver{p}}
		a.Observer = recorder
		if err := test.run(a); err != nil {
			t.Fatal(err)
		}
		want := []string{toLineStart + test.want + " (Ctrl-C to stop)" + eraseRestOfLine}
		if got := slices.Compact(recorder.lines); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

// TestValueInProgress checks that the value beside the verdicts is that of the requirement, with its own period,
// even if there is an estimate of another service.
func TestValueInProgress(t *testing.T) {
	const text = "service api { fails every 99h repair 1h }\nrequire "
	for requirement, value := range map[string]string{
		"api.availability >= 99.9%":   "api 99.00 %",
		"api.nines >= 3":              "api 2.00 nines",
		"api.reliability(99h) >= 90%": "api reliability(99h) 36.8 %",
		"api.outages <= 1/y":          "api outages 87.6 per year",
		"api.downtime <= 1m/d":        "api downtime 14.4 min per day",
		"api recovers within 1h":      "api 63.2 % of outages in time",
	} {
		p := NewProgram(strings.NewReader(text+requirement), io.Discard, io.Discard)
		a, err := p.Load([]string{Stdio}, &ModelFlags{})
		if err != nil {
			t.Fatal(err)
		}
		p.early.Store(new(earlyAnswer))
		p.early.Load().headline.Store(new("shop 99.6 %"))
		if _, err := a.Check(t.Context(), analyze.CheckOptions{}); err != nil {
			t.Fatal(err)
		}
		if got, want := p.early.Load().before("working", 80), value+" · ✗ 1 of 1 missed · working"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// TestVerdictsStayWhole checks that neither a long name nor a long value cuts off the verdicts, and that a verdict
// without a value gets no other value.
func TestVerdictsStayWhole(t *testing.T) {
	const name = "payments-authorization-gateway-eu-west"
	const text = "component db { fails every 99h repair 1h }\nservice " + name + " { needs db }\nrequire " + name
	for requirement, want := range map[string]string{
		".availability >= 99.9%":  "…ion-gateway-eu-west 99.00 % · ✗ 1 of 1 missed",
		".downtime <= 1m/d":       "✗ 1 of 1 missed",
		" survives any component": "✗ 1 of 1 missed",
	} {
		p := NewProgram(strings.NewReader(text+requirement), io.Discard, io.Discard)
		a, err := p.Load([]string{Stdio}, &ModelFlags{})
		if err != nil {
			t.Fatal(err)
		}
		p.early.Store(new(earlyAnswer))
		p.early.Load().headline.Store(new("shop 99.6 %"))
		if _, err := a.Check(t.Context(), analyze.CheckOptions{}); err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		line := &progress{w: &out, columns: 80, early: &p.early}
		line.showStoppable("checking", ": 1 of 2 done, 1 s elapsed")
		if got := out.String(); !strings.HasPrefix(got, toLineStart+want) {
			t.Errorf("got %q, want it to start with %q", got, want)
		}
	}
}

// TestProgressKeepsState checks that a line that is too long keeps all that it says about the work left, and starts
// with the whole value or with the verdicts.
func TestProgressKeepsState(t *testing.T) {
	p := new(Program)
	p.early.Store(new(earlyAnswer))
	p.early.Load().headline.Store(new("checkout ≈ 99.90 %"))
	p.early.Load().verdicts.Store(new("✗ 1 of 3 missed"))
	for activity, state := range map[string]string{
		"looking for a plan that meets all requirements": ": 108 tried, up to 45 % left, 12 s elapsed",
		"": "1000 runs, 500 k events/s, precision ± 4.00 %, 20 s left",
	} {
		for columns := 70; columns <= 160; columns++ {
			var out strings.Builder
			line := &progress{w: &out, columns: columns, early: &p.early}
			line.showStoppable(activity, state)
			got := out.String()
			start := "✗ 1 of 3"
			if columns > ansi.StringWidth("checkout ≈ 99.90 % · ✗ 1 of 3 missed… "+state) || strings.Contains(got, "checkout") {
				start = "checkout ≈ 99.90 % · ✗ 1 of 3 missed"
			}
			if !strings.HasPrefix(got, toLineStart+start) || !strings.Contains(got, state) || ansi.StringWidth(got) >= columns {
				t.Errorf("%d columns: got %q", columns, got)
			}
		}
	}
}

// TestFinishedCountsDisappear checks that the line claims no finished work while the activity goes on.
func TestFinishedCountsDisappear(t *testing.T) {
	var out strings.Builder
	p := &Program{Stderr: &out}
	line := p.startProgressLine("comparing")
	line.w = &out
	line.columns = 80
	line.start = time.Time{}
	o := progressObserver{p}
	if o.Answered(12, 13); line.count != "12 of 13 done" {
		t.Errorf("got the count %q", line.count)
	}
	if o.Answered(13, 13); line.count != "" {
		t.Errorf("got the count %q at the end", line.count)
	}
	finished, _ := o.BeginBatch(2)
	if finished(1); !strings.Contains(out.String(), "comparing: 1 of 2 done, 1 s left") || line.detailed.IsZero() {
		t.Errorf("got %q", out.String())
	}
	if finished(2); strings.Contains(out.String(), "2 of 2") || !line.detailed.IsZero() {
		t.Errorf("got %q at the end of the batch", out.String())
	}
}
