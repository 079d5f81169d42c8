package symbols

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"nines/dsl/internal/diag"
	"nines/dsl/syntax"
	"nines/model"
)

// This file holds the symbol table, which maps each declared name to the parts and nodes that it creates in the
// model.System. Parts and nodes are identified by their indexes in the system.

// A Kind is the keyword that declares a name, such as "service".
type Kind string

const (
	ParamKind       Kind = "param"
	DetectorKind    Kind = "detector"
	ComponentKind   Kind = "component"
	DomainKind      Kind = "domain"
	StoreKind       Kind = "store"
	CacheKind       Kind = "cache"
	ServiceKind     Kind = "service"
	SystemKind      Kind = "system"
	LetKind         Kind = "let"
	StandbyKind     Kind = "standby"
	QuorumKind      Kind = "quorum"
	NetworkKind     Kind = "network"
	CrewKind        Kind = "crew"
	UseKind         Kind = "use"
	MaintenanceKind Kind = "maintenance"
	LinkKind        Kind = "link" // a network link; it has no name and no symbol
)

// String returns the noun for the kind in messages. It reads well after "a".
func (k Kind) String() string {
	switch k {
	case LetKind:
		return "`let` expression"
	case UseKind:
		return "used file"
	case MaintenanceKind:
		return "maintenance window"
	case "vote", "bft":
		return "`" + string(k) + "` group"
	}
	return string(k)
}

// MemberPhrase returns how messages refer to the members of this kind of group, such as "the members of a pool".
func (k Kind) MemberPhrase() string {
	if k == ServiceKind {
		return "the instances of a service"
	}
	return "the members of a " + k.String()
}

// A Symbol is a declared name. A declaration inside an array of domains has one symbol for each domain.
type Symbol struct {
	Kind     Kind
	Name     *syntax.Name
	Decl     syntax.Statement
	Space    *Namespace // where it is declared
	FullName string     // the name with the enclosing domains, such as "region[1].shop"
	Valid    bool       // the declaration is complete enough to check references to it
	Param    *Param     // nil unless it is a param
	*Usage

	// For components, domains and used files.
	IsArray        bool
	Contents       []*Namespace    // the declarations inside it, one namespace for each copy
	Prototype      *model.Part     // the prototype of its parts
	RequestedSizes []RequestedSize // array sizes requested by clauses such as `in 3 zones`
	Parts          PartRange       // the parts that the declaration creates; empty for a template (see isTemplate)
	Replicas       []PartRange     // its replicas, one range for each use such as `pod x 3`
	StandsFor      int             // for a template: the domains whose replicas it holds, such as all zones after `zone.vm x 6`
	Place          *Place          // the failure domains that it is in; nil for none
	PlacedByNeeds  bool            // it has no `in`, so place is its first dependency in `needs`
	ExtraPlaces    []*Place        // its other dependencies in `needs`, whose failures also take it down

	// For groups, services, systems and `let` expressions.
	Node           int            // model.None for other kinds
	OuterNode      int            // for a group with clauses such as `fails`: the service node around it; else model.None
	Built          bool           // buildSymbol has started to build its node
	MayBeForgotten bool           // a group with results that nothing refers to, although the model has services or systems
	Members        []int          // the parts of a group or service
	StackedMembers []int          // for a standby with a member that is not a component: the nodes of all members, as declared
	ReplicaSets    []ReplicaSet   // the replicas that it creates
	Operations     map[string]int // for a store: the nodes of "read" and "write"
	HitRate        model.Prob     // for a cache
	Origin         int            // for a cache: the node that it is in front of (`before`), or model.None
}

// A Usage records how the model refers to a declaration. The symbols of all its copies share one usage.
type Usage struct {
	Used       bool // something refers to it
	Ambiguous  bool // the name is declared twice, with different kinds
	Replicated bool // it appears with a number of replicas, like pod in `pod x 3`
	Referenced bool // it appears in a dependency or expression without being replicated
	Occupied   bool // something is placed in it, or it is a node of a network
	IsDomain   bool // it appears after `in` or in the `needs` of a component, which makes it a failure domain
}

// A PartRange is the parts first, first+1, ..., first+count-1.
type PartRange struct{ First, Count int }

// Contains reports whether part is in r.
func (r PartRange) Contains(part int) bool { return r.First <= part && part < r.First+r.Count }

