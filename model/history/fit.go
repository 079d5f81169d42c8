package history

import (
	"cmp"
	"container/heap"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"gonum.org/v1/gonum/mathext"
	"gonum.org/v1/gonum/stat/distuv"

	"nines/model"
)

// Options say what is known beside the incidents.
type Options struct {
	From, To time.Time        // when the watching began and ended; zero where nobody knows
	Deploys  int              // how many there were in this time; 0: incidents by deploys are failures like others
	Known    map[string]Prior // of components
}

// A Prior is what is known of a component before its incidents. Times are seconds.
type Prior struct {
	Every, Low, High float64 // mean time between failures, with its range; 0 without one
	Repair           float64 // mean; 0: unknown
}

// An Estimate is a value and the interval in which it lies with 90 %.
type Estimate struct{ Value, Low, High float64 }

// A Component is what its incidents tell of it. What they do not tell is zero.
type Component struct {
	Name      string
	Failures  int      // that count for how often
	ByDeploys int      // of them
	Outside   int      // that began before the watching, or after it, and do not count
	Units     int      // that it stands for
	Up        float64  // of all units together, s
	Every     Estimate // mean time up between failures of a unit, s
	Repair    Estimate // mean time lost by one, s; where a part of the requests failed, as if all had for a part of the time
	Sigma     float64  // of the logarithm of that time
	Downtime  Estimate // of a unit, s/y
	Known     bool     // there was a prior
	Longest   float64  // share of the time lost that the longest outage caused
	Widened   bool     // the repair times do not look log-normal, so Repair and Downtime have wider ranges
}

// A Fit is what a history tells.
type Fit struct {
	From, To   time.Time
	Components []Component
	Deploys    int
	BadDeploys int
	Bad        Estimate // share of the deploys
	Undo       Estimate // mean time from the start of the harm to its end, s
	Harm       Estimate // share of the requests that fail meanwhile
}

// Errors that Fit returns when the options do not match the incidents.
var (
	ErrNoPeriod      = errors.New("the observed period is empty")
	ErrTooFewDeploys = errors.New("there are more bad deploys than deploys")
)

// Fit estimates how often components fail and how long that lasts.
//
// The time up between failures is exponential and the repair time log-normal. Of the rate the
// posterior is gamma(n + 1/2, T) for n failures in a time up T (Jeffreys' prior), or gamma(n, T)
// where the watching ends with the last of them. Without Options.From it begins with the first
// incident of all, which then does not count: a watching that begins because something fails
// overstates the rate. A component that stands for several units was watched as often as there are
// units, and what overlaps are failures of several. The bounds from the chi-squared distribution that handbooks
// give are wider: the lower one is that of gamma(n, T), the upper one that of gamma(n + 1, T).
func (h *History) Fit(o Options) (*Fit, error) {
	f := &Fit{From: o.From, To: o.To, Deploys: o.Deploys}
	for _, i := range h.incidents {
		if o.From.IsZero() && (f.From.IsZero() || i.Start.Before(f.From)) {
			f.From = i.Start
		}
		if last := latest(i.Start, i.End); o.To.IsZero() && last.After(f.To) {
			f.To = last
		}
	}
	if !f.To.After(f.From) {
		return nil, ErrNoPeriod
	}
	of, outside := map[string][]Incident{}, map[string]int{}
	for _, i := range h.incidents {
		if !i.Start.After(f.To) && (i.End.IsZero() || !i.End.Before(f.From)) {
			of[i.Component] = append(of[i.Component], i)
		} else {
			outside[i.Component]++
		}
	}
	var byDeploys []Incident
	for _, name := range h.Components {
		units := max(h.units[name], 1)
		var failures []outage
		for _, outage := range merged(of[name], f.To, units) {
			if o.Deploys > 0 && outage.incidents[0].byDeploy() {
				byDeploys = append(byDeploys, outage.incidents...)
			} else {
				failures = append(failures, outage)
			}
		}
		f.Components = append(f.Components, f.component(name, units, failures, &o))
		f.Components[len(f.Components)-1].Outside += outside[name]
	}
	var deploys repairs
	var told, lasted, lost float64 // by bad deploys of which it is known how many requests they hit

	// One deploy may break several components.
	for _, outage := range merged(byDeploys, f.To, 1) {
		if outage.incidents[0].Start.Before(f.From) {
			continue // the deploy is none of o.Deploys
		}
		f.BadDeploys++
		if outage.incidents[0].Hits > 0 {
			told++
			lasted += outage.lasted()
			lost += outage.lost
		}
		outage.lost = outage.lasted()
		deploys.add(outage)
	}
	if f.BadDeploys > o.Deploys {
		return nil, fmt.Errorf("%w (%d bad, %d in total)", ErrTooFewDeploys, f.BadDeploys, o.Deploys)
	}
	if n, bad := float64(o.Deploys), float64(f.BadDeploys); o.Deploys > 0 {
		f.Bad = share(bad, n)
		if lasted > 0 {
			f.Harm = share(told*lost/lasted, told)
		}
		if means := deploys.means(); means != nil {
			f.Undo, _ = deploys.mean(means)
		}
	}
	return f, nil
}

