package montecarlo

import (
	"context"
	"fmt"
	"math"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// narrow checks that the confidence interval of a measure, or of its complement, spans at most a factor.
func narrow(t *testing.T, r *model.Result, m model.Measure, factor float64) {
	t.Helper()
	v, _ := r.Find(m)
	if m.NearOne() {
		v = v.Not()
	}
	if !v.Bounded || !(v.High <= factor*v.Low) {
		t.Errorf("%s: the interval from %g to %g spans more than a factor of %g", m, v.Low, v.High, factor)
	}
}

// TestRareDataLossAmongHarmlessFailures simulates erasure-coded stores in which restarts are 150 times as frequent as
// lost disks. The intervals of the MTTDL and of the data loss must contain the values from the birth-death chain of
// one store with two repairers, and the first must be narrow. That chain applies because the restarts and the other
// stores keep the crew busy for less than 1% of the time.
func TestRareDataLossAmongHarmlessFailures(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	for _, code := range []struct{ needed, disks int }{{6, 9}, {8, 12}} {
		sys := simtest.Load(t, fmt.Sprintf(`
domain rack[%[2]d] { fails every 2y repair 2h }
component disk in rack { fails every 25y repair 1d loses data  fails restart every 60d repair 5m }
store a { fragments %[1]d of disk x %[2]d }
store b { fragments %[1]d of disk x %[2]d }
store c { fragments %[1]d of disk x %[2]d }
crew robots x 2 { repairs disk }`, code.needed, code.disks))
		if code.disks > 9 && !modeltest.Long() {
			continue
		}
		rate := float64(code.disks) / (25 * model.Year)
		for lost := 1; lost <= code.disks-code.needed; lost++ {
			rate *= float64(code.disks-lost) / (25 * model.Year) * day / float64(min(lost, 2))
		}
		r := simulate(t, sys, Options{
			Events:     int64(modeltest.Sample(150_000, 600_000)),
			Seed:       1,
			Confidence: 0.99,
			Targets:    []string{"a"},
			Measures:   []model.Measure{model.MTTDL, model.DataLoss},
		})
		holds(t, &r.Results[0], map[model.Measure]float64{model.MTTDL: 1 / rate, model.DataLoss: rate * model.Year})
		narrow(t, &r.Results[0], model.MTTDL, 2)
	}
}

// TestRareDataLossAgreesWithSolver checks that the simulated MTTDL of five stores has a narrow interval around the
// solver's value. In these models, harmless failures delay rebuilds, or domains and common causes destroy copies.
func TestRareDataLossAgreesWithSolver(t *testing.T) {
	for name, text := range map[string]string{
		"busy crew": `
component disk { fails every 5y repair 1d loses data  fails restart every 20d repair 1d }
store a { fragments 2 of disk x 4 }
crew robot x 1 { repairs disk }`,
		"rare long job for the crew": `
component disk { fails every 5y repair 1d loses data  fails restart every 500y repair 40d }
store a { fragments 1 of disk x 3 }
crew robot x 1 { repairs disk }`,
		"racks that lose copies by chance": `
domain rack[2] { fails every 5y repair 1d loses 1% data }
component disk in rack { fails every 10y repair 1d loses 30% data }
store a { fragments 1 of disk x 4 }`,
		"common cause": `
component disk { fails every 10y repair 1d loses data  fails restart every 30d repair 10m }
store a { fragments 1 of disk x 3 }
common cause 0.001% among disk`,
		"sites that lose data": `
domain site[2] { fails every 2000y repair 10d loses data  fails every 1y repair 1h }
component disk in site { fails every 10y repair 1d loses data  fails restart every 30d repair 5m }
store a { fragments 2 of disk x 4 }`,
	} {
		t.Run(name, func(t *testing.T) {
			if name != "busy crew" && name != "sites that lose data" {
				modeltest.SkipUnlessLong(t)
			}
			sys := simtest.Load(t, text)
			exact, _, err := analytic.Evaluate(context.Background(), sys, analytic.Options{Targets: []string{"a"}})
			if err != nil {
				t.Fatal(err)
			}
			want, _ := exact[0].Find(model.MTTDL)
			r := simulate(t, sys, Options{
				Events:     int64(modeltest.Sample(modeltest.Cases(200_000, 400_000), 4_000_000)),
				Seed:       1,
				Confidence: 0.99,
				Targets:    []string{"a"},
				Measures:   []model.Measure{model.MTTDL},
			})
			holds(t, &r.Results[0], map[model.Measure]float64{model.MTTDL: want.Value})
			narrow(t, &r.Results[0], model.MTTDL, 2)
		})
	}
}

// TestDataLossWithFixedRebuilds simulates three copies with the failure rate λ, a fixed rebuild time d and no crew.
// The MTTDL must have a narrow interval around 1/(3λ³d²).
func TestDataLossWithFixedRebuilds(t *testing.T) {
	sys := simtest.Load(t, `
component disk { fails every 25y repair fixed(1d) loses data  fails restart every 10d repair 5m }
store a { fragments 1 of disk x 3 }`)
	r := simulate(t, sys, Options{
		Events:     300_000,
		Seed:       1,
		Confidence: 0.99,
		Targets:    []string{"a"},
		Measures:   []model.Measure{model.MTTDL},
	})
	holds(t, &r.Results[0], map[model.Measure]float64{model.MTTDL: math.Pow(25*model.Year, 3) / (3 * day * day)})
	narrow(t, &r.Results[0], model.MTTDL, 1.5)
}
