package analytic_test

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
	"nines/model/modeltest/reference"
)

// randomStore returns the source of a store with two or three disks. They may be in racks and in a site, and may share
// one repairer.
func randomStore(seed uint64) string {
	r := rand.New(rand.NewPCG(seed, 3))
	days := func(least float64) float64 { return least * float64(1+r.IntN(9)) }
	modes := func(most int, life float64, kinds ...string) (text string) {
		for range 1 + r.IntN(most) {
			kind := oneOf(r, kinds...)
			text += fmt.Sprintf(" fails %s every %gd", kind, days(life))
			if kind == "silent" {
				text += fmt.Sprintf(" detect %gd", days(0.25))
			}
			text += fmt.Sprintf(" repair %gd", days(0.5))
			if kind == "restart" && r.IntN(2) == 0 {
				text += fmt.Sprintf(" resync %gd", days(0.125))
			}
			text += oneOf(r, "", " loses data", " loses data", " loses 25% data")
		}
		return text
	}
	var text, place string
	if r.IntN(3) == 0 {
		text = fmt.Sprintf("domain site {%s }\n", modes(1, 60, "stop"))
		place = "in site"
	}
	racks := oneOf(r, 0, 0, 1, 2)
	for i := range racks {
		text += fmt.Sprintf("domain rack%d %s {%s }\n", i, place, modes(1, 50, "stop", "silent"))
	}
	disks := []string{"a", "b", "c"}[:2+r.IntN(2)]
	behaviour := ""
	for i, name := range disks {
		if i == 0 || r.IntN(3) == 0 {
			behaviour = modes(2, 20, "stop", "silent", "restart")
		}
		if racks > 0 {
			place = fmt.Sprint("in rack", i%racks)
		}
		text += fmt.Sprintf("component %s %s {%s }\n", name, place, behaviour)
	}
	list := strings.Join(disks, ", ")
	text += fmt.Sprintf("store s { fragments %d of (%s) }\n", 1+r.IntN(len(disks)-1), list)
	return text + oneOf(r, "", "", "", "crew ops x 1 { repairs "+list+" }\n")
}

// TestDurability compares the mean time to data loss and the probability of data loss of random stores with the
// reference interpreter. A store that cannot lose data must have neither value. Stores with too many states are
// skipped.
func TestDurability(t *testing.T) {
	compared := 0
	seeds := eachSeed(t, modeltest.Cases(9, 20), 90, func(t *testing.T, seed uint64) {
		sys := parse(t, randomStore(seed))
		r := evaluateAll(t, sys, analytic.Options{Targets: []string{"s"}, Measures: []model.Measure{model.MTTDL}})[0]
		o := newOracle(t, sys)
		o.MaxStates = 400
		mttdl, err := o.Measure(r.Target, model.MTTDL, 0)
		switch {
		case errors.Is(err, reference.ErrTooLarge):
			t.Skip(err)
		case math.IsInf(mttdl.Value, 1):
			if exact, bounded := o.checkKnown(r, 0, model.MTTDL, model.DataLoss); exact+bounded > 0 {
				t.Errorf("got %v of data that nothing loses", r.Values)
			}
		default:
			compared++
			exactly(t, r, 1e-9, map[model.Measure]float64{
				model.MTTDL:    mttdl.Value,
				model.DataLoss: o.value(r.Target, model.DataLoss, 0).Value,
			})
		}
	})
	if compared < seeds/3 {
		t.Errorf("only %d stores were compared", compared)
	}
}

// TestDataThatMaySurvive has copies that can stop for good with their data intact, so a loss is never certain.
func TestDataThatMaySurvive(t *testing.T) {
	sys := parse(t, `component c { fails every 181d no repair  fails every 13d repair 35h loses data }
		store s { c x 3 read 1 write 2 }
		common cause 10% among s`)
	r := evaluateAll(t, sys, analytic.Options{Targets: []string{"s"}, Measures: []model.Measure{model.DataLoss}})[0]
	exactly(t, r, 1e-9, map[model.Measure]float64{model.DataLoss: newOracle(t, sys).value(r.Target, model.DataLoss, 0).Value})
}

// A countdown is a context that is canceled after Err has been called a given number of times.
type countdown struct {
	context.Context
	looks atomic.Int64
}

// Err counts this call, and returns context.Canceled once the allowed calls are used up.
func (d *countdown) Err() error {
	if d.looks.Add(-1) < 0 {
		return context.Canceled
	}
	return nil
}

// TestDurabilityCancelled checks that an evaluation of stores ends with a result or with context.Canceled, wherever it
// is canceled.
func TestDurabilityCancelled(t *testing.T) {
	sys := parse(t, `domain hall[3] { fails every 10y repair 7d loses data }
component disk { fails every 1y repair 1d loses data }
store s { disk x 3 in hall read 2 write 2 }
store o { disk x 2 in hall read 1 write 1 }`)
	for looks := range int64(60) {
		ctx := &countdown{Context: t.Context()}
		ctx.looks.Store(looks)
		_, _, err := analytic.Evaluate(ctx, sys, analytic.Options{})
		if err != nil && !errors.Is(err, context.Canceled) {
			t.Errorf("cancelled after %d looks: %v", looks, err)
		}
	}
}
