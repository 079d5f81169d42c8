package sketch

import (
	"fmt"
	"math/rand/v2"

	"nines/model"
)

// A Random is a random system in the making: parts in nested domains, groups, expressions
// that share nodes, services with own failures, deploys and soft dependencies
// that may need each other in circles.
type Random struct {
	Builder
	*rand.Rand
	Places   []int
	Services []int
	shared   []int // nodes that are used in several places
	States   int
}

func NewRandom(seed uint64) *Random {
	d := &Random{Rand: rand.New(rand.NewPCG(seed, 7)), Places: []int{model.None, model.None}, States: 1}
	for i := range d.IntN(3) {
		place := d.In(d.Pick(d.Places), fmt.Sprint("domain", i), d.modes(false)...)
		d.Parts[place].Kind = model.Domain
		d.Places = append(d.Places, place)
	}
	for i := range 1 + d.IntN(3) {
		d.Services = append(d.Services, d.Service(fmt.Sprint("service", i), d.UpAt()))
	}
	for _, s := range d.Services {
		d.Nodes[s].Children = append(d.Nodes[s].Children, d.Expression(2, true))
		if d.IntN(2) == 0 {
			d.Nodes[s].Uses = []int{d.Expression(1, true)}
		}
		if d.IntN(3) == 0 && d.fits(2) {
			d.OwnFailures(s, Stop(d.Time(50), d.Time(5)))
		}
		if d.IntN(2) == 0 && d.fits(8) {
			d.AddDeploys(s, model.Deploys{Rate: 0.002, Detect: Exp(d.Time(1)), Rollback: Exp(d.Time(2)), Hits: model.ProbOf(d.Float64())})
		}
		d.Report(s)
	}
	for i := range 3 {
		d.Target(fmt.Sprint("system", i), d.Expression(3, true))
	}
	d.Target("with not", d.Expression(3, false))
	return d
}

func (d *Random) Pick(from []int) int { return from[d.IntN(len(from))] }

func (d *Random) Time(scale float64) float64 { return scale * (0.5 + d.Float64()) }

func (d *Random) UpAt() float64 { return []float64{0, 1e-15, 0.3, 0.5, 0.8, 0.95, 1}[d.IntN(7)] }

// fits keeps the number of states within what can be enumerated.
func (d *Random) fits(states int) bool {
	if d.States*states > 3000 {
		return false
	}
	d.States *= states
	return true
}

// modes are one or two ways to fail, or none if there are too many states.
func (d *Random) modes(byzantineToo bool) []model.Mode {
	kinds := []model.Mode{
		Stop(d.Time(50), d.Time(5)), Silent(d.Time(60), d.Time(4), d.Time(3)), Restart(d.Time(40), d.Time(2), d.Time(6)),
		Byzantine(d.Time(70), d.Time(5), d.Time(4)),
	}
	if !byzantineToo {
		kinds = kinds[:3]
	}
	var modes []model.Mode
	for range 1 + d.IntN(2) {
		if m := kinds[d.IntN(len(kinds))]; d.fits(3) {
			modes = append(modes, m)
		}
	}
	return modes
}

// Member is a leaf of an old part or a new one.
func (d *Random) Member() int {
	if parts := len(d.Parts); parts > 0 && d.IntN(3) > 0 {
		return d.Leaf(d.IntN(parts))
	}
	return d.Leaf(d.In(d.Pick(d.Places), fmt.Sprint("part", len(d.Parts)), d.modes(true)...))
}

func (d *Random) Members(n int) []int {
	all := make([]int, n)
	for i := range all {
		all[i] = d.Member()
	}
	return all
}

// Expression is a random tree. One that may need services has no `not`.
func (d *Random) Expression(depth int, services bool) int {
	if depth == 0 || d.IntN(5) == 0 {
		switch {
		case services && d.IntN(3) == 0:
			return d.Pick(d.Services)
		case len(d.shared) > 0 && d.IntN(3) == 0:
			return d.Pick(d.shared)
		}
		return d.Member()
	}
	node := d.gate(depth, services)
	if !services {
		d.shared = append(d.shared, node)
	}
	return node
}

func (d *Random) gate(depth int, services bool) int {
	n := 2 + d.IntN(2)
	of := func(n int) []int {
		all := make([]int, n)
		for i := range all {
			all[i] = d.Expression(depth-1, services)
		}
		return all
	}
	switch d.IntN(10) {
	case 9:
		d.Networks = []model.Network{{Loss: model.ProbOf(0.2)}}
		return d.Add(model.Node{Kind: model.Called, Children: of(1), Call: &model.Call{Retry: d.IntN(3), Timeout: 1, Late: model.ProbOf(0.1)}})
	case 0, 1:
		return d.Series(of(n)...)
	case 2:
		return d.AtLeast(1+d.IntN(n), of(n)...)
	case 3:
		two := of(2)
		return d.Fallback(two[0], two[1], []float64{0.3, 0.8, 1}[d.IntN(3)])
	case 4:
		return d.Add(model.Node{Kind: model.Mix, Children: of(2), Shares: Halves(d.Float64())})
	case 5:
		if !services {
			return d.Add(model.Node{Kind: model.Not, Children: of(1)})
		}
		pool := d.Group(model.Pool, 1+d.IntN(n), d.Members(n)...)
		d.Nodes[pool].Retry = d.IntN(3)
		return pool
	case 6:
		return d.Group(model.Quorum, n/2+1, d.Members(n)...)
	case 7:
		return d.Group(model.Vote, n/2+1, d.Members(n)...)
	}
	return d.Group(model.BFT, 0, d.Members(n+1)...)
}

func Halves(p float64) []model.Prob { return []model.Prob{model.ProbOf(p), model.ProbOf(p).Not()} }
