package report

import (
	"fmt"
	"math"
	"math/big"
	"slices"
	"strings"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/quantity"
	"nines/model"
)

// jointCutSets lists the cut sets of two events and more, alike ones together.
func (v targetView) jointCutSets() table {
	c := &v.Cuts
	switch {
	case v.Down == 0 || v.alwaysDown():
		return table{}
	case c.Count == nil:
		return table{caption: []string{"There are too many minimal cut sets to count"}}
	}
	p := table{caption: []string{v.cutSetCount()}, head: []string{"", "PROBABILITY", v.downHead(), "REQUESTS"}, align: "lrrr", after: v.approximationNotes()}
	if v.inProbabilities() {
		p.head[1], p.head[2] = "EACH", "TOGETHER"
	}
	all := c.Count.Cmp(big.NewInt(int64(len(v.Singles)+len(c.Joint)))) <= 0
	least := minShare
	if v.inProbabilities() {
		least = minCutShare
	}
	for _, k := range groupCuts(c.Joint) {
		together := k.probability * float64(k.count)
		if !v.inProbabilities() { // a time, in which some of the requests may be answered
			together *= k.failing
		}
		if len(p.rows) == v.Rows {
			break
		} else if !v.All && together < least*v.Down {
			continue
		}
		// The list is truncated, so there may be more sets as likely as its last.
		k.more = !all && quantity.Number(k.probability) == quantity.Number(c.Joint[len(c.Joint)-1].Probability)
		row := []string{k.text(), "", v.downText(together), partialShare(k.failing)}
		if !math.IsNaN(together) {
			row[1] = quantity.Significant(k.probability, 2)
			if !v.inProbabilities() { // of all of them, as the time beside it
				row[1] = quantity.Significant(k.probability*float64(k.count), 2)
			}
		}
		if k.more {
			row[2] = "> " + row[2]
			if !v.inProbabilities() {
				row[1] = "> " + row[1]
			}
		}
		p.rows = append(p.rows, row)
	}
	switch one := c.Count.Cmp(big.NewInt(1)) == 0; {
	case len(p.rows) == 0 || one:
	case len(v.Singles) > 0:
		p.caption = []string{p.caption[0] + ".", "Most likely of the rest:"}
	default:
		p.caption = []string{p.caption[0] + ".", "Most likely:"}
	}
	return p.dropEmptyColumns()
}

// cutSetCount says how many cut sets there are.
func (v targetView) cutSetCount() string {
	c := &v.Cuts
	text := countOf(c.Count, "minimal cut set")
	if c.Order > 0 {
		text += " of up to " + plural(c.Order, "1 event", "%d events")
	}
	switch singles := len(v.Singles); {
	case singles == 0:
	case c.Count.Cmp(big.NewInt(int64(singles))) == 0:
		text += plural(singles, ", a single event", ", all single events")
	default:
		text += plural(singles, ", 1 of them a single event", ", %d of them single events")
	}
	return text
}

func countOf(n *big.Int, what string) string {
	if n.Cmp(big.NewInt(1)) != 0 {
		what += "s"
	}
	return n.String() + " " + what
}

// approximationNotes compares the rare-event approximation and the min-cut upper bound with the exact probability, if
// cut sets were asked for, and says if the structure is not coherent.
func (v targetView) approximationNotes() (lines []string) {
	c := &v.Cuts
	if math.IsNaN(v.Down) || c.Coherent && c.Order == 0 && c.Count.Cmp(big.NewInt(1)) == 0 {
		return nil
	}
	if v.All && !math.IsNaN(c.Sum) {
		line := "they add up to " + quantity.Significant(c.Sum, 4)
		if !math.IsNaN(c.Bound) {
			line += ", 1 - Π(1 - p) is " + quantity.Significant(c.Bound, 4)
		}
		exactly := ", exactly it is "
		if some := func(c model.Cut) bool { return partialShare(c.Failing) != "" }; slices.ContainsFunc(c.Listed, some) || slices.ContainsFunc(c.Joint, some) {
			exactly = "; the share of requests that fail is "
		}
		lines = append(lines, line+exactly+quantity.Significant(v.Down, 4))
	}
	if !c.Coherent {
		text := "a failure can also bring it up again: these are the cut sets of its coherent hull"
		if c.Primes != nil {
			text += fmt.Sprintf(", and it has %v prime implicants", c.Primes)
		}
		lines = append(lines, text)
	}
	return lines
}

// paths lists the minimal path sets that were asked for.
func (v targetView) paths() table {
	c := &v.Cuts
	if c.Paths == nil {
		return table{}
	}
	p := table{caption: []string{countOf(c.Paths, "minimal path set") + ".", "Most likely:"}, head: []string{"", "PROBABILITY"}, align: "lr"}
	for _, path := range c.Works {
		p.rows = append(p.rows, []string{chart.Clean(strings.Join(eventNames(path.Parts), " + ")), shareIfKnown(path.Probability)})
	}
	return p.dropEmptyColumns()
}

// A cutGroup is a number of cut sets that differ only in the indexes of their parts.
type cutGroup struct {
	first       string // the events of the first of them
	general     string // their events without indexes
	array       string // the array that all events are of, "" if there are several
	size        int    // events of each
	members     map[string]bool
	probability float64 // of each
	failing     float64 // share of the requests that each makes fail
	count       int
	more        bool // there may be more of them
}

// text tells which cut sets they are.
func (k cutGroup) text() string {
	switch {
	case k.more:
		return fmt.Sprintf("%s, in %d ways or more", k.general, k.count)
	case k.count == 1:
		return k.first
	case k.array != "" && new(big.Int).Binomial(int64(len(k.members)), int64(k.size)).Cmp(big.NewInt(int64(k.count))) == 0:
		return fmt.Sprintf("any %d of %s x %d", k.size, k.array, len(k.members))
	}
	return fmt.Sprintf("%s, in %d ways", k.general, k.count)
}

// groupCuts groups the cut sets that have the same events but for indexes, and the same probability.
func groupCuts(cuts []model.Cut) []cutGroup {
	var kinds []cutGroup
	index := map[string]int{}
	for _, c := range cuts {
		var general []string // names without indexes, each once
		counts := map[string]int{}
		for _, e := range c.Events {
			e.Name = groupName(e.Name, e.Cause)
			name := chart.Clean(e.String())
			if counts[name]++; counts[name] == 1 {
				general = append(general, name)
			}
		}
		k := cutGroup{probability: c.Probability, failing: c.Failing, size: len(c.Events), first: chart.Clean(strings.Join(eventNames(c.Events), " + ")), members: map[string]bool{}}
		if len(general) == 1 {
			k.array = general[0]
		}
		for i, name := range general {
			if counts[name] > 1 {
				general[i] = fmt.Sprintf("%d of %s", counts[name], name)
			}
		}
		k.general = strings.Join(general, " + ")
		key := k.general + quantity.Number(c.Probability) + partialShare(c.Failing)
		i, known := index[key]
		if !known {
			i = len(kinds)
			index[key], kinds = i, append(kinds, k)
		}
		kinds[i].count++
		for _, member := range eventNames(c.Events) {
			kinds[i].members[member] = true
		}
	}
	return kinds
}
