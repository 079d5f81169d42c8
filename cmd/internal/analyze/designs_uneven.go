package analyze

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/written"
	"nines/dsl/syntax"
	"nines/model"
)

// This file finds comparisons that are not like for like: one design leaves out incidents, or a stated availability, such
// as an SLA, is ranked against listed failures.

// A contender is a design whose causes of downtime are known.
type contender struct {
	Design
	result   model.Result
	downtime model.Value
	stated   map[string]float64 // the yearly downtime from each stated availability, by declared name
	listed   map[string]float64 // the yearly downtime from each other cause, with the replicas of a component as one

	clauses map[string]*syntax.Availability // by declared name
}

// UnevenNotes returns the caveats on a comparison of one service. rows are those of CompareDesigns.
func UnevenNotes(ctx context.Context, designs []Design, rows []ScenarioResult) []model.Diagnostic {
	return append(incidentNotes(designs, rows), slaNotes(ctx, designs, rows)...)
}

// incidentNotes returns a note if one design counts incidents that another leaves out.
func incidentNotes(designs []Design, rows []ScenarioResult) []model.Diagnostic {
	files := map[summary.Incidents][]string{}
	for i, d := range designs {
		incidents := summary.IncidentsOf(d.System, rows[i].Result.Target)
		files[incidents] = append(files[incidents], d.Name())
	}
	counted, leftOut := files[summary.IncidentsCounted], files[summary.IncidentsLeftOut]
	if counted == nil || leftOut == nil {
		return nil
	}
	return []model.Diagnostic{{
		Severity: model.Note,
		Code:     "N242",
		Summary: fmt.Sprintf("The comparison favors %s: bad deploys or other incidents are counted only in %s.",
			lists.And(leftOut), lists.And(counted)),
		Help: "Add the same `deploys` and `fails` clauses to each design, or write `no deploys`.",
	}}
}

// slaNotes returns a note if one design has stated availabilities where another has listed failures.
func slaNotes(ctx context.Context, designs []Design, rows []ScenarioResult) []model.Diagnostic {
	var all []contender
	for i, d := range designs {
		if c, known := d.contender(ctx, rows[i].Result); known {
			all = append(all, c)
		}
	}
	slices.SortStableFunc(all, func(x, y contender) int { return cmp.Compare(x.downtime.Value, y.downtime.Value) })
	var stated, listed []string // the files, the best first
	limit := ""
	for _, c := range all {
		for _, rival := range all {
			if !c.isUnevenBeside(rival) {
				continue
			}
			if stated == nil {
				limit = c.breakEvenSentence(ctx, rival)
			}
			stated = lists.Unique(append(stated, c.Name()))
			listed = lists.Unique(append(listed, rival.Name()))
		}
	}
	if stated == nil {
		return nil
	}
	return []model.Diagnostic{{
		Severity: model.Note,
		Code:     "N240",
		Summary: fmt.Sprintf("The comparison is not like for like: it ranks SLAs in %s against failure rates in %s. "+
			"An SLA is a promise that includes the provider's mistakes, while failure rates cover only the failures in your model.",
			lists.And(stated), lists.And(listed)),
		Help: strings.TrimSpace(limit + " Use a measured availability, or add failures such as operator errors."),
	}}
}

// contender returns d with the result r. It returns false if the yearly downtime or its causes are unknown.
func (d Design) contender(ctx context.Context, r model.Result) (contender, bool) {
	if judge.ResultOf(d.Evaluation.Results, r.Target.Name) == nil { // The evaluation has left out an inner service.
		if found, err := d.Results(ctx, Question{Targets: []string{r.Target.Name}, LongRun: true, Causes: true}); err == nil {
			r.Budget = found.Results[0].Budget
		}
	}
	downtime, known := r.Find(model.Downtime)
	hasCauses := len(r.Budget) > 0 && !summary.HasUnknownDowntime(r)
	if !known || !hasCauses || summary.Measure(summary.Describe(d.System, r)) == model.Reliability {
		return contender{}, false
	}
	c := contender{Design: d, result: r, downtime: downtime, clauses: d.availabilityClauses()}
	c.stated = map[string]float64{}
	c.listed = map[string]float64{}
	declared := map[string]string{} // by part with a stated availability
	for i := range d.System.Parts {
		p := &d.System.Parts[i]
		if name := model.Unindexed(p.Template); p.Bought || c.clauses[name] != nil {
			declared[p.Name] = name
		}
	}
	for _, cost := range r.Budget {
		if name, isStated := declared[cost.Subject()]; isStated && cost.Cause != model.DeploysCause {
			c.stated[name] += cost.Share * downtime.Value
		} else if cost.Subject() == r.Target.Name { // The compared service may have another name in each design.
			c.listed[cost.Cause] += cost.Share * downtime.Value
		} else {
			c.listed[model.Unindexed(cost.Name)+" "+cost.Cause] += cost.Share * downtime.Value
		}
	}
	return c, true
}

