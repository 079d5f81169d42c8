package explain

import (
	"cmp"
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/renewal"
	"nines/model/bdd"
)

// A block is a variable of the decision diagram: a component, the bad deploys of a service, a population of identical
// components, or a set of interacting components. Its value 0 means no failure. A section holds the members of a
// population that are in the same failure domain.
//
// A scenario is a condition under which the blocks are independent, such as a recent history of the shared failure
// domains. A slope is how much one value of a block raises the probability that the target is down, compared with
// value 0. Pi holds the probability of each value of a block. In a bdd.Prob, P is a probability and Q is 1 - P.

// conditionOnBlocks sets f.downGivenValue to the probability that the target is down given each value of each block.
// It sets f.riseOverFirstValue to the same probabilities minus the one for value 0, which means no failure. A block is
// a random variable of the model, such as the condition of a component.
func (f *failureAnalysis) conditionOnBlocks() {
	// Right is "a request succeeds". The results are indexed by b.First, the first variable of each block b.
	down := f.target.Right.Not()
	f.downGivenValue, f.riseOverFirstValue = f.weights.Given(down)
	if f.hasScenarios() {
		f.conditionOverScenarios(down)
	}
}

// conditionOverScenarios replaces downGivenValue and riseOverFirstValue by their averages over the scenarios. down is
// the function that is true when a request fails.
func (f *failureAnalysis) conditionOverScenarios(down bdd.Ref) {
	weight := map[*structure.Block][]float64{} // of each value, over all scenarios
	for _, b := range f.blocks {
		f.downGivenValue[b.First] = make([]float64, len(b.Pi))
		f.riseOverFirstValue[b.First] = make([]float64, len(b.Pi))
		weight[b] = make([]float64, len(b.Pi))
	}
	for i := range f.scenarios {
		s := &f.scenarios[i]
		var slopes [][]float64
		s.downGivenValue, slopes = s.Given(down)
		for _, b := range f.blocks {
			if s.downGivenValue[b.First] == nil { // within this scenario, the value of b makes no difference
				s.downGivenValue[b.First] = slices.Repeat([]float64{s.Prob(down).P}, len(b.Pi))
			}
			for v, p := range s.downGivenValue[b.First] {
				// Processes has an entry for each block whose distribution differs between the scenarios. The value of
				// such a block makes some scenarios likelier than others, so apply Bayes' rule.
				if own, depends := s.Processes[b]; depends {
					weight[b][v] += s.Weight * own.Pi[v]
					f.downGivenValue[b.First][v] += s.Weight * own.Pi[v] * p
				} else {
					f.downGivenValue[b.First][v] += s.Weight * p
					f.riseOverFirstValue[b.First][v] += s.Weight * slopes[b.First][v]
				}
			}
		}
	}
	for _, b := range f.blocks {
		if _, depends := f.scenarios[0].Processes[b]; depends {
			given := f.downGivenValue[b.First]
			for v := range given {
				// Dividing by the probability of the value gives a conditional probability. cmp.Or avoids dividing by
				// 0.
				given[v] /= cmp.Or(weight[b][v], 1)
				f.riseOverFirstValue[b.First][v] = given[v] - given[0]
			}
		}
	}
}

// importance returns the importance measures of every component and failure mode, the most critical component first. It
// returns nil if the target is never down.
func (f *failureAnalysis) importance() []model.Importance {
	f.conditionOnBlocks()
	if f.downProbability == 0 {
		return nil
	}
	frequencies, total := f.frequencies()
	var all [][]model.Importance // each component followed by its modes
	for _, b := range f.blocks {
		if b.Population != nil {
			all = append(all, f.importanceOfMembers(b, total)...)
			continue
		}
		all = append(all, f.importanceOf(b, f.downGivenValue[b.First], f.riseOverFirstValue[b.First], frequencies[b], total))
	}
	slices.SortStableFunc(all, func(x, y []model.Importance) int {
		a, b := &x[0], &y[0]
		return cmp.Or(
			result.Descending(a.Criticality, b.Criticality),
			result.Descending(a.Birnbaum, b.Birnbaum),
			result.CompareEvents(a.Event, b.Event),
		)
	})
	return slices.Concat(all...)
}

