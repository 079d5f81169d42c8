// Package model holds the words of the field: a System of Parts that fail and
// are repaired, the structure of Nodes that says what needs what, and the
// Measures that are asked of it.
//
// It is the one description that every engine reads. A Part's behaviour is a
// small Automaton: states, the clocks that run in each, and what the part
// answers in it. A Node's rule turns what its children answer into an Outcome:
// ok, wrong or none. Whatever is random beyond the state of the parts (which
// member of a pool a request meets, whether a fallback covers it) is a coin
// that is drawn once per request and node, however many paths reach the node.
//
// Structure and Evaluation are the reference meaning of a system in one state.
// They are written to be read and are exact; the engines in model/analytic and
// montecarlo are written to be fast and are held against them.
//
// Times are seconds, rates are per second, everywhere.
//
// A System comes from dsl.Load, which reads the language, or from a Builder.
// Validate checks one that was made otherwise.
package model

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"nines/model/dist"
)

// Year is the length of a year in seconds: 365 days.
const Year = 365 * 24 * 3600.0

// A System is a model that has been checked: every name resolved, every group
// unrolled, every quantity a number. Parts and Nodes refer to each other by
// index, so a System can be copied and compared.
type System struct {
	Title        string
	Mission      float64 // horizon of reliability and interval measures, s
	Params       []Param // in the order of the file
	Parts        []Part
	Nodes        []Node
	Deploys      []Deploys
	Crews        []Crew
	Shocks       []Shock
	Maintenances []Maintenance
	Answers      map[string]dist.Law // how long it takes to answer, by the declared name of a part, or that of a service
	Networks     []Network
	Detectors    []Detector
	Stores       []Store
	Targets      []Target // what is reported, in the order of the file
	Requirements []Requirement

	// Behaviour are the parts of a system as data sees it as they are to crews and
	// takeovers, see DataView; nil elsewhere.
	Behaviour []Part
}

// A Param is a named quantity of the file in base units (seconds, per second).
type Param struct {
	Name  string
	Value float64
	Worth string // the value in the unit that suits its size, "100 s"

	// Where it lies with a probability of 90 %; 0, 0 if it is known. Params of the copies of a
	// domain are declared once, and so are off by the same.
	Low, High float64
	Declared  string // the name without indexes of copies; "" if it is known
	Text      string // value and range as they are written, "30m (10m to 90m)"
}

// PartKind says what a Part stands for.
type PartKind uint8

const (
	Component     PartKind = iota
	Domain                 // what goes down together
	ServiceItself          // a service's own failures, apart from its instances
	CommonCause            // what takes down parts that are known by probabilities together: a common cause
	NetworkLink            // a link of a network
	Partition              // what cuts all links between a node of a network and the rest
	PlannedWork            // what takes a part out by the calendar, see Maintenance
)

// Cause is the name that a Cost and an Event have for a part of the kind.
func (k PartKind) Cause() string {
	return [...]string{Component: "component", Domain: "domain", ServiceItself: "itself", CommonCause: "common_cause", NetworkLink: "link", Partition: "partition", PlannedWork: "maintenance"}[k]
}

// None marks an index field that refers to nothing.
const None = -1

// A Part is one physical thing that fails: a component, a member of an array
// or of a group, a failure domain, or the failures of a service as a whole.
type Part struct {
	Name      string // unique: "lb", "web[2]", "checkout.pod[1]", "zone[3]"
	Title     string
	Kind      PartKind
	Bought    bool   // known by the figure that its provider promises, who alone repairs it
	Template  string // the declared name that this is one of: "web", "pod", "zone"
	Group     string // the named group, system or service that made it; "" if it is declared by itself
	Owner     int    // node of the service it belongs to, or None
	Place     int    // the domain it is in, an index of Parts, or None
	Causes    []int  // other parts: while one of them is down, so is this
	Modes     []Mode // none for a static or perfect part
	Static    *Prob  // P of being up, for a part known by a probability without dynamics
	Automaton Automaton
	Risks     []int   // in a system as data sees it: the parts, itself or inside, whose copies a failure may lose by chance, each by itself
	Capacity  float64 // requests per second that it can answer; 0: not bounded
	Pos       Pos
}

var index = regexp.MustCompile(`\[\d+\]`)

// Unindexed is a name without indexes: what the members of arrays, and what is declared
// in them, have in common, as region[1].db and region[2].db.
func Unindexed(name string) string { return index.ReplaceAllString(name, "") }

// Array is the name without the index of a member.
func Array(name string) string {
	if i := strings.LastIndexByte(name, '['); i > 0 && strings.HasSuffix(name, "]") {
		return name[:i]
	}
	return name
}

