package analytic

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/model"
	"nines/model/analytic/coupled"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/renewal"
	"nines/model/bdd"
	"nines/model/internal/effort"
	"nines/model/markov"
)

// A dependenceGroup is a set of parts that interact in time: one block of the diagram.
// Its values are the different things that the nodes above it can see.
//
// Of states that are lumped one stands for all: its parts are seen as they are
// there, although others may be in their place. Nobody above tells the
// difference, since what was lumped is alike to all.
type dependenceGroup struct {
	coupled    *model.Coupled
	groups     []int // of coupled.Groups, whose outcome is seen
	parts      []int // local indexes of those that are seen by themselves
	observable []conditionSet

	chain      *coupled.Chain
	valueOf    map[string]int     // value of what is seen
	values     []int              // by state of the chain
	start      []float64          // by state, at the start of a period of the calendar
	steady     []float64          // by state of the chain
	shifted    []markov.Passed    // what planned work does at fixed times
	inspected  *renewal.Inspected // a part by itself, whose chain has exponential times of the same means; nil: the chain says all
	phased     *coupled.Chain     // of that part, with phases for its laws
	unfollowed int                // the value of more failures at once than are followed, which looks like the start; None: all are
	block      *block
	causes     [][]int       // by state: what is to blame for it, see causesOf; nil: not known yet
	causesFor  []int         // the groups and the parts that are among them
	visible    []model.Joint // a state of each value

	around       []int   // indexes of diagram.domains: those that the group shares with others
	seen         []int   // local indexes of those that something else stands in too
	domainStates [][]int // by state of the chain: of these
	kind         int     // of environment.Cell
}

// markVisible notes that the condition of a part is seen from outside of its dependence group,
// and so is that of the domain around it where that is outside.
func (d *diagram) markVisible(part int) {
	for _, cause := range d.sys.Parts[part].Causes { // what is inside of the same group has its say there
		if m := d.dependenceOf[cause]; m != nil && m != d.dependenceOf[part] {
			d.markVisible(cause)
		}
	}
	if m := d.dependenceOf[part]; m != nil {
		i := m.coupled.Local(part)
		if slices.Contains(m.parts, i) {
			return
		}
		m.parts = append(m.parts, i)
	} else if slices.Contains(d.domains, part) {
		d.seenDomains[part] = true
	}
	if place := d.outerDomain(part); place != model.None {
		d.markVisible(place)
	}
}

// outerDomain is the innermost domain around a part that is not of its dependence group,
// which has its own say on those that are.
func (d *diagram) outerDomain(part int) int {
	m, place := d.dependenceOf[part], d.sys.Parts[part].Place
	for m != nil && place != model.None && d.dependenceOf[place] == m {
		place = d.sys.Parts[place].Place
	}
	return place
}

// placeShared puts what the history of shared domains makes a difference to on top, so that what lies below is worked
// out once for all scenarios. Conjunctions can be taken in any order; where something else depends on it, it stays
// with what it is combined with.
func (d *diagram) placeShared() error {
	if d.domains == nil {
		return nil
	}
	shares := func(part int) bool { return d.dependenceOf[part] != nil && d.dependenceOf[part].around != nil }
	above := make([]bool, len(d.sys.Nodes)) // by node: depends on it
	for _, nodes := range d.st.Components {
		some := slices.ContainsFunc(nodes, func(node int) bool {
			switch n := &d.sys.Nodes[node]; {
			case !d.reached[node]:
				return false
			case n.Kind == model.Leaf:
				return shares(n.Part)
			case d.sys.Timed(node):
				return shares(d.sys.Inside(node)[0])
			}
			return slices.ContainsFunc(d.sys.Dependencies(node), func(child int) bool { return above[child] })
		})
		for _, node := range nodes {
			above[node] = some
			n := &d.sys.Nodes[node]
			itself := n.Kind == model.Leaf || d.sys.Timed(node) && !d.sys.Selects(node)
			conjunction := n.Loads == nil && (n.Kind == model.Series || n.Kind == model.Service || n.Kind == model.Called)
			if some && !itself && !conjunction {
				return nil
			}
		}
	}
	for _, part := range d.domains {
		if err := d.placePart(part); err != nil {
			return err
		}
	}
	for _, m := range d.dependenceOf {
		if m != nil && m.around != nil {
			if err := d.placeDependence(m); err != nil {
				return err
			}
		}
	}
	return nil
}

// mostForGroup is the share of the work that is left which one group may take: a hard one leaves enough for the easy ones.
const mostForGroup = 1. / 3

