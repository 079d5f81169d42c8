package dsl

import (
	"math"
	"slices"

	"nines/dsl/syntax"
	"nines/model"
)

// tolerated wraps a need so that only outages longer than the given time count.
func (b *builder) tolerated(node int, time syntax.Quantity) int {
	if time == nil {
		return node
	}
	if got := b.want(time, "tolerates", duration); got.value == nil || got.value.Sign() == 0 {
		return node
	}
	n := model.NewNode(model.Tolerant, node)
	n.Tolerates = b.positive(time, "tolerates", duration)
	return b.add(n, time)
}

// refuseLength refuses `needs grid else battery for 8h`, where `for` is read as the share of the requests, and says whether it has.
func (b *builder) refuseLength(need *syntax.Need) bool {
	if got := b.eval(need.Hits); got.value == nil || got.dim != duration {
		return false
	}
	bridged, help := need.X, "an outage that is bridged for so long is `needs %s`"
	if fallback, is := need.X.(*syntax.Else); is {
		bridged, help = fallback.X, "a fallback lasts as long as it works; one that is empty after some time is `needs %s`, without a part for it"
	}
	meant := syntax.Written(bridged) + " tolerates " + syntax.Written(need.Hits)
	b.report("E031", need.Hits.Extent(), "`for` and `hits` expect a share of the requests, got a duration").help(help, meant).
		edit(b.pos(syntax.Span{Pos: need.Pos, EndPos: need.Hits.Extent().EndPos}), meant)
	return true
}

// checkTolerated reports `tolerates` where outages have no duration, and notes where it has no effect.
func (b *builder) checkTolerated() {
	switch node := b.sys.Misplaced(); {
	case node == model.None:
	case b.sys.Nodes[node].Kind != model.Tolerant:
		b.reportAt("E093", b.sys.Nodes[node].Pos, "a demand by hours reaches this capacity, and a standby decides by how much of it is answered").
			help("give the service around it one `demand` for all hours")
		return
	default:
		b.reportAt("E093", b.sys.Nodes[node].Pos, "`tolerates` stands on a cycle of needs, or in a service that a standby or a `switch` watches").
			help("say it where the whole is needed, as in `needs site tolerates 5m`; `detect 5m` lets a standby wait")
		return
	}
	for i := range b.sys.Nodes {
		n := &b.sys.Nodes[i]
		if n.Kind != model.Tolerant {
			continue
		}
		for _, part := range b.sys.Inside(i) {
			if p := &b.sys.Parts[part]; p.Static != nil && p.Static.Q > 0 && b.roles[part] == nil {
				b.reportAt("N313", n.Pos, "nothing says how long `%s` is down, so nothing of it is tolerated", p.Name).help("give it a `repair` time")
				break
			}
		}
	}
}

// hoursOf converts hours of the week; it returns nil for the whole week.
func hoursOf(h *syntax.Hours) *model.Hours {
	if h == nil || h.Week.Share() == 1 {
		return nil
	}
	return &h.Week
}

// shift reads when a failure is repaired.
func (b *builder) shift(f *syntax.Fails) *model.Shift {
	switch {
	case f.Shift == nil || hoursOf(f.Shift.Hours) == nil:
		return nil
	case f.Repair == nil:
		b.report("E043", f.Shift.Span, "`%s` says when it is repaired, got no `repair`", f.Shift.Word).help("as in `repair 2h %s`", syntax.Written(f.Shift))
	}
	return &model.Shift{Hours: hoursOf(f.Shift.Hours), OnCall: f.Shift.Word == "oncall"}
}

// copyWeek copies to a target the hours and the weekly traffic of its service.
func (b *builder) copyWeek(t *model.Target) {
	for node := range b.namesFor(t.Node) {
		t.Hours, t.Traffic = b.hours[node], b.traffic.weekly[node]
	}
}

// firstRound returns the time of the first round of a maintenance that has a date, or a weekday in a model with a weekly
// calendar; otherwise 0.
func (b *builder) firstRound(s *syntax.Maintenance, every float64) float64 {
	since, period := 0.0, model.Week
	name, named := s.Every.(*syntax.Name)
	named = named && syntax.Weekday(name.Text) >= 0 && b.here.lookup(name.Text) == nil
	switch {
	case s.On == nil && (!named || s.From != nil || b.sys.Timeless()) || every == 0:
		return 0
	case named && (s.On == nil || s.On.Daily):
		since = float64(syntax.Weekday(name.Text)) * model.Week / 7
	case s.On.Daily:
		period /= 7
	}
	if s.On != nil {
		if since += s.On.Since; s.From != nil {
			b.report("E055", s.From.Extent(), "`from` and `%s` both say when the first time is", s.On.Text).help("keep one of them")
		} else if math.Mod(every, period) != 0 {
			b.report("E090", s.On.Span, "what comes every %s does not stay at `%s`", secondsText(every), s.On.Text).
				help("take a whole number of %s, as in `every 4w`", map[bool]string{true: "days", false: "weeks"}[s.On.Daily])
		}
	}
	if since = math.Mod(since, every); since == 0 {
		return every
	}
	return since
}

// thresholdTargets returns variants of targets that count only outages longer than the threshold of a requirement.
func (b *builder) thresholdTargets(targets []int, m *syntax.Measure, measure model.Measure) []int {
	over := b.positive(m.Over, "`counting outages over`", duration)
	if over == 0 {
		return targets
	}
	if !(&model.Target{Over: over}).Defines(measure) {
		b.report("E062", m.Over.Extent(), "`counting outages over` belongs to availability, downtime and outages, got it with `%s`", measure).
			help("for other measures let a service need it, as in `needs shop tolerates 5m`")
		return targets
	}
	var list []int
	for _, of := range targets {
		t := b.sys.Targets[of]
		t.Name, t.Title, t.Over = t.Name+" over "+secondsText(over), "", over
		at := slices.IndexFunc(b.sys.Targets, func(other model.Target) bool { return other.Name == t.Name })
		if at < 0 {
			at, b.sys.Targets = len(b.sys.Targets), append(b.sys.Targets, t)
		}
		list = append(list, at)
	}
	return list
}
