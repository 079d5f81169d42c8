package dsl

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
)

// kind is the keyword that declares a name.
type kind string

const (
	paramKind       kind = "param"
	detectorKind    kind = "detector"
	componentKind   kind = "component"
	domainKind      kind = "domain"
	storeKind       kind = "store"
	cacheKind       kind = "cache"
	serviceKind     kind = "service"
	systemKind      kind = "system"
	letKind         kind = "let"
	standbyKind     kind = "standby"
	networkKind     kind = "network"
	crewKind        kind = "crew"
	useKind         kind = "use"
	maintenanceKind kind = "maintenance"
	linkKind        kind = "link" // of a network, which has no name
)

// String returns the noun for the kind in messages. It reads well after "a".
func (k kind) String() string {
	switch k {
	case letKind:
		return "`let` expression"
	case useKind:
		return "used file"
	case maintenanceKind:
		return "maintenance window"
	case "vote", "bft":
		return "`" + string(k) + "` group"
	}
	return string(k)
}

// members returns the words for the members of a group of this kind.
func (k kind) members() string {
	if k == serviceKind {
		return "the instances of a service"
	}
	return "the members of a " + k.String()
}

// A symbol is what a name of the file stands for.
type symbol struct {
	kind  kind
	name  *syntax.Name
	decl  syntax.Statement
	space *space // in which it is declared
	full  string // its name from outside of all domains
	known bool   // declared well enough for its use to be checked
	param *param
	*usage

	// components, domains and files
	array  bool
	inner  []*space        // what is declared in each copy
	part   *model.Part     // what its parts have in common
	sizes  []requestedSize // of an array, as requested by what lies in it
	causes []*place        // what it goes down with beside its place
	parts  span            // the declared parts, none for a template
	copies []span          // the parts made by `P x n`
	place  *place
	needed bool // its place is the first thing that it `needs`

	// what has a node
	node    int            // None without
	whole   int            // of a group that fails as a whole: the node of that and of its members; None for others
	members []int          // parts of a group
	made    []copies       // the copies among them
	halves  map[string]int // of a store: the nodes of "read" and "write"
	hit     model.Prob     // of a cache
	before  int            // of a cache: the node that it stands before, None for any
}

// usage is how a name is used, in all copies of where it is declared together.
type usage struct {
	used      bool
	twice     bool // it is declared twice
	copied    bool // it stands in `P x n`
	single    bool // it stands elsewhere in a structure
	holds     bool // something is placed in it, or a network joins it
	surrounds bool // something lies in it, so that it is a domain whatever it is called
}

// span is the parts first, first+1, ..., first+count-1.
type span struct{ first, count int }

// copies are the parts of a `P x n` that a group, system or service made.
type copies struct {
	template *symbol
	span
}

// template reports whether a component is used only as `P x n`.
func (s *symbol) template() bool {
	return s.kind == componentKind && !s.array && s.copied && !s.single
}

// asDependency returns the text after `needs` that makes a service depend on the component, which is called name there.
func (s *symbol) asDependency(name string) string {
	if s.array {
		return "all of " + name
	}
	return name
}

// scope is all that is declared, in the order of the file, copy after copy.
type scope struct {
	*reporter
	here             *space // where names are looked up
	symbols          []*symbol
	broken           map[string]bool // names whose declaration could not be read
	spellingSearches int             // searches for misspelled names so far
}

// enter reserves a node for a symbol that answers requests, so that forward references work, and makes systems,
// services and stores targets.
func (b *builder) enter(sym *symbol) {
	switch sym.kind {
	case paramKind, componentKind, domainKind, networkKind, detectorKind, crewKind, useKind, maintenanceKind:
		return
	}
	sym.node = b.add(model.NewNode(model.Missing), sym.name)
	if clausesOf(sym.decl) != nil {
		sym.whole = b.add(model.NewNode(model.Service, sym.node), sym.name)
		b.sys.Nodes[sym.whole].Name = sym.full
	}
	switch s := sym.decl.(type) {
	case *syntax.System:
		b.addTarget(sym, sym.node, "", s.Title)
	case *syntax.Service:
		if syntax.Typed(s) != "template" {
			b.addTarget(sym, sym.node, "", s.Title)
		}
	case *syntax.Store:
		sym.halves = map[string]int{"read": b.add(model.NewNode(model.Missing), sym.name), "write": b.add(model.NewNode(model.Missing), sym.name)}
		b.addTarget(sym, sym.node, "", nil)
		b.addTarget(sym, sym.halves["read"], ".read", nil)
		b.addTarget(sym, sym.halves["write"], ".write", nil)
	}
}

