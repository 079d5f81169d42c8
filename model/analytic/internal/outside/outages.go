package outside

import (
	"context"
	"fmt"
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/cells"
	"nines/model/analytic/internal/longrun"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
	"nines/model/bdd"
	"nines/model/dist"
	"nines/model/markov"
)

// roughError is the relative error of the terms that twoTimeFunction can only approximate. It is a rule of thumb.
const roughError = 0.1

// Outages describes the outages of a subsystem in the steady state. The subsystem may consist of several submodels that
// share failure domains.
//
// The durations of the outages come from the two-time function, which is the probability that the subsystem is down
// both now and a given time later. See twotime.go.
type Outages struct {
	Lost     float64 // the share of requests that fail
	Any      Spell   // outages in which some requests fail
	Complete Spell   // outages in which all requests fail
	Error    float64 // the relative error of all of these

	HasPhases bool // exponential phases approximate some distribution, with an error that Error leaves out

	solution         *longrun.Solution
	hasSeparated     bool     // separateBlackouts has set the next two fields
	blackout         Spell    // outages of a shared domain, such as a region, that takes the whole subsystem down
	withoutBlackouts *Outages // the same subsystem if that domain never fails; nil if there is no such domain
}

// OutagesOf solves the node d.Nodes[node] in isolation and returns its outages. d is a system that has been divided
// into submodels. limits bounds the size of the calculation.
//
// OutagesOf returns markov.ErrSize if outages do not describe the node fully, for example if it gives wrong answers,
// loses calls, or depends on the dates of maintenance.
func OutagesOf(ctx context.Context, d *cells.Division, node int, limits structure.Limits) (*Outages, error) {
	root := model.Target{Name: d.Nodes[node].Name, Node: node}
	plan := structure.Plan{Limits: limits, Division: d, EveryMember: true}
	s, err := structure.Build(ctx, d.System, []model.Target{root}, plan)
	if err != nil {
		return nil, err
	}
	l, err := longrun.Solve(s, result.Request{Measures: []model.Measure{model.Outages}})
	if err != nil {
		return nil, err
	}
	t := l.Targets[0]
	t.Conclude() // derives the remaining measures
	lost, hasLost := t.Find(model.Unavailability)
	outages, hasOutages := t.Find(model.Outages)
	solvedFully := hasLost && hasOutages && t.Truncation == nil // no states were left out
	hasDates := slices.ContainsFunc(s.Blocks, (*structure.Block).IsDated)
	// Outages cannot describe lost calls, wrong answers, or a component whose state is drawn once and never changes.
	onlyUpOrDown := !t.Drawn && s.Lossy == nil && t.Wrong == bdd.False
	if !solvedFully || !onlyUpOrDown || hasDates {
		return nil, fmt.Errorf("%w: %s", markov.ErrSize, root.Name)
	}
	complete, _ := t.Find(model.CompleteOutages)
	probFalse := l.Unless(l.Situations[0], t.Up, t.Serving) // for each of the two functions
	inAnyOutage, inCompleteOutage := probFalse[0], probFalse[1]
	o := &Outages{
		Lost:     lost.Value,
		Any:      Spell{Share: inAnyOutage, Rate: outages.Value / model.Year},
		Complete: Spell{Share: inCompleteOutage, Rate: complete.Value / model.Year},

		HasPhases: len(t.Basis.Phases) > 0,
		solution:  l,
	}
	if lost.Bounded && lost.Value > 0 {
		o.Error = (lost.High - lost.Low) / 2 / lost.Value // half the width of the bounds, relative to the value
	}
	return o, s.Err()
}

// The states of a shared domain that has one failure and one repair.
const (
	domainUp   = 0
	domainDown = 1
)

// separateBlackouts looks for a shared domain whose failure takes the whole subsystem down. Such a failure is a
// blackout. If it finds one, it sets o.blackout and o.withoutBlackouts.
//
// After a blackout, all submodels start to recover at the same moment. The two-time function would capture that only
// roughly, so blackouts are treated separately.
func (o *Outages) separateBlackouts() (err error) {
	if o.hasSeparated {
		return nil
	}
	o.hasSeparated = true
	l := o.solution
	for k := range l.Domains {
		domain := l.SharedDomain(k)
		hasTwoStates := len(domain.Moves) == 2 // one failure and one repair
		if !hasTwoStates || o.servesWhileDown(k) {
			continue
		}
		failure := domain.Moves[0]
		o.blackout = Spell{Share: domain.Pi[domainDown], Rate: domain.Pi[domainUp] * failure.Rate}
		d := withPerfectPart(l.Division, l.Domains[k])
		o.withoutBlackouts, err = OutagesOf(l.Ctx, d, l.Roots[0].Node, l.Limits)
		return err
	}
	return nil
}

