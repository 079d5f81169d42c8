package pitfall

import (
	"fmt"
	"slices"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/quantity"
	"nines/model"
	"nines/model/dist"
)

// renewalNote returns a note if the author may expect maintenance to renew a component that wears out. Without
// `renews`, maintenance does not reset the age of a component.
//
// It returns nil unless the component has at least 15 % more downtime than it would have with renewal. It checks only
// the first component of each maintenance, and skips inspections.
func (c *misreadingCheck) renewalNote() *model.Diagnostic {
	sys := c.System
	for _, m := range sys.Maintenances {
		hasComponent := len(m.Takes) > 0 && m.Takes[0] != model.None
		if m.Inspects || !hasComponent || sys.RenewalInterval(m.Takes[0]) > 0 {
			continue
		}
		p := &sys.Parts[m.Takes[0]]
		interval := m.Every // the time between maintenances
		i := slices.IndexFunc(p.Modes, func(mode model.Mode) bool { return wearsOut(mode, interval) })
		slot := &sys.Parts[m.Slots[0]]
		if i < 0 || len(slot.Modes) == 0 {
			continue
		}
		life := p.Modes[i].Every
		repair := meanOf(p.Modes[i].Detect) + p.Modes[i].Repair.Mean()
		work := meanOf(slot.Modes[0].Repair)
		// Compare the unavailability without and with renewal.
		fromFailures := repair / (life.Mean() + repair)
		asWritten := fromFailures + (1-fromFailures)*work/interval // failures plus maintenance
		renewed := ageReplacement(life, interval, repair, work)
		if asWritten < smallFactor*renewed { // less than 15 % worse
			continue
		}
		help := fmt.Sprintf("To replace it at that age, remove the maintenance and add `fails every fixed(%s) repair %s` to `%s`.",
			quantity.Literal(interval), quantity.Literal(work), declaredName(p))
		isWhole := func(part int) bool { return sys.Parts[part].Kind != model.Component }
		if !slices.ContainsFunc(m.Takes, isWhole) {
			help = "If each round restarts or replaces it, add `renews` after the times of the maintenance. " + help
		}
		return &model.Diagnostic{
			Code: "N327",
			Pos:  m.Pos,
			Summary: fmt.Sprintf("Maintenance does not make `%s` new, so it keeps wearing out. If it is replaced at "+
				"that age, wear and maintenance take it down for about %s per year, not %s.",
				declaredName(p), quantity.Duration(renewed*model.Year), quantity.Duration(asWritten*model.Year)),
			Help: help,
		}
	}
	return nil
}

// FailedByReplacement returns a note if maintenance with `renews` causes most of the failures in x, and these decide
// whether a service survives its mission. It is otherwise nil. x may be nil.
func FailedByReplacement(sys *model.System, x *judge.Focused) *model.Diagnostic {
	if x == nil || x.Focus.Measure != model.Reliability && x.Focus.Measure != model.MTTF {
		return nil
	}
	for _, m := range sys.Maintenances {
		if !m.Renews || m.Announced {
			continue
		}
		share := 0.0
		for _, cost := range x.Budget {
			isCause := func(slot int) bool { return sys.PartEvent(slot).Name == cost.Subject() }
			if cost.Cause == model.MaintenanceCause && slices.ContainsFunc(m.Slots, isCause) {
				share += cost.Share
			}
		}
		if share > 0.5 {
			return &model.Diagnostic{
				Severity: model.Note,
				Code:     "N340",
				Pos:      m.Pos,
				Summary:  fmt.Sprintf("The scheduled replacement is itself the main failure of `%s`.", x.Target.Name),
				Help:     announceHelp,
			}
		}
	}
	return nil
}

// wearsOut reports whether a failure mode becomes more likely with age. interval is the time between maintenances.
// Fixed and exponential lifetimes, permanent failures and failures to start do not count as wear.
func wearsOut(mode model.Mode, interval float64) bool {
	life := mode.Every // the distribution of the time to failure
	_, isFixed := life.(dist.Fixed)
	if isFixed || mode.Repair == nil || mode.Starts != nil || dist.Memoryless(life) {
		return false
	}
	rateWhenYoung := life.Hazard(interval / 2) // halfway to the first maintenance
	rateWhenOld := life.Hazard(life.Mean())
	return rateWhenOld > rateWhenYoung
}

// ageReplacement returns the unavailability of a component that is renewed when it fails or reaches an age, whichever
// comes first. repair and work are the mean downtimes of the two cases. By the renewal reward theorem, the result is
// the mean downtime of a cycle divided by its mean length.
func ageReplacement(life dist.Law, age, repair, work float64) float64 {
	// The mean time up in a cycle is the integral of the survival function up to age. Calculate it with the midpoint
	// rule, and stop early at the age that only one in a billion components reaches.
	const steps = 1000
	step := min(age, life.SurvivalQuantile(1e-9)) / steps
	up := 0.0
	for i := range steps {
		up += step * life.Survival((float64(i)+0.5)*step)
	}
	down := life.CDF(age)*repair + life.Survival(age)*work // it either fails before that age, or reaches it
	return down / (up + down)
}

// meanOf returns the mean of a distribution, or 0 if it is nil.
func meanOf(law dist.Law) float64 {
	if law == nil {
		return 0
	}
	return law.Mean()
}
