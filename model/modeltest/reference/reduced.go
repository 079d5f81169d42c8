package reference

import "nines/model"

// beginReducedService starts the reduced service that follows a failover of slot k, if its standby has one. An
// auxiliary part, the timer, represents that period: it is down for as long as the service is reduced. A slot is an
// active position in a standby.
func (in *Interpreter) beginReducedService(s *state, k int) {
	if reduced := in.group(k).Waiting.Reduced; reduced != nil {
		s.parts[reduced.Timer] = part{condition: model.Down}
	}
}

// endReducedService ends the reduced service of the standby of slot k, if it has one. A slot is an active position in
// a standby.
func (in *Interpreter) endReducedService(s *state, k int) {
	if w := in.group(k).Waiting; w != nil && w.Reduced != nil {
		s.parts[w.Reduced.Timer] = part{}
	}
}
