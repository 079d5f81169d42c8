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

// Extent returns s. Through this method, every struct that embeds a Span implements Node.
func (s Span) Extent() Span { return s }

// endAt moves the end of s to the given position.
func (s *Span) endAt(end Position) { s.EndPos = end }

// Node is any part of the tree. Nodes are pointers to structs of this package,
// with the exception of Segment.
type Node interface {
	Extent() Span
}

// Statement is a top-level entry of a file, or an entry nested in a domain. It is one of *Model,
// *Mission, *Currency, *Param, *Component, *Service, *Pool, *Quorum, *Vote, *BFT, *Standby, *Crew,
// *Maintenance, *CommonCause, *Shock, *Network, *Detector, *Store, *Cache, *System, *Let, *Require,
// *Scenario, *Use and *Set. The clauses *Deploys and *UpAt can also be statements.
type Statement interface {
	Node
	statement()
}

// A wording holds the original tokens of a statement or clause that was written with synonyms, such as "uptime" for
// "availability". For other nodes, sourceTokens is nil. The printer writes the tokens in place of the node. If the node
// has a body, they replace only the text before the opening brace.
type wording struct {
	sourceTokens []lexer.Token

	// usesOtherNotation is set if the other fields of the node do not record how it was written. The parser then fills
	// sourceTokens.
	usesOtherNotation bool

	overrides []Override // the options that have no effect; sourceTokens keeps their text
}

// printAsTyped marks the statement or clause that embeds w as written in a notation that the tree does not record. The
// parser then stores its source tokens, and the printer keeps the user's own words.
func (w *wording) printAsTyped() { w.usesOtherNotation = true }

// worded is implemented by every statement and clause, because they embed a wording.
type worded interface {
	original() *wording
}

// original returns w itself, which gives access to the wording embedded in a node of any type.
func (w *wording) original() *wording { return w }

// statementNode is embedded in a struct to make it a Statement.
type statementNode struct {
	Span
	wording
}

// statement marks the types that implement Statement.
func (statementNode) statement() {}

// Clause is one entry in the body of a component, domain, service, network or link.
//
//   - Components use *Fails, *Availability, *NeverFails, *Capacity, *AnswersIn, *Costs, *Errors, *Needs and
//     *RepairedBy. They also use *Maintenance and *CommonCause, which need no list of components there.
//   - Services also use *Runs, *Open, *Deploys, *NoDeploys, *Uses, *Calls, *UpAt, *Demand and *DowntimeCosts.
//   - Networks use *Nodes, *Link, *Delay, *Loss, *Timing and *Partition.
type Clause interface {
	Node
	clause()
}

// clauseNode is embedded in a struct to make it a Clause.
type clauseNode struct {
	Span
	wording
}

// clause marks the types that implement Clause.
func (clauseNode) clause() {}

// File is the syntax tree of one model file. After syntax errors, it holds the statements and clauses
// that could be parsed.
type File struct {
	Span
	Statements []Statement
	Comments   []*Comment      // all comments, in source order
	Copied     map[string]bool // names that may be used as templates for replicas, such as the "pod" of "pod x 3"
	Guessed    bool            // the file may contain a Guess (a value with a range); if false, it has none
}

// Comment is one comment, without the line end.
type Comment struct {
	Span
	Text string // with the leading "#"
}

// Name is an identifier. It is either being declared, or refers to something such as a param or a detector.
type Name struct {
	Span
	Text string
}

// The parser tags of the structs below are a grammar for package participle:
//
//	'word'  matches that word
//	@x      stores the text that x matches in the field
//	@@      parses the field according to its type
//
// All tags of a struct form one rule, so a parenthesis can open in one tag and close in a later one. Options, which can
// come in any order, have no tags. They are listed in grammar.go.

// String is a string literal in double quotes.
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

// Mission sets the mission time, which is the period that reliability and interval availability refer to.
//
//	Mission = "mission" Quantity .
type Mission struct {
	statementNode
	Horizon Quantity `parser:"'mission' @@"`
}

