package graph

import (
	"fmt"
	"slices"

	"nines/model"
)

// needed returns how many members of a group must be up to serve all requests at the peak load. If their capacities
// differ, fewest counts the largest members and most counts the smallest. Both exceed the size of the group if even
// all members are too few.
func (b *builder) needed(group int) (fewest, most int) {
	n := &b.nodes[group]
	if count := b.servicesNeeded(group); count.known {
		return count.fewest, count.most
	}
	if n.Kind != model.Pool || n.Loads == nil {
		return n.K, n.K
	}
	var capacities []float64
	for _, part := range b.partsOf(n.Children) {
		capacities = append(capacities, b.System.Parts[part].Carries())
	}
	load := b.peakLoad(n)
	slices.Sort(capacities)
	most = countToCarry(capacities, load)
	slices.Reverse(capacities)
	return max(n.K, countToCarry(capacities, load)), max(n.K, most)
}

// countToCarry returns how many of the first capacities add up to the load, or len(capacities)+1 if all are too few.
func countToCarry(capacities []float64, load float64) int {
	total := 0.0
	for i, capacity := range capacities {
		total += capacity
		if model.Always(model.OK).Shed(total, load).None == 0 {
			return i + 1
		}
	}
	return len(capacities) + 1
}

// peakLoad returns the most requests per second that reach n during a week in which nothing fails. If n then gets no
// requests, as a fallback does, the result is its load while it replaces the primary.
func (b *builder) peakLoad(n *model.Node) float64 {
	var usualPeak, fallbackPeak float64
	for _, t := range b.changes {
		var usual, asFallback float64
		for _, l := range n.Loads {
			if !l.Hours.Open(t) {
				continue
			}
			demand := l.Demand
			overflow := 1.0
			for _, front := range l.Fronts {
				shares, _ := b.allUp.Shares(front.Cache)
				if front.Overflow {
					overflow *= front.Passes(shares)
				} else {
					demand *= front.Passes(shares)
				}
			}
			usual += demand * overflow
			asFallback += demand
		}
		usualPeak = max(usualPeak, usual)
		fallbackPeak = max(fallbackPeak, asFallback)
	}
	if usualPeak == 0 {
		return fallbackPeak
	}
	return usualPeak
}

// neededText returns a suffix such as ", 2 needed" for a group. It is empty if the group has one member or no count.
func (b *builder) neededText(group int) string {
	n := &b.nodes[group]
	size := len(n.Children)
	fewest, most := b.needed(group)
	switch {
	case fewest > size:
		return ", too few for peak load"
	case fewest < most:
		return fmt.Sprintf(", %d to %d needed at peak", fewest, most)
	case most > n.K || b.sharesLoad[group]:
		return fmt.Sprintf(", %d needed at peak", most)
	case most == 0 || size == 1:
		return ""
	}
	return fmt.Sprintf(", %d needed", most)
}

// countLabel returns a label such as "2 of 3" for a group or a k-of-n gate.
func (b *builder) countLabel(node int) string {
	n := &b.nodes[node]
	size := len(n.Children)
	fewest, most := b.needed(node)
	switch {
	case fewest > size:
		return "too few for peak load"
	case fewest < most:
		return fmt.Sprintf("%d to %d of %d", fewest, most, size)
	case b.servicesNeeded(node).known:
		return fmt.Sprintf("%d of %d at peak", most, size)
	case n.Kind == model.AtLeast && !b.sharesLoad[node] && slices.ContainsFunc(n.Children, b.hasCapacity):
		return fmt.Sprintf("%d of %d, if capacity allows", most, size)
	}
	return fmt.Sprintf("%d of %d", most, size)
}

// hasCapacity reports whether a node or its replicas can be overloaded.
func (b *builder) hasCapacity(node int) bool {
	n := &b.nodes[node]
	return n.Loads != nil || slices.ContainsFunc(n.Children, func(child int) bool {
		return b.nodes[child].Name == "" && b.nodes[child].Loads != nil
	})
}
