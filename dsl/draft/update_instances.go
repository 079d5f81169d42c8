package draft

import (
	"fmt"
	"strconv"
	"strings"

	"nines/dsl/syntax"
	"nines/model/encoding/topology"
)

// updateReplicaCount writes the new number of instances of s into its declaration b, and adjusts `k of` to fit. If the
// user has changed or removed the count, it only reports the difference. The argument was holds the record of s from
// the last import. b and was may be nil.
func (u *update) updateReplicaCount(b *block, was *recordedService, s *topology.Service) {
	m := u.instancesOf(b) // in `2 of pod x 3`, m.K is 2 and m.Size is 3
	name := u.nameOf(s.Name)
	n := s.Instances
	if m == nil || m.Size == nil {
		if was != nil && was.instances > 0 {
			u.report("%s now has %s (was %d), but the model has no replica count for it. Update it by hand.",
				name, pluralize(n, "replica"), was.instances)
		}
		return
	}
	size := u.sourceOf(m.Size)
	if size == strconv.Itoa(n) {
		return
	}
	if userChangedCount := was == nil || size != strconv.Itoa(was.instances); userChangedCount {
		u.report("%s has %s in the files, but `x %s` in the model. The model's value was kept.",
			name, pluralize(n, "replica"), size)
		return
	}
	u.replace(m.Size, strconv.Itoa(n))
	u.report("%s now has %s (was %s).", name, pluralize(n, "replica"), size)
	// The service had a single instance and no `k of`, but now needs several.
	if m.K == nil && b.keyword == "service" && was.instances == 1 && requiredInstances(s) > 1 {
		u.insert(m.Pos.Offset, fmt.Sprintf("%d of ", requiredInstances(s)))
	}
	// Lower k if it now exceeds the number of instances.
	if k, ok := m.K.(*syntax.Number); ok {
		if needed, _ := strconv.Atoi(k.Text); needed > n {
			u.replace(k, strconv.Itoa(n))
			u.report("%s now requires %s to be up (was %s).", name, pluralize(n, "replica"), k.Text)
		}
	}
}

// updateSpread updates the declaration b after the number or placement of its instances has changed. The argument was
// is what the last import recorded, and s is the service now. It does nothing unless a number of instances was
// recorded.
//
// It moves the instances if they are pinned to another zone. If b is a service, it also updates the failures that take
// down all replicas at once, places the replicas in zones if they now span zones, and reports the changes.
func (u *update) updateSpread(b *block, was *recordedService, s *topology.Service) {
	if b == nil || was == nil || was.instances == 0 {
		return
	}
	// Reconstruct the service as it was at the last import. The record in was has only its number of instances and
	// their spread. The Kubernetes settings (the schedule), such as a pinned zone, are recorded separately.
	before := *s
	before.Instances = was.instances
	before.Spread = was.spread
	newSchedule := scheduleOf(s)
	oldSchedule := newSchedule
	if u.topology.Platform == topology.Kubernetes {
		oldSchedule = u.previousSchedule(b, newSchedule)
		before.MovedAfter = oldSchedule.movedAfter
		before.NeverEvicted = oldSchedule.neverEvicted
		before.Recreated = oldSchedule.recreated
	}

	zoneChanged := oldSchedule.zone != newSchedule.zone
	if zoneChanged {
		u.updateZone(b, s)
	}
	if b.keyword != "service" {
		return
	}
	u.reportSchedule(b.name, oldSchedule, newSchedule)
	editsBefore := len(u.edits)
	u.updateCommonFailures(b, &before, s)
	m := u.instancesOf(b)
	// The replicas have no `in`, and the service is not nested in a failure domain.
	unplaced := m != nil && m.Size != nil && m.Place == nil && b.parent == nil
	nowSpansZones := spansZones(*s) && !spansZones(before)
	if unplaced && !zoneChanged && nowSpansZones {
		u.insert(m.EndPos.Offset, u.zonePlacement(s))
	}
	replicated := was.instances > 1 && s.Instances > 1
	modelChanged := len(u.edits) > editsBefore
	if was.spread != s.Spread && replicated && modelChanged {
		u.report("The replicas of %s are now %s. They were %s.",
			u.nameOf(s.Name), spreadNames[s.Spread], spreadNames[was.spread])
	}
}

// previousSchedule returns the Kubernetes settings, such as a pinned zone, that the service b had at the last import.
// It reads them from the record that the import left in the model. The argument current holds today's settings.
func (u *update) previousSchedule(b *block, current schedule) schedule {
	recorded, _ := u.recordedSchedule(b.name)
	// Earlier releases of nines did not record that a deploy stops all replicas. They only wrote a `fails` line for it,
	// so look for that line. If the user has edited the line, its rate still identifies it.
	hasEditedLine := current.recreated && strings.Contains(u.sourceOf(b.statement), "every 1 / releases")
	const noStartDelay = ""
	if hasEditedLine || u.hasLine(b, u.deployOutage(noStartDelay)) {
		recorded.recreated = true
	}
	return recorded
}

// updateCommonFailures updates the generated `fails` lines of the service b, which describe the events that take down
// all its replicas at once. The argument before is the service at the last import, and s is the service now. It adds
// the lines that are new, and deletes the obsolete ones.
func (u *update) updateCommonFailures(b *block, before, s *topology.Service) {
	// Lines are compared by key. The key leaves out the initial delay of the readiness probe, because earlier releases
	// of nines wrote the same lines without it.
	key := func(line string) string { return strings.Replace(lineKey(line), plusStartDelay(s), "", 1) }
	old := map[string]bool{} // the keys of the lines that applied at the last import
	now := map[string]bool{} // the keys of the lines that apply now
	for line := range strings.Lines(u.commonFailures(before)) {
		old[key(line)] = true
	}
	for line := range strings.Lines(u.commonFailures(s)) {
		now[key(line)] = true
		if !old[key(line)] {
			u.appendClauses(b, line)
		}
	}
	at := b.statement.Extent()
	for from := u.lineStart(at.Pos.Offset); from < at.EndPos.Offset; {
		to := u.nextLineStart(from)
		if line := key(string(u.text[from:to])); old[line] && !now[line] {
			u.deleteBytes(from, to)
			u.removedClauses = true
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

// dropUnusedAssumptions returns the model text without the default params that nothing uses and the user has not
// edited.
func dropUnusedAssumptions(text []byte) []byte {
	u := newUpdate(text)
	uses := u.wordCounts()
	for from := 0; from < len(text); {
		to := u.nextLineStart(from)
		for _, a := range assumptions {
			// A name that appears only once appears only in its declaration.
			if uses[a.name] == 1 && lineKey(string(text[from:to])) == lineKey(a.text()) {
				u.deleteBytes(from, to)
			}
		}
		from = to
	}
	return applyEdits(u.file, text, u.edits)
}

// instancesOf returns the member list of a group, or the first one that a service runs. For a service without `runs`,
// it returns the members of the quorum NAME-members. It returns nil if there is none, or if b is nil.
func (u *update) instancesOf(b *block) *syntax.Members {
	if b == nil {
		return nil
	}
	if s, ok := b.statement.(*syntax.Service); ok {
		for _, runs := range syntax.OfType[*syntax.Runs](s.Clauses) {
			return runs.Members
		}
		return u.instancesOf(u.find(b.name + "-members"))
	}
	members, _ := syntax.Group(b.statement)
	return members
}
