// Package rewrite turns the shorthand in a syntax tree into the core forms that the compiler reads. Call [Shorthand]
// and then [Copies]. Neither evaluates an expression.
//
// The parsed tree is never changed, because a source can be loaded again.
package rewrite

import (
	"maps"
	"slices"
	"strings"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/inspect"
	"nines/dsl/syntax"
)

// A rewriter reports the problems that it finds in shorthand.
type rewriter struct {
	*diag.Reporter
}

// Shorthand returns the statements of a file with these changes:
//
//   - A list such as `component a, b` or `runs a, b` is split.
//   - A service that is declared `like T` gets the clauses of T.
//   - Clauses such as `maintenance` are moved out of their declarations.
//
// It also returns the names that are replicated, as in `web x 2`.
func Shorthand(r *diag.Reporter, file *syntax.File) ([]syntax.Statement, map[string]bool) {
	w := &rewriter{Reporter: r}
	copied := map[string]bool{}
	maps.Copy(copied, file.Copied)
	statements := LiftDeclarations(file.Statements)
	statements = splitNames(statements)
	statements = w.expandLike(statements, nil)
	statements = w.dropTemplates(statements)
	statements = w.applyReplicaCounts(statements, copied) // adds to copied
	statements, copied = w.resolvePlurals(statements, copied)
	statements = splitRuns(statements)
	return w.hoistClauses(statements), copied
}

// Copies takes the results of Shorthand, and turns the copies of each service or group into an array of domains.
func Copies(r *diag.Reporter, statements []syntax.Statement, copied map[string]bool) []syntax.Statement {
	hasCopies := slices.ContainsFunc(statements, func(s syntax.Statement) bool { return mayBeCopied(copied, s) })
	if !hasCopies {
		return statements
	}
	// Turn each `web x 2` into an array of domains, each with its own copy of web.
	c := &copier{Reporter: r, copyDomains: map[string]bool{}}
	top := c.newLevel(nil, nil, statements) // index the declarations
	c.link(top)                             // find the dependencies between them
	withCopies := c.expand(top, nil)
	return c.redirectLists(top, withCopies) // make references point to the copies
}

// splitNames returns list with each declaration such as `component a, b` split into one declaration for each name.
func splitNames(list []syntax.Statement) []syntax.Statement {
	var plain []syntax.Statement
	for _, s := range list {
		c, ok := s.(*syntax.Component)
		if !ok {
			plain = append(plain, s)
			continue
		}
		for i, name := range append([]*syntax.Name{c.Name}, c.More...) {
			one := *c
			if i > 0 {
				one = *syntax.CopyMembers(c) // so that each declaration creates its own replicas
			}
			one.Name = name
			one.More = nil
			one.Inside = splitNames(one.Inside)
			plain = append(plain, &one)
		}
	}
	return plain
}

// resolvePlurals returns list with each member list, such as `3 seats`, pointing to the declaration that it means:
//
//   - A plural is replaced by the declared name, so `3 seats` refers to `seat`.
//   - If pod is declared as an array of 5, then `4 of 5 pod` refers to that array and creates no new replicas.
//
// copied holds the names that the file replicates, as they are written: "seats". The second result holds these names
// and their singulars: "seats" and "seat".
func (w *rewriter) resolvePlurals(list []syntax.Statement, copied map[string]bool) ([]syntax.Statement, map[string]bool) {
	if len(copied) == 0 {
		return list, copied
	}
	declared := map[string]bool{}
	sizes := map[string]string{} // by name of a replicated array: its size as written
	for _, s := range withNested(list) {
		if _, name := syntax.Declares(s); name != nil {
			declared[name.Text] = true
		}
		if c, ok := s.(*syntax.Component); ok {
			isReplicated := copied[c.Name.Text] || copied[c.Name.Text+"s"]
			if size, literal := c.Size.(*syntax.Number); literal && isReplicated {
				sizes[c.Name.Text] = size.Text
			}
		}
	}
	singulars := map[string]string{} // by plural
	for name := range copied {
		if word, plural := strings.CutSuffix(name, "s"); plural && !declared[name] && declared[word] {
			singulars[name] = word
		}
	}
	if len(singulars) == 0 && len(sizes) == 0 {
		return list, copied
	}
	copied = maps.Clone(copied)
	for _, name := range singulars {
		copied[name] = true
	}
	rewrite := func(n syntax.Node) syntax.Node {
		if m, ok := n.(*syntax.Members); ok {
			return w.resolvePlural(m, singulars, sizes)
		}
		return n
	}
	return mapStatements(list, func(s syntax.Statement) syntax.Statement { return syntax.Replace(s, rewrite) }), copied
}

// withNested returns the statements in list and in its domains, at any depth. A domain comes after its contents.
func withNested(list []syntax.Statement) []syntax.Statement {
	var all []syntax.Statement
	for _, s := range list {
		if c, ok := s.(*syntax.Component); ok {
			all = append(all, withNested(c.Inside)...)
		}
		all = append(all, s)
	}
	return all
}

