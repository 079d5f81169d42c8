package pitfall

import (
	"cmp"
	"slices"
	"strings"

	"nines/dsl"
	"nines/model"
)

// startsWithin reports whether inner starts inside outer.
func startsWithin(inner, outer model.Pos) bool {
	order := func(line, column int) int { // negative if inner starts before line:column
		return cmp.Or(cmp.Compare(inner.Line, line), cmp.Compare(inner.Column, column))
	}
	atOrAfterStart := order(outer.Line, outer.Column) >= 0
	beforeEnd := order(outer.EndLine, outer.EndColumn) < 0
	return inner.File == outer.File && atOrAfterStart && beforeEnd
}

// A copiedArray is an array of failure domains that each copy of a service has for itself.
type copiedArray struct {
	first *model.Part // the first domain in the first copy
	size  int         // the number of domains in one copy

	// counterpart maps each domain of a later copy to the matching domain of the first copy. For example, it maps
	// shop[2].node[3] to shop[1].node[3]. Keys and values are indexes of System.Parts.
	counterpart map[int]int
}

// WithSharedDomains returns a copy of sys in which the copies of each service share their arrays of failure domains, as
// if those were declared as `external`. diagnostics are those from loading the model. It returns nil if no array was
// copied.
func WithSharedDomains(sys *model.System, diagnostics []model.Diagnostic) *model.System {
	var arrays []*copiedArray
	for _, note := range diagnostics {
		if note.Code == dsl.Copies {
			arrays = append(arrays, findCopiedArrays(sys, note.Pos)...)
		}
	}
	if len(arrays) == 0 {
		return nil
	}
	shared := *sys
	shared.Parts = slices.Clone(sys.Parts)
	for _, array := range arrays {
		array.share(&shared)
	}
	return &shared
}

// findCopiedArrays returns the arrays of failure domains that several copies of a service have. declaration is the
// position of the expression that creates the copies, such as `shop x 2`.
func findCopiedArrays(sys *model.System, declaration model.Pos) []*copiedArray {
	var arrays []*copiedArray
	declaredAt := map[model.Pos]*copiedArray{}
	inFirstCopy := map[string]int{} // the domains of the first copy, by their names within it
	for part := range sys.Parts {
		p := &sys.Parts[part]
		if !isArrayDomainOfCopy(sys, p, declaration) {
			continue
		}
		array := declaredAt[p.Pos]
		if array == nil {
			array = &copiedArray{first: p, counterpart: map[int]int{}}
			declaredAt[p.Pos] = array
			arrays = append(arrays, array)
		}
		name := strings.TrimPrefix(p.Name, sys.Parts[p.Place].Name) // "shop[2].node[3]" becomes ".node[3]"
		if same, seen := inFirstCopy[name]; seen {
			array.counterpart[part] = same
		} else {
			inFirstCopy[name] = part
			array.size++
		}
	}
	return slices.DeleteFunc(arrays, func(a *copiedArray) bool { return len(a.counterpart) == 0 })
}

// isArrayDomainOfCopy reports whether p is a failure domain like shop[2].node[3]: an array element directly inside a
// copy of a service. The copy must be created at declaration, and must not itself be inside a domain.
func isArrayDomainOfCopy(sys *model.System, p *model.Part, declaration model.Pos) bool {
	isIndexed := strings.HasSuffix(p.Name, "]")
	if p.Kind != model.Domain || p.Place == model.None || !isIndexed {
		return false
	}
	enclosing := &sys.Parts[p.Place] // Place is the domain around a part
	return enclosing.Place == model.None && startsWithin(enclosing.Pos, declaration)
}

// share edits sys so that all copies of a service share one array of failure domains. A part in a domain of a later
// copy, such as shop[2].node[3], moves to the matching domain of the first copy, shop[1].node[3].
func (a copiedArray) share(sys *model.System) {
	for part := range sys.Parts {
		if same, replaced := a.counterpart[sys.Parts[part].Place]; replaced {
			sys.Parts[part].Place = same
		}
	}
}
