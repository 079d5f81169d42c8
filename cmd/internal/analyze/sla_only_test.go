package analyze

import (
	"fmt"
	"math"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"nines/cmd/internal/input/load"
	"nines/cmd/internal/judge"
	"nines/model"
	"nines/model/modeltest"
)

// slaOnlyDesign returns a model whose parts have only an availability. `?` marks the place of each repair time.
func slaOnlyDesign(r *rand.Rand) string {
	pick := func(options ...string) string { return options[r.IntN(len(options))] }
	sla := func() string { return " { availability " + pick("99.5", "99.9", "99.99") + "%? }\n" }
	failover := pick("", " detect 30s", " detect 8m") + " switch " + pick("30s", "10m", "30m")
	text := "component edge" + sla() + "component vm" + sla() + "component a" + sla() + "component b" + sla()
	return text + pick(
		"standby db { a, b"+failover+pick("", " returns", " succeeds 95% else 30m")+" }\n",
		"quorum db { a x 3 elect 15s }\n",
		"service eu { needs a }  service us { needs b }  standby db { eu, us"+failover+" }\n",
		"service db { needs any of (a, b)"+failover+" }\n",
		"service db { runs a  needs b to start }\n",
		"service eu { needs a tolerates 15m }  service us { needs b }  standby db { eu, us"+failover+" }\n",
		"standby db { a x 2"+failover+"  needs b }\n",
	) + "service app { needs edge, db" + pick("", " tolerates 10m", " hits 30%") + "  runs vm x 2" +
		pick("", " health check every 30s fall 2", "  maintenance every 30d for 10m rolling") + " }\n"
}

// withRepairs writes a repair time in place of each `?`.
func withRepairs(text string, seconds func() float64) string {
	return regexp.MustCompile(`\?`).ReplaceAllStringFunc(text, func(string) string { return fmt.Sprintf(" repair %.0fs", seconds()) })
}

func unavailabilityOfApp(t *testing.T, text string) model.Value {
	t.Helper()
	a := analyzerOf(t, load.Stdin, text)
	if a.System == nil {
		t.Fatalf("refused: %v\n%s", a.Diagnostics, text)
	}
	found, err := a.Results(t.Context(), Question{Targets: []string{"app"}, LongRun: true})
	if err != nil {
		t.Fatal(err)
	}
	v, _ := found.Results[0].Find(model.Unavailability)
	return v
}

// TestSLAsAlone checks three laws: a model of availabilities opens, its value is that for `repair 1h`, and its range holds
// the value for any repair times from 5 minutes to 1 day.
func TestSLAsAlone(t *testing.T) {
	const slack = 1.02
	overlap := func(a, b model.Estimate) bool { return a.Low <= slack*b.High && b.Low <= slack*a.High }
	for seed := range uint64(modeltest.Cases(3, 16)) {
		r := rand.New(rand.NewPCG(seed, 1))
		text := slaOnlyDesign(r)
		got := unavailabilityOfApp(t, strings.ReplaceAll(text, "?", ""))
		usual := unavailabilityOfApp(t, withRepairs(text, func() float64 { return 3600 }))
		if !overlap(got.AsPrinted().Bounds(), usual.Bounds()) || got.AsPrinted().SpansCases() {
			t.Errorf("got %+v, but %+v with `repair 1h`:\n%s", got.AsPrinted(), usual, text)
		}
		for _, seconds := range []func() float64{
			func() float64 { return 300 * math.Pow(288, r.Float64()) },
			func() float64 { return []float64{300, 86400}[r.IntN(2)] },
		} {
			other := withRepairs(text, seconds)
			if v := unavailabilityOfApp(t, other); !overlap(got.Bounds(), v.Bounds()) {
				t.Errorf("the range %+v lacks %+v, of:\n%s", got.Bounds(), v.Bounds(), other)
			}
		}
	}
}

// TestRangeHoldsUnequalRepairs has models whose extremes need other repair times than the same for all, in minutes.
func TestRangeHoldsUnequalRepairs(t *testing.T) {
	const pairs = "component a { availability 99.9%? }  component b { availability 97%? }\n"
	for t, c := range modeltest.Rows(t, 1, []struct {
		text    string
		minutes [][2]float64
	}{
		{"standby app { a x 2  switch 1m  needs b }", [][2]float64{{5, 1440}, {1440, 5}}},
		{"standby x { a x 2  switch 10m }  standby y { b x 2  switch 10s }  service app { needs x tolerates 1m, y tolerates 10m }",
			[][2]float64{{5, 1440}, {1440, 5}}},
		{"standby x { a x 2  switch 3h }  standby y { b x 2  detect fixed(30m) switch 4h }  service app { needs x, y }",
			[][2]float64{{5, 30}}},
		{"service e { needs a tolerates 15m }  standby app { e x 2  switch 1h }  system other = b", [][2]float64{{15, 15}}},
		{"service x { needs any of a x 2 detect 30m }  standby y { b x 2  switch 4s }  service app { needs x tolerates 10m, y }",
			[][2]float64{{18, 5}}},
		{"service e { needs a }  service w { needs b }  standby app { e, w  detect 15m switch 1h }", [][2]float64{{15, 5}}},
		{"service e { runs 2 of b x 3 }  standby app { e x 2  detect 5m switch 1h }  system other = a", [][2]float64{{10, 10}}},
		{"standby x { a, b  switch 2m }  service app { needs x tolerates 10m }", [][2]float64{{5, 1440}}},
	}) {
		got := unavailabilityOfApp(t, strings.ReplaceAll(pairs+c.text, "?", ""))
		for _, minutes := range c.minutes {
			text := pairs + c.text
			for _, m := range minutes {
				text = strings.Replace(text, "?", fmt.Sprintf(" repair %gm", m), 1)
			}
			if v := unavailabilityOfApp(t, text).Bounds(); v.High < got.Low || v.Low > got.High || !got.SpansCases() {
				t.Errorf("the range %+v lacks %+v, of:\n%s", got.Bounds(), v, text)
			}
		}
	}
}