// share estimates a probability from k of n, with Jeffreys' prior. For shares that add up to k
// the interval is wider than it need be: none spreads more than those of 0 and 1.
func share(k, n float64) Estimate {
	posterior := distuv.Beta{Alpha: k + 0.5, Beta: n - k + 0.5}
	e := Estimate{k / n, posterior.Quantile(tail), posterior.Quantile(1 - tail)}
	if !(e.Low < e.Value && e.Value < e.High) { // as where k is 0 or n
		e.Value = posterior.Quantile(0.5)
	}
	return e
}

// tail is the chance to lie beyond each end of an interval.
const tail = 0.05

func (f *Fit) component(name string, units int, outages []outage, o *Options) Component {
	prior, known := o.Known[name]
	c := Component{Name: name, Units: units, Known: known, Up: float64(units) * f.To.Sub(f.From).Seconds()}
	r := repairs{prior: prior.Repair}
	shape := 0.5
	for _, outage := range outages {
		c.Up -= earliest(outage.end, f.To).Sub(latest(outage.incidents[0].Start, f.From)).Seconds()
		if outage.incidents[0].Start.After(f.From) || !o.From.IsZero() && outage.incidents[0].Start.Equal(f.From) {
			if c.Failures++; outage.incidents[0].byDeploy() {
				c.ByDeploys++
			}
		} else if !o.From.IsZero() {
			c.Outside++
		}
		if o.To.IsZero() && outage.end.Equal(f.To) {
			shape = 0
		}
		if !outage.incidents[0].Start.Before(f.From) {
			r.add(outage)
		}
	}
	exposure := c.Up
	if known {
		var before float64
		shape, before = prior.gamma()
		exposure += before
	}
	shape += float64(c.Failures)
	if !(exposure > 0 && shape > 0) {
		c.Up = max(c.Up, 0)
		return c
	}
	rate := distuv.Gamma{Alpha: shape, Beta: exposure}
	c.Every = Estimate{exposure / cmp.Or(float64(c.Failures), 0.5), 1 / rate.Quantile(1-tail), 1 / rate.Quantile(tail)}
	if known {
		c.Every.Value = exposure / shape
	}
	means := r.means()
	if means == nil {
		return c
	}
	_, _, variance, _ := r.posterior()
	c.Sigma = math.Sqrt(variance)
	c.Repair, c.Widened = r.mean(means)
	seen := r.observed()
	c.Longest = seen.longest
	d := downtime{rate, thinned(means)}
	for _, q := range []struct {
		p  float64
		to *float64
	}{{0.5, &c.Downtime.Value}, {tail, &c.Downtime.Low}, {1 - tail, &c.Downtime.High}} {
		x := d.quantile(q.p)
		*q.to = yearly(x)
	}
	if c.Widened { // the number of failures adds 1/shape to the relative variance
		x := c.Repair.Value / c.Every.Value
		factor := rangeFactor(seen.relativeVariance + 1/shape)
		c.Downtime = Estimate{
			Value: yearly(x),
			Low:   min(c.Downtime.Low, yearly(x/factor)),
			High:  max(c.Downtime.High, yearly(x*factor)),
		}
	}
	return c
}

