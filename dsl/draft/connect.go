package draft

import (
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model/encoding/topology"
)

// This file updates the dependencies in an existing model after the calls in the imported files have changed.

// writableCalls returns the calls of the named service that can be written as dependencies. The service is declared in
// domain, which is nil at the top level. A call to a service that is not visible from there is reported to the user,
// and deleted from calls in place.
func (u *update) writableCalls(name string, domain *block, calls []*topology.Call) []*topology.Call {
	return slices.DeleteFunc(calls, func(c *topology.Call) bool {
		to := u.nameOf(c.To)
		if u.isVisible(to, domain) {
			return false
		}
		u.report("%s now calls %s, but %s is not declared where %s can refer to it. Add the dependency by hand.",
			name, to, to, name)
		return true
	})
}

// addCalls gives the service b a dependency for each of calls. It extends an existing `needs` list where it can. It
// also removes the [not-modeled] comments about the callees from b.
func (u *update) addCalls(b *block, calls []*topology.Call) {
	if len(calls) == 0 {
		return
	}
	u.addedCall = true
	var separate []*topology.Call // the calls that need new clauses
	list := u.extendableNeeds(b.statement.(*syntax.Service))
	extension := "" // the text to append to list
	mixed, _ := splitMix(calls)
	for _, c := range calls {
		u.removeNotModeled(b, c.To)
		if slices.Contains(mixed, c) {
			u.report("Added %s to the `mix` of %s.", u.nameOf(c.To), b.name)
		} else {
			u.report("Added `%s` to %s.", dependencyText(u.nameOf(c.To), strengthOf(c)), b.name)
		}
		// A call that needs its own keyword or its own comment cannot join the list.
		if list != nil && callKeyword(c) == "needs" && callComment(c) == "" && !u.topology.Monitored {
			extension += ", " + u.nameOf(c.To)
		} else {
			separate = append(separate, c)
		}
	}
	if extension != "" {
		u.insert(list.EndPos.Offset, extension)
	}
	u.appendClauses(b, u.callClauses(separate))
}

// removeNotModeled removes the [not-modeled] comments in b that are about the named service.
func (u *update) removeNotModeled(b *block, service string) {
	for _, comment := range u.outsideCalls(b.statement) {
		if host := leadingMarker(comment.Text).value; namesService(host, service) {
			u.removeComment(comment)
		}
	}
}

// namesService reports whether host refers to the service, either exactly or with a namespace, as in "cart.shop".
func namesService(host, service string) bool {
	name, _, _ := strings.Cut(host, ".")
	return host == service || (name == service && !isExternalHost(host))
}

// appendClauses inserts clauses before the closing brace of the service b, and indents them. The argument list has one
// clause on each line. It does nothing if list is empty.
func (u *update) appendClauses(b *block, list string) {
	if list == "" {
		return
	}
	afterBrace := b.statement.Extent().EndPos.Offset
	brace := afterBrace - len("}")
	braceLine := u.lineStart(brace)
	if beforeBrace := u.text[braceLine:brace]; isBlank(beforeBrace) { // insert above the line of the brace
		u.insert(braceLine, indentLines("  "+string(beforeBrace), list))
		return
	}
	clauses := "\n" + indentLines("  ", list)
	trailing := u.commentsAfter(afterBrace)
	isOneLine := u.lineStart(b.statement.Extent().Pos.Offset) == braceLine
	if isOneLine && len(trailing) == 1 && !u.removedComments[trailing[0]] {
		// The brace moves down, but the comment after it stays on the first line.
		clauses = "  " + trailing[0].Text + clauses
		u.removeComment(trailing[0])
	}
	u.insert(brace, clauses)
}

// indentLines returns text with indent in front of each line.
func indentLines(indent, text string) string {
	indented := ""
	for line := range strings.Lines(text) {
		indented += indent + line
	}
	return indented
}

// updateUnknownCalls updates the comment that lists the services with unknown calls, if it is still there. It removes
// the comment when no such services are left.
func (u *update) updateUnknownCalls() {
	now := u.unknownCallsComment()
	for _, c := range u.file.Comments {
		old := leadingMarker(c.Text)
		if old.tag != tagUnknownCalls || old == leadingMarker(now) { // another comment, or an unchanged list
			continue
		}
		if now == "" {
			u.removeComment(c)
		} else {
			u.replace(c, now)
		}
	}
}

// isPlainNeed reports whether a dependency is a plain name, without `via` or `demand`.
func isPlainNeed(n *syntax.Need) bool {
	_, isRef := n.X.(*syntax.Ref)
	return isRef && n.Via == nil && n.Demand == nil
}

// extendableNeeds returns the last `needs` clause of s to which a name can be appended, or nil if there is none. The
// clause must list only plain names. It must not have a comment, which might not apply to the new name.
func (u *update) extendableNeeds(s *syntax.Service) *syntax.Needs {
	var last *syntax.Needs
	for _, c := range s.Clauses {
		needs, ok := c.(*syntax.Needs)
		if !ok || len(u.commentsIn(needs.Pos.Offset, u.lineEnd(needs.EndPos.Offset))) > 0 {
			continue
		}
		isComplex := func(n *syntax.Need) bool { return !isPlainNeed(n) }
		if !slices.ContainsFunc(needs.Items, isComplex) {
			last = needs
		}
	}
	return last
}

