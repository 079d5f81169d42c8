package budget

import (
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/longrun"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/renewal"
	"nines/model/bdd"
)

// This file divides the unavailability of a system or service among independent causes. Each cause is a
// [structure.Block], such as one component or a group of interacting components.
//
// The share of a block is its Shapley value (Shapley, A value for n-person games, 1953). The value of a coalition of
// blocks is the unavailability U if only those blocks ever fail. By Owen's multilinear extension (Management Science
// 18, 1972), the share of block i is
//
//	∫ q_i * dU/dq_i dt, t from 0 to 1, all q scaled by t
//
// where q_i is the probability that i has failed. U is a polynomial in t, so Gauss-Legendre quadrature converges fast.
// Each quadrature point costs two passes over the decision diagram, however many blocks there are.

// Points lists the numbers of quadrature points that are tried in turn, until AddsUp accepts the result.
var Points = []int{4, 8, 16, 32, 64}

// AddsUp reports whether total, the sum of the shares from a quadrature with the given number of points, matches the
// unavailability down. The relative tolerance is 1e-12, or 1e-9 for the last of Points.
func AddsUp(total, down float64, points int) bool {
	off := math.Abs(total/down - 1)
	if points == Points[len(Points)-1] {
		return off <= 1e-9
	}
	return off <= 1e-12
}

// Scaled returns a copy of pi, the probabilities of a block's values, with every failure probability multiplied by t.
// The remaining probability goes to value 0 (no failure).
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

// NewDivider returns a Divider for the systems and services in s.
func NewDivider(s *structure.Structure) *Divider {
	return &Divider{Structure: s, causesByGroup: map[*structure.Group]*stateCauses{}}
}

// A Share is an amount of unavailability that is to be divided among its causes.
type Share struct {
	Of    *structure.Target
	Down  float64 // the unavailability of the target in one scenario
	Tally *Tally  // receives the result
}

// Divide divides the unavailability of each Share among its causes, by their Shapley values in scenario s. It
// multiplies the values by s.Weight and adds them to Share.Tally. It marks a tally Incomplete if the values do not add
// up to Share.Down, or if the context ends first.
func (d *Divider) Divide(shares []Share, s *longrun.Scenario) {
	var open []Share // the shares that are not divided yet
	for _, share := range shares {
		if share.Down > 0 {
			open = append(open, share)
		}
	}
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
	blocks    [][]float64 // indexed like Target.Affecting; see blockValues for the second index
	lostCalls []float64   // by index of Structure.Losses
	overload  float64     // the share of requests that is shed even when nothing has failed
	total     float64     // the sum of all the above
}

// A quadrature holds the points of the integral over t, the factor that scales all failure probabilities.
type quadrature struct {
	factors []float64 // t at each point
	weights []float64
	diagram []*bdd.Weights // the probabilities in the decision diagram at each point
}

// shapley returns the Shapley values in scenario s for each element of shares. points is the number of quadrature
// points on each panel; see panelEnds.
func (d *Divider) shapley(shares []Share, s *longrun.Scenario, points int) []shapleyValues {
	targets := make([]*structure.Target, len(shares))
	for i, share := range shares {
		targets[i] = share.Of
	}
	var q quadrature
	q.factors, q.weights = renewal.Gauss(panelEnds(targets, s), points)
	q.diagram = make([]*bdd.Weights, len(q.factors))
	vars := make([][]bdd.Prob, len(q.factors))
	for k, t := range q.factors {
		// Scale the probabilities of all lost calls and all failures by t. In a population of identical components,
		// that applies to each member.
		vars[k] = d.Vars(d.CoinsLosing(t), func(b *structure.Block) []float64 {
			oneMember := Scaled(s.Pi(b.Member()), t)
			return b.FromMember(oneMember)
		})
		q.diagram[k] = d.M.Weigh(vars[k])
	}
	// birnbaum(i) returns the Birnbaum importances for target i, in the two forms that blockValues takes.
	birnbaum := d.Birnbaum(targets, vars, q.diagram)
	// If a node can shed requests, perfect holds the probabilities for a system in which nothing fails.
	var perfect *bdd.Weights
	if d.Sheds() {
		perfect = d.WeighLossless(structure.Perfect)
	}

	all := make([]shapleyValues, len(targets))
	for i, t := range targets {
		if d.Ctx.Err() != nil {
			break
		}
		x := &all[i]
		x.blocks = make([][]float64, len(t.Affecting))
		x.lostCalls = make([]float64, len(d.Losses.Keys))
		slopes, drops := birnbaum(i)
		for j, b := range t.Affecting {
			x.blocks[j] = d.blockValues(t, b, s.Pi(b.Member()), &q, slopes, drops)
			x.total += process.Sum(x.blocks[j])
		}
		d.addLostCalls(x.lostCalls, q.weights, slopes)
		if perfect != nil {
			// Right is "a request succeeds", so Q is the share of the requests that fail.
			x.overload = perfect.Prob(t.Right).Q
		}
		x.total += process.Sum(x.lostCalls) + x.overload
	}
	return all
}

