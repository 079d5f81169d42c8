package model

import "testing"

// TestJoinPhases checks that only the entries of causes whose failures have phases are added up.
func TestJoinPhases(t *testing.T) {
	for cause, want := range map[string]float64{ComponentCause: 0.75, DomainCause: 0.75, ItselfCause: 0.75, TakeoverCause: 0.5} {
		got := JoinModes([]Cost{{Name: "db", Cause: cause, Share: 0.5}, {Name: "db", Cause: cause, Share: 0.25}})
		if got[0].Share != want {
			t.Errorf("%s: got %+v, want the share %g first", cause, got, want)
		}
	}
}