// solveDependence finds the chain of a dependence group and its long run. A group that has been refused is not tried again.
func (d *diagram) solveDependence(m *dependenceGroup) error {
	opts := markov.Options{MaxStates: d.mostStates(m), Context: effort.Part(d.ctx, mostForGroup)}
	var key strings.Builder // the parts, and who looks at them
	fmt.Fprintf(&key, "%d %t %p", opts.MaxStates, d.smallChains, d.division)
	for _, p := range m.coupled.Parts {
		fmt.Fprint(&key, d.sys.Parts[p].Name, d.references[p])
	}
	if err := d.refused[key.String()]; err != nil {
		return err
	}
	var err error
	solve := func(c *coupled.Chain) ([]float64, error) { return d.cache.steadyState(c.Chain, opts) }
	switch {
	case m.maintained():
		err = d.solveMaintained(m, opts)
	case m.around != nil:
		m.chain, m.steady, err = coupled.Cell(m.coupled, d.references, opts, solve)
	default: // stacks are never truncated: it would not be known which one is active afterwards
		if m.chain, err = coupled.Lump(m.coupled, d.references, opts, !d.smallChains && !m.coupled.HasStacks()); err == nil {
			m.steady, err = solve(m.chain)
		}
	}
	if opts.Context.Err() != nil && d.ctx.Err() == nil {
		err = markov.ErrWork
	}
	if err != nil {
		if err = fmt.Errorf("%s: %w", m.name(), err); d.refused != nil && isLargeChain(err) {
			d.refused[key.String()] = err
		}
	}
	return err
}

// mostStates is the limit for the chain of a group.
func (d *diagram) mostStates(m *dependenceGroup) int {
	switch {
	case !d.smallChains && m.coupled.HasStacks() && d.maxCoupled == defaultMaxCoupled: // hardly ever between the two
		return fewJoint
	case !d.smallChains:
		return d.maxCoupled
	case hasPlannedWork(m.coupled):
		return min(d.maxCoupled, fewMaintained)
	case m.coupled.HasStacks():
		return min(d.maxCoupled, fewStacked)
	}
	return d.maxCoupled / (defaultMaxCoupled / fewJoint)
}

// solveMaintained follows a group with dates through its calendar.
func (d *diagram) solveMaintained(m *dependenceGroup, opts markov.Options) (err error) {
	if err = d.inspect(m, opts); err != nil || m.inspected != nil {
		return err
	}
	if m.chain, err = coupled.Maintain(m.coupled, opts); err != nil {
		return err
	}
	if d.smallChains && m.chain.OnlyBegins() && process.TooStiff(m.chain.Chain, 3*m.chain.Period) {
		return markov.ErrWork
	}
	found, err := d.cache.maintained(m.chain, opts)
	if err == nil {
		m.start, m.steady, m.shifted = found.Start, found.Prob, found.Shifts
	}
	return err
}

// placeDependence makes the block of a dependence group, from the long-run probabilities
// of the states of its chain. Those that look alike are one value, that of the start is 0.
func (d *diagram) placeDependence(m *dependenceGroup) error {
	if m.block != nil {
		return nil
	}
	m.observable = nil
	for _, i := range m.parts {
		m.observable = append(m.observable, d.observable[m.coupled.Parts[i]])
	}
	if err := d.solveDependence(m); err != nil {
		return err
	}
	for _, c := range []*coupled.Chain{m.chain, m.phased} {
		if c != nil {
			c.Within(d.ctx)
		}
	}
	if m.around != nil {
		m.domainStates = make([][]int, m.chain.Len())
	}
	for _, k := range m.around {
		local := m.coupled.Local(d.domains[k])
		if d.seenDomains[d.domains[k]] {
			m.seen = append(m.seen, local)
		}
		for i := range m.domainStates {
			m.domainStates[i] = append(m.domainStates[i], int(m.chain.State(i)[local]))
		}
	}
	m.valueOf = map[string]int{}
	m.values, m.unfollowed = make([]int, m.chain.Len()), model.None
	truncated := m.chain.Truncated()
	for i := range m.values {
		s := m.chain.State(i)
		seen := m.visibleState(s)
		if i == truncated {
			seen, m.unfollowed = "truncated", len(m.visible)
		}
		v, old := m.valueOf[seen]
		if !old {
			v = len(m.visible)
			m.valueOf[seen], m.visible = v, append(m.visible, s)
		}
		m.values[i] = v
	}
	m.block = &block{part: model.None, deploys: model.None, dependence: m, Process: m.process(m.steady, m.shifted, func(int, int) bool { return true })}
	d.add(m.block)
	return nil
}

// maintained says whether planned work takes out some of the parts.
func (m *dependenceGroup) maintained() bool { return len(m.coupled.Maintenances) > 0 }

