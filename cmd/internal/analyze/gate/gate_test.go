package gate

import (
	"math"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/judge"
	"nines/model"
)

// version returns a model of one service with the given values. Those without a measure are left out.
func version(values ...model.Value) *judge.Version {
	shop := model.Target{Name: "shop", Money: &model.Money{Currency: "EUR", Priced: true}}
	return &judge.Version{
		System:   &model.System{Targets: []model.Target{shop}, Nodes: []model.Node{model.NewNode(model.Series)}},
		Headline: []string{"shop"},
		Results:  []model.Result{{Target: shop, Values: slices.DeleteFunc(values, func(v model.Value) bool { return v.Measure == "" })}},
	}
}

// An edit adds a circumstance to the changes of a test.
type edit func(*judge.Changes)

func plain(*judge.Changes)           {}
func worse(c *judge.Changes)         { c.Requirements[0].Worse = true }
func maybeWorse(c *judge.Changes)    { c.Requirements[0].MaybeWorse = true }
func misread(c *judge.Changes)       { c.Requirements[0].Misread = &judge.Doubt{} }
func added(c *judge.Changes)         { c.Requirements[0].Before = model.None }
func unjudged(c *judge.Changes)      { c.Requirements[0].After = model.None }
func withheld(c *judge.Changes)      { c.After.Verdicts[0].Withheld = &model.Verdict{} }
func otherCurrency(c *judge.Changes) { c.After.System.Targets[0].Money.Currency = "JPY" }
func unedited(c *judge.Changes)      { c.Edited = false }
func unchanged(c *judge.Changes)     { c.Effects = map[string]judge.Effect{"shop": {Unchanged: true}} }

func omits(target string) edit {
	return func(c *judge.Changes) { c.Omissions = []judge.Omission{{Target: target}} }
}

// cut adds a cut set of the given size.
func cut(how string, size int) edit {
	return func(c *judge.Changes) {
		c.Cuts = []judge.CutChange{{How: how, Cut: model.Cut{Events: make([]model.Event, size)}}}
	}
}

// outlined says which versions have their cut sets.
func outlined(before, after bool) edit {
	return func(c *judge.Changes) {
		c.Before.Outlined = []string{"shop"}
		for v, has := range map[*judge.Version]bool{c.Before: before, c.After: after} {
			if has {
				v.Explanations = []model.Explanation{{Result: v.Results[0]}}
			}
		}
	}
}

func TestEvents(t *testing.T) {
	const met, missed, open = model.Pass, model.Fail, model.Undecided
	for i, test := range []struct {
		was, is model.Status
		edit    edit
		want    [4]Reason // for breaks, fails, worsens and single point
	}{
		{met, met, plain, [4]Reason{}},
		{met, missed, plain, [4]Reason{True, True}},
		{met, open, plain, [4]Reason{True, True}},
		{met, open, withheld, [4]Reason{Unknown, Unknown}},
		{open, open, withheld, [4]Reason{}},
		{missed, missed, plain, [4]Reason{}},
		{missed, missed, worse, [4]Reason{False, False, True}},
		{missed, open, worse, [4]Reason{False, False, Imprecise}},
		{open, missed, maybeWorse, [4]Reason{Imprecise, Imprecise, Imprecise}},
		{met, met, added, [4]Reason{}},
		{met, missed, added, [4]Reason{False, True}},
		{met, met, unjudged, [4]Reason{Unmatched, Unmatched, Unmatched, Unmatched}},
		{met, met, misread, [4]Reason{Unknown, Unknown}},
		{met, met, otherCurrency, [4]Reason{Redefined, Redefined, Redefined}},
		{met, missed, omits("shop"), [4]Reason{True, True, Unknown, Unknown}},
		{met, met, omits("job"), [4]Reason{3: Unknown}},
		{met, met, cut(judge.Appears, 1), [4]Reason{3: True}},
		{met, met, cut(judge.Appears, 2), [4]Reason{}},
		{met, met, cut(judge.Vanishes, 1), [4]Reason{}},
		{met, met, outlined(true, true), [4]Reason{}},
		{met, met, outlined(true, false), [4]Reason{3: Imprecise}},
		{met, met, outlined(false, true), [4]Reason{3: Imprecise}},
	} {
		q := &model.Requirement{Measure: model.TotalCost}
		c := &judge.Changes{Before: version(), After: version(), Requirements: []judge.RequirementChange{{}}}
		c.Before.Verdicts = []model.Verdict{{Requirement: q, Status: test.was}}
		c.After.Verdicts = []model.Verdict{{Requirement: q, Status: test.is}}
		test.edit(c)
		for k, text := range []string{RequirementBreaks, RequirementFails, RequirementWorsens, SinglePointAppears} {
			if got := (Condition{Text: text}).Check(c, nil); got.Reason != test.want[k] || len(got.Names) != min(1, int(got.Reason)) {
				t.Errorf("row %d: %s has the reason %d, want %d", i, got, got.Reason, test.want[k])
			}
		}
	}
}

