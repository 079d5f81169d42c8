package reading

import (
	"math"
	"slices"

	"nines/cmd/internal/words/quantity"
	"nines/dsl"
	"nines/dsl/syntax"
	"nines/model"
)

// crewHours finds `crew 2 hours ...`. These look like the hours of the crew, but they are the service hours.
func (f *finder) crewHours() {
	for crew, open := range neighbors[*syntax.RepairedBy, *syntax.Open](f) {
		i := slices.IndexFunc(f.sys.Crews, func(c model.Crew) bool { return contains(crew, c.Pos) })
		if i < 0 {
			continue
		}
		edits := []model.Edit{replace(open, "")}
		for _, c := range f.failuresOf(f.sys.Crews[i].Parts) {
			if m, _ := f.modeOf(c); m.Shift == nil && m.NeedsRepairer() {
				edits = append(edits, after(c, " during "+open.Hours.Text))
			}
		}
		f.add(crew, edits...).
			means("`hours` says when the downtime of the service counts, not when its crew works.").
			otherwise("If these are the crew's hours").
			help("For working hours, replace `hours` with `during`, and move it after the `repair` time of each component.").
			confirm("put `hours` on a line of its own")
	}
}

// deploysAfterHours describes the compiler's reading of deploys that mostly fall outside the service hours.
func (f *finder) deploysAfterHours() {
	isShort := func(t model.Target) bool { return t.Over == 0 && t.Hours.Share() <= 1/differsMuch.Factor }
	for r, t := range f.compiled(dsl.UntimedDeploys, isShort) {
		r.means("Deploys happen around the clock, so only %.0f %% of them fall in the `hours` of `%s`.", 100*t.Hours.Share(), t.Name).
			otherwise("If you deploy only in those hours")
	}
}

// isInDays reports whether t is a plain time such as "2d" or "1 week".
func isInDays(t syntax.Time) bool {
	n, ok := t.(*syntax.Number)
	return ok && len(n.Terms()) == 1 && slices.Contains([]string{"d", "w"}, n.Terms()[0].Unit)
}

// workingDays finds `repair 1d during ...`, which means 24 working hours.
func (f *finder) workingDays() {
	const longestWorkingDay = 16 * 3600
	for s, c := range clauses[*syntax.Fails](f) {
		if !isInDays(c.Repair) {
			continue
		}
		m, _ := f.modeOf(c)
		if m == nil || m.Shift == nil || m.Shift.OnCall {
			continue
		}
		workingDay := meanWorkingDay(m.Shift.Hours)
		days := m.Repair.Mean() / day
		if days < 1 || workingDay > longestWorkingDay {
			continue
		}
		meant := quantity.Literal(math.Round(days*workingDay/60) * 60)
		f.add(c, replace(c.Repair, meant)).
			means("The repair of `%s` advances only in working hours, so %s takes %.2g working days.",
				nameOf(s), syntax.Written(c.Repair), m.Repair.Mean()/workingDay).
			otherwise("With %.3g working days", days).
			help("For %.3g working days, write `repair %s`.", days, meant)
	}
}

// meanWorkingDay returns the mean length of a working day in seconds. It divides the weekly total of hours by the
// number of days that have any working time.
func meanWorkingDay(hours *model.Hours) float64 {
	// Until(t) is the working time between the start of the week and t.
	days := 0.0
	for start := 0.0; start < model.Week; start += day {
		if hours.Until(start+day) > hours.Until(start) {
			days++
		}
	}
	return hours.Until(model.Week) / days
}
