package analyze

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/analyze/gate"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/judge"
	"nines/model"
)

func checkOf(t *testing.T, text string, opts CheckOptions) []model.Verdict {
	t.Helper()
	opts.NoFixes = true
	c, err := analyzerOf(t, load.Stdin, text).Check(t.Context(), opts)
	if err != nil || c.HasErrors {
		t.Fatalf("%s: %v, %v", text, err, c)
	}
	return c.Verdicts
}

func statusesOf(verdicts []model.Verdict) (statuses []model.Status) {
	for _, v := range verdicts {
		statuses = append(statuses, v.Status)
	}
	return statuses
}

// TestOpenReadings gives each open statement limits that all, some and none of its readings meet. The value is that of the
// confirmed model in any case, and so is the verdict if the readings agree.
func TestOpenReadings(t *testing.T) {
	const (
		office = " hours mon-fri 08:00-18:00 }"
		parts  = "component a, b, c { fails every 30d repair 1h }\n"
	)
	for _, c := range []struct {
		code, design, requirement string
		met, open, missed         string
	}{
		// 260.7 * 2 % * 15 min is 78 min, of which 23 min fall in the hours.
		{"N324", "service s { deploys 5/w bad 2% detect 5m rollback 10m" + office, "s.downtime <= %s/y", "80m", "45m", "20m"},
		// The failures cost 3.6 h in the hours, and the maintenance 52 h.
		{"N333", "service s { needs a  maintenance every 1w for fixed(1h)" + office, "s.downtime <= %s/y", "60h", "50h", "3h"},
		// Each alone fits into 100 h.
		{"N324", "service s { deploys 5/w downtime 20m  maintenance every 1w for fixed(15m)" + office, "s.downtime <= %s/y", "110h", "95h", "20h"},
		{"W170", "service s { needs a  hours sat, sun 10:00-16:00 }", "s.downtime <= %s/y", "3h", "1h", "30m"},
		{"W170", "service s { needs a and b or c }", "s.downtime <= %s/y", "13h", "1h", "1m"},
		{"W170", "service s { needs a and b or c }", "s survives %s", "b", "a", ""},
		{"W170", "service s { needs a  sla 99% }", "s.downtime <= %s/y", "5d", "1d", "1h"},
	} {
		for limit, want := range map[string]model.Status{c.met: model.Pass, c.open: model.Undecided, c.missed: model.Fail} {
			if limit == "" {
				continue
			}
			requirement := "\nrequire " + fmt.Sprintf(c.requirement, limit)
			v := checkOf(t, parts+c.design+requirement, CheckOptions{})[0]
			confirmed := checkOf(t, parts+c.design+" # nines: ignore "+c.code+requirement, CheckOptions{})[0]
			if v.Status != want || (v.Help != "") != (want == model.Undecided) || confirmed.Status == model.Undecided {
				t.Errorf("%s%s: got %s (%s), want %s; confirmed: %s", c.design, requirement, v.Status, v.Reason, want, confirmed.Status)
			}
			if v.Value != nil && *v.Value != *confirmed.Value {
				t.Errorf("%s%s: got the value %+v, want %+v", c.design, requirement, *v.Value, *confirmed.Value)
			}
		}
	}
}

