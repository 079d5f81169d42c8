package model

import (
	"math"
	"slices"
)

// Measure names a figure that can be asked of a target.
type Measure string

const (
	Availability         Measure = "availability"          // long-run share of requests that get a right answer
	Unavailability       Measure = "unavailability"        // 1 - availability, computed as itself
	Nines                Measure = "nines"                 // -log10(unavailability)
	TimeUp               Measure = "time_up"               // long-run share of time up
	WrongShare           Measure = "wrong"                 // long-run share of requests that get a wrong answer
	Degraded             Measure = "degraded"              // long-run share of time up but not full
	Downtime             Measure = "downtime"              // unavailability of a year, s: a tenth of the requests failing for an hour counts as 6 minutes
	Planned              Measure = "planned"               // what announced maintenance alone takes from the requests of a year, as Downtime, s
	Outages              Measure = "outages"               // passages from up to down per year
	CompleteOutages      Measure = "complete_outages"      // times a year from which on no request gets a right answer
	Takeovers            Measure = "takeovers"             // of a standby: promotions of another member after a failure, per year
	MTBF                 Measure = "mtbf"                  // mean time between outages, s
	MeanOutage           Measure = "mean_outage"           // s
	MeanUp               Measure = "mean_up"               // s
	MTTF                 Measure = "mttf"                  // mean time to the first moment not up, s
	Reliability          Measure = "reliability"           // P(up without a break over [0, T])
	PointAvailability    Measure = "point_availability"    // expected share of the requests at T that get a right answer
	IntervalAvailability Measure = "interval_availability" // the same over [0, T]
	Failures             Measure = "failures"              // expected number of outages that begin in [0, T]; see System.Counts
	Durability           Measure = "durability"            // 1 - P(data loss within a year)
	DataLoss             Measure = "data_loss"             // 1 - durability, computed as itself
	MTTDL                Measure = "mttdl"                 // mean time to data loss, s
	RunningCost          Measure = "cost"                  // what all of the file costs a month, in its currency
	DowntimeCost         Measure = "downtime_cost"         // what the downtime costs a month
	TotalCost            Measure = "total_cost"            // both

	// Met is the share of windows in which a bound on their down time holds, the
	// answer to `with 95%`. It has no name in the language.
	Met Measure = "met"
)

// Served is what Availability was called. It is a variable so that a switch may have both.
//
// Deprecated: use Availability.
var Served = Availability

// measures is the table of all measures, in the order of reports. Requirements, tables, JSON, pictures and completions
// all read it. A measure that follows from another needs only a row here; the engines compute the rest.
var measures = [...]struct {
	measure Measure
	called  string // in a sentence
	unit    string // of the values: "1", "s", "s/y", "1/y", "outages" or "money/mo"
	is      trait
	table   Table
	head    string // of its column there

	of      Measure                        // the measure that it follows from
	follows func(*Target, float64) float64 // how; must be monotone
}{
	{Availability, "availability", "1", nearOne | implied, LongRun, "AVAILABILITY", "", nil},
	{Unavailability, "unavailability", "1", lowerIsBetter | implied | verified, Untold, "", "", nil},
	{Nines, "nines", "1", implied, LongRun, "NINES", "", nil},
	{TimeUp, "time up", "1", nearOne | verified, Requests, "TIME UP", "", nil},
	{WrongShare, "share of wrong answers", "1", lowerIsBetter | verified, Requests, "WRONG", "", nil},
	{Degraded, "time degraded", "1", lowerIsBetter | verified, Requests, "DEGRADED", "", nil},
	{Downtime, "downtime per year", "s/y", lowerIsBetter | implied, LongRun, "DOWN/YEAR", Unavailability, func(t *Target, u float64) float64 { return u * t.Year() }},
	{Planned, "planned downtime", "s/y", lowerIsBetter | verified, LongRun, "PLANNED/YEAR", "", nil},
	{Outages, "outage count", "1/y", lowerIsBetter | verified, LongRun, "OUTAGES/YEAR", "", nil},
	{CompleteOutages, "count of total outages", "1/y", lowerIsBetter, Untold, "", "", nil},
	{Takeovers, "failover count", "1/y", lowerIsBetter, Untold, "", "", nil},
	{MTBF, "mean time between outages", "s", implied, Untold, "", "", nil},
	{MeanOutage, "outage length", "s", lowerIsBetter | verified, LongRun, "MEAN OUTAGE", "", nil},
	{MeanUp, "mean uptime", "s", implied, Untold, "", "", nil},
	{MTTF, "time to failure", "s", verified, FromNew, "MTTF", "", nil},
	{Reliability, "reliability", "1", nearOne | takesTime | verified, FromNew, "RELIABILITY", "", nil},
	{PointAvailability, "point availability", "1", nearOne | takesTime | implied | verified, FromNew, "AVAILABLE AT", "", nil},
	{IntervalAvailability, "interval availability", "1", nearOne | takesTime | implied | verified, FromNew, "AVAILABLE OVER", "", nil},
	{Failures, "failure count", "outages", lowerIsBetter | takesTime | verified, FromNew, "FAILURES", "", nil},
	{Durability, "durability per year", "1", nearOne | ofData, Data, "DURABILITY/YEAR", "", nil},
	{DataLoss, "chance of data loss", "1", lowerIsBetter | ofData | implied | verified, Data, "NINES", "", nil},
	{MTTDL, "time to data loss", "s", ofData | verified, Data, "MTTDL", "", nil},
	{RunningCost, "running cost per month", "money/mo", lowerIsBetter, Costs, "COST/MONTH", Unavailability, nil},
	{DowntimeCost, "downtime cost per month", "money/mo", lowerIsBetter | implied, Costs, "DOWNTIME COST", Unavailability, nil},
	{TotalCost, "total cost per month", "money/mo", lowerIsBetter | implied, Costs, "TOTAL COST", Unavailability, nil},
}

