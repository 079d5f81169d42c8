package summary

import (
	"cmp"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// A loss has the words for one kind of judge.Focus.
type loss struct {
	noun    string // as in "causes of outages"; the period follows, if isWithin is set
	divided string // as in "12 % of first outages"
	measure string // as in "the MTTF goes from"

	// amountHead is the heading for the amount of a cause, which is a value of amountOf. It is "" if the measure is a
	// mean time, which has no parts.
	amountHead string
	amountOf   model.Measure

	better, worse string // a change, as in "job: longer MTTF"

	isWithin bool
}

// meanTime returns the loss for a mean time until an outage.
func meanTime(noun, divided, measure string) loss {
	return loss{
		noun:    noun,
		divided: divided,
		measure: measure,
		better:  "longer " + measure,
		worse:   "shorter " + measure,
	}
}

// losses has a row for the downtime, and for each measure that judge.CanBeFocus accepts.
var losses = map[model.Measure]loss{
	"": {noun: "downtime", divided: "downtime", measure: "downtime", amountHead: "DOWN/YEAR", amountOf: model.Downtime},
	model.Outages: {
		noun:       "outages",
		divided:    "outages",
		measure:    "outages per year",
		amountHead: "PER YEAR",
		amountOf:   model.Outages,
		better:     "fewer outages per year",
		worse:      "more outages per year",
	},
	model.Failures: {
		noun:    "outages",
		divided: "outages",
		measure: "outages",
		better:  "fewer outages",
		worse:   "more outages",
	},
	model.MTBF:   meanTime("outages", "outages", "MTBF"),
	model.MeanUp: meanTime("outages", "outages", "mean uptime"),
	model.MTTF:   meanTime("the first outage", "first outages", "MTTF"),
	model.Reliability: {
		noun:       "failure",
		divided:    "failures",
		measure:    "reliability",
		amountHead: "CHANCE",
		amountOf:   model.Degraded, // any share that is usually close to 0
		better:     "more likely to survive the mission",
		worse:      "less likely to survive the mission",
		isWithin:   true,
	},
}

// FocusOf returns the loss to explain for the service of r, and the missed requirement behind that choice, if any. An
// unmet SLO comes first, then a missed limit on outages, and then the headline result. A service that ends up down for
// good has no downtime to explain.
func (s Story) FocusOf(r model.Result) (judge.Focus, *model.Verdict) {
	own := s.About(r.Target.Name)
	endsDown := EndsDown(s.System, r)
	if v := own.missedLimitOnOutages(); v != nil && (endsDown || own.UnmetSLO() == "") {
		return judge.FocusOn(v.Requirement), v
	}
	if endsDown {
		return judge.Focus{Measure: model.Reliability}, nil
	}
	return judge.Focus{}, nil
}

// OutageMiss returns the first verdict on a missed requirement that has a Focus. It is nil if an SLO is unmet.
func (s Story) OutageMiss() *model.Verdict {
	if s.UnmetSLO() != "" {
		return nil
	}
	return s.missedLimitOnOutages()
}

func (s Story) missedLimitOnOutages() *model.Verdict {
	for _, v := range s.Missed() {
		// The causes and fixes of a long-run average come from the steady state, so the service must not end up down.
		t := s.System.Targets[v.Requirement.Target]
		r := s.ResultOf(cmp.Or(judge.ViewOf(s.System, t), t.Name))
		hasEnded := v.Requirement.Measure.AssumesRepair() && r != nil && EndsDown(s.System, *r)
		if judge.FocusOn(v.Requirement).IsSet() && !hasEnded {
			return &v
		}
	}
	return nil
}

// LossNoun returns what follows "causes of", such as "failure within 1 y".
func LossNoun(f judge.Focus) string {
	l := losses[f.Measure]
	if l.isWithin && f.At > 0 {
		return l.noun + " within " + quantity.Period(f.At)
	}
	return l.noun + countingOver(f)
}

// countingOver returns a suffix such as " over 5 min", or "" if all outages count.
func countingOver(f judge.Focus) string {
	if f.Over == 0 {
		return ""
	}
	return " over " + quantity.Period(f.Over)
}

// DividedLoss returns what a share is of, such as "first outages".
func DividedLoss(f judge.Focus) string { return losses[f.Measure].divided + countingOver(f) }

// MeasureName returns the name of the measure for a sentence, such as "MTTF".
func MeasureName(f judge.Focus) string { return losses[f.Measure].measure }

// MeasureChange returns the words for a change of the measure, such as "shorter MTTF". f must be set.
func MeasureChange(f judge.Focus, isWorse bool) string {
	if isWorse {
		return losses[f.Measure].worse
	}
	return losses[f.Measure].better
}

// AmountHead returns the heading for the amounts of the causes, or "" if they have only shares.
func AmountHead(f judge.Focus) string { return losses[f.Measure].amountHead }

// AfterHead returns the heading for the measure after a change, such as "MTTF AFTER".
func AfterHead(f judge.Focus) string {
	return strings.ToUpper(strings.Replace(MeasureName(f), " per ", "/", 1)) + " AFTER"
}

// AmountName returns the name of the number that the causes divide, for a sentence.
func AmountName(f judge.Focus) string {
	if f.Measure == model.Reliability {
		return "the chance of " + LossNoun(f)
	}
	if isMeanTime := f.Measure.Unit() == model.MTTF.Unit(); isMeanTime {
		return "the failure rate (1 / " + MeasureName(f) + ")"
	}
	return "how often outages occur"
}

// GoalChange returns a sentence on what the steps of a plan do to the measure of its Goal.
func GoalChange(p *model.Plan) string {
	measure := MeasureName(judge.FocusOfPlan(p))
	before := AfterText(p.Goal.Before)
	if len(p.Steps) == 0 {
		return UpperFirst(measure) + ": " + before + "."
	}
	subject := quantity.Plural(len(p.Steps), "The change takes", "The %d changes take")
	return subject + " the " + measure + " from " + before + " to " + AfterText(p.Goal.After) + "."
}