// AppendTo appends the parts of r to list, and returns the result.
func (r PartRange) AppendTo(list []int) []int {
	for i := range r.Count {
		list = append(list, r.First+i)
	}
	return list
}

// A ReplicaSet holds the parts that an expression such as `pod x 3` creates. Here, pod is the template.
type ReplicaSet struct {
	Template *Symbol
	PartRange
}

// IsTemplate reports whether s is a component that is used only to create replicas, as in `pod x 3`. A template has no
// part of its own.
func (s *Symbol) IsTemplate() bool {
	return s.Kind == ComponentKind && !s.IsArray && s.Replicated && !s.Referenced
}

// AsDependency returns the text to write after `needs` to depend on the component s. It returns name, or "all of " and
// name if s is an array.
func (s *Symbol) AsDependency(name string) string {
	if s.IsArray {
		return "all of " + name
	}
	return name
}

// A Scope holds all symbols of a model, and tracks the namespace in which names are currently looked up.
type Scope struct {
	*diag.Reporter
	Here             *Namespace      // where names are looked up
	Symbols          []*Symbol       // in file order, one copy of a domain after the other
	MaybeUnparsed    map[string]bool // names whose declarations may have syntax errors
	SpellingSearches int             // searches for misspelled names so far
}

// IsUndeclared reports whether name is certainly not declared: it is not visible here, and no syntax error can have
// hidden its declaration.
func (s *Scope) IsUndeclared(name string) bool {
	return s.Here.Lookup(name) == nil && !s.MaybeUnparsed[name]
}

// ServingNode returns the node to use wherever the model refers to s. That is s.node, unless s is a group with clauses
// such as `fails`. Such a group is wrapped in a service node, which servingNode returns instead.
func (s *Symbol) ServingNode() int {
	if s.OuterNode != model.None {
		return s.OuterNode
	}
	return s.Node
}