// importanceOfMembers returns the importance measures of each member of b, a population of identical components. See
// importanceOf. Members have equal measures if they share a failure domain and the same other components take them
// down. total is the target's number of outages per second, or 0 if that is unknown.
func (f *failureAnalysis) importanceOfMembers(b *structure.Block, total float64) (all [][]model.Importance) {
	p := b.Population
	member := f.average.Pi(b.Member()) // the distribution of one member's values
	succeeds := f.target.Right
	// weightsGiven returns the probabilities given the state of one member. That member works if the argument is 1, and
	// has failed if it is 0.
	weightsGiven := func(working int) *bdd.Weights {
		values := func(*structure.Block) []float64 { return p.ValuesGiven(1, working, member) }
		return f.Weigh(structure.Override([]*structure.Block{b}, values, f.average.Pi))
	}
	ifWorking := weightsGiven(1)
	ifFailed := weightsGiven(0)
	for _, s := range p.Sections {
		// The member matters only while nothing else takes its section down. s.Spared is true in those states.
		downWhileSpared := f.M.And(succeeds.Not(), s.Spared)
		downAnyway := f.weights.Prob(f.M.And(succeeds.Not(), s.Spared.Not())).P
		// loses is the probability that the member's failure makes a request fail. gains is the probability that it
		// makes a request succeed.
		loses, gains := f.Swings(f.weights, f.M.And(succeeds, s.Spared), b, member)
		// down and slopes are indexed by the member's value. All failed values have the same effect.
		down := slices.Repeat([]float64{downAnyway + ifFailed.Prob(downWhileSpared).P}, len(member))
		down[0] = downAnyway + ifWorking.Prob(downWhileSpared).P
		slopes := slices.Repeat([]float64{loses - gains}, len(member))
		slopes[0] = 0
		measures := f.importanceOf(p.One, down, slopes, f.frequencyOfMember(b, s), total)
		for _, part := range s.Parts {
			list := slices.Clone(measures)
			for i := range list {
				list[i].Name = f.Sys.Parts[part].Name
				list[i].Title = f.Sys.Parts[part].Title
			}
			all = append(all, list)
		}
	}
	return all
}

// importanceOf returns the importance measures of the event "b has failed in any way". The measures of each subevent of
// b follow. A subevent is one way to fail, such as a failure mode.
//
// given[v] is the probability that the target is down when b has the value v, and slopes[v] is given[v] - given[0].
// frequency counts the outages per second that b causes. total counts all outages of the target per second, and is 0 if
// that is unknown.
func (f *failureAnalysis) importanceOf(b *structure.Block, given, slopes []float64, frequency outageFrequency,
	total float64) []model.Importance {
	pi := f.average.Pi(b)
	// conditionOn takes the joint probability of an event with each value of b. It returns three numbers: the
	// probability of the event, the probability that the target is down given the event, and the mean slope given the
	// event. If the event never occurs, it assumes that b has defaultValue.
	conditionOn := func(joint []float64, defaultValue int) (p, down, slope float64) {
		p = process.Sum(joint)
		if p == 0 {
			return 0, given[defaultValue], slopes[defaultValue]
		}
		for v, q := range joint {
			down += q / p * given[v]
			slope += q / p * slopes[v]
		}
		return p, down, slope
	}
	anyFailure := subevent{Event: f.Subject(b), cause: anyCause, jointProbs: append([]float64{0}, pi[1:]...)}
	subevents := append([]subevent{anyFailure}, f.subevents(b)...)
	var downIf, downUnless []float64 // by subevent after anyFailure
	if b.Group != nil && f.hasScenarios() {
		downIf, downUnless = f.downGivenSubevents(b, len(subevents)-1)
	}

	var list []model.Importance
	for k, e := range subevents {
		// For an impossible event, assume the block's last value. For a certain one, assume value 0 for its absence.
		p, downWith, slopeWith := conditionOn(e.jointProbs, len(pi)-1)
		notP, downWithout, slopeWithout := conditionOn(complement(e.jointProbs, pi), 0)
		// With scenarios, use the conditional probabilities that were averaged over them. These can also serve as the
		// slopes, because only the difference of the two slopes matters below.
		if k > 0 && downIf != nil {
			downWith, downWithout = downIf[k-1], downUnless[k-1]
			slopeWith, slopeWithout = downWith, downWithout
			notP = 0 // so the effect counts as known only if the event can occur
		}
		// RAW and RRW are ratios, so 1 means no effect.
		m := model.Importance{Event: e.Event, Mode: e.cause.mode != model.None, RAW: 1, RRW: 1, Outages: math.NaN()}
		m.Probability = p
		// If the block has only two values, even an impossible event has a known effect.
		effectKnown := p > 0 || (notP > 0 && len(pi) == 2)
		if effectKnown {
			m.Birnbaum = slopeWith - slopeWithout
			// The risk achievement worth and the risk reduction worth.
			m.RAW = downWith / f.downProbability
			m.RRW = f.downProbability / downWithout
		}
		m.Criticality = p * m.Birnbaum / f.downProbability
		m.FussellVesely = m.Criticality
		m.DIF = p * m.RAW // the diagnostic importance factor
		if total > 0 {
			m.Outages = frequency[e.cause] / total
		}
		list = append(list, m)
	}
	withoutFailovers := b.Group != nil && len(b.Group.Groups) == 0 // Groups lists standbys and electing quorums
	if withoutFailovers && len(list) > 1 && list[1].Name == list[0].Name {
		return list[1:] // the block is a single component, which would be listed twice
	}
	return list
}

