package parts

import (
	"fmt"
	"slices"
	"strings"

	"nines/dsl/internal/diag"
	"nines/dsl/syntax"
	"nines/model"
)

// A longFault is a failure that lasts at least as long as the mean life before it.
type longFault struct {
	subject string
	clause  *syntax.Fails
	mode    model.Mode
	down    float64 // the mean seconds to detect and repair it
}

// noteIfMostlyDown records the failure m for WarnIfMostlyDown, if it is a longFault. It comes from the clause f of s.
func (b *Builder) noteIfMostlyDown(s Subject, f *syntax.Fails, m model.Mode) {
	if m.Every == nil || m.Repair == nil {
		return
	}
	down := m.Repair.Mean()
	if m.Detect != nil { // also the length of a hang, which is never noticed while it lasts
		down += m.Detect.Mean()
	}
	if down >= m.Every.Mean() {
		b.longFaults = append(b.longFaults, longFault{subject: s.Name, clause: f, mode: m, down: down})
	}
}

// WarnIfMostlyDown warns of each failure that keeps its subject down at least half of the time. It needs the maintenance,
// because renewals can make such a failure rare.
func (b *Builder) WarnIfMostlyDown() {
	for _, f := range b.longFaults {
		if b.isMadeRare(f) {
			continue
		}
		up := diag.SecondsText(f.mode.Every.Mean())
		down := diag.SecondsText(f.down)
		if f.clause.Mode == syntax.Hang {
			b.Report("W124", f.clause.Span,
				"`%s` is down at least half of the time: it hangs after %s on average, and stays hung for %s.", f.subject, up, down).
				Help("%s whether the times after `every` and `for` are swapped.", monthsOrCheck(f.clause))
			continue
		}
		b.Report("W124", f.clause.Span,
			"`%s` is down at least half of the time: it fails after %s on average and takes %s to recover.", f.subject, up, down).
			Help("%s whether the time between failures and the repair time are swapped.", monthsOrCheck(f.clause))
	}
}

// isMadeRare reports whether renewals keep all parts with the failure f working for longer than f lasts.
func (b *Builder) isMadeRare(f longFault) (isRare bool) {
	isSame := func(m model.Mode) bool { return m.Pos == f.mode.Pos }
	for part, p := range b.Sys.Parts {
		if !slices.ContainsFunc(p.Modes, isSame) {
			continue
		}
		if b.Sys.MeanTimeToFailure(part, f.mode.Every) <= f.down {
			return false
		}
		isRare = true
	}
	return isRare
}

// monthsOrCheck begins the help for a time to failure that is too short. It offers months if f has the unit `m`.
func monthsOrCheck(f *syntax.Fails) string {
	if n, isNumber := f.Every.(*syntax.Number); isNumber && strings.TrimLeft(n.Text, "0123456789.") == "m" {
		return fmt.Sprintf("`m` means minutes, so write `%so` for months. Otherwise check", n.Text)
	}
	return "Check"
}
