// Package live gives all that is shown of a model while somebody writes it: what is wrong and
// where, how long it is down and why, what is required of it, and the params to play with.
//
// It is part of the page that runs without a server, so it needs neither fonts nor files.
package live

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/answer"
	"nines/cmd/internal/quantity"
	"nines/dsl"
	"nines/dsl/edit"
	"nines/model"
	"nines/model/analytic"
)

// An Answer is what the page shows of one text. Of a text with mistakes there are only
// Diagnostics and Params.
type Answer struct {
	Title        string        `json:"title"`
	Diagnostics  []Diagnostic  `json:"diagnostics"`
	Targets      []Target      `json:"targets"` // first those that nobody needs
	Requirements []Requirement `json:"requirements"`
	Params       []Param       `json:"params"`
	Graph        *Graph        `json:"graph,omitempty"`
}

// A Place is a stretch of the text, in lines and characters from 1. That of another file is 0.
type Place struct {
	Line      int `json:"line"`
	Column    int `json:"column"`
	EndLine   int `json:"end_line"`
	EndColumn int `json:"end_column"`
}

// A Diagnostic is a mistake, a warning or a note.
type Diagnostic struct {
	Place
	Severity string `json:"severity"` // "error", "warning", "note"
	Code     string `json:"code"`
	Text     string `json:"text"`
	Help     string `json:"help"`
	Edit     *Edit  `json:"edit,omitempty"` // what mends it
}

// An Edit is what is to stand at a place of the text.
type Edit struct {
	Place
	Text string `json:"text"`
}

// A Target is a system or service.
type Target struct {
	Place
	Name     string   `json:"name"`
	Title    string   `json:"title"`
	Headline string   `json:"headline"` // "shop is down 4 h 39 m a year"
	Details  []string `json:"details"`
	Causes   []Cause  `json:"causes"`
	Changes  []Change `json:"changes"` // what would help most; only of the first target
	Figures  []Figure `json:"figures"`
}

// A Figure is a measure of a target, in its unit, with its bounds where it has any.
type Figure struct {
	Measure string   `json:"measure"`
	Value   float64  `json:"value"`
	Low     *float64 `json:"low,omitempty"`
	High    *float64 `json:"high,omitempty"`
	Text    string   `json:"text"`
}

// A Cause is where a part of the downtime comes from.
type Cause struct {
	Place
	Name  string  `json:"name"`
	Text  string  `json:"text"` // how long in a year
	Share float64 `json:"share"`
}

// A Change is what can be done against the downtime.
type Change struct {
	Text  string `json:"text"`  // "halve the repair time of db"
	Less  string `json:"less"`  // downtime that it saves in a year
	Edits []Edit `json:"edits"` // that make it; none if it takes another file
}

// A Requirement is one with its verdict.
type Requirement struct {
	Place
	Text   string `json:"text"`
	Status string `json:"status"` // "pass", "fail", "undecided"
	Is     string `json:"is"`     // what it is, or why that is not known
}

// Limits of an answer while typing. The commands allow more.
const (
	maxNodes     = 1_000_000
	maxStates    = 20_000
	work         = 500_000_000 // steps of the exact engine
	events       = 500_000     // that are simulated where it has no answer
	maxCauses    = 9
	maxChanges   = 4
	adviceStates = 300 // of a system that is changed: each change works it out again
)

// Of evaluates the text of a file for the page. Open is that of dsl.Options.
func Of(ctx context.Context, file string, text []byte, open func(from, name string) (dsl.File, error)) (a Answer) {
	source := dsl.Parse(file, text)
	a = Answer{Diagnostics: []Diagnostic{}, Targets: []Target{}, Requirements: []Requirement{}, Params: params(source, text)}
	var fault error
	defer func() {
		if fault != nil {
			a.Diagnostics = append(a.Diagnostics, Diagnostic{Severity: "error", Text: "nines has failed, not your model: " + fault.Error()})
		}
	}()
	defer model.Catch(&fault)

	sys, list := source.Load(dsl.Options{Context: ctx, Open: open})
	a.add(file, list)
	if sys == nil {
		if ctx.Err() != nil {
			a.reportLimit(ctx.Err())
		}
		return a
	}
	a.Title = sys.Title
	options := analytic.Options{MaxNodes: maxNodes, MaxStates: maxStates, Cache: new(analytic.Cache), LongRun: true, Budget: true}
	options.Work = work
	found, err := answer.Evaluate(ctx, sys, answer.Options{Options: options, Events: events})
	if err != nil {
		a.reportLimit(err)
		return a
	}
	results := found.Results
	a.add(file, found.Notes)
	a.Targets = targets(file, sys, results)
	a.rankParams(file, results)
	if len(results) > 0 {
		a.Targets[0].Changes = changes(ctx, file, sys, results[0].Target.Name, edit.New(file, text, dsl.Options{Context: ctx, Open: open}), options)
		a.Graph = layOut(ctx, sys, results, options)
	}
	for i := range sys.Requirements {
		q := &sys.Requirements[i]
		v := decide(ctx, sys, q, results, options)
		a.Requirements = append(a.Requirements, Requirement{place(file, q.Pos), q.Text, string(v.Status), verdictText(q, &v)})
	}
	return a
}

