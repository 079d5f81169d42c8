package live

import (
	"context"
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/quantity"
	"nines/dsl"
	"nines/model"
)

func answerTo(text string) Answer {
	return Of(context.Background(), "shop.nines", []byte(text), func(string, string) (dsl.File, error) { return dsl.File{}, fs.ErrNotExist })
}

func TestAnswer(t *testing.T) {
	a := answerTo(`component web[2] { fails every 30d repair 1h }
component db "Base"  { fails every 120d repair 25m }
service shop { needs db, any of web }
service admin { needs shop }
require shop.availability >= 99.99%
require shop survives any web
`)
	if len(a.Diagnostics) > 0 || len(a.Targets) != 2 || len(a.Requirements) != 2 {
		t.Fatalf("%+v", a)
	}
	if got := a.Targets[0]; got.Headline != "admin is down 1 h 17 m a year" || got.Line != 4 || got.Causes[0].Name != "db" || got.Causes[1].Name != "web x 2" ||
		len(got.Changes) == 0 || got.Changes[0].Text != "add a second db, taking over after 30 s" || got.Changes[0].Less != "1 h 14 m" {
		t.Errorf("%+v", got)
	}
	for i, want := range []Requirement{{Status: "fail", Is: "99.9853 %; 52 m 34 s of downtime a year is allowed"}, {Status: "pass", Is: "stays up"}} {
		if got := a.Requirements[i]; got.Status != want.Status || got.Is != want.Is || got.Line != 5+i {
			t.Errorf("%+v", got)
		}
	}
}

// The way leads to what is required, and from there to the next nine. Its edits make a text that is down as long as it says.
func TestPlan(t *testing.T) {
	text := "currency EUR\ncomponent db { fails every 60d repair 1h costs 400/mo }\nservice s { needs db  fails every 1y repair 2h }\nrequire s.availability >= 99.98%\n"
	p := PlanOf(t.Context(), "m", []byte(text), "s", nil)
	if p.Title != "The way to 99.98 %" || len(p.Steps) != 2 || p.Steps[0].Price != "400 EUR a month more" || p.Steps[1].Price != "work" || p.Steps[1].Leaves > p.Allowed {
		t.Fatalf("%+v", p)
	}
	var edits []model.Edit
	for _, e := range p.Edits {
		edits = append(edits, model.Edit{At: model.Pos{Line: e.Line, Column: e.Column, EndLine: e.EndLine, EndColumn: e.EndColumn}, Text: e.Text})
	}
	changed := dsl.Apply([]byte(text), edits)
	if a := answerTo(string(changed)); !strings.Contains(p.Says, strings.TrimPrefix(a.Targets[0].Headline, "s")) || a.Requirements[0].Status != "pass" {
		t.Errorf("%s\n%+v", p.Says, a)
	}
	if p := PlanOf(t.Context(), "m", changed, "s", nil); p.Title != "The way to 99.99 %" {
		t.Errorf("%+v", p)
	}
	for _, text := range []string{"service s {", "service other { }", "service s { never fails }", "service s { fails every 1y }"} {
		if p := PlanOf(t.Context(), "m", []byte(text), "s", nil); p.Title != "" {
			t.Errorf("%s: %+v", text, p)
		}
	}
}

func TestHeadline(t *testing.T) {
	for text, want := range map[string]string{
		"component a { fails every 1y }":            "s lasts 1 y on average",
		"component a { availability 0.01% }":        "s is down 364 d 23 h a year", // how long it lasts is not known
		"component a { availability 100% }":         "s is never down",
		"component a { fails every 30d repair 1h }": "s is down 12 h 09 m a year",
	} {
		if got := answerTo(text + "\nservice s { needs a }").Targets[0]; got.Headline != want || want == "s is never down" && len(got.Changes) > 0 {
			t.Errorf("%s: %+v", text, got)
		}
	}
}

