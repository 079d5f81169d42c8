package draft

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"nines/dsl"
	"nines/dsl/syntax"
	"nines/model/encoding/topology"
)

// This file writes the calls that exclude each other or go together as one dependency. Its marker has a checksum of its
// code, so that an update can tell whether the user has changed it.

// splitMix divides calls into those that form a mix, and the others.
func splitMix(calls []*topology.Call) (mixed, others []*topology.Call) {
	for _, c := range calls {
		if c.Mix != nil {
			mixed = append(mixed, c)
		} else {
			others = append(others, c)
		}
	}
	if len(mixed) < 2 {
		return nil, calls
	}
	return mixed, others
}

// mixCode returns the clause for some calls of a mix, such as "needs mix(60% a, 40% (a and b)) hits 50%".
func (d *drafter) mixCode(calls []*topology.Call) string {
	var sets []string
	shares := map[string]float64{}
	total := 0.0
	for i := range calls[0].Mix {
		var names []string
		share := 0.0
		for _, c := range calls {
			if c.Mix[i] > 0 {
				names = append(names, d.nameOf(c.To))
				share = c.Mix[i]
			}
		}
		set := strings.Join(names, " and ")
		if len(names) > 1 {
			set = "(" + set + ")"
		}
		if names != nil && shares[set] == 0 {
			sets = append(sets, set)
		}
		shares[set] += share
		total += share
	}
	hits := ""
	if total < 0.9995 {
		hits = " hits " + formatShare(total)
	}
	if len(sets) == 1 {
		return "needs " + sets[0] + hits
	}
	slices.SortStableFunc(sets, func(a, b string) int { return cmp.Compare(shares[b], shares[a]) })
	rest := 100.0 // The largest branch takes the rounding errors, because the sum must be exact.
	for i := 1; i < len(sets); i++ {
		percent := 100 * shares[sets[i]] / total
		percent = cmp.Or(math.Round(10*percent)/10, significant(percent, 1))
		rest -= percent
		sets[i] = plainDecimal(percent) + "% " + sets[i]
	}
	sets[0] = plainDecimal(significant(rest, 12)) + "% " + sets[0]
	const longestLine = 60 // of the branches
	if branches := strings.Join(sets, ", "); len(branches) <= longestLine {
		return "needs mix(" + branches + ")" + hits
	}
	return "needs mix(\n" + strings.Join(sets, ",\n") + "\n)" + hits
}

// mixMarker returns the marker for the code of a mix. It does not depend on the layout.
func mixMarker(code string) marker {
	return marker{tag: tagObserved, value: checksum([]byte(strings.Join(strings.Fields(code), "")))}
}

// isUneditedMix reports whether a clause is as mixLine wrote it.
func (u *update) isUneditedMix(needs *syntax.Needs) bool {
	hasComments := len(u.commentsIn(needs.Pos.Offset, needs.EndPos.Offset)) > 0
	return !hasComments && u.markerAfter(needs) == mixMarker(u.codeOf(needs))
}

// mixLine returns the clause and the comment for some calls of a mix, or "" if there are none.
func (d *drafter) mixLine(calls []*topology.Call) string {
	if calls == nil {
		return ""
	}
	var all topology.Call
	failed := 0.0
	for _, c := range calls {
		all.Seen += c.Seen
		failed += c.Failures * c.Seen
	}
	all.Failures = failed / max(all.Seen, 1)
	code := d.mixCode(calls)
	return code + "  # " + mixMarker(code).String() + textAfterMarker(callComment(&all)) + "\n"
}

// withMixes returns an updated model with the mixes of t in place of the dependencies that imports have written for
// their calls. original is the model before the update, and earlier lists the changes so far.
func withMixes(text, original []byte, t *topology.Topology, earlier []string) (updated []byte, changes []string) {
	u := newUpdate(text)
	u.changes = earlier
	before := newUpdate(original)
	for _, s := range u.prepare(t).Services {
		if b := u.find(u.nameOf(s.Name)); b != nil && b.keyword == "service" {
			was := before.find(b.name)
			u.updateMix(b, &s, was == nil || before.codeOf(was.statement) != u.codeOf(b.statement))
		}
	}
	return applyEdits(u.file, text, u.edits), slices.Compact(u.changes)
}

// updateMix gives the service b the mix of s, as far as the user has not edited its dependencies. Unless b hasChanged
// anyway, separate shares stay where they are right about the outage of any one service.
func (u *update) updateMix(b *block, s *topology.Service, hasChanged bool) {
	var old []*syntax.Needs               // the unedited mixes
	clauses := map[string]*syntax.Needs{} // by callee: the clause that an import wrote for it
	for _, needs := range u.needsOf(b.name) {
		u.reportEditedMix(b, s, needs)
		m := u.markerAfter(needs)
		if len(u.commentsIn(needs.Pos.Offset, needs.EndPos.Offset)) > 0 || m.tag != tagObserved {
			continue
		}
		if u.isUneditedMix(needs) {
			old = append(old, needs)
			for name := range u.sharesIn(needs) {
				clauses[name] = needs
			}
		}
		for _, item := range needs.Items {
			if to := u.codeOf(item.X); "needs "+u.codeOf(item) == dependencyText(to, m.value) {
				clauses[to] = needs
			}
		}
	}
	calls := map[string]*topology.Call{}
	var unedited []*topology.Call
	for _, c := range u.declaredCalls(s) {
		if to := u.nameOf(c.To); clauses[to] != nil && c.Hits > 0 {
			calls[to] = c
			unedited = append(unedited, c)
		}
	}
	mixed, _ := splitMix(unedited)
	if old == nil && mixed == nil {
		u.reportEditedShares(b, s)
		return
	}
	if old == nil && !hasChanged && !u.needMix(mixed) {
		return
	}
	if len(calls) == 0 || len(old) == 1 && mixed != nil && mixMarker(u.mixCode(mixed)) == u.markerAfter(old[0]) {
		return
	}
	isMixed := func(name string) bool { return slices.Contains(mixed, calls[name]) }
	mix := u.mixLine(mixed)
	for _, needs := range u.needsOf(b.name) {
		wasMix := slices.Contains(old, needs)
		if !wasMix && !slices.ContainsFunc(mixed, func(c *topology.Call) bool { return clauses[u.nameOf(c.To)] == needs }) {
			continue
		}
		lines := mix + u.remainingLines(needs, wasMix, calls, isMixed)
		mix = ""
		u.replaceKeepingRemark(needs, strings.TrimSuffix(lines, "\n"))
	}
	for _, c := range mixed {
		u.withdrawShare(b, c)
	}
	if mixed == nil {
		u.report("The calls of %s no longer need a `mix`.", b.name)
	} else {
		u.report("%s now has `%s`.", b.name, inOneLine(u.mixCode(mixed)))
	}
}

