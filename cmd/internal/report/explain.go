package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/model"
)

// An Explained is what explain has found out.
type Explained struct {
	Report
	Explanations []model.Explanation
	Helpers      []string        // services that those need, and which are not explained
	Verdicts     []model.Verdict // of the requirements that something survives
	Columns      []string        // importance measures to show
	Rows         int             // most rows of a list of cut sets
	All          bool            // also list cut sets that hardly matter
}

// Limits of the lists in a text.
const (
	mostChanges = 8
	leastGain   = 0.001 // of the downtime
	leastCut    = 1e-5  // of the downtime
	mostNames   = 5
	mostAlike   = 4 // targets of which the same is said
)

// tables explain one target.
func (r *Explained) tables(x *model.Explanation) []table {
	v := subject{r, x}
	if x.Spread != nil {
		list := []table{v.summary()}
		if x.Budget != nil {
			list = append(list, v.causes())
		}
		if len(x.Spread.Causes) > 0 {
			list = append(list, beginsAndEnds("What begins and ends its outages", newDistributions(x.Spread)))
		}
		return list
	}
	list := []table{v.summary(), v.causes(), v.sensitivity(), v.jointCutSets(), v.paths(), v.losses(), v.overloads(), v.changes(), v.importance()}
	return slices.DeleteFunc(list, func(p table) bool { return p.caption == nil })
}

// A subject is one target of a report.
type subject struct {
	*Explained
	*model.Explanation
}

// odds says whether the target is explained by probabilities, not by time: that
// of a fault tree, or of having failed by the end of a mission.
func (v subject) odds() bool { return v.FaultTree || v.At > 0 }

// down writes a probability of being down, as time a year where it is one; "" if
// it is not known.
func (v subject) down(p float64) string {
	switch {
	case v.odds():
		return shareIfKnown(model.ProbOf(p))
	case math.IsNaN(p):
		return ""
	}
	return quantity.Duration(p * v.Target.Year())
}

// shareIfKnown writes a probability, "" if it is not known.
func shareIfKnown(p model.Prob) string {
	if math.IsNaN(p.P) {
		return ""
	}
	return quantity.Share(p)
}

func (v subject) downHead() string {
	if v.odds() {
		return "PROBABILITY"
	}
	return "DOWN/YEAR"
}

func (v subject) find(m model.Measure) string { return quantity.Of(&v.Result, m) }

// summary says in a sentence how it is, and whether anything takes it down by
// itself.
func (v subject) summary() table {
	name := full(v.Target)
	var p table
	switch {
	case math.IsNaN(v.Down) && v.find(model.Availability) == "":
		p.caption = []string{name + ": how often it is down is not known"}
	case math.IsNaN(v.Down):
		p.caption = []string{name + ":", v.find(model.Availability) + ",", v.find(model.Downtime) + " of downtime a year"}
	case v.FaultTree:
		p.caption = []string{name, "has the probability " + quantity.Share(model.ProbOf(v.Down))}
	case v.At > 0 && someAnswered(v.Explanation):
		p.caption = []string{name + ":", "at " + quantity.Period(v.At) + " a request fails", "with a probability of " + quantity.Share(model.ProbOf(v.Down))}
	case v.At > 0:
		p.caption = []string{name, "has failed by " + quantity.Period(v.At), "with a probability of " + quantity.Share(model.ProbOf(v.Down))}
	case v.Down == 0:
		p.caption = []string{name + " is never down"}
	default:
		p.caption = []string{name + ":", v.find(model.Availability) + ",", v.find(model.Nines) + " nines,", v.find(model.Downtime) + " of downtime a year"}
		if outages, ok := v.Find(model.Outages); ok && outages.Value > 0 {
			p.caption[3] += ";"
			var length []string // unknown where a part is known by a probability alone
			if mean := v.find(model.MeanOutage); mean != "" {
				length = []string{"of " + mean}
			}
			if every := model.Year / outages.Value; every > 10*model.Year && !math.IsInf(every, 1) && outages.Method == model.Exact {
				p.caption = append(append(append(p.caption, "one outage"), length...), "every "+quantity.Duration(every))
			} else {
				p.caption = append(append(p.caption, v.find(model.Outages)+" outages"), length...)
				// There may be times in an outage in which some requests are answered. One that lasts may be complete several times.
				complete, known := v.Find(model.CompleteOutages)
				partial := known && complete.Method == model.Exact && math.Abs(complete.Value-outages.Value) > 0.001*outages.Value
				if partial && complete.Value < 0.001*outages.Value {
					p.caption = append(p.caption, "on average,", "hardly any of them complete")
				} else if partial {
					p.caption = append(p.caption, "on average,", "complete "+quantity.Number(complete.Value)+" times a year")
				}
			}
		}
	}
	if v.Down != 0 && v.Spread == nil {
		p.after = append(p.after, v.singlePoints())
	}
	return p
}

