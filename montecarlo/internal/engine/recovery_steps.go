package engine

import "math"

// A RecoveryStep is a detection, a repair or another part of a recovery that is under way, in a process with keys.
type RecoveryStep struct {
	Key uint64  // stays the same while the step lasts
	End float64 // counted like Process.Now; +Inf while it is paused, and an estimate for an inspection
}

// AppendRecoverySteps appends the steps that can follow from a failure in a module: its own, those of its followers,
// and all recovery tails.
func (x *Process) AppendRecoverySteps(steps []RecoveryStep, module int32) []RecoveryStep {
	steps = x.appendOwnSteps(steps, module)
	for _, f := range x.P.Modules[module].Followers {
		steps = x.appendOwnSteps(steps, f.Module)
	}
	for i := range x.P.Buffers {
		if b := &x.P.Buffers[i]; x.InTail(b) {
			for _, t := range x.Modules[b.Module].Timers {
				steps = append(steps, RecoveryStep{Key: t.key, End: t.expiry})
			}
		}
	}
	return steps
}

func (x *Process) appendOwnSteps(steps []RecoveryStep, module int32) []RecoveryStep {
	m := &x.Modules[module]
	rule := x.P.Rules[m.Rule]
	state := x.Details[m.State].Joint
	for _, t := range m.Timers {
		if !rule.IsFailure(state, int(t.Clock)) {
			steps = append(steps, RecoveryStep{Key: t.key, End: t.expiry})
		}
	}
	if wait := rule.InspectionWait(state); wait > 0 { // It has no timer, so its mean length identifies it.
		steps = append(steps, RecoveryStep{Key: math.Float64bits(wait), End: x.Now + wait})
	}
	return steps
}
