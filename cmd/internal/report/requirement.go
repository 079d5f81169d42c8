package report

import (
	"cmp"
	"math"
	"math/big"
	"strings"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/model"
)

// A requirement is the outcome of one `require`. Value and bound have the same unit. For downtime `with` a share of
// windows both are such shares, and Limit is the downtime that a window may have.
type requirement struct {
	Text string `json:"text"`
	Name string `json:"name"` // of the result
	position
	Status     model.Status `json:"status" schema:"status"`
	Measured   string       `json:"measured"`                     // the answer in words
	Details    []string     `json:"details,omitempty"`            // by how much it fails, what would help, why it is undecided
	Measure    string       `json:"measure,omitempty"`            // absent where something is to be survived
	At         float64      `json:"at,omitempty" schema:"amount"` // seconds, the time that the measure is asked at
	Operator   string       `json:"operator,omitempty" schema:">= <="`
	Bound      *float64     `json:"bound,omitempty" schema:"amount"` // in the unit of the value
	Unit       string       `json:"unit,omitempty" schema:"unit"`
	Window     float64      `json:"window,omitempty" schema:"amount"`          // downtime: seconds of the window that the file speaks of
	Limit      *float64     `json:"limit,omitempty" schema:"amount"`           // downtime with a share of windows: seconds that a window may be down; value and bound are shares of windows
	Value      *float64     `json:"value,omitempty" schema:"amount"`           // absent where it is not known or infinite
	Complement *float64     `json:"complement,omitempty" schema:"probability"` // 1 - value of a share that is usually near 1, computed as itself
	Missing    *float64     `json:"missing,omitempty" schema:"probability"`    // the same, by its name in version 1
	Low        *float64     `json:"low,omitempty"`
	High       *float64     `json:"high,omitempty"`
	Method     model.Method `json:"method,omitempty" schema:"method"`
	Confidence float64      `json:"confidence,omitempty" schema:"probability"` // of the interval at this look, above that of the verdict
	Runs       int          `json:"runs,omitempty" schema:"number"`
	Note       string       `json:"note,omitempty"`             // what was assumed
	Reason     string       `json:"reason,omitempty"`           // why it is undecided
	Open       bool         `json:"needs_simulation,omitempty"` // it is undecided, and a simulation may decide it
	Broken     [][]string   `json:"broken,omitempty"`           // survives: some sets of parts that break it
	Ways       *big.Int     `json:"ways,omitempty"`             // how many such sets there are; absent where they are not counted
	Remedy     *remedy      `json:"remedy,omitempty"`
	Together   []step       `json:"together,omitempty"`                    // up to three changes with which it holds, where the remedy is not enough
	Cases      *float64     `json:"cases,omitempty" schema:"probability"`  // share of what the params with ranges may be in which it holds
	Wanted     float64      `json:"wanted,omitempty" schema:"probability"` // --sure: the share of cases that decides

	estimated bool // the range of the value is an estimate, not a bound
}

type remedy struct {
	Action         string       `json:"action"`  // what to change first, in words
	Subject        string       `json:"subject"` // the first of the parts
	Parts          int          `json:"parts" schema:"number"`
	Change         model.Change `json:"change" schema:"change"`
	Where          string       `json:"where,omitempty"`
	Unavailability *float64     `json:"unavailability,omitempty" schema:"probability"` // with the change; absent where something is to be survived and this takes long
	Value          *float64     `json:"value,omitempty" schema:"amount"`               // of what is required, with the change; absent of availability and what follows from it
	Enough         bool         `json:"enough"`                                        // with it the requirement holds
	Edits          []edit       `json:"edits,omitempty"`                               // that make it
}

// An edit replaces a stretch of a file, from the first character to before the last, by a text.
type edit struct {
	File      string `json:"file"`
	Line      int    `json:"line" schema:"number"`
	Column    int    `json:"column" schema:"number"`
	EndLine   int    `json:"end_line" schema:"number"`
	EndColumn int    `json:"end_column" schema:"number"`
	Text      string `json:"text"`
}

