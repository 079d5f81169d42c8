// Package inspect answers the compiler's questions about syntax nodes and model text. It looks up no names and
// evaluates nothing.
package inspect

import (
	"regexp"
	"slices"
	"strings"
	"sync"

	"nines/dsl/syntax"
	"nines/model"
)

// IsComponent reports whether s declares a component or domain.
func IsComponent(s syntax.Statement) bool {
	_, ok := s.(*syntax.Component)
	return ok
}

// IsTemplateService reports whether s is declared with the keyword `template`. Such a service has no results, and
// exists for other services to inherit from or copy.
func IsTemplateService(s syntax.Statement) bool {
	return syntax.Typed(s) == "template"
}

// HasFailoverTime reports whether a `runs` clause gives a time to detect a failure or to switch to another member.
func HasFailoverTime(r *syntax.Runs) bool { return r.Detect != nil || r.Switch != nil }

// StartsWithCount reports whether x starts with `k of`, `any of` or `all of`.
func StartsWithCount(x syntax.Expr) bool {
	m, ok := x.(*syntax.Members)
	return ok && HasCount(m)
}

// HasCount reports whether m starts with `k of`, `any of` or `all of`.
func HasCount(m *syntax.Members) bool { return m.K != nil || m.Word != "" }

// HasSizeOrPlace reports whether m has `x n` or `in`, either of which creates replicas or copies.
func HasSizeOrPlace(m *syntax.Members) bool {
	return m.Size != nil || m.Place != nil || m.Spread != nil
}

// GroupClauses returns the clauses that apply to a group as a whole, such as `fails`, or nil if s is not a group.
func GroupClauses(s syntax.Statement) (list []syntax.Clause) {
	_, settings := syntax.Group(s)
	for _, t := range settings {
		if t.Clause != nil {
			list = append(list, t.Clause)
		}
	}
	return list
}

// HasBatchSize reports whether a maintenance gives the number of parts that are out at a time.
func HasBatchSize(s *syntax.Maintenance) bool { return s.Together != nil && s.Together.Count != nil }

// HasKeyword reports whether a maintenance has the given one-word option, such as "announced".
func HasKeyword(s *syntax.Maintenance, word string) bool {
	return slices.ContainsFunc(s.Manner, func(m *syntax.Manner) bool { return m.Word == word })
}

// IsRolling reports whether a maintenance has the option `rolling`.
func IsRolling(s *syntax.Maintenance) bool { return HasKeyword(s, "rolling") }

// IsMeasure reports whether a requirement can check the measure with the given name.
func IsMeasure(name model.Measure) bool { return slices.Contains(model.Measures(), name) }

// isAvailabilityLiteral reports whether limit is a literal in % or nines. It may have a period, as in
// `99.9% per month`, which readBound reports later.
func isAvailabilityLiteral(limit syntax.Quantity) bool {
	if per, ok := limit.(*syntax.Per); ok {
		limit = per.X
	}
	literal, ok := limit.(*syntax.Number)
	if !ok {
		return false
	}
	unit := literal.Terms()[0].Unit
	return unit == "%" || unit == "nines"
}

// OmitsMeasure reports whether r has the form `shop >= 99.9%`, in which the subject has the place of the measure.
func OmitsMeasure(r *syntax.Require) bool {
	m := r.Measure
	if r.Subject != nil || m == nil || IsMeasure(model.Measure(m.Name.Text)) {
		return false
	}
	hasTimeArgument := m.At != nil
	comparesTwoMeasures := m.Against != nil
	return m.Op == ">=" && !hasTimeArgument && !comparesTwoMeasures && isAvailabilityLiteral(m.Bound)
}

// LastName returns the last name in the path of ref, without its index: "pod" for `web.pod[2]`.
func LastName(ref *syntax.Ref) string { return ref.Path[len(ref.Path)-1].Text }

