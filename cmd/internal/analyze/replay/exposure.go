package replay

import (
	"math"
	"slices"
	"sort"
	"time"

	"nines/cmd/internal/words/failure"
	"nines/cmd/internal/words/quantity"
	"nines/model"
	"nines/montecarlo"
)

// An exposure says when the replayed service was observed, and how many requests it received. Gaps in a time series
// or a log, and times outside the service hours, are not observed. Predicted and observed failures are measured against
// the same exposure.
type exposure struct {
	windows      timeline // intervals with constant traffic, weighted by that traffic
	observedTime timeline // the observed time, with adjacent windows joined and all weights 1

	length      float64 // of the replayed period, in seconds
	startInWeek float64 // the time of the week at which the period begins
	threshold   float64 // the service has an outage while more than this share of its requests fail
	slack       float64 // outages that are at most this many seconds apart count as one
	minOutage   float64 // outages count only if they are longer than this; see model.Target.Over

	isTimeSeries     bool // the windows are the samples of a time series
	hasRequestCounts bool // the weights are requests per second
	outagesOnly      bool // the observations are a list of outages, which never includes calls that fail at random
}

// A timeline is a list of weighted intervals that are in order and do not overlap.
type timeline []window

// A window is one interval of a timeline.
type window struct {
	start, end     float64
	weight         float64
	integralBefore float64 // the integral of the weights of all earlier windows
}

// add appends the interval from start to end to t, with the given weight. It must not begin before the last one ends.
func (t *timeline) add(start, end, weight float64) {
	*t = append(*t, window{start: start, end: end, weight: weight, integralBefore: t.total()})
}

// total returns the sum of length times weight over all intervals of t.
func (t timeline) total() float64 {
	if len(t) == 0 {
		return 0
	}
	last := &t[len(t)-1]
	return last.integralBefore + last.weight*(last.end-last.start)
}

// firstAfter returns the index of the first interval of t that ends after the time at, or len(t) if none does.
func (t timeline) firstAfter(at float64) int {
	return sort.Search(len(t), func(i int) bool { return t[i].end > at })
}

// integralUntil returns the sum of length times weight over the intervals of t, counting only the time before at.
func (t timeline) integralUntil(at float64) float64 {
	i := t.firstAfter(at)
	if i == len(t) {
		return t.total()
	}
	return t[i].integralBefore + t[i].weight*max(0, at-t[i].start)
}

// integralBetween returns the sum of length times weight over the intervals of t, counting only the time from start to
// end.
func (t timeline) integralBetween(start, end float64) float64 {
	return t.integralUntil(end) - t.integralUntil(start)
}

// clip appends to dst the pieces of spans that lie within the intervals of t, with one piece for each span and
// interval.
func (t timeline) clip(dst, spans []montecarlo.Span) []montecarlo.Span {
	for _, s := range spans {
		for i := t.firstAfter(s.Start); i < len(t) && t[i].start < s.End; i++ {
			piece := s
			piece.Start = max(s.Start, t[i].start)
			piece.End = min(s.End, t[i].end)
			dst = append(dst, piece)
		}
	}
	return dst
}

// newExposure returns the exposure of the service that l replays, with the given threshold and slack.
//
// If l has a time series, only the time of its samples is observed. Otherwise the whole period is. In both cases only
// the service hours outside l.gaps count. newExposure returns an error if that leaves no observed time.
func newExposure(l *faultLog, threshold, slack float64) (*exposure, error) {
	// The observations, if there are any, are either a time series (l.series) or a list of outages.
	e := &exposure{
		length:           l.length,
		startInWeek:      timeOfWeek(l.from),
		threshold:        threshold,
		slack:            slack,
		minOutage:        l.target.Over,
		isTimeSeries:     l.series != nil,
		hasRequestCounts: l.series != nil && l.series.Counts,
		outagesOnly:      l.hasObservations && l.series == nil,
	}
	if l.series == nil {
		e.addLogged(l, 0, l.length, 1 /* weight */)
	} else {
		offset := l.series.Origin.Sub(l.from).Seconds()
		for _, s := range l.series.Samples {
			weight := 1.0
			if e.hasRequestCounts {
				weight = s.Requests / (s.End - s.Start) // requests per second
			}
			e.addLogged(l, max(0, offset+s.Start), min(l.length, offset+s.End), weight)
		}
	}
	if e.windows == nil {
		return nil, failure.Invalid("Check the period, and that all files give their times in the same way.",
			"Nothing was observed between %s and %s: `%s` had no requests or no checks, or was outside its service hours.",
			l.formatTime(0), l.formatTime(l.length), l.target.Name)
	}
	return e, nil
}

