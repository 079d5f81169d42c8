package reading

import (
	"context"

	"nines/cmd/internal/input/compiled"
)

// Model returns m, the model in which r was found, as r reads it. Its System is nil if it has errors.
func (r Reading) Model(ctx context.Context, m *compiled.Model) *compiled.Model {
	if r.Compile != nil {
		m = new(*m)
		m.System = r.Compile()
		return m
	}
	return m.WithEdits(ctx, r.edits)
}
