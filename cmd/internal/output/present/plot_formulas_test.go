package present

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/report/explained"
	"nines/model/modeltest"
)

// A formulaDesign is a database in series with a pool, which makes every plotted value a closed formula. Times are in
// hours, and prices are per month.
type formulaDesign struct {
	dbLife, dbRepair   float64
	webLife, webRepair float64
	replicas           int
	dbPrice, webPrice  float64
	outagePrice        float64 // per hour
	allowed            float64 // by the SLO
}

func randomFormulaDesign(seed uint64) formulaDesign {
	r := rand.New(rand.NewPCG(seed, 0))
	between := func(low, high float64) float64 { return math.Round(low * math.Pow(high/low, r.Float64())) }
	d := formulaDesign{
		dbLife:      between(2000, 20000),
		dbRepair:    between(2, 8),
		webLife:     between(100, 400),
		webRepair:   between(4, 10),
		replicas:    2,
		dbPrice:     between(100, 2000),
		webPrice:    between(20, 2000),
		outagePrice: between(10, 1000),
	}
	// The SLO lies well between two options, or beyond all of them.
	d.allowed = []float64{0.5, math.Sqrt(d.with(1).down() * d.down()), d.dbDown() / 2}[seed%3]
	return d
}

// The likely range of the repair time of the database reaches this factor to each side.
const repairSpread = 2

func (d formulaDesign) text() string {
	return fmt.Sprintf(`
		param fix = %gh (%gh to %gh)
		param n = 2
		component db { fails every %gh repair fix costs %g/mo }
		component web { fails every %gh repair %gh costs %g/mo }
		service s { runs web x n  needs db  downtime costs %g/h }
		require s.unavailability <= %g
		scenario one { n = 1 }
		scenario three { n = 3 }`,
		d.dbRepair, d.dbRepair/repairSpread, d.dbRepair*repairSpread, d.dbLife, d.dbPrice,
		d.webLife, d.webRepair, d.webPrice, d.outagePrice, d.allowed)
}

func (d formulaDesign) with(replicas int) formulaDesign {
	d.replicas = replicas
	return d
}

func (d formulaDesign) dbDown() float64 { return d.dbRepair / (d.dbLife + d.dbRepair) }

func (d formulaDesign) poolDown() float64 {
	return math.Pow(d.webRepair/(d.webLife+d.webRepair), float64(d.replicas))
}

func (d formulaDesign) down() float64 { return d.dbDown() + (1-d.dbDown())*d.poolDown() }

// A formulaCheck compares the charts of a design with its formulas.
type formulaCheck struct {
	plotted
	design    formulaDesign
	simulated bool
}

// plot draws the design in the given scenarios, where "" is the design as written.
func (c formulaCheck) plot(kind string, scenarios ...string) *chart.Table {
	c.Helper()
	return c.picture(kind, scenarios...).(*chart.Table)
}

func (c formulaCheck) picture(kind string, scenarios ...string) chart.Picture {
	c.Helper()
	ctx := c.Context()
	if c.simulated {
		ctx = answer.WithoutSolver(ctx)
	}
	var models []*compiled.Model
	for _, name := range scenarios {
		models = append(models, c.model.Compile(ctx, compiled.Variant{Scenario: name}))
	}
	c.opts.Kind = kind
	picture, err := Plot(ctx, models, scenarios, c.opts)
	if err != nil {
		c.Fatal(err)
	}
	c.checkLayout(picture)
	return picture
}

// isNear allows a simulated value twice the 5 % that the simulations aim for.
func (c formulaCheck) isNear(what string, got, want, solvedTolerance float64) {
	c.Helper()
	tolerance := solvedTolerance
	if c.simulated {
		tolerance = 0.1
	}
	if !(math.Abs(got/want-1) <= tolerance) {
		c.Errorf("%s: plotted %g, want %g", what, got, want)
	}
}

