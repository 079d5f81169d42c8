package report

import (
	"cmp"
	"fmt"
	"math"
	"math/big"
	"slices"
	"strings"

	"github.com/charmbracelet/lipgloss"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/model"
)

// Limits of the list of causes in a text.
const (
	maxCauses    = 8
	leastShare   = 0.001
	fewTargets   = 3
	maxNameWidth = 32
)

// A budgetLine is one line of a budget: one entry, alike parts with equal shares, or
// all entries of a kind.
type budgetLine struct {
	model.Cost // the first, with the share and the downtime of all
	entries    []model.Cost
}

// kinds name the causes that are told together where there are fewAlike and more.
var kinds = map[string]string{
	"deploys": "deploys of %d services", "itself": "%d services themselves", "takeover": "takeovers of %d groups", "link": "%d links",
	"partition": "%d partitions",
}

const fewAlike = 3

// causes lists what a budget consists of, the largest first: causes of the same kind
// in one line where there are too many to list them, unless each is wanted. What is
// left is the rest, if it matters.
func causes(budget []model.Cost, each bool) (list []budgetLine, rest budgetLine) {
	matter := func(list []budgetLine) int {
		small := slices.IndexFunc(list, func(c budgetLine) bool { return c.Share < leastShare })
		if small < 0 {
			return len(list)
		}
		return max(small, 1)
	}
	list = lines(budget, false)
	if !each && matter(list) > maxCauses+1 {
		if kinds := lines(budget, true); matter(kinds) > 1 {
			list = kinds
		}
	}
	keep := matter(list)
	if !each && keep > maxCauses+1 {
		keep = maxCauses
	}
	for _, c := range list[keep:] {
		for _, entry := range c.entries {
			rest.add(entry)
		}
	}
	if rest.Share < leastShare {
		rest = budgetLine{}
	}
	return list[:keep], rest
}

// lines puts the members of an array together that cost the same, and causes of the
// same kind if that is wanted.
func lines(budget []model.Cost, byKind bool) (list []budgetLine) {
	type kind struct {
		own   bool
		cause string
	}
	type line struct {
		kind
		name, share string
	}
	alike := map[kind]int{}
	for _, c := range budget {
		alike[kind{c.Own, c.Cause}]++
	}
	index := map[line]int{}
	for _, c := range budget {
		key := line{kind: kind{c.Own, c.Cause}}
		if !byKind || kinds[c.Cause] == "" || alike[key.kind] < fewAlike {
			key.name = together(c.Name, c.Cause)
			if c.Cause != "maintenance" {
				key.share = quantity.Number(c.Share)
			}
		}
		i, seen := index[key]
		if !seen {
			i = len(list)
			index[key] = i
			list = append(list, budgetLine{Cost: c})
			list[i].Share, list[i].Down = 0, 0
		}
		list[i].add(c)
	}
	rounded := func(c budgetLine) float64 { return math.Round(1e9 * c.Share) }
	slices.SortStableFunc(list, func(a, b budgetLine) int { return cmp.Compare(rounded(b), rounded(a)) })
	return list
}

func (c *budgetLine) add(entry model.Cost) {
	c.entries = append(c.entries, entry)
	c.Share += entry.Share
	c.Down += entry.Down
}

// together is what alike causes have in common: members of arrays their name, what
// a maintenance takes out that of the maintenance, links nothing.
func together(name, cause string) string {
	switch cause {
	case "link":
		return name
	case "maintenance":
		name, _, _ = strings.Cut(name, " of ")
		return name
	}
	return model.Unindexed(name)
}

// common is the name that alike parts share, with the indexes that are the same.
func common(entries []model.Cost) string {
	name := model.Array(chart.Clean(entries[0].Name))
	if slices.ContainsFunc(entries, func(c model.Cost) bool { return model.Array(chart.Clean(c.Name)) != name }) {
		return model.Unindexed(name)
	}
	return name
}

