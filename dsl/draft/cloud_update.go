package draft

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"nines/dsl/syntax"
	"nines/model/encoding/topology"
)

// These are the reasons why UpdateCloud refuses a model.
var (
	ErrNotFromTerraform = errors.New("the model was not imported from Terraform")
	ErrOtherSystem      = errors.New("the model was imported from a different root module")
)

// UpdateCloud applies the changes in the Terraform files since the last import to a model, which must have no syntax
// errors. It returns the new text and a sentence for each change.
//
// The model ends with a record (a cloudRecord), a comment that lists what the last import generated. UpdateCloud
// generates the model again, and compares each declaration with that record and with the user's version:
//
//   - A declaration that has not changed in the files is left alone.
//   - In a service, only the replicas and dependencies that have changed in the files are replaced.
//   - Any other changed declaration is replaced. If the user has edited it, that version is kept as a comment.
//     An edited param keeps its value.
//   - A declaration that is gone is removed, unless it is a param, the user has edited it or something still refers to it.
//   - Corrections of nines and new kinds of questions are treated as in [Update].
//
// It returns ErrNotFromTerraform if the model has no cloudRecord. It returns ErrOtherSystem if the last import had two
// or more services and the files now have none of them.
func UpdateCloud(text []byte, c *topology.Cloud) (updated []byte, changes []string, err error) {
	updated, changes = withSafeCorrections(text, func(kept []string) (result outcome) {
		result, err = updateCloudKeeping(text, c, kept)
		return result
	})
	return updated, changes, err
}

// updateCloudKeeping is UpdateCloud without the corrections of the kept declarations.
func updateCloudKeeping(text []byte, c *topology.Cloud, kept []string) (outcome, error) {
	m := &merge{update: newUpdate(text), awaited: map[string]bool{}}
	original := m.update
	m.uncorrected = kept
	cloud := *c
	if chosen := m.markedServices(tagEntry); cloud.Headline == "" && chosen != nil {
		cloud.Headline = chosen[0]
	}
	m.lastRecord = m.readCloudRecord()
	if hasQuestions := m.hasNote(tagPublic); hasQuestions || m.lastRecord.byName[unknownDatabase] != nil {
		cloud = *cloudWithUnknownDatabase(&cloud, m.lastRecord)
	}
	keepCanaries(&cloud, m.lastRecord)
	m.fresh = newUpdate(cloudText(&cloud))
	m.newRecord = recordOf(m.fresh, c)
	if m.lastRecord.comments == nil {
		return outcome{}, ErrNotFromTerraform
	}
	if !m.isSameSystem() {
		return outcome{}, ErrOtherSystem
	}
	m.generated = m.fresh.topLevel()
	m.keepEditedProducts()
	m.replaceDeclarations()
	m.removeNeeds()
	m.updateFailures()
	m.addToServices()
	m.addDeclarations()
	m.removeDeclarations()
	m.markUnusedParams(original)
	m.apply()
	m.updateTitles()
	waiting := newCloudDrafter(&cloud).outline().waitingKeys(m.freshNotes(), m.lastRecord.notes)
	if waiting != nil && bytes.Equal(m.text, text) && !m.changesHeadline(c.Headline) && m.hasRecordWithout(waiting) {
		m.insertNotes(m.freshNotes(), m.lastRecord.notes)
		m.changes = append(m.changes, waitingQuestions(splice(text, m.edits), waiting)...)
		return m.outcomeWith(text), nil
	}
	m.updateNotes()
	m.updateSuppressions(text)
	m.replaceRecord()
	return m.outcomeWith(m.text), nil
}

// hasRecordWithout reports whether the record in the model is the new one, apart from the notes with the given keys.
func (m *merge) hasRecordWithout(keys []string) bool {
	record := *m.newRecord
	record.notes = without(record.notes, keys)
	return record.text() == m.readCloudRecord().text()
}

// A merge brings a model from Terraform up to date. It works in rounds, and parses the model again after each round.
type merge struct {
	*update                                           // the user's model as it is now, with the pending edits
	fresh                 *update                     // the model that a first import would write now
	generated             map[string]syntax.Statement // the declarations in the fresh model, by name
	lastRecord, newRecord *cloudRecord                // the records of the last import and of this one
	services              []string                    // the names of the services whose clauses are merged one by one
	awaited               map[string]bool             // the names that the corrections which were not made would use
}

