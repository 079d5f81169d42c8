package process

import (
	"slices"

	"nines/model/analytic/coupled"
	"nines/model/analytic/internal/lists"
	"nines/model/analytic/renewal"
	"nines/model/markov"
)

// A Group is the process of a set of components that interact in time: a standby and its members, the components that
// share a repair crew, or those that scheduled maintenance takes out in turn.
type Group struct{ markovian }

// NewGroup returns the process of the components whose joint Markov chain is chain. The function value returns the
// value of the process in each state. Two states have the same value if the rest of the system cannot tell them apart.
// longRun is the steady-state solution.
//
// Scheduled maintenance and inspections make the chain jump at fixed times. These jumps are recorded in Chain.Dates.
func NewGroup(chain *coupled.Chain, value func(state int) int, longRun renewal.Process) *Group {
	c := newChain(chain, value)
	if len(chain.Maintenances) > 0 {
		c.Dates = &Dates{
			Period: chain.Period,
			Shifts: chain.Shifts,
			Until:  chain.Dates,
			Works:  lists.Pick(chain.System.Maintenances, chain.Maintenances),
			Still:  !slices.ContainsFunc(chain.Shifts, LeavesInitialState),
		}
	}
	return &Group{markovian{longRun: longRun, chain: c}}
}

// LeavesInitialState reports whether the jump s can move a chain out of state 0, in which everything works. Scheduled
// maintenance does so, and an inspection does not.
func LeavesInitialState(s markov.Shift) bool {
	// Rows[0].To lists the states that the jump can lead to from state 0.
	return !slices.Equal(s.Rows[0].To, []int32{0})
}
