package reference

import "nines/model"

// beginReducedService starts the period after a failover in which a standby serves only some requests. k is the slot
// (the active position in the standby) that has failed over. It does nothing if the standby has no such period.
func (in *Interpreter) beginReducedService(s *state, k int) {
	if reduced := in.group(k).Waiting.Reduced; reduced != nil {
		s.parts[reduced.Timer] = part{condition: model.Down} // the timer is down for as long as the period lasts
	}
}

// endReducedService ends the period that beginReducedService starts. It does nothing if the standby has no such period.
func (in *Interpreter) endReducedService(s *state, k int) {
	if w := in.group(k).Waiting; w != nil && w.Reduced != nil {
		s.parts[w.Reduced.Timer] = part{}
	}
}
