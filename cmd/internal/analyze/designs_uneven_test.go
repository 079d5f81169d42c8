package analyze

import (
	"fmt"
	"math"
	"os"
	"strings"
	"testing"

	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/input/load"
	"nines/model"
)

// unevenText returns a note on a comparison of the service shop in some models, or "". The files are a.nines, b.nines and so on.
// They can use lib.nines, which has a db with an SLA.
func unevenText(t *testing.T, code string, texts ...string) string {
	t.Helper()
	t.Chdir(t.TempDir())
	if err := os.WriteFile("lib.nines", []byte("component db { availability 99.9% repair 1h }"), 0o666); err != nil {
		t.Fatal(err)
	}
	var designs []Design
	for i, text := range texts {
		file := fmt.Sprintf("%c.nines", 'a'+i)
		if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
		a := analyzerOf(t, file, "")
		e, err := a.Evaluate(t.Context(), EvaluateOptions{Brief: true, OneRow: true})
		if err != nil {
			t.Fatal(err)
		}
		designs = append(designs, Design{Analyzer: a, Evaluation: e})
	}
	rows, err := CompareDesigns(t.Context(), designs, "shop")
	if err != nil {
		t.Fatal(err)
	}
	var notes []string
	for _, d := range UnevenNotes(t.Context(), designs, rows) {
		if d.Code == code {
			notes = append(notes, d.Summary, d.Help)
		}
	}
	return strings.Join(notes, " ")
}

