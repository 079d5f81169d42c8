package outside

import (
	"math"
	"testing"

	"nines/dsl"
	"nines/model/analytic/internal/cache"
	"nines/model/analytic/internal/cells"
	"nines/model/analytic/internal/structure"
)

const hour = 3600.0

// outagesOfLast returns the outages of the last target of a model.
func outagesOfLast(t *testing.T, text string) *Outages {
	t.Helper()
	sys, mistakes := dsl.Load("x.nines", []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatal(mistakes)
	}
	targets := sys.Targets[len(sys.Targets)-1:]
	limits := structure.Limits{MaxNodes: 1 << 16, Cache: &cache.Cache{}}
	o, err := OutagesOf(t.Context(), cells.Divide(sys, targets), targets[0].Node, limits)
	if err != nil {
		t.Fatal(err)
	}
	return o
}

// TestBurstiness counts the outages that follow an outage while the redundancy is missing, to first order.
func TestBurstiness(t *testing.T) {
	const parts = `component fiber { fails every 1e6h repair 100h }
		component radio { fails every 1e3h repair 0.1h }
		component db { fails every 1e7h repair 0.1h }
		component good { fails every 3e6h repair 1h }
		component bad { fails every 1e6h repair 1h }
		`
	for _, c := range []struct {
		text        string
		delay, want float64
		lasting     float64 // the share of the outages that outlast the delay
	}{
		{text: "system s = fiber and radio", lasting: 1},
		// The radio fails 0.1 times during a repair of the fiber.
		{text: "system s = fiber or radio", lasting: 1, want: 0.1},
		{text: "system s = fiber or radio", delay: 0.1 * hour, lasting: 1 / math.E, want: 0.1 / math.E},
		// The db causes half of the outages, and those come alone.
		{text: "system s = (fiber or radio) and db", lasting: 1, want: 0.05},
		{text: "standby s { fiber, radio  switch 1s  returns }", lasting: 1, want: 0.1},
		// The gaps alternate between two means, of which one is three times the other.
		{text: "standby s { good, bad  switch 1m }", lasting: 1, want: 0.25},
		{text: "standby s { good, bad  switch 1m }", delay: 60, lasting: 1 / math.E, want: 0.25 / math.E},
		{text: "standby s { good, bad  switch 1m  returns }", lasting: 1},
	} {
		o := outagesOfLast(t, parts+c.text)
		if got := o.Burstiness(c.delay, c.lasting*o.Complete.Rate); !(math.Abs(got-c.want) <= 0.01*c.want+1e-5) {
			t.Errorf("%s after %g s: got %g, want %g", c.text, c.delay, got, c.want)
		}
	}
}

// TestAgingShare checks the share of the outages that wear-out causes, among all and among the lasting ones.
func TestAgingShare(t *testing.T) {
	o := outagesOfLast(t, `component disk { fails every weibull(shape 2, mean 3e5h) repair 10h }
		component db { fails every 1e5h repair 1h }
		system s = disk and db`)
	for _, delay := range []float64{0, 2} {
		disk, db := math.Exp(-delay/10)/3e5, math.Exp(-delay)/1e5
		if got, want := o.AgingShare(delay*hour, (disk+db)/hour), disk/(disk+db); !(math.Abs(got/want-1) <= 1e-3) {
			t.Errorf("after %g h: got %g, want %g", delay, got, want)
		}
	}
}
