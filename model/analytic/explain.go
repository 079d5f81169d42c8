package analytic

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/model"
	"nines/model/bdd"
	"nines/model/internal/effort"
)

// ExplainOptions say what to explain. The zero value counts the cut sets of
// every target and lists none.
type ExplainOptions struct {
	Options
	Cuts   int  // cut sets that are listed
	Joint  int  // cut sets of two events and more that are listed
	Order  int  // only cut sets of up to so many events; 0: all
	Paths  int  // path sets that are listed; 0: they are not looked for
	Advise bool // also work out what to change
	Text   Text // that the system was read from; nil: changes are made to the system alone

	asked *model.Requirement // what changes are to help, see Advise; nil: the availability
}

// Explain says why the targets of sys are down when they are, all but those that a
// limit leaves without an answer. The diagnostics and errors are those of Evaluate. Where
// cut sets are too many for opts.MaxNodes only those of a smaller order are counted, see
// model.Cuts.
func Explain(ctx context.Context, sys *model.System, opts ExplainOptions) ([]model.Explanation, []model.Diagnostic, error) {
	if err := sys.Validate(); err != nil {
		return nil, nil, err
	}
	if opts.Work > 0 {
		ctx = effort.Limit(ctx, opts.Work)
		opts.Work = 0
	}
	opts.Cache = cmp.Or(opts.Cache, opts.Kept)
	if !sys.Timeless() {
		return explainTimed(ctx, sys, opts)
	}
	if opts.asked == nil || opts.asked.Measure != model.Planned {
		sys = sys.Unannounced()
	}
	targets, err := choose(sys, opts.Targets)
	if err != nil {
		return nil, nil, err
	}
	opts.Budget, opts.LongRun, opts.Measures = true, true, nil
	opts.MaxNodes = cmp.Or(opts.MaxNodes, defaultMaxNodes)
	all := make([]model.Explanation, len(targets))
	var notes []model.Diagnostic
	failed, err := eachDiagram(ctx, sys, targets, &opts.Options, func(s *subproblem, e *evaluation, reports []*report) error {
		losses, err := newDomainLosses(ctx, s.sys, s.targets, opts.Options)
		if err != nil {
			return err
		}
		static, err := newStaticModel(ctx, e, s.targets, opts.Options)
		if err != nil {
			return err
		}
		about := diagnostics(reports)
		for k, r := range reports {
			f, err := e.newFailure(r)
			if err != nil {
				return err
			}
			f.condition()
			f.classify()
			x := f.explain(ctx, losses, static, opts)
			all[s.index[k]] = x
			note := func(code, format string, args ...any) {
				about = append(about, model.Diagnostic{Severity: model.Note, Code: code, Summary: fmt.Sprintf(format, args...), Pos: f.Target.Pos})
			}
			if math.IsNaN(x.Down) {
				note("N215", "no importance or changes of %s, nor how likely its cut sets are: %s", f.Target.Name, reasons[ages].because)
			}
			var only []string
			for _, i := range x.Importance {
				if math.IsInf(i.RRW, 1) {
					only = append(only, i.String())
				}
			}
			if len(only) > 0 {
				note("N211", "no rrw of %s for %s: it would be infinite, nothing else takes it down", list(shortened(only), "or"), f.Target.Name)
			}
			c := &x.Cuts
			switch {
			case c.Count == nil:
				note("N212", "no minimal cut sets of %s: they take more than %d nodes", f.Target.Name, opts.MaxNodes)
			case c.Order != opts.Order:
				note("N212", "no minimal cut sets of more than %d events of %s: all take more than %d nodes", c.Order, f.Target.Name, opts.MaxNodes)
			}
			if !c.Coherent && c.Primes == nil {
				note("N213", "the prime implicants of %s are not counted: they are too many, or parts have more than two conditions", f.Target.Name)
			}
		}
		if err := cmp.Or(e.m.Err(), ctx.Err()); err != nil {
			return err
		}
		notes = append(notes, about...)
		return nil
	})
	if err != nil {
		return nil, nil, err
	}
	var missing []*report
	answered := all[:0]
	for i, t := range targets {
		if failed[i] == nil {
			all[i].Target = t
			answered = append(answered, all[i])
			continue
		}
		r := unanswered(failed[i])
		r.Target, missing = t, append(missing, r)
	}
	return answered, append(notes, diagnostics(missing)...), nil
}

