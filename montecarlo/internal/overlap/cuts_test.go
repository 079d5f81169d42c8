package overlap

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"testing"

	"nines/montecarlo/internal/engine"
	"nines/montecarlo/internal/simtest"
)

// outagesOf returns the outages of the last target of a model.
func outagesOf(t *testing.T, text string, mission float64) []Outage {
	t.Helper()
	sys := simtest.Load(t, text)
	program := &engine.Program{Subsystem: engine.Extract(sys, []int{len(sys.Targets) - 1})}
	if err := program.Build(t.Context()); err != nil {
		t.Fatal(err)
	}
	return Find(program, mission)[0]
}

// onlyOutage returns the outage of a model that must have exactly one.
func onlyOutage(t *testing.T, text string) *Outage {
	t.Helper()
	outages := outagesOf(t, text, 0)
	if len(outages) != 1 {
		t.Fatalf("got %d outages, want 1, for\n%s", len(outages), text)
	}
	return &outages[0]
}

// TestGroupsByEnumeration compares groups of unlike members with the sum over all their states.
func TestGroupsByEnumeration(t *testing.T) {
	const members = `component a { fails every 10h repair 1h }
		component b { fails every 30h repair 4h }
		component c { fails silent every 100h detect 3h repair 2h }
		component d { fails every 50h repair 30m }
		`
	lives := []float64{10, 30, 100, 50}
	downs := []float64{1, 4, 5, 0.5}
	for needed := 1; needed <= 3; needed++ {
		down, outages := 0.0, 0.0
		for state := range 1 << len(lives) {
			chance, failed, repairRate := 1.0, 0, 0.0
			for i := range lives {
				q := downs[i] / (lives[i] + downs[i])
				if state>>i&1 == 0 {
					chance *= 1 - q
					continue
				}
				chance *= q
				failed++
				repairRate += 1 / (downs[i] * hour)
			}
			if failed > len(lives)-needed {
				down += chance
			}
			if failed == len(lives)-needed+1 {
				outages += chance * repairRate
			}
		}
		o := onlyOutage(t, fmt.Sprintf("%ssystem s = %d of (a, b, c, d)", members, needed))
		expect(t, "unavailability", o.Unavailability(), down, 1e-9)
		expect(t, "outages", new(o.layers.sum()).Rate(), outages, 0.03)
		expect(t, "failures of the members", o.Rate, (1/11.+1/34.+1/105.+1/50.5)/hour, 1e-9)
		if want := len(lives) - needed + 1; o.Failures != want {
			t.Errorf("%d of 4 take %d failures, want %d", needed, o.Failures, want)
		}
	}
}

// TestLossOfOverlaps checks the share of the requests that an overlap fails, below each kind of node that softens it.
func TestLossOfOverlaps(t *testing.T) {
	const parts = `component p { fails every 99h repair 1h  capacity 10 rps }
		component sure { never fails }
		system g = any of p x 2
		`
	for _, c := range []struct {
		text       string
		loss, down float64
		isSoft     bool
	}{
		{text: "service s { needs g }", loss: 1, down: 1e-4},
		{text: "service s { needs mix(30% g, 70% sure) }", loss: 0.3, down: 1e-4},
		{text: "service s { needs sure  uses g }", down: 1e-4, isSoft: true},
		// Five members carry the demand. The estimate allows for the loss of two of them.
		{text: "pool many { p x 6 }\nservice s { needs many  demand 50 rps }", loss: 0.4, down: 1 - math.Pow(0.99, 6) - 0.06*math.Pow(0.99, 5)},
	} {
		o := onlyOutage(t, parts+c.text)
		expect(t, c.text+": loss", o.Loss, c.loss, 1e-9)
		expect(t, c.text+": unavailability", o.Unavailability(), c.down, 1e-9)
		if o.IsSoft != c.isSoft {
			t.Errorf("%s: the outage is soft: %v", c.text, o.IsSoft)
		}
	}
}

