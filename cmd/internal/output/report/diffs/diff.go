// Package diffs holds the output of `nines diff`: how the statements, results, requirements and cut sets of a model
// differ between two versions.
//
// Package judge decides what has changed. This package describes the changes, as text or as a comment for a pull
// request.
package diffs

import (
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/output/report/checks"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/safe"
	"nines/model"
)

// A Change is a statement that is not the same in both versions.
type Change struct {
	Kind  string   `json:"kind"`                                  // first word of the statement
	Name  string   `json:"name,omitempty"`                        // the name that the statement declares, if any
	How   string   `json:"change" schema:"added removed changed"` // how the statement changed
	Lines []string `json:"lines" schema:"line"`                   // the lines that differ, prefixed with - if removed or + if added
}

// A Diff is the output of the `diff` command: the difference between two versions of a model.
type Diff struct {
	report.Header
	Old          diffSide            `json:"old"`            // the version before the change
	New          diffSide            `json:"new"`            // the version after the change
	Changes      []Change            `json:"changes"`        // the statements that were added, removed or changed
	Results      []resultChange      `json:"results"`        // the services and systems that were compared
	Requirements []requirementChange `json:"requirements"`   // the verdicts on the requirements of both versions
	Cuts         []cutChange         `json:"cuts"`           // minimal cut sets that differ; if there are very many, only the likeliest are compared
	Failed       []string            `json:"failed"`         // the --fail-if conditions that are true, each with what triggered it, such as a service or a requirement
	Note         string              `json:"note,omitempty"` // advice on interpreting a result that was saved by an earlier version of nines

	Headline        []string `json:"headline,omitempty"`         // the names of the services or systems that the summary is about
	Lead            string   `json:"lead,omitempty"`             // the name of the service that the summary starts with; absent if none has a requirement
	HeadlineMeasure string   `json:"headline_measure,omitempty"` // availability, durability or reliability
	Conditions      []string `json:"conditions,omitempty"`       // all conditions of --fail-if
	Undecided       []string `json:"undecided,omitempty"`        // the --fail-if conditions that could not be decided, each with the services or requirements in doubt
	Unchecked       []string `json:"unchecked,omitempty"`        // the --fail-if conditions that have no effect, because neither version has their measure

	Diagnostics report.Diagnostics `json:"diagnostics,omitempty"` // notes on the new version whose other reading would change the results

	Omitted []string `json:"omitted,omitempty"` // the reasons why a service may look better only because the new version describes less

	Untracked []string `json:"untracked,omitempty"` // the used files that git does not track; the old version has their present content

	Skipped  []string `json:"-"` // the services that only --all would compare
	Complete bool     `json:"-"` // --all: show every service, measure and cut set

	// shifts has, by service, the change in the yearly downtime from each single point of failure; see singlePointShifts.
	shifts map[string]map[string]float64
	labels *summary.Names // see serviceLabel
}

