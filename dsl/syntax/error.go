package syntax

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/alecthomas/participle/v2/lexer"

	"nines/model"
)

// Error is a mistake in a source file.
type Error struct {
	Pos, End Position // what is wrong
	Code     string   // "E001".."E0xx"
	Message  string   // one lower-case sentence that says what was expected and what came instead
	Help     string   // one line, "" for none
	Other    *Place   // a second place, nil for none
	Edit     Edit     // the way out as a change; from the zero Position on where there is none
	Promise  bool     // it is in a requirement, without which the rest means the same
}

// Edit is what is to stand in a span.
type Edit struct {
	Span
	Text string
}

// Place is a second position that explains an Error.
type Place struct {
	Pos, End Position
	Text     string // what is there, such as "opened here"
}

// Error returns "file:line:col: message".
func (e Error) Error() string {
	return fmt.Sprintf("%s: %s", e.Pos, e.Message)
}

// The codes of syntax errors.
const (
	codeCharacter  = "E001" // a character that begins no token, or bad UTF-8
	codeString     = "E002" // a text without its closing quote, or a bad escape
	codeNumber     = "E003" // an unknown unit, or a number out of range
	codeLength     = "E004" // a name, text, quantity or statement that is too long
	codeDepth      = "E005" // brackets nested too deeply
	codeUnexpected = "E006" // a token that does not fit
	codeUnclosed   = "E007" // a bracket without its closing one
	codeStatement  = "E008" // an unknown statement
	codeClause     = "E009" // an unknown clause
	codeRepeated   = "E010" // an option given twice
	codeMissing    = "E011" // an option left out
	codeUnit       = "E012" // a number without its unit
	codeChain      = "E013" // "else" after "else"
	codeShare      = "E014" // a branch of mix without its share
	codeForm       = "E015" // an unknown function or structure
	codeTooMany    = "E016" // reading stopped
)

// problem returns an error about a span.
func problem(at Span, code, format string, args ...any) *Error {
	return &Error{Pos: at.Pos, End: at.EndPos, Code: code, Message: fmt.Sprintf(format, args...)}
}

// extent returns the span of a token.
func extent(t lexer.Token) Span {
	end := t.Pos
	end.Offset += len(t.Value)
	end.Column += utf8.RuneCountInString(t.Value)
	return Span{t.Pos, end}
}

// quote returns text in quotes, shortened.
func quote(text string) string {
	if strings.HasPrefix(text, `"`) {
		return shorten(text)
	}
	return `"` + shorten(text) + `"`
}

// shorten returns text for a message: with its middle left out if it is long,
// and without characters that a terminal would obey.
func shorten(text string) string {
	const most, head, tail = 40, 30, 7
	clean := func(s string) string {
		return strings.Map(func(r rune) rune {
			if unicode.IsPrint(r) {
				return r
			}
			return utf8.RuneError
		}, s)
	}
	if len(text) <= 4*most && utf8.RuneCountInString(text) <= most {
		return clean(text)
	}
	from, to := 0, len(text)
	for range head {
		_, w := utf8.DecodeRuneInString(text[from:])
		from += w
	}
	for range tail {
		_, w := utf8.DecodeLastRuneInString(text[:to])
		to -= w
	}
	return clean(text[:from]) + "..." + clean(text[max(from, to):])
}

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

// instead are words for what the language has no words for, what it has in their place, and whether the rest stays true
// without them and a number behind them.
var instead = []struct {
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

// correction is the text that was probably meant where hint says so in words.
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
	for _, w := range instead {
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

// didYouMean is the help that offers a word, "" for none.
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
