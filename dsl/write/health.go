package write

import (
	"slices"

	"nines/dsl/syntax"
	"nines/model"
)

// withDeclaredModes returns s with the failure modes of its parts as they were declared. It undoes the changes that
// health checks and timeouts made to those modes. It does not modify s.
func withDeclaredModes(s *model.System) *model.System {
	if !slices.ContainsFunc(s.Parts, func(p model.Part) bool { return p.Declared != nil }) {
		return s
	}
	restored := *s
	restored.Parts = slices.Clone(s.Parts)
	for i := range restored.Parts {
		restored.Parts[i].Modes = s.Parts[i].DeclaredModes()
	}
	return &restored
}

// hangsClause returns the `hangs` clause for a mode of the kind model.FailHang. part is the name to use in error
// messages. The clause can express only how often the part hangs and for how long. hangsClause records an error if the
// mode also has a repair time, a resync or data loss.
func (w *writer) hangsClause(m *model.Mode, part string) *syntax.Fails {
	staysDown := m.Repair == nil || m.Repair.Mean() > 0 // the part is still down when the hang ends
	if staysDown || m.Resync != nil || m.Loses.P > 0 {
		w.reportUnwritable(m.Pos, "a hang of %s has more than a frequency and a length, so it cannot be written", part)
	}
	f := &syntax.Fails{
		Mode:   syntax.Hang,
		Every:  w.timeExpr(m.Every, m.Pos, part),
		Repair: w.timeExpr(m.Detect, m.Pos, part), // the mode stores the length of the hang as its detection time
	}
	if m.Running {
		f.Running = &syntax.Running{}
	}
	return f
}

// poolStatement returns the declaration of the pool n with the members m, under the name poolName. It records an error
// if the ejection of failed members depends on the request rate, which cannot be written.
func (w *writer) poolStatement(n *model.Node, poolName string, m *syntax.Members) *syntax.Pool {
	pool := &syntax.Pool{Name: nameNode(poolName), Members: m}
	pool.Retry, pool.RetryOn = retries(n)
	h := n.Health
	if h == nil {
		return pool
	}
	if dependsOnRequestRate := h.Gap > 0; dependsOnRequestRate {
		w.reportUnwritable(n.Pos, "the demand on %s cannot be written yet", poolName)
	}
	pool.Check = healthCheck(h)
	pool.Eject = optionalDuration(h.Eject)
	pool.Timeout = optionalDuration(h.Timeout)
	pool.Deadline = optionalDuration(h.Deadline)
	return pool
}

// retries returns the syntax for the retries of a pool. Both results may be nil.
func retries(pool *model.Node) (syntax.Count, *syntax.RetryOn) {
	if pool.Retry == 0 && pool.Reconnects > 0 {
		return countNode(pool.Reconnects), &syntax.RetryOn{}
	}
	return optionalCount(pool.Retry + pool.Reconnects), nil // the deadline divides them again
}

// healthCheck returns the syntax for the health check in h, or nil if h is nil or has none.
func healthCheck(h *model.Health) *syntax.HealthCheck {
	if h == nil || h.Check.Every == 0 {
		return nil
	}
	return &syntax.HealthCheck{
		Every:   duration(h.Check.Every),
		Timeout: duration(h.Check.Timeout),
		Fall:    countNode(h.Check.Fall),
		Rise:    optionalCount(h.Check.Rise),
	}
}

// optionalDuration returns the syntax for a number of seconds, or nil for 0.
func optionalDuration(seconds float64) syntax.Quantity {
	if seconds == 0 {
		return nil
	}
	return duration(seconds)
}
