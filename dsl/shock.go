package dsl

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

// A shock is a statement by which parts fail together: a common cause or a
// shock. All are read before any of them changes a part.
type shock struct {
	at     syntax.Node
	common bool
	name   string
	parts  []int
	share  model.Prob // of the failures that are common; that a shock hits a part
	every  dist.Law   // of a shock
	repair dist.Law   // of a shock; nil: none
}

// partsOf lists the parts that a name stands for where parts are listed: an array
// or group for its members, a template for its copies.
func (b *builder) partsOf(ref *syntax.Ref) []int {
	r := b.resolve(ref)
	switch {
	case r == nil:
		return nil
	case r.nodes == nil:
		return b.parts(r, ref)
	case len(r.symbol.members) > 0:
		var parts []int
		for _, sym := range r.all {
			b.mention(len(sym.members), ref)
			parts = append(parts, sym.members...)
		}
		return parts
	case r.symbol.kind == systemKind || r.symbol.kind == letKind || r.symbol.kind == serviceKind:
		b.report("E022", ref.Span,
			"`%s` is a %s with no components of its own, but components are needed here.",
			refText(ref), r.symbol.kind).
			related(b.declared(r.symbol)).
			help("List the components, domains or groups by name.")
	}
	b.errorCount++
	return nil
}

// listOf lists the parts that names stand for, each once.
func (b *builder) listOf(refs []*syntax.Ref) []int {
	if refs == nil {
		b.errorCount++ // a matter of form
	}
	if more := len(b.sys.Parts) - len(b.listed); more > 0 {
		b.listed = append(b.listed, make([]bool, more)...)
	}
	var parts []int
	for _, ref := range refs {
		for _, part := range b.partsOf(ref) {
			if !b.listed[part] {
				parts = append(parts, part)
			}
			b.listed[part] = true
		}
	}
	for _, part := range parts {
		b.listed[part] = false
	}
	return parts
}

// listText names a list by its first names.
func listText(refs []*syntax.Ref) string {
	const most = 4
	var names []string
	for _, ref := range refs {
		names = append(names, refText(ref))
	}
	if more := len(names) - most; more > 0 {
		names = append(names[:most], fmt.Sprintf("%d more", more))
	}
	return strings.Join(names, ", ")
}

// commonCause reads a beta factor. It needs at least two identical parts with constant failure rates.
func (b *builder) commonCause(c *syntax.CommonCause) {
	mistakes := b.errorCount
	share, parts := b.probability(c.Share, "`common cause`"), b.listOf(c.Among)
	if b.errorCount > mistakes || slices.ContainsFunc(parts, b.unread) {
		return
	}
	if len(parts) < 2 {
		b.report("E083", c.Span, "A `common cause` needs at least two components, but this one covers %d.", len(parts)).
			help("Apply it to a component that has replicas, or list more components after `among`.")
		return
	}
	first := &b.sys.Parts[parts[0]]
	for _, part := range parts[1:] {
		if p := &b.sys.Parts[part]; !reflect.DeepEqual(first.Automaton, p.Automaton) || !reflect.DeepEqual(first.Static, p.Static) {
			b.refuseUnlike(c, first, p)
			return
		}
	}
	if started := slices.IndexFunc(parts, func(part int) bool { return first.Static != nil && b.roles[part] != nil }); started >= 0 {
		b.report("E066", c.Span,
			"A `common cause` cannot cover `%s`: it is a standby member that has only a probability of starting.",
			b.sys.Parts[parts[started]].Name).
			help("Give it a typical outage length, such as `repair 1h`.")
		return
	}
	if first.Static == nil && len(first.Modes) == 0 {
		b.report("E083", c.Span, "This `common cause` has no failures to apply to: `%s` never fails.", first.Name).
			help("Give it a failure, such as `fails every 90d repair 1h`, or remove the `common cause`.")
		return
	}
	for _, m := range first.Modes {
		if _, constant := m.Every.(dist.Exponential); !constant {
			b.report("E083", c.Span,
				"A `common cause` needs a constant failure rate, "+
					"but the failures of `%s` follow another distribution.", first.Name).
				related(m.Pos, "this failure").
				help("Use a plain time between failures, such as `fails every 90d`, or use a `shock` instead.")
			return
		}
	}
	b.shocks = append(b.shocks, shock{at: c, common: true, name: listText(c.Among), parts: parts, share: share})
}