// apply applies the pending edits to the text, parses the result again, and reports whether there were any edits.
// It keeps the reported changes and the corrections.
func (m *merge) apply() bool {
	if len(m.edits) == 0 {
		return false
	}
	last := m.update
	m.update = newUpdate(applyEdits(m.file, m.text, m.edits))
	m.changes = last.changes
	m.uncorrected = last.uncorrected
	m.corrected = last.corrected
	m.omissions = last.omissions
	return true
}

// isSameSystem reports whether this import has a service in common with the last one. It also returns true if the last
// import had fewer than two services, because a single service may simply have been renamed.
func (m *merge) isSameSystem() bool {
	services := 0
	for _, e := range m.lastRecord.entries {
		if e.isService() {
			services++
			if m.newRecord.byName[e.name] != nil {
				return true
			}
		}
	}
	return services < 2
}

// spanOf returns the byte offsets of the start and the end of s in the model text. The end includes a comment that
// follows s on its last line.
func (u *update) spanOf(s syntax.Statement) (from, to int) {
	return s.Extent().Pos.Offset, u.offsetAfter(s)
}

// textOf returns the text of a statement, including a comment that follows it on its last line.
func (u *update) textOf(s syntax.Statement) string {
	from, to := u.spanOf(s)
	return string(u.text[from:to])
}

// replaceDeclarations replaces the declarations that have changed in the files and are still in the model, by the
// rules of UpdateCloud. In a service, it updates only the replicas, and adds the name to m.services for the later
// rounds.
func (m *merge) replaceDeclarations() {
	current := m.topLevel()
	for _, now := range m.newRecord.entries {
		was, s := m.lastRecord.byName[now.name], current[now.name]
		switch {
		case was == nil && s != nil && now.name == clusterZones: // it has outlived an earlier cluster
			m.replaceDeclaration(s, &cloudEntry{checksum: m.checksumOf(s)}, now)
		case was == nil: // it is new, which addDeclarations handles
		case s == nil: // the user has deleted or moved it
			if was.checksum != now.checksum && !isBoilerplate(m.generated[now.name]) {
				m.report(
					"%s has changed in the files, but the model has no top-level declaration of it. Update it by hand.",
					now.name)
			}
		case canMergeClauses(s, was, now):
			m.services = append(m.services, now.name)
			m.updateRuns(s.(*syntax.Service), was, now)
		default:
			m.replaceDeclaration(s, was, now)
		}
	}
	m.apply()
}

// canMergeClauses reports whether s can be updated clause by clause. It must be a service in the model, in the last
// import (was) and in this one (now), and must have neither gained nor lost its `runs` clause in the files.
func canMergeClauses(s syntax.Statement, was, now *cloudEntry) bool {
	_, isService := s.(*syntax.Service)
	hadRuns, hasRuns := was.runs != "", now.runs != ""
	return isService && was.isService() && now.isService() && hadRuns == hasRuns
}

// replaceDeclaration replaces s with its newly generated text, if the declaration has changed in the files. was and
// now are its entries in the records of the last import and of this one.
//
// If the user has edited s, the user's version is kept as a comment. The exceptions are params and the default
// `deploys` statement. Their generated values are only defaults, so an edited one is not replaced. Neither is a
// declaration that only a correction of nines has changed, if it is edited or must stay uncorrected.
func (m *merge) replaceDeclaration(s syntax.Statement, was, now *cloudEntry) {
	inModel := m.checksumOf(s)
	if was.checksum == now.checksum || inModel == now.checksum {
		return
	}
	edited := inModel != was.checksum
	_, isParam := s.(*syntax.Param)
	// The param clusterZones is not a default, but a fact from the files.
	isDefault := (isParam && now.name != clusterZones) || now.name == deploysName
	if edited && isDefault {
		return
	}
	generated := m.generated[now.name]
	code := m.fresh.codeOf(generated)
	if isCorrection(code, was) && (edited || !m.mayCorrect(now.name, "writes `"+code+"`")) {
		maps.Copy(m.awaited, wordsOf([]byte(code)))
		if edited {
			m.report("A first import now writes `%s`, but you have edited %s. The model's version was kept.", code, now.name)
		} else {
			now.checksum = was.checksum // a later update tries again
		}
		return
	}
	text := m.fresh.textOf(generated)
	if edited {
		commentedOut := "# " + strings.ReplaceAll(m.textOf(s), "\n", "\n# ")
		text = "# Before the update:\n" + commentedOut + "\n" + text
		m.report("Changed %s to `%s`. Your edited version is kept as a comment above it.",
			now.name, m.fresh.codeOf(generated))
	} else {
		m.report("Changed %s to `%s`.", now.name, m.fresh.codeOf(generated))
	}
	from, to := m.spanOf(s)
	m.edits = append(m.edits, edit{from: from, to: to, text: text + lineBreakIfCodeFollows(m.update, to)})
}

