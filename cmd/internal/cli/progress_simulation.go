package cli

import (
	"encoding/json"
	"fmt"
	"math"
	"time"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/words/quantity"
)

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
// mode is the value of --progress. For ProgressNone the callback is nil.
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
