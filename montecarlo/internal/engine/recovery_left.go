package engine

// RecoveryLeft estimates the seconds until a module and its followers have finished the present steps of their
// recovery, and the recovery tails are over. It needs a process with keys, in which those steps have timers.
func (x *Process) RecoveryLeft(module int32) float64 {
	left := x.ownRecoveryLeft(module)
	for _, f := range x.P.Modules[module].Followers {
		left = max(left, x.ownRecoveryLeft(f.Module))
	}
	if x.InAnyTail() {
		for _, b := range x.P.Buffers { // The end of one tail can begin the next.
			left += x.P.Sys.Nodes[b.Node].Recovers
		}
	}
	return left
}

func (x *Process) ownRecoveryLeft(module int32) float64 {
	m := &x.Modules[module]
	rule := x.P.Rules[m.Rule]
	state := x.Details[m.State].Joint
	var longest, running float64
	for _, t := range m.Timers {
		switch {
		case rule.IsFailure(state, int(t.Clock)):
		case t.Speed == 0:
			longest = max(longest, t.remaining)
		default:
			longest = max(longest, t.expiry-x.Now)
			running++
		}
	}
	failed := 0.0
	for i := 0; rule.Set != nil && i < len(rule.Set.Parts); i++ {
		if state[i] != 0 {
			failed++
		}
	}
	rounds := max(1, failed/max(1, running)) // The others may be waiting for a crew.
	return max(rounds*longest, rule.InspectionWait(state))
}
