package pitfall

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"

	"nines/model"
)

// A maintenance works on the components in Takes, and takes at most Together of them out of service at a time. It
// repeats in rounds. The first round begins at the time First, and Every is the interval between rounds. Times are in
// seconds since a Monday at 00:00. The `hours` of a service are the times of the week at which its downtime counts.

// sharedWindowNote returns a note for a maintenance that takes several components out together for an exponential
// time. Each component then gets a random time of its own, so the last one returns later than the stated time. It
// returns nil unless a fixed time changes the downtime by at least 15 %. It skips inspections, announced maintenance,
// and models that name the exponential distribution.
func (c *misreadingCheck) sharedWindowNote() *model.Diagnostic {
	if c.choosesExponential() {
		return nil
	}
	for _, m := range c.System.Maintenances {
		takesSeveralAtOnce := m.Together >= 2 && len(m.Takes) >= 2
		if m.Inspects || m.Announced || !takesSeveralAtOnce {
			continue
		}
		// A slot is an artificial part that represents the maintenance of one component. Its repair is the work.
		work := c.System.Parts[m.Slots[0]].Modes[0].Repair
		if !isExponential(work) {
			continue
		}
		fixWork := func(sys *model.System) {
			for _, slot := range m.Slots {
				editModes(&sys.Parts[slot], func(mode *model.Mode) { mode.Repair = asFixed(mode.Repair) })
			}
		}
		for _, t := range c.topTargetsAffectedBy(m.Takes) {
			downtimes := c.compare(t, smallFactor, maySimulate, fixWork)
			if downtimes == nil {
				continue
			}
			length := durationLiteral(work.Mean())
			return &model.Diagnostic{
				Code: "N332",
				Pos:  m.Pos,
				Summary: fmt.Sprintf("`for %s` gives each component its own random time, so they do not return together. "+
					"If the maintenance takes exactly %s, %s.", length, length, downtimes),
				Help: fmt.Sprintf("For a window of a constant length, write `for fixed(%s)`.", length),
			}
		}
	}
	return nil
}

// These match the options that say when a maintenance starts.
var (
	clockTime     = regexp.MustCompile(`\d:\d\d`)                                                // as in 2:00
	fromOrWeekday = regexp.MustCompile(`(?i)\b(from|mon|tue|wed|thu|fri|sat|sun)(\b|[a-z]*day)`) // as in tue or Tuesday
)

// untimedMaintenanceNote returns a note for a maintenance without a start time, if a service has `hours` that the
// maintenance never starts in. It returns nil unless starting at the beginning of those hours changes the downtime by
// at least 15 %. It skips inspections and announced maintenance.
func (c *misreadingCheck) untimedMaintenanceNote() *model.Diagnostic {
	for i, m := range c.System.Maintenances {
		if m.Inspects || m.Announced || c.statesStart(m) {
			continue
		}
		for _, t := range c.System.Targets {
			if t.Hours == nil || startsInHours(m, t.Hours) || !c.affects(m.Takes, t) {
				continue
			}
			opening := t.Hours.Next(0) // the first time of the week at which the hours begin
			if opening > m.Every {     // the first round cannot be later than one interval
				continue
			}
			downtimes := c.compare(t, smallFactor, maySimulate, func(sys *model.System) {
				sys.Maintenances = slices.Clone(sys.Maintenances)
				sys.Maintenances[i].First = opening
			})
			if downtimes == nil {
				continue
			}
			return &model.Diagnostic{
				Code: "N333",
				Pos:  m.Pos,
				Summary: fmt.Sprintf("This maintenance has no start time, so it starts at midnight, outside the `hours` "+
					"of `%s`. If it starts when those hours begin, %s.", t.Name, downtimes),
				Help: fmt.Sprintf("Add the time of day at which it starts, such as %s, before `for`.", timeOfDay(opening)),
			}
		}
	}
	return nil
}

// statesStart reports whether the source of m says when it starts. It does if the first round is not at the default
// time, or if the maintenance's line has a time of day, a weekday or `from` before any `hours`.
func (c *misreadingCheck) statesStart(m model.Maintenance) bool {
	if m.First != m.Every { // the default is one interval
		return true
	}
	line := c.lineAt(m.Pos)
	// The hours of the service may be on the same line, so look only between `maintenance` and `hours`.
	start := max(0, strings.Index(line, "maintenance"))
	clause, _, _ := strings.Cut(line[start:], "hours")
	return clockTime.MatchString(clause) || fromOrWeekday.MatchString(clause)
}

// startsInHours reports whether any round of m starts during hours, or at a time other than midnight.
func startsInHours(m model.Maintenance, hours *model.Hours) bool {
	if math.Mod(m.Every, day) != 0 {
		return true // the rounds move through the day
	}
	// The interval is a whole number of days, so seven rounds reach every weekday on which a round ever starts.
	const daysPerWeek = 7
	for round := range daysPerWeek {
		if hours.Open(m.First + float64(round)*m.Every) {
			return true
		}
	}
	return false
}

// day is the length of a day in seconds.
const day = 24 * 3600

// timeOfDay formats a time of the week, in seconds, as hours and minutes.
func timeOfDay(seconds float64) string {
	minutes := int(seconds) % day / 60
	return fmt.Sprintf("%02d:%02d", minutes/60, minutes%60)
}

// affects reports whether t depends on any of parts.
func (c *misreadingCheck) affects(parts []int, t model.Target) bool {
	isListed := func(part int) bool { return slices.Contains(parts, part) }
	return slices.ContainsFunc(c.System.Around(t.Node), isListed) // Around lists the parts that can affect t
}

// topTargetsAffectedBy returns the top-level services and systems that depend on any of parts.
func (c *misreadingCheck) topTargetsAffectedBy(parts []int) []model.Target {
	var affected []model.Target
	for _, t := range c.topTargets {
		if c.affects(parts, t.Target) {
			affected = append(affected, t.Target)
		}
	}
	return affected
}
