package draft

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model/encoding/topology"
)

// A cloudRecord holds what the last import from Terraform generated. It is a comment at the end of the model:
//
//	# [import-record: terraform] `nines import --update` uses this list to find changes. Do not edit it.
//	#   crash=5e0c11d2 region=09a7c3b1 bookings=77f0e6aa [note]=1c2b3a4d
//	#   web=d41d8cd9; runs task-30s x 2 in zone; needs door; needs bookings; calls pay.example.com
//
// Each declaration has a checksum of its code. Comparing the record with a new import shows what changed in the files,
// and comparing it with the model shows what the user has edited.
//
// The record also has a checksum of each note, which is a generated comment such as "# [assumed] ...". An update adds
// and removes these notes.
type cloudRecord struct {
	entries  []*cloudEntry
	byName   map[string]*cloudEntry
	notes    []string          // the checksums of the notes
	comments []*syntax.Comment // the lines of this record in the model; nil if it was not read from a model
}

// A cloudEntry is the record of one declaration. Only a service has more than a name and a checksum.
type cloudEntry struct {
	name     string
	checksum string
	runs     string   // what the service runs, such as "task-30s x 2 in zone"
	fails    []string // its `fails` and `deploys` clauses
	needs    []string // its hard dependencies, which are names or expressions
	calls    []string // the hosts in its not-modeled comments
	bakes    bool     // its canary has a bake time, which earlier releases did not check
	guesses  []string // the databases among its needs whose address no setting has
	stopped  string   // the key of the note which assumes that it runs at all, or ""
}

// These are the names in a record that are not the names of declarations.
const (
	noteName    = "[note]"
	deploysName = "[deploys]" // the default for all services
)

// cloudMarker begins a cloudRecord.
var cloudMarker = marker{tag: tagRecord, value: "terraform"}

// noteTags lists the tags, such as [assumed], that begin a note.
var noteTags = []string{
	tagInputs, tagAssumed, tagUncalled, tagBackground, tagLeftOut, tagAddress, tagBackup,
	tagPublic, tagQuestion, tagIgnored,
}

// checksum returns a checksum of text that ignores white space.
func checksum(text []byte) string {
	return fmt.Sprintf("%08x", crc32.ChecksumIEEE(bytes.Join(bytes.Fields(text), nil)))
}

// codeOf returns the text of a syntax node without comments and strings, and with single spaces. It reads u.code, a
// copy of the model text in which comments and strings are already blanked out.
func (u *update) codeOf(n syntax.Node) string {
	return strings.Join(strings.Fields(string(u.code[n.Extent().Pos.Offset:n.Extent().EndPos.Offset])), " ")
}

// checksumOf returns the checksum of the code of a statement.
func (u *update) checksumOf(s syntax.Statement) string {
	return checksum([]byte(u.codeOf(s)))
}

// topLevel returns the top-level declarations of the model by name. The default `deploys` statement is included under
// the name deploysName.
func (u *update) topLevel() map[string]syntax.Statement {
	statements := map[string]syntax.Statement{}
	for _, s := range u.file.Statements {
		if name := recordedName(s); name != "" {
			statements[name] = s
		}
	}
	return statements
}

// recordedName returns the name that a cloudRecord uses for a top-level statement: the declared name, or deploysName
// for the default `deploys`. It returns "" for any other statement.
func recordedName(s syntax.Statement) string {
	if _, isDefault := s.(*syntax.Deploys); isDefault {
		return deploysName
	}
	if _, name := syntax.Declares(s); name != nil {
		return name.Text
	}
	return ""
}

// notes returns the model's notes: the comments that begin with one of noteTags, and those that suppress a warning.
func (u *update) notes() []*syntax.Comment {
	var list []*syntax.Comment
	for _, c := range u.file.Comments {
		if slices.Contains(noteTags, leadingMarker(c.Text).tag) || isSuppression(c) {
			list = append(list, c)
		}
	}
	return list
}

// isSuppression reports whether a comment suppresses a warning.
func isSuppression(c *syntax.Comment) bool { return strings.HasPrefix(c.Text, "# nines: ignore ") }

// outsideCalls returns the [not-modeled] comments inside s. Each names a host that is called, but that the imported
// files do not define.
func (u *update) outsideCalls(s syntax.Statement) []*syntax.Comment {
	var list []*syntax.Comment
	for _, c := range u.commentsIn(s.Extent().Pos.Offset, s.Extent().EndPos.Offset) {
		if leadingMarker(c.Text).tag == tagNotModeled {
			list = append(list, c)
		}
	}
	return list
}

// recordOf returns the cloudRecord for the model in u, which was just generated from cloud. It holds a checksum of each
// statement and each note. For a service, it also holds what it runs and needs, and the outside hosts that it calls.
func recordOf(u *update, cloud *topology.Cloud) *cloudRecord {
	r := &cloudRecord{byName: map[string]*cloudEntry{}}
	for _, s := range u.file.Statements {
		e := r.add(recordedName(s), u.checksumOf(s))
		service, ok := s.(*syntax.Service)
		if !ok {
			continue
		}
		for _, runs := range syntax.OfType[*syntax.Runs](service.Clauses) {
			e.runs = u.codeOf(runs.Members)
		}
		for _, fails := range u.failureClauses(service) {
			e.fails = append(e.fails, u.codeOf(fails))
		}
		for _, needs := range syntax.OfType[*syntax.Needs](service.Clauses) {
			for _, need := range needs.Items {
				e.needs = append(e.needs, u.codeOf(need))
			}
		}
		for _, c := range u.outsideCalls(s) {
			e.calls = append(e.calls, leadingMarker(c.Text).value)
		}
	}
	r.addEvidence(cloud)
	for _, c := range u.notes() {
		r.notes = append(r.notes, noteKey(c.Text))
	}
	return r
}

