package montecarlo

import (
	"fmt"

	"nines/model"
)

// CautionCode is the code of the notes which warn that confidence intervals may be too narrow.
const CautionCode = "N223"

// cautions returns notes on the results of the chosen targets that may be inaccurate or are missing. There is one note
// for each kind of problem, and it names all chosen targets that have the problem. The result is nil if there is none.
//
// A target is a system or service whose results are reported. chosen holds indexes of s.findings, which has the
// results of each target.
func (s *simulation) cautions(chosen []int) []model.Diagnostic {
	var notes []model.Diagnostic
	// add appends one note that names all chosen targets to which it applies, at the position of the first of them.
	add := func(code string, applies func(*finding) bool, format, help string) {
		note := model.Diagnostic{Severity: model.Note, Code: code, Help: help}
		var names []string
		for _, t := range chosen {
			if f := &s.findings[t]; applies(f) {
				if names == nil {
					note.Pos = f.Target.Pos
				}
				names = append(names, f.Target.Name)
			}
		}
		if names != nil {
			note.Summary = fmt.Sprintf(format, model.JoinNames(names))
			notes = append(notes, note)
		}
	}
	add(CautionCode, func(f *finding) bool { return f.fewRuns },
		"The confidence intervals for %s may be too narrow: most of the downtime comes from a few rare outages.", "")
	add(CautionCode, func(f *finding) bool { return f.missedRegular },
		"The downtime of %s may be too low: a component fails at fixed times, too rarely to show in the simulated time.",
		"")
	add(CautionCode, func(f *finding) bool { return f.widened },
		"The results for %s depend on which member of a standby is active, and failovers are too rare to simulate. "+
			"The confidence intervals were widened by an estimate of that difference.",
		"For narrower intervals, simulate with a horizon that covers at least 20 failovers.")
	add(model.RunTooLong.Code(), func(f *finding) bool { return f.longWindows },
		"The downtime per window is unknown for %s: "+model.RunTooLong.Because()+".", "Use a shorter window.")
	return notes
}
