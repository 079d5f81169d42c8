package draft

import (
	"slices"

	"nines/dsl/syntax"
	"nines/model/encoding/topology"
)

// indirectEvidence is the Evidence of a call that represents a path: from a small entry in traces, or through sentinels.
const indirectEvidence = "through other services"

// bypassesEdit reports whether c is such a call, and the user has weakened all the paths that it represents.
func (u *update) bypassesEdit(caller string, c *topology.Call) bool {
	if c.Evidence != indirectEvidence {
		return false
	}
	all, intact := map[string][]string{}, map[string][]string{} // by caller
	for i := range u.topology.Services {
		s := &u.topology.Services[i]
		from := u.nameOf(s.Name)
		was := u.recorded[from]
		if was != nil {
			all[from] = slices.Clone(was.calls)
		}
		for _, other := range u.declaredCalls(s) {
			if other.Evidence != indirectEvidence {
				all[from] = append(all[from], u.nameOf(other.To))
			}
		}
		for _, to := range all[from] {
			if !was.hasCall(to) || !u.isWeakened(from, to) {
				intact[from] = append(intact[from], to)
			}
		}
	}
	hasPath := func(callees map[string][]string) bool {
		return reachable([]string{caller}, func(name string) []string { return callees[name] })[u.nameOf(c.To)]
	}
	return hasPath(all) && !hasPath(intact)
}

// isWeakened reports whether the user has deleted a dependency or made it soft. Outside traces, which write shares
// themselves, any other edit counts too.
func (u *update) isWeakened(caller, callee string) bool {
	if u.topology.Platform == topology.Unknown {
		return !u.hasHardDependency(caller, callee)
	}
	for _, needs := range syntax.OfType[*syntax.Needs](u.clausesNaming(caller, callee)) {
		if slices.ContainsFunc(needs.Items, func(n *syntax.Need) bool { return u.codeOf(n) == callee }) {
			return false
		}
	}
	return true
}
