package summary

import (
	"fmt"
	"strings"

	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// Impact says what happens to a service while something is down, as in "is down until region fails over (about 1 h)".
// The name of the service goes before it. Tables and diagrams use these words.
//
// up and answered describe the service once all failovers are over. answered is the share of its requests that succeed.
// failover may be nil.
func (n *Names) Impact(up bool, answered float64, failover *model.Failover) string {
	return impact(up, answered, failover, n.failoverEnd)
}

// impact implements Impact. end words the end of the failover of a standby.
func impact(up bool, answered float64, failover *model.Failover, end func(*model.Failover) string) string {
	failing := ""
	if answered > 0 && answered < 1-model.UpTolerance {
		failing = FailingShare(1-answered) + " of requests fail"
	}
	switch {
	case !up && failing == "":
		return "is DOWN"
	case !up:
		return "is DOWN: " + failing
	case failover == nil && failing == "":
		return "stays up"
	case failover == nil:
		return "stays up, but " + failing
	case failing == "":
		return untilFailover(failover, end)
	}
	return untilFailover(failover, end) + ", and then " + failing
}

// untilFailover says that a service is down, or loses some requests, until an interruption is over.
func untilFailover(f *model.Failover, end func(*model.Failover) string) string {
	down := "down"
	share := FailingShare(1 - f.Answered)
	if varies := f.MeanAnswered > f.Answered+model.UpTolerance; varies {
		down = "fully or partly down"
		share = "up to " + share
	}
	state := "may be " + down
	switch isPartial := f.Answered > model.UpTolerance; {
	case isPartial && f.Certain:
		state = "loses " + share + " of requests"
	case isPartial:
		state = "may lose " + share + " of requests"
	case f.Certain:
		state = "is " + down
	}
	var event string
	switch {
	case f.Until == model.UntilUnknown:
		return state + " for a while (the simulation reached a limit)"
	case f.Until == model.UntilRepair:
		return state + " until the failure is repaired"
	case f.Until == model.UntilHangEnds:
		event = "a hang ends"
	case f.Until == model.UntilRecovery:
		event = "it has recovered"
	case f.Name == "":
		event = "the failure is detected"
	case f.Elects:
		event = titled(f.Name, f.Title) + " elects a leader"
	default:
		event = end(f)
	}
	return fmt.Sprintf("%s until %s (about %s)", state, event, RoundDuration(f.Time))
}

// RoundDuration writes a time with at most two digits, as in "1 h", "1.5 h" or "45 s".
func RoundDuration(seconds float64) string {
	name, unit := quantity.TimeUnit(seconds)
	if x := seconds / unit; x < 10 {
		return fmt.Sprintf("%.2g %s", x, name)
	}
	return fmt.Sprintf("%.0f %s", seconds/unit, name)
}

// Survival is like Impact for the verdict on a `survives` requirement that is met. The result stands alone, as in
// "stays up" or "down until db fails over (about 2 min)".
func Survival(v *model.Verdict) string {
	return strings.TrimPrefix(impact(true, v.Answered, v.Failover, storedFailoverEnd), "is ")
}

// FailingShare formats the share of the requests that fail as a percentage with three digits. A share below 0.01 % is a
// plain number, and a share just below 1 is "> 99.9 %".
func FailingShare(failing float64) string {
	const smallest = 1e-4 // a percentage would have many digits
	switch {
	case failing >= 1-model.UpTolerance:
		return "100 %"
	case failing < smallest:
		return quantity.Significant(failing, 2)
	case failing > 0.9995: // three digits would round it up to 100 %
		return "> 99.9 %"
	}
	return fmt.Sprintf("%.3g %%", 100*failing)
}
