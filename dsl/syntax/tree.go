package syntax

import "github.com/alecthomas/participle/v2/lexer"

// Position is a place in a source file: byte offset from 0, line from 1, column
// in runes from 1. The zero Position belongs to a node that was not read from a
// file.
type Position = lexer.Position

// Span is the source range of a node: from its first character to just after
// its last.
type Span struct {
	Pos, EndPos Position
}

// Extent returns the span itself; it makes every struct with a Span a Node.
func (s Span) Extent() Span { return s }

// Node is any part of the tree. Nodes are pointers to structs of this package,
// with the exception of Segment.
type Node interface {
	Extent() Span
}

// Statement is one of *Model, *Mission, *Currency, *Param, *Component, *Service, *Pool,
// *Quorum, *Vote, *BFT, *Standby, *Crew, *Maintenance, *CommonCause, *Shock,
// *Network, *Detector, *Store, *Cache, *System, *Let, *Require, *Scenario, *Use, *Set, and
// by themselves the clauses *Deploys and *UpAt.
type Statement interface {
	Node
	statement()
}

// typed holds the original tokens of a node that was written with synonyms, usually nil. The printer writes them in
// place of the node, or of its head if it has a body.
type typed struct{ words []lexer.Token }

func (t *typed) typing() *typed { return t }

// statementNode makes the struct around it a Statement.
type statementNode struct {
	Span
	typed
}

func (statementNode) statement() {}

// Clause is one entry in the body of a component, domain, service, network or
// link: *Fails, *Availability, *NeverFails, *Capacity, *AnswersIn, *Costs, *Errors; *Runs, *Open,
// *Deploys, *Needs, *Uses, *Calls, *UpAt, *Demand, *NoDeploys, *DowntimeCosts; *Nodes, *Link, *Delay, *Loss,
// *Timing, *Partition; *RepairedBy, and without the list that they have as statements *Maintenance and *CommonCause.
type Clause interface {
	Node
	clause()
}

// clauseNode makes the struct around it a Clause.
type clauseNode struct {
	Span
	typed
}

func (clauseNode) clause() {}

// File is what one source file says. After syntax errors it holds the
// statements and clauses that could be read.
type File struct {
	Span
	Statements []Statement
	Comments   []*Comment      // all of them, in order of appearance
	Copied     map[string]bool // names before "x" and "in": of what copies may be made
	Guessed    bool            // there may be a Guess in it
}

// Comment is one comment, without the line end.
type Comment struct {
	Span
	Text string // with the leading "#"
}

// Name is a word that names something: a declaration, or in a quantity a
// reference to a param or a detector.
type Name struct {
	Span
	Text string
}

// String is a quoted text.
type String struct {
	Span
	Text string `parser:"@String"` // as written, with the quotes
}

// Model gives the model a title.
//
//	Model = "model" String .
type Model struct {
	statementNode
	Title *String `parser:"'model' @@"`
}

// Mission sets the horizon of reliability and interval measures.
//
//	Mission = "mission" Quantity .
type Mission struct {
	statementNode
	Horizon Quantity `parser:"'mission' @@"`
}

// Currency is that of all prices.
//
//	Currency = "currency" Name .
type Currency struct {
	statementNode
	Code *Name `parser:"'currency' @@"`
}

// Param names a value that can be set from outside.
//
//	Param = "param" Name "=" Quantity [ Range ] .
type Param struct {
	statementNode
	Name  *Name    `parser:"'param' @@ '='"`
	Value Quantity `parser:"@@"`
	Range *Range   `parser:"@@?"` // nil: the value is known
}

// Range is where a value lies with a probability of 90 %.
//
//	Range = "(" Quantity "to" Quantity ")" .
type Range struct {
	Span
	Low  Quantity `parser:"'(' @@ 'to'"`
	High Quantity `parser:"@@ ')'"`
}

// Component is a component or a domain, or an array of them. A domain may hold
// statements, which are read once for each of an array.
//
//	Component = ( "component" | "domain" ) Name { "," Name } [ String ] [ "[" Count "]" | "x" Count ] [ "in" Ref ] "{" { Clause | Statement } "}" .
//	Clause    = Fails | Availability | NeverFails | Capacity | AnswersIn | Costs | Needs | RepairedBy | Maintenance | CommonCause .
type Component struct {
	statementNode
	Kind    string   `parser:"@( 'component' | 'domain' )"`
	Name    *Name    `parser:"@@"`
	More    []*Name  `parser:"( ',' @@ )*"` // others that are like it
	Title   *String  `parser:"@@?"`
	Size    Count    `parser:"( '[' @@ ']' | 'x' @@ )?"` // nil: a single part
	Place   *Ref     `parser:"( 'in' @@ )? '{'"`
	Clauses []Clause // in order of appearance
	Inside  []Statement

	Spread *Spread // in place of Place, of the domains that hold copies
	Copies string  // the name in Inside of what they are copies of, "" for other domains
}