// resolvePlural applies the rewriting of resolvePlurals to one member list, and returns m itself if nothing changes.
// The map singulars gives the declared name for each plural, and sizes gives the size of each array as written.
func (w *rewriter) resolvePlural(m *syntax.Members, singulars, sizes map[string]string) *syntax.Members {
	// Only the form `pod x 3` is rewritten, where Part is pod and Size is 3. The name must not contain a dot.
	if m.Size == nil || m.Part == nil || len(m.Part.Path) > 1 {
		return m
	}
	name := m.Part.Path[0].Text
	singular, isPlural := singulars[name]
	if isPlural {
		name = singular
	}
	size, literal := m.Size.(*syntax.Number)
	sameSize := literal && sizes[name] == size.Text
	unplaced := m.Place == nil && m.Spread == nil // there is no `in`
	// Sized is the form `4 of 5 pod`, and Voted is the form `4oo5 pod`.
	namesArray := sameSize && unplaced && (m.Form == syntax.Sized || m.Form == syntax.Voted)
	if !isPlural && !namesArray {
		return m
	}
	part := *m.Part
	part.Path = slices.Clone(part.Path)
	part.Path[0].Text = name
	rewritten := *m
	rewritten.Part = &part
	if namesArray {
		w.MarkUsed(m.Size)
		rewritten.Size = nil // without a size, Part names an existing array
	}
	return &rewritten
}

// mayBeCopied reports whether s, or a statement nested in it, declares a service, group or system whose name is in
// copied.
func mayBeCopied(copied map[string]bool, s syntax.Statement) bool {
	_, name := syntax.Declares(s)
	switch s := s.(type) {
	case *syntax.Component:
		return slices.ContainsFunc(s.Inside, func(inner syntax.Statement) bool { return mayBeCopied(copied, inner) })
	case *syntax.Param, *syntax.Use, *syntax.Network, *syntax.Detector, *syntax.Crew, *syntax.Maintenance:
		return false
	}
	return name != nil && copied[name.Text]
}

// splitRuns returns list with each `runs a, b` split into one clause for each group; see splitMembers. A clause with
// parentheses, a failover time or a detection time is not split.
func splitRuns(list []syntax.Statement) []syntax.Statement {
	return mapStatements(list, func(s syntax.Statement) syntax.Statement {
		switch d := s.(type) {
		case *syntax.Component:
			if inside := splitRuns(d.Inside); !slices.Equal(inside, d.Inside) {
				clone := *d
				clone.Inside = inside
				return &clone
			}
		case *syntax.Service:
			if clauses := splitRunsClauses(d.Clauses); len(clauses) > len(d.Clauses) {
				clone := *d
				clone.Clauses = clauses
				return &clone
			}
		}
		return s
	})
}

// splitRunsClauses applies the rewriting of splitRuns to the clauses of one service.
func splitRunsClauses(clauses []syntax.Clause) []syntax.Clause {
	var result []syntax.Clause
	for _, c := range clauses {
		runs, isRuns := c.(*syntax.Runs)
		isBareList := isRuns && runs.Members.Form == syntax.Bare // a list without parentheses
		if !isBareList || inspect.HasFailoverTime(runs) {
			result = append(result, c)
			continue
		}
		for _, members := range splitMembers(runs.Members) {
			one := *runs
			one.Members = members
			result = append(result, &one)
		}
	}
	return result
}

// mapStatements returns a new list with the result of f for each statement.
func mapStatements(list []syntax.Statement, f func(syntax.Statement) syntax.Statement) []syntax.Statement {
	out := slices.Clone(list)
	for i, s := range list {
		out[i] = f(s)
	}
	return out
}

// splitMembers splits the list of a `runs` clause without parentheses into separate groups. For example,
// `2 of pod x 3, db` gives `2 of pod x 3` and `db`, but `2 of a, b, c` stays one group.
//
// A count such as `2 of` covers only the next item if that item is replicated, like `pod x 3`. If the next item is a
// plain name, the count covers all items up to the next count.
func splitMembers(m *syntax.Members) []*syntax.Members {
	first, length := firstGroup(m)
	if first == nil { // the list starts with an expression, which package nodes checks later
		return []*syntax.Members{m}
	}
	if length == len(m.List) {
		return []*syntax.Members{first}
	}
	// The first group has used up the count before the list.
	rest := *m
	rest.K = nil
	rest.Word = ""
	rest.List = m.List[length:]
	return append([]*syntax.Members{first}, splitMembers(&rest)...)
}

// firstGroup returns the first group in the list m, by the rules of splitMembers, and the number of items that it
// covers. The group is nil if it would consist of one expression that is neither replicas nor a name.
func firstGroup(m *syntax.Members) (group *syntax.Members, length int) {
	if replicas, ok := m.List[0].(*syntax.Members); ok { // `pod x 3, db`
		clone := *replicas
		if !inspect.HasCount(replicas) { // the count before the list belongs to these replicas
			clone.K, clone.Word = m.K, m.Word
		}
		return &clone, 1
	}
	// Without a count, the group is one item. A count covers all items up to the next count, as in `2 of a, b, 1 of c`.
	length = 1
	if inspect.HasCount(m) {
		for length < len(m.List) && !inspect.StartsWithCount(m.List[length]) {
			length++
		}
	}
	if length > 1 { // `2 of a, b, c`
		clone := *m
		clone.List = m.List[:length]
		return &clone, length
	}
	if ref, ok := m.List[0].(*syntax.Ref); ok { // `db, cache`
		return &syntax.Members{Span: ref.Span, K: m.K, Word: m.Word, Part: ref}, 1
	}
	return nil, 0
}
