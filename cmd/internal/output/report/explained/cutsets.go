package explained

import (
	"cmp"
	"fmt"
	"math"
	"math/big"
	"slices"
	"strings"

	"gonum.org/v1/gonum/mathext"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/safe"
	"nines/model"
)

// This file reports minimal cut sets ([model.Cuts]), the smallest sets of events that together make requests fail.
// Sets of a single event are single points of failure, and are only counted here.

// JointCutSets returns a table of the likeliest cut sets that have two or more events. Similar sets share a row. If no
// set is worth a row, the table has at most a caption with the number of sets. It is empty if the service is never or
// always down.
func (v TargetView) JointCutSets() layout.Block {
	c := &v.Cuts
	switch {
	case v.Down == 0 || v.alwaysDown() || c.Count == nil && !v.countsCutSets():
		return layout.Block{}
	case c.Count == nil:
		return layout.Block{Caption: []string{"There are too many combinations of failures (minimal cut sets) to count"}}
	}
	if listed := v.listedCutGroups(); len(listed) > 0 && (v.countsCutSets() || !v.repeatsOnlyCause(listed)) {
		return v.cutGroupTable(listed)
	}
	if !v.countsCutSets() {
		return layout.Block{}
	}
	return layout.Block{Caption: []string{v.cutSetCount()}, Footnotes: v.approximationNotes()}
}

// repeatsOnlyCause reports whether the service has one row of causes, and groups has one row for replicas of that cause.
func (v TargetView) repeatsOnlyCause(groups []cutGroup) bool {
	rows, rest := judge.Causes(v.OfLoss().Budget, v.Each)
	return len(rows) == 1 && rest.Entries == nil && len(groups) == 1 && groups[0].array != ""
}

// countsCutSets reports whether the output says how many cut sets there are. It does if the user asked for them or
// limited their size, and for a fault tree.
func (v TargetView) countsCutSets() bool { return v.wantsCutSets() || v.Cuts.Order > 0 || v.FaultTree }

// cutGroupTable returns the table "Combinations of failures", with a row for each of the groups.
func (v TargetView) cutGroupTable(groups []cutGroup) layout.Block {
	t := layout.Block{Align: "lrrr", Head: []string{"FAILURES", "PROBABILITY", v.downHead(), "IMPACT"}}
	if v.InProbabilities() { // a fault tree or a mission, which has no yearly downtime
		t.Head = []string{"FAILURES", "EACH", "TOGETHER", "IMPACT"}
	}
	// The IMPACT column is filled only if some set makes fewer than all requests fail.
	anyPartial := slices.ContainsFunc(groups, func(k cutGroup) bool { return partialShare(k.failing) != "" })
	for _, k := range groups {
		impact := ""
		if anyPartial {
			impact = summary.FailingShare(k.failing)
		}
		probability, amount := v.cutGroupAmounts(k)
		if v.InProbabilities() && !v.FaultTree {
			t.Head[2] = "FAILED BY " + quantity.Period(v.At)
			probability = ""
		}
		t.Rows = append(t.Rows, []string{k.text(), probability, amount, impact})
	}
	if v.countsCutSets() {
		t.Footnotes = append([]string{v.cutSetCount() + "."}, v.approximationNotes()...)
	}
	return t.WithInlineCaption("Combinations of failures")
}

// wantsCutSets reports whether the user asked for cut sets, directly or with --all.
func (v TargetView) wantsCutSets() bool { return v.CutsAsked || v.Complete }

