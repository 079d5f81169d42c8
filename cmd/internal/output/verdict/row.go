// Package verdict puts the verdicts on requirements into words.
//
// A [Row] is what a reader sees beside a requirement. The terminal, the HTML report, the watch page and the comment on a
// pull request all show it, so they cannot disagree. A [Writer] provides its value and its details, and a [Tally] counts
// rows. The package compares nothing with a threshold: the verdicts come from the analysis, and their margins from
// package judge.
package verdict

import (
	"fmt"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/model"
)

// A Row holds what is shown about one requirement.
type Row struct {
	judge.Margin
	Measured string // see Writer.Measured
	HasValue bool   // Measured has a number that may be shown
	Open     bool   // the verdict is undecided, and a simulation may decide it
	Precise  bool   // see IsPrecise
}

// NewRow returns what readers see of a verdict on sys. r is the result of its target, and may be nil.
func NewRow(v *model.Verdict, sys *model.System, r *model.Result) Row {
	row := Row{Margin: judge.MarginOf(sys, v, r), HasValue: v.Value != nil, Open: v.Open && v.Status == model.Undecided}
	row.Measured, _ = NewWriter(v, sys).Measured()
	if x := v.Value; x != nil && x.Bounded {
		row.Precise = IsPrecise(x.Low, x.High)
		if x.Measure.NearOne() {
			row.Precise = IsPrecise(x.Complement.Low, x.Complement.High)
		}
	}
	return row
}

// IsPrecise reports whether the bounds of a value are so narrow that only a close threshold can leave a verdict open. For
// a measure near 1, pass the bounds of its complement.
func IsPrecise(low, high float64) bool {
	const maxRatio = 1.25
	return high <= maxRatio*low
}

// AtRiskWord is the verdict on a met requirement that the ranges of the params allow to be missed.
const AtRiskWord = string(judge.AtRisk)

// Word returns the verdict as "met", "at risk", "missed" or "undecided".
func (r Row) Word() string {
	if r.AtRisk() {
		return AtRiskWord
	}
	return StatusWord(r.Status)
}

// MetOnAverage is the verdict on a met SLO in an output that also says how often a window misses it.
const MetOnAverage = "met on average"

// IsMetOnAverage reports whether the requirement limits the average downtime, and is safely met.
func (r Row) IsMetOnAverage() bool { return r.Status == model.Pass && !r.AtRisk() && r.Downtime != nil }

// WordBesideWindows is like Word, for an output that also says how often a window misses the SLO.
func (r Row) WordBesideWindows() string {
	if r.IsMetOnAverage() {
		return MetOnAverage
	}
	return r.Word()
}

// StatusWord returns "met", "at risk", "missed" or "undecided".
func StatusWord(s model.Status) string {
	return map[model.Status]string{
		model.Pass:      "met",
		judge.AtRisk:    AtRiskWord,
		model.Fail:      "missed",
		model.Undecided: "undecided",
	}[s]
}

// WithRisks returns a copy of s for a chart. Each verdict whose Row is at risk has the status judge.AtRisk, and comes
// before the met ones.
func WithRisks(s summary.Story) summary.Story {
	var unsafe, met []model.Verdict
	for _, v := range s.Verdicts {
		if judge.MarginOf(s.System, &v, s.ResultOf(s.System.Targets[v.Requirement.Target].Name)).AtRisk() {
			v.Status = judge.AtRisk
		}
		if v.Status == model.Pass {
			met = append(met, v)
		} else {
			unsafe = append(unsafe, v)
		}
	}
	s.Verdicts = append(unsafe, met...)
	return s
}

// Value returns the result for a list that has no other results, as in "99.91 %, but your ranges allow a miss".
func (r Row) Value() string { return r.Measured + r.warning() }

// Brief returns the result for a list that stands beside the availability of the service. For an SLO, it is like "uses
// 53 % of budget", and amount is the downtime that the text is about. Otherwise amount is nil.
func (r Row) Brief() (text string, amount *model.Value) {
	switch {
	case r.Open && r.Precise:
		return r.TooClose(), nil
	case r.Open:
		return "needs simulation", nil
	case r.Status == model.Undecided && !r.HasValue:
		return "not calculated", nil
	}
	if text, amount := r.BudgetUse(); text != "" {
		return text + r.warning(), amount
	}
	return r.Value(), nil
}

