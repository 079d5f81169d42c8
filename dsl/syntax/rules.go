package syntax

import (
	"maps"
	"reflect"
	"strings"
	"sync"

	"github.com/alecthomas/participle/v2"
	"github.com/alecthomas/participle/v2/lexer"
)

// A rule parses one statement or clause, starting at its keyword.
type rule[N Node] func(*lexer.PeekingLexer) (N, error)

// A statementRule says how to recognize and parse one kind of statement.
type statementRule struct {
	read rule[Statement]
	// next and then are patterns for the two tokens after the keyword; see the function matches. If both tokens fit, the
	// word is certainly a keyword and not a name. If the second pattern is empty, any second token fits.
	next, then string
}

var (
	// statements maps the keyword of each statement to its rule.
	statements map[string]statementRule
	// topLevelOnly lists the statements that are not allowed inside a domain.
	topLevelOnly = []string{"model", "mission", "currency", "scenario", "deploys", "up"}
	// bodies[kind][keyword] is the rule for a clause in the body of that kind of statement. The kind "link"
	// is a clause itself, and its own clauses follow it without braces.
	bodies map[string]map[string]rule[Clause]
	// clauseStarts is the set of keywords that start a clause. It omits those that are often names or statements.
	clauseStarts = map[string]bool{}
	// grammars lists the node types that participle parses.
	grammars []reflect.Type
)

// init fills the parser's tables statements, bodies and clauseStarts. They cannot have initializers, because the rules
// in them refer to the tables, which would be an initialization cycle.
func init() {
	statements = statementRules()
	bodies = clauseRules()
	for _, rules := range bodies {
		for word := range rules {
			clauseStarts[word] = true
		}
	}
	addContextualClauses()
}

// statementRules returns the rule for each statement, by keyword. The patterns are lists of alternatives. For example,
// next: "name" with then: "= text" means that a name follows the keyword, and after it either "=" or a quoted string.
func statementRules() map[string]statementRule {
	component := grammar[Statement, Component]()
	return map[string]statementRule{
		"model":       {read: grammar[Statement, Model](), next: "text"},
		"mission":     {read: grammar[Statement, Mission](), next: "number"},
		"currency":    {read: grammar[Statement, Currency](), next: "code"},
		"param":       {read: grammar[Statement, Param](), next: "name", then: "="},
		"component":   {read: component, next: "name", then: "{ [ x in text ,"},
		"domain":      {read: component, next: "name", then: "{ [ x in text ,"},
		"service":     {read: grammar[Statement, Service](), next: "name", then: "{ text like in"},
		"pool":        {read: grammar[Statement, Pool](), next: "name", then: "{"},
		"quorum":      {read: grammar[Statement, Quorum](), next: "name", then: "{"},
		"vote":        {read: grammar[Statement, Vote](), next: "name", then: "{"},
		"bft":         {read: grammar[Statement, BFT](), next: "name", then: "{"},
		"standby":     {read: grammar[Statement, Standby](), next: "name", then: "{"},
		"crew":        {read: crewStatement, next: "name", then: "x {"},
		"maintenance": {read: maintenanceStatement, next: "name", then: "{"},
		"common":      {read: grammar[Statement, CommonCause](), next: "cause"},
		"shock":       {read: grammar[Statement, Shock](), next: "every at"},
		"network":     {read: grammar[Statement, Network](), next: "name", then: "{"},
		"detector":    {read: grammar[Statement, Detector](), next: "name", then: "{"},
		"store":       {read: grammar[Statement, Store](), next: "name", then: "{"},
		"cache":       {read: grammar[Statement, Cache](), next: "name", then: "{"},
		"system":      {read: grammar[Statement, System](), next: "name", then: "= text"},
		"let":         {read: grammar[Statement, Let](), next: "name", then: "= text"},
		// ">" and "<" are errors in a requirement, but they still show that the statement is one.
		"require":  {read: requirement, next: "name", then: ". [ ( >= <= > < survives end"},
		"scenario": {read: grammar[Statement, Scenario](), next: "text", then: "{"},
		"use":      {read: grammar[Statement, Use](), next: "text", then: "as"},
		"set":      {read: grammar[Statement, Set](), next: "name", then: ". [ ="},
		"deploys": {
			read: deploysStatement,
			next: "name number (",                          // the start of the rate
			then: "bad detect rollback hits drops + - * /", // an option, or the rest of the rate
		},
		"up": {read: grammar[Statement, UpAt](), next: "at", then: "name number ("},
	}
}

// clauseRules returns the parsing functions for clauses such as "fails" and "needs", by kind of body, such as
// "service", and then by keyword. It covers the keywords in clauseStarts.
func clauseRules() map[string]map[string]rule[Clause] {
	availability := grammar[Clause, Availability]()
	answersIn := grammar[Clause, AnswersIn]()

	// Each of link, domain, component and service allows the clauses of the one before it, and adds more.
	link := map[string]rule[Clause]{
		"fails":          failsClause,
		"availability":   availability,
		"unavailability": availability,
		"never":          grammar[Clause, NeverFails](),
	}

	domain := maps.Clone(link)
	domain["capacity"] = grammar[Clause, Capacity]()
	domain["costs"] = grammar[Clause, Costs]()

	component := maps.Clone(domain)
	component["answers"] = answersIn

	service := maps.Clone(component)
	service["runs"] = grammar[Clause, Runs]()
	service["deploys"] = deploysClause
	service["no"] = grammar[Clause, NoDeploys]()
	service["needs"] = grammar[Clause, Needs]()
	service["uses"] = grammar[Clause, Uses]()
	service["calls"] = grammar[Clause, Calls]()
	service["up"] = grammar[Clause, UpAt]()
	service["demand"] = grammar[Clause, Demand]()
	service["downtime"] = grammar[Clause, DowntimeCosts]()

	network := map[string]rule[Clause]{
		"nodes":     grammar[Clause, Nodes](),
		"link":      grammar[Clause, Link](),
		"delay":     grammar[Clause, Delay](),
		"loss":      grammar[Clause, Loss](),
		"timing":    timingClause,
		"partition": grammar[Clause, Partition](),
	}

	return map[string]map[string]rule[Clause]{
		"link":      link,
		"domain":    domain,
		"component": component,
		"service":   service,
		"network":   network,
	}
}

