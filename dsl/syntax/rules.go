package syntax

import (
	"maps"
	"reflect"
	"strings"
	"sync"

	"github.com/alecthomas/participle/v2"
	"github.com/alecthomas/participle/v2/lexer"
)

// rule reads one statement or clause from its first word on.
type rule[N Node] func(*lexer.PeekingLexer) (N, error)

// statement is what is known of a statement beside its grammar. A word is its
// first, and no name, if next and then come after it: what a token may be, a
// "name", "code" of a currency, "number", "text", the "end" or itself.
type statement struct {
	read       rule[Statement]
	next, then string
}

var (
	// statements are the statements by their first words.
	statements map[string]statement
	// outermost are those that stand outside of all domains.
	outermost = []string{"model", "mission", "currency", "scenario", "deploys", "up"}
	// bodies are the clauses by the kind of statement in whose body they stand, and
	// by their first words. Those of a link follow it without braces.
	bodies map[string]map[string]rule[Clause]
	// clauseStarts are the first words of clauses.
	clauseStarts = map[string]bool{}
	// grammars are the types that participle reads.
	grammars []reflect.Type
)

func init() { // not above, because the rules read the tables
	component, fails, availability := grammar[Statement, Component](), grammar[Clause, Fails](), grammar[Clause, Availability]()
	neverFails, capacity, costs := grammar[Clause, NeverFails](), grammar[Clause, Capacity](), grammar[Clause, Costs]()
	statements = map[string]statement{
		"model":       {grammar[Statement, Model](), "text", ""},
		"mission":     {grammar[Statement, Mission](), "number", ""},
		"currency":    {grammar[Statement, Currency](), "code", ""},
		"param":       {grammar[Statement, Param](), "name", "="},
		"component":   {component, "name", "{ [ x in text ,"},
		"domain":      {component, "name", "{ [ x in text ,"},
		"service":     {grammar[Statement, Service](), "name", "{ text like"},
		"pool":        {grammar[Statement, Pool](), "name", "{"},
		"quorum":      {grammar[Statement, Quorum](), "name", "{"},
		"vote":        {grammar[Statement, Vote](), "name", "{"},
		"bft":         {grammar[Statement, BFT](), "name", "{"},
		"standby":     {grammar[Statement, Standby](), "name", "{"},
		"crew":        {grammar[Statement, Crew](), "name", "x"},
		"maintenance": {grammar[Statement, Maintenance](), "name", "{"},
		"common":      {grammar[Statement, CommonCause](), "cause", ""},
		"shock":       {grammar[Statement, Shock](), "every at", ""},
		"network":     {grammar[Statement, Network](), "name", "{"},
		"detector":    {grammar[Statement, Detector](), "name", "{"},
		"store":       {grammar[Statement, Store](), "name", "{"},
		"cache":       {grammar[Statement, Cache](), "name", "{"},
		"system":      {grammar[Statement, System](), "name", "= text"},
		"let":         {grammar[Statement, Let](), "name", "= text"},
		"require":     {requirement, "name", ". [ ( >= <= > < survives end"}, // > and < are mistakes
		"scenario":    {grammar[Statement, Scenario](), "text", "{"},
		"use":         {grammar[Statement, Use](), "text", "as"},
		"set":         {grammar[Statement, Set](), "name", ". [ ="},
		"deploys":     {grammar[Statement, Deploys](), "name number (", "bad detect rollback hits drops + - * /"},
		"up":          {grammar[Statement, UpAt](), "at", "name number ("},
	}
	answersIn, needs := grammar[Clause, AnswersIn](), grammar[Clause, Needs]()
	part := map[string]rule[Clause]{
		"fails": fails, "availability": availability, "unavailability": availability, "never": neverFails, "capacity": capacity, "costs": costs,
	}
	bodies = map[string]map[string]rule[Clause]{
		"component": maps.Clone(part),
		"domain":    part,
		"link":      {"fails": fails, "availability": availability, "unavailability": availability, "never": neverFails},
		"service": {
			"fails":        fails,
			"availability": availability, "unavailability": availability, "never": neverFails,
			"runs":     grammar[Clause, Runs](),
			"deploys":  grammar[Clause, Deploys](),
			"no":       grammar[Clause, NoDeploys](),
			"needs":    needs,
			"uses":     grammar[Clause, Uses](),
			"calls":    grammar[Clause, Calls](),
			"up":       grammar[Clause, UpAt](),
			"capacity": capacity,
			"answers":  answersIn,
			"demand":   grammar[Clause, Demand](),
			"costs":    costs,
			"downtime": grammar[Clause, DowntimeCosts](),
		},
		"network": {
			"nodes":     grammar[Clause, Nodes](),
			"link":      grammar[Clause, Link](),
			"delay":     grammar[Clause, Delay](),
			"loss":      grammar[Clause, Loss](),
			"timing":    timing,
			"partition": grammar[Clause, Partition](),
		},
	}
	bodies["component"]["answers"] = answersIn
	for _, rules := range bodies {
		for word := range rules {
			clauseStarts[word] = true
		}
	}
	// What is said of a list of parts may stand inside a part. These words start other statements too, or are names
	// as a rule, so only a body reads them so.
	for _, kind := range []string{"component", "domain", "service"} {
		bodies[kind]["needs"], bodies[kind]["maintenance"], bodies[kind]["crew"], bodies[kind]["repaired"] = needs, maintenanceClause, repairedBy, repairedBy
	}
	bodies["component"]["common"], bodies["service"]["common"] = commonCause, commonCause
	errors := grammar[Clause, Errors]()
	bodies["component"]["errors"], bodies["service"]["errors"], bodies["service"]["hours"] = errors, errors, hoursClause
}

