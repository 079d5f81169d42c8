package draft

import (
	"bytes"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model/history"
)

// This file writes the failures that several components had together. Each group becomes a component that its members
// need. Most groups have too few failures for ranges of their own, so all groups share two params.

// sharedMarker begins the comment of each line that the next fit replaces.
var sharedMarker = marker{tag: "shared"}

// sharedDeclarations returns the declarations for the groups of f, and the `needs` line for each member. It adds their
// names to taken.
func sharedDeclarations(f *history.Fit, taken map[string]bool) (text string, needs map[string]string) {
	if f.Groups == nil {
		return "", nil
	}
	stem := takeComponentName("shared", taken)
	declare := func(name string, e history.Estimate, says string) {
		p := Param{Name: name, Says: sharedMarker.String() + " " + says}
		p.Value, p.Low, p.High = formatEstimate(e)
		text += p.text()
	}
	declare(stem+"-fails", f.Shared.Every, "mean time between failures of several components at once")
	declare(stem+"-repair", f.Shared.Repair, "mean time to repair")
	groupsOf := map[string][]string{}
	for _, g := range f.Groups {
		name := strings.Join(g.Members, "-and-")
		if len(g.Members) > 2 {
			name = fmt.Sprintf("%s-and-%d-others", g.Members[0], len(g.Members)-1)
		}
		name = takeComponentName(name, taken)
		fails := multiple(stem+"-fails", g.Every/f.Shared.Every.Value)
		repair := multiple(stem+"-repair", g.Repair/f.Shared.Repair.Value)
		comment := sharedMarker.prefixComment(pluralize(g.Failures, "failure") + " of " + oneLine(listOf(g.Members)))
		text += fmt.Sprintf("component %s { %s }  %s\n", name, fittedFailure(fails, repair, f.Shared.Sigma), comment)
		for _, member := range g.Members {
			groupsOf[member] = append(groupsOf[member], name)
		}
	}
	needs = map[string]string{}
	for member, groups := range groupsOf {
		needs[member] = "needs " + strings.Join(groups, ", ") + "  # " + sharedMarker.String() + "\n"
	}
	return text, needs
}

// multiple returns the expression for a param times a factor.
func multiple(param string, factor float64) string {
	if rounded := significant(factor, 3); rounded != 1 {
		return param + " * " + plainDecimal(rounded)
	}
	return param
}

// CanShare returns the value of history.Options.CanShare for a fit of the named components that will update a model.
// text is nil for a new model, and monitored says whether the data comes from metrics.
func CanShare(text []byte, components []string, monitored bool) func(string) bool {
	if text == nil {
		return func(string) bool { return true }
	}
	u := newUpdate(text)
	names := u.modelNames(components)
	return func(component string) bool {
		b := u.find(names[component])
		if b == nil || b.parent != nil || !u.isSingle(b) || u.isPlacedByCaller(b) {
			return false
		}
		// Any other declaration keeps the failures that the user wrote, and these include the shared ones.
		clauses, _ := clausesOf(b)
		hasFailures := syntax.Has[*syntax.Fails](clauses) || syntax.Has[*syntax.Availability](clauses)
		isReplaced := u.defaultAvailability(b) != nil || monitored && u.simpleGuess(b) != nil
		takesIncidents := b.keyword == "service" && !syntax.Has[*syntax.Availability](clauses)
		return !hasFailures || isReplaced || takesIncidents || u.failsParam(b.name) != ""
	}
}

// isSingle reports whether b is a service or a component that has clauses of its own, and no replicas.
func (u *update) isSingle(b *block) bool {
	_, ok := clausesOf(b)
	replicas := regexp.MustCompile(`[\s,({]` + regexp.QuoteMeta(b.name) + `\s+x\s`)
	return ok && strings.HasSuffix(u.sourceOf(b.statement), "}") && !replicas.Match(u.code)
}

// isPlacedByCaller reports whether b is a component that is used as in `needs db in zone`. It cannot need another
// component then, unless it has a domain of its own.
func (u *update) isPlacedByCaller(b *block) bool {
	placed := regexp.MustCompile(`[\s,({]` + regexp.QuoteMeta(b.name) + `\s+in\s`)
	return b.keyword == "component" && placed.Match(u.code) && !placed.MatchString(u.codeOf(b.statement))
}

// withShared replaces the shared failures of the components of f in a model.
func withShared(text []byte, f *history.Fit) (updated []byte, changes []string) {
	if f.Groups == nil && !bytes.Contains(text, []byte(sharedMarker.String())) {
		return text, nil
	}
	var components []string
	for _, c := range f.Components {
		components = append(components, c.Name)
	}
	names := ModelNames(text, components)
	u := newUpdate(withoutShared(text, names))
	declarations, needs := sharedDeclarations(f, wordsOf(u.code))
	first := len(u.text)
	var members []string
	for _, component := range components {
		if b := u.find(names[component]); b != nil && needs[component] != "" {
			u.appendClauses(b, needs[component])
			first = min(first, u.startWithComments(b))
			members = append(members, b.name)
		}
	}
	change := "Removed the [shared] failures, because no components failed together."
	if members != nil {
		u.insert(first, declarations)
		change = fmt.Sprintf("%s now share %s, which took down several of them at once.",
			listOf(members), pluralize(f.Shared.Failures, "failure"))
	}
	updated = applyEdits(u.file, u.text, u.edits)
	words := func(text []byte) []string { return slices.Sorted(strings.FieldsSeq(string(text))) }
	if slices.Equal(words(updated), words(text)) { // the lines have only moved
		return text, nil
	}
	return updated, []string{change}
}

// withoutShared removes the [shared] lines of the declarations that are the values of names. It also removes the
// [shared] components and params that are then unused.
func withoutShared(text []byte, names map[string]string) []byte {
	for {
		u := newUpdate(text)
		remove := func(n syntax.Node) {
			if u.markerAfter(n) == sharedMarker {
				u.replaceClause(n, "")
			}
		}
		for _, name := range slices.Compact(slices.Sorted(maps.Values(names))) {
			if b := u.find(name); b != nil {
				clauses, _ := clausesOf(b)
				for _, c := range clauses {
					remove(c)
				}
			}
		}
		uses := u.wordCounts()
		for _, s := range u.file.Statements {
			if _, name := syntax.Declares(s); name != nil && uses[name.Text] == 1 {
				remove(s)
			}
		}
		if u.edits == nil {
			return text
		}
		text = applyEdits(u.file, text, u.edits)
	}
}
