package pitfall

import (
	"fmt"
	"math"
	"slices"

	"nines/cmd/internal/quantity"
	"nines/model"
	"nines/model/dist"
)

// renewalNote returns a note for a component that wears out and has maintenance, which does not make it new. It returns
// nil unless the component's estimated downtime is at least 15 % higher than if each maintenance replaced it. Only the
// first component of each maintenance is checked, and inspections are skipped.
func (c *misreadingCheck) renewalNote() *model.Diagnostic {
	sys := c.System
	for _, m := range sys.Maintenances {
		// Skip inspections. Takes lists the components to work on, and only the first is checked.
		if m.Inspects || len(m.Takes) == 0 || m.Takes[0] == model.None {
			continue
		}
		p := &sys.Parts[m.Takes[0]]
		// m.Every is the interval between maintenances. The Every of a failure mode is its time to failure.
		i := slices.IndexFunc(p.Modes, func(mode model.Mode) bool { return wearsOut(mode, m.Every) })
		// A slot is an artificial part that represents the maintenance of p. Its repair time is the length of the work.
		slot := &sys.Parts[m.Slots[0]]
		if i < 0 || len(slot.Modes) == 0 {
			continue
		}
		life := p.Modes[i].Every
		repair := meanOf(p.Modes[i].Detect) + p.Modes[i].Repair.Mean()
		work := meanOf(slot.Modes[0].Repair)
		// As written, the component is down for its failures, and otherwise for the share of time that maintenance
		// takes.
		fromFailures := repair / (life.Mean() + repair)
		written := fromFailures + (1-fromFailures)*work/m.Every
		renewed := ageReplacement(life, m.Every, repair, work) // the unavailability if maintenance made it new
		if written < smallFactor*renewed {
			continue
		}
		return &model.Diagnostic{
			Code: "N327",
			Pos:  m.Pos,
			Summary: fmt.Sprintf("Maintenance does not make `%s` new, so it keeps wearing out. If it is replaced at "+
				"that age, wear and maintenance take it down for about %s per year, not %s.",
				declaredName(p), quantity.Duration(renewed*model.Year), quantity.Duration(written*model.Year)),
			Help: fmt.Sprintf("To replace it, remove the maintenance and add `fails every fixed(%s) repair %s` to `%s`.",
				durationLiteral(m.Every), durationLiteral(work), declaredName(p)),
		}
	}
	return nil
}

// wearsOut reports whether a failure mode becomes more likely with age. It does if its failure rate at its mean life is
// higher than halfway through the first maintenance interval. Fixed and exponential lives, permanent failures and
// failures to start do not count as wear.
func wearsOut(mode model.Mode, interval float64) bool {
	life := mode.Every // the distribution of the time to failure
	_, isFixed := life.(dist.Fixed)
	if isFixed || mode.Repair == nil || mode.Starts != nil || dist.Memoryless(life) {
		return false
	}
	return life.Hazard(life.Mean()) > life.Hazard(interval/2)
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

// durationLiteral writes a duration in seconds in the model language, in the largest unit that gives a whole number,
// such as "90m". If no unit does, it writes a fraction of seconds.
func durationLiteral(seconds float64) string {
	units := []struct {
		name   string
		length float64
	}{
		{name: "y", length: model.Year},
		{name: "d", length: day},
		{name: "h", length: 3600},
		{name: "m", length: 60},
		{name: "s", length: 1},
		{name: "ms", length: 1e-3},
	}
	for _, unit := range units {
		count := math.Round(seconds / unit.length)
		if quantity.Same(count*unit.length, seconds) {
			return fmt.Sprintf("%.0f%s", count, unit.name)
		}
	}
	return fmt.Sprintf("%gs", seconds)
}
