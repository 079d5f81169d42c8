package stats

// These constants index a vector, which holds the statistics that a run collects for one target. The statistics are
// integrals and counts over the time that the run represents. All times are in seconds.
const (
	SimulatedTime = iota // the time of the run
	DownTime             // the time in which the target is down

	// Time weighted by the share of requests that fail is split between UnservedTime and TransitLossTime. A period
	// counts as TransitLossTime if requests fail only because calls are lost in transit. Such a call fails at random,
	// although the service that it calls is up. Every other period counts as UnservedTime.
	UnservedTime
	WrongAnswerTime     // time weighted by the share of requests that get a wrong answer
	DegradedTime        // the time in which the target is up but degraded
	TransitLossTime     // see UnservedTime
	OutageCount         // transitions from up to down
	CompleteOutageCount // transitions to a state in which all requests fail

	// The next two statistics are used to estimate the mean time to failure.
	TimeToOutage     // the time until the target's first outage, or the whole run if it has no outage
	FirstOutageCount // the number of first outages; in a plain run, 1 if the target has had an outage and otherwise 0

	// The next two statistics describe the last moment of a run. If 20% of the requests fail at that moment, one of
	// them is 0.2 * SimulatedTime and the other is 0.
	UnservedAtEnd    // used unless lost calls are the only cause
	TransitLossAtEnd // used if lost calls are the only cause

	FailoverCount // failovers of the target's standby
	NeverFails    // 1 if the target has not failed and no further event is possible, so it can never fail

	// OpeningOutageCount is the part of OutageCount that a split study estimates for the moments at which a target opens.
	OpeningOutageCount

	numStatistics // the number of statistics

	// IdleSeconds is the time in which no recovery is under way. Only rare-event runs record it (see runBranchesFrom).
	// They do not use the statistic UnservedAtEnd, so IdleSeconds reuses its index.
	IdleSeconds = UnservedAtEnd

	// EndedOutageCount is the OutageCount of a whole life without its final outage. It reuses that index too.
	EndedOutageCount = UnservedAtEnd

	// EndedOutageTime is the total length of those outages.
	EndedOutageTime = TransitLossAtEnd
)

// A Vector holds the statistics of one run for one target, indexed by the constants above.
type Vector [numStatistics]float64

// Downtime returns the request-weighted downtime of the run, in seconds. For example, 10 seconds in which half of the
// requests fail count as 5 seconds.
func (v *Vector) Downtime() float64 { return v[UnservedTime] + v[TransitLossTime] }

// Add adds other, multiplied by times, to v.
func (v *Vector) Add(other *Vector, times float64) {
	for f := range v {
		v[f] += times * other[f]
	}
}

// These constants index the vector of one run for one SLO, besides SimulatedTime.
const (
	WindowCount = SimulatedTime + 1 + iota
	MissedWindows
	PageCount
	PageDelay
	UndatedPages
	AllowedFailures
	UnpagedFailures
)
