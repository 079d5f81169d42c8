package edit

import (
	"nines/dsl"
	"nines/dsl/syntax"
	"nines/model"
)

// defaultBuffer is the duration in a suggested `tolerates` option. It is model.DefaultBuffer in the model's syntax.
const defaultBuffer = "15m"

// Soften returns the edits that weaken the named hard dependency, in every service that lists it directly after `needs`
// or `calls`. If tolerated is "", the dependency becomes optional. Otherwise tolerated is a duration such as "15m", and
// the services ride out outages of that length.
//
// It also returns the position of the dependency's declaration. The edits are nil if no service has such a dependency,
// or if there is nothing to change.
func (t *Text) Soften(name, tolerated string) (edits []model.Edit, declared model.Pos) {
	for _, d := range t.dependencies() {
		if d.name.Full != name && d.name.Text != name { // accept "region.db" as well as "db"
			continue
		}
		declared = d.name.Places[0]
		edits = append(edits, d.soften(tolerated)...)
	}
	return edits, declared
}

// Dependencies returns the names that Soften accepts. A name appears once for each service that depends on it.
func (t *Text) Dependencies() []string {
	var names []string
	for _, d := range t.dependencies() {
		names = append(names, d.name.Full)
	}
	return names
}

// softenAt returns the edits that soften the dependency that is declared at place, in every service that needs it.
// For model.Optional, the dependency becomes optional. For model.Tolerate, each service tolerates outages of 15
// minutes, unless it already has its own `tolerates`.
func (t *Text) softenAt(change model.Change, place model.Pos) []model.Edit {
	name, _ := t.index().At(place.File, place.Line, place.Column)
	var edits []model.Edit
	for _, d := range t.dependencies() {
		if d.name != name {
			continue
		}
		switch {
		case change == model.Optional:
			edits = append(edits, d.makeOptional()...)
		case d.tolerates == nil:
			edits = append(edits, d.tolerate(defaultBuffer)...)
		}
	}
	return edits
}

// A dependency is a place where a service names one of its hard dependencies.
type dependency struct {
	name      *dsl.Name
	ref       *syntax.Ref
	end       syntax.Position // after its options
	tolerates syntax.Quantity // nil if it has no such option
	clause    *syntax.Needs   // the clause that lists it; nil for a `calls` clause
	need      *syntax.Need    // its item in that clause; nil for a `calls` clause
}

// dependencies lists the hard dependencies of all services, which are the items of `needs` and `calls`. It skips an
// item that is optional, is needed only `to start`, or is an expression rather than a plain name. The list is cached.
func (t *Text) dependencies() []dependency {
	t.parseFiles()
	if t.hardDependencies != nil {
		return t.hardDependencies
	}
	for _, service := range t.services {
		for _, clause := range syntax.OfType[*syntax.Needs](service.Clauses) {
			for _, need := range clause.Items {
				if need.Optional == nil && need.ToStart == nil {
					d := dependency{end: need.EndPos, tolerates: need.Tolerates, clause: clause, need: need}
					t.addDependency(need.X, d)
				}
			}
		}
		for _, call := range syntax.OfType[*syntax.Calls](service.Clauses) {
			t.addDependency(call.X, dependency{end: call.Extent().EndPos, tolerates: call.Tolerates})
		}
	}
	return t.hardDependencies
}

// addDependency completes d with the name that x refers to, and appends it to t.hardDependencies. It does nothing
// unless x is a declared name.
func (t *Text) addDependency(x syntax.Expr, d dependency) {
	ref, isName := x.(*syntax.Ref)
	if !isName {
		return
	}
	d.ref = ref
	d.name = t.resolve(ref)
	if d.name != nil {
		t.hardDependencies = append(t.hardDependencies, d)
	}
}

// resolve returns the declared name that ref refers to, or nil.
func (t *Text) resolve(ref *syntax.Ref) *dsl.Name {
	last := ref.Path[len(ref.Path)-1]
	name, _ := t.index().At(ref.Pos.Filename, last.Pos.Line, last.Pos.Column)
	return name
}

// soften returns the edits that make d optional if tolerated is "", and otherwise let it tolerate outages of that
// length. The result is nil where the language does not allow the change.
func (d dependency) soften(tolerated string) []model.Edit {
	if tolerated == "" {
		return d.makeOptional()
	}
	return d.tolerate(tolerated)
}

// tolerate returns the edits that let the service ride out outages of d with the given length. It returns nil for a
// dependency with `via`, which cannot be combined with `tolerates`.
func (d dependency) tolerate(length string) []model.Edit {
	switch {
	case d.tolerates != nil:
		return []model.Edit{{At: d.tolerates.Extent().ModelPos(), Text: length}}
	case d.need != nil && d.need.Via != nil:
		return nil
	}
	return insert(d.end, " tolerates "+length)
}

// makeOptional returns the edits that turn the hard dependency d into a soft one, by marking it `optional`. It returns
// nil if d is a `calls` clause, which cannot be optional.
func (d dependency) makeOptional() []model.Edit {
	switch {
	case d.need == nil: // `calls` cannot be optional
		return nil
	case len(d.clause.Items) == 1: // `needs db` becomes `optional db`
		return []model.Edit{replaceKeyword(d.clause.Extent().Pos, "needs", "optional")}
	}
	return insert(d.end, " optional")
}
