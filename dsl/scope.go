package dsl

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/inspect"
	"nines/dsl/syntax"
	"nines/model"
)

// This file holds the symbol table, which maps each declared name to the parts and nodes that it creates in the
// model.System. Parts and nodes are identified by their indexes in the system.

// A kind is the keyword that declares a name, such as "service".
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
	quorumKind      kind = "quorum"
	networkKind     kind = "network"
	crewKind        kind = "crew"
	useKind         kind = "use"
	maintenanceKind kind = "maintenance"
	linkKind        kind = "link" // a network link; it has no name and no symbol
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

// memberPhrase returns how messages refer to the members of this kind of group, such as "the members of a pool".
func (k kind) memberPhrase() string {
	if k == serviceKind {
		return "the instances of a service"
	}
	return "the members of a " + k.String()
}

// A symbol is a declared name. A declaration inside an array of domains has one symbol for each domain.
type symbol struct {
	kind     kind
	name     *syntax.Name
	decl     syntax.Statement
	space    *namespace // where it is declared
	fullName string     // the name with the enclosing domains, such as "region[1].shop"
	valid    bool       // the declaration is complete enough to check references to it
	param    *param     // nil unless it is a param
	*usage

	// For components, domains and used files.
	isArray        bool
	contents       []*namespace    // the declarations inside it, one namespace for each copy
	prototype      *model.Part     // the prototype of its parts
	requestedSizes []requestedSize // array sizes requested by clauses such as `in 3 zones`
	parts          partRange       // the parts that the declaration creates; empty for a template (see isTemplate)
	replicas       []partRange     // its replicas, one range for each use such as `pod x 3`
	standsFor      int             // for a template: the domains whose replicas it holds, such as all zones after `zone.vm x 6`
	place          *place          // the failure domains that it is in; nil for none
	placedByNeeds  bool            // it has no `in`, so place is its first dependency in `needs`
	extraPlaces    []*place        // its other dependencies in `needs`, whose failures also take it down

	// For groups, services, systems and `let` expressions.
	node           int            // model.None for other kinds
	outerNode      int            // for a group with clauses such as `fails`: the service node around it; else model.None
	built          bool           // buildSymbol has started to build its node
	mayBeForgotten bool           // a group with results that nothing refers to, although the model has services or systems
	members        []int          // the parts of a group or service
	stackedMembers []int          // for a standby with a member that is not a component: the nodes of all members, as declared
	replicaSets    []replicaSet   // the replicas that it creates
	operations     map[string]int // for a store: the nodes of "read" and "write"
	hitRate        model.Prob     // for a cache
	origin         int            // for a cache: the node that it is in front of (`before`), or model.None
}

// A usage records how the model refers to a declaration. The symbols of all its copies share one usage.
type usage struct {
	used       bool // something refers to it
	ambiguous  bool // the name is declared twice, with different kinds
	replicated bool // it appears with a number of replicas, like pod in `pod x 3`
	referenced bool // it appears in a dependency or expression without being replicated
	occupied   bool // something is placed in it, or it is a node of a network
	isDomain   bool // it appears after `in` or in the `needs` of a component, which makes it a failure domain
}

// A partRange is the parts first, first+1, ..., first+count-1.
type partRange struct{ first, count int }

// contains reports whether part is in r.
func (r partRange) contains(part int) bool { return r.first <= part && part < r.first+r.count }

// appendTo appends the parts of r to list, and returns the result.
func (r partRange) appendTo(list []int) []int {
	for i := range r.count {
		list = append(list, r.first+i)
	}
	return list
}

// A replicaSet holds the parts that an expression such as `pod x 3` creates. Here, pod is the template.
type replicaSet struct {
	template *symbol
	partRange
}

// isTemplate reports whether s is a component that is used only to create replicas, as in `pod x 3`. A template has no
// part of its own.
func (s *symbol) isTemplate() bool {
	return s.kind == componentKind && !s.isArray && s.replicated && !s.referenced
}

// asDependency returns the text to write after `needs` to depend on the component s. It returns name, or "all of " and
// name if s is an array.
func (s *symbol) asDependency(name string) string {
	if s.isArray {
		return "all of " + name
	}
	return name
}

// A scope holds all symbols of a model, and tracks the namespace in which names are currently looked up.
type scope struct {
	*diag.Reporter
	here             *namespace      // where names are looked up
	symbols          []*symbol       // in file order, one copy of a domain after the other
	maybeUnparsed    map[string]bool // names whose declarations may have syntax errors
	spellingSearches int             // searches for misspelled names so far
}

// isUndeclared reports whether name is certainly not declared: it is not visible here, and no syntax error can have
// hidden its declaration.
func (s *scope) isUndeclared(name string) bool {
	return s.here.lookup(name) == nil && !s.maybeUnparsed[name]
}