// summarized says whether a measure is told in a summary.
func summarized(m model.Measure) bool {
	return slices.Contains([]model.Measure{model.Availability, model.Unavailability, model.Nines, model.Downtime, model.Outages, model.MeanOutage}, m)
}

// someAnswered says whether something that takes the target down leaves it some of the requests.
func someAnswered(x *model.Explanation) bool {
	return slices.ContainsFunc(x.Cuts.Listed, func(c model.Cut) bool { return hits(c.Failing) != "" })
}

// singlePoints says how many things take the target down by themselves, and how
// much of its downtime they cause.
func (v subject) singlePoints() string {
	if v.dead() {
		return "It takes no failure: as it is described some requests always fail."
	}
	if len(v.Singles) == 0 {
		return "No single point of failure."
	}
	if s := lists.Find(v.Singles, func(s model.Single) bool { return s.Cause == "module" }); s != nil {
		return "Which parts of " + chart.Clean(s.Name) + " take it down is not told: they have too many states."
	}
	text := plural(len(v.Singles), "1 single point of failure (●)", "%d single points of failure (●)")
	if v.Budget == nil {
		return text + "."
	}
	share := 0.0
	for _, c := range v.Budget {
		if _, single := v.failing(c.Name, c.Cause); single {
			share += c.Share
		}
	}
	if share == 0 { // such as takeovers, in the long run of what nobody repairs
		return text + "."
	}
	part := percent(share)
	if share > 0.9995 {
		part = "all"
	}
	of := "downtime"
	if v.odds() {
		of = "failures"
	}
	text = fmt.Sprintf("%s %s %s of the %s.", text, plural(len(v.Singles), "causes", "cause"), part, of)
	partial := len(lists.Filter(v.Singles, func(s model.Single) bool { return hits(s.Failing) != "" }))
	only := "only some of the requests fail."
	if !v.odds() {
		only = "only some of the requests fail; downtime counts only those."
	}
	switch {
	case partial == 0:
	case partial < len(v.Singles):
		text += fmt.Sprintf(" With %d of them ", partial) + only
	default:
		text += plural(partial, " With it ", " With each of them ") + only
	}
	return text
}

// hits writes the share of the requests that something makes fail, "" for all of them.
func hits(failing float64) string {
	if failing >= 1-model.UpTolerance {
		return ""
	}
	return quantity.ShortShare(model.ProbOf(failing))
}

// dead says whether the target is down with nothing failed: what it needs can
// never be, such as a way where there is no link.
func (v subject) dead() bool { return len(v.Cuts.Listed) == 1 && len(v.Cuts.Listed[0].Events) == 0 }

// failing is the share of the requests that a cause makes fail by itself, in the
// worst of its ways, and whether it makes any fail.
func (v subject) failing(name, cause string) (share float64, single bool) {
	for _, s := range v.Singles {
		if s.Name == name && s.Cause == cause {
			share, single = max(share, s.Failing), true
		}
	}
	return share, single
}

// alone is failing for all that a line of the budget stands for: whether each of them
// makes requests fail by itself, and the share that the worst of them does.
func (v subject) alone(c budgetLine) (share float64, single bool) {
	for _, entry := range c.entries {
		failing, single := v.failing(entry.Name, entry.Cause)
		if !single {
			return 0, false
		}
		share = max(share, failing)
	}
	return share, true
}