// Use reads another file, whose names stand behind that of the use.
//
//	Use = "use" String "as" Name [ "[" Count "]" | "x" Count ] [ "in" Ref ] [ "{" { Setting [ "," ] } "}" ] .
type Use struct {
	statementNode
	File     *String `parser:"'use' @@"`
	Name     *Name   `parser:"'as' @@"`
	Size     Count   `parser:"( '[' @@ ']' | 'x' @@ )?"` // nil: one
	Place    *Ref    `parser:"( 'in' @@ )?"`
	Settings []*Setting
}

// Set gives a param that is declared in a domain or in another file a value of
// its own.
//
//	Set = "set" Setting .
type Set struct {
	statementNode
	Setting *Setting `parser:"'set' @@"`
}

// Service is a service with its own failures and its needs.
//
//	Service = "service" Name [ String ] [ "like" Ref ] [ "{" { Clause } "}" ] .
//	Clause  = Fails | Availability | Runs | Deploys | Needs | Uses | Calls | UpAt | Capacity | AnswersIn | Demand | Costs | DowntimeCosts | Maintenance | CommonCause .
//
// The body may be left out after "like".
type Service struct {
	statementNode
	Name    *Name    `parser:"'service' @@"`
	Title   *String  `parser:"@@?"`
	Like    *Ref     `parser:"( 'like' @@ )?"` // nil: none
	Clauses []Clause // in order of appearance
}

// Pool is a group behind a load balancer.
//
//	Pool = "pool" Name "{" Members { "retry" Count | GroupClause } "}" .
type Pool struct {
	statementNode
	Name    *Name          `parser:"'pool' @@ '{'"`
	Members *Members       `parser:"@@"`
	Retry   Count          `parser:"( 'retry' @@"`
	Clauses []*GroupClause `parser:"| @@ )* '}'"`
}

// Quorum is a group of which a majority, or k, must be present.
//
//	Quorum = "quorum" Name "{" Members { "elect" Time | "over" Name | GroupClause } "}" .
type Quorum struct {
	statementNode
	Name    *Name          `parser:"'quorum' @@ '{'"`
	Members *Members       `parser:"@@"`
	Elect   Time           `parser:"( 'elect' @@"`
	Over    *Name          `parser:"| 'over' @@"`
	Clauses []*GroupClause `parser:"| @@ )* '}'"`
}

// Vote is a group whose answers are compared.
//
//	Vote = "vote" Name "{" Members "}" .
type Vote struct {
	statementNode
	Name    *Name    `parser:"'vote' @@ '{'"`
	Members *Members `parser:"@@ '}'"`
}

// BFT is a group that agrees despite byzantine members.
//
//	BFT = "bft" Name "{" Members "}" .
type BFT struct {
	statementNode
	Name    *Name    `parser:"'bft' @@ '{'"`
	Members *Members `parser:"@@ '}'"`
}

// Standby is a group with one active member, or k.
//
//	Standby = "standby" Name "{" Members { Waiting | "detect" Time | "switch" Time |
//	          "succeeds" Quantity | "else" Time | Fenced | "needs" Expr { "," Expr } | Returns | GroupClause } "}" .
type Standby struct {
	statementNode
	Name     *Name          `parser:"'standby' @@ '{'"`
	Members  *Members       `parser:"@@"`
	Waiting  *Waiting       `parser:"( @@"` // nil: hot
	Detect   Time           `parser:"| 'detect' @@"`
	Switch   Time           `parser:"| 'switch' @@"`
	Succeeds Quantity       `parser:"| 'succeeds' @@"`
	Else     Time           `parser:"| 'else' @@"`
	Fenced   *Fenced        `parser:"| @@"`
	Needs    []Expr         `parser:"| 'needs' @@ ( ',' @@ )*"`
	Returns  *Returns       `parser:"| @@"`
	Clauses  []*GroupClause `parser:"| @@ )* '}'"`
}

