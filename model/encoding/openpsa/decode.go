package openpsa

import (
	"cmp"
	"slices"

	"nines/model"
)

// A File is one file of a model.
type File struct {
	Name string // in positions
	Data []byte
}

// Options say how a model is to be read.
type Options struct {
	Mission float64 // system mission time, s; 0: a year

	// Open gives a file that another includes, by its name there; nil: there are
	// none. One of those that are decoded has the same name as there.
	Open func(from, name string) (File, error)
}

// A decoder turns documents into a system, in passes: collect finds what is
// defined, resolve what refers to what; in an order in which each definition
// comes after what it uses, define makes parts and nodes.
type decoder struct {
	problems
	open     func(from, name string) (File, error) // of Options
	size     int                                   // bytes read so far
	budget   int                                   // elements that may still be read
	included map[string]bool                       // names of files that stand in others

	root        *container
	public      map[key]*definition
	definitions []*definition            // in the order of the files
	refers      map[*element]*definition // what a reference means
	missing     map[key]bool             // names whose absence is reported

	system       model.System
	names        names
	constants    map[bool]int // nodes of the events that always and never happen
	combinations int          // events that common cause groups may still make
	noted        map[string]bool
}

// Decode reads a model that is spread over files; those that others include
// stand there alone. The system is nil if a diagnostic is an error.
func Decode(opts Options, list ...File) (*model.System, []model.Diagnostic) {
	r := &decoder{
		root: newContainer("", nil), public: map[key]*definition{}, refers: map[*element]*definition{},
		missing: map[key]bool{}, names: names{}, constants: map[bool]int{}, combinations: maxCombinations, noted: map[string]bool{},
		system: model.System{Mission: cmp.Or(opts.Mission, model.Year)}, open: opts.Open, budget: maxElements, included: map[string]bool{},
	}
	roots := make([]*element, len(list))
	for i, f := range list {
		if !r.included[f.Name] {
			roots[i] = r.read(f, nil)
		}
	}
	for i, root := range roots {
		if root == nil || r.included[list[i].Name] {
			continue
		}
		if r.root.pos.Line == 0 {
			r.root.pos = root.pos
		}
		name, _ := root.attr("name")
		r.system.Title = cmp.Or(r.system.Title, root.label(), name)
		r.collect(root, r.root)
	}
	r.resolve()
	sorted := r.order()
	r.name()
	for _, d := range sorted {
		r.define(d)
	}
	if r.targets(); r.failed {
		return nil, r.list
	}
	return &r.system, r.list
}

// left says of elements that are not read whether the result is the same
// without them; those that it does not know are not of the format.
var left = map[string]bool{
	"define-event-tree": true, "define-initiating-event": true, "define-initiating-event-group": true,
	"define-functional-event": true, "define-sequence": true, "define-branch": true, "define-rule": true,
	"define-consequence": true, "define-consequence-group": true,
	"define-extern-library": true, "define-extern-function": true,
	"define-substitution": false, "define-alignment": false, "define-mission": false,
}

// collect finds what is defined in e, which stands for container c.
func (r *decoder) collect(e *element, c *container) {
	for _, e := range e.body() {
		harmless, known := left[e.name]
		switch k := slices.Index(elements(), e.name); {
		case k >= 0:
			if name, ok := r.nameOf(e); ok {
				d := &definition{kind: kind(k), name: name, pos: e.pos, title: e.label(), in: c, public: r.role(e, c), body: e.body(), value: none()}
				d.model, _ = e.attr("model")
				r.unit(e)
				r.enter(d)
			}
		case e.name == "model-data":
			r.collect(e, c)
		case e.name == "define-fault-tree" || e.name == "define-component":
			name, ok := r.nameOf(e)
			if !ok {
				continue
			}
			inner := newContainer(name, c)
			if inner.depth > maxContainers {
				r.errorf("E101", e.pos, "Components are nested more than %d levels deep.", maxContainers)
				continue
			}
			inner.pos, inner.public = e.pos, r.role(e, c)
			if first := c.inner[name]; first != nil {
				r.conflict("E105", e.pos, first.pos, "defined here", "%s is already the name of a fault tree or component.", quoted(name)).
					Help = "Rename one of the two."
				continue
			}
			c.inner[name] = inner
			r.collect(e, inner)
		case !known:
			r.strange(e, append(elements(), "define-fault-tree", "define-component", "model-data"))
		case harmless:
			r.warnf("W151", e.pos, "<%s> was ignored: nines only reads fault trees, and reports a result for each top gate.", e.name).
				Help = "Remove the element to silence this warning."
		default:
			r.errorf("E111", e.pos, "<%s> is not supported, and ignoring it would change the result.", e.name).
				Help = "Remove it, and express its effect with gates and events."
		}
	}
}