// reasonOf returns the status and the reason that `nines check` shows for the first requirement.
func reasonOf(t *testing.T, text string) (model.Status, string) {
	t.Helper()
	a := analyzerOf(t, load.Stdin, text)
	d, err := a.Decide(t.Context(), DecideOptions{NoFixes: true})
	if err != nil {
		t.Fatal(err)
	}
	a.SayWhereVerdictsTurn(t.Context(), d.Verdicts)
	return d.Verdicts[0].Status, d.Verdicts[0].Reason
}

// TestTurningPoint checks that the named outage length meets the requirement, and that one 10 % further on misses it.
func TestTurningPoint(t *testing.T) {
	units := map[string]float64{"min": 60, "h": 3600}
	for _, c := range []struct {
		text, want string
		beyond     float64
	}{
		{"component east, west { availability 99.75%? }  standby app { east, west  switch 10m }  slo app 99.95%",
			`met if east and west each fail at most about 2[3-5] times a year \((\S+) (min) per outage\)`, 1 / 1.1},
		{"component q { availability 99.9%? }  shock every 9y hits q each 9% repair 1s\n" +
			"service app { needs q tolerates 2h }  slo app 99.95%",
			`met if outages of q last at most about (\S+) (h) on average`, 1.1},
	} {
		status, reason := reasonOf(t, strings.ReplaceAll(c.text, "?", ""))
		match := regexp.MustCompile(c.want).FindStringSubmatch(reason)
		if status != model.Undecided || match == nil {
			t.Fatalf("%s: got %s: %s", c.text, status, reason)
		}
		length, _ := strconv.ParseFloat(match[1], 64)
		for factor, want := range map[float64]model.Status{1: model.Pass, c.beyond: model.Fail} {
			text := withRepairs(c.text, func() float64 { return factor * length * units[match[2]] })
			if got, _ := reasonOf(t, text); got != want {
				t.Errorf("%s: got %s, want %s after %q", text, got, want, reason)
			}
		}
	}
}

// With equal repair times, half of the outages take 1 minute and half take 30. Other times give any mean between those.
func TestMeanOutageWithUnequalRepairs(t *testing.T) {
	const text = `component a, b { availability 99.99% }
		standby fast { a x 2  switch 1m }
		standby slow { b x 2  switch 30m }
		service app { needs fast, slow }
		require app.mean_outage <= `
	for limit, want := range map[string]model.Status{
		"5m":  model.Undecided,
		"20m": model.Undecided,
		"1h":  model.Pass,
		"10s": model.Undecided,
	} {
		if got, reason := reasonOf(t, text+limit); got != want {
			t.Errorf("%s: got %s (%s), want %s", limit, got, reason, want)
		}
	}
	const single = "component a { availability 99.99% }  standby app { a x 2  switch 30m }  require app.mean_outage <= 5m"
	if got, _ := reasonOf(t, single); got != model.Fail {
		t.Errorf("with one part that lacks a time: got %s, want a miss", got)
	}
}

// A summary prints the same for a service that it only lists, but spares its cases.
func TestListedServicesNeedNoRange(t *testing.T) {
	const text = `component a, b, c { availability 99% }
		standby x { a x 2  switch 1m }  standby y { b x 2  switch 1m }
		service inner { needs x }  service required { needs y }  service app { needs inner, required, c }
		slo app 9%  slo required 9%`
	for _, brief := range []bool{false, true} {
		e, err := analyzerOf(t, load.Stdin, text).Measures(t.Context(), EvaluateOptions{Brief: brief})
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{"inner", "required", "app"} {
			v, _ := judge.ResultOf(e.Results, name).Find(model.Unavailability)
			if v.SpansCases() == (brief && name == "inner") || v.AsPrinted().Method != model.Exact {
				t.Errorf("%s, brief %t: got %+v", name, brief, v)
			}
		}
	}
}
