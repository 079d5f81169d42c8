package dsl

import (
	"cmp"
	"math/big"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
)

// require resolves the names and the bound of a requirement.
func (b *builder) require(r *syntax.Require) {
	text := r
	r = b.defaultMeasure(r)
	q, mistakes := model.Requirement{Text: strings.Join(strings.Fields(syntax.Text(text)), " "), Pos: b.pos(r.Span)}, b.errorCount
	targets := []int{0} // each has to meet it
	if r.Subject == nil {
		// The only system, or the only service where there is no system.
		list := b.reported[reportedAs{b.here, systemKind}]
		if len(list) == 0 {
			list = b.reported[reportedAs{b.here, serviceKind}]
		}
		switch {
		case len(list) == 1:
			targets = list
		case len(b.broken) > 0: // a system may be among what could not be read
			b.errorCount++
		default:
			b.report("E060", r.Span, "the requirement names no target, and the model does not have exactly one").
				help("name it, as in `require NAME.availability >= 99.9%%`")
		}
	} else if head := r.Subject.Path[0]; b.find(head.Text, head.Span, systemKind) != nil {
		if subject := b.resolve(r.Subject); subject != nil {
			targets = nil
			for _, node := range subject.nodes {
				if target, reported := b.targets[node]; reported {
					targets = append(targets, target)
				}
			}
			if targets == nil {
				name := refText(r.Subject)
				b.report("E060", r.Subject.Span, "`%s` is a %s, and only systems, services and stores are reported", name, subject.symbol.kind).
					related(b.declared(subject.symbol)).help("name it: `system NAME = %s`", name)
			}
		}
	}
	if targets != nil {
		q.Target = targets[0]
	}
	if r.Survives != nil {
		q.Survives = b.survival(r.Survives)
	} else {
		if b.measure(&q, r.Measure, b.errorCount == mistakes); r.Measure.Over != nil && b.errorCount == mistakes {
			targets = b.thresholdTargets(targets, r.Measure, q.Measure)
		}
	}
	if b.errorCount == mistakes && b.mention(len(targets), r) {
		for _, q.Target = range targets {
			b.sys.Requirements = append(b.sys.Requirements, q)
		}
	}
}

// defaultMeasure expands "shop >= 99.9%" to "shop.availability >= 99.9%".
func (b *builder) defaultMeasure(r *syntax.Require) *syntax.Require {
	if r.Subject != nil || r.Measure == nil || r.Measure.Op != ">=" || r.Measure.At != nil || r.Measure.Against != nil || slices.Contains(model.Measures(), model.Measure(r.Measure.Name.Text)) {
		return r
	}
	bound, literal := r.Measure.Bound.(*syntax.Number)
	if sym := b.here.lookup(r.Measure.Name.Text); sym == nil || sym.node == model.None || !literal || !strings.HasSuffix(bound.Text, "%") {
		return r
	}
	name := r.Measure.Name
	own, measure := *r, *r.Measure
	own.Subject = name.Ref()
	measure.Name = &syntax.Name{Span: name.Span, Text: string(model.Availability)}
	own.Measure = &measure
	return &own
}

