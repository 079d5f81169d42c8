package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/charmbracelet/x/ansi"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/verdict"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// progressDelay is how long work runs before its progress is shown.
const progressDelay = time.Second

// A progress is a line on the terminal that is overwritten as work goes on. Without a terminal it shows nothing.
type progress struct {
	w       io.Writer // the terminal, or nil if there is none
	columns int       // the width of the terminal
	start   time.Time

	activity string                       // what the command is doing; "" for a line that stays empty
	early    *atomic.Pointer[earlyAnswer] // see program.early; may be nil

	mutex sync.Mutex // guards the fields below
	shown bool       // text has been written to the terminal
	ended bool       // end has been called
	count string     // such as "3 of 8 done, "

	detailed time.Time // when showDetail was last called
}

// Control sequences of the terminal.
const (
	toLineStart     = "\r"
	eraseRestOfLine = "\x1b[K"
)

// EndProgressLine erases the current progress line from the terminal, if there is one, and keeps it from reappearing.
func (p *Program) EndProgressLine() { p.progressLine.Load().end() }

// startProgressLine ends the current progress line and returns a new one, which shows an activity and its elapsed time.
// It shows nothing unless standard error is a terminal and TERM is not "dumb".
//
// If the current line has not ended yet, the new line takes over its start time. A command with many short steps
// therefore shows its progress too, and its elapsed time keeps counting.
func (p *Program) startProgressLine(activity string) *progress {
	columns, _ := terminalSize(p.Stderr)
	line := &progress{columns: columns, start: time.Now(), activity: activity, early: &p.early}
	if p.showsProgress() {
		line.w = p.Stderr
	}
	if current := p.progressLine.Load(); current.isOpen() {
		line.start = current.start
	}
	previous := p.progressLine.Swap(line)
	previous.end()
	if line.w != nil && activity != "" {
		go line.keepShowing()
	}
	return line
}

func (p *Program) showsProgress() bool {
	_, terminal := terminalSize(p.Stderr)
	return terminal && os.Getenv("TERM") != "dumb"
}

// An earlyAnswer holds what is known about one model while a command still works on the rest of its output.
type earlyAnswer struct {
	headline atomic.Pointer[string] // an estimate, such as "shop ≈ 99.90 %"
	verdicts atomic.Pointer[string] // such as "✗ 1 of 3 missed"
}

// ShowEarlyAnswer puts an estimate of the headline of a, and then its verdicts, in the progress line, until stop is
// called. A quick command ends before the work on the estimate begins. The options of a must be final.
func (p *Program) ShowEarlyAnswer(a *analyze.Analyzer) (stop func()) {
	if !p.showsProgress() {
		return func() {}
	}
	ctx, cancel := context.WithCancel(p.Ctx)
	early := new(earlyAnswer)
	p.early.Store(early)
	timer := time.AfterFunc(progressDelay/4, func() {
		text := a.Preview(ctx)
		early.headline.Store(&text)
	})
	return func() {
		timer.Stop()
		cancel()
		p.early.Store(nil)
	}
}

// before returns the known parts of the answer, followed by text.
func (early *earlyAnswer) before(text string) string {
	var parts []string
	for _, part := range []*string{early.headline.Load(), early.verdicts.Load()} {
		if part != nil && *part != "" {
			parts = append(parts, *part)
		}
	}
	return strings.Join(append(parts, text), " · ")
}

// openProgressLine returns the current progress line. If that has ended, it starts one for the given activity, and
// reports that.
func (p *Program) openProgressLine(activity string) (line *progress, started bool) {
	if current := p.progressLine.Load(); current.isOpen() {
		return current, false
	}
	return p.startProgressLine(activity), true
}

// isOpen reports whether line is not nil and has not ended.
func (line *progress) isOpen() bool {
	if line == nil {
		return false
	}
	line.mutex.Lock()
	defer line.mutex.Unlock()
	return !line.ended
}

// showStoppable is like show, and adds the early answer. It also adds how to stop the work if the terminal has room.
func (line *progress) showStoppable(text string) {
	if line.early != nil {
		if early := line.early.Load(); early != nil {
			text = early.before(text)
		}
	}
	if withHint := text + " (Ctrl-C to stop)"; ansi.StringWidth(withHint) < line.columns {
		text = withHint
	}
	line.show(text)
}

// show replaces the text of the line, cut to the width of the terminal. It does nothing until the work has run for
// progressDelay, after end has been called, or without a terminal.
func (line *progress) show(text string) {
	line.mutex.Lock()
	defer line.mutex.Unlock()
	if line.w == nil || line.ended || time.Since(line.start) < progressDelay {
		return
	}
	fmt.Fprint(line.w, toLineStart+ansi.Truncate(text, line.columns-1, "…")+eraseRestOfLine)
	line.shown = true
}

