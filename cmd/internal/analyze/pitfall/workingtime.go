package pitfall

import (
	"fmt"
	"math"
	"regexp"
	"slices"

	"nines/cmd/internal/words/quantity"
	"nines/model"
	"nines/model/dist"
)

// repairInDays matches a plain repair time that is written in days or weeks, such as "repair 2d" or "mttr 1 week".
var repairInDays = regexp.MustCompile(`\b(repair|mttr) +[\d.]+ ?(d|w|days?|weeks?)\b`)

// workingDaysNote returns a note for a repair time that is written in days, although the repair advances only in
// working hours. For example, `repair 1d` means 24 working hours, which is three eight-hour days. The author probably
// meant one working day.
//
// The note gives the downtime with the intended repair time, if that is quick to calculate. There is no note if the
// downtime differs by less than 15 %, or if a working day has more than 16 hours.
func (c *misreadingCheck) workingDaysNote() *model.Diagnostic {
	for part := range c.System.Parts {
		for _, m := range c.System.Parts[part].DeclaredModes() {
			if note := c.workingDaysNoteFor(part, m); note != nil {
				return note
			}
		}
	}
	return nil
}

// workingDaysNoteFor returns the note of workingDaysNote for the failure mode m of a part, or nil if it needs none.
func (c *misreadingCheck) workingDaysNoteFor(part int, m model.Mode) *model.Diagnostic {
	pausesAfterHours := m.Shift != nil && !m.Shift.OnCall // Shift holds the working hours of the repairers
	if !pausesAfterHours || !isExponential(m.Repair) || m.Repair.Mean() < day {
		return nil
	}
	const longestWorkingDay = day / mediumFactor // 16 hours
	workingDay := meanWorkingDay(m.Shift.Hours)
	if workingDay > longestWorkingDay || !repairInDays.MatchString(c.lineAt(m.Pos)) {
		return nil
	}
	tops := c.topTargetsAffectedBy([]int{part}) // the top-level services that depend on the component
	if len(tops) == 0 {
		return nil
	}
	// With `repair 2d` and an eight-hour working day, written is 48 hours, days is 2, and meant is 16 hours.
	written := m.Repair.Mean()
	days := written / day
	meant := math.Round(days*workingDay/60) * 60 // rounded to whole minutes
	note := &model.Diagnostic{
		Code: "N335",
		Pos:  m.Pos,
		Summary: fmt.Sprintf("The repair of `%s` advances only in working hours, so %s takes %.2g working days.",
			declaredName(&c.System.Parts[part]), quantity.Literal(written), written/workingDay),
		Help: fmt.Sprintf("For %.3g working days, write `repair %s`.", days, quantity.Literal(meant)),
	}
	downtimes := c.evaluateChange(tops[0], maySimulate, func(sys *model.System) { setWorkingRepair(sys, m.Pos, meant) })
	if downtimes == nil { // the downtime is too hard to calculate
		return note
	}
	if !differByFactor(downtimes.written, downtimes.changed, smallFactor) {
		return nil
	}
	note.Summary += fmt.Sprintf(" With %.3g working days, %s.", days, downtimes)
	return note
}

// setWorkingRepair sets the mean repair time of the failure mode that is declared at a position, in every replica. It
// changes only repairs that are limited to working hours. sys must come from editableCopy.
func setWorkingRepair(sys *model.System, at model.Pos, mean float64) {
	for i := range sys.Parts {
		editModes(&sys.Parts[i], func(m *model.Mode) {
			if m.Pos == at && m.Shift != nil {
				m.Repair = dist.Exponential{MeanTime: mean}
			}
		})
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

// missionHoursNote returns a note for a requirement such as reliability(8h) on a service with `hours`. The period
// starts on Monday at 00:00, not when the service opens, and only the service hours in it count. There is no note if
// the period is a week or longer, or if the service is open on Monday at 00:00.
func (c *misreadingCheck) missionHoursNote() *model.Diagnostic {
	sys := c.System
	i := slices.IndexFunc(sys.Requirements, func(q model.Requirement) bool {
		hours := sys.Targets[q.Target].Hours
		isShort := q.At > 0 && q.At < model.Week // At is the period, as in reliability(8h)
		if q.Measure != model.Reliability || !isShort || hours == nil {
			return false
		}
		return !hours.Open(0) // the service is closed on Monday at 00:00
	})
	if i < 0 {
		return nil
	}
	q := sys.Requirements[i]
	t := sys.Targets[q.Target]
	return &model.Diagnostic{
		Code: "N336",
		Pos:  q.Pos,
		Summary: fmt.Sprintf("This period of %s starts on Monday at 00:00, not when the `hours` of `%s` begin. "+
			"Outages count for only %s of it.", quantity.Literal(q.At), t.Name, quantity.Duration(t.Hours.Until(q.At))),
		Help: "For a job that must run without an outage for the whole period, remove `hours`.",
	}
}

// day is the length of a day in seconds.
const day = 24 * 3600