// refuseUnlike reports a common cause that covers two parts with different failures.
func (b *builder) refuseUnlike(c *syntax.CommonCause, first, second *model.Part) {
	declaredName := func(p *model.Part) string { return p.Template[strings.LastIndex(p.Template, ".")+1:] }
	one, other := declaredName(first), declaredName(second)
	if one == other { // the same declaration with different params
		one, other = first.Name, second.Name
	}
	b.report("E083", c.Span,
		"This `common cause` covers both `%s` and `%s`, but it can only cover identical components.", one, other).
		help("Name the one you mean: `common cause %s among %s`. For different components, use a `shock`.",
			syntax.Written(c.Share), one)
}

// shock reads an event that strikes several parts.
func (b *builder) shock(s *syntax.Shock) {
	mistakes := b.errorCount
	t := shock{
		at: s, name: listText(s.Hits), parts: b.listOf(s.Hits), share: model.Prob{P: 1},
		every: b.timeToFailure(s.Every, s.At), repair: b.time(s.Repair, "`repair`", nonZero),
	}
	if s.Each != nil {
		t.share = b.probability(s.Each, "`each`")
	}
	if b.errorCount > mistakes {
		return
	}
	for _, part := range t.parts {
		if b.sys.Parts[part].Static != nil {
			b.report("E066", s.Span,
				"A `shock` cannot hit `%s`: it has an availability but no repair time.", b.sys.Parts[part].Name).
				help("Give it a typical outage length, such as `repair 1h`.")
			return
		}
	}
	b.shocks = append(b.shocks, t)
}

// joinFailures applies all common causes and shocks to their parts.
func (b *builder) joinFailures() {
	common := map[int]model.Prob{} // the share of each part's failures that is
	for _, s := range b.shocks {
		for _, part := range s.parts {
			share, known := common[part]
			switch {
			case !known && !s.common:
				share = model.Prob{Q: 1}
			case !known:
				share = s.share
			case s.common:
				share = model.Prob{P: share.P + s.share.P, Q: share.Q - s.share.P}
			}
			if share.P > 1 {
				b.report("E083", s.at.Extent(),
					"The common causes of `%s` add up to more than 100%% of its failures.", b.sys.Parts[part].Name).
					help("Lower their percentages so that the sum is at most 100%%.")
				return
			}
			common[part] = share
		}
	}
	// First each part keeps the failures of its own.
	was := make(map[int]model.Part, len(common))
	for part, share := range common {
		p := &b.sys.Parts[part]
		was[part] = *p
		switch p.Modes = slices.Clone(p.Modes); {
		case p.Static != nil:
			p.Static = &model.Prob{P: p.Static.P + share.P*p.Static.Q, Q: share.Q * p.Static.Q}
		case share.Q == 0:
			p.Modes = nil
		case share.P > 0:
			for i := range p.Modes {
				p.Modes[i].Every = dist.Exponential{MeanTime: p.Modes[i].Every.Mean() / share.Q}
			}
		}
	}
	for _, s := range b.shocks {
		first, at := was[s.parts[0]], b.pos(s.at.Extent())
		if s.share.P == 0 {
			continue
		}
		if s.common && first.Static != nil {
			// The common share of a probability is that of one more part, which takes
			// down all of them.
			joint := model.NewStaticPart(s.name, model.Prob{P: first.Static.P + s.share.Q*first.Static.Q, Q: s.share.P * first.Static.Q})
			joint.Kind, joint.Pos = model.CommonCause, at
			cause := b.addParts(&joint, 1, s.at)
			for _, part := range s.parts {
				b.sys.Parts[part].Causes = append(b.sys.Parts[part].Causes, cause.first)
			}
			continue
		}
		// Each part gets a failure mode for every way to be struck. By itself it is
		// struck as often as shocks come, times the chance to be hit.
		joint := model.Shock{Name: s.name, Common: s.common, Parts: s.parts, Pos: at, Each: s.share, Repair: s.repair}
		modes := []model.Mode{{Kind: model.FailStop, Every: s.every, Repair: s.repair, Loses: model.ProbOf(0), Pos: at}}
		if s.common {
			joint.Each, joint.Share, modes = model.Prob{P: 1}, s.share, first.Modes
		}
		for _, m := range modes {
			strike := model.Strike{Every: m.Every}
			m.Every = dist.Exponential{MeanTime: m.Every.Mean() / s.share.P}
			if s.common {
				strike.Every = m.Every
			}
			for _, part := range s.parts {
				p := &b.sys.Parts[part]
				strike.Modes = append(strike.Modes, len(p.Modes))
				p.Modes = append(p.Modes, m)
			}
			joint.Strikes = append(joint.Strikes, strike)
		}
		b.sys.Shocks = append(b.sys.Shocks, joint)
	}
	for part := range common {
		if p := &b.sys.Parts[part]; p.Static == nil {
			p.Automaton = model.NewAutomaton(p.Modes)
		}
	}
}