// measure resolves a bound on a measure; known says whether its target is.
func (b *builder) measure(q *model.Requirement, m *syntax.Measure, known bool) {
	q.Measure, q.AtLeast = model.Measure(m.Name.Text), m.Op == ">="
	if q.Measure == "served" { // until version 2 of the results
		q.Measure = model.Availability
		b.report("N312", m.Name.Span, "`served` is called `availability` now").edit(b.pos(m.Name.Span), string(q.Measure))
	}
	if read := model.Measure(syntax.ReadAs(m.Name.Text)); slices.Contains(model.Measures(), read) {
		q.Measure = read
	}
	if !slices.Contains(model.Measures(), q.Measure) {
		var names []string
		for _, m := range model.Measures() {
			names = append(names, string(m))
		}
		d := b.report("E061", m.Name.Span, "unknown measure `%s`", m.Name.Text).help("the measures are %s", strings.Join(names, ", "))
		if m.Name.Text == "uptime" {
			d.help("`availability` is the share of requests that get a right answer, `time_up` the share of time in which all of them do")
		} else if near := model.Nearest(m.Name.Text, names); b.here.lookup(m.Name.Text) != nil {
			d.help("say what of it, as in `%s.availability`", m.Name.Text)
		} else if near != "" {
			d.help("did you mean `%s`?", near)
		}
		return
	}
	if known && q.Measure.OfData() {
		if t := b.sys.Targets[q.Target]; b.sys.StoreOf(t) == nil {
			d := b.report("E062", m.Name.Span, "only a store has `%s`, got the %s `%s`", m.Name.Text, t.Kind, t.Name)
			if store, _, half := strings.Cut(t.Name, "."); half {
				d.help("ask it of `%s`", store)
			}
			return
		}
	}
	if m.Against != nil {
		b.report("E062", m.Against.Span, "a measure is held against a value, got another measure, `%s`", refText(m.Against)).help("`nines eval` shows both; write the value that `%s` has to reach", m.Name.Text)
		return
	}
	mistakes := b.errorCount
	switch {
	case m.At == nil:
	case q.Measure.TakesTime():
		q.At = b.positive(m.At, string(q.Measure), duration)
	default:
		b.report("E062", m.At.Extent(), "`%s` takes no time, got one", q.Measure).help("write `%s`", q.Measure)
	}
	b.bound(q, m.Bound)
	if m.Window != nil {
		b.window(q, m)
	}
	switch {
	case m.Confidence == nil && m.Window != nil:
		b.report("E063", m.Window.Extent(), "`in` needs `with`, the share of such windows in which it must hold").help("as in `>= 99.9%% in 30d with 95%%`; without `in` the mean of all times is meant")
	case m.Confidence == nil:
	case q.Measure != model.Downtime:
		b.report("E063", m.Confidence.Extent(), "`with` belongs to downtime and to availability `in` a time, got it with `%s`", q.Measure).
			help("as in `availability >= 99.9%% in 30d with 95%%`")
	case window(m.Bound) == "" && m.Window == nil:
		b.report("E063", m.Bound.Extent(), "`with` needs a window").help("as in `20m/mo with 95%%`")
	default:
		if q.Confidence = b.probability(m.Confidence, "`with`"); (q.Confidence.P == 0) != (q.Confidence.Q == 0) {
			b.report("E063", m.Confidence.Extent(), "`with` needs a share above 0 and below 100%%")
		}
	}
	if b.errorCount > mistakes {
		return
	}
	most, bounded := 1.0, q.Measure.Unit() == "1" && q.Measure != model.Nines
	if q.Measure.Unit() == "s/y" {
		most, bounded = q.Window, true
	}
	switch {
	case q.AtLeast && q.Bound.P == 0 || !q.AtLeast && bounded && q.Bound.P >= most:
		b.report("W105", m.Span, "the requirement always holds").help("no value of %s can break it", q.Measure)
	case q.AtLeast != q.Measure.MoreIsBetter():
		b.report("W106", m.Span, "%s is bounded from its good side", q.Measure).help("did you mean `%s`?", map[bool]string{true: "<=", false: ">="}[q.AtLeast])
	}
}

// bound reads the bound of a requirement. A bound on downtime is a share of time, such as `4h/y`, and is converted to
// seconds per window.
func (b *builder) bound(q *model.Requirement, bound syntax.Quantity) {
	what, dim := string(q.Measure), number
	var got quantity
	switch {
	case q.Measure.Unit() == "s/y":
		if got = b.eval(bound); got.value == nil {
			return
		}
		if _, literal := bound.(*syntax.Number); literal && got.dim == duration { // of a year
			bound = &syntax.Per{Span: bound.Extent(), X: bound, Unit: &syntax.Name{Text: "y"}}
			got = b.eval(bound)
		} else if literal || got.dim != number {
			b.report("E031", bound.Extent(), "%s expects a duration per year, month, week or day, got %s", what, got.kind()).
				help("as in `4h/y` or `20m/mo`")
			return
		}
	case q.Measure.Unit() == "1" && window(bound) != "":
		b.report("E031", bound.Extent(), "%s expects a number, got a rate", what).help("for each time of a month write `>= 99.9%% in 30d with 95%%`, with the share of them in which it must hold")
		return
	case q.Measure.Unit() == "1" && q.Measure != model.Nines:
		q.Bound = b.probability(bound, what)
		return
	default:
		switch q.Measure.Unit() {
		case "s":
			dim = duration
		case "1/y", "money/mo":
			dim = rate
		}
		if got = b.want(bound, what, dim); got.value == nil {
			return
		}
	}
	switch {
	case q.Measure == model.Nines && got.share:
		b.report("E031", bound.Extent(), "nines expects a plain number, got %s", got).help("as in `>= 3.5`, or write `availability` instead of `nines`")
		return
	case got.value.Sign() < 0:
		b.report("E034", bound.Extent(), "%s is never negative, got %s", what, got)
		return
	case q.Measure.Unit() == "s/y":
		period, _ := parseNumber(cmp.Or(window(bound), "1y")) // read by eval before
		length := period.value
		q.Window, _ = length.Float64()
		got.value = new(big.Rat).Mul(got.value, length)
	}
	switch q.Bound.P = b.real(got, bound); {
	case q.Measure.Unit() == "money/mo":
		q.Bound.P *= model.Month
	case dim == rate:
		q.Bound.P *= model.Year
	}
}

