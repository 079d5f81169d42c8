package draft

import (
	"regexp"

	"nines/dsl/syntax"
	"nines/model/history"
)

// withIncidents adds a `fails` clause and its two params to each service that has incidents in f, and for which the
// model has no params yet. It returns the new text, and a sentence for each such service. Metrics show the outages of
// all causes, so these replace a simple guess, in a component too.
func withIncidents(text []byte, f *history.Fit) (updated []byte, changes []string) {
	u := newUpdate(text)
	for i := range f.Components {
		c := &f.Components[i]
		b := u.find(c.Name)
		fails, repair := u.newParams(f, c, c.Name)
		if b == nil || fails == nil || repair == nil {
			continue
		}
		s, isService := b.statement.(*syntax.Service)
		switch guess := u.simpleGuess(b); {
		case f.Monitored && guess != nil:
			u.replace(guess, fittedFailure(fails.Name, repair.Name, c.Sigma))
			u.declareMeasured(b, fails, repair)
			u.report("This replaces `%s`.", u.sourceOf(guess))
		case !isService:
		case syntax.Has[*syntax.Availability](s.Clauses) || syntax.Has[*syntax.NeverFails](s.Clauses):
			u.report("%s was not changed, because it has `availability` or `never fails`. "+
				"Remove that setting to use its incidents instead.", b.name)
		case c.ByDeploys > 0 && u.hasDeploys(s):
			u.reportDeployFailures(b.name, c)
		default:
			u.addIncidents(b, s, fails, repair, c.Sigma)
		}
	}
	return applyEdits(u.file, text, u.edits), u.changes
}

// plainFailure matches a failure without a title, params or options.
var plainFailure = regexp.MustCompile(`^(?:fails\s+every|availability)\s+\d\S*(?:\s+repair\s+\d\S*)?$`)

// simpleGuess returns the only failure of a single top-level service or component, if it is a plainFailure.
func (u *update) simpleGuess(b *block) syntax.Clause {
	clauses, _ := clausesOf(b)
	var failures []syntax.Clause
	for _, c := range clauses {
		switch c.(type) {
		case *syntax.Fails, *syntax.Availability:
			failures = append(failures, c)
		}
	}
	if len(failures) != 1 || b.parent != nil || !u.isSingle(b) || !plainFailure.MatchString(u.sourceOf(failures[0])) {
		return nil
	}
	return failures[0]
}

// addIncidents makes s, the service that b declares, fail as a whole with the given params.
func (u *update) addIncidents(b *block, s *syntax.Service, fails, repair *Param, sigma float64) {
	outermost := b
	for outermost.parent != nil { // all copies of a service share the params
		outermost = outermost.parent
	}
	u.insert(u.startWithComments(outermost), fails.text()+repair.text())
	u.appendClauses(b, fittedFailure(fails.Name, repair.Name, sigma)+"\n")
	u.report("%s now also fails as a whole every %s for %s, based on its incidents.",
		b.name, fails.valueWithRange(), repair.valueWithRange())
	if syntax.Has[*syntax.Fails](s.Clauses) || u.hasDeploys(s) {
		u.report("If its other `fails` or `deploys` describe the same incidents, remove them, or they count twice.")
	}
}
