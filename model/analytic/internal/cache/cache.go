// Package cache holds intermediate results that evaluations of similar systems can share. The key of an entry covers all the inputs it was
// computed from, so no result depends on what was evaluated before.
package cache

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync/atomic"

	"nines/model"
	"nines/model/analytic/coupled"
	"nines/model/analytic/internal/environment"
	"nines/model/analytic/internal/memo"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/renewal"
	"nines/model/bdd"
	"nines/model/markov"
)

// A Cache holds solutions of Markov chains and other intermediate results. It is safe for concurrent use by several evaluations.
type Cache struct {
	Stationary memo.Memo[markov.Digest, []float64]
	Courses    memo.Memo[string, *process.Course]
	Scenarios  memo.Memo[string, []environment.Scenario]
	Cells      memo.Memo[string, *environment.Kind]
	Spare      atomic.Pointer[bdd.Manager] // a diagram that is no longer in use, so that its nodes can be reused

	periodicSolutions     memo.Memo[markov.Digest, periodicSolution]
	distributionsInPeriod memo.Memo[markov.Digest, [][]float64]
	inspectedParts        memo.Memo[string, *renewal.Inspected]
}

// New returns an empty cache that keeps up to 64 MB of probabilities.
func New() *Cache {
	const numbers = 2 << 20 // the most float64 values in each of the four memos of probabilities
	c := new(Cache)
	c.Stationary.Most, c.Stationary.Size = numbers, func(p []float64) int { return len(p) }
	c.distributionsInPeriod.Most, c.distributionsInPeriod.Size = numbers, func(at [][]float64) int { return len(at) * len(at[0]) }
	c.Courses.Most, c.Courses.Size = numbers, func(c *process.Course) int { return len(c.Values) * len(c.Values[0]) }
	c.periodicSolutions.Most, c.periodicSolutions.Size = numbers, func(p periodicSolution) int { return 1 + 2*len(p.Prob) + 2*len(p.Shifts) }
	c.Scenarios.Most, c.Cells.Most, c.inspectedParts.Most = 64, 100, 1000
	return c
}

// Inspected returns the steady-state solution for a part whose only failure mode, m, is found by inspections. It returns nil for laws
// without a density.
func (c *Cache) Inspected(m *model.Mode) *renewal.Inspected {
	found, _ := c.inspectedParts.Get(context.Background(), fmt.Sprintf("%#v %#v %g", m.Every, m.Repair, m.Inspection.Every), func(context.Context) (*renewal.Inspected, error) {
		return renewal.NewInspected(m.Every, m.Repair, m.Inspection.Every), nil
	})
	return found
}

// Steady returns the stationary distribution of a chain.
func (c *Cache) Steady(chain *markov.Chain, opts markov.Options) ([]float64, error) {
	return c.Stationary.Get(opts.Context, chain.Digest(), func(ctx context.Context) ([]float64, error) {
		opts.Context = ctx
		found, err := chain.Steady(nil, opts)
		if err != nil {
			return nil, err
		}
		return found.Prob, nil
	})
}

type periodicSolution struct {
	*markov.Periodic
	refused error // markov.ErrWork if solving was too much work; cached so that it is not tried again
}

// Periodic returns the periodic steady state of a chain that jumps at the dates of planned work and inspections.
func (c *Cache) Periodic(chain *coupled.Chain, opts markov.Options) (*markov.Periodic, error) {
	found, err := c.periodicSolutions.Get(opts.Context, digest(chain, nil), func(ctx context.Context) (periodicSolution, error) {
		opts.Context = ctx
		found, err := chain.Chain.Periodic(chain.Period, chain.Shifts, opts)
		if errors.Is(err, markov.ErrWork) {
			return periodicSolution{new(markov.Periodic), err}, nil
		}
		return periodicSolution{Periodic: found}, err
	})
	return found.Periodic, cmp.Or(err, found.refused)
}

// InPeriod returns the state distribution of the periodic chain at each of times, which may be in any order and are taken modulo the
// period. start is the distribution at the start of a period.
func (c *Cache) InPeriod(ctx context.Context, chain *coupled.Chain, start, times []float64) ([][]float64, error) {
	return c.distributionsInPeriod.Get(ctx, digest(chain, slices.Concat(start, times)), func(ctx context.Context) ([][]float64, error) {
		since, order := make([]float64, len(times)), make([]int, len(times)) // since the start of the chain's own period
		for k, t := range times {
			if order[k], since[k] = k, math.Mod(t, chain.Period); since[k] == 0 && t > 0 {
				since[k] = chain.Period
			}
		}
		slices.SortStableFunc(order, func(i, j int) int { return cmp.Compare(since[i], since[j]) })
		slices.Sort(since)
		all := make([][]float64, len(times))
		return all, chain.Chain.Follow(start, chain.Period, chain.Shifts, since, markov.Options{Context: ctx}, func(at markov.Moment) {
			all[order[0]], order = slices.Clone(at.Prob), order[1:]
		})
	})
}

// digest returns a cache key that covers chain, its period and shifts, and numbers.
func digest(chain *coupled.Chain, numbers []float64) markov.Digest {
	key, first := fmt.Append(nil, chain.Digest(), chain.Period), map[*markov.Row]int{}
	for k, shift := range chain.Shifts { // most dates of a long calendar share their rows
		if _, known := first[&shift.Rows[0]]; !known {
			first[&shift.Rows[0]], key = k, fmt.Append(key, shift.Rows)
		}
		key = fmt.Append(key, shift.At, first[&shift.Rows[0]], ";")
	}
	for _, x := range numbers {
		key = binary.LittleEndian.AppendUint64(key, math.Float64bits(x))
	}
	return sha256.Sum256(key)
}