// Group returns the members of a group, and what is said of it as a whole; nil for another statement.
func Group(s Statement) (*Members, []*GroupClause) {
	switch s := s.(type) {
	case *Pool:
		return s.Members, s.Clauses
	case *Quorum:
		return s.Members, s.Clauses
	case *Standby:
		return s.Members, s.Clauses
	case *Vote:
		return s.Members, nil
	case *BFT:
		return s.Members, nil
	}
	return nil, nil
}

// GroupClause is a clause about a group as a whole, or the probability that a takeover fails.
//
//	GroupClause = Fails | CommonCause | Maintenance | "fails" Quantity [ "repair" Time ] .
type GroupClause struct {
	Span
	Clause Clause   // nil with a Share
	Share  Quantity // of the takeovers
	Repair Time     // until a person has done it; nil: until the member is back that failed
}

// Fenced says that an active member that is replaced stops at once.
//
//	Fenced = "fenced" .
type Fenced struct {
	Span
	Word string `parser:"@'fenced'"`
}

// Returns says that the first member becomes active again when it is up.
//
//	Returns = "returns" .
type Returns struct {
	Span
	Word string `parser:"@'returns'"`
}

// Waiting says how fast the members of a standby fail that are not active.
//
//	Waiting = "hot" | "cold" | "warm" Quantity .
type Waiting struct {
	Span
	Mode string   `parser:"@( 'hot' | 'cold' ) | @'warm'"`
	Rate Quantity `parser:"@@"` // nil unless warm
}

// Crew repairs parts, so many at a time.
//
//	Crew = "crew" Name "x" Count [ "{" [ "repairs" Ref { "," Ref } ] [ "costs" Quantity ] "}" ] .
type Crew struct {
	statementNode
	Name    *Name    `parser:"'crew' @@"`
	Size    Count    `parser:"'x' @@"`
	Repairs []*Ref   `parser:"( '{' ( 'repairs' @@ ( ',' @@ )* )?"` // nil: what says so itself
	Costs   Quantity `parser:"( 'costs' @@ )? '}' )?"`              // of each of them; nil: nobody says
}

// Maintenance takes parts out by the calendar, one after the other.
//
//	Maintenance = "maintenance" Name "{" "takes" Ref { "," Ref } { "every" Quantity | "from" Quantity | "for" Time | "drops" Quantity | Date | Manner | Together } "}" .
type Maintenance struct {
	statementNode
	Name     *Name     `parser:"'maintenance' @@ '{'"`
	Takes    []*Ref    `parser:"'takes' @@ ( ',' @@ )*"`
	Every    Quantity  `parser:"( 'every' @@"`
	From     Quantity  `parser:"| 'from' @@"` // nil: a period after the start
	For      Time      `parser:"| 'for' @@"`
	Drops    Quantity  `parser:"| 'drops' @@"` // for how long an instance that leaves still gets requests
	On       *Date     `parser:"| @@"`         // in place of From
	Manner   []*Manner `parser:"| @@"`
	Together *Together `parser:"| @@ )* '}'"` // nil: one at a time
	Whole    bool      // it stood in a service or group, which it takes as it is unless it says otherwise
}

func (*Maintenance) clause() {} // of what it stands in

// Manner is a word that says how parts are taken out.
//
//	Manner = "anyway" | "announced" | "rolling" .
type Manner struct {
	Span
	Word string `parser:"@( 'anyway' | 'announced' | 'rolling' )"`
}

// Together says how many parts are out at a time.
//
//	Together = ( Count | "all" ) "at" "a" "time" .
type Together struct {
	Span
	Count Count // nil: all
}

// CommonCause makes a share of the failures of parts common to all of them.
//
//	CommonCause = "common" "cause" Quantity "among" Ref { "," Ref } .
type CommonCause struct {
	statementNode
	Share Quantity `parser:"'common' 'cause' @@"`
	Among []*Ref   `parser:"'among' @@ ( ',' @@ )*"`
}

func (*CommonCause) clause() {} // among the copies of what it stands in

// Shock is an event that strikes several parts.
//
//	Shock = "shock" { "every" Time | "at" Quantity | "hits" Ref { "," Ref } | "each" Quantity | "repair" Time } .
type Shock struct {
	statementNode
	Every  Time     `parser:"'shock' ( 'every' @@"`
	At     Quantity `parser:"| 'at' @@"`
	Hits   []*Ref   `parser:"| 'hits' @@ ( ',' @@ )*"`
	Each   Quantity `parser:"| 'each' @@"`
	Repair Time     `parser:"| 'repair' @@ )*"`
}