// TestReadingsOfOtherServices checks that a verdict is compared with its own reading, and not with that of a neighbor.
func TestReadingsOfOtherServices(t *testing.T) {
	got := statusesOf(checkOf(t, `deploys 5/w bad 2% detect 5m rollback 10m
		service day { never fails  hours 01:00-23:00 }
		service night { never fails  hours 20:00-06:00 }
		require day.downtime <= 2h/y
		require night.downtime <= 45m/y`, CheckOptions{}))
	if want := []model.Status{model.Pass, model.Undecided}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// TestOpenPeriod has a trading day, which is free of outages with about exp(-9/720) = 98.8 %, or 99.7 % from midnight.
func TestOpenPeriod(t *testing.T) {
	got := statusesOf(checkOf(t, `component server { fails every 30d repair 1h }
		service s { needs server  hours mon-fri 08:00-17:00 }
		require s.reliability(9h) >= 95%
		require s.reliability(9h) >= 99.3%
		require s.reliability(9h) >= 99.99%
		require s.reliability(1w) >= 80%`, CheckOptions{}))
	if want := []model.Status{model.Pass, model.Undecided, model.Fail, model.Pass}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// TestSLAAsTarget has services with 99.86 %, apart from their `sla`.
func TestSLAAsTarget(t *testing.T) {
	const text = `component db { fails every 30d repair 1h }
		service modest { needs db  sla 99.8% }
		service bold { needs db  sla 99.9% }
		slo modest 99%`
	verdicts := checkOf(t, text, CheckOptions{})
	if got := statusesOf(verdicts); !slices.Equal(got, []model.Status{model.Undecided, model.Pass}) {
		t.Fatalf("got %v, want only the sla of bold before the SLO", got)
	}
	if v := verdicts[0]; v.Requirement.Pos.Line != 3 || !judge.NearlyEqual(v.Value.Value, 720.0/721) || !strings.Contains(v.Help, "`slo`") {
		t.Errorf("got %+v with %+v", v, v.Value)
	}
	const withDeploys = `service api { deploys 5/w bad 2% detect 5m rollback 10m }
		service front { needs api  hours mon-fri 08:00-18:00  sla 99.96% }`
	if got := statusesOf(checkOf(t, withDeploys, CheckOptions{})); !slices.Equal(got, []model.Status{model.Undecided}) {
		t.Errorf("got %v for an sla that is missed if all deploys fall in the hours", got)
	}
	a := analyzerOf(t, load.Stdin, text)
	a.Targets = []string{"modest"}
	if c, err := a.Check(t.Context(), CheckOptions{}); err != nil || len(c.Verdicts) != 1 {
		t.Errorf("got %+v and %v, want only the verdict on the selected service", c.Verdicts, err)
	}
}

// TestChanceInAllReadings has a requirement that both readings meet with the usual value of a param. But in the other
// reading, it is missed if more than 2.3 % of the deploys are bad.
func TestChanceInAllReadings(t *testing.T) {
	const text = `param share = 2%% (1%% to 4%%)
		service s { deploys 5/w %s bad share detect 5m rollback 10m  hours mon-fri 08:00-18:00 }
		require s.downtime <= 90m/y`
	roomy := strings.Replace(fmt.Sprintf(text, ""), "90m", "20h", 1)
	if v := checkOf(t, roomy, CheckOptions{Sure: 0.99})[0]; v.Status != model.Pass {
		t.Errorf("with room: got %s (%s)", v.Status, v.Reason)
	}
	for factor, want := range map[string]model.Status{"": model.Undecided, "* 1": model.Pass} {
		if v := checkOf(t, fmt.Sprintf(text, factor), CheckOptions{Sure: 0.9})[0]; v.Status != want {
			t.Errorf("with %q: got %s (%s), want %s", factor, v.Status, v.Reason, want)
		}
	}
}

// TestChangeInAllCases changes a pool in zones without a repair time. Each of their outages costs a third of the requests
// until the health check fails, and there are 315 a year if they last 5 minutes, 26 with an hour and 1 with a day.
func TestChangeInAllCases(t *testing.T) {
	design := func(repair, every, db string) string {
		return "domain zone[3] { availability 99.9% " + repair + " }\ncomponent pod { fails every 1000y repair 1h }\n" +
			"component db { fails every 180d repair " + db + " }\n" +
			"service api { runs pod x 3 in zone health check every " + every + " fall 3  needs db }"
	}
	condition := gate.Condition{Measure: model.Availability, Direction: gate.Drops, MaxDowntime: 20 * 60}
	before := design("", "10s", "30m")
	for _, c := range []struct {
		name, after string
		want        gate.Reason
	}{
		{"a slower check", design("", "20s", "30m"), gate.Unknown},
		{"a faster check", design("", "2s", "30m"), gate.False},
		{"a slightly longer repair", design("", "10s", "32m"), gate.False},
		{"a much longer repair", design("", "10s", "50m"), gate.True},
		{"a vendor instead", "component vendor { availability 99.9905% repair 1h }\nservice api { needs vendor }", gate.False},
		{"a vendor that is better in one case", "component vendor { availability 99.983% repair 1h }\nservice api { needs vendor }", gate.Unknown},
		{"a slower check with the missing time", design("repair 1h", "20s", "30m"), gate.False},
	} {
		comparison, _ := compareBriefly(t, before, c.after)
		if f := condition.Check(&comparison.Changes, nil); f.Reason != c.want || (f.Help != "") != (c.want == gate.Unknown) {
			t.Errorf("%s: got %+v, want the reason %d", c.name, f, c.want)
		}
	}

	// The detection takes 25 s longer, less the share of the outages that end before it does.
	comparison, _ := compareBriefly(t, before, design("", "20s", "30m"))
	change := comparison.Effects["api"].Paired[model.Downtime]
	const perOutage = 25.0 / 3
	if low, high := 1.095*perOutage, 315*perOutage; change.Low < 0.9*low || change.Low > 1.1*low || change.High < 0.8*high || change.High > high {
		t.Errorf("got a change of %+v seconds a year, want about %.0f to %.0f", change.Estimate, low, high)
	}
}

// TestChangeInAllReadings changes deploys, each of which a week costs 4.7 min a year, or 15.6 min if all fall in the hours.
func TestChangeInAllReadings(t *testing.T) {
	design := func(rate string) string {
		return "service api { deploys " + rate + " bad 2% detect 5m rollback 10m  hours mon-fri 08:00-18:00 }\nrequire api.downtime <= 45m/y"
	}
	rises := gate.Condition{Measure: model.Downtime, Direction: gate.Rises, MaxDowntime: 20 * 60}
	breaks := gate.Condition{Text: gate.RequirementBreaks}
	for _, c := range []struct {
		before, after string
		rises, breaks gate.Reason
	}{
		{"5/w", "6/w", gate.False, gate.False},
		{"5/w", "7/w", gate.Unknown, gate.False},
		{"5/w", "12/w", gate.True, gate.Unknown},
		{"2/w", "3/w", gate.False, gate.Unknown},
		{"5/w * 1", "7/w * 1", gate.False, gate.False},
	} {
		comparison, _ := compareBriefly(t, design(c.before), design(c.after))
		for condition, want := range map[gate.Condition]gate.Reason{rises: c.rises, breaks: c.breaks} {
			if f := condition.Check(&comparison.Changes, nil); f.Reason != want {
				t.Errorf("%s to %s: got %+v, want the reason %d", c.before, c.after, f, want)
			}
		}
	}
}

// TestChangeBesideOtherEdits checks that an edit elsewhere neither hides a doubt nor causes one.
func TestChangeBesideOtherEdits(t *testing.T) {
	service := func(name, rate, hours string) string {
		return "service " + name + " { deploys " + rate + " bad 2% detect 5m rollback 10m  hours mon-fri " + hours + " }\n"
	}
	pool := func(name, repair string) string {
		return fmt.Sprintf("domain %[1]s-zone[3] { availability 99.9%% %[2]s }\ncomponent %[1]s-pod { fails every 1000y repair 1h }\n"+
			"service %[1]s { runs %[1]s-pod x 3 in %[1]s-zone health check every 10s fall 3 }\n", name, repair)
	}
	rises := gate.Condition{Measure: model.Downtime, Direction: gate.Rises, MaxDowntime: 20 * 60}
	for _, c := range []struct {
		name, before, after string
		want                gate.Reason
	}{
		{"more deploys and longer hours", service("x", "5/w", "08:00-18:00"), service("x", "7/w", "08:00-18:30"), gate.Unknown},
		{"shorter hours", service("x", "5/w", "08:00-18:00"), service("x", "5/w", "08:00-13:00"), gate.False},
		{"a neighbor gets the same hours", service("x", "1/y", "09:00-17:00") + service("y", "5/w", "08:00-18:00"),
			service("x", "1/y", "08:00-18:00") + service("y", "4/w", "08:00-18:00"), gate.False},
		{"a neighbor gets its repair time", pool("x", "") + pool("y", ""),
			"service x { availability 99.994% repair 1h }\n" + pool("y", "repair 1h"), gate.Unknown},
	} {
		comparison, _ := compareBriefly(t, c.before, c.after)
		if f := rises.Check(&comparison.Changes, nil); f.Reason != c.want {
			t.Errorf("%s: got %+v, want the reason %d", c.name, f, c.want)
		}
	}
}

// TestChangeOfUnknownStarts changes an input on which no case of the spares depends.
func TestChangeOfUnknownStarts(t *testing.T) {
	const text = `component grid { availability 90%% repair 1h }
		component a, b { fails to start 20%% }
		common cause %s among a, b
		service s { needs grid else a else b }`
	comparison, _ := compareBriefly(t, fmt.Sprintf(text, "1%"), fmt.Sprintf(text, "90%"))
	drops := gate.Condition{Measure: model.Availability, Direction: gate.Drops, MaxDowntime: 60}
	if f := drops.Check(&comparison.Changes, nil); f.Reason != gate.Unknown {
		t.Errorf("got %+v", f)
	}
}

// TestNestedChoiceBehindMaintenance has two spares, neither of which starts after 1 % of the grid's failures. Its
// maintenance adds no downtime.
func TestNestedChoiceBehindMaintenance(t *testing.T) {
	const text = `component grid { fails every 10y repair 3h  maintenance every 30d for 2h }
		component a, b { fails to start 10%% }
		service hall { needs %s }
		require hall.downtime <= 5m/y`
	// Seconds per year. A failure during maintenance needs no start, because a spare already runs.
	const unplanned = 3.0 / 10 * 3600 * (1 - 2.0/(30*24))
	for _, choice := range []string{"grid or any of a x 2", "grid else a else b"} {
		v := checkOf(t, fmt.Sprintf(text, choice), CheckOptions{})[0]
		if v.Status != model.Pass || math.Abs(v.Value.Value/(0.01*unplanned)-1) > 1e-3 {
			t.Errorf("%s: got %s with %+v", choice, v.Status, v.Value)
		}
	}
}

// A direct spare is sure to start for maintenance, also if other choices have the same primary.
func TestDirectSpareOfSharedPrimary(t *testing.T) {
	const text = `component grid { fails every 1y repair 3h  maintenance every 30d for 2h }
		component a, b { fails to start 10% }
		service hall { needs grid else a }
		require hall.downtime <= 1h/y
		`
	alone := checkOf(t, text, CheckOptions{})[0].Value.Value
	for _, other := range []string{"grid else b", "grid else a else b"} {
		v := checkOf(t, text+"service shed { needs "+other+" }", CheckOptions{})[0]
		if v.Status != model.Pass || math.Abs(v.Value.Value/alone-1) > 1e-3 {
			t.Errorf("beside %s: got %s with %+v, want %g", other, v.Status, v.Value, alone)
		}
	}
}

// TestAllCommandsHaveOneRange checks that the range of a share of windows does not depend on who asks.
func TestAllCommandsHaveOneRange(t *testing.T) {
	const text = `domain site { availability 99.9% }
		component pod in site { fails restart every 20d repair 1m }
		service api { runs pod x 3 health check every 10s fall 3 }
		require api.availability >= 99% in 30d with 97%`
	checked := checkOf(t, text, CheckOptions{})[0]
	e, err := analyzerOf(t, load.Stdin, text).Evaluate(t.Context(), EvaluateOptions{Brief: true, OneRow: true})
	if err != nil {
		t.Fatal(err)
	}
	for _, v := range []model.Verdict{checked, e.Verdicts[0]} {
		// The mean downtime is a little over a tenth of the budget.
		if v.Status != model.Undecided || !v.Value.SpansCases() || v.Value.Low < 0.88 || v.Value.Low > 0.9 {
			t.Errorf("got %s with %+v", v.Status, *v.Value)
		}
	}
}

// Only the `sla` is implied, whatever shares its line or its column.
func TestSLABesideMissedRequirements(t *testing.T) {
	const service = "service s { needs db  "
	text := "slo s 99.95%\n" + service + "sla 99.9% }  slo s 99.96%\n" + strings.Repeat(" ", len(service)) + "slo s 99.97%\n" +
		"component db { fails every 30d repair 1h }"
	want := []model.Status{model.Fail, model.Fail, model.Undecided, model.Fail}
	for _, quick := range []bool{false, true} {
		if got := statusesOf(checkOf(t, text, CheckOptions{DecideOptions: DecideOptions{Quick: quick}})); !slices.Equal(got, want) {
			t.Errorf("quick %t: got %v, want %v", quick, got, want)
		}
	}
}
