package present

import (
	"cmp"
	"fmt"
	"slices"

	"nines/cmd/internal/input/lives"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/plots"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/safe"
	"nines/dsl"
)

// LifeChart shows the observed and the fitted share of failed units by age. It has a line for each of the first components
// that have failures, and returns nil if there is none.
func LifeChart(records *lives.Records, fits []lives.Fit) *chart.Curves {
	const beyond = 1.3 // the end of the chart, as a multiple of the oldest age
	var shown []int
	var omitted []string
	end := 0.0
	for i := range fits {
		if fits[i].Modes == nil || len(shown) == plots.MaxLines {
			omitted = append(omitted, fits[i].Name)
			continue
		}
		shown = append(shown, i)
		end = max(end, beyond*fits[i].Oldest)
	}
	if shown == nil {
		return nil
	}
	g := &chart.Curves{X: chart.Axis{Label: "age", Of: chart.Time}, Y: chart.Axis{Of: chart.Share}}
	first := &fits[shown[0]]
	g.X.Unit, _ = dsl.Duration("1" + first.Unit)
	g.Head = "Failed units by age"
	g.Panel = "Share of new units that have failed by each age"
	g.Source = safe.Text(records.File) + " · Kaplan–Meier steps, and the fitted life with its 90 % range"
	var late, early []string
	for _, i := range shown {
		line := lifeLine(&fits[i], &records.Samples[i], end)
		g.Lines = append(g.Lines, line)
		if line.Observed.Steps[0].X > 0 {
			late = append(late, line.Name)
		}
		if fits[i].SaferEvery > 0 {
			early = append(early, line.Name)
		}
	}
	g.Finding = lifeChartFinding(fits)
	if len(shown) == 1 {
		g.Head = safe.Text(first.Name) + ": failed units by age"
		g.XMarks = []chart.Mark{{Name: "oldest unit", At: first.Oldest}}
	}
	note := func(format string, names []string) {
		const listed = 3
		if names != nil {
			g.Caption = g.WithNote(safe.Text(fmt.Sprintf(format, lists.And(lists.Few(names, listed)))))
		}
	}
	note("The steps of %s start on the fitted curve, because too few younger units were observed.", late)
	note("Beyond the data, the curve of %s assumes that the failure rate keeps falling.", early)
	note("Not shown: %s.", omitted)
	return g
}

// lifeChartFinding gives the shortest B10 life.
func lifeChartFinding(fits []lives.Fit) string {
	fitted := lists.Filter(fits, func(f lives.Fit) bool { return f.Modes != nil })
	shortest := slices.MinFunc(fitted, func(a, b lives.Fit) int { return cmp.Compare(a.B10.Value, b.B10.Value) })
	if len(fitted) == 1 {
		return "A tenth of the units fail by " + b10Text(&shortest) + "."
	}
	return safe.Text(shortest.Name) + " has the shortest B10 life: a tenth of its units fail by " + b10Text(&shortest) + "."
}

// lifeLine returns the fitted curve up to the age end, with the observations.
func lifeLine(f *lives.Fit, s *lives.Sample, end float64) chart.Line {
	const points = 80
	ages := []float64{f.Youngest, f.Oldest}
	for i := range points + 1 {
		share := float64(i) / points
		ages = append(ages, end*share*share) // A shape below 1 bends most at the start.
	}
	slices.Sort(ages)
	line := chart.Line{Name: safe.Text(f.Name), Observed: &chart.Observed{From: f.Youngest, To: f.Oldest}}
	for i, share := range f.FailedBy(ages) {
		line.Points = append(line.Points, chart.Point{X: ages[i], Y: share.Value, Low: share.Low, High: share.High})
	}
	line.Observed.Steps = visibleSteps(f.Steps(s))
	return line
}

// visibleSteps leaves out the steps that are too low to see, apart from the last.
func visibleSteps(steps []lives.Step) (points []chart.Point) {
	const most = 1000
	last := len(steps) - 1
	least := steps[last].Failed / most
	for i, step := range steps {
		if i == 0 || i == last || step.Failed-points[len(points)-1].Y >= least {
			points = append(points, chart.Point{X: step.Age, Y: step.Failed})
		}
	}
	return points
}
