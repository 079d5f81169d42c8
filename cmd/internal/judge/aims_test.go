package judge

import (
	"slices"
	"strings"
	"testing"
)

func TestNextNine(t *testing.T) {
	for down, want := range map[float64]int{0.5: 1, 1.01e-3: 3, 1e-3: 4, 5.3e-4: 4, 1e-4: 5, 1.01e-5: 5} {
		if got, isUseful := NextNine(down); got != want || !isUseful {
			t.Errorf("after %v come %d nines (useful: %t), want %d", down, got, isUseful, want)
		}
	}
	for _, down := range []float64{1e-5, 3e-7, 0} {
		if nines, isUseful := NextNine(down); isUseful {
			t.Errorf("after %v, %d nines are proposed", down, nines)
		}
	}
}

// TestBudgetTakers checks that only a bought component that every request needs can take the budget.
func TestBudgetTakers(t *testing.T) {
	sys := load(t, `component psp { availability 99.9% }
		component sms { availability 99.5% repair 1h }
		component ideal { availability 100% repair 1h }
		component own { fails every 10h repair 1h }
		component cdn { availability 90% }
		service api { needs sms, psp, ideal }
		service shop { needs api, psp, own, any of cdn x 2 }`)
	for allowed, want := range map[float64]string{0.00501: "", 0.005: "sms", 0.00101: "sms", 0.001: "psp sms"} {
		var names []string
		for _, part := range BudgetTakers(sys, TargetsNamed(sys, []string{"shop"})[0], allowed) {
			names = append(names, sys.Parts[part].Name)
		}
		slices.Sort(names)
		if got := strings.Join(names, " "); got != want {
			t.Errorf("%g: got %q, want %q", allowed, got, want)
		}
	}
}