// A trait of a measure.
type trait uint8

const (
	nearOne trait = 1 << iota
	takesTime
	ofData
	lowerIsBetter
	implied  // what changes it shows in the downtime or in another measure
	verified // the engines are compared on it; of equivalent measures only one has this trait
)

// A Table is where results show a measure.
type Table uint8

const (
	Untold   Table = iota // in no table; shown only on request
	LongRun               // how often and how long a target is down
	Requests              // what its requests get
	FromNew               // what it does after a start with everything new
	Data                  // of stores
	Costs                 // money
)

// Measures lists those of the language in the order of reports.
func Measures() []Measure {
	list := make([]Measure, len(measures))
	for i := range measures {
		list[i] = measures[i].measure
	}
	return list
}

func (m Measure) index() int {
	for i := range measures {
		if measures[i].measure == m {
			return i
		}
	}
	return -1
}

func (m Measure) has(t trait) bool {
	i := m.index()
	return i >= 0 && measures[i].is&t != 0
}

// Unit of the values of m: "1", "s", "s/y", "1/y", "outages" or "money/mo".
func (m Measure) Unit() string {
	if i := m.index(); i >= 0 {
		return measures[i].unit
	}
	return "1"
}

// Column returns the table that shows m, and the heading of its column.
func (m Measure) Column() (Table, string) { return measures[m.index()].table, measures[m.index()].head }

// Basis is the measure from which m follows, m itself if the engines work it out.
func (m Measure) Basis() Measure {
	if i := m.index(); i >= 0 && measures[i].of != "" {
		return measures[i].of
	}
	return m
}

// Called returns the name of m in a sentence.
func (m Measure) Called() string { return measures[m.index()].called }

// TakesTime reports whether m is asked at a time T, as reliability(30d).
func (m Measure) TakesTime() bool { return m.has(takesTime) }

// OfData reports whether m is a measure of stores alone.
func (m Measure) OfData() bool { return m.has(ofData) }

// MoreIsBetter reports whether m is the better the larger it is.
func (m Measure) MoreIsBetter() bool { return !m.has(lowerIsBetter) }

// Implied reports whether what changes m shows in the downtime or in another measure.
func (m Measure) Implied() bool { return m.has(implied) }

// Verified reports whether m is compared where one engine is held against the other.
func (m Measure) Verified() bool { return m.has(verified) }

// NearOne reports whether m is a probability that is usually near 1, so that its
// complement is what counts.
func (m Measure) NearOne() bool { return m == Met || m.has(nearOne) }

// Method says how a value was obtained.
type Method string

const (
	Exact       Method = "exact"       // closed form or numerics at machine accuracy
	Approximate Method = "approximate" // Note says what was assumed, Low and High bound it where they can
	Simulated   Method = "simulated"   // Low and High are the interval at Confidence
)

// A Value is one figure with all that is needed to trust it.
type Value struct {
	Measure    Measure
	Value      float64
	Method     Method
	At         float64 // s; measures that take a time only
	Bounded    bool    // Low and High hold
	Estimated  bool    // the bounds are an error estimate: they nearly always hold, and always at three times their distance
	Simplified bool    // the bounds hold for a simplified model, so they are not guaranteed for the model as written
	Low, High  float64
	Complement Estimate // of a measure near 1: 1 - Value and its bounds, with the digits that Value lacks
	Confidence float64  // simulated: of the interval
	Runs       int      // simulated
	Note       string   // what was assumed or approximated, as a clause; for people only
	Range      *Range   // its 90 % range, given the ranges of the params; nil: not asked for
}

// The codes of the notes that explain a value.
const (
	BoundsCode     = "N228" // the true value lies between the bounds
	EstimateCode   = "N229" // the range is an estimate of the error
	SimplifiedCode = "N230" // the value is that of a simplified model
	AssumptionCode = "N234" // the value is exact, but rests on an assumption that the user may not intend
)

// NoteCode returns the code of the note that explains v, or "" if v needs none.
func (v Value) NoteCode() string {
	switch {
	case v.Method == Simulated || v.Note == "":
		return ""
	case v.Method == Exact:
		return AssumptionCode
	case v.Simplified || !v.Bounded:
		return SimplifiedCode
	case v.Estimated:
		return EstimateCode
	}
	return BoundsCode
}

