package core

import (
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/analyze/replay"
	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/input/slo"
	"nines/cmd/internal/output/report/checks"
	"nines/cmd/internal/words/failure"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// sloFiles holds the flags --slo and --map of `nines check`, and the SLOs that they name.
type sloFiles struct {
	paths   []string
	renames cli.Renames

	slos        []slo.SLO
	matcher     *slo.Matcher
	isValid     bool // the files have no errors
	checked     bool // some SLO got a verdict
	diagnostics []model.Diagnostic
}

// readSLOs reads the files of --slo into f. Their errors wait for leftOut, so that they reach every output.
func readSLOs(p *cli.Program, f *sloFiles) error {
	if f.paths == nil && f.renames != nil {
		return exit.Usage("Add `--slo FILE`, or leave out --map.", "--map applies only to the SLOs of --slo.")
	}
	names, err := p.Find(f.paths, ".yaml", ".yml")
	if err != nil {
		return err
	}
	var files []slo.File
	for _, name := range names {
		text, err := p.Files.Read(name)
		if err != nil {
			return err
		}
		files = append(files, slo.File{Name: name, Text: text})
	}
	f.slos, f.diagnostics, f.isValid = slo.Read(files...)
	if !f.isValid {
		f.slos = nil
		f.diagnostics = load.Redact(names, f.diagnostics) // A file may be a link to a secret.
	}
	f.matcher = slo.NewMatcher(f.slos, f.renamed)
	return nil
}

// renamed returns the services of each --map with the first pattern that matches one of some names.
func (f *sloFiles) renamed(names ...string) (services []string) {
	first := slices.IndexFunc(f.renames, func(r replay.Rename) bool { return slices.ContainsFunc(names, r.Matches) })
	for _, r := range f.renames {
		if first >= 0 && strings.EqualFold(r.Pattern, f.renames[first].Pattern) {
			services = append(services, r.To)
		}
	}
	return services
}

// label adds the position and the name of each SLO to its verdict.
func (f *sloFiles) label(check *checks.Check) {
	for i := range check.Requirements {
		q := &check.Requirements[i]
		k := slices.IndexFunc(f.slos, func(s slo.SLO) bool {
			return s.Pos.File == q.File && s.Pos.Line == q.Line && s.Pos.Column == q.Column
		})
		if k >= 0 {
			f.checked = true
			q.SLO = f.slos[k].Name
			q.Details = slices.Insert(q.Details, 0, fmt.Sprintf("from %s:%d (%s)", q.File, q.Line, q.SLO))
		}
	}
}

// leftOut returns the diagnostics of the files. If all models were checked, it adds one for each SLO and each --map that had
// no effect, and an error if no SLO got a verdict.
func (f *sloFiles) leftOut(isComplete bool) []model.Diagnostic {
	if !isComplete || !f.isValid {
		return f.diagnostics
	}
	var names []string
	for _, s := range f.slos {
		names = append(names, s.Names()...)
	}
	var found model.Problems
	switch {
	case f.paths == nil || f.checked:
	case f.slos == nil:
		found.Report(model.Error, slo.ErrorCode, model.Pos{}, "Give --slo the YAML files of Sloth, Pyrra or OpenSLO.",
			"There are no SLOs in %s.", failure.LastName(lists.Or(f.paths)))
	default:
		found.Report(model.Error, slo.ErrorCode, model.Pos{}, "Give --slo an SLO for the availability of a service that is checked.",
			"None of the SLOs of --slo could be checked.")
	}
	unused := replay.UnusedRenames(f.renames, names, "the SLO files")
	return slices.Concat(f.diagnostics, f.matcher.LeftOut(), unused, found.Diagnostics)
}
