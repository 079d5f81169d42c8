package events

import (
	"fmt"
	"math"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/safe"
	"nines/model"
)

type (
	// A Story is the output of simulate --story: the events of one simulated run, in order of time.
	Story struct {
		report.Header
		File       string      `json:"file"`                      // the path of the model file
		Model      string      `json:"model"`                     // title of the model
		Seed       uint64      `json:"seed"`                      // the random seed
		Run        int         `json:"run" schema:"number"`       // the number of the run that is shown, counting from 1
		Runs       int         `json:"runs" schema:"number"`      // the number of runs that were simulated; the one shown is the worst of them, unless it is typical
		Typical    bool        `json:"typical,omitempty"`         // true if the run is near the median downtime
		Steady     bool        `json:"steady_state,omitempty"`    // true if the run starts in the steady state; otherwise every component starts as new
		Assumed    bool        `json:"assumed_repairs,omitempty"` // true if each missing repair time is taken to be an hour
		Length     float64     `json:"length" schema:"positive"`  // the simulated time that the run covers, in seconds
		Results    []storySum  `json:"results"`                   // the totals of the run for each service or system
		Happenings []happening `json:"happenings"`                // the events of the run, in order of time

		timeline []happening // the happenings, and the lines that only pass an outage on to another cause
	}
	// A storySum holds the totals of the run for one target, which is a service or system.
	storySum struct {
		Name     string  `json:"name"`                     // the name of the service or system
		Kind     string  `json:"kind" schema:"kind"`       // the keyword that declares it, but standby for a component and quorum for a bft group
		Outages  int     `json:"outages" schema:"count"`   // the number of outages during the run
		Downtime float64 `json:"downtime" schema:"amount"` // the total downtime during the run, in seconds

		target model.Target
	}
	// A happening is one event of the run, such as a failure or a repair.
	happening struct {
		Time     float64  `json:"time" schema:"amount"` // the time since the start of the run, in seconds
		Name     string   `json:"name"`                 // the name of the component, group or service that the event happened to
		Cause    string   `json:"cause" schema:"cause"` // the kind of cause
		What     string   `json:"what"`                 // the event, in words
		Incident bool     `json:"incident"`             // true if the event is part of a failure or maintenance during which some requests to a service or system fail
		Effects  []effect `json:"effects,omitempty"`    // the services and systems that the event affects
	}
	// An effect is the change that a happening causes in one target.
	effect struct {
		Name    string  `json:"name"`                                  // the name of the affected service or system
		Outage  string  `json:"outage,omitempty" schema:"begins ends"` // present if an outage begins or ends with the event
		Lasted  float64 `json:"lasted,omitempty" schema:"positive"`    // the length of the outage that ends, in seconds; absent if no outage ends
		Failing float64 `json:"failing" schema:"probability"`          // the share of requests to the service or system that fail after this event
	}
)

// NewStory returns the output for one simulated run of a model.
func NewStory(file, title string, seed uint64, run *model.Story) *Story {
	s := &Story{
		Header:     report.NewHeader("story"),
		File:       file,
		Model:      title,
		Seed:       seed,
		Run:        run.Run + 1, // counted from 1
		Runs:       run.Runs,
		Length:     run.Length,
		Results:    []storySum{},
		Happenings: []happening{},
	}
	for _, sum := range run.Sums {
		s.Results = append(s.Results, storySum{
			Name:     sum.Target.Name,
			Kind:     sum.Target.Kind,
			Outages:  sum.Outages,
			Downtime: sum.Downtime,
			target:   sum.Target,
		})
	}
	failing := map[string]float64{} // by target
	for _, h := range run.Happenings {
		event := happening{Time: h.Time, Name: h.Name, Cause: h.Kind, What: h.What, Incident: h.Incident}
		isEvent := h.Effects == nil
		for _, e := range h.Effects {
			event.Effects = append(event.Effects, newEffect(e))
			isEvent = isEvent || e.Begins || e.Ended > 0 || e.Failing != failing[e.Target]
			failing[e.Target] = e.Failing
		}
		s.timeline = append(s.timeline, event)
		if isEvent {
			s.Happenings = append(s.Happenings, event)
		}
	}
	return s
}