// TooClose returns the result for a value whose error includes the threshold.
func (r Row) TooClose() string { return r.Measured + ", too close to call" }

// BudgetUse compares the downtime with the error budget; see summary.ErrorBudget. It returns "" and nil unless the
// requirement is a decided SLO whose downtime lies clearly on one side of the budget.
func (r Row) BudgetUse() (text string, amount *model.Value) {
	if r.Downtime == nil || r.Status == model.Undecided {
		return "", nil
	}
	text, down := summary.ErrorBudget(*r.Downtime, r.Budget)
	if text == "" {
		return "", nil
	}
	return text, &down
}

// warning returns the clause that follows the result of a requirement at risk, or "".
func (r Row) warning() string {
	if r.AtRisk() {
		return ", but your ranges allow a miss"
	}
	return ""
}

// Chance describes the chance that a requirement is met, given its bounds, which are equal unless it is an estimate.
func Chance(chance, low, high float64) string {
	text := summary.Percent(chance)
	if low != high {
		text = summary.PercentRange(low, high)
	}
	return text + " chance of being met"
}

// A Tally counts requirements by their verdicts.
type Tally struct {
	Met, Missed, Undecided int
	AtRisk                 int // among the met ones
	Open                   int // undecided ones that only lack a simulation; they are not in Undecided
	Skipped                int // ones that have an error
}

// NewTally returns a tally of the requirements that are left out because they have an error. Errors on the same line
// count as one.
func NewTally(diagnostics []model.Diagnostic) Tally {
	lines := map[model.Pos]bool{}
	for _, d := range diagnostics {
		if d.SkipsRequirement() {
			lines[model.Pos{File: d.Pos.File, Line: d.Pos.Line}] = true
		}
	}
	return Tally{Skipped: len(lines)}
}

// Add counts a requirement as met, missed or undecided.
func (t *Tally) Add(r Row) {
	switch r.Status {
	case model.Pass:
		t.Met++
	case model.Fail:
		t.Missed++
	default:
		t.Undecided++
	}
	if r.AtRisk() {
		t.AtRisk++
	}
}

// AddQuick is like Add for a verdict that was reached without a simulation of its own.
func (t *Tally) AddQuick(r Row) {
	if r.Open && !r.Precise {
		t.Open++
	} else {
		t.Add(r)
	}
}

// Total returns the number of requirements.
func (t Tally) Total() int { return t.Met + t.Missed + t.Undecided + t.Open + t.Skipped }

// Status returns the worst verdict.
func (t Tally) Status() model.Status {
	switch {
	case t.Missed > 0:
		return model.Fail
	case t.Met < t.Total():
		return model.Undecided
	}
	return model.Pass
}

// Lead counts the missed requirements or, if there are none, the met ones, as in "1 of 3" and "missed".
func (t Tally) Lead() (count, word string) {
	if t.Missed > 0 {
		return fmt.Sprintf("%d of %d", t.Missed, t.Total()), "missed"
	}
	return fmt.Sprintf("%d of %d", t.Met, t.Total()), "met"
}

// Others returns the phrases that follow the Lead, such as "1 at risk" and "2 undecided".
func (t Tally) Others() (phrases []string) {
	add := func(n int, text string) {
		if n > 0 {
			phrases = append(phrases, fmt.Sprint(n, " ", text))
		}
	}
	add(t.AtRisk, AtRiskWord)
	if t.Open == 1 {
		add(t.Open, "needs simulation")
	} else {
		add(t.Open, "need simulation")
	}
	add(t.Undecided, "undecided")
	add(t.Skipped, "not checked")
	return phrases
}

// String returns all counts, as in "1 of 3 missed, 1 undecided".
func (t Tally) String() string {
	count, word := t.Lead()
	return strings.Join(append([]string{count + " " + word}, t.Others()...), ", ")
}
