package judge

import (
	"strconv"

	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// UsualWindow is the length in seconds of the window of an SLO that gives none.
const UsualWindow = 30 * 86400

// A Risk says how often an availability SLO is missed in a window, and how often it pages.
type Risk struct {
	Target       model.Target
	Allowed      float64       // the share of requests that may fail
	Window       float64       // seconds
	Requirements []string      // the texts of the requirements that state the SLO
	Values       []model.Value // simulated; see model.WindowMiss
	Obstacle     Obstacle      // why there are no values; "" if there are some
	Subjects     []string      // the components that the obstacle is about
}

// An Obstacle is the reason why a Risk has no values.
type Obstacle string

const (
	NoRepairTime  Obstacle = "no_repair_time"
	NeverRepaired Obstacle = "never_repaired"
	TooFewWindows Obstacle = "too_few_windows" // in a short simulation
	NotSimulated  Obstacle = "not_simulated"   // the simulation failed, was stopped, or would take too long
)

// Name returns the name of the result of r, such as "shop at 99.9%" or "shop at 99.9% in 7d".
func (r *Risk) Name() string {
	const digits = 12 // all but the rounding errors
	name := r.Target.Name + " at " + strconv.FormatFloat(100-100*r.Allowed, 'g', digits, 64) + "%"
	if r.Window != UsualWindow {
		name += " in " + quantity.Literal(r.Window)
	}
	return name
}

// Result returns the values of r as a result of their own.
func (r *Risk) Result() model.Result {
	return model.Result{Target: model.Target{Name: r.Name(), Kind: r.Target.Kind}, Values: r.Values}
}
