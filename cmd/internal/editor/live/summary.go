package live

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/model"
)

// A Summary has the results for one service, in the words of `nines eval`.
type Summary struct {
	Service string       `json:"service"`
	Subject string       `json:"subject"` // "shop (Browse and buy)"
	Answer  string       `json:"answer"`  // "99.9470 % available, 3.28 nines"
	Caveat  string       `json:"caveat"`  // "May be optimistic: see N232."
	Lines   []Line       `json:"lines"`
	Legend  string       `json:"legend"` // says how exact the values are, and what their marks mean
	Causes  []Cause      `json:"causes"`
	Loss    string       `json:"loss"`    // what the causes divide, such as "downtime"
	Columns string       `json:"columns"` // "per year, and share"
	Notes   []Diagnostic `json:"notes"`   // the most important first
	Pending bool         `json:"pending"` // Complete may have more to say
}

// A Line is one fact below the headline.
type Line struct {
	Label       string   `json:"label"` // "Time to failure"
	Text        []string `json:"text"`  // phrases; a line should break only between them
	Definitions []string `json:"definitions,omitempty"`
	Pending     bool     `json:"pending,omitempty"` // Text is a placeholder
}

// A Cause is one row in the list of the causes of downtime.
type Cause struct {
	Name     string  `json:"name"`     // "api (bad deploys)"
	Downtime string  `json:"downtime"` // per year; "" if it is known too roughly
	Percent  string  `json:"percent"`
	Share    float64 `json:"share"`
}

// summarize returns the summary of e.shown, the service that the page of `nines watch` shows. pending says that a
// slower evaluation will follow. In that case, a time to failure that may still be found is shown as "calculating…".
func (e *evaluation) summarize(ctx context.Context, pending bool) *Summary {
	service := summary.Describe(e.sys, *e.shown)
	text := summary.Of(service, summary.Options{
		Timed:        judge.HasMission(e.sys),
		OnlyMachines: summary.CountsOnlyMachines(e.sys, service.Target),
	})
	s := &Summary{
		Service: service.Target.Name,
		Subject: text.Subject,
		Answer:  text.Answer,
		Causes:  []Cause{},
		Notes:   []Diagnostic{},
		Pending: pending,
	}
	for _, line := range text.Lines {
		s.Lines = append(s.Lines, Line{Label: line.Label, Text: line.Text, Definitions: line.Definitions})
	}

	// Each of these measures gets a note that explains why it is missing, if the result lacks it. The causes of
	// downtime are always included, because the page always has a place for them.
	toExplain := []model.Measure{model.CausesOfDowntime}
	for _, v := range text.Missing {
		if pending && v.Measure == model.MTTF && mayBeSimulated(e.shown, v.Measure) {
			line := &s.Lines[slices.IndexFunc(text.Lines, func(l summary.Line) bool { return l.Label == summary.TimeToFailureLabel })]
			line.Text = []string{"calculating…"}
			line.Pending = true
			continue
		}
		toExplain = append(toExplain, v.Measure)
	}
	var amounts []summary.Shown
	loss, _ := e.analysis.Focused(ctx, e.shown.Target.Name) // After an error, the downtime remains.
	if loss != nil {
		toExplain = toExplain[1:]
	}
	dividesDowntime := text.Measure == model.Availability && !summary.HasUnknownDowntime(*e.shown)
	isShown := loss != nil || dividesDowntime
	loss = cmp.Or(loss, judge.OnDowntime(*e.shown))
	s.Loss = summary.LossNoun(loss.Focus) + summary.CausesQualifier(loss)
	s.Columns = "share"
	if isShown {
		s.Causes, amounts = e.causeRows(summary.NamesIn(e.sys), loss)
	}
	if head := summary.AmountHead(loss.Focus); head != "" && !(loss.Focus.IsSet() && loss.IsRough()) {
		s.Columns = strings.ToLower(strings.Replace(head, "DOWN/", "PER ", 1)) + ", and share"
	}

	values := slices.Concat(text.Shown, e.requirementValues, amounts)
	s.Legend = summary.AccuracyOf(values).Sentences()
	if !pending {
		s.Legend = strings.TrimSpace(s.Legend + " " + summary.SharesRemark(loss))
	}
	notes := e.notesAbout(values, toExplain)
	for _, note := range summary.WorthActingOn(notes, values) {
		s.Notes = append(s.Notes, newDiagnostic(e.File, note))
	}
	s.Caveat = text.CaveatIn(slices.Concat(e.diagnostics, notes)).Sentence()
	return s
}

// simulatedAccuracy returns the sentences that state the error of the simulated ones among some values, or "".
func simulatedAccuracy(values ...model.Value) string {
	var simulated []summary.Shown
	for _, v := range values {
		if v.Method == model.Simulated {
			simulated = append(simulated, summary.Shown{Value: v})
		}
	}
	return summary.AccuracyOf(simulated).Sentences()
}

// mayBeSimulated reports whether a simulation may still find a measure that r lacks. That is so if the solver gave no
// reason for the missing value, or left the question open.
func mayBeSimulated(r *model.Result, m model.Measure) bool {
	reason := r.AbsenceOf(m)
	return reason == nil || reason.Open
}

// causeRows returns the main causes of a service's loss, followed by any outside services. The
// list is empty if the loss is zero or unknown. amounts are the values that the list shows.
func (e *evaluation) causeRows(names *summary.Names, r *judge.Focused) (list []Cause, amounts []summary.Shown) {
	list = []Cause{}
	total, _ := r.Measured()
	if !r.Focus.IsSet() && !(total.Value > 0) || len(r.Budget) == 0 { // unlike <= 0, this also holds for NaN
		return list, nil
	}
	loss := *r
	loss.Budget = summary.ShownCauses(e.sys, r.Result)
	lines, amounts := names.CauseLines(names.GroupCauses(&loss, judge.MaxCauses, false /* listAll */))
	for _, c := range lines {
		list = append(list, Cause{Name: c.Label, Downtime: c.Amount, Percent: c.Percent, Share: c.Share})
	}
	return list, amounts
}

// generalNotes returns those notes among the diagnostics that apply to a summary with the given values.
func (e *evaluation) generalNotes(values []summary.Shown) []model.Diagnostic {
	var notes []model.Diagnostic
	showsSimulated := slices.ContainsFunc(values, func(v summary.Shown) bool { return v.Method == model.Simulated })
	for _, note := range e.diagnostics {
		if note.Severity != model.Note {
			continue
		}
		if model.IsAbsenceCode(note.Code) {
			continue // It covers the missing values of all services. notesAbout adds one for the shown service alone.
		}
		if note.Code == judge.SimulatedCode {
			if !showsSimulated {
				continue
			}
			note.Help = "For narrower intervals, run `nines eval` in a terminal."
		}
		notes = append(notes, note)
	}
	return notes
}

// notesAbout returns the notes for the summary, the most important first. They are:
//
//   - the notes among the diagnostics
//   - notes that explain the values that are shown and the measures that are missing
func (e *evaluation) notesAbout(values []summary.Shown, missing []model.Measure) []model.Diagnostic {
	notes := e.generalNotes(values)
	shown := []model.Result{*e.shown}
	notes = slices.Concat(notes, analyze.IndependenceNotes(e.sys, shown))
	isMissing := func(_ string, m model.Measure) bool { return slices.Contains(missing, m) }
	notes = summary.Ranked(slices.Concat(notes, summary.AbsenceNotes(shown, isMissing), summary.ValueNotes(values)))
	for i := range notes {
		notes[i] = summary.WithHint(notes[i])
	}
	return notes
}