type (
	diffSide struct {
		report.Input
		Currency  string `json:"currency,omitempty"`   // the currency of the costs in the model
		FaultTree bool   `json:"fault_tree,omitempty"` // the model is a fault tree
	}
	// A resultChange is a service before and after the change. One side is missing if it was added or removed.
	resultChange struct {
		report.Target
		How      string          `json:"change" schema:"added removed changed unchanged unknown"` // how the result changed; unknown means that a value is missing or that its bounds could hide a change
		Before   report.Measures `json:"before,omitzero"`                                         // the measures of the old version; absent if the result was added
		After    report.Measures `json:"after,omitzero"`                                          // the measures of the new version; absent if the result was removed
		Downtime *float64        `json:"downtime_change,omitempty"`                               // the new downtime minus the old, in seconds per year; absent if it is not known precisely enough
		Range    *changeRange    `json:"downtime_change_range,omitempty"`                         // the 90 % range of downtime_change, given the uncertainty of the params
		Interval *changeInterval `json:"downtime_change_interval,omitempty"`                      // the confidence interval of the change in downtime, in seconds per year; present if a version is simulated or has a best and a worst case, which it then covers, and 0 to 0 if an inexact result is certain to be unchanged
		Nines    *float64        `json:"nines_change,omitempty"`                                  // the new nines minus the old; absent if that is unknown or infinite

		Redefined []redefinition `json:"redefined,omitempty"` // the measures whose old and new values cannot be compared

		ViewOf     string                 `json:"view_of,omitempty"`               // if this result describes the reads, writes or long outages of another result, the name of that result
		MTTFBefore *report.SimulatedValue `json:"simulated_mttf_before,omitempty"` // the simulated time to failure of the old version; present only if the solver has no value or only wide bounds
		MTTFAfter  *report.SimulatedValue `json:"simulated_mttf_after,omitempty"`  // the simulated time to failure of the new version; present only if the solver has no value or only wide bounds

		LifeBefore *report.Life `json:"life_before,omitempty"` // the averages over the life of the old version, if that ends up down for good
		LifeAfter  *report.Life `json:"life_after,omitempty"`  // the same for the new version
	}
	changeRange struct { // percentiles of the change in downtime, given the uncertainty of the params
		P5  float64 `json:"p5"`  // the 5th percentile, in seconds per year
		P95 float64 `json:"p95"` // the 95th percentile, in seconds per year
	}
	changeInterval struct {
		Low  float64 `json:"low"`  // the lower bound, in seconds per year
		High float64 `json:"high"` // the upper bound, in seconds per year
	}
	requirementChange struct {
		Text   string              `json:"text"`                                                    // the requirement as text
		Name   string              `json:"name"`                                                    // the name of the service or system that the requirement applies to
		How    string              `json:"change" schema:"added removed breaks repaired unchanged"` // breaks if it was met and is now missed or undecided, repaired if it was not met and now is
		Before *report.Requirement `json:"before,omitempty"`                                        // the verdict on the old version; absent if the requirement was added
		After  *report.Requirement `json:"after,omitempty"`                                         // the verdict on the new version; absent if the requirement was removed
		IfKept *report.Requirement `json:"if_kept,omitempty"`                                       // for a removed requirement, the verdict that the new version would get; absent if that version lacks the service or the components
		Margin string              `json:"margin,omitempty" schema:"worsens unknown"`               // for a requirement that neither version meets, or that is met only because a mission ends a life: worsens if the new version is further from it, unknown if the results are too imprecise to tell, and otherwise absent

		OtherLife bool `json:"other_life,omitempty"` // the two values are averages over times that a mission ends differently, so they cannot be compared
	}
	cutChange struct {
		Name        string   `json:"name"`                                              // the name of the service or system
		How         string   `json:"change" schema:"appears vanishes worsens improves"` // how the cut set changed; worsens and improves mean that it makes a larger or smaller share of requests fail than before
		Events      []string `json:"events"`                                            // the names of the events in the cut set
		Labels      []string `json:"labels,omitempty"`                                  // the events in words for people; absent if they are the same
		Probability *float64 `json:"probability,omitempty" schema:"probability"`        // the probability that all these events happen together
		Failing     float64  `json:"failing" schema:"probability"`                      // the share of requests that fail when these events are the only failures
		Before      *float64 `json:"failing_before,omitempty" schema:"probability"`     // the value of failing in the old version; present if the cut set worsens or improves
		Like        string   `json:"like,omitempty"`                                    // if a single point of failure appears only as a further replica of an old one or in its place, that old one, which had no smaller impact; or the component or domain whose failures counted as noticed at once before a health check was added
		Replaces    string   `json:"replaces,omitempty"`                                // if a single point of failure appears in a dependency that takes the place of another and causes no more downtime, the name of that other dependency
		Remains     bool     `json:"remains,omitempty"`                                 // true if a single point of failure vanishes, but its component or domain appears as another one
		Interrupts  bool     `json:"interrupts,omitempty"`                              // true if the only event makes requests fail just until detection or failover
	}
)

// The kinds of change, for the How fields above.
const (
	// Statements, results and requirements.
	howAdded     = "added"
	howRemoved   = "removed"
	howChanged   = "changed"
	howUnchanged = "unchanged"
	howUnknown   = "unknown" // a value is missing, or its bounds could hide a change

	// Requirements.
	howBreaks   = "breaks"   // it was met, and is now missed or undecided
	howRepaired = "repaired" // it was not met, and now is

	// Cut sets.
	howAppears  = judge.Appears
	howVanishes = judge.Vanishes
	howWorsens  = judge.Worsens
	howImproves = judge.Improves
)

// serviceLabel returns the label of the named service, safe to print. Call it only when d.Results is complete.
func (d *Diff) serviceLabel(name string) string {
	if d.labels == nil {
		d.labels = summary.NamesIn()
		for _, c := range d.Results {
			d.labels.AddResult(c.Name, c.Title, nil)
		}
	}
	return safe.Text(d.labels.Label(name))
}

// ShowAll makes a diff that was read from JSON show every service, measure and cut set.
func (d *Diff) ShowAll() { d.Complete = true }