// end erases the line, and makes later calls of show do nothing. It may be called on nil.
func (line *progress) end() {
	if line == nil {
		return
	}
	line.mutex.Lock()
	defer line.mutex.Unlock()
	if line.shown && !line.ended {
		fmt.Fprint(line.w, toLineStart+eraseRestOfLine)
	}
	line.ended = true
}

// ShowProgress shows an activity and its elapsed time, until other work begins or a result is written.
func (p *Program) ShowProgress(activity string) { p.startProgressLine(activity) }

// keepShowing rewrites line several times per second with its activity, its count and the elapsed time, until the line
// ends. It leaves a detail in place for as long as that is recent.
func (line *progress) keepShowing() {
	for range time.Tick(progressDelay / 4) {
		if !line.isOpen() {
			return
		}
		line.mutex.Lock()
		count := line.count
		hasDetail := time.Since(line.detailed) < 3*progressDelay/2
		line.mutex.Unlock()
		if !hasDetail {
			elapsed := quantity.Duration(time.Since(line.start).Round(progressDelay).Seconds())
			line.showStoppable(fmt.Sprintf("%s: %s%s elapsed", line.activity, count, elapsed))
		}
	}
}

// showDetail shows the state of one step of the activity. Unless it is renewed, the line returns to the activity.
func (line *progress) showDetail(text string) {
	line.mutex.Lock()
	if time.Since(line.start) >= progressDelay {
		line.detailed = time.Now()
	}
	line.mutex.Unlock()
	line.showStoppable(text)
}

// ShowCount sets the count, such as "3 of 8 done", that the progress line shows with the current activity. It replaces
// the previous count, and does nothing if there is no progress line.
func (p *Program) ShowCount(text string) {
	if line := p.progressLine.Load(); line != nil {
		line.mutex.Lock()
		defer line.mutex.Unlock()
		line.count = text + ", "
	}
}

// A progressObserver shows the progress of an analysis on the progress line. It implements analyze.Observer.
type progressObserver struct{ p *Program }

// Begin shows a new activity.
func (o progressObserver) Begin(activity string) { o.p.ShowProgress(activity) }

// Answered shows how many results are done, unless there is only one in all.
func (o progressObserver) Answered(done, all int) {
	if all > 1 {
		o.p.ShowCount(fmt.Sprintf("%d of %d done", done, all))
	}
}

// Decided adds the verdicts to the early answer, if the progress line shows one.
func (o progressObserver) Decided(verdicts []model.Verdict) {
	early := o.p.early.Load()
	if early == nil || len(verdicts) == 0 {
		return
	}
	var tally verdict.Tally
	for _, v := range verdicts {
		var row verdict.Row
		row.Status = v.Status
		tally.Add(row)
	}
	text := layout.StatusSymbol(tally.Status()) + " " + tally.String()
	early.verdicts.Store(&text)
}

// Tried shows how many combinations of changes the search for a plan has tried, and how much work may be left.
// used is the share of the work limit that has been spent.
func (o progressObserver) Tried(combinations int, used float64) {
	o.p.ShowCount(fmt.Sprintf("%d tried, up to %.0f %% left", combinations, 100*max(0, 1-used)))
}

// RatedFixes shows how many of the fixes for a service or system have been evaluated, as in "3 of 8 fixes for shop".
func (o progressObserver) RatedFixes(target string, done, all int) {
	o.p.ShowCount(fmt.Sprintf("%d of %d fixes for %s", done, all, target))
}

// BeginSimulation returns the callback that shows the progress of a simulation on the terminal. The simulation stops
// at the precision until or after the time limit.
func (o progressObserver) BeginSimulation(until float64, limit time.Duration) func(analyze.SimulationProgress) {
	show := o.p.SimulationProgress(ProgressAuto, StoppingRule{Until: until, Time: limit})
	return func(now analyze.SimulationProgress) {
		// A command runs many short simulations. Their runs and their time left say nothing about the whole.
		if now.Elapsed >= 3*progressDelay {
			show(now)
		}
	}
}

// BeginBatch shows the progress of a batch with the given number of evaluations. Calling finished shows how many are
// done and estimates the time left. After end, the line returns to the earlier activity, or is erased if there was none.
func (o progressObserver) BeginBatch(all int) (finished func(done int), end func()) {
	line, started := o.p.openProgressLine("evaluating")
	batchStart := time.Now()
	finished = func(done int) {
		secondsEach := time.Since(batchStart).Seconds() / float64(done)
		secondsLeft := secondsEach * float64(all-done)
		left := quantity.Duration(math.Floor(secondsLeft + 1)) // rounded up, and never 0
		line.showDetail(fmt.Sprintf("%d of %d evaluations done, %s left", done, all, left))
	}
	if started {
		return finished, line.end
	}
	return finished, func() {}
}

// SecondsToDuration converts s seconds to a time.Duration. It caps the result at about 146 years, to avoid overflow.
func SecondsToDuration(s float64) time.Duration {
	return time.Duration(min(s*float64(time.Second), math.MaxInt64/2))
}