// withPerfectPart returns a copy of the divided system in which the given part has no failure modes.
func withPerfectPart(original *cells.Division, part int) *cells.Division {
	d := *original
	d.System = structure.Clone(d.System)
	structure.SetModes(&d.Parts[part])
	// Behaviour is a second list of the components, set only for durability. It needs the same change.
	if d.Behaviour != nil {
		d.Behaviour = slices.Clone(d.Behaviour)
		structure.SetModes(&d.Behaviour[part])
	}
	return &d
}

// servesWhileDown reports whether the subsystem can serve some requests while shared domain k is down.
func (o *Outages) servesWhileDown(k int) bool {
	l := o.solution
	// A result is a mean over scenarios, and each scenario fixes the states of the shared domains. Keep only the
	// scenarios in which domain k is down.
	isUp := func(s longrun.Scenario) bool { return s.Domains[k] == domainUp }
	whileDown := *l.Situations[0]
	whileDown.Scenarios = slices.DeleteFunc(slices.Clone(whileDown.Scenarios), isUp)
	subsystem := l.Targets[0]
	servingProbability := l.Unless(&whileDown, subsystem.Serving.Not())[0] // Unless(f) is P(not f)
	return servingProbability > 0
}

// shareOfOutagesOlderThan returns the share of time spent in complete outages that have already lasted a while.
// older[k] is the share for outages older than times[k] seconds. rough[k] is the portion of older[k] that is only
// approximate; see twoTimeFunction.
//
// span sets the accuracy: the results are accurate enough to count the outages that end within span seconds.
func (o *Outages) shareOfOutagesOlderThan(span float64, times ...float64) (older, rough []float64, err error) {
	if err := o.separateBlackouts(); err != nil {
		return nil, nil, err
	}
	if rest := o.withoutBlackouts; rest != nil && rest.Complete.Rate > 0 {
		older, rough, err = rest.shareOfOutagesOlderThan(span, times...)
		o.addBlackouts(times[:len(older)], older, rough) // older is empty after an error
		return older, rough, err
	}
	down := o.Complete.Share
	// An outage that ends within span seconds lasts at most span, so such outages take at most Rate*span of the time.
	// Probabilities far below that are neglected.
	scale := min(down, o.Complete.Rate*span)
	downTwice, rough, err := twoTimeFunction(o.solution, o.solution.Targets[0].Serving, times, scale)
	// downTwice is the probability of being down at two moments that are times[k] apart. Either one outage covers both
	// moments, or the first outage has ended and the subsystem happens to be down again:
	//
	//	downTwice = older + (down-older)*down
	//
	// Solve this for older, in place.
	older = downTwice
	for k := range older {
		const rounding = 1 + 1e-6 // so that no outage seems to outlast a fixed repair
		older[k] = max(0, downTwice[k]-rounding*down*down) / (1 - down)
	}
	return older, rough, err
}

// addBlackouts adds the blackouts to the slices older and rough in place. On entry, both must hold the results of
// o.withoutBlackouts.shareOfOutagesOlderThan for the same times.
//
// A blackout lasts for the repair of the domain and then for a recovery. Both times are taken to be exponential.
func (o *Outages) addBlackouts(times, older, rough []float64) {
	// Scale the other outages so that they and the blackouts together have the frequency of all outages.
	others := o.withoutBlackouts.Complete
	othersFactor := max(0, o.Complete.Rate-o.blackout.Rate) / others.Rate

	// repair and recovery are the mean lengths in seconds of the two stages of a blackout. The recovery is not known
	// directly, so it gets the downtime that neither the other outages nor the repairs explain.
	repair := o.blackout.Share / o.blackout.Rate
	unexplained := max(0, o.Complete.Share-othersFactor*others.Share-o.blackout.Share)
	recovery := unexplained/o.blackout.Rate + 1e-9*repair // the small term keeps the mean positive
	for k, t := range times {
		// excess is E[max(0, T-t)], the mean time by which a blackout of length T outlasts t. This formula is for a sum
		// of two exponential times, and needs recovery != repair.
		excess := (repair*repair*math.Exp(-t/repair) - recovery*recovery*math.Exp(-t/recovery)) / (repair - recovery)
		older[k] = othersFactor*older[k] + o.blackout.Rate*excess
		// The distribution of T is only assumed. To see how much that matters, compare with a single exponential time
		// that has the same mean, and count the difference as approximate.
		excessIfExponential := (repair + recovery) * math.Exp(-t/(repair+recovery))
		rough[k] = othersFactor*rough[k] + o.blackout.Rate*math.Abs(excessIfExponential-excess)
	}
}

