package written

import (
	"slices"
	"testing"

	"nines/dsl/syntax"
)

func TestRequirementOf(t *testing.T) {
	type facts struct{ slo, nines, share, period bool }
	for _, c := range []struct {
		text, about string
		facts
	}{
		{text: "require shop.availability >= 99.9%", about: "X.availability >= 99.9%"},
		{text: "require availability >= 4 nines", about: "availability >= 4 nines", facts: facts{nines: true}},
		{text: "require z[n].db.durability(10y) >= 9 nines", about: "X.durability(10y) >= 9 nines", facts: facts{nines: true, period: true}},
		{text: "require a.availability >= 3 nines in 30d with 95%", about: "X.availability >= 3 nines in 30d with 95%", facts: facts{share: true}},
		{text: "require a.availability >= 3 nines excluding maintenance", about: "X.availability >= 3 nines excluding maintenance", facts: facts{nines: true}},
		{text: "require a recovers within 1h with 2 nines", about: "X recovers within 1h with 2 nines", facts: facts{nines: true, share: true}},
		{text: "require recovers within 1h", about: "recovers within 1h"},
		{text: "require with answers within 1s", about: "X answers within 1s"},
		{text: "require shop survives any zone within 5m", about: "X survives any zone within 5m"},
		{text: "survives the loss of any zone within 5m with 90%", about: "survives the loss of any zone within 5m with 90%", facts: facts{share: true}},
		{text: "slo shop 99.9%", about: "slo shop 99.9%", facts: facts{slo: true}},
		{text: "slo shop.availability >= 99.9%", about: "slo shop.availability >= 99.9%", facts: facts{slo: true}},
		{text: "slo 3d/api 99.9% in 30d", about: "slo 3d/api 99.9% in 30d", facts: facts{slo: true}},
		{text: "", about: ""},
	} {
		r := RequirementOf(c.text)
		got := facts{slo: r.IsSLO, nines: r.InNines, share: r.StatesShare, period: r.NamesPeriod}
		if got != c.facts || r.About("X") != c.about {
			t.Errorf("%q: got %+v and %q, want %+v and %q", c.text, got, r.About("X"), c.facts, c.about)
		}
	}
}

func TestSplit(t *testing.T) {
	const text = `component db "Ü #1 \" // retry" { fails "disk #2" every life repair 1h } # [guess] "
service s { needs z[n].db } # a # b`
	file, errs := syntax.Parse("m.nines", []byte(text))
	if errs != nil {
		t.Fatal(errs)
	}
	code, comments := Split([]byte(text), file.Statements)
	want := []string{"component", "db", "fails", "every", "life", "repair", "1h", "service", "s", "needs", "z", "n", "db"}
	if !slices.Equal(Words(code), want) || comments[1] != `# [guess] "` || comments[2] != "# a # b" {
		t.Errorf("got %q and %v", code, comments)
	}
	var names []string
	for _, name := range Names(file.Statements...) {
		names = append(names, name.Text)
	}
	if want := []string{"db", "life", "s", "z", "n", "db"}; !slices.Equal(names, want) {
		t.Errorf("got the names %q, want %q", names, want)
	}
}

func TestBody(t *testing.T) {
	for _, c := range []struct{ head, body string }{
		{head: `component api "GET /orders/{id}"`, body: ` fails "}" every 1y `},
		{head: `use "a{b}.nines" as a "{"`, body: ` n = 1 `},
		{head: `scenario "{x}"`, body: ` n = 1 `},
		{head: `crew ops "{team}" x 1`},
	} {
		text := c.head
		if c.body != "" {
			text += " {" + c.body + "}"
		}
		if head, body := Body(text); head != c.head || body != c.body {
			t.Errorf("%s: got %q and %q", text, head, body)
		}
	}
}

func TestParamValue(t *testing.T) {
	if got, want := ParamValue(`param life "x = y" = 30d (10d to 90d)`), "30d (10d to 90d)"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
