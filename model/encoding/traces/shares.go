package traces

import "slices"

// This file finds the share of a service's requests that make a call. Only spans show it, because a count of calls does
// not say how many of them belong to the same request.

// These thresholds are not derived.
const (
	minRequests  = 100  // a caller with fewer traced requests gets no shares
	nearlyAll    = 0.95 // a higher share counts as all requests, because an export cuts off some traces
	maxDetached  = 0.1  // a call gets no share if more of its spans have lost the link to their request
	maxSpanDepth = 100  // the most ancestors that one search visits; it also ends a cycle
)

// A requestSet lists requests, possibly several times, by the service at which they entered the system. To save memory, it
// has only 32 bits of the ID of each request's first span. Among a million requests, that merges about one in 10,000 with
// another.
type requestSet map[string][]uint32

// with returns the set with further requests from an entry service. Like append, it accepts nil.
func (set requestSet) with(entry string, ids ...uint32) requestSet {
	if set == nil {
		set = requestSet{}
	}
	set[entry] = append(set[entry], ids...)
	return set
}

// withAll is like with, for the requests of another set.
func (set requestSet) withAll(other requestSet) requestSet {
	for entry, ids := range other {
		set = set.with(entry, ids...)
	}
	return set
}

// sizes returns the number of different requests from each entry service.
func (set requestSet) sizes() map[string]int {
	sizes := map[string]int{}
	for entry, ids := range set {
		slices.Sort(ids)
		set[entry] = slices.Compact(ids)
		sizes[entry] = len(set[entry])
	}
	return sizes
}

// originOf returns the outermost request that waits for the request with the given first span. A model needs a dependency
// only once, so all the calls for one outer request count as one.
func (s *spanStore) originOf(first *spanRecord) (entry string, id uint32) {
	x := first
	for depth := 0; x != nil && x.kind != consumer && depth < maxSpanDepth; depth++ {
		if x.kind == server {
			first = x
		}
		x = s.parentOf(x)
	}
	return s.names[first.service], uint32(first.id)
}

// startsRequest reports whether x is the first span of a request to its service, as opposed to background work. A
// callback is part of the request that caused it. parent is the result of parentOf.
func (s *spanStore) startsRequest(x, parent *spanRecord) bool {
	if parent == nil {
		return x.kind == server && x.id != noID
	}
	if x.kind == consumer || x.id == noID {
		return false
	}
	above, _ := s.ownAncestor(x, parent)
	return above == nil
}

// ownAncestor returns the nearest ancestor of x in the same service, or nil. isQueued reports whether the way
// back from another service has a message in it, so that the ancestor does not wait for x.
func (s *spanStore) ownAncestor(x, parent *spanRecord) (above *spanRecord, isQueued bool) {
	for depth := 0; parent != nil && depth < maxSpanDepth; depth++ {
		if s.sameService(x, parent) {
			return parent, isQueued || depth > 0 && x.kind == consumer
		}
		isQueued = isQueued || parent.kind == consumer
		parent = s.parentOf(parent)
	}
	return nil, false
}

// addRequestOf records in c the request during which the caller's span x made that call.
func (s *spanStore) addRequestOf(c *call, x *spanRecord) {
	for range maxSpanDepth {
		parent := s.parentOf(x)
		if s.startsRequest(x, parent) {
			c.madeBy = c.madeBy.with(s.originOf(x))
			return
		}
		if parent == nil && x.parent != noID && x.kind != consumer {
			break
		}
		above, isQueued := s.ownAncestor(x, parent)
		if above == nil || isQueued {
			return // background work
		}
		x = above
	}
	c.detached++
}

// share returns the share of the client's requests that make the call c at least once, or 0 if it is unknown. requests
// has the number of the client's requests from each entry service. If their shares differ, the largest counts, so that
// none of them looks better than it is.
func (c *call) share(requests map[string]int) float64 {
	attached := 0
	for _, ids := range c.madeBy {
		attached += len(ids)
	}
	calling := c.madeBy.sizes()
	var share float64
	var all, allCalling int
	for entry, n := range requests {
		all += n
		allCalling += calling[entry]
		share = max(share, float64(calling[entry])/float64(max(n, minRequests))) // a few requests prove little
	}
	if all < minRequests || float64(c.detached) > maxDetached*float64(attached) {
		return 0
	}
	share = max(share, float64(allCalling)/float64(all))
	if share > nearlyAll {
		return 1
	}
	return share
}
