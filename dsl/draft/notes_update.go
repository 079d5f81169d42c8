package draft

import (
	"cmp"
	"slices"

	"nines/dsl/syntax"
)

// currentNotes returns the notes for the topology of an update. An import that only adds to a handwritten model, or
// adds calls to a model from other files, sees too little of the system to ask about its structure.
func (u *update) currentNotes() []string {
	o := u.currentOutline()
	notes := slices.Concat(o.reportedNotes(), o.ignoredNotes())
	_, firstRecord := u.noteOffsets()
	isOrigin := u.record.exists() && u.record.comments[0].Pos.Offset == firstRecord
	if u.isDraft() && (u.topology.Platform.Counts() || isOrigin) {
		return append(o.structureNotes(), notes...)
	}
	return notes
}

// currentOutline returns the outline of the topology, with what the model adds to it.
func (u *update) currentOutline() *outline {
	o := u.outline()
	if chosen := u.markedServices(tagEntry); chosen != nil {
		o.headline = cmp.Or(o.headline, chosen[0])
	}
	for _, name := range u.markedNames(tagBackup) { // the databases from Terraform
		o.members = append(o.members, member{name: name, isDatabase: true})
	}
	return o
}

// isDraft reports whether the model began as an import.
func (u *update) isDraft() bool { return u.declared["crash"] == "param" || u.hasNote(tagPublic) }

// hasNote reports whether a comment begins with the tag.
func (u *update) hasNote(tag string) bool {
	return slices.ContainsFunc(u.file.Comments, func(c *syntax.Comment) bool { return leadingMarker(c.Text).tag == tag })
}

// withNotes returns the updated text with the notes that are new since the last import, and without those that no
// longer apply. keys are the keys of the new record.
func (u *update) withNotes(text []byte, notes, keys []string) []byte {
	if slices.Equal(keys, u.record.notes) {
		return text
	}
	next := newUpdate(text)
	next.removeNotes(u.record.notes, slices.Concat(keys, u.otherNotes))
	if u.record.notes != nil { // an older record does not show which hosts the user has dismissed
		u.addNewHosts(next)
	}
	next = newUpdate(applyEdits(next.file, text, next.edits))
	next.insertNotes(notes, slices.Concat(u.record.notes, u.otherNotes))
	if u.changes == nil && u.record.exists() {
		u.report("Updated the comments with questions and ignored items.")
	}
	return applyEdits(next.file, next.text, next.edits)
}

// addNewHosts gives the services in next a [not-modeled] comment for each host that is new since the last import.
func (u *update) addNewHosts(next *update) {
	for _, s := range u.topology.Services {
		b := next.find(u.nameOf(s.Name))
		if b == nil || b.keyword != "service" || u.added[b.name] {
			continue
		}
		lines := ""
		for _, c := range s.Calls {
			if u.services[c.To] == nil && !slices.Contains(u.record.notes, hostKey(b.name, c.To)) {
				lines += notModeledComment(&c, u.topology) + "\n"
				u.report("%s now calls %s, which is not modeled.", b.name, oneLine(c.To))
			}
		}
		next.appendClauses(b, lines)
	}
}

// removeNotes removes and returns the notes whose keys are among those of the last import, but not of this one.
func (u *update) removeNotes(lastKeys, newKeys []string) (removed []*syntax.Comment) {
	for _, c := range u.notes() {
		if key := noteKey(c.Text); slices.Contains(lastKeys, key) && !slices.Contains(newKeys, key) {
			u.removeComment(c)
			removed = append(removed, c)
		}
	}
	return removed
}

// insertNotes inserts the notes that neither the model nor the last import has. Those that only keep a list go before
// the first record, and the others after the header.
func (u *update) insertNotes(notes, lastKeys []string) {
	known := map[string]bool{}
	for _, key := range lastKeys {
		known[key] = true
	}
	for _, c := range u.notes() {
		known[noteKey(c.Text)] = true
	}
	headerEnd, recordStart := u.noteOffsets()
	for _, note := range notes {
		if known[noteKey(note)] {
			continue
		}
		switch leadingMarker(note).tag {
		case tagAddress, tagBackup, tagLeftOut, tagIgnored:
			u.insert(recordStart, note+"\n")
		default:
			u.insert(headerEnd, note+"\n")
		}
	}
}

// noteOffsets returns the end of the comment lines that begin the model, and the start of its first record.
func (u *update) noteOffsets() (headerEnd, recordStart int) {
	for _, c := range u.file.Comments {
		if leadingMarker(c.Text).tag == tagRecord {
			return headerEnd, u.lineStart(c.Pos.Offset)
		}
		if c.Pos.Offset == headerEnd && !isSuppression(c) { // a suppression must stay above its statement
			headerEnd = u.nextLineStart(headerEnd)
		}
	}
	return headerEnd, len(u.text)
}
