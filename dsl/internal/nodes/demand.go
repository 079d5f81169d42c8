package nodes

import (
	"nines/dsl/internal/lower"
	"nines/dsl/internal/units"
	"nines/dsl/syntax"
	"nines/model"
)

// readDemand evaluates a `demand` in requests per second. It returns 0 if q is nil or invalid.
func (b *Builder) readDemand(q syntax.Quantity) float64 {
	if q == nil {
		return 0
	}
	b.Demands = append(b.Demands, q)
	b.Traffic.HasDemand = true
	return b.EvalPositive(q, "`demand`", units.RequestRateDim)
}

// readServiceDemand records the `demand` of a service node. A demand that varies over the week also weights the
// downtime, so it matters even in a model without capacities.
func (b *Builder) readServiceDemand(service int, d *syntax.Demand) {
	b.Traffic.Demand[service] = b.readDemand(d.Rate)
	// d.Rate applies within these hours of the week, and d.Else outside them.
	if hours := b.EvalHours(d.Hours); hours != nil {
		b.Traffic.Weekly[service] = &model.Traffic{
			Hours:   hours,
			Within:  b.Traffic.Demand[service],
			Outside: b.readDemand(d.Else),
		}
	}
}

// recordDemand records one more listing of the dependency e. option is its `demand`, or nil if it has none.
func (b *Builder) recordDemand(e lower.Edge, option syntax.Quantity) {
	t := b.Traffic
	t.EdgeDemands[e] = append(t.EdgeDemands[e], lower.EdgeDemand{Rate: b.readDemand(option), Pos: b.PosOf(option)})
}
