package reading

import (
	"fmt"
	"math"
	"slices"

	"nines/cmd/internal/words/quantity"
	"nines/dsl"
	"nines/dsl/syntax"
	"nines/model"
)

const day = model.Week / 7

// period writes the period of a maintenance as in a model file.
func period(seconds float64) string {
	if math.Mod(seconds, model.Month) == 0 {
		return fmt.Sprintf("%.0fmo", seconds/model.Month)
	}
	return quantity.Literal(seconds)
}

// scheduleOf returns the compiled form of s. It returns nil if there is none, or if s is announced and so causes no
// downtime.
func (f *finder) scheduleOf(s *syntax.Maintenance) *model.Maintenance {
	for i := range f.sys.Maintenances {
		if m := &f.sys.Maintenances[i]; contains(s, m.Pos) && !m.Announced {
			return m
		}
	}
	return nil
}

// statesNoTurns reports whether s leaves open how many replicas it takes out at a time.
func statesNoTurns(s *syntax.Maintenance) bool {
	return s.Together == nil && !slices.ContainsFunc(s.Manner, func(m *syntax.Manner) bool { return m.Word == "rolling" })
}

// rollingWindow finds a start time in the maintenance of a replicated component. Only the first replica starts then.
func (f *finder) rollingWindow() {
	for owner, s := range clauses[*syntax.Maintenance](f) {
		_, inComponent := owner.(*syntax.Component)
		if m := f.scheduleOf(s); m == nil || len(m.Takes) < 2 || !inComponent || s.On == nil || !statesNoTurns(s) {
			continue
		}
		f.add(s, f.extend(s, "all at a time")).
			means("This maintenance takes out one `%s` after another.", nameOf(owner)).
			otherwise("If all go down at `%s`", s.On.Text).
			help("For one window, add `all at a time`.").
			confirm("add `1 at a time`")
	}
}

// wholeUpgrade finds an `upgrade` or `drain` of a service or group, which stops all of its replicas at once.
func (f *finder) wholeUpgrade() {
	for owner, s := range clauses[*syntax.Maintenance](f) {
		_, inComponent := owner.(*syntax.Component)
		if inComponent || !statesNoTurns(s) || !(f.says(s, "upgrade") || f.says(s, "drain")) {
			continue
		}
		f.add(s, f.extend(s, "rolling")).
			means("This maintenance stops all of `%s` at once.", nameOf(owner)).
			otherwise("If it takes out one replica at a time").
			help("For one at a time, add `rolling`.").
			confirm("add `all at a time`")
	}
}

// separateReturns finds a statement that takes out several components together, for a random time each.
func (f *finder) separateReturns() {
	for _, s := range syntax.OfType[*syntax.Maintenance](f.statements) {
		if m := f.scheduleOf(s); m != nil && m.Together > 1 && len(m.Takes) > 1 {
			f.fixLength(s, "gives each component its own random time, so they do not return together")
		}
	}
}

// randomWindow finds a statement with a start time and a random length, which can run into the hours that count most.
func (f *finder) randomWindow() {
	for _, s := range syntax.OfType[*syntax.Maintenance](f.statements) {
		if m := f.scheduleOf(s); m != nil && m.Together == 1 && s.On != nil && f.busyHours(m) != nil {
			f.fixLength(s, "is the mean of a random time, so the work can run into the busy hours")
		}
	}
}

// fixLength adds the reading in which a plain duration of s is exact.
func (f *finder) fixLength(s *syntax.Maintenance, meaning string) {
	if isLaw(s.For) {
		return
	}
	length := syntax.Written(s.For)
	f.add(s.Name, asFixed(s.For)).
		means("`for %s` %s.", length, meaning).
		otherwise("If the maintenance takes exactly that long").
		help("For a window of a constant length, write `for fixed(%s)`.", length).
		confirm("write `for exponential(mean " + length + ")`")
}

// busyHours returns the service hours or the peak hours of a service that m affects, or nil.
func (f *finder) busyHours(m *model.Maintenance) *model.Hours {
	isTaken := func(part int) bool { return slices.Contains(m.Takes, part) }
	for _, t := range f.sys.Targets {
		hours := t.Hours
		if hours == nil && t.Traffic != nil && t.Traffic.Within > t.Traffic.Outside {
			hours = t.Traffic.Hours
		}
		if hours != nil && slices.ContainsFunc(f.sys.Around(t.Node), isTaken) {
			return hours
		}
	}
	return nil
}

// untimedMaintenance finds a maintenance that misses the busy hours only because it has no start time. The compiler has that
// reading for the service hours.
func (f *finder) untimedMaintenance() {
	for r, t := range f.compiled(dsl.UntimedMaintenance, func(model.Target) bool { return true }) {
		r.means("This maintenance has no start time, so it starts at midnight, and fewer of its rounds fall in the `hours` of `%s`.", t.Name).
			otherwise("If all such maintenance starts when those hours begin")
	}
	for _, s := range everywhere[*syntax.Maintenance](f) {
		m := f.scheduleOf(s)
		if m == nil || s.On != nil || s.From != nil || syntax.Weekday(syntax.Written(s.Every)) >= 0 {
			continue
		}
		hours := f.busyHours(m)
		isOfService := func(t model.Target) bool { return t.Hours == hours }
		if hours == nil || slices.ContainsFunc(f.sys.Targets, isOfService) || !m.Misses(hours) {
			continue
		}
		minutes := int(math.Mod(hours.Begin(), day)) / 60
		opening := fmt.Sprintf("%02d:%02d", minutes/60, minutes%60)
		f.add(s, f.extend(s, opening)).
			means("This maintenance has no start time, so it starts at midnight, outside the peak hours.").
			otherwise("If it starts when those hours begin").
			help("Add the time of day at which it starts, such as %s, before `for`.", opening)
	}
}
