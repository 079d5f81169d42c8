package history

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"gonum.org/v1/gonum/stat/distuv"

	"nines/model"
)

// Options give the facts that a list of incidents does not show.
type Options struct {
	// From and To are the observed period. If they are zero, it starts with the first incident and ends with
	// the last one.
	From, To time.Time
	// Deploys is the number of deploys in the period. If it is 0, incidents that deploys caused count as
	// ordinary failures.
	Deploys int
	// Known holds the priors, by component name.
	Known map[string]Prior
	// Forecast makes the ranges of Component.Every and Component.Repair describe the next year, instead of the
	// long-run means. These ranges are wider, because they allow for drift and chance.
	Forecast bool
	// CanShare reports whether a component can be a member of a Group. If it is nil, no component can.
	CanShare func(component string) bool
	// Together holds overlaps that count as failures of a Group, in addition to the incidents that coincide.
	Together []Overlap
}

// A Prior is what is known about a component apart from its incidents. Times are in seconds.
type Prior struct {
	Every     float64 // the mean time between failures
	Low, High float64 // the 90% range of Every, or 0 if it has none
	Repair    float64 // the mean repair time, or 0 if it is unknown
}

// An Estimate is a value with its 90% interval.
type Estimate struct{ Value, Low, High float64 }

// A Component holds the estimates for one component. Times are in seconds. An estimate is zero if there
// is no data for it.
//
// Several fields use the "lost time" of an outage, which is its length times the share of requests that failed. An hour
// in which 25% of the requests failed is 15 minutes of lost time.
type Component struct {
	Name      string
	Failures  int      // the number of failures that the failure rate is based on
	ByDeploys int      // how many of those were caused by deploys
	Outside   int      // the number of incidents that do not count, because they began outside the period
	Units     int      // the number of identical units that the name represents
	Up        float64  // the observed uptime of all units together
	Every     Estimate // the mean uptime of a unit between failures
	Repair    Estimate // the mean lost time of an outage
	Sigma     float64  // the standard deviation of the logarithm of the lost time
	Downtime  Estimate // the downtime of a unit per year
	Known     bool     // the estimates include a Prior from Options.Known
	Longest   float64  // the share of all lost time that the longest outage caused
	Widened   bool     // the repair times do not look log-normal, so Repair and Downtime have wider ranges

	PerYear    float64   // the expected number of failures of all units together in a year
	NextYear   Estimate  // the forecast of the downtime in the next year, averaged over the units
	Lost       float64   // the lost time of all outages that began in the period
	Listed     float64   // the same if none of their incidents overlapped
	WorstLost  float64   // the largest lost time of one of those outages
	WorstStart time.Time // when that outage began

	// WithShared is nil unless the component is in a Group. It then has the estimates for all its failures, and the
	// other fields describe only those that it had alone.
	WithShared *Component

	// Overcount is above 1 if some Failures are only the rest of a shared outage. With Every and Repair multiplied by it,
	// the component keeps both its downtime and its number of outages.
	Overcount  float64
	HasSurplus bool // it has too many outages even then, because nearly all were shared in part

	repairVariance float64 // the relative variance of the observed mean of the lost times
}

// A Fit holds the estimates for a whole history.
type Fit struct {
	From, To   time.Time // the observed period
	Relative   bool      // the table gave its times as seconds from an arbitrary origin, not as dates
	Forecast   bool      // the value of Options.Forecast
	Centered   bool      // the ranges of Every and Repair were moved, so that they add up to the range of the total
	Components []Component
	Deploys    int
	BadDeploys int
	Bad        Estimate // the share of deploys that are bad
	Undo       Estimate // the mean length of the outage that a bad deploy causes, in seconds
	Harm       Estimate // the share of requests that fail during that outage

	Groups   []Group   // in decreasing order of downtime
	Shared   Component // the failures of all groups together
	Unshared []string  // the components that share a row of the table with others, but cannot be in a Group

	Monitored bool // the history comes from FromMonitoring, so the failures include bad deploys and all other causes

	// DividesOutages says that some outage of Options.Together counts as more than one, because a part of it is also an
	// outage of another service.
	DividesOutages bool

	unseen     float64          // the seconds that an incident counts as if the table rounds its length to nothing
	coinciding map[identity]int // numbers the sets of several incidents that cover nearly the same time, from 1
}