// alone is the part that the group is about where it interacts with nothing but the dates of its inspections, or None.
func (m *dependenceGroup) alone() int {
	c := m.coupled
	failing := slices.DeleteFunc(slices.Clone(c.Parts), func(part int) bool { return c.System.Parts[part].Modes == nil })
	if len(failing) != 1 || len(c.Groups)+len(c.Crews)+len(c.Shocks) > 0 {
		return model.None
	}
	return failing[0]
}

// only is the part that a block is about, where it is one by itself, or None.
func (b *block) only() int {
	if b.isDated() && b.dependence.startsStill() {
		return b.dependence.alone()
	}
	return b.part
}

// startsStill says whether dates change nothing as long as nothing has failed: they are inspections alone.
func (m *dependenceGroup) startsStill() bool {
	return !slices.ContainsFunc(m.chain.Shifts, func(s markov.Shift) bool { return !slices.Equal(s.Rows[0].To, []int32{0}) })
}

// process gives the behaviour of the block where the states of the chain have the given
// probabilities, with the moves between states that count and those at dates.
func (m *dependenceGroup) process(steady []float64, shifted []markov.Passed, counts func(from, to int) bool) renewal.Process {
	p := m.processes(counts)(steady)
	if len(shifted) == 0 {
		return p
	}
	flows := map[renewal.Move]float64{}
	for _, move := range p.Moves {
		flows[renewal.Move{From: move.From, To: move.To}] = move.Rate
	}
	for _, s := range shifted {
		if v, w := m.values[s.From], m.values[s.To]; v != w {
			flows[renewal.Move{From: v, To: w}] += s.Rate
		}
	}
	p.Moves = rated(flows)
	return p
}

// processes gives the behaviour for one distribution over the states after the other. Of moves to
// and from what is not followed nobody knows what they do.
func (m *dependenceGroup) processes(counts func(from, to int) bool) func(steady []float64) renewal.Process {
	type transition struct {
		from int
		rate float64
		move renewal.Move
		of   int // index of the move
	}
	var seen []transition
	rates := map[renewal.Move]float64{}
	for i, v := range m.values {
		to, rate := m.chain.Row(i)
		for k, j := range to {
			if w := m.values[j]; w != v && v != m.unfollowed && w != m.unfollowed && counts(i, int(j)) {
				move := renewal.Move{From: v, To: w}
				seen, rates[move] = append(seen, transition{from: i, rate: rate[k], move: move}), 0
			}
		}
	}
	moves, index := rated(rates), map[renewal.Move]int{}
	for k, move := range moves {
		index[move] = k
	}
	for k := range seen {
		seen[k].of = index[seen[k].move]
	}
	return func(steady []float64) renewal.Process {
		p := renewal.Process{Pi: make([]float64, len(m.visible)), Moves: slices.Clone(moves)}
		for i, v := range m.values {
			p.Pi[v] += steady[i]
		}
		for _, t := range seen {
			p.Moves[t.of].Rate += steady[t.from] * t.rate
		}
		return p
	}
}

// rated gives moves their rates, in the order of the values.
func rated(rates map[renewal.Move]float64) []renewal.Move {
	var moves []renewal.Move
	for m, rate := range rates {
		moves = append(moves, renewal.Move{From: m.From, To: m.To, Rate: rate})
	}
	slices.SortFunc(moves, func(a, b renewal.Move) int { return cmp.Or(a.From-b.From, a.To-b.To) })
	return moves
}

// planned lists the planned work and inspections of the group.
func (m *dependenceGroup) planned() (all []model.Event) {
	sys := m.coupled.System
	for _, k := range m.coupled.Maintenances {
		all = append(all, model.Event{Name: sys.Maintenances[k].Name, Cause: model.PlannedWork.Cause(), Pos: sys.Maintenances[k].Pos})
	}
	for _, part := range m.coupled.Parts {
		for i := range sys.Parts[part].Modes {
			if work := plannedMode(&sys.Parts[part].Modes[i]); work != nil && !slices.Contains(all, *work) {
				all = append(all, *work)
			}
		}
	}
	return all
}

// plannedMode is the planned work that a failure mode stands for, nil if it is none.
func plannedMode(m *model.Mode) *model.Event {
	if m.Round == nil {
		return nil
	}
	return &model.Event{Name: m.Name, Cause: model.PlannedWork.Cause(), Pos: m.Pos}
}

// name lists what makes the parts interact.
func (m *dependenceGroup) name() string {
	var names []string
	sys := m.coupled.System
	for _, node := range m.coupled.Groups {
		names = append(names, sys.Nodes[node].Name)
	}
	for _, c := range m.coupled.Crews {
		names = append(names, sys.Crews[c].Name)
	}
	for _, k := range m.coupled.Shocks {
		names = append(names, model.Event{Name: sys.Shocks[k].Name, Cause: sys.Shocks[k].Kind()}.String())
	}
	for _, work := range m.planned() {
		names = append(names, work.Name)
	}
	return list(shortened(names), "and")
}