// addEvidence adds to the entries of r what the code of the model does not show about the parts of cloud.
func (r *cloudRecord) addEvidence(cloud *topology.Cloud) {
	o := newCloudDrafter(cloud).outline()
	_, databases, _ := o.index()
	for _, p := range cloud.Parts {
		e := r.byName[o.nameOf(p.Name)]
		if e == nil {
			continue
		}
		e.bakes = p.Canary > 0
		for _, c := range p.Calls {
			if c.Doubt != "" && slices.Contains(databases, o.nameOf(c.To)) {
				e.guesses = append(e.guesses, o.nameOf(c.To))
			}
		}
	}
	for _, q := range cloud.Questions {
		if e := r.byName[o.nameOf(q.Service)]; e != nil && q.Stopped {
			e.stopped = noteKey(o.noteFor(q))
		}
	}
}

// failureClauses returns the `fails` and `deploys` clauses of a service.
func (u *update) failureClauses(s *syntax.Service) []syntax.Span {
	var list []syntax.Span
	for _, c := range s.Clauses {
		if keyword, _, _ := strings.Cut(u.codeOf(c), " "); keyword == "fails" || keyword == "deploys" {
			list = append(list, c.Extent())
		}
	}
	return list
}

// add appends an entry for the named declaration to r, and returns the entry.
func (r *cloudRecord) add(name, checksum string) *cloudEntry {
	e := &cloudEntry{name: name, checksum: checksum}
	r.entries = append(r.entries, e)
	r.byName[name] = e
	return e
}

// isService reports whether e is the entry of a service. Every generated service has a `runs` clause or a dependency.
func (e *cloudEntry) isService() bool { return e.runs != "" || e.needs != nil }

// serviceText returns the entry of a service as it appears in a record, such as "web=d41d8cd9; needs door".
func (e *cloudEntry) serviceText() string {
	fields := []string{e.name + "=" + e.checksum}
	if e.runs != "" {
		fields = append(fields, "runs "+e.runs)
	}
	fields = append(fields, e.fails...)
	if e.bakes {
		fields = append(fields, "bakes")
	}
	if e.stopped != "" {
		fields = append(fields, "stopped "+e.stopped)
	}
	for _, database := range e.guesses {
		fields = append(fields, "guesses "+database)
	}
	for _, need := range e.needs {
		fields = append(fields, "needs "+need)
	}
	for _, host := range e.calls {
		fields = append(fields, "calls "+host)
	}
	return strings.Join(fields, "; ")
}

// text returns the [import-record] comment for r, without a final newline. It lists what a Terraform import
// generated: name=checksum for each declaration and note, and what each service runs, needs and calls.
func (r *cloudRecord) text() string {
	const perLine = 4
	lines := []string{cloudMarker.prefixComment(recordWarning)}
	var short []string // the entries that are only name=checksum, which share lines
	for _, e := range r.entries {
		if e.isService() {
			lines = append(lines, recordLinePrefix+e.serviceText())
		} else {
			short = append(short, e.name+"="+e.checksum)
		}
	}
	for _, note := range r.notes {
		short = append(short, noteName+"="+note)
	}
	for chunk := range slices.Chunk(short, perLine) {
		lines = append(lines, recordLinePrefix+strings.Join(chunk, " "))
	}
	return strings.Join(lines, "\n")
}

// readCloudRecord parses the comment [import-record: terraform], in which the last import listed what it generated.
// If the model has no such comment, the result is empty but not nil.
func (u *update) readCloudRecord() *cloudRecord {
	r := &cloudRecord{byName: map[string]*cloudEntry{}}
	inside := false // a record begins at its marker, and continues while its comments are on consecutive lines
	previousLine := 0
	for _, c := range u.file.Comments {
		consecutive := c.Pos.Line == previousLine+1
		previousLine = c.Pos.Line
		if leadingMarker(c.Text) == cloudMarker {
			inside = true
			r.comments = append(r.comments, c)
			continue
		}
		inside = inside && consecutive
		content, indented := strings.CutPrefix(c.Text, recordLinePrefix)
		if !inside || !indented {
			continue
		}
		if hasEntries := r.readLine(content); hasEntries {
			r.comments = append(r.comments, c)
		}
	}
	return r
}

// readLine parses one line of the record into r, and reports whether the line has any entries. See [cloudRecord] for
// the format.
func (r *cloudRecord) readLine(line string) bool {
	// A line has either several pairs of the form name=checksum, or one pair followed by the clauses of a service.
	fields := strings.Split(line, "; ")
	var last *cloudEntry
	found := false
	for pair := range strings.FieldsSeq(fields[0]) {
		name, sum, ok := strings.Cut(pair, "=")
		if !ok {
			continue
		}
		found = true
		if name == noteName {
			r.notes = append(r.notes, sum)
		} else {
			last = r.add(name, sum)
		}
	}
	if last == nil {
		return found
	}
	// Each remaining field is a clause such as "needs db", and belongs to the last entry on the line.
	for _, field := range fields[1:] {
		keyword, value, _ := strings.Cut(field, " ")
		switch keyword {
		case "runs":
			last.runs = value
		case "fails", "deploys":
			last.fails = append(last.fails, field)
		case "bakes":
			last.bakes = true
		case "stopped":
			last.stopped = value
		case "guesses":
			last.guesses = append(last.guesses, value)
		case "needs":
			last.needs = append(last.needs, value)
		case "calls":
			last.calls = append(last.calls, value)
		}
	}
	return found
}