// Errors that Fit returns when the options do not match the incidents.
var (
	ErrNoPeriod      = errors.New("the observed period is empty")
	ErrTooFewDeploys = errors.New("there are more bad deploys than deploys")
)

// tailProbability is the probability of each of the two tails outside a 90% interval.
const tailProbability = 0.05

// Fit estimates how often each component fails and how long its outages last.
//
// It assumes that the uptime between failures is exponential, and that the repair time is log-normal.
// For n failures in the uptime T, the posterior of the failure rate is gamma(n + 1/2, T), from Jeffreys'
// prior. It is gamma(n, T) if the observed period ends with the last of those failures. The chi-squared
// bounds in handbooks are wider: they take the lower bound from gamma(n, T), and the upper bound from
// gamma(n + 1, T).
//
// Without Options.From, the period starts with the first incident, which then does not count. Counting
// it would overstate the rate. For a component that represents several units, the uptimes of the units
// add up, and overlapping incidents are failures of different units.
//
// Fit returns ErrNoPeriod if the period is empty, and ErrTooFewDeploys if the incidents show more bad
// deploys than Options.Deploys.
func (h *History) Fit(o Options) (*Fit, error) {
	f := h.newFit(o)
	if !f.To.After(f.From) {
		return nil, ErrNoPeriod
	}

	incidents, outside := f.splitByPeriod(h.incidents)

	var byDeploys []Incident
	failures := map[string][]outage{}
	for _, name := range h.Components {
		units := max(h.units[name], 1) // h.units has no entry for a single unit
		for _, outage := range mergeIncidents(incidents[name], f.To, units) {
			// The first incident of an outage determines its cause.
			if o.Deploys > 0 && outage.incidents[0].causedByDeploy() {
				byDeploys = append(byDeploys, outage.incidents...)
			} else {
				failures[name] = append(failures[name], outage)
			}
		}
		c := f.fitComponent(name, units, failures[name], h.uptime(f, name, failures[name]), &o)
		c.Outside += outside[name]
		f.Components = append(f.Components, c)
	}
	if o.CanShare != nil {
		h.fitShared(f, failures, &o)
	}
	f.centerRanges()
	if err := f.fitDeploys(byDeploys); err != nil {
		return nil, err
	}
	return f, nil
}

// splitByPeriod returns the incidents that overlap the observed period, and the number of those that do not. Both maps
// are keyed by component.
func (f *Fit) splitByPeriod(all []Incident) (inside map[string][]Incident, outside map[string]int) {
	inside = map[string][]Incident{}
	outside = map[string]int{}
	for _, i := range all {
		startsTooLate := cmp.Or(i.date, i.Start).After(f.To)
		endsTooEarly := i.endOr(endOfTime).Before(f.From)
		if startsTooLate || endsTooEarly {
			outside[i.Component]++
		} else {
			inside[i.Component] = append(inside[i.Component], i)
		}
	}
	return inside, outside
}

// newFit returns a Fit without estimates. A bound of the period that o leaves open is the earliest or the latest time in
// the history.
func (h *History) newFit(o Options) *Fit {
	f := &Fit{From: o.From, To: o.To, Relative: h.Relative, Forecast: o.Forecast, Deploys: o.Deploys}
	f.Monitored = h.uptimes != nil
	f.unseen = unseenLength(h.written())
	from, to := h.periodOf(h.incidents)
	f.From = cmp.Or(f.From, from)
	f.To = cmp.Or(f.To, to)
	return f
}

// Period returns the earliest and the latest time in the history, or zero times if it has none.
func (h *History) Period() (from, to time.Time) { return h.periodOf(h.written()) }

func (h *History) periodOf(incidents []Incident) (from, to time.Time) {
	times := slices.Clone(h.logged)
	for _, i := range incidents {
		times = append(times, i.Start, i.endOr(i.Start))
	}
	if times == nil {
		return from, to
	}
	return earliest(times...), latest(times...)
}