// Currency sets the currency of all prices.
//
//	Currency = "currency" Name .
type Currency struct {
	statementNode
	Code *Name `parser:"'currency' @@"`
}

// Param names a value that can be set from outside.
//
//	Param = "param" Name [ String ] "=" Quantity [ Range ] .
type Param struct {
	statementNode
	Name  *Name    `parser:"'param' @@"`
	Title *String  `parser:"@@? '='"`
	Value Quantity `parser:"@@"`
	Range *Range   `parser:"@@?"` // nil if the value is certain
}

// Range is the interval that contains an uncertain value with a probability of 90%.
//
//	Range = "(" Quantity "to" Quantity ")" .
type Range struct {
	Span
	Low  Quantity `parser:"'(' @@ 'to'"`
	High Quantity `parser:"@@ ')'"`
}

// Component declares a component or a failure domain, or an array of them. A domain can contain
// statements, which are repeated in each element of an array.
//
//	Component = ( "component" | "domain" ) Name { "," Name } [ String ] [ "[" Count "]" | "x" Count ]
//	            [ "in" Ref ] "{" { Clause | Statement } "}" .
//	Clause    = Fails | Availability | NeverFails | Capacity | AnswersIn | Costs | Needs | RepairedBy |
//	            Maintenance | CommonCause .
type Component struct {
	statementNode
	Kind    string
	Name    *Name
	More    []*Name // further names with the same definition
	Title   *String
	Size    Count // the length of the array, or nil
	Place   *Ref
	Clauses []Clause    // in order of appearance
	Inside  []Statement // the statements nested in a domain

	// The parser never sets these fields. Package dsl sets them in the domains that it creates to hold replicas.
	Spread *Spread // how the elements are spread over other domains; used instead of Place
	Copies string  // the name, declared in Inside, of the template for the replicas; "" for other domains
}

// Use includes another model file. Its names are prefixed with Name, as in "payments.db".
//
//	Use = "use" String "as" Name [ String ] [ "[" Count "]" | "x" Count ] [ "in" Ref ]
//	      [ "{" { Setting [ "," ] } "}" ] .
type Use struct {
	statementNode
	File     *String `parser:"'use' @@"`
	Name     *Name   `parser:"'as' @@"`
	Title    *String `parser:"@@?"`
	Size     Count   `parser:"( '[' @@ ']' | 'x' @@ )?"` // the number of instances; nil means one
	Place    *Ref    `parser:"( 'in' @@ )?"`
	Settings []*Setting
}

// Set overrides the value of a param that is declared in a domain or in another file.
//
//	Set = "set" Setting .
type Set struct {
	statementNode
	Setting *Setting `parser:"'set' @@"`
}

// Service declares a service, with its own failures and its dependencies.
//
//	Service = "service" Name [ String ] [ "in" Ref ] [ "like" Ref ] [ "{" { Clause | Statement } "}" ] .
//	Clause  = Fails | Availability | Runs | Deploys | Needs | Uses | Calls | UpAt | Capacity |
//	          AnswersIn | Demand | Costs | DowntimeCosts | Maintenance | CommonCause .
//
// The body may be left out after "like".
type Service struct {
	statementNode
	Name    *Name       `parser:"'service' @@"`
	Title   *String     `parser:"@@?"`
	Place   *Ref        `parser:"( 'in' @@ )?"`   // the failure domain that takes the whole service down, or nil
	Like    *Ref        `parser:"( 'like' @@ )?"` // the service to inherit clauses from, or nil
	Clauses []Clause    // in order of appearance
	Inside  []Statement // declarations and shocks between the braces, which mean the same as outside them
}

