package summary

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// An Option is one version of a service that the user can choose: a scenario, a file or a point of a sweep.
type Option struct {
	Name   string
	Status model.Status // the worst verdict on the requirements of the service; "" if it has none
	Goal   string       // see Story.Goal
	Result model.Result

	WrittenCost string // the cost as a table beside the sentences has it; "" for the usual rounding

	verdicts map[model.Status][]string // the texts of the requirements of all services
	values   map[string]string         // by the text of a requirement; see SetValue
}

// AddVerdict records the verdict on a requirement of any service.
func (o *Option) AddVerdict(text string, status model.Status) {
	if o.verdicts == nil {
		o.verdicts = map[model.Status][]string{}
	}
	o.verdicts[status] = append(o.verdicts[status], text)
}

// SetValue records the value that decided a requirement, for an output that does not show it elsewhere.
func (o *Option) SetValue(text, value string) {
	if o.values == nil {
		o.values = map[string]string{}
	}
	o.values[text] = value
}

// HasGoal reports whether the service has a requirement.
func (o Option) HasGoal() bool { return o.Status != "" }

// Misses reports whether any service misses a requirement with o.
func (o Option) Misses() bool { return o.Status == model.Fail || o.verdicts[model.Fail] != nil }

// MissesOthers reports whether only other services miss a requirement with o.
func (o Option) MissesOthers() bool { return o.Misses() && o.Status != model.Fail }

// Amount returns the value of a measure, or 0 if it is unknown.
func (o Option) Amount(m model.Measure) float64 {
	v, _ := o.Result.Find(m)
	return v.Value
}

// StatusVerb returns a verb such as "meets" or "may miss", and "" if there is no requirement.
func StatusVerb(status model.Status) string {
	return map[model.Status]string{
		model.Pass:      "meets",
		judge.AtRisk:    "is at risk of missing",
		model.Fail:      "misses",
		model.Undecided: "may miss",
	}[status]
}

// cost returns the total cost per month, or the running cost if downtime has no price.
func (o Option) cost() model.Value {
	if total, known := o.Result.Find(model.TotalCost); known {
		return total
	}
	running, _ := o.Result.Find(model.RunningCost)
	return running
}

// CostText writes the cost of o for a sentence.
func (o Option) CostText(currency string) string {
	text := strings.TrimSpace(cmp.Or(o.WrittenCost, quantity.InProse(o.cost()))+" "+currency) + " per month"
	if o.Amount(model.DowntimeCost) > 0 {
		text += " including downtime"
	}
	return text
}

// VerdictNotes returns sentences on the requirements that have a status other than Pass with some options.
// A sentence counts its options if there are more than maxNames.
func VerdictNotes(options []Option, status model.Status, maxNames int) []string {
	const maxListed = 3
	var texts []string
	names := map[string][]string{} // of the options, by requirement
	values := map[string][]string{}
	for _, o := range options {
		for _, text := range o.verdicts[status] {
			texts = append(texts, text)
			names[text] = append(names[text], o.Name)
			values[text] = append(values[text], lists.WithoutEmpty(o.values[text])...)
		}
	}
	lead := map[model.Status]string{model.Fail: "Missed", model.Undecided: "Undecided", judge.AtRisk: "At risk"}[status]
	total := len(lists.UniqueBy(options, func(o Option) string { return o.Name }))
	optionsOf := func(text string) string {
		own := lists.Unique(names[text])
		switch {
		case total == 1:
			return ""
		case len(own) == total:
			return " with every option"
		case len(own) > maxNames:
			return fmt.Sprintf(" with %d of %d options", len(own), total)
		}
		return " with " + lists.And(withParamOnce(own))
	}
	var notes []string
	for _, same := range lists.Group(lists.Unique(texts), optionsOf) {
		var entries []string
		for _, text := range same {
			entries = append(entries, withValues(text, values[text]))
		}
		notes = append(notes, lead+optionsOf(same[0])+": "+strings.Join(lists.Few(entries, maxListed), "; ")+".")
	}
	return notes
}

// withValues adds to a requirement its values with some options. It leaves out a long list.
func withValues(text string, values []string) string {
	const maxValues = 3
	if len(lists.Unique(values)) == 1 {
		values = values[:1]
	}
	if len(values) == 0 || len(values) > maxValues {
		return text
	}
	return text + " (" + strings.Join(values, ", ") + ")"
}

