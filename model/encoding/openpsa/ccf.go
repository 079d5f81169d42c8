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

// Bounds on the members of a common cause group, and on the basic events that
// all groups make, one for each set of members that may fail together.
const (
	maxMembers      = 1000
	maxCombinations = 1 << 16
)

// Models of common causes: the level of the first factor, and the probability Q_k
// that exactly a certain set of k out of n members fails, from the factors of the
// levels up to n and the probability Q of a member.
var causeModels = map[string]struct {
	lowest   func(n int) int
	together func(factors []number, q number) []number
}{
	"beta-factor": {func(n int) int { return n }, func(beta []number, q number) []number {
		n := len(beta) - 1
		together := make([]number, n+1)
		together[1], together[n] = beta[n].not().times(q), beta[n].times(q)
		return together
	}},
	"MGL": {func(int) int { return 2 }, func(rho []number, q number) []number {
		n := len(rho) - 1
		together := make([]number, n+1)
		for k := 1; k <= n; k++ {
			exactly := q
			if k < n {
				exactly, q = q.times(rho[k+1].not()), q.times(rho[k+1])
			}
			together[k] = exactly.times(plain(1 / binomial(n-1, k-1)))
		}
		return together
	}},
	"alpha-factor": {func(int) int { return 1 }, func(alpha []number, q number) []number {
		n, total := len(alpha)-1, 0.0
		for k, a := range alpha {
			total += float64(k) * a.v
		}
		together := make([]number, n+1)
		for k := 1; k <= n; k++ {
			together[k] = q.times(plain(float64(k) * alpha[k].v / total / binomial(n-1, k-1)))
		}
		return together
	}},
	"phi-factor": {func(int) int { return 1 }, func(phi []number, q number) []number {
		for k := range phi {
			phi[k] = phi[k].times(q)
		}
		return phi
	}},
}

// members ties the members of a group to it. A basic event that is not defined
// elsewhere is defined by being a member.
func (r *decoder) members(g *definition) {
	known := []string{"members", "distribution", "factors", "factor"}
	for _, part := range g.body {
		if !slices.Contains(known, part.name) {
			r.strange(part, known)
		}
		if part.name != "members" {
			continue
		}
		for _, e := range part.children {
			if e.name != "basic-event" {
				r.strange(e, []string{"basic-event"})
				continue
			}
			name, ok := r.nameOf(e)
			if !ok {
				continue
			}
			d := r.find(g.in, key{events, name})
			if d == nil {
				d = &definition{kind: basicEvent, name: name, pos: e.pos, in: g.in, public: g.in.public}
				r.enter(d)
			}
			var summary string
			switch {
			case d.kind != basicEvent:
				summary = "is a " + d.String() + ", not a basic event"
			case d.group != nil:
				summary = "is already a member of common cause group " + quoted(d.group.name)
			case len(d.body) > 0:
				summary = "has its own probability, but a member must take its probability from the group"
			default:
				d.group, g.members = g, append(g.members, d)
				continue
			}
			r.conflict("E110", e.pos, d.pos, "defined here", "%s %s.", quoted(name), summary).
				Help = "Remove it from this group, or change its definition."
		}
	}
}

// commonCauses makes the basic events of a group: one for each set of members that
// may fail together.
func (r *decoder) commonCauses(g *definition) {
	n := len(g.members)
	if n < 2 || n > maxMembers {
		r.errorf("E110", g.pos, "Common cause group %s must have 2 to %d members, but it has %d.", quoted(g.name), maxMembers, n)
		return
	}
	body := element{children: g.body}
	distribution := body.child("distribution")
	if distribution == nil {
		r.errorf("E110", g.pos, "Common cause group %s has no distribution.", quoted(g.name)).
			Help = "Add a <distribution> with the failure probability of one member."
		return
	}
	x := r.arguments(distribution, 1, 1)
	if x == nil || !r.probability(distribution.pos, x[0], "distribution of common cause group "+quoted(g.name)) {
		return
	}
	factors := r.factors(g)
	if factors == nil {
		return
	}
	for k, q := range causeModels[g.model].together(factors, x[0]) {
		if k == 0 || q.v == 0 {
			continue
		}
		if r.combinations -= int(min(binomial(n, k), maxCombinations+1)); r.combinations < 0 {
			r.errorf("E110", g.pos, "The common cause groups expand to more than %d basic events.", maxCombinations).
				Help = "Use fewer factors or smaller groups."
			return
		}
		r.causes(g, make([]int, 0, k), q)
	}
}

