package dsl

import (
	"fmt"
	"slices"

	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

// maxGroupWork limits the work spent on warnings about groups; larger models go without them.
const maxGroupWork = 4_000_000

// maxCompareWork limits the work spent on comparing alternatives.
const maxCompareWork = 200_000

// maxTries is the number of tries per request above which nested retries get a warning. It equals three retries at one
// level.
const maxTries = 4

// warn adds warnings about likely modelling mistakes to a system without errors.
func (b *builder) warn() {
	b.byName = make(map[string]*symbol, len(b.symbols))
	for _, sym := range b.symbols {
		b.byName[sym.full] = sym
	}
	if len(b.sys.Targets) == 0 {
		needed := "db"
		if i := slices.IndexFunc(b.symbols, func(s *symbol) bool { return s.kind == componentKind }); i >= 0 {
			needed = b.symbols[i].asDependency(b.symbols[i].full)
		}
		b.reportAt("W125", model.Pos{File: b.root.source.name, Line: 1, Column: 1, EndLine: 1, EndColumn: 1},
			"There are no results to report: the model has no service, system or store.").
			help("Add a service, such as `service shop { needs %s }`.", needed)
	}
	for sym := range b.all() {
		name := sym.name.Text
		switch sym.kind {
		case componentKind:
			if !sym.single && !sym.copied && !sym.holds {
				b.report("W101", sym.name.Span,
					"Component `%s` has no effect on the results: no service or system depends on it.", name).
					help("Add `needs %s` to a service, or delete the component.", sym.asDependency(name))
			}
			b.noteAbandonedPlace(sym)
		case domainKind:
			if !sym.single && !sym.holds {
				b.report("W101", sym.name.Span,
					"Domain `%s` has no effect on the results: nothing is placed in it.", name).
					help("Add `in %s` to the components that fail with it, or delete the domain.", name)
			}
		case serviceKind:
			b.noteGroupWithoutCrew(sym)
			if n := &b.sys.Nodes[sym.node]; len(n.Children) == 0 && n.Deploys == model.None {
				b.report("W127", sym.name.Span,
					"Service `%s` can never fail: it has no instances, failures of its own or hard dependencies.",
					name).
					help("Add a dependency with `needs NAME`, or a failure such as `fails every 90d repair 1h`.")
			}
		case systemKind, storeKind, crewKind, maintenanceKind:
		default:
			if _, reported := b.targets[sym.node]; !sym.used && !reported {
				b.report("W122", sym.name.Span,
					"The %s `%s` has no effect on the results: nothing refers to it.", sym.kind, name).
					help("Use `%s` in the model, or delete it.", name)
			}
		}
	}
	// A group of which another can take the place may well be in one domain: it is
	// the region, and the other is in the next.
	var alternatives []int
	for i := range b.sys.Nodes {
		if n := &b.sys.Nodes[i]; n.Kind == model.AtLeast && n.K < len(n.Children) || n.Kind == model.Else && n.Covers.P == 1 {
			alternatives = append(alternatives, n.Children...)
		}
	}
	replaced := reachable(alternatives, func(node int) []int { return b.sys.Nodes[node].Children })
	looked, half := 0, map[int]bool{} // of a store
	for i := range b.sys.Stores {
		// Of reading and writing what counts takes more copies.
		store := &b.sys.Nodes[b.sys.Stores[i].Node]
		word, n := "read", &b.sys.Nodes[store.Children[0]]
		if write := &b.sys.Nodes[store.Children[1]]; write.K > n.K {
			word, n = "write", write
		}
		half[store.Children[0]], half[store.Children[1]] = true, true
		switch size := len(n.Children); {
		case size == 1:
			b.reportAt("W119", n.Pos, "No redundancy: store `%s` keeps only one copy of the data.", store.Name).
				help("Add copies, such as `disk x 3`.")
		case n.K == size:
			b.reportAt("W119", n.Pos,
				"No redundancy: every %s of `%s` needs %s copies, so losing one is an outage.",
				word, store.Name, allOf(size)).
				help("Require fewer copies, such as `%s %d`. If this is intended, add `# nines: ignore W119 REASON`.",
					word, size-1)
		default:
			b.warnShared(n, n.K, replaced[b.sys.Stores[i].Node], b.homeOf(b.sys.Stores[i].Node))
		}
		if !b.sys.Loses(&b.sys.Stores[i]) {
			b.reportAt("W134", n.Pos,
				"The durability of `%s` cannot be calculated: none of its failures loses data.", store.Name).
				help("Add `loses data` to the failures that destroy a copy, " +
					"such as `fails every 3y repair 1d loses data`.")
		}
	}
	for i := range b.sys.Nodes {
		if half[i] {
			continue
		}
		if looked += len(b.sys.Nodes[i].Children); looked < maxGroupWork {
			b.warnGroup(&b.sys.Nodes[i], replaced[i], b.homeOf(i))
		}
	}
	b.warnFallbacks()
	b.warnSameAlternatives()
	b.warnFixed()
	b.warnOverload()
	b.warnNoTimeout()
	chains := b.sys.Chains()
	for i, c := range chains {
		if n := &b.sys.Nodes[c.Call]; c.Retrying > 1 && c.Most > maxTries && n.Call.Retry > 0 {
			b.reportAt("W131", n.Pos,
				"Retries multiply along %s: one request can cause up to %d attempts, which risks a retry storm.",
				b.sys.Route(chains, i), c.Most).
				help("Keep `retry` on only one call in this chain.")
		}
	}
}

// warnNoTimeout warns of response times that no timeout applies to.
func (b *builder) warnNoTimeout() {
	timed := map[int]bool{} // nodes
	for _, c := range b.timed {
		asked := b.sys.Nodes[c.node].Children[0]
		timed[asked] = true
		if n := &b.sys.Nodes[asked]; b.sys.AnswersIn(asked) != nil && (n.Kind == model.Pool || n.Kind == model.Standby) {
			for _, child := range n.Children {
				timed[child] = true
			}
		}
	}
	waited := map[string]bool{} // by the declared name of components and services
	for node := range timed {
		if n := &b.sys.Nodes[node]; n.Kind == model.Leaf {
			waited[b.sys.Parts[n.Part].Template] = true
		} else {
			waited[n.Name] = true
		}
	}
	for sym := range b.all() {
		if said := syntax.OfType[*syntax.AnswersIn](sym.clauses()); said != nil && !waited[sym.full] {
			b.report("W139", said[0].Span,
				"The latency of `%s` (`answers in`) has no effect on the results: no caller has a timeout.",
				sym.name.Text).
				help("Call it with a timeout, such as `calls %s timeout 500ms retry 1`.", sym.name.Text)
		}
	}
}

// needed returns how many members of a group must answer; grouped is false for what is
// no group.
func needed(n *model.Node) (k int, grouped bool) {
	switch n.Kind {
	case model.AtLeast, model.Pool, model.Quorum, model.Vote:
		return n.K, true
	case model.BFT:
		return len(n.Children) - model.MaxFaulty(len(n.Children)), true
	case model.Standby:
		return 1, true
	}
	return 0, false
}

// homeOf returns the domain that a node is declared in, None for none.
func (b *builder) homeOf(node int) int {
	if node < len(b.spaces) {
		return b.spaces[node].home()
	}
	return model.None // a pool of one
}

// neverFails reports whether a node is a part that is always up, its domains
// included.
func (b *builder) neverFails(node int) bool {
	n := &b.sys.Nodes[node]
	for part := n.Part; part != model.None; part = b.sys.Parts[part].Place {
		if p := &b.sys.Parts[part]; len(p.Modes) > 0 || b.errors[p.Template].P > 0 || p.Static != nil && p.Static.Q > 0 {
			return false
		}
	}
	return n.Kind == model.Leaf
}

// warnGroup warns of a group or fallback that gives less redundancy than it appears to.
func (b *builder) warnGroup(n *model.Node, replaced bool, home int) {
	k, grouped := needed(n)
	size, sym := len(n.Children), b.byName[n.Name]
	switch {
	case n.Kind == model.Else && b.neverFails(n.Children[0]):
		b.reportAt("W107", n.Pos,
			"The fallback is never used: the primary, `%s`, never fails.", b.sys.NameOf(n.Children[0])).
			help("Give the primary a failure, such as `fails every 90d repair 1h`, or remove the fallback.")
	case !grouped || n.Kind == model.Standby && size == 1:
	case size == 1 && n.Kind == model.Pool && n.Name == "": // what a service runs, or a part with a capacity
	case size == 1 && n.Kind == model.Pool && sym != nil && sym.kind == cacheKind: // which may well be lost
	case size == 1:
		d := b.reportAt("W119", n.Pos, "No redundancy: this group has only one member. This warning is shown only for the first such group.")
		d.help("Add a replica. If this is intended, add `# nines: ignore W119 REASON`.")
		d.once = true
	case k == size && n.Kind != model.Vote && n.Kind != model.BFT:
		b.reportAt("W119", n.Pos,
			"No redundancy: %s %s are required, so losing one is an outage.", allOf(size), b.memberNoun(n)).
			help("Add a replica or require fewer. If this is intended, add `# nines: ignore W119 REASON`.")
	case k < size:
		if n.Kind == model.Quorum && size%2 == 0 && k == majority(size) {
			failures := "one failure"
			if size-k > 1 {
				failures = fmt.Sprintf("%d failures", size-k)
			}
			b.reportAt("W130", n.Pos,
				"A quorum of %d members tolerates %s, which is no more than a quorum of %d does.",
				size, failures, size-1).
				help("Use an odd number of members: %d or %d.", size-1, size+1)
		}
		b.warnShared(n, k, replaced, home)
	}
}

// warnShared warns if a member of a k-out-of-n group never fails, or if one domain takes down more than n-k members. A
// common domain is accepted if the whole group has a replacement, is declared in that domain, or copies a component
// declared there.
func (b *builder) warnShared(n *model.Node, k int, replaced bool, home int) {
	for _, child := range n.Children {
		if b.neverFails(child) && n.Over == nil {
			b.reportAt("W107", n.Pos,
				"`%s` never fails, so this group looks more reliable than it probably is.",
				b.sys.Parts[b.sys.Nodes[child].Part].Name).
				help("Give it a failure, such as `fails every 90d repair 1h`, or remove the redundancy.")
			return
		}
	}
	inside, direct := map[int]int{}, map[int]int{} // members in each domain; direct leaves out domains around domains
	var domains []int                              // in the order in which they are met
	for _, child := range n.Children {
		leaf := &b.sys.Nodes[child]
		if leaf.Kind != model.Leaf {
			return
		}
		place := b.sys.Parts[leaf.Part].Place
		direct[place]++
		for ; place != model.None; place = b.sys.Parts[place].Place {
			if inside[place]++; inside[place] == 1 {
				domains = append(domains, place)
			}
		}
	}
	size, own := len(n.Children), model.None
	if template := b.byName[b.sys.Parts[b.sys.Nodes[n.Children[0]].Part].Template]; template != nil && template.place != nil {
		own = template.place.at(0)
	}
	for _, domain := range domains {
		d, count := &b.sys.Parts[domain], inside[domain]
		switch {
		case d.Static == nil && len(d.Modes) == 0, replaced && count == size, domain == home, domain == own:
		case count == size && direct[domain] == size:
			w := b.reportAt("W103", n.Pos,
				"One failure of `%s` takes down the whole group: %s %s are in that domain.",
				d.Name, allOf(size), b.memberNoun(n))
			w.help("Spread them over several failure domains, such as availability zones.")
			if sym := b.byName[d.Template]; sym != nil && sym.parts.count > 1 {
				w.help("Spread them over several failure domains with `in %s`.", sym.name.Text)
			}
			return
		case count < size && size-count < k:
			w := b.reportAt("W123", n.Pos,
				"This group does not survive the loss of `%s`: that leaves %d of its %d %s, and it needs %d.",
				d.Name, size-count, size, b.memberNoun(n), k).
				help("Add replicas or failure domains until at least %d remain after the loss of any one domain.", k)
			if direct[domain] == 0 { // it is around those that they lie in
				w.help("Spread the inner domains evenly over `%s`, "+
					"so that at least %d remain after the loss of any one.", d.Template, k)
			}
			return
		}
	}
}

// memberNoun returns the word for the members of a group: "replicas" if they are all of one kind, or else "members".
func (b *builder) memberNoun(n *model.Node) string {
	first := model.Unindexed(b.sys.NameOf(n.Children[0]))
	for _, child := range n.Children[1:] {
		if model.Unindexed(b.sys.NameOf(child)) != first {
			return "members"
		}
	}
	return "replicas"
}

// warnFixed warns of parts whose failure and repair times are both deterministic.
func (b *builder) warnFixed() {
	seen := map[string]bool{}
	for i := range b.sys.Parts {
		p := &b.sys.Parts[i]
		if seen[p.Template] || len(p.Automaton.States) == 1 || len(p.Automaton.States[0].Clocks) == 0 || !p.Automaton.Repairable() {
			continue
		}
		if slices.ContainsFunc(p.Automaton.States, func(s model.State) bool {
			return slices.ContainsFunc(s.Clocks, func(c model.Clock) bool {
				_, fixed := c.Law.(dist.Fixed)
				return !fixed
			})
		}) {
			continue
		}
		seen[p.Template] = true
		at, name := p.Pos, p.Name
		if sym := b.byName[p.Template]; sym != nil {
			at, name = b.pos(sym.name.Span), p.Template
		}
		b.reportAt("W109", at,
			"Results for `%s` assume a random starting point in its failure cycle, "+
				"because all its times are `fixed`.", name).
			help("If the times vary in practice, write them without `fixed`, such as `repair 1h`.")
	}
}

// warnFallbacks warns of a fallback that shares a single point of failure with what it backs up. It finds these from
// the structure alone: all those of a series, those shared by too many members of a group, and those shared by both
// sides of a fallback.
func (b *builder) warnFallbacks() {
	if !slices.ContainsFunc(b.sys.Nodes, func(n model.Node) bool { return n.Kind == model.Else }) {
		return
	}
	points := make([][]int, len(b.sys.Nodes)) // sorted
	known, work := make([]bool, len(b.sys.Nodes)), 0
	for _, node := range slices.Concat(model.NewStructure(b.sys).Components...) {
		if work >= maxGroupWork {
			return
		}
		n := &b.sys.Nodes[node]
		least := 1 // how many children must have a part in common
		if k, grouped := needed(n); grouped {
			least = len(n.Children) - k + 1
		} else if n.Kind == model.Else {
			least = 2
		}
		var set []int
		switch {
		case n.Kind == model.Leaf:
			// The part and the domains around it, without those that everything of their
			// kind shares by design: single domains around domains.
			for at, direct := n.Part, true; at != model.None; at = b.sys.Parts[at].Place {
				p := &b.sys.Parts[at]
				domain := p.Kind == model.Domain
				if (len(p.Modes) > 0 || p.Static != nil) && (!domain || direct || b.byName[p.Template].array) {
					set = append(set, at)
				}
				direct = !domain
			}
			slices.Sort(set)
		case n.Kind == model.Not:
		case len(n.Children) == 1:
			set = points[n.Children[0]]
		default:
			count := map[int]int{}
			for _, child := range n.Children {
				for _, part := range points[child] {
					count[part]++
					work++
				}
			}
			for part, n := range count {
				if n >= least {
					set = append(set, part)
				}
			}
			slices.Sort(set)
		}
		points[node], known[node] = set, true
		work += len(set)
		if n.Kind != model.Else || len(set) == 0 || !known[n.Children[0]] || !known[n.Children[1]] {
			continue
		}
		if n.Children[0] == n.Children[1] && b.sys.Nodes[n.Children[0]].Kind == model.Leaf {
			continue // W111 says more
		}
		var names []string
		for _, part := range set {
			names = append(names, b.sys.Parts[part].Name)
		}
		b.reportAt("W108", n.Pos,
			"The primary and its fallback can fail together: both depend on %s.", quotedList(names, 3)).
			help("Use a fallback with its own dependencies. If this is intended, add `# nines: ignore W108 REASON`.")
	}
}

// factors decomposes nodes into the conditions that must all hold for them to be up. Leaves are numbered by their
// index; equivalent structures get the same number.
type factors struct {
	*builder
	numbers map[string]int
	known   map[int]int // number of each structure
	work    int
}

// of lists the factors of a node in order, without what never fails.
func (f *factors) of(node int) []int {
	var list []int
	seen, stack := map[int]bool{node: true}, []int{node}
	for len(stack) > 0 {
		node := stack[len(stack)-1]
		stack = stack[:len(stack)-1]
		n := &f.sys.Nodes[node]
		f.work += 1 + len(n.Children)
		series := n.Kind == model.Series || n.Kind == model.Service || n.Kind == model.AtLeast && n.K == len(n.Children)
		switch {
		case n.Kind == model.AtLeast && !series, n.Kind == model.Else && n.Covers.P == 1:
			list = append(list, f.number(node))
		case !series && !f.neverFails(node), n.Deploys != model.None, n.Loads != nil:
			list = append(list, node)
		}
		for _, child := range n.Children {
			if series && !seen[child] {
				seen[child], stack = true, append(stack, child)
			}
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// number returns the same number for structurally equivalent nodes. A node with a random choice is equivalent to no
// other.
func (f *factors) number(node int) int {
	if number, ok := f.known[node]; ok || f.work > maxCompareWork {
		return max(number, node)
	}
	f.known[node] = node // on a cycle
	n := &f.sys.Nodes[node]
	var children []string
	for _, child := range n.Children {
		children = append(children, fmt.Sprint(f.of(child)))
	}
	if n.Kind == model.AtLeast {
		slices.Sort(children)
	}
	text := fmt.Sprint(n.Kind, n.K, children)
	if _, ok := f.numbers[text]; !ok {
		f.numbers[text] = len(f.sys.Nodes) + len(f.numbers)
	}
	f.known[node] = f.numbers[text]
	return f.known[node]
}

// warnSameAlternatives warns of alternatives that are the same thing under two names, and so give no redundancy.
func (b *builder) warnSameAlternatives() {
	f := &factors{builder: b, numbers: map[string]int{}, known: map[int]int{}}
	for i := range b.sys.Nodes {
		n := &b.sys.Nodes[i]
		alternatives := n.Kind == model.AtLeast && n.K < len(n.Children) || n.Kind == model.Else
		if !alternatives || f.work > maxCompareWork || !slices.ContainsFunc(n.Children, func(child int) bool { return b.sys.Nodes[child].Kind != model.Leaf }) ||
			slices.ContainsFunc(b.list, func(d *diagnostic) bool { return d.Code == "W108" && d.Pos == n.Pos }) {
			continue
		}
		name := func(i int) string {
			child := &b.sys.Nodes[n.Children[i]]
			switch {
			case child.Kind == model.Leaf:
				return "`" + b.sys.Parts[child.Part].Name + "`"
			case child.Name != "":
				return "`" + child.Name + "`"
			}
			return fmt.Sprintf("alternative %d", i+1)
		}
		first := map[string]int{} // of those that need the same
		for i, child := range n.Children {
			needs := f.of(child)
			same, ok := first[fmt.Sprint(needs)]
			if first[fmt.Sprint(needs)] = i; !ok || len(needs) == 0 || n.Children[same] == child {
				continue
			}
			help := "Give each alternative its own components."
			if at := slices.IndexFunc(needs, func(factor int) bool { return factor < len(b.sys.Nodes) && b.sys.Nodes[factor].Kind == model.Leaf }); at >= 0 {
				part := &b.sys.Parts[b.sys.Nodes[needs[at]].Part]
				if sym := b.byName[part.Template]; part.Kind == model.Component && part.Group == "" && !sym.array {
					help = fmt.Sprintf("If each has its own `%s`, replace `%[1]s` with `all of %[1]s x 1` in both, which creates a separate instance. Do the same for any other component that they do not share.", part.Name)
				}
			}
			b.reportAt("W136", n.Pos,
				"No redundancy: %s and %s depend on exactly the same components, so they always fail together.",
				name(same), name(i)).
				help("%s", help)
			break
		}
	}
}
