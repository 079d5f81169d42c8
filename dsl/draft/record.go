package draft

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"nines/dsl/syntax"
	"nines/model/encoding/topology"
)

// A record holds what the imported files contained at the last import or update, using the model's names. It is a
// comment at the end of the model. Each set of files, such as each repository, has its own record:
//
//	# [import-record: compose] `nines import --update` uses this list to find changes. Do not edit it.
//	#   web x 3 over zones: orders, cart
//	#   orders, cart
//	#   [notes] 1c2b3a4d 5e0c11d2
type record struct {
	services map[string]*recordedService
	order    []*recordedService // the same services, in the order of the comment
	notes    []string           // the sorted keys of the notes; see notes.go
	comments []*syntax.Comment  // its lines in the model; empty if the model has no record
}

// A recordedService is the entry for one service in a record.
type recordedService struct {
	name      string
	instances int
	spread    topology.Spread
	calls     []string
}

const (
	recordLinePrefix = "#   " // begins each line of a record after the first
	notesLinePrefix  = recordLinePrefix + "[notes] "

	// Regular expressions for a name, and for a service in a record, such as "web x 3 over zones". A name is a letter
	// or an underscore, followed by letters, combining marks, digits, underscores and hyphens.
	nameSyntax    = `[\pL_][\pL\pM\p{Nd}_-]*`
	serviceSyntax = nameSyntax + `(?: x \d+(?: over nodes| over zones)?)?`
)

// recordWarning follows the marker on the first line of a record.
const recordWarning = "`nines import --update` uses this list to find changes. Do not edit it."

// recordKinds are the values of the marker that begins a record.
var recordKinds = map[topology.Platform]string{
	topology.Kubernetes: "kubernetes",
	topology.Compose:    "compose",
	topology.Unknown:    "traces",
	topology.Catalogue:  "backstage",
}

// recordMarker returns the marker that begins a record for the given kind of files, such as [import-record: compose].
func recordMarker(of topology.Platform) marker {
	return marker{tag: tagRecord, value: recordKinds[of]}
}

// Newer checks whether the source of a model has an [import-record] comment that this release of nines cannot read. A
// later release marks such a comment with a format number, as in [import-record: compose, format 2]. Newer returns the
// first such number, or "" if there is none.
func Newer(text []byte) string {
	for line := range strings.Lines(string(text)) {
		if !strings.HasPrefix(line, "#") {
			continue
		}
		m := leadingMarker(strings.TrimSpace(line))
		if _, number, found := strings.Cut(m.value, ", format "); found && m.tag == tagRecord {
			return number
		}
	}
	return ""
}

// recordedLine matches a line of a record. Its submatches are the list of services and the list of their calls. Other
// comments within a record belong to the user.
var recordedLine = sync.OnceValue(func() *regexp.Regexp {
	const services = serviceSyntax + `(?:, ` + serviceSyntax + `)*`
	const calls = nameSyntax + `(?:, ` + nameSyntax + `)*`
	return regexp.MustCompile(`^` + recordLinePrefix + `(` + services + `)(?:: (` + calls + `))?$`)
})

// readRecords parses the records for one kind of files. A record continues over consecutive comment lines. Lines in it
// that do not match recordedLine are skipped.
func readRecords(comments []*syntax.Comment, of topology.Platform) []*record {
	var all []*record
	var current *record // the record that is being read; nil between records
	previousLine := 0
	for _, c := range comments {
		if c.Pos.Line != previousLine+1 {
			current = nil
		}
		previousLine = c.Pos.Line
		if leadingMarker(c.Text) == recordMarker(of) {
			current = &record{services: map[string]*recordedService{}, comments: []*syntax.Comment{c}}
			all = append(all, current)
		} else if current != nil {
			if m := recordedLine().FindStringSubmatch(c.Text); m != nil {
				current.comments = append(current.comments, c)
				services, calls := m[1], m[2]
				current.add(services, calls)
			} else if keys, found := strings.CutPrefix(c.Text, notesLinePrefix); found {
				current.comments = append(current.comments, c)
				current.notes = append(current.notes, strings.Fields(keys)...)
			}
		}
	}
	return all
}

