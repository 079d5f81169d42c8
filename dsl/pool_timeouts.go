package dsl

import (
	"nines/model"
	"nines/model/dist"
)

// This file applies the `timeout` and `deadline` of a pool to the latency of its members. request_errors.go passes the
// late requests on to the pool's callers, together with the errors.

// waitsForLatency reports whether node is a pool with a timeout or deadline, whose members have the same latency.
func (b *builder) waitsForLatency(node int) bool {
	n := &b.sys.Nodes[node]
	return n.Kind == model.Pool && n.Health.Wait() > 0 && b.sys.AnswersIn(node) != nil
}

// lateShare returns the share of requests to a pool that fail because answers come too late. It is a share of the
// requests that do not get an error in every try. A request has the given number of tries, and its caller waits for at
// most patience seconds. waitsForLatency must be true for the pool.
//
// Each try goes to another member. An error comes at once, and a late answer uses up the timeout. A try ends early if
// it reaches the deadline.
func (b *builder) lateShare(pool, tries int, patience float64) model.Prob {
	n := &b.sys.Nodes[pool]
	latency := []dist.Law{b.sys.AnswersIn(pool)}
	deadline := patience
	if n.Health.Deadline > 0 {
		deadline = min(deadline, n.Health.Deadline)
	}
	timeout := n.Health.Wait()
	gotError := b.errorsOf(n.Children[0])
	if gotError.P == 0 {
		gotError = model.Prob{Q: 1}
	}

	served := 0.0
	pending := []float64{1} // by the number of timeouts so far: the share of requests without an answer
	for range tries {
		next := make([]float64, len(pending)+1)
		for timeouts, share := range pending {
			wait := min(timeout, deadline-float64(timeouts)*timeout)
			if share == 0 || wait <= timeout*shareTolerance {
				next[timeouts] += share
				continue
			}
			onTime, late, err := dist.SumAt(latency, wait)
			if err != nil {
				b.reportAt("E091", n.Pos, "The share of requests that time out cannot be calculated: %s.", err).
					help("Use a simpler distribution for the latency, such as `lognormal`.")
				return model.Prob{}
			}
			served += share * gotError.Q * onTime
			next[timeouts] += share * gotError.P
			next[timeouts+1] += share * gotError.Q * late
		}
		pending = next
		for len(pending) > 1 && pending[len(pending)-1] == 0 {
			pending = pending[:len(pending)-1]
		}
	}
	late := 0.0
	for _, share := range pending[1:] {
		late += share
	}
	if late == 0 {
		return model.Prob{}
	}
	return model.Prob{P: late / (late + served), Q: served / (late + served)}
}

// losesRequests reports whether a call has errors or late answers.
func losesRequests(loss model.Call) bool { return loss.Errors.P > 0 || loss.Late.P > 0 }

// addLoss makes call also fail the requests that loss fails.
func addLoss(call *model.Call, loss model.Call) {
	call.Errors = probEither(call.Errors, loss.Errors)
	if loss.Late.P == 0 {
		return
	}
	call.Late = probEither(call.Late, loss.Late)
	if call.Timeout == 0 {
		call.Timeout = loss.Timeout
	}
}
