package draft

import (
	"strconv"
	"strings"

	"nines/dsl/syntax"
	"nines/model/encoding/topology"
)

// updateInstances applies the changes in the number, placement and settings of the instances of s to its declaration b.
// The argument was holds the record of s from the last import. b and was may be nil.
func (u *update) updateInstances(b *block, was *recordedService, s *topology.Service) {
	reported := len(u.changes)
	size := u.updateReplicaCount(b, was, s)
	if b == nil || was == nil || was.instances == 0 || !u.topology.Platform.Counts() {
		return
	}
	before := u.before.services[s.Name]
	u.reportRole(before, s)
	if before.External || s.External {
		return
	}
	// Edits at the same offset keep their order, so go through the `runs` clause from left to right.
	m := u.instancesOf(b)
	hasReplicas := m != nil && m.Size != nil
	hasComponent := false
	if hasReplicas {
		u.mergeRequired(b, m, size, before, s)
		hasComponent = u.mergeComponent(m, before, s)
	} else if u.settings[b.name].isComplete() && u.before.runsText(before) != u.after.runsText(s) {
		u.report("%s now has `%s` in the files, but no such replicas in the model. Update it by hand.",
			b.name, u.after.runsText(s))
	}
	if zoneKey(before.Zone) != zoneKey(s.Zone) {
		u.updateZone(b, s)
	} else if hasReplicas {
		u.mergePlacement(b, m, before, s)
	}
	if runs := u.runsOf(b); runs != nil && hasReplicas {
		u.mergeHealthCheck(runs, before, s)
	}
	if b.keyword != "service" {
		return
	}
	u.reportRollout(b.name, scheduleOf(before), scheduleOf(s))
	editsBefore := len(u.edits)
	u.updateCommonFailures(b, before, s, hasComponent)
	switch {
	case len(u.edits) == editsBefore:
	case before.Spread != s.Spread && before.Instances > 1 && s.Instances > 1:
		u.report("The replicas of %s are now %s. They were %s.", b.name, spreadNames[s.Spread], spreadNames[was.spread])
	case len(u.changes) == reported:
		u.report("Updated the failures that take down all replicas of %s.", b.name)
	}
}

// runsText returns the `runs` clause of s without its number of replicas, its placement and its comment.
func (d *drafter) runsText(s *topology.Service) string {
	return codeLines(d.runsClause(s, d.instanceComponent(s)))[0]
}

// updateReplicaCount writes the new number of instances of s into its declaration b. If the user has changed or removed
// the count, it only reports the difference. It returns the count in the updated model, or 0 if that is not a plain
// number. The argument was holds the record of s from the last import. b and was may be nil.
func (u *update) updateReplicaCount(b *block, was *recordedService, s *topology.Service) int {
	m := u.instancesOf(b) // in `2 of pod x 3`, m.K is 2 and m.Size is 3
	name := u.nameOf(s.Name)
	n := s.Instances
	changed := n > 0 && (was == nil || was.instances != n)
	if m == nil || m.Size == nil {
		if changed && was != nil && was.instances > 0 {
			u.report("%s now has %s (was %d), but the model has no replica count for it. Update it by hand.",
				name, pluralize(n, "replica"), was.instances)
		}
		return 0
	}
	size := u.sourceOf(m.Size)
	inModel, _ := strconv.Atoi(size)
	if !changed || inModel == n {
		return inModel
	}
	if userChangedCount := was == nil || inModel == 0 || inModel != was.instances; userChangedCount {
		u.report("%s has %s in the files, but `x %s` in the model. The model's value was kept.",
			name, pluralize(n, "replica"), size)
		return inModel
	}
	u.replace(m.Size, strconv.Itoa(n))
	u.report("%s now has %s (was %s).", name, pluralize(n, "replica"), size)
	return n
}

// updateCommonFailures updates the generated `fails` lines of the service b, which describe the events that take down
// all its replicas at once. The argument before is the service at the last import, and s is the service now. It adds
// the lines that are new, and deletes the obsolete ones. Unless its replicas have the imported component, the service
// itself needs the node that they are pinned to.
func (u *update) updateCommonFailures(b *block, before, s *topology.Service, hasComponent bool) {
	oldLines := u.commonFailures(before)
	newLines := u.commonFailures(s)
	if before.Node != zoneKey(s.Node) {
		oldLines += u.before.needsNode(before)
		if !hasComponent {
			newLines += u.needsNode(s)
		}
	}
	// Lines are compared by key. The key leaves out an unchanged initial delay of the readiness probe, because earlier
	// releases of nines wrote the same lines without it.
	delay := ""
	if plusStartDelay(before) == plusStartDelay(s) {
		delay = plusStartDelay(s)
	}
	key := func(line string) string { return strings.Replace(lineKey(line), delay, "", 1) }
	event := func(line string) string { // such as "fails every node / together"
		event, _, _ := strings.Cut(lineKey(line), " repair ")
		return event
	}
	edited := map[string]bool{} // the events whose lines the user has edited or deleted
	old := map[string]bool{}    // the keys of the lines that applied at the last import
	now := map[string]bool{}    // the keys of the lines that apply now
	for line := range strings.Lines(oldLines) {
		old[key(line)] = true
		edited[event(line)] = !u.hasLine(b, line) && !u.hasLine(b, strings.Replace(line, delay, "", 1))
	}
	added := ""
	for line := range strings.Lines(newLines) {
		now[key(line)] = true
		switch {
		case old[key(line)]:
		case edited[event(line)]:
			u.report("%s has `%s` in the files, but you have edited it. The model's value was kept.",
				b.name, codeLines(line)[0])
		default:
			added += line
		}
	}
	u.appendClauses(b, added)
	at := b.statement.Extent()
	for from := u.lineStart(at.Pos.Offset); from < at.EndPos.Offset; {
		to := u.nextLineStart(from)
		if line := key(string(u.text[from:to])); old[line] && !now[line] {
			u.deleteBytes(from, to)
		}
		from = to
	}
}

// hasLine reports whether the declaration b contains a generated line that the user has not edited.
func (u *update) hasLine(b *block, generated string) bool {
	for line := range strings.Lines(u.sourceOf(b.statement)) {
		if lineKey(line) == lineKey(generated) {
			return true
		}
	}
	return false
}

// spreadNames describes each placement of replicas for messages.
var spreadNames = map[topology.Spread]string{
	topology.Anywhere:  "free to share a node",
	topology.OverHosts: "spread over nodes",
	topology.OverZones: "spread over zones",
}

// runsOf returns the first `runs` clause of b, or nil if it has none.
func (u *update) runsOf(b *block) *syntax.Runs {
	if s, ok := b.statement.(*syntax.Service); ok {
		for _, runs := range syntax.OfType[*syntax.Runs](s.Clauses) {
			return runs
		}
	}
	return nil
}

// instancesOf returns the member list of a group, or the first one that a service runs. For a service without `runs`,
// it returns the members of the quorum NAME-members. It returns nil if there is none, or if b is nil.
func (u *update) instancesOf(b *block) *syntax.Members {
	if b == nil {
		return nil
	}
	if runs := u.runsOf(b); runs != nil {
		return runs.Members
	}
	if b.keyword == "service" {
		return u.instancesOf(u.find(b.name + "-members"))
	}
	members, _ := syntax.Group(b.statement)
	return members
}