// window returns the time after the `/` of a bound, "" if it has none.
func window(q syntax.Quantity) string {
	switch q := q.(type) {
	case *syntax.ParenQuantity:
		return window(q.X)
	case *syntax.Per:
		return cmp.Or(q.Count, "1") + q.Unit.Text
	}
	return ""
}

// window turns a bound on the availability in windows of a length into that on
// the downtime of one.
func (b *builder) window(q *model.Requirement, m *syntax.Measure) {
	lost := q.Bound.Q
	switch {
	case q.Measure == model.Availability && q.AtLeast:
	case q.Measure == model.Unavailability && !q.AtLeast:
		lost = q.Bound.P
	default:
		b.report("E063", m.Window.Extent(), "`in` belongs to `availability >=`, got it with `%s %s`", q.Measure, m.Op).help("as in `availability >= 99.9%% in 30d with 95%%`")
		return
	}
	q.Measure, q.AtLeast, q.Window = model.Downtime, false, b.positive(m.Window, "`in`", duration)
	q.Bound = model.Prob{P: lost * q.Window}
}

// survival lists what must be survived.
func (b *builder) survival(s *syntax.Survives) *model.Survival {
	mistakes := b.errorCount
	var parts []int
	if s.Kind != "" {
		if !s.Any {
			b.report("E064", s.Span, "expected `any %s`, got `%s`", s.Kind, s.Kind).help("`survives any %s` takes each one down in turn", s.Kind)
		}
		kind := map[string]model.PartKind{"component": model.Component, "domain": model.Domain}[s.Kind]
		for i := range b.sys.Parts {
			if b.sys.Parts[i].Kind == kind {
				parts = append(parts, i)
			}
		}
		b.mention(len(parts), s)
	} else if r, name := b.resolve(s.What), refText(s.What); r != nil {
		switch {
		case r.nodes != nil:
			b.report("E022", s.What.Span, "expected a component or a domain, got the %s `%s`", r.symbol.kind, name).
				related(b.declared(r.symbol)).help("name what fails, as in `survives any component`")
		case r.many && !s.Any && !r.symbol.template():
			b.report("E023", s.What.Span, "expected one thing, got `%s`, an array of %d", name, r.count()).
				related(b.declared(r.symbol)).help("write `survives any %s`, or `survives any %d of %s`", name, r.count(), name)
		default:
			parts = b.parts(r, s.What)
		}
	}
	count := 1
	if s.Except != nil {
		among, spared := map[int]bool{}, map[int]bool{}
		for _, part := range parts {
			among[part] = true
		}
		for _, ref := range s.Except {
			some := b.partsOf(ref)
			if b.errorCount == mistakes && parts != nil && !slices.ContainsFunc(some, func(part int) bool { return among[part] }) {
				b.report("W118", ref.Span, "`%s` is not among what must be survived, so `except` changes nothing", refText(ref))
			}
			for _, part := range some {
				spared[part] = true
			}
		}
		parts = slices.DeleteFunc(parts, func(part int) bool { return spared[part] })
	}
	if s.K != nil {
		count = b.whole(s.K, "any k of", 1, maxParts)
	} else if !s.Any {
		count = len(parts)
	}
	// Of a kind there may be more parts than could be read.
	more := s.Kind != "" && (len(b.broken) > 0 || slices.ContainsFunc(b.symbols, func(sym *symbol) bool { return !sym.known }))
	if b.errorCount == mistakes && !more && (count > len(parts) || len(parts) == 0) {
		b.report("E064", s.Span, "%d of %d parts can never be down", count, len(parts)).help("name more parts, or except fewer")
	}
	return &model.Survival{Count: count, Parts: parts}
}
