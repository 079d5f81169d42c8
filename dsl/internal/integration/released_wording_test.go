package integration

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/dsl/syntax"
	"nines/model"
)

// loadWording compiles text after pairedParts. It returns the shape of its tree, and the W141 warnings.
func loadWording(t *testing.T, text string) (shape string, unused []model.Diagnostic) {
	t.Helper()
	_, diagnostics := dsl.Load("m.nines", []byte(pairedParts+text), dsl.Options{})
	for _, d := range diagnostics {
		if d.IsError() {
			t.Errorf("%s: %v", text, d)
		}
		if d.Code == "W141" {
			unused = append(unused, d)
		}
	}
	file, _ := syntax.Parse("", []byte(text))
	return shapeOf(reflect.ValueOf(file.Statements)), unused
}

// shapeOf returns the content of a syntax tree as text, without its positions and its wording.
func shapeOf(v reflect.Value) string {
	var parts []string
	switch v.Kind() {
	case reflect.Invalid:
		return "nil"
	case reflect.Pointer, reflect.Interface:
		return shapeOf(v.Elem())
	case reflect.Slice:
		for i := range v.Len() {
			parts = append(parts, shapeOf(v.Index(i)))
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if field := v.Type().Field(i); field.IsExported() && field.Name != "Span" {
				parts = append(parts, field.Name+":"+shapeOf(v.Field(i)))
			}
		}
	default:
		return fmt.Sprint(v)
	}
	return "{" + strings.Join(parts, " ") + "}"
}

// checkWording checks that text has the same tree as plain, also after formatting. It returns the W141 warnings of text.
func checkWording(t *testing.T, text, plain string) []model.Diagnostic {
	t.Helper()
	want, _ := loadWording(t, plain)
	got, unused := loadWording(t, text)
	file, _ := syntax.Parse("", []byte(text))
	formatted, unusedAfterward := loadWording(t, string(syntax.Print(file)))
	if got != want || formatted != want || len(unusedAfterward) != len(unused) {
		t.Errorf("%q is formatted as %q, and both should mean %q", text, syntax.Print(file), plain)
	}
	return unused
}

// TestLooseWording checks separators and synonyms in places where released models can have them. In each model,
// "<a|b>" stands for the loose wording a and the plain wording b.
func TestLooseWording(t *testing.T) {
	choice := regexp.MustCompile(`<(.*?)\|(.*?)>`)
	for _, text := range []string{
		"service s { needs db <and|> fails every 1y repair 1h }",
		"service s { needs db <, ,|> maintenance weekly for 1h }",
		"pool s { db, dns <and|> fails every 1y repair 1h }",
		"quorum s { pod x 3 in zone <and|> elect 5s }",
		"maintenance m { takes db, dns <and|> every 1w for 1h }\nservice s { needs db, dns }",
		"service s { needs db  never<,|> fails  no<,|> deploys  up<,|> at 90%  downtime<,|> costs 5/h }",
		"service s { no <releases|deploys>  needs db }",
		"service s { needs db  deploys<,|> every 1w downtime 1m }",
		"service s { needs db  fails silent every 1y detect<,|> every 1mo repair 1h }",
		"service s { needs db }\nrequire s<,|> survives any zone",
		"service s { needs db }\nrequire s.availability >= 99% <across|in> 30d<,|> with 95%",
		"service s <on|in> zone[1] { needs db }",
		"standby s { primary db<, and|> backup dns }",
		"system s = db<,|> up at 90%",
		"component c { never fails  answers <on|in> 5ms }\nservice s { calls c timeout 1s }",
	} {
		checkWording(t, choice.ReplaceAllString(text, "$1"), choice.ReplaceAllString(text, "$2"))
	}
}

// TestOverriddenOption checks that a model means the same as without the text in "<...>", and that this text gets the
// only warning about a setting without effect.
func TestOverriddenOption(t *testing.T) {
	for _, text := range []string{
		"service s { runs pod x 3 <switch 1m> switch 2m }",
		"service s { runs pod x 3 <switch 1m> failover 2m }",
		"service s { runs pod x 3 detect 1m <retry 1> retry 2 }",
		"service s { needs p }\npool p { pod x 3 fails every 1y <repair 1h> repair 2h }",
		"service s { needs db }\nmaintenance m { takes db <monthly> every 1w for 1h }",
		"service s { needs db }\nmaintenance m { takes db sun 02:00<-04:00> for 1h }",
		"service s { runs pod x 6  maintenance every 1w for 1h <2 at a time> 3 at a time }",
		"service s { runs pod x 3  common cause <db> 5% among pod }",
		"service s { <30%> needs db hits 10% }",
		"service s { needs g }\n<cold> standby g { db x 2 warm 10% }",
		"service s { needs db  fails <once a week> every 3d repair 1h }",
		"service s { needs db  fails every 1y repair 1h <no repair> }",
		"service s { needs db  availability 99% <no repair> repair 1h }",
		"component c { fails every 1y repair 1h costs 5/mo <no repair> }\nservice s { needs c }",
		"service s { needs p }\npool p { pod x 3 <no repair> }",
	} {
		before, rest, _ := strings.Cut(text, "<")
		loser, after, _ := strings.Cut(rest, ">")
		unused := checkWording(t, before+loser+after, before+after)
		column := len(before) - strings.LastIndex(before, "\n")
		pointsAtLoser := func(d model.Diagnostic) bool {
			return d.Pos.Column == column && strings.HasPrefix(d.Summary, "`"+loser+"` has no effect")
		}
		if len(unused) != 1 || !slices.ContainsFunc(unused, pointsAtLoser) {
			t.Errorf("%s: got %v", text, unused)
		}
	}
}

// TestRateAndMeanInGroup checks that the rate of a group's failure gets a warning if there is also a mean time.
func TestRateAndMeanInGroup(t *testing.T) {
	for _, options := range []string{"every 1y at 5/y", "at 5/y every 1y"} {
		_, unused := loadWording(t, "service s { needs p }\npool p { pod x 3 fails "+options+" repair 1h }")
		if len(unused) != 1 || !strings.Contains(unused[0].Summary, "at 5/y` has no effect") {
			t.Errorf("%s: got %v", options, unused)
		}
	}
}