// Title returns the title of a group, service, system or `let`. It is "" if there is none, and for other symbols.
func (s *Symbol) Title() string {
	switch d := s.Decl.(type) {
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

// NoTitle is the title of a target without a declaration of its own.
const NoTitle = ""

// MaxSpellingSearches limits the searches for a misspelled name; each is linear in the number of names.
const MaxSpellingSearches = 100

// Find looks up a name and marks its symbol as used. It returns nil if the name is ambiguous or undeclared. It reports
// an undeclared name at the given position, unless a syntax error may hide the declaration. The wanted kind only
// selects the help text; the caller must check the kind of the result.
func (s *Scope) Find(name string, at syntax.Span, wanted Kind) *Symbol {
	s.MarkUsed(at)
	sym := s.Here.Lookup(name)
	isAmbiguous := sym != nil && sym.Ambiguous
	mayBeHidden := sym == nil && s.MaybeUnparsed[name]
	switch {
	case isAmbiguous || mayBeHidden:
		s.FailWithoutMessage()
		return nil
	case sym == nil:
		s.reportUndeclared(name, at, wanted)
		return nil
	}
	sym.Used = true
	return sym
}

// reportUndeclared reports an undeclared name, with help that guesses what the user meant. The argument wanted is the
// kind of name that was expected there.
func (s *Scope) reportUndeclared(name string, at syntax.Span, wanted Kind) {
	d := s.Report("E021", at, "`%s` is not declared.", name)
	s.SpellingSearches++
	if s.SpellingSearches > MaxSpellingSearches {
		return
	}
	// A name such as `a-b` may be meant as a subtraction.
	for i, c := range name {
		if c == '-' && s.isValue(name[:i]) && s.isValue(name[i+1:]) {
			d.Help("To subtract, put spaces around the minus sign: `%s - %s`.", name[:i], name[i+1:])
			return
		}
	}
	if wanted != ParamKind && s.SuggestNested(d, name) {
		return
	}
	names := s.Here.VisibleNames()
	unit := syntax.Abbreviate(name) // "d" for "days"; "" if name is not a unit of time
	near := model.Nearest(name, names)
	number := 1 + slices.Index(Numerals, name) // 2 for "two"; 0 if name is not a numeral
	switch {
	case wanted == ParamKind && unit != "":
		d.Help("Add a number to the unit, such as `1%s` or `3/%[1]s`.", unit)
	case wanted == ParamKind && number > 0:
		d.Help("Write it as a digit: `%d`.", number)
	case name == "any" || name == "all" || name == "one":
		d.Help("Write `any of NAME` or `all of NAME`. In a requirement, write `survives any NAME`.")
	case wanted == ParamKind && syntax.Weekday(name) >= 0:
		d.Help("Write a duration instead of a weekday, such as `1w`.")
	case wanted == ParamKind && slices.Contains(endlessWords, name):
		d.Help("%s", s.endlessHelp(at, name))
	case wanted == ParamKind && slices.Contains(instantWords, name):
		d.Help("Write a short time, such as `1s`.")
	case near != "":
		s.SuggestName(d, name, names).Help("Did you mean the %s `%s`?", s.Here.Lookup(near).Kind, near)
	case wanted == ParamKind:
		d.Help("Write a value here, or declare it with `param %s = VALUE`.", name)
	case wanted == ComponentKind:
		d.Help("Declare it, such as `component %s { fails every 90d repair 1h }`.", name)
	case wanted == SystemKind:
		d.Help("Name an existing service or system, or declare it with `system %s = ...`.", name)
	default:
		d.Help("Declare it with `%s %s { ... }`.", wanted, name)
	}
}

// SuggestNested gives d the full path of an undeclared name as its help, and reports true, if a domain or a used file
// declares that name. A second declaration would leave out the failures of that domain.
func (s *Scope) SuggestNested(d *diag.Diagnostic, name string) bool {
	for space := s.Here; space != nil; space = space.Parent {
		if path := space.pathTo(name); path != "" {
			outer := strings.TrimSuffix(path, "."+name)
			d.Help("It is declared inside `%s`. Write `%s`.", outer, path)
			if first, _, _ := strings.Cut(path, "."); space.Lookup(first).IsDomainArray() {
				d.Help("Each `%s` has its own `%s`. To use only that one, move this declaration into `%[1]s`. "+
					"To use those of every `%[1]s` together, write `%[3]s`.", outer, name, path)
			}
			return true
		}
	}
	return false
}

// IsDomainArray reports whether sym, which may be nil, was declared as an array of domains.
func (sym *Symbol) IsDomainArray() bool {
	if sym == nil {
		return false
	}
	c, ok := sym.Decl.(*syntax.Component)
	return ok && c.Kind == "domain" && c.Size != nil && c.Copies == ""
}

// pathTo returns a path such as "region.zone" to a declaration of name in ns or below it, or "" if there is none.
func (ns *Namespace) pathTo(name string) string {
	for _, sym := range ns.Symbols {
		if sym.Name.Text == name {
			return name
		}
		if holdsCopies := strings.Contains(sym.Name.Text, "."); holdsCopies || len(sym.Contents) == 0 {
			continue
		}
		if path := sym.Contents[0].pathTo(name); path != "" {
			return sym.Name.Text + "." + path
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
func (s *Scope) endlessHelp(at syntax.Span, word string) string {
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
func (s *Scope) isValue(text string) bool {
	if sym := s.Here.Lookup(text); sym != nil {
		return sym.Kind == ParamKind
	}
	return text != "" && strings.Trim(text, "0123456789.") == ""
}

// DeclaredAt returns the position of the declaration of sym and a label for it, as arguments for diagnostic.related.
func (s *Scope) DeclaredAt(sym *Symbol) (model.Pos, string) {
	return s.Pos(sym.Name.Span), fmt.Sprintf("%s `%s` is declared here", sym.Kind, sym.Name.Text)
}

// RequestedSize is the size that a reference such as `in 3 zones` requests for an array of domains.
type RequestedSize struct {
	Size syntax.Count
	In   *Namespace // where the reference is written, and so where size is evaluated
}

// Numerals lists the words that can be written for small counts. The word at index i means i+1.
var Numerals = []string{"one", "two", "three", "four", "five"}

// AnyMembers takes the place of a kind of group where the members do not have to be components.
const AnyMembers Kind = ""

// BehavesUnlike reports whether two instances of one component declaration differ, as after `set zone[2].life = 1y`.
func (s *Symbol) BehavesUnlike(other *Symbol) bool {
	a, b := s.Prototype, other.Prototype
	if a == nil || b == nil {
		return false
	}
	return !reflect.DeepEqual(a.Modes, b.Modes) || !reflect.DeepEqual(a.Static, b.Static) || a.Capacity != b.Capacity
}