// AddRange records r as the likely range of the change in downtime, given the uncertainty of the params. target names
// the service or system. AddRange does nothing if the change is unknown or zero.
func (d *Diff) AddRange(target string, r *model.Range) {
	for i := range d.Results {
		if c := &d.Results[i]; c.Name == target && c.Downtime != nil && *c.Downtime != 0 {
			c.Range = &changeRange{P5: r.Low, P95: r.High}
		}
	}
}

// unmeasured returns the most that the downtime of c can change, in seconds per year, if a simulation cannot tell that
// change from zero. Otherwise it returns 0.
func (c *resultChange) unmeasured() float64 {
	if c.Interval == nil || c.Downtime != nil || c.isRedefined(model.Downtime) {
		return 0
	}
	return max(-c.Interval.Low, c.Interval.High)
}

// clearChange returns the new downtime minus the old, or 0 unless that change exceeds its error and the two
// can be compared.
func (c *resultChange) clearChange() float64 {
	if c.isRedefined(model.Downtime) {
		return 0
	}
	if c.Downtime == nil || c.Interval == nil && !hasMoved(c.Before, c.After, model.Unavailability) {
		return 0
	}
	return *c.Downtime
}

// New reports on two versions of a model. changes lists the statements that differ between them. The result has the
// services of the new version in their order, and then those that were removed. The headline services, which the
// summary is about, come from the new version.
func New(before, after *checks.Check, changes []Change, judged *judge.Changes) *Diff {
	side := func(s *checks.Check) diffSide {
		return diffSide{Input: s.Input, Currency: s.Currency(), FaultTree: s.FaultTree}
	}
	d := &Diff{
		Header:       report.NewHeader("diff"),
		Old:          side(before),
		New:          side(after),
		Changes:      report.NonNil(changes),
		Results:      []resultChange{},
		Requirements: []requirementChange{},
		Cuts:         []cutChange{},
		Failed:       []string{},
		Untracked:    judged.Untracked,
		shifts:       map[string]map[string]float64{},
	}
	for _, h := range after.Headline {
		d.Headline = append(d.Headline, h.Name)
	}
	if d.Headline != nil {
		d.HeadlineMeasure = string(summary.Measure(after.HeadlineServices()...))
	}
	d.addResults(before, after, judged)
	d.addCuts(before, after, judged)
	for _, r := range judged.Requirements {
		d.addRequirement(before, after, r, judged.WithRemoved)
	}
	d.Lead = d.chooseLead(after.Subjects.Services)
	if d.Lead == "" && len(d.Headline) > len(after.Subjects.Headline) { // Headline also has a system below the lead.
		d.Lead = after.Subjects.Lead
	}
	for _, o := range judged.Omissions {
		if !slices.Contains(d.Omitted, o.Reason) {
			d.Omitted = append(d.Omitted, o.Reason)
		}
	}
	return d
}

// modelEdited reports whether the statements of the two versions differ.
func (d *Diff) modelEdited() bool { return len(d.Changes) > 0 }

// addResults records the change of each service of the new version, and then the services that were removed.
func (d *Diff) addResults(before, after *checks.Check, judged *judge.Changes) {
	for _, is := range after.Results {
		c := resultChange{
			Target:    is.Target,
			How:       howAdded,
			After:     is.Measures.Where(report.MeasureValue.Finite),
			ViewOf:    is.ViewOf,
			MTTFAfter: is.SimulatedMTTF,
			LifeAfter: is.Life,
		}
		if was := before.ResultOf(is.Name); was != nil {
			c.MTTFBefore = was.SimulatedMTTF
			c.LifeBefore = was.Life
			c.Before = was.Measures.Where(report.MeasureValue.Finite)
			effect := judged.Effects[is.Name]
			c.compare(was.Measures, is.Measures, judged.Edited && !effect.Unchanged)
			c.setDowntime(effect)
			c.setRedefined(judged)
		}
		d.Results = append(d.Results, c)
	}
	for _, was := range before.Results {
		if after.ResultOf(was.Name) == nil {
			d.Results = append(d.Results, resultChange{
				Target: was.Target,
				How:    howRemoved,
				Before: was.Measures.Where(report.MeasureValue.Finite),
				ViewOf: was.ViewOf,
			})
		}
	}
}

// addCuts records the cut sets that appear, vanish or change.
func (d *Diff) addCuts(before, after *checks.Check, judged *judge.Changes) {
	for _, c := range judged.Cuts {
		sole := after.SoleReplicas
		if c.How == howVanishes {
			sole = before.SoleReplicas
		}
		d.Cuts = append(d.Cuts, newCutChange(c, sole))
		if _, known := d.shifts[c.Target]; !known {
			d.shifts[c.Target] = singlePointShifts(judged.Before.Explanation(c.Target), judged.After.Explanation(c.Target))
		}
	}
}