func (c formulaCheck) checkImportance() {
	d := c.design
	bars := c.plot(importanceKind, "")
	c.hasFinding(bars.Caption)
	// A repair helps if the rest of the service is up.
	replica := d.poolDown() * (1 - d.dbDown()) / d.down()
	want := map[string]float64{"db": d.dbDown() * (1 - d.poolDown()) / d.down(), "s.web, each of 2": replica}
	if len(bars.Rows) != len(want) || !strings.Contains(bars.Finding, bars.Rows[0].Name) {
		c.Fatalf("got the rows %+v and the finding %q", bars.Rows, bars.Finding)
	}
	for i, row := range bars.Rows {
		c.isNear(row.Name, row.Bars[0].To, want[row.Name], 1e-9)
		if (row.Bars[0].Tone == chart.Primary) != (row.Name == "db") || i > 0 && row.Bars[0].To > bars.Rows[i-1].Bars[0].To {
			c.Errorf("row %d is %+v", i, row)
		}
	}
}

func (c formulaCheck) checkRanges() {
	dots := c.plot("ranges", "")
	c.hasFinding(dots.Caption)
	quick, slow := c.design, c.design
	quick.dbRepair /= repairSpread
	slow.dbRepair *= repairSpread
	for _, row := range dots.Rows {
		const sampled = 0.02
		c.isNear(row.Name, row.Dot.Value, c.design.down(), 1e-9)
		c.isNear(row.Name+", low", row.Dot.Low, quick.down(), sampled)
		c.isNear(row.Name+", high", row.Dot.High, slow.down(), sampled)
		c.isNear("the SLO", row.Limit, c.design.allowed, 1e-9)
	}
	isAlwaysMet := slow.down() < c.design.allowed
	if len(dots.Rows) == 0 || !c.simulated && isAlwaysMet != strings.Contains(dots.Finding, "is above its") {
		c.Errorf("got the rows %+v and the finding %q", dots.Rows, dots.Finding)
	}
}

func (c formulaCheck) checkCost() {
	const hoursPerMonth = 730
	bars := c.plot(costKind, "one", "", "three")
	c.hasFinding(bars.Caption)
	cheapest := math.Inf(1) // the lowest total cost that meets the SLO
	marked := math.Inf(1)
	for i, row := range bars.Rows {
		d := c.design.with(i + 1)
		running := d.dbPrice + float64(d.replicas)*d.webPrice
		lost := d.down() * hoursPerMonth * d.outagePrice
		c.isNear("running cost", row.Bars[0].To, running, 1e-9)
		c.isNear("cost of downtime", row.Bars[1].To-row.Bars[1].From, lost, 1e-9)
		c.isNear("total cost", row.Bars[1].To, running+lost, 1e-9)
		if row.Missed != (d.down() > d.allowed) {
			c.Errorf("the unavailability is %g, but the row is %+v", d.down(), row)
		}
		if d.down() <= d.allowed {
			cheapest = min(cheapest, running+lost)
		}
		if row.Bold {
			marked = running + lost
		}
	}
	if marked != cheapest {
		c.isNear("the cheapest option", marked, cheapest, 0)
	}
}

// TestChartsAgainstFormulas checks the charts of importance, ranges and costs, with and without the solver.
func TestChartsAgainstFormulas(t *testing.T) {
	for seed := range uint64(modeltest.Sample(1, 24)) {
		for _, simulated := range []bool{false, true} {
			t.Run(fmt.Sprint(seed, simulated), func(t *testing.T) {
				if simulated {
					modeltest.SkipUnlessLong(t)
				}
				d := randomFormulaDesign(seed)
				c := formulaCheck{plotted: newPlotted(t, d.text(), "s"), design: d, simulated: simulated}
				c.checkImportance()
				c.checkRanges()
				c.checkCost()
				if t.Failed() {
					t.Log(d.text())
				}
			})
		}
	}
}

// Every importance measure has a subtitle of its own.
func TestImportanceSubtitles(t *testing.T) {
	p := newPlotted(t, randomFormulaDesign(0).text(), "s")
	for _, p.opts.Importance = range explained.ImportanceMeasures() {
		if p.draw(importanceKind).(*chart.Table).Below == "" {
			t.Errorf("%s has no subtitle", p.opts.Importance)
		}
	}
}
