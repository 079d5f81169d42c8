package markov

import (
	"context"
	"errors"
	"fmt"
	"math"

	"nines/model/internal/effort"
)

// A multilevel solver iterates where elimination would be too much work. Sweeps of Gauss and Seidel settle the states among their
// neighbours; then groups of closely coupled states are lumped, each state with its present share of the group, and the lumped chain,
// solved in the same way, settles the groups among each other. The chain of the coarsest level is eliminated. Every level and sweep
// adds, multiplies and divides positive numbers only, so small probabilities stay as accurate as large ones (Horton and Leutenegger
// 1994; Stewart 1994, chapter 6). As the whole hierarchy is settled in each cycle, the change over a cycle shows what is missing also
// in nearly decomposable chains, where sweeps alone seem to have converged long before.
type multilevel struct {
	p        *sojourn
	levels   []*level // finest first
	sweeps   int      // to settle a level before and after the one below it; as many as make the cycles converge fast
	estimate float64  // of the relative error
	exact    *factor  // takes over when iteration has failed, otherwise nil
}

func (m *multilevel) loss() float64 {
	if m.exact != nil {
		return 0
	}
	return m.estimate
}

func (m *multilevel) solve(x []float64) (exponent int, err error) {
	if m.exact != nil {
		return m.exact.solve(x)
	}
	err = m.iterate(x, 50)
	if !errors.Is(err, ErrWork) {
		return 0, err
	}
	if f, e := eliminate(m.p, fallbackBudget); e == nil {
		m.exact = f
		return f.solve(x)
	}
	return 0, m.iterate(x, 300)
}

const (
	converged = 1e-14 // relative change in a cycle
	stalled   = 1e-11 // change from which on roundings may be all that is left
	tolerable = 1e-6  // relative error, at most
)

// iterate replaces x by the solution if that takes no more than the given cycles. If each cycle leaves the share r of the error, what is
// missing after a change d is d r / (1 - r).
func (m *multilevel) iterate(x []float64, cycles int) error {
	l, unit := newLevel(len(x)), m.p.unit()
	l.columns = newColumns(len(x), func(visit func(from, to int32, rate float64)) {
		for i := range x {
			m.p.each(i, func(j, _ int32, rate float64) {
				if j != outside {
					visit(int32(i), j, rate*unit)
				}
			})
		}
	})
	for i := range x {
		l.exit[i], l.begin[i] = m.p.exit[i]*unit, x[i]*unit
	}
	l.sumRates()
	// Without the right orders of magnitude, groups would be formed of states that have little to do with each other.
	old := make([]float64, len(x))
	for range 500 {
		copy(old, l.x)
		l.smooth(2)
		if l.change(old) < 0.01 {
			break
		}
	}
	m.levels, m.sweeps = []*level{l}, 1
	defer func() { m.levels = nil }()
	last, regroup := math.Inf(1), 2
	if err := m.coarsen(); err != nil {
		return err
	}
	for k := range cycles {
		copy(old, l.x)
		if err := m.cycle(0); err != nil {
			return err
		}
		change := l.change(old)
		r := min(change/last, 1)
		if r > 0.5 && m.sweeps < 64 {
			m.sweeps *= 2
		}
		m.estimate = float64(len(m.levels))*converged + change*r/(1-r)
		if change < converged || change < stalled && r > 0.9 {
			copy(x, l.x)
			return nil
		}
		if last = change; k == regroup { // with the shares of now, and again after twice as many cycles
			regroup = 2*regroup + 1
			if err := m.coarsen(); err != nil {
				return err
			}
		}
	}
	if m.estimate < tolerable {
		copy(x, l.x)
		return nil
	}
	return fmt.Errorf("%w: iteration over %d states left a relative error of about %.2g", ErrWork, len(x), m.estimate)
}

// cycle settles level k and those below it.
func (m *multilevel) cycle(k int) error {
	if err := m.p.ctx.Err(); err != nil {
		return err
	}
	l := m.levels[k]
	effort.Spend(m.p.ctx, 4*m.sweeps*len(l.from))
	if k == len(m.levels)-1 {
		n := len(l.x)
		f := &factor{unit: 1, rest: numbers(n), dense: newDense(n)}
		copy(f.dense.exit, l.exit)
		for j := range n {
			for e := l.start[j]; e < l.start[j+1]; e++ {
				f.dense.row(int(l.from[e]))[j] = l.rate[e]
			}
		}
		if f.dense.eliminate(context.Background()) != nil {
			return errRange
		}
		copy(l.x, l.begin)
		exponent, err := f.solve(l.x)
		scale(l.x, math.Ldexp(1, exponent))
		return err
	}
	l.smooth(m.sweeps)
	coarse := m.levels[k+1]
	l.restrict(coarse)
	if err := m.cycle(k + 1); err != nil {
		return err
	}
	for i := range l.x { // each state gets its share of the new total of its group
		l.x[i] = l.share[i] * coarse.x[l.group[i]]
	}
	l.smooth(m.sweeps)
	return nil
}

// coarsen makes the levels below the finest, until the last is small or hardly smaller than the one before.
func (m *multilevel) coarsen() error {
	m.levels = m.levels[:1]
	for {
		if err := m.p.ctx.Err(); err != nil {
			return err
		}
		l := m.levels[len(m.levels)-1]
		if len(l.x) <= 200 {
			return nil
		}
		c := l.aggregate()
		if 10*len(c.x) > 9*len(l.x) {
			return fmt.Errorf("%w: %d states that cannot be grouped", ErrWork, len(l.x))
		}
		l.restrict(c)
		m.levels = append(m.levels, c)
	}
}
