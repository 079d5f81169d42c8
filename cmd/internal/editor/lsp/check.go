package lsp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/typed"
	"nines/dsl"
	"nines/model"
)

// Limits of the background evaluation. A model that exceeds them has no results in the editor.
const (
	maxModelBytes = 4 << 20 // bytes
	maxRoots      = 20      // systems or services whose causes of downtime are calculated
)

// maxTime is the time limit for checking one document. Tests change it.
var maxTime = 30 * time.Second

// A checkMessage is a message from the background check of a document. The first one carries the diagnostics. The last
// one has done set, and carries the evaluation if there is one.
type checkMessage struct {
	document    *document
	diagnostics []model.Diagnostic
	evaluation  *evaluation
	done        bool
}

// An evaluation holds the results that hovers show. Its maps are keyed by declared names, without indexes.
type evaluation struct {
	stale   bool                     // the document has changed since the evaluation
	results map[string]*model.Result // of systems, services and stores; for replicated ones, the least available copy
	parts   map[string]*model.Part   // the first instance of each component
	params  map[string]model.Param
	shares  map[string][]downtimeShare // the downtime that each declaration causes, largest share first
	failure string                     // why there are no results, if there are none
}

// A downtimeShare is a fraction of the downtime of one service or system.
type downtimeShare struct {
	target string
	share  float64
}

// openerFor returns a function that reads imported files. It prefers texts, which holds the editor's open documents by
// path, to the files on disk. The function is safe for concurrent use.
func (s *server) openerFor(texts map[string]string) opener {
	fromDisk := s.newOpener()
	var mu sync.Mutex
	return func(from, name string) (dsl.File, error) {
		path := filepath.Join(filepath.Dir(from), name)
		if text, open := texts[path]; open {
			return dsl.File{Name: path, Text: typed.Normalized([]byte(text))}, nil
		}
		mu.Lock()
		defer mu.Unlock()
		return fromDisk(from, name)
	}
}

// startCheck starts checking the next waiting document in the background, unless a check is already running. The
// results arrive on s.checks.
func (s *server) startCheck() {
	if s.checking != nil || len(s.waiting) == 0 || s.shutDown {
		return
	}
	d := s.documents[s.waiting[0]]
	s.waiting = s.waiting[1:]
	ctx, cancel := context.WithTimeout(context.Background(), maxTime)
	checks := make(chan checkMessage, 2) // room for both messages, so that the goroutine never blocks
	s.checking = d
	s.cancelCheck = cancel
	s.checks = checks
	go func() {
		result, err := runCheck(ctx, d, checks)
		if err != nil {
			result = &evaluation{failure: failureText(err)}
		}
		cancel()
		checks <- checkMessage{document: d, evaluation: result, done: true}
	}()
}

// runCheck loads d, sends its diagnostics to checks, and returns its evaluation. The evaluation is nil if the model has
// errors, is too large, or was not loaded before ctx ended. If the model is too large or loading times out, the only
// diagnostic is a note that says so. A panic is returned as an error.
func runCheck(ctx context.Context, d *document, checks chan<- checkMessage) (result *evaluation, err error) {
	defer model.Catch(&err)
	if len(d.text) > maxModelBytes {
		checks <- notChecked(d, fmt.Sprintf("The editor does not check models larger than %d MiB.", maxModelBytes>>20))
		return nil, nil
	}
	sys, diagnostics := d.source().Load(dsl.Options{Context: ctx, Open: d.open})
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		checks <- notChecked(d, fmt.Sprintf("The editor stopped checking this model after %v.", maxTime))
	}
	if ctx.Err() != nil {
		return nil, nil
	}
	d.index() // build it now, so that no request has to wait for it
	checks <- checkMessage{document: d, diagnostics: diagnostics}
	if sys == nil {
		return nil, nil
	}
	return evaluate(ctx, sys), nil
}

// notChecked returns a message whose only diagnostic is a note that gives the reason why d was not checked.
func notChecked(d *document, reason string) checkMessage {
	note := model.Diagnostic{
		Severity: model.Note,
		Code:     "N236",
		Summary:  reason + " Run `nines check` instead.",
		Pos:      model.Pos{File: d.path},
	}
	return checkMessage{document: d, diagnostics: []model.Diagnostic{note}}
}

// applyCheck handles a message from the background check. It stores and publishes diagnostics, and it stores an
// evaluation for later hovers. It drops either one if the document has changed since the check began. After the last
// message, another check may start. A panic is returned as an error.
func (s *server) applyCheck(c checkMessage) (err error) {
	defer model.Catch(&err)
	if c.done {
		s.checking = nil
	}
	d := c.document
	if s.documents[d.path] != d {
		return nil
	}
	if !c.done {
		d.previous = nil // runCheck is done with indexing, so the earlier version can be freed
		s.diagnostics[d.path] = c.diagnostics
		s.publish(d, c.diagnostics)
	} else if c.evaluation != nil {
		s.evaluations[d.path] = c.evaluation
	}
	return nil
}

