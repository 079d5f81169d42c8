package report

import (
	"nines/cmd/internal/summary"
	"nines/model"
)

// A Step is the JSON form of one change in a plan.
type Step struct {
	Change         model.Change `json:"change" schema:"change"`              // the kind of change
	Text           string       `json:"text"`                                // the change, in words
	Subject        string       `json:"subject"`                             // the name of the first component, group or service that is changed
	Where          string       `json:"where,omitempty"`                     // the failure domain of a new replica, or the array of failure domains to spread replicas over
	Needed         bool         `json:"needed"`                              // true if no combination of the other changes tried reaches the target without this change
	Saved          float64      `json:"saved"`                               // the downtime that this change saves on top of the changes before it, in seconds per year
	Unavailability float64      `json:"unavailability" schema:"probability"` // the unavailability after this change and all changes before it
	Cost           *float64     `json:"cost,omitempty"`                      // added cost per month; absent if the change has no price
	PaysFrom       *float64     `json:"pays_from,omitempty"`                 // the cost of an hour of downtime above which the change pays off
	Edits          []Edit       `json:"edits"`                               // the edits of the model that make the change
	Assumes        []string     `json:"assumes,omitempty"`                   // the assumptions behind the predicted effect, in words
	Extent
}

// NewSteps converts the steps of a plan to their JSON form. The result is never nil.
func NewSteps(p *model.Plan) []Step {
	steps := []Step{}
	for _, s := range p.Steps {
		steps = append(steps, Step{
			Change:         ChangeOf(s.Improvement),
			Text:           s.String(),
			Subject:        s.Subject.Name,
			Where:          s.Where,
			Extent:         NewExtent(s.Improvement),
			Needed:         s.Needed,
			Saved:          s.Saved,
			Unavailability: s.Unavailability,
			Cost:           IfFinite(s.Cost),
			PaysFrom:       IfFinite(s.PaysFrom()),
			Edits:          NewEdits(s.Edits),
			Assumes:        summary.Assumptions(s.Improvement),
		})
	}
	return steps
}
