package symbols

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/dsl/internal/diag"
	"nines/dsl/syntax"
	"nines/model"
)

// MaxSpellingSearches limits the searches for a misspelled name; each is linear in the number of names.
const MaxSpellingSearches = 100

// Numerals lists the words that can be written for small counts. The word at index i means i+1.
var Numerals = []string{"one", "two", "three", "four", "five"}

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

// pathTo returns a path such as "region.zone" to a declaration of name in s or below it, or "" if there is none.
func (s *Namespace) pathTo(name string) string {
	for _, sym := range s.Symbols {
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
