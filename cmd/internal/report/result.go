package report

import (
	"maps"
	"math"

	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/model"
)

// A Result is what is known of one system or service.
type Result struct {
	target
	Measures    Measures       `json:"measures"`
	Budget      []cost         `json:"budget,omitempty"` // where the downtime comes from, largest first; approximate unless the unavailability is exact
	CutSets     *cutSets       `json:"cut_sets,omitempty"`
	Spread      *distributions `json:"distributions,omitempty"` // how figures are spread about their means
	Verified    []verified     `json:"verified,omitempty"`      // eval --verify: the same measures simulated
	Sensitivity []sensitivity  `json:"sensitivity,omitempty"`   // of params with ranges, the largest first

	ViewOf        string          `json:"view_of,omitempty"`        // the result whose reads, writes or long outages this one describes
	Absent        []absence       `json:"absent,omitempty"`         // why measures have no value
	SimulatedMTTF *simulatedValue `json:"simulated_mttf,omitempty"` // eval: the time to failure, where the solver has none or only wide bounds
}

// An absence says why some measures have no value.
type absence struct {
	Code     string          `json:"code" schema:"code"` // of the note about it
	Reason   model.Reason    `json:"reason"`
	Measures []model.Measure `json:"measures,omitempty"` // absent if there is no result at all
	Subjects []string        `json:"subjects,omitempty"` // what the reason refers to, such as the components without a repair time
}

func newAbsence(a model.Absence) absence {
	out := absence{Code: a.Reason.Code(), Reason: a.Reason, Subjects: a.Subjects}
	if !a.Limit {
		out.Measures = a.Measures
	}
	return out
}

// A simulatedValue comes from a simulation of its own.
type simulatedValue struct {
	value
	Seed uint64 `json:"seed"`
}

// shownMeasures returns the measures for people to read. They have the simulated time to failure, if there is one.
func (r *Result) shownMeasures() Measures {
	if r.SimulatedMTTF == nil {
		return r.Measures
	}
	measures := Measures{}
	maps.Copy(measures, r.Measures)
	measures[model.MTTF] = r.SimulatedMTTF.value
	return measures
}

// toModel returns the shown measures, the absences and the causes of r in the form that package summary takes.
func (r *Result) toModel() model.Result {
	measures := r.shownMeasures()
	out := model.Result{Target: model.Target{Name: r.Name, Title: r.Title, Kind: r.Kind}, Values: measures.values(), Budget: r.costs()}
	for _, a := range r.Absent {
		if a.Reason.Code() == "" { // from a newer version
			continue
		}
		lacking := lists.Filter(a.Measures, func(m model.Measure) bool { _, known := measures[m]; return !known })
		absent := a.Reason.Absence(lacking, a.Subjects...)
		if absent.Limit {
			absent.Measures = model.Measures()
		}
		out.Absent = append(out.Absent, absent)
	}
	return out
}

func (r *Result) costs() []model.Cost {
	return lists.Map(r.Budget, func(c cost) model.Cost {
		return model.Cost{Name: c.Name, Title: c.Title, Cause: c.Cause, Own: c.Own, Share: c.Share, Down: orElse(c.Downtime, math.NaN())}
	})
}

func newCost(c model.Cost) cost {
	return cost{Name: c.Name, Title: c.Title, Cause: c.Cause, Own: c.Own, Share: c.Share, Downtime: ifFinite(c.Down)}
}

type target struct {
	Name  string `json:"name"`
	Title string `json:"title,omitempty"`
	Kind  string `json:"kind" schema:"kind"`
}

// label returns the name with the title.
func (t target) label() string { return titled(model.Target{Name: t.Name, Title: t.Title}) }

type cost struct {
	Name     string   `json:"name"`
	Title    string   `json:"title,omitempty"`
	Cause    string   `json:"cause" schema:"cause"`
	Own      bool     `json:"own"`                // it belongs to the target itself; otherwise it is inherited from what the target needs
	Share    float64  `json:"share"`              // of the unavailability
	Downtime *float64 `json:"downtime,omitempty"` // seconds per year; absent where the share is of the probability at the end of a mission
}

// A sensitivity is the downtime in seconds a year with one param at either end of its range.
type sensitivity struct {
	Param string  `json:"param"`
	Low   float64 `json:"low" schema:"amount"`
	High  float64 `json:"high" schema:"amount"`
}

func newResult(r model.Result) Result {
	return Result{
		target:   target{r.Target.Name, r.Target.Title, r.Target.Kind},
		Measures: newMeasures(r.Values),
		Budget:   lists.Map(r.Budget, newCost),
		Absent:   lists.Map(r.Absent, newAbsence),
		Spread:   newDistributions(r.Spread),
		Sensitivity: lists.Map(r.Sensitivity, func(s model.Sensitivity) sensitivity {
			return sensitivity{s.Param.Name, s.Low * model.Year, s.High * model.Year}
		}),
	}
}

