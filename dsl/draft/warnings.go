package draft

import (
	"bytes"
	"slices"
	"strings"

	"nines/dsl"
	"nines/dsl/syntax"
	"nines/model"
	"nines/model/encoding/topology"
)

// The codes of the warnings that an update may suppress.
const (
	sharedZone  = "W103"
	smallQuorum = "W113"

	// noRedundancy shows for a group with one member only after it is suppressed for the groups before it.
	noRedundancy = "W119"
)

// mayHideOthers reports whether suppressing a warning in text may reveal others. It does not if that was tried in vain.
func mayHideOthers(d model.Diagnostic, text []byte) bool {
	if d.Code != noRedundancy {
		return false
	}
	above := bytes.Split(text, []byte("\n"))[max(d.Pos.Line-2, 0)]
	return !bytes.Contains(above, []byte(suppressionOf(d)))
}

// A suppression identifies a comment that suppresses a warning. Several declarations can have the same comment.
type suppression struct {
	declaration string
	comment     string
}

// suppressionAt returns the suppression for a comment on the given line, or directly above it.
func (u *update) suppressionAt(line int, comment string) suppression {
	i := slices.IndexFunc(u.file.Statements, func(s syntax.Statement) bool { return s.Extent().EndPos.Line >= line })
	if i < 0 {
		return suppression{comment: comment}
	}
	return suppression{declaration: recordedName(u.file.Statements[i]), comment: comment}
}

// suppressions returns the suppressions that the model has.
func (u *update) suppressions() map[suppression]bool {
	set := map[suppression]bool{}
	for _, c := range u.file.Comments {
		if isSuppression(c) {
			set[u.suppressionAt(c.Pos.Line, c.Text)] = true
		}
	}
	return set
}

// warnings returns the warnings that the model shows.
func (u *update) warnings() []model.Diagnostic {
	_, diagnostics := dsl.Load("", u.text, dsl.Options{})
	return slices.DeleteFunc(diagnostics, func(d model.Diagnostic) bool {
		return d.Severity != model.Warning || d.Pos.Line == 0
	})
}

// updateSuppressions suppresses the warnings that a first import would suppress, and removes the generated comments
// that it would not write. A warning stays if the model showed it before the update, because the user has then deleted
// its comment or caused it. before is the text of that model.
func (m *merge) updateSuppressions(before []byte) {
	if bytes.Equal(before, m.text) {
		return
	}
	wanted := m.fresh.suppressions()
	for _, c := range m.file.Comments {
		isGenerated := isSuppression(c) && slices.Contains(m.lastRecord.notes, checksum([]byte(c.Text)))
		if isGenerated && !wanted[m.suppressionAt(c.Pos.Line, c.Text)] {
			m.removeComment(c)
		}
	}
	m.apply()
	if len(wanted) == 0 {
		return
	}
	old := newUpdate(before)
	for _, d := range old.warnings() {
		delete(wanted, old.suppressionAt(d.Pos.Line, suppressionOf(d)))
	}
	for _, d := range m.warnings() {
		if s := m.suppressionAt(d.Pos.Line, suppressionOf(d)); wanted[s] {
			m.suppress(d)
			m.report("Suppressed %s in %s, as a first import would: %s", d.Code, s.declaration, d.Summary)
		}
	}
	m.apply()
}

// withSuppressions returns the updated text with the comments of a first import about replicas that share a zone, and
// about a partition that needs few or all replicas. A warning stays if the model showed it before the update.
func (u *update) withSuppressions(updated []byte) []byte {
	hasZone := bytes.Contains(u.text, []byte("zone[1]")) || bytes.Contains(updated, []byte("zone[1]"))
	sharesZones := hasZone && u.topology.Platform == topology.Kubernetes && !u.earlierRules
	ofPartitions := u.partitionWarnings()
	if !sharesZones && len(ofPartitions) == 0 {
		return updated
	}
	next := newUpdate(updated)
	isExpected := func(line int, code string) bool {
		return code == sharedZone && sharesZones || slices.Contains(ofPartitions[next.suppressionAt(line, code).declaration], code)
	}
	starts := map[string]string{ // by the code of a warning: how its generated comment goes on
		sharedZone:   "One failure of `",
		smallQuorum:  "A quorum of ",
		noRedundancy: "No redundancy: ",
	}
	for _, c := range next.file.Comments {
		for code, start := range starts {
			if strings.HasPrefix(c.Text, "# nines: ignore "+code+" "+start) && isExpected(c.Pos.Line, code) {
				next.removeComment(c)
			}
		}
	}
	next = newUpdate(applyEdits(next.file, updated, next.edits))
	wasShown := map[suppression]bool{}
	for _, d := range u.warnings() {
		wasShown[u.suppressionAt(d.Pos.Line, d.Code)] = true
	}
	for {
		mayHideMore := false
		for _, d := range next.warnings() {
			if isExpected(d.Pos.Line, d.Code) && !wasShown[next.suppressionAt(d.Pos.Line, d.Code)] {
				next.suppress(d)
				mayHideMore = mayHideMore || mayHideOthers(d, next.text)
			}
		}
		updated = applyEdits(next.file, next.text, next.edits)
		if !mayHideMore {
			return updated
		}
		next = newUpdate(updated)
	}
}

// partitionWarnings returns, by declaration, the codes of the warnings that come from modeling a Kafka cluster as one
// partition. With too few brokers for a quorum, a loss of redundancy has another cause.
func (u *update) partitionWarnings() map[string][]string {
	codes := map[string][]string{}
	for _, s := range u.topology.Services {
		if s.Agreement != topology.InSync {
			continue
		}
		name := u.nameOf(s.Name)
		codes[name] = []string{smallQuorum}
		if was := u.record.services[name]; s.Partition != nil || was != nil && was.instances == 1 {
			codes[name] = append(codes[name], noRedundancy)
		}
		codes[name+"-members"] = codes[name]
	}
	return codes
}

// suppress inserts the comment that suppresses a warning.
func (u *update) suppress(d model.Diagnostic) {
	lines := strings.SplitAfter(string(u.text), "\n")
	line := lines[d.Pos.Line-1]
	indent := line[:len(line)-len(strings.TrimLeft(line, " \t"))]
	u.insert(len(strings.Join(lines[:d.Pos.Line-1], "")), indent+suppressionOf(d)+"\n")
}
