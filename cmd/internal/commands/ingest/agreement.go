package ingest

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/disk"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/output/report/listings"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/dsl"
	"nines/dsl/draft"
	"nines/model"
)

// An agreement checks that a model reproduces the data that it was made from. Every command that writes such a model
// calls checkAgreement before it writes, and showAgreement afterward.
type agreement struct {
	listings.Measured
	model.Problems
	help  string // for a model that disagrees
	isNew bool   // the model was made for all rows, so it disagrees if it lacks one that had downtime
}

// agreementTolerance is the largest difference from the observed downtime that gets no warning, as a share of it.
const agreementTolerance = 0.2

// checkAgreement evaluates the text of a model, and returns it with a comment for each decisive row that it fails to
// reproduce.
func checkAgreement(p *cli.Program, a *agreement, file string, text []byte) []byte {
	const listed = 5
	var names, differing, harmless, unchecked []string
	for _, r := range a.Rows {
		names = append(names, r.Name)
	}
	withTargets, targets := draft.WithTargets(text, names)
	m := compileImported(p, file, withTargets)
	results := quickResults(p, m, slices.Collect(maps.Values(targets)), model.Availability)
	sentences := map[string]string{}
	for i := range a.Rows {
		r := &a.Rows[i]
		r.Model = finiteValue(results[targets[r.Name]], model.Unavailability)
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
			if excuse := excuse(p, a, r, m, targets[r.Name]); excuse != "" {
				sentences[r.Name] += " " + excuse
				harmless = append(harmless, r.Name)
			} else {
				differing = append(differing, r.Name)
			}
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
	return draft.WithDisagreements(text, names, harmless, sentences)
}

// excuse returns a sentence that says why the difference between a row and its target in m is no sign of an error. It
// returns "" if it may be one.
func excuse(p *cli.Program, a *agreement, r *listings.MeasuredRow, m *compiled.Model, target string) string {
	const (
		resolution = 60   // seconds; metrics and most tables are no more precise
		smallShare = 1e-3 // of the period
		mostUnseen = 3    // if more outages are expected, the chance of seeing none is below 5 %
	)
	if r.Model == nil {
		return ""
	}
	period := a.Watched(*r)
	excess := (r.Model.Value - *r.Observed) * period
	if math.Abs(excess) < min(resolution, smallShare*period) {
		return "The difference is under a minute."
	}
	var outages, downtime float64
	for _, row := range a.Rows {
		outages += float64(row.Outages)
		downtime += row.Downtime
	}
	// An outage that the service did not have could reach it in the model, through a wrong dependency.
	if !a.Monitored || excess < 0 || downtime > (1+agreementTolerance)**r.Observed*period {
		return ""
	}
	result := quickResults(p, m, []string{target}, model.Outages, model.MeanOutage)[target]
	perYear, length := finiteValue(result, model.Outages), finiteValue(result, model.MeanOutage)
	if perYear == nil || length == nil {
		return ""
	}
	expected := perYear.Value * period / model.Year
	comesFromOutages := excess <= (1+agreementTolerance)*(expected*length.Value-downtime) // and not from steady errors
	if !comesFromOutages || expected-outages > mostUnseen {
		return ""
	}
	return "Its rarer failures may have missed that period by chance."
}

// showAgreement prints the comparison and the diagnostics, given the values of --update and --output.
func showAgreement(p *cli.Program, a *agreement, update, output string) {
	p.EndProgressLine()
	w := p.Stdout
	if output == disk.Stdio && (update == "" || update == disk.Stdio) { // the model went there
		w = p.Stderr
	}
	if update != "" || output == disk.Stdio {
		fmt.Fprintln(w)
	}
	fmt.Fprint(w, a.Text(p.Style(w)))
	p.ShowDiagnostics(a.Diagnostics, model.Note)
}

// compileImported compiles the text of a model without showing diagnostics. After an error, its System is nil.
func compileImported(p *cli.Program, file string, text []byte) *compiled.Model {
	texts := maps.Clone(p.Files.Texts)
	texts[file] = text
	source := compiled.Model{
		Paths:  []string{file},
		Texts:  texts,
		Source: dsl.Parse(file, text),
		Open:   p.Files.OpenUsed,
	}
	return source.Compile(p.Ctx, compiled.Variant{})
}

// quickResults evaluates some targets of a model. It leaves out those that have no quick result.
func quickResults(p *cli.Program, whole *compiled.Model, targets []string, measures ...model.Measure) map[string]model.Result {
	p.ShowProgress("checking the model")
	defer p.EndProgressLine()
	m := *whole
	if m.System == nil {
		return nil
	}
	m.System = m.System.Hard()
	q := analyze.Question{Measures: measures, LongRun: true}
	for _, t := range m.System.Targets {
		if slices.Contains(targets, t.Name) && partialCalls(m.System, t) <= maxPartialCalls {
			q.Targets = append(q.Targets, t.Name)
		}
	}
	if q.Targets == nil {
		return nil
	}
	a := &analyze.Analyzer{Model: &m, Options: p.AnalysisOptions(&cli.ModelFlags{})}
	a.Typing = true // limits the effort
	answer, err := a.Results(p.Ctx, q)
	if err != nil {
		return nil
	}
	results := map[string]model.Result{}
	for _, result := range answer.Results {
		results[result.Target.Name] = result
	}
	return results
}

// finiteValue returns a measure of a result, or nil if it is missing or not finite.
func finiteValue(result model.Result, m model.Measure) *model.Value {
	if v, has := result.Find(m); has && quantity.Finite(v.Value) {
		return &v
	}
	return nil
}

// maxPartialCalls limits the partial dependencies of a target that is evaluated. Each can double the work of both
// engines. The limit was chosen with BenchmarkImportPrometheus.
const maxPartialCalls = 50

// partialCalls returns the number of direct and indirect dependencies that only some requests to a target need.
func partialCalls(sys *model.System, t model.Target) int {
	isOther := func(node int) bool { return sys.Nodes[node].Kind != model.Else && sys.Nodes[node].Kind != model.Mix }
	return len(slices.DeleteFunc(sys.HardBelow(t.Node), isOther))
}
