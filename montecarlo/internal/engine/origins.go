package engine

import "nines/montecarlo/internal/stats"

// Origins replaces the division of states among their causes. It charges all failed requests to the incident from which
// the system is recovering, which costs almost nothing and adds no noise.
type Origins struct {
	present   func() int32
	divisions map[originKey]*division
}

type originKey struct{ row, origin int32 }

// The origins that are no incidents. The caller of TrackOrigins numbers the others.
const (
	NoOrigin = iota
	LostCalls
)

// TrackOrigins makes the number that present returns the Cause of each charge. It must follow TrackCauses.
func (x *Process) TrackOrigins(present func() int32) {
	x.Causes.Origins = &Origins{present: present, divisions: map[originKey]*division{}}
}

// divisionOf returns the charges for each second in a row of a, or nil if it harms no target.
func (o *Origins) divisionOf(a *answers, row int32) *division {
	targets := a.Rows[row].Targets
	if len(targets) == 0 {
		return nil
	}
	key := originKey{row: row, origin: o.present()}
	d := o.divisions[key]
	if d == nil {
		d = &division{}
		for _, t := range targets {
			d.charges = addCharge(d.charges, Account{Target: t.Target, Cause: key.origin}, t.Rates[stats.UnservedTime])
			d.charges = addCharge(d.charges, Account{Target: t.Target, Cause: LostCalls}, t.Rates[stats.TransitLossTime])
		}
		o.divisions[key] = d
	}
	return d
}
