package firstoutage

import (
	"math"
	"slices"

	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/value"
	"nines/model/markov"
)

// This file computes the reliability of a [productChain] at the end of the mission. It uses the chain's slowest
// exponential decay (its dominant eigenvalue) if that is accurate enough, and a transient solution otherwise.

const (
	tinyChain         = 20                     // a chain with at most this many states always gets a transient solution
	maxRareSteps      = 10 * process.MostSteps // the step limit of a transient solution if outages are rare
	asymptoticError   = 1e-12                  // an error of the slowest decay that counts as exact
	maxUsefulError    = 0.5                    // the largest relative error that is still worth reporting
	otherDecaysMargin = 10                     // a safety factor on the error from all decays but the slowest
	rareProbability   = 3e-7                   // above this probability of an outage, 1 - reliability has enough digits
)

// Rounding errors. epsilon is the distance from 1 to the next float64.
const (
	epsilon         = 0x1p-52
	differenceError = 4 * epsilon // the absolute error of a sum or difference of a few probabilities
)

// An absorption holds the probabilities that the chain is in a transient state or in each absorbing state, either at a
// given time or after an infinite time. There are three absorbing states:
//
//   - down: an outage has begun.
//   - regenerated: the chain has exceeded its limit on simultaneous failures, but everything is then repaired before
//     anything else fails.
//   - truncated: the chain has exceeded that limit, and what happens next is unknown.
type absorption struct {
	up                           float64 // the probability of being in a transient state
	down, truncated, regenerated float64 // the probability of each absorbing state

	mean        float64 // the mean time to absorption, in seconds
	mayNeverEnd bool    // the chain may never be absorbed
	absError    float64 // the absolute error of each probability
	relError    float64 // a further relative error of down, truncated and regenerated
}

// absorbedBy returns the absorption after an infinite time. p is the first passage of a chain to its absorbing states,
// and space holds the states of that chain.
func absorbedBy(space *markov.Space[string], p *markov.Passage) absorption {
	a := absorbedIn(space, p.Hit)
	a.mean = p.Mean
	a.mayNeverEnd = p.Miss > 0 // Miss is the probability of never reaching an absorbing state
	return a
}

// absorbedIn sums prob, a distribution over the states of space, into four probabilities: one each for the absorbing
// states stateDown, stateTruncated and stateRegenerated, and up for all other states.
func absorbedIn(space *markov.Space[string], prob []float64) (a absorption) {
	for i, name := range space.States {
		switch name {
		case stateDown:
			a.down += prob[i]
		case stateTruncated:
			a.truncated += prob[i]
		case stateRegenerated:
			a.regenerated += prob[i]
		default:
			a.up += prob[i]
		}
	}
	return a
}

// unresolved returns the probability that the chain has exceeded the limit on simultaneous failures before any outage.
func (a absorption) unresolved() float64 { return a.truncated + a.regenerated }

// isAccurateTo reports whether the probability of being up meets a relative tolerance. If failureIsRare is set, the
// probability of an outage must meet it too, however small that probability is.
func (a absorption) isAccurateTo(tolerance float64, failureIsRare bool) bool {
	upIsAccurate := a.absError <= tolerance*a.up
	downIsAccurate := a.absError+a.relError*a.down <= tolerance*a.down
	return upIsAccurate && (downIsAccurate || !failureIsRare)
}

// absorbedAtEnd returns the probabilities that the chain is still up, or in each absorbing state, at the end of the
// mission. It reports whether it could compute them.
//
// A chain with more than tinyChain states is approximated by its slowest decay, if that is practically exact. Otherwise
// the chain gets a transient solution. If that is too much work, the slowest decay is accepted up to the error
// maxUsefulError.
func (p *productChain) absorbedAtEnd() (a absorption, ok bool) {
	approximated := false
	if p.space.Len() > tinyChain {
		a, approximated = p.asymptotic()
	}
	// value.OneNumber is the largest relative error with which a result still counts as exact.
	downIsInexact := a.absError > value.OneNumber*a.down
	if approximated && a.isAccurateTo(asymptoticError, p.failureIsRare) && !downIsInexact {
		return a, true
	}
	if !p.canAffordTransient() {
		return a, approximated && a.isAccurateTo(maxUsefulError, p.failureIsRare)
	}
	_, err := p.space.Transient(nil, []float64{p.missionEnd}, p.opts, func(m markov.Moment) {
		a = absorbedIn(p.space, m.Prob)
	})
	return a, err == nil
}

