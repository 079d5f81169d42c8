package cmd

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/output/report"
	"nines/cmd/internal/words/failure"
	"nines/dsl"
	"nines/model"
)

// conditions holds the values of --fail-if.
type conditions []condition

// A condition is something that makes diff fail. It is either an event, such as "requirement breaks", or a change of a
// measure, such as "availability drops 5%".
type condition struct {
	text        string        // as written, with single spaces
	measure     model.Measure // the measure that changes; "" for an event
	direction   string        // drops, rises or worsens
	maxDowntime float64       // the allowed change of unavailability; 0 unless the amount is like 10m/y
	maxRelative float64       // the allowed change as a share of the old value; 0 unless the amount is like 5%
}

// The events that a condition may name.
const (
	requirementBreaks  = "requirement breaks"
	requirementFails   = "requirement fails"
	singlePointAppears = "single point appears"
)

// The directions in which a measure may change.
const (
	drops   = "drops"
	rises   = "rises"
	worsens = "worsens" // drops if more is better, as for availability, and otherwise rises
)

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
func parseCondition(s string) (condition, error) {
	words := strings.Fields(s)
	c := condition{text: strings.Join(words, " ")}
	if slices.Contains([]string{requirementBreaks, requirementFails, singlePointAppears}, c.text) {
		return c, nil
	}
	if len(words) < 2 || len(words) > 3 {
		return c, usageError(conditionHint, "A condition names an event, or a measure and a direction.")
	}
	c.measure = model.Measure(words[0])
	c.direction = words[1]
	measures := measureNames()
	isMeasure := slices.Contains(measures, words[0]) || c.measure == oldAvailability // the former name still works
	if !isMeasure {
		return c, usageError(failure.DidYouMean(words[0], measures), "There is no measure `%s`.", c.measure)
	}
	directions := []string{drops, rises, worsens}
	if !slices.Contains(directions, c.direction) {
		return c, usageError(failure.DidYouMean(c.direction, directions),
			"`%s` is not a direction of change.", c.direction)
	}
	if len(words) == 2 {
		return c, nil
	}
	err := c.setAmount(words[2])
	return c, err
}

// setAmount sets c.maxRelative from a percentage such as 5%, or c.maxDowntime from a downtime per period such as
// 10m/y. It returns an error for any other text, and for a downtime if the measure is not availability, unavailability
// or downtime.
func (c *condition) setAmount(amount string) error {
	if !strings.Contains(amount, "/") {
		relative, err := dsl.Probability(amount)
		if err != nil {
			return usageError(amountHint, "`%s` is neither a percentage up to 100%% nor a downtime per period.", amount)
		}
		c.maxRelative = relative.P
		return nil
	}
	downtimeMeasures := []model.Measure{oldAvailability, model.Availability, model.Unavailability, model.Downtime}
	if !slices.Contains(downtimeMeasures, c.measure) {
		return usageError(fmt.Sprintf("Give a percentage, as in `--fail-if '%s %s 5%%'`.", c.measure, c.direction),
			"An amount of downtime such as `%s` applies only to availability and downtime.", amount)
	}
	availability, err := parseAvailability(amount)
	c.maxDowntime = availability.Q // Q is the complement, so this is the unavailability
	return err
}

const (
	conditionHint = "Write a condition such as 'requirement breaks', 'single point appears' or " +
		"'availability drops 10m/y'."
	amountHint = "Write the amount like `5%` or `10m/y`."
)

// check tests the conditions against two reports and their difference d. failed lists the conditions that are true, and
// is never nil. unclear lists the conditions that the results are too imprecise to decide. Each entry has the form
// "condition (names)", with the names of the affected services, requirements or single points of failure.
func (c conditions) check(d *report.Diff, before, after *report.Report) (failed, unclear []string) {
	failed = []string{}
	for _, condition := range c {
		var certain, possible []string
		switch condition.text {
		case requirementBreaks:
			certain = d.Broken(false /* only requirements that were met before */)
		case requirementFails:
			certain = d.Broken(true /* also new requirements that are not met */)
		case singlePointAppears:
			certain = d.NewSingles() // single points of failure that are new or worse
		default: // The condition is about a measure.
			edited := len(d.Changes) > 0
			certain, possible = condition.violations(before, after, edited)
		}
		if len(certain) > 0 {
			failed = append(failed, fmt.Sprintf("%s (%s)", condition.text, strings.Join(certain, ", ")))
		} else if len(possible) > 0 {
			unclear = append(unclear, fmt.Sprintf("%s (%s)", condition.text, strings.Join(possible, ", ")))
		}
	}
	return failed, unclear
}

