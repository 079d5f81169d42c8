package dsl

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

// maintenances reads the planned work of the file.
func (b *builder) maintenances() {
	for sym, s := range declaredAs[*syntax.Maintenance](b) {
		b.maintenance(sym, s)
	}
	b.inspections()
	if b.sys == b.sys.Unannounced() && !b.failed() {
		for _, q := range b.sys.Requirements {
			if q.Measure == model.Planned {
				b.reportAt("E062", q.Pos,
					"`planned` measures the downtime of announced maintenance, but no maintenance is `announced`.").
					help("Add `announced` to a `maintenance`, or remove this requirement.")
			}
		}
	}
	if _, ok := model.NewCalendar(b.sys.Maintenances); !ok && !b.failed() {
		last := b.sys.Maintenances[len(b.sys.Maintenances)-1]
		b.reportAt("E090", last.Pos,
			"The maintenance schedules take too long to line up again: "+
				"their combined cycle has more than %d windows.", model.MostDues).
			help("Use periods that are multiples of each other, such as `1d`, `1w` and `4w`.")
	}
}

func (b *builder) maintenance(sym *symbol, s *syntax.Maintenance) {
	if s.For == nil || s.Every == nil {
		b.errorCount++
		return
	}
	if b.refuseWeekday(s) {
		return
	}
	mistakes := b.errorCount
	dates := b.period(s.Every, s.From)
	m := model.Maintenance{Name: sym.full, Every: dates.Every, First: cmp.Or(b.firstRound(s, dates.Every), dates.First), Together: 1, Pos: b.pos(s.Name.Span)}
	out := b.time(s.For, "`for`", nonZero)
	way := b.takeoutModeOf(s)
	for _, ref := range s.Takes {
		for _, part := range b.takenOut(ref, way) {
			if !slices.Contains(m.Takes, part) {
				m.Takes = append(m.Takes, part)
			}
		}
	}
	m.Anyway = way == asWhole
	if s.Together != nil {
		if m.Together = len(m.Takes); s.Together.Count != nil {
			m.Together = b.whole(s.Together.Count, "`at a time`", 1, maxParts)
		}
	}
	for _, how := range s.Manner {
		m.Anyway, m.Announced = m.Anyway || how.Word == "anyway", m.Announced || how.Word == "announced"
	}
	if b.errorCount > mistakes || len(m.Takes) == 0 {
		return
	}
	if p := &b.sys.Parts[m.Takes[0]]; len(m.Takes) == 1 && p.Kind == model.ServiceItself && (way == inTurn || hasBatchSize(s)) {
		b.report("N315", s.Span,
			"The maintenance takes down all of `%s` at once: it has no instances to take out one at a time.", p.Name).
			help("Give the service replicas, such as `runs 2 of pod x 3`, so that the maintenance can take them out in turn.")
	}
	if len(m.Takes) > 1 && !m.Anyway {
		var awaited []int
		for _, part := range m.Takes {
			awaited = append(awaited, b.sys.WithEnclosing(part)...)
		}
		for _, part := range awaited {
			if p := &b.sys.Parts[part]; p.Static != nil && p.Static.Q > 0 {
				b.report("E066", s.Span,
					"This maintenance waits while a component is down, but `%s` has no repair time.", p.Name).
					help("Give it a typical outage length, such as `repair 1h`, " +
						"or add `anyway` so that maintenance does not wait.")
				return
			}
		}
	}
	if m.Every < 2*out.Mean()*float64(len(m.Takes))/float64(m.Together) {
		b.report("W138", s.Span,
			"This maintenance is in progress more than half of the time, so one round can delay the next.").
			help("Shorten `for`, or lengthen `every`.")
	}
	b.addMaintenance(m, out, s)
	if s.Drops != nil {
		b.plannedDrops(&m, s)
	}
}

// refuseWeekday reports an abbreviated weekday after `every`, as in `every sat 08:00`, and returns whether there is one.
func (b *builder) refuseWeekday(s *syntax.Maintenance) bool {
	name, named := s.Every.(*syntax.Name)
	if !named || syntax.Weekday(name.Text) < 0 || b.here.lookup(name.Text) != nil || b.broken[name.Text] {
		return false
	}
	if unit, _ := syntax.Period(name.Text); unit != "" { // `every saturday` is valid
		return false
	}
	when := strings.ToLower(name.Text) + " 00:00"
	if s.On != nil && s.On.Daily {
		when = strings.ToLower(name.Text) + " " + s.On.Text
	}
	window := fmt.Sprintf("every 1w %s for %s", when, b.sourceOf(s.For))
	if s.Name.Span == s.Span { // a clause, which has no name of its own
		window = fmt.Sprintf("maintenance %s for %s", when, b.sourceOf(s.For))
	}
	b.report("E021", name.Span, "`every` takes a duration, but `%s` is a weekday.", name.Text).
		help("For a weekly window, write `%s`.", window)
	return true
}

