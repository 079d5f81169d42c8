package plots

import (
	"cmp"
	"slices"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// An objective is the availability SLO that a chart shows for a service. It is zero if the service has none.
type objective struct {
	Allowed float64 // the share of requests that may fail
	Year    float64 // the seconds of a year in which downtime counts
}

// sloOf returns the strictest SLO on the average of a service or, if there is none, on a share of its windows.
func sloOf(sys *model.System, service string) objective {
	var average, windowed objective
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
		if !strictest.exists() || allowed < strictest.Allowed {
			*strictest = objective{Allowed: allowed, Year: t.Year()}
		}
	}
	return cmp.Or(average, windowed)
}

func (s objective) exists() bool { return s.Allowed > 0 }

// percent returns the required availability, such as "99.9 %".
func (s objective) percent() string { return quantity.ShortShare(model.ProbOf(s.Allowed).Not()) }

// name returns a phrase such as "99.9 % SLO".
func (s objective) name() string { return s.percent() + " SLO" }

// budget returns the downtime per year that the SLO allows.
func (s objective) budget() model.Value { return exactTime(s.Allowed * s.Year) }

// A lineSLO is the SLO of one line of a chart, and its position on the axis.
type lineSLO struct {
	objective
	Line string
	At   float64
}

// sloMarks returns a mark for each distinct SLO. A mark names its lines, unless it applies to all of them.
func sloMarks(all []lineSLO) []chart.Mark {
	var marks []chart.Mark
	for _, group := range lists.Group(all, func(s lineSLO) float64 { return s.At }) {
		if !group[0].exists() {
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

// countsWholeYear reports whether a service has no service hours. Only then does an axis of nines give its downtime.
func countsWholeYear(sys *model.System, service string) bool {
	return !slices.ContainsFunc(sys.Targets, func(t model.Target) bool { return t.Name == service && t.Hours != nil })
}