// timeOfWeek returns the seconds since the last Monday at 0:00 in the zone of t.
func timeOfWeek(t time.Time) float64 {
	// A log can give its times as numbers of seconds instead of dates. They are stored as Unix times, and second 0
	// is taken to be a Monday at 0:00.
	if quantity.IsPlainSeconds(t) {
		return math.Mod(t.Sub(time.Unix(0, 0)).Seconds(), model.Week)
	}
	daysSinceMonday := (int(t.Weekday()) + 6) % 7 // Sunday is weekday 0
	monday := time.Date(t.Year(), t.Month(), t.Day()-daysSinceMonday, 0, 0, 0, 0, t.Location())
	return t.Sub(monday).Seconds()
}

// nudge is a time in seconds that is longer than any rounding error. Looking this far past a boundary keeps addWindows
// from finding the same boundary twice.
const nudge = 1e-4

// addWindows adds the parts of an interval that lie within the target's service hours. If the observations have no
// request counts, it multiplies weight by the target's weekly traffic pattern.
func (e *exposure) addWindows(target model.Target, start, end, weight float64) {
	for start < end && weight > 0 {
		at := e.startInWeek + start + nudge // start as a time of the week
		next := target.Hours.Next(at)       // the next time at which the service hours or the traffic change
		traffic := 1.0
		if t := target.Traffic; t != nil && !e.hasRequestCounts {
			rate, until := t.Rate(at)
			traffic = rate
			next = min(next, until)
		}
		stop := min(end, next-e.startInWeek)
		if target.Hours.Open(at) && traffic > 0 {
			e.windows.add(start, stop, weight*traffic)
			e.markObserved(start, stop)
		}
		start = stop
	}
}

// markObserved records the interval from start to end as observed time, in e.observedTime. An interval that begins
// where the last one ends is joined to it.
func (e *exposure) markObserved(start, end float64) {
	if last := len(e.observedTime) - 1; last >= 0 && start-e.observedTime[last].end < nudge {
		e.observedTime[last].end = end
	} else {
		e.observedTime.add(start, end, 1 /* weight */)
	}
}

// meanWeight returns the target's mean traffic over the observed time. That is in requests per second if the requests
// were counted, and otherwise a relative weight.
func (e *exposure) meanWeight() float64 { return e.windows.total() / e.observedTime.total() }

// downtime returns the length of a complete outage at average traffic that would fail as many requests as s does. For
// example, if half of the requests fail for 10 minutes at average traffic, the downtime is 5 minutes.
func (e *exposure) downtime(s montecarlo.Span) float64 {
	return s.Failing * e.windows.integralBetween(s.Start, s.End) / e.meanWeight()
}

// profileColumns is the length of Totals.Profile. It is about the number of bars that a chart can show.
const profileColumns = 360

// A measurement holds the failures of one run, or the observed failures.
type measurement struct {
	downtime float64
	outages  []outageSpan            // in order, and more than the slack apart
	profile  [profileColumns]float64 // the share of failed requests in equal slices of the period
}

// An outageSpan is an outage of a measurement. Where only its times matter, downtime is left 0.
type outageSpan struct{ start, end, downtime float64 }

// A meter makes measurements, and holds their scratch space.
type meter struct {
	*exposure
	clipped []montecarlo.Span // the parts of the spans that lie in observed time
	faulty  []montecarlo.Span // the clipped spans in which some requests fail because of a fault
	pieces  []montecarlo.Span // the spans cut at the boundaries of the samples
}

// measure returns the downtime, the outages and the profile of some spans, which must be in order. Only the observed
// time counts.
//
// A request can fail because of a fault, or at random while everything is up. Span.Failing is the share of both kinds,
// and Span.ByFaults is the share of the first kind. An outage is a time in which ByFaults exceeds m.threshold. Outages
// at most m.slack seconds apart are joined.
//
// The downtime normally covers all failed requests, with two exceptions:
//   - If m.minOutage is set, only the requests that fail during long outages count.
//   - If the observations are a list of outages, calls that fail at random do not count.
func (m *meter) measure(spans []montecarlo.Span) *measurement {
	m.clipped = m.observedTime.clip(m.clipped[:0], spans)
	m.faulty = m.faulty[:0]
	for i := range m.clipped {
		s := &m.clipped[i]
		if m.outagesOnly {
			s.Failing = s.ByFaults
		}
		if s.ByFaults > model.UpTolerance { // more than a rounding error
			m.faulty = append(m.faulty, *s)
		}
	}
	down := m.aboveThreshold(m.faulty)
	counted := m.clipped
	if m.minOutage > 0 { // requests that fail outside the long outages do not count
		down = m.keepLongOutages(down)
		counted = down
	}
	result := &measurement{outages: m.mergeIntoOutages(down)}
	for _, s := range counted {
		result.downtime += m.downtime(s)
		m.addToProfile(&result.profile, s)
	}
	return result
}

