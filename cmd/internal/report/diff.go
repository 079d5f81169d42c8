package report

import (
	"fmt"
	"math"
	"math/big"
	"slices"
	"strings"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/model"
)

// A Side is what diff has found out about one version of a model.
type Side struct {
	Check
	Explanations []model.Explanation // of some targets; their cut sets are compared
}

// A Change is a statement that is not the same in both versions.
type Change struct {
	Kind  string   `json:"kind"` // first word of the statement
	Name  string   `json:"name,omitempty"`
	How   string   `json:"change" schema:"added removed changed"`
	Lines []string `json:"lines" schema:"line"` // that differ
}

// A Diff is the difference between two versions of a model, as all of its
// formats tell it.
type Diff struct {
	Header
	Old          diffSide            `json:"old"`
	New          diffSide            `json:"new"`
	Changes      []Change            `json:"changes"` // statements that are not the same
	Results      []resultChange      `json:"results"`
	Requirements []requirementChange `json:"requirements"`
	Cuts         []cutChange         `json:"cuts"`           // minimal cut sets that only one version has; where there are very many, among the likeliest
	Failed       []string            `json:"failed"`         // conditions of --fail-if that came true, and of what
	Note         string              `json:"note,omitempty"` // how a result of an earlier version is to be read
}

type (
	diffSide struct {
		Input
		Currency  string `json:"currency,omitempty"`
		FaultTree bool   `json:"fault_tree,omitempty"`
	}
	// A resultChange is a target before and after; one of them is missing where
	// it was added or removed.
	resultChange struct {
		target
		How      string          `json:"change" schema:"added removed changed unchanged unknown"` // unknown: a figure is missing, or bounds leave room for a change
		Before   Measures        `json:"before,omitzero"`
		After    Measures        `json:"after,omitzero"`
		Downtime *float64        `json:"downtime_change,omitempty"` // seconds per year
		Range    *changeRange    `json:"downtime_change_range,omitempty"`
		Interval *changeInterval `json:"downtime_change_interval,omitempty"` // of what is simulated on both sides with the same random numbers
		Nines    *float64        `json:"nines_change,omitempty"`
	}
	changeRange struct { // quantiles, as far as the params are known
		P5  float64 `json:"p5"`
		P95 float64 `json:"p95"`
	}
	changeInterval struct {
		Low  float64 `json:"low"`
		High float64 `json:"high"`
	}
	requirementChange struct {
		Text   string       `json:"text"`
		Name   string       `json:"name"` // of the result
		How    string       `json:"change" schema:"added removed breaks repaired unchanged"`
		Before *requirement `json:"before,omitempty"`
		After  *requirement `json:"after,omitempty"`
	}
	cutChange struct {
		Name        string   `json:"name"`                                              // of the result
		How         string   `json:"change" schema:"appears vanishes worsens improves"` // the last two: it makes more or less of the requests fail than before
		Events      []string `json:"events"`
		Probability *float64 `json:"probability,omitempty" schema:"probability"`
		Failing     float64  `json:"failing" schema:"probability"` // share of the requests that fail while nothing else is wrong
		Before      *float64 `json:"failing_before,omitempty" schema:"probability"`
	}
)

// AddRange says by how much the downtime of a target changes, as far as the params are known.
func (d *Diff) AddRange(target string, r *model.Range) {
	for i := range d.Results {
		if c := &d.Results[i]; c.Name == target && c.Downtime != nil && *c.Downtime != 0 {
			c.Range = &changeRange{r.Low, r.High}
		}
	}
}

// AddDifference says by how much the unavailability of a target changes, where both versions were simulated with
// the same random numbers: that is known better than either of the two values.
func (d *Diff) AddDifference(target string, change model.Estimate) {
	for i := range d.Results {
		c := &d.Results[i]
		if c.Name != target || c.Before == nil || c.After == nil {
			continue
		}
		down := change.Value * model.Year
		c.Interval = &changeInterval{change.Low * model.Year, change.High * model.Year}
		if change.Low > 0 || change.High < 0 {
			c.How, c.Downtime = "changed", &down
		} else {
			c.Downtime = nil
			if c.How == "unchanged" {
				c.How = "unknown"
			}
		}
	}
}

