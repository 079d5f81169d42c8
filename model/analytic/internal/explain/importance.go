package explain

import (
	"cmp"
	"math"
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/renewal"
	"nines/model/bdd"
)

// conditionOnBlocks computes the probability that the target is down given each value of each block. It fills downGivenValue and
// riseOverFirstValue.
func (f *failureAnalysis) conditionOnBlocks() {
	down := f.target.Right.Not()
	if f.downGivenValue, f.riseOverFirstValue = f.weights.Given(down); !f.hasScenarios() {
		return
	}
	weight := map[*structure.Block][]float64{} // of each value, over all scenarios
	for _, b := range f.blocks {
		f.downGivenValue[b.First], f.riseOverFirstValue[b.First], weight[b] = make([]float64, len(b.Pi)), make([]float64, len(b.Pi)), make([]float64, len(b.Pi))
	}
	for i := range f.scenarios {
		s := &f.scenarios[i]
		var slopes [][]float64
		s.downGivenValue, slopes = s.Given(down)
		for _, b := range f.blocks {
			if s.downGivenValue[b.First] == nil { // it only acts through the scenarios
				s.downGivenValue[b.First] = slices.Repeat([]float64{s.Prob(down).P}, len(b.Pi))
			}
			for v, p := range s.downGivenValue[b.First] {
				if own, depends := s.Processes[b]; depends { // then its value makes some scenarios likelier than others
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
				given[v] /= cmp.Or(weight[b][v], 1)
				f.riseOverFirstValue[b.First][v] = given[v] - given[0]
			}
		}
	}
}

// importance returns the importance measures of every part and failure mode, the most critical part first. It returns nil if the target is never
// down.
func (f *failureAnalysis) importance() []model.Importance {
	f.conditionOnBlocks()
	if f.downProbability == 0 {
		return nil
	}
	frequencies, total := f.frequencies()
	var all [][]model.Importance // each part with its modes
	for _, b := range f.blocks {
		if b.Population != nil {
			all = append(all, f.importanceOfMembers(b, total)...)
		} else {
			all = append(all, f.importanceOf(b, f.downGivenValue[b.First], f.riseOverFirstValue[b.First], frequencies[b], total))
		}
	}
	slices.SortStableFunc(all, func(x, y []model.Importance) int {
		a, b := &x[0], &y[0]
		return cmp.Or(result.Descending(a.Criticality, b.Criticality), result.Descending(a.Birnbaum, b.Birnbaum), result.CompareEvents(a.Event, b.Event))
	})
	return slices.Concat(all...)
}

// importanceOfMembers returns one importanceOf list for each member of the population b. Members of the same section have equal measures. total
// is as in importanceOf.
func (f *failureAnalysis) importanceOfMembers(b *structure.Block, total float64) (all [][]model.Importance) {
	p, one, right := b.Population, f.average.Pi(b.Member()), f.target.Right
	given := func(working int) *bdd.Weights { // of one member
		return f.Weigh(structure.Override([]*structure.Block{b}, func(*structure.Block) []float64 { return p.ValuesGiven(1, working, one) }, f.average.Pi))
	}
	works, fails := given(1), given(0)
	for _, s := range p.Sections {
		spared, anyway := f.M.And(right.Not(), s.Spared), f.weights.Prob(f.M.And(right.Not(), s.Spared.Not())).P
		loses, gains := f.Swings(f.weights, f.M.And(right, s.Spared), b, one)
		down, slopes := slices.Repeat([]float64{anyway + fails.Prob(spared).P}, len(one)), slices.Repeat([]float64{loses - gains}, len(one))
		down[0], slopes[0] = anyway+works.Prob(spared).P, 0
		first := f.importanceOf(p.One, down, slopes, f.frequencyOfMember(b, s), total)
		for _, part := range s.Parts {
			list := slices.Clone(first)
			for i := range list {
				list[i].Name, list[i].Title = f.Sys.Parts[part].Name, f.Sys.Parts[part].Title
			}
			all = append(all, list)
		}
	}
	return all
}

// importanceOf returns the importance measures of the event "b has failed in any way", followed by those of b's subevents. given[v] is the
// probability that the target is down when b has value v, and slopes[v] is given[v] - given[0]. frequency counts the outages per second that b
// causes, and total all outages of the target per second (0 if unknown).
func (f *failureAnalysis) importanceOf(b *structure.Block, given, slopes []float64, frequency outageFrequency, total float64) []model.Importance {
	pi := f.average.Pi(b)
	// mean takes an event's joint probability with each value. It returns the event's probability and the conditional means of given and slopes. If
	// the event never occurs, it returns their entries for the value otherwise.
	mean := func(in []float64, otherwise int) (p, down, slope float64) {
		if p = process.Sum(in); p == 0 {
			return 0, given[otherwise], slopes[otherwise]
		}
		for v, q := range in {
			down, slope = down+q/p*given[v], slope+q/p*slopes[v]
		}
		return p, down, slope
	}
	subevents := append([]subevent{{f.Subject(b), anyCause, append([]float64{0}, pi[1:]...)}}, f.subevents(b)...)
	var list []model.Importance
	var conditional [][2]float64
	if b.Group != nil && f.hasScenarios() {
		conditional = f.downGivenSubevents(b, len(subevents)-1)
	}
	for k, e := range subevents {
		p, with, rise := mean(e.jointProbs, len(pi)-1)
		rest, without, fall := mean(complement(e.jointProbs, pi), 0)
		if k > 0 && conditional != nil {
			with, without = conditional[k-1][0], conditional[k-1][1]
			rise, fall, rest = with, without, 0
		}
		m := model.Importance{Event: e.Event, Mode: e.cause.mode != model.None, RAW: 1, RRW: 1, Outages: math.NaN()}
		if m.Probability = p; p > 0 || rest > 0 && len(pi) == 2 {
			m.Birnbaum, m.RAW, m.RRW = rise-fall, with/f.downProbability, f.downProbability/without
		}
		m.Criticality = p * m.Birnbaum / f.downProbability
		if m.FussellVesely, m.DIF = m.Criticality, p*m.RAW; total > 0 {
			m.Outages = frequency[e.cause] / total
		}
		list = append(list, m)
	}
	if b.Group != nil && len(b.Group.Groups) == 0 && len(list) > 1 && list[1].Name == list[0].Name { // the part says it all
		return list[1:]
	}
	return list
}

// complement returns, for each value of a block, the probability that the block has the value and an event does not occur. pi holds the
// probabilities of the values, and in their joint probabilities with the event.
func complement(in, pi []float64) []float64 {
	return lists.Tabulate(len(in), func(v int) float64 { return max(pi[v]-in[v], 0) })
}

// downGivenSubevents returns two probabilities for each of the count subevents of the group block b: that the target is down given the subevent,
// and given its absence. Both are averaged over the scenarios.
func (f *failureAnalysis) downGivenSubevents(b *structure.Block, count int) [][2]float64 {
	down, weight := make([][2]float64, count), make([][2]float64, count)
	for _, s := range f.scenarios {
		for k, e := range groupEvents(b.Group, s.StatesOf(b.Group), f.Domains) {
			for side, pi := range [...][]float64{e.jointProbs, complement(e.jointProbs, s.Pi(b))} {
				for v, p := range pi {
					weight[k][side] += s.Weight * p
					down[k][side] += s.Weight * p * s.downGivenValue[b.First][v]
				}
			}
		}
	}
	for k := range down {
		down[k] = [2]float64{down[k][0] / cmp.Or(weight[k][0], 1), down[k][1] / cmp.Or(weight[k][1], 1)}
	}
	return down
}

// A subevent is one way in which a block can have failed. For a part with several failure modes it is a mode. For a dependence group it is a
// member part, a mode of a member, a takeover or a shock.
type subevent struct {
	model.Event
	cause      cause
	jointProbs []float64 // its probability together with each value of the block
}

// A cause identifies a subevent: part is an index into the group's Parts, mode a failure mode, and event an index into structure.Group.Events.
// Fields that do not apply are model.None.
type cause struct{ part, mode, event int }

var anyCause = cause{model.None, model.None, model.None}

func (f *failureAnalysis) subevents(b *structure.Block) []subevent {
	if b.Group != nil {
		return groupEvents(b.Group, b.Group.Steady, f.Domains)
	}
	if b.Part == model.None || f.unrepaired {
		return nil
	}
	modes, a := modeEvents(f.Sys, b.Part, model.None, len(b.Pi)), &f.Sys.Parts[b.Part].Automaton
	if modes != nil {
		for i, p := range renewal.LongRun(a).Pi {
			if mode := a.States[i].Mode; mode != model.None {
				modes[mode].jointProbs[b.ValueOf[i]] += p
			}
		}
	}
	return modes
}

// modeEvents returns a subevent for each failure mode of part, or nil if it has fewer than two. local is the part's index in its group, or
// model.None. Each jointProbs has length values and is left at zero.
func modeEvents(sys *model.System, part, local, values int) (list []subevent) {
	modes := sys.Parts[part].Modes
	for i := 0; i < len(modes) && len(modes) > 1; i++ {
		e := structure.PartEvent(sys, part)
		if e.How, e.Pos = modes[i].Kind.String(), modes[i].Pos; modes[i].Round != nil {
			e.How = "by " + modes[i].Name
		}
		if k := sys.ShockOf(part, i); k != model.None {
			e.How = "by " + structure.ShockEvent(&sys.Shocks[k]).String()
			e.Detail = "from a shock"
			if sys.Shocks[k].Common {
				e.Detail = "from a common cause"
			}
		}
		list = append(list, subevent{e, cause{local, i, model.None}, make([]float64, values)})
	}
	return list
}

// groupEvents returns the subevents of g, given the probability of each state of its chain: each part followed by its modes, then the takeovers
// and shocks. The domains in shared are left out, since they have blocks of their own.
func groupEvents(g *structure.Group, states []float64, shared []int) []subevent {
	values, ofParts := len(g.Visible), make([][]subevent, len(g.Parts))
	for i, part := range g.Parts {
		if !slices.Contains(shared, part) && g.System.Parts[part].Modes != nil {
			whole := subevent{structure.PartEvent(g.System, part), cause{i, model.None, model.None}, make([]float64, values)}
			ofParts[i] = append([]subevent{whole}, modeEvents(g.System, part, i, values)...)
		}
	}
	others := lists.Tabulate(len(g.Groups)+len(g.Shocks), func(k int) subevent {
		return subevent{g.Events()[k], cause{model.None, model.None, k}, make([]float64, values)}
	})
	for i, v := range g.Values {
		state, happens := g.Chain.State(i), make([]bool, len(others))
		for part, list := range ofParts {
			if state[part] == 0 || list == nil {
				continue
			}
			if list[0].jointProbs[v] += states[i]; len(list) > 1 {
				list[1+g.System.Parts[g.Parts[part]].Automaton.States[state[part]].Mode].jointProbs[v] += states[i]
			}
			if k := g.ShockOf(state, part); k != model.None {
				happens[len(g.Groups)+k] = true
			}
		}
		for k := range others {
			if happens[k] || k < len(g.Groups) && structure.TakesOver(g.Coupled, state, k) {
				others[k].jointProbs[v] += states[i]
			}
		}
	}
	for v := range values {
		for k := range slices.MaxFunc(ofParts, func(a, b []subevent) int { return len(a) - len(b) }) {
			g.AverageLumped(func(part int) *float64 {
				if k < len(ofParts[part]) {
					return &ofParts[part][k].jointProbs[v]
				}
				return new(float64)
			})
		}
	}
	return append(slices.Concat(ofParts...), slices.DeleteFunc(others, func(e subevent) bool { return g.SharesShock(e.Event) })...)
}