// causes adds the events that exactly the members in a set and some after them
// fail together, as many as it has room for.
func (r *decoder) causes(g *definition, set []int, q number) {
	if missing := cap(set) - len(set); missing > 0 {
		next := 0
		if len(set) > 0 {
			next = set[len(set)-1] + 1
		}
		for i := next; i <= len(g.members)-missing; i++ {
			r.causes(g, append(set, i), q)
		}
		return
	}
	if !slices.ContainsFunc(set, func(i int) bool { return g.members[i].used }) {
		return
	}
	const long = 80 // names together, past which members are numbered
	named, numbered, length := []string{g.name}, []string{g.name}, 0
	for _, i := range set {
		named, numbered = append(named, g.members[i].name), append(numbered, strconv.Itoa(i+1))
		length += len(g.members[i].name)
	}
	switch {
	case len(set) == len(g.members):
		named = []string{g.name, "all"}
	case length > long:
		named = numbered
	}
	leaf := r.leaf(model.NewStaticPart(r.names.unique(strings.Join(named, "-")), model.Prob{P: q.c, Q: q.v}), "", g.pos)
	for _, i := range set {
		g.members[i].causes = append(g.members[i].causes, leaf)
	}
}

// factors gives the factor of each level from 0 to the number of members, 0
// where there is none; nil if they are wrong.
func (r *decoder) factors(g *definition) []number {
	n := len(g.members)
	kind, known := causeModels[g.model]
	if !known {
		r.errorf("E110", g.pos, "Common cause group %s has the unknown model %s.", quoted(g.name), quoted(g.model)).
			Help = "Set `model` to beta-factor, MGL, alpha-factor or phi-factor."
		return nil
	}
	lowest := kind.lowest(n)
	body := element{children: g.body}
	if l := body.child("factors"); l != nil {
		body = *l
	}
	factors, from := make([]number, n+1), make([]*element, n+1) // by level
	for k := range factors {
		factors[k] = plain(0)
	}
	next, highest := lowest, lowest-1
	for _, e := range body.children {
		if e.name != "factor" {
			continue
		}
		text, given := e.attr("level")
		if given {
			next, _ = strconv.Atoi(text)
		}
		if next < lowest || next > n {
			wanted := strconv.Itoa(lowest)
			if n > lowest {
				wanted += " to " + strconv.Itoa(n)
			}
			r.errorf("E110", e.pos, "The level of this factor must be %s, but it is %s.", wanted, quoted(cmp.Or(text, strconv.Itoa(next)))).
				Help = "Set `level` to the number of members that fail together."
			return nil
		}
		if from[next] != nil {
			r.conflict("E110", e.pos, from[next].pos, "first factor", "There are two factors for level %d.", next).
				Help = "Remove one of them, or change its `level`."
			return nil
		}
		x := r.arguments(e, 1, 1)
		if x == nil || !r.probability(e.pos, x[0], "factor") {
			return nil
		}
		factors[next], from[next] = x[0], e
		next, highest = next+1, max(highest, next)
	}
	gap := lowest + slices.Index(from[lowest:], nil)
	switch total := sum(factors); {
	case highest < lowest:
		r.errorf("E110", g.pos, "Common cause group %s has no factor.", quoted(g.name)).Help = "Add a <factor>."
		return nil
	case lowest <= gap && gap < highest:
		r.errorf("E110", g.pos, "Common cause group %s has no factor for level %d.", quoted(g.name), gap).
			Help = fmt.Sprintf(`Add <factor level="%d">.`, gap)
		return nil
	case total == 0 && g.model == "alpha-factor":
		r.errorf("E110", g.pos, "The factors of common cause group %s are all 0.", quoted(g.name)).
			Help = "Make at least one alpha factor larger than 0."
		return nil
	case g.model == "phi-factor" && math.Abs(total-1) > 1e-6: // they are parts of a whole
		r.warnf("W154", g.pos, "The phi factors of common cause group %s add up to %v instead of 1.", quoted(g.name), total).
			Help = "Scale the factors so that they add up to 1."
	}
	return factors
}

// binomial is the number of sets of k out of n things.
func binomial(n, k int) float64 {
	c := 1.0
	for i := range k {
		c *= float64(n-i) / float64(i+1)
	}
	return math.Round(c)
}