// isOutageStart reports whether the effect begins an outage.
func (e effect) isOutageStart() bool { return e.Outage == "begins" }

// isOutageEnd reports whether the effect ends an outage.
func (e effect) isOutageEnd() bool { return e.Lasted > 0 }

// newEffect converts the effect of an event on one target to its JSON form.
func newEffect(e model.Effect) effect {
	out := effect{Name: e.Target, Lasted: e.Ended, Failing: e.Failing}
	if e.Begins {
		out.Outage = "begins"
	} else if e.Ended > 0 { // Ended is the length of the outage that ends, in seconds
		out.Outage = "ends"
	}
	return out
}

// headerPhrases returns the phrases of the header: the file, the length of the run, which run it is, and the seed.
func (r *Story) headerPhrases() []string {
	start := " from a fresh start"
	if r.Steady {
		start = " of the steady state"
	}
	words := []string{report.FileName(r.File), quantity.Period(r.Length) + start}
	if r.Runs > 1 {
		rank := "the worst"
		if r.Typical {
			rank = "near the median"
		}
		words = append(words, fmt.Sprintf("run %d, %s of %d", r.Run, rank, r.Runs))
	}
	if r.Assumed {
		words = append(words, "1 h assumed for each missing repair time")
	}
	return append(words, fmt.Sprintf("seed %d", r.Seed))
}

// logTime formats the time since the start of a run like a log entry, as in "12 d 03:04:05".
func logTime(seconds float64) string {
	const day = 86400
	const clockError = 1e-3 // which must not turn 20:00:00 into 19:59:59
	seconds += clockError
	days := math.Floor(seconds / day)
	inDay := int(math.Mod(seconds, day)) // seconds since the start of the day
	hours := inDay / 3600
	minutes := inDay / 60 % 60
	return fmt.Sprintf("%.0f d %02d:%02d:%02d", days, hours, minutes, inDay%60)
}

// happeningText returns a sentence that says what happened to which component, without the effects.
func happeningText(h *happening) string {
	if h.Cause == model.DeploysCause {
		return "a bad deploy of " + safe.Text(h.Name) + " " + h.What
	}
	return safe.Text(summary.NamesIn().Cause(judge.Cause{Cost: model.Cost{Name: h.Name, Cause: h.Cause}})) + " " + h.What
}

// outageBegins is the text for an effect that starts an outage.
const outageBegins = "outage begins"

// effectsText describes all effects of an event on one line. It groups the targets that have the same effect.
func effectsText(h *happening) string {
	var texts []string
	for _, same := range lists.Group(h.Effects, effect.text) {
		texts = append(texts, effectText(same))
	}
	return strings.Join(texts, "; ")
}

// effectText describes the same effect on several targets, as in "shop, admin: outage begins".
func effectText(same []effect) string {
	var names []string
	for _, e := range same {
		names = append(names, safe.Text(e.Name))
	}
	return strings.Join(names, ", ") + ": " + same[0].text()
}

// text describes the effect without naming its target, as in "outage ends after 5 m".
func (e effect) text() string {
	allFail := e.Failing >= 1-model.UpTolerance // the tolerance allows for rounding errors
	noneFail := e.Failing <= model.UpTolerance
	fail := quantity.ShortShare(model.ProbOf(e.Failing)) + " of requests fail"
	if allFail {
		fail = "all requests fail"
	}
	switch {
	case e.isOutageStart() && allFail:
		return outageBegins
	case e.isOutageStart():
		return outageBegins + ", " + fail
	case e.isOutageEnd() && noneFail:
		return "outage ends after " + quantity.Duration(e.Lasted)
	case e.isOutageEnd():
		return fmt.Sprintf("outage ends after %s, %s", quantity.Duration(e.Lasted), fail)
	case noneFail:
		return "all requests succeed again"
	}
	return fail
}

