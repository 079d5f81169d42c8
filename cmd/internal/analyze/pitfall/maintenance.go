package pitfall

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"

	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// sharedWindowNote returns a note if a maintenance looks like one shared window but is not. For example, a maintenance
// takes three replicas out together `for 1h`. Each replica then draws its own exponential time, so on average the last
// one returns after more than an hour.
//
// It returns nil unless a fixed time would change the downtime by at least 15 %. It skips inspections, announced
// maintenance, and models that name the exponential distribution.
func (c *misreadingCheck) sharedWindowNote() *model.Diagnostic {
	if c.choosesExponential() {
		return nil
	}
	for _, m := range c.System.Maintenances {
		takesSeveralAtOnce := m.Together >= 2 && len(m.Takes) >= 2
		if m.Inspects || m.Announced || !takesSeveralAtOnce {
			continue
		}
		// The work on each component is modeled as an extra part with one failure mode. The repair time of that mode
		// is the duration of the work.
		workParts := m.Slots
		duration := c.System.Parts[workParts[0]].Modes[0].Repair
		if !isExponential(duration) {
			continue
		}
		useFixedDuration := func(sys *model.System) {
			for _, part := range workParts {
				editModes(&sys.Parts[part], func(mode *model.Mode) { mode.Repair = asFixed(mode.Repair) })
			}
		}
		for _, t := range c.topTargetsAffectedBy(m.Takes) {
			downtimes := c.compare(t, smallFactor, maySimulate, useFixedDuration)
			if downtimes == nil {
				continue
			}
			length := quantity.Literal(duration.Mean())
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

// untimedMaintenanceNote returns a note if a maintenance misses a service's `hours` only because it has no start time.
// For example, a weekly maintenance starts at midnight by default, and the service counts downtime only from 9 to 17.
//
// It returns nil unless a start at the beginning of the hours would change the downtime by at least 15 %. It skips
// inspections and announced maintenance.
func (c *misreadingCheck) untimedMaintenanceNote() *model.Diagnostic {
	for i, m := range c.System.Maintenances {
		if m.Inspects || m.Announced || c.statesStart(m) {
			continue
		}
		for _, t := range c.System.Targets {
			if t.Hours == nil || startsInHours(m, t.Hours) || !c.affects(m.Takes, t) {
				continue
			}
			// Move the first round to the start of the hours. A model allows that only within the first interval.
			opening := t.Hours.Next(0) // in seconds since Monday at 00:00
			if opening > m.Every {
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

// statesStart reports whether the model gives m a start time. Any time other than the default counts. So does a time
// of day, a weekday or `from` in the source line of m.
func (c *misreadingCheck) statesStart(m model.Maintenance) bool {
	if m.First != m.Every { // by default, the first round starts after one interval
		return true
	}
	line := c.lineAt(m.Pos)
	// The hours of the service may be on the same line, so look only between `maintenance` and `hours`.
	start := max(0, strings.Index(line, "maintenance"))
	clause, _, _ := strings.Cut(line[start:], "hours")
	return clockTime.MatchString(clause) || fromOrWeekday.MatchString(clause)
}

// startsInHours reports whether a round of m may start during hours. It assumes so if the interval between rounds is
// not a whole number of days.
func startsInHours(m model.Maintenance, hours *model.Hours) bool {
	if math.Mod(m.Every, day) != 0 {
		return true // the time of day changes from round to round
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
