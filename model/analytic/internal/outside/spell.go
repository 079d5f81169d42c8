// Package outside describes a subsystem as its users see it: how often it is down, and for how long. A standby of regions needs that to know
// which outages it notices, and a need that tolerates outages to know which of them matter. METHODS.md in this folder has the formulas.
package outside

import (
	"nines/model"
	"nines/model/dist"
)

// A Spell is a condition that recurs and lasts for a while.
type Spell struct {
	Share float64 // of the time
	Rate  float64 // how often per second it begins
}

// Minus subtracts the share and rate of t from those of s. Negative results become 0.
func (s Spell) Minus(t Spell) Spell { return Spell{max(0, s.Share-t.Share), max(0, s.Rate-t.Rate)} }

// Plus returns s + factor*t, for both share and rate.
func (s Spell) Plus(factor float64, t Spell) Spell {
	return Spell{s.Share + factor*t.Share, s.Rate + factor*t.Rate}
}

// Mode returns a failure mode, with exponential times to failure and repair, that has the share and rate of s. up is the availability of
// the part that gets the mode.
func (s Spell) Mode(up float64, pos model.Pos) model.Mode {
	return model.Mode{Every: dist.Exponential{MeanTime: up / s.Rate}, Repair: dist.Exponential{MeanTime: s.Share / s.Rate}, Loses: model.ProbOf(0), Pos: pos}
}

// StandIn returns a part with the given failure modes that replaces a subsystem. It is marked as bought, so that no advice proposes to
// change it.
func StandIn(name string, pos model.Pos, modes ...model.Mode) model.Part {
	p := model.NewPart(name, modes...)
	p.Template, p.Bought, p.Pos = name, true, pos
	return p
}
