package compare

import (
	"nines/cmd/internal/analyze/gate"
	"nines/cmd/internal/cli"
	"nines/model"
)

// oldAvailability is the name that the measure availability had in version 1 of the results.
const oldAvailability = "served"

// measureNames returns the names of all measures that the result of a service can have.
func measureNames() []string {
	var names []string
	for _, m := range gate.Measures() {
		names = append(names, string(m))
	}
	return names
}

// upgradeMeasureName returns name as a measure, without checking that it exists. For the outdated name "served", it
// prints a note and returns model.Availability.
func upgradeMeasureName(p *cli.Program, name string) model.Measure {
	if name != oldAvailability {
		return model.Measure(name)
	}
	note := model.Diagnostic{
		Severity: model.Note,
		Code:     "N312",
		Summary:  "The measure `served` has been renamed to `availability`. The old name still works.",
	}
	p.ShowDiagnostics([]model.Diagnostic{note}, model.Note)
	return model.Availability
}
