// Package outside describes a subsystem as its users see it: how often it is down, and for how long. Results are Spell
// values, which hold a share of time and a frequency.
//
// The package calculates these values in two ways. METHODS.md in this folder has the formulas.
//
//   - [OutagesOf] starts from the probability that the subsystem is down at two different times (twotime.go). It is
//     used for failover between whole services, such as regions, to find the outages that get detected.
//   - [Subsystem.After] lets all components recover without new failures (recovery.go). It is used to find the outages
//     that last longer than a caller can tolerate.
package outside

import (
	"nines/model"
	"nines/model/dist"
)

// A Spell describes a condition that recurs and lasts for a while, such as an outage. Its mean duration is Share/Rate.
type Spell struct {
	Share float64 // the share of time in which the condition holds
	Rate  float64 // how often per second it begins
}

// Minus returns s with the share of time and the rate of t subtracted from its own. Negative results become 0.
func (s Spell) Minus(t Spell) Spell {
	return Spell{Share: max(0, s.Share-t.Share), Rate: max(0, s.Rate-t.Rate)}
}

// Plus returns s + factor*t, for both share and rate.
func (s Spell) Plus(factor float64, t Spell) Spell {
	return Spell{Share: s.Share + factor*t.Share, Rate: s.Rate + factor*t.Rate}
}

// Mode converts s to a failure mode with exponential times to failure and repair. The mode causes s.Rate failures per
// second, which together last for the share s.Share of the time. up is the availability of the component that gets the
// mode. pos is the position in the model file that the mode is attributed to.
func (s Spell) Mode(up float64, pos model.Pos) model.Mode {
	return model.Mode{
		Every:  dist.Exponential{MeanTime: up / s.Rate},
		Repair: dist.Exponential{MeanTime: s.Share / s.Rate},
		Loses:  model.ProbOf(0), // the failure destroys no data
		Pos:    pos,
	}
}

// StandIn returns a component that replaces a subsystem. It has the given name, position in the model file and failure
// modes. It is marked as a third-party service (Bought), so that no advice proposes to change it.
func StandIn(name string, pos model.Pos, modes ...model.Mode) model.Part {
	p := model.NewPart(name, modes...)
	p.Template = name
	p.Bought = true
	p.Pos = pos
	return p
}