// addLostCalls adds to byCause the Shapley value of each cause of lost calls. weights holds the weight of each
// quadrature point. slopes holds the derivatives of the probability of success, by point and then by variable.
func (d *Divider) addLostCalls(byCause, weights []float64, slopes [][]float64) {
	// Each call that may be lost has the variable call.Coin, which is false with the probability Q of a loss.
	// call.Shares divides these losses among their causes.
	for k, slope := range slopes {
		for _, call := range d.Lossy {
			for cause, share := range call.Shares {
				byCause[cause] += share * weights[k] * slope[call.Coin] * d.Coins[call.Coin].Q
			}
		}
	}
}

// blockValues returns the Shapley values of block b for target t. The entries of the result depend on the kind of b:
//   - A population of identical components has one for each section, which holds the members in one failure domain.
//   - A group of interacting components, or a part with several failed conditions, has one for each value of b.
//   - Any other block has its whole share in entry 0.
//
// pi is the distribution of b, or of one member if b is a population.
//
// slopes and drops are indexed by quadrature point, and then by variable. A slope is the derivative of the probability
// of success with respect to the variable's probability. A drop is the amount by which the probability of success
// falls when a block goes from value 0 to a failed value. drops may be nil.
func (d *Divider) blockValues(t *structure.Target, b *structure.Block, pi []float64, q *quadrature,
	slopes, drops [][]float64) []float64 {
	count := len(b.Pi)
	if b.Population != nil {
		count = len(b.Population.Sections)
	}
	values := make([]float64, count)
	for k, slope := range slopes {
		switch {
		case b.Population != nil:
			for n, section := range b.Population.Sections {
				// A member's failure matters only while nothing else takes its section down.
				succeedsAndSpared := d.M.And(t.Right, section.Spared)
				// These are the probabilities that the failure makes a request fail (loses) or succeed (gains).
				loses, gains := d.Swings(q.diagram[k], succeedsAndSpared, b, Scaled(pi, q.factors[k]))
				values[n] += q.weights[k] * structure.Failed(pi) * (loses - gains) * float64(len(section.Parts))
			}
		case hasSeveralFailures(b) && drops == nil: // a diagram that is split into modules provides only slopes
			ownDrops := dropsFromSlopes(slope[b.First:], Scaled(pi, q.factors[k]))
			addDrops(values, pi, ownDrops, q.weights[k])
		case b.Group != nil, hasSeveralFailures(b):
			addDrops(values, pi, drops[k][b.First:], q.weights[k])
		default: // the block has a single variable
			values[0] += q.weights[k] * slope[b.First] * structure.Failed(pi)
		}
	}
	return values
}

// addDrops adds one quadrature point of the given weight to the Shapley values of the failed values 1, 2, ... of a
// block. pi is the distribution of the block. drops[v-1] is how much value v lowers the probability of success.
func addDrops(values, pi, drops []float64, weight float64) {
	for v := 1; v < len(pi); v++ {
		values[v] += weight * pi[v] * drops[v-1]
	}
}

// dropsFromSlopes returns the drop of each value of a block after the first. The drop of a value is how much less
// likely a request is to succeed with that value than with value 0. pi is the distribution of the block.
//
// The block is encoded as a chain of binary variables (see structure.Encode). Variable v decides between value v and
// the later values. slopes[v] is the derivative of the probability of success with respect to that variable.
func dropsFromSlopes(slopes, pi []float64) []float64 {
	drops := make([]float64, len(pi)-1)
	mean := slopes[0] // the mean drop of the values from v on
	for v := 1; v < len(pi)-1; v++ {
		// reached is the probability that the block has value v or a later one.
		reached := process.Sum(pi[v:])
		if reached == 0 {
			return drops
		}
		gap := slopes[v] / reached // the mean drop of the values after v, minus the drop of v
		drops[v-1] = mean - process.Sum(pi[v+1:])/reached*gap
		mean += pi[v] / reached * gap
	}
	drops[len(drops)-1] = mean
	return drops
}

