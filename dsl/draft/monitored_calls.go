package draft

import (
	"bytes"
	"math"
	"slices"
	"strconv"
	"strings"

	"nines/dsl"
	"nines/dsl/syntax"
	"nines/model/encoding/topology"
)

// This file writes the dependencies that metrics or traces have measured. The marker of each one repeats its strength,
// as in [measured: 40%], so that an update can tell whether the user has changed it.

// The strength of a dependency is one of these words, or the text after `hits`. A retryOption and its number can
// follow.
const (
	hardStrength = "hard"
	softStrength = "soft"
	retryOption  = " retry "
)

// strengthOf returns the strength of a call.
func strengthOf(c *topology.Call) string {
	if callKeyword(c) == "optional" {
		return softStrength
	}
	strength := hardStrength
	if isPartial(*c) {
		strength = formatShare(c.Hits)
	}
	if c.Retries > 0 {
		strength += retryOption + strconv.Itoa(c.Retries)
	}
	return strength
}

// dependencyText returns the clause for a dependency of some strength.
func dependencyText(name, strength string) string {
	if strength == softStrength {
		return "optional " + name
	}
	if retries, isHard := strings.CutPrefix(strength, hardStrength); isHard {
		return "needs " + name + retries
	}
	return "needs " + name + " hits " + strength
}

// monitoredLine returns the clause and the comment for a call.
func (d *drafter) monitoredLine(c *topology.Call) string {
	if !d.topology.Monitored {
		return strings.TrimSpace(d.listClauses([]*topology.Call{c}, nil))
	}
	m := marker{tag: tagObserved, value: strengthOf(c)}
	if c.Measured {
		m.tag = tagMeasured
	}
	return dependencyText(d.nameOf(c.To), m.value) + "  " + m.prefixComment(oneLine(c.Evidence))
}

// withStrengths returns the model with the measurements of t applied to the dependencies that it already has. It must
// run before the records are updated, because only the old records show which dependencies were imported.
func withStrengths(text []byte, t *topology.Topology) (updated []byte, changes []string) {
	u := newUpdate(text)
	for _, s := range u.prepare(t).Services {
		u.updateDependencies(&s)
	}
	return applyEdits(u.file, text, u.edits), u.changes
}

// updateDependencies applies the measurements of the calls of s to the dependencies that the model already has.
func (u *update) updateDependencies(s *topology.Service) {
	b := u.find(u.nameOf(s.Name))
	if b == nil || b.keyword != "service" {
		return
	}
	calls := map[string]*topology.Call{}
	for _, c := range u.declaredCalls(s) {
		to := u.nameOf(c.To)
		calls[to] = c
		if c.Measured && !c.Optional && u.recorded[b.name].hasCall(to) && !u.hasDependency(b, to) {
			u.report("%s has `%s` in the metrics, but you have removed this dependency.",
				b.name, dependencyText(to, strengthOf(c)))
		}
	}
	for _, clause := range b.statement.(*syntax.Service).Clauses {
		switch clause := clause.(type) {
		case *syntax.Needs:
			u.updateDependencyList(b, clause, "needs", clause.Items, calls)
		case *syntax.Uses:
			u.updateDependencyList(b, clause, "optional", clause.Items, calls)
		}
	}
}

// hasCall reports whether s, which may be nil, calls the named service.
func (s *recordedService) hasCall(to string) bool { return s != nil && slices.Contains(s.calls, to) }

// updateDependencyList moves each item of a clause that can be updated to a line of its own.
func (u *update) updateDependencyList(
	b *block, clause syntax.Clause, keyword string, items []*syntax.Need, calls map[string]*topology.Call,
) {
	m := u.markerAfter(clause)
	var kept, lines []string
	for _, item := range items {
		to := u.sourceOf(item.X)
		c := calls[to]
		strength := hardStrength
		if keyword == "optional" || item.Optional != nil {
			strength = softStrength
		} else if item.Hits != nil {
			strength = u.sourceOf(item.Hits)
		}
		written := keyword + " " + u.sourceOf(item)
		if _, retries, has := strings.Cut(written, retryOption); has {
			strength += retryOption + retries
		}
		isImported := written == dependencyText(to, strength) && u.importedStrength(b, clause, to) == strength
		hasNews := c != nil && (u.topology.Monitored || (c.Hits > 0 || u.isRefuted(clause, c)) && strengthOf(c) != strength)
		// A period without evidence does not overrule an earlier measurement.
		if hasNews && isImported && (c.Measured || m.tag != tagMeasured) {
			lines = append(lines, u.monitoredLine(c))
			if strengthOf(c) != strength {
				u.report("%s now has `%s` (was `%s`).", b.name, dependencyText(to, strengthOf(c)), written)
			}
			continue
		}
		kept = append(kept, u.sourceOf(item))
		if c != nil && c.Measured && !isNear(strength, c) {
			u.report("%s has `%s` in the metrics, but `%s` in the model. The model's value was kept.",
				b.name, dependencyText(to, strengthOf(c)), written)
		}
	}
	if lines == nil {
		return
	}
	if kept != nil {
		line := keyword + " " + strings.Join(kept, ", ")
		if m.tag == tagUnconfirmed || m.tag == tagObserved && !u.topology.Monitored {
			line += "  " + u.commentsAfter(clause.Extent().EndPos.Offset)[0].Text
		}
		lines = slices.Insert(lines, 0, line)
	}
	u.replaceKeepingRemark(clause, strings.Join(lines, "\n"))
}

// importedStrength returns the strength with which an import wrote a dependency in a clause of b. It returns "" if the
// user has added the dependency, or has changed its comment.
func (u *update) importedStrength(b *block, clause syntax.Clause, to string) string {
	at := clause.Extent()
	m := u.markerAfter(clause)
	switch {
	case !u.recorded[b.name].hasCall(to) || len(u.commentsIn(at.Pos.Offset, at.EndPos.Offset)) > 0:
		return ""
	case (m.tag == tagMeasured || m.tag == tagObserved) && m.value != "":
		return m.value
	case m.tag == tagObserved || m.tag == tagUnconfirmed:
		return hardStrength
	}
	// The calls from manifests have no comments until they are measured.
	wasMeasured := u.record.services[b.name].hasCall(to) && bytes.Contains(u.text, []byte(originMarker.String()))
	if !u.topology.Monitored && u.record.services[b.name].hasCall(to) {
		wasMeasured = wasMeasured || u.hadShares() || !u.otherCalls[callPair{caller: b.name, callee: to}]
	}
	if wasMeasured || len(u.commentsAfter(at.EndPos.Offset)) > 0 {
		return ""
	}
	return hardStrength
}

// isNear reports whether a strength in the model agrees with a measured call, given the precision of a measurement.
func isNear(strength string, c *topology.Call) bool {
	const precision = 0.1
	strength, _, retries := strings.Cut(strength, retryOption)
	if c.Retries > 0 && !retries {
		return false
	}
	measured, _, _ := strings.Cut(strengthOf(c), retryOption)
	share, err := dsl.Probability(strength)
	return strength == measured || (err == nil && math.Abs(share.P-c.Hits) <= precision)
}
