package analytic

import (
	"cmp"
	"context"
	"math"
	"slices"

	"gonum.org/v1/gonum/mat"

	"nines/model"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/value"
	"nines/model/analytic/renewal"
	"nines/model/bdd"
	"nines/model/dist"
	"nines/model/markov"
)

// Parts that wait for the same morning are independent of each other at a given time of the week. With exponential times each is
// a Markov chain whose rates change with the hours, and is the same in each week; the diagram tells what that comes to at each
// time, and the figures are integrals over the week. To the outages that begin within the hours of a target come those that are
// there at an opening and were not at the closing before it, see lasting.go.

// A shifted part is repaired in some hours. Behind the states of its automaton come the same again, in which it waits for
// somebody on call.
type shifted struct {
	*model.Automaton
	now []float64 // the probabilities of the states at the begin of the time at hand
}

// rates are those between the states at a time; without failures if it only recovers.
func (p *shifted) rates(t float64, recovers bool) *mat.Dense {
	n := len(p.States)
	q := mat.NewDense(2*n, 2*n, nil)
	for i, s := range p.States {
		for _, c := range s.Clocks {
			to, rate := c.To, 1/c.Law.Mean()
			if i == 0 && recovers || c.Shift != nil && !c.Shift.OnCall && !c.Shift.Hours.Open(t) {
				continue
			}
			if shift := p.States[to].Clocks[0].Shift; shift != nil && shift.OnCall && !shift.Hours.Open(t) {
				to += n
			}
			q.Set(i, to, q.At(i, to)+rate)
			q.Set(i, i, q.At(i, i)-rate)
		}
	}
	return q
}

// step gives the probabilities to be in each state after some time from t on, in which no hours begin or end, by the state before t.
func (p *shifted) step(t, length float64, recovers bool) *mat.Dense {
	var q, after mat.Dense
	q.Scale(length, p.rates(t, recovers))
	after.Exp(&q)
	after.Apply(func(_, _ int, x float64) float64 { return max(0, x) }, &after)
	for i, s := range p.States {
		if shift := s.Clocks[0].Shift; shift == nil || shift.Hours.Open(t) {
			after.SetRow(len(p.States)+i, after.RawRowView(i))
		}
	}
	return &after
}

func times(p []float64, m *mat.Dense) []float64 {
	var v mat.VecDense
	v.MulVec(m.T(), mat.NewVecDense(len(p), p))
	return v.RawVector().Data
}

// begin finds how the part is at the begin of each week.
func (p *shifted) begin(ctx context.Context, changes []float64) error {
	week := p.step(0, changes[1], false)
	for k := 1; k < len(changes)-1; k++ {
		week.Mul(week, p.step(changes[k], changes[k+1]-changes[k], false))
	}
	opts := markov.Options{Context: ctx}
	space, err := markov.Explore(0, func(i int, emit func(int, float64)) {
		for j, x := range week.RawRowView(i) {
			if j != i && x > 0 {
				emit(j, x)
			}
		}
	}, opts)
	if err != nil {
		return err
	}
	found, err := space.Steady(nil, opts)
	if err != nil {
		return err
	}
	p.now = make([]float64, 2*len(p.States))
	for k, i := range space.States {
		p.now[i] = found.Prob[k]
	}
	return nil
}

// process is that of the states of the automaton at a time, where all states have some probabilities.
func (p *shifted) process(t float64, at []float64) renewal.Process {
	n, q := len(p.States), p.rates(t, false)
	found := renewal.Process{Pi: make([]float64, n)}
	for i, x := range at {
		found.Pi[i%n] += x
		for j, rate := range q.RawRowView(i) {
			if rate > 0 {
				found.Moves = append(found.Moves, renewal.Move{From: i % n, To: j % n, Rate: x * rate})
			}
		}
	}
	return found
}

// A week adds up what a target does in it.
type week struct {
	target  model.Target
	changes []float64 // from 0 to the end of the week
	parts   map[*model.State]*shifted
	sys     *model.System

	weight, time      float64 // of the requests; s of the hours
	right, up         bdd.Prob
	wrong, degraded   float64
	outages, complete float64 // a week
	off               float64 // of these
	uncounted         bool    // the outages are not known
	costs             *tally  // nil: not asked for, or not known
}

