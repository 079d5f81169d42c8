package flagtype

import (
	"strings"

	"nines/cmd/internal/cli/exit"
	"nines/dsl"
	"nines/model"
)

// AvailabilityHint shows the forms that ParseAvailability accepts.
const AvailabilityHint = "Write a value such as `99.95%`, `3.5 nines`, `20m/mo` or `43m/30d`."

// ParseAvailability reads a probability, a number of nines, a percentage, or a downtime per period. A percentage may
// leave out the % sign if it is at least 50. A lower number could also mean nines, so it is an error.
func ParseAvailability(text string) (model.Prob, error) {
	if strings.Contains(text, "/") {
		return parseDowntimePerPeriod(text)
	}
	p, err := dsl.Probability(text)
	if err == nil {
		return p, nil
	}
	asPercentage, err := dsl.Probability(text + "%")
	switch {
	case err != nil:
		return p, exit.Usage(AvailabilityHint, "`%s` is not an availability between 0%% and 100%%.", text)
	case asPercentage.P < 0.5:
		return p, exit.Usage("Write `"+text+"%` or `"+text+" nines`.", "`%s` is ambiguous without a unit.", text)
	}
	return asPercentage, nil
}

// parseDowntimePerPeriod returns the availability that corresponds to a text such as "20m/mo" or "43m/30d".
func parseDowntimePerPeriod(text string) (model.Prob, error) {
	downtimeText, periodText, _ := strings.Cut(text, "/")
	periodText = strings.TrimSpace(periodText)
	startsWithDigit := strings.IndexAny(periodText, "0123456789") == 0
	if !startsWithDigit { // A unit without a number, such as "mo", means "1mo".
		periodText = "1" + periodText
	}
	downtime, downtimeErr := dsl.Duration(strings.TrimSpace(downtimeText))
	period, periodErr := dsl.Duration(periodText)
	if downtimeErr != nil || periodErr != nil {
		return model.Prob{}, exit.Usage(AvailabilityHint,
			"`%s` is not a downtime per period. Both sides need a time unit.", text)
	}
	if fits := period > 0 && downtime <= period; !fits {
		return model.Prob{}, exit.Usage(AvailabilityHint, "The downtime in `%s` does not fit in its period.", text)
	}
	return model.ProbOf(downtime / period).Not(), nil // 1 minus the share of downtime
}
