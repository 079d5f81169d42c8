package overlap

import (
	"math"
	"testing"

	"nines/montecarlo/internal/engine"
	"nines/montecarlo/internal/simtest"
)

// TestFind compares the unavailability from all overlaps with formulas. q is the unavailability of one p.
func TestFind(t *testing.T) {
	const q = 1. / 101
	const p = "component p { fails every 100h repair 1h  capacity 10 rps }\n"
	const q4 = q * q * q * q
	for _, c := range []struct {
		text        string
		want, slack float64 // the estimate may be off by the factor slack
	}{
		{"system s = any of p x 4", q4, 1},
		{"system s = 2 of p x 5", 5*q4*(1-q) + q4*q, 1},
		{"pool g { p x 7 }\nservice s { needs g  demand 35 rps }", 35 * q4, 1},
		{"system g = any of p x 4\nservice s { needs g tolerates 30m }", q4 * math.Exp(-2), 1.1},
		{"system g = any of p x 4\nservice s { needs g recovers in 1h }", 5 * q4, 1},
		// Two of the zones take four of the six members down.
		{"domain z[3] { fails every 100h repair 1h }\ncomponent n { fails every 1e9h repair 1h }\n" +
			"pool g { 3 of n x 6 in z }\nsystem s = g", 3 * q * q, 1},
		// A turn waits for the other members, so they must all fail within its 36 s. That hardly ever happens.
		{"service s { runs p x 4  maintenance every 1d for fixed(36s) rolling }", q4, 1},
		// Some member is out for 4 h of 100 h, whatever the other three do. Or all four have failed.
		{"service s { runs p x 4  maintenance every 100h for fixed(1h) rolling anyway }", 0.04*q*q*q + q4, 1},
		{"service s { runs p x 4  maintenance every 100h for fixed(1h) 2 at a time anyway }", 0.02*q*q + q4, 1},
		// An inspection takes nothing out. A failure waits for it for 1 h on average.
		{"component n[4] { fails silent every 1e4h test every 2h repair 1h }\nsystem s = any of n", 16e-16, 1},
		// One repairer gives the birth-death chain.
		{"component n[4] { fails every 100h repair 1h }\ncrew c x 1 { repairs n }\nsystem s = any of n", 24e-8 / 1.04, 1.1},
		// The repairer is mostly busy with the other component, for an exponential time with the mean 100 h.
		{"component n[4] { fails every 1e5h repair 1h }\ncomponent o { fails every 1e4h repair 100h }\n" +
			"crew c x 1 { repairs n, o }\nsystem s = any of n", 0.01 * 24e-12, 1.1},
		// Three young spares fail within a repair with the probability E[exp(-L/1h)]³, which is about (2/100²)³.
		{"component n { fails every weibull(shape 2, scale 100h) repair 1h }\nstandby g { n x 4  cold }\n" +
			"crew c x 1 { repairs n }\nsystem s = g", 8e-12 / 88.6, 2},
	} {
		sys := simtest.Load(t, p+c.text)
		program := &engine.Program{Subsystem: engine.Extract(sys, []int{len(sys.Targets) - 1})}
		if err := program.Build(t.Context()); err != nil {
			t.Fatal(err)
		}
		got := 0.0
		for _, o := range Find(program, 0)[0] {
			got += o.Unavailability()
		}
		if got < c.want/1.05/c.slack || got > 1.05*c.slack*c.want {
			t.Errorf("%s\ngot %g, want %g", c.text, got, c.want)
		}
	}
}

// TestSpareSpread has a spare that fails within the time a with a probability in proportion to a². At a random moment of
// a fixed repair, its age a is uniform, so the spread is E(a⁴)/E(a²)² = 9/5. A lognormal repair multiplies that by e^(4σ²).
func TestSpareSpread(t *testing.T) {
	for design, want := range map[string]float64{
		"repair fixed(1h) }\nstandby s { n x 2 cold }":                     1.8,
		"repair lognormal(mean 1h, sigma 0.8) }\nstandby s { n x 2 cold }": 1.8 * math.Exp(4*0.8*0.8),
		"repair exponential(mean 1h) }\nstandby s { n x 2 cold }":          0,
		"repair lognormal(mean 1h, sigma 0.8) }\nstandby s { n x 2 hot }":  0,
	} {
		sys := simtest.Load(t, "component n { fails every weibull(shape 2, scale 1000h) "+design)
		program := &engine.Program{Subsystem: engine.Extract(sys, []int{0})}
		if err := program.Build(t.Context()); err != nil {
			t.Fatal(err)
		}
		const slack = 1.3 // The grid of a curve is coarse.
		if got := Find(program, 0)[0][0].SpareSpread; got < want/slack || got > want*slack {
			t.Errorf("%s\ngot %g, want %g", design, got, want)
		}
	}
}