// sampleTimes returns the times at which to evaluate the two-time function for a delay drawn from law. The first is 0.
// The others lie on both sides of a fixed delay, or at quantiles of a random delay.
func sampleTimes(law dist.Law) []float64 {
	if law.Variance() > 0 {
		times := []float64{0}
		// The delay exceeds each of these times with the probability exp(-x), from 0.996 down to almost 0.
		for x := 4e-3; x < 16; x *= 1.5 {
			times = append(times, law.SurvivalQuantile(math.Exp(-x)))
		}
		return slices.Compact(times)
	}
	return []float64{0, 0.99 * law.Mean(), 1.01 * law.Mean()}
}

// Outlasting returns what remains of the complete outages if the start of each is hidden for a delay drawn from law.
// For example, a delay of 1 minute leaves 4 minutes of a 5-minute outage, and nothing of a 30-second outage. The result
// is the zero Spell if no outage outlasts the delay.
//
// Outlasting adds the relative error of this calculation to o.Error.
func (o *Outages) Outlasting(law dist.Law) (Spell, error) {
	if law.Mean() == 0 || o.Complete.Rate == 0 {
		return o.Complete, nil
	}
	times := sampleTimes(law)
	older, rough, err := o.shareOfOutagesOlderThan(law.Mean(), times...)
	if err != nil {
		return Spell{}, err
	}
	// Every outage is older than 0, so older[0] should equal the whole share. The difference is an error.
	o.Error += math.Abs(older[0]/o.Complete.Share - 1)
	left := remainingAfterDelay(o.Complete.Share, law, times, older)
	if left.Rate <= 0 || left.Share <= 0 {
		return Spell{}, nil
	}
	// Add the error of the approximate portion, rough, at the first sample time that reaches the mean delay. That error
	// is a share of time. Divide it by the sample time to get a rate, and compare it with the rate of the result.
	k, _ := slices.BinarySearch(times[:len(times)-1], law.Mean())
	rateError := roughError * rough[k] / times[k]
	o.Error += rateError / left.Rate
	return left, nil
}

// remainingAfterDelay returns what remains of outages after a delay drawn from law. share is the share of time spent in
// all outages, and older[k] is the share spent in outages older than times[k].
func remainingAfterDelay(share float64, law dist.Law, times, older []float64) Spell {
	// Integrate over the age of an outage in small steps. Assume that older falls exponentially between two
	// consecutive times.
	const steps = 9
	left := Spell{Share: share}
	for k := range len(times) - 1 {
		step := (times[k+1] - times[k]) / steps
		decayPerStep := math.Pow(older[k+1]/older[k], 1./steps)
		age := times[k]
		olderThanAge := older[k]
		for i := 0; i < steps && olderThanAge > 0; i++ {
			// inStep is the share of time spent in outages whose age is between age and age+step.
			inStep := olderThanAge - olderThanAge*decayPerStep
			// That time is hidden if the delay is still running.
			stillDelayed := law.Survival(age + step/2)
			left.Share -= inStep * stillDelayed
			// Each outage that reaches this age spends about step seconds in it, which gives the rate of such outages.
			// One of them becomes visible if its delay ends now.
			reachRate := inStep / step
			delayEnds := law.Survival(age) - law.Survival(age+step)
			left.Rate += reachRate * delayEnds
			age += step
			olderThanAge *= decayPerStep
		}
	}
	return left
}

// ShortAndLong splits the outages in left into a short and a long kind, each with exponential durations. left must be
// what remains of o's outages once the first `after` seconds of each are hidden; see [Outages.Outlasting].
//
// If no split fits, ShortAndLong returns a slice with only left. It returns nil if left has no outages.
func (o *Outages) ShortAndLong(left Spell, after float64) ([]Spell, error) {
	if left.Share == 0 || left.Rate == 0 {
		return nil, nil
	}
	// Assume that only long outages outlast three mean durations. Fit them to the share of outages that are older than
	// three and six mean durations.
	step := 3 * left.Share / left.Rate
	older, _, err := o.shareOfOutagesOlderThan(step, after, after+step, after+2*step)
	if err != nil {
		return []Spell{left}, err
	}
	atStart, first, second := older[0], older[1], older[2]
	if positiveAndFalling := 0 < second && second < first; !positiveAndFalling {
		return []Spell{left}, nil // no exponential fits
	}
	// The share of the long outages shrinks by the factor first/second in each step. Go back one step from first to
	// find their share at the start. Then scale it, because atStart only approximates left.Share.
	longAtStart := first * first / second
	share := longAtStart * left.Share / atStart
	// The rate is the share divided by the mean duration, which is step / log(first/second).
	long := Spell{Share: share, Rate: share * math.Log(first/second) / step}
	short := left.Minus(long)
	const negligible = 1e-3
	if short.Share > negligible*left.Share && short.Rate > negligible*left.Rate {
		return []Spell{short, long}, nil
	}
	return []Spell{left}, nil
}
