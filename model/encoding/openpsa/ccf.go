package openpsa

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"nines/model"
)

const (
	maxMembers      = 1000    // members of one common cause group
	maxCombinations = 1 << 16 // basic events that all common cause groups together expand to
)

// A causeModel is a parametric model of common cause failures. The package comment has the formulas.
//
// A model has one parameter for each level, where level k stands for k members that fail together. The Open-PSA format
// calls these parameters factors.
type causeModel struct {
	// lowestLevel returns the lowest level that has a factor, in a group of n members.
	lowestLevel func(n int) int

	// setProbabilities returns Q_0 to Q_n for a group of n members. Q_k is the probability that one particular set of
	// k members fails together. factors holds the factors of levels 0 to n, and q is the total failure probability of
	// one member.
	setProbabilities func(factors []number, q number) []number
}

// causeModels maps the values of the "model" attribute to the models.
var causeModels = map[string]causeModel{
	"beta-factor":  {lowestLevel: func(n int) int { return n }, setProbabilities: betaFactor},
	"MGL":          {lowestLevel: func(int) int { return 2 }, setProbabilities: multipleGreekLetter},
	"alpha-factor": {lowestLevel: func(int) int { return 1 }, setProbabilities: alphaFactor},
	"phi-factor":   {lowestLevel: func(int) int { return 1 }, setProbabilities: phiFactor},
}

// betaFactor implements causeModel.setProbabilities for the beta-factor model. A member fails either alone or together
// with all the others. The only factor, beta[n], is the share of its failures that involve all n members.
func betaFactor(beta []number, q number) []number {
	n := len(beta) - 1
	together := make([]number, n+1)
	together[1] = beta[n].complement().times(q)
	together[n] = beta[n].times(q)
	return together
}

// multipleGreekLetter implements causeModel.setProbabilities for the multiple Greek letter (MGL) model. rho[k] is the
// probability that a failure involves at least k members, given that it involves at least k-1.
func multipleGreekLetter(rho []number, q number) []number {
	n := len(rho) - 1
	together := make([]number, n+1)
	atLeastK := q // the probability that a member fails in a set of at least k members
	for k := 1; k <= n; k++ {
		exactlyK := atLeastK // the probability that it fails in a set of exactly k
		if k < n {
			exactlyK = atLeastK.times(rho[k+1].complement())
			atLeastK = atLeastK.times(rho[k+1])
		}
		// That probability is split evenly among the C(n-1, k-1) sets of k that contain the member.
		together[k] = exactlyK.times(newNumber(1 / binomial(n-1, k-1)))
	}
	return together
}

// alphaFactor implements causeModel.setProbabilities for the alpha-factor model. alpha[k] is the share of all failure
// events that involve exactly k members.
func alphaFactor(alpha []number, q number) []number {
	n := len(alpha) - 1
	total := 0.0 // the mean number of members that a failure event involves
	for k, a := range alpha {
		total += float64(k) * a.value
	}
	together := make([]number, n+1)
	for k := 1; k <= n; k++ {
		// k*alpha[k]/total is the share of a member's failures that involve exactly k members. It is split evenly
		// among the C(n-1, k-1) sets of k that contain the member.
		together[k] = q.times(newNumber(float64(k) * alpha[k].value / total / binomial(n-1, k-1)))
	}
	return together
}

// phiFactor implements causeModel.setProbabilities for the phi-factor model, in which Q_k is phi[k] times q. It
// overwrites phi with the result.
func phiFactor(phi []number, q number) []number {
	for k := range phi {
		phi[k] = phi[k].times(q)
	}
	return phi
}

// resolveMembers links the common cause group g and its member events to each other. It defines any
// member that is not defined elsewhere. It reports a member that is not a basic event, is already in a
// group, or has its own probability.
func (r *decoder) resolveMembers(g *definition) {
	known := []string{"members", "distribution", "factors", "factor"}
	for _, part := range g.body {
		if !slices.Contains(known, part.name) {
			r.unexpected(part, known)
		}
		if part.name != "members" {
			continue
		}
		for _, e := range part.children {
			r.resolveMember(g, e)
		}
	}
}

