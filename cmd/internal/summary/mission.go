package summary

import (
	"slices"

	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// This file words the results for a mission, which is a period that starts with every component new.

// addMissionResults adds the results for the mission that the headline does not give. The availability appears if
// opts.Timed is set, or if the steady state is misleading because some components are never repaired. The chance of no
// outage appears only with opts.Timed.
func (b *builder) addMissionResults(opts Options) {
	if b.Measure == model.Reliability {
		return
	}
	if b.Measure == model.Durability && b.service.MissionDurability != nil {
		b.addLine("First year", b.show(b.service, durabilityNines(b.service))+" nines of durability")
	}
	misleading := b.Measure == model.Availability && len(b.service.Unrepaired) > 0
	if v, known := b.service.finiteValue(model.IntervalAvailability); known && (opts.Timed || misleading) {
		line := b.addLine("First "+quantity.Period(v.At), b.show(b.service, v)+" available")
		if misleading {
			line.Definitions = []string{"(yearly values assume that unrepaired components are dead)"}
		}
	}
	if !opts.Timed {
		return
	}
	if v, known := b.service.finiteValue(model.Reliability); known {
		b.addLine("No outage in "+quantity.Period(v.At), b.show(b.service, v)+" chance")
	} else if absence := b.service.AbsenceOf(model.Reliability); absence != nil && absence.Open && !absence.Limit {
		b.addLine("Reliability", b.showUnknown(b.service, model.Reliability))
	}
}

// headlineDurability returns the nines of durability for the headline, and the phrase that names their period.
func (b *builder) headlineDurability() (nines model.Value, period string) {
	if nines, known := missionDurabilityNines(b.service); known {
		return nines, overMission(nines.At)
	}
	nines = durabilityNines(b.service)
	if len(b.service.Unrepaired) > 0 {
		return nines, inFirstYear
	}
	return nines, "per year"
}

// inFirstYear names the period of a yearly durability that falls in later years, as unrepaired components fail.
const inFirstYear = "in the first year"

func overMission(length float64) string { return "over the " + quantity.Period(length) + " mission" }

// missionDurabilityNines returns the nines of durability of s over the mission, and whether they are known.
func missionDurabilityNines(s *Service) (model.Value, bool) {
	if s.MissionDurability == nil {
		return model.Value{}, false
	}
	return ninesOfDurability(s.MissionDurability.Not()), true
}

// durabilityNines returns the nines of durability of s over a year.
func durabilityNines(s *Service) model.Value {
	loss, _ := s.Find(model.DataLoss)
	return ninesOfDurability(loss)
}

// HasPartialFailures reports whether some cut set makes only a share of the requests fail.
func HasPartialFailures(x *model.Explanation) bool {
	return slices.ContainsFunc(x.Cuts.Listed, IsPartial)
}

// IsPartial reports whether a cut set makes only some of the requests fail. UpTolerance allows for rounding errors.
func IsPartial(c model.Cut) bool { return c.Failing < 1-model.UpTolerance }
