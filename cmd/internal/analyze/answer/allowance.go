package answer

// This file has the rule for side results, which a command adds to those that the user has asked for: each may take a
// fixed multiple of the work of the main results. Work is counted in the solver's steps, so the rule has the same effect
// on every machine. No exit code may depend on a side result.

const (
	// StepsPerEvent is the number of the solver's steps that take about as long as one simulated event.
	StepsPerEvent = 300

	sideMultiple  = 2
	leastMainWork = 300_000_000 // Quicker results count as this much, because nobody waits for them.
)

// An Allowance is the work that a side result may still take. A nil Allowance sets no limit. It is not safe for
// concurrent use.
type Allowance struct{ steps int64 }

// SideAllowance returns the allowance of one side result beside a.
func (a *Answer) SideAllowance() *Allowance {
	return &Allowance{steps: sideMultiple * max(leastMainWork, a.work)}
}

// TargetAllowance returns the allowance of a verdict that only says whether a target from the command line needs a plan. It
// lasts for a few seconds.
func TargetAllowance() *Allowance { return &Allowance{steps: StepsPerEvent * budget / 2} }

// Take deducts steps if so many are left, and reports whether they were.
func (a *Allowance) Take(steps int64) bool {
	if a != nil && steps > a.steps {
		return false
	}
	a.Spend(steps)
	return true
}

// Spend deducts steps, even if fewer are left.
func (a *Allowance) Spend(steps int64) {
	if a != nil {
		a.steps -= steps
	}
}

// events lowers a limit on events to what a covers, but leaves enough for a confidence interval.
func (a *Allowance) events(limit int64) int64 {
	const fewest = 100_000
	if a == nil {
		return limit
	}
	return lower(limit, max(fewest, a.steps/StepsPerEvent))
}
