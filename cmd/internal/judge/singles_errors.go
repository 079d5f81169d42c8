package judge

import (
	"maps"
	"math"
	"slices"

	"nines/model"
)

// This file prices the random errors that come and go with single points of failure.

// An errorSource is a dependency that fails some requests at random.
type errorSource struct {
	callee string
	rate   float64 // the share of the tries that fail
	retry  int
	price  float64         // its part of the unavailability of the target
	owners map[string]bool // the names of the points that it comes and goes with
}

// errorSources returns the sources of random errors in both versions. They get prices only if they differ, because the
// causes of downtime take time to find.
func (s succession) errorSources() (was, is []errorSource) {
	was = s.before.errorSources(s.was.Target, s.after, s.is.Target)
	is = s.after.errorSources(s.is.Target, s.before, s.was.Target)
	isSame := func(a, b errorSource) bool { return a.callee == b.callee && a.rate == b.rate && a.retry == b.retry }
	if !slices.EqualFunc(was, is, isSame) {
		s.before.priceErrors(was, s.was.Target)
		s.after.priceErrors(is, s.is.Target)
	}
	return was, is
}

// priceErrors sets the prices of the sources from the causes of downtime of t, or to NaN if these are unknown.
func (c *catalog) priceErrors(sources []errorSource, t model.Target) {
	if sources == nil {
		return
	}
	down := math.NaN()
	shares := map[string]float64{} // by callee
	if result := c.Causes(t.Name); result != nil && result.Budget != nil {
		if value, known := result.Find(model.Unavailability); known {
			down = value.Value
		}
		for _, cost := range result.Budget {
			if cost.Cause == model.ErrorsCause {
				shares[cost.Name] += cost.Share
			}
		}
	}
	for i := range sources {
		sources[i].price = shares[sources[i].callee] * down
	}
}

// errorSources returns the sources of the random errors of t, one for each callee. The errors of a callee that both
// versions need belong only to itself and its replicas. Any others belong to the whole dependency that brings them.
func (c *catalog) errorSources(t model.Target, other *catalog, otherTarget model.Target) (sources []errorSource) {
	sys := c.System
	needed := sys.HardBelow(t.Node)
	hasErrors := func(node int) bool { return sys.Nodes[node].Call != nil && sys.Nodes[node].Call.Errors.P > 0 }
	if !slices.ContainsFunc(needed, hasErrors) {
		return nil
	}
	isInBoth := map[string]bool{}
	for _, node := range other.System.HardBelow(otherTarget.Node) {
		isInBoth[other.System.NameOf(node)] = true
	}
	brings := map[int][]int{} // by node, the named nodes above it that only this version needs
	for _, node := range needed {
		if name := sys.Nodes[node].Name; name != "" && !isInBoth[name] {
			for _, below := range sys.HardBelow(node) {
				brings[below] = append(brings[below], node)
			}
		}
	}
	for _, node := range needed {
		if !hasErrors(node) {
			continue
		}
		call, callee := sys.Nodes[node].Call, sys.NameOf(sys.Nodes[node].Children[0])
		i := slices.IndexFunc(sources, func(e errorSource) bool { return e.callee == callee })
		if i < 0 {
			i = len(sources)
			sources = append(sources, errorSource{callee: callee, owners: map[string]bool{callee: true}})
		}
		e := &sources[i]
		e.rate = max(e.rate, call.Errors.P)
		e.retry = max(e.retry, call.Retry)
		for _, part := range sys.Inside(node) {
			if p := &sys.Parts[part]; !isInBoth[callee] || p.Group == callee {
				e.owners[p.Name] = true
			}
		}
		if !isInBoth[callee] {
			for _, dependency := range brings[node] {
				maps.Copy(e.owners, c.namesBelow(dependency))
			}
		}
	}
	return sources
}

// riseOfErrors returns the downtime that random errors add with the points of f, and beside them. The price of errors
// depends a little on all other downtime, so the former is 0 unless f changes their rates.
func (l ledger) riseOfErrors(f family) (own, others float64) {
	sum := func(sources []errorSource, isPresent func(stake) bool) (rates []float64, own, others float64) {
		for _, e := range sources {
			if slices.ContainsFunc(f, func(p stake) bool { return isPresent(p) && e.owners[p.name] }) {
				rates = append(rates, e.rate)
				own += e.price
			} else {
				others += e.price
			}
		}
		slices.Sort(rates)
		return slices.Compact(rates), own, others
	}
	oldRates, oldOwn, oldOthers := sum(l.wasErrors, func(p stake) bool { return p.was > 0 })
	rates, own, others := sum(l.isErrors, func(p stake) bool { return p.is > 0 })
	if slices.Equal(oldRates, rates) {
		return 0, others - oldOthers
	}
	return own - oldOwn, others - oldOthers
}