func paired(low, high float64) edit {
	d := &judge.Difference{Estimate: model.Estimate{Value: (low + high) / 2, Low: low, High: high}, Precise: true}
	return func(c *judge.Changes) {
		c.Effects = map[string]judge.Effect{"shop": {Paired: map[model.Measure]*judge.Difference{model.Downtime: d}}}
	}
}

func TestMeasures(t *testing.T) {
	exact := func(x float64) model.Value { return model.Value{Method: model.Exact, Value: x} }
	near := func(method model.Method, x, margin float64) model.Value {
		return model.Value{Method: method, Value: x, Bounded: true, Low: x - margin, High: x + margin}
	}
	noisy := near(model.Simulated, 100, 4)
	var none model.Value
	anyRise := Condition{Measure: model.Downtime, Direction: Worsens}
	byAmount := Condition{Measure: model.Downtime, Direction: Rises, MaxDowntime: 2}
	byShare := Condition{Measure: model.Downtime, Direction: Rises, MaxRelative: 0.02}
	cost := Condition{Measure: model.RunningCost, Direction: Rises}
	for i, test := range []struct {
		Condition
		before, after model.Value
		edit          edit
		want          Reason
	}{
		{anyRise, exact(100), exact(101), plain, True},
		{anyRise, exact(100), exact(99), plain, False},
		{anyRise, exact(100), exact(99), omits("shop"), Unknown},
		{anyRise, exact(100), exact(101), unchanged, False},
		{anyRise, noisy, exact(102), plain, False},
		{anyRise, noisy, near(model.Simulated, 100, 30), plain, Imprecise},
		{anyRise, noisy, noisy, paired(1, 2), True},
		{anyRise, none, noisy, plain, Imprecise},
		{anyRise, noisy, none, plain, Imprecise},
		{anyRise, none, none, plain, Imprecise},
		{anyRise, none, none, unedited, Unchecked},
		{byAmount, exact(100), exact(101), plain, False},
		{byAmount, exact(100), exact(103), plain, True},
		{byAmount, noisy, exact(100), plain, Imprecise},
		{byAmount, exact(100), noisy, plain, Imprecise},
		{byAmount, noisy, noisy, unedited, False},
		{byAmount, noisy, noisy, paired(-1, 1), False},
		{byAmount, exact(100), near(model.Approximate, 100, 4), plain, False},
		{byAmount, exact(100), near(model.Approximate, 103, 4), plain, Imprecise},
		{byAmount, exact(100), near(model.Approximate, 101.5, 1), plain, Imprecise},
		{byShare, noisy, noisy, plain, False},
		{byShare, noisy, noisy, paired(-1, 3), Imprecise},
		{cost, exact(1), exact(2), unchanged, True},
		{cost, exact(1), exact(2), otherCurrency, Redefined},
		{cost, exact(1), exact(1), omits("shop"), False},
		{Condition{Measure: model.Downtime, Direction: Drops}, exact(2), exact(1), plain, True},
		{Condition{Measure: model.MTTF, Direction: Rises}, exact(2), exact(1), plain, False},
		{Condition{Measure: model.MTTF, Direction: Worsens, MaxRelative: 0.1}, exact(math.Inf(1)), exact(1), plain, True},
		{Condition{Measure: model.Unavailability, Direction: Rises, MaxDowntime: 30}, exact(0), exact(1e-6), plain, True},
		{Condition{Measure: model.Unavailability, Direction: Rises, MaxDowntime: 33}, exact(0), exact(1e-6), plain, False},
	} {
		for _, v := range []*model.Value{&test.before, &test.after} {
			if *v != none {
				v.Measure = test.Measure
			}
		}
		c := &judge.Changes{Before: version(test.before), After: version(test.after), Edited: true}
		test.edit(c)
		if got := test.Check(c, nil).Reason; got != test.want {
			t.Errorf("row %d has the reason %d, want %d", i, got, test.want)
		}
	}
}

func TestUnrepaired(t *testing.T) {
	for _, test := range []struct {
		measure   model.Measure
		direction string
		up, life  float64
		want      Reason
	}{
		{model.Availability, Drops, 0, 1, Unrepaired},
		{model.Availability, Rises, 0, 1, False},
		{model.Availability, Drops, 0.5, 1, False},
		{model.Availability, Drops, 0, 3, False},
		{model.RunningCost, Rises, 0, 1, False},
	} {
		lasting := func(life float64) *judge.Version {
			return version(model.Share(model.Availability, model.ProbOf(test.up)),
				model.Value{Measure: model.MTTF, Value: life}, model.Value{Measure: model.RunningCost})
		}
		c := &judge.Changes{Before: lasting(2), After: lasting(test.life)}
		if got := (Condition{Measure: test.measure, Direction: test.direction}).Check(c, nil).Reason; got != test.want {
			t.Errorf("%+v: got %d", test, got)
		}
	}
}

