package compare

import (
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/analyze/gate"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/cli/flagtype"
	"nines/cmd/internal/words/failure"
	"nines/dsl"
	"nines/model"
)

// conditions holds the values of --fail-if.
type conditions []gate.Condition

// Set parses s with parseCondition and appends the condition. If s is invalid, it returns the error and adds nothing.
func (c *conditions) Set(s string) error {
	parsed, err := parseCondition(s)
	if err != nil {
		return err
	}
	*c = append(*c, parsed)
	return nil
}

// parseCondition parses the name of an event, such as "requirement breaks", or MEASURE DIRECTION [AMOUNT], such as
// "availability drops 10m/y". Without an amount, no change is allowed. Any other text gives a usage error.
func parseCondition(s string) (gate.Condition, error) {
	words := strings.Fields(s)
	c := gate.Condition{Text: strings.Join(words, " ")}
	events := []string{gate.RequirementBreaks, gate.RequirementFails, gate.RequirementWorsens, gate.SinglePointAppears}
	if slices.Contains(events, c.Text) {
		return c, nil
	}
	if len(words) > 0 && words[0] == "requirement" {
		return c, exit.Usage(`Write "requirement breaks", "requirement fails" or "requirement worsens".`,
			"There is no condition `%s`.", c.Text)
	}
	if len(words) < 2 || len(words) > 3 {
		return c, exit.Usage(conditionHint, "A condition names an event, or a measure and a direction.")
	}
	c.Measure = model.Measure(words[0])
	c.Direction = words[1]
	measures := measureNames()
	isMeasure := slices.Contains(measures, words[0]) || c.Measure == oldAvailability // the former name still works
	if !isMeasure {
		return c, exit.Usage(failure.DidYouMean(words[0], measures), "There is no measure `%s`.", c.Measure)
	}
	directions := []string{gate.Drops, gate.Rises, gate.Worsens}
	if !slices.Contains(directions, c.Direction) {
		return c, exit.Usage(failure.DidYouMean(c.Direction, directions),
			"`%s` is not a direction of change.", c.Direction)
	}
	if len(words) == 2 {
		return c, nil
	}
	err := setAmount(&c, words[2])
	return c, err
}

// setAmount sets c.MaxRelative from a percentage such as 5%, or c.MaxDowntime from a downtime per period such as
// 10m/y. It returns an error for any other text, and for a downtime if the measure is not availability, unavailability,
// downtime or planned downtime.
func setAmount(c *gate.Condition, amount string) error {
	if !strings.Contains(amount, "/") {
		relative, err := dsl.Probability(amount)
		if err != nil {
			return exit.Usage(amountHint, "`%s` is neither a percentage up to 100%% nor a downtime per period.", amount)
		}
		c.MaxRelative = relative.P
		return nil
	}
	downtimeMeasures := []model.Measure{
		oldAvailability, model.Availability, model.Unavailability, model.Downtime, model.Planned,
	}
	if !slices.Contains(downtimeMeasures, c.Measure) {
		return exit.Usage(fmt.Sprintf("Give a percentage, as in `--fail-if \"%s %s 5%%\"`.", c.Measure, c.Direction),
			"An amount of downtime such as `%s` applies only to availability, downtime and planned downtime.", amount)
	}
	availability, err := flagtype.ParseAvailability(amount)
	c.MaxDowntime = availability.Q * model.Year
	return err
}

const (
	conditionHint = `Write a condition such as "requirement breaks", "single point appears" or ` +
		`"availability drops 10m/y".`
	amountHint = "Write the amount like `5%`, or a downtime like `10m/y`."
)
