package openpsa

import (
	"cmp"
	"slices"

	"nines/model"
)

// A File is one XML file of a model.
type File struct {
	Name string // used in diagnostics, and to recognize included files
	Data []byte
}

// Options configure Decode. The zero value is valid.
type Options struct {
	// Mission is the system mission time in seconds. Zero means one year.
	Mission float64

	// Open reads an included file. from is the name of the including file, and name is the path that it gives. If the
	// included file is also passed to Decode, both Files must have the same Name. If Open is nil, including a file is
	// an error.
	Open func(from, name string) (File, error)
}

// A decoder holds the state of one call to Decode.
type decoder struct {
	problems
	open         func(from, name string) (File, error) // Options.Open
	size         int                                   // the number of bytes read so far
	elementsLeft int                                   // the number of XML elements that may still be read
	included     map[string]bool                       // the names of the files that other files include

	root        *container               // the outermost scope of names: the whole model
	public      map[key]*definition      // the definitions that are visible from every scope
	definitions []*definition            // in file order
	targetOf    map[*element]*definition // the definition that each reference resolves to
	missing     map[key]bool             // the undefined names that have been reported

	system           model.System
	names            nameSet         // the names used in system
	constants        map[bool]int    // the indexes of the nodes for the constant events true and false
	combinationsLeft int             // the number of events that common cause groups may still add
	noted            map[string]bool // the codes of the notes that have been reported
}

// Decode converts the fault trees in the given files to one system, with a [model.Target] for each top gate. A file
// that another file includes is read only as part of that file. The system is nil if any diagnostic is an error.
func Decode(opts Options, list ...File) (*model.System, []model.Diagnostic) {
	r := &decoder{
		open:             opts.Open,
		elementsLeft:     maxElements,
		included:         map[string]bool{},
		root:             newContainer("", nil), // it has no name and no parent
		public:           map[key]*definition{},
		targetOf:         map[*element]*definition{},
		missing:          map[key]bool{},
		system:           model.System{Mission: cmp.Or(opts.Mission, model.Year)},
		names:            nameSet{},
		constants:        map[bool]int{},
		combinationsLeft: maxCombinations,
		noted:            map[string]bool{},
	}
	r.collectFiles(list)
	r.resolve()                   // link each reference to its definition
	sorted := r.sortDefinitions() // each comes after those that it uses
	r.assignNames()
	for _, d := range sorted {
		r.define(d) // evaluate it, or add its nodes to r.system
	}
	r.addTargets()
	if r.failed {
		return nil, r.diagnostics
	}
	return &r.system, r.diagnostics
}

// collectFiles parses the files, adds their definitions to r.root, and sets the title of the system. A file that
// another file includes is added only as part of that file.
func (r *decoder) collectFiles(list []File) {
	roots := make([]*element, len(list))
	for i, f := range list {
		if !r.included[f.Name] {
			roots[i] = r.read(f, nil) // this also adds the files that f includes to r.included
		}
	}
	// Only now is it known which of the files are included by others.
	for i, root := range roots {
		if root == nil || r.included[list[i].Name] {
			continue
		}
		if isFirstFile := r.root.pos.Line == 0; isFirstFile {
			r.root.pos = root.pos
		}
		name, _ := root.attr("name")
		r.system.Title = cmp.Or(r.system.Title, root.label(), name)
		r.collect(root, r.root)
	}
}

// canIgnore has an entry for each standard element that Decode does not support. The entry is true if
// ignoring the element does not change the result.
var canIgnore = map[string]bool{
	"define-event-tree":             true,
	"define-initiating-event":       true,
	"define-initiating-event-group": true,
	"define-functional-event":       true,
	"define-sequence":               true,
	"define-branch":                 true,
	"define-rule":                   true,
	"define-consequence":            true,
	"define-consequence-group":      true,
	"define-extern-library":         true,
	"define-extern-function":        true,
	"define-substitution":           false,
	"define-alignment":              false,
	"define-mission":                false,
}

// collect adds the definitions inside the element parent, and inside any <model-data> in it, to the container c. It
// creates nested containers for fault trees and components. It warns about an unsupported element that does not change
// the result, such as an event tree, and reports an error for any other unsupported or unknown element.
func (r *decoder) collect(parent *element, c *container) {
	for _, e := range parent.body() {
		harmless, isStandard := canIgnore[e.name]
		k, isDefinition := kindDefinedBy(e.name)
		switch {
		case isDefinition:
			r.collectDefinition(e, k, c)
		case e.name == "model-data":
			r.collect(e, c)
		case e.name == "define-fault-tree" || e.name == "define-component":
			r.collectContainer(e, c)
		case !isStandard:
			r.unexpected(e, append(definitionElements(), "define-fault-tree", "define-component", "model-data"))
		case harmless:
			r.warnf("W151", e.pos,
				"<%s> was ignored: nines only reads fault trees, and reports a result for each top gate.", e.name).
				Help = "Remove the element to silence this warning."
		default:
			r.errorf("E111", e.pos, "<%s> is not supported, and ignoring it would change the result.", e.name).
				Help = "Remove it, and express its effect with gates and events."
		}
	}
}

