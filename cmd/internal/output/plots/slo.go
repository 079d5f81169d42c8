package plots

import (
	"cmp"
	"slices"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// An SLO is the availability SLO that a chart shows for a service. It is zero if the service has none.
type SLO struct {
	Allowed float64 // the share of requests that may fail
	Year    float64 // the seconds of a year in which downtime counts
}

// SLOOf returns the strictest SLO on the average of a service or, if there is none, on a share of its windows.
func SLOOf(sys *model.System, service string) SLO {
	var average, windowed SLO
	for _, q := range sys.Requirements {
		t := &sys.Targets[q.Target]
		allowed, isSLO := q.ErrorBudget(t)
		if !isSLO || t.Name != service {
			continue
		}
		strictest := &average
		if q.Confidence.P > 0 {
			strictest = &windowed
		}
		if !strictest.Exists() || allowed < strictest.Allowed {
			*strictest = SLO{Allowed: allowed, Year: t.Year()}
		}
	}
	return cmp.Or(average, windowed)
}

// Exists reports whether the service has an SLO.
func (s SLO) Exists() bool { return s.Allowed > 0 }

// percent returns the required availability, such as "99.9 %".
func (s SLO) percent() string { return quantity.ShortShare(model.ProbOf(s.Allowed).Not()) }

// name returns a phrase such as "99.9 % SLO".
func (s SLO) name() string { return s.percent() + " SLO" }

// budget returns the downtime per year that the SLO allows.
func (s SLO) budget() model.Value { return exactTime(s.Allowed * s.Year) }

// A LineSLO is the SLO of one line of a chart, and its position on the axis.
type LineSLO struct {
	SLO
	Line string
	At   float64
}

// SLOMarks returns a mark for each distinct SLO. A mark names its lines, unless it applies to all of them.
func SLOMarks(all []LineSLO) []chart.Mark {
	var marks []chart.Mark
	for _, group := range lists.Group(all, func(s LineSLO) float64 { return s.At }) {
		if !group[0].Exists() {
			continue
		}
		mark := chart.Mark{Name: "SLO " + group[0].percent(), At: group[0].At}
		if len(group) < len(all) {
			var names []string
			for _, s := range group {
				names = append(names, s.Line)
			}
			mark.Name += " (" + lists.Join(names, maxNames) + ")"
		}
		marks = append(marks, mark)
	}
	return marks
}

// CountsWholeYear reports whether a service has no service hours. Only then does an axis of nines give its downtime.
func CountsWholeYear(sys *model.System, service string) bool {
	return !slices.ContainsFunc(sys.Targets, func(t model.Target) bool { return t.Name == service && t.Hours != nil })
}
