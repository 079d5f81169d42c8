// Package report holds the results of the commands and writes them. A result is a struct with JSON tags; text, CSV,
// Markdown and the formats for CI are all written from that struct, so a result that is read back from JSON gives the
// same output. formats.go has the table of formats. schema.json is generated from the structs: the comment beside a
// field describes it, and the tag `schema` names its range. The package also shows diagnostics beside their source.
//
// Rules for text: a plain figure is exact, "≈" marks an approximation, "±" or a range an interval. An exact figure has
// three digits of what is missing to 100 %, an estimate as many as two digits of its half-width allow. What is unknown
// is left out, and a note says why. No control character from a model file reaches a terminal.
package report

import (
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/model"
)

// FormatVersion of the JSON that is written. Minor versions only add. In version 1
// availability was the share of the time in which any request got an answer.
const FormatVersion = "2.2"

// A Report holds the measures of the systems and services of one model. It is the output of eval and simulate, and the
// first part of that of check, explain and improve.
type Report struct {
	Header
	Input
	Selected    bool        `json:"selected,omitempty"`   // the results were asked for by name
	Timed       bool        `json:"timed,omitempty"`      // a time was asked for
	FaultTree   bool        `json:"fault_tree,omitempty"` // the model is a fault tree
	Unrepaired  bool        `json:"unrepaired,omitempty"` // some part is never repaired, so the mission tells more than the long run
	Seed        *uint64     `json:"seed"`                 // null where nothing is drawn
	Simulation  *Simulation `json:"simulation,omitempty"`
	Params      params      `json:"params"` // in base units, in the order of the file
	Results     []Result    `json:"results"`
	Diagnostics diagnostics `json:"diagnostics"`

	Headline        []headlineService `json:"headline,omitempty"`                         // the results that the summary is about; several are compared
	Mission         bool              `json:"mission,omitempty"`                          // the model sets a mission time
	UncertainParams int               `json:"uncertain_params,omitempty" schema:"number"` // number of params that have a range
	Requirements    []requirement     `json:"requirements,omitempty"`                     // eval: the verdicts that need no further simulation

	System   *model.System `json:"-"` // nil in a report that was read from JSON
	Each     bool          `json:"-"` // list causes of the same kind one by one
	Complete bool          `json:"-"` // --all: write every table and note instead of the summary

	beforeVerification *Simulation // Simulation as it was before Verify replaced it
}

// New returns a report on a model, without results.
func New(command string, in Input, sys *model.System) Report {
	unrepaired := slices.ContainsFunc(sys.Parts, func(p model.Part) bool { return p.Static == nil && !p.Automaton.Repairable() })
	return Report{Header: Header{FormatVersion, command}, Input: in, Unrepaired: unrepaired, Params: sys.Params, Results: []Result{}, System: sys}
}

// SetResults copies the results of an engine. Later changes to them do not reach the report.
func (r *Report) SetResults(results []model.Result) {
	r.Results = nonNil(lists.Map(results, newResult))
}

// SetSimulation records how the results were simulated.
func (r *Report) SetSimulation(s *Simulation) { r.Simulation, r.Seed = s, &s.Seed }

// SetSimulatedMTTF adds times to failure that were simulated for the summary, by the name of their result.
func (r *Report) SetSimulatedMTTF(values map[string]model.Value, seed uint64) {
	for name, v := range values {
		r.ResultOf(name).SimulatedMTTF = &simulatedValue{value: newValue(v), Seed: seed}
	}
}

// SetRequirements adds the verdicts that the summary counts.
func (r *Report) SetRequirements(verdicts []model.Verdict) {
	r.Requirements = newRequirements(verdicts, r.System)
}

// ShowAll makes a report that was read from JSON show every table and note.
func (r *Report) ShowAll() { r.Complete = true }

// ResultOf returns the result of a target, nil if there is none.
func (r *Report) ResultOf(target string) *Result {
	return lists.Find(r.Results, func(res Result) bool { return res.Name == target })
}

// An Input names the model that was read, and the variant of it.
type Input struct {
	File     string    `json:"file"`  // as given on the command line, - for standard input; in a diff with the git revision in front, and "" if there was no file
	Model    string    `json:"model"` // title of the model
	Scenario string    `json:"scenario,omitempty"`
	Set      []setting `json:"set,omitempty"` // params that were given on the command line
}

