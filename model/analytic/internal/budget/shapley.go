package budget

import (
	"math"
	"slices"

	"nines/model/analytic/internal/lists"
	"nines/model/analytic/renewal"

	"nines/model"
	"nines/model/analytic/internal/longrun"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/structure"
	"nines/model/bdd"
)

// The share of a block is its Shapley value (Shapley, A value for n-person games, 1953) in the game in which a set of blocks is worth
// the unavailability U if only they ever fail. By Owen's multilinear extension (Management Science 18, 1972) that of block i is
//
//	∫ q_i * dU/dq_i dt, t from 0 to 1, all q scaled by t
//
// where q_i is the probability that i has failed. U is a polynomial in t, so Gauss-Legendre quadrature converges fast. A point
// costs two passes over the diagram, however many blocks there are.

// Points lists the numbers of quadrature points that are tried in turn, until AddsUp accepts the result.
var Points = []int{4, 8, 16, 32, 64}

// AddsUp reports whether total, the sum of the shares from a quadrature with the given number of points, matches the unavailability down. The
// relative tolerance is 1e-12, or 1e-9 for the last of Points.
func AddsUp(total, down float64, points int) bool {
	off := math.Abs(total/down - 1)
	return off <= 1e-12 || points == Points[len(Points)-1] && off <= 1e-9
}

// Scaled returns a copy of pi, the probabilities of a block's values, with every failure probability multiplied by t. The rest goes to value 0
// (no failure).
func Scaled(pi []float64, t float64) []float64 {
	p := process.Scaled(pi, t)
	p[0] += 1 - t
	return p
}

// A Divider divides the unavailability of the targets of one structure among its causes.
type Divider struct {
	*structure.Structure
	causesByGroup map[*structure.Group]*stateCauses // cache, valid for the most recent target
}

// NewDivider returns a divider for a structure.
func NewDivider(s *structure.Structure) *Divider {
	return &Divider{s, map[*structure.Group]*stateCauses{}}
}

// A Share is the unavailability of a target in one scenario, and the tally that it goes to.
type Share struct {
	Of    *structure.Target
	Down  float64
	Tally *Tally
}

// Divide divides each of shares among its causes in scenario s, and adds the amounts, times s.Weight, to the share's tally. If the amounts do not
// add up, or the context ends first, the tally is marked Incomplete.
func (d *Divider) Divide(shares []Share, s *longrun.Scenario) {
	open := lists.Filter(shares, func(share Share) bool { return share.Down > 0 })
	for _, points := range Points {
		if len(open) == 0 || d.Ctx.Err() != nil {
			break
		}
		var rest []Share
		for i, found := range d.shapley(open, s, points) {
			if share := open[i]; AddsUp(found.total, share.Down, points) {
				d.addCauses(share.Tally, share.Of, found, s)
			} else {
				rest = append(rest, share)
			}
		}
		open = rest
	}
	for _, share := range open {
		share.Tally.Incomplete = true
	}
}

// A shapleyValues holds the Shapley values of one target.
type shapleyValues struct {
	blocks    [][]float64 // indexed like Target.Affecting, then by value (group) or section (population); other blocks use entry 0
	lostCalls []float64   // by index of Structure.Losses
	overload  float64     // the requests that are shed even when nothing has failed
	total     float64
}

