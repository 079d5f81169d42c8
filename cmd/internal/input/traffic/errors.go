package traffic

import (
	"cmp"
	"math"
	"slices"
)

// maxRetries limits the retries that can explain why a service lacks the errors of a call.
const maxRetries = 5

// ownErrors returns the share of the requests in the calm minutes that failed without a failed call. A service cannot
// inherit more errors than it had, so ownErrors weakens the calls that would pass on too many.
func (d *Data) ownErrors(requests Counts, calls []*outgoingCall, calm []bool) float64 {
	total, failed := requests.sum(d.period(), calm)
	ratios := map[*outgoingCall]float64{}
	for _, c := range calls {
		sent, lost := c.counts.sum(d.period(), calm)
		ratios[c] = lost / max(1, sent)
	}
	passedOn := func(c *outgoingCall) float64 { return c.Hits * math.Pow(ratios[c], float64(1+c.Retries)) }
	for {
		inherited := 0.0
		for _, c := range calls {
			inherited += (1 - inherited) * passedOn(c)
		}
		if inherited*total < leastExposed || !exceeds(complete*inherited*total, failed) {
			return max(0, failed/max(1, total)-inherited)
		}
		c := slices.MaxFunc(calls, func(a, b *outgoingCall) int { return cmp.Compare(passedOn(a), passedOn(b)) })
		switch {
		case c.outages == nil && !c.Limited && exceeds(complete*passedOn(c)*total, failed):
			others := inherited - passedOn(c)
			c.Hits = c.rounded((failed/total - others) / ratios[c])
			c.Limited = true
		case c.Retries < maxRetries: // the service may still need the call
			c.Retries++
		default:
			return 0
		}
	}
}

// subtractNeededErrors removes from the errors of each service those of the services in d.Needs.
func (d *Data) subtractNeededErrors(services []*Service) {
	// Needs includes indirect dependencies, so a service has more of them than any of its dependencies has.
	byNeeds := func(a, b *Service) int { return len(d.Needs[a.Name]) - len(d.Needs[b.Name]) }
	own := map[string]float64{}
	for _, s := range slices.SortedStableFunc(slices.Values(services), byNeeds) {
		for _, server := range d.Needs[s.Name] {
			s.Errors = max(0, s.Errors-own[server])
		}
		own[s.Name] = s.Errors
	}
}