// TestMissingValues checks a condition on a measure for which a version has no value.
func TestMissingValues(t *testing.T) {
	describe := func(state string) *judge.Version {
		v := version(model.Value{Measure: model.Unavailability, Bounded: state == "bounded"})
		r := &v.Results[0]
		switch state {
		case "known":
			r.Values = append(r.Values, model.Value{Measure: model.RunningCost})
		case "unpriced":
			r.Target.Money.Priced = false
		case "open", "closed":
			r.Absent = []model.Absence{{Measures: []model.Measure{model.RunningCost.Basis()}, Open: state == "open"}}
		}
		return v
	}
	for _, test := range []struct {
		before, after string
		main, other   Reason // for a headline service, and for any other
	}{
		{"closed", "closed", False, False},
		{"open", "closed", Imprecise, False},
		{"closed", "open", Imprecise, False},
		{"bounded", "closed", Imprecise, Imprecise},
		{"closed", "bounded", Imprecise, Imprecise},
		{"known", "unpriced", Imprecise, Imprecise},
		{"unpriced", "known", Imprecise, Imprecise},
		{"unpriced", "closed", False, False},
		{"closed", "unpriced", False, False},
		{"unpriced", "unpriced", Unchecked, Unchecked},
	} {
		c := &judge.Changes{Before: describe(test.before), After: describe(test.after), Edited: true}
		for _, want := range []Reason{test.main, test.other} {
			if got := (Condition{Measure: model.RunningCost, Direction: Rises}).Check(c, nil).Reason; got != want {
				t.Errorf("%+v with the headline %q: got %d", test, c.After.Headline, got)
			}
			c.After.Headline = nil
		}
	}
}

// changeFrom100 returns a change of the downtime from 100 to 100 + rise, give or take margin.
func changeFrom100(rise, margin float64) *judge.Changes {
	before := model.Value{Measure: model.Downtime, Method: model.Exact, Value: 100}
	after := model.Value{Measure: model.Downtime, Method: model.Exact, Value: 100 + rise}
	if margin > 0 {
		after.Method = model.Simulated
		after.Bounded = true
		after.Low = after.Value - margin
		after.High = after.Value + margin
	}
	return &judge.Changes{Before: version(before), After: version(after), Edited: true}
}

func TestCasesAndReadingsMustAgree(t *testing.T) {
	condition := Condition{Measure: model.Downtime, Direction: Rises, MaxDowntime: 2}
	changeThatIs := func(r Reason) *judge.Changes {
		return map[Reason]*judge.Changes{False: changeFrom100(1, 0), True: changeFrom100(3, 0), Imprecise: changeFrom100(2, 4)}[r]
	}
	for _, test := range []struct{ own, other, inCases, inReadings Reason }{
		{False, False, False, False},
		{True, True, True, True},
		{False, True, Unknown, Unknown},
		{True, False, Unknown, Unknown},
		{False, Imprecise, Imprecise, Imprecise},
		{Imprecise, False, Imprecise, Imprecise},
		{True, Imprecise, Unknown, Imprecise},
	} {
		for _, isNew := range []bool{false, true} {
			c := changeThatIs(test.own)
			var effect judge.Effect
			for _, in := range []*judge.Changes{c, changeThatIs(test.other)} {
				unpaired := func(model.Measure) *judge.Difference { return nil }
				effect.InCases = append(effect.InCases, judge.CaseEffect{Before: in.Before.Results[0], After: in.After.Results[0], Paired: unpaired})
			}
			c.Effects = map[string]judge.Effect{"shop": effect}
			c.After.System.Targets[0].Assumes.Repairs = isNew
			c.After.Results[0].Target.Assumes.Repairs = isNew
			got := condition.Check(c, nil)
			if got.Reason != test.inCases || strings.Contains(got.Help, "old version") != (got.Reason == Unknown && !isNew) {
				t.Errorf("%+v, with cases in the new version %t: got %d, %q", test, isNew, got.Reason, got.Help)
			}
		}
		for target, want := range []Reason{test.inReadings, test.own} {
			c := changeThatIs(test.own)
			reread := func() *judge.Changes { return changeThatIs(test.other) }
			c.InReadings = []judge.Reading{{Open: model.Reading{Targets: []int{target}}, Changes: reread}}
			if got := condition.Check(c, nil); got.Reason != want {
				t.Errorf("%+v, with a reading of target %d: got %d, want %d", test, target, got.Reason, want)
			}
		}
	}
}

// The time to failure, which is the same, decides if the lives of a service that ends up down cannot be compared.
func TestRoughLives(t *testing.T) {
	for _, test := range []struct {
		measure model.Measure
		up      float64
		want    Reason
	}{
		{model.Outages, 0, False},
		{model.Outages, 0.5, Imprecise},
		{model.Downtime, 0, Imprecise},
	} {
		lasting := func() *judge.Version {
			rough := model.Value{Measure: test.measure, Method: model.Simulated, Value: 100, Bounded: true, Low: 50, High: 150}
			return version(model.Share(model.Availability, model.ProbOf(test.up)), model.Value{Measure: model.MTTF, Value: 2}, rough)
		}
		c := &judge.Changes{Before: lasting(), After: lasting(), Edited: true}
		if got := (Condition{Measure: test.measure, Direction: Rises}).Check(c, nil).Reason; got != test.want {
			t.Errorf("%+v: got %d", test, got)
		}
	}
}
