package report

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/safe"
	"nines/model"
)

// Detail returns how the report writes its values. With --all, every range is kept.
func (r *Report) Detail() quantity.Detail { return DetailOf(r.Complete && !r.OnPage) }

// DetailOf returns how an output writes its values. all is the flag --all.
func DetailOf(all bool) quantity.Detail {
	if all {
		return quantity.Full
	}
	return quantity.Brief
}

// Heading returns the phrases of the header for an output that shows the given values. Set approximate if the output
// also has an approximate number that is not in shown.
//
// The phrases name the input, and then say how exact the values are. They mention a mark, such as "≈" or "±", only if
// it appears in the output. The legend has the sentences on missing repair times and on confidence intervals, if any.
func (r *Report) Heading(shown []summary.Shown, approximate bool) (phrases []string, legend string) {
	a := summary.AccuracyOf(shown)
	a.Approximate = a.Approximate || approximate
	phrases, legend = r.HeadingOf(a)
	return phrases, strings.TrimSpace(safe.Text(a.Assumption) + " " + legend)
}

// HeadingOf is like Heading for a known accuracy, but its legend only explains confidence intervals.
func (r *Report) HeadingOf(a summary.Accuracy) (phrases []string, legend string) {
	s := r.resultSimulation() // nil if all results come from the solver
	onlySimulated := s != nil && (r.Command == "simulate" || len(a.Simulated) > 0 && !a.Calculated)
	if onlySimulated {
		a.Calculated = false
	}
	exactness := safe.Text(a.Phrase())
	switch {
	case onlySimulated && a.Within == 0:
		exactness = "simulated"
	case exactness == "" && len(r.Results) > 0:
		exactness = "no results"
	case exactness == "":
		exactness = "exact for these inputs"
	}
	if r.isSummary() {
		if len(a.Intervals) > 0 {
			legend = IntervalLegend(lowestConfidence(a.Intervals))
		}
		return append(r.InputPhrases(), exactness), legend
	}
	if !onlySimulated {
		if len(a.Simulated) == 0 {
			return append(r.InputPhrases(), exactness), ""
		}
		level, runs := r.simulationFacts(a.Simulated[0])
		if len(a.Intervals) > 0 {
			legend = IntervalLegend(lowestConfidence(a.Intervals)) + " (simulated, " + runs + ")"
			return append(r.InputPhrases(), exactness), legend
		}
		if a.Calculated {
			return append(r.InputPhrases(), exactness, "partly simulated ("+level+" confidence, "+runs+")"), ""
		}
		return append(r.InputPhrases(), exactness, level+" confidence"), ""
	}
	runs := r.RunsAndSeed(s)
	if a.Within == 0 {
		return append(r.InputPhrases(), exactness+", "+runs), IntervalLegend(s.Confidence)
	}
	if len(a.Intervals) > 0 {
		return append(r.InputPhrases(), exactness, runs), IntervalLegend(s.Confidence)
	}
	return append(r.InputPhrases(), exactness, ConfidenceText(s.Confidence)+" confidence", runs), ""
}

// isSummary reports whether the output leaves the confidence and the seed of a simulation to --all.
func (r *Report) isSummary() bool {
	return !r.Complete && !r.OnPage && (r.Command == "eval" || r.Command == "explain")
}

// lowestConfidence returns the lowest confidence level of some intervals. Those of verdicts have a higher level.
func lowestConfidence(intervals []summary.Shown) float64 {
	return slices.MinFunc(intervals, func(x, y summary.Shown) int { return cmp.Compare(x.Confidence, y.Confidence) }).Confidence
}

// IntervalLegend returns a sentence such as "± is a 95 % confidence interval" for a confidence level from 0 to 1.
func IntervalLegend(level float64) string {
	return quantity.SimulatedSign + " is a " + ConfidenceText(level) + " confidence interval"
}

// WithLegend puts a legend before the blocks that it explains. A lopsided interval is written as a range, so the legend
// names that form if no block has a "±".
func WithLegend(legend string, blocks ...layout.Block) []layout.Block {
	if legend == "" {
		return blocks
	}
	var text strings.Builder
	for _, t := range blocks {
		t.WriteMarkdown(&text)
	}
	if !strings.Contains(text.String(), quantity.SimulatedSign) {
		legend = strings.Replace(legend, quantity.SimulatedSign, "low – high", 1)
	}
	return slices.Insert(blocks, 0, layout.Legend(legend))
}

// simulationFacts returns the confidence level behind a simulated value, and a phrase such as "100 runs, seed 1".
func (r *Report) simulationFacts(v summary.Shown) (level, runsAndSeed string) {
	s := Simulation{Runs: v.Runs, Confidence: v.Confidence}
	if main := r.resultSimulation(); main != nil {
		s = *main
	} else if res := r.ResultOf(v.Service); res != nil && res.SimulatedMTTF != nil {
		// Only the time to failure was simulated, and it has its own seed.
		s.Seed = res.SimulatedMTTF.Seed
	} else if r.Seed != nil { // only verdicts were simulated
		s.Seed = *r.Seed
	}
	return ConfidenceText(s.Confidence), r.RunsAndSeed(&s)
}

// RunsAndSeed returns a phrase such as "100 runs, seed 1". Only simulate names its runs. In other commands their length
// varies, so their number says nothing about the precision.
func (r *Report) RunsAndSeed(s *Simulation) string {
	seed := fmt.Sprintf("seed %d", s.Seed)
	if r.Command != "simulate" {
		return seed
	}
	return quantity.Plural(s.Runs, "1 run, ", "%d runs, ") + seed
}

// ConfidenceText formats a confidence level from 0 to 1 as a percentage.
func ConfidenceText(p float64) string { return strconv.FormatFloat(100*p, 'g', 6, 64) + " %" }

// TabulatedValues returns the values in the complete tables of r.
func (r *Report) TabulatedValues() []summary.Shown {
	// Join the columns of all tables, drop those that tell nothing about any result, and collect the values.
	return r.valuesIn(r.informativeColumns(slices.Concat(r.columnGroups()...)))
}

// caveat returns a warning if the simulation ended before it reached its goal, and otherwise "".
func (r *Report) caveat() string {
	switch s := r.resultSimulation(); {
	case s == nil:
		return ""
	case s.Partial:
		return "PARTIAL: interrupted"
	case s.Unfinished != "":
		return "UNFINISHED: " + s.Unfinished
	}
	return ""
}

// HasUnknownError reports whether v is inexact, and has no bounds that hold for the model as written.
func HasUnknownError(v model.Value) bool {
	return v.Simplified || v.Method == model.Approximate && !v.Bounded
}
