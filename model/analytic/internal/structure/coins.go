package structure

import (
	"slices"

	"nines/model/analytic/internal/memo"
	"nines/model/bdd"
)

// newCoin creates a coin that is true with the probability p. If p is 0 or 1, newCoin returns a constant.
func (s *Structure) newCoin(p bdd.Prob) bdd.Ref {
	if p.P == 0 || p.Q == 0 {
		return Constant(p.P != 0)
	}
	coin := s.M.Var()
	s.Coins = append(s.Coins, p)
	return coin
}

// newCoins calls newCoin for each of chances.
func (s *Structure) newCoins(chances ...bdd.Prob) []bdd.Ref {
	coins := make([]bdd.Ref, len(chances))
	for i, p := range chances {
		coins[i] = s.newCoin(p)
	}
	return coins
}

// coinOf returns the only coin of a fallback, a cache or a call. It is true if the fallback covers the request, the
// cache has a hit, or the call gets through.
func (s *Structure) coinOf(node int) bdd.Ref { return s.nodeCoins[node][0] }

// isCoin reports whether a variable of the diagram is a coin. s.Coins is zero for a variable of the system's state.
func (s *Structure) isCoin(variable int) bool { return s.Coins[variable].P > 0 }

// coinsByChance returns a version of newCoin that returns the same coin whenever it is given the same probability.
// Use it for coins that matter in different states of the system. A request meets only one state, so such coins need
// not be independent.
func (s *Structure) coinsByChance() func(bdd.Prob) bdd.Ref { return memo.Func(s.newCoin) }

// newUniformDraw creates coins that together represent a random number between 0 and 1, drawn once per request. It
// returns a function below, where below(p) is the Boolean function "the number is less than p". Unlike separate coins,
// these functions are correlated: below(0.1) implies below(0.3).
//
// p must be 0, 1 or an element of probabilities. newUniformDraw overwrites that slice.
func (s *Structure) newUniformDraw(probabilities []float64) (below func(p float64) bdd.Ref) {
	cuts := slices.DeleteFunc(probabilities, func(p float64) bool { return p <= 0 || p >= 1 })
	slices.Sort(cuts)
	cuts = slices.Compact(cuts)
	// The cuts divide [0, 1] into intervals, and the coins choose one in proportion to its length. For example,
	// the cuts 0.1 and 0.3 give three intervals with the weights 0.1, 0.2 and 0.7.
	var weights []float64
	start := 0.0
	for _, end := range append(slices.Clip(cuts), 1) {
		weights = append(weights, end-start)
		start = end
	}
	// Encode makes coin i mean "interval i is chosen, given that no earlier one is".
	coins := s.newCoins(Encode(weights)...)
	return func(p float64) bdd.Ref {
		if p <= 0 || p >= 1 {
			return Constant(p >= 1)
		}
		// The number is below p if one of the intervals up to p is chosen.
		i, _ := slices.BinarySearch(cuts, p)
		return s.M.Or(coins[:i+1]...)
	}
}

// coinVars lists the variables of the diagram that are coins, that is, drawn anew for each request.
func (s *Structure) coinVars() []int {
	var vars []int
	for v := range s.Coins {
		if s.isCoin(v) {
			vars = append(vars, v)
		}
	}
	return vars
}

// A LossyCall is a call that fails if all its tries are lost in transit.
type LossyCall struct {
	Coin   int             // the variable that is true if the call gets through
	Shares map[int]float64 // fraction of the lost tries due to each cause, by index of Structure.Losses
}

// addCallVariable creates the coin that decides whether the call of node gets through. Unless the coin is constant, it
// records the call in s.Lossy and the causes of its lost tries in s.Losses.
func (s *Structure) addCallVariable(node int) {
	through := s.Sys.Through(s.Sys.Nodes[node].Call) // the probability that the call gets through
	s.nodeCoins[node] = s.newCoins(bdd.Prob(through))
	variable := s.M.Top(s.coinOf(node))
	if variable < 0 { // the coin is constant
		return
	}
	c := LossyCall{Coin: variable, Shares: map[int]float64{}}
	for _, loss := range s.Sys.TryLosses(node) {
		cause := s.Losses.Add(loss.Event, 0) // adding 0 only registers the event and returns its index
		c.Shares[cause] += loss.Share
	}
	s.Lossy = append(s.Lossy, c)
}

// CoinsLosing returns a copy of s.Coins in which the loss probability of each lossy call is multiplied by factor.
func (s *Structure) CoinsLosing(factor float64) []bdd.Prob {
	coins := slices.Clone(s.Coins)
	for _, c := range s.Lossy {
		through := coins[c.Coin] // P is the probability that the call gets through, and Q that it is lost
		lost := factor * through.Q
		total := through.P + through.Q // 1, up to rounding
		coins[c.Coin] = bdd.Prob{P: total - lost, Q: lost}
	}
	return coins
}
