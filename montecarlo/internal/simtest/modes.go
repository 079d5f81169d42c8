package simtest

import (
	"nines/model"
	"nines/model/dist"
)

// Exponential returns the exponential distribution with the given mean.
func Exponential(mean float64) dist.Law { return dist.Exponential{MeanTime: mean} }

// Stop returns a fail-stop mode with exponential times of the given means.
func Stop(every, repair float64) model.Mode {
	return model.Mode{Kind: model.FailStop, Every: Exponential(every), Repair: Exponential(repair)}
}

// Silent returns a failure mode that stays unnoticed until it is detected. All times are exponential means.
func Silent(every, detect, repair float64) model.Mode {
	return model.Mode{
		Kind:   model.FailSilent,
		Every:  Exponential(every),
		Detect: Exponential(detect),
		Repair: Exponential(repair),
	}
}

// Byzantine is like Silent, but the failed component gives wrong answers.
func Byzantine(every, detect, repair float64) model.Mode {
	m := Silent(every, detect, repair)
	m.Kind = model.FailByzantine
	return m
}

// Restart returns a failure mode in which the component restarts and then resynchronizes. The arguments are the means
// of exponential times.
func Restart(every, repair, resync float64) model.Mode {
	return model.Mode{
		Kind:   model.FailRestart,
		Every:  Exponential(every),
		Repair: Exponential(repair),
		Resync: Exponential(resync),
	}
}

// ByLaw returns a fail-stop mode with the given distributions of lifetime and repair time.
func ByLaw(every, repair dist.Law) model.Mode {
	return model.Mode{Kind: model.FailStop, Every: every, Repair: repair}
}

// Fixed returns the distribution of a constant time.
func Fixed(time float64) dist.Law { return dist.Fixed{Time: time} }

// Sure returns the distribution l, and panics if its constructor returned an error.
// Sure returns l, and panics if its constructor returned an error.
func Sure(l dist.Law, err error) dist.Law {
	if err != nil {
		panic(err)
	}
	return l
}

// Wearing returns a failure mode with a Weibull lifetime and a lognormal repair time.
func Wearing() model.Mode {
	return ByLaw(Sure(dist.NewWeibullMean(2, 30*Day)), Sure(dist.NewLognormalMean(Hour, 1)))
}
