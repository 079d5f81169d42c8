package reading

import (
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/words/lists"
	"nines/dsl/syntax"
	"nines/model"
)

// This file has the assumptions about a load balancer in front of services. nines removes a service exactly when all its
// requests fail, but a real health check can test less than that, or more.

// A balancer moves traffic between services, after it has noticed that one of them is down.
type balancer struct {
	name    string
	members []*syntax.Service   // an array has one declaration
	check   *syntax.HealthCheck // may be nil
	retries bool                // a request that fails for any reason goes to another member
}

// balancers returns the groups of services that have a health check or a failover time.
func (f *finder) balancers() (all []balancer) {
	add := func(s syntax.Statement, m *syntax.Members, check *syntax.HealthCheck, retries bool) {
		if members := f.servicesIn(m); members != nil {
			all = append(all, balancer{name: nameOf(s), members: members, check: check, retries: retries})
		}
	}
	for s, runs := range clauses[*syntax.Runs](f) {
		if runs.Detect != nil || runs.Switch != nil || runs.Check != nil {
			add(s, runs.Members, runs.Check, runs.Retry != nil && runs.RetryOn == nil)
		}
	}
	for s, needs := range clauses[*syntax.Needs](f) {
		for _, need := range needs.Items {
			if m, ok := need.X.(*syntax.Members); ok && (need.Detect != nil || need.Switch != nil) {
				add(s, m, nil, false /* retries */)
			}
		}
	}
	for _, standby := range syntax.OfType[*syntax.Standby](f.statements) {
		if standby.Detect != nil || standby.Switch != nil || standby.Check != nil {
			add(standby, standby.Members, standby.Check, false /* retries */)
		}
	}
	return all
}

// servicesIn returns the declarations of some members, or nil unless they are all services.
func (f *finder) servicesIn(m *syntax.Members) (services []*syntax.Service) {
	items := m.List
	if m.Part != nil {
		items = []syntax.Expr{m.Part}
	}
	for _, x := range items {
		s, ok := f.named(x).(*syntax.Service)
		if !ok {
			return nil
		}
		services = append(services, s)
	}
	return lists.Unique(services)
}

// named returns the declaration of x, or nil if x is not a name. Unlike declaration, it tells `eu.app` from `us.app`.
func (f *finder) named(x syntax.Expr) syntax.Statement {
	ref, ok := x.(*syntax.Ref)
	if !ok {
		return nil
	}
	for _, domain := range slices.Backward(syntax.OfType[*syntax.Component](f.statements)) { // the inner ones first
		isScope := contains(domain, posOf(ref))
		if n := len(ref.Path); n > 1 {
			isScope = domain.Name.Text == ref.Path[n-2].Text
		}
		for _, s := range domain.Inside {
			if isScope && slices.ContainsFunc(namesOf(s), func(n *syntax.Name) bool { return n.Text == lastName(ref) }) {
				return s
			}
		}
	}
	return f.declaration(ref)
}

// A backend is a dependency of a member of a balancer, which a health check may or may not test.
type backend struct {
	*syntax.Need
	name     string
	declared syntax.Statement
	isBehind bool // some replicas in front of it can answer a check without it
}

// backendsOf returns the named hard dependencies of a service, and those of the services that all its requests need.
func (f *finder) backendsOf(member *syntax.Service) (all []backend) {
	seen := map[*syntax.Service]bool{}
	var visit func(s *syntax.Service, isBehind bool)
	visit = func(s *syntax.Service, isBehind bool) {
		if seen[s] {
			return
		}
		seen[s] = true
		own := s.Clauses
		if s.Like != nil {
			own = slices.Concat(own, clausesOf(f.declaration(s.Like)))
		}
		needs := hardNeeds(own)
		isBehind = isBehind || syntax.Has[*syntax.Runs](own)
		hasFrontend := slices.ContainsFunc(needs, f.isFrontend)
		for _, need := range needs {
			declared := f.named(need.X)
			if declared == nil {
				continue
			}
			d := backend{Need: need, name: lastName(need.X.(*syntax.Ref)), declared: declared}
			d.isBehind = isBehind || hasFrontend && !f.isFrontend(need)
			all = append(all, d)
			if callee, ok := declared.(*syntax.Service); ok && need.Hits == nil {
				visit(callee, d.isBehind)
			}
		}
	}
	visit(member, false /* isBehind */)
	return all
}

