package report

import (
	"fmt"
	"math"
	"strings"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/cmd/internal/summary"
	"nines/model"
)

type (
	// A Story is the output of simulate --story: what happens in one run from as-new, in order of time.
	Story struct {
		Header
		File       string      `json:"file"`
		Model      string      `json:"model"` // title of the model
		Seed       uint64      `json:"seed"`
		Run        int         `json:"run" schema:"number"`      // its number
		Runs       int         `json:"runs" schema:"number"`     // of which it is the worst
		Length     float64     `json:"length" schema:"positive"` // seconds
		Results    []storySum  `json:"results"`
		Happenings []happening `json:"happenings"`
	}
	storySum struct {
		Name     string  `json:"name"`
		Kind     string  `json:"kind" schema:"kind"`
		Outages  int     `json:"outages" schema:"count"`
		Downtime float64 `json:"downtime" schema:"amount"` // seconds

		label string // the name with the title
	}
	happening struct {
		Time     float64  `json:"time" schema:"amount"` // seconds from as-new
		Name     string   `json:"name"`
		Cause    string   `json:"cause" schema:"cause"`
		What     string   `json:"what"`
		Incident bool     `json:"incident"` // while it is away requests to what depends on it fail
		Effects  []effect `json:"effects,omitempty"`
	}
	effect struct {
		Name    string  `json:"name"` // of the result
		Outage  string  `json:"outage,omitempty" schema:"begins ends"`
		Lasted  float64 `json:"lasted,omitempty" schema:"positive"` // seconds, of the one that ends
		Failing float64 `json:"failing" schema:"probability"`       // share of its requests that fail from then on
	}
)

// NewStory returns the output for one simulated run of a model.
func NewStory(file, title string, seed uint64, run *model.Story) *Story {
	s := &Story{Header{FormatVersion, "story"}, file, title, seed, run.Run + 1, run.Runs, run.Length, []storySum{}, []happening{}}
	for _, sum := range run.Sums {
		s.Results = append(s.Results, storySum{sum.Target.Name, sum.Target.Kind, sum.Outages, sum.Downtime, titled(sum.Target)})
	}
	for _, h := range run.Happenings {
		s.Happenings = append(s.Happenings, happening{h.Time, h.Name, h.Kind, h.What, h.Incident, lists.Map(h.Effects, newEffect)})
	}
	return s
}

func newEffect(e model.Effect) effect {
	out := effect{Name: e.Target, Lasted: e.Ended, Failing: e.Failing}
	if e.Begins {
		out.Outage = "begins"
	} else if e.Ended > 0 {
		out.Outage = "ends"
	}
	return out
}

// headline says which run is told.
func (r *Story) headline() []string {
	words := []string{fileName(r.File), quantity.Period(r.Length) + " from a fresh start"}
	if r.Runs > 1 {
		words = append(words, fmt.Sprintf("run %d, the worst of %d", r.Run, r.Runs))
	}
	return append(words, fmt.Sprintf("seed %d", r.Seed))
}

// logTime writes a time as a log would: days and the time of the day.
func logTime(seconds float64) string {
	rest := int(math.Mod(seconds, 86400))
	return fmt.Sprintf("%.0f d %02d:%02d:%02d", math.Floor(seconds/86400), rest/3600, rest/60%60, rest%60)
}

// happeningText describes an event.
func happeningText(h *happening) string {
	if h.Cause == "deploys" {
		return "a bad deploy of " + chart.Clean(h.Name) + " " + h.What
	}
	return causeLabel(summary.Cause{Cost: model.Cost{Name: h.Name, Cause: h.Cause}}) + " " + h.What
}

const outageBegins = "outage begins"

// effects describes the effects of an event, in one line for all targets with the same effect.
func effects(h *happening) []string {
	return lists.Map(lists.Group(h.Effects, effect.text), effectText)
}

// effectText describes the same effect on several targets.
func effectText(same []effect) string {
	names := lists.Map(same, func(e effect) string { return chart.Clean(e.Name) })
	return strings.Join(names, ", ") + ": " + same[0].text()
}

