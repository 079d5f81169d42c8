package live

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model/modeltest"
)

func paramsOf(text string) []Param {
	params, _ := findParams(dsl.Parse("m", []byte(text)).Statements("m"), []byte(text))
	return params
}

// TestParams checks which quantities get a slider, with their names and positions.
func TestParams(t *testing.T) {
	const text = `component db "Base 3" { fails disk every 120d repair 1h30m }  # 7
param ünd = 20m (10m to 1h)  # 5 of them
param sum = ünd * 2
domain eu { component é[2] { availability 99.9% repair ünd } }
service s {
  runs 1 of db x 2  needs eu.é[1] else db covers 80%  hours mon-fri 08:00-18:00
  deploys twice a week bad 2% detect ünd rollback ünd
  maintenance sun 02:00-04:00
  maintenance every 4w on sat 20:00 for 1h
  needs mix(70% db, 30% eu.é[2])
  answers in 40ms
  require availability >= 99%
}
standby pair { db x 2 backup every 1d restore 2h serves 50% for 5m }
common cause 5% among db, eu.é
require s.availability >= 99%
scenario "slow" { ünd = 1h }`
	want := []string{
		"ünd () [20m (10m to 1h)]",
		"db: fails disk every (fails) [120d]", "db: repair (repair) [1h30m]",
		"é: number (x) [2]", "é: availability (availability) [99.9%]",
		"s: number needed (of) [1]", "s: number of db (x) [2]", "s: covers (covers) [80%]", "s: bad (bad) [2%]",
		"s: maintenance for (maintenance) [1h]", "s: answers in (answers) [40ms]",
		"pair: number of db (x) [2]", "pair: backup every (backup) [1d]", "pair: restore (restore) [2h]",
		"pair: serves (serves) [50%]", "pair: serves for (serves) [5m]",
		"common cause (common) [5%]",
	}
	var got []string
	for i, p := range paramsOf(text) {
		source := string([]rune(strings.Split(text, "\n")[p.Line-1])[p.Column-1 : p.EndColumn-1])
		got = append(got, fmt.Sprintf("%s (%s) [%s]", p.Name, p.Keyword, source))
		if p.Stops[p.At].Text != source || p.Declared != (i == 0) {
			t.Errorf("%+v", p)
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s", strings.Join(got, "\n"))
	}
}

func TestNamesakes(t *testing.T) {
	const text = `component a { fails disk every 1y repair 1h  fails cpu every 2y repair 2h
  fails fan every 3y repair 3h }
common cause 5% among a, b
common cause 1% among a, c`
	want := []string{
		"a: fails disk every", "a: repair (no. 1 on line 1)", "a: fails cpu every", "a: repair (no. 2 on line 1)",
		"a: fails fan every", "a: repair (line 2)", "common cause (line 3)", "common cause (line 4)",
	}
	moved := paramsOf("\n" + text)
	var got []string
	for i, p := range paramsOf(text) {
		got = append(got, p.Name)
		if moved[i].Key != p.Key {
			t.Errorf("the key %q becomes %q a line further down", p.Key, moved[i].Key)
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}

// A slider never shows a factor as if it were the whole value.
func TestValueOfProduct(t *testing.T) {
	for quantity, want := range map[string]string{
		"1y / 0.00405":              "1y / 0.00405",
		"(1h) * 2 / (n + 1)":        "1h * 2 / (n + 1)",
		"2/w * 3":                   "2/w * 3",
		"1y / 0.004 (100y to 300y)": "1y / 0.004",
	} {
		p := paramsOf("param t = " + quantity)[0]
		_, operations, _ := strings.Cut(want, " ")
		if p.Stops[p.At].Value != want || !strings.HasSuffix(p.Stops[0].Value, operations) {
			t.Errorf("%s: got %+v and %+v", quantity, p.Stops[p.At], p.Stops[0])
		}
	}
}

func TestTooManyParams(t *testing.T) {
	text := "service s { never fails }\n"
	for i := range maxParams {
		text += fmt.Sprintf("param p%d = 1h\n", i)
	}
	for _, last := range []string{"", "param last = 1h"} {
		if a := answerTo(text + last); a.MoreParams != (last != "") || len(a.Params) != maxParams {
			t.Errorf("got %d sliders, and more is %v", len(a.Params), a.MoreParams)
		}
	}
}

// TestStops checks both ends of the first slider of each model.
func TestStops(t *testing.T) {
	for _, test := range []struct{ text, first, last string }{
		{"param t = 1h (30m to 3h)", "6m (3m to 18m)", "10h (5h to 1.25d)"},
		{"param t = 1h..12h", "6m..1.2h", "10h..5d"},
		{"param t = 1h30m", "10m", "15h"},
		{"param t = 30 days", "3d", "300d"},
		{"param t = 0s", "0s", "1.5m"},
		{"param t = 25m / 2", "2.5m / 2", "4h / 2"},
		{"param t = (1h) * 2", "(6m) * 2", "(10h) * 2"},
		{"param t = 1h (0s to 2h)", "6m (0ms to 12m)", "10h (0ms to 20h)"},
		{"param t = 2/w (1/mo to 1/d)", "0.2/w (0.1/mo to 0.1/d)", "20/w (10/mo to 10/d)"},
		{"param t = 0.5/y", "0.05/y", "5/y"},
		{"param t = 200 rps", "20 rps", "2000 rps"},
		{"param t = $40k/mo", "$4000/mo", "$400000/mo"},
		{"param t = 99.9%", "99%", "99.99%"},
		{"param t = 0.999", "0.99", "0.9999"},
		{"param t = 100%", "90%", "100%"},
		{"param t = 20%", "2%", "100%"},
		{"param t = 3 nines", "1 nines", "5 nines"},
		{"param t = 50% (20% to 80%)", "5% (1.29% to 17.4%)", "80% (50% to 94.12%)"}, // the odds stay 4 times apart
		{"param t = 99% (1 nines to 99.9%)", "90% (0.259 nines to 98.92%)", "99.9% (1.96 nines to 99.99009%)"},
		{"param t = 0.5 (0.2 to 3)", "0.05 (0.02 to 0.3)", "5 (2 to 30)"},
		{"param t = 3", "1", "10"},
		{"param t = 100", "1", "200"},
		{"service s { fails 3 times a year }", "0.3 times a year", "30 times a year"},
		{"service s { fails 2/y }", "0.2/y", "20/y"},
		{"service s { fails every lognormal(median 4h, p99 20h) }", "lognormal(median 25m, p99 2.09h)", "lognormal(median 1.5d, p99 7.5d)"},
		{"service s { fails every weibull(shape 2, mean 1y) }", "weibull(shape 2, mean 40d)", "weibull(shape 2, mean 10y)"},
		{"service s { runs 2 of pod x 3 }", "1", "10"},
	} {
		params := paramsOf(test.text)
		if len(params) == 0 {
			t.Errorf("%s has no slider", test.text)
			continue
		}
		stops := params[0].Stops
		if first, last := stops[0].Text, stops[len(stops)-1].Text; first != test.first || last != test.last {
			t.Errorf("%s: got %s to %s", test.text, first, last)
		}
	}
	if rate := paramsOf("param t = 3 per week")[0]; rate.Stops[0].Value != "0.3/w" || rate.Stops[0].Text != "0.3 per week" {
		t.Errorf("got %+v", rate)
	}
	for _, value := range []string{"1h (low to 2h)", "mon-fri 08:00-18:00", "1e99y", "100% - 1%"} {
		if params := paramsOf("param t = " + value); len(params) > 0 {
			t.Errorf("%s has the slider %+v", value, params)
		}
	}
}

// Every stop gives a valid range, however narrow it is, and the stops rise.
func TestStopsKeepRangesValid(t *testing.T) {
	for _, value := range []string{
		"1h (59.99m to 60.01m)", "1h (60m to 61m)", "7d (1h to 1w)", "1mo (30d to 31d)", "99.95% (99.949% to 99.951%)",
		"0.999 (99% to 4 nines)", "30% (0.001% to 99.999%)", "500 FIT (0.001/y to 501 FIT)", "1e-7 (1e-8 to 1e-6)",
	} {
		text := "service s { never fails }\nparam t = " + value
		p := paramsOf(text)[0]
		last := math.Inf(-1)
		for _, stop := range p.Stops {
			sys, problems := dsl.Load("m", []byte(edited(text, Edit{Place: p.Place, Text: stop.Text})), dsl.Options{})
			if sys == nil || sys.Params[0].Value <= last {
				t.Fatalf("%s becomes %s: %+v", value, stop.Text, problems)
			}
			last = sys.Params[0].Value
		}
	}
}

// In the examples, both ends of every slider that is no count give a model that parses, and nearly all of them a valid
// one. The others contradict another number.
func TestSlidersOfExamples(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	files, _ := filepath.Glob("../../../../examples/*.nines")
	var tried, invalid int
	for _, file := range files {
		text, _ := os.ReadFile(file)
		if sys, _ := dsl.Load("m", text, dsl.Options{}); sys == nil { // it uses other files
			continue
		}
		var parser dsl.Parser
		isTaken := map[string]bool{}
		for _, p := range paramsOf(string(text)) {
			if isTaken[p.Name] {
				t.Errorf("%s: two sliders have the name %q", filepath.Base(file), p.Name)
			}
			isTaken[p.Name] = true
			if p.IsLimited {
				continue
			}
			for _, stop := range []Stop{p.Stops[0], p.Stops[len(p.Stops)-1]} {
				tried++
				moved := []byte(edited(string(text), Edit{Place: p.Place, Text: stop.Text}))
				if sys, problems := parser.Parse("m", moved).Load(dsl.Options{}); sys == nil {
					invalid++
					t.Logf("%s: %s = %s: %s", filepath.Base(file), p.Name, stop.Text, problems[0].Summary)
					if formatted, _ := dsl.Format("m", moved); formatted == nil {
						t.Error("that is a syntax error")
					}
				}
			}
		}
	}
	if tried == 0 || invalid > 0 {
		t.Errorf("%d of %d models are invalid", invalid, tried)
	}
}
