package integration

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/dsl/syntax"
	"nines/model"
	"nines/model/modeltest"
)

// validModels are the models into which TestSlips puts one typo at a time.
var validModels = []string{
	`domain zone[3] { fails every 3y repair 2h }
component web { fails every 30d repair 1h }
component db { fails silent every 200d detect 5m repair 30m }
component psp { availability 99.95% repair 1h }
standby pair { db x 2 detect 30s switch 1m }
service shop {
  runs 2 of web x 3 in zone
  needs pair
  optional psp
  deploys 5/w bad 2% detect 4m rollback 6m
  maintenance every 1mo for 1h
}
require shop.availability >= 99.9%
`,
	`component pump { fails every 1y repair 1d }
component valve { fails every 5y repair 12h }
crew fitters x 1 { repairs pump, valve }
service cooling {
  needs 2 of pump x 3
  needs valve else pump covers 50%
  up at 90%
}
require cooling.downtime <= 5h/y
require cooling survives any component except valve
`,
}

// typedWord matches the words and numbers that can get a typo.
var typedWord = regexp.MustCompile(`[a-z]{4,}|\d+%?[a-z]*`)

// A typo is a model with one typing error, and the model that was meant.
type typo struct{ typed, meant string }

// typosOf returns variants of src with one typo each. A keyword gets a missing, swapped or doubled letter. A number
// gets a decimal comma, a space before its unit, or no unit.
func typosOf(src string) (list []typo) {
	for _, at := range typedWord.FindAllStringIndex(src, -1) {
		word := src[at[0]:at[1]]
		put := func(typed, meant string) {
			before, after := src[:at[0]], src[at[1]:]
			list = append(list, typo{typed: before + typed + after, meant: before + meant + after})
		}
		if number := strings.TrimRight(word, "abcdefghijklmnopqrstuvwxyz%"); number == "" {
			if slices.Contains(syntax.Words(), word) || syntax.ReadAs(word) != "" {
				put(word[:2]+word[3:], word)
				put(word[:1]+word[2:3]+word[1:2]+word[3:], word)
				put(word+word[len(word)-1:], word)
			}
		} else if unit := word[len(number):]; unit != "" {
			put(number+",5"+unit, number+".5"+unit)
			put(number+" "+unit, word)
			put(number, word)
		}
	}
	return list
}

// TestSlips checks that every edit suggested for a typo gives the model that was meant.
func TestSlips(t *testing.T) {
	count := 0
	known := map[string]string{}
	meaning := func(text string) string {
		if known[text] == "" {
			known[text] = canonicalText(t, text)
		}
		return known[text]
	}
	for _, src := range validModels {
		for i, s := range typosOf(src) {
			if i%2 > 0 && !modeltest.Long() {
				continue
			}
			_, list := dsl.Load("slip.nines", []byte(s.typed), dsl.Options{})
			for _, text := range checkEdits(t, s.typed, list, dsl.Options{}) {
				count++
				if text != s.meant && meaning(text) != meaning(s.meant) {
					t.Errorf("%s\nis mended as\n%s", s.typed, text)
				}
			}
		}
	}
	if count < modeltest.Cases(50, 100) {
		t.Errorf("%d edits", count)
	}
}

// checkEdits applies each edit that the diagnostics in list suggest for src, one at a time, and returns the resulting
// texts. It checks that no error remains at the edit, and that the text loads if it had only one error.
func checkEdits(t *testing.T, src string, list []model.Diagnostic, opts dsl.Options) (texts []string) {
	t.Helper()
	errorPositions := func(list []model.Diagnostic) (at []model.Pos) {
		for _, d := range list {
			if d.IsError() {
				at = append(at, d.Pos)
			}
		}
		return at
	}
	for i, d := range list {
		e := d.Edit
		if e.At.Line == 0 || i%10 > 0 && len(list) > 100 { // a sample is enough for very many similar errors
			continue
		}
		text := string(dsl.Apply([]byte(src), []model.Edit{e}))
		texts = append(texts, text)
		_, after := dsl.Load("bad.nines", []byte(text), opts)
		for _, left := range errorPositions(after) {
			end := e.At.Column + len([]rune(e.Text))
			here := left.Line == e.At.Line && e.At.Column <= left.Column && left.Column <= end
			if here || len(errorPositions(list)) == 1 {
				t.Errorf("`%s` is offered for\n%s\nand leaves %+v", e.Text, src, after)
				break
			}
		}
	}
	return texts
}
