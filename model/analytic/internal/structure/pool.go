package structure

import (
	"slices"

	"nines/model"
	"nines/model/analytic/internal/memo"
	"nines/model/bdd"
)

// poolAnswer returns the answer of the pool at node, which sends a request to random members. The function right[i] is true when member i
// works. The states in which the pool is overloaded are added to s.Shedding[node].
func (s *Structure) poolAnswer(node int, right []bdd.Ref) (a answer) {
	n := &s.Sys.Nodes[node]
	if n.Loads == nil && !slices.ContainsFunc(n.Children, func(child int) bool {
		v := s.partConditions[s.Sys.Nodes[child].Part]
		return v.wrong != bdd.False || v.lost != bdd.False
	}) {
		return answer{ok: s.M.AtLeast(max(n.K, 1), right)}
	}
	demands := s.loadCases(n)
	answers, errs := s.coinsByChance(), s.coinsByChance()
	draw := func(shares model.Shares, _ bool) answer { // first whether there is an answer, then which
		some := shares.OK + shares.Wrong
		answered := answers(bdd.Prob{P: some, Q: shares.None})
		if answered == bdd.False {
			return answer{}
		}
		wrong := errs(bdd.Prob{P: shares.Wrong / some, Q: shares.OK / some})
		return s.onlyIf(answered, answer{wrong.Not(), wrong})
	}
	if s.SameDraws {
		var ends []float64
		for _, d := range demands {
			s.countPoolMembers(n, d.load, func(shares model.Shares, _ bool) answer {
				ends = append(ends, shares.None, shares.None+shares.Wrong)
				return answer{}
			})
		}
		below := s.newUniformDraw(ends)
		draw = func(shares model.Shares, _ bool) answer {
			failed := below(shares.None + shares.Wrong)
			return answer{failed.Not(), s.M.And(failed, below(shares.None).Not())}
		}
	}
	for _, d := range demands {
		if a = s.ifThenElse(d.when, s.countPoolMembers(n, d.load, draw), a); n.Loads != nil {
			sheds := s.countPoolMembers(n, d.load, func(_ model.Shares, shed bool) answer { return answer{ok: Constant(shed)} }).ok
			s.Shedding[node] = s.M.Or(s.Shedding[node], s.M.And(d.when, sheds))
		}
	}
	return a
}

// countPoolMembers builds an answer of pool n by cases, one for each count of its members by condition. For each count with enough
// answering members, end supplies the answer. It is passed the fractions of requests that the pool serves under load, and whether the
// pool sheds requests. All other counts give no answer.
func (s *Structure) countPoolMembers(n *model.Node, load float64, end func(shares model.Shares, shed bool) answer) answer {
	type count struct {
		model.Tally
		capacity float64 // of the members that answer
	}
	var from func(c count) answer
	from = memo.Func(func(c count) (a answer) {
		met := c.Members()
		switch {
		case c.Answering()+len(n.Children)-met < max(n.K, 1), s.M.Err() != nil:
			return answer{}
		case met == len(n.Children):
			unlimited := n.Group(c.Tally)
			if n.Loads == nil {
				return end(unlimited, false)
			}
			shares := unlimited.Shed(c.capacity, load)
			return end(shares, shares != unlimited)
		}
		part := s.Sys.Nodes[n.Children[met]].Part
		when := [...]bdd.Ref{bdd.True, s.partConditions[part].lost, s.partConditions[part].wrong, s.works(part)}
		for i, condition := range [...]model.Condition{model.Down, model.Lost, model.Wrong, model.Up} {
			if when[i] == bdd.False {
				continue
			}
			next := c
			if next.Add(condition, 1); n.Loads != nil && condition.Answers() {
				next.capacity += s.Sys.Parts[part].Carries()
			}
			a = s.ifThenElse(when[i], from(next), a)
		}
		return a
	})
	return from(count{})
}
