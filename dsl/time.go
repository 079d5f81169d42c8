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
	if got := b.want(time, "`tolerates`", duration); got.value == nil || got.value.Sign() == 0 {
		return node
	}
	n := model.NewNode(model.Tolerant, node)
	n.Tolerates = b.positive(time, "`tolerates`", duration)
	return b.add(n, time)
}

// refuseLength refuses `needs grid else battery for 8h`, where `for` is read as the share of the requests, and says whether it has.
func (b *builder) refuseLength(need *syntax.Need) bool {
	if got := b.eval(need.Hits); got.value == nil || got.dim != duration {
		return false
	}
	// There is no automatic edit, because `tolerates` is only a guess and would drop a fallback.
	d := b.report("E031", need.Hits.Extent(), "`%s` takes a share of the requests, but `%s` is a duration.",
		b.typedKeyword("hits", need.Hits), syntax.Written(need.Hits))
	if fallback, is := need.X.(*syntax.Else); is {
		d.help("If the fallback runs out after that time, replace it with `needs %s tolerates %s`.",
			syntax.Written(fallback.X), syntax.Written(need.Hits))
	} else {
		d.help("If shorter outages do no harm, write `needs %s tolerates %s`.",
			syntax.Written(need.X), syntax.Written(need.Hits))
	}
	return true
}

// checkTolerated reports `tolerates` where outages have no duration, and notes where it has no effect.
func (b *builder) checkTolerated() {
	switch node := b.sys.Misplaced(); {
	case node == model.None:
	case b.sys.Nodes[node].Kind != model.Tolerant:
		b.reportAt("E093", b.sys.Nodes[node].Pos,
			"A `demand` that varies by the hour is not supported here: "+
				"a standby uses this capacity to decide when to fail over.").
			help("Give the service one `demand` for all hours.")
		return
	default:
		b.reportAt("E093", b.sys.Nodes[node].Pos,
			"`tolerates` is not supported in a dependency cycle, "+
				"or inside a service that is a member of a standby or failover group.").
			help("Move it to the service that depends on the whole group, such as `needs site tolerates 5m`.")
		return
	}
	for i := range b.sys.Nodes {
		n := &b.sys.Nodes[i]
		if n.Kind != model.Tolerant {
			continue
		}
		inside := b.sys.Inside(i)
		for _, part := range inside {
			if p := &b.sys.Parts[part]; p.Static != nil && p.Static.Q > 0 && b.roles[part] == nil {
				format := "`tolerates %s` has no effect on outages of `%s`, which has no repair time."
				if len(inside) == 1 {
					format = "`tolerates %s` has no effect: `%s` has no repair time."
				}
				b.reportAt("N313", n.Pos, format, secondsText(n.Tolerates), p.Name).
					help("Give it a typical outage length, such as `repair 1h`.")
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
		b.report("E043", f.Shift.Span,
			"`%s` sets the hours in which repairs happen, but this failure has no repair time.", f.Shift.Word).
			help("Add one, such as `repair 2h %s`.", syntax.Written(f.Shift))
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
			b.report("E055", s.From.Extent(),
				"`from` and `%s` both set the time of the first maintenance window.", s.On.Text).
				help("Keep only one of them.")
		} else if math.Mod(every, period) != 0 {
			b.report("E090", s.On.Span,
				"A window that repeats every %s does not always fall on `%s`.", secondsText(every), s.On.Text).
				help("Use a whole number of %s, such as `every 4w`.",
					map[bool]string{true: "days", false: "weeks"}[s.On.Daily])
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
		b.report("E062", m.Over.Extent(),
			"`counting outages over` applies to availability, downtime and outages, but not to `%s`.", measure).
			help("Put the requirement on a service that ignores short outages, "+
				"such as one with `needs NAME tolerates %s`.", syntax.Written(m.Over))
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
