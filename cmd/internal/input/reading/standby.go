package reading

import (
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/written"
	"nines/dsl/syntax"
	"nines/model"
)

// standbys yields each standby statement with the node of its first copy.
func (f *finder) standbys(yield func(*syntax.Standby, *model.Node) bool) {
	for _, s := range syntax.OfType[*syntax.Standby](f.statements) {
		if n := f.nodeOf(s, model.Standby); n != nil && !yield(s, n) {
			return
		}
	}
}

// freeHandover finds a standby whose members get maintenance in turn. The switch before each turn causes no downtime.
func (f *finder) freeHandover() {
	for s, n := range f.standbys {
		primary := &f.sys.Nodes[n.Children[0]]
		switchTime := n.Waiting.Switch.Mean()
		if switchTime == 0 || primary.Kind != model.Leaf {
			continue
		}
		if slices.ContainsFunc(syntax.OfType[*syntax.Maintenance](clausesOf(s)), statesNoTurns) {
			continue // The group has a downtime for maintenance already.
		}
		for _, m := range f.sys.Maintenances {
			if m.Inspects || m.Announced || m.Together > 1 || !slices.Contains(m.Takes, primary.Part) {
				continue
			}
			pause := fmt.Sprintf("maintenance every %s for %s", period(m.Every), quantity.RoundedLiteral(switchTime, 3))
			f.add(s.Name, f.extend(s, pause)).
				means("`%s` switches to a spare before maintenance, without any downtime.", s.Name.Text).
				otherwise("If each round costs one `switch` time").
				help("To count that time, add `%s` to `%s`.", pause, s.Name.Text).
				confirm("")
		}
	}
}

// noFailback finds a standby of different members that stays on its spare.
func (f *finder) noFailback() {
	for s, n := range f.standbys {
		var names []string
		for _, child := range n.Children {
			names = append(names, shortName(f.sys.NameOf(child)))
		}
		// A standby always leaves a spare that has to start for a member that keeps running.
		keepsRunning := func(member int) bool { return f.partOf(member) == nil || f.partOf(member).Start() == model.None }
		returnsAnyway := keepsRunning(n.Children[0]) && !slices.ContainsFunc(n.Children[1:], keepsRunning)
		if n.Waiting.Returns || returnsAnyway || len(lists.Unique(names)) == 1 {
			continue
		}
		f.add(s.Name, f.extend(s, "returns")).
			means("`%s` does not fail back to `%s` after a failover.", s.Name.Text, names[0]).
			otherwise("With failback").
			help("If it does fail back, add `returns` to `%s`.", s.Name.Text)
	}
}

// coordinatorWords are in the names of the things that only a failover needs.
var coordinatorWords = []string{
	"control", "controller", "controlplane", "orchestrator", "operator", "manager", "monitor", "failover", "transfer",
	"dns", "route53", "vip", "dcs", "etcd", "consul", "zookeeper", "zk", "patroni", "sentinel", "witness", "arbiter",
	"repmgr", "pacemaker",
}

// failoverNeed finds `standby db { pg x 2 needs san }`, which reads as if the members needed the component. A member
// that is a service has a `needs` of its own for that, and a group such as a quorum usually decides on the failover.
func (f *finder) failoverNeed() {
	isCoordinator := func(word string) bool { return slices.Contains(coordinatorWords, word) }
	for s, n := range f.standbys {
		if s.Needs == nil || f.partOf(n.Children[0]) == nil {
			continue
		}
		for _, ref := range syntax.OfType[*syntax.Ref](s.Needs) {
			_, isComponent := f.declaration(ref).(*syntax.Component)
			words := strings.FieldsFunc(strings.ToLower(lastName(ref)), func(c rune) bool { return c == '-' || c == '_' })
			if !isComponent || slices.ContainsFunc(words, isCoordinator) {
				continue
			}
			name := syntax.Written(ref)
			edits := f.alsoNeeding(s, name)
			help := fmt.Sprintf("also add `needs %s` to each service that needs `%s`", name, s.Name.Text)
			if edits == nil && f.isRequired(s) { // A system takes over the name, and so the requirement.
				alone := s.Name.Text + "-alone"
				system := fmt.Sprintf("system %s = %s and %s\n", s.Name.Text, alone, name)
				edits = []model.Edit{before(s, system), replace(s.Name, alone)}
				help = fmt.Sprintf("put the requirement on `system NAME = %s and %s`", s.Name.Text, name)
			}
			if edits == nil {
				continue
			}
			f.add(ref, edits...).
				means("Only the failover of `%s` needs `%s`, so `%[1]s` stays up while `%[2]s` is down.", s.Name.Text, name).
				otherwise("If `%s` cannot run without it", s.Name.Text).
				help("In that case, %s.", help).
				confirm("")
		}
	}
}