// withdrawShare removes from the list of changes the separate share of a call that has since joined a mix.
func (u *update) withdrawShare(b *block, c *topology.Call) {
	to := u.nameOf(c.To)
	clause := "`" + dependencyText(to, strengthOf(c)) + "`"
	u.changes = slices.DeleteFunc(u.changes, func(change string) bool {
		return strings.HasPrefix(change, b.name+" now has "+clause)
	})
	if i := slices.Index(u.changes, "Added "+clause+" to "+b.name+"."); i >= 0 {
		u.changes[i] = "Added `needs " + to + "` to " + b.name + "."
	}
}

// reportEditedMix reports the calls of s if a clause of b is a mix that has changed in both the model and the traces.
func (u *update) reportEditedMix(b *block, s *topology.Service, needs *syntax.Needs) {
	m := u.markerAfter(needs)
	if _, err := hex.DecodeString(m.value); err != nil || m.value == "" || m.tag != tagObserved || u.isUneditedMix(needs) {
		return
	}
	named := wordsOf([]byte(u.codeOf(needs)))
	mixed, others := splitMix(u.declaredCalls(s))
	var clauses []string
	if mixed != nil {
		if now := mixMarker(u.mixCode(mixed)); now == m || now == mixMarker(u.codeOf(needs)) {
			return
		}
		clauses = append(clauses, inOneLine(u.mixCode(mixed)))
	}
	for _, c := range others {
		if to := u.nameOf(c.To); named[to] && c.Hits > 0 {
			clauses = append(clauses, dependencyText(to, strengthOf(c)))
		}
	}
	if code := strings.Join(clauses, "` and `"); code != "" && code != u.codeOf(needs) {
		u.report(editedShares, b.name, code)
	}
}

const editedShares = "%s has `%s` in the traces, but you have edited these shares. The model's values were kept."

// inOneLine returns the result of mixCode without its line breaks.
func inOneLine(code string) string {
	return strings.NewReplacer("(\n", "(", "\n)", ")", "\n", " ").Replace(code)
}

// reportEditedShares reports the mix of s if the user's edits keep it out of b, although separate shares are wrong there.
func (u *update) reportEditedShares(b *block, s *topology.Service) {
	hasShare := map[string]bool{}
	for _, needs := range u.needsOf(b.name) {
		for _, item := range needs.Items {
			hasShare[u.codeOf(item.X)] = item.Hits != nil
		}
	}
	calls := slices.DeleteFunc(u.declaredCalls(s), func(c *topology.Call) bool { return !hasShare[u.nameOf(c.To)] })
	if mixed, _ := splitMix(calls); mixed != nil && u.needMix(mixed) {
		u.report(editedShares, b.name, inOneLine(u.mixCode(mixed)))
	}
}

// remainingLines returns the lines for the callees of an imported clause that are not in the new mix. One that the traces
// no longer show keeps its share, because they can miss a rare call.
func (u *update) remainingLines(
	needs *syntax.Needs, wasMix bool, calls map[string]*topology.Call, isMixed func(name string) bool,
) (lines string) {
	if !wasMix {
		var kept []string
		for _, item := range needs.Items {
			if !isMixed(u.codeOf(item.X)) {
				kept = append(kept, u.sourceOf(item))
			}
		}
		if kept == nil {
			return ""
		}
		return fmt.Sprintf("needs %s  %s\n", strings.Join(kept, ", "), u.commentsAfter(needs.EndPos.Offset)[0].Text)
	}
	shares := u.sharesIn(needs)
	for _, name := range slices.Sorted(maps.Keys(shares)) {
		if c := calls[name]; c == nil {
			share := formatShare(min(shares[name], 0.99))
			lines += fmt.Sprintf("%s  # %s\n", dependencyText(name, share), marker{tag: tagObserved, value: share})
		} else if !isMixed(name) {
			lines += u.monitoredLine(c) + "\n"
		}
	}
	return lines
}

// sharesIn returns the share of the requests that need each name in a clause from mixCode.
func (u *update) sharesIn(needs *syntax.Needs) map[string]float64 {
	item := needs.Items[0]
	valueOf := func(share syntax.Quantity) float64 {
		if share == nil {
			return 1
		}
		p, _ := dsl.Probability(u.codeOf(share))
		return p.P
	}
	branches := []*syntax.Branch{{X: item.X}}
	if mix, isMix := item.X.(*syntax.Mix); isMix {
		branches = mix.Branches
	}
	shares := map[string]float64{}
	for _, b := range branches {
		for name := range strings.SplitSeq(strings.Trim(u.codeOf(b.X), "()"), " and ") {
			shares[name] += valueOf(b.Share) * valueOf(item.Hits)
		}
	}
	return shares
}
