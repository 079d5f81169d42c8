package explain

import (
	"context"
	"math/big"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/lists"
	"nines/model/analytic/internal/structure"
	"nines/model/bdd"
)

// This file asks what happens if a given set of components or failure domains is down, such as any one zone. It uses a
// decision diagram in which each of them is a [structure.Block] with only two values.

// The values of a block.
const (
	blockUp   = 0
	blockDown = 1
)

// MostWays is the most combinations of failures that a verdict on a `survives` requirement lists.
const MostWays = 6

// Survives judges the `survives` requirement r; see analytic.Survives. The requirement lists some parts, and a number
// of them that fail. It is met if the target stays up for every choice of the failed parts. Nothing else fails, and all
// failovers are taken to be over.
//
// A failing verdict lists up to MostWays failing combinations, and the share of requests that still succeed. Survives
// returns an error if the decision diagram reaches a limit or ctx ends.
func Survives(ctx context.Context, sys *model.System, r *model.Requirement,
	limits structure.Limits) (model.Verdict, error) {
	t := sys.Targets[r.Target]
	loss := r.Survives
	// Build a diagram in which only these parts can fail, and all failovers are over.
	s, err := structure.BuildSettled(ctx, sys, loss.Parts, []model.Target{t}, limits)
	if err != nil {
		return model.Verdict{}, err
	}
	// Find the states in which exactly loss.Count parts are down. The diagram omits the parts that the target does not
	// depend on. Those may be among the failed ones, so the diagram may show fewer failures.
	irrelevant := len(loss.Parts) - len(s.Blocks)
	failures := areDown(s, s.Blocks)
	notTooMany := s.M.AtLeast(loss.Count+1, failures).Not()
	enough := s.M.AtLeast(loss.Count-irrelevant, failures)
	combinations := s.M.And(notTooMany, enough)
	down := s.Up(t.Node, t.UpAt).Not() // UpAt is the share of requests that must succeed
	if s.M.And(down, combinations) == bdd.False {
		return model.Verdict{Requirement: r, Status: model.Pass}, s.M.Err()
	}

	ways, count := failingCombinations(s, down, combinations, loss.Count)
	// Answered and AtBest are the lowest and the highest share of requests that succeed in a failing combination.
	v := model.Verdict{Requirement: r, Status: model.Fail, Ways: count, Answered: 1}
	for _, blocks := range ways {
		share := successShareWithout(s, t.Node, blocks)
		v.AtBest = max(v.AtBest, share)
		v.Answered = min(v.Answered, share)
		names := make([]string, len(blocks))
		for i, b := range slices.SortedFunc(slices.Values(blocks), byPart) {
			names[i] = sys.Parts[b.Part].Name
		}
		v.Broken = append(v.Broken, names)
	}

	v.Answered = lowestSuccessShare(s, t.Node, combinations, v.Answered)
	return v, s.M.Err()
}

// lowestSuccessShare returns the lowest share of successful requests to node in the states in which combinations is
// true. known is the share in one such state. It repeatedly looks for a state that is worse than the worst so far.
// After MostWays tries, or if the state found is no worse after all, it assumes that no request succeeds.
func lowestSuccessShare(s *structure.Structure, node int, combinations bdd.Ref, known float64) float64 {
	lowest := known
	for tries := 0; lowest > 0 && s.M.Err() == nil; tries++ {
		worse := s.M.And(s.Up(node, lowest).Not(), combinations)
		if worse == bdd.False {
			break
		}
		share := successShareWithout(s, node, oneCombination(s, worse))
		if share < lowest && tries < MostWays {
			lowest = share
		} else {
			lowest = 0
		}
	}
	return lowest
}

// byPart orders blocks by the index of their part.
func byPart(a, b *structure.Block) int { return a.Part - b.Part }

// areDown returns, for each of blocks, the function that is true when it has failed. The blocks must have two values.
func areDown(s *structure.Structure, blocks []*structure.Block) []bdd.Ref {
	failures := make([]bdd.Ref, len(blocks))
	for i, b := range blocks {
		failures[i] = s.M.Literal(b.First).Not() // the block's only variable is true while it is up
	}
	return failures
}