// Pool is a group behind a load balancer.
//
//	Pool = "pool" Name [ String ] "{" Members { "retry" Count [ RetryOn ] | HealthCheck | "eject" "for" Quantity |
//	       "timeout" Quantity | "deadline" Quantity | GroupClause } "}" .
type Pool struct {
	statementNode
	Name     *Name    `parser:"'pool' @@"`
	Title    *String  `parser:"@@? '{'"`
	Members  *Members `parser:"@@"`
	Retry    Count    // how many further members a request tries
	RetryOn  *RetryOn
	Check    *HealthCheck
	Eject    Quantity // how long a failed member is taken out
	Timeout  Quantity // of one try
	Deadline Quantity
	Clauses  []*GroupClause
}

// Quorum is a group of which a majority, or k, must be present.
//
//	Quorum = "quorum" Name [ String ] "{" Members { "elect" Time | "over" Name | GroupClause } "}" .
type Quorum struct {
	statementNode
	Name    *Name    `parser:"'quorum' @@"`
	Title   *String  `parser:"@@? '{'"`
	Members *Members `parser:"@@"`
	Elect   Time     // the time to elect a new leader
	Over    *Name    // the network between the members
	Clauses []*GroupClause
}

// Vote is a group whose responses are compared by a majority vote.
//
//	Vote = "vote" Name [ String ] "{" Members "}" .
type Vote struct {
	statementNode
	Name    *Name    `parser:"'vote' @@"`
	Title   *String  `parser:"@@? '{'"`
	Members *Members `parser:"@@ '}'"`
}

// BFT is a group that reaches agreement despite Byzantine members.
//
//	BFT = "bft" Name [ String ] "{" Members "}" .
type BFT struct {
	statementNode
	Name    *Name    `parser:"'bft' @@"`
	Title   *String  `parser:"@@? '{'"`
	Members *Members `parser:"@@ '}'"`
}

// Standby is a group with one active member, or k of them, that fails over to its idle members.
//
//	Standby = "standby" Name [ String ] "{" Members { Waiting | "detect" Time | HealthCheck | "switch" Time |
//	          "succeeds" Quantity | "else" Time | Fenced | "needs" Expr { "," Expr } | Returns | Serves |
//	          "lag" Quantity | Backup | GroupClause } "}" .
type Standby struct {
	statementNode
	Name     *Name    `parser:"'standby' @@"`
	Title    *String  `parser:"@@? '{'"`
	Members  *Members `parser:"@@"`
	Waiting  *Waiting // nil means hot
	Detect   Time
	Check    *HealthCheck
	Switch   Time
	Succeeds Quantity // the probability that a failover works
	Else     Time     // the time of a manual failover if the automatic one fails
	Fenced   *Fenced
	Needs    []Expr // what must be up for a failover
	Returns  *Returns
	Serves   *Serves
	Lag      Quantity // the time of writes that a failover loses
	Backup   *Backup
	Clauses  []*GroupClause
}

// Group returns the members of a pool, quorum, standby, vote or bft statement, and the clauses that
// apply to the group as a whole. It returns nil for any other statement.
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

// GroupClause is an entry in the body of a pool, quorum or standby. It is either a clause that applies to the group as
// a whole, or the probability that a failover fails.
//
//	GroupClause = Fails | CommonCause | Maintenance | RepairedBy | "fails" Quantity [ "repair" Time ] .
type GroupClause struct {
	Span
	Clause Clause   // nil if Share is set
	Share  Quantity // the probability that a failover fails
	Repair Time     // the time to fail over by hand; nil means waiting until the failed member is repaired

	ToStart bool // Share is written after "fails to start"
}

// Fenced declares that an active member stops at once when it is replaced.
//
//	Fenced = "fenced" .
type Fenced struct {
	Span
	Word string `parser:"@'fenced'"`
}

// Returns declares failback: the first member becomes active again when it is up.
//
//	Returns = "returns" .
type Returns struct {
	Span
	Word string `parser:"@'returns'"`
}

// Serves declares that a standby group answers only a share of its requests for some time after a failover.
//
//	Serves = "serves" Quantity "for" Time .
type Serves struct {
	Span
	Share Quantity
	For   Time
}