// canAffordTransient reports whether a transient solution up to the end of the mission is within the limits on work.
func (p *productChain) canAffordTransient() bool {
	steps := process.Steps(p.space.Chain, p.missionEnd)
	isSmall := p.space.Len() <= process.MostFollowed // such a chain can be solved up to any time
	takesFewSteps := steps <= process.MostSteps || (p.failureIsRare && steps <= maxRareSteps)
	return isSmall || takesFewSteps
}

// survival bounds the probability of no outage until the mission ends, and reports whether it found bounds.
//
// A path that ends in stateRegenerated counts as starting again, provided that there is only one fully operational
// state. A path that ends in stateTruncated may go down at once, or never.
func (p *productChain) survival() (value.Chance, bool) {
	a, ok := p.absorbedAtEnd()
	if !ok {
		return value.Chance{}, false
	}
	unresolved := a.unresolved()
	upIsExact := a.absError <= asymptoticError*a.up
	downIsExact := a.absError <= asymptoticError*a.down
	if unresolved == 0 && upIsExact && (downIsExact || !p.failureIsRare) {
		// Bracket takes the lower bound, the best estimate and the upper bound.
		down := value.Bracket(max(0, a.down-a.absError), a.down, a.down+a.absError)
		return value.Chance{Up: value.Exactly(a.up), Down: down}, true
	}

	// The single points of failure alone give a lower bound on the probability of an outage.
	downLow := max(a.down*(1-a.relError)-a.absError, -math.Expm1(-p.singlePointRate*p.missionEnd))
	// At worst, every path that exceeds the limit on failures ends in an outage.
	downHigh := min((a.down+unresolved)*(1+a.relError)+a.absError, 1)
	if states, ok := p.regenerationStates(); ok && len(states) == 1 {
		// Regenerated paths start again. Dividing by 1-a.regenerated sums the geometric series of these attempts.
		perAttempt := (a.down+a.truncated)*(1+a.relError) + a.absError
		downHigh = min(downHigh, perAttempt/(1-a.regenerated))
	}
	// An outage is so unlikely that the reliability is best derived from it.
	if downHigh < rareProbability {
		down := value.Bracket(downLow, a.down, downHigh)
		up := value.Bracket(1-down.High, 1-down.Best, 1-down.Low) // avoids the rounding error of the sum a.up
		return value.Chance{Up: up, Down: down}, true
	}
	// At worst, no unresolved path is still up. At best, all are, unless a single point of failure has failed.
	upLow := max(a.up*(1-value.Rounding)-a.absError, 1-downHigh-value.Rounding, 0)
	singlePointsSurvive := math.Exp(-p.singlePointRate * p.missionEnd)
	upHigh := min(a.up*(1+value.Rounding)+unresolved+a.absError, singlePointsSurvive)
	// a.up is too low, because it counts unresolved paths as failures. The best estimate removes their share from the
	// failure rate. The reliability is about exp(-rate*t), so multiplying the rate by k raises it to the power k.
	upBest := math.Pow(a.up, 1-p.absorbed.unresolved())
	up := value.Bracket(upLow, upBest, upHigh)
	return value.Chance{Up: up, Down: value.Bracket(downLow, 1-up.Best, downHigh)}, true
}