// servingNode returns the node that references to the symbol lead to.
func (s *symbol) servingNode() int {
	if s.whole != model.None {
		return s.whole
	}
	return s.node
}

// addTarget reports a node of a symbol, or a half of it.
func (b *builder) addTarget(sym *symbol, node int, half string, title *syntax.String) {
	b.targets[node] = len(b.sys.Targets)
	own := reportedAs{sym.space, sym.kind}
	b.reported[own] = append(b.reported[own], len(b.sys.Targets))
	b.sys.Targets = append(b.sys.Targets, model.Target{
		Name: sym.full + half, Title: title.Value(), Kind: string(sym.kind), Node: node, Pos: b.pos(sym.name.Span),
	})
}

// maxSpellingSearches limits the searches for a misspelled name; each is linear in the number of names.
const maxSpellingSearches = 100

// find looks up a name. The caller checks its kind; wanted only shapes the diagnostic. It returns nil for an unknown
// name, which it reports unless the declaration had a syntax error.
func (s *scope) find(name string, at syntax.Span, wanted kind) *symbol {
	if sym := s.here.lookup(name); sym != nil && sym.twice {
		s.errorCount++ // nobody knows which is meant
		return nil
	} else if sym != nil {
		sym.used = true
		return sym
	}
	if s.broken[name] {
		s.errorCount++
		return nil
	}
	d := s.report("E021", at, "`%s` is not declared.", name)
	if s.spellingSearches++; s.spellingSearches > maxSpellingSearches {
		return nil
	}
	for i, c := range name {
		if c == '-' && s.isValue(name[:i]) && s.isValue(name[i+1:]) {
			d.help("To subtract, put spaces around the minus sign: `%s - %s`.", name[:i], name[i+1:])
			return nil
		}
	}
	var names []string
	for space := s.here; space != nil; space = space.around {
		for _, sym := range space.list {
			names = append(names, sym.name.Text)
		}
		if space.source != nil {
			break
		}
	}
	unit, near := syntax.Abbreviate(name), model.Nearest(name, names)
	number := 1 + slices.Index(numerals, name)
	switch {
	case wanted == paramKind && unit != "":
		d.help("Add a number to the unit, such as `1%s` or `3/%[1]s`.", unit)
	case wanted == paramKind && number > 0:
		d.help("Write it as a digit: `%d`.", number)
	case name == "any" || name == "all" || name == "one":
		d.help("Write `any of NAME` or `all of NAME`. In a requirement, write `survives any NAME`.")
	case wanted == paramKind && syntax.Weekday(name) >= 0:
		d.help("Write a duration instead of a weekday, such as `1w`.")
	case near != "":
		s.suggestName(d, name, names).help("Did you mean the %s `%s`?", s.here.lookup(near).kind, near)
	case wanted == paramKind:
		d.help("Write a value here, or declare it with `param %s = VALUE`.", name)
	case wanted == componentKind:
		d.help("Declare it, such as `component %s { fails every 90d repair 1h }`.", name)
	case wanted == systemKind:
		d.help("Name an existing service or system, or declare it with `system %s = ...`.", name)
	default:
		d.help("Declare it with `%s %s { ... }`.", wanted, name)
	}
	return nil
}

// isValue reports whether a text is a number or a param.
func (s *scope) isValue(text string) bool {
	if sym := s.here.lookup(text); sym != nil {
		return sym.kind == paramKind
	}
	return text != "" && strings.Trim(text, "0123456789.") == ""
}

// declared points to the declaration of a symbol.
func (s *scope) declared(sym *symbol) (model.Pos, string) {
	return s.pos(sym.name.Span), fmt.Sprintf("%s `%s` is declared here", sym.kind, sym.name.Text)
}

// referent is what a reference stands for: parts or nodes.
type referent struct {
	symbol *symbol   // the first of
	all    []*symbol // the copies of what is named
	spans  []span    // the parts; none for what is a node
	nodes  []int     // of groups, services, systems and stores; none for parts
	many   bool      // an array or copies, named as a whole
}