// decide returns the verdict on a requirement, by what is known already if that is enough.
func decide(ctx context.Context, sys *model.System, q *model.Requirement, results []model.Result, options analytic.Options) model.Verdict {
	unknown := func(err error) model.Verdict { return model.Verdict{Status: model.Undecided, Reason: err.Error()} }
	if q.Survives != nil {
		v, err := analytic.Survives(ctx, sys, q, options)
		if err != nil {
			return unknown(err)
		}
		return v
	}
	name := sys.Targets[q.Target].Name
	i := slices.IndexFunc(results, func(r model.Result) bool { return r.Target.Name == name })
	if i >= 0 && q.At == 0 {
		if v := q.Judge(&results[i]); v.Value != nil {
			return v
		}
	}
	options.At, options.Targets, options.Measures, options.LongRun, options.Budget = q.At, []string{name}, []model.Measure{q.Measure}, false, false
	results, _, err := analytic.Evaluate(ctx, sys, options)
	if err != nil {
		return unknown(err)
	}
	return q.Judge(&results[0])
}

// add appends diagnostics.
func (a *Answer) add(file string, list []model.Diagnostic) {
	for _, d := range list {
		text := d.Summary
		if d.Pos.File != "" && d.Pos.File != file {
			text = d.Pos.String() + ": " + text
		}
		shown := Diagnostic{place(file, d.Pos), d.Severity.String(), d.Code, text, d.Help, nil}
		if at := place(file, d.Edit.At); at.Line > 0 {
			shown.Edit = &Edit{at, d.Edit.Text}
		}
		a.Diagnostics = append(a.Diagnostics, shown)
	}
}

// reportLimit says that there is no answer within the limits.
func (a *Answer) reportLimit(err error) {
	text, help := err.Error(), "`nines eval` may take longer, `nines simulate` has no limit"
	switch {
	case errors.Is(err, context.Canceled):
		return
	case errors.Is(err, context.DeadlineExceeded):
		text = "the answer takes too long to follow each change"
	case errors.Is(err, model.ErrUnsettled):
		help = "a service must not do better when what it needs does worse"
	}
	a.Diagnostics = append(a.Diagnostics, Diagnostic{Severity: "error", Text: text, Help: help})
}

func place(file string, p model.Pos) Place {
	if p.File != file {
		return Place{}
	}
	return Place{p.Line, p.Column, p.EndLine, p.EndColumn}
}

// targets sorts the results, those that nothing else needs first, and converts them for the page.
func targets(file string, sys *model.System, results []model.Result) []Target {
	needed, all := sys.Needed(), []Target{}
	slices.SortStableFunc(results, func(a, b model.Result) int {
		rank := func(t model.Target) int {
			switch {
			case needed[t.Node]:
				return 2
			case t.Kind != "system":
				return 1
			}
			return 0
		}
		return cmp.Compare(rank(a.Target), rank(b.Target))
	})
	for i := range results {
		all = append(all, target(file, &results[i]))
	}
	return all
}

func target(file string, r *model.Result) Target {
	t := Target{Place: place(file, r.Target.Pos), Name: r.Target.Name, Title: r.Target.Title, Details: []string{}, Changes: []Change{}, Causes: causes(file, r.Budget)}
	for _, v := range r.Values {
		f := Figure{Measure: string(v.Measure), Value: v.Value, Text: quantity.Of(r, v.Measure)}
		if f.Text == "" {
			continue // it is infinite
		}
		if v.Bounded {
			f.Low, f.High = &v.Low, &v.High
		}
		t.Figures = append(t.Figures, f)
	}
	say := func(format string, measures ...model.Measure) {
		var texts []any
		for _, m := range measures {
			text := quantity.Of(r, m)
			if text == "" {
				return
			}
			texts = append(texts, text)
		}
		t.Details = append(t.Details, fmt.Sprintf(format, texts...))
	}
	down, known := r.Find(model.Downtime)
	lasts := quantity.Of(r, model.MTTF)
	switch {
	case known && down.Value == 0 && down.High == 0:
		t.Headline = t.Name + " is never down"
		return t
	case known && down.Value > 0.999*model.Year && lasts != "": // nothing repairs it
		t.Headline, t.Causes = fmt.Sprintf("%s lasts %s on average", t.Name, lasts), []Cause{}
		if v, known := r.Find(model.Reliability); known {
			say("%s last "+quantity.Period(v.At), model.Reliability)
		}
		return t
	case known:
		t.Headline = fmt.Sprintf("%s is down %s a year", t.Name, quantity.Of(r, model.Downtime))
	default:
		t.Headline = "how long " + t.Name + " is down is not known"
		for _, absent := range r.Absent {
			if slices.Contains(absent.Measures, model.Downtime) {
				t.Details = append(t.Details, absent.Why)
			}
		}
	}
	say("%s of requests get a right answer", model.Availability)
	say("%s nines", model.Nines)
	say("%s outages a year, %s each", model.Outages, model.MeanOutage)
	return t
}

