package dsl

import (
	"maps"
	"math"
	"slices"

	"nines/dsl/syntax"
	"nines/model"
)

// capacityShare is a capacity given as a share of all requests, as in "capacity 60%".
type capacityShare struct {
	at    syntax.Quantity
	share model.Prob
	used  bool
}

// applyCapacityShare applies a percentage capacity to a pool: it answers the share of the requests that its working members can
// serve. It returns the node that replaces the pool.
func (b *builder) applyCapacityShare(pool int, m *syntax.Members) int {
	if m.Part == nil || pool == model.None {
		return pool
	}
	c := b.capacityShares[refText(m.Part)]
	if c == nil {
		return pool
	}
	c.used = true
	members, least := b.sys.Nodes[pool].Children, b.sys.Nodes[pool].K
	if share := c.share.P; share*float64(len(members)) < 1-1e-9 {
		b.report("E034", c.at.Extent(),
			"Even with everything up, `%s x %d` can serve only %.4g%% of requests.",
			refText(m.Part), len(members), 100*share*float64(len(members))).
			help("Add replicas, or raise `capacity` to at least %.0f%%.", math.Ceil(100/float64(len(members))))
		return model.None
	}
	mix, left := model.NewNode(model.Mix), 1.0
	for k := least; left > 0; k++ {
		n := model.NewNode(model.AtLeast, members...)
		if n.K = k; k == len(members) {
			n = model.NewNode(model.Series, members...)
		}
		share := min(left, c.share.P)
		if k == least {
			share = min(1, float64(k)*c.share.P)
		}
		if left -= share; left < 1e-9 {
			share, left = share+left, 0
		}
		mix.Children, mix.Shares = append(mix.Children, b.add(n, m)), append(mix.Shares, model.Prob{P: share, Q: 1 - share})
	}
	return b.add(mix, m)
}

// checkCapacityShares reports percentage capacities of components that no service or pool runs.
func (b *builder) checkCapacityShares() {
	for _, name := range slices.Sorted(maps.Keys(b.capacityShares)) {
		if c := b.capacityShares[name]; !c.used {
			b.report("E031", c.at.Extent(),
				"`capacity` can be a percentage only if a service runs the component, and no service runs `%s`.",
				name).
				help("Write a request rate, such as `capacity 200 rps`, or add `runs %s x 2` to a service.", name)
		}
	}
}
