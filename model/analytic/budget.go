package analytic

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/gonum/integrate/quad"

	"nines/model"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/renewal"
	"nines/model/bdd"
)

const (
	fewestPoints = 4
	mostPoints   = 64
)

// divide divides the unavailability of each target among the blocks by the
// Shapley value (Shapley, A value for n-person games, 1953) of the game in
// which a set of blocks is worth the unavailability if only they ever leave
// their first value. By Owen's multilinear extension (Management Science 18,
// 1972) the share of block i is
//
//	∫ q_i * dU/dq_i dt, t from 0 to 1, all q scaled by t
//
// where q_i is the probability that i is not in its first value. U is a
// polynomial in t: Gauss-Legendre quadrature of n points is exact up to degree
// 2n-1, and good long before where the q are small. A point costs two passes
// over the diagram, however many blocks there are. Where members of a population
// are counted the range is divided where enough of them fail.
//
// It takes probabilities of the values of the blocks with which the reports are down as
// they say in a scenario, and gives the reports that it cannot divide.
func (e *evaluation) divide(reports []*report, s *scenario, pi func(*block) []float64) []*report {
	var open []*report
	for _, r := range reports {
		if r.down > 0 {
			open = append(open, r)
		}
	}
	operational := e.weighCoins(e.losing(0), (*block).perfect)
	// What is refused though nothing is wrong has too much to carry.
	refused := func(r *report) float64 {
		if !slices.ContainsFunc(e.shedding, func(f bdd.Ref) bool { return f != bdd.False }) {
			return 0
		}
		return operational.Prob(r.right).Q
	}
	for points := fewestPoints; points <= mostPoints && len(open) > 0; points *= 2 {
		shares := e.shapley(open, pi, points)
		var rest []*report
		for i, r := range open {
			total := refused(r)
			for _, p := range shares[i] {
				total += p.share
			}
			if isWhole(total, r.down, points) {
				r.Budget = e.costs(r, s, shares[i], refused(r))
			} else {
				rest = append(rest, r)
			}
		}
		open = rest
	}
	return open
}

// retryMore gives the calls that lose tries by an event one more, and says where they stand.
func retryMore(sys *model.System, loss model.Event) (at []model.Pos) {
	for i := range sys.Nodes {
		if n := &sys.Nodes[i]; n.Kind == model.Called && slices.ContainsFunc(sys.TryLosses(i), func(l model.TryLoss) bool { return l.Event == loss }) {
			more := *n.Call
			more.Retry++
			n.Call, at = &more, append(at, n.Pos)
		}
	}
	return at
}

// A portion is the share of a block in the unavailability, and of a dependence group that
// of each of its values, of a population that of each of its sections.
type portion struct {
	share  float64
	values []float64
}

// shapley gives the share of each block of each report by that many points.
func (e *evaluation) shapley(reports []*report, pi func(*block) []float64, points int) [][]portion {
	times, weights := e.quadrature(reports, pi, points)
	shares := make([][]portion, len(reports))
	for i, r := range reports {
		shares[i] = make([]portion, len(r.affecting)+len(e.losses))
		for j, b := range r.affecting {
			if shares[i][j].values = make([]float64, len(b.Pi)); b.population != nil {
				shares[i][j].values = make([]float64, len(b.population.sections))
			}
		}
	}
	at, under := make([]*bdd.Weights, len(times)), make([][]bdd.Prob, len(times))
	for k, t := range times {
		under[k] = e.vars(e.losing(t), func(b *block) []float64 { return b.fromMember(scaledFailures(pi(b.member()), t)) })
		at[k] = e.m.Weigh(under[k])
	}
	birnbaum := e.birnbaum(reports, under, at)
	for i, r := range reports {
		if e.ctx.Err() != nil {
			return shares
		}
		slopes, drops := birnbaum(i)
		for k, slopes := range slopes {
			for j, b := range r.affecting {
				s := &shares[i][j]
				if b.dependence != nil { // each value by itself
					for v, p := range pi(b)[1:] {
						s.values[v+1] += weights[k] * p * drops[k][b.first+v]
					}
				}
				if b.population == nil {
					s.share += weights[k] * slopes[b.first] * process.Sum(pi(b)[1:])
					continue
				}
				one := pi(b.population.one)
				for l, section := range b.population.sections {
					takes, brings := e.swings(at[k], e.m.And(r.right, section.here), b, scaledFailures(one, times[k]))
					share := weights[k] * process.Sum(one[1:]) * (takes - brings) * float64(len(section.parts))
					s.values[l] += share
					s.share += share
				}
			}
			for _, c := range e.lossy {
				for _, loss := range c.losses {
					shares[i][len(r.affecting)+loss.event].share += loss.share * weights[k] * slopes[c.coin] * e.coins[c.coin].Q
				}
			}
		}
	}
	return shares
}

