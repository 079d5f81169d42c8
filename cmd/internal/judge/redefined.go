package judge

import (
	"reflect"

	"nines/model"
)

// This file says whether two values of a measure can be compared.

// A Scope is what a value is measured on.
type Scope struct {
	System *model.System
	Target *model.Target
	At     float64 // the time argument of the value
}

// Redefinition returns the setting that gives the measure m another meaning in b than in a: "mission", "currency",
// "up at" or "hours". It returns "" if their values can be compared.
func Redefinition(m model.Measure, a, b Scope) string {
	switch {
	case a.At != b.At:
		return "mission"
	case inOtherCurrency(m, a.System, b.System):
		return "currency"
	case m.DependsOnUpAt() && a.Target.UpAt != b.Target.UpAt:
		return "up at"
	case !reflect.DeepEqual(a.Target.Hours, b.Target.Hours) && (a.hoursMatter(m) || b.hoursMatter(m)):
		return "hours"
	}
	return ""
}

// hoursMatter reports whether other service hours would change the measure m.
func (s Scope) hoursMatter(m model.Measure) bool {
	return m.ScalesWithHours() || m.DependsOnRequests() && s.System.VariesOverWeek(s.Target)
}

// Redefinition returns the setting that gives the measure m of a target another meaning in the new version, or "".
func (c *Changes) Redefinition(p Pair, m model.Measure) string {
	before, _ := c.Before.ValueOf(p.Before.Name, m)
	after, _ := c.After.ValueOf(p.After.Name, m)
	if before == nil || after == nil {
		return ""
	}
	return Redefinition(m,
		Scope{System: c.Before.System, Target: p.Before, At: before.At},
		Scope{System: c.After.System, Target: p.After, At: after.At})
}

// ChangesOnlyHours reports whether a target is the same in both versions, apart from its service hours.
func (c *Changes) ChangesOnlyHours(p Pair) bool {
	withOldHours := *p.After
	withOldHours.Hours = p.Before.Hours
	return c.Before.System.Fingerprint(*p.Before) == c.After.System.Fingerprint(withOldHours)
}

// InOtherCurrency reports whether m is an amount of money, and the versions name different currencies.
func (c *Changes) InOtherCurrency(m model.Measure) bool {
	return inOtherCurrency(m, c.Before.System, c.After.System)
}

func inOtherCurrency(m model.Measure, a, b *model.System) bool {
	if !IsMoney(m) {
		return false
	}
	was, is := currencyOf(a), currencyOf(b)
	return was != is && was != "" && is != ""
}

func currencyOf(sys *model.System) string {
	for _, t := range sys.Targets {
		if t.Money != nil {
			return t.Money.Currency
		}
	}
	return ""
}