// NewDiff compares two versions: the targets of the new one in its order, then
// those that are gone; requirements by their texts.
func NewDiff(before, after *Side, changes []Change) *Diff {
	side := func(s *Side) diffSide { return diffSide{s.Input, s.currency(), s.FaultTree} }
	d := &Diff{
		Header: Header{FormatVersion, "diff"}, Old: side(before), New: side(after),
		Changes: nonNil(changes), Results: []resultChange{}, Requirements: []requirementChange{}, Cuts: []cutChange{}, Failed: []string{},
	}
	for _, is := range after.Results {
		c := resultChange{target: is.target, How: "added", After: is.Measures.where(value.finite)}
		if was := before.ResultOf(is.Name); was != nil {
			c.Before = was.Measures.where(value.finite)
			c.compare(was.Measures, is.Measures, len(d.Changes) > 0)
		}
		d.Results = append(d.Results, c)
	}
	for _, was := range before.Results {
		if after.ResultOf(was.Name) == nil {
			d.Results = append(d.Results, resultChange{target: was.target, How: "removed", Before: was.Measures.where(value.finite)})
		}
	}
	d.requirements(before.Requirements, after.Requirements)
	for i := range before.Explanations {
		for k := range after.Explanations {
			if was, is := &before.Explanations[i], &after.Explanations[k]; was.Target.Name == is.Target.Name {
				d.cuts(is, was, "appears")
				d.cuts(was, is, "vanishes")
				d.changedCuts(was, is)
			}
		}
	}
	return d
}

func (c *resultChange) compare(was, is Measures, edited bool) {
	u, known := was.Find(model.Unavailability)
	v, both := is.Find(model.Unavailability)
	c.How = "unchanged"
	if !known && !both && edited {
		c.How = "unknown"
	}
	for _, m := range model.Measures() {
		if Moved(was, is, m) {
			c.How = "changed"
			break
		}
		if Hides(was, is, m, edited) {
			c.How = "unknown"
		}
	}
	if known && both && !vague(u) && !vague(v) {
		down := (v.Value - u.Value) * model.Year
		c.Downtime, c.Nines = &down, ifFinite(math.Log10(u.Value)-math.Log10(v.Value))
	}
}

// alike is the relative difference up to which figures are the same.
const alike = 1e-9

// Moved says whether a measure differs by more than its error, or its complement
// where that counts.
func Moved(was, is Measures, m model.Measure) bool {
	a, before := was.Find(m)
	b, after := is.Find(m)
	if !before || !after {
		return before != after
	}
	return moved(a, b) || m.NearOne() && moved(a.Not(), b.Not())
}

func moved(a, b model.Value) bool {
	if quantity.Bounded(a) || quantity.Bounded(b) {
		a, b = Ends(a), Ends(b)
		return a.Low > b.High || b.Low > a.High
	}
	return differ(a.Value, b.Value)
}

// Ends gives bounds to what has none.
func Ends(v model.Value) model.Value {
	if !quantity.Bounded(v) {
		v.Low, v.High = v.Value, v.Value
	}
	return v
}

func differ(x, y float64) bool { return math.Abs(x-y) > alike*max(math.Abs(x), math.Abs(y)) }

// Hides says whether a measure may have changed within its bounds. Those of the long
// run may be the same for two models, of which one is the other edited.
func Hides(was, is Measures, m model.Measure, edited bool) bool {
	a, before := was.Find(m)
	b, after := is.Find(m)
	if m.NearOne() {
		a, b = a.Not(), b.Not()
	}
	a, b = Ends(a), Ends(b)
	edited = edited && !m.TakesTime() && m != model.MTTF
	return before && after && (vague(a) || vague(b)) && (edited || differ(a.Low, b.Low) || differ(a.Value, b.Value) || differ(a.High, b.High))
}

// vague says whether the bounds of v are so wide that what is between them tells
// no change.
func vague(v model.Value) bool { return quantity.Bounded(v) && v.High-v.Low > 0.1*v.High }

// requirements pairs them by their texts.
func (d *Diff) requirements(before, after []requirement) {
	old := map[string]*requirement{}
	var gone []*requirement
	for i := range before {
		if was := &before[i]; old[was.required()] == nil { // what is required twice is required once
			old[was.required()] = was
			gone = append(gone, was)
		}
	}
	for i := range after {
		is := &after[i]
		c := requirementChange{Text: is.Text, Name: is.Name, How: "added", After: is}
		if was := old[is.required()]; was != nil {
			c.Before, c.How = was, "unchanged"
			if was.Status == model.Pass && is.Status != model.Pass {
				c.How = "breaks"
			} else if was.Status != model.Pass && is.Status == model.Pass {
				c.How = "repaired"
			}
			gone = slices.DeleteFunc(gone, func(r *requirement) bool { return r == was })
		}
		d.Requirements = append(d.Requirements, c)
	}
	for _, was := range gone {
		d.Requirements = append(d.Requirements, requirementChange{Text: was.Text, Name: was.Name, How: "removed", Before: was})
	}
}