// Waiting gives the failure rate of the idle members of a standby group, relative to an active member.
//
//	Waiting = "hot" | "cold" | "warm" Quantity .
type Waiting struct {
	Span
	Mode string   `parser:"@( 'hot' | 'cold' ) | @'warm'"`
	Rate Quantity `parser:"@@"` // nil unless warm
}

// Crew declares a repair crew, which can work on Size components at once.
//
//	Crew = "crew" Name [ String ] [ "x" Count ] [ "{" { "size" Count | "repairs" Ref { "," Ref } | "costs" Quantity |
//	       Shift | "hours" Hours | "travel" Time } "}" ] .
//
// The size is required. It follows either "x" or "size".
type Crew struct {
	statementNode
	Name    *Name
	Title   *String
	Size    Count
	Repairs []*Ref   // nil if only components name the crew
	Costs   Quantity // the cost of each crew member, or nil
	Shift   *Shift   // the hours in which the crew works; nil means always
	Travel  Time     // the time that is added to each repair, or nil
}

// Maintenance takes components out of service on a schedule, by default one at a time.
//
//	Maintenance = "maintenance" Name [ String ] "{" "takes" Ref { "," Ref } { "every" Quantity | "from" Quantity |
//	              "for" Time | "drops" Quantity | Frequency | Date | Manner | Together } "}" .
type Maintenance struct {
	statementNode
	Name     *Name
	Title    *String
	Takes    []*Ref
	Every    Quantity
	From     Quantity // the first start; nil means after one period
	For      Time     // the duration of the work
	Drops    Quantity // how long a stopped instance still gets requests
	On       *Date    // the day or time of day of the start; used instead of From
	Manner   []*Manner
	Together *Together // nil means one at a time

	// Whole is set by package dsl if the maintenance was written as a clause of a service or group. By default, such
	// maintenance takes the whole service or group out at once, and not one replica at a time.
	Whole bool
}

// As a clause, Maintenance applies to the enclosing statement.
func (*Maintenance) clause() {}

// Manner is a keyword that modifies how maintenance takes components out of service. With "anyway", maintenance
// continues even while another listed component is down. With "announced", its downtime is reported separately. With
// "rolling", it takes one replica at a time instead of the whole service. With "renews", a working component is as good
// as new after its turn.
//
//	Manner = "anyway" | "announced" | "rolling" | "renews" .
type Manner struct {
	Span
	Word string `parser:"@( 'anyway' | 'announced' | 'rolling' | 'renews' )"`
}

// Together says how many components are in maintenance at the same time.
//
//	Together = ( Count | "all" ) "at" "a" "time" .
type Together struct {
	Span
	Count Count // nil means all
}

// CommonCause declares that a share of the failures of some components takes all of them down at once.
//
//	CommonCause = "common" "cause" Quantity "among" Ref { "," Ref } .
type CommonCause struct {
	statementNode
	Share Quantity
	Among []*Ref
}

// As a clause, CommonCause applies to the replicas of the enclosing statement.
func (*CommonCause) clause() {}

// Shock is a recurring event that makes each of several components fail with some probability.
//
//	Shock = "shock" { "every" Time | "at" Quantity | "hits" Ref { "," Ref } | "each" Quantity | "repair" Time } .
type Shock struct {
	statementNode
	Every  Time     // the time between two shocks
	At     Quantity // the rate of shocks, as an alternative to Every
	Hits   []*Ref
	Each   Quantity // the probability that each component in Hits fails
	Repair Time
}

// Network connects domains or components with links.
//
//	Network = "network" Name [ String ] "{" { Clause } "}" .
//	Clause  = Nodes | Link | Delay | Loss | Timing | Partition .
type Network struct {
	statementNode
	Name    *Name    `parser:"'network' @@"`
	Title   *String  `parser:"@@? '{'"`
	Clauses []Clause // in order of appearance
}

// Detector declares a failure detector that uses heartbeats.
//
//	Detector = "detector" Name [ String ] "{" { "heartbeat" Quantity | "timeout" Quantity | "over" Name } "}" .
type Detector struct {
	statementNode
	Name      *Name   `parser:"'detector' @@"`
	Title     *String `parser:"@@? '{'"`
	Heartbeat Quantity
	Timeout   Quantity
	Over      *Name
}

