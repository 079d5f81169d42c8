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

	// Behaviour holds, in a DataView, the parts as crews and takeovers see them; nil otherwise.
	Behaviour []Part
}

// A Param is a named quantity of the file in base units (seconds, per second).
type Param struct {
	Name  string
	Value float64
	Worth string // the value in the unit that suits its size, "100 s"

	// Low and High are its 90 % range; both 0 if it is known exactly. The params of the copies of a domain are declared
	// once, so they vary together.
	Low, High float64
	Declared  string // the name without indexes of copies; "" if it is known
	Text      string // value and range as they are written, "30m (10m to 90m)"
}

// PartKind says what a Part stands for.
type PartKind uint8

const (
	Component     PartKind = iota
	Domain                 // a failure domain: everything in it goes down with it
	ServiceItself          // a service's own failures, apart from its instances
	CommonCause            // the common cause of parts that are known by probabilities alone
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
	Causes    []int  // other parts: while one of them is down, so is this. A Domain among them acts like a second Place
	Modes     []Mode // none for a static or perfect part
	Static    *Prob  // P of being up, for a part known by a probability without dynamics
	Automaton Automaton
	Risks     []int   // in a DataView: the holders, itself or inside it, whose copies its failures may destroy by chance, independently
	Capacity  float64 // requests per second that it can answer; 0: not bounded
	Pos       Pos
}

var indexPattern = regexp.MustCompile(`\[\d+\]`)

// Unindexed removes all indexes from a name, so that region[1].db and region[2].db become the same.
func Unindexed(name string) string { return indexPattern.ReplaceAllString(name, "") }

// Array is the name without the index of a member.
func Array(name string) string {
	if i := strings.LastIndexByte(name, '['); i > 0 && strings.HasSuffix(name, "]") {
		return name[:i]
	}
	return name
}

// JointName abbreviates names that differ only in their indexes, as web[1..3]. It returns "" unless they fill the whole
// range.
func JointName(names []string) string {
	var low, high []int
	for i, name := range names {
		for k, text := range indexPattern.FindAllString(name, -1) {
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
	return indexPattern.ReplaceAllStringFunc(names[0], func(one string) string {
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

// MostLive limits MeanLive, because a simulation follows each live deploy separately.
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

	Money         *Money  // what the whole file costs; nil without prices
	DowntimeCosts float64 // per second of down time; 0 if not given

	// Over is the length in seconds that an outage must exceed to count; usually 0. Such an outage counts from its
	// beginning, with the requests that fail in it. At all other times the target is up and answers everything; see
	// Defines. With Hours, the length is measured in these hours.
	Over float64

	// Hours are the times that count for the target; nil: always. Its history is these hours joined end to end: an
	// outage that still lasts at the next opening is the same outage, and one that falls entirely between two openings
	// never happened.
	//
	// Shares refer to these hours, and MTBF, MeanOutage and MeanUp are measured in them. Downtime, Planned and Outages
	// are those within the hours of a calendar year (see Year), and likewise for windows. The T of a measure, MTTF and
	// the length of windows are calendar time. PointAvailability ignores the hours.
	Hours *Hours

	// Traffic says how the demand varies over the week; nil: it is constant. It weights all shares of requests (see
	// Weight), but no measure of time up. Downtime is still Unavailability times Year. Its effect on capacities is in
	// the Loads.
	Traffic *Traffic
}

// Hard returns the system without soft dependencies, or s if it has none. Only whether services are full differs.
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

// Survival requires that the target is up whichever Count of the Parts are down.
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
