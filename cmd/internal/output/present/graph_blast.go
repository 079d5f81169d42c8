package present

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/graph"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

// This file writes the caption of a blast radius.

// impactsOn returns what the failure of some parts does to the first few of the services, the worst first.
func impactsOn(ctx context.Context, a *analyze.Analyzer, services []string, down []int) ([]model.Verdict, error) {
	const maxServices = 8
	var verdicts []model.Verdict
	for _, service := range services[:min(len(services), maxServices)] {
		v, err := a.Impact(ctx, service, down)
		if err != nil {
			return nil, err
		}
		verdicts = append(verdicts, v)
	}
	interruption := func(v model.Verdict) float64 {
		if v.Failover == nil {
			return -1
		}
		return cmp.Or(v.Failover.Time, model.Year) // without a time, it lasts until the repair
	}
	slices.SortStableFunc(verdicts, func(v, w model.Verdict) int {
		return cmp.Or(cmp.Compare(failingShare(w), failingShare(v)), cmp.Compare(interruption(w), interruption(v)))
	})
	return verdicts, nil
}

// failingShare returns the share of the requests that fail once all failovers are over.
func failingShare(v model.Verdict) float64 {
	if v.Status == model.Pass && (v.Answered == 0 || v.Answered >= 1-model.UpTolerance) {
		return 0
	}
	return 1 - v.Answered
}

// consequence returns the words before and after the name of a service that say what a failure does to it.
func consequence(v model.Verdict, blame graph.Blame) (before, after string) {
	if blame.Delay > 0 && quantity.Finite(blame.Delay) {
		after = " after " + quantity.Period(blame.Delay)
	}
	switch share := failingShare(v); {
	case share == 1:
		return "stops ", after
	case share > 0:
		return "fails " + summary.FailingShare(share) + " of the requests to ", after
	case v.Failover == nil:
		return "leaves ", " up"
	}
	before = "may interrupt "
	if v.Failover.Certain {
		before = "interrupts "
	}
	if v.Failover.Answered > model.UpTolerance {
		before += "some requests to "
	}
	if v.Failover.Time > 0 {
		return before, " for about " + summary.RoundDuration(v.Failover.Time)
	}
	return before, ""
}

// blastCaption returns a caption whose title is the worst of the impacts. The subtitle has the others, and the failovers.
// down has the names under which the user has chosen the failed parts.
func blastCaption(a *analyze.Analyzer, impacts []model.Verdict, blames []graph.Blame, down []string) chart.Caption {
	const maxNames = 3
	labels := summary.NamesIn(a.System)
	list := func(names []string) string { return lists.And(lists.Few(lists.Unique(names), maxNames)) }
	services := func(indexes []int) string {
		var names []string
		for _, i := range indexes {
			names = append(names, labels.Phrase(a.System.Targets[impacts[i].Requirement.Target].Name))
		}
		return list(names)
	}
	var lost []string
	for _, name := range down {
		isMember := func(p model.Part) bool { return strings.HasPrefix(p.Name, name+"[") }
		if slices.ContainsFunc(a.System.Parts, isMember) {
			lost = append(lost, "every "+labels.Phrase(name))
		} else {
			lost = append(lost, labels.Phrase(name))
		}
	}
	k := chart.Caption{Head: "Losing " + list(lost), Source: strings.Join(designOf(a, nil).Source, " · ")}

	all := lists.Indexes(len(impacts))
	words := func(i int) [2]string {
		before, after := consequence(impacts[i], blames[i])
		return [2]string{before, after}
	}
	for rank, alike := range lists.Group(all, words) {
		first := impacts[alike[0]]
		before, after := consequence(first, blames[alike[0]])
		text := before + services(alike) + after
		var culprits []string
		for _, i := range alike {
			culprits = append(culprits, blames[i].Culprits...)
		}
		if len(culprits) > 0 && failingShare(first) > 0 {
			text += ", because of " + list(culprits)
		}
		if rank == 0 {
			k.Head += " " + text
		} else if first.Failover == nil {
			k = k.WithNote("It " + text + ".")
		}
	}

	waiting := lists.Filter(all, func(i int) bool { return impacts[i].Failover != nil })
	wait := func(i int) string { return labels.Impact(true, impacts[i].Answered, impacts[i].Failover) }
	for _, alike := range lists.Group(waiting, wait) {
		subject := services(alike)
		if len(alike) > 1 {
			subject = "Each of " + subject
		}
		k = k.WithNote(subject + " " + wait(alike[0]) + ".")
	}
	if len(waiting) > 0 {
		k = k.WithNote("The diagram shows the state after that.")
	}
	return k
}