// label names a cause as it is shown.
func (c budgetLine) label() string {
	name := chart.Clean(c.Name)
	if n := len(c.entries); n > 1 && kinds[c.Cause] != "" {
		return fmt.Sprintf(kinds[c.Cause], n)
	} else if c.Cause == "maintenance" {
		name = together(name, c.Cause)
	} else if n > 1 {
		name = fmt.Sprintf("%s x %d", common(c.entries), n)
	}
	if lipgloss.Width(name) > maxNameWidth {
		name = string([]rune(name)[:maxNameWidth-1]) + "…"
	}
	return model.Event{Name: name, Cause: c.Cause}.String()
}

// budgets break down the downtime of results, and say whether services were
// left out since there are many. Where parts stay down for good, or all downtime
// has one cause, there is nothing to tell.
func (r *Report) budgets() (all []table, leftOut bool) {
	if r.Unrepaired {
		return nil, false
	}
	for i := range r.Results {
		res := &r.Results[i]
		list, rest := causes(lists.Map(res.Budget, func(c cost) model.Cost {
			return model.Cost{Name: c.Name, Cause: c.Cause, Own: c.Own, Share: c.Share, Down: orElse(c.Downtime, math.NaN())}
		}), r.Each)
		if len(list) < 2 {
			continue
		}
		if !r.detailed(res) {
			leftOut = true
			continue
		}
		t := table{caption: []string{res.label() + ":", "where the unavailability comes from"}, align: "lrrl", head: []string{"CAUSE", "PROBABILITY", "SHARE", "ORIGIN"}, plain: true}
		wide := false // so that it is not known what the shares are of
		if !r.FaultTree {
			t.head[1] = "DOWN/YEAR"
			down := res.Measures.text(model.Downtime)
			t.caption[1] = fmt.Sprintf("where the %s of downtime a year comes from", down)
			if down == "" {
				t.caption[1] = "where the downtime comes from"
			}
			wide = down == "" || strings.Contains(down, " – ") || strings.HasPrefix(down, "<")
		}
		for _, c := range list {
			row := []string{c.label(), r.amount(c), fmt.Sprintf("%7s", percent(c.Share)), ""} // the same width in all tables
			if res.Kind == "service" {
				row[3] = origin(c)
			}
			if wide {
				row[1] = ""
			}
			t.rows, t.bars = append(t.rows, row), append(t.bars, c.Share/list[0].Share)
		}
		if n := len(rest.entries); n > 0 {
			t.after = []string{fmt.Sprintf("%d more: %s, %s", n, r.amount(rest), percent(rest.Share))}
			if wide {
				t.after[0] = fmt.Sprintf("%d more: %s", n, percent(rest.Share))
			}
		}
		all = append(all, t.narrow())
	}
	return all, leftOut
}

// detailed says whether a result is shown with all that is known of it: not
// a service among many, unless it was asked for.
func (r *Report) detailed(res *Result) bool {
	return res.Kind == "system" || r.Selected || len(r.Results) <= fewTargets
}

// amount writes the downtime of a cause in a year, of a fault tree its part of
// the probability.
func (r *Report) amount(c budgetLine) string {
	if r.FaultTree {
		return quantity.Number(c.Down / model.Year)
	}
	return quantity.Duration(c.Down)
}

// full is the name of a target with its title.
func full(t model.Target) string {
	if t.Title == "" {
		return chart.Clean(t.Name)
	}
	return chart.Clean(t.Name + " (" + t.Title + ")")
}

func origin(c budgetLine) string {
	if c.Own {
		return "own"
	}
	return "inherited"
}

// percent writes a share of a whole with one decimal.
func percent(share float64) string {
	if share > 0 && share < 0.0005 {
		return "< 0.1 %"
	}
	return fmt.Sprintf("%.1f %%", 100*share)
}

