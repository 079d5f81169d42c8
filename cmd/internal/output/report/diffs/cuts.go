package diffs

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/safe"
	"nines/model"
)

// This file describes how the cut sets differ between two versions of a model. A cut set with one event is a single
// point of failure. The empty cut set means that requests fail even when every component is up.

// maxCutChanges is the number of changed single points of failure that are listed without --all. The same limit applies
// to the larger cut sets, for each service and kind of change.
const maxCutChanges = 6

// isForTheWorse reports whether the cut set is of a new kind, or makes more requests fail than before.
func (c cutChange) isForTheWorse() bool {
	return judge.CutChange{How: c.How, Like: c.Like}.IsForTheWorse()
}

// isFurtherReplica reports whether the cut set only repeats an old single point of failure for another replica.
func (c cutChange) isFurtherReplica() bool {
	return c.Like != "" && model.Unindexed(c.Like) == model.Unindexed(c.Events[0])
}

// labels returns the events of the cut set in words for people.
func (c cutChange) labels() []string {
	if len(c.Labels) != len(c.Events) {
		return c.Events
	}
	return c.Labels
}

// sortedCuts returns the changed cut sets: those without events, then the single points of failure, and then all larger
// sets. Within each of the three groups, the likeliest set comes first, and those of unknown probability come last.
func (d *Diff) sortedCuts() []cutChange {
	const unknownProbability = -1
	group := func(c cutChange) int { return min(len(c.Events), 2) }
	probability := func(c cutChange) float64 { return report.OrElse(c.Probability, unknownProbability) }
	return slices.SortedStableFunc(slices.Values(d.Cuts), func(a, b cutChange) int {
		return cmp.Or(cmp.Compare(group(a), group(b)), cmp.Compare(probability(b), probability(a)))
	})
}

// changedSinglePoints returns the changed cut sets that have at most one event, in the order of sortedCuts.
//
// If a service gains the empty cut set, all its other cut sets vanish, because they are no longer minimal. That is not
// an improvement, so they are left out.
func (d *Diff) changedSinglePoints() []cutChange {
	var singles []cutChange
	gainedEmptySet := map[string]bool{} // by service
	for _, c := range d.sortedCuts() {  // the empty sets come first
		if len(c.Events) == 0 && c.How == howAppears {
			gainedEmptySet[c.Name] = true
		}
		superseded := gainedEmptySet[c.Name] && c.How == howVanishes
		if len(c.Events) <= 1 && !superseded {
			singles = append(singles, c)
		}
	}
	return singles
}

// singlePointsBlock returns a block with a sentence for each single point of failure that appears, disappears or
// changes, and for requests that fail with everything up. Changes for the worse come first. Services with the same
// change share a sentence. Without --all, a long list is cut to maxCutChanges sentences and a count.
func (d *Diff) singlePointsBlock() layout.Block {
	var bad, good []string
	textWithoutServices := func(c cutChange) string { return d.singlePointText(c, report.NoScope) }
	changed := slices.DeleteFunc(d.changedSinglePoints(), func(c cutChange) bool { return c.Remains })
	if !d.Complete {
		changed = foldReplicas(slices.DeleteFunc(changed, cutChange.isFurtherReplica))
	}
	for _, same := range lists.Group(changed, textWithoutServices) {
		var names []string
		for _, c := range same {
			names = append(names, d.serviceLabel(c.Name))
		}
		scope := " for " + model.JoinNames(names)
		if len(d.Headline) == 1 && slices.Contains(names, d.serviceLabel(d.Headline[0])) {
			scope = report.NoScope // the summary is about this service, so it need not be named
		}
		text := safe.Text(d.singlePointText(same[0], scope))
		if same[0].isForTheWorse() {
			bad = append(bad, text)
		} else {
			good = append(good, text)
		}
	}
	lines := append(bad, good...)
	more := len(lines) - maxCutChanges
	if more > 1 && !d.Complete { // a single extra line takes no more room than the count would
		lines = append(lines[:maxCutChanges], fmt.Sprintf("%d more single failures change: see --all", more))
	}
	return layout.Paragraphs(lines...)
}

// foldReplicas merges the single points of failure that are replicas of one component, and have the same change. A
// merged change has the probability of the first, which is the likeliest.
func foldReplicas(changes []cutChange) (folded []cutChange) {
	kind := func(c cutChange) string {
		impact := quantity.ShortShare(model.ProbOf(c.Failing))
		if c.Before != nil {
			impact = c.failingChange()
		}
		return fmt.Sprintln(c.Name, c.How, c.Like != "", c.Replaces, impact, model.Unindexed(strings.Join(c.Events, " ")))
	}
	for _, same := range lists.Group(changes, kind) {
		c := same[0]
		if len(same) > 1 {
			var labels []string
			for _, replica := range same {
				labels = append(labels, replica.labels()[0])
			}
			slices.Sort(labels)
			counted := fmt.Sprintf("%s and %d more", labels[0], len(same)-1)
			c.Labels = []string{"each of " + cmp.Or(model.JointName(labels), counted)}
		}
		folded = append(folded, c)
	}
	return folded
}

