package plots

import (
	"cmp"
	"fmt"
	"slices"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// This file ranks the values in a chart. It names no winner that the noise of a simulation may have chosen.

// A reading is the value that one option has in a comparison.
type reading struct {
	Option    string
	Value     float64
	Low, High float64 // the confidence interval, if Value is simulated
	Text      string
}

// readingOf returns a reading of v, which keeps the order of values near 1.
func readingOf(option string, v model.Value, text string) reading {
	r := reading{Option: option, Value: v.Value, Low: v.Low, High: v.High, Text: text}
	if v.Measure.NearOne() {
		r.Value = -v.Complement.Value
		r.Low, r.High = -v.Complement.High, -v.Complement.Low
	}
	if v.Method != model.Simulated || !quantity.Bounded(v) {
		r.Low, r.High = 0, 0
	}
	return r
}

// simulatedReading returns the reading of an estimate in the design d.
func simulatedReading(d Design, e model.Estimate, text string) reading {
	return reading{Option: inQuotes(d.Name), Value: e.Value, Low: e.Low, High: e.High, Text: text}
}

// requiredReadings returns the value behind each design's verdict on q, a requirement of the first design. It returns
// nil if q is nil, or if a value is missing.
func requiredReadings(list []Design, q *model.Requirement) (all []reading) {
	if q == nil {
		return nil
	}
	for _, d := range list {
		i := slices.IndexFunc(d.Story.Verdicts, func(v model.Verdict) bool {
			own := v.Requirement
			isSameTarget := d.System.Targets[own.Target].Name == list[0].System.Targets[q.Target].Name
			return isSameTarget && own.Measure == q.Measure && own.At == q.At && own.Survives == nil && v.Value != nil
		})
		if i < 0 {
			return nil
		}
		v := *d.Story.Verdicts[i].Value
		all = append(all, readingOf(inQuotes(d.Name), v, summary.AfterText(v)))
	}
	return all
}

func byValue(a, b reading) int { return cmp.Compare(a.Value, b.Value) }

// mayEqual reports whether the noise of a simulation can explain the difference between r and another option.
func (r reading) mayEqual(other reading) bool {
	dot := func(r reading) chart.Dot { return chart.Dot{Value: r.Value, Low: r.Low, High: r.High} }
	isSimulated := r.Low < r.High || other.Low < other.High
	return r != other && isSimulated && overlap(dot(r), dot(other))
}

func optionsOf(all []reading) string {
	const maxListed = 2
	var names []string
	for _, r := range all {
		names = append(names, r.Option)
	}
	return lists.And(lists.Few(names, maxListed))
}

// rankingFinding names the largest of some readings. noun says what it is, such as "largest cause".
func rankingFinding(noun string, all []reading) string {
	if len(all) == 0 {
		return ""
	}
	largest := slices.MaxFunc(all, byValue)
	leaders := lists.Filter(all, func(r reading) bool { return r.Text == largest.Text })
	rivals := lists.Filter(all, func(r reading) bool { return r.Text != largest.Text && r.mayEqual(largest) })
	text := fmt.Sprintf("The %s is %s, at %s", noun, largest.Option, largest.Text)
	if len(leaders) > 1 {
		text = fmt.Sprintf("The %ss are %s, at %s each", noun, optionsOf(leaders), largest.Text)
	}
	if len(rivals) > 0 {
		text += ", but " + optionsOf(rivals) + " may be as large"
	}
	return text + "."
}

// rangeFinding names the lowest and the highest of some readings. subject begins the sentence.
func rangeFinding(subject string, all []reading) string {
	if len(all) == 0 {
		return ""
	}
	low, high := slices.MinFunc(all, byValue), slices.MaxFunc(all, byValue)
	switch {
	case len(all) == 1:
		return fmt.Sprintf("%s is %s for %s.", subject, low.Text, low.Option)
	case low.Text == high.Text:
		return fmt.Sprintf("%s is %s in every case.", subject, low.Text)
	case low.mayEqual(high):
		return fmt.Sprintf("%s ranges from %s to %s, which is within the error of the simulation.", subject, low.Text, high.Text)
	}
	end := func(r reading) string {
		text := r.Text + " for " + r.Option
		switch rivals := lists.Filter(all, r.mayEqual); len(rivals) {
		case 0:
			return text
		case 1:
			return text + " (" + rivals[0].Option + " is close)"
		default:
			return fmt.Sprintf("%s (%d others are close)", text, len(rivals))
		}
	}
	return fmt.Sprintf("%s ranges from %s to %s.", subject, end(low), end(high))
}