// aboveThreshold returns the spans that belong to outages, which are those whose ByFaults exceeds m.threshold. It may
// overwrite spans.
//
// A time series shows only the mean error rate of each sample, so aboveThreshold then judges whole samples. For
// example, if all requests fail for 6 seconds of a 60-second sample, the mean is 10 %. With a threshold of 20 %, that
// span is dropped.
func (m *meter) aboveThreshold(spans []montecarlo.Span) []montecarlo.Span {
	limit := m.threshold + model.UpTolerance
	if !m.isTimeSeries || m.threshold == 0 {
		return slices.DeleteFunc(spans, func(s montecarlo.Span) bool { return s.ByFaults <= limit })
	}
	// Cut the spans into pieces that each lie within one sample, and go through them sample by sample.
	m.pieces = m.windows.clip(m.pieces[:0], spans)
	kept := m.pieces[:0] // filters in place
	index := 0
	for rest := m.pieces; len(rest) > 0; {
		index = m.windows.advance(index, rest[0].Start)
		sample := &m.windows[index]
		n := 0               // rest[:n] are the pieces in the sample
		failedSeconds := 0.0 // a second in which half of the requests fail counts as 0.5
		for ; n < len(rest) && rest[n].Start < sample.end; n++ {
			failedSeconds += rest[n].ByFaults * (rest[n].End - rest[n].Start)
		}
		if failedSeconds > limit*(sample.end-sample.start) {
			for _, piece := range rest[:n] {
				kept = joinSpan(kept, piece)
			}
		}
		rest = rest[n:]
	}
	return kept
}

// advance returns the index of the interval of t that contains a time. That interval must exist, and must not come
// before the index from. advance tries from and the next index before it searches.
func (t timeline) advance(from int, at float64) int {
	if t[from].end > at {
		return from
	}
	if t[from+1].end > at {
		return from + 1
	}
	return t.firstAfter(at)
}

// joinSpan appends a span, or extends the last one if the new span starts at its end and fails the same share.
func joinSpan(spans []montecarlo.Span, s montecarlo.Span) []montecarlo.Span {
	if last := len(spans) - 1; last >= 0 && spans[last].End == s.Start && spans[last].Failing == s.Failing {
		spans[last].End = s.End
		return spans
	}
	return append(spans, s)
}

// keepLongOutages returns the spans that belong to an uninterrupted outage longer than e.minOutage. Unobserved time
// neither interrupts an outage nor adds to its length. It overwrites spans.
func (e *exposure) keepLongOutages(spans []montecarlo.Span) []montecarlo.Span {
	const rounding = 1e-6 // seconds
	kept := spans[:0]
	for len(spans) > 0 {
		n := 1 // spans[:n] is one uninterrupted outage
		for n < len(spans) && e.observedTime.integralBetween(spans[n-1].End, spans[n].Start) < rounding {
			n++
		}
		if e.observedTime.integralBetween(spans[0].Start, spans[n-1].End) > e.minOutage+rounding {
			kept = append(kept, spans[:n]...)
		}
		spans = spans[n:]
	}
	return kept
}

// mergeIntoOutages turns spans of failing requests, which must be in order, into outages with their downtime. Spans
// that are at most e.slack seconds apart become one outage.
func (e *exposure) mergeIntoOutages(spans []montecarlo.Span) []outageSpan {
	var outages []outageSpan
	for _, s := range spans {
		last := len(outages) - 1
		if last < 0 || s.Start-outages[last].end > e.slack {
			outages = append(outages, outageSpan{start: s.Start})
			last++
		}
		outages[last].end = s.End
		outages[last].downtime += e.downtime(s)
	}
	return slices.Clone(outages) // drops the spare capacity, because the outages of all runs are kept
}

// addToProfile adds the failed requests of s to profile. Each column of profile is an equal slice of the period, and
// gains s.Failing times the fraction of that slice that s covers.
func (e *exposure) addToProfile(profile *[profileColumns]float64, s montecarlo.Span) {
	width := e.length / profileColumns
	for i := int(s.Start / width); i < profileColumns && float64(i)*width < s.End; i++ {
		overlap := min(s.End, float64(i+1)*width) - max(s.Start, float64(i)*width)
		profile[i] += s.Failing * max(0, overlap) / width
	}
}

// totals returns the mean downtime, number of outages and profile of the measurements. Its unavailability is the mean
// downtime divided by the observed time, and at most 1.
func (e *exposure) totals(all ...*measurement) Totals {
	t := Totals{Profile: make([]float64, profileColumns)}
	n := float64(len(all))
	for _, m := range all {
		t.Downtime += m.downtime
		t.Outages += float64(len(m.outages))
		for i, share := range m.profile {
			t.Profile[i] += share / n
		}
	}
	t.Downtime /= n
	t.Outages /= n
	t.Unavailability = min(1, t.Downtime/e.observedTime.total())
	return t
}