// causes tells where the downtime comes from, single points of failure
// marked; without a division of it, the single points alone.
func (v subject) causes() table {
	if v.Budget == nil {
		p := table{align: "lrrl", head: []string{"", v.downHead(), "REQUESTS", ""}}
		for i, s := range v.Singles {
			if i == maxCauses {
				p.after = append(p.after, fmt.Sprintf("%d more", len(v.Singles)-i))
				break
			}
			p.rows = append(p.rows, []string{"● " + chart.Clean(s.String()), v.down(s.Probability * s.Failing), hits(s.Failing), v.place(s.Pos)})
		}
		return p.under("Single points of failure")
	}
	p := table{align: "lrrrrll", head: []string{"", v.downHead(), "SHARE", "OUTAGES/YEAR", "REQUESTS", "", ""}}
	list, rest := causes(v.Budget, v.Each)
	for _, c := range list {
		mark, some := "", ""
		if failing, single := v.alone(c); single {
			mark, some = "● ", hits(failing)
		} else if len(v.Singles) > 0 {
			mark = "  "
		}
		p.bars = append(p.bars, c.Share/list[0].Share)
		row := []string{mark + c.label(), v.down(c.Share * v.Down), percent(c.Share), "", some, v.place(c.Pos), ""}
		begins := 0.0
		for _, entry := range c.entries {
			i := slices.IndexFunc(v.Importance, func(i model.Importance) bool { return i.Name == entry.Name && i.Cause == entry.Cause && !i.Mode })
			if i >= 0 && v.Importance[i].Outages > 0 { // or it only makes those longer that others begin
				begins += v.Importance[i].Outages
			}
			if entry.Pos.Line != c.Pos.Line {
				row[5] = ""
			}
		}
		if begins > 0 {
			rate, _ := v.Find(model.Outages)
			row[3] = quantity.Number(rate.Value * begins)
		}
		if v.Target.Kind == "service" {
			row[6] = origin(c)
		}
		p.rows = append(p.rows, row)
	}
	if n := len(rest.entries); n > 0 {
		p.after = append(p.after, fmt.Sprintf("%d more: %s, %s", n, v.down(rest.Share*v.Down), percent(rest.Share)))
	} else if names := v.unlisted(list); names != nil {
		p.after = append(p.after, "● "+chart.Clean(strings.Join(lists.Few(names, mostNames), ", "))+": < 0.1 %") // leastShare
	}
	return p.under("Where it comes from")
}

