package galileo

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode/utf8"

	"nines/model"
)

const hour = 3600.0 // s, the unit of time of a file

// An event is a gate or a basic event.
type event struct {
	name     string
	at       model.Pos
	gate     string   // "" for a basic event
	least    int      // inputs that have failed when a gate k of n has
	inputs   []*event // of a gate
	triggers []*event // what takes it down
	basic

	spareOf []*event // spare gates that list it
	inputOf *event   // another gate that does
	standby bool     // of a spare gate: it matters that its spares wait
	causes  []*event // those of its triggers that are domains which it stands in

	part  model.Element // of a basic event
	works model.Element // while the event has not happened
	state progress
}

type progress uint8 // of making an event

const (
	unmade progress = iota
	open
	made
)

type decoder struct {
	model.Problems
	file    string
	events  map[string]*event
	all     []*event // in the order of the file
	names   map[*event][]token
	top     token
	repairs bool
	above   map[*event][]*event // what each event may make happen; nil until it is asked for
	steps   int                 // on the way up
	circles map[*event]*circle  // that events are in
	builder model.Builder
}

// Decode reads a dynamic fault tree. The mission is in seconds; 0 is one hour, which is 1 in
// the time of the file. The system is nil if a diagnostic is an error.
func Decode(file string, text []byte, mission float64) (*model.System, []model.Diagnostic) {
	r := &decoder{file: file, events: map[string]*event{}, names: map[*event][]token{}}
	if !utf8.Valid(text) {
		r.errorf("E121", model.Pos{File: file}, "Save it with UTF-8 encoding.", "The file is not UTF-8 text.")
		return nil, r.Diagnostics
	}
	for _, s := range statements(r.scan(file, string(text))) {
		r.statement(s)
	}
	r.resolve()
	if !r.Failed {
		r.findSpares()
	}
	if r.Failed {
		return nil, r.Diagnostics
	}
	top := r.events[r.top.text]
	r.findCircles(top)
	works := r.element(top, 0)
	for _, g := range r.all {
		if g.standby && g.state != made && slices.ContainsFunc(g.inputs, shared) {
			r.errorf("E125", g.at, "Remove the gate, or connect it to the top event.",
				"%q is not connected to the top event, but it shares spares with other gates.", g.name)
		}
	}
	r.placeAll()
	if r.Failed {
		return nil, r.Diagnostics
	}
	r.builder.Mission = cmp.Or(mission, hour)
	r.builder.Report(top.name, works)
	system, err := r.builder.System()
	if err != nil {
		r.errorf("E121", top.at, "", "The fault tree cannot be converted to a model: %v.", err)
	}
	return system, r.Diagnostics
}

// refused are the kinds of gates that a model has no words for, with what can be done.
var refused = map[string]string{
	"pand":  "Replace it with `and` to get an upper bound on the failure probability.",
	"por":   "Replace it with its first input to get an upper bound on the failure probability.",
	"mutex": "Remove it, which usually gives an upper bound on the failure probability.",
	"pdep":  "Replace it with `fdep` to get an upper bound on the failure probability.",
	"insp":  "Give the events a repair rate instead, such as `repair=0.1`.",
}

var (
	vote  = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^(?:(\d{1,7})of(\d{1,7})|vot(\d{1,7}))$`) })
	order = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^(pand|por|mutex|pdep|\d*insp)([-<\d].*)?$`) })
)

// gateOf is the kind of gate that a word names.
func gateOf(word string) (kind string, is bool) {
	word = strings.ToLower(word)
	switch word {
	case "or", "and", "csp", "wsp", "hsp", "spare", "fdep", "seq":
		return word, true
	}
	if vote().MatchString(word) {
		return "vote", true
	}
	if m := order().FindStringSubmatch(word); m != nil {
		return strings.TrimLeft(m[1], "0123456789"), true
	}
	return "", false
}

