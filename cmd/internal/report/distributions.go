package report

import (
	"fmt"
	"math"
	"strings"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/cmd/internal/summary"
	"nines/model"
)

// distributions say how the simulated figures of a target are spread about their means.
type distributions struct {
	Windows      []windows `json:"windows"`
	Outage       *spread   `json:"outage,omitempty"`        // seconds that an outage lasts
	FirstFailure *spread   `json:"first_failure,omitempty"` // seconds from as new to the first moment not up
	Causes       []cause   `json:"causes"`                  // shares of the outages, what begins most first
}

type windows struct {
	Length   float64 `json:"length" schema:"positive"` // seconds, from a random moment of the long run
	Downtime spread  `json:"downtime"`                 // seconds down in a window
	Outages  spread  `json:"outages"`                  // outages that begin in a window
	Limits   []limit `json:"limits"`
}

// A limit is an error budget: the downtime that a window may have.
type limit struct {
	Availability float64  `json:"availability,omitempty" schema:"probability"` // a usual target
	Requirement  string   `json:"requirement,omitempty"`                       // of the model, as written
	Downtime     float64  `json:"downtime" schema:"amount"`                    // seconds, the limit
	Kept         estimate `json:"kept"`                                        // share of the windows within the limit
	Exhausted    estimate `json:"exhausted"`                                   // share of the windows beyond it
}

type cause struct {
	Name   string   `json:"name"`
	Cause  string   `json:"cause" schema:"cause"`
	Begins estimate `json:"begins"`
	Ends   estimate `json:"ends"`
}

// A spread is the mean and the quantiles of one distribution.
type spread struct {
	Count int      `json:"count" schema:"count"`
	Cut   int      `json:"cut,omitempty" schema:"number"` // lives that were not followed to their end
	Mean  estimate `json:"mean"`
	P50   estimate `json:"p50"`
	P90   estimate `json:"p90"`
	P95   estimate `json:"p95"`
	P99   estimate `json:"p99"`

	curve []model.Quantile // more quantiles, for charts
}

// statisticNames name what statistics returns.
var statisticNames = []string{"mean", "p50", "p90", "p95", "p99"}

func (s *spread) statistics() []*estimate {
	return []*estimate{&s.Mean, &s.P50, &s.P90, &s.P95, &s.P99}
}

type estimate struct {
	Value *float64 `json:"value,omitempty" schema:"amount"` // absent, as high, where it is not known
	Low   float64  `json:"low" schema:"amount"`
	High  *float64 `json:"high,omitempty" schema:"amount"`
}

// numbers returns the estimate with +Inf for what is not known.
func (e estimate) numbers() model.Estimate {
	return model.Estimate{Value: orElse(e.Value, math.Inf(1)), Low: e.Low, High: orElse(e.High, math.Inf(1))}
}

func newEstimate(e model.Estimate) estimate {
	return estimate{ifFinite(e.Value), e.Low, ifFinite(e.High)}
}

func newSpread(s *model.Spread) *spread {
	if s == nil {
		return nil
	}
	out := &spread{Count: s.Count, Cut: s.Cut, Mean: newEstimate(s.Mean), curve: s.Curve}
	for i, q := range s.Quantiles {
		*out.statistics()[1+i] = newEstimate(q.Estimate)
	}
	return out
}

func newLimit(l model.Limit) limit {
	out := limit{Availability: l.Availability, Downtime: l.Downtime, Kept: newEstimate(l.Met), Exhausted: newEstimate(l.Missed)}
	if l.Requirement != nil {
		out.Requirement = l.Requirement.Text
	}
	return out
}

func newDistributions(d *model.Distributions) *distributions {
	if d == nil {
		return nil
	}
	out := &distributions{[]windows{}, newSpread(d.Outage), newSpread(d.FirstFailure), []cause{}}
	for _, w := range d.Windows {
		out.Windows = append(out.Windows, windows{w.Length, *newSpread(&w.Downtime), *newSpread(&w.Outages), nonNil(lists.Map(w.Limits, newLimit))})
	}
	for _, c := range d.Causes {
		out.Causes = append(out.Causes, cause{c.Name, c.Kind, newEstimate(c.Begins), newEstimate(c.Ends)})
	}
	return out
}

// spreads returns the tables of the distributions of the detailed results, and whether other results have some.
func (r *Report) spreads() (all []table, leftOut bool) { return r.spreadsOf(r.detailed) }

