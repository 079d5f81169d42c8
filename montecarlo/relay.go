package montecarlo

import (
	"cmp"
	"context"
	"errors"
	"runtime/metrics"
	"sync"
	"sync/atomic"

	"nines/model"
	"nines/montecarlo/internal/timeline"
)

// maxRunners is the most cores that work on one history. Each needs tables of its own, and spends about a tenth of
// the time of a period on passing through it.
//
// It is also the number of periods after which the runners know the states that a period has divided among their
// causes. So changing it changes the estimates of the causes.
const maxRunners = 4

// minNewRunnerLegs is the number of periods that must be left for a new runner to be worth its tables.
const minNewRunnerLegs = 6

// A relay simulates the periods of a history on one core, and on others that are or become idle. Its results are the
// same for any number of them.
type relay struct {
	ctx     context.Context
	runners []runner
	newLine func(context.Context) *timeline.Timeline
	legs    []*leg // by period

	idleCores func() int // includes that of the caller
}

// A runner is one worker of a relay.
type runner struct {
	line    *timeline.Timeline // nil until its first period
	next    int                // the period at whose start line is
	learned int                // the number of periods whose divided states line knows
}

// A leg is the simulation of one period.
type leg struct {
	timeline.Turn
	err  error
	done chan struct{} // closed when the other fields are set
}

// newRelay returns a relay that continues line, which has just ended a pilot of warmUp periods.
func newRelay(line *timeline.Timeline, warmUp, workers int) *relay {
	r := &relay{ctx: line.Ctx, runners: make([]runner, min(workers, maxRunners)), newLine: line.Twins(warmUp)}
	r.runners[0].line = line
	r.idleCores = func() int { return workers - otherGoroutines() }
	return r
}

// otherGoroutines returns about how many goroutines besides the caller have a core, or wait for one.
func otherGoroutines() int {
	samples := []metrics.Sample{{Name: "/sched/goroutines/running:goroutines"}, {Name: "/sched/goroutines/runnable:goroutines"}}
	metrics.Read(samples)
	busy := 0
	for _, s := range samples {
		if s.Value.Kind() == metrics.KindUint64 {
			busy += int(s.Value.Uint64())
		}
	}
	return max(0, busy-1)
}

// run simulates the periods before end, and passes their results to add in order. It stops at the first error of a
// period or of add, after which r is of no use.
func (r *relay) run(end int, add func(*timeline.Turn) error) error {
	first := len(r.legs)
	for len(r.legs) < end {
		r.legs = append(r.legs, &leg{done: make(chan struct{})})
	}
	var taken atomic.Int64 // the number of periods that have a runner
	taken.Store(int64(first))
	var running sync.WaitGroup
	defer running.Wait()
	defer taken.Store(int64(end))
	started := 0
	startRunners := func(cores int) {
		for ; cores > 0 && started < len(r.runners); cores-- {
			w := &r.runners[started]
			if w.line == nil && end-int(taken.Load()) < minNewRunnerLegs {
				return
			}
			started++
			running.Go(func() {
				for {
					number := int(taken.Add(1)) - 1
					if number >= end || r.runLeg(w, number) != nil {
						return
					}
				}
			})
		}
	}
	startRunners(max(1, r.idleCores()))
	for _, l := range r.legs[first:] {
		<-l.done
		if fault, isBug := errors.AsType[*model.Fault](l.err); isBug { // Callers fall back on other methods after errors.
			panic(fault)
		}
		if l.err != nil {
			return l.err
		}
		if err := add(&l.Turn); err != nil {
			return err
		}
		l.Sums = nil
		l.Charges = nil
		if started < len(r.runners) {
			startRunners(r.idleCores())
		}
	}
	return nil
}

// runLeg makes w simulate the period with the given number, and returns the error of that leg.
func (r *relay) runLeg(w *runner, number int) (err error) {
	l := r.legs[number]
	defer func() {
		l.err = err
		close(l.done)
	}()
	defer model.Catch(&err)
	if w.line == nil {
		w.line = r.newLine(r.ctx)
	}
	for ; w.next < number; w.next++ {
		w.line.PassPeriod(w.next)
	}
	for ; w.line.Causes != nil && w.learned <= number-maxRunners; w.learned++ {
		earlier := r.legs[w.learned]
		<-earlier.done
		w.line.Causes.Divider.Learn(earlier.Divided)
	}
	l.Turn = w.line.TakeTurn(number)
	w.next++
	return lineError(w.line)
}

// lineError returns the reason why line cannot go on, or nil.
func lineError(line *timeline.Timeline) error {
	err := cmp.Or(line.Err(), line.Ctx.Err())
	if err == nil && line.Stopped {
		return ErrHistory
	}
	return err
}