// yearly converts the time down per time up to seconds of downtime per year.
func yearly(odds float64) float64 { return model.Year * odds / (1 + odds) }

// gamma returns the shape and the exposure in seconds of the gamma distribution that has the
// range of a prior as its interval. Without a range it is worth one failure.
func (p Prior) gamma() (shape, exposure float64) {
	if !(p.Low > 0 && p.High > p.Low) {
		return 1, p.Every
	}
	low, high := math.Log(1e-2), math.Log(1e6) // the ratio of the ends falls with the shape
	for range 60 {
		middle := (low + high) / 2
		g := distuv.Gamma{Alpha: math.Exp(middle), Beta: 1}
		if g.Quantile(1-tail)*p.Low > g.Quantile(tail)*p.High {
			low = middle
		} else {
			high = middle
		}
	}
	shape = math.Exp(low)
	return shape, distuv.Gamma{Alpha: shape, Beta: 1}.Quantile(1-tail) * p.Low
}

// Repairs are log-normal: the logarithm of a time is normal with mean mu and variance s². Few
// say little of the variance, which decides the mean, exp(mu + s²/2): the prior of s² is the
// scaled inverse chi-squared distribution around priorSigma², worth priorEvents. That of mu is
// flat, or worth one event where the mean is known. The posterior is that of Gelman and others,
// Bayesian Data Analysis, 3.3; repairs that have not ended weigh it with the chance to last as
// long as they do.
type repairs struct {
	prior float64   // mean, s; 0: unknown
	logs  []float64 // of the times that ended
	open  []float64 // of those that did not
}

const (
	priorSigma  = 1.2
	priorEvents = 4
)

func (r *repairs) add(o outage) {
	switch lost := o.lost; {
	case !o.open:
		r.logs = append(r.logs, math.Log(max(lost, shortest)))
	case lost > 0:
		r.open = append(r.open, math.Log(lost))
	}
}

// shortest time that is lost, in seconds: an incident that ends in the minute in which it begins.
const shortest = 30

// posterior returns what there is in the place of the mean of the logarithms, of their number,
// of their variance and its degrees of freedom.
func (r *repairs) posterior() (mu, n, variance, freedom float64) {
	n = float64(len(r.logs))
	for _, x := range r.logs {
		mu += x / n
	}
	squares := priorEvents * priorSigma * priorSigma
	for _, x := range r.logs {
		squares += (x - mu) * (x - mu)
	}
	freedom = priorEvents + n - 1
	if r.prior > 0 {
		known := math.Log(r.prior) - priorSigma*priorSigma/2
		squares += n / (n + 1) * (mu - known) * (mu - known)
		mu = (known + n*mu) / (n + 1)
		n, freedom = n+1, freedom+1
	}
	return mu, n, squares / freedom, freedom
}

// A weighted value is one of those that a distribution is made of.
type weighted struct{ value, weight float64 }

// means is the posterior of the mean repair time, by rising values with weights that add up to
// 1; nil if nothing is known of it.
func (r *repairs) means() []weighted {
	mu, n, variance, freedom := r.posterior()
	if n == 0 {
		return nil
	}
	const steps = 64
	var normal [steps]float64
	for i := range normal {
		normal[i] = mathext.NormalQuantile((float64(i) + 0.5) / steps)
	}
	var list []weighted
	total := 0.0
	for i := range steps {
		v := variance * freedom / distuv.ChiSquared{K: freedom}.Quantile((float64(i)+0.5)/steps)
		for _, z := range normal {
			m, weight := mu+z*math.Sqrt(v/n), 1.0
			for _, x := range r.open {
				weight *= math.Erfc((x-m)/math.Sqrt(2*v)) / 2
			}
			list = append(list, weighted{math.Exp(m + v/2), weight})
			total += weight
		}
	}
	for i := range list {
		list[i].weight /= total
	}
	slices.SortFunc(list, func(a, b weighted) int { return cmp.Compare(a.value, b.value) })
	return list
}

