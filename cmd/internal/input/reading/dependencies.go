package reading

import (
	"fmt"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
)

// softUses finds `uses`, which means `optional`, in a service that has no `needs`.
func (f *finder) softUses() {
	for s, uses := range clauses[*syntax.Uses](f) {
		if !f.hasNeeds(s) {
			f.addUses(s, uses)
		}
	}
}

// usesBesideNeeds finds `uses` in the other services, whose authors probably mean the difference. An author who `needs` some
// of their own services and `uses` others has certainly chosen between the two words.
func (f *finder) usesBesideNeeds() {
	hasChosen := false
	for _, needs := range clauses[*syntax.Needs](f) {
		hasChosen = hasChosen || slices.ContainsFunc(needs.Items, f.isOwnService)
	}
	isOpen := func(need *syntax.Need) bool { return !hasChosen || !f.isOwnService(need) }
	for s, uses := range clauses[*syntax.Uses](f) {
		if f.hasNeeds(s) && slices.ContainsFunc(uses.Items, isOpen) {
			f.addUses(s, uses)
		}
	}
}

// hasNeeds reports whether s or one of its templates has `needs`.
func (f *finder) hasNeeds(s syntax.Statement) bool {
	var seen []syntax.Statement // A template in another file can have the name of its user.
	for !syntax.Has[*syntax.Needs](clausesOf(s)) {
		service, ok := s.(*syntax.Service)
		if !ok || service.Like == nil || slices.Contains(seen, s) {
			return false
		}
		seen = append(seen, s)
		s = f.declaration(service.Like)
	}
	return true
}

// addUses adds the reading in which a clause of s is `needs`, unless it is spelled `optional`.
func (f *finder) addUses(s syntax.Statement, uses *syntax.Uses) {
	keyword := keywordOf(uses, uses.Items[0])
	if !f.says(keyword, "uses") {
		return
	}
	var names []string
	for _, item := range uses.Items {
		names = append(names, "`"+syntax.Written(item.X)+"`")
	}
	f.add(uses, replace(keyword, "needs ")).
		means("`uses` declares a soft dependency, so `%s` is up without %s.", nameOf(s), model.JoinNames(names)).
		otherwise("If the dependency is hard").
		help("For a hard dependency, write `needs`.").
		confirm("write `optional`")
}

// isOwnService reports whether need names a service that runs replicas, unlike a vendor or a group.
func (f *finder) isOwnService(need *syntax.Need) bool {
	ref, ok := need.X.(*syntax.Ref)
	return ok && syntax.Has[*syntax.Runs](clausesOf(f.declaration(ref)))
}

// replacedDemand finds the `demand` of a service whose caller has one too. It replaces the requests of that caller.
func (f *finder) replacedDemand() {
	for caller := range clauses[*syntax.Demand](f) {
		syntax.Dependencies(caller, func(ref *syntax.Ref, _ *syntax.Members) {
			for _, demand := range syntax.OfType[*syntax.Demand](clausesOf(f.declaration(ref))) {
				f.add(demand, replace(demand, "")).
					means("This `demand` replaces the requests that `%s` sends to `%s`.", nameOf(caller), lastName(ref)).
					otherwise("If it gets those instead").
					help("To count the requests of its callers, remove this `demand`.").
					confirm("")
			}
		})
	}
}

// placeOf returns the domain after the name of a service or component, or nil.
func placeOf(s syntax.Statement) *syntax.Ref {
	switch s := s.(type) {
	case *syntax.Service:
		return s.Place
	case *syntax.Component:
		return s.Place
	}
	return nil
}

// groupOfTiers finds `group { web, db }`, which is a pool.
func (f *finder) groupOfTiers() {
	for _, pool := range syntax.OfType[*syntax.Pool](f.statements) {
		m := pool.Members
		if syntax.Typed(pool) != "group" || m.K != nil || len(m.List) < 2 {
			continue
		}
		var items []string
		for _, x := range m.List {
			items = append(items, syntax.Written(x))
		}
		all := fmt.Sprintf("let %s = all of (%s)", pool.Name.Text, strings.Join(items, ", "))
		f.add(pool.Name, replace(pool, all)).
			means("The group `%s` is up while any one of its members is up.", pool.Name.Text).
			otherwise("If it needs all of them").
			help("For all of them, write `%s`.", all).
			confirm("write `pool` instead of `group`")
	}
}

// undetectedInPool finds a `runs` clause whose members fail undetected for so long that they are probably not behind a
// load balancer.
func (f *finder) undetectedInPool() {
	for i := range f.sys.Nodes {
		n := &f.sys.Nodes[i]
		if n.Kind != model.Pool || n.Tries > 0 || n.K == len(n.Children) || !slices.ContainsFunc(n.Children, f.isDetectedSlowly) {
			continue
		}
		for _, runs := range clauses[*syntax.Runs](f) {
			if !contains(runs, n.Pos) {
				continue
			}
			members := syntax.Written(runs.Members)
			if runs.Members.K == nil && runs.Members.Word == "" {
				members = "1 of " + members
			}
			f.add(runs, replace(runs, "needs "+members)).
				means("`%s` keeps sending requests to a member that has failed but is not yet detected.", syntax.Written(runs)).
				otherwise("If only the number of working members matters").
				help("If the members are not behind a load balancer, write `needs %s` instead.", members)
		}
	}
}