// availabilityClauses returns the `availability` or `unavailability` of each component, failure domain and service that
// has one, by declared name.
func (a *Analyzer) availabilityClauses() map[string]*syntax.Availability {
	if a.Source == nil {
		return nil
	}
	index := a.Source.Index(a.Open)
	found := map[string]*syntax.Availability{}
	add := func(clauses []syntax.Clause, names ...*syntax.Name) {
		for _, clause := range syntax.OfType[*syntax.Availability](clauses) {
			for _, name := range names {
				if declared, _ := index.At(name.Pos.Filename, name.Pos.Line, name.Pos.Column); declared != nil {
					found[declared.Full] = clause
				}
			}
		}
	}
	for file := range a.Texts {
		statements := a.Source.Statements(file)
		for _, c := range written.All[*syntax.Component](statements...) {
			add(c.Clauses, append([]*syntax.Name{c.Name}, c.More...)...)
		}
		for _, s := range written.All[*syntax.Service](statements...) {
			add(s.Clauses, s.Name)
		}
	}
	// The index has only the first name of a file that is used several times.
	byPos := map[model.Pos]*syntax.Availability{}
	for _, p := range a.System.Parts {
		if clause := found[model.Unindexed(p.Template)]; clause != nil {
			byPos[p.Pos] = clause
		}
	}
	for _, p := range a.System.Parts {
		if clause := byPos[p.Pos]; clause != nil {
			found[model.Unindexed(p.Template)] = clause
		}
	}
	return found
}

// isUnevenBeside reports whether the causes in which two designs differ are mostly stated availabilities in c, and mostly
// listed failures in rival. These causes must be large enough to explain half of the difference.
func (c contender) isUnevenBeside(rival contender) bool {
	stated := c.downtimeFrom(c.unshared(rival))
	listed := rival.unsharedListed(c)
	return stated > c.unsharedListed(rival) && rival.downtimeFrom(rival.unshared(c)) < listed &&
		max(stated, listed) >= math.Abs(c.downtime.Value-rival.downtime.Value)/2
}

// areAlike reports whether a cause counts as the same in two designs, given its downtime in each.
func areAlike(a, b float64) bool {
	const ratio = 1.5 // chosen, not derived
	return max(a, b) <= ratio*min(a, b)
}

// unsharedListed returns the downtime from the listed failures of c, without those that cost rival about as much.
func (c contender) unsharedListed(rival contender) (total float64) {
	for _, cause := range slices.Sorted(maps.Keys(c.listed)) {
		if !areAlike(c.listed[cause], rival.listed[cause]) {
			total += c.listed[cause]
		}
	}
	return total
}

// unshared names the stated availabilities of c, the costliest first. It leaves out those that rival has too, such as
// that of a CDN in front of both designs. One with another name must cost rival about as much, and offsets at most one.
func (c contender) unshared(rival contender) []string {
	hasNamesake := func(name string) bool { return c.stated[name] > 0 && rival.stated[name] > 0 }
	others := slices.DeleteFunc(rival.costliestFirst(), hasNamesake)
	var names []string
	for _, name := range slices.DeleteFunc(c.costliestFirst(), hasNamesake) {
		isRenamed := func(other string) bool {
			return areAlike(c.stated[name], rival.stated[other]) && !rival.declares(name) && !c.declares(other)
		}
		if i := slices.IndexFunc(others, isRenamed); i >= 0 {
			others = slices.Delete(others, i, i+1)
		} else {
			names = append(names, name)
		}
	}
	return names
}

// declares reports whether c has a component, a group or a service with the given name.
func (c contender) declares(name string) bool {
	return slices.ContainsFunc(c.System.Parts, func(p model.Part) bool { return model.Unindexed(p.Template) == name }) ||
		slices.ContainsFunc(c.System.Nodes, func(n model.Node) bool { return model.Unindexed(n.Name) == name })
}

// costliestFirst names all stated availabilities of c.
func (c contender) costliestFirst() []string {
	names := slices.Sorted(maps.Keys(c.stated))
	slices.SortStableFunc(names, func(x, y string) int { return cmp.Compare(c.stated[y], c.stated[x]) })
	return names
}