// uptime returns the seconds for which all units of a component together were seen to work, given its outages.
func (h *History) uptime(f *Fit, component string, outages []outage) float64 {
	if f.Monitored {
		return h.uptimes[component]
	}
	up := float64(max(h.units[component], 1)) * h.Watched(f, component)
	for _, x := range outages {
		up -= max(earliest(x.end, f.To).Sub(latest(x.start(), f.From)).Seconds(), 0)
	}
	return up
}

// fitDeploys sets the estimates for bad deploys in f, from the incidents that deploys caused. Overlapping incidents
// count as one bad deploy, even across components, and those that began before the period do not count. Harm uses only
// the deploys whose share of failed requests is known. It returns ErrTooFewDeploys if there are more bad deploys than
// f.Deploys.
func (f *Fit) fitDeploys(incidents []Incident) error {
	rollbacks := repairTimes{unseen: f.unseen}
	// These are totals over the bad deploys whose share of failed requests is known.
	var measured struct{ count, length, lost float64 } // their number, and the length and lost time of their outages

	// One deploy can break several components, so merge the incidents of all of them as if they had hit one unit.
	const units = 1
	for _, outage := range mergeIncidents(incidents, f.To, units) {
		if outage.start().Before(f.From) {
			continue // this deploy is not one of f.Deploys
		}
		f.BadDeploys++
		if outage.incidents[0].Hits > 0 { // the share of failed requests is known
			measured.count++
			measured.length += outage.length()
			measured.lost += outage.lost
		}
		rollbacks.addLength(outage)
	}
	if f.BadDeploys > f.Deploys {
		return fmt.Errorf("%w (%d bad, %d in total)", ErrTooFewDeploys, f.BadDeploys, f.Deploys)
	}
	if f.Deploys == 0 {
		return nil
	}
	f.Bad = estimateShare(float64(f.BadDeploys), float64(f.Deploys))
	if measured.length > 0 {
		// Each bad deploy is one trial. If 4 deploys failed 30% of the requests on average, that counts as 1.2 in 4.
		failed := measured.count * measured.lost / measured.length
		f.Harm = estimateShare(failed, measured.count)
	}
	rollbacks.fallBackOnGuess()
	if means := rollbacks.posteriorMeans(); means != nil { // the distribution of the mean; nil without data
		f.Undo, _ = rollbacks.estimateMean(means)
	}
	return nil
}

// estimateShare estimates a probability from k successes in n trials. The 90% interval comes from Jeffreys' prior. The
// value is k/n if that lies inside the interval, and otherwise the posterior median.
//
// A trial may also count as a partial success, such as 0.3. The interval is then conservative, because such fractions
// vary less than outcomes of 0 and 1.
func estimateShare(k, n float64) Estimate {
	posterior := distuv.Beta{Alpha: k + 0.5, Beta: n - k + 0.5}
	e := Estimate{Value: k / n, Low: posterior.Quantile(tailProbability), High: posterior.Quantile(1 - tailProbability)}
	inside := e.Low < e.Value && e.Value < e.High // false when k is 0 or n
	if !inside {
		e.Value = posterior.Quantile(0.5)
	}
	return e
}

