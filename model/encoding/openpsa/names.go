package openpsa

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"nines/model"
)

// A space is a set of names that must differ from each other.
type space uint8

const (
	events     space = iota // gates, basic events, house events
	parameters              //
	groups                  // of common causes
)

// A kind is what a definition defines.
type kind uint8

const (
	gate kind = iota
	basicEvent
	houseEvent
	parameter
	group
)

var kinds = [...]struct {
	element, name string
	space         space
}{
	gate:       {"define-gate", "gate", events},
	basicEvent: {"define-basic-event", "basic event", events},
	houseEvent: {"define-house-event", "house event", events},
	parameter:  {"define-parameter", "parameter", parameters},
	group:      {"define-CCF-group", "common cause group", groups},
}

func (k kind) String() string { return kinds[k].name }

func (k kind) space() space { return kinds[k].space }

// elements that define something, by kind.
func elements() []string {
	var list []string
	for _, k := range kinds {
		list = append(list, k.element)
	}
	return list
}

// references are the elements that refer to something, and where its name is.
var references = map[string]space{"gate": events, "basic-event": events, "house-event": events, "event": events, "parameter": parameters}

// A key is a name in its space.
type key struct {
	space space
	name  string
}

// Bounds on how deep containers are nested, and on names, so that those made of
// several stay small.
const (
	maxContainers = 100
	maxName       = 1000
)

// A container is a fault tree, a component, or the model around them.
type container struct {
	name    string
	pos     model.Pos
	parent  *container // nil of the model
	depth   int        // containers around it
	public  bool       // what is in it is public unless it says otherwise
	members map[key]*definition
	inner   map[string]*container
}

func newContainer(name string, parent *container) *container {
	c := &container{name: name, parent: parent, public: true, members: map[key]*definition{}, inner: map[string]*container{}}
	if parent != nil {
		c.depth = parent.depth + 1
	}
	return c
}

// A definition gives a name a meaning.
type definition struct {
	kind
	name   string
	pos    model.Pos
	title  string
	in     *container
	public bool
	body   []*element
	uses   []use
	used   bool        // a gate depends on it
	group  *definition // that makes a basic event part of a common cause

	model   string        // of a group: how common causes are counted
	members []*definition // of a group
	causes  []int         // of a member: the leaves of what makes it fail

	unique string // name in the system
	value  number // of a parameter
	node   int    // in the system, of an event that is used
}

// A use is a reference of one definition to another.
type use struct {
	by *element
	of *definition
}

// find looks a name up from inside c: as a path from c and from each container
// around it, then among what is public.
func (r *decoder) find(c *container, k key) *definition {
	for ; c != nil; c = c.parent {
		for from, path := c, k; from != nil; {
			if d := from.members[path]; d != nil {
				return d
			}
			first, rest, _ := strings.Cut(path.name, ".")
			from, path.name = from.inner[first], rest
		}
	}
	return r.public[k]
}

// enter makes d known by its name.
func (r *decoder) enter(d *definition) {
	k := key{d.space(), d.name}
	first := d.in.members[k]
	if first == nil && d.public {
		first = r.public[k]
	}
	if first != nil {
		r.conflict("E105", d.pos, first.pos, "defined here", "The %s %s has the same name as an earlier %s.",
			d.kind, quoted(d.name), first.kind).Help = "Rename one of the two."
		return
	}
	d.in.members[k] = d
	if d.public {
		r.public[k] = d
	}
	r.definitions = append(r.definitions, d)
}

// resolve finds what each reference in the definitions means.
func (r *decoder) resolve() {
	for _, d := range r.definitions {
		if d.kind == group {
			r.members(d)
		}
	}
	for _, d := range r.definitions {
		if d.group != nil {
			d.uses = append(d.uses, use{d.group.body[0], d.group})
			continue
		}
		for _, e := range d.body {
			if e.name != "members" {
				r.refer(d, e)
			}
		}
	}
}