// overWeek works out the long run of a target that goes by the week.
func overWeek(ctx context.Context, sys *model.System, t model.Target, opts Options) (model.Result, error) {
	r := &report{Result: model.Result{Target: t}}
	sys = sys.WithoutMaintenances(func(m *model.Maintenance) bool { return afterHours(sys, m, t) })
	if sys.Announced(t) {
		return r.Result, refusef("%s depends on the dates of planned work", t.Name)
	}
	w := &week{target: t, changes: append(sys.Changes(), model.Week), parts: map[*model.State]*shifted{}, sys: sys}
	if opts.Budget {
		w.costs = new(tally)
	}
	fastest := 0.0
	for _, part := range sys.Relevant([]model.Target{t}) {
		p := &sys.Parts[part]
		if !p.Weekly() || w.of(part) != nil {
			continue
		}
		for _, s := range p.Automaton.States {
			if len(s.Clocks) == 0 || slices.ContainsFunc(s.Laws(), func(l dist.Law) bool { return !dist.Memoryless(l) }) {
				return r.Result, refusef("%s is repaired in some hours, and not all of its times are exponential", p.Name)
			}
			for _, l := range s.Laws() {
				fastest = max(fastest, float64(len(s.Clocks))/l.Mean())
			}
		}
		x := &shifted{Automaton: &p.Automaton}
		if err := x.begin(ctx, w.changes); err != nil {
			return r.Result, err
		}
		w.parts[&p.Automaton.States[0]] = x
	}
	var loads []*model.System // that differ
	var subsystems []*subsystem
	var closed map[*shifted][]float64 // what is left of the failures at the last closing
	closing := math.NaN()
	for round := range 2 { // the first finds how the week before has ended
		for k, from := range w.changes[:len(w.changes)-1] {
			length, open := w.changes[k+1]-from, t.Hours.Open(from)
			if open && round == 1 {
				then := sys.LoadsAt(from)
				i := slices.IndexFunc(loads, func(other *model.System) bool { return sameLoads(then, other, t) })
				if i < 0 {
					s, err := w.subsystem(ctx, then, opts)
					if err != nil {
						return r.Result, err
					}
					i, loads, subsystems = len(loads), append(loads, then), append(subsystems, s)
				}
				if closed != nil {
					w.open(subsystems[i], from, math.Mod(from-closing+model.Week, model.Week), closed)
				}
				w.add(subsystems[i], from, length, fastest)
			}
			switch {
			case open:
				closed = nil
			case closed == nil:
				closed, closing = map[*shifted][]float64{}, from
				for _, p := range w.parts {
					closed[p] = p.now
				}
			}
			for _, p := range w.parts {
				if p.now = times(p.now, p.step(from, length, false)); closed != nil {
					closed[p] = times(closed[p], p.step(from, length, true))
				}
			}
		}
	}
	for _, s := range subsystems {
		if err := cmp.Or(s.m.Err(), ctx.Err()); err != nil {
			return r.Result, err
		}
	}
	w.uncounted = w.uncounted || len(loads) > 1
	w.tell(r)
	if w.costs != nil {
		r.Budget = w.costs.budget(r.down * t.Year())
	} else if opts.Budget {
		r.omit(undivided, "down time budget")
	}
	diagnostics([]*report{r})
	return r.Result, nil
}

// afterHours says whether planned work is always over before it makes a difference to a target. That of several lists is not, since
// rounds wait for each other.
func afterHours(sys *model.System, m *model.Maintenance, t model.Target) bool {
	if m.Inspects || t.Hours == nil || math.Mod(m.Every, model.Week) != 0 && math.Mod(model.Week, m.Every) != 0 || !m.Anyway && len(m.Takes) > 1 {
		return false
	}
	longest := 0.0 // all rounds after each other
	for i := range sys.Maintenances {
		if other := &sys.Maintenances[i]; !other.Inspects {
			if !other.Anyway && len(other.Takes) > 1 {
				return false
			}
			longest += sys.Parts[other.Slots[0]].Modes[0].Repair.SurvivalQuantile(0) * float64(len(other.Takes))
		}
	}
	for node := range sys.Nodes {
		if sys.Timed(node) && slices.ContainsFunc(sys.Around(node), func(p int) bool { return slices.Contains(m.Slots, p) }) {
			return false // another member is active afterwards
		}
	}
	for at := m.First; at < m.First+model.Week; at += m.Every {
		if !(longest < model.Week) || t.Hours.Until(at+longest) > t.Hours.Until(at) {
			return false
		}
	}
	return true
}

// sameLoads says whether two systems that differ in nothing else ask the same of all that a target needs.
func sameLoads(a, b *model.System, t model.Target) bool {
	for node, below := range a.Below(t.Node) {
		if below && !slices.EqualFunc(a.Nodes[node].Loads, b.Nodes[node].Loads, func(x, y model.Load) bool { return x.Demand == y.Demand }) {
			return false
		}
	}
	return true
}

// of is the chain of a part, nil where it is the same at all times.
func (w *week) of(part int) *shifted {
	if part == model.None {
		return nil
	}
	return w.parts[&w.sys.Parts[part].Automaton.States[0]]
}

func (w *week) subsystem(ctx context.Context, sys *model.System, opts Options) (*subsystem, error) {
	t := w.target
	s, err := newSubsystem(ctx, timeless(sys), model.Target{Name: t.Name, Node: t.Node, UpAt: t.UpAt}, opts)
	if err != nil {
		return nil, err
	}
	for _, b := range s.blocks {
		if b.dependence == nil {
			continue
		}
		for _, part := range b.dependence.coupled.Parts {
			if sys.Parts[part].Weekly() {
				return nil, refusef("%s is repaired in some hours, and others wait for it", sys.Parts[part].Name)
			}
		}
	}
	w.uncounted = w.uncounted || slices.ContainsFunc(s.blocks, s.isDrawn)
	return s, s.fill()
}

