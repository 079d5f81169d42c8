package structure

import (
	"slices"

	"nines/model/bdd"
)

// newCoins makes a coin for each probability. One that always falls the same way is a constant.
func (s *Structure) newCoins(chances ...bdd.Prob) []bdd.Ref {
	coins := make([]bdd.Ref, len(chances))
	for i, p := range chances {
		if coins[i] = Constant(p.P != 0); p.P != 0 && p.Q != 0 {
			coins[i], s.Coins = s.M.Var(), append(s.Coins, p)
		}
	}
	return coins
}

// coinsByChance returns a function that gives the same coin whenever it is asked for the same probability. A request meets one
// state only, so different states can share a coin.
func (s *Structure) coinsByChance() func(bdd.Prob) bdd.Ref {
	coins := map[bdd.Prob]bdd.Ref{}
	return func(p bdd.Prob) bdd.Ref {
		if _, known := coins[p]; !known {
			coins[p] = s.newCoins(p)[0]
		}
		return coins[p]
	}
}

// newUniformDraw makes the coins of one uniform random number per request. It returns the function that the number is below p, for
// each p among the given probabilities.
func (s *Structure) newUniformDraw(probabilities []float64) (below func(p float64) bdd.Ref) {
	ends := slices.DeleteFunc(probabilities, func(p float64) bool { return p <= 0 || p >= 1 })
	slices.Sort(ends)
	ends = slices.Compact(ends)
	weights, last := []float64{}, 0.0
	for _, end := range append(slices.Clip(ends), 1) {
		weights, last = append(weights, end-last), end
	}
	coins := s.newCoins(Encode(weights)...)
	return func(p float64) bdd.Ref {
		if p <= 0 || p >= 1 {
			return Constant(p >= 1)
		}
		i, _ := slices.BinarySearch(ends, p)
		return s.M.Or(coins[:i+1]...)
	}
}

// coinVars lists the variables that are coins.
func (s *Structure) coinVars() (vars []int) {
	for v, p := range s.Coins {
		if p.P > 0 {
			vars = append(vars, v)
		}
	}
	return vars
}

// A LossyCall has a coin that says whether it gets through.
type LossyCall struct {
	Coin   int
	Shares map[int]float64 // of the lost tries, by index of Structure.Losses
}

// addCallVariable makes the coin of a call and notes what loses its tries.
func (s *Structure) addCallVariable(node int) {
	s.nodeCoins[node] = s.newCoins(bdd.Prob(s.Sys.Through(s.Sys.Nodes[node].Call)))
	c := LossyCall{Coin: s.M.Top(s.nodeCoins[node][0]), Shares: map[int]float64{}}
	if c.Coin < 0 {
		return
	}
	for _, loss := range s.Sys.TryLosses(node) {
		c.Shares[s.Losses.Add(loss.Event, 0)] += loss.Share
	}
	s.Lossy = append(s.Lossy, c)
}

// CoinsLosing returns the coins with the probability of losing each call scaled by a factor.
func (s *Structure) CoinsLosing(factor float64) []bdd.Prob {
	coins := slices.Clone(s.Coins)
	for _, c := range s.Lossy {
		lost := factor * coins[c.Coin].Q
		coins[c.Coin] = bdd.Prob{P: coins[c.Coin].P + coins[c.Coin].Q - lost, Q: lost}
	}
	return coins
}