// panelEnds returns the sorted ends of the panels (subintervals) into which the range 0 <= t <= 1 is split for
// quadrature.
//
// Suppose that 90 of 100 identical components must work. The integrand then has a narrow peak at the t for which 11
// of them are expected to fail. The range is split at each such peak, and ten standard deviations before and after it.
func panelEnds(targets []*structure.Target, s *longrun.Scenario) []float64 {
	const deviations = 10 // standard deviations from a peak to the splits before and after it
	ends := []float64{0, 1}
	for _, t := range targets {
		for _, b := range t.Affecting {
			if b.Population == nil {
				continue
			}
			q := structure.Failed(s.Pi(b.Member()))
			lastPeak := 0.0
			for _, threshold := range b.Population.Thresholds {
				// The threshold asks for at least Least working members out of Of.
				members := float64(threshold.Of)
				fatal := float64(threshold.Of-threshold.Least+1) / members // the share that must fail to miss it
				// The t at which that share is expected to fail, and its binomial standard deviation.
				peak := fatal / q
				width := math.Sqrt(fatal*(1-fatal)/members) / q
				// Skip a peak that is within one standard deviation of the previous peak.
				if peak-lastPeak < width {
					continue
				}
				ends = append(ends, peak-deviations*width, peak, peak+deviations*width)
				lastPeak = peak
			}
		}
	}
	ends = slices.DeleteFunc(ends, func(t float64) bool { return !(0 <= t && t <= 1) })
	slices.Sort(ends)
	return slices.Compact(ends)
}

// addCauses attributes x, the Shapley values of t in scenario s, to named causes. It adds them to tally, weighted by
// s.Weight. Bad deploys, lost calls and overload are causes of their own. The members of a population's section get
// equal shares. For a group of interacting components, see addGroup.
func (d *Divider) addCauses(tally *Tally, t *structure.Target, x shapleyValues, s *longrun.Scenario) {
	var needs *model.Needs
	for i, b := range t.Affecting {
		shares := process.Scaled(x.blocks[i], s.Weight)
		switch {
		case b.Group != nil:
			if needs == nil {
				needs = d.Sys.NeedsOf(t.Target.Node)
			}
			d.addGroup(tally, b.Group, shares, s.StatesOf(b.Group), needs)
		case b.Population != nil:
			for k, section := range b.Population.Sections {
				for _, part := range section.Parts {
					tally.AddPart(part, shares[k]/float64(len(section.Parts)))
				}
			}
		case b.Part != model.None:
			addPart(tally, b, shares)
		default: // bad deploys
			tally.add(d.Subject(b), d.Sys.Deploys[b.Deploys].Service, shares[0])
		}
	}
	for i, cause := range d.Losses.Keys {
		if x.lostCalls[i] != 0 {
			tally.add(cause, d.Sys.OwnerOfLoss(cause, t.Target), s.Weight*x.lostCalls[i])
		}
	}
	if x.overload > 0 {
		d.addOverload(tally, t, s.Weight*x.overload)
	}
}

// hasSeveralFailures reports whether b represents a single component with more than one failed condition that the rest
// of the system can tell apart, such as down and answering wrongly.
func hasSeveralFailures(b *structure.Block) bool {
	return b.Part != model.None && len(b.Pi) > 2
}

// addPart adds the Shapley values of the independent part b, as blockValues returns them, to tally. If b has several
// failed values, shares[v] goes to the part's states with value v. Otherwise shares[0] goes to all its failed states.
func addPart(tally *Tally, b *structure.Block, shares []float64) {
	if !hasSeveralFailures(b) {
		tally.addStates(b.Part, shares[0], func(state int) bool { return b.ValueOf[state] != 0 })
		return
	}
	for value, share := range shares {
		if share != 0 {
			tally.addStates(b.Part, share, func(state int) bool { return b.ValueOf[state] == value })
		}
	}
}

// addOverload adds to tally the unavailability overload, which t has even when nothing has failed. It divides the
// amount among the overloaded nodes, in proportion to the share of requests that each node sheds.
func (d *Divider) addOverload(tally *Tally, t *structure.Target, overload float64) {
	perfect := d.WeighLossless(structure.Perfect)
	nodes := d.Overloaded(t.Target)
	shed := make([]float64, len(nodes))
	for i, node := range nodes {
		admitted := d.Admitted[node] // true if the node does not shed the request
		// That covers only services. An overloaded pool shows up as failed requests instead.
		if d.Sys.Nodes[node].Kind != model.Service {
			admitted = d.M.And(admitted, d.OK(node))
		}
		shed[i] = perfect.Prob(admitted).Q
	}
	for i, node := range nodes {
		if shed[i] > 0 {
			tally.add(d.Sys.DemandEvent(node), model.None, overload*shed[i]/process.Sum(shed))
		}
	}
}
