package model

import (
	"fmt"
	"math/big"
	"slices"
	"strings"
)

// An Explanation says why a target goes down. Figures that are unknown because laws had to be approximated by phases
// are NaN.
type Explanation struct {
	Result
	// At is the end of the mission in seconds where nothing that the target
	// depends on is ever repaired: then probabilities are those of being down
	// at that time, and there is no down time to divide. 0: the long run.
	At           float64
	Down         float64  // P(down)
	Singles      []Single // single points of failure, the likeliest first
	Cuts         Cuts
	Importance   []Importance  // of every part and of its failure modes, the most critical part first
	Losses       []Loss        // each domain down in turn, in the order of the file
	Overloads    []Overload    // what has to shed requests at times
	Improvements []Improvement // what to change first, the best first
	Untried      float64       // the most that the changes which were not tried could save, as a share of Down
}

// An Event is a basic event of a cut set: a part has failed, or a bad deploy of a service is live.
type Event struct {
	Name        string  // the part, or the service for its own failures and deploys
	Title       string  // of the part
	Cause       string  // as in Cost.Cause; "module" for a whole set of parts that interact in time
	How         string  // which of its conditions or failure modes; "" for any that does harm
	Probability float64 // share of the time in the long run
	Pos         Pos
}

// eventFormats has the names of events by cause, where the name of the part alone is not enough.
var eventFormats = map[string]string{
	"itself":       "%s itself",
	"deploys":      "deploys of %s",
	"takeover":     "takeover of %s",
	"common_cause": "common cause among %s",
	"shock":        "shock of %s",
	"link":         "link %s",
	"partition":    "partition of %s",
	"messages":     "messages lost on %s",
	"errors":       "errors of %s",
	"timeout":      "late answers of %s",
	"demand":       "more demand than %s can carry",
}

func (e Event) String() string {
	if e.Cause == "module" && e.How != "" { // How then names all failed parts
		return e.How
	}
	name := e.Name
	if name == "" && e.Cause == "deploys" { // of several services
		return e.Cause
	}
	if called := eventFormats[e.Cause]; called != "" {
		name = strings.Replace(called, "%s", name, 1)
	}
	return strings.TrimSuffix(name+" "+e.How, " ")
}

// A Single is an event that makes requests to the target fail by itself.
type Single struct {
	Event
	Failing float64 // share of the requests that fail while nothing else is wrong
	Outages float64 // outages per year that begin with its part; NaN without dynamics
}

// Cuts are the minimal cut sets of a target: the smallest sets of events that together make requests fail while
// everything else is new. If a failure can bring the target up again the structure is not coherent, and these are the
// cut sets of its coherent hull.
type Cuts struct {
	Count    *big.Int // nil if they were too many to count
	Order    int      // only sets of up to so many events are counted; 0: all
	Coherent bool
	Listed   []Cut    // the likeliest first
	Joint    []Cut    // those of two events and more, the likeliest first
	Sum      float64  // of the probabilities of all cut sets: not below the share of the time in which some requests fail, the rare-event approximation
	Bound    float64  // 1 - product of 1 - P(cut), the min-cut upper bound; NaN where it does not hold or is not known
	Primes   *big.Int // number of prime implicants where it is not coherent; nil if not known
	Paths    *big.Int // number of minimal path sets; nil if not asked for or not known
	Works    []Path   // the minimal path sets listed, the likeliest first
}

// A Cut is one minimal cut set.
type Cut struct {
	Events      []Event
	Probability float64 // that all of them happen
	Failing     float64 // share of the requests that fail while nothing else is wrong
}

// A Path is one minimal path set: while these are as new, the target is up,
// whatever happens to the rest.
type Path struct {
	Parts       []Event // the events that must not happen
	Probability Prob    // that none of them does
}

// Importance holds the importance measures of an event E of probability q. They are exact, not sums over cut sets.
type Importance struct {
	Event
	Mode          bool    // E is one failure mode of a part; else anything that is wrong with it
	Birnbaum      float64 // P(down | E) - P(down | not E)
	Criticality   float64 // q * Birnbaum / P(down)
	FussellVesely float64 // 1 - P(down | not E) / P(down)
	RAW           float64 // risk achievement worth, P(down | E) / P(down)
	RRW           float64 // risk reduction worth, P(down) / P(down | not E); may be +Inf
	DIF           float64 // diagnostic importance factor, P(E | down)
	Outages       float64 // share of the outages that begin with it; NaN where there are none
}

// A Loss is what is left of a target while one domain is down and everything
// else is up, after all promotions and elections.
type Loss struct {
	Domain   Event
	Up       bool
	Answered float64  // share of the requests that get ok
	Inside   []string // parts in the domain that the target depends on
	Alone    []string // those among them that take it down by themselves
}

