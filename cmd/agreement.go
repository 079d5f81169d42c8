package cmd

import (
	"fmt"
	"maps"
	"slices"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/dsl"
	"nines/dsl/draft"
	"nines/model"
)

// An agreement checks that a model reproduces the data that it was made from. Every command that writes such a model
// calls checkAgreement before it writes, and showAgreement afterward.
type agreement struct {
	report.Measured
	model.Problems
	help  string // for a model that disagrees
	isNew bool   // the model was made for all rows, so it disagrees if it lacks one that had downtime
}

// agreementTolerance is the largest difference from the observed downtime that gets no warning, as a share of it.
const agreementTolerance = 0.2

// checkAgreement evaluates the text of a model, and returns it with a comment for each decisive row that it fails to
// reproduce.
func (p *program) checkAgreement(a *agreement, file string, text []byte) []byte {
	const listed = 5
	var names, differing, unchecked []string
	for _, r := range a.Rows {
		names = append(names, r.Name)
	}
	withTargets, targets := draft.WithTargets(text, names)
	values := p.quickUnavailabilities(file, withTargets, slices.Collect(maps.Values(targets)))
	sentences := map[string]string{}
	for i := range a.Rows {
		r := &a.Rows[i]
		r.Model = values[targets[r.Name]]
		isDeclared := targets[r.Name] != ""
		switch {
		case !r.Decisive || r.Observed == nil:
		case !isDeclared && (!a.isNew || *r.Observed == 0):
		case isDeclared && r.Model == nil:
			unchecked = append(unchecked, r.Name)
		case !isDeclared,
			r.Model.Value < (1-agreementTolerance)**r.Observed,
			r.Model.Value > (1+agreementTolerance)*(*r.Observed+r.Unsure):
			observed, modeled := a.Downtimes(*r)
			if !isDeclared {
				modeled = "no failures"
			}
			sentences[r.Name] = fmt.Sprintf("%s was down for %s in %s, but the model gave it %s.",
				r.Name, observed, quantity.Duration(a.Watched(*r)), modeled)
			differing = append(differing, r.Name)
		}
	}
	if differing != nil {
		a.Report(model.Warning, draft.DisagreementCode, model.Pos{}, a.help,
			"The model differs from the observed downtime of %s by more than %.0f %%.",
			lists.And(lists.Few(differing, listed)), 100*agreementTolerance)
	}
	if unchecked != nil {
		a.Report(model.Warning, draft.DisagreementCode, model.Pos{},
			"Run `nines eval MODEL --service NAME`, which may take long if there are many partial dependencies.",
			"The model was not compared with the data of %s, because it gives no quick result.",
			lists.Join(unchecked, listed))
	}
	return draft.WithDisagreements(text, names, sentences)
}

// showAgreement prints the comparison and the diagnostics, given the values of --update and --output.
func (p *program) showAgreement(a *agreement, update, output string) {
	p.endProgressLine()
	w := p.stdout
	if output == stdio && (update == "" || update == stdio) { // the model went there
		w = p.stderr
	}
	if update != "" || output == stdio {
		fmt.Fprintln(w)
	}
	fmt.Fprint(w, a.Text(p.style(w)))
	p.showDiagnostics(a.Diagnostics, model.Note)
}

// compileImported compiles the text of a model without showing diagnostics. After an error, its System is nil.
func (p *program) compileImported(file string, text []byte) *compiled.Model {
	texts := maps.Clone(p.files.Texts)
	texts[file] = text
	source := compiled.Model{
		Paths:  []string{file},
		Texts:  texts,
		Source: dsl.Parse(file, text),
		Open:   p.files.OpenUsed,
	}
	return source.Compile(p.ctx, compiled.Variant{})
}

// quickUnavailabilities evaluates some targets of a model. It leaves out those that have no quick result.
func (p *program) quickUnavailabilities(file string, text []byte, targets []string) map[string]*model.Value {
	p.showProgress("checking the model")
	defer p.endProgressLine()
	m := p.compileImported(file, text)
	if m.System == nil {
		return nil
	}
	m.System = m.System.Hard()
	q := analyze.Question{Measures: []model.Measure{model.Availability}, LongRun: true}
	for _, t := range m.System.Targets {
		if slices.Contains(targets, t.Name) && partialCalls(m.System, t) <= maxPartialCalls {
			q.Targets = append(q.Targets, t.Name)
		}
	}
	if q.Targets == nil {
		return nil
	}
	a := &analyze.Analyzer{Model: m, Options: p.analysisOptions(&modelFlags{})}
	a.Typing = true // limits the effort
	answer, err := a.Results(p.ctx, q)
	if err != nil {
		return nil
	}
	values := map[string]*model.Value{}
	for _, result := range answer.Results {
		if v, has := result.Find(model.Unavailability); has && quantity.Finite(v.Value) {
			values[result.Target.Name] = &v
		}
	}
	return values
}

// maxPartialCalls limits the partial dependencies of a target that is evaluated. Each can double the work of both
// engines. The limit was chosen with BenchmarkImportPrometheus.
const maxPartialCalls = 50

// partialCalls returns the number of direct and indirect dependencies that only some requests to a target need.
func partialCalls(sys *model.System, t model.Target) int {
	isOther := func(node int) bool { return sys.Nodes[node].Kind != model.Else && sys.Nodes[node].Kind != model.Mix }
	return len(slices.DeleteFunc(sys.HardBelow(t.Node), isOther))
}