// complement returns, for each value of a block, the probability that the block has the value and an event does not
// occur. pi holds the probabilities of the values, and joint their joint probabilities with the event.
func complement(joint, pi []float64) []float64 {
	without := make([]float64, len(joint))
	for v := range joint {
		without[v] = max(pi[v]-joint[v], 0)
	}
	return without
}

// downGivenSubevents returns the probability that the target is down given each subevent of b, and given its absence.
// b is a block of interacting components, and count is its number of subevents. Both results are averaged over the
// scenarios.
func (f *failureAnalysis) downGivenSubevents(b *structure.Block, count int) (with, without []float64) {
	const present, absent = 0, 1
	down := make([][2]float64, count)
	weight := make([][2]float64, count)
	for _, s := range f.scenarios {
		for k, e := range groupEvents(b.Group, s.StatesOf(b.Group), f.Domains) {
			for side, pi := range [...][]float64{present: e.jointProbs, absent: complement(e.jointProbs, s.Pi(b))} {
				for v, p := range pi {
					weight[k][side] += s.Weight * p
					down[k][side] += s.Weight * p * s.downGivenValue[b.First][v]
				}
			}
		}
	}
	with = make([]float64, count)
	without = make([]float64, count)
	for k := range down {
		with[k] = down[k][present] / cmp.Or(weight[k][present], 1)
		without[k] = down[k][absent] / cmp.Or(weight[k][absent], 1)
	}
	return with, without
}

// A subevent is one way in which a block can have failed. For a component with several failure modes, it is a mode. For
// a set of interacting components, it is one of them, one of their modes, a failover or a shock.
type subevent struct {
	model.Event
	cause      cause
	jointProbs []float64 // its probability together with each value of the block
}

// A cause identifies a subevent within its block. Fields that do not apply are model.None.
type cause struct {
	part  int // an index of structure.Group.Parts
	mode  int // a failure mode of the part
	event int // an index of structure.Group.Events
}

// anyCause identifies the failure of a block in any way.
var anyCause = cause{part: model.None, mode: model.None, event: model.None}

// partCause returns the cause that identifies the given failure mode of the given part. Either index may be
// model.None.
func partCause(part, mode int) cause { return cause{part: part, mode: mode, event: model.None} }

// subevents returns the ways in which b can have failed, with their steady-state probabilities. For interacting
// components they come from groupEvents, and for a single component they are its failure modes. It returns nil for a
// component with fewer than two modes or of a target that is never repaired, and for any other block.
func (f *failureAnalysis) subevents(b *structure.Block) []subevent {
	if b.Group != nil {
		return groupEvents(b.Group, b.Group.Steady, f.Domains)
	}
	if b.Part == model.None || f.unrepaired {
		return nil
	}
	modes := modeEvents(f.Sys, b.Part, model.None, len(b.Pi))
	if modes == nil {
		return nil
	}
	automaton := &f.Sys.Parts[b.Part].Automaton
	for i, p := range renewal.LongRun(automaton).Pi {
		if mode := automaton.States[i].Mode; mode != model.None {
			modes[mode].jointProbs[b.ValueOf[i]] += p
		}
	}
	return modes
}

