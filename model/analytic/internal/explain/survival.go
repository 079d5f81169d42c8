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

// MostWays is the most combinations of failures that a verdict on a `survives` requirement lists.
const MostWays = 6

// Survives judges the `survives` requirement r; see analytic.Survives. It passes if the target stays up whichever
// r.Survives.Count of the listed parts fail, while nothing else fails and all failovers are over. A failing verdict
// lists up to MostWays failing combinations, and the share of requests that still succeed. Survives returns an error if
// the decision diagram reaches a limit or ctx ends.
func Survives(ctx context.Context, sys *model.System, r *model.Requirement, limits structure.Limits) (model.Verdict, error) {
	t := sys.Targets[r.Target]
	loss := r.Survives
	s, err := structure.BuildSettled(ctx, sys, loss.Parts, []model.Target{t}, limits)
	if err != nil {
		return model.Verdict{}, err
	}
	// Exactly loss.Count parts fail. A part that the target depends on has a block, which is its variable in the
	// diagram. The other parts are irrelevant, but they may be among the failed ones.
	irrelevant := len(loss.Parts) - len(s.Blocks)
	failures := areDown(s, s.Blocks)
	notTooMany := s.M.AtLeast(loss.Count+1, failures).Not() // s.M builds Boolean functions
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

	// Look for a combination that fails more requests than those listed. After a few tries, assume the worst.
	for tries := 0; v.Answered > 0 && s.M.Err() == nil; tries++ {
		worse := s.M.And(s.Up(t.Node, v.Answered).Not(), combinations)
		if worse == bdd.False {
			break
		}
		if share := successShareWithout(s, t.Node, oneCombination(s, worse)); share < v.Answered && tries < MostWays {
			v.Answered = share
		} else {
			v.Answered = 0
		}
	}
	return v, s.M.Err()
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

// failingCombinations lists up to MostWays combinations of failed parts that make the function down true, and counts
// all of them. The method depends on whether down is coherent, which means that no failure brings the target up.
//
// If it is, the combinations are the minimal cut sets of at most order parts. Otherwise they come from the states in
// which both down and combinations hold, and count is nil if there are more than MostWays.
func failingCombinations(s *structure.Structure, down, combinations bdd.Ref, order int) (ways [][]*structure.Block, count *big.Int) {
	blocks := s.Support(down)
	choices := make([]bdd.Choice, len(blocks))
	for i, b := range blocks {
		choices[i] = bdd.Choice{Group: b.First, Values: []int{0, 1}}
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

// oneCombination returns the parts that are down in one state in which f holds. It prefers parts that are up.
func oneCombination(s *structure.Structure, f bdd.Ref) (down []*structure.Block) {
	for f != bdd.True {
		b := s.BlockOf[s.M.Top(f)]  // the first block that f depends on
		given := s.Cases(f, b, nil) // f with b up (index 0) and with b down (index 1)
		f = given[0]
		if f == bdd.False {
			f = given[1]
			down = append(down, b)
		}
	}
	return down
}

// successShareWithout returns the share of successful requests to node while exactly the blocks in down have failed.
func successShareWithout(s *structure.Structure, node int, down []*structure.Block) float64 {
	failed := func(b *structure.Block) []float64 { return b.Always(1) } // value 1 means down
	// Give the blocks in down certain failure and all others none. Delivered ignores calls that are lost in transit.
	return s.Weigh(structure.Override(down, failed, structure.Perfect)).Prob(s.Delivered(node)).P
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

// lossesOf returns one Loss for each failure domain that the target t depends on. It tells whether t is up and which
// share of its requests succeed while only that domain is down. It also names the parts of t inside the domain, and
// those of them that are in singles, the single points of failure of t. e holds the basic events of t.
//
// d is the result of onlyDomainsFail. If it is nil, so is the result. Two passes over its diagram serve all domains.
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
	// Given returns the probability of a function for each value of each block, indexed by the block's first variable.
	// The entry of a block that makes no difference is nil.
	upGiven, _ := allUp.Given(up)
	succeedsGiven, _ := allUp.Given(succeeds)
	for _, b := range slices.SortedFunc(slices.Values(d.Blocks), byPart) {
		if inside[b.Part] == nil && upGiven[b.First] == nil {
			continue
		}
		// whileDown returns the probability of f while only the domain b is down (value 1).
		whileDown := func(f bdd.Ref, given [][]float64) float64 {
			if given[b.First] == nil { // the domain makes no difference
				return allUp.Prob(f).P
			}
			return min(given[b.First][1], 1)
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
