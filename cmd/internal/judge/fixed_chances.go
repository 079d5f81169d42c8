package judge

import (
	"cmp"
	"fmt"

	"nines/cmd/internal/words/quantity"
	"nines/model"
	"nines/model/derive"
)

// HelpForFixedChances returns the advice for a limit on the reliability, if some components have a fixed probability and
// no other is repaired. The target then survives its mission if it is up at the end. A repair time would ask another
// question, because it turns each probability into recurring outages. The result is "" for any other requirement.
func HelpForFixedChances(sys *model.System, q *model.Requirement) string {
	target := sys.Targets[q.Target]
	if q.Measure != model.Reliability || !q.AtLeast || derive.UncountedOutages(sys, target.Node) == nil {
		return ""
	}
	facts := FactsOf(sys, target)
	if facts.Repaired {
		return ""
	}
	measure := string(model.Availability)
	if facts.Unrepaired != nil {
		measure = fmt.Sprintf("%s(%s)", model.PointAvailability, quantity.Literal(cmp.Or(q.At, sys.Mission)))
	}
	return fmt.Sprintf("With fixed probabilities, ask for the chance that %s works: `require %[1]s.%s >= %.12g%%`.",
		target.Name, measure, 100*q.Bound.P)
}