// scaledFailures scales the probabilities of all values but the first by t.
func scaledFailures(pi []float64, t float64) []float64 {
	p := process.Scaled(pi, t)
	p[0] += 1 - t
	return p
}

// costs lists the shares of the unavailability. What a section of
// a population costs is divided equally among its members.
func (e *evaluation) costs(r *report, s *scenario, portions []portion, refused float64) []model.Cost {
	own := model.None // what owns the parts that are the target's own: a service, or for a system no service
	if e.sys.Nodes[r.Target.Node].Kind == model.Service && r.Target.Kind == "service" {
		own = r.Target.Node
	}
	var costs []model.Cost
	add := func(event model.Event, owner int, share float64) {
		costs = append(costs, model.Cost{Name: event.Name, Cause: event.Cause, Own: owner == own, Share: share / r.down, Down: share * model.Year, Pos: event.Pos})
	}
	needed, parts := map[int]bool{}, map[int]bool{} // nodes, and what they stand for with the domains around it
	for open := []int{r.Target.Node}; len(open) > 0 && len(e.blocks) > 0; {
		node := open[0]
		if open = open[1:]; !needed[node] {
			needed[node] = true
			open = append(open, e.sys.Dependencies(node)...)
			if n := &e.sys.Nodes[node]; n.Kind == model.Leaf {
				e.markAround(n.Part, parts)
			}
		}
	}
	addPart := func(part int, share float64) { add(e.partEvent(part), e.sys.Parts[part].Owner, share) }
	for i, b := range r.affecting {
		switch {
		case b.dependence != nil:
			c := b.dependence.coupled
			for k, share := range b.dependence.shares(portions[i].values, s.states(b.dependence), needed, parts) {
				switch group := k - len(c.Parts); {
				case share == 0:
				case group < 0:
					addPart(c.Parts[k], share)
				case group < len(c.Groups):
					add(e.takeover(c.Groups[group]), model.None, share)
				case group < len(c.Groups)+len(c.Shocks):
					add(e.shockEvent(c.Shocks[group-len(c.Groups)]), model.None, share)
				default:
					add(b.dependence.planned()[group-len(c.Groups)-len(c.Shocks)], model.None, share)
				}
			}
		case b.population != nil:
			for k, s := range b.population.sections {
				for _, part := range s.parts {
					addPart(part, portions[i].values[k]/float64(len(s.parts)))
				}
			}
		case b.part != model.None:
			p, own := &e.sys.Parts[b.part], 1.0
			for k := range p.Modes {
				if work := plannedMode(&p.Modes[k]); work != nil {
					share := shareOfMode(p, k)
					add(*work, model.None, share*portions[i].share)
					own -= share
				}
			}
			addPart(b.part, max(0, own)*portions[i].share)
		default:
			add(e.subject(b), e.sys.Deploys[b.deploys].Service, portions[i].share)
		}
	}
	for i, loss := range e.losses {
		if lost := portions[len(r.affecting)+i].share; lost != 0 {
			owner := model.None
			if loss.Cause == "errors" && loss.Name == r.Target.Name {
				owner = own
			}
			add(loss, owner, lost)
		}
	}
	if refused > 0 { // by what has too much to carry though nothing is wrong, each by the share that it turns away
		operational, needed := e.weighCoins(e.losing(0), (*block).perfect), e.needed(r.Target)
		var total float64
		turned := make([]float64, len(needed))
		for node, short := range e.shedding {
			if needed[node] && operational.Prob(short).P > 0.5 {
				turned[node] = operational.Prob(e.m.And(e.gates[node], e.m.Or(e.ok(node), constant(e.sys.Nodes[node].Kind == model.Service)))).Q
				total += turned[node]
			}
		}
		for node, share := range turned {
			if share > 0 {
				add(model.Event{Name: e.overloaded(node), Cause: "demand", Pos: e.sys.Nodes[node].Pos}, model.None, refused*share/total)
			}
		}
	}
	return costs
}

// shareOfMode is that of one mode in the time for which a part is not fully operational.
func shareOfMode(p *model.Part, mode int) float64 {
	pi, in := renewal.LongRun(&p.Automaton).Pi, 0.0
	for i, s := range p.Automaton.States {
		if i > 0 && s.Mode == mode {
			in += pi[i]
		}
	}
	return in / process.Sum(pi[1:])
}

