package answer

import (
	"testing"

	"nines/dsl"
	"nines/model"
)

// The range from equal disks holds the exact values of a store that is small enough to solve.
func TestBracketStores(t *testing.T) {
	for disk, widest := range map[string]float64{"3.03y repair 1d": 1.06, "3y repair 24.2h": 1.06, "5y repair 2d": 300} {
		text := "component a { fails every 3y repair 1d loses data } component b { fails every " + disk + " loses data }\n" +
			"crew ops x 1 { repairs a, b } store s { a x 3, b x 2  read 3  write 3 }"
		sys, diagnostics := dsl.Load("m.nines", []byte(text), dsl.Options{})
		if sys == nil {
			t.Fatal(diagnostics)
		}
		exact, _, err := Engines{}.Solve(t.Context(), sys, Question{Targets: []string{"s"}})
		if err != nil {
			t.Fatal(err)
		}
		results := []model.Result{{Target: exact[0].Target, Absent: []model.Absence{model.TooManyStates.Absence(dataMeasures)}}}
		if err := (Engines{}).bracketStores(t.Context(), sys, results, Question{}); err != nil {
			t.Fatal(err)
		}
		for _, m := range dataMeasures {
			got, _ := results[0].Find(m)
			want, _ := exact[0].Find(m)
			if m.NearOne() {
				got, want = got.Not(), want.Not()
			}
			if !(got.Low < want.Value && want.Value < got.High && got.High < widest*got.Low) {
				t.Errorf("%s: the %s is %v, want a narrow range around %g", disk, m, got.Bounds(), want.Value)
			}
		}
	}
}

// TestVerdictsOnUnequalDisks checks that Decide uses the range too, for a loss that is too rare to simulate.
func TestVerdictsOnUnequalDisks(t *testing.T) {
	sys := load(t, `component a { fails every 3y repair 1d loses data }
		component b { fails every 3.03y repair 1d loses data }
		crew ops x 1 { repairs a, b }
		store s { a x 10, b x 10  read 16  write 16 }
		require s.durability >= 99.9999999%`)
	engines := Engines{ceiling: limit{steps: 50_000_000, events: 1000}}
	d, err := engines.Decide(t.Context(), sys, Requirements(sys, nil), DecideOptions{})
	if err != nil || d.Verdicts[0].Status != model.Pass || d.Verdicts[0].Value.Note != unequalDisksNote {
		t.Errorf("got %+v and %v", d, err)
	}
}
