package model

// This file describes objectives. An objective is a requirement whose measure belongs to no target, because it depends
// on the requirement's own settings. For example, the share of outages that end in time depends on the time limit. Each
// objective has a result of its own.

// Recovered is the share of outages, or of drills, after which a target is up within Requirement.Within.
const Recovered Measure = "recovered"

// Answered is the share of all requests that succeed within Requirement.Within.
const Answered Measure = "answered"

// objectiveMeasures lists the measures of objectives. They have no name in the language, and no table shows them.
var objectiveMeasures = [...]measureInfo{
	{
		measure: Recovered, called: "share of recoveries in time", unit: "1", subject: ofOutages,
		traits: nearOne | byHours | byUpAt,
	}, {
		measure: Answered, called: "share of requests answered in time", unit: "1", subject: ofIncidents,
		traits: nearOne | assumesRepair,
	}, {
		measure: RPO, called: "RPO", unit: "s", subject: ofDesign,
		traits: lowerIsBetter,
	}, {
		measure: MeanLoss, called: "mean loss of writes", unit: "s", subject: ofIncidents,
		traits: lowerIsBetter,
	}, {
		measure: LossEvents, called: "count of data losses", unit: "1/y", subject: ofIncidents,
		traits: lowerIsBetter,
	}, {
		measure: WindowsMet, called: "share of windows that meet the RPO", unit: "1", subject: ofIncidents,
		traits: nearOne,
	}, {
		measure: WindowMiss, called: "share of missed windows", unit: "1", subject: ofIncidents,
		traits: lowerIsBetter,
	}, {
		measure: Pages, called: "page count", unit: "1/y", subject: ofIncidents,
		traits: lowerIsBetter,
	}, {
		measure: TimeToPage, called: "time until a page", unit: "s", subject: ofIncidents,
		traits: lowerIsBetter,
	}, {
		measure: UnpagedBudget, called: "error budget that burns with no page", unit: "1", subject: ofIncidents,
		traits: lowerIsBetter,
	},
}

// ResultMeasures returns all measures that a result can have: those of Measures, and then those of objectives.
func ResultMeasures() []Measure {
	list := Measures()
	for i := range objectiveMeasures {
		list = append(list, objectiveMeasures[i].measure)
	}
	return list
}

// info returns the description of a measure of ResultMeasures, or nil for any other measure.
func (m Measure) info() *measureInfo {
	if i := m.index(); i >= 0 {
		return &measures[i]
	}
	for i := range objectiveMeasures {
		if objectiveMeasures[i].measure == m {
			return &objectiveMeasures[i]
		}
	}
	return nil
}

// IsObjective reports whether q has a result of its own. The results of its target then lack its measure.
func (q *Requirement) IsObjective() bool { return q.Objective != "" }
