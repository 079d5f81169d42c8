package model

import "slices"

// This file has the tables that let a Coupled find the condition of a part quickly. The rules ask for conditions dozens
// of times in each transition, and a simulation of a large set calculates millions of transitions.

// A partIndex holds what the rules of a Coupled look up about its parts. All slices are by local index, which is a
// position in Coupled.Parts.
type partIndex struct {
	states             [][]State     // the automaton states in Coupled.behaviour
	seenStates         [][]State     // those in System.Parts, which differ only in a System.DataView
	influences         [][]influence // its failure domain and its causes, as far as they are in the set
	allInfluences      [][]int       // its influences, their influences, and so on
	failsIndependently []bool        // see Coupled.HasInitialClocks
}

// An influence is a failure domain or a cause that can take a part down.
type influence struct {
	part int // its local index
	kind PartKind
}

// indexStates stores the automaton states of each part of c, for fast lookup by position in c.Parts.
// c.partTables.states gets them from c.behaviour, and c.partTables.seenStates from c.System.Parts. The two differ only
// in a System.DataView.
func (c *Coupled) indexStates() {
	c.partTables.states = make([][]State, len(c.Parts))
	c.partTables.seenStates = make([][]State, len(c.Parts))
	for i, p := range c.Parts {
		c.partTables.states[i] = c.behaviour[p].Automaton.States
		c.partTables.seenStates[i] = c.System.Parts[p].Automaton.States
	}
}

// indexInfluences records, for each part of c, the other parts of c that can take it down. c.partTables.influences gets
// its own failure domain and causes. c.partTables.allInfluences gets these and also the indirect ones. c.Ties must be
// filled in.
func (c *Coupled) indexInfluences() {
	c.partTables.influences = make([][]influence, len(c.Parts))
	for i, p := range c.Parts {
		var all []influence
		if place := c.Ties[i].Place; place != None {
			all = append(all, influence{part: place, kind: Domain})
		}
		for _, cause := range c.behaviour[p].Causes {
			if k := c.Local(cause); k != None {
				all = append(all, influence{part: k, kind: c.behaviour[cause].Kind})
			}
		}
		c.partTables.influences[i] = all
	}
	c.partTables.allInfluences = make([][]int, len(c.Parts))
	for i := range c.Parts {
		c.partTables.allInfluences[i] = c.appendAround(nil, i)
	}
}

// appendAround appends to list the parts that can take part i down: its failure domain and causes, then theirs, and so
// on. It skips those that list already has. Parts are given by their positions in c.Parts.
func (c *Coupled) appendAround(list []int, i int) []int {
	for _, other := range c.partTables.influences[i] {
		if !slices.Contains(list, other.part) {
			list = append(list, other.part)
			list = c.appendAround(list, other.part)
		}
	}
	return list
}

// isUndisturbed reports whether it is certain that no failure domain or cause affects part i in s, and that the part
// does not wait for a start dependency. That is the usual case, and is much faster to test than the general rule.
func (c *Coupled) isUndisturbed(s Joint, i int) bool {
	for _, other := range c.partTables.allInfluences[i] {
		if s[other] != upState {
			return false
		}
	}
	return !c.HasStartNeeds()
}

// indexOwnFailures records in c.partTables.failsIndependently, for each part, whether its failure clocks are
// independent of other parts and groups while it is up. Call it after indexGroups and indexStartups.
func (c *Coupled) indexOwnFailures() {
	c.partTables.failsIndependently = make([]bool, len(c.Parts))
	for i := range c.Parts {
		c.partTables.failsIndependently[i] = !c.failuresDependOnOthers(i)
	}
}