// count returns how many things they are.
func (r *referent) count() int {
	n := len(r.nodes)
	for _, s := range r.spans {
		n += s.count
	}
	return n
}

// resolve finds what a reference stands for, nil if there is no such thing: a
// name, a member of an array, `orders.read` of a store, the copies `web.pod[2]`
// that a group, system or service made, and all of these in a domain or file, as
// in `region[1].shop`. Where the index of an array is left out on the way they are
// those of all its members, the first one's first.
func (b *builder) resolve(ref *syntax.Ref) *referent {
	path := ref.Path
	head := b.find(path[0].Text, path[0].Span, componentKind)
	if head == nil {
		return nil
	}
	found, many, example := []*symbol{head}, false, ""
	for ; len(path) > 1 && (found[0].inner != nil || found[0].kind == useKind); path = path[1:] {
		first, at, next := found[0], path[0], path[1]
		if !first.known {
			b.errorCount++
			return nil
		}
		before := example
		if example += first.name.Text + "."; first.array {
			example = before + first.name.Text + "[1]."
		}
		var spaces []*space
		for _, sym := range found {
			spaces = append(spaces, sym.inner...)
		}
		if at.Index != nil {
			switch {
			case many:
				b.refuseIndex(at, before)
				return nil
			case !first.array:
				b.refuseOne(first, at)
				return nil
			}
			i := b.index(first, at, len(spaces))
			if i == 0 {
				return nil
			}
			spaces = spaces[i-1 : i]
		} else {
			many = many || first.array
		}
		i, ok := spaces[0].names[next.Text]
		if !ok {
			if b.broken[next.Text] {
				b.errorCount++
				return nil
			}
			d := b.report("E021", next.Span, "`%s` does not contain anything named `%s`.", first.name.Text, next.Text).
				related(b.declared(first)).
				help("Use a name that is declared in `%s`.", first.name.Text)
			b.suggestName(d, next.Text, slices.Sorted(maps.Keys(spaces[0].names)))
			return nil
		}
		found = make([]*symbol, len(spaces))
		for k, s := range spaces {
			found[k] = s.list[i]
		}
		found[0].used = true
	}
	last := path[len(path)-1]
	if many && last.Index != nil {
		if len(path) > 1 {
			example += found[0].name.Text + "."
		}
		b.refuseIndex(last, example)
		return nil
	}
	r := &referent{symbol: found[0], all: found, many: many}
	for _, sym := range found {
		one := b.member(sym, path, ref)
		if one == nil {
			return nil
		}
		r.spans, r.nodes, r.many = append(r.spans, one.spans...), append(r.nodes, one.nodes...), r.many || one.many
	}
	return r
}

// refuseIndex refuses the index of an array that is one in each member of another.
func (b *builder) refuseIndex(at syntax.Segment, example string) {
	index := "2"
	if n, ok := at.Index.(*syntax.Number); ok {
		index = n.Text
	}
	b.report("E024", at.Span, "This index is ambiguous: every member of the outer array has its own `%s`.", at.Text).
		help("Give the outer array an index too, such as `%s%s[%s]`.", example, at.Text, index)
}

// refuseOne refuses the index of what is no array.
func (b *builder) refuseOne(sym *symbol, at syntax.Segment) {
	b.report("E024", at.Span, "`%s` is a single %s, so it cannot have an index.", at.Text, sym.kind).
		related(b.declared(sym)).
		help("Write `%s` without the index, or declare it as an array: `%s %s[3]`.", at.Text, sym.kind, at.Text)
}

// index returns that of a segment among so many members, from 1; 0 after a mistake.
func (b *builder) index(sym *symbol, at syntax.Segment, count int) int {
	i := b.whole(at.Index, "An index", 1, maxParts)
	if i <= count {
		return i
	}
	b.report("E025", at.Span, "Index %d is out of range: the last one is `%s[%d]`.", i, at.Text, count).
		related(b.declared(sym)).
		help("Use an index from 1 to %d.", count)
	return 0
}

