// Package live calculates what the page of `nines watch` shows while a user edits a model: errors and warnings, the
// summary of one service, the requirements, possible fixes, and the numbers that have a slider.
//
// The package is also compiled to WebAssembly for the page that runs without a server, so it uses no fonts or files.
package live

import (
	"context"
	"errors"
	"slices"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/importer/draft"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/output/verdict"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/failure"
	"nines/cmd/internal/words/lists"
	"nines/dsl"
	"nines/model"
)

// A Request is the model in the editor and the service that the user wants to see.
type Request struct {
	File    string
	Text    []byte
	Service string                                    // if the model has no such service, its main service is shown
	Open    func(from, name string) (dsl.File, error) // reads an included file; see dsl.Options.Open

	// Early, if not nil, receives the headline, the verdicts and the causes of downtime as soon as Complete has them.
	// That answer is pending, and has no fixes and no diagram.
	Early func(Answer)
}

// An Answer is what the page shows for one version of the model. If the model has errors, it has no results.
type Answer struct {
	Text string `json:"text"` // the model that every Place refers to

	Diagnostics  []Diagnostic  `json:"diagnostics"` // errors and warnings
	Services     []Service     `json:"services"`
	Summary      *Summary      `json:"summary"`
	Verdicts     string        `json:"verdicts"`  // "1 of 2 missed"
	Unchecked    int           `json:"unchecked"` // the number of requirements that have an error
	Requirements []Requirement `json:"requirements"`
	Fixes        []Fix         `json:"fixes"`
	Graph        *Graph        `json:"graph,omitempty"`
	NoGraph      string        `json:"noGraph"` // why Graph is nil

	// Only Of sets these fields.
	Params     []Param             `json:"params"`
	MoreParams bool                `json:"moreParams"` // the model has more numbers than sliders
	Additions  map[string]Addition `json:"additions"`  // by the name of the button
}

// A Place is a range of the model's text. Lines and columns count from 1, and columns count characters. It is zero for
// a position in another file.
type Place struct {
	Line      int `json:"line"`
	Column    int `json:"column"`
	EndLine   int `json:"end_line"`
	EndColumn int `json:"end_column"`
}

// A Diagnostic is an error, a warning or a note.
type Diagnostic struct {
	Place
	Severity string `json:"severity"` // "error", "warning" or "note"
	Code     string `json:"code"`
	Text     string `json:"text"`
	Help     string `json:"help"`
	Edit     *Edit  `json:"edit,omitempty"` // fixes the problem
}

// An Edit replaces a range of the model's text.
type Edit struct {
	Place
	Text string `json:"text"`
}

// A Service is an entry in the menu of services and systems.
type Service struct {
	Name  string `json:"name"`
	Label string `json:"label"` // "shop (Browse and buy)"
}

// An evaluation is the work on one Request.
type evaluation struct {
	Request
	analysis          *analyze.Analyzer
	sys               *model.System
	results           []model.Result
	verdicts          []model.Verdict
	shown             *model.Result      // the element of results that the summary is about
	diagnostics       []model.Diagnostic // the errors, warnings and notes that are known so far
	requirementValues []summary.Shown    // the values that appear beside the requirements
}

// analysis compiles the model and returns its analysis, which has no System if the model has errors. If typing is set,
// the analysis is quick enough to follow each keystroke. Otherwise it gives the results of the commands.
func (r Request) analysis(ctx context.Context, source *dsl.Source, typing bool) *analyze.Analyzer {
	m := compiled.Model{Paths: []string{r.File}, Texts: map[string][]byte{r.File: r.Text}, Source: source, Open: r.Open}
	loaded := m.Compile(ctx, compiled.Variant{})
	loaded.Diagnostics = append(loaded.Diagnostics, draft.Notes(r.File, r.Text)...)
	return &analyze.Analyzer{
		Model:   loaded,
		Options: analyze.Options{Limits: analyze.NewLimits(), Seed: analyze.DefaultSeed, Typing: typing},
	}
}