// reserveNodes adds placeholder nodes for a group, service, system or `let`, so that forward references work. It also
// registers systems, services and stores as targets. It does nothing for other symbols.
func (b *builder) reserveNodes(sym *symbol) {
	switch sym.kind {
	case paramKind, componentKind, domainKind, networkKind, detectorKind, crewKind, useKind, maintenanceKind:
		return
	}
	sym.node = b.addNode(model.NewNode(model.Missing), sym.name) // Missing marks a placeholder
	_, backup := protectionOptions(sym.decl)
	// A standby can be down as a whole during a restore, and any group through clauses such as `fails`.
	if inspect.GroupClauses(sym.decl) != nil || backup != nil && sym.kind == standbyKind {
		sym.outerNode = b.addNode(model.NewNode(model.Service, sym.node), sym.name)
		b.sys.Nodes[sym.outerNode].Name = sym.fullName
		b.sys.Nodes[sym.outerNode].Title = sym.title()
	}
	switch s := sym.decl.(type) {
	case *syntax.System:
		b.addTarget(sym, sym.node, sym.fullName, s.Title.Value())
	case *syntax.Service:
		if !inspect.IsTemplateService(s) {
			b.addTarget(sym, sym.node, sym.fullName, s.Title.Value())
		}
	case *syntax.Store:
		sym.operations = map[string]int{
			"read":  b.addNode(model.NewNode(model.Missing), sym.name),
			"write": b.addNode(model.NewNode(model.Missing), sym.name),
		}
		b.addTarget(sym, sym.node, sym.fullName, s.Title.Value())
		b.addTarget(sym, sym.operations["read"], sym.fullName+".read", noTitle)
		b.addTarget(sym, sym.operations["write"], sym.fullName+".write", noTitle)
	}
}

// servingNode returns the node to use wherever the model refers to s. That is s.node, unless s is a group with clauses
// such as `fails`. Such a group is wrapped in a service node, which servingNode returns instead.
func (s *symbol) servingNode() int {
	if s.outerNode != model.None {
		return s.outerNode
	}
	return s.node
}

// title returns the title of a group, service, system or `let`. It is "" if there is none, and for other symbols.
func (s *symbol) title() string {
	switch d := s.decl.(type) {
	case *syntax.Pool:
		return d.Title.Value()
	case *syntax.Quorum:
		return d.Title.Value()
	case *syntax.Vote:
		return d.Title.Value()
	case *syntax.BFT:
		return d.Title.Value()
	case *syntax.Standby:
		return d.Title.Value()
	case *syntax.Store:
		return d.Title.Value()
	case *syntax.Cache:
		return d.Title.Value()
	case *syntax.Service:
		return d.Title.Value()
	case *syntax.System:
		return d.Title.Value()
	case *syntax.Let:
		return d.Title.Value()
	}
	return ""
}

// noTitle is the title of a target without a declaration of its own.
const noTitle = ""

// addTarget makes a node of sym a target with the given name and title.
func (b *builder) addTarget(sym *symbol, node int, name, title string) {
	b.targetOfNode[node] = len(b.sys.Targets)
	key := targetKey{in: sym.space, kind: sym.kind}
	b.targetsByKind[key] = append(b.targetsByKind[key], len(b.sys.Targets))
	b.sys.Targets = append(b.sys.Targets, model.Target{
		Name:  name,
		Title: title,
		Kind:  string(sym.kind),
		Node:  node,
		Pos:   b.Pos(sym.name.Span),

		NoDeploys: syntax.Has[*syntax.NoDeploys](sym.clauses()),
	})
}

// maxSpellingSearches limits the searches for a misspelled name; each is linear in the number of names.
const maxSpellingSearches = 100

// find looks up a name and marks its symbol as used. It returns nil if the name is ambiguous or undeclared. It reports
// an undeclared name at the given position, unless a syntax error may hide the declaration. The wanted kind only
// selects the help text; the caller must check the kind of the result.
func (s *scope) find(name string, at syntax.Span, wanted kind) *symbol {
	s.MarkUsed(at)
	sym := s.here.lookup(name)
	isAmbiguous := sym != nil && sym.ambiguous
	mayBeHidden := sym == nil && s.maybeUnparsed[name]
	switch {
	case isAmbiguous || mayBeHidden:
		s.FailWithoutMessage()
		return nil
	case sym == nil:
		s.reportUndeclared(name, at, wanted)
		return nil
	}
	sym.used = true
	return sym
}