// listedCutGroups returns the groups of cut sets that get a row in JointCutSets, at most v.Rows of them. They are
// sorted by their amount, or in a fault tree by the probability of each set.
// It leaves out the groups that cause a negligible share of v.Down, unless the user asked for cut sets.
func (v TargetView) listedCutGroups() []cutGroup {
	joint := v.Cuts.Joint
	minListed := report.MinShare
	if v.InProbabilities() {
		minListed = minCutShare
	}
	truncated := v.jointCutSetCount().Cmp(big.NewInt(int64(len(joint)))) > 0 // there are more sets than joint holds
	groups := groupCuts(&v.Report, joint)
	if !v.FaultTree {
		// Compare in single precision, so that rounding errors do not reorder equal groups.
		byAmount := func(a, b cutGroup) int { return cmp.Compare(float32(v.amountOf(b)), float32(v.amountOf(a))) }
		slices.SortStableFunc(groups, byAmount)
	}
	var listed []cutGroup
	for _, k := range groups {
		if len(listed) == v.Rows {
			break
		}
		negligible := v.amountOf(k) < minListed*v.Down                                        // false if the amount is unknown (NaN)
		isUnranked := math.IsNaN(v.amountOf(k)) && summary.SinglePoints(v.Explanation) != nil // the single points of failure say more
		isOtherLoss := v.Focuses[v.Target.Name] != nil && !v.InProbabilities()                // It has no amount, or only a downtime.
		if (negligible || isUnranked || isOtherLoss) && !v.wantsCutSets() {
			continue
		}
		// joint is sorted by probability, so a truncation can cut through only the groups that are as unlikely as its
		// last set. The probabilities are compared as rounded text, as in groupCuts.
		last := joint[len(joint)-1]
		tiesWithLast := quantity.Number(k.probability) == quantity.Number(last.Probability)
		k.mayHaveMore = truncated && tiesWithLast
		listed = append(listed, k)
	}
	return listed
}

// jointCutSetCount returns the number of minimal cut sets that have two or more events.
func (v TargetView) jointCutSetCount() *big.Int {
	return new(big.Int).Sub(v.Cuts.Count, big.NewInt(int64(len(v.Singles))))
}

// chanceOfAny returns the probability that some cut set of a group has failed, and whether that is exact. It is for any k
// of n independent replicas, and is otherwise the sum over the sets. A fault tree always has that sum.
func (v TargetView) chanceOfAny(k cutGroup) (chance float64, isExact bool) {
	isIndependent := quantity.Same(k.probability, math.Pow(k.ofEvent, float64(k.size)))
	if v.FaultTree || k.count == 1 || k.array == "" || k.mayHaveMore || !isIndependent || !k.hasAllSubsets() {
		return k.probability * float64(k.count), k.count == 1
	}
	return mathext.RegIncBeta(float64(k.size), float64(len(k.members)-k.size+1), k.ofEvent), true // the binomial tail
}

// amountOf returns the chanceOfAny of a group of cut sets. If the output shows downtime, it is weighted by
// the share of requests that fail.
func (v TargetView) amountOf(k cutGroup) float64 {
	chance, _ := v.chanceOfAny(k)
	if v.InProbabilities() {
		return chance
	}
	return chance * k.failing
}

// cutGroupAmounts formats the two numbers in the row of a group of cut sets. Normally these are the probability of the
// whole group and its downtime per year. For a fault tree or a mission, they are the probability of each set and of the
// whole group. Both are "" if the probability is unknown.
func (v TargetView) cutGroupAmounts(k cutGroup) (probability, amount string) {
	if math.IsNaN(k.probability) {
		return "", ""
	}
	// atLeast puts ">" before a number if the group may be incomplete, unless the number is only a rough estimate.
	atLeast := func(text string) string {
		if k.mayHaveMore && text != "" && !v.isRough() {
			return "> " + text
		}
		return text
	}
	const digits = 2
	overlaps := v.amountOf(k) > v.Down && !quantity.Same(v.amountOf(k), v.Down) // The sum is only an upper bound.
	together, isExact := v.chanceOfAny(k)
	switch {
	case v.InProbabilities():
		probability = v.markIfRough(quantity.Significant(k.probability, digits))
	case overlaps:
		probability = "≤ " + v.markIfRough(quantity.Significant(min(1, v.Down/k.failing), digits))
	default:
		probability = atLeast(v.markIfRough(quantity.Significant(together, digits)))
	}
	if total := v.downText(v.Down); overlaps && total != "" {
		return probability, "≤ " + total
	}
	amount = v.downText(v.amountOf(k))
	if isOfMission := v.InProbabilities() && !v.FaultTree; isOfMission && !isExact && !k.mayHaveMore && !v.isRough() && amount != "" {
		return probability, "≤ " + amount // The sets overlap, and are seldom rare.
	}
	return probability, atLeast(amount)
}