// compare sets c.How from the old and new measures of a service. edited says whether the
// model's statements differ.
//
// c.How is "changed" if any measure changes by more than its error. Otherwise it is "unknown" if missing values or
// wide bounds could hide a change, and else "unchanged".
func (c *resultChange) compare(was, is report.Measures, edited bool) {
	_, knownBefore := was.Find(model.Unavailability)
	_, knownAfter := is.Find(model.Unavailability)
	c.How = howUnchanged
	if !knownBefore && !knownAfter && edited {
		c.How = howUnknown
	}
	for _, m := range model.ResultMeasures() {
		if hasMoved(was, is, m) {
			c.How = howChanged
			break
		}
		if mayHaveMoved(was, is, m, edited) {
			c.How = howUnknown
		}
	}
}

// setDowntime records the change of the downtime and of the nines, if it is known precisely enough. A simulated
// change that cannot be told from zero gets only its interval.
func (c *resultChange) setDowntime(effect judge.Effect) {
	before, knownBefore := c.Before.Find(model.Downtime)
	after, knownAfter := c.After.Find(model.Downtime)
	if !knownBefore || !knownAfter {
		return
	}
	paired := effect.Paired[model.Downtime]
	change := judge.Compare(before, after, paired)
	if paired != nil && !(effect.Unchanged && before.Method == model.Exact) {
		c.Interval = &changeInterval{Low: change.Low, High: change.High}
	}
	switch {
	case paired == nil && !change.Precise:
		return
	case change.Trend.Moved(), paired != nil && !change.Precise && change.Low*change.High == 0 && change.Value != 0:
		c.How = howChanged // In the second form, it changes in some cases and stays the same in others.
	case paired != nil && change.Low < change.High:
		if c.How == howUnchanged {
			c.How = howUnknown
		}
		return
	}
	c.Downtime = &change.Value
	if judge.Compare(before, after, nil).Precise {
		downBefore := c.Before[model.Unavailability].Value
		downAfter := c.After[model.Unavailability].Value
		c.Nines = report.IfFinite(math.Log10(downBefore) - math.Log10(downAfter))
	}
}

// yearOf returns the seconds of a year that count for the named service.
func (d *Diff) yearOf(name string) float64 {
	for _, c := range d.Results {
		if c.Name == name && c.After[model.Downtime].Value > 0 {
			return report.CountedYear(c.After)
		} else if c.Name == name {
			return report.CountedYear(c.Before)
		}
	}
	return model.Year
}

// hasMoved reports whether the measure m has changed by more than its error between the old values (was) and the new
// ones (is), or is known in only one of them. For a probability near 1, a change of the complement counts too.
func hasMoved(was, is report.Measures, m model.Measure) bool {
	a, knownBefore := was.Find(m)
	b, knownAfter := is.Find(m)
	if !knownBefore || !knownAfter {
		return knownBefore != knownAfter
	}
	return judge.Compare(a, b, nil).Trend.Moved()
}

// mayHaveMoved reports whether wide bounds could hide a change of the measure m between the old values (was) and the
// new ones (is).
func mayHaveMoved(was, is report.Measures, m model.Measure, edited bool) bool {
	a, knownBefore := was.Find(m)
	b, knownAfter := is.Find(m)
	return knownBefore && knownAfter && judge.Compare(a, b, nil).MayHide(m, edited)
}

// newCutChange converts a changed cut set to its JSON form. The replicas in sole get no number in their labels.
func newCutChange(c judge.CutChange, sole []string) cutChange {
	change := cutChange{
		Name:        c.Target,
		How:         c.How,
		Like:        c.Like,
		Replaces:    c.Replaces,
		Remains:     c.Remains,
		Interrupts:  len(c.Events) == 1 && !summary.IsSinglePoint(c.Events[0]),
		Events:      report.EventNames(c.Events),
		Probability: report.IfFinite(c.Probability),
		Failing:     c.Failing,
	}
	if c.How == howWorsens || c.How == howImproves {
		change.Before = &c.Before
	}
	var labels []string
	for _, e := range c.Events {
		if stem := strings.TrimSuffix(e.Name, "[1]"); slices.Contains(sole, stem) {
			e.Name = stem
		}
		labels = append(labels, e.Label())
	}
	if !slices.Equal(labels, change.Events) {
		change.Labels = labels
	}
	return change
}