// fitComponent estimates the failure rate, repair time and downtime of the named component, which consists of the given
// number of identical units. It uses the outages of the component, and its prior if o.Known has one. See countOutage
// for which outages count as failures.
//
// Without a prior, the estimates are zero in two cases:
//   - The period has no uptime.
//   - No outage counts as a failure, and one of the outages defines the end of the period. The posterior would be
//     gamma(0, T), which does not exist.
func (f *Fit) fitComponent(name string, units int, outages []outage, uptime float64, o *Options) Component {
	prior, known := o.Known[name]
	c := Component{Name: name, Units: units, Known: known, Up: uptime}
	repairs := repairTimes{prior: prior.Repair, unseen: f.unseen, precise: f.Monitored}
	for _, outage := range outages {
		f.countOutage(&c, outage, o)
		if !outage.start().Before(f.From) {
			repairs.add(outage)
			c.addLostTime(outage)
		}
	}
	repairs.fallBackOnGuess()
	// A member of a Group is fitted again once f.Shared is known. If none of its own failures has ended, their repair
	// time starts from that of the shared failures.
	if c.Failures > 0 && repairs.logs == nil {
		repairs.prior = cmp.Or(repairs.prior, f.Shared.Repair.Value)
	}

	// The posterior of the failure rate is gamma(shape, exposure). Think of it as shape failures in exposure seconds of
	// uptime. Both numbers are the sum of what the prior contributes and what was observed.
	endsPeriod := func(x outage) bool { return x.end.Equal(f.To) }
	stoppedAtFailure := o.To.IsZero() && slices.ContainsFunc(outages, endsPeriod)
	var priorShape, priorExposure float64
	switch {
	case known:
		priorShape, priorExposure = prior.gamma()
	case stoppedAtFailure:
		priorShape = 0 // the case gamma(n, T) in the comment on History.Fit
	default:
		priorShape = jeffreysShape
	}
	shape := priorShape + float64(c.Failures)
	exposure := c.Up + priorExposure
	hasPosterior := exposure > 0 && shape > 0
	if !hasPosterior {
		c.Up = max(c.Up, 0)
		return c
	}

	evidence := float64(c.Failures) // the number of failures that the estimate rests on
	if known {
		evidence = shape // the prior counts as further failures
	}
	// Every is the inverse of the rate, so its lower bound comes from the rate's upper quantile.
	rate := distuv.Gamma{Alpha: shape, Beta: exposure}
	c.Every = Estimate{
		Value: exposure / cmp.Or(evidence, jeffreysShape), // without any failures, assume half a failure
		Low:   1 / rate.Quantile(1-tailProbability),
		High:  1 / rate.Quantile(tailProbability),
	}
	c.fitRepairs(&repairs, rate)
	if evidence > 0 && c.Repair.Value > 0 {
		c.forecast(evidence, repairs.observed(), o.Forecast)
	}
	return c
}

// jeffreysShape is the shape of Jeffreys' prior for a failure rate. It acts like half a failure.
const jeffreysShape = 0.5

// counts reports whether an outage with the given start counts as a failure. If o.From is not given, the period starts
// with the first incident, which does not count.
func (f *Fit) counts(start time.Time, o *Options) bool {
	return start.After(f.From) || (!o.From.IsZero() && start.Equal(f.From))
}

// countOutage counts the outage in c.Failures if it began in the period, and in c.Outside if it began before o.From. A
// failure that a deploy caused also counts in c.ByDeploys.
func (f *Fit) countOutage(c *Component, x outage, o *Options) {
	if f.counts(x.start(), o) {
		c.Failures++
		if x.incidents[0].causedByDeploy() {
			c.ByDeploys++
		}
	} else if !o.From.IsZero() {
		c.Outside++
	}
}

// addLostTime adds the lost time of an outage to c.Lost, and records the outage if it is the worst so far.
func (c *Component) addLostTime(x outage) {
	c.Lost += x.lost
	for _, i := range x.incidents {
		c.Listed += i.failedShare() * i.endOr(x.end).Sub(i.Start).Seconds()
	}
	if x.lost > c.WorstLost {
		c.WorstLost = x.lost
		c.WorstStart = x.start()
	}
}