// A Range has the quantiles of 5 % and of 95 %.
type Range struct{ Low, High float64 }

// Share is the exact figure of a probability.
func Share(m Measure, p Prob) Value {
	return Value{Measure: m, Value: p.P, Method: Exact, Complement: Estimate{Value: p.Q}}
}

// Not is the complement of a measure near 1 as a figure of its own.
func (v Value) Not() Value {
	c := v.Complement
	v.Complement = Estimate{v.Value, v.Low, v.High}
	v.Value, v.Low, v.High = c.Value, c.Low, c.High
	return v
}

// A Result is what is known of one target.
type Result struct {
	Target Target
	Values []Value        // in the order of Measures
	Budget []Cost         // where the down time comes from, largest first; nil if not known
	Spread *Distributions // nil if they were not asked for
	Absent []Absence

	Sensitivity []Sensitivity // to each param with a range, the largest first; nil if it was not asked for
}

// Conclude adds the measures that follow from the values, and sorts all in the order of Measures. It removes values
// that have become NaN and returns their measures.
func (r *Result) Conclude() (lost []Measure) {
	for _, m := range measures {
		v, known := r.Find(m.of)
		if _, done := r.Find(m.measure); m.follows == nil || !known || done {
			continue
		}
		v.Measure, v.Value, v.Complement = m.measure, m.follows(&r.Target, v.Value), Estimate{}
		if v.Bounded {
			low, high := m.follows(&r.Target, v.Low), m.follows(&r.Target, v.High)
			v.Low, v.High = min(low, high), max(low, high)
		}
		r.Values = append(r.Values, v)
	}
	r.addMoney()
	slices.SortStableFunc(r.Values, func(a, b Value) int { return a.Measure.index() - b.Measure.index() })
	r.Values = slices.DeleteFunc(r.Values, func(v Value) bool {
		c := v.Complement
		none := slices.ContainsFunc([]float64{v.Value, v.Low, v.High, c.Value, c.Low, c.High}, math.IsNaN)
		if none {
			lost = append(lost, v.Measure)
		}
		return none
	})
	return lost
}

// Find returns the value of m, if there is one.
func (r *Result) Find(m Measure) (Value, bool) {
	for _, v := range r.Values {
		if v.Measure == m {
			return v, true
		}
	}
	return Value{}, false
}

// A Sensitivity is the unavailability of a target with one param at the low and at the high end of its range, and all
// others as written.
type Sensitivity struct {
	Param     Param
	Low, High float64
}

// A Cost is a part's share of the expected down time of a target.
type Cost struct {
	Name  string  // the part, or the service for its own failures and deploys
	Cause string  // "component", "domain", "itself", "deploys", "takeover" (a group between two active members), "common_cause", "shock", "link", "partition", "maintenance", "messages" (lost on a network), "timeout" (answers that come too late), "errors" (at random), "demand"
	Own   bool    // belongs to the target itself; otherwise inherited from what it needs
	Share float64 // of the unavailability; the shares of a target add up to 1
	Down  float64 // expected seconds per year; NaN where it is of a mission
	Pos   Pos
	Title string // of the part; "" if it has none
}

// Distributions tell how the figures of a target are spread about their means.
type Distributions struct {
	Windows      []Windows // one for each length of window that was asked for
	Outage       *Spread   // how long an outage lasts, s; nil if none was seen
	FirstFailure *Spread   // the first moment not up, s; nil if there is none
	Causes       []Cause   // of the outages, the most frequent first
}

// Windows are times of the same length that start at a random moment of the
// long run.
type Windows struct {
	Length   float64 // s
	Downtime Spread  // s of it down
	Outages  Spread  // number that begin in it
	Limits   []Limit // the usual targets, then the requirements about windows of this length
}

// A Limit is a bound on the down time of a window, with how often it is met.
type Limit struct {
	Availability float64      // the target that it comes from; 0 for a requirement
	Requirement  *Requirement // nil for a target
	Downtime     float64      // s of the window, still within the limit
	Met, Missed  Estimate     // shares of the windows
}

// A Spread is the empirical distribution of a simulated quantity.
type Spread struct {
	Count     int // observations
	Cut       int // of lifetimes: observations that were censored
	Mean      Estimate
	Quantiles []Quantile // of rising P
	Curve     []Quantile // more of them, at near equal steps of P, for a picture
}

// A Quantile is what the number does not exceed with the probability P.
type Quantile struct {
	P float64
	Estimate
}

// An Estimate is a figure with its interval. Unknown ends are infinite.
type Estimate struct{ Value, Low, High float64 }

// A Cause is a part, deploy stream or group, with its share in beginning and ending outages.
type Cause struct {
	Name         string   // of the part, of the service for its deploys, of the group for its takeovers
	Kind         string   // "component", "domain", "itself", "deploys", "takeover", ..., as of a Cost
	Begins, Ends Estimate // shares of the outages
}