// Of evaluates a model quickly enough to follow each keystroke. The summary is pending, because some notes, and values
// that need more work, come only from Complete.
func Of(ctx context.Context, request Request) Answer {
	const typing = true
	return respond(ctx, request, typing, func(e *evaluation, a *Answer) {
		e.analysis.AddTimes(ctx, e.shown) // After an error, the summary says that they are missing.
		a.Fixes = e.fixes(ctx)
		a.Requirements, a.Verdicts = e.requirements(e.verdicts, nil)
		a.Summary = e.summarize(ctx, true /* pending */)
		a.Graph, a.NoGraph = e.layOut(ctx)
		rankParams(a.Params, e.File, e.shown.Budget) // Budget lists the causes of downtime
	})
}

// Complete returns the page's full answer, which can take seconds: the summary and the notes of `nines eval`, the
// verdicts of `nines check` and the fixes of `nines explain`. Its diagram has the same numbers as its summary.
func Complete(ctx context.Context, request Request) Answer {
	const typing = false
	return respond(ctx, request, typing, func(e *evaluation, a *Answer) {
		e.analysis.AddTimes(ctx, e.shown) // After an error, the summary says that they are missing.
		verdicts := e.verdicts
		if request.Early != nil {
			early := *a
			early.Requirements, early.Verdicts = e.requirements(verdicts, nil)
			early.Summary = e.summarize(ctx, true /* pending */)
			request.Early(early)
		}

		e.diagnostics = append(e.diagnostics, e.analysis.AddRange(ctx, e.shown)...)
		e.addPitfalls(ctx)
		risks := e.analysis.Risks(ctx)
		e.analysis.AddChances(ctx, verdicts)
		e.analysis.RemarkOnAssumedTimes(ctx, verdicts)
		a.Requirements, a.Verdicts = e.requirements(verdicts, risks)
		// If the simulation fails, the summary keeps the solver's value or its reason for having none.
		simulated, _ := e.analysis.SimulateMTTF(ctx, e.results, []string{e.shown.Target.Name})
		if mttf, found := simulated[e.shown.Target.Name]; found {
			analyze.SetValue(e.shown, mttf)
		}
		a.Summary = e.summarize(ctx, false /* pending */)
		a.Fixes = e.fixes(ctx)
		a.Graph, a.NoGraph = e.layOut(ctx)
	})
}

// addPitfalls adds the notes of `nines eval` on likely modeling errors, for the services that it prints and the shown one.
func (e *evaluation) addPitfalls(ctx context.Context) {
	lead := e.shown.Target.Name
	results := e.results
	if displayed := e.analysis.Displayed(); displayed != nil {
		results = lists.Filter(results, func(r model.Result) bool {
			return r.Target.Name == lead || slices.Contains(displayed, r.Target.Name)
		})
	}
	notes := e.analysis.Pitfalls(ctx, results, lead)
	e.diagnostics = append(analyze.WithoutRestated(e.diagnostics, notes), notes...)
}

// respond loads and solves a model, and returns an answer with its params, services, errors and warnings. If there is a
// service to show, respond calls fill to complete the answer. A failed evaluation or a panic becomes an error on the page.
func respond(ctx context.Context, request Request, typing bool, fill func(*evaluation, *Answer)) (a Answer) {
	source := dsl.Parse(request.File, request.Text)
	a = Answer{
		Text:         string(request.Text),
		Diagnostics:  []Diagnostic{},
		Services:     []Service{},
		Requirements: []Requirement{},
		Fixes:        []Fix{},
		Params:       []Param{},
	}
	var fault error
	defer func() {
		if fault != nil {
			a.addError("nines hit an internal error: "+fault.Error()+".",
				"Please report this as a bug in nines, with the model.")
		}
	}()
	defer model.Catch(&fault) // stores a panic in fault, before the function above runs

	e := &evaluation{Request: request}
	err := e.evaluate(ctx, source, typing)
	if typing {
		a.Params, a.MoreParams = findParams(source.Statements(e.File), e.Text)
		a.Additions = e.additions(source.Statements(e.File))
	}
	for _, r := range e.results {
		service := summary.Service{Result: r}
		a.Services = append(a.Services, Service{Name: r.Target.Name, Label: service.Label()})
	}
	if e.shown != nil {
		a.Unchecked = verdict.NewTally(e.analysis.Diagnostics).Skipped
		fill(e, &a)
	}
	for _, d := range e.diagnostics {
		if d.Severity != model.Note { // The summary has the notes.
			a.Diagnostics = append(a.Diagnostics, newDiagnostic(e.File, d))
		}
	}
	if err != nil {
		a.reportFailure(err)
	}
	return a
}

