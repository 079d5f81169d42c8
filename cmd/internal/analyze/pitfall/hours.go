package pitfall

import (
	"fmt"
	"slices"
	"strings"

	"nines/model"
)

// crewHoursNote returns a note for a line such as `crew 2 hours ...`. The hours look like the working hours of the
// repair crew, but they are the service hours, during which downtime counts.
//
// The note gives the downtime with the hours read as working hours. It is omitted if the downtime would hardly change.
// If that downtime is too hard to calculate, the note appears without it, because such a line is rarely intended.
func (c *misreadingCheck) crewHoursNote() *model.Diagnostic {
	for _, crew := range c.System.Crews {
		if !saysCrewHours(c.lineAt(crew.Pos)) || len(crew.Parts) == 0 {
			continue
		}
		for _, t := range c.System.Targets {
			// Find the service that these hours belong to. It starts at or above the crew's line, and contains the
			// components that the crew repairs.
			isDeclaredAbove := t.Pos.File == crew.Pos.File && t.Pos.Line <= crew.Pos.Line
			if t.Hours == nil || !isDeclaredAbove || !slices.Contains(c.System.Inside(t.Node), crew.Parts[0]) {
				continue
			}
			downtimes := c.evaluateChange(t, maySimulate, func(sys *model.System) {
				moveHoursToRepairs(sys, crew.Parts)
			})
			note := &model.Diagnostic{
				Code:    "N323",
				Pos:     crew.Pos,
				Summary: fmt.Sprintf("`hours` says when the downtime of `%s` counts, not when its crew works.", t.Name),
				Help: "For working hours, replace `hours` with `during`, " +
					"and move it after the `repair` time of each component.",
			}
			if downtimes == nil { // the downtime is too hard to calculate
				return note
			}
			if differByFactor(downtimes.written, downtimes.changed, smallFactor) { // at least 15 % apart
				note.Summary += fmt.Sprintf(" If these are the crew's hours, %s.", downtimes)
				return note
			}
		}
	}
	return nil
}

// saysCrewHours reports whether the first `crew` in a line of a model begins the words `crew N hours`.
func saysCrewHours(line string) bool {
	words := strings.Fields(line)
	at := slices.Index(words, "crew")
	return at >= 0 && at+2 < len(words) && words[at+2] == "hours"
}

// moveHoursToRepairs removes the service hours from the only target of sys, and limits the repairs of parts to those
// hours instead. A repair that already has working hours keeps them. sys must come from editableCopy.
func moveHoursToRepairs(sys *model.System, parts []int) {
	hours := sys.Targets[0].Hours
	sys.Targets[0].Hours = nil
	for _, part := range parts {
		editModes(&sys.Parts[part], func(m *model.Mode) {
			if m.Shift == nil && m.NeedsRepairer() {
				m.Shift = &model.Shift{Hours: hours}
			}
		})
	}
}

// deployHoursNote returns a note for a service whose downtime counts only during its service hours, but whose deploys
// are spread over the whole week. Most of those deploys then do not count.
// It returns nil unless counting all deploys changes the downtime by a factor of 1.5 (mediumFactor).
func (c *misreadingCheck) deployHoursNote() *model.Diagnostic {
	for _, t := range c.System.Targets {
		if t.Hours == nil || t.Over > 0 { // Over is set for a target that counts only long outages.
			continue
		}
		deploys := c.unadjustedDeploys(t)
		// If the service hours are a quarter of the week, counting all deploys multiplies their rate by 4. With long
		// service hours, that factor is too small for a note.
		share := t.Hours.Share() // the fraction of the week that is service hours
		hasLongHours := share > 1/mediumFactor
		if deploys == nil || hasLongHours {
			continue
		}
		// Raise the rates so that all deploys fall in the service hours.
		downtimes := c.compare(t, mediumFactor, solverOnly, func(sys *model.System) {
			for _, i := range deploys {
				sys.Deploys[i].Rate /= share
			}
		})
		if downtimes == nil {
			continue
		}
		return &model.Diagnostic{
			Code: "N324",
			Pos:  c.System.Deploys[slices.Min(deploys)].Pos,
			Summary: fmt.Sprintf("Deploys happen around the clock, so only %.0f %% of them fall in the `hours` of `%s`. "+
				"If you deploy only in those hours, %s.", 100*share, t.Name, downtimes),
			Help: fmt.Sprintf("To count all deploys, multiply their rate, as in `deploys RATE * %.4g`.", 1/share),
		}
	}
	return nil
}

// unadjustedDeploys returns the indexes of the deploys that can take t down. It skips a rate that is written as a
// product, because its author has probably adjusted it to the service hours already.
func (c *misreadingCheck) unadjustedDeploys(t model.Target) []int {
	dependsOn := c.System.Below(t.Node) // by node
	var deploys []int
	for i, d := range c.System.Deploys {
		if dependsOn[d.Service] && d.Rate > 0 && !strings.Contains(c.lineAt(d.Pos), "*") {
			deploys = append(deploys, i)
		}
	}
	return deploys
}