// JointName names several things that differ in their indexes, "" if they are not all
// that lie between the lowest and the highest.
func JointName(names []string) string {
	var low, high []int
	for i, name := range names {
		for k, text := range index.FindAllString(name, -1) {
			number, _ := strconv.Atoi(strings.Trim(text, "[]"))
			if i == 0 {
				low, high = append(low, number), append(high, number)
			}
			low[k], high[k] = min(low[k], number), max(high[k], number)
		}
	}
	all, k := 1, -1
	for i := range low {
		all *= high[i] - low[i] + 1
	}
	if all != len(names) {
		return ""
	}
	return index.ReplaceAllStringFunc(names[0], func(one string) string {
		if k++; low[k] == high[k] {
			return one
		}
		return "[" + strconv.Itoa(low[k]) + ".." + strconv.Itoa(high[k]) + "]"
	})
}

// Deploys is the stream of bad deploys of a service: they arrive as a Poisson
// process, each hits its own share of the requests, independently of the
// others, until it is detected and rolled back (M/G/infinity).
type Deploys struct {
	Service  int     // node
	Rate     float64 // bad deploys per second: rate of deploys times share that is bad
	Detect   dist.Law
	Rollback dist.Law
	Hits     Prob // share of the requests that one live bad deploy turns into none
	Pos      Pos
}

// MostLive bounds MeanLive: a simulation follows each live deploy by itself.
const MostLive = 1000

// MeanLive is the long-run mean number of bad deploys that are live.
func (d *Deploys) MeanLive() float64 {
	return d.Rate * (d.Detect.Mean() + d.Rollback.Mean())
}

// A Crew is a number of repairers that the listed parts share, first come
// first served.
type Crew struct {
	Name  string
	Size  int
	Parts []int
	Pos   Pos
}

// A Target is a system, service or store that results are reported for.
type Target struct {
	Name  string
	Title string
	Kind  string // "system", "service", "store" or "standby"
	Node  int
	UpAt  float64 // share of right answers from which it counts as up; 0: all requests must get one
	Pos   Pos

	Money         *Money  // what the file costs, of which a target has no fair share; nil if nobody says
	DowntimeCosts float64 // while it is down, a second; 0 if nobody says

	// Over is a time, s; 0 for most. Only outages that last longer count, each from its begin, and only the requests that fail within
	// these; in all other time the target is up and answers all. See Defines. With Hours the length of an outage is counted in them.
	Over float64

	// Hours are when time passes for the target; nil: always. Its history is that of these hours, put one behind the other: an outage
	// that goes on at the next opening is the same one, and one that is over by then has ended, or never was. Shares are of these hours;
	// Downtime and Planned are what is lost of them in a year of the calendar (see Year), and the downtime of a window likewise; Outages are
	// those of such a year. MTBF, MeanOutage and MeanUp are in seconds of the hours. T of a measure, MTTF and windows go by the calendar,
	// and PointAvailability is as without hours.
	Hours *Hours

	// Traffic says how many requests come when; nil: always as many. It weighs all shares of requests, see Weight, and nothing that
	// goes by the time up. Downtime is Unavailability times the Year all the same. What it asks of capacities is in the Loads.
	Traffic *Traffic
}

// Hard is the system without what services use but do not need. In it they are
// up, and answer, as in s; only when they are full differs. It may be s itself.
func (s *System) Hard() *System {
	if soft := func(n Node) bool { return n.Uses != nil }; !slices.ContainsFunc(s.Nodes, soft) {
		return s
	}
	hard := *s
	hard.Nodes = slices.Clone(s.Nodes)
	for i := range hard.Nodes {
		hard.Nodes[i].Uses = nil
	}
	return &hard
}

// A Requirement is one `require` of the file. Either Measure is set, or
// Survives is.
type Requirement struct {
	Text       string // as written, in canonical form
	Target     int    // index of Targets
	Measure    Measure
	At         float64 // argument of the measure in seconds; 0 if it has none
	AtLeast    bool    // >= Bound, otherwise <= Bound
	Bound      Prob    // P is the bound in the unit of the measure; Q its complement where it is a probability
	Window     float64 // downtime: the bound is in seconds within a window of this length, s; a year unless the file says
	Confidence Prob    // share of windows, "with 95%"; zero if the mean is meant
	Survives   *Survival
	Pos        Pos
}

// Survival asks that the target is up whatever Count of the Parts are down.
type Survival struct {
	Count int
	Parts []int
}

// Prob is a probability together with its complement. Both are carried, since
// 1 - P cannot be recovered from P when P is near 1 and vice versa.
type Prob struct {
	P, Q float64 // P + Q = 1
}

// ProbOf pairs p, in [0, 1], with 1 - p. Use it only where p is not near 1 or
// its complement does not matter.
func ProbOf(p float64) Prob { return Prob{P: p, Q: 1 - p} }

// Not swaps the two.
func (p Prob) Not() Prob { return Prob{P: p.Q, Q: p.P} }

// And is the probability of two things that are independent.
func (p Prob) And(q Prob) Prob { return Prob{P: p.P * q.P, Q: p.Q + p.P*q.Q} }
