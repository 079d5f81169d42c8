package replay

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"

	"nines/cmd/internal/words/quantity"
	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

// This file suggests edits that would make the model explain the outages in the log.

// dependencyAdvice advises on a component or service s whose faults seem to cause outages that the model does not
// predict. reason is a clause that says why the model considers the faults harmless. help suggests how to make s a hard
// dependency. There are four cases, in this order:
//
//   - The model lacks s. The advice is to declare it.
//   - s is already a hard dependency, perhaps indirectly. The advice is to check its redundancy.
//   - s is behind a soft dependency. The advice is to move that dependency from `optional` to `needs`.
//   - Otherwise the advice is to add a dependency on s or, if s is a failure domain, to put components in it.
func (l *faultLog) dependencyAdvice(s suspect) (reason, help string) {
	if s.members == nil {
		name := syntax.NameFor(s.name)
		clause := failsClause(l.length/float64(len(s.faults)), meanLength(s.faults)) // l.length is the replayed time
		return fmt.Sprintf("the model has no `%s`", s.name),
			fmt.Sprintf("Declare `component %s { %s }`, and %s.", name, clause, l.addDependencyAdvice(name))
	}
	hard := l.sys.Hard() // the system without its soft dependencies
	needsSuspect := func(node int) bool { return s.isNeededBy(hard, node) }
	if needsSuspect(l.target.Node) {
		return "the model expects it to survive them",
			fmt.Sprintf("Check the capacity, health checks, retries and fallbacks that should hide a fault of `%s`. "+
				"If they do not work, %s.", s.name, l.addDependencyAdvice(s.name))
	}
	needed := withDependencies(hard, l.target.Node) // the set of the replayed service and its hard dependencies
	for node := range l.sys.Nodes {
		service := &l.sys.Nodes[node]
		i := slices.IndexFunc(service.Uses, needsSuspect) // Uses lists the soft dependencies
		if needed[node] && i >= 0 {
			soft := l.nameOf(service.Uses[i], s.name)
			return fmt.Sprintf("`%s` is optional", soft),
				fmt.Sprintf("In `%s`, move `%s` from `optional` to `needs`.", model.Unindexed(service.Name), soft)
		}
	}
	edit := l.addDependencyAdvice(s.name)
	if part := s.members[0].part; part != model.None && l.sys.Parts[part].Kind == model.Domain {
		edit = fmt.Sprintf("put the components that went down with it `in %s`", s.name)
	}
	return "the model expects it to survive them", "If it cannot, " + edit + "."
}

// isNeededBy reports whether the given node depends on s in sys, directly or indirectly. It also reports true if the
// node represents s itself.
func (s *subject) isNeededBy(sys *model.System, node int) bool {
	for dependency := range withDependencies(sys, node) {
		n := &sys.Nodes[dependency]
		for _, m := range s.members {
			isItsPart := n.Kind == model.Leaf && n.Part == m.part
			if isItsPart || slices.Contains(m.nodes, dependency) {
				return true
			}
		}
	}
	return false
}

// addDependencyAdvice returns advice to make the replayed service or system depend on name. For a service it reads "add
// `needs db` to `shop`", and otherwise "make `shop` depend on `db`". It does not change the model.
func (l *faultLog) addDependencyAdvice(name string) string {
	if l.sys.Nodes[l.target.Node].Kind == model.Service {
		return fmt.Sprintf("add `needs %s` to `%s`", name, model.Unindexed(l.target.Name))
	}
	return fmt.Sprintf("make `%s` depend on `%s`", l.target.Name, name)
}

// nameOf returns the name of a node or of its part, without indexes. For a node without a name, it returns fallback.
func (l *faultLog) nameOf(node int, fallback string) string {
	n := &l.sys.Nodes[node]
	if n.Kind == model.Leaf {
		return model.Unindexed(l.sys.Parts[n.Part].Name)
	}
	return model.Unindexed(cmp.Or(n.Name, fallback))
}

// commonCauseAdvice returns the edit that makes some suspects fail together. If they are identical components, it
// suggests a `common cause` of between 1 % and 99 %. Otherwise it suggests a shared failure domain.
//
// share is the fraction of their failures that happened together. every is the mean time between such joint failures,
// in seconds.
func (l *faultLog) commonCauseAdvice(group []suspect, share, every float64) string {
	var names []string
	var faults []fault
	var members []member
	for _, s := range group {
		names = append(names, s.name)
		faults = append(faults, s.faults...)
		members = append(members, s.members...)
	}
	someNotInModel := slices.ContainsFunc(group, func(s suspect) bool { return s.members == nil })
	if someNotInModel || !l.allowCommonCause(members) {
		return fmt.Sprintf("Put them in one failure domain, such as `domain shared { %s }`.",
			failsClause(every, meanLength(faults)))
	}
	const mostPercent = 99 // with 100%, they could never fail alone
	percent := min(mostPercent, max(1, math.Round(100*share)))
	first := &l.sys.Parts[members[0].part]
	if first.Group != "" { // a service or group has created the replicas
		return fmt.Sprintf("Add `common cause %g%%` to `%s`.", percent, model.Unindexed(first.Group))
	}
	return fmt.Sprintf("Add `common cause %g%% among %s` to the model.", percent, strings.Join(names, ", "))
}

// allowCommonCause reports whether one `common cause` statement can cover the members. They must be identical
// components with constant failure rates, and must have been created in the same place.
func (l *faultLog) allowCommonCause(members []member) bool {
	for _, m := range members {
		if m.part == model.None {
			return false
		}
		p, first := &l.sys.Parts[m.part], &l.sys.Parts[members[0].part]
		hasAging := slices.ContainsFunc(p.Modes, func(mode model.Mode) bool { return !dist.Memoryless(mode.Every) })
		if p.Kind != model.Component || p.Modes == nil || hasAging {
			return false
		}
		// Group is the service or group that created a replica. Automaton describes how it fails and recovers.
		if p.Group != first.Group || !reflect.DeepEqual(p.Automaton, first.Automaton) {
			return false
		}
	}
	return true
}

// meanLength returns the mean length of some faults.
func meanLength(faults []fault) float64 {
	total := 0.0
	for _, f := range faults {
		total += f.End - f.Start
	}
	return total / float64(len(faults))
}

// failsClause returns a clause of the model language such as "fails every 30d repair 1h". every and repair are the
// mean times to failure and to repair, in seconds.
func failsClause(every, repair float64) string {
	between := quantity.RoundedLiteral(every, 2)
	if every >= 0.995*model.Year { // two digits of it are a year or more
		between = fmt.Sprintf("%gy", math.Round(10*every/model.Year)/10)
	}
	return "fails every " + between + " repair " + quantity.RoundedLiteral(repair, 2)
}