func (c contender) downtimeFrom(stated []string) (total float64) {
	for _, name := range stated {
		total += c.stated[name]
	}
	return total
}

// breakEvenSentence says at which value of its costliest stated availability c changes places with rival, beside which
// it is uneven. It is "" if that is unknown.
func (c contender) breakEvenSentence(ctx context.Context, rival contender) string {
	clause := c.clauses[c.unshared(rival)[0]]
	if clause == nil || answer.Unranged(rival.downtime) {
		return ""
	}
	names := lists.Filter(slices.Sorted(maps.Keys(c.clauses)), func(name string) bool { return c.clauses[name] == clause })
	subject := lists.And(names)
	ctx, cancel := answer.HalfTime(ctx)
	defer cancel()
	down, known := breakEven(c.downtimeWith(ctx, clause), rival.downtime)
	limit := quantity.ShortShare(model.ProbOf(down).Not())
	switch {
	case !known:
		return ""
	case down == 0:
		return fmt.Sprintf("%s has more downtime than %s at any availability of %s.", c.Name(), rival.Name(), subject)
	case c.downtime.Value > rival.downtime.Value:
		return fmt.Sprintf("%s would beat %s if the availability of %s were above about %s.", c.Name(), rival.Name(), subject, limit)
	}
	return fmt.Sprintf("%s would beat %s if the availability of %s were below about %s.", rival.Name(), c.Name(), subject, limit)
}

// downtimeWith returns a function that gives the yearly downtime of c if clause states another unavailability. The function
// returns false if the solver has no quick answer with a known error.
func (c contender) downtimeWith(ctx context.Context, clause *syntax.Availability) func(float64) (model.Value, bool) {
	text := c.Editable(ctx)
	text.Load(nil) // reads the used files, which may have the clause
	at := syntax.Span{Pos: clause.Pos, EndPos: clause.Value.Extent().EndPos}.ModelPos()
	engines := c.engines().For(answer.MissionComparison)
	q := Question{Targets: []string{c.result.Target.Name}, Measures: []model.Measure{model.Downtime}, LongRun: true}
	return func(down float64) (model.Value, bool) {
		sys := text.Load([]model.Edit{{At: at, Text: "unavailability " + strconv.FormatFloat(down, 'f', -1, 64)}})
		if sys == nil {
			return model.Value{}, false
		}
		results, _, err := engines.Solve(ctx, sys, q)
		if err != nil || len(results) == 0 {
			return model.Value{}, false
		}
		v, known := results[0].Find(model.Downtime)
		v = judge.Qualified(judge.ErrorBasis{Result: results[0]}, v)
		return v, known && !answer.Unranged(v)
	}
}

// breakEven returns the unavailability, to two digits, at which downtimeAt equals goal. It is 0 if the downtime is always
// higher. known is false if the errors of the downtimes leave the result open.
//
// Above its floor, the downtime is nearly a power of the unavailability: the first for a single component, and the second
// for a pair. So the secant method on their logarithms needs only a few steps.
func breakEven(downtimeAt func(float64) (model.Value, bool), goal model.Value) (down float64, known bool) {
	const (
		negligible = 1e-15 // stands for 0, which would remove the failures and could make a model invalid
		firstGuess = 1e-4
		highest    = 0.5 // no provider states less
		maxSteps   = 8
		tolerance  = 0.002 // well below the second digit
		maxError   = 0.2   // of the downtime above the floor, for "about"
	)
	floor, known := downtimeAt(negligible)
	if !known || floor.Bounds().Low > goal.Bounds().High {
		return 0, known
	}
	width := func(v model.Value) float64 { return v.Bounds().High - v.Bounds().Low }
	wanted := goal.Value - floor.Value
	down = firstGuess
	var lastDown, lastExcess float64
	for range maxSteps {
		v, known := downtimeAt(down)
		excess := v.Value - floor.Value
		if !known || excess <= 0 || wanted <= 0 {
			break
		}
		if math.Abs(excess/wanted-1) < tolerance {
			rounded, _ := strconv.ParseFloat(strconv.FormatFloat(down, 'e', 1, 64), 64)
			return rounded, width(goal)+width(v) <= maxError*wanted
		}
		power := 1.0
		if lastDown > 0 {
			power = math.Log(excess/lastExcess) / math.Log(down/lastDown)
		}
		lastDown, lastExcess = down, excess
		down = min(highest, down*math.Pow(wanted/excess, 1/power))
		if !(down > negligible) || down == lastDown {
			break
		}
	}
	return 0, false
}