func newEdits(edits []model.Edit) []edit {
	return lists.Map(edits, func(e model.Edit) edit {
		return edit{e.At.File, e.At.Line, e.At.Column, e.At.EndLine, e.At.EndColumn, e.Text}
	})
}

func newRequirements(verdicts []model.Verdict, sys *model.System) []requirement {
	return nonNil(lists.Map(verdicts, func(v model.Verdict) requirement { return newRequirement(&v, sys) }))
}

func newRequirement(v *model.Verdict, sys *model.System) requirement {
	q := v.Requirement
	r := requirement{
		Text: q.Text, Name: sys.Targets[q.Target].Name, position: position(q.Pos),
		Status: v.Status, Measured: measuredText(v), Details: details(v), Reason: v.Reason, Broken: v.Broken, Ways: v.Ways, Cases: v.Cases, Wanted: v.Wanted,
		Open: v.Open && v.Status == model.Undecided,
	}
	if r.estimated = v.Value != nil && v.Value.Estimated; q.Survives == nil {
		r.Measure, r.At, r.Unit, r.Operator = string(q.Measure), q.At, q.Measure.Unit(), "<="
		if q.AtLeast {
			r.Operator = ">="
		}
		switch b := q.Bound.P; {
		case q.Confidence.P > 0:
			r.Window, r.Limit, r.Bound, r.Unit = q.Window, &b, &q.Confidence.P, "1"
		case q.Measure.Unit() == "s/y":
			b *= model.Year / q.Window
			r.Window, r.Bound = q.Window, &b
		default:
			r.Bound = &b
		}
	} else if v.Status != model.Undecided {
		r.Method = model.Exact
	}
	if x := v.Value; x != nil {
		if math.IsNaN(x.Value) {
			panic("a verdict on what is no number")
		}
		r.Method, r.Confidence, r.Runs, r.Note, r.Value = x.Method, x.Confidence, x.Runs, x.Note, ifFinite(x.Value)
		if x.Bounded {
			r.Low, r.High = ifFinite(x.Low), ifFinite(x.High)
		}
		if x.Measure.NearOne() {
			r.Complement, r.Missing = &x.Complement.Value, &x.Complement.Value
		}
		r.At = cmp.Or(r.At, x.At)
	}
	if i := v.Remedy; i != nil {
		r.Remedy = &remedy{chart.Clean(i.String()), i.Subject.String(), i.Parts, i.Change, i.Where, ifFinite(i.Unavailability), nil, v.Enough, newEdits(i.Edits)}
		if i.Value != nil {
			r.Remedy.Value = ifFinite(i.Value.Value)
		}
	}
	if v.Together != nil {
		r.Together = newSteps(v.Together)
	}
	return r
}

// required returns the text of the requirement without its keyword.
func (r *requirement) required() string { return requirementText(r.Text, r.Name) }

// requirementText returns the text of a requirement without its keyword, with the full name of the target. That differs
// from the text for copies and in used files.
func requirementText(text, target string) string {
	text = strings.TrimPrefix(text, "require ")
	target, _, _ = strings.Cut(target, " over ") // which the text says
	subject, _, survives := strings.Cut(text, " survives ")
	if !survives {
		subject, _, _ = strings.Cut(text, " ")
		subject, _, _ = strings.Cut(subject, "(")
		subject = subject[:max(0, strings.LastIndexByte(subject, '.'))]
	}
	if subject != "" {
		text = target + text[len(subject):]
	}
	return chart.Clean(text)
}

// answer returns the measured value followed by the details.
func (r *requirement) answer() []string {
	return lists.Map(append([]string{r.Measured}, r.Details...), chart.Clean)
}

// sentence joins text and answer, for formats with a single message.
func (r *requirement) sentence(scenario string) string {
	text := r.required() + ": " + strings.Join(r.answer(), "; ")
	if scenario != "" {
		text = "in scenario " + chart.Clean(scenario) + ": " + text
	}
	return text
}