// TestLayersOfOverlaps checks how many failures each part of an overlap takes, and which parts are irregular.
func TestLayersOfOverlaps(t *testing.T) {
	const even = "component p { fails every 100h repair 1h }\n"
	for text, want := range map[string][]string{
		even + "system s = any of p x 3":                                                                {"3 false"},
		even + "system s = any of p x 6":                                                                {"6 false"},
		even + "system g = any of p x 2\nsystem s = any of g x 3":                                       {"6 false"},
		even + "domain z[2] { fails every 1y repair 1h }\npool g { 1 of p x 4 in z }\nsystem s = g":     {"2 false", "3 false", "4 false"},
		even + "component f { fails every fixed(100h) repair 1h }\nsystem s = p or f":                   {"2 true"},
		even + "component h { fails every 100h repair lognormal(mean 1h, sigma 2) }\nsystem s = p or h": {"2 true"},
		even + "component w { fails every weibull(shape 2, mean 100h) repair 1h }\nsystem s = p or w":   {"2 false"},
	} {
		var got []string
		for l := range onlyOutage(t, text).Layers {
			got = append(got, fmt.Sprint(l.Failures, l.IsIrregular))
		}
		if !slices.Equal(got, want) {
			t.Errorf("got the layers %q, want %q, for\n%s", got, want, text)
		}
	}
}

// TestUnrepairedMembers checks that members without a repair count with their chance to fail within the mission.
func TestUnrepairedMembers(t *testing.T) {
	const text = "component p { fails every 1000h no repair }\nsystem s = any of p x 3"
	if outages := outagesOf(t, text, 0); len(outages) != 0 {
		t.Errorf("got %d outages without a mission", len(outages))
	}
	c := outagesOf(t, text, 100*hour)[0].layers.sum()
	expect(t, "at the end", c.Unavailability(), math.Pow(-math.Expm1(-0.1), 3), 1e-9)
	expect(t, "for the second half", c.at(50*hour), math.Pow(-math.Expm1(-0.05), 3), 0.1)
}

// TestOneRepairer compares a group with one repairer with the leading term of its birth-death chain.
func TestOneRepairer(t *testing.T) {
	for size := 2; size <= 5; size++ {
		for needed := 1; needed < size; needed++ {
			want := 1.0
			for up := size; up >= needed; up-- {
				want *= float64(up) * 1e-3
			}
			text := fmt.Sprintf("component n[%d] { fails every 1000h repair 1h }\ncrew c x 1 { repairs n }\nsystem s = %d of n", size, needed)
			expect(t, text, onlyOutage(t, text).Unavailability(), want, 0.15)
		}
	}
}

// TestColdSparesThatAge compares a cold standby with its leading term, which the estimate raises by half. A Weibull life
// with the shape 2 is shorter than an exponential repair with the probability 2/scale², in units of the repair time.
func TestColdSparesThatAge(t *testing.T) {
	const n = "component n { fails every weibull(shape 2, scale 1000h) repair 1h }\n"
	q := 1 / (1000*math.Sqrt(math.Pi)/2 + 1)
	for group, want := range map[string]float64{
		"n x 2 cold":      q * 2e-6,
		"n x 3 cold":      q * 2e-6 * 2e-6,
		"2 of n x 3 cold": 2 * q * (q + 2e-6), // The other active member or the young spare fails.
	} {
		o := onlyOutage(t, n+"standby g { "+group+" }\nsystem s = g")
		expect(t, group, o.Unavailability(), 1.5*want, 0.15)
	}
}

// TestTraits checks what an overlap says about the ages of its members.
func TestTraits(t *testing.T) {
	standbyOf := func(mode string) *Outage {
		return onlyOutage(t, "component n[3] { fails every "+mode+" }\nstandby g { n  switch 1s }\nsystem s = g")
	}
	even := standbyOf("100h repair 1h")
	expect(t, "ripe share of even lives", even.Ripe, 1, 0)
	expect(t, "spread of even lives", even.Spread, 1, 0)
	expect(t, "memory of even lives", even.Memory(), 0, 0)

	// The hazard rate at failure is on average √π/scale, and the mean life is half of √π·scale.
	expect(t, "spread of wear-out", standbyOf("weibull(shape 2, mean 100h) repair 1h").Spread, math.Pi/2, 0.02)
	expect(t, "spread of a heavy tail", standbyOf("100h repair lognormal(mean 1h, sigma 2)").Spread, heavyTailSpread, 0)

	narrow := standbyOf("uniform(95h, 105h) repair fixed(1h)")
	expect(t, "ripe share of narrow lives", narrow.Ripe, 0.09*0.09, 1e-9) // of the two later failures
	if narrow.partners != 2 || narrow.Memory() == 0 {
		t.Errorf("narrow lives have the rhythm %+v", narrow.Rhythm)
	}
	expect(t, "ripe share of fixed lives", standbyOf("fixed(100h) repair 1h").Ripe, 0, 0)

	mixed := onlyOutage(t, "component a { fails every fixed(100h) repair 1h }\ncomponent b { fails every 100h repair 1h }\nsystem s = a or b")
	expect(t, "memory of one regular life", mixed.Memory(), 0, 0)
}