// lineBreakIfCodeFollows returns "\n" unless the line in u ends at offset. Inserted text that ends in a comment needs
// that line break, or the comment would swallow the rest of the line.
func lineBreakIfCodeFollows(u *update, offset int) string {
	if u.lineEnd(offset) == offset {
		return ""
	}
	return "\n"
}

// replicaText holds the pieces of a text such as "task x 2 in zone". The place is "" if there is no `in`.
type replicaText struct{ component, count, place string }

// splitReplicas splits a text such as "task x 2 in zone" into its pieces.
func splitReplicas(text string) replicaText {
	component, rest, _ := strings.Cut(text, " x ")
	count, place, _ := strings.Cut(rest, " in ")
	return replicaText{component: component, count: count, place: place}
}

// String joins the pieces again.
func (r replicaText) String() string {
	text := r.component + " x " + r.count
	if r.place != "" {
		text += " in " + r.place
	}
	return text
}

// mergeValue returns the value that a setting of the named service should get. before and after are its values in the
// last import and in this one, and current is its value in the model. If the user has edited the value, the user's
// value wins, and a conflicting change in the files is reported.
func (m *merge) mergeValue(service, before, after, current string) string {
	if current == before {
		return after
	}
	if after != before && after != current {
		m.report("%s has `%s` in the files, but `%s` in the model. The model's value was kept.",
			service, after, current)
	}
	return current
}

// updateRuns updates the `runs P x n in PLACE` clause of the service s. The arguments was and now describe s in the
// last import and in this one.
//
// It updates P, n and PLACE separately. If the user has edited one, it keeps the user's value and reports any conflict.
// If the service no longer has a clause of that form, it only reports the change.
func (m *merge) updateRuns(s *syntax.Service, was, now *cloudEntry) {
	if was.runs == now.runs {
		return
	}
	clauses := syntax.OfType[*syntax.Runs](s.Clauses)
	if len(clauses) == 0 || clauses[0].Members.Part == nil || clauses[0].Members.Size == nil {
		m.report("%s now runs `%s` in the files. Update it by hand.", now.name, now.runs)
		return
	}
	members := clauses[0].Members
	at := syntax.Span{Pos: members.Part.Extent().Pos, EndPos: members.EndPos}
	before := splitReplicas(was.runs)
	after := splitReplicas(now.runs)
	current := splitReplicas(m.codeOf(at))
	merged := replicaText{
		component: m.mergeValue(now.name, before.component, after.component, current.component),
		count:     m.mergeValue(now.name, before.count, after.count, current.count),
		place:     m.mergeValue(now.name, before.place, after.place, current.place),
	}
	if merged == current {
		return
	}
	m.replace(at, merged.String())
	m.report("%s now runs `%s` (was `%s`).", now.name, merged, m.codeOf(at))
	// In `runs k of n`, lower k if there are now fewer than k replicas.
	size, err := strconv.Atoi(merged.count)
	if k, ok := members.K.(*syntax.Number); ok && err == nil {
		if needed, _ := strconv.Atoi(k.Text); needed > size {
			m.replace(k, merged.count)
			m.report("%s now requires %s to be up (was %s).", now.name, pluralize(size, "replica"), k.Text)
		}
	}
}

// removeNeeds removes the dependencies that are gone from the files. Two removals in the same service could edit the
// same text. So round 0 removes the first such dependency of each service, round 1 removes the second, and so on.
func (m *merge) removeNeeds() {
	for round := 0; ; round++ {
		current := m.topLevel()
		more := false // some service had a dependency to remove in this round
		for _, name := range m.services {
			gone := without(m.lastRecord.byName[name].needs, m.newRecord.byName[name].needs)
			if round < len(gone) {
				more = true
				m.removeNeedOf(current[name].(*syntax.Service), gone[round])
			}
		}
		m.apply()
		if !more {
			return
		}
	}
}

