package syntax

import (
	"slices"
	"strings"

	"github.com/alecthomas/participle/v2/lexer"

	"nines/model"
)

// hint returns help for common slips at the unexpected token t, where something
// else is wanted after the token before it.
func hint(before, t lexer.Token, want string) string {
	bare := before.Type == numberToken && digits(before.Value) == len(before.Value)
	fails := before.Value == "fails" || slices.Contains(model.ModeNames(), before.Value)
	switch {
	case bare && (t.Value == "%" || isDuration(t.Value)):
		return "a unit touches its number: " + before.Value + t.Value
	case before.Type == numberToken && t.Type == numberToken && slices.Index(durations, lastUnit(t.Value)) < slices.Index(durations, lastUnit(before.Value)):
		return "the parts of a duration touch: " + before.Value + t.Value
	case before.Value == ",":
		return `leave out the "," or go on with the list`
	case before.Value == "]" && t.Type == stringToken:
		return "a title stands right after the name"
	case t.Value == "." && before.Type == punctToken:
		return "a number starts with a digit: 0.5"
	case want == `"-"` && strings.Contains(before.Value, "-"):
		return quote(before.Value) + " is one name; a minus has a space on both sides"
	case t.Value == "," && strings.HasPrefix(want, "a clause"):
		return "nothing separates clauses"
	case t.Value == "," && want == `"}"`:
		return "members that exist stand in parentheses: (a, b)"
	case t.Value == "retry" && strings.HasPrefix(want, "a clause"):
		return "a pool retries, as in runs pod x 3 retry 1, or a call, as in calls db retry 2 over wan"
	case before.Value == "warm" && want == "a quantity":
		return "say how fast those fail that wait, compared with the active one: warm 30%"
	case before.Value == "of" && t.Type == numberToken && want == "a part":
		return "say of what, as in 2 of pod x " + t.Value
	case t.Value == "in" && strings.HasPrefix(want, "a clause of service"):
		return "new parts have a place, as in runs 2 of " + before.Value + " x 3 in zone"
	case slices.Contains([]string{"on", "across", "per"}, t.Value) && strings.HasPrefix(want, "a clause of service"):
		return "what runs in a domain is written runs 2 of pod x 3 in zone"
	case t.Value == "fallback" && strings.HasPrefix(want, "a clause of service"):
		return "a fallback is written needs a else b"
	case t.Value == "per" && want == "a statement":
		return "a window follows in, as in availability >= 99.9% in 30d with 95%"
	case t.Value == "depends" && strings.HasPrefix(want, "a clause of service"):
		return "write needs db"
	case t.Value == "title" && want == "a statement":
		return "the title of a file follows the word model"
	case slices.Contains([]string{"import", "include"}, t.Value) && want == "a statement":
		return "a file is named in quotes in use ... as payments"
	case t.Value == "{" && want == `"="`:
		return "a system or a let is one structure, as in system s = series(a, b); a service has needs"
	case t.Value == "data" && before.Value == "{":
		return "copies are counted, as in store s { disk x 3 read 1 write 2 }"
	case t.Value == "{" && want == `"}"`:
		return "how members fail is said where they are declared: component pod { fails every 90d repair 1h }"
	case fails && t.Type == numberToken:
		return "as in fails every 30d, or fails at 12/y"
	case fails && isLaw(t.Value):
		return "write " + before.Value + " every " + t.Value + "(...)"
	case slices.Contains([]string{"mtbf", "mttf", "mttr", "MTBF", "MTTF", "MTTR"}, t.Value):
		return "the mean times are written fails every 30d repair 1h"
	case t.Value == "and":
		return "for both write series(a, b)"
	case t.Value == "or":
		return "for one of them write parallel(a, b), for a fallback a else b"
	case before.Type == nameToken && len(t.Value) > 1 && t.Value[0] == 'x' && run(t.Value[1:]) == len(t.Value)-1:
		return "write x " + t.Value[1:]
	}
	return ""
}

