package syntax

import (
	"maps"
	"reflect"
	"regexp"
	"slices"
	"sync"

	"github.com/alecthomas/participle/v2/lexer"

	"nines/model"
)

// Words lists the words of the language, without the units that are attached to a number.
func Words() []string {
	all := slices.Concat(functions, wordUnits, timings, laws, labels, model.ModeNames(), []string{"hours", "during", "oncall"})
	for _, words := range []map[string]bool{clauseStarts, clauseWords, operators, reserved} {
		all = slices.AppendSeq(all, maps.Keys(words))
	}
	all = slices.AppendSeq(all, maps.Keys(statements))
	seen := map[reflect.Type]bool{}
	var read func(t reflect.Type)
	read = func(t reflect.Type) {
		switch {
		case seen[t]:
		case t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice:
			read(t.Elem())
		case t.Kind() == reflect.Struct:
			seen[t] = true
			for field := range t.Fields() {
				all = append(all, keywordsOf(field)...)
				read(field.Type)
			}
		}
	}
	for _, t := range grammars {
		read(t)
	}
	slices.Sort(all)
	return slices.DeleteFunc(slices.Compact(all), func(word string) bool { return word == "" })
}

// A Continuation is what may come next in a source.
type Continuation struct {
	Words []string
	// Names is what a name here stands for: "" for none that is declared already, "part", "param", or the
	// keyword that declares it.
	Names string
}

// maxContinued limits the length of the statement that Next parses, as it does so once for each word.
const maxContinued = 1 << 14

var outerLine = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`(?m)^[a-z]+\b`) })

// Next finds what may follow a source, by parsing it with each word appended and keeping those that cause no error.
func Next(src string) (next Continuation) {
	for _, line := range slices.Backward(outerLine().FindAllStringIndex(src, -1)) {
		if word := src[line[0]:line[1]]; isStatement(word) && !clauseStarts[word] {
			src = src[line[0]:]
			break
		}
	}
	if len(src) > maxContinued {
		return next
	}
	src += " "
	fits := func(text string) bool {
		_, errs := Parse("", []byte(src+text))
		return !slices.ContainsFunc(errs, func(e Error) bool { return e.Pos.Offset == len(src) && e.Code != codeMissing })
	}
	const name = "zzz"
	named := fits(name)
	if named {
		want, before := wantOther, lexer.Token{}
		_, errs := Parse("", []byte(src))
		for _, e := range errs {
			if e.awaited != wantOther {
				want = e.awaited
			}
		}
		for s := newScanner("", src, func(Error) {}); ; {
			t, _ := s.Next()
			if t.EOF() {
				break
			}
			if t.Type != spaceToken {
				before = t
			}
		}
		switch {
		case before.Type == commentToken:
			return next
		case before.Value == "in":
			next.Names = "domain"
		case before.Value == "via":
			next.Names = "cache"
		case before.Value == "over":
			next.Names = "network"
		case want == wantName:
		case want == wantValue:
			next.Names = "param"
		default:
			next.Names = "part"
		}
	}
	called := named && fits(name+"(")
	for _, word := range Words() {
		var fit bool
		switch {
		case !named:
			fit = fits(word) && fits(word+" 1h") // which tells what stands there twice
		case word == "all" || word == "any":
			fit = next.Names == "part" && fits(word+" of a")
		case !called:
			fit = fits(word+"(") && (next.Names == "param" || !isFunction(word))
		}
		if fit {
			next.Words = append(next.Words, word)
		}
	}
	return next
}