// A StoppingRule says when a simulation stops.
type StoppingRule struct {
	Until float64       // the relative half-width of the confidence intervals to reach; 0 for none
	Time  time.Duration // the time limit; 0 for none
}

// describe returns the progress line of a simulation: runs, speed, precision and time left. It starts with
// "simulating" until there are several runs to count, which one long history never has.
func (r StoppingRule) describe(now analyze.SimulationProgress) string {
	line := "simulating"
	if now.Runs > 1 {
		line = fmt.Sprintf("%d runs", now.Runs)
	}
	if now.Speed > 0 {
		line += fmt.Sprintf(", %.0f k events/s", now.Speed/1000)
	}
	if quantity.Finite(now.Precision) {
		line += fmt.Sprintf(", precision ± %s %%", quantity.Number(100*now.Precision))
		if r.Until > 0 {
			line += fmt.Sprintf(" (goal %s %%)", quantity.Number(100*r.Until))
		}
	}
	if left := r.secondsLeft(now); quantity.Finite(left) {
		line += fmt.Sprintf(", %s left", quantity.Duration(math.Ceil(left)))
	}
	return line
}

// secondsLeft estimates the seconds until the simulation stops, which is never negative. It considers the time limit,
// the remaining runs and the simulator's own estimate, and takes the earliest. It returns +Inf if none is known.
func (r StoppingRule) secondsLeft(now analyze.SimulationProgress) float64 {
	left := math.Inf(1)
	if r.Time > 0 {
		left = (r.Time - now.Elapsed).Seconds()
	}
	// The runs that came from a checkpoint took none of the elapsed time, so they do not count toward the speed.
	done, fromCheckpoint := now.Done, now.Before // as shares of all runs
	if done > fromCheckpoint {
		doneHere, remaining := done-fromCheckpoint, 1-done
		extrapolated := time.Duration(float64(now.Elapsed) * remaining / doneHere)
		left = min(left, extrapolated.Seconds())
	}
	if now.Left > 0 { // The simulator has its own estimate, from the precision and the limit on events.
		left = min(left, now.Left.Seconds())
	}
	return max(left, 0)
}

// json returns the progress of a simulation as one line of JSON: the runs, the events, the events per second, the
// elapsed seconds, the precision, and the seconds left until the simulation stops. It omits the last two unless they
// are finite.
func (r StoppingRule) json(now analyze.SimulationProgress) []byte {
	ifFinite := func(x float64) *float64 {
		if quantity.Finite(x) {
			return &x
		}
		return nil
	}
	text, err := json.Marshal(struct {
		Runs      int      `json:"runs"`
		Events    int64    `json:"events"`
		Speed     float64  `json:"events_per_second"`
		Elapsed   float64  `json:"elapsed"`
		Precision *float64 `json:"precision,omitempty"`
		Left      *float64 `json:"left,omitempty"`
	}{
		Runs:      now.Runs,
		Events:    now.Events,
		Speed:     math.Round(now.Speed),
		Elapsed:   now.Elapsed.Seconds(),
		Precision: ifFinite(now.Precision),
		Left:      ifFinite(r.secondsLeft(now)),
	})
	if err != nil {
		panic(err) // Finite numbers can always be encoded.
	}
	return append(text, '\n')
}

// The values of --progress.
const (
	ProgressAuto = "auto" // a line on the terminal, if there is one
	ProgressJSON = "json" // a line of JSON on standard error, at most once per progressDelay
	ProgressNone = "none"
)

// SimulationProgress returns the callback that shows the progress of a simulation.
// mode is the value of --progress. For progressNone the callback is nil.
func (p *Program) SimulationProgress(mode string, r StoppingRule) func(analyze.SimulationProgress) {
	switch mode {
	case ProgressNone:
		p.startProgressLine("") // replaces the current line with one that stays empty
		return nil
	case ProgressJSON:
		p.startProgressLine("") // likewise
		return p.jsonProgress(r)
	}
	return p.terminalProgress(r)
}

// jsonProgress returns a callback that writes the progress of a simulation to standard error as a line of JSON. It
// writes at most once per progressDelay.
func (p *Program) jsonProgress(r StoppingRule) func(analyze.SimulationProgress) {
	var lastWrite time.Time
	return func(now analyze.SimulationProgress) {
		if time.Since(lastWrite) >= progressDelay {
			lastWrite = time.Now()
			p.Stderr.Write(r.json(now)) // A failure to show progress is not worth an error.
		}
	}
}

// terminalProgress returns a callback that shows the progress of a simulation in place of the current activity.
func (p *Program) terminalProgress(r StoppingRule) func(analyze.SimulationProgress) {
	line, _ := p.openProgressLine("simulating")
	return func(now analyze.SimulationProgress) { line.showDetail(r.describe(now)) }
}
