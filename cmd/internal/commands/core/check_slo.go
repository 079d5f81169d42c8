package core

import (
	"fmt"
	"slices"

	"nines/cmd/internal/analyze/replay"
	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/exit"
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
	checked     bool // some SLO got a verdict
	diagnostics []model.Diagnostic
}

// readSLOs reads the files of --slo into f.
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
	var ok bool
	f.slos, f.diagnostics, ok = slo.Read(files...)
	if !ok {
		return p.RejectFiles(names, f.diagnostics...)
	}
	if f.paths != nil && f.slos == nil {
		return exit.Usage("Give --slo the YAML files of Sloth, Pyrra or OpenSLO.",
			"There are no SLOs in %s.", failure.LastName(lists.Or(f.paths)))
	}
	f.matcher = slo.NewMatcher(f.slos, f.servicesOf)
	return nil
}

// servicesOf returns the names that the service of an SLO may have in a model.
func (f *sloFiles) servicesOf(s slo.SLO) []string {
	for _, r := range f.renames {
		if r.Matches(s.Name) || slices.ContainsFunc(s.Services, r.Matches) {
			return []string{r.To}
		}
	}
	return s.Services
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
			q.Details = slices.Insert(q.Details, 0, fmt.Sprintf("from %s:%d (%s)", q.File, q.Line, f.slos[k].Name))
		}
	}
}

// leftOut returns the diagnostics of the files, and one for each SLO and each --map that had no effect.
func (f *sloFiles) leftOut() []model.Diagnostic {
	var names []string
	for _, s := range f.slos {
		names = append(names, s.Name)
		names = append(names, s.Services...)
	}
	return slices.Concat(f.diagnostics, f.matcher.LeftOut(), replay.UnusedRenames(f.renames, names, "the SLO files"))
}