// fitRepairs sets the fields Repair, Sigma, Longest and Downtime of c, given its repair times and the posterior of its
// failure rate. c.Every must already be set. It does nothing if nothing is known about the repair time.
//
// c.Downtime is the posterior median, with a 90% interval. If the repair times do not look log-normal, it is instead
// calculated from c.Repair and c.Every, and gets a wider interval. c.Widened is then set.
func (c *Component) fitRepairs(r *repairTimes, rate distuv.Gamma) {
	means := r.posteriorMeans() // the posterior distribution of the mean repair time
	if means == nil {
		return
	}
	c.Sigma = math.Sqrt(r.posterior().variance)
	c.Repair, c.Widened = r.estimateMean(means)
	seen := r.observed() // statistics of the repair times that assume no distribution
	c.Longest = seen.longestShare
	c.repairVariance = seen.relativeVariance

	d := downtimeRatio{rate: rate, means: equallyLikely(means)}
	c.Downtime = Estimate{
		Value: downtimePerYear(d.quantile(0.5)),
		Low:   downtimePerYear(d.quantile(tailProbability)),
		High:  downtimePerYear(d.quantile(1 - tailProbability)),
	}
	// The repair times do not look log-normal, so also cover the range around the observed mean.
	if c.Widened {
		ratio := c.Repair.Value / c.Every.Value // of downtime to uptime
		// The relative variance of the gamma-distributed failure rate is 1/shape. It adds to that of the mean repair
		// time.
		rateVariance := 1 / rate.Alpha
		factor := rangeFactor(seen.relativeVariance + rateVariance) // between the estimate and its 90% bounds
		c.Downtime = Estimate{
			Value: downtimePerYear(ratio),
			Low:   min(c.Downtime.Low, downtimePerYear(ratio/factor)),
			High:  max(c.Downtime.High, downtimePerYear(ratio*factor)),
		}
	}
}

// downtimePerYear converts a ratio of downtime to uptime into seconds of downtime per year.
func downtimePerYear(ratio float64) float64 { return model.Year * ratio / (1 + ratio) }

// gamma returns the prior of the failure rate as a gamma distribution: its shape, and its exposure in
// seconds. The 90% interval of the distribution is from 1/p.High to 1/p.Low. A prior without a range
// counts as one failure in the time p.Every.
func (p Prior) gamma() (shape, exposure float64) {
	hasRange := p.Low > 0 && p.High > p.Low
	if !hasRange {
		return 1, p.Every
	}
	// Find the shape by bisecting its logarithm. The ratio of the two quantiles decreases as the shape grows.
	const minShape, maxShape = 1e-2, 1e6
	low, high := math.Log(minShape), math.Log(maxShape)
	for range 60 { // enough halvings for the precision of a float64
		middle := (low + high) / 2
		g := distuv.Gamma{Alpha: math.Exp(middle), Beta: 1}
		// This compares the ratio of the bounds of g with High/Low, without dividing.
		tooWide := g.Quantile(1-tailProbability)*p.Low > g.Quantile(tailProbability)*p.High
		if tooWide {
			low = middle
		} else {
			high = middle
		}
	}
	shape = math.Exp(low)
	// Choose the exposure that puts the upper quantile of the rate at 1/p.Low.
	return shape, distuv.Gamma{Alpha: shape, Beta: 1}.Quantile(1-tailProbability) * p.Low
}

// A downtimeRatio is the posterior distribution of the ratio of downtime to uptime. That ratio is the
// failure rate times the mean repair time, and the two are independent.
type downtimeRatio struct {
	rate  distuv.Gamma
	means []float64 // equally likely values of the mean repair time, in increasing order
}

// cdf returns the probability that the ratio of downtime to uptime is at most x.
func (d downtimeRatio) cdf(x float64) float64 {
	p := 0.0
	// For the mean repair time m, the ratio is at most x if the rate is at most x/m.
	for _, m := range d.means {
		p += d.rate.CDF(x/m) / float64(len(d.means))
	}
	return p
}

// quantile returns the p-quantile of the ratio of downtime to uptime. It inverts cdf by bisection on a logarithmic
// scale.
func (d downtimeRatio) quantile(p float64) float64 {
	// These bounds enclose the quantile: each combines a far tail of the rate with an extreme repair time.
	const margin = 1000 // how much less likely those tails are than the tails at the quantile
	shortest, longest := d.means[0], d.means[len(d.means)-1]
	low := math.Log(d.rate.Quantile(p/margin) * shortest)
	high := math.Log(d.rate.Quantile(1-(1-p)/margin) * longest)
	for range 40 { // this narrows the bounds by a factor of 1e12
		if middle := (low + high) / 2; d.cdf(math.Exp(middle)) < p {
			low = middle
		} else {
			high = middle
		}
	}
	return math.Exp(high)
}