// evaluate loads the model, calculates the long-run averages and the verdicts, and picks the service to show: the
// requested one, or else the lead. If the model has errors, it leaves them in e.diagnostics, and e.shown nil.
func (e *evaluation) evaluate(ctx context.Context, source *dsl.Source, typing bool) error {
	e.analysis = e.Request.analysis(ctx, source, typing)
	e.sys = e.analysis.System
	e.diagnostics = e.analysis.Diagnostics
	if e.sys == nil {
		return ctx.Err()
	}
	found, err := e.analysis.Results(ctx, analyze.Question{LongRun: true, Causes: true})
	if err != nil {
		return err
	}
	e.results = found.Results
	if !typing {
		_ = e.analysis.EvaluateRequired(ctx) // After an error, the verdicts find their own values.
	}
	e.verdicts = e.decide(ctx)
	e.shown = e.resultOf(e.Service)
	if e.shown == nil {
		e.shown = e.resultOf(e.analysis.Tell(e.verdicts).Lead)
	}
	e.diagnostics = slices.Concat(e.diagnostics, found.Notes)
	return nil
}

// resultOf returns the result for a service, or nil if there is none.
func (e *evaluation) resultOf(name string) *model.Result {
	i := slices.IndexFunc(e.results, func(r model.Result) bool { return r.Target.Name == name })
	if i < 0 {
		return nil
	}
	return &e.results[i]
}

// reportFailure adds an error to a that explains why a valid model could not be evaluated: a timeout, a dependency
// cycle without a stable state, or err itself. It adds nothing if the request was canceled.
func (a *Answer) reportFailure(err error) {
	const useCommand = "Run `nines eval` in a terminal, which has higher limits."
	switch {
	case errors.Is(err, context.Canceled): // the page no longer waits for the answer
	case errors.Is(err, context.DeadlineExceeded):
		a.addError("This model takes too long to evaluate after every edit.", useCommand)
	case errors.Is(err, model.ErrUnsettled): // a dependency cycle has no stable state
		a.addError("The model cannot be evaluated: "+err.Error()+".",
			failure.UnsettledHint)
	default:
		a.addError("The model cannot be evaluated on this page: "+err.Error()+".", useCommand)
	}
}

// addError adds an error that has no position in the model.
func (a *Answer) addError(text, help string) {
	a.Diagnostics = append(a.Diagnostics, Diagnostic{Severity: model.Error.String(), Text: text, Help: help})
}

// newDiagnostic converts a diagnostic for the page. If it is about another file, its text starts with its position.
func newDiagnostic(file string, d model.Diagnostic) Diagnostic {
	shown := Diagnostic{
		Place:    placeOf(file, d.Pos),
		Severity: d.Severity.String(),
		Code:     d.Code,
		Text:     d.Summary,
		Help:     d.Help,
	}
	if d.Pos.File != "" && d.Pos.File != file {
		shown.Text = d.Pos.String() + ": " + d.Summary
	}
	if at := placeOf(file, d.Edit.At); at.Line > 0 { // d suggests an edit in this file
		shown.Edit = &Edit{Place: at, Text: d.Edit.Text}
	}
	return shown
}

// placeOf converts a position for the page. It returns the zero Place if the position is not in file.
func placeOf(file string, p model.Pos) Place {
	if p.File != file {
		return Place{}
	}
	return Place{Line: p.Line, Column: p.Column, EndLine: p.EndLine, EndColumn: p.EndColumn}
}