// failingCombinations lists up to MostWays combinations of failed parts that take the target down, and counts all of
// them. The arguments down and combinations are sets of states: those in which the target is down, and those that the
// requirement covers. order is the number of failures that the target must survive.
//
// Usually no failure can bring the target back up (it is coherent). The combinations are then the minimal cut sets with
// at most order parts. Otherwise they come from the states that are in both sets, and count is nil if there are more
// than MostWays.
func failingCombinations(s *structure.Structure, down, combinations bdd.Ref,
	order int) (ways [][]*structure.Block, count *big.Int) {
	blocks := s.Support(down)
	choices := make([]bdd.Choice, len(blocks))
	for i, b := range blocks {
		// A Choice lists the values of a block. Group is the block's first variable in the diagram.
		choices[i] = bdd.Choice{Group: b.First, Values: []int{blockUp, blockDown}}
	}
	if s.M.Coherent(down, choices) {
		sets := bdd.NewFamilies(bdd.Options{Context: s.Ctx})
		all := sets.Minimal(s.M, down, choices, order)
		equalWeights := slices.Repeat([]float64{0.5}, len(blocks)) // so the smallest sets come first
		for _, set := range sets.Best(all, equalWeights, MostWays) {
			ways = append(ways, lists.Pick(blocks, set))
		}
		return ways, sets.Count(all)
	}
	left := s.M.And(down, combinations)
	for left != bdd.False {
		if len(ways) == MostWays {
			return ways, nil
		}
		failed := oneCombination(s, left)
		ways = append(ways, failed)
		// Exclude the states in which all of these parts are down.
		left = s.M.And(left, s.M.And(areDown(s, failed)...).Not())
	}
	return ways, big.NewInt(int64(len(ways)))
}

// oneCombination picks one state in which f is true, and returns the parts that are down in it. Wherever it has a
// choice, it leaves a part up.
func oneCombination(s *structure.Structure, f bdd.Ref) (down []*structure.Block) {
	for f != bdd.True {
		b := s.BlockOf[s.M.Top(f)]  // the first block that f depends on
		given := s.Cases(f, b, nil) // f for each value of b
		f = given[blockUp]
		if f == bdd.False {
			f = given[blockDown]
			down = append(down, b)
		}
	}
	return down
}

// successShareWithout returns the share of successful requests to node while the given blocks are down and all others
// are up.
func successShareWithout(s *structure.Structure, node int, down []*structure.Block) float64 {
	failed := func(b *structure.Block) []float64 { return b.Always(blockDown) }
	onlyTheseDown := s.Weigh(structure.Override(down, failed, structure.Perfect))
	succeeds := s.Delivered(node) // ignores calls that are lost in transit
	return onlyTheseDown.Prob(succeeds).P
}

// onlyDomainsFail returns the structure of targets in a version of sys in which only failure domains can be down, and
// all failovers are over. It returns nil if sys has no failure domains.
func onlyDomainsFail(ctx context.Context, sys *model.System, targets []model.Target,
	limits structure.Limits) (*structure.Structure, error) {
	var domains []int
	for i := range sys.Parts {
		if sys.Parts[i].Kind == model.Domain {
			domains = append(domains, i)
		}
	}
	if domains == nil {
		return nil, nil
	}
	return structure.BuildSettled(ctx, sys, domains, targets, limits)
}

// lossesOf describes, for each failure domain that the target t depends on, what happens while only that domain is
// down. Each Loss tells whether t is up and which share of its requests succeed. It also names the components of t in
// the domain, and says which of these are single points of failure.
//
// e holds the basic events of t, and singles holds its single points of failure. d is the result of onlyDomainsFail.
// If d is nil, lossesOf returns nil.
func lossesOf(d *structure.Structure, t model.Target, e *events, singles []model.Single) (losses []model.Loss) {
	if d == nil {
		return nil
	}
	inside := map[int][]string{} // by domain: the parts in it that the target depends on
	for _, b := range e.blocks {
		if b.Group != nil {
			continue
		}
		for _, part := range b.Parts() {
			for _, domain := range e.Sys.Enclosing(part) {
				inside[domain] = append(inside[domain], e.Sys.Parts[part].Name)
			}
		}
	}
	up := d.Up(t.Node, t.UpAt)
	succeeds := d.OK(t.Node)
	allUp := d.Weigh(structure.Perfect)
	// Given returns the probability of a function for each value of each block, so one pass serves all domains. The
	// result is indexed by the block's first variable. The entry of a block that makes no difference is nil.
	upGiven, _ := allUp.Given(up)
	succeedsGiven, _ := allUp.Given(succeeds)
	for _, b := range slices.SortedFunc(slices.Values(d.Blocks), byPart) {
		if inside[b.Part] == nil && upGiven[b.First] == nil {
			continue
		}
		// whileDown returns the probability of f while only the domain b is down.
		whileDown := func(f bdd.Ref, given [][]float64) float64 {
			if given[b.First] == nil { // the domain makes no difference
				return allUp.Prob(f).P
			}
			return min(given[b.First][blockDown], 1)
		}
		loss := model.Loss{
			Domain:   structure.PartEvent(d.Sys, b.Part),
			Up:       whileDown(up, upGiven) > 0.5, // the probability is 0 or 1
			Answered: whileDown(succeeds, succeedsGiven),
			Inside:   inside[b.Part],
		}
		for _, single := range singles {
			if slices.Contains(loss.Inside, single.Name) {
				loss.Alone = append(loss.Alone, single.Name)
			}
		}
		losses = append(losses, loss)
	}
	return losses
}