// quantiles of a distribution, for rising p.
func quantiles(list []weighted, of ...float64) []float64 {
	var found []float64
	sum, i := 0.0, 0
	for _, p := range of {
		for ; i < len(list)-1 && sum+list[i].weight < p; i++ {
			sum += list[i].weight
		}
		found = append(found, list[i].value)
	}
	return found
}

// mean estimates the mean repair time. The value is the observed mean, which is unbiased for any distribution. With a
// prior or with open incidents it is the median of the posterior instead, unless the observed mean is above the range.
//
// An observed mean outside the range shows that the times are not log-normal, usually because of one very long incident.
// The range is then widened to include the 90 % interval of the observed mean itself.
func (r *repairs) mean(posterior []weighted) (e Estimate, widened bool) {
	q := quantiles(posterior, tail, 0.5, 1-tail)
	e = Estimate{Value: q[1], Low: q[0], High: q[2]}
	seen := r.observed()
	if r.prior == 0 && r.open == nil || seen.mean > e.High {
		e.Value = seen.mean
	}
	if e.Low <= e.Value && e.Value <= e.High {
		return e, false
	}
	factor := rangeFactor(seen.relativeVariance)
	e.Low = min(e.Low, e.Value/factor)
	e.High = max(e.High, e.Value*factor)
	return e, true
}

// rangeFactor returns the factor between an estimate and each bound of its 90 % interval, by the normal approximation
// of its logarithm. relativeVariance is the variance of the estimate divided by its square.
func rangeFactor(relativeVariance float64) float64 {
	return math.Exp(mathext.NormalQuantile(1-tail) * math.Sqrt(relativeVariance))
}

// A sample summarizes repair times without assuming a distribution.
type sample struct {
	mean             float64 // s
	relativeVariance float64 // of the mean: c²/n for n times with the coefficient of variation c
	longest          float64 // share of the sum
}

// observed summarizes the repair times. An open incident counts with its length so far, and a prior as one incident.
func (r *repairs) observed() sample {
	var times []float64
	for _, x := range slices.Concat(r.logs, r.open) {
		times = append(times, math.Exp(x))
	}
	if r.prior > 0 {
		times = append(times, r.prior)
	}
	n := float64(len(times))
	var s sample
	for _, x := range times {
		s.mean += x / n
	}
	for _, x := range times {
		deviation := x/s.mean - 1
		s.relativeVariance += deviation * deviation / max(n-1, 1) / n
		s.longest = max(s.longest, x/s.mean/n)
	}
	return s
}

// thinned are equally likely values for a distribution.
func thinned(list []weighted) []float64 {
	const steps = 64
	var at [steps]float64
	for i := range at {
		at[i] = (float64(i) + 0.5) / steps
	}
	return quantiles(list, at[:]...)
}

// downtime is the distribution of the time down per time up: a rate times a mean.
type downtime struct {
	rate  distuv.Gamma
	means []float64 // equally likely
}

func (d downtime) cdf(x float64) float64 {
	p := 0.0
	for _, m := range d.means {
		p += d.rate.CDF(x/m) / float64(len(d.means))
	}
	return p
}

func (d downtime) quantile(p float64) float64 {
	low := math.Log(d.rate.Quantile(p/1000) * d.means[0])
	high := math.Log(d.rate.Quantile(1-(1-p)/1000) * d.means[len(d.means)-1])
	for range 40 {
		if middle := (low + high) / 2; d.cdf(math.Exp(middle)) < p {
			low = middle
		} else {
			high = middle
		}
	}
	return math.Exp(high)
}