// An Overload says how often more requests reach a group, service or part than it can answer.
type Overload struct {
	Name        string
	Probability float64 // share of the time
	Alone       []Event // the events that cause it by themselves
}

// Change is a kind of improvement.
type Change string

const (
	Perfect    Change = "perfect"     // it never fails
	HalfRepair Change = "half_repair" // it is repaired, or rolled back, in half the time
	HalfDetect Change = "half_detect" // its hidden failures, or bad deploys, are noticed in half the time
	HalfBad    Change = "half_bad"    // half as many bad deploys go live
	HalfOften  Change = "half_often"  // planned work comes round half as often
	Singly     Change = "singly"      // planned work takes out one part at a time
	Careful    Change = "careful"     // planned work takes nothing out beside a part that is down
	OneMore    Change = "one_more"    // one more like it: in its group, or beside it
	TwoMore    Change = "two_more"    // two more members of a quorum, so that a majority may lose one more
	Fallback   Change = "fallback"    // something as good answers while a bought part is down
	Retry      Change = "retry"       // one more try of the calls over a network, or to what answers too late
	Capacity   Change = "capacity"    // what turns requests away with everything up can answer any number
	Adopt      Change = "adopt"       // the params get the values that a scenario gives them
)

// Adds reports whether the change adds parts.
func (c Change) Adds() bool { return c == OneMore || c == TwoMore || c == Fallback }

// An Improvement is the effect on a target of one change to a set of identical parts.
type Improvement struct {
	Subject        Event // the part, the first of several; without How
	Parts          int   // how many alike ones are changed together
	Change         Change
	Where          string  // OneMore: the domain that the new part stands in, "" for none
	Takeover       float64 // s; the assumed takeover time of an added second part; 0: both are active
	Unavailability float64 // of the target with the change; NaN where only what it survives is known
	Saved          float64 // seconds of down time per year; negative if it does harm
	Nines          float64 // gained; +Inf if nothing is left that takes it down
	Value          *Value  // the required measure after the change; nil: Unavailability is what counts
	Edits          []Edit  // the change as edits of the model's text; nil without a text, or for Perfect
}

// String describes the change as an instruction.
func (i Improvement) String() string {
	name := i.Name()
	deploys := i.Subject.Cause == "deploys"
	if i.Change == OneMore {
		text := fmt.Sprintf("add one more %s (%d instead of %d)", name, i.Parts+1, i.Parts)
		if i.Parts == 1 {
			text = "add a second " + name
		}
		if i.Where != "" {
			text += ", in " + i.Where
		}
		return text
	}
	if i.Change == HalfBad && name == "" {
		return "let half as many bad deploys through"
	}
	for _, change := range []struct {
		is   bool
		says string
	}{
		{i.Change == Adopt, "adopt scenario \"%s\""},
		{i.Change == Fallback, "add a full fallback for %s"},
		{i.Change == Retry && (i.Subject.Cause == "timeout" || i.Subject.Cause == "errors"), "retry calls to %s once more"},
		{i.Change == Retry, "retry calls over %s once more"},
		{i.Change == Capacity, "give %s capacity to spare"},
		{i.Change == Perfect && deploys, "if no bad deploy of %s got through"},
		{i.Change == Perfect && i.Subject.Cause == "maintenance", "if %s took nothing out"},
		{i.Change == Perfect, "if %s never failed"},
		{i.Change == TwoMore, fmt.Sprintf("add two more %%s (%d instead of %d)", i.Parts+2, i.Parts)},
		{i.Change == HalfBad, "let half as many bad deploys of %s through"},
		{i.Change == HalfOften, "do %s half as often"},
		{i.Change == Careful, "let %s wait while another is down"},
		{i.Change == Singly, "take out one at a time in %s"},
		{i.Subject.Cause == "maintenance", "be done with %s in half the time"},
		{i.Change == HalfDetect && deploys, "halve the time to notice bad deploys of %s"},
		{i.Change == HalfDetect, "halve the detection time of %s"},
		{deploys, "halve the rollback time of %s"},
		{i.Subject.Cause == "takeover", "halve the failover time of %s"},
		{i.Subject.Cause == "itself", "halve the recovery time of %s"},
	} {
		if change.is {
			return fmt.Sprintf(change.says, name)
		}
	}
	return fmt.Sprintf("halve the repair time of %s", name)
}

// Name names the parts that are changed; the only member of a group goes without its index.
func (i Improvement) Name() string {
	name := i.Subject.Name
	switch {
	case i.Parts > 1 && (i.Change == OneMore || i.Change == TwoMore):
		return Array(name)
	case i.Parts > 1:
		return fmt.Sprintf("%s x %d", Array(name), i.Parts)
	case i.Subject.Cause == "component":
		return strings.TrimSuffix(name, "[1]")
	case slices.Contains([]string{"link", "partition", "shock", "common_cause"}, i.Subject.Cause):
		return i.Subject.String()
	}
	return name
}