// member returns what a symbol and the name that may follow it stand for.
func (b *builder) member(sym *symbol, path []syntax.Segment, ref *syntax.Ref) *referent {
	r, head, last := &referent{}, path[0], path[len(path)-1]
	switch {
	case !sym.known:
		b.errorCount++
		return nil
	case len(path) > 2 || len(path) == 2 && head.Index != nil:
		b.report("E021", ref.Span, "`%s` does not refer to anything in the model.", refText(ref)).
			help("To name a replica, write `%s.COMPONENT[1]`.", sym.name.Text)
		return nil
	case len(path) == 2:
		if half, ok := sym.halves[last.Text]; ok && last.Index == nil {
			r.nodes = []int{half}
			return r
		}
		for _, made := range sym.made {
			if made.template.name.Text != last.Text {
				continue
			}
			if made.count == 0 {
				b.errorCount++ // it has been said why no copy was made
				return nil
			}
			r.spans = append(r.spans, made.span)
		}
		if r.many = true; r.spans == nil {
			d := b.report("E021", last.Span,
				"The %s `%s` does not contain anything named `%s`.", sym.kind, sym.name.Text, last.Text).
				related(b.declared(sym)).
				help("Write `%s` by itself.", sym.name.Text)
			if len(sym.halves) > 0 {
				d.help("Write `%s.read` or `%s.write`.", sym.name.Text, sym.name.Text)
			} else if len(sym.made) > 0 {
				d.help("Name one of its replicas, such as `%s.%s[1]`.", sym.name.Text, sym.made[0].template.name.Text)
			}
			return nil
		}
	case sym.template():
		if r.spans, r.many = sym.copies, true; r.spans == nil {
			b.errorCount++ // it has been said why no copy was made
			return nil
		}
	case sym.kind == componentKind || sym.kind == domainKind:
		if r.spans, r.many = []span{sym.parts}, sym.array; !r.many && head.Index != nil {
			b.refuseOne(sym, head)
			return nil
		}
	case head.Index != nil:
		b.report("E024", ref.Span, "`%s` is a %s, so it cannot have an index.", head.Text, sym.kind).
			related(b.declared(sym)).
			help("Write `%s` without the index.", head.Text)
		return nil
	case sym.kind == useKind:
		inside := "NAME"
		if len(sym.inner) > 0 {
			for _, s := range sym.inner[0].list {
				if s.kind == serviceKind || s.kind == systemKind {
					inside = s.name.Text
				}
			}
		}
		b.report("E022", ref.Span, "`%s` is a whole file, but a component or service is needed here.", head.Text).
			related(b.declared(sym)).
			help("Name something in the file, such as `%s.%s`.", head.Text, inside)
		return nil
	case sym.node == model.None:
		b.report("E022", ref.Span,
			"`%s` is a %s, but something that can be up or down is needed here.", head.Text, sym.kind).
			related(b.declared(sym)).
			help("Name a component, domain, group or service.")
		return nil
	default:
		r.nodes = []int{sym.servingNode()}
		return r
	}
	if last.Index == nil {
		return r
	}
	i := b.index(sym, last, r.count())
	if i == 0 {
		return nil
	}
	for _, s := range r.spans {
		if i <= s.count {
			return &referent{spans: []span{{s.first + i - 1, 1}}}
		}
		i -= s.count
	}
	return nil
}

const (
	maxParts    = 1_000_000  // in a system
	maxMentions = 10_000_000 // of parts and nodes in lists
)

// parts lists the parts that a reference stands for.
func (b *builder) parts(r *referent, at syntax.Node) []int {
	if !b.mention(r.count(), at) {
		return nil
	}
	var list []int
	for _, s := range r.spans {
		for i := range s.count {
			list = append(list, s.first+i)
		}
	}
	return list
}

// mention counts parts and nodes in lists, and says whether there is room for n
// more.
func (b *builder) mention(n int, at syntax.Node) bool {
	if b.mentions += n; b.mentions <= maxMentions {
		return true
	}
	if !b.full {
		b.report("E048", at.Extent(),
			"The model is too large: its lists refer to components more than %d times.", maxMentions).
			help("Put components that are listed repeatedly into one group or service, and refer to that.")
	}
	b.full = true
	b.errorCount++
	return false
}

// refText returns the reference as written.
func refText(ref *syntax.Ref) string {
	var text strings.Builder
	for i, s := range ref.Path {
		if i > 0 {
			text.WriteByte('.')
		}
		text.WriteString(s.Text)
		switch n := s.Index.(type) {
		case nil:
		case *syntax.Number:
			text.WriteString("[" + n.Text + "]")
		default:
			text.WriteString("[...]")
		}
	}
	return text.String()
}