// cuts adds the cut sets of one explanation that the other lacks. Where the
// other is too long to be listed, those that would be listed first.
func (d *Diff) cuts(of, other *model.Explanation, how string) {
	known := map[string]bool{}
	for _, c := range other.Cuts.Listed {
		known[cutKey(c)] = true
	}
	for _, s := range other.Singles { // all of them
		known[s.String()] = true
	}
	least := math.Inf(-1)
	listed := big.NewInt(int64(len(other.Cuts.Listed)))
	if n := len(other.Cuts.Listed); n > 0 && (other.Cuts.Count == nil || other.Cuts.Count.Cmp(listed) != 0) {
		least = other.Cuts.Listed[n-1].Probability
	}
	for _, c := range of.Cuts.Listed {
		if !known[cutKey(c)] && (c.Probability > least || math.IsInf(least, -1)) {
			d.Cuts = append(d.Cuts, cutChange{of.Target.Name, how, eventNames(c.Events), ifFinite(c.Probability), c.Failing, nil})
		}
	}
}

// changedCuts adds the cut sets of both versions that make another share of the
// requests fail.
func (d *Diff) changedCuts(was, is *model.Explanation) {
	before := map[string]float64{}
	for _, c := range was.Cuts.Listed {
		before[cutKey(c)] = c.Failing
	}
	for _, c := range is.Cuts.Listed {
		failing, known := before[cutKey(c)]
		if !known || math.Abs(c.Failing-failing) < leastFailing {
			continue
		}
		how := "worsens"
		if c.Failing < failing {
			how = "improves"
		}
		d.Cuts = append(d.Cuts, cutChange{is.Target.Name, how, eventNames(c.Events), ifFinite(c.Probability), c.Failing, &failing})
	}
}

// leastFailing is the share of the requests by which a cut set must change. That of bad
// deploys moves a little with their number.
const leastFailing = 0.01

func cutKey(c model.Cut) string {
	names := eventNames(c.Events)
	slices.Sort(names)
	return strings.Join(names, "\x00")
}

// headline tells the worst, or else the best, and what becomes of requirements.
func (d *Diff) headline() (text string, worse, better bool) {
	var parts []string
	if d.Old.File == "" {
		parts = append(parts, "a new model")
	} else if c := d.extreme(1); c != nil {
		worse = c.notable()
		parts = append(parts, d.loss(c, "loses"))
	} else if c := d.extreme(-1); c != nil {
		better = c.notable()
		parts = append(parts, d.loss(c, "gains"))
	} else {
		parts = append(parts, d.still())
	}
	if price := d.price(); price != "" {
		parts = append(parts, price)
	}
	counts := map[string]int{}
	for _, c := range d.Requirements {
		if c.How == "added" && c.After.Status != model.Pass {
			counts["new"]++
		}
		counts[c.How]++
	}
	if n := counts["breaks"]; n > 0 {
		worse = true
		parts = append(parts, plural(n, "%d requirement breaks", "%d requirements break"))
	}
	if n := counts["new"]; n > 0 {
		worse = true
		parts = append(parts, plural(n, "%d new requirement does not hold", "%d new requirements do not hold"))
	}
	if n := counts["repaired"]; n > 0 {
		better = true
		parts = append(parts, plural(n, "%d requirement holds now", "%d requirements hold now"))
	}
	return strings.Join(parts, ", "), worse, better
}

// price says how much more or less it costs, and from which price of an hour of downtime on that pays; "" where nothing is known to change.
func (d *Diff) price() string {
	best, more := 0.0, 0.0 // downtime that it saves where it saves most
	money := func(x float64) string { return strings.TrimSpace(quantity.Money(x) + " " + d.New.Currency) }
	for i := range d.Results {
		c := &d.Results[i]
		was, is := c.Before, c.After
		before, priced := was.Find(model.RunningCost)
		after, still := is.Find(model.RunningCost)
		if !priced || !still {
			continue
		}
		if more = after.Value - before.Value; c.Downtime != nil {
			best = max(best, -*c.Downtime)
		}
	}
	switch {
	case quantity.Money(math.Abs(more)) == "0":
		return ""
	case more < 0:
		return "for " + money(-more) + " less a month"
	case best > 0:
		return fmt.Sprintf("for %s more a month: pays from %s an hour", money(more), money(rounded(more*model.Year/model.Month/(best/3600))))
	}
	return "for " + money(more) + " more a month"
}

