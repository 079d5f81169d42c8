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

// A record is what the files of a system said when the model was last brought up to date,
// in the names of the model. It stands in a comment at the end of the model, one for each set of files, as
// those of two repositories:
//
//	# What the compose files said last, for `nines import --update`:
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
	recordStart = "# What %s said last, for `nines import --update`:"
	recordLine  = "#   "

	aName      = `[\pL_][\pL\pM\p{Nd}_-]*`
	replicated = aName + `(?: x \d+(?: over nodes| over zones)?)?`
)

// laterFormat matches the first line of a record that a later version has written: it says which format that is. One that
// does not is of the first.
var laterFormat = regexp.MustCompile(`(?m)^# What .+ said last, for .nines import --update. \(format (\d+)\):$`)

// Newer is the format of what the last import wrote into a model, where this version cannot read it; "" where it can.
func Newer(text []byte) string {
	if m := laterFormat.FindSubmatch(text); m != nil {
		return string(m[1])
	}
	return ""
}

// recordedLine matches a line of a record. What else people wrote between them is theirs.
var recordedLine = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^` + recordLine + `(` + replicated + `(?:, ` + replicated + `)*)(?:: (` + aName + `(?:, ` + aName + `)*))?$`)
})

// readRecords finds those of some kind of files.
func readRecords(comments []*syntax.Comment, of topology.Platform) []*record {
	start := fmt.Sprintf(recordStart, (&topology.Topology{Platform: of}).Source())
	var all []*record
	inside, line := false, 0
	for _, c := range comments {
		begins := c.Text == start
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
	fmt.Fprintf(&text, recordStart, d.topology.Source())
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
