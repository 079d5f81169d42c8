package judge

import (
	"math"
	"slices"

	"nines/model"
)

// This file decides whether a family of single points of failure loses as much downtime as it gains.

const (
	// roughness is the factor by which a family may gain more downtime than it loses. A further spare, for example,
	// causes slightly more failovers, because it is there to take over.
	roughness = 1.001

	// priceError is the share by which the change of a price may differ from its effect on the downtime.
	priceError = 0.1
)

// A priceList has the probabilities of single points of failure, by their keys.
type priceList map[string]float64

// of returns NaN for an unknown price.
func (l priceList) of(key string) float64 {
	if price, found := l[key]; found {
		return price
	}
	return math.NaN()
}

// prices returns the probabilities of the points of both versions. If any is unknown, as in a simulated model, all are
// rough, so that like is compared with like.
func (s succession) prices() (was, is priceList, isKnown bool) {
	was, is = priceList{}, priceList{}
	isKnown = true
	add := func(list priceList, x *model.Explanation) {
		for _, c := range knownCuts(x) {
			if len(c.Events) == 1 {
				list[cutKey(c)] = c.Probability
				isKnown = isKnown && !math.IsNaN(c.Probability)
			}
		}
	}
	add(was, s.was)
	add(is, s.is)
	if !isKnown {
		was.makeRough(s.before.Version, s.was.Target.Name)
		is.makeRough(s.after.Version, s.is.Target.Name)
	}
	return was, is, isKnown
}

// makeRough sets the prices that an outline of the named target has.
func (l priceList) makeRough(v *Version, target string) {
	if v.Outline == nil {
		return
	}
	for _, single := range v.Outline(target) {
		l[single.String()] = single.Rough
	}
}

// A ledger has what is known about the downtime of a target in both versions.
type ledger struct {
	was, is priceList
	points  family // all single points of failure

	// wasUnpriced and isUnpriced have what the prices may leave out; see unpriced.
	wasUnpriced, isUnpriced map[string][]string

	wasErrors, isErrors []errorSource

	rise *model.Estimate // of the unavailability; nil if it is unknown
}

func (s succession) ledger(points family) ledger {
	oldPrices, prices, isKnown := s.prices()
	l := ledger{was: oldPrices, is: prices, points: points}
	l.wasUnpriced = s.before.unpriced(!isKnown)
	l.isUnpriced = s.after.unpriced(!isKnown)
	l.wasErrors, l.isErrors = s.errorSources()
	was, _ := s.before.ValueOf(s.was.Target.Name, model.Unavailability)
	is, _ := s.after.ValueOf(s.is.Target.Name, model.Unavailability)
	if was != nil && is != nil && !s.before.EndsDown(s.was.Target.Name) && !s.after.EndsDown(s.is.Target.Name) {
		rise := subtract(was.Bounds(), is.Bounds())
		l.rise = &rise
	}
	return l
}

// unpriced describes, by the name of each part, the causes of downtime that its price may leave out: its start
// dependencies, and for a rough price its crew.
func (c *catalog) unpriced(isRough bool) map[string][]string {
	sys := c.System
	causes := map[string][]string{}
	add := func(cause string, parts ...int) {
		for _, part := range parts {
			name := sys.Parts[part].Name
			causes[name] = append(causes[name], cause)
		}
	}
	if isRough {
		for _, crew := range sys.Crews {
			add("crew "+crew.Name, crew.Parts...)
		}
	}
	for part := range sys.Parts {
		for _, node := range sys.Parts[part].StartNeeds {
			add("start "+declaredName(sys.NameOf(node)), part)
		}
	}
	return causes
}

// isPaid reports whether f loses as much downtime as its points gain, except the free ones. An unknown price never pays.
//
// If f gains or loses a cause of downtime that prices leave out, the downtime of the target can overrule them. What the
// other points and errors explain of its change does not count, so that they neither pay for f nor weigh on it.
func (l ledger) isPaid(f family, isFree func(stake) bool) bool {
	charged := slices.DeleteFunc(slices.Clone(f), isFree)
	gained, lost := l.balance(charged)
	ownErrors, otherErrors := l.riseOfErrors(charged)
	gains, loses := l.changesUnpriced(charged)
	if l.rise != nil && (gains || loses) {
		others, doubt := l.riseBeside(charged)
		others += otherErrors
		doubt += priceError * math.Abs(otherErrors)
		switch {
		case gains && l.rise.Low-others-doubt > (roughness-1)*lost:
			return false
		case loses && l.rise.High-others+doubt < 0:
			return true
		}
	}
	return gained+ownErrors <= roughness*lost
}

// balance returns the downtime that f gains and loses by its prices. A point that only becomes likelier is not new, so
// both versions of it get the higher price.
func (l ledger) balance(f family) (gained, lost float64) {
	for _, p := range f {
		switch was, is := l.was.of(p.key), l.is.of(p.key); {
		case p.was == 0:
			gained += is * p.isMean
		case p.is == 0:
			lost += was * p.wasMean
		default:
			lost += max(was, is)*p.wasMean - is*p.isMean
		}
	}
	return gained, lost
}

// changesUnpriced reports whether f gains a cause of downtime that prices leave out, and whether it loses one.
func (l ledger) changesUnpriced(f family) (gains, loses bool) {
	var was, is []string
	for _, p := range f {
		if p.was > 0 {
			was = append(was, l.wasUnpriced[p.name]...)
		}
		if p.is > 0 {
			is = append(is, l.isUnpriced[p.name]...)
		}
	}
	exceeds := func(a, b []string) bool {
		return slices.ContainsFunc(a, func(cause string) bool { return !slices.Contains(b, cause) })
	}
	return exceeds(is, was), exceeds(was, is)
}

// riseBeside returns the downtime that the points outside f add by their prices, and the error of that.
func (l ledger) riseBeside(f family) (rise, doubt float64) {
	inFamily := map[string]bool{}
	for _, p := range f {
		inFamily[p.key] = true
	}
	for _, p := range l.points {
		if inFamily[p.key] {
			continue
		}
		own := 0.0
		if p.is > 0 {
			own += l.is.of(p.key) * p.isMean
		}
		if p.was > 0 {
			own -= l.was.of(p.key) * p.wasMean
		}
		rise += own
		doubt += priceError * math.Abs(own)
	}
	return rise, doubt
}