// explain says all of one target: cut sets by those parts, importance and
// changes by the diagram as it is.
func (f *failure) explain(ctx context.Context, losses *domainLosses, static *staticModel, opts ExplainOptions) model.Explanation {
	x := model.Explanation{Result: f.Result, Down: f.total, Importance: f.importance()}
	sets := f
	if static != nil {
		r := &report{Result: model.Result{Target: f.Target}, up: static.serves(f.Target.Node, 0), right: static.ok(f.Target.Node)}
		r.blocks = static.support(r.up)
		sets = &failure{evaluation: static.evaluation, report: r, down: r.up.Not(), affected: r.up.Not(), values: map[*block][]float64{}, staticModel: static, scenarios: f.scenarios}
		for _, b := range static.blocks {
			values := b.Pi
			if m := static.chainOf(b); m != nil {
				values = make([]float64, len(b.Pi))
				for i, p := range m.steady {
					values[static.value(m, b, m.states[i])] += p
				}
			}
			sets.values[b] = values
		}
		sets.classify()
	}
	outages, _ := f.Find(model.Outages)
	x.Singles, x.Cuts = sets.singles(x.Importance, outages.Value), sets.cuts(opts)
	x.Losses, x.Overloads = losses.losses(sets, x.Singles), f.overloads(sets)
	if f.once {
		// The budget divides the probability of being down at the end of the
		// mission, which is no time a year.
		r := *f.report
		r.down, r.Budget = f.total, nil
		f.divide([]*report{&r}, &always, func(b *block) []float64 { return f.values[b] })
		sortCosts(r.Budget)
		for i := range r.Budget {
			r.Budget[i].Down = math.NaN()
		}
		x.At, x.Budget = f.at, r.Budget
	}
	if opts.Advise {
		x.Improvements, x.Untried = f.improvements(ctx, opts, x.Importance)
	}
	if opts.Paths > 0 {
		sets.paths(&x.Cuts, opts)
	}
	if _, ageing := f.approximatedTimes(f.report); ageing != nil {
		f.omitApproximated(&x, ageing)
	}
	return x
}

// A failure is how a target goes down, seen as events. An event is that a
// block has one of the values that the target does not tell apart: for most
// parts that it is not fully operational, in whatever way. Values of which the target
// sees no difference to the first are no events.
//
// Probabilities are those of the long run. Where nothing that the target
// depends on is ever repaired they are those at the end of the mission.
type failure struct {
	*evaluation
	*report
	down     bdd.Ref // a request gets no right answer, as a function of the state and the coins
	affected bdd.Ref // the states in which that happens to some
	once     bool
	weights  *bdd.Weights
	values   map[*block][]float64 // probabilities
	total    float64              // P(down), the share of such requests

	truncated, truncatedError float64 // the same, following fewer failures at once, and what that may be off by; 0: not known yet

	given       [][]float64  // P(down) under each value of a block, by its first variable
	slopes      [][]float64  // its rises over the first value
	choices     []bdd.Choice // of each block of the report, from top to bottom
	events      []model.Event
	blockEvents []blockEvent // of each event
	staticModel *staticModel // where parts interact in time
	scenarios   []weighed    // where dependence groups share domains or dates
	dates       [][]change
}

// A blockEvent says which block an event is about, and which of its values.
type blockEvent struct {
	block  *block
	values []int
}

// newFailure gives the probabilities of a target's failure.
func (e *evaluation) newFailure(r *report) (*failure, error) {
	own := *r
	own.blocks = r.affecting
	r = &own
	f := &failure{evaluation: e, report: r, down: r.right.Not(), affected: e.serves(r.Target.Node, 0).Not(), once: slices.ContainsFunc(r.blocks, func(b *block) bool { return !e.isDrawn(b) }), values: map[*block][]float64{}}
	for _, b := range r.blocks {
		b = b.member()
		f.once = f.once && b.part != model.None && !e.repaired(b)
	}
	for _, b := range e.blocks {
		one := b.member()
		f.values[b], f.values[one] = b.Pi, one.Pi
		if f.once && slices.Contains(r.blocks, b) {
			f.values[one] = e.atTime(one, e.at)
			f.values[b] = b.fromMember(f.values[one])
		}
	}
	f.weights = e.weigh(func(b *block) []float64 { return f.values[b] })
	err := f.findScenarios()
	f.total = f.mean(func(w *bdd.Weights) float64 { return w.Prob(f.down).P })
	return f, err
}