// Of bounds the page tells the digits in which they agree, or both.
func TestBounds(t *testing.T) {
	for _, test := range []struct {
		low, high            float64
		headline, first, now string
	}{
		{6.15e-6, 6.15000001e-6, "s is down 3 m 14 s a year", "99.999385 % of requests get a right answer", "5.21"},
		{6.155e-6, 6.175e-6, "s is down ≈ 3.2 m a year", "≈ 99.99938 % of requests get a right answer", "5.21"},
		{0, 1.5e-19, "s is down < 4.8e-12 s a year", "> 1 - 1.5e-19 of requests get a right answer", "> 18.82"},
	} {
		v := model.Value{Measure: model.Unavailability, Value: test.high, Low: test.low, High: test.high, Bounded: true, Method: model.Approximate}
		up := v.Not()
		up.Measure, up.Value, up.Low, up.High = model.Availability, 1-v.Value, 1-v.High, 1-v.Low
		up.Complement = model.Estimate{Value: v.Value, Low: v.Low, High: v.High}
		nines := quantity.InNines(up)
		r := model.Result{Target: model.Target{Name: "s"}, Values: []model.Value{up, v, nines}}
		r.Conclude()
		if got := target("", &r); got.Headline != test.headline || got.Details[0] != test.first || got.Details[1] != test.now+" nines" {
			t.Errorf("%+v", got)
		}
	}
}

// What is wrong stands at its place, and nothing ends the page.
func TestNoAnswer(t *testing.T) {
	for _, test := range []struct {
		text, want string
		line       int
	}{
		{"component db { fails every 120d repair 25m }\nservice shop { needs bd }", "unknown name `bd`", 2},
		{"use \"other.nines\" as other", "cannot use `other.nines`: file does not exist", 1},
		{"", "", 0},
	} {
		a := answerTo(test.text)
		if len(a.Targets) > 0 {
			t.Errorf("%q has an answer: %+v", test.text, a.Targets)
		}
		if test.want != "" && (len(a.Diagnostics) == 0 || a.Diagnostics[0].Text != test.want || a.Diagnostics[0].Line != test.line) {
			t.Errorf("%q: %+v", test.text, a.Diagnostics)
		}
	}
}

func TestParams(t *testing.T) {
	text := `param ünd = 20m (10m to 1h)  # 5 of them
param sum = 2 * ünd
component db "Base 3" { fails every 120d repair 25m }  # 7
component é[2] { availability 99.9% repair ünd }
service s { runs 1 of db x 2 needs é[1]  deploys 5/w bad 2% detect 1m rollback 1m hits 1% }
require s.availability >= 99%`
	want := []Param{
		{Place{1, 13, 1, 16}, "ünd", "20m", "10m to 1h", true, 0, model.Pos{}}, {Place{3, 37, 3, 41}, "db: fails every", "120d", "", false, 0, model.Pos{}},
		{Place{3, 49, 3, 52}, "db: repair", "25m", "", false, 0, model.Pos{}}, {Place{4, 31, 4, 36}, "é: availability", "99.9%", "", false, 0, model.Pos{}},
		{Place{5, 18, 5, 19}, "s: runs", "1", "", false, 0, model.Pos{}}, {Place{5, 28, 5, 29}, "s: number of db", "2", "", false, 0, model.Pos{}},
	}
	got := params(dsl.Parse("", []byte(text)), []byte(text))
	for i := range want {
		got[i].declared = model.Pos{}
		if len(got) <= i || got[i] != want[i] {
			t.Fatalf("%d: got %+v, want %+v", i, got, want[i])
		}
	}
}

func BenchmarkAnswer(b *testing.B) {
	text, err := os.ReadFile("../../../examples/webshop.nines")
	if err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		answerTo(string(text))
	}
}

// TestSimulated asks for what has too many states for the exact engine.
func TestSimulated(t *testing.T) {
	a := answerTo(`domain zone[3] { fails every 3y repair 2h }
component pg { fails every 120d repair 25m }
component broker { fails every 90d repair 45m }
standby db { pg x 2 in zone detect 30s switch 1m }
standby sessions { pg x 2 in zone detect 10s switch 5s }
quorum log { broker x 3 in zone elect 5s }
maintenance power { takes zone every 1w for 8m }
system orders = series(db, log, sessions)`)
	if len(a.Targets) != 1 || !strings.Contains(a.Targets[0].Headline, "±") {
		t.Fatalf("no answer: %+v", a)
	}
	u := a.Targets[0].Figures[slices.IndexFunc(a.Targets[0].Figures, func(f Figure) bool { return f.Measure == "unavailability" })]
	const low, high = 1.42e-5, 1.44e-5
	if *u.High < low || *u.Low > high {
		t.Errorf("down %g to %g of the time, simulated for long 1.433e-5", *u.Low, *u.High)
	}
}