// hardNeeds returns the hard dependencies among some clauses that have no cache. A `calls` clause counts as one.
func hardNeeds(clauses []syntax.Clause) (all []*syntax.Need) {
	for _, needs := range syntax.OfType[*syntax.Needs](clauses) {
		all = append(all, needs.Items...)
	}
	for _, call := range syntax.OfType[*syntax.Calls](clauses) {
		all = append(all, &syntax.Need{Span: call.Span, X: call.X})
	}
	return lists.Filter(all, func(need *syntax.Need) bool { return need.Optional == nil && need.ToStart == nil && need.Via == nil })
}

// isFrontend reports whether a dependency consists of replicas that can answer a health check.
func (f *finder) isFrontend(need *syntax.Need) bool {
	_, isList := need.X.(*syntax.Members)
	_, isPool := f.named(need.X).(*syntax.Pool)
	return isList || isPool || syntax.Has[*syntax.Runs](clausesOf(f.named(need.X)))
}

// backends returns the backends that all members of b share, and the others.
func (f *finder) backends(b balancer) (shared, own []backend) {
	var all []backend
	users := map[string]int{}
	for _, member := range b.members {
		list := f.backendsOf(member)
		all = append(all, list...)
		for _, d := range lists.UniqueBy(list, func(d backend) string { return d.name }) {
			users[d.name]++
		}
	}
	for _, d := range all {
		if users[d.name] == len(b.members) && len(f.instances(d.name)) == 1 {
			shared = append(shared, d)
		} else {
			own = append(own, d)
		}
	}
	return shared, own
}

// instances returns the full names of the components, groups or services that were declared with a name.
func (f *finder) instances(name string) (all []string) {
	for _, p := range f.parts[name] {
		all = append(all, p.Name)
	}
	for i := range f.sys.Nodes {
		full := f.sys.Nodes[i].Name
		if shortName(full) == name && model.ParseName(full).Declared == full {
			all = append(all, full)
		}
	}
	return lists.Unique(all)
}

// shallowCheck finds a balancer that is assumed to notice the failure of a component behind the replicas, such as a
// region's database. Each reading needs a simulation, so it takes only the component with the most downtime.
func (f *finder) shallowCheck() {
	for _, b := range f.balancers() {
		if b.retries {
			continue
		}
		var worst backend
		var most float64
		_, own := f.backends(b)
		for _, d := range own {
			if _, down := f.unnoticed(d); d.isBehind && d.Hits == nil && down > most {
				worst = d
				most = down
			}
		}
		if most == 0 {
			continue
		}
		edits, _ := f.unnoticed(worst)
		action := fmt.Sprintf("write its failures like `%s`", edits[0].Text)
		if b.check != nil { // It would notice a silent failure.
			delay := fmt.Sprintf("detect %s * %s", syntax.Written(b.check.Fall), syntax.Written(b.check.Every))
			edits = append(edits, replace(b.check, delay))
			action += ", and `" + delay + "` in place of the `health check`"
		}
		r := f.add(worst.X, edits...)
		r.means("The health check of `%s` is assumed to test `%s`, so that traffic moves when it fails.", b.name, worst.name).
			otherwise("If the check is shallow").
			help("For a check that omits `%s`, %s.", worst.name, action).
			confirm("")
		if !f.mustBeSurvived(worst.name) {
			r.MostAdded = most // Each member loses at most its share of the requests for that long.
		}
	}
}

// mustBeSurvived reports whether a `survives` requirement takes down the named component.
func (f *finder) mustBeSurvived(name string) bool {
	isNamed := func(part int) bool { return slices.Contains(f.parts[name], &f.sys.Parts[part]) }
	return slices.ContainsFunc(f.sys.Requirements, func(q model.Requirement) bool {
		return q.Survives != nil && slices.ContainsFunc(q.Survives.Parts, isNamed)
	})
}