// classify finds the events: for each block the values that are alike, without
// those that are like the first.
func (f *failure) classify() {
	alike := f.m.Alike(f.affected)
	for _, b := range f.report.blocks {
		var events [][]int
		for v, as := range alike[b.first] {
			switch {
			case as == 0:
			case as == v:
				events = append(events, []int{v})
			default:
				i := slices.IndexFunc(events, func(values []int) bool { return values[0] == as })
				events[i] = append(events[i], v)
			}
		}
		c := bdd.Choice{Group: b.first, Values: []int{0}}
		for _, values := range events {
			event := f.event(b, values)
			if event.Cause == "takeover" && event.Probability == 0 && !f.staticModel.takesOver(b) {
				continue // its members only fail together
			}
			c.Values = append(c.Values, values[0])
			f.events = append(f.events, event)
			f.blockEvents = append(f.blockEvents, blockEvent{b, values})
		}
		f.choices = append(f.choices, c)
	}
}

// event describes that a block has one of some values.
func (f *failure) event(b *block, values []int) model.Event {
	e := f.subject(b)
	for _, v := range values {
		e.Probability += f.values[b][v]
	}
	from, to, last := values[0], values[len(values)-1], len(b.Pi)-1
	switch {
	case b.population != nil:
		e.How = fmt.Sprintf("(%d or more down)", b.population.failuresUntil(from))
	case len(values) == last:
	case b.deploys != model.None && to == last:
		e.How = fmt.Sprintf("(%d or more live)", from)
	case b.deploys != model.None && from == to:
		e.How = fmt.Sprintf("(%d live)", from)
	case b.deploys != model.None:
		e.How = fmt.Sprintf("(%d to %d live)", from, to)
	default:
		var words []string
		for _, v := range values {
			m := b.dependence
			if m == nil {
				words = append(words, b.conditions[v].String())
				continue
			}
			var changed []string // what is not as it was at the start
			for _, g := range m.groups {
				if o := m.coupled.Outcome(m.visible[v], g); o != model.OK {
					changed = append(changed, f.sys.Nodes[m.coupled.Groups[g]].Name+" "+o.String())
				}
			}
			for k, i := range m.parts {
				if c := m.observable[k].observe(m.coupled.Seen(m.visible[v], i)); c != model.Up {
					changed = append(changed, f.sys.Parts[m.coupled.Parts[i]].Name+" "+c.String())
				}
			}
			words = append(words, "("+list(changed, "and")+")")
		}
		e.How = list(shortened(words), "or")
	}
	return e
}

// subject is what a block stands for. A dependence group stands where the first thing does
// that makes its parts interact.
func (e *evaluation) subject(b *block) model.Event {
	switch {
	case b.dependence != nil:
		c := b.dependence.coupled
		if part := b.dependence.alone(); part != model.None {
			return e.partEvent(part)
		}
		event := model.Event{Name: b.dependence.name(), Cause: "module"}
		switch {
		case len(c.Groups) > 0:
			event.Pos = e.sys.Nodes[c.Groups[0]].Pos
		case len(c.Crews) > 0:
			event.Pos = e.sys.Crews[c.Crews[0]].Pos
		case len(c.Shocks) > 0:
			event.Pos = e.sys.Shocks[c.Shocks[0]].Pos
		default:
			event.Pos = b.dependence.planned()[0].Pos
		}
		return event
	case b.population != nil: // the array, not its first member
		event := e.partEvent(b.population.parts[0])
		if i := strings.LastIndexByte(event.Name, '['); i > 0 {
			event.Name = event.Name[:i]
		}
		return event
	case b.part != model.None:
		return e.partEvent(b.part)
	}
	d := e.sys.Deploys[b.deploys]
	return model.Event{Name: e.sys.Nodes[d.Service].Name, Cause: "deploys", Pos: d.Pos}
}

