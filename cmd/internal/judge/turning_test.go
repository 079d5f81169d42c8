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
