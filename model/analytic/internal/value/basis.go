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

	Estimated bool // the bounds are estimates rather than guaranteed; see model.Value
}

// Sound reports whether the bounds of the result hold for the model as written. They do if no distribution is
// approximated by phases.
func (b Basis) Sound() bool { return len(b.Phases) == 0 }

// And returns the basis of a result that is computed from two results with the bases b and other. It has the Phases of
// both, and is Estimated if either is. Note is taken from b, or from other if empty in b.
func (b Basis) And(other Basis) Basis {
	return Basis{
		Note:      cmp.Or(b.Note, other.Note),
		Phases:    append(slices.Clip(b.Phases), other.Phases...),
		Estimated: b.Estimated || other.Estimated,
	}
}