// kindDefinedBy returns the kind of definition that the named element is, such as gate for "define-gate". The boolean
// is false for any other element.
func kindDefinedBy(elementName string) (kind, bool) {
	i := slices.Index(definitionElements(), elementName)
	if i < 0 {
		return 0, false
	}
	return kind(i), true
}

// collectDefinition adds e, a definition of kind k, to the container c. It reports an error if the name is invalid or
// taken.
func (r *decoder) collectDefinition(e *element, k kind, c *container) {
	name, ok := r.nameOf(e)
	if !ok {
		return
	}
	d := &definition{
		kind:   k,
		name:   name,
		pos:    e.pos,
		title:  e.label(),
		scope:  c,
		public: r.isPublic(e, c),
		body:   e.body(),
		unit:   unitOf(e),
		value:  undefined(), // NaN until it is evaluated
	}
	d.model, _ = e.attr("model") // only common cause groups have one, such as "beta-factor"
	r.declare(d)
}

// collectContainer adds the fault tree or component e to the container c, and collects the definitions
// inside it. It reports an error if the name is invalid or taken, or if e is nested too deeply.
func (r *decoder) collectContainer(e *element, c *container) {
	name, ok := r.nameOf(e)
	if !ok {
		return
	}
	inner := newContainer(name, c)
	if inner.depth > maxContainers {
		r.errorf("E101", e.pos, "Components are nested more than %d levels deep.", maxContainers)
		return
	}
	inner.pos = e.pos
	inner.public = r.isPublic(e, c)
	if first := c.inner[name]; first != nil {
		r.conflict("E105", e.pos, first.pos, "defined here",
			"%s is already the name of a fault tree or component.", quoted(name)).
			Help = "Rename one of the two."
		return
	}
	c.inner[name] = inner
	r.collect(e, inner)
}

// unexpected reports that the element e is not allowed in its position. It suggests a similar name from
// want, if there is one.
func (r *decoder) unexpected(e *element, want []string) {
	d := r.errorf("E102", e.pos, "<%s> is not allowed here.", e.name)
	if !r.full() { // beyond the limit on errors, the help would not be shown
		d.Help = didYouMean(e.name, want)
	}
}

// nameOf returns the "name" attribute of e. If that is missing or too long, it reports an error and
// returns false.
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

// isPublic reports whether the "role" attribute of e is public. Without that attribute, e has the role
// of its container. An invalid role is reported.
func (r *decoder) isPublic(e *element, in *container) bool {
	role, given := e.attr("role")
	if !given {
		return in.public
	}
	if role != "public" && role != "private" {
		r.errorf("E103", e.pos, "`role` must be public or private, but it is %s.", quoted(role))
	}
	return role == "public"
}

// assignNames gives each event a unique name in the system. If several events have the same name, each
// gets the path of its containers as a prefix, unless the result would be too long.
func (r *decoder) assignNames() {
	same := map[string]int{} // the number of events with each name
	for _, d := range r.definitions {
		if d.namespace() == events { // d is a gate, a basic event or a house event
			same[d.name]++
		}
	}
	for _, d := range r.definitions {
		if d.namespace() != events {
			continue
		}
		name := d.name
		if same[d.name] > 1 {
			name = qualifiedName(d)
		}
		d.uniqueName = r.names.unique(name)
	}
}

// qualifiedName returns the name of d after the names of its containers, as in "plant.pump.leak". If that is longer
// than maxName, it returns the plain name.
func qualifiedName(d *definition) string {
	name := d.name
	for c := d.scope; c.parent != nil; c = c.parent { // the root container has no name to add
		name = c.name + "." + name
		if len(name) > maxName {
			return d.name
		}
	}
	return name
}

// addTargets adds a target for each gate that no other gate uses. It reports an error if there is none,
// and warns about unused events.
func (r *decoder) addTargets() {
	hasParent := map[*definition]bool{}
	for _, d := range r.definitions {
		for _, u := range d.uses {
			hasParent[u.target] = true
		}
	}
	var unused []*definition
	for _, d := range r.definitions {
		if d.kind == gate && !hasParent[d] {
			target := model.Target{Name: d.uniqueName, Title: d.title, Kind: model.SystemTarget, Node: d.node, Pos: d.pos}
			r.system.Targets = append(r.system.Targets, target)
		}
		if d.namespace() == events && !d.used {
			unused = append(unused, d)
		}
	}
	if r.failed { // an earlier error could be the cause of the problems below
		return
	}
	switch {
	case len(r.system.Targets) == 0:
		r.errorf("E104", r.root.pos, "There is nothing to evaluate: the files define no gate.").
			Help = "Also give the file that contains the <define-gate> elements."
	case len(unused) == 1:
		r.warnf("W152", unused[0].pos, "The %s %s has no effect, because no gate uses it.",
			unused[0].kind, quoted(unused[0].name)).
			Help = "Add it to a gate, or remove it."
	case len(unused) > 1:
		r.warnf("W152", unused[0].pos, "%d events have no effect, because no gate uses them. The first is %s.",
			len(unused), quoted(unused[0].name)).Help = "Add them to a gate, or remove them."
	}
}