// TestUnevenNotes checks which comparisons are uneven. Each limit follows from the formulas for series and parallel.
func TestUnevenNotes(t *testing.T) {
	const (
		shop    = "\nservice shop { needs db }"
		selfRun = "component db { fails every 9999h repair 1h }" + shop // down for 1e-4 of the time
		managed = "component db { availability 99.9% repair 1h }" + shop
		withCDN = "\ncomponent cdn { availability 99.95% }\nservice shop { needs db, cdn }"
		deploys = "\nservice shop { needs db  deploys 1/d bad 10% detect 1h rollback 1h }" // more downtime than any db
		above   = "b.nines would beat a.nines if the availability of db were above about 99.99 %."
	)
	for name, c := range map[string]struct {
		texts []string
		want  string // "" for no note
	}{
		"worse":          {[]string{selfRun, managed}, above},
		"no repair time": {[]string{selfRun, "component db { availability 99.9% }" + shop}, above},
		"unavailability": {[]string{selfRun, "component db { unavailability 1e-3 repair 1h }" + shop}, above},
		"param":          {[]string{selfRun, "param sla = 99.9% (99% to 99.99%)\ncomponent db { availability sla }" + shop}, above},
		"service":        {[]string{selfRun, "service db { availability 99.9% repair 1h }" + shop}, above},
		"inner service":  {[]string{selfRun, managed + "\nservice edge { needs shop }\nservice top { needs edge }"}, above},
		"better": {
			[]string{"component db { availability 99.999% }" + shop, selfRun},
			"b.nines would beat a.nines if the availability of db were below about 99.99 %.",
		},
		"pair": {
			[]string{selfRun, "component db { availability 90% }\nservice shop { needs any of db x 2 }"}, "db were above about 99 %.",
		},
		"in domains": {
			[]string{selfRun, "domain zone[2] { never fails\ncomponent db { availability 90% } }\nservice shop { needs any of zone.db }"},
			"zone.db were above about 99 %.",
		},
		"one line for two": {
			[]string{selfRun, "component db, mq { availability 99.9% }\nservice shop { needs db, mq }"}, "db and mq were above about 99.995 %.",
		},
		"no limit": {
			[]string{selfRun, "component db { availability 99.9% }\nservice shop { fails every 4999h repair 1h  needs db }"},
			"b.nines has more downtime than a.nines at any availability of db.",
		},
		"behind a shared SLA": {
			[]string{"component db { fails every 9999h repair 1h }" + withCDN, "component db { availability 99.9% }" + withCDN}, above,
		},
		"behind a renamed SLA": {
			[]string{
				"component db { fails every 9999h repair 1h }" + strings.ReplaceAll(withCDN, "cdn", "edge"),
				"component db { availability 99.9% }" + withCDN,
			},
			above,
		},
		"two SLAs like the shared one": {
			[]string{"component db { fails every 9999h repair 1h }" + withCDN, "component db { availability 99.95% }" + withCDN}, above,
		},
		"another SLA as large": {
			[]string{"component db { fails every 499h repair 1h }" + withCDN, "component db { availability 99.95% }" + shop},
			"db were below about 99.75",
		},
		"only a renamed SLA": {
			[]string{
				"component db { fails every 9999h repair 1h }" + strings.ReplaceAll(withCDN, "cdn", "edge"),
				"component db { fails every 99h repair 1h }" + withCDN,
			},
			"",
		},
		"used file": {[]string{selfRun, `use "lib.nines" as l  service shop { needs l.db }`}, "of l.db were above about 99.99 %."},
		"file used twice": {
			[]string{selfRun, `use "lib.nines" as x  use "lib.nines" as y[1]  service shop { needs x.db, y[1].db }`},
			"of x.db and y.db were above about 99.995 %.",
		},
		"three designs": {
			[]string{selfRun, managed, "component db { fails every 99999h repair 1h }" + shop},
			"b.nines would beat c.nines if the availability of db were above about 99.999 %.",
		},
		"behind shared deploys": {
			[]string{"component db { fails every 9999h repair 1h }" + deploys, "component db { availability 99.9% repair 1h }" + deploys}, above,
		},
		"renamed service with deploys": {
			[]string{
				"component db { fails every 9999h repair 1h }" + deploys,
				"component db { availability 99.9% repair 1h }" + strings.ReplaceAll(deploys, "shop", "web"),
			},
			above,
		},
		"a tiny SLA beside a longer repair": {
			[]string{
				"component db { fails every 99h repair 1h } component cdn { availability 99.999% } service shop { needs db, cdn }",
				"component db { fails every 99h repair 1.4h } component mq { fails every 9y repair 1h } service shop { needs db, mq }",
			},
			"",
		},
		"only an added SLA": {[]string{selfRun, "component db { fails every 9999h repair 1h }" + withCDN}, ""},
		"two SLAs":          {[]string{managed, "component db { availability 99.99% }" + shop}, ""},
		"two providers":     {[]string{managed, "component rds { availability 99.99% }\nservice shop { needs rds }"}, ""},
		"no SLA":            {[]string{selfRun, "component db { fails every 99h repair 1h }" + shop}, ""},
		"minor SLA":         {[]string{selfRun, "component db { fails every 99h repair 1h }" + withCDN}, ""},
		"only a shared SLA": {
			[]string{"component db { fails every 9999h repair 1h }" + withCDN, "component db { fails every 99h repair 1h }" + withCDN}, "",
		},
		"the same SLA with a spare": {
			[]string{managed, "component db { availability 99.9% repair 1h } standby pair { db x 2 switch 1m } service shop { needs pair }"}, "",
		},
		"never repaired": {[]string{"component db { fails every 1y }" + shop, managed}, ""},
	} {
		got := unevenText(t, "N240", c.texts...)
		if !strings.Contains(got, c.want) || c.want == "" && got != "" || strings.Count(got, "like for like") > 1 {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestIncidentNotes(t *testing.T) {
	shop := func(clauses string) string {
		return "component db { fails every 99h repair 1h }\nservice shop { needs db " + clauses + " }"
	}
	const deploys = "deploys 1/w bad 1% detect 5m rollback 5m"
	system := func(clauses string) string {
		return strings.Replace(shop(clauses), "shop", "api", 1) + "\nsystem shop = series(api, db)"
	}
	for want, all := range map[string][][]string{
		"favors b.nines: bad deploys or other incidents are counted only in a.nines.": {
			{shop(deploys), shop("")},
			{shop("fails every 1y repair 4h"), shop(""), shop("no deploys")},
			{shop("no deploys fails every 1y repair 4h"), shop("")},
			{system(deploys), system("")},
			{shop(deploys), shop("") + "\nservice jobs { needs db " + deploys + " }"},
		},
		"": {
			{shop(""), shop("")},
			{shop(deploys), shop(deploys)},
			{shop(deploys), shop("no deploys")},
			{shop(", pay") + "\nservice pay { availability 99.99% repair 30m }", shop("")},
		},
	} {
		for _, texts := range all {
			if got := unevenText(t, "N242", texts...); !strings.Contains(got, want) || want == "" && got != "" {
				t.Errorf("%q: got %q, want %q", texts, got, want)
			}
		}
	}
}

func TestBreakEven(t *testing.T) {
	near := func(x, margin float64) model.Value {
		return model.Value{Method: model.Approximate, Value: x, Bounded: true, Low: x - margin, High: x + margin}
	}
	for name, c := range map[string]struct {
		power, scale float64 // the downtime is 100 + scale * unavailability^power
		margin       float64 // of the downtime and of the goal
		goal, want   float64
		known        bool
	}{
		"single":           {power: 1, scale: 1e5, goal: 223, want: 1.2e-3, known: true},
		"pair":             {power: 2, scale: 1e6, goal: 1000, want: 0.03, known: true},
		"three":            {power: 3, scale: 1e12, goal: 8100, want: 2e-3, known: true},
		"below the guess":  {power: 1, scale: 1e7, goal: 150, want: 5e-6, known: true},
		"always worse":     {power: 1, scale: 1e5, margin: 1, goal: 97, known: true},
		"perhaps worse":    {power: 1, scale: 1e5, margin: 2, goal: 97},
		"never as bad":     {power: 1, scale: 100, goal: 160},
		"no effect":        {power: 1, goal: 200},
		"small errors":     {power: 1, scale: 1e5, margin: 4.9, goal: 200, want: 1e-3, known: true},
		"too large errors": {power: 1, scale: 1e5, margin: 5.1, goal: 200},
	} {
		calls := 0
		got, known := breakEven(func(down float64) (model.Value, bool) {
			if calls++; !(0 < down && down <= 0.5) {
				t.Errorf("%s: tried the unavailability %g", name, down)
			}
			return near(100+c.scale*math.Pow(down, c.power), c.margin), true
		}, near(c.goal, c.margin))
		if known != c.known || known && got != c.want || calls > 4 { // Two points give a power exactly.
			t.Errorf("%s: got %g and %t after %d evaluations", name, got, known, calls)
		}
	}
	if _, known := breakEven(func(float64) (model.Value, bool) { return model.Value{}, false }, near(1, 0)); known {
		t.Error("got a result without any downtime")
	}
}

// The replicas of a declaration count together. Deploys are listed failures, even if their service states an availability.
func TestStatedAndListedDowntime(t *testing.T) {
	a := analyzerOf(t, load.Stdin, `component db { unavailability 1e-5 repair 1h }
		component lb { fails every 100000h repair 3h }
		service shop { unavailability 4e-5 repair 1h  deploys 1/100000h bad 100% detect 1h rollback 4h  needs lb, all of db x 2 }`)
	found, err := a.Results(t.Context(), Question{Targets: []string{"shop"}, LongRun: true})
	if err != nil {
		t.Fatal(err)
	}
	c, _ := Design{Analyzer: a, Evaluation: &Evaluation{}}.contender(t.Context(), found.Results[0])
	for want, got := range map[float64]float64{2e-5: c.stated["db"], 6e-5: c.downtimeFrom(c.costliestFirst()), 3e-5 + 5e-5: c.unsharedListed(contender{})} {
		if !(math.Abs(got/model.Year/want-1) < 1e-3) {
			t.Errorf("got an unavailability of %g, want %g", got/model.Year, want)
		}
	}
}

func TestIsUnevenBeside(t *testing.T) {
	with := func(listed float64, stated map[string]float64) contender {
		c := contender{Design: Design{Analyzer: &Analyzer{Model: &compiled.Model{System: &model.System{}}}}, stated: stated}
		c.listed = map[string]float64{fmt.Sprint("own ", listed): listed, "shared": 1000 + listed}
		for name := range stated {
			c.System.Nodes = append(c.System.Nodes, model.Node{Name: name})
		}
		return c
	}
	type downtimes = map[string]float64
	for name, c := range map[string]struct {
		own, rival contender
		want       bool
	}{
		"mostly stated":        {with(9, downtimes{"db": 10}), with(1, nil), true},
		"mostly listed":        {with(11, downtimes{"db": 10}), with(1, nil), false},
		"two that add up":      {with(9, downtimes{"db": 5, "mq": 5}), with(1, nil), true},
		"a similar namesake":   {with(1, downtimes{"db": 10}), with(99, downtimes{"db": 14}), false},
		"another namesake":     {with(1, downtimes{"db": 10}), with(99, downtimes{"db": 16}), false},
		"a similar other name": {with(1, downtimes{"db": 14}), with(99, downtimes{"pg": 10}), false},
		"another other name":   {with(1, downtimes{"db": 16}), with(99, downtimes{"pg": 10}), true},
		"both have db":         {with(2, downtimes{"db": 10}), with(99, downtimes{"db": 1, "pg": 10}), false},
		"both have pg":         {with(2, downtimes{"db": 10, "pg": 1}), with(99, downtimes{"pg": 10}), true},
		"a stated rival":       {with(1, downtimes{"db": 10}), with(15, downtimes{"pg": 16}), false},
	} {
		if got := c.own.isUnevenBeside(c.rival); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