// unnoticed returns the edits after which nothing notices the own failures of a component, group or service until they are
// over, and the ratio of downtime to uptime of those failures. It returns none for a load balancer or the like, which
// every check needs.
func (f *finder) unnoticed(d backend) (edits []model.Edit, down float64) {
	i := slices.IndexFunc(f.sys.Parts, func(p model.Part) bool {
		isOwn := p.Kind == model.ServiceItself || shortName(p.Template) == d.name
		return isOwn && len(p.Modes) > 0 && contains(d.declared, p.Modes[0].Pos)
	})
	if i < 0 || model.IsPlatform(d.name, f.sys.Parts[i].Title) {
		return nil, 0
	}
	for _, m := range f.sys.Parts[i].DeclaredModes() {
		if m.Kind.Hidden() || m.Every == nil || m.Repair == nil {
			continue
		}
		for _, c := range clausesOf(d.declared) {
			if text := asSilent(c, m); text != "" && contains(c, m.Pos) {
				edits = append(edits, replace(c, text))
				down += m.Repair.Mean() / f.sys.ShortestTimeToFailure(i, m.Every)
			}
		}
	}
	return edits, down
}

// asSilent returns a clause that is like c, which declares the mode m, but spends the repair time undetected. It returns
// "" if there is no such clause.
func asSilent(c syntax.Clause, m model.Mode) string {
	const day = 86400
	switch c := c.(type) {
	case *syntax.Fails:
		if c.Repair != nil && c.Shift == nil && c.Loses == nil && c.Running == nil && c.Hits == nil {
			silent := &syntax.Fails{Label: c.Label, Mode: "silent", Every: c.Every, At: c.At}
			return fmt.Sprintf("%s detect %s repair 1s", syntax.Written(silent), syntax.Written(c.Repair))
		}
	case *syntax.Availability:
		if c.Repair != nil {
			return fmt.Sprintf("fails silent every %.4gd detect %s repair 1s", m.Every.Mean()/day, syntax.Written(c.Repair))
		}
	}
	return ""
}

// deepCheck finds the dependencies that all members of a balancer share, but only some requests need. A check that tests
// one of them removes all members at once.
func (f *finder) deepCheck() {
	for _, b := range f.balancers() {
		shared, _ := f.backends(b)
		shared = lists.Filter(shared, func(d backend) bool { return d.Hits != nil })
		if len(shared) == 0 {
			continue
		}
		var names []string
		var edits []model.Edit
		for _, d := range shared {
			names = append(names, "`"+d.name+"`")
			always := *d.Need
			always.Hits = nil
			edits = append(edits, replace(d.Need, syntax.Written(&always)))
		}
		f.add(shared[0].Need, lists.Unique(edits)...).
			means("The health check of `%s` is assumed to omit %s, which only some requests need.",
				b.name, model.JoinNames(lists.Unique(names))).
			otherwise("If the check is deep and removes all members").
			help("For a dependency that the check tests, leave out `hits`.").
			confirm("")
	}
}

// retriedRejections finds a `retry` between services in a model with capacities. It does not cover an overload.
func (f *finder) retriedRejections() {
	const mostMembers = 3 // the other spelling is too long for more
	if everywhere[*syntax.Capacity](f) == nil {
		return
	}
	for _, runs := range clauses[*syntax.Runs](f) {
		isPlain := runs.Members.K == nil && runs.RetryOn == nil && runs.Timeout == nil && runs.Tolerates == nil
		if runs.Retry == nil || !isPlain || f.servicesIn(runs.Members) == nil {
			continue
		}
		names := f.memberNames(runs.Members)
		if len(names) < 2 || len(names) > mostMembers {
			continue
		}
		var branches []string
		for i, name := range names {
			others := slices.Concat(names[i+1:], names[:i])
			branches = append(branches, "1 "+name+" else "+strings.Join(others, " else "))
		}
		fallbacks := "needs mix(" + strings.Join(branches, ", ") + ")"
		f.add(runs.Retry, replace(runs, fallbacks)).
			means("`retry` does not cover the requests that an overloaded member rejects.").
			otherwise("If they go to the other members").
			help("To pass rejected requests on, use `else`: replace the clause with `%s`.", fallbacks).
			confirm("")
	}
}

// memberNames returns the names by which a model can refer to each member. Replicas such as `app x 2` have none.
func (f *finder) memberNames(m *syntax.Members) (names []string) {
	for _, x := range m.List {
		names = append(names, syntax.Written(x))
	}
	if m.Part == nil || m.Size != nil {
		return names
	}
	return lists.Filter(f.instances(lastName(m.Part)), func(name string) bool {
		return model.Unindexed(name) == syntax.Written(m.Part)
	})
}