// isRequired reports whether s is the subject of a requirement.
func (f *finder) isRequired(s syntax.Statement) bool {
	return slices.ContainsFunc(f.sys.Requirements, func(q model.Requirement) bool { return contains(s, f.sys.Targets[q.Target].Pos) })
}

// alsoNeeding returns the edits with which the direct users of s need another name too.
func (f *finder) alsoNeeding(s syntax.Statement, name string) (edits []model.Edit) {
	usesIn := func(user syntax.Node) []*syntax.Ref {
		return lists.Filter(written.All[*syntax.Ref](user), func(ref *syntax.Ref) bool { return f.declaration(ref) == s })
	}
	addTo := func(user syntax.Node) {
		for _, ref := range usesIn(user) {
			edits = append(edits, replace(ref, fmt.Sprintf("series(%s, %s)", f.typed(ref), name)))
		}
	}
	for _, user := range f.statements {
		switch user.(type) {
		case *syntax.System, *syntax.Let:
			addTo(user)
		}
	}
	for _, needs := range clauses[*syntax.Needs](f) {
		addTo(needs)
	}
	for service, runs := range clauses[*syntax.Runs](f) {
		if usesIn(runs) != nil {
			edits = append(edits, f.extend(service, "\nneeds "+name))
		}
	}
	return edits
}

// idleFailure finds a spare that has to start, such as a generator, but fails as often while it is off.
func (f *finder) idleFailure() {
	for _, n := range f.standbys {
		for _, spare := range n.Children[1:] {
			p := f.partOf(spare)
			if n.Waiting.Rate != 1 || p == nil || p.Start() == model.None {
				continue
			}
			c := f.componentOf(p)
			if c == nil || slices.ContainsFunc(p.Modes, func(m model.Mode) bool { return m.Running }) {
				continue
			}
			var edits []model.Edit
			for _, failure := range syntax.OfType[*syntax.Fails](c.Clauses) {
				if m, _ := f.modeOf(failure); m != nil && m.Starts == nil && m.Inspection == nil {
					edits = append(edits, after(failure, " while running"))
				}
			}
			if edits == nil {
				continue
			}
			f.add(c.Name, edits...).
				means("`%s` has to start, but it also fails while it is off.", shortName(p.Template)).
				otherwise("If it fails only while it runs").
				help("If its time to failure counts running hours, add `while running` to that `fails` clause.")
		}
	}
}

// slowManualFailover finds a standby that fails back, whose manual failover outlasts each repair of its primary.
func (f *finder) slowManualFailover() {
	for s, n := range f.standbys {
		primary := f.partOf(n.Children[0])
		if s.Else == nil || s.Succeeds == nil || n.Waiting.Else == nil || !n.Waiting.Returns || primary == nil {
			continue
		}
		isLonger := func(m model.Mode) bool { return m.Repair == nil || m.Repair.Mean() >= n.Waiting.Else.Mean() }
		if len(primary.Modes) == 0 || slices.ContainsFunc(primary.Modes, isLonger) {
			continue
		}
		waiting := *s
		waiting.Else = nil
		name := shortName(primary.Template)
		r := f.add(s.Name, replace(s, syntax.Written(&waiting))).
			means("A manual failover takes its whole time, even if `%s` is back before it ends.", name).
			otherwise("If nobody fails over by hand, and the group waits for `%s`", name).
			help("To wait for `%s` after a failed failover, remove `else` and the time after it.", name)
		r.MinorIfWorse = true
	}
}