// period reads the period and the first date of a periodic event.
func (b *builder) period(every, from syntax.Quantity) model.Inspection {
	mistakes := b.errorCount
	d := model.Inspection{Every: b.positive(every, "`every`", duration)}
	if d.First = d.Every; from != nil {
		if d.First = b.positive(from, "`from`", duration); d.First > d.Every && b.errorCount == mistakes {
			b.report("E090", from.Extent(),
				"`from` is later than one full period: the first occurrence must be within the first %s.",
				secondsText(d.Every)).
				help("Write at most `from %s`.", secondsText(d.Every))
		}
	}
	return d
}

// inspections turns periodic inspections into maintenances, one for each part, as they are independent.
func (b *builder) inspections() {
	for i := range b.sys.Parts {
		var known []model.Inspection
		for _, mode := range b.sys.Parts[i].Modes {
			if d := mode.Inspection; d != nil && !slices.Contains(known, *d) {
				known = append(known, *d)
				b.addMaintenance(model.Maintenance{
					Name: "inspection of " + b.sys.Parts[i].Name, Every: d.Every, First: d.First, Takes: []int{i}, Together: 1, Anyway: true, Inspects: true, Pos: mode.Pos,
				}, dist.Fixed{}, syntax.Span{})
			}
		}
	}
}

// addMaintenance adds a maintenance. Each part that it takes out gets an auxiliary part whose repair time is the duration of the
// work.
func (b *builder) addMaintenance(m model.Maintenance, out dist.Law, s syntax.Node) {
	for _, part := range m.Takes {
		slot := model.NewPart(m.Name + " of " + b.sys.Parts[part].Name)
		if !m.Inspects {
			slot = model.NewPart(slot.Name, model.Mode{Every: dist.Exponential{MeanTime: m.Every}, Repair: out, Loses: model.ProbOf(0), Pos: m.Pos})
		}
		slot.Kind, slot.Template, slot.Owner, slot.Pos = model.PlannedWork, m.Name, b.sys.Parts[part].Owner, m.Pos
		added := b.addParts(&slot, 1, s)
		if added.count == 0 {
			return
		}
		m.Slots = append(m.Slots, added.first)
		p := &b.sys.Parts[part]
		p.Causes = append(slices.Clone(p.Causes), added.first)
	}
	b.sys.Maintenances = append(b.sys.Maintenances, m)
}

// A takeoutMode says which parts of a service or group a maintenance takes out.
type takeoutMode int

const (
	asRun   takeoutMode = iota // its instances or, without any, the whole
	asWhole                    // the whole
	inTurn                     // its instances and the other copies that it makes or, without any, the whole
)

// hasBatchSize reports whether a maintenance gives the number of parts that are out at a time.
func hasBatchSize(s *syntax.Maintenance) bool { return s.Together != nil && s.Together.Count != nil }

// takeoutModeOf returns the way of a maintenance. In a service `1 at a time` refers to its instances, unless the service itself
// is copied.
func (b *builder) takeoutModeOf(s *syntax.Maintenance) takeoutMode {
	switch {
	case slices.ContainsFunc(s.Manner, func(m *syntax.Manner) bool { return m.Word == "rolling" }):
		return inTurn
	case !s.Whole:
		return asRun
	case !hasBatchSize(s):
		return asWhole
	}
	var all []*symbol
	for _, ref := range s.Takes {
		if r := b.resolve(ref); r != nil {
			all = append(all, r.all...)
		}
	}
	if len(all) < 2 {
		return inTurn
	}
	if parts, copies := b.instancesOf(all[0], inTurn); len(parts)+len(copies) > 1 {
		b.report("N315", s.Together.Span,
			"The maintenance takes down whole copies of `%s`: "+
				"`at a time` counts its %d copies, not their instances.", all[0].name.Text, len(all)).
			help("To take out one instance at a time, write `rolling` instead.")
	}
	return asWhole
}

// instancesOf lists the parts of a service or group that a maintenance takes out, and the copies of services and groups
// that it makes.
func (b *builder) instancesOf(sym *symbol, how takeoutMode) (parts []int, copies []*symbol) {
	if how == asWhole {
		return nil, nil
	}
	parts = slices.DeleteFunc(slices.Clone(sym.members), func(part int) bool { return b.sys.Parts[part].Kind == model.ServiceItself })
	if how == asRun {
		return parts, nil
	}
	for _, made := range sym.made {
		for i := range made.count {
			parts = append(parts, made.first+i)
		}
	}
	for _, domain := range sym.space.list {
		if !strings.HasPrefix(domain.name.Text, sym.name.Text+".") {
			continue
		}
		for _, inner := range domain.inner {
			for _, root := range inner.list {
				if root.node != model.None && strings.HasSuffix(root.full, "]") {
					copies = append(copies, root)
				}
			}
		}
	}
	slices.Sort(parts)
	return slices.Compact(parts), copies
}

