package syntax

// Fails is one way to fail.
//
//	Fails = "fails" [ Label ] [ ModeName ] { "every" Time | "at" Quantity | "detect" Detection | "repair" Time | "resync" Time | Loses |
//	        "to" "start" Quantity | Running | Shift } .
type Fails struct {
	clauseNode
	Label   *Label    `parser:"'fails' @@?"` // nil: none
	Mode    ModeName  `parser:"@@?"`
	Every   Time      `parser:"( 'every' @@"` // exactly one of Every and At is set
	At      Quantity  `parser:"| 'at' @@"`
	Detect  Detection `parser:"| 'detect' @@"`
	Repair  Time      `parser:"| 'repair' @@"`
	Resync  Time      `parser:"| 'resync' @@"`
	Start   Quantity  `parser:"| 'to' 'start' @@"` // in place of Every and At
	Running *Running  `parser:"| @@"`
	Shift   *Shift    `parser:"| @@"`
	Loses   *Loses    `parser:"| @@ )*"`
}

// Running says that a failure does not happen while the part waits.
//
//	Running = "while" "running" .
type Running struct {
	Span
	Word string `parser:"@'while' 'running'"`
}

// Shift says when a repair is done, or begins.
//
//	Shift = ( "during" | "oncall" ) Hours .
type Shift struct {
	Span
	Word  string
	Hours *Hours
}

// Open says when a service counts.
//
//	Open = "hours" Hours .
type Open struct {
	clauseNode
	Hours *Hours
}

// Errors is the share of the answers that fail, each by itself.
//
//	Errors = "errors" Quantity .
type Errors struct {
	clauseNode
	Share Quantity `parser:"'errors' @@"`
}

// Label is what one of several failures, or streams of deploys, is called.
type Label struct {
	Span
	Text string
}

// String returns the name, "" for none.
func (l *Label) String() string {
	if l == nil {
		return ""
	}
	return l.Text
}

// ModeName is one of model.ModeKinds, "" for the first.
type ModeName string

// Loses says that a failure destroys the copy of data.
//
//	Loses = "loses" [ Quantity ] "data" .
type Loses struct {
	Span
	Share Quantity `parser:"'loses' ( 'data' | @@ 'data' )"` // nil: always
}

// Availability is the figure of a bought part.
//
//	Availability = ( "availability" | "unavailability" ) Quantity [ "repair" Time ] .
type Availability struct {
	clauseNode
	Kind   string   `parser:"@( 'availability' | 'unavailability' )"`
	Value  Quantity `parser:"@@"`
	Repair Time     `parser:"( 'repair' @@ )?"`
}

// NeverFails marks a perfect part.
//
//	NeverFails = "never" "fails" .
type NeverFails struct {
	clauseNode
	Never bool `parser:"@'never' 'fails'"` // always true
}

// Capacity is the request rate that a part can serve.
//
//	Capacity = "capacity" Quantity .
type Capacity struct {
	clauseNode
	Rate Quantity `parser:"'capacity' @@"`
}

// Costs is what each copy costs while it runs.
//
//	Costs = "costs" Quantity .
type Costs struct {
	clauseNode
	Rate Quantity `parser:"'costs' @@"`
}

// DowntimeCosts is what it costs while a service is down.
//
//	DowntimeCosts = "downtime" "costs" Quantity .
type DowntimeCosts struct {
	clauseNode
	Rate Quantity `parser:"'downtime' 'costs' @@"`
}

// Runs gives a service its own instances.
//
//	Runs = "runs" Members { "retry" Count | "detect" Time | "switch" Time | "hits" Quantity } .
//
// The requests of an active member that has failed go to the others after "detect" and "switch".
type Runs struct {
	clauseNode
	Members *Members `parser:"'runs' @@"`
	Retry   Count    `parser:"( 'retry' @@"`
	Detect  Time     `parser:"| 'detect' @@"`
	Switch  Time     `parser:"| 'switch' @@"`
	Hits    Quantity `parser:"| 'hits' @@ )*"` // nil: those of the member
}

// Deploys describes the stream of bad deploys.
//
//	Deploys = "deploys" [ Label ] Quantity { "bad" Quantity | "detect" Time | "rollback" Time | "hits" Quantity | "drops" Quantity } .
type Deploys struct {
	clauseNode
	Label    *Label   `parser:"'deploys' @@?"` // nil: none
	Rate     Quantity `parser:"@@"`
	Bad      Quantity `parser:"( 'bad' @@"`
	Detect   Time     `parser:"| 'detect' @@"`
	Rollback Time     `parser:"| 'rollback' @@"`
	Drops    Quantity `parser:"| 'drops' @@"`   // for how long an instance that is replaced still gets requests
	Hits     Quantity `parser:"| 'hits' @@ )*"` // nil: all requests
}

func (*Deploys) statement() {} // for all services of the file

// NoDeploys takes a service out of the deploys that the file says of all.
//
//	NoDeploys = "no" "deploys" .
type NoDeploys struct {
	clauseNode
	No bool `parser:"@'no' 'deploys'"` // always true
}

