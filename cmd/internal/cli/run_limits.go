package cli

import (
	"cmp"
	"context"
	"os"
	"os/signal"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"syscall"
	"time"

	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// gracePeriod is how long a command may go on after a timeout or a signal, to print what it knows.
const gracePeriod = time.Second

// signalDebounce is the time within which two signals count as one. The command timeout(1) signals both the program and
// its process group, so the program gets the signal twice.
const signalDebounce = 100 * time.Millisecond

// defaultSoftMemory is the soft memory limit without --max-memory. Above it the garbage collector works harder.
const defaultSoftMemory = 900 << 20

// gcPercent replaces the default of GOGC. The large allocations hold no pointers, so a collection is cheap.
const gcPercent = 30

// ballastSize is the size of an allocation that is never touched and so takes no physical memory. With it, the heap may
// grow by about 50 MB more between two collections. Small models then never collect garbage, which saves a fifth of the
// time.
const ballastSize = 160 << 20

// ballast is setUpCollector, which only the first call runs.
var ballast = sync.OnceValue(setUpCollector)

// setUpCollector sets gcPercent, and returns the allocation of ballastSize bytes. If the user has set GOGC or
// GOMEMLIMIT, it changes nothing and returns nil.
func setUpCollector() []byte {
	if os.Getenv("GOGC") != "" || os.Getenv("GOMEMLIMIT") != "" {
		return nil
	}
	debug.SetGCPercent(gcPercent)
	return make([]byte, ballastSize)
}

// startLimits creates the context of the command, which ends on --timeout or a signal, and enforces --max-memory. A
// second signal ends the program at once. A command that is still running gracePeriod after its context has ended is
// abandoned, which means that runGuarded stops waiting for it.
func (p *Program) startLimits() {
	// lifetime ends only when the command is over. ctx also ends on a signal or a timeout.
	lifetime, end := context.WithCancel(p.Ctx)
	ctx, stop := signal.NotifyContext(lifetime, os.Interrupt, syscall.SIGTERM)
	// Soon after the first signal, stop catching signals, so that the next one kills the process.
	afterEnd(ctx, signalDebounce, stop)
	if p.Timeout.Seconds > 0 {
		timed, cancel := context.WithTimeout(ctx, quantity.SecondsToDuration(p.Timeout.Seconds))
		context.AfterFunc(lifetime, cancel)
		ctx = timed
	}
	abandon := func() { p.abandon(p.AsExitError(ctx.Err())) }
	afterEnd(ctx, gracePeriod, abandon)
	setSoftMemoryLimit(p.maxMemory.Bytes)
	if p.maxMemory.Bytes > 0 {
		go p.enforceMaxMemory(lifetime)
	}
	p.Ctx = ctx
	p.releaseContext = end
}

// afterEnd returns at once. In the background, it waits for ctx to end, waits for delay, and then calls f.
func afterEnd(ctx context.Context, delay time.Duration, f func()) {
	context.AfterFunc(ctx, func() { time.AfterFunc(delay, f) })
}

// setSoftMemoryLimit makes the garbage collector aim for 90 % of maxBytes, or for defaultSoftMemory if maxBytes is 0. A
// lower limit from GOMEMLIMIT stays in effect.
func setSoftMemoryLimit(maxBytes int64) {
	// The garbage collector counts the ballast, which takes no physical memory, so raise the limit by its size.
	limit := cmp.Or(maxBytes/10*9, defaultSoftMemory) + int64(len(ballast()))
	current := debug.SetMemoryLimit(-1) // a negative argument only reads the limit
	debug.SetMemoryLimit(min(current, limit))
}

// enforceMaxMemory abandons the command when the process uses more than --max-memory. It returns when ctx ends.
func (p *Program) enforceMaxMemory(ctx context.Context) {
	const interval = 20 * time.Millisecond
	samples := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	for ctx.Err() == nil {
		metrics.Read(samples)
		mapped, released := samples[0].Value.Uint64(), samples[1].Value.Uint64()
		used := mapped - released // Released memory has been returned to the operating system.
		// The ballast counts as used, but takes no physical memory.
		if used > uint64(p.maxMemory.Bytes)+uint64(len(ballast())) {
			p.abandon(exit.Undecided(p.raiseHint("--max-memory"),
				"Stopped because the calculation needs more than %s of memory.", p.maxMemory.Text))
		}
		time.Sleep(interval)
	}
}

// runGuarded runs a command, turns a panic into an error, and returns early if the command is abandoned. A file that is
// being written is finished first, except after a signal.
func (p *Program) runGuarded(work func() error) error {
	done := make(chan error, 1)
	go func() {
		var err error
		defer func() { done <- err }()
		defer model.Catch(&err)
		err = work()
	}()
	select {
	case err := <-done:
		return err
	case <-p.abandoned.Done():
		if !p.interrupted() {
			p.Writing.Lock() // waits for the current write; never unlocked, so that no further write can start
		}
		// If the command has finished in the meantime, prefer its own result.
		select {
		case err := <-done:
			return err
		default:
			return context.Cause(p.abandoned)
		}
	}
}