// failureText returns the hover text that explains why err left a model without results.
func failureText(err error) string {
	reason := err.Error()
	if errors.Is(err, context.DeadlineExceeded) {
		reason = fmt.Sprintf("the calculation takes longer than %v", maxTime)
	}
	return "No results in the editor: " + reason + ". Run `nines eval` instead."
}

// evaluate runs the solver on sys and collects what hovers show. One declaration can have several instances. For a
// param or a component, evaluate keeps the first instance. For a service or system, it keeps the least available one.
// If the solver fails, the evaluation has no results and says why.
func evaluate(ctx context.Context, sys *model.System) *evaluation {
	e := &evaluation{
		results: map[string]*model.Result{},
		parts:   map[string]*model.Part{},
		params:  map[string]model.Param{},
	}
	for _, p := range slices.Backward(sys.Params) { // backward, so that the first instance wins
		e.params[model.Unindexed(p.Name)] = p
	}
	for i := range sys.Parts {
		// Template is the name under which a component is declared. Unindexed removes indexes such as "[2]".
		if name := model.Unindexed(sys.Parts[i].Template); e.parts[name] == nil {
			e.parts[name] = &sys.Parts[i]
		}
	}

	engines := answer.Engines{Limits: answer.NewLimits()}.For(answer.Hover)
	q := answer.Question{LongRun: true, Measures: []model.Measure{model.Availability, model.Outages, model.MeanOutage}}
	found, err := engines.Approximate(ctx, sys, q)
	if err != nil {
		e.failure = failureText(err)
		return e
	}
	for i := range found.Results {
		r := &found.Results[i]
		basis := judge.ErrorBasis{Result: *r}
		r.Values = nil
		for _, v := range basis.Values {
			r.Values = append(r.Values, judge.Qualified(basis, v))
		}
		name := model.Unindexed(r.Target.Name)
		if other := e.results[name]; other == nil || unavailability(r) > unavailability(other) {
			e.results[name] = r
		}
	}

	// The causes of downtime cost more, so calculate them only for the top-level targets.
	q.Causes = true
	q.Targets = rootTargets(sys)
	if results, _, err := engines.Solve(ctx, sys, q); err == nil {
		e.shares = sharesByDeclaration(sys, results)
	}
	return e
}

// sharesByDeclaration returns the shares of downtime that each declared name causes in results, largest first.
//
// The downtime that a component causes is counted under the component's name, under the name of its declaration, and
// under the name of the group or service that created it. A service is not listed as a cause of its own downtime.
func sharesByDeclaration(sys *model.System, results []model.Result) map[string][]downtimeShare {
	declarations := map[string][]string{} // by component: the other names that its downtime is counted under
	for _, p := range sys.Parts {
		declaredAs, createdBy := p.Template, p.Group
		declarations[p.Name] = append(declarations[p.Name], model.Unindexed(declaredAs), model.Unindexed(createdBy))
	}
	all := map[string][]downtimeShare{}
	for _, r := range results {
		if summary.HasUnknownDowntime(r) {
			continue
		}
		shares := map[string]float64{}
		for _, cause := range r.Budget {
			component := cause.Subject()
			names := append([]string{model.Unindexed(component)}, declarations[component]...)
			slices.Sort(names)
			for _, name := range slices.Compact(names) { // count the cause once for each distinct name
				shares[name] += cause.Share
			}
		}
		delete(shares, model.Unindexed(r.Target.Name))
		for name, share := range shares {
			all[name] = append(all[name], downtimeShare{target: r.Target.Name, share: share})
		}
	}
	for _, list := range all {
		slices.SortFunc(list, func(a, b downtimeShare) int {
			return cmp.Or(cmp.Compare(b.share, a.share), cmp.Compare(a.target, b.target))
		})
	}
	return all
}

// unavailability returns the steady-state unavailability in r, or 0 if r has none.
func unavailability(r *model.Result) float64 {
	v, _ := r.Find(model.Unavailability)
	return v.Value
}

// rootTargets returns the names of the model's systems or, if it has none, of the services that nothing depends on. It
// returns at most maxRoots names.
func rootTargets(sys *model.System) []string {
	needed := sys.Needed() // by node: something depends on it
	var systems, topServices []string
	for _, t := range sys.Targets {
		if t.Kind == model.SystemTarget {
			systems = append(systems, t.Name)
		} else if !needed[t.Node] {
			topServices = append(topServices, t.Name)
		}
	}
	names := systems
	if len(names) == 0 {
		names = topServices
	}
	return names[:min(len(names), maxRoots)]
}