// matches reports whether r was written for the files that define the given services. The keys of services are the
// names in the files, and the values are the names in the model.
//
// The record and the files each have a set of services. They match if more than half of the smaller set is also in the
// other set. If the files have the same title as the model, one shared service is enough.
func (r *record) matches(services map[string]string, sameTitle bool) bool {
	shared := 0
	for _, name := range services {
		if r.services[name] != nil {
			shared++
		}
	}
	fewer := min(len(services), len(r.services))
	return 2*shared > fewer || (sameTitle && shared > 0)
}

// hasSameApplications is like record.matches, but leaves out the data stores and outside services. A small system stays
// the same one if it gets another database.
func (u *update) hasSameApplications(r *record, t *topology.Topology) bool {
	recorded := &record{services: maps.Clone(r.services)}
	maps.DeleteFunc(recorded.services, func(name string, _ *recordedService) bool { return u.isStore(name) })
	applications := namesOf(t.Services)
	for _, s := range t.Services {
		if s.External || s.IsStore() {
			delete(applications, s.Name)
		}
	}
	return recorded.matches(applications, false)
}

// add adds the services on one line of a record to r. Both arguments are comma-separated lists as written there.
// Each service gets the given calls, and the number and spread of its instances. The default is one instance.
func (r *record) add(services, calls string) {
	for service := range strings.SplitSeq(services, ", ") {
		name, replicas, several := strings.Cut(service, " x ") // replicas is a text such as "3 over zones"
		s := r.services[name]
		if s == nil {
			s = &recordedService{name: name, instances: 1}
			r.services[name] = s
			r.order = append(r.order, s)
		}
		if several {
			digits, over, _ := strings.Cut(replicas, " ")
			s.instances, _ = strconv.Atoi(digits)
			spreads := map[string]topology.Spread{"over nodes": topology.OverHosts, "over zones": topology.OverZones}
			s.spread = spreads[over]
		}
		if calls != "" {
			s.calls = append(s.calls, strings.Split(calls, ", ")...)
		}
	}
}

// exists reports whether r was read from an [import-record] comment in the model, as opposed to being an empty
// placeholder.
func (r *record) exists() bool { return len(r.comments) > 0 }

// updatedServices returns the services for the record that will replace r. They are the services that d is importing.
// Traces show only the calls made while they were collected, so for traces the services and calls in r are kept too.
func (r *record) updatedServices(d *drafter) []recordedService {
	fromTraces := d.topology.Platform == topology.Unknown
	var all []recordedService
	for i := range d.topology.Services {
		s := &d.topology.Services[i]
		updated := recordedService{name: d.nameOf(s.Name), instances: max(s.Instances, 1), spread: s.Spread}
		for _, c := range d.declaredCalls(s) {
			updated.calls = append(updated.calls, d.nameOf(c.To))
		}
		if old := r.services[updated.name]; old != nil && fromTraces {
			updated.calls = append(updated.calls, old.calls...)
		}
		all = append(all, updated)
	}
	if fromTraces {
		imported := map[string]bool{}
		for _, s := range all {
			imported[s.name] = true
		}
		for _, old := range r.order {
			if !imported[old.name] {
				all = append(all, *old)
			}
		}
	}
	return all
}

// text returns the [import-record] comment that lists the services and calls that d is importing. It replaces r, the
// record of the last import. Each service that makes calls has its own line, and the other services share lines.
func (r *record) text(d *drafter, noteKeys []string) string {
	var text strings.Builder
	text.WriteString(recordMarker(d.topology.Platform).prefixComment(recordWarning))
	var withoutCalls []string // the services without calls
	for _, s := range r.updatedServices(d) {
		name := s.name
		if s.instances > 1 {
			name = fmt.Sprintf("%s x %d", name, s.instances)
			if s.spread != topology.Anywhere {
				name += " " + s.spread.String()
			}
		}
		if len(s.calls) == 0 {
			withoutCalls = append(withoutCalls, name)
			continue
		}
		slices.Sort(s.calls)
		fmt.Fprintf(&text, "\n%s%s: %s", recordLinePrefix, name, strings.Join(slices.Compact(s.calls), ", "))
	}
	for _, line := range fillLines(withoutCalls) {
		fmt.Fprintf(&text, "\n%s%s", recordLinePrefix, line)
	}
	const keysPerLine = 10
	for keys := range slices.Chunk(noteKeys, keysPerLine) {
		text.WriteString("\n" + notesLinePrefix + strings.Join(keys, " "))
	}
	return text.String()
}