// Store holds copies of data, or fragments of an erasure code.
//
//	Store = "store" Name [ String ] "{" [ "fragments" ] Members { "read" Count | "write" Count | Backup } "}" .
type Store struct {
	statementNode
	Name      *Name    `parser:"'store' @@"`
	Title     *String  `parser:"@@? '{'"`
	Fragments bool     `parser:"@'fragments'?"`
	Members   *Members `parser:"@@"`
	Read      Count    // how many members a read needs
	Write     Count    // how many members a write needs
	Backup    *Backup
}

// Cache declares a cache in front of a component or service.
//
//	Cache = "cache" Name [ String ] "{" Members { "hit" Quantity | "before" Ref } "}" .
type Cache struct {
	statementNode
	Name    *Name    `parser:"'cache' @@"`
	Title   *String  `parser:"@@? '{'"`
	Members *Members `parser:"@@"`
	Hit     Quantity // the share of requests that the cache answers itself
	Before  *Ref     // the component or service that gets the other requests
}

// System names a result to report.
//
//	System = "system" Name [ String ] "=" Expr [ "up" "at" Quantity ] [ "downtime" "costs" Quantity ] .
type System struct {
	statementNode
	Name  *Name    `parser:"'system' @@"`
	Title *String  `parser:"@@? '='"`
	Value Expr     `parser:"@@"`
	UpAt  Quantity `parser:"( 'up' 'at' @@ )?"` // the share of requests that must succeed for it to be up
	Costs Quantity // the cost of downtime per unit of time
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

// Require states a requirement, such as an SLO. It has either a Measure, or a Survives, a Within or both.
//
//	Require = "require" ( [ Ref "." ] Measure | [ Ref ] Survives [ Within ] | [ Ref ] ( "recovers" | "answers" ) Within ) .
type Require struct {
	statementNode
	Subject  *Ref // nil means the model's only system
	Measure  *Measure
	Survives *Survives
	Within   *Within
}

// As a clause, Require applies to the enclosing service unless it names another subject.
func (*Require) clause() {}

// Measure compares a measure with a bound.
//
//	Measure = Name [ "(" Quantity ")" ] ( ">=" | "<=" ) Quantity [ "in" Quantity ] [ "with" Quantity ]
//	          [ "counting" "outages" "over" Quantity ] [ "excluding" "maintenance" ] .
type Measure struct {
	Span
	Name       *Name
	At         Quantity // the time; nil means the mission time
	Op         string   `parser:"@( '>=' | '<=' )"`
	Bound      Quantity `parser:"@@"`
	Window     Quantity `parser:"( 'in' @@ )?"`                        // the length of the time window
	Confidence Quantity `parser:"( 'with' @@ )?"`                      // how likely the bound must be to hold
	Over       Quantity `parser:"( 'counting' 'outages' 'over' @@ )?"` // shorter outages are ignored
	Against    *Ref     // another measure that the user gave as the bound, which is not supported

	NoMaintenance bool // the comparison ends with "excluding maintenance"
}

// Survives requires the subject to stay up while certain components or domains are down.
//
//	Survives = "survives" [ "any" [ Count [ "of" ] ] ] ( "component" | "domain" | Ref ) [ "except" Ref { "," Ref } ] .
type Survives struct {
	Span
	Any    bool   // the subject must survive every choice of K components or domains
	K      Count  // how many are down at once; nil means 1 if Any is set, and otherwise all
	Kind   string // "component", "domain", or "" when What is set
	What   *Ref   // the components or domains that go down, if they are named
	Except []*Ref

	// Copies is set by package dsl if the named component or domain exists in several copies of a service. The field
	// What then refers to the first copy, and Copies refers to the others.
	Copies []*Ref
}

// Scenario is a variant of the model with other values for some params.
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
