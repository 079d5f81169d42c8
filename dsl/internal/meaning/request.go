package meaning

import "slices"

// An outcome is the result of one try. The constants are ordered from best to worst.
type outcome int

const (
	succeeded outcome = iota
	rejected          // by an overloaded capacity, and nothing else went wrong
	failed
)

// A node is anything that a request can be sent to.
type node interface {
	serve(t try) outcome

	// next lists the nodes to which serve can send the request, in any state.
	next() []node
}

// A request remembers its random choices, so it has one outcome at each dependency, even by several paths.
type request struct {
	*Flow
	choices []choice

	watched  any // the *capacity or the node whose load is being measured, or nil
	arrived  int // how many tries of this request have reached it
	admitted int // how many of them the capacity has admitted
}

// A choice is a random decision that is made once for each request, such as whether it hits a cache.
type choice struct {
	owner  any       // identifies the decision
	shares []float64 // the probability of each option
	taken  int
}

// A try is a request on one of its paths.
type try struct {
	*request
	isLoad bool    // false below a `demand`, which replaces the load that callers send
	called *[]node // what the current service has already sent this request to
}

// choose returns the option that the request takes at a decision.
func (r *request) choose(owner any, shares []float64) int {
	for _, c := range r.choices {
		if c.owner == owner {
			return c.taken
		}
	}
	r.choices = append(r.choices, choice{owner: owner, shares: shares})
	return 0
}

// happens reports whether the request is among the given share of requests at a decision.
func (r *request) happens(owner any, share float64) bool {
	if share == 0 || share == 1 {
		return share == 1
	}
	return r.choose(owner, []float64{share, 1 - share}) == 0
}

// call sends the request to something that has a name. A dependency that one service lists twice gets one request.
func (t try) call(n node) outcome {
	if slices.Contains(*t.called, n) {
		t.isLoad = false
	}
	if t.isLoad {
		*t.called = append(*t.called, n)
		if t.watched == n {
			t.arrived++
		}
	}
	return n.serve(t)
}

// follow sends a request once for each combination of its choices, and reports each with its outcome and probability.
func (f *Flow) follow(send func(try) outcome, watched any, report func(r *request, o outcome, probability float64)) {
	r := &request{Flow: f, watched: watched}
	for {
		r.arrived = 0
		r.admitted = 0
		o := send(try{request: r, isLoad: true, called: new([]node)})
		probability := 1.0
		for _, c := range r.choices {
			probability *= c.shares[c.taken]
		}
		report(r, o, probability)

		// Take the next option of the last decision that has one, and forget the later decisions.
		last := len(r.choices) - 1
		for last >= 0 && r.choices[last].taken == len(r.choices[last].shares)-1 {
			last--
		}
		if last < 0 {
			return
		}
		r.choices = r.choices[:last+1]
		r.choices[last].taken++
	}
}

// success returns the share of the requests to n that succeed.
func (f *Flow) success(n node) float64 {
	share := 0.0
	f.follow(n.serve, nil, func(_ *request, o outcome, probability float64) {
		if o == succeeded {
			share += probability
		}
	})
	return share
}

// equalShares divides the requests equally among n options.
func equalShares(n int) []float64 { return slices.Repeat([]float64{1 / float64(n)}, n) }
