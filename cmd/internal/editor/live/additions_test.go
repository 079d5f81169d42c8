package live

import (
	"strings"
	"testing"

	"nines/dsl"
	"nines/dsl/syntax"
	"nines/model"
)

// Each block can be added to an empty model, and all of them can be added twice, without an error or a warning.
func TestBlocks(t *testing.T) {
	text := ""
	for range 2 {
		for _, b := range Blocks {
			for _, start := range []string{text, ""} {
				changed := edited(start, answerTo(start).Additions[b.Name].Edits...)
				if sys, problems := dsl.Load("m", []byte(changed), dsl.Options{}); sys == nil || len(problems) > 0 {
					t.Fatalf("%s\n%+v", changed, problems)
				}
				if start == text {
					text = changed
				}
			}
		}
	}
	if strings.Count(text, "needs") != 10 || strings.Count(text, "deploys") != 1 {
		t.Errorf("got\n%s", text)
	}
}

// TestAdditions checks the edits of the Add buttons. Brackets mark the selection.
func TestAdditions(t *testing.T) {
	const db = `component db "Database" { fails every 120d repair 1h }`
	const deploys = "deploys 2/w bad 5% detect 10m rollback 5m hits 25%"
	for _, test := range []struct{ button, text, want string }{
		{"Database", "# service old { db }", "# service old { db }\n\n" + db + "\n\nservice shop {\n  needs db\n}\n"},
		{
			"Database",
			"param p = 1h # é\n# Ours\nservice s \"}\" { fails every 1y repair p } # db\n",
			"param p = 1h # é\n\n" + db + "\n# Ours\nservice s \"}\" { fails every 1y repair p\n  needs db\n} # db\n",
		},
		{
			"Database",
			"param p = 1h  service db { fails every 1y repair p }",
			"param p = 1h  service db { fails every 1y repair p\n  needs db2\n}\n\n" + strings.Replace(db, "db", "db2", 1) + "\n",
		},
		{"Deploys", "service s {\n  never fails # deploys }\n}", "service s {\n  never fails # deploys }\n  " + deploys + "\n}"},
		{
			"Deploys",
			"domain eu {\n  never fails\n  service s {\n    never fails\n  }\n}",
			"domain eu {\n  never fails\n  service s {\n    never fails\n    " + deploys + "\n  }\n}",
		},
		{"Deploys", "service s {}", "service s {\n  " + deploys + "\n}"},
		{"Deploys", "service s { " + deploys + " }", "service s { [" + deploys + "] }"},
		{
			"Deploys",
			"service a { never fails }\nservice s like a\nservice z like a",
			"service a { never fails }\nservice s like a {\n  " + deploys + "\n}\nservice z like a",
		},
		{
			"SLO",
			"service s { never fails }\n# require s.availability >= 9%\nrequire s.mttf >= 1y\n\n",
			"service s { never fails }\n# require s.availability >= 9%\nrequire s.mttf >= 1y\n\nrequire s.availability >= [99.9%]\n",
		},
		{
			"SLO",
			"service a { never fails }\nservice s { never fails }\nslo a 90%\nslo s 99%",
			"service a { never fails }\nservice s { never fails }\nslo a 90%\nslo s [99%]",
		},
	} {
		r := request(test.text)
		r.Service = "s"
		add := Of(t.Context(), r).Additions[test.button]
		got := edited(test.text, add.Edits...)
		if at := add.Select; at.Line > 0 {
			start := Place{Line: at.Line, Column: at.Column, EndLine: at.Line, EndColumn: at.Column}
			end := Place{Line: at.EndLine, Column: at.EndColumn, EndLine: at.EndLine, EndColumn: at.EndColumn}
			got = edited(got, Edit{Place: start, Text: "["}, Edit{Place: end, Text: "]"})
		}
		if got != test.want {
			t.Errorf("got\n%s\nwant\n%s", got, test.want)
		}
	}
	if additions := answerTo("service s { needs").Additions; additions != nil {
		t.Errorf("a model with a syntax error has the additions %+v", additions)
	}
}

// A block goes to the shown service, or nowhere.
func TestAdditionsChangeNoOtherService(t *testing.T) {
	const parts = "component c { fails every 30d repair 1h }\n"
	const other = parts + "service other { needs c }\n"
	for _, test := range []struct{ shown, text, want string }{
		{"s", parts + "system s = c", "`s` is a system"},
		{"s", other + "system s = c", "`s` is a system"},
		{"s", other + "store s { c x 3 read 2 write 2 }", "`s` is a store"},
		{"lib.s", other + "use \"lib.nines\" as lib\nrequire lib.s.availability >= 99%", "`lib.s` is declared in another file"},
		{"s", "service s { needs typo }\n" + other, ""},
		{"s", other + "system s = typo", ""},
	} {
		r := request(test.text)
		r.Service = test.shown
		r.Open = func(_, name string) (dsl.File, error) {
			return dsl.File{Name: name, Text: []byte(parts + "service s { needs c }")}, nil
		}
		additions := Of(t.Context(), r).Additions
		for _, b := range Blocks {
			if add := additions[b.Name]; len(add.Edits) > 0 || !strings.Contains(add.Refusal, test.want) {
				t.Errorf("%s\n%s: %+v", test.text, b.Name, add)
			}
		}
	}
}

// The buttons add to the service whose long outages are shown.
func TestSubjectOfView(t *testing.T) {
	sys := &model.System{Targets: []model.Target{
		{Name: "other", Kind: model.ServiceTarget, Node: 1},
		{Name: "s", Kind: model.ServiceTarget, Node: 2},
		{Name: "long outages of s", Kind: model.ServiceTarget, Node: 2, Over: 300},
	}}
	for i, want := range []string{"other", "s", "s"} {
		e := evaluation{sys: sys, shown: &model.Result{Target: sys.Targets[i]}}
		if got := e.subject().Name; got != want {
			t.Errorf("%s: got %s, want %s", sys.Targets[i].Name, got, want)
		}
	}
}

// A node includes its start, but not its end.
func TestWithin(t *testing.T) {
	node := &syntax.Number{Span: syntax.Span{
		Pos:    syntax.Position{Filename: "m", Line: 2, Column: 5},
		EndPos: syntax.Position{Filename: "m", Line: 4, Column: 3},
	}}
	for pos, want := range map[model.Pos]bool{
		{File: "m", Line: 1, Column: 9}:   false,
		{File: "m", Line: 2, Column: 4}:   false,
		{File: "m", Line: 2, Column: 5}:   true,
		{File: "m", Line: 3, Column: 1}:   true,
		{File: "m", Line: 4, Column: 2}:   true,
		{File: "m", Line: 4, Column: 3}:   false,
		{File: "lib", Line: 3, Column: 1}: false,
	} {
		if within(pos, node) != want {
			t.Errorf("%+v: want %v", pos, want)
		}
	}
}
