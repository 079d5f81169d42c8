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
	"math"
	"slices"
	"strconv"
	"strings"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/model"
)

// FormatVersion of the JSON that is written. Minor versions only add. In version 1
// availability was the share of the time in which any request got an answer.
const FormatVersion = "2.1"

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

	System *model.System `json:"-"` // nil in a report that was read from JSON
	Each   bool          `json:"-"` // list causes of the same kind one by one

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

// document returns all that a report says, its results in tables up to a width.
func (r *Report) document(width int) *document {
	d := &document{r.Model, r.File, r.headline(), r.caveat(), slices.Concat(r.results(width), []table{r.rangeSummary()}, r.verified()), r.notes(r.shown)}
	if v := r.verification(); v != nil {
		d.tables = append(d.tables, table{after: []string{fmt.Sprintf("simulated: %d runs, %s events, seed %d; all intervals together are right with %g %%",
			v.Runs, quantity.Number(float64(v.Events)), v.Seed, 100*(1-v.Error))}})
	}
	for _, more := range []struct {
		tables func() (all []table, leftOut bool)
		hint   string
	}{{r.spreads, "the distributions of a service"}, {r.budgets, "where the downtime of a service comes from"}} {
		tables, leftOut := more.tables()
		d.tables = append(d.tables, tables...)
		if leftOut {
			d.tables = append(d.tables, table{after: []string{"--system NAME shows " + more.hint}})
		}
	}
	return d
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

// headline names the input and the methods of the figures.
func (r *Report) headline() []string {
	words := r.words()
	s, how := r.resultSimulation(), r.exactness()
	if s != nil && how == noFigures {
		if s.Methods != nil {
			words = append(words, strings.Join(s.Methods, " and "))
		}
		return append(words, fmt.Sprintf("%d runs", s.Runs), quantity.Number(float64(s.Events))+" events", fmt.Sprintf("seed %d", s.Seed),
			"intervals at "+confidence(s.Confidence))
	}
	if slices.ContainsFunc(r.Diagnostics, func(d model.Diagnostic) bool { return d.Code == callsMissing }) {
		how += " for the calls that are known"
	}
	words = append(words, how)
	if s != nil {
		words = append(words, fmt.Sprintf("± simulated, %d runs, seed %d, intervals at %s", s.Runs, s.Seed, confidence(s.Confidence)))
	}
	return words
}

const noFigures = "no figures"

// callsMissing is the code of the note that an imported model may lack calls.
const callsMissing = "N232"

func confidence(p float64) string { return strconv.FormatFloat(100*p, 'g', 6, 64) + " %" }

// exactness reports whether the analytic figures in the tables are exact, approximate or bounds.
func (r *Report) exactness() string {
	exact, approximate, bounds := false, false, false
	calculated := *r
	calculated.Results = lists.Map(r.Results, func(res Result) Result {
		res.Measures = res.Measures.where(func(v value) bool { return v.Method != model.Simulated })
		return res
	})
	for _, t := range calculated.results(math.MaxInt) {
		for _, row := range t.rows {
			for _, cell := range row[1:] {
				switch {
				case strings.HasPrefix(cell, "≈"):
					approximate = true
				case strings.HasPrefix(cell, "<"), strings.HasPrefix(cell, ">"):
					bounds = true
				case cell != "":
					exact = true
				}
			}
		}
	}
	switch {
	case exact && approximate:
		return "exact, except values marked ≈"
	case approximate:
		return "approximate"
	case len(r.Results) > 0 && !exact && bounds:
		return "bounds"
	case len(r.Results) > 0 && !exact:
		return noFigures
	}
	return "exact"
}

// fileName names the file of a model.
func fileName(file string) string {
	if file == "-" {
		return "standard input"
	}
	return chart.Clean(file)
}

// caveat says that a simulation ended before its goal, "" if it did not.
func (r *Report) caveat() string {
	switch s := r.resultSimulation(); {
	case s == nil:
		return ""
	case s.Partial:
		return "PARTIAL: interrupted"
	case s.Unfinished != "":
		return "UNFINISHED: " + s.Unfinished
	}
	return ""
}

// noDynamics is the code of the note that parts have no failure rates, which is normal in a fault tree.
const noDynamics = "N201"

// shown reports whether the tables have a measure.
func (r *Report) shown(m model.Measure) bool {
	if r.FaultTree {
		return m == model.Unavailability || m == model.Nines
	}
	table, head := m.Column()
	return table != model.Untold && len(r.informativeColumns([]column{{head, m}})) > 0
}

// notes lists the notes among the diagnostics, merging those that differ only in their target, then the assumptions of
// the values that are shown.
func (r *Report) notes(shown func(model.Measure) bool) []string {
	names := map[string]bool{}
	for i := range r.Results {
		names[r.Results[i].Name] = true
	}
	var list []string
	index := map[string]int{}    // by what is said of a target
	others := map[int][]string{} // further targets of which the same is said
	for _, d := range r.Diagnostics {
		if d.Severity != model.Note || r.FaultTree && d.Code == noDynamics {
			continue
		}
		text := strings.TrimSuffix(d.Summary+"; "+d.Help, "; ")
		name, said, _ := strings.Cut(text, " ")
		if i, before := index[said]; before && names[name] {
			others[i] = append(others[i], name)
			continue
		}
		if names[name] {
			index[said] = len(list)
		}
		list = append(list, text)
	}
	for i := range list {
		if len(others[i]) > 0 {
			list[i] += fmt.Sprintf(" (same for %s)", lists.Join(others[i], maxSameFor))
		}
		list[i] = chart.Clean(list[i])
	}
	return append(list, r.assumptions(shown)...)
}

// assumptions lists each note of the shown values once, with the values that it applies to.
func (r *Report) assumptions(shown func(model.Measure) bool) []string {
	var notes []string
	figures := map[string][]string{}
	for i := range r.Results {
		for _, v := range r.Results[i].Measures.values() {
			sure := v.Method == model.Approximate && !strings.ContainsAny(quantity.Shown(v), "≈<>") // to the digits printed
			if v.Note == "" || v.Method == model.Simulated || sure || !shown(v.Measure) || negligible(v, r.Results[i].Measures) {
				continue
			}
			if figures[v.Note] == nil {
				notes = append(notes, v.Note)
			}
			name := fmt.Sprintf("%s of %s", v.Measure, r.Results[i].Name)
			if slices.ContainsFunc(figures[v.Note], func(told string) bool { return strings.TrimPrefix(told, "≈ ") == name }) {
				continue
			}
			if v.Method == model.Approximate && len(figures[v.Note]) == 0 {
				name = "≈ " + name
			}
			figures[v.Note] = append(figures[v.Note], name)
		}
	}
	return lists.Map(notes, func(note string) string {
		return chart.Clean(fmt.Sprintf("%s: %s", lists.Join(figures[note], maxSameFor), note))
	})
}
