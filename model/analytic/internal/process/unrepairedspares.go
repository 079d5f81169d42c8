package process

import (
	"context"
	"fmt"
	"sync"

	"nines/model/analytic/renewal"
	"nines/model/dist"
)

// Spares is a standby whose members take over instantly and are never repaired, with lives of any laws. Value 1 means
// that no member is left.
type Spares struct {
	*Group
	solve func() *renewal.Spares // returns nil if only the phases of the chain can be used
}

// NewSpares returns the Spares process of the standby group g. lives holds the failure laws of the members in the order in which they take
// over, and speed is how fast they age while waiting. Standbys with equal lives and speed share one solution.
func (k *Kinds) NewSpares(g *Group, lives [][]dist.Law, speed float64) *Spares {
	key := fmt.Sprintf("%#v %v", lives, speed)
	if k.spareSolvers[key] == nil {
		k.spareSolvers[key] = sync.OnceValue(func() *renewal.Spares { return renewal.NewSpares(lives, speed) })
	}
	return &Spares{g, k.spareSolvers[key]}
}

func (p *Spares) Kinks(float64) ([]float64, bool) {
	if s := p.solve(); s != nil {
		return s.Kinks, true
	}
	return nil, true
}

func (p *Spares) Course(ctx context.Context, times []float64, rates bool) (*Course, error) {
	s := p.solve()
	if s == nil || rates {
		return p.Group.Course(ctx, times, rates)
	}
	h := &Course{Exact: true}
	for _, t := range times {
		up, down := s.At(t)
		h.Values = append(h.Values, []float64{up, down})
	}
	return h, nil
}