// jointCutSets lists the cut sets of two events and more, alike ones together.
func (v subject) jointCutSets() table {
	c := &v.Cuts
	switch {
	case v.Down == 0 || v.dead():
		return table{}
	case c.Count == nil:
		return table{caption: []string{"There are too many minimal cut sets to count"}}
	}
	p := table{caption: []string{v.number()}, head: []string{"", "PROBABILITY", v.downHead(), "REQUESTS"}, align: "lrrr", after: v.sums()}
	if v.odds() {
		p.head[1], p.head[2] = "EACH", "TOGETHER"
	}
	all := c.Count.Cmp(big.NewInt(int64(len(v.Singles)+len(c.Joint)))) <= 0
	least := leastShare
	if v.odds() {
		least = leastCut
	}
	for _, k := range gather(c.Joint) {
		together := k.probability * float64(k.count)
		if !v.odds() { // a time, in which some of the requests may be answered
			together *= k.failing
		}
		if len(p.rows) == v.Rows {
			break
		} else if !v.All && together < least*v.Down {
			continue
		}
		// of those as likely as the last that is known there may be more
		k.more = !all && quantity.Number(k.probability) == quantity.Number(c.Joint[len(c.Joint)-1].Probability)
		row := []string{k.text(), "", v.down(together), hits(k.failing)}
		if !math.IsNaN(together) {
			row[1] = quantity.Significant(k.probability, 2)
			if !v.odds() { // of all of them, as the time beside it
				row[1] = quantity.Significant(k.probability*float64(k.count), 2)
			}
		}
		if k.more {
			row[2] = "> " + row[2]
			if !v.odds() {
				row[1] = "> " + row[1]
			}
		}
		p.rows = append(p.rows, row)
	}
	switch one := c.Count.Cmp(big.NewInt(1)) == 0; {
	case len(p.rows) == 0 || one:
	case len(v.Singles) > 0:
		p.caption = []string{p.caption[0] + ".", "Most likely of the rest:"}
	default:
		p.caption = []string{p.caption[0] + ".", "Most likely:"}
	}
	return p.narrow()
}

// number says how many cut sets there are.
func (v subject) number() string {
	c := &v.Cuts
	text := many(c.Count, "minimal cut set")
	if c.Order > 0 {
		text += " of up to " + plural(c.Order, "1 event", "%d events")
	}
	switch singles := len(v.Singles); {
	case singles == 0:
	case c.Count.Cmp(big.NewInt(int64(singles))) == 0:
		text += plural(singles, ", a single event", ", all single events")
	default:
		text += plural(singles, ", 1 of them a single event", ", %d of them single events")
	}
	return text
}

func many(n *big.Int, what string) string {
	if n.Cmp(big.NewInt(1)) != 0 {
		what += "s"
	}
	return n.String() + " " + what
}

// sums compares what the cut sets add up to with the exact probability, for who
// asks for cut sets.
func (v subject) sums() (lines []string) {
	c := &v.Cuts
	if math.IsNaN(v.Down) || c.Coherent && c.Order == 0 && c.Count.Cmp(big.NewInt(1)) == 0 {
		return nil
	}
	if v.All {
		line := "they add up to " + quantity.Significant(c.Sum, 4)
		if !math.IsNaN(c.Bound) {
			line += ", 1 - Π(1 - p) is " + quantity.Significant(c.Bound, 4)
		}
		exactly := ", exactly it is "
		if some := func(c model.Cut) bool { return hits(c.Failing) != "" }; slices.ContainsFunc(c.Listed, some) || slices.ContainsFunc(c.Joint, some) {
			exactly = "; the share of requests that fail is "
		}
		lines = append(lines, line+exactly+quantity.Significant(v.Down, 4))
	}
	if !c.Coherent {
		text := "a failure can also bring it up again: these are the cut sets of its coherent hull"
		if c.Primes != nil {
			text += fmt.Sprintf(", and it has %v prime implicants", c.Primes)
		}
		lines = append(lines, text)
	}
	return lines
}