// without returns the elements of items that are not in excluded.
func without(items, excluded []string) []string {
	return slices.DeleteFunc(slices.Clone(items), func(item string) bool { return slices.Contains(excluded, item) })
}

// removeNeedOf removes a dependency from a service if it still has the form in which it was imported. If the service
// mentions it in another form, it asks the user to remove it by hand.
func (m *merge) removeNeedOf(s *syntax.Service, need string) {
	for _, needs := range syntax.OfType[*syntax.Needs](s.Clauses) {
		for i, item := range needs.Items {
			if m.codeOf(item) != need {
				continue
			}
			// A comment with the marker [entry] describes the whole service, so it must stay when its clause is
			// removed.
			comments := m.commentsAfter(needs.EndPos.Offset)
			hasEntryComment := len(comments) > 0 && leadingMarker(comments[0].Text).tag == tagEntry
			if len(needs.Items) == 1 && hasEntryComment {
				m.replace(needs, "")
			} else {
				removed := m.removeNeed(needs, i)
				if !removed {
					continue
				}
			}
			m.report("Removed `needs %s` from %s.", need, s.Name.Text)
			return
		}
	}
	// No item matched exactly. Check whether the first word of the dependency still appears in the service.
	words := strings.Fields(strings.ReplaceAll(m.codeOf(s), ",", " "))
	if slices.Contains(words, strings.Fields(need)[0]) {
		m.report("%s no longer calls %s, but the model still has this dependency. Remove it by hand.",
			s.Name.Text, need)
	}
}

// updateFailures adds the `fails` and `deploys` clauses that are new in the files to the services, and removes those
// that are gone. A clause that the user has edited stays.
func (m *merge) updateFailures() {
	for _, name := range m.services {
		b := m.find(name)
		was, now := m.lastRecord.byName[name], m.newRecord.byName[name]
		current := m.failureClauses(b.statement.(*syntax.Service))
		keepsDeploys := b.words["deploys"]
		indexOf := func(code string) int {
			return slices.IndexFunc(current, func(fails syntax.Span) bool { return m.codeOf(fails) == code })
		}
		for _, code := range without(was.fails, now.fails) {
			i := indexOf(code)
			if i < 0 {
				m.report("%s no longer has `%s` in the files. Remove your version by hand.", name, code)
				continue
			}
			from, to := current[i].Pos.Offset, current[i].EndPos.Offset
			if len(m.commentsAfter(to)) > 0 && isBlank(m.text[m.lineStart(from):from]) {
				from, to = m.lineStart(from), m.nextLineStart(to)
			}
			m.deleteBytes(from, to)
			keepsDeploys = keepsDeploys && !strings.HasPrefix(code, "deploys ")
			m.report("Removed `%s` from %s.", code, name)
		}
		lines := ""
		for _, fails := range m.fresh.failureClauses(m.generated[name].(*syntax.Service)) {
			code := m.fresh.codeOf(fails)
			switch {
			case slices.Contains(was.fails, code) || indexOf(code) >= 0:
			case keepsDeploys && strings.HasPrefix(code, "deploys "):
				m.report("%s has `%s` in the files. The model's own deploys were kept.", name, code)
			default:
				lines += string(m.fresh.text[fails.Pos.Offset:m.fresh.nextLineStart(fails.EndPos.Offset)])
				m.report("Added `%s` to %s.", code, name)
			}
		}
		m.appendClauses(b, lines)
	}
	m.apply()
}

// addToServices adds the new dependencies to the services, and updates their comments about outside hosts.
// A dependency is new if the last import did not have it and the service does not already name it.
func (m *merge) addToServices() {
	for _, name := range m.services {
		b := m.find(name)
		was, now := m.lastRecord.byName[name], m.newRecord.byName[name]
		lines := m.newNeeds(b, was)
		lines += m.newOutsideCalls(name, was)
		m.removeOutsideCalls(b, without(was.calls, now.calls))
		m.appendClauses(b, lines)
	}
	m.apply()
}