// sortCosts puts the largest first.
func sortCosts(costs []model.Cost) {
	slices.SortStableFunc(costs, func(a, b model.Cost) int {
		return cmp.Or(cmp.Compare(rounded(b.Share), rounded(a.Share)), comparePositions(a.Pos, b.Pos), compareNames(a.Name, b.Name))
	})
}

// rounded takes away the last digits, by which equal figures may differ that
// were calculated in different ways.
func rounded(x float64) float64 {
	fraction, exponent := math.Frexp(x)
	return math.Ldexp(math.Round(fraction*(1<<30))/(1<<30), exponent)
}

// comparePositions compares where things stand in the file.
func comparePositions(a, b model.Pos) int { return cmp.Or(a.Line-b.Line, a.Column-b.Column) }

// compareNames puts the second member of an array before the tenth.
func compareNames(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) }

// shares divides what each value of a dependence group costs among its parts, its groups
// and the shocks that strike it. Each state with that value bears its
// share of the probability, divided equally among its causes. Groups and parts that the target does not need
// have no part in it.
func (m *dependenceGroup) shares(values, steady []float64, needed, parts map[int]bool) []float64 {
	c := m.coupled
	shares := make([]float64, len(c.Parts)+len(c.Groups)+len(c.Shocks)+len(m.planned()))
	byValue := make([][]float64, len(m.visible))
	total := make([]float64, len(m.visible))
	for v := range byValue {
		byValue[v] = make([]float64, len(shares))
	}
	var groups []int // those that the target needs
	for g, node := range c.Groups {
		if needed[node] {
			groups = append(groups, g)
		}
	}
	which := append(slices.Clone(groups), model.None)
	for i, part := range c.Parts {
		if parts[part] {
			which = append(which, i)
		}
	}
	if m.causes == nil || !slices.Equal(m.causesFor, which) {
		m.causes, m.causesFor = nil, which
		for i := range m.values {
			m.causes = append(m.causes, m.causesOf(m.chain.State(i), groups, which[len(groups)+1:]))
		}
	}
	for i, v := range m.values {
		total[v] += steady[i]
		for _, k := range m.causes[i] {
			byValue[v][k] += steady[i] / float64(len(m.causes[i]))
		}
	}
	for v, of := range byValue {
		by := 1 / total[v]
		if math.IsInf(by, 1) { // it hardly ever is
			by = 1
		} else {
			m.averageLumped(func(part int) *float64 { return &of[part] })
		}
		for i, share := range of {
			shares[i] += share * by * values[v]
		}
	}
	return shares
}

// causesOf lists what is to blame for a state, parts before groups before shocks: the parts that
// are not fully operational, and groups that take over. What nobody sees but such a group
// is not, since the group could do without. The parts that a shock has struck count as one,
// the shock.
func (m *dependenceGroup) causesOf(s model.Joint, groups, parts []int) []int {
	c := m.coupled
	work := m.planned()
	blamed := make([]bool, len(c.Parts)+len(c.Groups)+len(c.Shocks)+len(work))
	for _, part := range parts {
		blamed[part] = s[part] != 0
	}
	for _, g := range groups {
		if !takesOver(c, s, g) {
			continue
		}
		for _, p := range c.System.Inside(c.Groups[g]) {
			for ; p != model.None; p = c.System.Parts[p].Place {
				if part := c.Local(p); !slices.Contains(m.parts, part) && !slices.Contains(m.seen, part) {
					blamed[part] = false
				}
			}
		}
		blamed[len(c.Parts)+g] = true
	}
	for part := range c.Parts {
		if k := c.ShockOf(s, part); blamed[part] && k != model.None {
			blamed[part], blamed[len(c.Parts)+len(c.Groups)+k] = false, true
		}
		if p := &c.System.Parts[c.Parts[part]]; blamed[part] && p.Modes != nil {
			if mode := p.Automaton.States[s[part]].Mode; mode != model.None {
				if by := plannedMode(&p.Modes[mode]); by != nil {
					blamed[part], blamed[len(blamed)-len(work)+slices.Index(work, *by)] = false, true
				}
			}
		}
	}
	causes := []int{}
	for k, is := range blamed {
		if is {
			causes = append(causes, k)
		}
	}
	return causes
}