// still says that no downtime changes by a known amount, and what is known.
func (d *Diff) still() string {
	ways := map[string]bool{}
	hidden := false
	for i := range d.Results {
		c := &d.Results[i]
		ways[c.How] = true
		if c.Before == nil || c.After == nil || c.Downtime != nil || c.How == "unchanged" {
			continue
		}
		if was, is := c.Before, c.After; was.text(model.Availability) != "" && is.text(model.Availability) != "" && Moved(was, is, model.Availability) {
			return fmt.Sprintf("availability of %s changes (%s → %s)", chart.Clean(c.Name), was.text(model.Availability), is.text(model.Availability))
		}
		hidden = true
	}
	switch {
	case hidden:
		return "whether availability changes is not known"
	case ways["changed"] || ways["added"] || ways["removed"]:
		return "no availability changes"
	case ways["unknown"]:
		return "no measure is known to change"
	}
	return "no measure changes"
}

// nearlyMost is the part of the largest change from which one is as large.
const nearlyMost = 0.99

// extreme is the first target with about the largest change of its downtime of
// that sign, nil if there is none.
func (d *Diff) extreme(sign float64) *resultChange {
	most := 0.0
	for _, c := range d.Results {
		if c.How == "changed" && c.Downtime != nil {
			most = max(most, *c.Downtime*sign)
		}
	}
	return lists.Find(d.Results, func(c resultChange) bool {
		return most > 0 && c.How == "changed" && c.Downtime != nil && *c.Downtime*sign >= nearlyMost*most
	})
}

// notable says whether a change of the downtime shows in three digits.
func (c *resultChange) notable() bool {
	if c.Before == nil || c.After == nil || c.Downtime == nil {
		return true
	}
	u, v := c.Before[model.Unavailability].Value, c.After[model.Unavailability].Value
	return math.Abs(u-v) >= 0.0005*max(u, v)
}

// loss tells what becomes of a target.
func (d *Diff) loss(c *resultChange, verb string) string {
	was, is := c.Before, c.After
	if !c.notable() {
		return "hardly any change"
	}
	if d.New.FaultTree {
		return fmt.Sprintf("%s %s (%s → %s)", chart.Clean(c.Name), map[string]string{"loses": "becomes likelier", "gains": "becomes less likely"}[verb],
			was.text(model.Unavailability), is.text(model.Unavailability))
	}
	return fmt.Sprintf("%s: %s %s downtime a year (%s → %s)", chart.Clean(c.Name), c.change(model.Downtime)(math.Abs(*c.Downtime)), map[string]string{"loses": "more", "gains": "less"}[verb],
		was.text(model.Availability), is.text(model.Availability))
}

// Broken lists the requirements that held and do not any more, and if wanted those that are new and do not hold.
func (d *Diff) Broken(added bool) []string {
	broken := lists.Filter(d.Requirements, func(c requirementChange) bool {
		return c.How == "breaks" || added && c.How == "added" && c.After.Status != model.Pass
	})
	return lists.Map(broken, func(c requirementChange) string { return required(c.Text, c.Name) })
}

// NewSingles lists what takes a target down by itself and did not before, or makes
// more of the requests fail than before.
func (d *Diff) NewSingles() []string {
	singles := lists.Filter(d.Cuts, func(c cutChange) bool { return (c.How == "appears" || c.How == "worsens") && len(c.Events) == 1 })
	return lists.Map(singles, func(c cutChange) string { return chart.Clean(c.Events[0] + " of " + c.Name) })
}

// markdown writes a comment for a pull request: the headline, what it does, and
// all else folded away.
func (d *Diff) markdown() string {
	var b strings.Builder
	text, worse, better := d.headline()
	sign := "➖"
	switch {
	case worse:
		sign = "📉"
	case better:
		sign = "📈"
	}
	fmt.Fprintf(&b, "### %s %s\n\n%s\n", sign, escape(text), escape(d.names()))
	for _, text := range d.Failed {
		fmt.Fprintf(&b, "\n**failed: %s**\n", escape(text))
	}
	if d.Note != "" {
		fmt.Fprintf(&b, "\n%s\n", escape(d.Note))
	}
	d.effect().markdown(&b)
	markdownRequirements(&b, "", d.turned())
	if text := d.failing(); text != "" {
		fmt.Fprintf(&b, "\n%s\n", escape(text))
	}
	if len(d.Changes) > 0 {
		b.WriteString("\n<details><summary>What changed</summary>\n\n```diff\n")
		for _, c := range d.Changes {
			if c.How == "changed" {
				fmt.Fprintf(&b, "@@ %s @@\n", fenced(c.heading()))
			}
			for _, line := range c.Lines {
				fmt.Fprintln(&b, fenced(line))
			}
		}
		b.WriteString("```\n\n</details>\n")
	}
	for _, p := range []table{d.others(), d.cutSets()} {
		if p.caption == nil {
			continue
		}
		fmt.Fprintf(&b, "\n<details><summary>%s</summary>\n", escape(strings.Join(p.caption, " ")))
		p.caption = nil
		p.markdown(&b)
		b.WriteString("\n</details>\n")
	}
	return b.String()
}
