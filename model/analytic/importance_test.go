package analytic_test

import (
	"math"
	"slices"
	"strings"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest/reference"
)

// TestImportanceOfCoupled compares the importance of components that interact in time with sums over the states of the
// reference interpreter.
func TestImportanceOfCoupled(t *testing.T) {
	sys := parse(t, `
domain zone { fails every 40d repair 2h }
component pg[2] in zone { fails every 9d repair 3h  fails silent every 7d detect 1h repair 2h }
component web[2] { fails every 5d repair 5h }
standby db { pg warm 50% detect 10m switch 5m succeeds 90% else 1h }
crew ops x 1 { repairs pg }
system shop = series(db, any of web)`)
	states := newOracle(t, sys).states()
	x := explain(t, sys, analytic.ExplainOptions{})["shop"]
	if len(x.Importance) != 10 {
		t.Errorf("got %d events, want 10", len(x.Importance))
	}
	for _, got := range x.Importance {
		want := importanceByDefinition(sys, states, got.String())
		measures := []float64{
			got.Probability, got.Birnbaum, got.Criticality, got.FussellVesely, got.RAW, got.RRW, got.DIF, got.Outages,
		}
		for k, x := range measures {
			if !(math.Abs(x-want[k]) <= 1e-9*max(1, math.Abs(want[k]))) {
				t.Errorf("%s: got measure %d %v, want %v", got, k, x, want[k])
			}
		}
	}
}

// importanceByDefinition returns the probability of an event, its Birnbaum, criticality, Fussell-Vesely, RAW, RRW and
// DIF importances, and the share of outages that it starts. The event is a failure of a component, in any mode or in
// one mode, or else a failover of the standby db.
func importanceByDefinition(sys *model.System, states []*reference.State, event string) []float64 {
	name, mode, _ := strings.Cut(event, " ")
	part := slices.IndexFunc(sys.Parts, func(p model.Part) bool { return p.Name == name })
	db := slices.IndexFunc(sys.Nodes, func(n model.Node) bool { return n.Name == "db" })
	holds := func(s *reference.State) bool {
		if part >= 0 {
			failed := s.Conditions[part] != model.Up
			return failed && (mode == "" || sys.Parts[part].Modes[s.Mode(part)].Kind.String() == mode)
		}
		return s.Groups[db] != model.OK && slices.ContainsFunc(sys.Nodes[db].Children, func(member int) bool {
			shares, _ := s.Shares(member)
			return shares.OK == 1
		})
	}
	causes := func(from, to *reference.State) bool {
		if part >= 0 {
			return from.Conditions[part] != to.Conditions[part] && (holds(from) || holds(to))
		}
		return slices.Equal(from.Conditions, to.Conditions)
	}
	up := func(s *reference.State) bool {
		is, _ := s.Up(sys.Targets[0])
		return is
	}
	var q, down, both, outages, caused float64
	for _, s := range states {
		if holds(s) {
			q += s.Probability
		}
		if !up(s) {
			down += s.Probability
			if holds(s) {
				both += s.Probability
			}
			continue
		}
		for _, next := range s.Next {
			if !up(next.To) {
				outages += s.Probability * next.Rate
				if causes(s, next.To) {
					caused += s.Probability * next.Rate
				}
			}
		}
	}
	with := both / q                   // P(down | event)
	without := (down - both) / (1 - q) // P(down | no event)
	return []float64{
		q,
		with - without,
		q * (with - without) / down,
		1 - without/down,
		with / down,
		down / without,
		both / down,
		caused / outages,
	}
}