// reportUndeclared reports an undeclared name, with help that guesses what the user meant. The argument wanted is the
// kind of name that was expected there.
func (s *scope) reportUndeclared(name string, at syntax.Span, wanted kind) {
	d := s.Report("E021", at, "`%s` is not declared.", name)
	s.spellingSearches++
	if s.spellingSearches > maxSpellingSearches {
		return
	}
	// A name such as `a-b` may be meant as a subtraction.
	for i, c := range name {
		if c == '-' && s.isValue(name[:i]) && s.isValue(name[i+1:]) {
			d.Help("To subtract, put spaces around the minus sign: `%s - %s`.", name[:i], name[i+1:])
			return
		}
	}
	if wanted != paramKind && s.suggestNested(d, name) {
		return
	}
	names := s.here.visibleNames()
	unit := syntax.Abbreviate(name) // "d" for "days"; "" if name is not a unit of time
	near := model.Nearest(name, names)
	number := 1 + slices.Index(numerals, name) // 2 for "two"; 0 if name is not a numeral
	switch {
	case wanted == paramKind && unit != "":
		d.Help("Add a number to the unit, such as `1%s` or `3/%[1]s`.", unit)
	case wanted == paramKind && number > 0:
		d.Help("Write it as a digit: `%d`.", number)
	case name == "any" || name == "all" || name == "one":
		d.Help("Write `any of NAME` or `all of NAME`. In a requirement, write `survives any NAME`.")
	case wanted == paramKind && syntax.Weekday(name) >= 0:
		d.Help("Write a duration instead of a weekday, such as `1w`.")
	case wanted == paramKind && slices.Contains(endlessWords, name):
		d.Help("%s", s.endlessHelp(at, name))
	case wanted == paramKind && slices.Contains(instantWords, name):
		d.Help("Write a short time, such as `1s`.")
	case near != "":
		s.SuggestName(d, name, names).Help("Did you mean the %s `%s`?", s.here.lookup(near).kind, near)
	case wanted == paramKind:
		d.Help("Write a value here, or declare it with `param %s = VALUE`.", name)
	case wanted == componentKind:
		d.Help("Declare it, such as `component %s { fails every 90d repair 1h }`.", name)
	case wanted == systemKind:
		d.Help("Name an existing service or system, or declare it with `system %s = ...`.", name)
	default:
		d.Help("Declare it with `%s %s { ... }`.", wanted, name)
	}
}

// suggestNested gives d the full path of an undeclared name as its help, and reports true, if a domain or a used file
// declares that name. A second declaration would leave out the failures of that domain.
func (s *scope) suggestNested(d *diag.Diagnostic, name string) bool {
	for space := s.here; space != nil; space = space.parent {
		if path := space.pathTo(name); path != "" {
			outer := strings.TrimSuffix(path, "."+name)
			d.Help("It is declared inside `%s`. Write `%s`.", outer, path)
			if first, _, _ := strings.Cut(path, "."); space.lookup(first).isDomainArray() {
				d.Help("Each `%s` has its own `%s`. To use only that one, move this declaration into `%[1]s`. "+
					"To use those of every `%[1]s` together, write `%[3]s`.", outer, name, path)
			}
			return true
		}
	}
	return false
}

// isDomainArray reports whether sym, which may be nil, was declared as an array of domains.
func (sym *symbol) isDomainArray() bool {
	if sym == nil {
		return false
	}
	c, ok := sym.decl.(*syntax.Component)
	return ok && c.Kind == "domain" && c.Size != nil && c.Copies == ""
}

// pathTo returns a path such as "region.zone" to a declaration of name in ns or below it, or "" if there is none.
func (ns *namespace) pathTo(name string) string {
	for _, sym := range ns.symbols {
		if sym.name.Text == name {
			return name
		}
		if holdsCopies := strings.Contains(sym.name.Text, "."); holdsCopies || len(sym.contents) == 0 {
			continue
		}
		if path := sym.contents[0].pathTo(name); path != "" {
			return sym.name.Text + "." + path
		}
	}
	return ""
}

// These words are written in place of a value, and not as the name of a param.
var (
	endlessWords = strings.Fields("never none no inf infinite infinity forever")
	instantWords = strings.Fields("instant instantly instantaneous immediate immediately")
)

// endlessHelp returns the help for a word such as "never" in place of a value. No param can have that meaning.
func (s *scope) endlessHelp(at syntax.Span, word string) string {
	option := s.WordBefore(at.Pos)
	keyword := cmp.Or(syntax.ReadAs(option), option)
	switch {
	case keyword == "repair":
		return fmt.Sprintf("If it is never repaired, replace `%s %s` with `no repair`.", option, word)
	case keyword != "detect" && s.ClauseKeywordAt(at.Pos) == "fails":
		return "If it cannot fail, replace the whole failure with `never fails`."
	}
	return "Every value must be finite. Give a very large one, or leave out the setting."
}

// isValue reports whether text is a plain number or the name of a visible param.
func (s *scope) isValue(text string) bool {
	if sym := s.here.lookup(text); sym != nil {
		return sym.kind == paramKind
	}
	return text != "" && strings.Trim(text, "0123456789.") == ""
}

// declaredAt returns the position of the declaration of sym and a label for it, as arguments for diagnostic.related.
func (s *scope) declaredAt(sym *symbol) (model.Pos, string) {
	return s.Pos(sym.name.Span), fmt.Sprintf("%s `%s` is declared here", sym.kind, sym.name.Text)
}