// statement reads one: the top event, a gate or a basic event.
func (r *decoder) statement(s []token) {
	name := s[0]
	switch {
	case name.is("toplevel"):
		if len(s) != 2 || r.top.text != "" {
			r.errorf("E121", name.at, "Write `toplevel \"NAME\";` once.", "The file must name exactly one top event.")
			return
		}
		r.top = s[1]
		return
	case name.is("param") && len(s) == 2:
		r.errorf("E121", name.at, "Replace each use of the parameter with a number.", "Symbolic parameters are not supported.")
		return
	case name.text == "" || name.is("="):
		r.errorf("E121", name.at, "", "This statement must begin with the name of an event.")
		return
	case len(s) == 1 || s[1].quoted:
		r.errorf("E121", name.at, "After the name, write a gate such as `and \"A\" \"B\"`, or a failure rate such as `lambda=0.001`.",
			"%q has neither a gate type nor attributes.", name.text)
		return
	}
	e := &event{name: name.text, at: name.at, basic: basic{dorm: unsaid}}
	if first := r.events[e.name]; first != nil {
		r.errorf("E122", name.at, "Rename or remove one of the two.", "%q is already defined on line %d.", e.name, first.at.Line)
		return
	}
	r.events[e.name] = e
	r.all = append(r.all, e)
	kind, is := gateOf(s[1].text)
	if help, no := refused[kind]; no {
		r.errorf("E124", s[1].at, help, "%q has the gate type `%s`, which is not supported.", e.name, kind)
		return
	}
	if !is {
		r.attributes(e, s[1:])
		return
	}
	e.gate, r.names[e] = kind, s[2:]
	if kind == "vote" {
		m := vote().FindStringSubmatch(strings.ToLower(s[1].text))
		e.least, _ = strconv.Atoi(m[1] + m[3])
		if n, _ := strconv.Atoi(m[2]); m[2] != "" && n != len(s)-2 {
			r.errorf("E122", s[1].at, "Correct the gate type or the list of inputs.",
				"%q is a %s gate, but its number of inputs is %d.", e.name, s[1].text, len(s)-2)
		} else if e.least < 1 || e.least > len(s)-2 {
			r.errorf("E122", s[1].at, "Use a threshold between 1 and the number of inputs.",
				"%q has an impossible threshold: %d failures out of %d.", e.name, e.least, len(s)-2)
		}
	}
	if kind == "fdep" && len(s) < 4 {
		r.errorf("E122", name.at, "Write it like `fdep \"TRIGGER\" \"DEPENDENT\"`.",
			"%q needs a trigger and at least one dependent event.", e.name)
	}
}

// resolve finds the events that are named, and what depends on what.
func (r *decoder) resolve() {
	if r.top.text == "" {
		r.errorf("E121", model.Pos{File: r.file}, "Add `toplevel \"NAME\";`.", "The file has no top event.")
		return
	}
	r.find(r.top)
	for _, e := range r.all {
		for _, name := range r.names[e] {
			below := r.find(name)
			switch {
			case below == nil:
			case below.gate == "fdep" && e.gate == "or": // it has no output, the format lets it hang somewhere
			case below.gate == "fdep":
				r.errorf("E122", name.at, "Remove it from the inputs. An `fdep` takes effect without being an input.",
					"%q is an `fdep`, which has no output, so it cannot be an input of %q.", name.text, e.name)
			default:
				e.inputs = append(e.inputs, below)
			}
		}
		if e.gate != "" && len(e.inputs) == 0 && !r.Failed {
			r.errorf("E122", e.at, "List its inputs after the gate type.", "%q has no inputs.", e.name)
		}
	}
	if r.Failed {
		return
	}
	r.sequences()
	for _, e := range r.all {
		for _, below := range e.inputs {
			if e.gate != "fdep" && !e.spare() {
				below.inputOf = e
			}
		}
	}
	if r.events[r.top.text].gate == "fdep" {
		r.errorf("E122", r.top.at, "Name another gate in `toplevel`.",
			"%q is an `fdep`, which has no output, so it cannot be the top event.", r.top.text)
	}
	known := map[[2]*event]bool{}
	for _, e := range r.all {
		if e.gate != "fdep" {
			continue
		}
		if r.repairs {
			r.errorf("E124", e.at, "Remove the repair rates to calculate the unreliability without repairs.",
				"%q is an `fdep`, which is not supported in a tree with repairs. "+
					"The format does not define whether dependent events recover with their trigger.", e.name)
			return
		}
		for _, d := range e.inputs[1:] {
			if d.gate != "" {
				r.errorf("E124", e.at, "Combine the trigger and that gate with an `or` gate instead.",
					"%q has the gate %q as a dependent event, but only basic events are supported there.", e.name, d.name)
			} else if pair := [2]*event{e.inputs[0], d}; !known[pair] && !r.tooLate(e.inputs[0], d) {
				known[pair] = true
				d.triggers = append(d.triggers, e.inputs[0])
			}
		}
	}
}