// withParamOnce shortens names such as "n = 2" and "n = 3" to "n = 2" and "3", if they all set just the same param.
func withParamOnce(names []string) []string {
	param, _, _ := strings.Cut(names[0], " = ")
	short := names[:1:1]
	for _, name := range names[1:] {
		value, isSame := strings.CutPrefix(name, param+" = ")
		if !isSame || strings.ContainsAny(value, `=”"`) {
			return names
		}
		short = append(short, value)
	}
	return short
}

// CheapestOption returns the index of the cheapest option with which the service meets its requirements and no other
// service misses one, or -1 if there is none. Among options of equal cost, the most available wins.
func CheapestOption(options []Option) int {
	hasGoal := slices.ContainsFunc(options, Option.HasGoal)
	isBetter := func(a, b Option) bool {
		if quantity.Same(a.cost().Value, b.cost().Value) {
			return a.Amount(model.Unavailability) < b.Amount(model.Unavailability)
		}
		return a.cost().Value < b.cost().Value
	}
	best := -1
	for i, o := range options {
		qualifies := (o.Status == model.Pass || o.Status == judge.AtRisk || !hasGoal) && !o.MissesOthers()
		if qualifies && (best < 0 || isBetter(o, options[best])) {
			best = i
		}
	}
	return best
}

// CheapestFinding names options[best], the result of CheapestOption. It allows for open verdicts and uncertain costs.
func CheapestFinding(options []Option, best int, service, currency string) string {
	chosen := options[best]
	verb, meets := "is", "meets"
	for i, o := range options {
		if o.MissesOthers() {
			continue
		}
		if o.Status == model.Undecided && o.cost().Value < chosen.cost().Value {
			meets = "is known to meet"
		}
		lowest := o.cost().Bounds().Low
		highest := chosen.cost().Bounds().High
		if i != best && o.Status == chosen.Status && lowest < highest && !quantity.Same(lowest, highest) {
			verb = "appears to be"
		}
	}
	subject := "The cheapest option"
	if chosen.HasGoal() {
		subject += " that " + meets + " the " + chosen.Goal + " of " + service
	}
	switch {
	case !slices.ContainsFunc(options, Option.MissesOthers):
	case chosen.HasGoal():
		subject += " and misses no other requirement"
	default:
		subject += " that misses no requirement"
	}
	rivals := lists.Filter(options, func(o Option) bool { return o.Status == chosen.Status && !o.MissesOthers() })
	text := fmt.Sprintf("%s %s %s, at %s", subject, verb, chosen.Name, chosen.CostText(currency))
	if chosen.Status == judge.AtRisk {
		text += ", but it is at risk"
	}
	return text + "." + chosen.SameCost(rivals)
}

// SameCost returns a space and a sentence on the other options that cost as much as o, or "" if there are none.
func (o Option) SameCost(options []Option) string {
	same := lists.Filter(options, func(other Option) bool {
		return other.Name != o.Name && quantity.Same(other.cost().Value, o.cost().Value)
	})
	switch len(same) {
	case 0:
		return ""
	case 1:
		return " The cost is the same with " + same[0].Name + "."
	}
	return fmt.Sprintf(" The cost is the same with %d other options.", len(same))
}

// OptionsFinding says with which options a service meets its requirements.
func OptionsFinding(options []Option, service string) string {
	const maxNames = 2
	names := map[model.Status][]string{}
	for _, o := range options {
		names[o.Status] = append(names[o.Status], o.Name)
	}
	met, missed := names[model.Pass], names[model.Fail]
	goal := options[0].Goal
	switch {
	case len(met) == len(options):
		return service + " meets its " + goal + " with every option."
	case len(missed) == len(options):
		return service + " misses its " + goal + " with every option."
	case len(met)+len(missed) < len(options):
		return fmt.Sprintf("%s is known to meet its %s with %d of %d options, and to fall short with %d.",
			service, goal, len(met), len(options), len(missed))
	case len(met) <= min(maxNames, len(missed)):
		return service + " meets its " + goal + " only with " + lists.Or(met) + ", of the options tried."
	case len(missed) <= maxNames:
		return service + " misses its " + goal + " only with " + lists.Or(missed) + ", of the options tried."
	}
	return fmt.Sprintf("%s meets its %s with %d of %d options.", service, goal, len(met), len(options))
}
