package cli

import (
	"fmt"
	"math"
	"time"

	"github.com/charmbracelet/x/ansi"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/verdict"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// A progressObserver shows the progress of an analysis on the progress line. It implements analyze.Observer.
type progressObserver struct{ p *Program }

// Begin shows a new activity.
func (o progressObserver) Begin(activity string) { o.p.ShowProgress(activity) }

// Answered shows how many results are done, unless there is only one in all.
func (o progressObserver) Answered(done, all int) {
	if all > 1 {
		o.showCount(done, all, "done")
	}
}

// showCount shows a count until it is complete. The activity may go on for much longer than what was counted.
func (o progressObserver) showCount(done, all int, what string) {
	text := ""
	if done < all {
		text = fmt.Sprintf("%d of %d %s", done, all, what)
	}
	o.p.ShowCount(text)
}

// Decided adds the verdicts to the early answer, if the progress line shows one.
func (o progressObserver) Decided(sys *model.System, verdicts []model.Verdict) {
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
	value := "" // The estimate of the headline must not pass for the reason of a verdict that has no value.
	for i := range verdicts {
		if v := &verdicts[i]; v.Status == tally.Status() && v.Value != nil {
			value = valueOf(sys, v)
			break
		}
	}
	early.value.Store(&value)
	early.verdicts.Store(&text)
}

// valueOf returns the value that a verdict rests on, as in "shop 99.90 %" or "shop mttf 12 d".
func valueOf(sys *model.System, v *model.Verdict) string {
	w := verdict.NewWriter(v, sys)
	measured, _ := w.Measured()
	m, q := v.Value.Measure, v.Requirement
	explainsItself := m == model.Availability || m == model.Nines || m == model.Met || q.Within > 0 || q.IsAboutLoss()
	if !explainsItself {
		name := string(m) // the name in a sentence may have another period than the requirement
		if v.Value.At > 0 {
			name += "(" + quantity.Literal(v.Value.At) + ")"
		}
		measured = name + " " + measured
	}
	return shortName(w.Service.Name) + " " + measured
}

// shortName cuts a long name so that it leaves room for the verdicts. It keeps the end, such as ".read" or "over 5m".
func shortName(name string) string {
	const widest = 20
	if excess := ansi.StringWidth(name) - widest; excess > 0 {
		return ansi.TruncateLeft(name, excess+1, "…")
	}
	return name
}

// Tried shows how many combinations of changes the search for a plan has tried, and how much work may be left.
// used is the share of the work limit that has been spent.
func (o progressObserver) Tried(combinations int, used float64) {
	o.p.ShowCount(fmt.Sprintf("%d tried, up to %.0f %% left", combinations, 100*max(0, 1-used)))
}

// RatedFixes shows how many of the fixes for a service or system have been evaluated, as in "3 of 8 fixes for shop".
func (o progressObserver) RatedFixes(target string, done, all int) {
	o.showCount(done, all, "fixes for "+shortName(target))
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
// done and estimates the time left for the rest of them. After end, the line returns to the earlier activity, or is erased if there was none.
func (o progressObserver) BeginBatch(all int) (finished func(done int), end func()) {
	line, started := o.p.openProgressLine("evaluating")
	batchStart := time.Now()
	finished = func(done int) {
		if done == all {
			line.endDetail()
			return
		}
		secondsEach := time.Since(batchStart).Seconds() / float64(done)
		secondsLeft := secondsEach * float64(all-done)
		left := quantity.Duration(math.Floor(secondsLeft + 1)) // rounded up, and never 0
		line.showDetail(fmt.Sprintf("%s: %d of %d done, %s left", line.activity, done, all, left))
	}
	if started {
		return finished, line.end
	}
	return finished, func() {}
}