func (e effect) text() string {
	fail := quantity.ShortShare(model.ProbOf(e.Failing)) + " of requests fail"
	if partialShare(e.Failing) == "" {
		fail = "all requests fail"
	}
	switch {
	case e.Outage == "begins" && partialShare(e.Failing) == "":
		return outageBegins
	case e.Outage == "begins":
		return outageBegins + ", " + fail
	case e.Lasted > 0 && e.Failing <= model.UpTolerance:
		return "outage ends after " + quantity.Duration(e.Lasted)
	case e.Lasted > 0:
		return fmt.Sprintf("outage ends after %s, %s", quantity.Duration(e.Lasted), fail)
	case e.Failing <= model.UpTolerance:
		return "all requests succeed again"
	}
	return fail
}

// sums tells what the run was for each target.
func (r *Story) sums() (all []string) {
	for _, s := range r.Results {
		text := fmt.Sprintf("%s: never down", s.label)
		if s.Outages > 0 || s.Downtime > 0 {
			text = fmt.Sprintf("%s: %s, %s of downtime, %s available", s.label, plural(s.Outages, "1 outage", "%d outages"), quantity.Duration(s.Downtime),
				quantity.Share(model.ProbOf(s.Downtime/r.Length).Not()))
		}
		all = append(all, text)
	}
	return all
}

// text writes what led to outages and ended them, for people.
func (r *Story) text(style Style) string {
	var b strings.Builder
	style.heading(&b, r.Model, r.headline(), "")
	b.WriteString("\n")
	const column = 14
	others := 0 // events that belong to no outage
	for i := range r.Happenings {
		h := &r.Happenings[i]
		if !h.Incident {
			others++
			continue
		}
		for k, part := range wrap(happeningText(h), style.width-column-2) {
			lead := ""
			if k == 0 {
				lead = logTime(h.Time)
			}
			fmt.Fprintf(&b, "%s  %s\n", style.dim.Render(padLeft(lead, column)), part)
		}
		for _, same := range lists.Group(h.Effects, effect.text) {
			colour := style.note
			if same[0].Outage == "begins" {
				colour = style.failure
			}
			for k, part := range wrap(effectText(same), style.width-column-4) {
				fmt.Fprintf(&b, "%s  %s %s\n", padLeft("", column), []string{"└", " "}[min(k, 1)], colour.Render(part))
			}
		}
	}
	if others < len(r.Happenings) {
		b.WriteString("\n")
	}
	for _, text := range r.sums() {
		style.paragraph(&b, " ", text, style.text)
	}
	if others > 0 {
		fmt.Fprintf(&b, " %s\n", style.dim.Render(plural(others, "1 other event caused no outage. --trace FILE lists every event.", "%d other events caused no outage. --trace FILE lists every event.")))
	}
	return b.String()
}

// document has the same as a table, for Markdown.
func (r *Story) document(int) *document {
	t := table{head: []string{"TIME", "EVENT", "EFFECT"}}
	for i := range r.Happenings {
		if h := &r.Happenings[i]; h.Incident {
			t.rows = append(t.rows, []string{logTime(h.Time), happeningText(h), strings.Join(effects(h), "; ")})
		}
	}
	return &document{title: r.Model, file: r.File, about: r.headline(), tables: []table{t, {after: r.sums()}}}
}

// csv writes all that happened, one row a thing and time.
func (r *Story) csv() string {
	rows := [][]string{{"time", "name", "cause", "what", "incident", "down", "up", "failing"}}
	for i := range r.Happenings {
		h := &r.Happenings[i]
		incident := ""
		if h.Incident {
			incident = "yes"
		}
		var down, up, failing []string
		for _, e := range h.Effects {
			if e.Outage == "begins" {
				down = append(down, e.Name)
			} else if e.Lasted > 0 {
				up = append(up, e.Name)
			}
			failing = append(failing, e.Name+"="+number(e.Failing))
		}
		rows = append(rows, []string{number(h.Time), h.Name, h.Cause, h.What, incident, strings.Join(down, " "), strings.Join(up, " "), strings.Join(failing, " ")})
	}
	return csvText(rows)
}