// RefText returns a reference as text. An index that is not a plain number appears as "[...]".
func RefText(ref *syntax.Ref) string {
	var text strings.Builder
	for i, s := range ref.Path {
		if i > 0 {
			text.WriteByte('.')
		}
		text.WriteString(s.Text)
		switch n := s.Index.(type) {
		case nil:
		case *syntax.Number:
			text.WriteString("[" + n.Text + "]")
		default:
			text.WriteString("[...]")
		}
	}
	return text.String()
}

// Unparen returns x without enclosing parentheses. It also unwraps a member list that is only a reference.
func Unparen(x syntax.Expr) syntax.Expr {
	for {
		switch p := x.(type) {
		case *syntax.ParenExpr:
			x = p.X
		case *syntax.Members:
			isOnlyReference := p.Part != nil && !HasCount(p) && !HasSizeOrPlace(p)
			if !isOnlyReference {
				return x
			}
			x = p.Part // expandCopies produces this form when there is only one copy
		default:
			return x
		}
	}
}

// ExprName returns the text of x for a message if x is a reference, and "..." otherwise.
func ExprName(x syntax.Expr) string {
	if ref, ok := Unparen(x).(*syntax.Ref); ok {
		return RefText(ref)
	}
	return "..."
}

// HasOptions reports whether a dependency has any option, such as `via`, `tolerates` or `to start`.
func HasOptions(need *syntax.Need) bool { return need.Said() }

// LastOfType returns the last clause of type T, or nil if there is none.
func LastOfType[T syntax.Clause](clauses []syntax.Clause) (last T) {
	for _, c := range syntax.OfType[T](clauses) {
		last = c
	}
	return last
}

// ProtectionOptions returns the `lag` and the `backup` of a declaration. Either may be nil.
func ProtectionOptions(decl syntax.Statement) (syntax.Quantity, *syntax.Backup) {
	switch s := decl.(type) {
	case *syntax.Standby:
		return s.Lag, s.Backup
	case *syntax.Store:
		return nil, s.Backup
	case *syntax.Component:
		if backups := syntax.OfType[*syntax.Backup](s.Clauses); backups != nil {
			return nil, backups[0]
		}
	}
	return nil, nil
}

// IsProtected reports whether a declaration has `lag` or `backup`.
func IsProtected(decl syntax.Statement) bool {
	lag, backup := ProtectionOptions(decl)
	return lag != nil || backup != nil
}

// NeedsOf returns the items of all `needs` clauses of a component, except its start dependencies.
func NeedsOf(d *syntax.Component) (list []*syntax.Need) {
	for _, needs := range syntax.OfType[*syntax.Needs](d.Clauses) {
		// In `needs 2 of a, b, c to start`, the parser attaches `to start` only to c. It also applies to a and b,
		// unless they have options of their own.
		listIsToStart := needs.Items[len(needs.Items)-1].ToStart != nil
		for _, need := range needs.Items {
			toStart := need.ToStart != nil || (listIsToStart && !HasOptions(need))
			if !toStart {
				list = append(list, need)
			}
		}
	}
	return list
}

// EndsWithIndex reports whether the last name in ref has an index, as in `web.pod[2]`.
func EndsWithIndex(ref *syntax.Ref) bool { return ref.Path[len(ref.Path)-1].Index != nil }

// ApparentNames returns the names that text appears to declare. The text does not have to parse.
func ApparentNames(text []byte) []string {
	var names []string
	for _, match := range declarationPattern().FindAllSubmatch(text, -1) {
		names = append(names, string(match[1]))
	}
	return names
}

// declarationPattern matches text that looks like the start of a declaration: a keyword, white space and a name. Its
// submatch is the name, which starts with a letter or "_".
var declarationPattern = sync.OnceValue(func() *regexp.Regexp {
	const keywords = `param|component|domain|service|pool|quorum|vote|bft|standby|crew|maintenance|network|` +
		`detector|store|cache|system`
	return regexp.MustCompile(`\b(?:` + keywords + `)\s+([\pL_][\pL\pN\pM_-]*)`)
})