// addContextualClauses adds to bodies the clauses whose keywords also start statements or are common as
// names, such as "maintenance" and "errors". They are recognized only inside a body, so they are not in
// clauseStarts. It also allows "needs" in components and domains.
func addContextualClauses() {
	needs := bodies["service"]["needs"]
	for _, kind := range []string{"component", "domain", "service"} {
		bodies[kind]["needs"] = needs
		bodies[kind]["maintenance"] = maintenanceClause
		bodies[kind]["crew"] = repairedByClause
		bodies[kind]["repaired"] = repairedByClause
		bodies[kind]["hangs"] = hangsClause
	}
	errorsClause := grammar[Clause, Errors]()
	for _, kind := range []string{"component", "service"} {
		bodies[kind]["common"] = commonCauseClause
		bodies[kind]["errors"] = errorsClause
	}
	bodies["service"]["hours"] = hoursClause
	bodies["service"]["priority"] = grammar[Clause, Priority]()
	bodies["service"]["cold"] = grammar[Clause, ColdStart]()
}

// These rules parse parts of a statement.
var (
	settingRule  = grammar[*Setting, Setting]()
	measureRule  = grammar[*Measure, Measure]()
	replicasRule = grammar[Clause, Replicas]()
)

// grammar returns the rule that parses the struct T, and returns the *T as an N. The library participle builds that
// parser on first use, from the tags of T. The function also adds T to the list grammars.
//
// With a lookahead of 0, the first token decides between alternatives. Nothing is then parsed twice, and errors are
// reported where parsing stopped.
func grammar[N Node, T any]() rule[N] {
	grammars = append(grammars, reflect.TypeFor[T]())
	build := sync.OnceValue(func() *participle.Parser[T] {
		return participle.MustBuild[T](
			participle.Lexer(lexerDefinition{}),
			participle.UseLookahead(0),
			participle.ParseTypeWith(byHand((*reader).expr)),
			participle.ParseTypeWith(byHand((*reader).quantity)),
			participle.ParseTypeWith(byHand((*reader).time)),
			participle.ParseTypeWith(byHand((*reader).detection)),
			participle.ParseTypeWith(byHand((*reader).count)),
		)
	})
	trailing := participle.AllowTrailing(true) // the rest of the file may follow the node
	return func(lex *lexer.PeekingLexer) (N, error) {
		node, err := build().ParseFromLexer(lex, trailing)
		return any(node).(N), err
	}
}

// byHand adapts a method of reader to the signature that participle needs for a custom parser.
func byHand[T any](read func(*reader) (T, error)) func(*lexer.PeekingLexer) (T, error) {
	return func(lex *lexer.PeekingLexer) (T, error) { return read(&reader{PeekingLexer: lex}) }
}

// IsCurrency reports whether word has the form of a currency code: three capital letters, such as EUR.
func IsCurrency(word string) bool {
	return len(word) == 3 && strings.Trim(word, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == ""
}

// isStatement reports whether word is the keyword of a statement.
func isStatement(word string) bool {
	_, ok := statements[word]
	return ok
}

// startsStatement reports whether word must be the keyword of a statement, or a synonym for one, given
// the two significant tokens that follow it.
func startsStatement(word, second, third lexer.Token) bool {
	if opensBySynonym(word, second, third) {
		return true
	}
	s, ok := statements[word.Value]
	return ok && word.Type == nameToken && matches(second, s.next) && (s.then == "" || matches(third, s.then))
}

// matches reports whether t matches any of the space-separated alternatives in pattern. An alternative
// is the text of a token, or one of the classes "name", "code" (of a currency), "number", "text" (in
// quotes) and "end" (of the input). The class "name" includes all keywords except "else".
func matches(t lexer.Token, pattern string) bool {
	for want := range strings.SplitSeq(pattern, " ") {
		switch {
		case want == "name" && t.Type == nameToken && t.Value != "else",
			want == "code" && IsCurrency(t.Value),
			want == "number" && t.Type == numberToken,
			want == "text" && t.Type == stringToken,
			want == "end" && t.EOF(),
			want == t.Value:
			return true
		}
	}
	return false
}

// keepsWording reports whether the printer must keep the original tokens of c even if it has no synonyms. That is so
// if the tree does not record which notation was used. It never does for maintenance, common cause and crew clauses.
func keepsWording(c Clause) bool {
	switch c.(type) {
	case *Maintenance, *CommonCause, *RepairedBy:
		return true
	}
	// The parser sets the flag typed of any other clause if it finds such a notation.
	return c.(worded).original().typed
}