// handleRemoved handles the services and calls that the last import recorded, but that the files no longer contain.
// A service that is gone is only reported. A call that is gone is reported, and also removed if that is safe.
// It does nothing for an import from traces, whose platform is topology.Unknown.
func (u *update) handleRemoved() {
	if u.topology.Platform == topology.Unknown {
		return // a call that is missing from traces may still exist
	}
	calleesNow := map[string]map[string]bool{} // by caller
	withheld := map[string][]string{}          // by caller: the callees that it reaches through an edited dependency
	for _, s := range u.topology.Services {
		caller := u.nameOf(s.Name)
		callees := map[string]bool{}
		for _, c := range s.Calls {
			callees[u.nameOf(c.To)] = true
			if u.bypassesEdit(caller, &c) {
				withheld[caller] = append(withheld[caller], u.nameOf(c.To))
			}
		}
		calleesNow[caller] = callees
	}
	for _, recorded := range u.record.order { // the services as the last import saw them
		caller := recorded.name
		b := u.find(caller)
		if b == nil {
			continue
		}
		if caller == unknownDatabase && u.hasUneditedPlaceholder() { // see withoutPlaceholder
			continue
		}
		if calleesNow[caller] == nil {
			u.report("%s is no longer in %s. Delete it from the model if it is gone for good.",
				caller, u.topology.Source())
			continue
		}
		for _, callee := range recorded.calls {
			inOtherImport := u.otherCalls[callPair{caller: caller, callee: callee}]
			stillCalled := calleesNow[caller][callee] || inOtherImport
			inModel := b.words[callee] // the caller's declaration mentions the callee
			replacesCall := slices.ContainsFunc(withheld[caller], func(to string) bool { return calleesNow[callee][to] })
			if stillCalled || !inModel || replacesCall {
				continue
			}
			if removed := u.removeCall(b, callee); removed {
				u.report("Removed `needs %s` from %s.", callee, caller)
			} else {
				u.report("%s no longer calls %s, but the model still has this dependency. Remove it by hand.",
					caller, callee)
			}
		}
	}
}

// removeCall removes a dependency from the service b, and reports whether it did. The argument to is the name of the
// dependency. It removes only a plain name in a `needs` list, as an import would have written it.
func (u *update) removeCall(b *block, to string) bool {
	service, ok := b.statement.(*syntax.Service)
	if !ok {
		return false
	}
	for _, needs := range syntax.OfType[*syntax.Needs](service.Clauses) {
		for i, n := range needs.Items {
			if isPlainNeed(n) && u.sourceOf(n.X) == to {
				return u.removeNeed(needs, i)
			}
		}
	}
	return false
}

// removeNeed records an edit that removes item i from a `needs` clause, and reports whether it did.
//
// Removing the only item removes the whole clause, with a generated comment at the end of its line. But if addCalls has
// appended names to that clause, they take the place of the item.
//
// It returns false if the removal would overlap another edit, or would remove a clause that the user has commented on.
func (u *update) removeNeed(needs *syntax.Needs, i int) bool {
	items := needs.Items
	item := items[i]
	switch {
	case len(items) == 1:
		return u.replaceWithAppended(item) || u.deleteClause(needs)
	case i == 0: // also remove the comma after the item
		return u.tryDelete(item.Pos.Offset, items[1].Pos.Offset)
	default: // also remove the comma before the item
		return u.tryDelete(items[i-1].EndPos.Offset, item.EndPos.Offset)
	}
}

// replaceWithAppended looks for the edit with which addCalls appends names after item, such as ", cart". If there is
// one, it changes that edit so that the names replace item, and returns true.
func (u *update) replaceWithAppended(item *syntax.Need) bool {
	end := item.EndPos.Offset
	for k, e := range u.edits {
		names, isList := strings.CutPrefix(e.text, ", ")
		if e.from == end && e.to == end && isList {
			u.edits[k] = edit{from: item.Pos.Offset, to: end, text: names}
			return true
		}
	}
	return false
}

// deleteClause deletes a `needs` clause, with a generated comment after it, and its line if nothing else is on it. It
// returns false if the user has commented on the clause, or if the deletion would overlap another edit.
func (u *update) deleteClause(needs *syntax.Needs) bool {
	from, to := needs.Pos.Offset, needs.EndPos.Offset
	lineStart, lineEnd := u.lineStart(from), u.lineEnd(to)
	if comments := u.commentsAfter(to); len(comments) > 0 {
		if tag := leadingMarker(comments[0].Text).tag; tag != tagUnconfirmed && tag != tagObserved {
			return false // the comment is the user's
		}
		u.removedComments[comments[0]] = true
		to = lineEnd
	}
	if isBlank(u.text[lineStart:from]) && isBlank(u.text[to:lineEnd]) {
		from, to = lineStart, u.nextLineStart(lineEnd)
	}
	return u.tryDelete(from, to)
}

// tryDelete adds an edit that deletes u.text[from:to], unless it would overlap another edit. It reports whether it did.
func (u *update) tryDelete(from, to int) bool {
	for _, e := range u.edits {
		sharesBytes := e.from < to && from < e.to
		startsInside := from < e.from && e.from < to
		if sharesBytes || startsInside {
			return false
		}
	}
	u.deleteBytes(from, to)
	return true
}