// cutSetCount says how many minimal cut sets there are, as in "There are 5 minimal cut sets: 2 single failures and 3
// combinations". It mentions any limit on their size. The sentence has no period.
func (v TargetView) cutSetCount() string {
	c := &v.Cuts
	text := "There are "
	if isOne(c.Count) {
		text = "There is "
	}
	text += countOf(c.Count, "minimal cut set")
	if c.Order > 0 {
		text += " of up to " + quantity.Plural(c.Order, "1 failure", "%d failures")
	}
	if len(v.Singles) > 0 {
		text += ": " + quantity.Plural(len(v.Singles), "1 single failure", "%d single failures")
		if v.jointCutSetCount().Sign() > 0 {
			text += " and " + countOf(v.jointCutSetCount(), "combination")
		}
	}
	return text
}

// isOne reports whether n is 1.
func isOne(n *big.Int) bool { return n.Cmp(big.NewInt(1)) == 0 }

// countOf returns n followed by the noun what, with an "s" unless n is 1.
func countOf(n *big.Int, what string) string {
	if !isOne(n) {
		what += "s"
	}
	return n.String() + " " + what
}

// approximationNotes returns the sentences below a table of cut sets. They warn if the structure is not coherent, which
// means that a failure can also end an outage. If the user asked for cut sets, they also compare the two classic
// approximations with the actual probability. It returns nil if that probability is unknown, or if there is only
// one cut set.
func (v TargetView) approximationNotes() (lines []string) {
	c := &v.Cuts
	if math.IsNaN(v.Down) {
		return nil
	}
	countedAllSizes := c.Order == 0
	hasSingleCutSet := c.Coherent && countedAllSizes && isOne(c.Count)
	if hasSingleCutSet { // the approximations are then exact
		return nil
	}
	digits := func(p float64) string { return v.markIfRough(quantity.Significant(p, 4)) }
	rareEventSum, minCutBound := c.Sum, c.Bound // the two approximations; NaN if unknown
	if v.wantsCutSets() && !math.IsNaN(rareEventSum) {
		text := "Their probabilities add up to " + digits(rareEventSum) + " (the rare-event approximation)."
		if !math.IsNaN(minCutBound) {
			text += " The min-cut upper bound is " + digits(minCutBound) + "."
		}
		if slices.ContainsFunc(c.Listed, summary.IsPartial) || slices.ContainsFunc(c.Joint, summary.IsPartial) {
			text += " The actual share of requests that fail is " + digits(v.Down) + "."
		} else {
			text += " The actual probability is " + digits(v.Down) + "."
		}
		lines = append(lines, text)
	}
	if !c.Coherent {
		text := "In this model a failure can also end an outage (it is not coherent). The cut sets leave out the " +
			"components that must be working."
		if c.Primes != nil {
			text += " With those, there are " + countOf(c.Primes, "prime implicant") + "."
		}
		lines = append(lines, text)
	}
	return lines
}

// paths lists the minimal path sets that the user asked for. A path set is a set of components that keeps the service
// up as long as all of them work. If the sets were counted but not listed, the table has only a caption.
func (v TargetView) paths() layout.Block {
	c := &v.Cuts
	if c.Paths == nil { // Paths counts the path sets, and Works lists them
		return layout.Block{}
	}
	t := layout.Block{Align: "lr", Head: []string{"COMPONENTS", "ALL WORKING"}}
	for _, path := range c.Works {
		components := strings.Join(eventLabels(&v.Report, path.Parts), " + ")
		t.Rows = append(t.Rows, []string{components, v.markIfRough(shareIfKnown(path.Probability))})
	}
	count := countOf(c.Paths, "minimal path set")
	if t.Rows == nil {
		return layout.Block{Caption: []string{count}}
	}
	t.Footnotes = []string{
		safe.Text(v.Target.Name) + " is up as long as nothing in one of these sets has failed. It has " + count + ".",
	}
	return t.WithInlineCaption("Likeliest path sets")
}

