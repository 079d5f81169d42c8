package core

import (
	"fmt"
	"slices"
	"strconv"

	"nines/cmd/internal/analyze/replay"
	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/input/slo"
	"nines/cmd/internal/output/report/checks"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/dsl"
	"nines/dsl/draft"
	"nines/model"
)

// sloFiles holds the flags --slo and --map of `nines check`, and the SLOs that they name.
type sloFiles struct {
	paths   []string
	renames cli.Renames

	slos        []slo.SLO
	matched     []bool // by SLO: some model has its service
	checked     bool   // some SLO got a verdict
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
			"There are no SLOs in %s.", lists.Or(f.paths))
	}
	f.matched = make([]bool, len(f.slos))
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

// addTo makes each SLO whose service is in a model a requirement of that model.
func (f *sloFiles) addTo(m *compiled.Model) {
	if m.System == nil || f.slos == nil {
		return
	}
	var services []string
	for _, s := range f.slos {
		services = append(services, f.servicesOf(s)...)
	}
	inModel := draft.ModelNames(m.Text(), lists.Unique(services))
	for i, s := range f.slos {
		if s.Unchecked != "" {
			continue
		}
		for _, service := range f.servicesOf(s) {
			if m.Require(inModel[service], requirementOf(s, inModel[service])) {
				f.matched[i] = true
				break
			}
		}
	}
}

// requirementOf returns the requirement that an `slo` statement with the same target and window would give.
func requirementOf(s slo.SLO, service string) model.Requirement {
	target := strconv.FormatFloat(s.Percent, 'f', -1, 64) + "%"
	bound, _ := dsl.Probability(target) // slo.Read has checked the range
	return model.Requirement{
		Text:    fmt.Sprintf("slo %s %s in %s", service, target, quantity.Literal(s.Window)),
		Measure: model.Availability,
		AtLeast: true,
		Bound:   bound,
		Window:  s.Window,
		Pos:     s.Pos,
	}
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

// leftOut returns the diagnostics of the files, and one for each SLO that no model was checked against.
func (f *sloFiles) leftOut() []model.Diagnostic {
	all := slices.Clone(f.diagnostics)
	var names []string
	for i, s := range f.slos {
		names = append(append(names, s.Name), s.Services...)
		switch {
		case s.Unchecked != "":
			all = append(all, model.Diagnostic{
				Severity: model.Note,
				Code:     "N286",
				Pos:      s.Pos,
				Summary:  fmt.Sprintf("`%s` (%s:%d) is not checked, because %s.", s.Name, s.Pos.File, s.Pos.Line, s.Unchecked),
			})
		case !f.matched[i]:
			all = append(all, model.Diagnostic{
				Severity: model.Warning,
				Code:     "W196",
				Pos:      s.Pos,
				Summary: fmt.Sprintf("`%s` is not checked, because no model has a service named %s.",
					s.Name, lists.Or(f.servicesOf(s))),
				Help: fmt.Sprintf("Name its service with `--map '%s=NAME'`.", s.Services[0]),
			})
		}
	}
	return append(all, replay.UnusedRenames(f.renames, names, "the SLO files")...)
}