// totals returns a line for each target with its outages, downtime and availability during the run.
func (r *Story) totals() (lines []string) {
	for _, s := range r.Results {
		text := "never down"
		if s.Outages > 0 || s.Downtime > 0 {
			outages := quantity.Plural(s.Outages, "1 outage", "%d outages")
			shareDown := model.ProbOf(s.Downtime / s.target.Hours.Until(r.Length))
			availability := quantity.Share(shareDown.Not())
			text = fmt.Sprintf("%s, %s of downtime, %s available", outages, quantity.Duration(s.Downtime), availability)
		}
		var counted []string
		if s.target.Over > 0 {
			counted = append(counted, "outages over "+quantity.Period(s.target.Over))
		}
		if s.target.Hours != nil {
			counted = append(counted, "service hours")
		}
		if counted != nil {
			text += ", counting only " + strings.Join(counted, " in ")
		}
		lines = append(lines, report.NameWithTitle(s.target)+": "+text)
	}
	return lines
}

// Text returns the story in the text format: a log of the events that began and ended outages, and then the totals.
// Events that made no requests fail are only counted.
func (r *Story) Text(style layout.Style) string {
	var b strings.Builder
	style.WriteHeading(&b, r.Model, r.headerPhrases(), "" /* no caveat */)
	b.WriteString("\n")
	others := 0 // events that made no requests fail
	for i := range r.timeline {
		if h := &r.timeline[i]; h.Incident {
			h.writeText(&b, style)
		} else {
			others++
		}
	}
	if others < len(r.timeline) { // at least one event was printed
		b.WriteString("\n")
	}
	for _, text := range r.totals() {
		style.WriteParagraph(&b, " ", text, style.Plain)
	}
	if others > 0 {
		count := quantity.Plural(others, "1 other event", "%d other events")
		fmt.Fprintf(&b, " %s\n", style.Dim.Render(count+" caused no outage. --trace FILE lists every event."))
	}
	return b.String()
}

// writeText writes the event to b as a log entry: its time, what happened, and its effects on the lines below.
func (h *happening) writeText(b *strings.Builder, style layout.Style) {
	const (
		timeWidth    = 14
		textIndent   = timeWidth + 2  // two spaces follow the time
		effectIndent = textIndent + 2 // a branch symbol and a space precede an effect
	)
	timestamp := logTime(h.Time)
	for _, line := range layout.Wrap(happeningText(h), style.Width-textIndent) {
		fmt.Fprintf(b, "%s  %s\n", style.Dim.Render(layout.PadLeft(timestamp, timeWidth)), line)
		timestamp = "" // only the first line shows it
	}
	for _, same := range lists.Group(h.Effects, effect.text) {
		color := style.Note
		if same[0].isOutageStart() {
			color = style.Failure
		}
		branch := "└"
		for _, line := range layout.Wrap(effectText(same), style.Width-effectIndent) {
			fmt.Fprintf(b, "%s  %s %s\n", layout.PadLeft("", timeWidth), branch, color.Render(line))
			branch = " "
		}
	}
}

// Document returns the story as a table of events followed by the totals, for Markdown.
// It leaves out the events that made no requests fail.
func (r *Story) Document(int) *layout.Document {
	t := layout.Block{Head: []string{"TIME", "EVENT", "EFFECT"}}
	for i := range r.timeline {
		if h := &r.timeline[i]; h.Incident {
			t.Rows = append(t.Rows, []string{logTime(h.Time), happeningText(h), effectsText(h)})
		}
	}
	blocks := []layout.Block{t, layout.Paragraphs(r.totals()...)}
	return &layout.Document{Title: r.Model, File: r.File, Header: r.headerPhrases(), Blocks: blocks}
}

// CSV returns the story as CSV, with a row for every event, including those that caused no outage.
func (r *Story) CSV() string {
	rows := [][]string{{"time", "name", "cause", "what", "incident", "down", "up", "failing"}}
	for i := range r.Happenings {
		h := &r.Happenings[i]
		incident := ""
		if h.Incident {
			incident = "yes"
		}
		var down, up, failing []string
		for _, e := range h.Effects {
			if e.isOutageStart() {
				down = append(down, e.Name)
			} else if e.isOutageEnd() {
				up = append(up, e.Name)
			}
			failing = append(failing, e.Name+"="+report.CSVNumber(e.Failing))
		}
		rows = append(rows, []string{
			report.CSVNumber(h.Time), h.Name, h.Cause, h.What, incident,
			strings.Join(down, " "), strings.Join(up, " "), strings.Join(failing, " "),
		})
	}
	return report.ToCSV(rows)
}