// isDetectedSlowly reports whether a node is a component with a failure that takes more than an hour to detect. It is
// false for a member of a pool with a health check or a timeout, because these imply a load balancer.
func (f *finder) isDetectedSlowly(node int) bool {
	const hour = 3600
	p := f.partOf(node)
	if p == nil || (p.Health != nil && !p.Health.Standby) {
		return false
	}
	return slices.ContainsFunc(p.Modes, func(m model.Mode) bool {
		return m.Kind.Hidden() && m.Detect != nil && m.Detect.Mean() > hour
	})
}

// lastWithOptions returns the last item of a list if no other item has options. It returns nil if each item has a line
// of its own that shows where its options belong.
func lastWithOptions(needs *syntax.Needs) *syntax.Need {
	earlier, last := needs.Items[:len(needs.Items)-1], needs.Items[len(needs.Items)-1]
	if len(earlier) == 0 || slices.ContainsFunc(earlier, (*syntax.Need).Said) {
		return nil
	}
	if last.Pos.Line > earlier[len(earlier)-1].EndPos.Line && last.Pos.Line == last.EndPos.Line {
		return nil
	}
	return last
}

// trailingTolerance finds `needs a, b tolerates 2h`.
func (f *finder) trailingTolerance() {
	for _, needs := range clauses[*syntax.Needs](f) {
		if last := lastWithOptions(needs); last != nil && last.Tolerates != nil {
			f.applyToList(needs, "tolerates", last.Tolerates)
		}
	}
}

// trailingOption finds the other options after a list of dependencies that read like a clause of the service.
func (f *finder) trailingOption() {
	for s, needs := range clauses[*syntax.Needs](f) {
		if last := lastWithOptions(needs); last != nil && last.Recovers != nil {
			f.applyToList(needs, "recovers in", last.Recovers)
		} else if last != nil && last.Retry != nil {
			f.applyToList(needs, "retry", last.Retry)
		}
		last := needs.Items[len(needs.Items)-1]
		if last.Demand == nil || syntax.Has[*syntax.Demand](clausesOf(s)) {
			continue
		}
		if onOwnLine := last.EndPos.Line > last.X.Extent().EndPos.Line; onOwnLine || lastWithOptions(needs) != nil {
			f.add(last.Demand, before(needs, "demand "+syntax.Written(last.Demand)+" ")).
				means("After `needs`, `demand` applies only to `%s`.", syntax.Written(last.X)).
				otherwise("If it is the demand of `%s`", nameOf(s)).
				help("For the whole service, move it before `needs`.").
				confirm("write it on one line with a `needs` of its own")
		}
	}
}

// applyToList adds the reading in which an option of the last dependency applies to the whole list.
func (f *finder) applyToList(needs *syntax.Needs, keyword string, value syntax.Node) {
	option := keyword + " " + syntax.Written(value)
	var edits []model.Edit
	for _, need := range needs.Items[:len(needs.Items)-1] {
		edits = append(edits, after(need, " "+option))
	}
	last := syntax.Written(needs.Items[len(edits)].X)
	f.add(value, edits...).
		means("`%s` applies only to `%s`, the last dependency in the list.", keyword, last).
		otherwise("If it applies to all of them").
		help("For all of them, write `%s` after each.", option).
		confirm("give `" + last + "` a `needs` of its own")
}

// trailingPlace finds `a, b in zone`, which places only b.
func (f *finder) trailingPlace() {
	for _, needs := range clauses[*syntax.Needs](f) {
		var list []syntax.Expr
		for _, need := range needs.Items {
			list = append(list, need.X)
		}
		f.placeList(list)
	}
	for _, s := range f.statements {
		syntax.Structures(s, func(x syntax.Expr) {
			if m, ok := x.(*syntax.Members); ok && len(m.List) > 0 {
				f.placeList(m.List)
			}
		})
	}
}

// placeList adds the reading in which the domain of the last item applies to the whole list. The other items must be
// unplaced components that are written like the last one, with or without a number of replicas.
func (f *finder) placeList(list []syntax.Expr) {
	last, ok := list[len(list)-1].(*syntax.Members)
	if !ok || last.Place == nil || len(list) < 2 {
		return
	}
	option := "in " + syntax.Written(last.Place)
	var edits []model.Edit
	for _, x := range list[:len(list)-1] {
		ref, _ := x.(*syntax.Ref)
		m, isReplicated := x.(*syntax.Members)
		if isReplicated {
			ref = m.Part
		}
		if ref == nil || isReplicated != (last.Size != nil) || !f.isUnplaced(lastName(ref)) {
			return
		}
		edits = append(edits, after(x, " "+option))
	}
	f.add(last, edits...).
		means("`%s` applies only to `%s`, the last item in the list.", option, lastName(last.Part)).
		otherwise("If it applies to all of them").
		help("For all of them, write `%s` after each.", option).
		confirm("put the last item in parentheses")
}

// fallbackShare finds `needs db else replica for 80%`, where the share belongs to the whole dependency.
func (f *finder) fallbackShare() {
	for _, needs := range clauses[*syntax.Needs](f) {
		for _, need := range needs.Items {
			fallback, ok := need.X.(*syntax.Else)
			if !ok || need.Hits == nil || fallback.Covers != nil || !f.says(between(fallback, need.Hits), "for") {
				continue
			}
			share := strings.TrimSuffix(syntax.Written(need.Hits), " of requests")
			covered := *need
			covered.Hits = nil
			covered.X = &syntax.Else{X: fallback.X, Y: fallback.Y, Covers: need.Hits}
			f.add(need, replace(need, syntax.Written(&covered))).
				means("`for %s` means that the other requests need neither `%s` nor its fallback.", share, syntax.Written(fallback.X)).
				otherwise("If the fallback serves only that share").
				help("For a partial fallback, write `covers %s`.", share).
				confirm("write `hits " + share + "`")
		}
	}
}