// An outage is an incident, or several that overlap.
type outage struct {
	incidents []Incident // by their start
	end       time.Time
	open      bool
	lost      float64 // time in seconds in which all requests had failed, for as many as did
}

func (o outage) lasted() float64 { return o.end.Sub(o.incidents[0].Start).Seconds() }

// merged makes outages of the incidents of some units. Those that overlap are one outage, unless another
// unit can have failed. What is open has lasted until now.
func merged(list []Incident, now time.Time, units int) []outage {
	list = slices.Clone(list)
	slices.SortStableFunc(list, func(a, b Incident) int { return a.Start.Compare(b.Start) })
	var all []*outage
	var down byEnd // those that last
	for _, i := range list {
		for len(down) > 0 && down[0].end.Before(i.Start) {
			heap.Pop(&down)
		}
		o := &outage{}
		if len(down) < units {
			all = append(all, o)
			heap.Push(&down, o) // to the top, as it has no end yet
		} else {
			o = down[0]
		}
		end := i.End
		if end.IsZero() {
			o.open, end = true, latest(now, i.Start)
		}
		o.incidents, o.end = append(o.incidents, i), latest(o.end, end)
		heap.Fix(&down, 0)
	}
	var outages []outage
	for _, o := range all {
		ended := slices.Clone(o.incidents)
		for k := range ended {
			if ended[k].End.IsZero() {
				ended[k].End = latest(now, ended[k].Start)
			}
		}
		o.lost = lost(ended)
		outages = append(outages, *o)
	}
	return outages
}

// byEnd is a heap of outages by their end.
type byEnd []*outage

func (b byEnd) Len() int           { return len(b) }
func (b byEnd) Less(i, j int) bool { return b[i].end.Before(b[j].end) }
func (b byEnd) Swap(i, j int)      { b[i], b[j] = b[j], b[i] }
func (b *byEnd) Push(x any)        { *b = append(*b, x.(*outage)) }
func (b *byEnd) Pop() any {
	last := (*b)[len(*b)-1]
	*b = (*b)[:len(*b)-1]
	return last
}

// lost adds up over time the largest share of the requests that one of the incidents hits, in
// seconds. They are sorted by their start.
func lost(list []Incident) float64 {
	var ends []time.Time
	for _, i := range list {
		ends = append(ends, i.Start, i.End)
	}
	slices.SortFunc(ends, time.Time.Compare)
	var active worst
	sum, next := 0.0, 0
	for k, at := range ends[:len(ends)-1] {
		for ; next < len(list) && !list[next].Start.After(at); next++ {
			heap.Push(&active, list[next])
		}
		for len(active) > 0 && !active[0].End.After(at) {
			heap.Pop(&active)
		}
		if len(active) > 0 {
			sum += cmp.Or(active[0].Hits, 1) * ends[k+1].Sub(at).Seconds()
		}
	}
	return sum
}

// worst is a heap of incidents by the share that they hit.
type worst []Incident

func (w worst) Len() int           { return len(w) }
func (w worst) Less(i, j int) bool { return cmp.Or(w[i].Hits, 1) > cmp.Or(w[j].Hits, 1) }
func (w worst) Swap(i, j int)      { w[i], w[j] = w[j], w[i] }
func (w *worst) Push(x any)        { *w = append(*w, x.(Incident)) }
func (w *worst) Pop() any {
	last := (*w)[len(*w)-1]
	*w = (*w)[:len(*w)-1]
	return last
}

func latest(times ...time.Time) time.Time   { return slices.MaxFunc(times, time.Time.Compare) }
func earliest(times ...time.Time) time.Time { return slices.MinFunc(times, time.Time.Compare) }

// byDeploy says whether a deploy was the cause.
func (i Incident) byDeploy() bool {
	cause := strings.ToLower(i.Cause)
	return slices.ContainsFunc([]string{"deploy", "release", "rollout"}, func(w string) bool { return strings.Contains(cause, w) })
}