// averageLumped gives parts that were lumped the mean of their figures.
func (m *dependenceGroup) averageLumped(of func(part int) *float64) {
	for _, units := range m.chain.Symmetry {
		for k := range units[0] {
			mean := 0.0
			for _, u := range units {
				mean += *of(u[k]) / float64(len(units))
			}
			for _, u := range units {
				*of(u[k]) = mean
			}
		}
	}
}

// swings is what the failure of one member of a section, which works, does to a
// function: the probabilities that it takes it away and that it brings it about,
// where one member has the values with the given probabilities.
func (e *evaluation) swings(w *bdd.Weights, f bdd.Ref, b *block, one []float64) (takes, brings float64) {
	decided := make([]float64, len(b.population.thresholds))
	for v := range decided {
		decided[v] = b.population.pivotal(v, one)
	}
	var left []bdd.Ref
	w.Entries(f, func(x bdd.Entry) {
		if e.blockOf[x.Group] != b {
			return
		}
		left = e.cases(x.Func, b, left)
		for v, p := range decided {
			takes += x.Reach * p * w.Diff(left[v], left[v+1])
			brings += x.Reach * p * w.Diff(left[v+1], left[v])
		}
	})
	return takes, brings
}

// quadrature gives the points of the integral of shapley and their weights: so
// many for each panel. Panels end where thresholds are no longer met as the
// probability that a member does not work grows to that of pi, and ten standard
// deviations before and after.
func (e *evaluation) quadrature(reports []*report, pi func(*block) []float64, points int) (times, weights []float64) {
	ends := []float64{0, 1}
	for _, r := range reports {
		for _, b := range r.affecting {
			if b.population == nil {
				continue
			}
			q := process.Sum(pi(b.population.one)[1:])
			last := 0.0
			for _, n := range b.population.thresholds {
				share := float64(n.of-n.least+1) / float64(n.of) // of the members that may not fail
				middle := share / q
				width := math.Sqrt(share*(1-share)/float64(n.of)) / q
				if middle-last < width {
					continue
				}
				last = middle
				for _, x := range [...]float64{middle - 10*width, middle, middle + 10*width} {
					if x > 0 && x < 1 {
						ends = append(ends, x)
					}
				}
			}
		}
	}
	slices.Sort(ends)
	ends = slices.Compact(ends)
	x, w := make([]float64, points), make([]float64, points)
	for i, to := range ends[1:] {
		quad.Legendre{}.FixedLocations(x, w, ends[i], to)
		times, weights = append(times, x...), append(weights, w...)
	}
	return times, weights
}

// budgets divides the unavailability of each target among its causes, in each scenario by
// itself, and gives the reports that it cannot divide.
func (e *evaluation) budgets(reports []*report) []*report {
	var open []*report
	if e.environment != nil {
		of, most := situation{last: e.environment.last}, leastMerged
		for k, r := range reports {
			of.reports, most = append(of.reports, k), max(most, r.down)
		}
		of.scenarios, _ = e.byEvents(toldApart-1, budgetError*most)
		return e.budgetsIn(&of, reports)
	}
	for _, of := range e.dated {
		if of.blocks != nil {
			open = append(open, e.budgetsIn(of, reports)...)
			continue
		}
		var some []*report
		for _, k := range of.reports {
			some = append(some, reports[k])
		}
		open = append(open, e.divide(some, &always, always.pi)...)
		for _, r := range some {
			sortCosts(r.Budget)
		}
	}
	return open
}

// budgetsIn adds up what the causes take in each scenario of a situation.
func (e *evaluation) budgetsIn(of *situation, reports []*report) []*report {
	var open []*report
	costs := make([]tally, len(of.reports))
	w := e.m.Weigh(e.average)
	for _, s := range of.scenarios {
		if e.ctx.Err() != nil {
			return open
		}
		w.Change(e.varsIn(&s), of.last)
		parts := make([]*report, len(of.reports))
		for i, k := range of.reports {
			part := *reports[k]
			if part.Budget = nil; part.down > 0 { // else it is not known
				part.down = w.Prob(part.right).Q
			}
			parts[i] = &part
		}
		for _, part := range e.divide(parts, &s, s.pi) {
			if r := reports[of.reports[slices.Index(parts, part)]]; !slices.Contains(open, r) {
				open = append(open, r)
			}
		}
		for i, part := range parts {
			costs[i].add(part.Budget, s.weight)
		}
	}
	for i, k := range of.reports {
		if r := reports[k]; !slices.Contains(open, r) && r.down > 0 {
			r.Budget = costs[i].budget(r.down * model.Year)
		}
	}
	return open
}
