package analytic_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
	"nines/model/markov"
)

// TestSameStandby: models that say the same in other words have the same figures.
func TestSameStandby(t *testing.T) {
	const hidden = "component p { fails silent every 9d detect 8h repair 8h }\ncomponent c { fails every 9d repair 1d }\n"
	const silentZone = "domain z { fails silent every 20h detect 1h repair 3h }\ncomponent a in z { never fails }\ncomponent b in z { never fails }\n"
	const planned = "component a { fails every 90d repair 3h }\ncomponent b { fails every 90d repair 3h }\nmaintenance m { takes a, b every 1d for fixed(1h) }\n"
	inner := func(place string) string {
		return "domain z { fails silent every 20h detect 5h repair 2h }\ndomain y in z { never fails }\ncomponent a in z { fails every 8h repair 3h }\ncomponent b in z { fails every 8h repair 3h }\n" +
			"component c in " + place + " { fails every 8h repair 3h }\nstandby g { 2 of (a, b, c) warm 30% detect 3h }"
	}
	const detector = "network lan { delay 10ms loss 20% }\ndetector hb { heartbeat 1m timeout 2m over lan }\n"
	parts := func(placed bool) string { // one of them in another domain: they cannot change places
		text := "domain x { never fails }\ndomain y { never fails }\n"
		for i, name := range []string{"a", "b", "c", "d"} {
			place := "x"
			if i == 0 && placed {
				place = "y"
			}
			text += fmt.Sprintf("component %s in %s { fails every 9d repair 5h }\n", name, place)
		}
		return text
	}
	alike := func(standby string) [2]string { return [2]string{parts(false) + standby, parts(true) + standby} }
	reordered := func(lines ...string) [2]string {
		backwards := slices.Clone(lines)
		slices.Reverse(backwards)
		return [2]string{strings.Join(lines, "\n"), strings.Join(backwards, "\n")}
	}
	for name, texts := range map[string][2]string{
		"a quorum inside, before and after": reordered("component a { fails every 9d repair 1d }", "component c { fails every 9d repair 1d }",
			"quorum inner { a x 3 elect 3h }", "let site = inner", "let other = c", "standby g { (site, other) switch 2h }"),
		"a standby inside, before and after": reordered("component a { fails every 9d repair 1d }", "component b { fails every 5d repair 1d }",
			"component c { fails every 9d repair 1d }", "standby inner { (a, b) switch 3h }", "let site = inner", "let other = c", "standby g { (site, other) switch 2h }"),
		"a standby of one inside, hidden failures": {hidden + "standby inner { (p) }\nlet site = inner\nlet other = c\nstandby g { (site, other) switch 2h }",
			hidden + "let site = p\nlet other = c\nstandby g { (site, other) switch 2h }"},
		"a hidden failure with nobody left": {silentZone + "standby g { (a, b) switch 10h returns }",
			silentZone + "service sa { needs a }\nservice sb { needs b }\nstandby g { (sa, sb) switch 10h returns }"},
		"planned work, and a switch back": {planned + "standby g { (a, b) switch 30m returns }",
			planned + "service sa { needs a }\nservice sb { needs b }\nstandby g { (sa, sb) switch 30m returns }"},
		"alike, in a domain that fails unnoticed": {inner("z"), inner("y")},
		"alike, two active of three":              alike("standby g { 2 of (a, b, c) detect 3h switch 4h }"),
		"alike, two active of four":               alike("standby g { 2 of (a, b, c, d) switch 4h }"),
		"alike, three active of four":             alike("standby g { 3 of (a, b, c, d) switch 4h }"),
		"alike, taken for dead":                   alike(detector + "standby g { 2 of (a, b, c) detect hb switch 20m }"),
		"alike, taken for dead and fenced":        alike(detector + "standby g { 2 of (a, b, c) detect hb switch 20m fenced }"),
	} {
		t.Run(name, func(t *testing.T) {
			var unavailability, takeovers [2]float64
			for i, text := range texts {
				unavailability[i], takeovers[i] = standbyG(t, text)
			}
			if !near(unavailability[0], unavailability[1], 1e-9) || !near(takeovers[0], takeovers[1], 1e-9) {
				t.Errorf("got unavailability %v, takeovers %v", unavailability, takeovers)
			}
		})
	}
}

