package pitfall

import (
	"fmt"
	"slices"

	"nines/dsl"
	"nines/model"
)

// commonRepairNote returns a note for a common cause whose components each have their own exponential repair time. The
// first of them is then back much sooner than the stated repair time. It returns nil unless fixed repair times change
// the downtime by a factor of 1.5. It also returns nil if the model names the exponential distribution, or if the
// loader has already noted the separate repairs.
func (c *misreadingCheck) commonRepairNote() *model.Diagnostic {
	isNoted := func(d model.Diagnostic) bool { return d.Code == dsl.SeparateRepairs }
	if c.choosesExponential() || slices.ContainsFunc(c.Diagnostics, isNoted) {
		return nil
	}
	for _, s := range c.System.Shocks {
		// A shock is an event that takes down several components (Parts). Common marks a `common cause`.
		if !s.Common || len(s.Parts) < 2 {
			continue
		}
		modes := c.System.Parts[s.Parts[0]].DeclaredModes()
		if len(modes) == 0 || !isExponential(modes[0].Repair) {
			continue
		}
		repair := modes[0].Repair.Mean()
		// With fixed repair times, all components stay down for the whole repair after each common failure. With
		// exponential ones, the first of n components is back after a time that is n times shorter.
		rate := 0.0 // common failures per second
		for _, strike := range s.Strikes {
			rate += 1 / strike.Every.Mean() // Every is the time between failures of this kind
		}
		added := rate * repair * (1 - 1/float64(len(s.Parts))) // the unavailability that fixed times would add
		for _, t := range c.topsAffectedBy(s.Parts) {          // the top-level services that depend on those components
			written, known := c.asWritten(t)                      // the unavailability in the unchanged model
			if !known || added < (mediumFactor-1)*written.Value { // too little to raise the downtime by that factor
				continue
			}
			// Evaluate t with fixed repair times. found is nil unless the downtime changes by mediumFactor.
			found := c.compare(t, mediumFactor, maySimulate, func(sys *model.System) {
				for _, part := range s.Parts {
					editModes(&sys.Parts[part], func(m *model.Mode) { m.Repair = fixed(m.Repair) })
				}
			})
			if found == nil {
				continue
			}
			return &model.Diagnostic{
				Code: "N334",
				Pos:  s.Pos,
				Summary: fmt.Sprintf("After a `common cause`, each replica has its own random repair time, so the first "+
					"is back in much less than %s. If they all take that long, %s.", literal(repair), found),
				Help: fmt.Sprintf("If the replicas come back together, write `repair fixed(%s)`.", literal(repair)),
			}
		}
	}
	return nil
}