// A cutGroup holds cut sets that differ only in the indexes of their components.
type cutGroup struct {
	first       string          // the events of the first set, as in "db[1] + db[2] + cache"
	unindexed   string          // the same events without indexes, as in "2 of db + cache"
	kinds       string          // like unindexed, but the same for any order of the events
	array       string          // the array that all events belong to; "" if there are several
	size        int             // the number of events in each set
	members     map[string]bool // the events that occur in any of the sets
	probability float64         // of each set
	ofEvent     float64         // the probability of the first event
	failing     float64         // share of the requests that each set makes fail
	count       int             // the number of sets
	mayHaveMore bool            // the list was truncated, so there may be more sets
}

// text names the cut sets of the group, as in "any 2 of db x 3" or "db + cache (4 combinations)".
func (k cutGroup) text() string {
	switch {
	case k.mayHaveMore:
		return fmt.Sprintf("%s (%d or more combinations)", k.unindexed, k.count)
	case k.count == 1:
		return k.first
	case k.array != "" && k.hasAllSubsets():
		return fmt.Sprintf("any %d of %s x %d", k.size, k.array, len(k.members))
	}
	return fmt.Sprintf("%s (%d combinations)", k.unindexed, k.count)
}

// hasAllSubsets reports whether the group holds every way to choose k.size of its members.
func (k cutGroup) hasAllSubsets() bool {
	subsets := new(big.Int).Binomial(int64(len(k.members)), int64(k.size))
	return subsets.Cmp(big.NewInt(int64(k.count))) == 0
}

// groupCuts groups the cut sets that have the same probability and, apart from indexes, the same events.
func groupCuts(r *report.Report, cuts []model.Cut) []cutGroup {
	var groups []cutGroup
	index := map[string]int{}
	for _, c := range cuts {
		k := newCutGroup(r, c)
		// The key holds rounded numbers, so that rounding errors do not split a group.
		key := k.kinds + quantity.Number(c.Probability) + partialShare(c.Failing)
		i, known := index[key]
		if !known {
			i = len(groups)
			index[key] = i
			groups = append(groups, k)
		}
		groups[i].count++
		for _, member := range report.EventNames(c.Events) {
			groups[i].members[member] = true
		}
	}
	return groups
}

// newCutGroup returns a group for c and the cut sets that differ from it only in the indexes of their components. The
// group has a count of 0 and no members yet.
func newCutGroup(r *report.Report, c model.Cut) cutGroup {
	var unindexed []string // names without indexes, each once
	counts := map[string]int{}
	for _, e := range c.Events {
		// GroupName replaces the name of a replica with the name of its array.
		e.Name = judge.GroupName(e.Name, e.Cause)
		name := r.EventLabel(e)
		counts[name]++
		if counts[name] == 1 {
			unindexed = append(unindexed, name)
		}
	}
	k := cutGroup{
		first:       strings.Join(eventLabels(r, c.Events), " + "),
		size:        len(c.Events),
		members:     map[string]bool{},
		probability: c.Probability,
		ofEvent:     c.Events[0].Probability,
		failing:     c.Failing,
	}
	if len(unindexed) == 1 {
		k.array = unindexed[0]
	}
	for i, name := range unindexed {
		if counts[name] > 1 {
			unindexed[i] = fmt.Sprintf("%d of %s", counts[name], name)
		}
	}
	k.unindexed = strings.Join(unindexed, " + ")
	slices.Sort(unindexed)
	k.kinds = strings.Join(unindexed, " + ")
	return k
}