// resolveMember adds the basic event that the element e names to the common cause group g, and defines the event if it
// is not defined yet. It reports an error if the event cannot be a member.
func (r *decoder) resolveMember(g *definition, e *element) {
	if e.name != "basic-event" {
		r.unexpected(e, []string{"basic-event"})
		return
	}
	name, ok := r.nameOf(e)
	if !ok {
		return
	}
	d := r.find(g.scope, key{space: events, name: name})
	if d == nil {
		d = &definition{kind: basicEvent, name: name, pos: e.pos, scope: g.scope, public: g.scope.public}
		r.declare(d)
	}
	if obstacle := whyNotMember(d); obstacle != "" {
		r.conflict("E110", e.pos, d.pos, "defined here", "%s %s.", quoted(name), obstacle).
			Help = "Remove it from this group, or change its definition."
		return
	}
	d.group = g
	g.members = append(g.members, d)
}

// whyNotMember returns the reason why d cannot join a common cause group, as the end of a sentence that starts with the
// name of d. It returns "" if d can join.
func whyNotMember(d *definition) string {
	switch {
	case d.kind != basicEvent:
		return "is a " + d.kind.String() + ", not a basic event"
	case d.group != nil:
		return "is already a member of common cause group " + quoted(d.group.name)
	case len(d.body) > 0:
		return "has its own probability, but a member must take its probability from the group"
	}
	return ""
}

// expandGroup adds an independent component for each set of members of the common cause group g that can
// fail together. It reports an error if the group is invalid or expands to too many events.
func (r *decoder) expandGroup(g *definition) {
	n := len(g.members)
	if n < 2 || n > maxMembers {
		r.errorf("E110", g.pos, "Common cause group %s must have 2 to %d members, but it has %d.",
			quoted(g.name), maxMembers, n)
		return
	}
	body := element{children: g.body} // wrap the XML elements, so that body.child can search them by name
	distribution := body.child("distribution")
	if distribution == nil {
		r.errorf("E110", g.pos, "Common cause group %s has no distribution.", quoted(g.name)).
			Help = "Add a <distribution> with the failure probability of one member."
		return
	}
	total, ok := r.probabilityIn(distribution, "distribution of common cause group "+quoted(g.name))
	if !ok {
		return
	}
	factors := r.factors(g)
	if factors == nil {
		return
	}
	for k, q := range causeModels[g.model].setProbabilities(factors, total) {
		if k == 0 || q.value == 0 {
			continue
		}
		// There are C(n, k) sets of k members. The min keeps the int from overflowing.
		r.combinationsLeft -= int(min(binomial(n, k), maxCombinations+1))
		if r.combinationsLeft < 0 {
			r.errorf("E110", g.pos, "The common cause groups expand to more than %d basic events.", maxCombinations).
				Help = "Use fewer factors or smaller groups."
			return
		}
		r.addCauses(g, k, make([]int, 0, k), q)
	}
}

// probabilityIn evaluates the only child of e. If that is not a probability, it reports an error and returns false.
// The argument what describes the value in the error message.
func (r *decoder) probabilityIn(e *element, what string) (number, bool) {
	args := r.evaluateArguments(e, exactly(1))
	if args == nil {
		return undefined(), false
	}
	return args[0], r.checkProbability(e.pos, args[0], what)
}

// addCauses adds a component for each set of members of g that has the given size. The component is down with
// probability q, and is recorded as a cause of the failure of those members. A set is skipped if no gate depends on
// any of its members.
//
// addCauses builds the sets by recursion. The argument set holds the member indexes chosen so far, in ascending order.
func (r *decoder) addCauses(g *definition, size int, set []int, q number) {
	if missing := size - len(set); missing > 0 {
		next := 0
		if len(set) > 0 {
			next = set[len(set)-1] + 1
		}
		// Stop early enough to leave indexes for the elements that are still missing.
		for i := next; i <= len(g.members)-missing; i++ {
			r.addCauses(g, size, append(set, i), q)
		}
		return
	}
	if !slices.ContainsFunc(set, func(i int) bool { return g.members[i].used }) {
		return
	}
	name := r.names.unique(causeName(g, set))
	leaf := r.addLeaf(model.NewStaticPart(name, q.asUnavailability()), noTitle, g.pos)
	for _, i := range set {
		g.members[i].causes = append(g.members[i].causes, leaf)
	}
}

// causeName names the event that the members of g with the indexes in set fail together, as in
// "pumps-a-b" or "pumps-all". If the members' names are too long, it uses their numbers.
func causeName(g *definition, set []int) string {
	if len(set) == len(g.members) {
		return g.name + "-all"
	}
	const maxLength = 80 // bytes in the names of the members together
	names := []string{g.name}
	numbers := []string{g.name}
	length := 0
	for _, i := range set {
		names = append(names, g.members[i].name)
		numbers = append(numbers, strconv.Itoa(i+1))
		length += len(g.members[i].name)
	}
	if length > maxLength {
		return strings.Join(numbers, "-")
	}
	return strings.Join(names, "-")
}

