package sweeps

import (
	"maps"
	"slices"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// This file adapts the default columns of a sweep to its story. The results in JSON keep theirs.

// A column is a measure that the table of a sweep shows.
type column struct {
	Measure model.Measure `json:"measure" schema:"measure"`         // the measure
	Over    float64       `json:"over,omitempty" schema:"positive"` // only outages that are longer than these seconds count
}

// ShowOutages adds the limited measures of outages to the table, and draws the one that is missed. stories has an
// element for each point. lifetimes has the reliability and the MTTF of the lead at each point, if it ends up down for
// good, and is otherwise nil. These then replace the requested measures. It adds no column without a value to draw.
// Call it after the last Add.
func (s *Sweep) ShowOutages(stories []summary.Story, lifetimes []model.Result) {
	var limited, own []column
	joint := summary.Joint(stories)
	for _, v := range joint.Verdicts {
		if judge.FocusOn(v.Requirement).IsSet() {
			target := joint.System.Targets[v.Requirement.Target] // each point numbers its own targets
			limited = append(limited, column{Measure: v.Requirement.Measure, Over: target.Over})
		}
	}
	isDrawable := func(c column) bool { return s.canDraw(c, stories, lifetimes) }
	limited = lists.Filter(lists.Unique(limited), isDrawable)
	if lifetimes != nil {
		own = lists.Filter([]column{{Measure: model.Reliability}, {Measure: model.MTTF}}, isDrawable)
	}
	if len(own) == 0 {
		if len(limited) == 0 {
			return
		}
		for _, m := range s.Measures {
			own = append(own, column{Measure: m})
		}
	}
	hasSLO := slices.ContainsFunc(s.System.Requirements, func(q model.Requirement) bool { return judge.IsSLO(s.System, &q) })
	missesOnlyOutages := func(story summary.Story) bool { return story.OutageMiss() != nil }
	all := slices.Concat(own, limited)
	if !hasSLO || slices.ContainsFunc(stories, missesOnlyOutages) {
		all = slices.Concat(limited, own)
	}
	s.Columns = lists.UniqueBy(all, func(c column) model.Measure { return c.Measure })
	s.fillColumns(stories, lifetimes)
}

// canDraw reports whether a chart of the column c would have a point.
func (s *Sweep) canDraw(c column, stories []summary.Story, lifetimes []model.Result) bool {
	trial := *s
	trial.Points = slices.Clone(s.Points)
	trial.Columns = []column{c}
	trial.fillColumns(stories, lifetimes)
	g := trial.Chart()
	for _, line := range g.Lines {
		for _, p := range line.Points {
			if g.Y.Shows(p.Y) {
				return true
			}
		}
	}
	return false
}

// fillColumns gives each point the values for s.Columns that its results lack.
func (s *Sweep) fillColumns(stories []summary.Story, lifetimes []model.Result) {
	for i, story := range stories {
		var results []model.Result
		for _, r := range s.Points[i].Results {
			further := model.Result{Target: model.Target{Name: r.Name, Kind: r.Kind}}
			if lifetimes != nil && lifetimes[i].Target.Name == r.Name {
				further.Values = lifetimes[i].Values
			}
			further.Values = s.inColumns(story, r.Name, further.Values)
			results = append(results, further)
		}
		s.Points[i].Further = report.NewResults(results)
	}
}

// inColumns returns the values of a service for the columns that its results lack. That is the value behind a verdict,
// or else one of others. A value that counts only long outages belongs to the row of that view, if there is one.
func (s *Sweep) inColumns(story summary.Story, service string, others []model.Value) (values []model.Value) {
	verdicts := story.About(service).Verdicts
	for _, c := range s.Columns {
		isLimit := func(v model.Verdict) bool {
			t := story.System.Targets[v.Requirement.Target]
			hasRow := slices.ContainsFunc(s.Points[0].Results, func(r report.Result) bool { return r.Name == t.Name })
			isOwn := t.Name == service || t.Over > 0 && !hasRow
			return judge.FocusOn(v.Requirement).Measure == c.Measure && v.Value != nil && t.Over == c.Over && isOwn
		}
		isOther := func(v model.Value) bool { return v.Measure == c.Measure && c.Over == 0 }
		if i := slices.IndexFunc(verdicts, isLimit); i >= 0 {
			values = append(values, *verdicts[i].Value)
		} else if i := slices.IndexFunc(others, isOther); i >= 0 {
			values = append(values, others[i])
		}
	}
	return values
}

// asShown returns a sweep whose requested measures are the Columns of s, if it has any. Its results have their averages
// over a life in place of the long-run values.
func (s *Sweep) asShown() *Sweep {
	shown := *s
	if s.Columns != nil {
		shown.Measures = nil
	}
	for _, c := range s.Columns {
		shown.Measures = append(shown.Measures, c.Measure)
	}
	shown.Points = nil
	for _, p := range s.Points {
		p.Results = slices.Clone(p.Results)
		for i, r := range p.Results {
			p.Results[i].Measures = r.Measures.WithLife(r.Life)
			if s.Columns != nil {
				p.Results[i].Measures = p.withFurther(p.Results[i])
			}
		}
		shown.Points = append(shown.Points, p)
	}
	return &shown
}

// withFurther returns the measures of r with the Further values in place of those on outages. The costs stay, because
// they tell which point is the cheapest.
func (p Point) withFurther(r report.Result) report.Measures {
	measures := report.Measures{}
	for m, v := range r.Measures {
		if !judge.CanBeFocus(m) {
			measures[m] = v
		}
	}
	for _, further := range p.Further {
		if further.Name == r.Name {
			maps.Copy(measures, further.Measures)
		}
	}
	return measures
}

// countingNote says which outages count for m. It is "" if all do.
func (s *Sweep) countingNote(m model.Measure) string {
	for _, c := range s.Columns {
		if c.Measure == m && c.Over > 0 {
			return "For the " + m.Called() + ", only outages over " + quantity.Period(c.Over) + " count."
		}
	}
	return ""
}
