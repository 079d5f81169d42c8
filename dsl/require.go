package dsl

import (
	"cmp"
	"fmt"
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
			b.report("E060", r.Span, "This requirement does not say which service or system it applies to.").
				help("Put the name before the measure, such as `require NAME.availability >= 99.9%%`.")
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
				b.report("E060", r.Subject.Span,
					"`%s` is a %s, but requirements apply only to services, systems, stores and standbys.",
					name, subject.symbol.kind).
					related(b.declared(subject.symbol)).
					help("Declare `system NAME = %s`, and put the requirement on that system.", name)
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
		b.report("N312", m.Name.Span, "`served` is the old name of `availability`.").
			edit(b.pos(m.Name.Span), string(q.Measure)).
			help("Write `availability` instead.")
	}
	if read := model.Measure(syntax.ReadAs(m.Name.Text)); slices.Contains(model.Measures(), read) {
		q.Measure = read
	}
	if !slices.Contains(model.Measures(), q.Measure) {
		var names []string
		for _, m := range model.Measures() {
			names = append(names, string(m))
		}
		d := b.report("E061", m.Name.Span, "`%s` is not a measure that a requirement can check.", m.Name.Text)
		switch {
		case m.Name.Text == "uptime":
			d.help("Write `availability` for the share of requests that succeed, " +
				"or `time_up` for the share of time that the service is up.")
		case strings.EqualFold(m.Name.Text, "mttr"):
			d.help("For the average length of an outage, write `%s`.", model.MeanOutage)
		case b.here.lookup(m.Name.Text) != nil:
			d.help("Add a measure to the name, such as `%s.availability`.", m.Name.Text)
		default:
			d.help("Use a measure such as `availability`, `downtime`, `outages`, `mean_outage` (recovery time) or `mttf`.")
			b.suggestName(d, m.Name.Text, names)
		}
		return
	}
	if known && q.Measure.OfData() {
		if t := b.sys.Targets[q.Target]; b.sys.StoreOf(t) == nil {
			d := b.report("E062", m.Name.Span,
				"`%s` applies only to a whole `store`, which `%s` is not.", m.Name.Text, t.Name).
				help("Put the requirement on a `store`, or use a measure such as `availability`.")
			if store, _, half := strings.Cut(t.Name, "."); half && t.Kind == string(storeKind) {
				d.help("Put the requirement on the whole store: `%s.%s`.", store, m.Name.Text)
			}
			return
		}
	}
	if m.Against != nil {
		b.report("E062", m.Against.Span,
			"A requirement must compare a measure with a fixed value, but `%s` is another measure.",
			refText(m.Against)).
			help("Write the value that `%s` must reach. `nines eval` shows both measures.", m.Name.Text)
		return
	}
	mistakes := b.errorCount
	switch {
	case m.At == nil:
	case q.Measure.TakesTime():
		q.At = b.positive(m.At, fmt.Sprintf("The time of `%s`", q.Measure), duration)
	default:
		b.report("E062", m.At.Extent(), "`%s` does not take a time in parentheses.", q.Measure).
			help("Write `%s` without the parentheses.", q.Measure)
	}
	b.bound(q, m.Bound)
	if m.Window != nil {
		b.window(q, m)
	}
	switch {
	case m.Confidence == nil && m.Window != nil:
		b.report("E063", m.Window.Extent(),
			"`in %s` does not say how many of these windows must meet the SLO.", syntax.Written(m.Window)).
			help("Add the share of windows, such as `in %s with 95%%`.", syntax.Written(m.Window))
	case m.Confidence == nil:
	case q.Measure != model.Downtime:
		b.report("E063", m.Confidence.Extent(),
			"`with` gives the share of time windows that must meet an SLO, "+
				"but this `%s` requirement has no window.", q.Measure).
			help("Use it with an SLO per window, such as `availability >= 99.9%% in 30d with 95%%`.")
	case window(m.Bound) == "" && m.Window == nil:
		b.report("E063", m.Bound.Extent(),
			"`with` gives the share of time windows that must meet an SLO, "+
				"but this limit does not show its window.").
			help("Write the limit per window, such as `20m/mo with 95%%`.")
	default:
		if q.Confidence = b.probability(m.Confidence, "`with`"); (q.Confidence.P == 0) != (q.Confidence.Q == 0) {
			b.report("E063", m.Confidence.Extent(), "`with` must be above 0%% and below 100%%.").
				help("Use a share of windows such as `with 95%%` or `with 99.9%%`.")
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
		b.report("W105", m.Span,
			"This requirement can never be missed: every possible value of `%s` meets it.", m.Name.Text).
			help("Use a stricter limit.")
	case q.AtLeast != q.Measure.MoreIsBetter():
		b.report("W106", m.Span,
			"The comparison looks reversed: this requirement is missed when `%s` gets better.", m.Name.Text).
			help("Did you mean `%s`?", map[bool]string{true: "<=", false: ">="}[q.AtLeast])
	}
}