// fillLines joins names with commas into lines of about 90 characters. Each line has at least one name.
func fillLines(names []string) []string {
	const maxWidth = 90
	var lines []string
	for _, name := range names {
		if last := len(lines) - 1; last >= 0 && len(lines[last])+len(name) < maxWidth {
			lines[last] += ", " + name
		} else {
			lines = append(lines, name)
		}
	}
	return lines
}

// readAllRecords reads the model's records, and sets these fields of u:
//
//   - record: the record of the files that t was read from
//   - recorded: the services of all records, merged
//   - elsewhere, otherCalls and otherNotes: the services, calls and notes of the other records
func (u *update) readAllRecords(t *topology.Topology) {
	u.record = &record{}
	u.recorded = map[string]*recordedService{}
	u.elsewhere = map[string]otherRecord{}
	u.otherCalls = map[callPair]bool{}
	names := namesOf(t.Services)
	sameTitle := t.Title != "" && t.Title == u.title()
	kinds := []topology.Platform{topology.Kubernetes, topology.Compose, topology.Unknown, topology.Catalogue}
	for _, kind := range kinds {
		records := readRecords(u.file.Comments, kind)
		isMatch := func(r *record) bool { return r.matches(names, sameTitle) }
		if !slices.ContainsFunc(records, isMatch) {
			isMatch = func(r *record) bool { return u.hasSameApplications(r, t) }
		}
		for _, r := range records {
			// All traces share one record. Any other record must list mostly the same services as t.
			fromTraces := kind == topology.Unknown
			ofTheseFiles := kind == t.Platform && (fromTraces || isMatch(r))
			u.mergeRecord(r, kind, t.Platform, ofTheseFiles)
			if ofTheseFiles {
				// A merge in version control may leave several records of these files. Collect the lines of all of
				// them, so that the update replaces them all.
				r.comments = append(u.record.comments, r.comments...)
				u.record = r
			} else {
				u.otherNotes = append(u.otherNotes, r.notes...)
			}
		}
	}
}

// mergeRecord adds the services and calls of r to u.recorded. ofTheseFiles says whether r is the record of the files
// that are being imported. If it is not, mergeRecord also adds the services to u.elsewhere and the calls to
// u.otherCalls. recordKind is the kind of files that r describes, and importedKind is the kind being imported.
func (u *update) mergeRecord(r *record, recordKind, importedKind topology.Platform, ofTheseFiles bool) {
	for name, s := range r.services {
		merged := u.recorded[name]
		if merged == nil {
			merged = &recordedService{name: name}
			u.recorded[name] = merged
		}
		// Take the number of instances from the record of these files. Other Kubernetes or Compose files may run the
		// service at another size, so ignore their number. Traces and catalogs do not state a number, so their record
		// is only a fallback.
		statesInstances := recordKind.Counts()
		isFallback := !statesInstances && merged.instances == 0
		if ofTheseFiles || isFallback {
			merged.instances = s.instances
			merged.spread = s.spread
		}
		merged.calls = append(merged.calls, s.calls...)
		if ofTheseFiles {
			continue
		}
		u.elsewhere[name] = otherRecord{sameKind: u.elsewhere[name].sameKind || recordKind == importedKind}
		for _, to := range s.calls {
			u.otherCalls[callPair{caller: name, callee: to}] = true
		}
	}
}

// insertRecord adds the edits that rewrite the [import-record] comment of the imported files, so that it lists their
// current services and calls. It appends the comment if the model has none, and does nothing if the list is unchanged.
func (u *update) insertRecord(noteKeys []string) {
	text := u.record.text(u.drafter, noteKeys)
	if !u.record.exists() {
		u.insert(len(u.text), "\n"+text+"\n")
		return
	}
	// The first line is not compared, so that a change of its wording does not change the user's file.
	var was []string
	for _, c := range u.record.comments[1:] {
		was = append(was, c.Text)
	}
	if _, now, _ := strings.Cut(text, "\n"); strings.Join(was, "\n") == now {
		return
	}
	u.replace(u.record.comments[0], text)
	for _, c := range u.record.comments[1:] {
		u.removeComment(c)
	}
}
