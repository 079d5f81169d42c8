package require

import (
	"slices"

	"nines/dsl/internal/inspect"
	"nines/dsl/internal/nodes"
	"nines/dsl/internal/resolve"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// readSurvival returns the failures that a `survives` requirement checks. The result lists components or domains
// (Parts), and says how many of them fail at once (Count). It reports a requirement that is ambiguous or asks for more
// failures than there are parts. It warns about an `except` that has no effect.
func readSurvival(b *nodes.Builder, s *syntax.Survives) *model.Survival {
	b.MarkUsed(s)
	if b.Earlier != nil {
		s = withoutLostExceptions(b, s)
	}
	errorsBefore := b.ErrorCount()
	parts := survivalParts(b, s)
	if s.Except != nil {
		canWarn := parts != nil && b.ErrorCount() == errorsBefore
		parts = exceptParts(b, parts, s.Except, canWarn)
	}
	count := 1
	if s.K != nil {
		count = b.EvalWholeNumber(s.K, "The number after `any`", 1, resolve.MaxParts)
	} else if !s.Any {
		count = len(parts) // without `any`, they all fail at once
	}
	if b.Earlier != nil { // If too few parts are left, they all fail.
		count = min(count, len(parts))
	}
	// Errors in other declarations may have left out parts that `any component` or `any domain` would include.
	isInvalid := func(sym *symbols.Symbol) bool { return !sym.Valid }
	wantsAllOfKind := s.Kind != ""
	incomplete := wantsAllOfKind && (len(b.MaybeUnparsed) > 0 || slices.ContainsFunc(b.Symbols, isInvalid))
	tooFewParts := count > len(parts) || len(parts) == 0
	if b.ErrorCount() == errorsBefore && !incomplete && tooFewParts {
		b.Report("E064", s.Span,
			"This requirement cannot be checked: the number of failures to survive is %d, "+
				"but the number of matching components or domains is %d.", count, len(parts)).
			Help("Ask for fewer failures, or include more components or domains.")
	}
	return &model.Survival{Count: count, Parts: parts}
}

// survivalParts returns the components or domains that s names, before `except` is applied. It reports an error if s
// names something else, or lacks a necessary `any`.
func survivalParts(b *nodes.Builder, s *syntax.Survives) []int {
	if s.Kind != "" {
		return allPartsOfKind(b, s)
	}
	r := b.Resolve(b.SingularRef(s.What))
	if r == nil {
		return nil
	}
	name := inspect.RefText(s.What)
	if !r.NamesParts() {
		b.Report("E022", s.What.Span,
			"`%s` is a %s, but `survives` takes a component or a domain.", name, r.Symbol.Kind).
			Related(b.DeclaredAt(r.Symbol)).
			Help("Name the component or domain that fails, or write `survives any component`.")
		return nil
	}
	// The name of an array needs `any`. The exception is a template: a component that only serves to create replicas,
	// such as pod in `pod x 3`.
	if r.IsMultiple && !s.Any && !r.Symbol.IsTemplate() {
		b.Report("E023", s.What.Span,
			"`%s` is an array of %d, so `survives` must say how many of them fail.", name, r.Count()).
			Related(b.DeclaredAt(r.Symbol)).
			Help("Write `survives any %s` for one at a time, or `survives any %d of %s` for all at once.",
				name, r.Count(), name)
		return nil
	}
	parts := b.ListParts(r, s.What)
	for _, other := range s.Copies { // the same declaration in further copies of a service
		parts = slices.Concat(parts, b.PartsOf(other))
	}
	return parts
}

// allPartsOfKind returns the parts for `survives any component` or `survives any domain`. It reports a missing `any`.
func allPartsOfKind(b *nodes.Builder, s *syntax.Survives) []int {
	if !s.Any {
		b.Report("E064", s.Span, "`survives %s` is missing the word `any`.", s.Kind).
			Help("Write `survives any %s` to check the loss of each one in turn.", s.Kind)
	}
	kinds := map[string]model.PartKind{"component": model.Component, "domain": model.Domain}
	wanted := kinds[s.Kind]
	var parts []int
	for i := range b.Sys.Parts {
		if b.Sys.Parts[i].Kind == wanted {
			parts = append(parts, i)
		}
	}
	b.CountListItems(len(parts), s)
	return parts
}

// exceptParts returns parts without those that are named after `except`. If canWarn is true, it warns about each name
// that removes nothing. It stops warning after the first name that has an error.
func exceptParts(b *nodes.Builder, parts []int, except []*syntax.Ref, canWarn bool) []int {
	errorsBefore := b.ErrorCount()
	listed := map[int]bool{}
	for _, part := range parts {
		listed[part] = true
	}
	excepted := map[int]bool{}
	for _, ref := range except {
		named := b.PartsOf(ref)
		overlaps := slices.ContainsFunc(named, func(part int) bool { return listed[part] })
		if canWarn && b.ErrorCount() == errorsBefore && !overlaps {
			b.Report("W118", ref.Span,
				"`except %s` has no effect: it is not among the failures that this requirement checks.",
				inspect.RefText(ref)).
				Help("Remove it from `except`.")
		}
		for _, part := range named {
			excepted[part] = true
		}
	}
	return slices.DeleteFunc(parts, func(part int) bool { return excepted[part] })
}

// withoutLostExceptions returns s without the names after `except` that the model no longer has.
func withoutLostExceptions(b *nodes.Builder, s *syntax.Survives) *syntax.Survives {
	kept := *s
	kept.Except = nil
	for _, ref := range s.Except {
		if b.Succeeds(func() { b.PartsOf(ref) }) {
			kept.Except = append(kept.Except, ref)
		}
	}
	return &kept
}