// strange reports an element that does not belong where it is.
func (r *decoder) strange(e *element, want []string) {
	d := r.errorf("E102", e.pos, "<%s> is not allowed here.", e.name)
	if !r.full() {
		d.Help = didYouMean(e.name, want)
	}
}

// nameOf gives the attribute name of e.
func (r *decoder) nameOf(e *element) (string, bool) {
	name, _ := e.attr("name")
	switch {
	case name == "":
		r.errorf("E103", e.pos, "<%s> needs a `name` attribute.", e.name)
	case len(name) > maxName:
		r.errorf("E103", e.pos, "This name has %d characters, but the limit is %d.", len(name), maxName)
	default:
		return name, true
	}
	return "", false
}

// role says whether e is public: by its role, else as the container it is in.
func (r *decoder) role(e *element, in *container) bool {
	role, given := e.attr("role")
	if given && role != "public" && role != "private" {
		r.errorf("E103", e.pos, "`role` must be public or private, but it is %s.", quoted(role))
	}
	return role == "public" || !given && in.public
}

// unit warns of units other than the hours that the format counts in.
func (r *decoder) unit(e *element) {
	if unit, _ := e.attr("unit"); unit == "years" || unit == "years-1" || unit == "fit" {
		r.warnf("W153", e.pos, "The unit `%s` is ignored: times are read as hours, and rates as per hour.", unit).
			Help = "Convert the value to hours or to a rate per hour, and remove `unit`."
	}
}

// name gives each event its name in the system: its own, with the containers
// around it if others have the same.
func (r *decoder) name() {
	same := map[string]int{}
	for _, d := range r.definitions {
		if d.space() == events {
			same[d.name]++
		}
	}
	for _, d := range r.definitions {
		if d.space() != events {
			continue
		}
		name := d.name
		for c := d.in; same[d.name] > 1 && c.parent != nil; c = c.parent {
			if name = c.name + "." + name; len(name) > maxName {
				name = d.name
				break
			}
		}
		d.unique = r.names.unique(name)
	}
}

// targets lists the gates that no other gate uses, and warns of events that none
// uses.
func (r *decoder) targets() {
	below := map[*definition]bool{}
	for _, d := range r.definitions {
		for _, u := range d.uses {
			below[u.of] = true
		}
	}
	var unused []*definition
	for _, d := range r.definitions {
		if d.kind == gate && !below[d] {
			r.system.Targets = append(r.system.Targets, model.Target{Name: d.unique, Title: d.title, Kind: "system", Node: d.node, Pos: d.pos})
		}
		if d.space() == events && !d.used {
			unused = append(unused, d)
		}
	}
	switch {
	case r.failed:
	case len(r.system.Targets) == 0:
		r.errorf("E104", r.root.pos, "There is nothing to evaluate: the files define no gate.").
			Help = "Also give the file that contains the <define-gate> elements."
	case len(unused) == 1:
		r.warnf("W152", unused[0].pos, "The %s %s has no effect, because no gate uses it.", unused[0], quoted(unused[0].name)).
			Help = "Add it to a gate, or remove it."
	case len(unused) > 1:
		r.warnf("W152", unused[0].pos, "%d events have no effect, because no gate uses them. The first is %s.",
			len(unused), quoted(unused[0].name)).Help = "Add them to a gate, or remove them."
	}
}