// Needs lists hard dependencies.
//
//	Needs = "needs" Need { "," Need } .
type Needs struct {
	clauseNode
	Items []*Need `parser:"'needs' @@ ( ',' @@ )*"`
}

// Uses lists soft dependencies.
//
//	Uses = "uses" Need { "," Need } .
type Uses struct {
	clauseNode
	Items []*Need `parser:"'uses' @@ ( ',' @@ )*"`
}

// Need is one dependency. A "demand" that follows a need belongs to the need;
// that of the service stands before its needs or after another clause.
//
//	Need = Expr { "via" Name | "demand" Quantity | "detect" Time | "switch" Time | "hits" Quantity | "tolerates" Quantity | "optional" } .
type Need struct {
	Span
	X         Expr      `parser:"@@"`
	Via       *Name     `parser:"( 'via' @@"`
	Demand    Quantity  `parser:"| 'demand' @@"`
	Detect    Time      `parser:"| 'detect' @@"`
	Switch    Time      `parser:"| 'switch' @@"` // from an active member that has failed to the others
	Hits      Quantity  `parser:"| 'hits' @@"`   // of the requests that need it; with Switch: that a failure hurts
	Tolerates Quantity  `parser:"| 'tolerates' @@"`
	Optional  *Optional `parser:"| @@ )*"`
}

// Said reports whether an option follows the need.
func (n *Need) Said() bool {
	return n.Via != nil || n.Demand != nil || n.Detect != nil || n.Switch != nil || n.Hits != nil || n.Tolerates != nil || n.Optional != nil
}

// Optional says that a need is soft.
//
//	Optional = "optional" .
type Optional struct{ Span }

// RepairedBy says who repairs a component, or what a service runs: a crew by its name, or one of its own.
//
//	RepairedBy = ( "crew" | "repaired" "by" ) ( Name | Count ) .
type RepairedBy struct {
	clauseNode
	Crew *Name
	Size Count // without a name: how many repair at a time
}

// AnswersIn is the time that a component or service takes to answer.
//
//	AnswersIn = "answers" "in" Time .
type AnswersIn struct {
	clauseNode
	Law Time `parser:"'answers' 'in' @@"`
}

// Calls is a hard dependency whose messages may be lost, or its answers late.
//
//	Calls = "calls" Expr { "timeout" Quantity | "retry" Count | "over" Name | "tolerates" Quantity | "demand" Quantity } .
type Calls struct {
	clauseNode
	X         Expr     `parser:"'calls' @@"`
	Timeout   Quantity `parser:"( 'timeout' @@"`
	Retry     Count    `parser:"| 'retry' @@"`
	Over      *Name    `parser:"| 'over' @@"`
	Tolerates Quantity `parser:"| 'tolerates' @@"`
	Demand    Quantity `parser:"| 'demand' @@ )*"`
}

// UpAt is the share of right answers from which a service counts as up.
//
//	UpAt = "up" "at" Quantity .
type UpAt struct {
	clauseNode
	Share Quantity `parser:"'up' 'at' @@"`
}

func (*UpAt) statement() {} // for all services and systems of the file

// Demand is the request rate that a service meets.
//
//	Demand = "demand" Quantity [ Hours "else" Quantity ] .
type Demand struct {
	clauseNode
	Rate  Quantity `parser:"'demand' @@"`
	Hours *Hours   `parser:"( @@"` // nil: always
	Else  Quantity `parser:"'else' @@ )?"`
}

// Nodes lists what a network joins.
//
//	Nodes = "nodes" Ref { "," Ref } .
type Nodes struct {
	clauseNode
	Items []*Ref `parser:"'nodes' @@ ( ',' @@ )*"`
}

// Link joins two nodes of a network.
//
//	Link   = "link" Ref "-" Ref { Clause } .
//	Clause = Fails | Availability | NeverFails .
type Link struct {
	clauseNode
	From    *Ref     `parser:"'link' @@ '-'"`
	To      *Ref     `parser:"@@"`
	Clauses []Clause // in order of appearance
}

// Delay is the time a message takes.
//
//	Delay = "delay" Time .
type Delay struct {
	clauseNode
	Law Time `parser:"'delay' @@"`
}

// Loss is the share of messages that are lost.
//
//	Loss = "loss" Quantity .
type Loss struct {
	clauseNode
	Share Quantity `parser:"'loss' @@"`
}

// Timing says what is known of the delays.
//
// A bound after "partial" that does not start with a digit stands in parentheses.
//
//	Timing = "timing" ( "asynchronous" | "synchronous" Quantity | "partial" [ Quantity ] ) .
type Timing struct {
	clauseNode
	Model string
	Bound Quantity // nil for asynchronous, and for partial where it is left out
}

// Partition cuts one node off from all others.
//
//	Partition = "partition" Ref "from" "rest" { "every" Time | "at" Quantity | "repair" Time } .
type Partition struct {
	clauseNode
	Node   *Ref     `parser:"'partition' @@ 'from' 'rest'"`
	Every  Time     `parser:"( 'every' @@"` // exactly one of Every and At is set
	At     Quantity `parser:"| 'at' @@"`
	Repair Time     `parser:"| 'repair' @@ )*"`
}
