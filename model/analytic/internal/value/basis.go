package value

import (
	"cmp"
	"slices"
)

// A Basis is what a figure rests on. The zero value is that of an exact one.
type Basis struct {
	Note   string   // how its bounds were found
	Phases []string // times for which exponential phases stand: its bounds are those of another model
	Leaves string   // something else that is left out

	Estimated bool // its bounds are, see model.Value
}

// Sound says whether bounds on this basis hold for the model as it is.
func (b Basis) Sound() bool { return len(b.Phases) == 0 && b.Leaves == "" }

// And is the basis of what follows from two figures.
func (b Basis) And(other Basis) Basis {
	return Basis{cmp.Or(b.Note, other.Note), append(slices.Clip(b.Phases), other.Phases...), cmp.Or(b.Leaves, other.Leaves), b.Estimated || other.Estimated}
}

// A Reason says why a figure is absent. The zero value is that it is not.
type Reason uint8

// The package result has the text of each reason.
const (
	Present Reason = iota
	NoDynamics
	OverDraws
	NeverDown
	NoOutages
	OtherLaws
	NeverEnds
	ComesBack
	Undivided
	TooRare
	TooLarge
	TooLong
	NeverLost
	Ages
	NoNumber
	InDomains
	ByCalendar
	ByTime
	NoAnswer
	NotDone
)
