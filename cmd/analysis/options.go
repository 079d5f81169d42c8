package analysis

import (
	"fmt"
	"time"
)

// Options control how a model is read and analyzed. The zero value gives the results of the commands without flags. The
// comment on each field names the corresponding flag.
type Options struct {
	// Params overrides params of the model (--set). The values are written as in a model file, such as "6" or "30m".
	Params map[string]string

	// Scenario is the name of a scenario of the model to apply (--scenario).
	Scenario string

	// Services selects the services and systems to analyze (--system). By default, all are selected.
	Services []string

	// Mission overrides the mission time, the period that the system must survive (--mission).
	Mission time.Duration

	// Period is the period for reliability and similar measures (--at). By default, it is the mission time. It does not
	// affect requirements.
	Period time.Duration

	// Effort trades time for completeness.
	Effort Effort

	// Seed is the seed of the random numbers (--seed). 0 means 1, the default of the command.
	Seed uint64

	// Precision makes Evaluate and Verify simulate until each confidence interval is within this share of its value,
	// such as 0.01 (--until). By default, they simulate for a fixed amount of work.
	Precision float64

	// SimulationTime lets Check work for at most this long (--time), instead of doing a fixed amount of work.
	SimulationTime time.Duration

	// Sure is a probability, such as 0.9, for models whose params have ranges (--sure). Check then counts a requirement
	// as met only if the chance of meeting it, given those ranges, is at least Sure.
	Sure float64

	// MaxNodes and MaxStates limit the size of the solver's decision diagrams and Markov chains (--max-nodes and
	// --max-states).
	MaxNodes, MaxStates int

	// CutSets is the number of minimal cut sets that Explain lists (--cuts). 0 means 5.
	CutSets int

	// Goal is the availability that Improve must reach, such as 0.9999 (--to). By default, Improve makes a plan for
	// each service that has an availability or downtime requirement.
	Goal float64

	// MeetAll makes Improve also look for one plan that meets all requirements (--meet-all). It excludes Goal.
	MeetAll bool

	// Keep names the components, services and scenarios that Improve must leave alone (--keep).
	Keep []string

	// Soften names the hard dependencies that Improve may soften (--soften). A duration of 0 allows making the
	// dependency optional. A longer one allows a queue or cache that rides out its outages for that long.
	Soften map[string]time.Duration

	// Progress, if not nil, is called now and then while an operation runs. The calls can come from any goroutine, but
	// never two at once. The function must not call the methods of the Model.
	Progress func(Progress)
}

// An Effort says how much work Evaluate, Verify and Check may do. Less effort can leave a value out or a requirement
// undecided, but it does not change a verdict from met to missed, or the reverse.
type Effort int

const (
	// Normal is the effort of the commands.
	Normal Effort = iota

	// Quick makes Evaluate use only the solver (--method approximate). Check then does not simulate requirements, and
	// does not look for fixes.
	Quick

	// Thorough makes Evaluate calculate the likely ranges that follow from uncertain params, even if that is slow
	// (--ranges).
	Thorough
)

// validate returns an *Error if Effort is unknown, if a duration, limit or count is negative, or if Precision, Sure or
// Goal is not at least 0 and below 1.
func (o *Options) validate() error {
	isShare := func(x float64) bool { return x >= 0 && x < 1 }
	rules := []struct {
		ok          bool
		field, must string
	}{
		{o.Effort >= Normal && o.Effort <= Thorough, "Effort", "be Normal, Quick or Thorough"},
		{o.Mission >= 0, "Mission", "not be negative"},
		{o.Period >= 0, "Period", "not be negative"},
		{o.SimulationTime >= 0, "SimulationTime", "not be negative"},
		{o.MaxNodes >= 0, "MaxNodes", "not be negative"},
		{o.MaxStates >= 0, "MaxStates", "not be negative"},
		{o.CutSets >= 0, "CutSets", "not be negative"},
		{isShare(o.Precision), "Precision", "be at least 0 and below 1, such as 0.01"},
		{isShare(o.Sure), "Sure", "be at least 0 and below 1, such as 0.9"},
		{isShare(o.Goal), "Goal", "be at least 0 and below 1, such as 0.9999"},
		{o.Goal == 0 || !o.MeetAll, "Goal", "be 0 if MeetAll is set"},
	}
	for _, tolerated := range o.Soften {
		if tolerated < 0 {
			return &Error{Message: "Options.Soften must not contain a negative duration."}
		}
	}
	for _, rule := range rules {
		if !rule.ok {
			return &Error{Message: fmt.Sprintf("Options.%s must %s.", rule.field, rule.must)}
		}
	}
	return nil
}