// unsupported maps unsupported words to what the language offers in their place, and to whether the word and the number
// after it can just be deleted.
var unsupported = []struct {
	word, help string
	spare      bool
}{
	{"priority", "a crew repairs in the order in which things fail", true},
	{"not", "what fails in one way only is a component of its own, with that failure", false},
	{"tolerates", "wrong answers are borne by a group that agrees, as in bft g { node x 4 }; outages after a need, as in needs queue tolerates 30m", false},
	{"buffer", "it stands after what is needed, as in needs queue tolerates 30m", false},
	{"beta", "what takes all copies down is a domain that they are in: domain site { fails every 20y repair 6h }, and 1 of a x 2 in site", false},
	{"during", "it stands after a repair, as in fails every 3y repair 10h during mon-fri 08:00-18:00", false},
	{"hours", "a service has hours mon-fri 08:00-18:00, and a failure repair 10h during mon-fri 08:00-18:00", false},
	{"travel", "the way is a part of the repair, as in repair 2h travel 1h", false},
	{"start", "how long a start takes is said in the standby: standby s { a, b switch 15s }", true},
	{"battery", "what bridges an outage is said of the need, as in needs grid tolerates 10m", false},
	{"lasts", "what bridges an outage is said of the need, as in needs grid tolerates 8h; a lifetime is fails every 8y", false},
	{"nothing", "what does not fail as it waits in a standby says fails every 1000h while running", false},
	{"while", "what does not fail as it waits in a standby says fails every 1000h while running", false},
	{"deadline", "there are no jobs, only requests: ask for outages and mean_outage", false},
	{"spares", "a spare that waits is a member of a standby: standby s { 2 of pump x 3 cold }", false},
	{"ring", "a ring is a network: network n { nodes a, b, c  link a - b ... }", false},
}

// correction returns the edit that goes with a hint, and its description.
func correction(before, t, next lexer.Token) (Edit, string) {
	join := func(a, b lexer.Token, text string) Edit { return Edit{Span{a.Pos, extent(b).EndPos}, text} }
	bare := func(t lexer.Token) bool { return t.Type == numberToken && digits(t.Value) == len(t.Value) }
	switch {
	case bare(before) && (t.Value == "%" || isDuration(t.Value)):
		return join(before, t, before.Value+t.Value), ""
	case bare(t) && (next.Value == "%" || isDuration(next.Value)):
		return join(t, next, t.Value+next.Value), ""
	case before.Type == numberToken && t.Type == numberToken && slices.Index(durations, lastUnit(t.Value)) < slices.Index(durations, lastUnit(before.Value)):
		return join(before, t, before.Value+t.Value), ""
	case before.Type == nameToken && len(t.Value) > 1 && t.Value[0] == 'x' && run(t.Value[1:]) == len(t.Value)-1:
		return join(t, t, "x "+t.Value[1:]), ""
	case t.Value == "=" && next.Value == ">" && extent(t).EndPos.Offset == next.Pos.Offset:
		return join(t, next, ">="), ""
	case t.Value == "fallback":
		return join(t, t, "else"), ""
	case before.Value == "of" && bare(t) && next.Type == nameToken:
		return join(t, next, next.Value+" x "+t.Value), ""
	case before.Value == "fails" && t.Type == numberToken && isDuration(lastUnit(t.Value)):
		return join(t, t, "every "+t.Value), ""
	}
	for _, w := range unsupported {
		if w.word != t.Value {
			continue
		}
		if w.spare && next.Type == numberToken {
			return Edit{Span{extent(before).EndPos, extent(next).EndPos}, ""}, w.help
		}
		return Edit{}, w.help
	}
	return Edit{}, ""
}

// didYouMean returns the help that offers a word, "" for none.
func didYouMean(word string) string {
	if word == "" {
		return ""
	}
	return "did you mean " + quote(word) + "?"
}

// lastUnit returns what follows the last digit of a number.
func lastUnit(number string) string {
	return number[strings.LastIndexAny(number, "0123456789")+1:]
}

// asComponent shows how to declare what the next tokens seem to, "" if they do not:
// "node host x 12", "server web { ... }".
func (p *parser) asComponent() string {
	r := reader{PeekingLexer: p.lex}
	name, next, size := r.after(1), r.after(2), r.after(3)
	if name.Type != nameToken || next.Type != punctToken && next.Value != "x" && next.Value != "in" && !next.EOF() {
		return ""
	}
	text := name.Value
	if (next.Value == "x" || next.Value == "[") && size.Type == numberToken {
		text += "[" + size.Value + "]"
	}
	if slices.Contains([]string{"region", "zone", "datacenter", "rack", "cell"}, r.word()) {
		return "write domain " + text + " { ... }"
	}
	return "write component " + text + " { fails every 90d repair 1h }"
}

// asRequirement shows how to write a requirement if the word is a common name for one, else it returns "".
func asRequirement(word string) string {
	if slices.Contains([]string{"sla", "slo", "promise", "target", "objective", "goal"}, strings.ToLower(word)) {
		return "write require NAME.availability >= 99.9%, with the name of a service"
	}
	return ""
}

// whereClause says where a clause with the first word stands, "" for nowhere.
func whereClause(word string) string {
	var in []string
	for _, kind := range []string{"component", "domain", "service", "network"} {
		if _, ok := bodies[kind][word]; ok {
			in = append(in, kind)
		}
	}
	if in == nil {
		return ""
	}
	return quote(word) + " stands in the body of a " + either(in)
}
