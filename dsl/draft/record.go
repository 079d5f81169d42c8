package draft

import (
	"fmt"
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
type record struct {
	services map[string]*recorded
	order    []*recorded
	comments []*syntax.Comment // where it stands; none if there is no record
}

type recorded struct {
	name      string
	instances int
	spread    topology.Spread
	calls     []string
}

const (
	recordLine = "#   "

	aName      = `[\pL_][\pL\pM\p{Nd}_-]*`
	replicated = aName + `(?: x \d+(?: over nodes| over zones)?)?`
)

// recordKinds are the values of the marker that begins a record.
var recordKinds = map[topology.Platform]string{
	topology.Kubernetes: "kubernetes",
	topology.Compose:    "compose",
	topology.Unknown:    "traces",
	topology.Catalogue:  "backstage",
}

// recordMarker returns the marker that begins the record of a kind of files.
func recordMarker(of topology.Platform) marker { return marker{tag: tagRecord, value: recordKinds[of]} }

// Newer returns the format number of a record that this version cannot read, or "" if it can read them all. A later
// format announces itself in the marker, as in [import-record: compose, format 2].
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

// recordedLine matches a line of a record. What else people wrote between them is theirs.
var recordedLine = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^` + recordLine + `(` + replicated + `(?:, ` + replicated + `)*)(?:: (` + aName + `(?:, ` + aName + `)*))?$`)
})

// readRecords finds those of some kind of files.
func readRecords(comments []*syntax.Comment, of topology.Platform) []*record {
	var all []*record
	inside, line := false, 0
	for _, c := range comments {
		begins := leadingMarker(c.Text) == recordMarker(of)
		inside = begins || inside && c.Pos.Line == line+1
		line = c.Pos.Line
		if begins {
			all = append(all, &record{services: map[string]*recorded{}, comments: []*syntax.Comment{c}})
		} else if inside {
			if m := recordedLine().FindStringSubmatch(c.Text); m != nil {
				r := all[len(all)-1]
				r.comments = append(r.comments, c)
				r.add(m[1], m[2])
			}
		}
	}
	return all
}

// about reports whether a record belongs to the files that declare these services: most services of one side are on the
// other, or at least one is if the titles match.
func (r *record) about(services map[string]string, titled bool) bool {
	both := 0
	for _, name := range services {
		if r.services[name] != nil {
			both++
		}
	}
	return 2*both > min(len(services), len(r.services)) || titled && both > 0
}

// add adds services that make the same calls.
func (r *record) add(services, calls string) {
	for service := range strings.SplitSeq(services, ", ") {
		name, digits, several := strings.Cut(service, " x ")
		s := r.services[name]
		if s == nil {
			s = &recorded{name: name, instances: 1}
			r.services[name] = s
			r.order = append(r.order, s)
		}
		if several {
			digits, over, _ := strings.Cut(digits, " ")
			s.instances, _ = strconv.Atoi(digits)
			s.spread = map[string]topology.Spread{"over nodes": topology.OverHosts, "over zones": topology.OverZones}[over]
		}
		if calls != "" {
			s.calls = append(s.calls, strings.Split(calls, ", ")...)
		}
	}
}

func (r *record) known() bool { return len(r.comments) > 0 }

// text writes what the files say now. Traces show what was called while they were taken, so
// what they showed before is kept.
func (r *record) text(d *drafter) string {
	var all []recorded
	for i := range d.topology.Services {
		s := &d.topology.Services[i]
		now := recorded{name: d.nameOf(s.Name), instances: max(s.Instances, 1), spread: s.Spread}
		for _, c := range d.declaredCalls(s) {
			now.calls = append(now.calls, d.nameOf(c.To))
		}
		if was := r.services[now.name]; was != nil && d.topology.Platform == topology.Unknown {
			now.calls = append(now.calls, was.calls...)
		}
		all = append(all, now)
	}
	if d.topology.Platform == topology.Unknown {
		now := map[string]bool{}
		for _, s := range all {
			now[s.name] = true
		}
		for _, was := range r.order {
			if !now[was.name] {
				all = append(all, *was)
			}
		}
	}
	var text strings.Builder
	text.WriteString(recordMarker(d.topology.Platform).before(
		"`nines import --update` uses this list to find changes. Do not edit it."))
	var quiet []string // services that call none
	for _, s := range all {
		name := s.name
		if s.instances > 1 {
			name = fmt.Sprintf("%s x %d", name, s.instances)
			if s.spread != topology.Anywhere {
				name += " " + s.spread.String()
			}
		}
		if len(s.calls) == 0 {
			quiet = append(quiet, name)
			continue
		}
		slices.Sort(s.calls)
		fmt.Fprintf(&text, "\n%s%s: %s", recordLine, name, strings.Join(slices.Compact(s.calls), ", "))
	}
	for len(quiet) > 0 {
		n, width := 1, len(quiet[0])
		for n < len(quiet) && width+len(quiet[n]) < 90 {
			width += len(quiet[n]) + 2
			n++
		}
		fmt.Fprintf(&text, "\n%s%s", recordLine, strings.Join(quiet[:n], ", "))
		quiet = quiet[n:]
	}
	return text.String()
}