// shapley returns the Shapley values of the target of each share in scenario s. It uses the given number of quadrature points on each panel, see
// panelEnds.
func (d *Divider) shapley(shares []Share, s *longrun.Scenario, points int) []shapleyValues {
	targets := lists.Map(shares, func(share Share) *structure.Target { return share.Of })
	times, weights := renewal.Gauss(panelEnds(targets, s), points)
	at, under := make([]*bdd.Weights, len(times)), make([][]bdd.Prob, len(times))
	for k, t := range times {
		under[k] = d.Vars(d.CoinsLosing(t), func(b *structure.Block) []float64 { return b.FromMember(Scaled(s.Pi(b.Member()), t)) })
		at[k] = d.M.Weigh(under[k])
	}
	birnbaum, all := d.Birnbaum(targets, under, at), make([]shapleyValues, len(targets))
	var perfect *bdd.Weights
	if d.Sheds() {
		perfect = d.WeighLossless(structure.Perfect)
	}
	for i, t := range targets {
		if d.Ctx.Err() != nil {
			break
		}
		x := &all[i]
		x.blocks, x.lostCalls = make([][]float64, len(t.Affecting)), make([]float64, len(d.Losses.Keys))
		slopes, drops := birnbaum(i)
		for j, b := range t.Affecting {
			pi := s.Pi(b.Member())
			if x.blocks[j] = make([]float64, len(b.Pi)); b.Population != nil {
				x.blocks[j] = make([]float64, len(b.Population.Sections))
			}
			for k, slope := range slopes {
				switch {
				case b.Population != nil:
					for n, section := range b.Population.Sections {
						loses, gains := d.Swings(at[k], d.M.And(t.Right, section.Spared), b, Scaled(pi, times[k]))
						x.blocks[j][n] += weights[k] * structure.Failed(pi) * (loses - gains) * float64(len(section.Parts))
					}
				case b.Group != nil:
					for v, p := range pi[1:] {
						x.blocks[j][v+1] += weights[k] * p * drops[k][b.First+v]
					}
				default:
					x.blocks[j][0] += weights[k] * slope[b.First] * structure.Failed(pi)
				}
			}
			x.total += process.Sum(x.blocks[j])
		}
		for k, slope := range slopes {
			for _, call := range d.Lossy {
				for cause, share := range call.Shares {
					x.lostCalls[cause] += share * weights[k] * slope[call.Coin] * d.Coins[call.Coin].Q
				}
			}
		}
		if perfect != nil {
			x.overload = perfect.Prob(t.Right).Q
		}
		x.total += process.Sum(x.lostCalls) + x.overload
	}
	return all
}

// panelEnds returns the sorted ends of the panels (subintervals) into which the range 0 <= t <= 1 is split for quadrature. It splits where the
// expected number of failures in a population reaches a threshold, and ten standard deviations before and after.
func panelEnds(targets []*structure.Target, s *longrun.Scenario) []float64 {
	ends := []float64{0, 1}
	for _, t := range targets {
		for _, b := range t.Affecting {
			if b.Population == nil {
				continue
			}
			q, last := structure.Failed(s.Pi(b.Member())), 0.0
			for _, n := range b.Population.Thresholds {
				fatal := float64(n.Of-n.Least+1) / float64(n.Of) // share of the members
				if middle, width := fatal/q, math.Sqrt(fatal*(1-fatal)/float64(n.Of))/q; !(middle-last < width) {
					ends, last = append(ends, middle-10*width, middle, middle+10*width), middle
				}
			}
		}
	}
	ends = slices.DeleteFunc(ends, func(t float64) bool { return !(0 <= t && t <= 1) })
	slices.Sort(ends)
	return slices.Compact(ends)
}

// addCauses attributes x, the Shapley values of t in scenario s, to named causes and adds them to tally, weighted by s.Weight.
func (d *Divider) addCauses(tally *Tally, t *structure.Target, x shapleyValues, s *longrun.Scenario) {
	var needs *dependencies
	for i, b := range t.Affecting {
		switch shares := process.Scaled(x.blocks[i], s.Weight); {
		case b.Group != nil:
			if needs == nil {
				needs = dependenciesOf(d.Sys, t.Target)
			}
			d.addGroup(tally, b.Group, shares, s.StatesOf(b.Group), needs)
		case b.Population != nil:
			for k, section := range b.Population.Sections {
				for _, part := range section.Parts {
					tally.addFailures(part, shares[k]/float64(len(section.Parts)))
				}
			}
		case b.Part != model.None:
			tally.AddPart(b.Part, shares[0])
		default:
			tally.add(d.Subject(b), d.Sys.Deploys[b.Deploys].Service, shares[0])
		}
	}
	for i, cause := range d.Losses.Keys {
		owner := model.None
		if cause.Cause == "errors" && cause.Name == t.Target.Name {
			owner = tally.ownerOfOwnParts
		}
		if x.lostCalls[i] != 0 {
			tally.add(cause, owner, s.Weight*x.lostCalls[i])
		}
	}
	if x.overload > 0 { // divided among the overloaded nodes by the share that each sheds
		perfect, nodes := d.WeighLossless(structure.Perfect), d.Overloaded(t.Target)
		shed := lists.Map(nodes, func(node int) float64 {
			if d.Sys.Nodes[node].Kind == model.Service {
				return perfect.Prob(d.Admitted[node]).Q
			}
			return perfect.Prob(d.M.And(d.Admitted[node], d.OK(node))).Q
		})
		for i, node := range nodes {
			if shed[i] > 0 {
				tally.add(model.Event{Name: d.CapacityName(node), Cause: "demand", Pos: d.Sys.Nodes[node].Pos}, model.None, s.Weight*x.overload*shed[i]/process.Sum(shed))
			}
		}
	}
}