// spreadsOf returns the tables of the distributions of the wanted results, and whether other results have some.
func (r *Report) spreadsOf(wanted func(*Result) bool) (all []table, leftOut bool) {
	for i := range r.Results {
		res := &r.Results[i]
		if res.Spread == nil {
			continue
		}
		if !wanted(res) {
			leftOut = true
			continue
		}
		name := res.label() + ": "
		all = append(all, statisticsTable(name+"averages and percentiles", res.Spread))
		for _, w := range res.Spread.Windows {
			s := table{caption: []string{name + "risk to the error budget over " + windowLength(w.Length)}, head: []string{"SLO", "ERROR BUDGET", "WINDOWS MET", "WINDOWS MISSED"}}
			for _, l := range w.Limits {
				target := quantity.ShortShare(model.ProbOf(l.Availability))
				if q := l.Requirement; q != "" {
					target = q[max(0, strings.IndexAny(q, "<>")):]
				}
				s.rows = append(s.rows, []string{chart.Clean(target), quantity.Duration(l.Downtime), shareEstimate(l.Kept), shareEstimate(l.Exhausted)})
			}
			all = append(all, s)
		}
		if t := beginsAndEnds(name+"share of outages that each cause starts and ends", res.Spread); t.rows != nil {
			all = append(all, t)
		}
	}
	return all, leftOut
}

// beginsAndEnds lists the causes that begin and end outages, the most frequent first.
func beginsAndEnds(caption string, d *distributions) table {
	t := table{caption: []string{caption}, head: []string{"CAUSE", "STARTS", "ENDS"}}
	for k, c := range d.Causes {
		if k == maxCauses {
			t.rows = append(t.rows, []string{fmt.Sprintf("%d more", len(d.Causes)-k)})
			break
		}
		label := causeLabel(summary.Cause{Cost: model.Cost{Name: c.Name, Cause: c.Cause}})
		t.rows = append(t.rows, []string{label, shareEstimate(c.Begins), shareEstimate(c.Ends)})
	}
	return t
}

// statisticsTable has a column for each distribution, and a row for the mean and for each quantile.
func statisticsTable(caption string, d *distributions) table {
	t := table{caption: []string{caption}, head: []string{""}, rows: lists.Map(statisticNames, func(name string) []string { return []string{name} })}
	add := func(head string, s *spread, write func(model.Estimate) string) {
		t.head = append(t.head, head)
		for i, e := range s.statistics() {
			t.rows[i] = append(t.rows[i], write(e.numbers()))
		}
	}
	for _, w := range d.Windows {
		add("DOWN IN "+windowLength(w.Length), &w.Downtime, timeEstimate)
	}
	for _, w := range d.Windows {
		add("OUTAGES IN "+windowLength(w.Length), &w.Outages, countEstimate)
	}
	if d.Outage != nil {
		add("OUTAGE LENGTH", d.Outage, timeEstimate)
	}
	if d.FirstFailure != nil {
		add("TIME TO FAILURE", d.FirstFailure, timeEstimate)
	}
	return t
}

// windowLength writes the length of a window.
func windowLength(seconds float64) string {
	if quantity.Same(seconds, model.Year/12) {
		return "1 mo"
	}
	return quantity.Period(seconds)
}

// timeEstimate writes an estimate of a time.
func timeEstimate(e model.Estimate) string {
	if text, is := oneSided(e, quantity.Duration); is {
		return text
	}
	name, unit := quantity.TimeUnit(e.Value)
	if e.Value == 0 {
		name, unit = quantity.TimeUnit(e.High)
	}
	return quantity.Interval(e.Value/unit, e.Low/unit, e.High/unit) + " " + name
}

func countEstimate(e model.Estimate) string {
	if text, is := oneSided(e, quantity.Short); is {
		return text
	}
	if e.Low == math.Trunc(e.Low) && e.High == math.Trunc(e.High) {
		return fmt.Sprintf("%.0f – %.0f", e.Low, e.High)
	}
	return quantity.Interval(e.Value, e.Low, e.High)
}

// oneSided writes an estimate of which only one end is known, or that is
// certain.
func oneSided(e model.Estimate, write func(float64) string) (string, bool) {
	switch {
	case math.IsInf(e.High, 1) && e.Low > 0:
		return "> " + write(e.Low), true
	case math.IsInf(e.High, 1):
		return "", true
	case e.High-e.Low <= 1e-6*e.Value:
		return write(e.Value), true
	case e.Value == e.High && e.Low == 0:
		return "< " + write(e.High), true
	}
	return "", false
}

// shareEstimate writes an estimate of a probability.
func shareEstimate(p estimate) string {
	e := p.numbers()
	return quantity.Low(model.Value{Value: e.Value, Method: model.Simulated, Bounded: true, Low: e.Low, High: e.High})
}