// TestPlaces holds a standby with two active members against its chain written out: a place whose
// member has failed is given, after detect, to the next in turn that is up and free; without one it
// waits, after the places that wait already, for any to be so or for its own member to be back. After
// a promotion that has failed it has none, and begins with the first.
func TestPlaces(t *testing.T) {
	const detect, takes, repair = 3, 4, 5 // h
	for _, fails := range [][]float64{{9, 9, 9}, {9, 20, 30}, {9, 9, 30, 30}, {9, 20, 30, 40}} {
		type place struct{ phase, member, turn int } // of the phases below
		const (
			running, noticing, pending, switching, waiting = 0, 1, 2, 3, 4
		)
		type state struct {
			down   [4]bool
			places [2]place
		}
		next := func(s *state, p int) {
			at := &s.places[p]
			for step := 1; step <= len(fails); step++ {
				m, other := (at.member+step)%len(fails), s.places[1-p]
				if !s.down[m] && (other.phase == waiting || other.member != m) {
					*at = place{phase: switching, member: m}
					return
				}
			}
			if at.phase == noticing {
				at.phase = pending
			} else if at.phase == switching {
				at.phase, at.member = waiting, len(fails)-1 // the first is the next
			}
		}
		chain, err := markov.Explore(state{places: [2]place{{member: 0}, {member: 1}}}, func(s state, emit func(state, float64)) {
			follow := func(s state, mean float64) {
				var vacant []int
				for p := range s.places {
					at := &s.places[p]
					switch {
					case at.phase < switching && !s.down[at.member]:
						*at = place{member: at.member}
					case at.phase == running:
						at.phase = noticing
					case at.phase == pending || at.phase == waiting:
						vacant = append(vacant, p)
					}
				}
				slices.SortStableFunc(vacant, func(p, q int) int { return (s.places[p].turn+2)%3 - (s.places[q].turn+2)%3 }) // 0 is last
				turn := 1
				for _, p := range vacant {
					if next(&s, p); s.places[p].phase != switching {
						s.places[p].turn = turn
						turn++
					}
				}
				emit(s, 1/mean)
			}
			for m, every := range fails {
				after := s
				after.down[m] = !s.down[m]
				if s.down[m] {
					every = repair
				}
				follow(after, every)
			}
			for p, at := range s.places {
				after := s
				switch {
				case at.phase == noticing:
					next(&after, p)
					follow(after, detect)
				case at.phase == switching && s.down[at.member]:
					next(&after, p)
					follow(after, takes)
				case at.phase == switching:
					after.places[p] = place{member: at.member}
					follow(after, takes)
				}
			}
		}, markov.Options{})
		if err != nil {
			t.Fatal(err)
		}
		steady, err := chain.Steady(nil, markov.Options{})
		if err != nil {
			t.Fatal(err)
		}
		want := 0.0
		for i, s := range chain.States {
			if s.places[0].phase != running || s.places[1].phase != running {
				want += steady.Prob[i]
			}
		}
		text, names := "", []string{"a", "b", "c", "d"}[:len(fails)]
		for i, name := range names {
			text += fmt.Sprintf("component %s { fails every %gh repair %dh }\n", name, fails[i], repair)
		}
		text += fmt.Sprintf("standby g { 2 of (%s) detect %dh switch %dh }", strings.Join(names, ", "), detect, takes)
		if got, _ := standbyG(t, text); !near(got, want, 1e-9) {
			t.Errorf("members that fail every %v h: got unavailability %v, want %v", fails, got, want)
		}
	}
}