// factors returns the factors of the common cause group g, indexed by level from 0 to the number of
// members. Levels without a factor are 0. If the factors are invalid, it reports an error and returns
// nil. It warns if phi factors do not add up to 1.
func (r *decoder) factors(g *definition) []number {
	n := len(g.members)
	kind, known := causeModels[g.model]
	if !known {
		r.errorf("E110", g.pos, "Common cause group %s has the unknown model %s.", quoted(g.name), quoted(g.model)).
			Help = "Set `model` to beta-factor, MGL, alpha-factor or phi-factor."
		return nil
	}
	table := factorTable{
		lowest:  kind.lowestLevel(n),
		factors: make([]number, n+1),
		from:    make([]*element, n+1),
	}
	for level := range table.factors {
		table.factors[level] = newNumber(0)
	}
	if !r.readFactors(g, table) || !r.checkFactors(g, table) {
		return nil
	}
	return table.factors
}

// A factorTable holds the factors of a common cause group. Its slices are indexed by level, from 0 to the number of
// members.
type factorTable struct {
	lowest  int // the lowest level that has a factor in the group's model
	factors []number
	from    []*element // the <factor> that gave each factor, or nil if there is none
}

// readFactors fills in table from the <factor> elements of the group g. A factor without a "level" attribute has the
// level after the previous one. If a factor is invalid, it reports an error and returns false.
func (r *decoder) readFactors(g *definition, table factorTable) bool {
	n := len(g.members)
	// The <factor> elements are either inside <factors> or directly in the group.
	parent := &element{children: g.body}
	if list := parent.child("factors"); list != nil {
		parent = list
	}
	level := table.lowest
	for _, e := range parent.children {
		if e.name != "factor" {
			continue
		}
		text, given := e.attr("level")
		if given {
			level, _ = strconv.Atoi(text) // invalid text gives a level that is rejected below
		}
		if level < table.lowest || level > n {
			wanted := strconv.Itoa(table.lowest)
			if n > table.lowest {
				wanted += " to " + strconv.Itoa(n)
			}
			actual := cmp.Or(text, strconv.Itoa(level))
			r.errorf("E110", e.pos, "The level of this factor must be %s, but it is %s.", wanted, quoted(actual)).
				Help = "Set `level` to the number of members that fail together."
			return false
		}
		if first := table.from[level]; first != nil {
			r.conflict("E110", e.pos, first.pos, "first factor", "There are two factors for level %d.", level).
				Help = "Remove one of them, or change its `level`."
			return false
		}
		factor, ok := r.probabilityIn(e, "factor")
		if !ok {
			return false
		}
		table.factors[level] = factor
		table.from[level] = e
		level++
	}
	return true
}

// checkFactors reports whether the factors of the group g can be used together. It reports an error if there are none,
// if a level is skipped, or if all alpha factors are 0. It warns if phi factors do not add up to 1.
func (r *decoder) checkFactors(g *definition, table factorTable) bool {
	isGiven := func(e *element) bool { return e != nil }
	if !slices.ContainsFunc(table.from, isGiven) {
		r.errorf("E110", g.pos, "Common cause group %s has no factor.", quoted(g.name)).Help = "Add a <factor>."
		return false
	}
	gap := table.lowest // the first level without a factor
	for gap < len(table.from) && isGiven(table.from[gap]) {
		gap++
	}
	if hasHigherFactor := slices.ContainsFunc(table.from[gap:], isGiven); hasHigherFactor {
		r.errorf("E110", g.pos, "Common cause group %s has no factor for level %d.", quoted(g.name), gap).
			Help = fmt.Sprintf(`Add <factor level="%d">.`, gap)
		return false
	}
	total := sum(table.factors)
	if g.model == "alpha-factor" && total == 0 {
		r.errorf("E110", g.pos, "The factors of common cause group %s are all 0.", quoted(g.name)).
			Help = "Make at least one alpha factor larger than 0."
		return false
	}
	const tolerance = 1e-6 // for factors that were rounded
	if g.model == "phi-factor" && math.Abs(total-1) > tolerance {
		r.warnf("W154", g.pos, "The phi factors of common cause group %s add up to %v instead of 1.",
			quoted(g.name), total).
			Help = "Scale the factors so that they add up to 1."
	}
	return true
}

// binomial returns the binomial coefficient C(n, k).
func binomial(n, k int) float64 {
	c := 1.0
	for i := range k {
		c *= float64(n-i) / float64(i+1)
	}
	return math.Round(c)
}
