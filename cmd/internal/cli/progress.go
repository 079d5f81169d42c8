package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/charmbracelet/x/ansi"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
)

// progressDelay is how long work runs before its progress is shown.
const progressDelay = time.Second

// A progress is a line on the terminal that is overwritten as work goes on. Without a terminal it shows nothing.
type progress struct {
	w       io.Writer // the terminal, or nil if there is none
	columns int       // the width of the terminal
	start   time.Time

	activity string                       // what the command is doing; "" for a line that stays empty
	early    *atomic.Pointer[earlyAnswer] // see Program.early; may be nil

	mutex sync.Mutex // guards the fields below
	shown bool       // text has been written to the terminal
	ended bool       // end has been called
	count string     // such as "3 of 8 done"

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
	value    atomic.Pointer[string] // of the first requirement with the worst verdict; it replaces the estimate
	verdicts atomic.Pointer[string] // such as "✗ 1 of 3 missed"
}

// ShowEarlyAnswer puts an estimate of the headline of a, and then its verdicts, in the progress line, until stop is
// called. A quick command ends before the work on the estimate begins. The options of a must be final.
func (p *Program) ShowEarlyAnswer(a *analyze.Analyzer) (stop func()) {
	return p.ShowFirstResult("", a.Preview)
}

// ShowFirstResult is ShowEarlyAnswer for a command with several models. label says which of them preview estimates.
func (p *Program) ShowFirstResult(label string, preview func(context.Context) string) (stop func()) {
	if !p.showsProgress() {
		return func() {}
	}
	ctx, cancel := context.WithCancel(p.Ctx)
	early := new(earlyAnswer)
	p.early.Store(early)
	timer := time.AfterFunc(progressDelay/4, func() {
		if text := preview(ctx); text != "" {
			early.headline.Store(new(label + text))
		}
	})
	return func() {
		timer.Stop()
		cancel()
		p.early.Store(nil)
	}
}

// before returns the known parts of the answer, followed by text. It leaves the value out if the answer is wider than
// room, because a part of a value would mislead.
func (early *earlyAnswer) before(text string, room int) string {
	value := cmp.Or(early.value.Load(), early.headline.Load())
	var parts []string
	for _, part := range []*string{value, early.verdicts.Load()} {
		if part != nil && *part != "" {
			parts = append(parts, *part)
		}
	}
	if value != nil && *value != "" && ansi.StringWidth(strings.Join(parts, " · ")) > room {
		parts = parts[1:]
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
// If the line is too long, it shortens the activity and then the early answer, so that the state of the work stays whole.
func (line *progress) showStoppable(activity, state string) {
	ellipsis := "…"
	if activity == "" {
		ellipsis += " " // Only the state of an activity starts with a separator.
	}
	room := max(0, line.columns-1-ansi.StringWidth(state))
	text := activity
	if line.early != nil {
		if early := line.early.Load(); early != nil {
			text = early.before(text, room-ansi.StringWidth(ellipsis))
		}
	}
	text = ansi.Truncate(text, room, ellipsis) + state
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
			line.showStoppable(line.activity, ": "+strings.Join(lists.WithoutEmpty(count, elapsed+" elapsed"), ", "))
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
	line.showStoppable("", text)
}

// endDetail returns the line to its activity.
func (line *progress) endDetail() {
	line.mutex.Lock()
	defer line.mutex.Unlock()
	line.detailed = time.Time{}
}

// ShowCount sets the count, such as "3 of 8 done", that the progress line shows with the current activity. It replaces
// the previous count, and "" removes that. It does nothing if there is no progress line.
func (p *Program) ShowCount(text string) {
	if line := p.progressLine.Load(); line != nil {
		line.mutex.Lock()
		defer line.mutex.Unlock()
		line.count = text
	}
}
