package judge

import (
	"strings"
	"testing"

	"nines/model"
)

// changesOf returns the changes between two models whose last service has a value of m, and the same unavailability.
func changesOf(t *testing.T, old, changed string, m model.Measure) (*Changes, Pair) {
	version := func(text string) *Version {
		sys := load(t, text)
		r := model.Result{Target: sys.Targets[len(sys.Targets)-1], Values: []model.Value{exact(model.Unavailability, 0.1)}}
		value := exact(m, 0.5)
		if m.TakesTime() {
			value.At = sys.Mission
		}
		if m != model.Takeovers && (!IsMoney(m) || r.Target.Money != nil) {
			r.Values = append(r.Values, value)
		}
		return &Version{System: sys, Results: []model.Result{r}}
	}
	c := &Changes{Before: version(old), After: version(changed), Edited: true}
	return c, c.Pairs()[0]
}

func shopWith(clauses string) string { return "service shop { needs db " + clauses + " }\n" }

func TestRedefines(t *testing.T) {
	const hours, priced = "hours mon 09:00-17:00", "costs 5/mo"
	for _, test := range []struct {
		old, new      string
		changed, kept model.Measure
	}{
		{shop, shopWith(hours), model.Downtime, model.Availability},
		{shop, shopWith(hours), model.Outages, model.TimeUp},
		{shop, shopWith("up at 50%"), model.TimeUp, model.Downtime},
		{shop, shopWith("up at 50%"), model.MTTF, model.Availability},
		{shop, shop + "mission 1d", model.Reliability, model.MTTF},
		{shop, shop + "mission 1d", model.IntervalAvailability, model.Availability},
		{shopWith(priced) + "currency EUR", shopWith(priced) + "currency JPY", model.RunningCost, model.Availability},
		{shopWith(priced) + "currency EUR", shopWith(priced) + "currency EUR", "", model.RunningCost},
		{shopWith(priced), shopWith(priced) + "currency EUR", "", model.RunningCost},
		{shopWith(priced) + "currency EUR", shopWith(priced), "", model.RunningCost},
		{shop, shopWith(priced), "", model.RunningCost},
		{shopWith(priced), shop, "", model.RunningCost},
	} {
		for m, want := range map[model.Measure]bool{test.changed: test.changed != "", test.kept: false} {
			if c, p := changesOf(t, db+test.old, db+test.new, m); (c.Redefinition(p, m) != "") != want {
				t.Errorf("%+v: wrong for %q", test, m)
			}
		}
	}
}

func TestHiddenChange(t *testing.T) {
	const (
		tax  = "component tax { availability 99% }\n"
		lb   = "component lb { never fails costs 5/mo }\n"
		pair = db + "standby pair { db x 2 switch 1m }\nservice shop { needs pair }"
	)
	for _, test := range []struct {
		old, new        string
		measure         model.Measure
		hidden, ifWorse bool // with the same downtime, and with more
	}{
		{db + shop, vendor + shop, model.Outages, true, true},
		{db + shop, vendor + shop, model.Availability, false, false},
		{vendor + shop, vendor + shop, model.Outages, false, true},
		{vendor + shop, vendor + tax + shopWith(", tax"), model.Outages, true, true},
		{vendor + shopWith("recovers in 1h"), vendor + shopWith("recovers in 2h"), model.Downtime, true, true},
		{vendor + shopWith("recovers in 2h"), vendor + shopWith("recovers in 1h"), model.Downtime, false, true},
		{vendor + shop, vendor + shopWith("tolerates 1m"), model.Availability, false, false},
		{db + shop, db + shopWith("x 2"), model.RunningCost, true, true},
		{db + shop, db + shopWith("x 2"), model.Downtime, false, false},
		{db + shop, db + shop, model.RunningCost, false, false},
		{db + lb + shopWith(", lb"), db + lb + shopWith(", lb"), model.RunningCost, false, false},
		{lb + "service shop { runs lb x 1 }", lb + "service shop { runs lb x 2 }", model.RunningCost, false, false},
		{pair, pair, model.Takeovers, true, true},
		{pair, pair, model.Failures, false, false},
		{db + shop, db + shop, model.Takeovers, false, false},
	} {
		c, p := changesOf(t, test.old, test.new, test.measure)
		check := func(when string, want bool) {
			if help := c.HiddenChange(p, test.measure); (help != "") != want {
				t.Errorf("%+v %s: got %q", test, when, help)
			}
		}
		check("as it is", test.hidden)
		c.After.Results[0].Values[0].Value *= 2
		check("with more downtime", test.ifWorse)
		p.Untouched = true
		check("untouched", test.hidden && test.measure == model.RunningCost)
		c.Edited = false
		check("without an edit", false)
	}
}

func TestUncheckedLoad(t *testing.T) {
	const loaded = "component pod { availability 99% capacity 9 rps }\ncomponent db { availability 99% capacity 8 rps }\n" +
		"service shop { demand 7 rps capacity 99 rps runs pod x 2 needs db }"
	for _, test := range []struct{ from, to, want string }{
		{"x 2", "x 3", ""},
		{"needs db", "", ""},
		{"pod", "vm", ""},
		{"capacity 8 rps", "", "on db is"},
		{"capacity 99 rps", "", "on shop is"},
		{"demand 7 rps", "", "on db, pod and shop is"},
	} {
		c, p := changesOf(t, loaded, strings.ReplaceAll(loaded, test.from, test.to), model.Downtime)
		if o, found := c.UncheckedLoad(p); found != (test.want != "") || !strings.Contains(o.Reason, test.want) {
			t.Errorf("%+v: got %q", test, o.Reason)
		}
	}
	for m, want := range map[model.Measure][2]bool{
		"":                {true, true},
		model.Downtime:    {true, true},
		model.RPO:         {true, false},
		model.Durability:  {true, false},
		model.RunningCost: {false, false},
	} {
		if got := [2]bool{Omission{}.Affects(m), Omission{OfRequests: true}.Affects(m)}; got != want {
			t.Errorf("an omission, and one of requests, affect %q: %v", m, got)
		}
	}
}

func TestUnknownStartsHideChanges(t *testing.T) {
	const priced = "component db { fails every 30d repair 1h costs 5/mo }\n" + shop
	for m, want := range map[model.Measure]string{model.Availability: "Add it.", model.RunningCost: ""} {
		c, p := changesOf(t, priced, priced, m)
		p.After.Assumes = model.Assumption{Why: model.UnknownStarts, Help: "Add it."}
		if got := c.HiddenChange(p, m); got != want {
			t.Errorf("%s: got %q, want %q", m, got, want)
		}
	}
}
