package value

import (
	"cmp"
	"slices"
)

// A Basis records the methods and approximations behind a result. The zero value describes an exact result.
type Basis struct {
	Note   string   // how the bounds were found
	Phases []string // names of the laws approximated by exponential phases; the bounds hold only for the approximate model
	Leaves string   // describes any other effect that the calculation neglects

	Estimated bool // the bounds are estimates rather than guaranteed; see model.Value
}

// Sound reports whether bounds with this basis hold for the model as written: no law is approximated by phases and nothing is neglected.
func (b Basis) Sound() bool { return len(b.Phases) == 0 && b.Leaves == "" }

// And returns the basis of a result computed from two results with bases b and other. Where both have a Note or Leaves, that of b is kept.
func (b Basis) And(other Basis) Basis {
	return Basis{cmp.Or(b.Note, other.Note), append(slices.Clip(b.Phases), other.Phases...), cmp.Or(b.Leaves, other.Leaves), b.Estimated || other.Estimated}
}