// visibleState is what is seen in a state.
func (m *dependenceGroup) visibleState(s model.Joint) string {
	var b strings.Builder
	for _, g := range m.groups {
		if m.coupled.System.Selects(m.coupled.Groups[g]) {
			fmt.Fprint(&b, m.coupled.Active(s, g), m.coupled.Agreement(s, g))
		} else {
			b.WriteByte(byte(m.coupled.Outcome(s, g)))
		}
	}
	for k, i := range m.parts {
		b.WriteByte(byte(m.observable[k].observe(m.coupled.Seen(s, i))))
	}
	return b.String()
}

// A weighed scenario has the probabilities of all functions in it.
type weighed struct {
	scenario
	*bdd.Weights
	given [][]float64 // see failure
}

// findScenarios finds those of the target of a failure. The domains count among its blocks.
func (f *failure) findScenarios() error {
	only := []*report{f.report}
	if f.environment == nil {
		all, err := f.datedSituations(only)
		if err != nil || all[0].blocks == nil {
			return err
		}
		f.dates = all[0].dates
		for _, s := range all[0].scenarios {
			f.scenarios = append(f.scenarios, weighed{scenario: s, Weights: f.m.Weigh(f.varsIn(&s))})
		}
		return nil
	}
	for _, b := range f.environment.blocks {
		around := func(other *block) bool { // a group that the target depends on
			return other.dependence != nil && slices.Contains(other.dependence.around, slices.Index(f.domains, b.part))
		}
		if b.dependence == nil && !slices.Contains(f.report.blocks, b) && slices.ContainsFunc(f.report.blocks, around) {
			f.report.blocks = append(slices.Clip(f.report.blocks), b)
		}
	}
	for _, s := range f.environment.scenarios {
		f.scenarios = append(f.scenarios, weighed{scenario: s, Weights: f.m.Weigh(f.varsIn(&s))})
	}
	return nil
}

// mean is that over all scenarios.
func (f *failure) mean(of func(w *bdd.Weights) float64) float64 {
	if f.scenarios == nil {
		return of(f.weights)
	}
	total := 0.0
	for _, s := range f.scenarios {
		total += s.weight * of(s.Weights)
	}
	return total
}

// condition works out how likely the target is down under each value of each block, and by
// how much that rises over the first value.
func (f *failure) condition() {
	f.given, f.slopes = f.weights.Given(f.down)
	if f.scenarios == nil {
		return
	}
	held := map[*block][]float64{} // probabilities of the values
	for _, b := range f.report.blocks {
		f.given[b.first], f.slopes[b.first], held[b] = make([]float64, len(b.Pi)), make([]float64, len(b.Pi)), make([]float64, len(b.Pi))
	}
	for i := range f.scenarios {
		s := &f.scenarios[i]
		given, slopes := s.Given(f.down)
		s.given = given
		whole := s.Prob(f.down).P
		for _, b := range f.report.blocks {
			_, depends := s.processes[b]
			for v := range b.Pi {
				p := whole
				if given[b.first] != nil {
					p = given[b.first][v]
				}
				if depends { // the value tells of the history
					held[b][v] += s.weight * s.pi(b)[v]
					f.given[b.first][v] += s.weight * s.pi(b)[v] * p
				} else {
					f.given[b.first][v] += s.weight * p
					f.slopes[b.first][v] += s.weight * slopes[b.first][v]
				}
			}
		}
	}
	for _, b := range f.report.blocks {
		if _, depends := f.scenarios[0].processes[b]; depends {
			given := f.given[b.first]
			for v, p := range held[b] {
				if p > 0 {
					given[v] /= p
				}
				f.slopes[b.first][v] = given[v] - given[0]
			}
		}
	}
}

// givenEvents gives P(down | event) and P(down | no event) for each basic event of a dependence group, over all
// scenarios; nil where there are none. Such an event tells of the history.
func (f *failure) givenEvents(b *block, events int) (with, without []float64) {
	if f.scenarios == nil {
		return nil, nil
	}
	with, without = make([]float64, events), make([]float64, events)
	in, out := make([]float64, events), make([]float64, events)
	for _, s := range f.scenarios {
		for k, event := range b.dependence.basicEvents(f, s.states(b.dependence)) {
			for v, p := range event.in {
				rest := max(0, s.pi(b)[v]-p)
				in[k], out[k] = in[k]+s.weight*p, out[k]+s.weight*rest
				with[k] += s.weight * p * s.given[b.first][v]
				without[k] += s.weight * rest * s.given[b.first][v]
			}
		}
	}
	for k := range with {
		if in[k] > 0 {
			with[k] /= in[k]
		}
		if out[k] > 0 {
			without[k] /= out[k]
		}
	}
	return with, without
}