// newNeeds returns a `needs` line for each new dependency of the service b, and reports each. was is the record of the
// service from the last import. A line keeps its generated [unconfirmed] comment.
func (m *merge) newNeeds(b *block, was *cloudEntry) string {
	lines := ""
	generated := m.generated[b.name].(*syntax.Service)
	for _, needs := range syntax.OfType[*syntax.Needs](generated.Clauses) {
		comment := ""
		for _, c := range m.fresh.commentsAfter(needs.EndPos.Offset) {
			if leadingMarker(c.Text).tag == tagUnconfirmed {
				comment = "  " + c.Text
			}
		}
		for _, item := range needs.Items {
			if need := m.fresh.codeOf(item); !slices.Contains(was.needs, need) && !b.words[need] {
				lines += "needs " + need + comment + "\n"
				m.report("Added `needs %s` to %s.", need, b.name)
			}
		}
	}
	return lines
}

// newOutsideCalls returns a [not-modeled] comment line for each outside host that the named service calls now, but did
// not call in the record was. It reports each.
func (m *merge) newOutsideCalls(name string, was *cloudEntry) string {
	lines := ""
	for _, c := range m.fresh.outsideCalls(m.generated[name]) {
		if host := leadingMarker(c.Text).value; !slices.Contains(was.calls, host) {
			lines += c.Text + "\n"
			m.report("%s now calls %s, which is not modeled.", name, host)
		}
	}
	return lines
}

// removeOutsideCalls removes the [not-modeled] comments about the given hosts from the service b, and reports each.
func (m *merge) removeOutsideCalls(b *block, hosts []string) {
	for _, c := range m.outsideCalls(b.statement) {
		if host := leadingMarker(c.Text).value; slices.Contains(hosts, host) {
			m.removeComment(c)
			m.report("%s no longer calls %s.", b.name, host)
		}
	}
}

// addDeclarations adds the declarations that are new. It also restores those that the user has deleted, if the model
// refers to them again. It inserts them in the order of a first import.
func (m *merge) addDeclarations() {
	// Repeat until nothing is added, because an added declaration can refer to another that the user has deleted.
	for {
		m.insertMissing()
		if edited := m.apply(); !edited {
			return
		}
	}
}

// insertMissing collects the edits for one round of addDeclarations. It adds each new declaration to m.lastRecord, so
// that it is not new in the next round.
func (m *merge) insertMissing() {
	current := m.topLevel()
	uses := m.wordCounts()
	// A missing declaration goes after the declaration that precedes it in a first import. at is the offset for that.
	// It starts after the model's first statement, or before the record if the model has no statements.
	at := m.recordOffset()
	if len(m.file.Statements) > 0 {
		at = m.offsetAfter(m.file.Statements[0])
	}
	for _, e := range m.newRecord.entries {
		isNew := m.lastRecord.byName[e.name] == nil
		isUsedButUndeclared := uses[e.name] > 0 && m.blocks[e.name] == nil
		_, isParam := m.generated[e.name].(*syntax.Param) // it waits for its use, which an edit may have prevented
		if s := current[e.name]; s != nil {
			at = m.offsetAfter(s)
			if isNew && !isBoilerplate(s) {
				m.report("The files now have %s, but the model already declares that name. Check it by hand.", e.name)
			}
		} else if isNew && !isParam && !m.awaited[e.name] || isUsedButUndeclared {
			generated := m.generated[e.name]
			m.insert(at, "\n"+m.fresh.textOf(generated)+lineBreakIfCodeFollows(m.update, at))
			if !isBoilerplate(generated) {
				m.report("Added %s.", e.name)
			}
		}
		if isNew {
			m.lastRecord.add(e.name, e.checksum)
		}
	}
}

// recordOffset returns the byte offset at which the model's record begins.
func (m *merge) recordOffset() int {
	return m.readCloudRecord().comments[0].Pos.Offset
}

// isBoilerplate reports whether a statement is a param, a domain or the default deploys. Adding or removing those is
// not worth a message.
func isBoilerplate(s syntax.Statement) bool {
	keyword, _ := syntax.Declares(s)
	return keyword == "param" || keyword == "domain" || recordedName(s) == deploysName
}

// removeDeclarations removes the declarations that are gone from the files. A declaration stays if the user has edited
// it, or if the remaining model refers to it. removeDeclarations reports each removal and each declaration that has to
// stay, except for params, domains and the default deploys.
func (m *merge) removeDeclarations() {
	// Repeat until nothing is removed, because each removal can leave other declarations unused.
	for {
		kept := m.deleteObsolete()
		if edited := m.apply(); edited {
			continue
		}
		for _, name := range kept {
			m.report("%s is no longer in the Terraform files. Delete it from the model if it is gone for good.", name)
		}
		return
	}
}