// processes gives those of the blocks at a time, where the shifted parts have some probabilities.
func (w *week) processes(t float64, at func(*shifted) []float64, others func(*block) renewal.Process) func(*block) renewal.Process {
	known := map[*shifted]renewal.Process{}
	for _, p := range w.parts {
		known[p] = p.process(t, at(p))
	}
	return func(b *block) renewal.Process {
		if p := w.of(b.part); p != nil {
			return b.seen(known[p])
		}
		return others(b)
	}
}

func steadily(b *block) renewal.Process { return b.Process }

// add adds a time in which no hours begin or end.
func (w *week) add(s *subsystem, from, length, fastest float64) {
	plan := renewal.Schedule{Times: []float64{length}, Weights: []float64{1}}
	if len(w.parts) > 0 {
		plan = renewal.NewSchedule(length, fastest, renewal.SmoothRatio, nil)
	}
	node := w.target.Node
	for k, t := range plan.Times {
		time := plan.Weights[k] * length
		weight := time * w.target.Weight(from)
		of := w.processes(from, func(p *shifted) []float64 { return times(p.now, p.step(from, t, false)) }, steadily)
		by, moves := s.weigh(func(b *block) []float64 { return of(b).Pi }), make([][]renewal.Move, s.m.Vars())
		for _, b := range s.blocks {
			moves[b.first] = of(b).Moves
		}
		exits, right, up := s.exitRates(by, &moves), by.Prob(s.right), by.Prob(s.up)
		w.weight, w.time = w.weight+weight, w.time+time
		w.right.P, w.right.Q, w.up.P, w.up.Q = w.right.P+weight*right.P, w.right.Q+weight*right.Q, w.up.P+time*up.P, w.up.Q+time*up.Q
		w.wrong += weight * by.Prob(s.answerOf(node).wrong).P
		w.degraded += time * by.Diff(s.up, s.fullOf(node))
		w.outages, w.complete = w.outages+time*exits(s.up), w.complete+time*exits(s.possible)
		if w.costs != nil {
			w.divide(s, of, right.Q, weight)
		}
	}
}

// open adds the outages that have begun in the night before an opening, and still last.
func (w *week) open(s *subsystem, at, night float64, closed map[*shifted][]float64) {
	if w.uncounted = w.uncounted || !s.recovers() || len(s.known) > 0; w.uncounted {
		return
	}
	failed := 0.0
	now := s.under(w.processes(at, func(p *shifted) []float64 { return p.now }, steadily))
	old := s.under(w.processes(at, func(p *shifted) []float64 { return closed[p] }, func(b *block) renewal.Process {
		course, err := s.recovering(b, []float64{night})
		if w.uncounted = w.uncounted || err != nil; err != nil {
			return b.Process
		}
		return course[0]
	}))
	for _, b := range s.support(s.up) {
		if p := w.of(b.part); p != nil {
			failed += 1 - p.now[0]
		} else {
			failed += process.Sum(b.Pi[1:])
		}
	}
	w.outages, w.complete = w.outages+now.down.share-old.down.share, w.complete+now.complete.share-old.complete.share
	w.off += 2 * failed * (now.down.share - old.down.share) // one that has ended in the night goes on as another
}

// tell gives a report its figures.
func (w *week) tell(r *report) {
	exactly := func(p bdd.Prob, of float64) value.Chance { return value.Certainly(p.P/of, p.Q/of) }
	up := exactly(w.up, w.time)
	r.addShares(exactly(w.right, w.weight), up, value.Exactly(w.wrong/w.weight))
	r.addInterval(model.Degraded, value.Exactly(w.degraded/w.time), r.basis)
	if !w.uncounted {
		r.basis = value.Basis{Note: prolonged, Estimated: true}
		rate := func(x float64) value.Interval {
			return value.Bracket(max(0, x-w.off)/w.time, x/w.time, (x+w.off)/w.time)
		}
		r.addOutages(rate(w.outages), rate(w.complete), up)
		for i := range r.Values {
			if v, share := &r.Values[i], w.target.Hours.Share(); v.Measure.Unit() == "1/y" {
				v.Value, v.Low, v.High = share*v.Value, share*v.Low, share*v.High
			}
		}
	}
	r.Conclude()
}

// divide adds what the causes take at a time of the week, at which the blocks are independent of each other.
func (w *week) divide(s *subsystem, of func(*block) renewal.Process, down, weight float64) {
	r := &report{Result: model.Result{Target: w.target}, right: s.right, down: down}
	r.affecting = s.affecting(r)
	if open := s.divide([]*report{r}, &always, func(b *block) []float64 { return of(b).Pi }); open != nil {
		w.costs = nil
	} else {
		w.costs.add(r.Budget, weight)
	}
}
