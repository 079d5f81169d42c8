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

	"nines/cmd/internal/lists"
	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
)

// Limits of the background evaluation. A model that exceeds them has no results in the editor.
const (
	maxModel  = 4 << 20 // bytes
	maxNodes  = 300_000 // of a decision diagram, some 60 MB
	maxStates = 30_000
	maxRoots  = 20 // of which the causes of the downtime are told
)

var maxTime = 30 * time.Second

// A check is a message from the background check of a document: first its diagnostics, then its evaluation.
type check struct {
	*document
	diagnostics []model.Diagnostic
	finding     *evaluation // nil: none yet
	done        bool
}

// An evaluation holds the figures of a model that hovers show.
type evaluation struct {
	old     bool                     // the document has changed since
	results map[string]*model.Result // of systems, services and stores, by their names without indexes: the worst of all copies
	parts   map[string]*model.Part   // the first of each kind, by the names that they are declared by
	params  map[string]model.Param
	burdens map[string][]downtimeShare // by the names of what is declared
	why     string                     // why there are no results
}

// A downtimeShare is a share of the downtime of a target.
type downtimeShare struct {
	target string
	share  float64
}

// opener reads files as they are in the editor, else as they are stored.
func (s *server) opener(texts map[string]string) opener {
	stored, one := s.files(), new(sync.Mutex)
	return func(from, name string) (dsl.File, error) {
		path := filepath.Join(filepath.Dir(from), name)
		if text, open := texts[path]; open {
			return dsl.File{Name: path, Text: []byte(text)}, nil
		}
		one.Lock()
		defer one.Unlock()
		return stored(from, name)
	}
}

// start checks the next document that waits for it.
func (s *server) start() {
	if s.checking != nil || len(s.waiting) == 0 || s.ended {
		return
	}
	d := s.documents[s.waiting[0]]
	s.waiting = s.waiting[1:]
	ctx, stop := context.WithTimeout(context.Background(), maxTime)
	checks := make(chan check, 2) // it never waits for the server
	s.checking, s.stop, s.checks = d, stop, checks
	go func() {
		last := check{document: d, done: true}
		defer func() {
			stop()
			checks <- last
		}()
		var err error
		defer func() {
			if err != nil {
				last.finding = failedEvaluation(err)
			}
		}()
		defer model.Catch(&err)
		unchecked := func(why string) {
			note := model.Diagnostic{Severity: model.Note, Code: "N236", Summary: why, Pos: model.Pos{File: d.path}}
			checks <- check{document: d, diagnostics: []model.Diagnostic{note}}
		}
		if len(d.text) > maxModel {
			unchecked(fmt.Sprintf("The editor does not check models larger than %d MiB. Run `nines check` instead.", maxModel>>20))
			return
		}
		sys, diagnostics := d.source().Load(dsl.Options{Context: ctx, Open: d.open})
		if errors.Is(ctx.Err(), context.DeadlineExceeded) {
			unchecked(fmt.Sprintf("The editor stopped checking this model after %v. Run `nines check` instead.", maxTime))
		}
		if ctx.Err() != nil {
			return
		}
		d.index() // so that no answer has to wait for it
		checks <- check{document: d, diagnostics: diagnostics}
		if sys != nil {
			last.finding = evaluate(ctx, sys)
		}
	}()
}

// applyCheck stores and publishes the result of a check, unless the document has changed since.
func (s *server) applyCheck(c check) (err error) {
	defer model.Catch(&err)
	if c.done {
		s.checking = nil
	}
	if s.documents[c.path] != c.document {
		return nil
	}
	switch {
	case !c.done:
		c.before = nil
		s.diagnostics[c.path] = c.diagnostics
		s.publish(c.document, c.diagnostics)
	case c.finding != nil:
		s.evaluations[c.path] = c.finding
	}
	return nil
}

// failedEvaluation returns an evaluation that has no results and explains why.
func failedEvaluation(err error) *evaluation {
	reason := err.Error()
	if errors.Is(err, context.DeadlineExceeded) {
		reason = fmt.Sprintf("the calculation takes longer than %v", maxTime)
	}
	return &evaluation{why: "No results in the editor: " + reason + ". Run `nines eval` instead."}
}

// evaluate calculates the results that hovers show.
func evaluate(ctx context.Context, sys *model.System) *evaluation {
	f := &evaluation{results: map[string]*model.Result{}, parts: map[string]*model.Part{}, params: map[string]model.Param{}, burdens: map[string][]downtimeShare{}}
	for _, p := range slices.Backward(sys.Params) {
		f.params[model.Unindexed(p.Name)] = p
	}
	for i := range sys.Parts {
		if name := model.Unindexed(sys.Parts[i].Template); f.parts[name] == nil {
			f.parts[name] = &sys.Parts[i]
		}
	}
	opts := analytic.Options{
		MaxNodes: maxNodes, MaxStates: maxStates, LongRun: true, Measures: []model.Measure{model.Availability, model.Outages, model.MeanOutage}, Cache: new(analytic.Cache),
	}
	results, _, err := analytic.Evaluate(ctx, sys, opts)
	if err != nil {
		f.why = failedEvaluation(err).why
		return f
	}
	for i := range results {
		r := &results[i]
		name := model.Unindexed(r.Target.Name)
		if other := f.results[name]; other == nil || down(r) > down(other) {
			f.results[name] = r
		}
	}
	opts.Budget, opts.Targets = true, roots(sys)
	if results, _, err = analytic.Evaluate(ctx, sys, opts); err != nil {
		return f
	}
	names := map[string][]string{} // of what is declared, by the names of causes
	for _, p := range sys.Parts {
		names[p.Name] = []string{model.Unindexed(p.Template), model.Unindexed(p.Group)}
	}
	for _, r := range results {
		shares := map[string]float64{}
		for _, c := range r.Budget {
			of := append([]string{model.Unindexed(c.Name)}, names[c.Name]...)
			slices.Sort(of)
			for _, name := range slices.Compact(of) {
				shares[name] += c.Share
			}
		}
		delete(shares, model.Unindexed(r.Target.Name))
		for name, share := range shares {
			f.burdens[name] = append(f.burdens[name], downtimeShare{r.Target.Name, share})
		}
	}
	for _, list := range f.burdens {
		slices.SortFunc(list, func(a, b downtimeShare) int {
			return cmp.Or(cmp.Compare(b.share, a.share), cmp.Compare(a.target, b.target))
		})
	}
	return f
}

func down(r *model.Result) float64 {
	v, _ := r.Find(model.Unavailability)
	return v.Value
}

// roots names the systems, or the services that no other one needs.
func roots(sys *model.System) []string {
	needed := sys.Needed()
	list := lists.Filter(sys.Targets, func(t model.Target) bool { return t.Kind == "system" })
	if list == nil {
		list = lists.Filter(sys.Targets, func(t model.Target) bool { return !needed[t.Node] })
	}
	return lists.Map(list[:min(len(list), maxRoots)], func(t model.Target) string { return t.Name })
}
