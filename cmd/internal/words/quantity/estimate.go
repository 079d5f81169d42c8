package quantity

import (
	"fmt"
	"math"

	"nines/model"
)

// Window formats the length of a window, such as "30 d" or "1 mo".
func Window(seconds float64) string {
	if Same(seconds, model.Month) {
		return "1 mo"
	}
	return Period(seconds)
}

// TimeEstimate formats a simulated time in seconds with a unit, and with its confidence interval where it needs one
// (see withoutInterval).
func TimeEstimate(e model.Estimate) string {
	if text, ok := withoutInterval(e, Duration); ok {
		return text
	}
	name, unit := TimeUnit(e.Value) // the name of a suitable unit, and its length in seconds
	if e.Value == 0 {
		name, unit = TimeUnit(e.High)
	}
	return Interval(e.Value/unit, e.Low/unit, e.High/unit) + " " + name
}

// CountEstimate formats a simulated count, with its confidence interval where it needs one (see withoutInterval).
func CountEstimate(e model.Estimate) string {
	if text, ok := withoutInterval(e, Short); ok {
		return text
	}
	if e.Low == math.Trunc(e.Low) && e.High == math.Trunc(e.High) { // both bounds are whole numbers
		return fmt.Sprintf("%.0f – %.0f", e.Low, e.High)
	}
	return Interval(e.Value, e.Low, e.High)
}

// withoutInterval formats an estimate that needs only one number, because its interval is negligible or only one bound
// is informative. The text is "" if nothing is known. It returns false if the estimate needs its full interval.
func withoutInterval(e model.Estimate, write func(float64) string) (string, bool) {
	switch {
	case math.IsInf(e.High, 1) && e.Low > 0:
		return "> " + write(e.Low), true
	case math.IsInf(e.High, 1):
		return "", true
	case e.High-e.Low <= 1e-6*e.Value: // the interval is negligible
		return write(e.Value), true
	case e.Value == e.High && e.Low == 0: // the value is only an upper bound
		return "< " + write(e.High), true
	}
	return "", false
}