// asymptotic approximates the absorption at the end of the mission by the chain's slowest exponential decay, and
// reports whether it could.
//
// The approximation is accurate once the initial state no longer matters. The survival probability is then w exp(-r t),
// for the weight w and rate r of the decay. Later absorptions are divided among the absorbing states as if the chain
// started in its quasi-stationary distribution.
func (p *productChain) asymptotic() (absorption, bool) {
	d, err := p.passage.decay()
	if err != nil {
		return absorption{}, false
	}
	quasiStationary := d.Settled
	logWeight, ok := math.Log(d.Weight), true
	if d.Rate*p.missionEnd <= rareProbability {
		// An outage is so unlikely that d.Weight rounds to about 1, so its logarithm has too few digits.
		logWeight, ok = p.rareLogWeight(d.Rate, quasiStationary)
	}
	logUp := logWeight - d.Rate*p.missionEnd
	if !ok || logUp >= 0 {
		// logUp is unusable. Fall back on d.Survival, which is too imprecise for a truncated chain or a rare outage.
		if p.absorbed.unresolved() > 0 || p.failureIsRare {
			return absorption{}, false
		}
		up, absError := d.Survival(p.missionEnd)
		// epsilon allows for the rounding of 1-up.
		return absorption{up: min(up, 1), down: max(1-up, 0), absError: absError + epsilon}, true
	}

	// The chain forgets its start at the rate of the second decay, or at least at the rate of the slowest repair of an
	// independent component.
	forgetting := d.Next
	if p.repairs != nil {
		forgetting = max(forgetting, 1/p.longestRepair())
	}
	// absorbed is the probability of any absorption by the end of the mission.
	absorbed := -math.Expm1(logUp)
	otherDecays := math.Abs(math.Expm1(logUp + d.Rate*p.missionEnd)) // their total weight, |w - 1|
	a := absorption{
		up:       math.Exp(logUp),
		down:     absorbed,
		absError: otherDecaysMargin * otherDecays * math.Exp(-forgetting*p.missionEnd),
	}
	eventual := p.absorbed // the probabilities after an infinite time
	mostAreAbsorbed := d.Rate*p.missionEnd > 1
	switch {
	case eventual.unresolved() == 0:
		// Every absorption is an outage, so a is complete.
	case mostAreAbsorbed && !p.failureIsRare:
		// Assume that every path that ever exceeds the limit on failures has done so by now.
		a.down = max(0, absorbed-eventual.unresolved())
		a.truncated = min(absorbed, eventual.unresolved())
	default:
		// later says where the chain ends if it is still up after the mission.
		later, err := p.passage.absorbedFrom(quasiStationary)
		if err != nil {
			return absorption{}, false
		}
		// Take each probability after an infinite time, and subtract the absorptions that come after the mission.
		// For down, that is eventual.down - later.down*(1-absorbed).
		a.down = later.down*absorbed + eventual.down - later.down
		a.truncated = max(0, later.truncated*absorbed+eventual.truncated-later.truncated)
		a.regenerated = max(0, later.regenerated*absorbed+eventual.regenerated-later.regenerated)
		a.relError = differenceError / absorbed
	}
	return a, a.down > 0
}

// rareLogWeight returns the logarithm of the weight w of the slowest decay. It is for a chain in which outages are so
// rare that 1 - w would be lost in rounding. The arguments are the rate r of that decay and the quasi-stationary
// distribution. It returns false if the result would not be accurate.
//
// Let v be the eigenvector of the decay, scaled so that its mean over the quasi-stationary distribution is 1. Let T be
// the time until the chain is back in its initial state. For a chain that starts in state i,
//
//	v(i) = w E(exp(r T); not absorbed before T)
//
// Averaging over the quasi-stationary distribution and expanding the exponential gives
//
//	1/w = 1 - P(absorbed before T) + r E(T) + r² E(T²)/2 + ...
//
// Every term after the first is small and keeps its relative accuracy.
func (p *productChain) rareLogWeight(rate float64, settled []float64) (float64, bool) {
	stop := slices.Clone(p.absorbing)
	stop[initialState] = true
	passage, err := p.space.Passage(settled, stop, p.opts)
	if err != nil || passage.Miss != 0 {
		return 0, false
	}
	absorbed, _ := p.absorbing.Split(passage.Hit) // the probability of an absorption before T

	first := rate * passage.Mean                                               // r E(T)
	second := rate * rate * (passage.Variance + passage.Mean*passage.Mean) / 2 // r² E(T²)/2
	// The series can end after these terms if T is short compared with the mission.
	isAccurate := math.Sqrt(second) <= rate*p.missionEnd
	return -math.Log1p(first + second - absorbed), isAccurate
}

// longestRepair returns the longest mean time, in seconds, that any component takes to become operational if nothing
// else fails.
func (p *productChain) longestRepair() float64 {
	longest := 0.0
	for _, r := range p.repairs {
		longest = max(longest, slices.Max(r.Times))
	}
	return longest
}