// TestSpellingsOfAnOverlap checks that models which mean the same have overlaps of the same probability.
func TestSpellingsOfAnOverlap(t *testing.T) {
	const parts = `component p { fails every 99h repair 1h  capacity 10 rps }
		component sure { never fails }
		system g = any of p x 2
		`
	total := func(text string) (down, soft float64) {
		for _, o := range outagesOf(t, parts+text, 100*hour) {
			down += o.Loss * o.Unavailability()
			if o.IsSoft {
				soft += o.Unavailability()
			}
		}
		return down, soft
	}
	const pair = " }\nsystem s = any of n x 2"
	for _, texts := range [][2]string{
		{"service s { needs sure  uses g }", "service s { needs g else sure }"},
		{"service s { runs p x 6  demand 40 rps }", "service s { runs p x 6  demand 40 rps 18:00-22:00 else 10 rps }"},
		{"component n { fails every 1e7h no repair" + pair, "component n { fails a every 2e7h no repair  fails b every 2e7h no repair" + pair},
		{"component n { fails every 1e7h repair 1h" + pair, "component n { fails a every 2e7h repair 1h  fails b every 2e7h repair 1h" + pair},
		{"system s = any of p x 2", "standby s { p x 2  switch 1s }"},
	} {
		down, soft := total(texts[0])
		otherDown, otherSoft := total(texts[1])
		expect(t, texts[1], otherDown, down, 1e-4)
		expect(t, texts[1], otherSoft, soft, 1e-4)
		if down+soft == 0 {
			t.Errorf("%s has no overlap", texts[0])
		}
	}
}

// TestLargeGroups checks that the bound which spares work drops no overlap that a requirement could ask about.
func TestLargeGroups(t *testing.T) {
	o := onlyOutage(t, "component p { fails every 9h repair 1h }\nsystem s = any of p x 16")
	expect(t, "sixteen members", o.Unavailability(), 1e-16, 1e-9)
}

// TestFailuresDuringATurn checks the failures that a rolling maintenance meets. Those that it waits for must begin within
// a turn, and the hidden ones may be older.
func TestFailuresDuringATurn(t *testing.T) {
	const inTurn = 2 * 0.1 / 100 // one of the two members is out
	for mode, want := range map[string]float64{
		"fails every 1e7h repair 10h":                 inTurn * 0.1 / 1e7,
		"fails silent every 1e7h detect 9h repair 1h": inTurn * 10 / 1e7,
	} {
		o := onlyOutage(t, "component n { "+mode+" }\nservice s { runs n x 2  maintenance every 100h for fixed(6m) rolling }")
		expect(t, mode, o.Unavailability(), want+1e-12, 0.03)
	}
}

// TestRenewedMember has two alike parts whose lives are uniform from 0 to 100 h. A renewal at the age 40 h leaves one failure
// in (40 - 40²/200) / 0.4 = 80 h. Its turns count as failures too.
func TestRenewedMember(t *testing.T) {
	outages := outagesOf(t, `component a, b { fails every uniform(0h, 100h) repair 1h }
		maintenance m { takes a every 40h for fixed(1s) renews }
		crew ops x 1 { repairs a, b }
		system s = a or b`, 0)
	most := slices.MaxFunc(outages, func(a, b Outage) int { return cmp.Compare(a.Unavailability(), b.Unavailability()) })
	expect(t, "failures of the members", most.Rate, (1/81.+1/51.+1/40.)/hour, 1e-4)
}
