package structure

import (
	"errors"
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/conditional"
	"nines/model/analytic/internal/memo"
	"nines/model/analytic/internal/method"
	"nines/model/analytic/renewal"
	"nines/model/bdd"
)

// With many fallbacks a diagram of all variables repeats the instances of a service in every context in which the service is met. But given
// the shared domains, what belongs to one service alone is an independent module. So right answers are built in a second diagram, whose
// variables are the modules, see the package conditional. Being up and full stay functions of all variables.

// ErrDependent means that the modules share too many variables for the two-level diagram to pay, or that the system has more than it can express.
var ErrDependent = errors.New("no independent modules")

// composeModules is the alternative to composeFunctions that builds right answers as functions of modules, in s.Modules. In s.M, OK then
// means that a node serves all requests. It returns ErrDependent if modules do not apply or save nothing.
func (s *Structure) composeModules(limits bdd.Options) error {
	if method.Off(s.Ctx)["conditional"] || s.lowestUpAt > 0 || len(s.Lossy) > 0 || s.Sheds() ||
		slices.ContainsFunc(s.Blocks, func(b *Block) bool { return b.Group != nil || b.Population != nil }) {
		return ErrDependent
	}
	s.M.Keep()
	own, err := s.findModules()
	if err != nil {
		return err
	}
	s.Modules = conditional.New(s.M, limits)
	s.rightByModules = memo.Func(func(node int) bdd.Ref {
		n, f := &s.Sys.Nodes[node], s.Modules.Module(own[node])
		switch n.Kind {
		case model.Else:
			return s.Modules.Or(s.rightByModules(n.Children[0]), s.Modules.And(f, s.rightByModules(n.Children[1])))
		case model.AtLeast:
			return s.Modules.And(f, s.Modules.AtLeast(n.K, lists.Map(n.Children, s.rightByModules)))
		case model.Series, model.Service:
			return s.Modules.And(append(lists.Map(n.Children, s.rightByModules), f)...)
		}
		return f
	})
	for _, t := range slices.Backward(s.Roots) {
		s.rightByModules(t.Node)
	}
	if !s.Modules.Share() || s.M.Vars() < 2*len(s.Modules.Modules) { // modules of one variable save nothing
		return ErrDependent
	}
	return s.Modules.Err()
}

// findModules returns, by node, the function in s.M of the node's own module: the whole answer of a leaf or group, or what any other node
// needs besides its children. It returns ErrDependent if the system cannot be expressed by modules.
func (s *Structure) findModules() ([]bdd.Ref, error) {
	chance := s.Weigh(LongRun).Chance(s.coinVars())
	forAll := func(f bdd.Ref) bdd.Ref { return chance.Possible(f.Not()).Not() }
	own, users := slices.Clone(s.Admitted), make([]int, len(s.Sys.Nodes))
	for _, t := range s.Roots {
		users[t.Node]++
	}
	for i, n := range s.Sys.Nodes {
		for _, child := range n.Children {
			if s.Reached[i] {
				users[child]++
			}
		}
	}
	for c, component := range s.nodeGraph.Components {
		switch node, n := component[0], &s.Sys.Nodes[component[0]]; {
		case !s.Reached[node], s.M.Err() != nil:
		case s.nodeGraph.Cyclic(c):
			return nil, ErrDependent
		case n.Kind == model.Series || n.Kind == model.Service:
			s.right.add(node, []bdd.Ref{forAll(own[node])}, n.Children)
			for _, child := range n.Children {
				if k := s.Sys.Nodes[child].Kind; users[child] == 1 && (k == model.Leaf || k.IsGroup()) {
					own[node], own[child] = s.M.And(own[node], own[child]), bdd.True
				}
			}
		case n.Kind == model.AtLeast:
			s.answers[node].ok = s.M.And(forAll(own[node]), s.M.AtLeast(n.K, lists.Map(n.Children, s.OK)))
		case n.Kind == model.Else && own[node] == bdd.True:
			own[node] = s.nodeCoins[node][0]
			first := s.OK(n.Children[0])
			if s.answers[node].ok = s.M.Or(first, s.M.And(forAll(own[node]), s.OK(n.Children[1]))); s.answers[node].ok == first {
				s.right.add(node, nil, n.Children[:1])
			}
		case n.Kind == model.Leaf || n.Kind.IsGroup() && n.Kind != model.Standby:
			a := s.applyGate(node, s.answerOf)
			if a.wrong != bdd.False {
				return nil, ErrDependent
			}
			own[node], s.answers[node].ok = a.ok, forAll(a.ok)
		default:
			return nil, ErrDependent
		}
	}
	return own, s.M.Err()
}