// modeEvents returns a subevent for each failure mode of part, or nil if it has fewer than two. local is the index of
// the part among those that it interacts with, or model.None. values is the number of values of the part's block. The
// joint probabilities of the subevents are left at zero.
func modeEvents(sys *model.System, part, local, values int) (list []subevent) {
	modes := sys.Parts[part].Modes
	if len(modes) < 2 {
		return nil
	}
	for i := range modes {
		e := structure.PartEvent(sys, part)
		e.How = modes[i].Kind.String()
		e.Pos = modes[i].Pos
		// A mode with a Round is scheduled maintenance.
		if modes[i].Round != nil {
			e.How = "by " + modes[i].Name
		}
		if k := sys.ShockOf(part, i); k != model.None {
			e.How = "by " + structure.ShockEvent(&sys.Shocks[k]).String()
			e.Detail = "from a shock"
			if sys.Shocks[k].Common {
				e.Detail = "from a common cause"
			}
		}
		list = append(list, subevent{Event: e, cause: partCause(local, i), jointProbs: make([]float64, values)})
	}
	return list
}

// groupEvents returns the subevents of g, a set of interacting components. Each part comes first with its failure
// modes, and then come the failovers and shocks. states holds the probability of each state of the Markov chain of g.
// shared lists the failure domains to leave out, because they have blocks of their own.
func groupEvents(g *structure.Group, states []float64, shared []int) []subevent {
	// The number of values of the block.
	values := len(g.Visible)
	ofParts := make([][]subevent, len(g.Parts))
	for i, part := range g.Parts {
		if slices.Contains(shared, part) || g.System.Parts[part].Modes == nil {
			continue
		}
		whole := subevent{
			Event:      structure.PartEvent(g.System, part),
			cause:      partCause(i, model.None),
			jointProbs: make([]float64, values),
		}
		ofParts[i] = append([]subevent{whole}, modeEvents(g.System, part, i, values)...)
	}
	others := make([]subevent, len(g.Groups)+len(g.Shocks)) // the failovers, then the shocks
	for k := range others {
		others[k] = subevent{
			Event:      g.Events()[k],
			cause:      cause{part: model.None, mode: model.None, event: k},
			jointProbs: make([]float64, values),
		}
	}

	// Add the probability of each state to the subevents that have happened in it. g.Values[i] is the block's value in
	// state i.
	for i, v := range g.Values {
		if states[i] == 0 { // true of most states in a scenario, which fixes the states of the domains
			continue
		}
		state := g.Chain.State(i)
		struck := make([]bool, len(others)) // true for a shock that holds some part down
		for part, list := range ofParts {
			if state[part] == 0 || list == nil {
				continue
			}
			// list[0] is the part as a whole, and its modes follow.
			list[0].jointProbs[v] += states[i]
			if len(list) > 1 {
				mode := g.System.Parts[g.Parts[part]].Automaton.States[state[part]].Mode
				list[1+mode].jointProbs[v] += states[i]
			}
			if k := g.ShockOf(state, part); k != model.None {
				struck[len(g.Groups)+k] = true
			}
		}
		for k := range others {
			if struck[k] || (k < len(g.Groups) && structure.TakesOver(g.Coupled, state, k)) {
				others[k].jointProbs[v] += states[i]
			}
		}
	}

	averageIdenticalParts(g, ofParts)
	// A shock that several submodels share is not reported as an event of this one.
	others = slices.DeleteFunc(others, func(e subevent) bool { return g.SharesShock(e.Event) })
	return append(slices.Concat(ofParts...), others...)
}

// averageIdenticalParts gives the subevents of identical parts of g their mean probabilities, because the lumped chain
// does not tell such parts apart. ofParts holds the subevents of each part.
func averageIdenticalParts(g *structure.Group, ofParts [][]subevent) {
	longest := slices.MaxFunc(ofParts, func(a, b []subevent) int { return len(a) - len(b) })
	for v := range g.Visible { // each value of the block
		for k := range longest {
			g.AverageLumped(func(part int) *float64 {
				if k < len(ofParts[part]) {
					return &ofParts[part][k].jointProbs[v]
				}
				return new(float64) // this part has no k-th subevent
			})
		}
	}
}