// deleteObsolete collects the edits for one round of removeDeclarations. It returns the names of the declarations that
// are gone from the files but have to stay, except for params, domains and the default deploys.
func (m *merge) deleteObsolete() (kept []string) {
	current := m.topLevel()
	uses := m.wordCounts()
	for _, e := range m.lastRecord.entries {
		s := current[e.name]
		stillInFiles := m.newRecord.byName[e.name] != nil
		_, isParam := s.(*syntax.Param)
		if s == nil || stillInFiles || isParam {
			continue
		}
		isReferredTo := uses[e.name] > 1 // the declaration itself is one use of its name
		isUsed := isReferredTo || (e.name == deploysName && m.usesDefaultDeploys())
		if isUsed || !m.isUnedited(s, e) {
			if !isBoilerplate(s) {
				kept = append(kept, e.name)
			}
			continue
		}
		from, to := m.spanOf(s)
		if fillsItsLines := from == m.lineStart(from) && to == m.lineEnd(to); fillsItsLines {
			to = m.nextLineStart(to)
		}
		m.deleteBytes(from, to)
		delete(current, e.name)
		if !isBoilerplate(s) {
			m.report("Removed %s.", e.name)
		}
	}
	return kept
}

// usesDefaultDeploys reports whether any service, such as one from another source, says nothing about its deploys.
func (m *merge) usesDefaultDeploys() bool {
	for _, blocks := range m.blocks {
		if slices.ContainsFunc(blocks, func(b *block) bool { return b.keyword == "service" && !b.words["deploys"] }) {
			return true
		}
	}
	return false
}

// isUnedited reports whether the user has left s as it was imported. e is the entry for s in the record of the last
// import. Usually the checksums must match. But updates may rearrange the clauses of a service, so a service also
// counts as unedited if e lists each of its clauses.
func (m *merge) isUnedited(s syntax.Statement, e *cloudEntry) bool {
	if m.checksumOf(s) == e.checksum {
		return true
	}
	service, ok := s.(*syntax.Service)
	if !ok {
		return false
	}
	for _, clause := range service.Clauses {
		if !m.isRecorded(clause, e) {
			return false
		}
	}
	return true
}

// isRecorded reports whether a clause of a service is in e, the record of that service. It must be a recorded `runs` or
// `fails` clause, or a `needs` clause with only recorded dependencies.
func (m *merge) isRecorded(clause syntax.Clause, e *cloudEntry) bool {
	needs, ok := clause.(*syntax.Needs)
	if !ok {
		return m.codeOf(clause) == "runs "+e.runs || slices.Contains(e.fails, m.codeOf(clause))
	}
	for _, need := range needs.Items {
		if !slices.Contains(e.needs, m.codeOf(need)) {
			return false
		}
	}
	return true
}

// updateNotes removes the notes that no longer apply, and adds the new ones. A note is a generated comment, such as one
// that begins with [assumed]. A note that the user has deleted stays deleted.
func (m *merge) updateNotes() {
	for _, c := range m.removeNotes(m.lastRecord.notes, m.newRecord.notes) {
		m.reportChangedBackup(c)
	}
	removed := m.apply()
	m.insertNotes(m.freshNotes(), m.lastRecord.notes)
	added := m.apply()
	if added || removed {
		m.report("Updated the comments about variables, assumptions, backups and addresses.")
	}
}

// freshNotes returns the notes of a first import, without the suppressions, which updateSuppressions handles.
func (m *merge) freshNotes() (notes []string) {
	for _, c := range m.fresh.notes() {
		if !isSuppression(c) {
			notes = append(notes, c.Text)
		}
	}
	return notes
}

// replaceRecord replaces the model's [import-record] comment, which lists what the last Terraform import generated,
// with the one for this import. It does nothing if they are the same. It reports the replacement as a change only if
// there is no other change.
func (m *merge) replaceRecord() {
	old := m.readCloudRecord()
	text := m.newRecord.text()
	if old.text() == text {
		return
	}
	m.replace(old.comments[0], text)
	for _, c := range old.comments[1:] {
		m.removeComment(c)
	}
	m.apply()
	if m.changes == nil {
		m.changes = []string{fmt.Sprintf("Updated the comment %s.", cloudMarker)}
	}
}