// modulesIndependent reports whether the modules share only domains that are up or down, the repair of such a domain never takes a module down,
// and everything is repaired.
func (s *Structure) modulesIndependent() bool {
	repairs := map[*Block][]renewal.Move{}
	for _, v := range s.Modules.Shared {
		b := s.BlockOf[v]
		if b == nil || len(b.Pi) != 2 {
			return false
		}
		repairs[b] = []renewal.Move{{From: 1, To: 0}}
	}
	return !slices.ContainsFunc(s.Modules.Modules, func(f bdd.Ref) bool { return !s.Preserved(s.Chance.Possible(f), repairs) }) &&
		!slices.ContainsFunc(s.Blocks, func(b *Block) bool { return !b.IsRepaired() })
}

func (s *Structure) successFunctions(targets []*Target) []bdd.Ref {
	return lists.Map(targets, func(t *Target) bdd.Ref {
		if s.Modules != nil {
			return s.rightByModules(t.Target.Node)
		}
		return t.Right
	})
}

// RightProbs returns the probability of a right answer, indexed first like under and then like targets. Each element of under assigns a
// probability to every variable.
func (s *Structure) RightProbs(targets []*Target, under [][]bdd.Prob) [][]bdd.Prob {
	if s.Modules != nil {
		return s.Modules.Probs(s.successFunctions(targets), under)
	}
	return s.M.Probs(s.successFunctions(targets), under)
}

// Birnbaum returns a function that gives the Birnbaum importances for targets[i]: the derivatives of its probability of a right answer.
// They are computed for each assignment of probabilities in under (with modules) or weights (without). See bdd.Manager.Birnbaum for
// slopes and drops. With modules drops is nil; only dependence groups need it.
func (s *Structure) Birnbaum(targets []*Target, under [][]bdd.Prob, weights []*bdd.Weights) func(i int) (slopes, drops [][]float64) {
	if s.Modules != nil {
		of := s.Modules.Birnbaum(s.successFunctions(targets), under)
		return func(i int) (slopes, drops [][]float64) { return of(i), nil }
	}
	return func(i int) (slopes, drops [][]float64) { return s.M.Birnbaum([]bdd.Ref{targets[i].Right}, weights...) }
}

// CompleteOutages returns, for each of targets, how often per second it ceases to serve any request, or 0 if it is not Counted. The
// structure must have modules. The frequency is the sum, over modules and shared domains, of failure frequency times Birnbaum importance.
func (s *Structure) CompleteOutages(targets []*Target) []float64 {
	rates := make([]float64, len(targets))
	if !slices.ContainsFunc(targets, func(t *Target) bool { return t.Counted }) {
		return rates
	}
	moves, failures := s.MovesOf(func(b *Block) []renewal.Move { return b.Moves }), make([]float64, len(s.Modules.Shared))
	for k, v := range s.Modules.Shared {
		failures[k], moves[v] = s.BlockOf[v].Leaving(0), nil
	}
	serving, rights := *s.Modules, s.successFunctions(targets)
	serving.Modules = lists.Map(s.Modules.Modules, s.Chance.Possible)
	slopes := serving.Slopes(rights, [][]bdd.Prob{s.Average})
	exits := lists.Map(slopes.Vars, func(vars []bdd.Prob) []float64 {
		return lists.Map(serving.Modules, s.ExitRates(s.M.Weigh(vars), &moves))
	})
	for i, t := range targets {
		if !t.Counted {
			continue
		}
		ofModules, ofShared := slopes.Of(i, rights[i])
		for k, slope := range ofShared[0] {
			rates[i] += failures[k] * slope
		}
		for c, by := range ofModules {
			for k, slope := range by {
				rates[i] += exits[c][k] * slope
			}
		}
	}
	return rates
}
