package lower

import (
	"cmp"

	"nines/model"
	"nines/model/dist"
)

// An outage returns the probability that it lasts longer than limit seconds with the period of its deviation, and the
// probability that it does so only because of that period.
type outage func(limit float64) (longer, decided float64)

// ofAnyLength is the outage about which nothing is known.
func ofAnyLength(float64) (longer, decided float64) { return 1, 1 }

// untilDetection returns the outage of a pool that removes a member after a mean time of late seconds instead of own.
// A health check takes at most twice its mean time.
func untilDetection(own, late float64) outage {
	return func(limit float64) (longer, decided float64) {
		switch {
		case limit >= 2*late:
			return 0, 0
		case limit <= 0 && own > 0:
			return 1, 0
		}
		return 1, 1
	}
}

// untilFailover returns the outage of a standby or an electing quorum that begins to react after a delay.
func untilFailover(n *model.Node, delay float64) outage {
	w := cmp.Or(n.Waiting, &model.Waiting{Switch: n.Elect, Succeeds: model.ProbOf(1)})
	survival := func(t float64) float64 {
		automatic := sumExceeds(w.Detect, w.Switch, t)
		manual := 1.0
		if w.Else != nil {
			manual = exceeds(w.Else, t-meanOf(w.Detect)-meanOf(w.Switch))
		}
		return w.Succeeds.P*automatic + w.Succeeds.Q*manual
	}
	return func(limit float64) (longer, decided float64) {
		return survival(limit - 2*delay), survival(limit-2*delay) - survival(limit)
	}
}

// untilHangEnds returns the outage from a hang, of which requests outwait between least and most seconds.
func untilHangEnds(length dist.Law, least, most float64) outage {
	return func(limit float64) (longer, decided float64) {
		longer = exceeds(length, limit+least)
		return longer, longer - exceeds(length, limit+most)
	}
}

// sumExceeds estimates the probability that the sum of two times is above t. One of them at a time varies, and the
// other takes its mean.
func sumExceeds(first, second dist.Law, t float64) float64 {
	return max(exceeds(first, t-meanOf(second)), exceeds(second, t-meanOf(first)))
}

// exceeds returns the probability that a time is above t. A nil law means a time of 0.
func exceeds(law dist.Law, t float64) float64 {
	switch {
	case t < 0:
		return 1
	case law == nil:
		return 0
	}
	return law.Survival(t)
}
