package analytic

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"sync"

	"nines/model"
	"nines/model/analytic/coupled"
	"nines/model/analytic/internal/environment"
	"nines/model/analytic/internal/memo"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/renewal"
	"nines/model/bdd"
	"nines/model/markov"
)

// Kept is what Cache was called.
//
// Deprecated: use Cache.
type Kept = Cache

// Cache is what evaluations of systems that have much in common share, as those
// of a sweep or of the changes that an explanation tries: the long-run
// probabilities of chains, which are found again by all their rates, how they come about over
// time, the scenarios of domains, and the nodes of decision diagrams, which stay as they are where only
// figures of the parts differ. The zero value keeps nothing yet. Several evaluations may use one at once.
type Cache struct {
	limits    sync.Once
	steady    memo.Memo[markov.Digest, []float64]
	periodic  memo.Memo[markov.Digest, *maintained]
	followed  memo.Memo[markov.Digest, [][]float64] // chains with dates, at some times of a period
	courses   memo.Memo[string, *process.Course]
	scenarios memo.Memo[string, []environment.Scenario]
	cells     memo.Memo[string, *environment.Kind]
	inspected memo.Memo[string, *renewal.Inspected]

	mutex    sync.Mutex
	diagrams []*bdd.Manager // that nobody uses any more
}

// limited bounds the memory, to 64 MB for chains.
func (k *Cache) limited() *Cache {
	k.limits.Do(func() {
		k.steady.Most, k.steady.Size = maxCached/4, func(p []float64) int { return len(p) }
		k.periodic.Most, k.periodic.Size = maxCached/4, func(m *maintained) int { return 1 + 2*len(m.Prob) + 2*len(m.Shifts) }
		k.followed.Most, k.followed.Size = maxCached/4, func(at [][]float64) int { return len(at) * len(at[0]) }
		k.courses.Most, k.courses.Size = maxCached/4, func(c *process.Course) int { return len(c.Values) * len(c.Values[0]) }
		k.scenarios.Most, k.cells.Most, k.inspected.Most = maxScenarios, maxCells, maxInspected
	})
	return k
}

// spareDiagram gives one whose nodes may serve again, or nil.
func (k *Cache) spareDiagram() (m *bdd.Manager) {
	k.mutex.Lock()
	defer k.mutex.Unlock()
	if last := len(k.diagrams) - 1; last >= 0 {
		m, k.diagrams = k.diagrams[last], k.diagrams[:last]
	}
	return m
}

// keepDiagram keeps one that is no longer used, unless it is large.
func (k *Cache) keepDiagram(m *bdd.Manager) {
	if m != nil && m.Nodes() <= fewNodes {
		k.mutex.Lock()
		defer k.mutex.Unlock()
		k.diagrams = append(k.diagrams, m)
	}
}

const (
	maxScenarios = 64 // sets of them that are kept
	maxCells     = 100
	maxInspected = 1000
)

// inspectedPart gives the long run of a part that fails in one way and is inspected for it; nil for some laws.
func (k *Cache) inspectedPart(m *model.Mode) *renewal.Inspected {
	found, _ := k.inspected.Get(context.Background(), fmt.Sprintf("%#v %#v %g", m.Every, m.Repair, m.Inspection.Every), func(context.Context) (*renewal.Inspected, error) {
		return renewal.NewInspected(m.Every, m.Repair, m.Inspection.Every), nil
	})
	return found
}

// maxCached bounds the memory to 64 MB.
const maxCached = 8 << 20

// steadyState gives the long-run probabilities of a chain.
func (k *Cache) steadyState(c *markov.Chain, opts markov.Options) ([]float64, error) {
	return k.steady.Get(opts.Context, c.Digest(), func(ctx context.Context) ([]float64, error) {
		opts.Context = ctx
		found, err := c.Steady(nil, opts)
		if err != nil {
			return nil, err
		}
		return found.Prob, nil
	})
}

// A maintained chain has this long run.
type maintained struct {
	*markov.Periodic
	refused error // nil unless it takes too much work
}

// maintained gives the long run of a chain that is shifted at the dates of planned work and inspections.
func (k *Cache) maintained(c *coupled.Chain, opts markov.Options) (*maintained, error) {
	key := sha256.Sum256(fmt.Append(nil, c.Digest(), c.Period, c.Shifts))
	found, err := k.periodic.Get(opts.Context, key, func(ctx context.Context) (*maintained, error) {
		opts.Context = ctx
		found, err := c.Chain.Periodic(c.Period, c.Shifts, opts)
		if errors.Is(err, markov.ErrWork) {
			return &maintained{&markov.Periodic{}, err}, nil
		}
		return &maintained{Periodic: found}, err
	})
	if err != nil {
		return nil, err
	}
	return found, found.refused
}