// unlisted names the single points of failure that cost too little to be in a list of causes.
func (v subject) unlisted(list []budgetLine) []string {
	var names []string
	for _, s := range v.Singles {
		listed := slices.ContainsFunc(list, func(c budgetLine) bool {
			return slices.ContainsFunc(c.entries, func(c model.Cost) bool { return c.Name == s.Name && c.Cause == s.Cause })
		})
		if name := s.String(); !listed && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// place is a line of the model, or of a file that it uses.
func (r *Report) place(pos model.Pos) string {
	switch {
	case pos.Line == 0:
		return ""
	case pos.File != r.File && !r.FaultTree:
		return chart.Clean(fmt.Sprintf("%s:%d", pos.File, pos.Line))
	}
	return fmt.Sprintf("line %d", pos.Line)
}

// losses tells what happens while one domain is down; members of an array, one
// after the other, that have the same fate share a row.
func (v subject) losses() table {
	p := table{align: "ll"}
	from := ""
	for _, l := range v.Losses {
		fate := "DOWN"
		if l.Answered > 0 {
			fate = quantity.Share(model.ProbOf(l.Answered).Not()) + " of its requests fail"
		}
		switch {
		case l.Up && l.Answered < 1-1e-9:
			fate = fmt.Sprintf("stays up, answers %s of its requests", quantity.Share(model.ProbOf(l.Answered)))
		case l.Up:
			fate = "stays up"
		case len(l.Inside) > 0 && len(l.Alone) > 0:
			fate += ", with " + strings.Join(lists.Few(l.Alone, mostNames), ", ")
		case len(l.Inside) > 0:
			fate += ", with " + strings.Join(lists.Few(l.Inside, mostNames), ", ")
		}
		name, fate, last := chart.Clean(l.Domain.Name), chart.Clean(fate), len(p.rows)-1
		if last >= 0 && p.rows[last][1] == fate && model.Array(from) == model.Array(name) {
			p.rows[last][0] = from + " to " + name
			continue
		}
		from = name
		p.rows = append(p.rows, []string{name, fate})
	}
	return p.under("If one domain fails")
}

// importance lists the measures that were asked for.
func (v subject) importance() table {
	p := table{head: append([]string{""}, lists.Map(v.Columns, strings.ToUpper)...), align: "l" + strings.Repeat("r", len(v.Columns))}
	for _, i := range v.Importance {
		row := []string{chart.Clean(i.String())}
		if i.Mode {
			row[0] = "  " + chart.Clean(i.How)
		}
		for _, c := range v.Columns {
			text := ""
			if x := importanceOf(c).of(&i); math.IsInf(x, 1) {
				text = "∞"
			} else if !math.IsNaN(x) {
				text = quantity.Number(x)
			}
			row = append(row, text)
		}
		p.rows = append(p.rows, row)
	}
	if len(v.Columns) == 0 {
		p.rows = nil
	}
	return p.under("Importance")
}

// An importance is one measure of it.
type importance struct {
	name    string // as --importance knows it
	meaning string // below a chart
	of      func(*model.Importance) float64
}

// importances are all of them. To add one, write its row.
var importances = []importance{
	{"birnbaum", "Birnbaum importance: P(down) while it is not as it should be, less P(down) while it is",
		func(i *model.Importance) float64 { return i.Birnbaum }},
	{"criticality", "criticality: probability that it is down and decides, given that the system is down",
		func(i *model.Importance) float64 { return i.Criticality }},
	{"fv", "Fussell-Vesely importance: the share of P(down) that would go if it never failed",
		func(i *model.Importance) float64 { return i.FussellVesely }},
	{"raw", "risk achievement worth: P(down) is so many times as large while it is not as it should be",
		func(i *model.Importance) float64 { return i.RAW }},
	{"rrw", "risk reduction worth: P(down) would be so many times smaller if it never failed",
		func(i *model.Importance) float64 { return i.RRW }},
	{"dif", "diagnostic importance: probability that it is not as it should be, given that the system is down",
		func(i *model.Importance) float64 { return i.DIF }},
	{"outages", "share of the outages that begin with it",
		func(i *model.Importance) float64 { return i.Outages }},
}

// ImportanceMeasures lists the names that Columns may have.
func ImportanceMeasures() []string {
	return lists.Map(importances, func(m importance) string { return m.name })
}

// importanceOf finds a measure of importance by its name.
func importanceOf(name string) *importance {
	return lists.Find(importances, func(m importance) bool { return m.name == name })
}

// document is the whole explanation, target by target.
func (r *Explained) document(int) *document {
	r = r.once()
	// without the notes of what is not shown here: measures of the first failure and of passages, and what is infinite
	r.Diagnostics = slices.DeleteFunc(slices.Clone(r.Diagnostics), func(d model.Diagnostic) bool {
		return d.Severity == model.Note && (d.Code >= "N203" && d.Code <= "N206" || d.Code == "N211")
	})
	d := &document{title: r.Model, file: r.File, about: r.headline(), notes: r.remarks(summarized)}
	said := map[string]string{} // names by what is said of them
	for i := range r.Explanations {
		name := full(r.Explanations[i].Target)
		tables := r.tables(&r.Explanations[i])
		key := strings.ReplaceAll(fmt.Sprint(tables), name, "")
		if first := said[key]; first != "" {
			tables = []table{{caption: []string{name + ":", "the same as " + first}}}
		} else {
			said[key] = name
		}
		d.tables = append(d.tables, tables...)
	}
	if len(r.Helpers) > 0 {
		d.tables = append(d.tables, table{after: []string{"needed by these: " + strings.Join(lists.Few(r.Helpers, mostNames), ", ") + "; --system NAME explains one"}})
	}
	d.tables = append(d.tables, r.calls(), r.detectors(), r.requirements())
	if slices.ContainsFunc(r.Explanations, func(x model.Explanation) bool { return !(subject{r, &x}).odds() && len(x.Improvements) > 0 }) {
		d.tables = append(d.tables, table{after: []string{"nines improve finds the changes that together reach a target"}})
	}
	return d
}

// requirements lists the verdicts as they stand in the file.
func (r *Explained) requirements() table {
	p := table{align: "lll"}
	byLine := func(a, b model.Verdict) int { return cmp.Compare(a.Requirement.Pos.Line, b.Requirement.Pos.Line) }
	for _, v := range slices.SortedStableFunc(slices.Values(r.Verdicts), byLine) {
		text, answer := required(v.Requirement.Text, r.System.Targets[v.Requirement.Target].Name), "holds"
		if v.Status == model.Fail {
			answer = broken(v)
		}
		p.rows = append(p.rows, []string{sign(v.Status) + " " + text, answer, r.place(v.Requirement.Pos)})
	}
	p.rows = foldRows(p.rows)
	return p.under("What must be survived")
}

// overloads tells what has to shed requests at times, and what alone brings
// that about.
func (v subject) overloads() table {
	p := table{align: "lrl", head: []string{"", "OF THE TIME", "BY ITSELF"}}
	for _, o := range v.Overloads {
		p.rows = append(p.rows, []string{chart.Clean(o.Name), shareIfKnown(model.ProbOf(o.Probability)), chart.Clean(strings.Join(lists.Few(eventNames(o.Alone), mostNames), ", "))})
	}
	return p.under("More requests than it can answer")
}

// calls tells what becomes of requests that are sent by messages: how many get
// lost for good, how many tries come of one, and which share of the answers is late.
func (r *Explained) calls() table {
	p := table{align: "lrrr", head: []string{"", "LOST", "TRIES", "AT MOST"}}
	chains := r.System.Chains()
	call := func(c model.Chain) *model.Call { return r.System.Nodes[c.Call].Call }
	timed := slices.ContainsFunc(chains, func(c model.Chain) bool { return call(c).Timeout > 0 })
	if timed {
		p.align, p.head = "lrrrr", append(p.head, "LATE ANSWERS")
	}
	for i, c := range chains {
		lost := r.System.Through(call(c)).Q
		row := []string{chart.Clean(r.System.Route(chains, i)), quantity.Share(model.ProbOf(lost)), strconv.FormatFloat(c.Expected, 'g', 5, 64), strconv.Itoa(c.Most)}
		if timed {
			row = append(row, "")
			if call(c).Timeout > 0 {
				row[4] = quantity.Share(call(c).Late)
			}
		}
		p.rows = append(p.rows, row)
	}
	what := "Calls over a network,"
	if timed {
		what = "Calls that may be lost,"
	}
	return p.under(what, "and tries for one request to the first")
}

// detectors tells how good each detector is.
func (r *Explained) detectors() table {
	p := table{align: "lrrrrr", head: []string{"", "NOTICES AFTER", "AT MOST", "MISTAKEN EVERY", "FOR", "RIGHT"}}
	for i := range r.System.Detectors {
		d := &r.System.Detectors[i]
		q := &d.Quality
		row := []string{chart.Clean(d.Name), quantity.Duration(q.Detection.Mean()), quantity.Duration(q.Detection.SurvivalQuantile(0)), "never", "", ""}
		if q.Rate > 0 {
			row[3], row[4], row[5] = quantity.Duration(1/q.Rate), quantity.Duration(q.Lasting), quantity.Share(model.Prob{P: 1 - q.Wrong, Q: q.Wrong})
		}
		p.rows = append(p.rows, row)
	}
	return p.under("Detectors,", "and how often they take for dead what is up")
}