// Network joins domains or parts by links.
//
//	Network = "network" Name "{" { Clause } "}" .
//	Clause  = Nodes | Link | Delay | Loss | Timing | Partition .
type Network struct {
	statementNode
	Name    *Name    `parser:"'network' @@ '{'"`
	Clauses []Clause // in order of appearance
}

// Detector finds failures by heartbeats.
//
//	Detector = "detector" Name "{" { "heartbeat" Quantity | "timeout" Quantity | "over" Name } "}" .
type Detector struct {
	statementNode
	Name      *Name    `parser:"'detector' @@ '{'"`
	Heartbeat Quantity `parser:"( 'heartbeat' @@"`
	Timeout   Quantity `parser:"| 'timeout' @@"`
	Over      *Name    `parser:"| 'over' @@ )* '}'"`
}

// Store holds copies of data, or fragments of an erasure code.
//
//	Store = "store" Name "{" [ "fragments" ] Members { "read" Count | "write" Count } "}" .
type Store struct {
	statementNode
	Name      *Name    `parser:"'store' @@ '{'"`
	Fragments bool     `parser:"@'fragments'?"`
	Members   *Members `parser:"@@"`
	Read      Count    `parser:"( 'read' @@"`
	Write     Count    `parser:"| 'write' @@ )* '}'"`
}

// Cache answers a share of the requests before they go to another part.
//
//	Cache = "cache" Name "{" Members { "hit" Quantity | "before" Ref } "}" .
type Cache struct {
	statementNode
	Name    *Name    `parser:"'cache' @@ '{'"`
	Members *Members `parser:"@@"`
	Hit     Quantity `parser:"( 'hit' @@"`
	Before  *Ref     `parser:"| 'before' @@ )* '}'"`
}

// System names a result to report.
//
//	System = "system" Name [ String ] "=" Expr [ "up" "at" Quantity ] [ "downtime" "costs" Quantity ] .
type System struct {
	statementNode
	Name  *Name    `parser:"'system' @@"`
	Title *String  `parser:"@@? '='"`
	Value Expr     `parser:"@@"`
	UpAt  Quantity `parser:"( 'up' 'at' @@ )?"`
	Costs Quantity `parser:"( 'downtime' 'costs' @@ )?"` // while it is down
}

// Let names an expression that is not reported.
//
//	Let = "let" Name [ String ] "=" Expr .
type Let struct {
	statementNode
	Name  *Name   `parser:"'let' @@"`
	Title *String `parser:"@@? '='"`
	Value Expr    `parser:"@@"`
}

// Require states what must hold: exactly one of Measure and Survives is set.
//
//	Require = "require" ( [ Ref "." ] Measure | [ Ref ] Survives ) .
type Require struct {
	statementNode
	Subject  *Ref // nil: the only system
	Measure  *Measure
	Survives *Survives
}

// Measure compares a measure with a bound.
//
//	Measure = Name [ "(" Quantity ")" ] ( ">=" | "<=" ) Quantity [ "in" Quantity ] [ "with" Quantity ] [ "counting" "outages" "over" Quantity ] .
type Measure struct {
	Span
	Name       *Name
	At         Quantity `parser:"( '(' @@ ')' )?"` // nil: the mission
	Op         string   `parser:"@( '>=' | '<=' )"`
	Bound      Quantity `parser:"@@"`
	Window     Quantity `parser:"( 'in' @@ )?"`
	Confidence Quantity `parser:"( 'with' @@ )?"`
	Over       Quantity `parser:"( 'counting' 'outages' 'over' @@ )?"`
	Against    *Ref     // another measure in place of the bound, which nothing can check
}

// Survives says what may be down while the subject is up.
//
//	Survives = "survives" [ "any" [ Count "of" ] ] ( "component" | "domain" | Ref ) [ "except" Ref { "," Ref } ] .
type Survives struct {
	Span
	Any    bool   // each in turn
	K      Count  // how many at once; nil: one, or without Any all that What names
	Kind   string // "component", "domain", or "" when What is set
	What   *Ref
	Except []*Ref
}

// Scenario is the same file with other params.
//
//	Scenario = "scenario" String "{" { Setting [ "," ] } "}" .
type Scenario struct {
	statementNode
	Title    *String `parser:"'scenario' @@ '{'"`
	Settings []*Setting
}

// Setting gives a param another value.
//
//	Setting = Ref "=" Quantity .
type Setting struct {
	Span
	Param *Ref     `parser:"@@ '='"`
	Value Quantity `parser:"@@"`
}
