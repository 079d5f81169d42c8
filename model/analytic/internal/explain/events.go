package explain

import (
	"fmt"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
	"nines/model/bdd"
)

// A cutSetModel is the structure in which cut sets are sought, with the probabilities of its blocks.
type cutSetModel struct {
	*structure.Structure
	pi        func(*structure.Block) []float64
	static    *staticModel       // nil: the blocks are independent
	scenarios []weightedScenario // used if static is set: the scenarios of the original structure
}

// events holds the basic events of a top event. A basic event is a set of values of one block that all have the same effect on the top event; for
// most parts it is "any failure". Values with the same effect as the block's first value (no failure) form no event.
type events struct {
	*cutSetModel
	topEvent bdd.Ref // the states in which some requests fail
	success  bdd.Ref // a request gets a right answer
	blocks   []*structure.Block
	choices  []bdd.Choice // by block
	list     []basicEvent
}

type basicEvent struct {
	model.Event
	block  *structure.Block
	values []int
}

func (v *cutSetModel) eventsOf(top, right bdd.Ref, blocks []*structure.Block) *events {
	e, alike := &events{cutSetModel: v, topEvent: top, success: right, blocks: blocks}, v.M.Alike(top)
	for _, b := range blocks {
		choice := bdd.Choice{Group: b.First, Values: []int{0}}
		for value, first := range alike[b.First] {
			if first == 0 || first != value {
				continue
			}
			event := basicEvent{Event: v.subject(b), block: b}
			for other, like := range alike[b.First] {
				if like == value {
					event.values, event.Probability = append(event.values, other), event.Probability+v.pi(b)[other]
				}
			}
			if event.Cause == "takeover" && event.Probability == 0 && !v.static.everHappens(b) { // its members only fail together
				continue
			}
			event.How = v.describe(b, event.values)
			choice.Values, e.list = append(choice.Values, value), append(e.list, event)
		}
		e.choices = append(e.choices, choice)
	}
	return e
}

func (v *cutSetModel) subject(b *structure.Block) model.Event {
	subject := v.Subject(b)
	if v.static != nil && v.static.addedParts[b.Part] != nil {
		subject.Cause = v.static.addedParts[b.Part].cause
	}
	return subject
}

// describe returns a text for the event that b has one of values. The text is empty if values covers every failure of b, unless b is a
// population.
func (v *cutSetModel) describe(b *structure.Block, values []int) string {
	from, to, last := values[0], values[len(values)-1], len(b.Pi)-1
	switch {
	case b.Population != nil:
		return fmt.Sprintf("(%d or more down)", b.Population.FailuresFor(from))
	case len(values) == last:
		return ""
	case b.Deploys != model.None && to == last:
		return fmt.Sprintf("(%d or more live)", from)
	case b.Deploys != model.None && from == to:
		return fmt.Sprintf("(%d live)", from)
	case b.Deploys != model.None:
		return fmt.Sprintf("(%d to %d live)", from, to)
	}
	return result.Names(structure.Each(values, func(value int) string {
		if b.Group == nil {
			return b.Conditions[value].String()
		}
		return "(" + result.List(failuresIn(b.Group, b.Group.Visible[value]), "and") + ")"
	}), "or")
}

// failuresIn describes each node and part of g that is visible from outside the group and is not working in state.
func failuresIn(g *structure.Group, state model.Joint) (all []string) {
	for _, k := range g.SeenGroups {
		if o := g.Outcome(state, k); o != model.OK {
			all = append(all, g.System.Nodes[g.Groups[k]].Name+" "+o.String())
		}
	}
	for k, i := range g.SeenParts {
		if c := g.Condition(state, k); c != model.Up {
			all = append(all, g.System.Parts[g.Parts[i]].Name+" "+c.String())
		}
	}
	return all
}

func (e *events) probabilities() []float64 {
	return structure.Each(e.list, func(event basicEvent) float64 { return event.Probability })
}

// independent reports whether every block has at most one basic event. Two events of one block exclude each other, so they are not independent.
func (e *events) independent() bool {
	return !slices.ContainsFunc(e.choices, func(c bdd.Choice) bool { return len(c.Values) > 2 })
}

// valuesOf returns the block of each event in set, and for each such block the values that make up its event. set holds indexes into e.list.
func (e *events) valuesOf(set []int) (blocks []*structure.Block, values map[*structure.Block][]int) {
	values = map[*structure.Block][]int{}
	for _, i := range set {
		blocks, values[e.list[i].block] = append(blocks, e.list[i].block), e.list[i].values
	}
	return blocks, values
}