// TestSurvivors: what standbys do without once all takeovers are over.
func TestSurvivors(t *testing.T) {
	const parts = "component a { fails every 20h repair 3h }\ncomponent b { fails every 20h repair 3h }\ncomponent c { fails every 20h repair 3h }\n"
	const shared = parts + "standby other { (a, b) }\nstandby g { (c, b) }\n"
	const partly = parts + "service site { needs a else b covers 60% }\nservice spare { needs c }\nstandby g { (site, spare) }\n"
	for _, c := range []struct {
		text, without string
		holds         bool
	}{
		{shared, "a", true},
		{shared, "any 2 of component except c", true},  // c is there and needs no spare
		{shared, "any 2 of component except b", false}, // one spare for both
		{partly, "c", true},
		{partly, "a", false}, // nobody leaves a site that answers 60 %
		{partly, "any 2 of component except c", true},
	} {
		sys, list := dsl.Load("", []byte(c.text+"require g survives "+c.without+"\n"), dsl.Options{})
		if sys == nil {
			t.Fatalf("%v\n%s", list, c.text)
		}
		v, err := analytic.Survives(t.Context(), sys, &sys.Requirements[0], analytic.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if holds := v.Status == model.Pass; holds != c.holds {
			t.Errorf("survives %s: got %v, want %v\n%s", c.without, holds, c.holds, c.text)
		}
	}
}

// standbyG gives the unavailability of standby g of a model, and its takeovers.
func standbyG(t *testing.T, text string) (unavailability, takeovers float64) {
	sys, list := dsl.Load("", []byte(text+"\nrequire g.takeovers <= 1/y\n"), dsl.Options{})
	if sys == nil {
		t.Fatalf("%v\n%s", list, text)
	}
	r := evaluate(t, sys, analytic.Options{Measures: []model.Measure{model.Unavailability, model.Takeovers}})["g"]
	u, _ := r.Find(model.Unavailability)
	n, found := r.Find(model.Takeovers)
	if !found || u.Bounded || n.Bounded {
		t.Fatalf("got %v\n%s", r.Values, text)
	}
	return u.Value, n.Value
}

// TestStarting: when the grid fails both generators are tried, and there is an outage if neither starts.
func TestStarting(t *testing.T) {
	const text = `
component grid  { fails every 60d repair 3h }
component first { unavailability 2% }
component other { unavailability 30% }
standby supply { (grid, first, other) }
system house = supply`
	sys, diagnostics := dsl.Load("s.nines", []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatal(diagnostics)
	}
	const neither, cycle = 0.02 * 0.3, 60*day + 3*hour
	r := evaluate(t, sys, analytic.Options{})["house"]
	measure(t, r, model.Outages, neither*model.Year/cycle, 1e-12)
	measure(t, r, model.Unavailability, neither*3*hour/cycle, 1e-12)
	measure(t, r, model.MTTF, cycle/neither-3*hour, 1e-12)
}

// TestOthersNotBlamed: who waits in a standby costs a target nothing that needs the active member alone.
func TestOthersNotBlamed(t *testing.T) {
	sys, list := dsl.Load("", []byte("component a { fails every 60d repair 3h }\ncomponent b { fails every 6d repair 3h }\ncomponent c { fails every 9d repair 3h }\n"+
		"standby g { (a, b) }\nsystem other = g\nsystem alone = any of (a, c)\n"), dsl.Options{})
	if sys == nil {
		t.Fatal(list)
	}
	for _, c := range evaluate(t, sys, analytic.Options{Budget: true})["alone"].Budget {
		if !near(c.Share, 0.5, 1e-9) {
			t.Errorf("%s has the share %g of the downtime, want a and c with 0.5 each", c.Name, c.Share)
		}
	}
}

// TestSharedSpareStaysFree: a hall on a diesel that has started leaves the van to the other hall, which may need
// it. The chain is worked out by hand; all switches take no time.
func TestSharedSpareStaysFree(t *testing.T) {
	const text = `
component grid   { fails every 10d repair 4d }
component other  { fails every 8d repair 3d }
component van    { never fails }
component diesel { unavailability 30% }
standby first  { (grid, van, diesel) }
standby second { (other, van) }
require first.takeovers <= 1000/y
require second.takeovers <= 1000/y`
	sys, diagnostics := dsl.Load("s.nines", []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatal(diagnostics)
	}
	grid, gridBack, other, otherBack := 1/(10*day), 1/(4*day), 1/(8*day), 1/(3*day)
	const (
		bothUp       = "both on their own"
		firstOnVan   = "the first on the van"
		secondOnVan  = "the second on the van"
		secondWaits  = "the first on the van, the second out"
		onDiesel     = "the first on the diesel, the second on the van"
		firstWaits   = "the first out, the second on the van"
		onDieselFree = "the first on the diesel, the van free"
	)
	space, err := markov.Explore(bothUp, func(s string, emit func(string, float64)) {
		switch s {
		case bothUp:
			emit(firstOnVan, grid)
			emit(secondOnVan, other)
		case firstOnVan:
			emit(bothUp, gridBack)
			emit(secondWaits, other)
		case secondOnVan:
			emit(bothUp, otherBack)
			emit(onDiesel, grid*0.7)
			emit(firstWaits, grid*0.3)
		case secondWaits:
			emit(secondOnVan, gridBack)
			emit(firstOnVan, otherBack)
		case onDiesel:
			emit(secondOnVan, gridBack)
			emit(onDieselFree, otherBack)
		case firstWaits:
			emit(secondOnVan, gridBack)
			emit(firstOnVan, otherBack)
		case onDieselFree:
			emit(bothUp, gridBack)
			emit(onDiesel, other)
		}
	}, markov.Options{})
	if err != nil {
		t.Fatal(err)
	}
	long, err := space.Steady(nil, markov.Options{})
	if err != nil {
		t.Fatal(err)
	}
	results := evaluate(t, sys, analytic.Options{Measures: []model.Measure{model.Unavailability}})
	for name, out := range map[string]string{"first": firstWaits, "second": secondWaits} {
		want, _ := space.Where(func(s string) bool { return s == out }).Split(long.Prob)
		r := results[name]
		if got, _ := r.Find(model.Unavailability); !near(got.Value, want, 1e-9) {
			t.Errorf("%s: got an unavailability of %v, want %v", name, got.Value, want)
		}
	}
}