type setting struct {
	Name  string `json:"name"`
	Value string `json:"value"` // as written
}

// NewInput describes a system that was read from a file. The params of set are listed in the order of the file.
func NewInput(file, scenario string, set map[string]string, sys *model.System) Input {
	in := Input{File: file, Model: sys.Title, Scenario: scenario}
	for _, p := range sys.Params {
		for _, name := range []string{p.Name, model.Unindexed(p.Name)} { // region.pods sets those of all regions
			if text, is := set[name]; is && !slices.Contains(in.Set, setting{name, text}) {
				in.Set = append(in.Set, setting{name, text})
			}
		}
	}
	return in
}

// words names the file, the scenario and the params that were set.
func (in Input) words() []string {
	words := []string{fileName(in.File)}
	if in.Scenario != "" {
		words = append(words, "scenario "+chart.Clean(in.Scenario))
	}
	return append(words, lists.Map(in.Set, func(s setting) string { return chart.Clean(s.Name + " = " + s.Value) })...)
}

// text writes a report for people. A terminal gets a shorter table of services than a file or a pipe.
func (r *Report) text(style Style) string { return r.layout(style.width-1, style.Terminal).text(style) }

// document returns the report with complete tables of up to width columns.
func (r *Report) document(width int) *document { return r.layout(width, false) }

func (r *Report) layout(width int, terminal bool) *document {
	if r.Complete || len(r.Headline) == 0 {
		return r.complete(width)
	}
	return r.overview(width, terminal)
}

// complete returns every table and note of a report.
func (r *Report) complete(width int) *document {
	about, legend := r.heading(r.tabulated(), false)
	blocks := slices.Concat([]table{legendBlock(legend)}, r.results(width), []table{r.rangeSummary()}, r.verified())
	blocks = append(blocks, (&overview{Report: r}).requirements())
	spreads, moreSpreads := r.spreads()
	blocks = append(blocks, spreads...)
	if moreSpreads {
		blocks = append(blocks, table{after: []string{"--system NAME shows the distributions for one service."}})
	}
	budgets, moreBudgets := r.budgets()
	blocks = append(blocks, budgets...)
	if moreBudgets {
		blocks = append(blocks, table{after: []string{"--system NAME shows the causes of downtime for one service."}})
	}
	if s := r.resultSimulation(); s != nil && len(s.Methods) > 0 {
		text := fmt.Sprintf("Simulated %s events. Method: %s.", quantity.Number(float64(s.Events)), strings.Join(s.Methods, " and "))
		blocks = append(blocks, table{after: []string{chart.Clean(text)}})
	}
	notes := r.notesAbout(r.tabulated(), func(_ string, m model.Measure) bool {
		return !r.FaultTree || m == model.Unavailability || m == model.Nines
	})
	blocks = append(blocks, notesBlock(notes, 0))
	return &document{title: r.Model, file: r.File, about: about, caveat: r.caveat(), tables: blocks}
}

// A Simulation describes the runs behind simulated results, or behind a verification.
type Simulation struct {
	Seed       uint64   `json:"-"`
	Runs       int      `json:"runs" schema:"count"`
	Events     int64    `json:"events" schema:"count"`
	Confidence float64  `json:"confidence" schema:"probability"`
	Unfinished string   `json:"unfinished,omitempty"`                 // why it stopped before what was asked for
	Partial    bool     `json:"partial,omitempty"`                    // it was interrupted
	Methods    []string `json:"methods,omitempty"`                    // how the long run was simulated
	Error      float64  `json:"error,omitempty" schema:"probability"` // eval --verify: chance that any of the intervals is wrong
}

// verification returns the simulation of eval --verify, nil if there was none.
func (r *Report) verification() *Simulation {
	if r.Simulation == nil || r.Simulation.Error == 0 {
		return nil
	}
	return r.Simulation
}

// resultSimulation returns the simulation that results come from, nil if all are analytic.
func (r *Report) resultSimulation() *Simulation {
	if r.verification() != nil {
		return r.beforeVerification
	}
	return r.Simulation
}

// fileName names the file of a model.
func fileName(file string) string {
	if file == "-" {
		return "standard input"
	}
	return chart.Clean(file)
}
