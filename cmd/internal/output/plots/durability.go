package plots

import (
	"strings"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

// LedByDurability returns a chart of downtime whose finding is the durability of a store, as in `nines eval`. Its own
// finding becomes the first note.
func LedByDurability(g *chart.Table, d Design, store model.Result) *chart.Table {
	answer := summary.Of(summary.Describe(d.System, store), summary.Options{}).Answer
	led := *g
	led.Finding = namesIn(d).Label(store.Target.Name) + " has " + answer + "; this chart shows only downtime."
	led.Below = strings.TrimSpace(g.Finding + " " + g.Below)
	if g.Shorter != nil {
		led.Shorter = func(n int) *chart.Table { return LedByDurability(g.Shorter(n), d, store) }
	}
	return &led
}