// bound reads the bound of a requirement. A bound on downtime is a share of time, such as `4h/y`, and is converted to
// seconds per window.
func (b *builder) bound(q *model.Requirement, bound syntax.Quantity) {
	what, dim := "`"+string(q.Measure)+"`", number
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
			b.report("E031", bound.Extent(),
				"%s must be a duration per year, month, week or day, but this is %s.", what, got.kind()).
				help("Write a limit such as `4h/y` or `20m/mo`.")
			return
		}
	case q.Measure.Unit() == "1" && window(bound) != "":
		b.report("E031", bound.Extent(), "%s must be a plain number or percentage, not a value per period.", what).
			help("For an SLO over 30-day windows, say how many of the windows must meet it, " +
				"such as `>= 99.9%% in 30d with 95%%`.")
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
		b.report("E031", bound.Extent(), "`nines` must be a plain number, but this is the probability %s.", got).
			help("Write a number of nines, such as `nines >= 3.5`, or use `availability` instead.")
		return
	case got.value.Sign() < 0:
		b.report("E034", bound.Extent(), "%s cannot be negative, but the limit is %s.", what, got).
			help("Use a limit of zero or more.")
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
		b.report("E063", m.Window.Extent(),
			"`in` works only with `availability >=` or `unavailability <=`, not with `%s %s`.", q.Measure, m.Op).
			help("Write an SLO per window as `availability >= 99.9%% in 30d with 95%%`.")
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
			b.report("E064", s.Span, "`survives %s` is missing the word `any`.", s.Kind).
				help("Write `survives any %s` to check the loss of each one in turn.", s.Kind)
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
			b.report("E022", s.What.Span,
				"`%s` is a %s, but `survives` takes a component or a domain.", name, r.symbol.kind).
				related(b.declared(r.symbol)).
				help("Name the component or domain that fails, or write `survives any component`.")
		case r.many && !s.Any && !r.symbol.template():
			b.report("E023", s.What.Span,
				"`%s` is an array of %d, so `survives` must say how many of them fail.", name, r.count()).
				related(b.declared(r.symbol)).
				help("Write `survives any %s` for one at a time, or `survives any %d of %s` for all at once.",
					name, r.count(), name)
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
				b.report("W118", ref.Span,
					"`except %s` has no effect: it is not among the failures that this requirement checks.",
					refText(ref)).
					help("Remove it from `except`.")
			}
			for _, part := range some {
				spared[part] = true
			}
		}
		parts = slices.DeleteFunc(parts, func(part int) bool { return spared[part] })
	}
	if s.K != nil {
		count = b.whole(s.K, "The number after `any`", 1, maxParts)
	} else if !s.Any {
		count = len(parts)
	}
	// Of a kind there may be more parts than could be read.
	more := s.Kind != "" && (len(b.broken) > 0 || slices.ContainsFunc(b.symbols, func(sym *symbol) bool { return !sym.known }))
	if b.errorCount == mistakes && !more && (count > len(parts) || len(parts) == 0) {
		b.report("E064", s.Span,
			"This requirement cannot be checked: the number of failures to survive is %d, "+
				"but the number of matching components or domains is %d.", count, len(parts)).
			help("Ask for fewer failures, or include more components or domains.")
	}
	return &model.Survival{Count: count, Parts: parts}
}
