package draft

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"nines/dsl/syntax"
	"nines/model/encoding/topology"
	"nines/model/history"
)

// NewMonitored returns a model for a Monitored topology, with the failures in f.
func NewMonitored(t *topology.Topology, f *history.Fit) []byte {
	text, _ := applyMonitored(newModel(t), t, f)
	return suppressWarnings(withoutUnusedParams(text))
}

// UpdateMonitored is like Update for a Monitored topology. It also writes the failures in f, and the measured errors
// and dependencies. It reports a measurement that contradicts what the user has written, and leaves that unchanged.
func UpdateMonitored(text []byte, t *topology.Topology, f *history.Fit) (updated []byte, changes []string) {
	updated, strengths := withStrengths(text, t)
	updated, added := Update(updated, t)
	updated, measured := applyMonitored(updated, t, f)
	return updated, slices.Concat(strengths, added, measured)
}

// applyMonitored writes the failures and errors of the services of t, which the model already declares.
func applyMonitored(text []byte, t *topology.Topology, f *history.Fit) (updated []byte, changes []string) {
	text, changes, absent := Fitted(text, f)
	if absent != nil {
		changes = append(changes, "Some results were not used, because the model lacks "+listOf(absent)+".")
	}
	shares := map[string]float64{}
	for _, s := range t.Services {
		if s.Errors != nil {
			shares[s.Name] = *s.Errors
		}
	}
	updated, errorChanges := WithErrors(text, shares)
	return updated, append(changes, errorChanges...)
}

// WithErrors writes the measured share of background errors into each service or component that the model declares.
func WithErrors(text []byte, shares map[string]float64) (updated []byte, changes []string) {
	u := newUpdate(text)
	services := slices.Sorted(maps.Keys(shares))
	names := u.modelNames(services)
	for _, service := range services {
		if b := u.find(names[service]); b != nil {
			u.setErrors(b, shares[service])
		}
	}
	return applyEdits(u.file, text, u.edits), u.changes
}

// clausesOf returns the clauses of a service or of a single component, and whether b is one.
func clausesOf(b *block) (clauses []syntax.Clause, ok bool) {
	switch s := b.statement.(type) {
	case *syntax.Service:
		return s.Clauses, s.Like == nil
	case *syntax.Component:
		return s.Clauses, b.keyword == "component" && s.More == nil
	}
	return nil, false
}

// setErrors writes the measured share of background errors into b, unless the user has written one.
func (u *update) setErrors(b *block, share float64) {
	const least, most = 1e-7, 0.9999
	clauses, ok := clausesOf(b)
	if !ok {
		return
	}
	value, line := "0%", ""
	if share >= least {
		value = formatShare(min(share, most))
		line = "errors " + value + "  " + marker{tag: tagMeasured, value: value}.prefixComment("between outages")
	}
	existing := syntax.OfType[*syntax.Errors](clauses)
	if len(existing) == 0 {
		if line != "" {
			u.appendClauses(b, line+"\n")
			u.report("Added `errors %s` to %s.", value, b.name)
		}
		return
	}
	switch old := u.sourceOf(existing[0].Share); {
	case old == value:
	case u.markerAfter(existing[0]) == marker{tag: tagMeasured, value: old}:
		u.replaceClause(existing[0], line)
		u.report("%s now has `errors %s` (was %s).", b.name, value, old)
	default:
		u.report("%s has `errors %s` in the metrics, but %s in the model. The model's value was kept.", b.name, value, old)
	}
}

// markerAfter returns the marker that begins the comment directly after a clause, or the zero marker.
func (u *update) markerAfter(clause syntax.Node) marker {
	end := clause.Extent().EndPos.Offset
	if comments := u.commentsAfter(end); len(comments) > 0 && isBlank(u.code[end:u.lineEnd(end)]) {
		return leadingMarker(comments[0].Text)
	}
	return marker{}
}

// replaceClause replaces a clause with lines that may end in comments. A generated comment about the clause is
// replaced too. If lines is "", it deletes the clause.
func (u *update) replaceClause(clause syntax.Node, lines string) {
	from, to := clause.Extent().Pos.Offset, clause.Extent().EndPos.Offset
	start, end := u.lineStart(from), u.lineEnd(to)
	switch u.markerAfter(clause).tag {
	case tagMeasured, tagObserved, tagUnconfirmed, sharedMarker.tag:
		to = end
	}
	switch {
	case !isBlank(u.text[to:end]):
		lines += "\n"
	case lines == "" && isBlank(u.text[start:from]):
		from, to = start, u.nextLineStart(end)
	}
	line := u.text[start:end]
	indent := string(line[:len(line)-len(bytes.TrimLeft(line, " \t"))])
	u.edits = append(u.edits, edit{from: from, to: to, text: strings.ReplaceAll(lines, "\n", "\n"+indent)})
}

// The markers that WithOrigin writes.
var (
	originMarker  = marker{tag: tagMeasured, value: "prometheus"}
	assumedMarker = marker{tag: tagAssumed, value: "prometheus"}
)

// WithOrigin returns the model with comments at its top that say which metric and period it was measured from, and
// what was assumed. They replace the comments of an earlier measurement.
func WithOrigin(text []byte, metric string, f *history.Fit, assumed []string) []byte {
	lines := originMarker.prefixComment(fmt.Sprintf("%s from %s to %s\n",
		oneLine(metric), f.From.Format(time.DateOnly), f.To.Format(time.DateOnly)))
	for _, claim := range assumed {
		lines += assumedMarker.prefixComment(oneLine(claim)) + "\n"
	}
	u := newUpdate(text)
	u.insert(0, lines)
	for _, c := range u.file.Comments {
		if m := leadingMarker(c.Text); m == originMarker || m == assumedMarker {
			u.removeComment(c)
		}
	}
	return applyEdits(u.file, text, u.edits)
}
