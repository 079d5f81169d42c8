package cmd

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/words/failure"
	"nines/cmd/internal/words/lists"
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
	requirementWorsens = "requirement worsens"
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
	if slices.Contains([]string{requirementBreaks, requirementFails, requirementWorsens, singlePointAppears}, c.text) {
		return c, nil
	}
	if len(words) > 0 && words[0] == "requirement" {
		return c, usageError("Write 'requirement breaks', 'requirement fails' or 'requirement worsens'.",
			"There is no condition `%s`.", c.text)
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
// 10m/y. It returns an error for any other text, and for a downtime if the measure is not availability, unavailability,
// downtime or planned downtime.
func (c *condition) setAmount(amount string) error {
	if !strings.Contains(amount, "/") {
		relative, err := dsl.Probability(amount)
		if err != nil {
			return usageError(amountHint, "`%s` is neither a percentage up to 100%% nor a downtime per period.", amount)
		}
		c.maxRelative = relative.P
		return nil
	}
	downtimeMeasures := []model.Measure{
		oldAvailability, model.Availability, model.Unavailability, model.Downtime, model.Planned,
	}
	if !slices.Contains(downtimeMeasures, c.measure) {
		return usageError(fmt.Sprintf("Give a percentage, as in `--fail-if '%s %s 5%%'`.", c.measure, c.direction),
			"An amount of downtime such as `%s` applies only to availability, downtime and planned downtime.", amount)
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

// A comparison holds two versions of a model and their difference. before is nil if the model is new.
type comparison struct {
	*report.Diff
	before, after *analyze.Version
	lostByImport  []string // the stores and workloads of the headline that an import no longer finds
}

// A gateOutcome sorts the conditions that are not false. Each entry has the form "condition (names)", with the names of
// the affected services, requirements or single points of failure.
type gateOutcome struct {
	failed     []string // true; never nil
	unmatched  []string // undecided, because something in the old version has no counterpart in the new one
	redefined  []string // undecided, because the versions define the measure differently
	unrepaired []string // undecided, because a service fails sooner, and is never repaired
	unknown    []string // undecided, because the model lacks an input
	missing    string   // what to add to the model for one of the unknown conditions
	unclear    []string // undecided, because the results are too imprecise
	hint       string   // how to decide one of the unclear conditions
	unchecked  []string // only the condition, because neither version has its measure
}

// check tests the conditions against a comparison.
func (c conditions) check(d *comparison) gateOutcome {
	outcome := gateOutcome{failed: []string{}}
	for _, condition := range c {
		var certain, possible, redefined, unrepaired, unknown []string
		var missing string
		unmatched := d.Unmatched()
		hint := "Allow more simulation, for example with `--time 2m`."
		switch condition.text {
		case requirementBreaks:
			certain, possible = d.Broken(false /* only requirements that were met before */)
		case requirementFails:
			certain, possible = d.Broken(true /* also new requirements that are not met */)
		case requirementWorsens:
			certain, possible = d.Worsened()
		case singlePointAppears:
			certain = d.NewSingles() // single points of failure that are new or worse
			possible = d.unoutlined()
			unmatched = append(unmatched, d.lostHeadline()...)
			hint = "Require that the service `survives any component`, and use `--fail-if 'requirement breaks'`."
		default: // The condition is about a measure.
			certain, possible, redefined = condition.violations(d)
			unrepaired = condition.failingSooner(d)
			unknown, missing = condition.hiddenChanges(d)
			unmatched = append(unmatched, d.lostHeadline()...)
			hint = "Write the limit as a `require` in the model, and use `--fail-if 'requirement breaks'`."
		}
		if unknown == nil {
			unknown, missing = condition.unloaded(d)
		}
		if unknown == nil && condition.watchesVerdicts() {
			unknown, missing = d.MissedIfShared, sharedDomainsHint
		}
		describe := func(names []string) string {
			return fmt.Sprintf("%s (%s)", condition.text, strings.Join(lists.Unique(names), ", "))
		}
		switch {
		case len(d.lostByImport) > 0: // A placeholder may have taken their place, so even a loss is in doubt.
			outcome.unknown = append(outcome.unknown, describe(d.lostByImport))
			outcome.missing = "The import no longer finds it. Correct the files or the model, or review the results by hand."
		case len(certain) > 0:
			outcome.failed = append(outcome.failed, describe(certain))
		case len(unmatched) > 0:
			outcome.unmatched = append(outcome.unmatched, describe(unmatched))
		case len(redefined) > 0:
			outcome.redefined = append(outcome.redefined, describe(redefined))
		case len(unrepaired) > 0:
			outcome.unrepaired = append(outcome.unrepaired, describe(unrepaired))
		case len(unknown) > 0:
			outcome.unknown = append(outcome.unknown, describe(unknown))
			outcome.missing = missing
		case len(possible) > 0:
			outcome.unclear = append(outcome.unclear, describe(possible))
			outcome.hint = hint
		case d.lacks(condition.measure):
			outcome.unchecked = append(outcome.unchecked, condition.text)
		}
	}
	return outcome
}

const sharedDomainsHint = "The change breaks this unless each copy of a service really has its own failure domains. " +
	"If the copies share them, declare them with `external` instead of `domain`. Otherwise review the results by hand."

// watchesVerdicts reports whether c is true if a requirement was met and no longer is.
func (c condition) watchesVerdicts() bool {
	return c.text == requirementBreaks || c.text == requirementFails
}

// unloaded lists the services or requirements for which c is in doubt, because the change removes a `demand` or a
// `capacity` that they depend on. help says what to add for one of them.
func (c condition) unloaded(d *comparison) (names []string, help string) {
	ignoresLoad := func(m model.Measure) bool { return m == model.RunningCost || m == model.RPO || m.OfData() }
	if d.before == nil || ignoresLoad(c.measure) || d.lacks(c.measure) {
		return nil, ""
	}
	names, help = d.after.DroppedCapacityChecks(d.before)
	if c.watchesVerdicts() || c.text == requirementWorsens {
		return d.RequirementsOn(names, ignoresLoad), help
	}
	return names, help
}

// lacks reports whether m is a measure that neither version has, such as the cost of a model without prices.
func (d *comparison) lacks(m model.Measure) bool {
	return m != "" && !d.after.HasMeasure(m) && (d.before == nil || !d.before.HasMeasure(m))
}

// lostHeadline lists the headline services of the old version that the new version lacks.
func (d *comparison) lostHeadline() []string {
	if d.before == nil {
		return nil
	}
	return slices.DeleteFunc(d.before.Headline(), func(name string) bool {
		return analyze.Counterparts(name, d.after.System.Targets) != nil
	})
}

// unoutlined lists the services of an edited model whose single points of failure could not be compared.
func (d *comparison) unoutlined() []string {
	if d.before == nil || len(d.Changes) == 0 {
		return nil
	}
	hasCuts := func(v *analyze.Version, name string) bool {
		return slices.ContainsFunc(v.Explanations, func(x model.Explanation) bool { return x.Target.Name == name })
	}
	var names []string
	for _, old := range d.before.Outlined {
		for _, name := range analyze.Counterparts(old, d.after.System.Targets) {
			if !hasCuts(d.before, name) || !hasCuts(d.after, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

// violations returns the services whose measure certainly changes more than allowed, the services for which the results
// are too imprecise to tell, and the services whose measure has a new definition that could hide a change. It skips
// services that are not in both versions.
func (c *condition) violations(d *comparison) (certain, possible, redefined []string) {
	if d.before == nil {
		return nil, nil, nil
	}
	for _, old := range d.before.Results {
		for _, name := range analyze.Counterparts(old.Target.Name, d.after.System.Targets) {
			switch found := c.judge(d, old.Target.Name, name); {
			case found == violated:
				certain = append(certain, name)
			case d.redefines(c.measure, old.Target, name):
				redefined = append(redefined, name)
			case found == maybeViolated:
				possible = append(possible, name)
			}
		}
	}
	return certain, possible, redefined
}

// failingSooner lists the services whose time to failure may have dropped, if the measure of c cannot show that.
func (c *condition) failingSooner(d *comparison) []string {
	if d.before == nil || !analyze.IsLongRunAverage(c.measure) || c.watchesDecrease() != c.measure.MoreIsBetter() {
		return nil
	}
	sooner := condition{measure: model.MTTF, direction: drops}
	certain, possible, _ := sooner.violations(d)
	return slices.DeleteFunc(append(certain, possible...), func(name string) bool { return !d.after.EndsDown(name) })
}

// hiddenChanges lists the services for which something that the model lacks could hide a change of the measure of c.
// help says what to add for one of them.
func (c *condition) hiddenChanges(d *comparison) (names []string, help string) {
	if d.before == nil || len(d.Changes) == 0 {
		return nil, ""
	}
	for _, old := range d.before.Results {
		for _, name := range analyze.Counterparts(old.Target.Name, d.after.System.Targets) {
			if missing := d.after.MissingForComparison(d.before, old.Target.Name, name, c.measure); missing != "" {
				names = append(names, name)
				help = missing
			}
		}
	}
	return names, help
}

// redefines reports whether the measure m of the old service was has another meaning for the named service of the new
// version, because the mission time, the service hours or the threshold `up at` has changed.
func (d *comparison) redefines(m model.Measure, was model.Target, name string) bool {
	before, _ := d.before.ValueOf(was.Name, m)
	after, _ := d.after.ValueOf(name, m)
	if before == nil || after == nil {
		return false
	}
	targets := d.after.System.Targets
	is := targets[slices.IndexFunc(targets, func(t model.Target) bool { return t.Name == name })]
	newHours := !reflect.DeepEqual(was.Hours, is.Hours)
	switch m {
	case model.TimeUp, model.Degraded:
		return was.UpAt != is.UpAt
	case model.Downtime, model.Planned, model.CompleteOutages:
		return newHours
	case model.Outages, model.MTBF, model.MeanOutage, model.MeanUp, model.MTTF, model.Reliability, model.Failures:
		return newHours || was.UpAt != is.UpAt || before.At != after.At
	}
	return before.At != after.At
}

// A judgment says whether a measure has changed more than a condition allows.
type judgment int

const (
	notViolated   judgment = iota
	maybeViolated          // the results are too imprecise to tell
	violated
)

// judge compares the measure of c for one service, given its names in the old and the new version.
func (c *condition) judge(d *comparison, oldName, newName string) judgment {
	edited := len(d.Changes) > 0
	before, wasOpen := d.before.ValueOf(oldName, c.measure)
	after, isOpen := d.after.ValueOf(newName, c.measure)
	effect := d.after.Effects[newName]
	paired, isPaired, isPrecise := effect.Change(c.measure)
	isPaired = isPaired && oldName == newName
	switch {
	case isPaired && effect.Unchanged:
		return notViolated
	case d.before.LacksInputsOf(c.measure) && d.after.LacksInputsOf(c.measure):
		return notViolated
	case before == nil && after == nil:
		// A missing measure may have changed without showing in the results. Only a headline service gets a simulation
		// to fill such gaps, so the others count only if not even their unavailability is precise.
		isHidden := (wasOpen || isOpen) && slices.Contains(d.Headline, newName)
		if edited && (isHidden || onlyBounded(d.before, oldName) || onlyBounded(d.after, newName)) {
			return maybeViolated
		}
		return notViolated
	case before == nil || after == nil:
		return maybeViolated
	case math.IsInf(before.Value, 1) || math.IsInf(after.Value, 1): // such as the MTTF of a service that cannot fail
		if before.Value != after.Value && c.watchesDecrease() == (after.Value < before.Value) {
			return violated
		}
		return notViolated
	case before.At != after.At: // The mission time has changed, so the values are for different periods.
		return maybeViolated
	}
	// The values may be known only within bounds, so the allowed change and the actual change are both ranges.
	leastAllowed, mostAllowed := c.allowedChange(*before)
	leastChange, mostChange := c.change(*before, *after)
	// moved is false if the values differ only by rounding, or if their bounds overlap. Wide bounds can overlap
	// despite a real change, so mayHaveMoved allows for that.
	moved := report.ValueMoved(*before, *after)
	mayHaveMoved := moved || report.ValueMayHaveMoved(*before, *after, edited)
	if isPaired {
		leastChange, mostChange = paired.Low, paired.High
		if c.watchesDecrease() {
			leastChange, mostChange = -paired.High, -paired.Low
		}
		moved = leastChange > 0
		mayHaveMoved = moved || !isPrecise
	}
	// Noise must not hide a change beyond an amount that the user has named.
	if isSimulated := before.Method == model.Simulated || after.Method == model.Simulated; isSimulated && edited {
		mayHaveMoved = mayHaveMoved || leastAllowed > 0 && (isPaired || c.maxDowntime > 0)
	}
	surelyTooLarge := leastChange > mostAllowed
	maybeTooLarge := mostChange > leastAllowed
	switch {
	case surelyTooLarge && moved:
		return violated
	case maybeTooLarge && mayHaveMoved:
		return maybeViolated
	}
	return notViolated
}

// watchesDecrease reports whether c is about a drop of its measure, rather than a rise.
func (c *condition) watchesDecrease() bool {
	return c.direction == drops || (c.direction == worsens && c.measure.MoreIsBetter())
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
	if c.measure == model.Downtime || c.measure == model.Planned {
		allowed *= model.Year // from a share of the time to seconds per year
	}
	return allowed, allowed
}

// change returns bounds on how far the measure has moved from before to after. They are positive if it has moved in
// the direction that c names, such as "drops" or "worsens". A probability near 1 is compared by its complement, which
// loses fewer digits to rounding.
func (c *condition) change(before, after model.Value) (least, most float64) {
	watchesDecrease := c.watchesDecrease()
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
func onlyBounded(version *analyze.Version, name string) bool {
	v, _ := version.ValueOf(name, model.Unavailability)
	return v == nil || v.Bounded
}
