package judge

import (
	"slices"
	"strings"

	"nines/cmd/internal/words/lists"
	"nines/model"
)

// ViewOf returns the name of the target that t is a view of, or "" if t is not a view. For example, "db.read" and
// "db.write" are views of the store "db". A target that counts only the long outages of a service is also a view.
func ViewOf(sys *model.System, t model.Target) string {
	store, isView := strings.CutSuffix(t.Name, ".read")
	if !isView {
		store, isView = strings.CutSuffix(t.Name, ".write")
	}
	isView = isView && t.Kind == model.StoreTarget
	if t.Over == 0 && !isView { // Over is the length above which an outage counts
		return ""
	}
	for i := range sys.Targets {
		whole := &sys.Targets[i]
		isLongOutages := t.Over > 0 && whole.Over == 0 && whole.Node == t.Node && whole.Kind == t.Kind
		isOperation := isView && whole.Name == store && whole.Kind == model.StoreTarget
		if isLongOutages || isOperation {
			return whole.Name
		}
	}
	return ""
}

// IsSLO reports whether q limits the availability or the downtime, on average or in a share of windows.
func IsSLO(sys *model.System, q *model.Requirement) bool {
	_, isSLO := q.ErrorBudget(&sys.Targets[q.Target])
	return isSLO
}

// AppliesTo reports whether q is a requirement on the named service or on one of its views.
func AppliesTo(sys *model.System, q *model.Requirement, service string) bool {
	t := sys.Targets[q.Target]
	return t.Name == service || ViewOf(sys, t) == service
}

func hasSLO(sys *model.System, service string) bool {
	return slices.ContainsFunc(sys.Requirements, func(q model.Requirement) bool {
		return IsSLO(sys, &q) && AppliesTo(sys, &q, service)
	})
}

// WithRequirements returns the targets that have a requirement on themselves or on one of their views. A limit on data
// loss does not count, because it can name only a standby or store, whichever service it is meant for.
func WithRequirements(sys *model.System, targets []model.Target) []model.Target {
	required := map[string]bool{}
	for _, q := range sys.Requirements {
		if q.IsAboutLoss() {
			continue
		}
		t := sys.Targets[q.Target]
		required[t.Name] = true
		required[ViewOf(sys, t)] = true // the key is "" if t is not a view, which matches no target
	}
	return lists.Filter(targets, func(t model.Target) bool { return required[t.Name] })
}

// TopLevel returns the targets that no other of the given targets depends on. In a dependency cycle the targets depend
// on each other. They are all kept unless a target outside the cycle depends on them.
func TopLevel(sys *model.System, targets []model.Target) []model.Target {
	roots := coveringRoots(sys, targets)
	return lists.Filter(targets, func(t model.Target) bool { return !hasRootAbove(sys, roots, t) })
}

// A root is a target together with everything that it depends on.
type root struct {
	node  int
	below []bool // by node: it is the root, or the root depends on it
}

// coveringRoots chooses a few of the targets as roots, so that every other target is a dependency of some root. It is
// then enough to compare each target with the roots, instead of with all targets.
func coveringRoots(sys *model.System, targets []model.Target) []root {
	var roots []root
	for _, t := range slices.Backward(targets) { // files usually declare dependencies first
		covered := slices.ContainsFunc(roots, func(r root) bool { return r.below[t.Node] })
		if !covered {
			roots = append(roots, root{node: t.Node, below: sys.Below(t.Node)})
		}
	}
	return roots
}

// hasRootAbove reports whether one of the roots depends on t, while t does not depend on that root.
func hasRootAbove(sys *model.System, roots []root, t model.Target) bool {
	var belowTarget []bool // computed only when needed
	for _, r := range roots {
		if r.node == t.Node || !r.below[t.Node] {
			continue
		}
		if belowTarget == nil {
			belowTarget = sys.Below(t.Node)
		}
		if !belowTarget[r.node] {
			return true
		}
	}
	return false
}

// TargetsNamed returns the targets of sys that have one of the names, in the order of the file.
func TargetsNamed(sys *model.System, names []string) []model.Target {
	return lists.Filter(sys.Targets, func(t model.Target) bool { return slices.Contains(names, t.Name) })
}

// NamesOf returns the name of each target.
func NamesOf(targets []model.Target) []string {
	names := make([]string, len(targets))
	for i, t := range targets {
		names[i] = t.Name
	}
	return names
}

// IsComponent reports whether the named target is a single component with a backup or a requirement, whose kind is
// "standby".
func IsComponent(sys *model.System, name string) bool {
	if p := sys.ProtectionOf(name); p != nil {
		return p.Standby == model.None && len(p.Holders) == 1 && sys.Parts[p.Holders[0]].Name == name
	}
	isTarget := func(t model.Target) bool { return t.Name == name && t.Kind == model.StandbyTarget }
	isPart := func(p model.Part) bool { return p.Name == name && p.Kind == model.Component }
	return slices.ContainsFunc(sys.Targets, isTarget) && slices.ContainsFunc(sys.Parts, isPart)
}
