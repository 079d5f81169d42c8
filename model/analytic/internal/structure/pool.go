package structure

import (
	"slices"

	"nines/model"
	"nines/model/analytic/internal/memo"
	"nines/model/bdd"
)

// An answer is a pair of Boolean functions in the decision diagram: a request succeeds (ok), and a request gets a wrong
// result (wrong). A loadCase is the load on a node in one set of system states, which its field when holds.

// poolAnswer returns the answer of the pool at node, which sends a request to random members. The function right[i] is
// true when member i works. The pool needs at least K members that answer. Even then, a share of the requests can fail
// through overload, or because of members that are wrong or have failed undetected. The states in which the pool is
// overloaded are added to s.Shedding[node].
func (s *Structure) poolAnswer(node int, right []bdd.Ref) (a answer) {
	n := &s.Sys.Nodes[node]
	failsRequests := func(child int) bool { // the member may stay in the pool although it has failed
		c := s.partConditions[s.Sys.Nodes[child].Part]
		return c.wrong != bdd.False || c.lost != bdd.False
	}
	// Without capacity limits (Loads) and without such members, it is enough that K members work.
	if n.Loads == nil && !slices.ContainsFunc(n.Children, failsRequests) {
		return answer{ok: s.M.AtLeast(max(n.K, 1), right)}
	}
	loads := s.loadCases(n)
	draw := s.independentDraws()
	if s.SameDraws { // a request must draw the same random number in every state
		draw = s.commonDraw(n, loads)
	}
	// whenShedding uses the field ok to mean "the pool is overloaded". countPoolMembers then finds these states.
	whenShedding := func(_ model.Shares, shed bool) answer { return answer{ok: Constant(shed)} }
	for _, c := range loads {
		a = s.ifThenElse(c.when, s.countPoolMembers(n, c, draw), a)
		if n.Loads != nil {
			sheds := s.countPoolMembers(n, c, whenShedding).ok
			s.Shedding[node] = s.M.Or(s.Shedding[node], s.M.And(c.when, sheds))
		}
	}
	return a
}

// A poolOutcome returns the answer to a request in the states in which a pool serves the given shares of its requests.
// shed is true if the pool is overloaded in those states.
type poolOutcome func(shares model.Shares, shed bool) answer

// independentDraws returns a poolOutcome that uses two coins (variables drawn anew for each request) for each distinct
// set of shares. The first decides whether a request gets an answer, and the second whether that answer is wrong.
func (s *Structure) independentDraws() poolOutcome {
	answeredCoin := s.coinsByChance()
	wrongCoin := s.coinsByChance()
	return func(shares model.Shares, _ bool) answer {
		some := shares.OK + shares.Wrong
		answered := answeredCoin(bdd.Prob{P: some, Q: shares.None})
		if answered == bdd.False {
			return answer{}
		}
		wrong := wrongCoin(bdd.Prob{P: shares.Wrong / some, Q: shares.OK / some})
		return s.onlyIf(answered, answer{ok: wrong.Not(), wrong: wrong})
	}
}

// commonDraw returns a poolOutcome that compares one uniform random number with the shares. A request then draws the
// same number in every state, as Plan.SameDraws requires. The argument loads lists all possible loads on the pool n.
func (s *Structure) commonDraw(n *model.Node, loads []loadCase) poolOutcome {
	var thresholds []float64
	for _, c := range loads {
		s.countPoolMembers(n, c, func(shares model.Shares, _ bool) answer {
			// The lowest numbers give no answer, the next ones a wrong answer, and the rest succeed.
			thresholds = append(thresholds, shares.None, shares.None+shares.Wrong)
			return answer{}
		})
	}
	below := s.newUniformDraw(thresholds)
	return func(shares model.Shares, _ bool) answer {
		failed := below(shares.None + shares.Wrong)
		return answer{ok: failed.Not(), wrong: s.M.And(failed, below(shares.None).Not())}
	}
}

// countPoolMembers returns the answer of pool n under load. It goes through all the ways to count the members by
// condition, such as two up and one down. For a count with enough answering members, it calls outcome with the shares
// that the pool then serves, and uses that answer in the states with that count. All other counts give no answer.
func (s *Structure) countPoolMembers(n *model.Node, load loadCase, outcome poolOutcome) answer {
	type count struct {
		model.Tally
		capacity float64 // the total capacity of the members that answer
	}
	// answerAfter returns the answer as a function of the remaining members, given the count of the earlier members.
	var answerAfter func(c count) answer
	answerAfter = memo.Func(func(c count) (a answer) {
		counted := c.Members()
		mostAnswering := c.Answering() + len(n.Children) - counted // if all the remaining members answer
		switch {
		case mostAnswering < max(n.K, 1) || s.M.Err() != nil:
			return answer{}
		case counted == len(n.Children):
			unlimited := n.Group(c.Tally) // the shares that the pool would serve without a capacity limit
			if n.Loads == nil {
				return outcome(unlimited, false)
			}
			// The load of higher priorities (ahead) gets capacity first. Requests that do not fit in the rest are shed.
			shares := unlimited.ShedAfter(c.capacity, load.ahead, load.load)
			return outcome(shares, shares != unlimited)
		}
		// Branch on the condition of the next member. Each branch overrides the earlier ones.
		part := s.Sys.Nodes[n.Children[counted]].Part
		branches := [...]struct {
			condition model.Condition
			when      bdd.Ref
		}{
			{model.Down, bdd.True},
			{model.Lost, s.partConditions[part].lost}, // failed but not yet detected
			{model.Wrong, s.partConditions[part].wrong},
			{model.Up, s.works(part)},
		}
		for _, branch := range branches {
			if branch.when == bdd.False {
				continue
			}
			next := c
			next.Add(branch.condition, 1)
			if n.Loads != nil && branch.condition.Answers() {
				// Carries is the capacity of the member.
				next.capacity += s.Sys.Parts[part].Carries()
			}
			a = s.ifThenElse(branch.when, answerAfter(next), a)
		}
		return a
	})
	return answerAfter(count{})
}
