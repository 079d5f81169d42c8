package judge

import (
	"math"
	"testing"

	"nines/model"
)

// metRepairTimes runs MetRepairTimes for a limit of 1 on the outages, which are a function of the repair time. It also
// returns the number of further evaluations.
func metRepairTimes(outages func(seconds float64) float64, method model.Method, change func(*model.System, *model.Verdict)) ([]RepairSpan, int) {
	q := &model.Requirement{Measure: model.Outages, Bound: model.Prob{P: 1}}
	sys := &model.System{
		Targets: []model.Target{{Assumes: model.Assumption{Why: model.AssumedRepair, Repairs: true, OnlyRepairs: true}}},
		Cases:   []model.Case{{Repair: 300, Targets: []int{0}}, {Repair: 86400, Targets: []int{0}}},
	}
	at := func(seconds float64) model.Verdict {
		v := model.Verdict{Requirement: q, Status: model.Fail, Value: &model.Value{Measure: model.Outages, Method: method, Value: outages(seconds)}}
		switch x := v.Value.Value; {
		case method == model.Simulated && math.Abs(x-1) < 0.05:
			v.Status = model.Undecided
			v.Open = true
		case x <= 1:
			v.Status = model.Pass
		}
		return v
	}
	v := &model.Verdict{Requirement: q, Status: model.Undecided, Withheld: new(at(3600)), InCases: []model.Verdict{at(300), at(86400)}}
	if change != nil {
		change(sys, v)
	}
	trials := 0
	met := MetRepairTimes(sys, v, func(seconds float64) model.Verdict {
		trials++
		return at(seconds)
	})
	return met, trials
}

func TestMetRepairTimes(t *testing.T) {
	peak := func(s float64) float64 { return 2 * min(s/3600, 3600/s) }
	for name, c := range map[string]struct {
		outages func(float64) float64
		want    []RepairSpan
	}{
		"longer outages help":  {func(s float64) float64 { return 0.5 + 600/s }, []RepairSpan{{From: 1200, To: 86400}}},
		"shorter outages help": {func(s float64) float64 { return 0.5 + s/20000 }, []RepairSpan{{From: 300, To: 10000}}},
		"a peak":               {peak, []RepairSpan{{From: 300, To: 1800}, {From: 7200, To: 86400}}},
		"a valley":             {func(s float64) float64 { return 1 / peak(s) }, []RepairSpan{{From: 1800, To: 7200}}},
		"always met":           {func(float64) float64 { return 0.5 }, nil},
		"no turn":              {func(float64) float64 { return 2 }, nil},
	} {
		for _, method := range []model.Method{model.Exact, model.Simulated} {
			got, trials := metRepairTimes(c.outages, method, nil)
			if len(got) != len(c.want) || method == model.Simulated && trials > 2*max(1, len(got)+1) || trials > 12 {
				t.Fatalf("%s, %s: got %v after %d trials, want %v", name, method, got, trials, c.want)
			}
			for i, want := range c.want {
				for _, inward := range []float64{got[i].From / want.From, want.To / got[i].To} {
					if inward < 1-Rounding || inward > 1.1 {
						t.Errorf("%s, %s: got %v, want just inside %v", name, method, got[i], want)
					}
				}
			}
		}
	}
}

func TestNoTurnWhereCommonTimesTellTooLittle(t *testing.T) {
	for name, change := range map[string]func(*model.System, *model.Verdict){
		"not withheld":      func(_ *model.System, v *model.Verdict) { v.Withheld = nil },
		"other cases":       func(s *model.System, _ *model.Verdict) { s.Targets[0].Assumes.OnlyRepairs = false },
		"unequal times":     func(s *model.System, _ *model.Verdict) { s.Cases[1].Variant = "short a" },
		"a peak between":    func(s *model.System, _ *model.Verdict) { s.Targets[0].Assumes.Tolerates = true },
		"windows":           func(_ *model.System, v *model.Verdict) { v.Requirement.Confidence.P = 0.9 },
		"no verdicts":       func(_ *model.System, v *model.Verdict) { v.InCases = nil },
		"an undecided case": func(_ *model.System, v *model.Verdict) { v.InCases[0].Status = model.Undecided },
	} {
		if got, _ := metRepairTimes(func(s float64) float64 { return 600 / s }, model.Exact, change); got != nil {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

// TestUnequalRepairTimes has a requirement that is met from 1200 s on, and a case whose longest time is given.
func TestUnequalRepairTimes(t *testing.T) {
	for longest, want := range map[float64]int{1000: 1, 1500: 0} {
		got, _ := metRepairTimes(func(s float64) float64 { return 1200 / s }, model.Exact, func(sys *model.System, v *model.Verdict) {
			sys.Cases = append(sys.Cases, model.Case{Repair: longest, Variant: "short a", Targets: []int{0}})
			v.InCases = append(v.InCases, v.InCases[1])
		})
		if len(got) != want {
			t.Errorf("%g s: got %v", longest, got)
		}
	}
}

func TestTrialsToFindTurn(t *testing.T) {
	cliff := func(s float64) float64 {
		if s < 2000 {
			return 1.0001
		}
		return 1e-4
	}
	for name, c := range map[string]struct {
		outages func(float64) float64
		most    int
	}{
		"a power law is hit, and then crossed":      {func(s float64) float64 { return 2000 / s }, 2},
		"four guided trials, and then six halvings": {cliff, 10},
	} {
		got, trials := metRepairTimes(c.outages, model.Exact, nil)
		if len(got) != 1 || got[0].From < 2000*(1-Rounding) || got[0].From > 2000*1.04 || trials > c.most {
			t.Errorf("%s: got %v after %d trials", name, got, trials)
		}
	}
}

// TestSimulatedTurn has equal distances on both sides of 1000 s. So the trials are at 1600 s and 400 s, and the estimate
// of 800 s moves by 4 % to the side that meets the requirement.
func TestSimulatedTurn(t *testing.T) {
	q := atMost(model.Outages, 1)
	for shortIsMet, want := range map[bool]float64{true: 800 / 1.04, false: 800 * 1.04} {
		decide := func(seconds float64) model.Verdict {
			outages := 2.0
			if (seconds < 1000) == shortIsMet {
				outages = 0.5
			}
			return model.Verdict{Requirement: &q, Status: model.Undecided, Open: true, Value: new(exact(model.Outages, outages))}
		}
		below, _ := newRepairTrial(100, decide(100))
		above, _ := newRepairTrial(25600, decide(25600))
		below.isSimulated = true
		if got, found := findTurn(below, above, decide); !found || !isNear(got, want) {
			t.Errorf("got %g s, want %g s", got, want)
		}
		unknown := func(float64) model.Verdict {
			return model.Verdict{Requirement: &q, Status: model.Undecided, Open: true}
		}
		if got, found := findTurn(below, above, unknown); found {
			t.Errorf("got %g s from trials without a value", got)
		}
	}
}
