package summary

import (
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// An Option is one version of a service that the user can choose: a scenario, a file or a point of a sweep.
type Option struct {
	Name   string
	Status model.Status // of its SLOs; "" if it has none
	Result model.Result

	others map[model.Status][]string // the texts of its other requirements, by their verdicts
}

// AddOther records the verdict on a requirement that is no SLO.
func (o *Option) AddOther(text string, status model.Status) {
	if o.others == nil {
		o.others = map[model.Status][]string{}
	}
	o.others[status] = append(o.others[status], text)
}

// HasSLO reports whether an SLO was checked for o.
func (o Option) HasSLO() bool { return o.Status != "" }

// MissesOthers reports whether o misses a requirement that is no SLO.
func (o Option) MissesOthers() bool { return o.others[model.Fail] != nil }

// Amount returns the value of a measure, or 0 if it is unknown.
func (o Option) Amount(m model.Measure) float64 {
	v, _ := o.Result.Find(m)
	return v.Value
}

// StatusVerb returns "meets", "misses" or "may miss", and "" for an SLO that was not checked.
func StatusVerb(status model.Status) string {
	return map[model.Status]string{model.Pass: "meets", model.Fail: "misses", model.Undecided: "may miss"}[status]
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
	text := strings.TrimSpace(quantity.InProse(o.cost())+" "+currency) + " per month"
	if o.Amount(model.DowntimeCost) > 0 {
		text += " including downtime"
	}
	return text
}

// OtherRequirementNotes returns sentences on the other requirements that some options miss, and on those that were not
// decided.
func OtherRequirementNotes(options []Option) []string {
	const maxListed = 3
	var notes []string
	for _, status := range []model.Status{model.Fail, model.Undecided} {
		var texts []string
		names := map[string][]string{} // of the options, by requirement
		for _, o := range options {
			for _, text := range o.others[status] {
				texts = append(texts, text)
				names[text] = append(names[text], o.Name)
			}
		}
		lead := "Missed with "
		if status == model.Undecided {
			lead = "Not checked for "
		}
		namesOf := func(text string) string { return lists.And(lists.Unique(names[text])) }
		for _, same := range lists.Group(lists.Unique(texts), namesOf) {
			notes = append(notes, lead+namesOf(same[0])+": "+strings.Join(lists.Few(same, maxListed), "; ")+".")
		}
	}
	return notes
}

// CheapestOption returns the index of the cheapest option that meets its SLOs and misses no other requirement, or -1 if
// there is none. If no option has an SLO, none is needed. Among options of equal cost, the most available wins.
func CheapestOption(options []Option) int {
	needsSLO := slices.ContainsFunc(options, Option.HasSLO)
	isBetter := func(a, b Option) bool {
		if quantity.Same(a.cost().Value, b.cost().Value) {
			return a.Amount(model.Unavailability) < b.Amount(model.Unavailability)
		}
		return a.cost().Value < b.cost().Value
	}
	best := -1
	for i, o := range options {
		qualifies := (o.Status == model.Pass || !needsSLO) && !o.MissesOthers()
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
	if chosen.HasSLO() {
		subject += " that " + meets + " the SLO of " + service
	}
	switch {
	case !slices.ContainsFunc(options, Option.MissesOthers):
	case chosen.HasSLO():
		subject += " and misses no other requirement"
	default:
		subject += " that misses no requirement"
	}
	return fmt.Sprintf("%s %s %s, at %s.", subject, verb, chosen.Name, chosen.CostText(currency))
}

// OptionsFinding says with which options a service meets its SLO.
func OptionsFinding(options []Option, service string) string {
	const maxNames = 2
	names := map[model.Status][]string{}
	for _, o := range options {
		names[o.Status] = append(names[o.Status], o.Name)
	}
	met, missed := names[model.Pass], names[model.Fail]
	switch {
	case len(met) == len(options):
		return service + " meets its SLO with every option."
	case len(missed) == len(options):
		return service + " misses its SLO with every option."
	case len(met)+len(missed) < len(options):
		return fmt.Sprintf("%s is known to meet its SLO with %d of %d options, and to miss it with %d.",
			service, len(met), len(options), len(missed))
	case len(met) <= min(maxNames, len(missed)):
		return service + " meets its SLO only with " + lists.Or(met) + "."
	case len(missed) <= maxNames:
		return service + " misses its SLO only with " + lists.Or(missed) + "."
	}
	return fmt.Sprintf("%s meets its SLO with %d of %d options.", service, len(met), len(options))
}