// takenOut lists the parts that a maintenance takes out for one reference.
func (b *builder) takenOut(ref *syntax.Ref, how takeoutMode) []int {
	mistakes := b.errorCount
	r := b.resolve(ref)
	if b.errorCount > mistakes || r == nil || r.nodes == nil {
		return b.partsOf(ref)
	}
	if kind := r.symbol.kind; kind != serviceKind && (how == asRun || kind == systemKind || kind == letKind) {
		return b.partsOf(ref)
	}
	var taken []int
	for _, sym := range r.all {
		parts, copies := b.instancesOf(sym, how)
		if len(parts)+len(copies) == 0 {
			copies = []*symbol{sym}
		}
		taken = append(taken, parts...)
		for _, whole := range copies {
			taken = append(taken, b.wholePart(whole, ref))
		}
	}
	return taken
}

// wholePart returns the part that stands for a service or group as a whole, adding one if it has no failures of its own.
func (b *builder) wholePart(sym *symbol, at syntax.Node) int {
	node := sym.servingNode()
	for _, child := range b.sys.Nodes[node].Children {
		if child == model.None || b.sys.Nodes[child].Kind != model.Leaf {
			continue
		}
		if part := b.sys.Nodes[child].Part; b.sys.Parts[part].Kind == model.ServiceItself && b.sys.Parts[part].Owner == node {
			return part
		}
	}
	part := model.NewPart(sym.full)
	part.Template, part.Kind, part.Owner, part.Place, part.Pos = part.Name, model.ServiceItself, node, sym.space.home(), b.pos(sym.name.Span)
	parts := b.addParts(&part, 1, at)
	if parts.count == 0 {
		return 0
	}
	if sym.kind == serviceKind {
		sym.members = append(sym.members, parts.first)
	}
	leaf := b.leaf(parts.first, at)
	n := &b.sys.Nodes[node]
	n.Children = append(n.Children, leaf)
	return parts.first
}

// crews reads the repair crews. A part has at most one.
func (b *builder) crews() {
	crewOf := map[int]*symbol{} // of each part
	for sym, c := range declaredAs[*syntax.Crew](b) {
		crew := model.Crew{Name: sym.full, Size: b.whole(c.Size, "The crew size", 1, maxParts), Pos: b.pos(c.Name.Span)}
		for _, ref := range c.Repairs {
			parts := b.partsOf(ref)
			idle := slices.IndexFunc(parts, func(part int) bool {
				return !b.unread(part) && !slices.ContainsFunc(b.sys.Parts[part].Modes, func(m model.Mode) bool { return m.NeedsRepairer() })
			})
			if idle >= 0 {
				b.report("W126", ref.Span,
					"The crew has no effect on `%s`: none of its failures needs a person to repair it.",
					b.sys.Parts[parts[idle]].Name).
					help("Remove it from the crew, or give it a failure such as `fails every 90d repair 1h`.")
			}
			for _, part := range parts {
				if other := crewOf[part]; other == nil {
					crewOf[part] = sym
					crew.Parts = append(crew.Parts, part)
				} else if other != sym {
					b.report("E059", ref.Span,
						"`%s` can have only one crew, and `%s` already repairs it.",
						b.sys.Parts[part].Name, other.name.Text).
						related(b.declared(other)).
						help("Remove it from one of the two crews.")
					break
				}
			}
		}
		b.sys.Crews = append(b.sys.Crews, crew)
	}
}

// noteGroupWithoutCrew notes a service that names a crew and needs a group whose members no crew repairs.
func (b *builder) noteGroupWithoutCrew(service *symbol) {
	clause, said := b.crewed[service.name.Span]
	if !said {
		return
	}
	waitsForNobody := func(member int) bool {
		n := &b.sys.Nodes[member]
		return n.Kind == model.Leaf && slices.ContainsFunc(b.sys.Parts[n.Part].Modes, func(m model.Mode) bool { return m.NeedsRepairer() }) &&
			!slices.ContainsFunc(b.sys.Crews, func(c model.Crew) bool { return slices.Contains(c.Parts, n.Part) })
	}
	for _, need := range b.sys.Nodes[service.node].Children {
		if n := &b.sys.Nodes[need]; n.Kind.IsGroup() && n.Name != "" && slices.ContainsFunc(n.Children, waitsForNobody) {
			b.report("N317", clause,
				"The crew of `%s` does not repair `%s`, so those repairs never wait for it. "+
					"A service's `crew` does not cover groups that are declared separately.",
				service.name.Text, n.Name).
				help("If they share the crew, add the group to the crew's `repairs` list, "+
					"such as `crew NAME x 1 { repairs %s }`.", n.Name)
			clear(b.crewed) // once is enough
			return
		}
	}
}