// violations returns the services whose measure certainly changes more than allowed, and the services for which the
// results are too imprecise to tell. It skips services that are not in both reports. The flag edited says whether any
// statement of the model has changed.
func (c *condition) violations(before, after *report.Report, edited bool) (certain, possible []string) {
	for _, result := range after.Results {
		old := before.ResultOf(result.Name)
		if old == nil {
			continue
		}
		switch c.judge(old.Measures, result.Measures, edited) {
		case violated:
			certain = append(certain, result.Name)
		case maybeViolated:
			possible = append(possible, result.Name)
		}
	}
	return certain, possible
}

// A judgment says whether a measure has changed more than a condition allows.
type judgment int

const (
	notViolated   judgment = iota
	maybeViolated          // the results are too imprecise to tell
	violated
)

// judge compares the measure of c in the old and the new results of one service. The flag edited says whether any
// statement of the model has changed.
func (c *condition) judge(before, after report.Measures, edited bool) judgment {
	oldValue, oldKnown := before.Find(c.measure)
	newValue, newKnown := after.Find(c.measure)
	if !oldKnown || !newKnown {
		// A solver that finds only bounds on the unavailability may omit other measures. If the model was edited,
		// such a measure may have changed without showing in the results.
		if edited && (onlyBounded(before) || onlyBounded(after)) {
			return maybeViolated
		}
		return notViolated
	}
	// The values may be known only within bounds, so the allowed change and the actual change are both ranges.
	leastAllowed, mostAllowed := c.allowedChange(oldValue)
	leastChange, mostChange := c.change(oldValue, newValue)
	surelyTooLarge := leastChange > mostAllowed
	maybeTooLarge := mostChange > leastAllowed
	// moved is false if the values differ only by rounding, or if their bounds overlap. Wide bounds can overlap
	// despite a real change, so mayHaveMoved allows for that.
	moved := report.Moved(before, after, c.measure)
	mayHaveMoved := moved || report.MayHaveMoved(before, after, c.measure, edited)
	switch {
	case surelyTooLarge && moved:
		return violated
	case maybeTooLarge && mayHaveMoved:
		return maybeViolated
	}
	return notViolated
}

// allowedChange returns how much c lets the measure change from old, in the unit of the measure. The result is a range,
// because old may be known only within bounds. For example, 10% of a value between 50 and 60 allows a change of 5 to 6.
// If c has no amount, both results are 0.
func (c *condition) allowedChange(old model.Value) (least, most float64) {
	if c.maxRelative > 0 {
		old = report.WithBounds(old)
		return c.maxRelative * math.Abs(old.Low), c.maxRelative * math.Abs(old.High)
	}
	allowed := c.maxDowntime
	if c.measure == model.Downtime {
		allowed *= model.Year // from a share of the time to seconds per year
	}
	return allowed, allowed
}

// change returns bounds on how far the measure has moved from before to after. They are positive if it has moved in
// the direction that c names, such as "drops" or "worsens". A probability near 1 is compared by its complement, which
// loses fewer digits to rounding.
func (c *condition) change(before, after model.Value) (least, most float64) {
	watchesDecrease := c.direction == drops
	if c.direction == worsens {
		watchesDecrease = c.measure.MoreIsBetter()
	}
	if c.measure.NearOne() && before.Value > 0.5 {
		before = before.Not() // 1 - before
		after = after.Not()
		watchesDecrease = !watchesDecrease
	}
	// Give values without bounds a Low and a High that equal the value.
	before = report.WithBounds(before)
	after = report.WithBounds(after)
	if watchesDecrease {
		return before.Low - after.High, before.High - after.Low
	}
	return after.Low - before.High, after.High - before.Low
}

// onlyBounded reports whether the unavailability is unknown or only bounded. Then a missing measure may exist, but
// could not be found.
func onlyBounded(r report.Measures) bool {
	v, known := r.Find(model.Unavailability)
	return !known || v.Bounded
}