var (
	setting  = grammar[*Setting, Setting]()
	measures = grammar[*Measure, Measure]()
)

// grammar returns the rule for a struct with a participle grammar, building the parser on first use. With a lookahead
// of 0 the first token decides, so nothing is parsed twice and errors are reported where parsing stopped.
func grammar[N Node, T any]() rule[N] {
	grammars = append(grammars, reflect.TypeFor[T]())
	build := sync.OnceValue(func() *participle.Parser[T] {
		return participle.MustBuild[T](
			participle.Lexer(definition{}),
			participle.UseLookahead(0),
			participle.ParseTypeWith(byHand((*reader).expr)),
			participle.ParseTypeWith(byHand((*reader).quantity)),
			participle.ParseTypeWith(byHand((*reader).time)),
			participle.ParseTypeWith(byHand((*reader).detection)),
			participle.ParseTypeWith(byHand((*reader).count)),
		)
	})
	trailing := participle.AllowTrailing(true)
	return func(lex *lexer.PeekingLexer) (N, error) {
		node, err := build().ParseFromLexer(lex, trailing)
		return any(node).(N), err
	}
}

// byHand lets participle call a method of reader.
func byHand[T any](read func(*reader) (T, error)) func(*lexer.PeekingLexer) (T, error) {
	return func(lex *lexer.PeekingLexer) (T, error) { return read(&reader{PeekingLexer: lex}) }
}

// IsCurrency reports whether a word is written as the codes of currencies are, like EUR.
func IsCurrency(word string) bool {
	return len(word) == 3 && strings.Trim(word, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == ""
}

func isStatement(word string) bool {
	_, ok := statements[word]
	return ok
}

// startsStatement reports whether word, followed by the significant tokens a and c,
// can only be the first word of a statement.
func startsStatement(word, a, c lexer.Token) bool {
	s, ok := statements[word.Value]
	return opensBySynonym(word, a, c) || ok && word.Type == nameToken && fits(a, s.next) && (s.then == "" || fits(c, s.then))
}

// fits reports whether a token is one of those that a statement lists.
func fits(t lexer.Token, list string) bool {
	for want := range strings.SplitSeq(list, " ") {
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

// asWritten reports whether a clause is printed as it was written.
func asWritten(c Clause) bool {
	switch c.(type) {
	case *Maintenance, *CommonCause, *RepairedBy:
		return true
	}
	return false
}
