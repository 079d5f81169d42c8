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

// An Explained is the output of explain.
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
	maxChanges  = 8
	minGain     = 0.001 // of the downtime
	minCutShare = 1e-5  // of the downtime
	maxNames    = 5
	maxSameFor  = 4 // targets of which the same is said
)

// tables explain one target.
func (r *Explained) tables(x *model.Explanation) []table {
	v := targetView{r, x}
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

// A targetView is the explanation of one target together with its report.
type targetView struct {
	*Explained
	*model.Explanation
}

// inProbabilities reports whether figures are probabilities and not times per year: in a fault tree, and at the end of
// a mission.
func (v targetView) inProbabilities() bool { return v.FaultTree || v.At > 0 }

// downText writes a probability of being down, as time per year unless inProbabilities; "" if it is unknown.
func (v targetView) downText(p float64) string {
	switch {
	case v.inProbabilities():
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

func (v targetView) downHead() string {
	if v.inProbabilities() {
		return "PROBABILITY"
	}
	return "DOWN/YEAR"
}

func (v targetView) measureText(m model.Measure) string { return quantity.Of(&v.Result, m) }

// summary returns the main figures in a sentence, and the number of single points of failure.
func (v targetView) summary() table {
	name := titled(v.Target)
	var p table
	switch {
	case math.IsNaN(v.Down) && v.measureText(model.Availability) == "":
		p.caption = []string{name + ": how often it is down is not known"}
	case math.IsNaN(v.Down):
		p.caption = []string{name + ":", v.measureText(model.Availability) + ",", v.measureText(model.Downtime) + " of downtime a year"}
	case v.FaultTree:
		p.caption = []string{name, "has the probability " + quantity.Share(model.ProbOf(v.Down))}
	case v.At > 0 && hasPartialFailures(v.Explanation):
		p.caption = []string{name + ":", "at " + quantity.Period(v.At) + " a request fails", "with a probability of " + quantity.Share(model.ProbOf(v.Down))}
	case v.At > 0:
		p.caption = []string{name, "has failed by " + quantity.Period(v.At), "with a probability of " + quantity.Share(model.ProbOf(v.Down))}
	case v.Down == 0:
		p.caption = []string{name + " is never down"}
	default:
		p.caption = []string{name + ":", v.measureText(model.Availability) + ",", v.measureText(model.Nines) + " nines,", v.measureText(model.Downtime) + " of downtime a year"}
		if outages, ok := v.Find(model.Outages); ok && outages.Value > 0 {
			p.caption[3] += ";"
			var length []string // unknown where a part is known by a probability alone
			if mean := v.measureText(model.MeanOutage); mean != "" {
				length = []string{"of " + mean}
			}
			if every := model.Year / outages.Value; every > 10*model.Year && !math.IsInf(every, 1) && outages.Method == model.Exact {
				p.caption = append(append(append(p.caption, "one outage"), length...), "every "+quantity.Duration(every))
			} else {
				p.caption = append(append(p.caption, v.measureText(model.Outages)+" outages"), length...)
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

// inSummary reports whether a measure is told in a summary.
func inSummary(m model.Measure) bool {
	return slices.Contains([]model.Measure{model.Availability, model.Unavailability, model.Nines, model.Downtime, model.Outages, model.MeanOutage}, m)
}

// hasPartialFailures reports whether some cut set makes only a part of the requests fail.
func hasPartialFailures(x *model.Explanation) bool {
	return slices.ContainsFunc(x.Cuts.Listed, func(c model.Cut) bool { return partialShare(c.Failing) != "" })
}

// singlePoints says how many single points of failure there are, and how much of the downtime they cause.
func (v targetView) singlePoints() string {
	if v.alwaysDown() {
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
	if v.inProbabilities() {
		of = "failures"
	}
	text = fmt.Sprintf("%s %s %s of the %s.", text, plural(len(v.Singles), "causes", "cause"), part, of)
	partial := len(lists.Filter(v.Singles, func(s model.Single) bool { return partialShare(s.Failing) != "" }))
	only := "only some of the requests fail."
	if !v.inProbabilities() {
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

// partialShare writes the share of the requests that fail, "" if all do.
func partialShare(failing float64) string {
	if failing >= 1-model.UpTolerance {
		return ""
	}
	return quantity.ShortShare(model.ProbOf(failing))
}

// alwaysDown reports whether the target is down with nothing failed, as when it needs a path where there is no link.
func (v targetView) alwaysDown() bool {
	return len(v.Cuts.Listed) == 1 && len(v.Cuts.Listed[0].Events) == 0
}

// failing returns the share of the requests that a cause alone makes fail in its worst mode, and whether it is a single
// point of failure.
func (v targetView) failing(name, cause string) (share float64, single bool) {
	for _, s := range v.Singles {
		if s.Name == name && s.Cause == cause {
			share, single = max(share, s.Failing), true
		}
	}
	return share, single
}

// failsAlone reports whether every cause of a budget line is a single point of failure, and the largest share of
// requests that one makes fail.
func (v targetView) failsAlone(c budgetLine) (share float64, single bool) {
	for _, entry := range c.entries {
		failing, single := v.failing(entry.Name, entry.Cause)
		if !single {
			return 0, false
		}
		share = max(share, failing)
	}
	return share, true
}

// causes lists the causes of the downtime and marks single points of failure. Without a budget it lists only those.
func (v targetView) causes() table {
	if v.Budget == nil {
		p := table{align: "lrrl", head: []string{"", v.downHead(), "REQUESTS", ""}}
		for i, s := range v.Singles {
			if i == maxCauses {
				p.after = append(p.after, fmt.Sprintf("%d more", len(v.Singles)-i))
				break
			}
			p.rows = append(p.rows, []string{"● " + chart.Clean(s.String()), v.downText(s.Probability * s.Failing), partialShare(s.Failing), v.place(s.Pos)})
		}
		return p.withCaption("Single points of failure")
	}
	p := table{align: "lrrrrll", head: []string{"", v.downHead(), "SHARE", "OUTAGES/YEAR", "REQUESTS", "", ""}}
	list, rest := budgetLines(v.Budget, v.Each)
	for _, c := range list {
		mark, some := "", ""
		if failing, single := v.failsAlone(c); single {
			mark, some = "● ", partialShare(failing)
		} else if len(v.Singles) > 0 {
			mark = "  "
		}
		p.bars = append(p.bars, c.Share/list[0].Share)
		row := []string{mark + c.label(), v.downText(c.Share * v.Down), percent(c.Share), "", some, v.place(c.Pos), ""}
		begins := 0.0
		for _, entry := range c.entries {
			i := slices.IndexFunc(v.Importance, func(i model.Importance) bool { return i.Name == entry.Name && i.Cause == entry.Cause && !i.Mode })
			if i >= 0 && v.Importance[i].Outages > 0 { // otherwise it only prolongs outages that others begin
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
		p.after = append(p.after, fmt.Sprintf("%d more: %s, %s", n, v.downText(rest.Share*v.Down), percent(rest.Share)))
	} else if names := v.unlisted(list); names != nil {
		p.after = append(p.after, "● "+chart.Clean(lists.Join(names, maxNames))+": < 0.1 %") // minShare
	}
	return p.withCaption("Where it comes from")
}

// unlisted names the single points of failure that cost too little to be in a list of causes.
func (v targetView) unlisted(list []budgetLine) []string {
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

// place returns a line of the model, or of a file that it uses.
func (r *Report) place(pos model.Pos) string {
	switch {
	case pos.Line == 0:
		return ""
	case pos.File != r.File && !r.FaultTree:
		return chart.Clean(fmt.Sprintf("%s:%d", pos.File, pos.Line))
	}
	return fmt.Sprintf("line %d", pos.Line)
}

// losses says what happens while each domain is down. Consecutive members of an array with the same outcome share a
// row.
func (v targetView) losses() table {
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
			fate += ", with " + lists.Join(l.Alone, maxNames)
		case len(l.Inside) > 0:
			fate += ", with " + lists.Join(l.Inside, maxNames)
		}
		name, fate, last := chart.Clean(l.Domain.Name), chart.Clean(fate), len(p.rows)-1
		if last >= 0 && p.rows[last][1] == fate && model.Array(from) == model.Array(name) {
			p.rows[last][0] = from + " to " + name
			continue
		}
		from = name
		p.rows = append(p.rows, []string{name, fate})
	}
	return p.withCaption("If one domain fails")
}

// document returns the whole explanation, target by target.
func (r *Explained) document(int) *document {
	r = r.foldCopies()
	// without the notes of what is not shown here: measures of the first failure and of passages, and what is infinite
	r.Diagnostics = slices.DeleteFunc(slices.Clone(r.Diagnostics), func(d model.Diagnostic) bool {
		return d.Severity == model.Note && (d.Code >= "N203" && d.Code <= "N205" || d.Code == "N211")
	})
	d := &document{title: r.Model, file: r.File, about: r.headline(), notes: r.notes(inSummary)}
	said := map[string]string{} // names by what is said of them
	for i := range r.Explanations {
		name := titled(r.Explanations[i].Target)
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
		d.tables = append(d.tables, table{after: []string{"needed by these: " + lists.Join(r.Helpers, maxNames) + "; --system NAME explains one"}})
	}
	d.tables = append(d.tables, r.calls(), r.detectors(), r.requirements())
	if slices.ContainsFunc(r.Explanations, func(x model.Explanation) bool {
		return !(targetView{r, &x}).inProbabilities() && len(x.Improvements) > 0
	}) {
		d.tables = append(d.tables, table{after: []string{"nines improve finds the changes that together reach a target"}})
	}
	return d
}

// requirements lists the verdicts as they stand in the file.
func (r *Explained) requirements() table {
	p := table{align: "lll"}
	byLine := func(a, b model.Verdict) int { return cmp.Compare(a.Requirement.Pos.Line, b.Requirement.Pos.Line) }
	for _, v := range slices.SortedStableFunc(slices.Values(r.Verdicts), byLine) {
		text, answer := requirementText(v.Requirement.Text, r.System.Targets[v.Requirement.Target].Name), "holds"
		if v.Status == model.Fail {
			answer = survivalFailure(v)
		}
		p.rows = append(p.rows, []string{sign(v.Status) + " " + text, answer, r.place(v.Requirement.Pos)})
	}
	p.rows = foldRows(p.rows)
	return p.withCaption("What must be survived")
}

// overloads lists what can be overloaded, and the single failures that overload it.
func (v targetView) overloads() table {
	p := table{align: "lrl", head: []string{"", "OF THE TIME", "BY ITSELF"}}
	for _, o := range v.Overloads {
		p.rows = append(p.rows, []string{chart.Clean(o.Name), shareIfKnown(model.ProbOf(o.Probability)), chart.Clean(lists.Join(eventNames(o.Alone), maxNames))})
	}
	return p.withCaption("More requests than it can answer")
}

// calls lists for each call the share that is lost for good, the number of tries per request, and the share of late
// answers.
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
	return p.withCaption(what, "and tries for one request to the first")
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
	return p.withCaption("Detectors,", "and how often they take for dead what is up")
}