// singlePointText returns a sentence about the change of a cut set with at most one event. scope names the services
// that it concerns, as in " for shop", or is "".
func (d *Diff) singlePointText(c cutChange, scope string) string {
	inBothVersions := c.Before != nil // only the share of the requests that fail has changed
	if len(c.Events) == 0 {
		if inBothVersions {
			return "Requests that fail even when every component is up" + scope + ": " + c.failingChange()
		}
		if c.How == howAppears {
			return "Some requests" + scope + " now fail even when every component is up"
		}
		return "Requests" + scope + " no longer fail when every component is up"
	}
	event := c.labels()[0]
	switch {
	case inBothVersions:
		return fmt.Sprintf("%s%s: %s (affects %s of requests)",
			summary.UpperFirst(c.noun()), scope, event, c.failingChange())
	case c.Like != "":
		relation := "not a new dependency"
		if c.isFurtherReplica() {
			relation = "like the other replicas"
		} else if c.Replaces != "" {
			relation = "in place of " + c.Replaces
		}
		return fmt.Sprintf("%s%s: %s (%s, affects %s of requests)",
			summary.UpperFirst(c.noun()), scope, event, relation, quantity.ShortShare(model.ProbOf(c.Failing)))
	case c.How != howAppears:
		return fmt.Sprintf("No longer a %s%s: %s", c.noun(), scope, event)
	}
	var facts []string
	if c.Probability != nil && d.headlineMeasure() == model.Availability {
		facts = append(facts, "unavailable for "+quantity.Duration(*c.Probability*d.yearOf(c.Name))+" per year")
	}
	if c.Failing < 1-judge.MinFailingChange { // noticeably fewer than all requests fail
		facts = append(facts, "affects "+quantity.ShortShare(model.ProbOf(c.Failing))+" of requests")
	}
	if facts != nil {
		event += " (" + strings.Join(facts, ", ") + ")"
	}
	return fmt.Sprintf("New %s%s: %s", c.noun(), scope, event)
}

// noun says what a cut set of one event is.
func (c cutChange) noun() string {
	if c.Interrupts {
		return "cause of interruptions"
	}
	return "single point of failure"
}

// failingChange writes the share of requests that fail before and after, as in "20 % → 100 %". Both versions of the
// model must have the cut set, because c.Before is nil otherwise.
func (c cutChange) failingChange() string {
	return quantity.ShortShare(model.ProbOf(*c.Before)) + " → " + quantity.ShortShare(model.ProbOf(c.Failing))
}

// combinationsTable returns a table of the cut sets of several events that appear, disappear or change. Without --all
// it leaves out those that cause less than report.MinShare of the service's unavailability, except in a fault tree.
// Without --all it also lists at most maxCutChanges sets for each service and kind of change.
func (d *Diff) combinationsTable() layout.Block {
	t := layout.Block{Align: "lllrr", Head: []string{"SERVICE", "CHANGE", "FAILURES", "PROBABILITY", "DOWN/YEAR"}}
	unavailability := map[string]float64{} // by service, the higher of the old and new values
	for _, c := range d.Results {
		unavailability[c.Name] = max(c.Before[model.Unavailability].Value, c.After[model.Unavailability].Value)
	}
	type serviceAndKind struct{ service, how string }
	shown := map[serviceAndKind]int{} // the number of sets so far
	omitted := 0
	for _, c := range d.sortedCuts() {
		if len(c.Events) <= 1 {
			continue
		}
		// The unavailability that a set causes is its probability times the share of requests that it makes fail.
		// The set is negligible if that is less than report.MinShare of the service's unavailability.
		negligible := !d.New.FaultTree && c.Probability != nil &&
			*c.Probability*c.Failing < report.MinShare*unavailability[c.Name]
		if negligible && !d.Complete {
			continue
		}
		kind := serviceAndKind{service: c.Name, how: c.How}
		shown[kind]++
		if shown[kind] > maxCutChanges && !d.Complete {
			omitted++
			continue
		}
		t.Rows = append(t.Rows, d.combinationRow(c))
	}
	if omitted > 0 {
		t.Footnotes = []string{fmt.Sprintf("%d more: see --all", omitted)}
	}
	return t.WithCaption("Combinations of failures that make requests fail (cut sets)")
}

// cutChangeWords has the word in the CHANGE column for each kind of change of a cut set.
var cutChangeWords = map[string]string{
	howAppears:  "new",
	howVanishes: "gone",
	howWorsens:  "worse",
	howImproves: "better",
}

// combinationRow returns the table row for a changed cut set. Cells without a value are "".
func (d *Diff) combinationRow(c cutChange) []string {
	failures := safe.Text(strings.Join(c.labels(), " + "))
	if inBothVersions := c.Before != nil; inBothVersions {
		failures += " (" + c.failingChange() + " of requests)"
	}
	var probability, downtime string
	if c.Probability != nil {
		probability = quantity.Significant(*c.Probability, 2)
		if d.headlineMeasure() == model.Availability {
			downtime = quantity.Duration(*c.Probability * c.Failing * d.yearOf(c.Name))
		}
	}
	return []string{d.serviceLabel(c.Name), cutChangeWords[c.How], failures, probability, downtime}
}