// refer looks up what the references in e mean, which belongs to d, and reports
// those that mean nothing. Its depth is bounded by that of elements.
func (r *decoder) refer(d *definition, e *element) {
	space, refers := references[e.name]
	if !refers {
		for _, child := range e.children {
			r.refer(d, child)
		}
		return
	}
	name, ok := r.nameOf(e)
	if !ok {
		return
	}
	r.unit(e)
	k := key{space, name}
	want := strings.ReplaceAll(e.name, "-", " ")
	of := r.find(d.in, k)
	if of == nil {
		if !r.missing[k] {
			r.missing[k] = true
			r.errorf("E104", e.pos, "The %s %s is not defined.", want, quoted(name)).
				Help = cmp.Or(r.similar(k), "If it is defined in another file, give that file too.")
		}
		return
	}
	if typed, ok := e.attr("type"); ok && want == "event" {
		want = strings.ReplaceAll(typed, "-", " ")
	}
	if want != "event" && want != of.String() {
		r.conflict("E104", e.pos, of.pos, "defined here", "%s is a %s, not a %s.", quoted(name), of, want).
			Help = fmt.Sprintf("Refer to it with <%s>.", strings.ReplaceAll(of.String(), " ", "-"))
		return
	}
	r.refers[e] = of
	d.uses = append(d.uses, use{e, of})
}

// similar offers a name that may have been meant, "" if there is none.
func (r *decoder) similar(k key) string {
	const most = 20 // errors to search all names for
	if r.shown[model.Error] > most {
		return ""
	}
	var names []string
	for _, d := range r.definitions {
		if d.space() == k.space {
			names = append(names, d.name)
		}
	}
	return didYouMean(k.name, names)
}

// order lists the definitions, each after what it uses, and marks what gates use.
func (r *decoder) order() []*definition {
	uses := func(d *definition) (list []*definition) {
		for _, u := range d.uses {
			list = append(list, u.of)
		}
		return list
	}
	sorted := postorder(r.definitions, uses, func(path []*definition, k int) {
		const most = 8
		if r.failed = true; r.full() {
			return
		}
		u := path[len(path)-1].uses[k]
		var names []string
		for _, d := range path[slices.Index(path, u.of):] {
			if len(names) == most {
				names = append(names, "...")
				break
			}
			names = append(names, quoted(d.name))
		}
		r.conflict("E106", u.by.pos, u.of.pos, "defined here", "The %s %s depends on itself: %s -> %s.",
			u.of, quoted(u.of.name), strings.Join(names, " -> "), quoted(u.of.name)).
			Help = "Remove a reference to break the cycle."
	})
	for _, d := range slices.Backward(sorted) {
		if d.used || d.kind == gate {
			d.used = true
			for _, u := range d.uses {
				u.of.used = true
			}
		}
	}
	return sorted
}

// postorder lists all that is reached from the roots, each after what it needs:
// depth first, without recursion. Where need k of the last on a path leads back
// into the path, that is reported, and left out.
func postorder[T comparable](roots []T, needs func(of T) []T, cycle func(path []T, k int)) []T {
	var done, path []T
	var open [][]T      // needs of each on the path
	next := map[T]int{} // need that is to be visited next; -1 when all have been
	enter := func(of T) {
		if _, known := next[of]; !known {
			next[of], path, open = 0, append(path, of), append(open, needs(of))
		}
	}
	for _, root := range roots {
		for enter(root); len(path) > 0; {
			last := len(path) - 1
			of, k := path[last], next[path[last]]
			if k == len(open[last]) {
				next[of], done, path, open = -1, append(done, of), path[:last], open[:last]
				continue
			}
			next[of]++
			need := open[last][k]
			if at, known := next[need]; known && at >= 0 {
				cycle(path, k)
			}
			enter(need)
		}
	}
	return done
}

// names that are given, and how often.
type names map[string]int

// unique is name, with a number if it is taken.
func (n names) unique(name string) string {
	given, taken := n[name]
	if !taken {
		n[name] = 1
		return name
	}
	for i := given + 1; ; i++ {
		numbered := name + "-" + strconv.Itoa(i)
		if _, taken := n[numbered]; !taken {
			n[name], n[numbered] = i, 1
			return numbered
		}
	}
}