// find looks up an event, and reports one that there is not.
func (r *decoder) find(name token) *event {
	e := r.events[name.text]
	if e == nil && !r.Full() {
		var names []string
		for _, e := range r.all[:min(len(r.all), 1000)] {
			names = append(names, e.name)
		}
		help := "Define it as a gate or a basic event."
		if near := model.Nearest(name.text, names); near != "" {
			help = "Did you mean " + near + "?"
		}
		r.errorf("E122", name.at, help, "%q is not defined.", name.text)
	}
	return e
}

// element makes the node that works while e has not happened.
func (r *decoder) element(e *event, depth int) model.Element {
	switch {
	case e.state == made || r.Failed:
		return e.works
	case r.circles[e] != nil && e.state == unmade:
		r.make(r.circles[e], depth)
		return e.works
	case e.state == open:
		r.errorf("E122", e.at, "Remove an input to break the cycle.", "%q depends on itself.", e.name)
		return e.works
	case depth > maxDepth:
		r.errorf("E121", e.at, "Merge nested gates of the same type.", "Gates are nested more than %d levels deep.", maxDepth)
		return e.works
	}
	e.state = open
	if e.gate == "" {
		e.works = r.partOf(e)
	} else if e.standby {
		members := make([]model.Element, len(e.inputs))
		for i, m := range e.inputs {
			members[i] = r.partOf(m)
		}
		name := e.name
		if e == r.events[r.top.text] { // the system is called so
			name += ".spares"
		}
		e.works = r.builder.Gate(model.Node{Kind: model.Standby, Name: name, Pos: e.at, Waiting: &model.Waiting{Rate: e.inputs[1].dorm}}, members...)
	} else {
		inputs := make([]model.Element, len(e.inputs))
		for i, input := range e.inputs {
			inputs[i] = r.element(input, depth+1)
		}
		switch e.gate {
		case "or":
			e.works = r.builder.Series(inputs...)
		case "vote":
			e.works = r.builder.AtLeast(len(inputs)-e.least+1, inputs...)
		default:
			e.works = r.builder.AtLeast(1, inputs...)
		}
	}
	if len(e.triggers) > 0 {
		all := []model.Element{e.works}
		for _, t := range e.triggers {
			all = append(all, r.element(t, depth+1))
		}
		e.works = r.builder.Series(all...)
	}
	e.state = made
	return e.works
}

// placeAll puts what triggers take down into the domains that they are. Each part has one
// place, so of several domains the one with most in it is around the others.
func (r *decoder) placeAll() {
	holds := map[*event]int{}
	for _, e := range r.all {
		for _, cause := range e.causes {
			holds[cause]++
		}
	}
	around := map[*event]*event{} // the next domain around each that has been placed, or nil
	for _, e := range r.all {
		slices.SortStableFunc(e.causes, func(a, b *event) int {
			return cmp.Or(cmp.Compare(holds[b], holds[a]), cmp.Compare(b.state, a.state), cmp.Compare(a.at.Line, b.at.Line), cmp.Compare(a.at.Column, b.at.Column))
		})
		var outer *event
		for _, cause := range e.causes {
			if before, placed := around[cause]; placed && before != outer || outer != nil && cause.state == made {
				r.errorf("E125", e.at, "Combine the triggers into one event with the same dependent events.",
					"%q depends on %q and on other triggers whose dependent events only partly overlap, which is not supported.", e.name, cause.name)
				return
			} else if !placed && outer != nil {
				r.builder.Place(r.partOf(outer), r.partOf(cause))
			}
			around[cause], outer = outer, cause
		}
		if outer != nil {
			r.builder.Place(r.partOf(outer), r.partOf(e))
		}
	}
}