// Measures holds the values of a target. Infinite ones are left out of the JSON.
type Measures map[model.Measure]value

func newMeasures(values []model.Value) Measures {
	m := make(Measures, len(values))
	for _, v := range values {
		m[v.Measure] = newValue(v)
	}
	return m
}

// Find returns the value of a measure, and whether there is one.
func (m Measures) Find(measure model.Measure) (model.Value, bool) {
	v, known := m[measure]
	return v.of(measure), known
}

// text writes the value of a measure with its method, "" if it is unknown or infinite.
func (m Measures) text(measure model.Measure) string {
	if v, known := m[measure]; known && v.finite() {
		return quantity.Shown(v.of(measure))
	}
	return ""
}

// values lists the values in the order of model.Measures.
func (m Measures) values() []model.Value {
	list := make([]model.Value, 0, len(m))
	for _, measure := range model.Measures() {
		if v, known := m[measure]; known {
			list = append(list, v.of(measure))
		}
	}
	return list
}

// where returns the values for which keep is true.
func (m Measures) where(keep func(value) bool) Measures {
	kept := Measures{}
	for measure, v := range m {
		if keep(v) {
			kept[measure] = v
		}
	}
	return kept
}

// MarshalJSON keeps the order of model.Measures.
func (m Measures) MarshalJSON() ([]byte, error) {
	finite := m.where(value.finite).values()
	return object(lists.Map(finite, func(v model.Value) member { return member{string(v.Measure), m[v.Measure]} }))
}

type value struct {
	Value          float64        `json:"value" schema:"amount"`
	Complement     *float64       `json:"complement,omitempty" schema:"probability"` // 1 - value, computed as itself
	Unit           string         `json:"unit" schema:"unit"`
	Method         model.Method   `json:"method" schema:"method"`
	At             float64        `json:"at,omitempty" schema:"positive"` // the time that the measure is asked at
	Low            *float64       `json:"low,omitempty"`
	High           *float64       `json:"high,omitempty"`
	Bound          quantity.Side  `json:"bound,omitempty" schema:"upper lower"`           // value is no estimate, but only this bound of the true value
	ComplementLow  *float64       `json:"complement_low,omitempty" schema:"probability"`  // 1 - high
	ComplementHigh *float64       `json:"complement_high,omitempty" schema:"probability"` // 1 - low
	Confidence     float64        `json:"confidence,omitempty" schema:"probability"`
	Runs           int            `json:"runs,omitempty" schema:"number"`
	Note           string         `json:"note,omitempty"`                    // what was assumed
	NoteCode       string         `json:"note_code,omitempty" schema:"code"` // of the note: N228 for bounds, N229 for an estimate, N230 for a simplified model
	Range          *quantileRange `json:"range,omitempty"`
}

// A quantileRange is where a value lies with 90 %, given the ranges of the params.
type quantileRange struct {
	P5  float64 `json:"p5" schema:"amount"`
	P95 float64 `json:"p95" schema:"amount"`
}

func newValue(v model.Value) value {
	out := value{
		Value: v.Value, Unit: v.Measure.Unit(), Method: v.Method, At: v.At, Confidence: v.Confidence, Runs: v.Runs, Note: v.Note,
		NoteCode: v.NoteCode(), Bound: quantity.SideOf(v),
	}
	if v.Bounded {
		out.Low, out.High = ifFinite(v.Low), ifFinite(v.High)
	}
	if v.Range != nil {
		out.Range = &quantileRange{v.Range.Low, v.Range.High}
	}
	if v.Measure.NearOne() {
		out.Complement = &v.Complement.Value
		if v.Bounded {
			out.ComplementLow, out.ComplementHigh = &v.Complement.Low, &v.Complement.High
		}
	}
	return out
}

func (v value) finite() bool { return quantity.Finite(v.Value) }

// of returns v in the form that package quantity writes.
func (v value) of(m model.Measure) model.Value {
	out := model.Value{
		Measure: m, Value: v.Value, Method: v.Method, At: v.At, Confidence: v.Confidence, Runs: v.Runs, Note: v.Note,
		Complement: model.Estimate{Value: orElse(v.Complement, 0), Low: orElse(v.ComplementLow, 0), High: orElse(v.ComplementHigh, 0)},
	}
	// Results before version 2.2 do not say whether their bounds are guaranteed.
	out.Estimated = v.NoteCode == model.EstimateCode || v.NoteCode == "" && v.Method == model.Approximate
	out.Simplified = v.NoteCode == model.SimplifiedCode
	if v.Range != nil {
		out.Range = &model.Range{Low: v.Range.P5, High: v.Range.P95}
	}
	if v.Low != nil || v.High != nil {
		out.Bounded, out.Low, out.High = true, orElse(v.Low, math.Inf(-1)), orElse(v.High, math.Inf(1))
	}
	return out
}
