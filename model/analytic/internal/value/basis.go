package value

import (
	"cmp"
	"slices"
)

// A Basis records the methods and approximations behind a result. The zero value describes an exact result.
type Basis struct {
	Note string // how the bounds were found

	// Phases names the distributions that were approximated by phases, that is, by combinations of exponential stages.
	// The bounds hold only for that approximate model.
	Phases []string

	Leaves    string // describes any other effect that the calculation neglects
	Estimated bool   // the bounds are estimates rather than guaranteed; see model.Value
}

// Sound reports whether bounds that were calculated with the approximations in b hold for the model as written. That
// is so if no distribution is approximated by phases (exponential stages) and no effect is neglected.
func (b Basis) Sound() bool { return len(b.Phases) == 0 && b.Leaves == "" }

// And merges b and other, the records of the approximations behind two results, for a result computed from both. For
// Note (how the bounds were found) and Leaves (what is neglected), it keeps the text of b unless that is empty. It
// concatenates the Phases, and is Estimated if either basis is.
func (b Basis) And(other Basis) Basis {
	return Basis{
		Note:      cmp.Or(b.Note, other.Note),
		Phases:    append(slices.Clip(b.Phases), other.Phases...),
		Leaves:    cmp.Or(b.Leaves, other.Leaves),
		Estimated: b.Estimated || other.Estimated,
	}
}
