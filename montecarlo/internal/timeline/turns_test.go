package timeline

import (
	"math"
	"reflect"
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo/internal/engine"
	"nines/montecarlo/internal/sampling"
	"nines/montecarlo/internal/simtest"
	"nines/montecarlo/internal/stats"
)

// simultaneous has timers and wear-out failures that expire at the same moment.
const simultaneous = `domain zone { fails every 200d repair fixed(2h) }
component a in zone { fails every fixed(20d) repair fixed(1h)  fails every 90d repair fixed(1h) }
component b { fails every fixed(20d) repair fixed(1h)  fails every 50d repair 3d }
component c { fails every fixed(20d) repair fixed(1h) }
component d { fails every 9d repair 2d }
service left { needs a tolerates 10m  needs d }
service right { needs a tolerates 10m  needs any of (b, c) }
`

// TestTurnsAreIdentical checks that a period has the same results, to the last bit, in a timeline that has followed all
// earlier episodes and in one that has passed through some periods and emptied its tables. Passing must be cheap.
func TestTurnsAreIdentical(t *testing.T) {
	texts := []string{simultaneous}
	for _, write := range []func(uint64) string{simtest.SolvableDesign, modeltest.DesignOnCall, modeltest.RandomTimed} {
		for seed := range uint64(modeltest.Sample(modeltest.Cases(1, 3), 20)) {
			texts = append(texts, write(seed))
		}
	}
	var passed, simulated int64
	for _, text := range texts {
		lead := afterPilot(t, simtest.Load(t, text))
		if lead == nil {
			continue
		}
		twin := lead.Twins(1)(t.Context())
		for number := range 6 {
			want := lead.TakeTurn(number)
			twin.TableLimit = 0
			if before := twin.Events; number%3 < 2 {
				twin.PassPeriod(number)
				passed += twin.Events - before
				for _, s := range twin.Sources {
					passed -= int64(episodeOverhead * s.Episodes) // These are no changes of state.
				}
				simulated += want.Work.Events
			} else if got := twin.TakeTurn(number); !reflect.DeepEqual(got, want) {
				t.Errorf("period %d has the statistics %v after %v, want %v after %v, or other causes, in\n%s",
					number, got.Sums, got.Work, want.Sums, want.Work, text)
			}
			lead.Causes.Divider.Learn(want.Divided)
			twin.Causes.Divider.Learn(want.Divided)
		}
	}
	if passed <= 0 || passed > simulated/4 {
		t.Errorf("passing takes %d of %d events, want at most a quarter", passed, simulated)
	}
}

// afterPilot returns a timeline that records all causes and has ended a pilot of one period, or nil if sys has none.
func afterPilot(t *testing.T, sys *model.System) *Timeline {
	const episodeEvents = 3000
	p := compiled(t, sys)
	if !p.AllRepairable() || p.TimesStaticOutages() {
		return nil
	}
	var targets []int32
	for i := range p.Sys.Targets {
		targets = append(targets, int32(i))
	}
	p.Causes = engine.NewCauseTable(p.Program, targets)
	p.PlanSampling()
	x := sampling.NewSampler(p)
	x.TrackCauses(true)
	x.Causes.Roulette = &engine.Roulette{Lost: make([]float64, len(targets))}
	period := model.Week * math.Ceil(500/p.EventRate()/model.Week)
	line := New(x, 1, period, period)
	if line.Sources == nil {
		return nil
	}
	line.BeginPilot(episodeEvents)
	line.RunPeriod(-1, func([]stats.Vector) { x.Causes.Discard(0) })
	line.EndPilot(episodeEvents, nil, nil)
	x.Causes.Roulette.Periods = 1
	return line
}
