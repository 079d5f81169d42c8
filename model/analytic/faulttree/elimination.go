package faulttree

import (
	"context"
	"maps"
	"math"
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model/bdd"
	"nines/model/elimination"
)

// An Elimination computes the probability of a root by variable elimination, without a decision diagram. Every gate and
// input is a binary variable, and a table ties each gate to its arguments. All numbers are sums of products of the
// input probabilities, so they keep their relative accuracy however small they are.
type Elimination struct {
	plan      *elimination.Plan
	Cost      float64 // table entries computed for one sum
	Inputs    []int   // the inputs that the root depends on
	Unate     bool    // the root is monotone, rising or falling, in each input
	tables    [][]float64
	rootValue int // the value of the last gate for which the root is true
}

// Limits on the search for an elimination order.
const (
	maxOrdersTried   = 300
	orderCost        = 4 // drawing one order costs as much as this many table entries times the variables squared
	minOrdersTried   = 5 // the search does not give up before it has tried this many orders
	giveUpCostFactor = 8 // the search gives up if the best order still costs this many times the limit
)

// Eliminate plans the elimination of the gates below a root, in the cheapest of several orders. It returns nil if all
// of them need more than most table entries.
func (t *Tree) Eliminate(ctx context.Context, root Literal, most float64) *Elimination {
	unate := !slices.Contains(slices.Collect(maps.Values(t.polarities(root))), 3)
	t, root = t.asConjunctions(root)
	gates := t.below(root)
	if len(gates) < 2 {
		return nil
	}
	f := t.factorize(gates)
	search := elimination.NewSearch(f.variables, f.scopes, len(gates)-1)
	if search == nil {
		return nil
	}
	order := cheapestOrder(ctx, search, most, giveUpCostFactor*most)
	if order.Cost > most {
		return nil
	}
	return &Elimination{plan: elimination.NewPlan(f.scopes, order), Cost: order.Cost, Inputs: f.inputs, Unate: unate, tables: f.tables, rootValue: 1 - int(root&1)}
}

// cheapestOrder returns the cheapest of several random elimination orders drawn from s. It stops when the search has cost as
// much as the best order, or when no order is likely to cost less than most. An order is abandoned as soon as its cost reaches
// limit, which saves much time if all orders are too costly. If all are abandoned, the Cost of the result is +Inf.
func cheapestOrder(ctx context.Context, s *elimination.Search, most, limit float64) elimination.Order {
	best := elimination.Order{Cost: math.Inf(1)}
	for draw := range maxOrdersTried {
		if o, cheaper := s.Draw(min(best.Cost, limit), uint64(draw)); cheaper {
			best = o
		}
		n := float64(s.Core())
		if best.Cost < orderCost*n*n*float64(draw+1) || best.Cost > giveUpCostFactor*most && draw >= minOrdersTried || ctx.Err() != nil {
			break
		}
	}
	return best
}

// tablesWith returns the tables with the probabilities of the inputs filled in.
func (e *Elimination) tablesWith(inputs []bdd.Prob) [][]float64 {
	tables := slices.Clone(e.tables)
	for i, p := range inputs {
		tables[i] = []float64{p.Q, p.P}
	}
	return tables
}

// Prob returns the probability of the root. inputs[i] is the probability of the input e.Inputs[i].
func (e *Elimination) Prob(ctx context.Context, inputs []bdd.Prob) (bdd.Prob, error) {
	sums, err := e.plan.Sum(ctx, e.tablesWith(inputs))
	if err != nil {
		return bdd.Prob{}, err
	}
	return bdd.Prob{P: sums[e.rootValue], Q: sums[1-e.rootValue]}, nil
}

// Given returns the probability fails that the root is false. given[i].P is that probability given that the input e.Inputs[i]
// is true, and given[i].Q given that it is false. inputs is as for Prob.
func (e *Elimination) Given(ctx context.Context, inputs []bdd.Prob) (fails float64, given []bdd.Prob, err error) {
	fails, slopes, err := e.plan.Slopes(ctx, e.tablesWith(inputs), 1-e.rootValue, len(inputs))
	if err != nil {
		return 0, nil, err
	}
	return fails, lists.Map(slopes, func(s []float64) bdd.Prob { return bdd.Prob{P: s[1], Q: s[0]} }), nil
}

// below returns the indices of root and of all gates and inputs below it, each after its arguments.
func (t *Tree) below(root Literal) []int {
	parents := t.parentCounts([]Literal{root})
	return lists.Where(len(parents), func(i int) bool { return parents[i] > 0 })
}

// factors are the tables of an Elimination. Their product is the probability of the input values if every gate agrees
// with its arguments, and 0 otherwise.
type factors struct {
	variables int     // one for each gate, then auxiliary ones inside long conjunctions
	inputs    []int   // the input of each of the first tables
	scopes    [][]int // variables of each table
	tables    [][]float64
}

// factorize returns the tables for the gates with the given indices. t must come from asConjunctions. A long conjunction becomes a chain of
// binary ones.
func (t *Tree) factorize(gates []int) *factors {
	f := &factors{variables: len(gates)}
	variable := make([]int, len(t.gates))
	for v, i := range gates {
		variable[i] = v
		if g := &t.gates[i]; g.op == opInput {
			f.inputs, f.scopes, f.tables = append(f.inputs, g.basicEvent), append(f.scopes, []int{v}), append(f.tables, nil)
		}
	}
	for v, i := range gates {
		args := lists.Map(t.gates[i].args, func(a Literal) Literal { return Literal(variable[a.gate()]<<1) | a&1 }) // with variables in place of gates
		for slices.Sort(args); len(args) > 2; args = args[1:] {
			f.addConjunction(f.variables, args[0], args[1])
			args[1] = Literal(f.variables << 1)
			f.variables++
		}
		if len(args) == 2 {
			f.addConjunction(v, args[0], args[1])
		}
	}
	return f
}

// addConjunction adds a table that is 1 where the variable v is "a and b", and 0 elsewhere. The literals refer to variables, not gates.
func (f *factors) addConjunction(v int, a, b Literal) {
	scope, table := slices.Sorted(slices.Values([]int{v, a.gate(), b.gate()})), make([]float64, 8)
	for i := range table {
		holds := func(l Literal) bool { return (i>>slices.Index(scope, l.gate())&1 != 0) != l.negated() }
		if holds(Literal(v<<1)) == (holds(a) && holds(b)) {
			table[i] = 1
		}
	}
	f.scopes, f.tables = append(f.scopes, scope), append(f.tables, table)
}