func (f *failure) subject(b *block) model.Event {
	s := f.evaluation.subject(b)
	switch {
	case f.staticModel == nil:
	case f.staticModel.takeovers[b.part] != nil:
		s.Cause = "takeover"
	case f.staticModel.shocks[b.part] != nil:
		s.Cause = f.staticModel.shocks[b.part].Kind()
	}
	return s
}

func (e *evaluation) partEvent(part int) model.Event { return partEvent(e.sys, part) }

func partEvent(sys *model.System, part int) model.Event {
	p := &sys.Parts[part]
	event := model.Event{Name: p.Name, Title: p.Title, Cause: p.Kind.Cause(), Pos: p.Pos}
	if p.Kind == model.ServiceItself {
		event.Name = sys.Nodes[p.Owner].Name
	}
	return event
}

func (e *evaluation) shockEvent(shock int) model.Event {
	s := &e.sys.Shocks[shock]
	return model.Event{Name: s.Name, Cause: s.Kind(), Pos: s.Pos}
}

// probabilities of the events.
func (f *failure) probabilities() []float64 {
	w := make([]float64, len(f.events))
	for i, e := range f.events {
		w[i] = e.Probability
	}
	return w
}

// independent says whether no block has two events, so that all of them are
// independent.
func (f *failure) independent() bool {
	return !slices.ContainsFunc(f.choices, func(c bdd.Choice) bool { return len(c.Values) > 2 })
}

// domainLosses are the targets as they are while one domain is down.
type domainLosses struct {
	*evaluation
	domains []int
	allUp   *bdd.Weights // everything is up
}

func newDomainLosses(ctx context.Context, sys *model.System, targets []model.Target, opts Options) (*domainLosses, error) {
	s := &domainLosses{}
	for i := range sys.Parts {
		if sys.Parts[i].Kind == model.Domain {
			s.domains = append(s.domains, i)
		}
	}
	if len(s.domains) == 0 {
		return s, nil
	}
	var err error
	if s.evaluation, err = buildSurvival(ctx, sys, s.domains, targets, opts); err != nil {
		return nil, err
	}
	s.allUp = s.weigh(func(*block) []float64 { return []float64{1, 0} })
	return s, nil
}

// losses takes down each domain in turn that the target of f depends on, in
// two passes over the diagram for all of them.
func (s *domainLosses) losses(f *failure, singles []model.Single) []model.Loss {
	if len(s.domains) == 0 {
		return nil
	}
	inside := map[int][]string{} // by domain: the parts in it that the target depends on
	for _, b := range f.blocks {
		if b.dependence != nil {
			continue
		}
		for _, part := range partsOf(b) {
			for domain := f.sys.Parts[part].Place; domain != model.None; domain = f.sys.Parts[domain].Place {
				inside[domain] = append(inside[domain], f.sys.Parts[part].Name)
			}
		}
	}
	t := f.Target
	up, ok := s.serves(t.Node, t.UpAt), s.ok(t.Node)
	ups, _ := s.allUp.Given(up)
	served, _ := s.allUp.Given(ok)
	var list []model.Loss
	blocks := slices.SortedFunc(slices.Values(s.blocks), func(a, b *block) int { return a.part - b.part })
	for _, b := range blocks {
		if len(inside[b.part]) == 0 && ups[b.first] == nil {
			continue
		}
		loss := model.Loss{
			Domain: f.partEvent(b.part),
			Up:     s.allUp.Prob(up).P > 0.5, Answered: s.allUp.Prob(ok).P,
			Inside: inside[b.part],
		}
		if values := ups[b.first]; values != nil { // else it does not matter
			loss.Up = min(values[1], 1) > 0.5
		}
		if values := served[b.first]; values != nil {
			loss.Answered = min(values[1], 1)
		}
		for _, single := range singles {
			if slices.Contains(loss.Inside, single.Name) {
				loss.Alone = append(loss.Alone, single.Name)
			}
		}
		list = append(list, loss)
	}
	return list
}
