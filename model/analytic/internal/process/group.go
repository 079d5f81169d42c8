package process

import (
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model/analytic/coupled"
	"nines/model/analytic/renewal"
	"nines/model/markov"
)

// A Group is a set of parts that interact in time: a standby and its members, the parts that one crew repairs, or those
// that planned work takes out in turn. Its values are the states that the rest of the system can tell apart.
type Group struct{ markovian }

// NewGroup returns the process of the parts in chain. value maps each state of chain to a value of the process. long is the steady-state
// solution.
func NewGroup(chain *coupled.Chain, value func(state int) int, long renewal.Process) *Group {
	c := newChain(chain, value)
	if len(chain.Maintenances) > 0 {
		c.Dates = &Dates{Period: chain.Period, Shifts: chain.Shifts, Until: chain.Dates, Works: lists.Pick(chain.System.Maintenances, chain.Maintenances)}
		c.Dates.Still = !slices.ContainsFunc(chain.Shifts, func(s markov.Shift) bool { return !slices.Equal(s.Rows[0].To, []int32{0}) })
	}
	return &Group{markovian{longRun: long, chain: c}}
}
