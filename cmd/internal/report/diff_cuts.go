package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/model"
)

// A cut set is a set of events that together make requests fail. A set of one event is a single point of failure.
// A set without events means that requests fail even when every component is up.
//
// A cutChange describes a cut set that differs between two versions of a model. Name is the service, and How is
// "appears", "vanishes", "worsens" or "improves". Failing is the share of requests that the set makes fail. Before is
// the old share, and is set only if both versions have the set.

// maxCutChanges is the number of changed single points of failure that are listed without --all. The same limit applies
// to the larger cut sets, for each service and kind of change.
const maxCutChanges = 6

// sortedCuts returns the changed cut sets: single points of failure first, then the likeliest.
func (d *Diff) sortedCuts() []cutChange {
	return slices.SortedStableFunc(slices.Values(d.Cuts), func(a, b cutChange) int {
		return cmp.Or(
			// All sets of two or more events rank the same by size. An unknown probability sorts last.
			cmp.Compare(min(len(a.Events), 2), min(len(b.Events), 2)),
			cmp.Compare(orElse(b.Probability, -1), orElse(a.Probability, -1)),
		)
	})
}

// singlePoints returns a block with a sentence for each single point of failure that appears, disappears or changes,
// and for requests that fail with everything up. Changes for the worse come first. Services with the same change share
// a sentence. Without --all, a long list is cut to maxCutChanges sentences and a count.
func (d *Diff) singlePoints() table {
	var singles []cutChange
	alwaysFails := map[string]bool{}   // the services whose requests now fail with everything up
	for _, c := range d.sortedCuts() { // sets without events come first
		if len(c.Events) == 0 && c.How == "appears" {
			alwaysFails[c.Name] = true
		}
		// A new empty set makes all other cut sets non-minimal, so they vanish. That is not an improvement.
		superseded := alwaysFails[c.Name] && c.How == "vanishes"
		if len(c.Events) <= 1 && !superseded {
			singles = append(singles, c)
		}
	}
	var bad, good []string
	// Changes that read the same for several services share a sentence.
	for _, same := range lists.Group(singles, func(c cutChange) string { return d.singlePointText(c, "") }) {
		var names []string
		for _, c := range same {
			names = append(names, c.Name)
		}
		scope := " for " + model.JoinNames(names)
		if len(d.Headline) == 1 && slices.Contains(names, d.Headline[0]) {
			scope = "" // the summary is about this service, so it need not be named
		}
		text := chart.Clean(d.singlePointText(same[0], scope))
		if how := same[0].How; how == "appears" || how == "worsens" {
			bad = append(bad, text)
		} else {
			good = append(good, text)
		}
	}
	lines := append(bad, good...)
	more := len(lines) - maxCutChanges
	if more > 1 && !d.Complete { // a single extra line takes no more room than the count would
		lines = append(lines[:maxCutChanges], fmt.Sprintf("%d more single points of failure change: see --all", more))
	}
	return table{after: lines}
}

// singlePointText returns a sentence about the change of a cut set with at most one event. scope names the services
// that it concerns, as in " for shop", or is "".
func (d *Diff) singlePointText(c cutChange, scope string) string {
	if len(c.Events) == 0 {
		if c.Before != nil { // both versions have the set, but a different share of the requests fails
			return "Requests that fail even when every component is up" + scope + ": " + c.failingChange()
		}
		if c.How == "appears" {
			return "Some requests" + scope + " now fail even when every component is up"
		}
		return "Requests" + scope + " no longer fail when every component is up"
	}
	event := c.Events[0]
	switch {
	case c.Before != nil:
		return fmt.Sprintf("Single point of failure%s: %s (affects %s of requests)", scope, event, c.failingChange())
	case c.How != "appears":
		return fmt.Sprintf("No longer a single point of failure%s: %s", scope, event)
	}
	var facts []string
	if c.Probability != nil && d.headlineMeasure() == model.Availability {
		facts = append(facts, "down "+quantity.ProseDuration(*c.Probability*model.Year)+" per year")
	}
	if c.Failing < 1-minFailingChange { // noticeably fewer than all requests fail
		facts = append(facts, "affects "+quantity.ShortShare(model.ProbOf(c.Failing))+" of requests")
	}
	if facts != nil {
		event += " (" + strings.Join(facts, ", ") + ")"
	}
	return fmt.Sprintf("New single point of failure%s: %s", scope, event)
}

// failingChange writes the share of requests that fail before and after, as in "20 % → 100 %".
func (c cutChange) failingChange() string {
	return quantity.ShortShare(model.ProbOf(*c.Before)) + " → " + quantity.ShortShare(model.ProbOf(c.Failing))
}

// combinations returns a table of the cut sets of several events that appear, disappear or change. Without --all it
// leaves out those that cause less than minShare of the service's unavailability, except in a fault tree.
// Without --all it also lists at most maxCutChanges sets for each service and kind of change.
func (d *Diff) combinations() table {
	t := table{align: "lllrr", head: []string{"SERVICE", "CHANGE", "FAILURES", "PROBABILITY", "DOWN/YEAR"}}
	unavailability := map[string]float64{} // by service, the higher of the old and new values
	for _, c := range d.Results {
		unavailability[c.Name] = max(c.Before[model.Unavailability].Value, c.After[model.Unavailability].Value)
	}
	words := map[string]string{"appears": "new", "vanishes": "gone", "worsens": "worse", "improves": "better"}
	shown := map[[2]string]int{} // the number of sets so far, by service and kind of change
	omitted := 0
	for _, c := range d.sortedCuts() {
		if len(c.Events) <= 1 {
			continue
		}
		// A set is negligible if it causes less than minShare of the service's unavailability.
		negligible := !d.New.FaultTree && c.Probability != nil &&
			*c.Probability*c.Failing < minShare*unavailability[c.Name]
		if negligible && !d.Complete {
			continue
		}
		kind := [2]string{c.Name, c.How}
		shown[kind]++
		if shown[kind] > maxCutChanges && !d.Complete {
			omitted++
			continue
		}
		row := []string{chart.Clean(c.Name), words[c.How], chart.Clean(strings.Join(c.Events, " + ")), "", ""}
		if c.Before != nil {
			row[2] += " (" + c.failingChange() + " of requests)"
		}
		if c.Probability != nil {
			row[3] = quantity.Significant(*c.Probability, 2)
		}
		if c.Probability != nil && d.headlineMeasure() == model.Availability {
			row[4] = quantity.Duration(*c.Probability * c.Failing * model.Year)
		}
		t.rows = append(t.rows, row)
	}
	if omitted > 0 {
		t.after = []string{fmt.Sprintf("%d more: see --all", omitted)}
	}
	return t.withCaption("Combinations of failures that make requests fail (cut sets)")
}