// rankParams gives each number the share of the first target's downtime that its line causes, so that the page can list
// those that matter first.
func (a *Answer) rankParams(file string, results []model.Result) {
	if len(results) == 0 {
		return
	}
	for i := range a.Params {
		p := &a.Params[i]
		for _, c := range results[0].Budget {
			if c.Pos.File == file && (c.Pos.Line == p.Line || c.Pos.Line == p.declared.Line) { // a clause, or the whole
				p.Share += c.Share
			}
		}
		if p.Declared {
			p.Share++ // it was named to be changed
		}
	}
}

// causes returns the bars of a budget: alike members of an array in one.
func causes(file string, budget []model.Cost) []Cause {
	type bar struct {
		model.Cost
		count int
	}
	var bars []bar
	for _, c := range budget {
		i := slices.IndexFunc(bars, func(b bar) bool {
			return b.Cause == c.Cause && model.Unindexed(b.Name) == model.Unindexed(c.Name) && quantity.Number(b.Share/float64(b.count)) == quantity.Number(c.Share)
		})
		if i < 0 {
			bars = append(bars, bar{c, 1})
			continue
		}
		bars[i].Share, bars[i].Down, bars[i].count = bars[i].Share+c.Share, bars[i].Down+c.Down, bars[i].count+1
	}
	slices.SortStableFunc(bars, func(a, b bar) int { return cmp.Compare(b.Share, a.Share) })
	list := []Cause{}
	for i, b := range bars {
		const least = 0.0005
		if i == maxCauses || b.Share < least {
			rest := Cause{Name: fmt.Sprintf("%d more", len(bars)-i)}
			down := 0.0
			for _, b := range bars[i:] {
				rest.Share, down = rest.Share+b.Share, down+b.Down
			}
			if rest.Text = quantity.Duration(down); rest.Share >= least {
				list = append(list, rest)
			}
			break
		}
		if b.count > 1 {
			b.Name = fmt.Sprintf("%s x %d", model.Unindexed(b.Name), b.count)
		}
		list = append(list, Cause{place(file, b.Pos), model.Event{Name: b.Name, Cause: b.Cause}.String(), quantity.Duration(b.Down), b.Share})
	}
	return list
}

// changes returns those that save most, of those that are quickly worked out.
func changes(ctx context.Context, file string, sys *model.System, target string, text *edit.Text, options analytic.Options) []Change {
	list := []Change{}
	options.Targets, options.MaxStates = []string{target}, adviceStates
	explained, _, err := analytic.Explain(ctx, sys, analytic.ExplainOptions{Options: options, Order: 1, Advise: true, Text: text})
	if err != nil || len(explained) == 0 || explained[0].At != 0 { // of a mission there is no downtime a year
		return list
	}
	const least = 0.01
	for _, i := range explained[0].Improvements {
		if i.Change == model.Perfect || i.Saved <= least*explained[0].Down*model.Year || len(list) == maxChanges {
			continue
		}
		list = append(list, newChange(file, i))
	}
	return list
}

// verdictText says what is known of what is required.
func verdictText(q *model.Requirement, v *model.Verdict) string {
	switch {
	case v.Status == model.Undecided:
		return strings.TrimPrefix(v.Reason+"; nines check decides it by simulation", "; ")
	case v.Value != nil && v.Value.Measure.Unit() == "s/y":
		return quantity.Shown(*v.Value) + " a year"
	case v.Value != nil && q.Measure == model.Availability && q.At == 0 && q.AtLeast && q.Bound.Q > 0:
		return fmt.Sprintf("%s; %s of downtime a year is allowed", quantity.Shown(*v.Value), quantity.Duration(q.Bound.Q*model.Year))
	case v.Value != nil:
		return quantity.Shown(*v.Value)
	case v.Status == model.Pass:
		return "stays up"
	case len(v.Broken) > 0 && len(v.Broken[0]) > 0:
		return "down without " + strings.Join(v.Broken[0], " and ")
	}
	return "down"
}