// paths lists the minimal path sets that were asked for.
func (v subject) paths() table {
	c := &v.Cuts
	if c.Paths == nil {
		return table{}
	}
	p := table{caption: []string{many(c.Paths, "minimal path set") + ".", "Most likely:"}, head: []string{"", "PROBABILITY"}, align: "lr"}
	for _, path := range c.Works {
		p.rows = append(p.rows, []string{chart.Clean(strings.Join(eventNames(path.Parts), " + ")), shareIfKnown(path.Probability)})
	}
	return p.narrow()
}

// A kind is a number of cut sets that are alike but for the indexes of their
// parts.
type kind struct {
	first       string // the events of the first of them
	general     string // their events without indexes
	array       string // the array that all events are of, "" if there are several
	size        int    // events of each
	members     map[string]bool
	probability float64 // of each
	failing     float64 // share of the requests that each makes fail
	count       int
	more        bool // there may be more of them
}

// text tells which cut sets they are.
func (k kind) text() string {
	switch {
	case k.more:
		return fmt.Sprintf("%s, in %d ways or more", k.general, k.count)
	case k.count == 1:
		return k.first
	case k.array != "" && new(big.Int).Binomial(int64(len(k.members)), int64(k.size)).Cmp(big.NewInt(int64(k.count))) == 0:
		return fmt.Sprintf("any %d of %s x %d", k.size, k.array, len(k.members))
	}
	return fmt.Sprintf("%s, in %d ways", k.general, k.count)
}

// gather puts cut sets together that are alike.
func gather(cuts []model.Cut) []kind {
	var kinds []kind
	index := map[string]int{}
	for _, c := range cuts {
		var general []string // names without indexes, each once
		counts := map[string]int{}
		for _, e := range c.Events {
			e.Name = together(e.Name, e.Cause)
			name := chart.Clean(e.String())
			if counts[name]++; counts[name] == 1 {
				general = append(general, name)
			}
		}
		k := kind{probability: c.Probability, failing: c.Failing, size: len(c.Events), first: chart.Clean(strings.Join(eventNames(c.Events), " + ")), members: map[string]bool{}}
		if len(general) == 1 {
			k.array = general[0]
		}
		for i, name := range general {
			if counts[name] > 1 {
				general[i] = fmt.Sprintf("%d of %s", counts[name], name)
			}
		}
		k.general = strings.Join(general, " + ")
		key := k.general + quantity.Number(c.Probability) + hits(c.Failing)
		i, known := index[key]
		if !known {
			i = len(kinds)
			index[key], kinds = i, append(kinds, k)
		}
		kinds[i].count++
		for _, member := range eventNames(c.Events) {
			kinds[i].members[member] = true
		}
	}
	return kinds
}

// sure says how sure the downtime of the results is that are shown in detail.
func (r *Report) sure() (t table) {
	for _, res := range r.Results {
		if down := res.Measures[model.Downtime]; down.Range != nil && r.detailed(&res) {
			t.after = append(t.after, fmt.Sprintf("%s: %s of downtime a year; %s to %s as far as the params are known",
				res.label(), quantity.Duration(down.Value), quantity.Duration(down.Range.P5), quantity.Duration(down.Range.P95)))
		}
	}
	return t
}

// sensitivity tells which params decide how sure the downtime is.
func (v subject) sensitivity() table {
	t := table{align: "llrr", head: []string{"", "", "IF LOW", "IF HIGH"}}
	effect := func(s model.Sensitivity) float64 { return math.Abs(s.High - s.Low) }
	for i, s := range v.Sensitivity {
		if i == maxCauses || effect(s) < leastGain*effect(v.Sensitivity[0]) {
			break
		}
		t.rows = append(t.rows, []string{s.Param.Declared, chart.Clean(s.Param.Text), v.down(s.Low), v.down(s.High)})
		t.bars = append(t.bars, effect(s)/effect(v.Sensitivity[0]))
	}
	caption := "What decides how sure that is"
	if down, _ := v.Find(model.Downtime); down.Range != nil {
		caption = fmt.Sprintf("%s to %s of downtime, as far as the params are known. What decides it", quantity.Duration(down.Range.Low), quantity.Duration(down.Range.High))
	}
	return t.under(caption)
}
