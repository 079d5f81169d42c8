package boolean

import (
	"context"
	"math"
	"slices"

	"nines/model/analytic/internal/lists"
	"nines/model/analytic/renewal"

	"nines/model"
	"nines/model/analytic/faulttree"
	"nines/model/analytic/internal/budget"
	"nines/model/analytic/internal/method"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/internal/value"
)

// Sum returns a report on each Boolean target without building a decision diagram. The long-run measures follow from the target's probability and
// its derivatives, which variable elimination gives exactly. Sum returns nil if that takes more memory than a diagram of maxNodes nodes, or if q
// wants measures that it cannot give. If lastResort is set, such measures are noted as absent instead.
func Sum(ctx context.Context, sys *model.System, targets []model.Target, q result.Request, maxNodes int, lastResort bool) []*result.Report {
	t := toFaultTree(sys, targets)
	if t == nil || method.Off(ctx)["sums"] || slices.ContainsFunc(targets, func(t model.Target) bool { return sys.StoreOf(t) != nil }) {
		return nil
	}
	blocks := t.inputBlocks()
	dynamic := slices.ContainsFunc(blocks, func(b *structure.Block) bool { return !b.IsStatic() })
	if !lastResort && (dynamic && !q.LongRun && q.Wants(result.FromStart...) || t.hasOptional && q.Wants(model.Degraded)) {
		return nil
	}
	t.simplify()
	var reports []*result.Report
	numbers := min(1<<24, 2*float64(maxNodes)) // that the tables of all targets may have
	for i, root := range targets {
		sum := t.Eliminate(ctx, t.targetUp[i], numbers)
		if sum == nil {
			return nil
		}
		numbers -= sum.Cost
		inputs := lists.Map(sum.Inputs, func(input int) *structure.Block { return blocks[input] })
		target := &structure.Target{Report: result.New(root)}
		if target.DependOn(inputs); !addLongRun(ctx, target, sum, q, t.hasOptional) {
			return nil
		}
		if q.Wants(result.FromStart...) && target.HasDynamics(result.FromStart) && !(q.LongRun && target.IsRepaired()) {
			if target.Omit(model.TooManyStates, result.FromStart...); !lastResort {
				return nil
			}
		}
		if target.Conclude(); q.Budget && !addBudget(ctx, sys, target, sum) {
			return nil
		}
		reports = append(reports, target.Report)
	}
	return reports
}

// addLongRun adds to t the long-run measures that q wants, and reports whether sum could give them. optional says that some service has an
// optional dependency; model.Degraded is then noted as absent.
func addLongRun(ctx context.Context, t *structure.Target, sum *faulttree.Elimination, q result.Request, optional bool) bool {
	p, err := sum.Prob(ctx, upProbabilities(t.Affecting, 1))
	if err != nil || p.P == 0 || p.Q == 0 { // a sum cannot tell a constant from an underflow
		return false
	}
	up := value.Certainly(p.P, p.Q)
	switch t.AddShares(up, up, value.Interval{}); {
	case !q.Wants(model.Degraded):
	case optional:
		t.Omit(model.TooManyStates, model.Degraded)
	default:
		t.Add(model.Degraded, value.Interval{}, t.Basis)
	}
	if !q.WantsOutages() || !t.HasDynamics(result.OfOutages) {
		return true
	}
	_, given, err := sum.Given(ctx, upProbabilities(t.Affecting, 1))
	if err != nil || !sum.Unate {
		return false
	}
	rate := 0.0 // the sum of failure frequency times Birnbaum importance
	for k, b := range t.Affecting {
		rate += b.Leaving(0) * math.Abs(given[k].Q-given[k].P)
	}
	t.AddOutages(value.Exactly(rate), value.Exactly(rate), up)
	return true
}

// addBudget finds the Shapley values as the package budget does, from the derivatives of the sum. It reports false if ctx ends.
func addBudget(ctx context.Context, sys *model.System, t *structure.Target, sum *faulttree.Elimination) bool {
	tally := budget.NewTally(sys, t.Target)
	for _, points := range budget.Points {
		times, weights := renewal.Gauss([]float64{0, 1}, points)
		shares, total := make([]float64, len(t.Affecting)), 0.0
		for k, factor := range times {
			_, given, err := sum.Given(ctx, upProbabilities(t.Affecting, factor))
			if err != nil {
				return false
			}
			for i, b := range t.Affecting {
				share := weights[k] * structure.Failed(b.Pi) * (given[i].Q - given[i].P)
				shares[i], total = shares[i]+share, total+share
			}
		}
		if tally.Incomplete = !budget.AddsUp(total, t.Down, points); !tally.Incomplete {
			for i, b := range t.Affecting {
				if math.Abs(shares[i]) > 1e-15*structure.Failed(b.Pi)*t.Down { // less is rounding error
					tally.AddPart(b.Part, shares[i])
				}
			}
			break
		}
	}
	tally.Report(t.Report, t.Down*model.Year)
	return true
}
