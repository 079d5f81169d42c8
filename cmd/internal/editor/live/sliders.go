package live

import (
	"context"
	"slices"
	"sort"

	"nines/cmd/internal/input/compiled"
	"nines/dsl"
	"nines/model"
)

// Sliders has the same params as the Answer for a model, but the limited ones have only the stops that keep it valid.
type Sliders struct {
	Params []Param `json:"params"`
}

// SlidersOf compiles a model a few times for each limited param, which is too slow for the first answer. It assumes that
// the valid values have no gaps. If the model has errors or ctx ends, the remaining params keep all their stops.
func SlidersOf(ctx context.Context, request Request) (s Sliders) {
	var fault error // The page keeps working with the stops that are left.
	defer model.Catch(&fault)
	var parser dsl.Parser
	options := dsl.Options{Context: ctx, Open: request.Open}
	source := parser.Parse(request.File, request.Text)
	s.Params, _ = findParams(source.Statements(request.File), request.Text)
	sys, diagnostics := source.Load(options)
	if sys == nil {
		return s
	}
	hasInvalidRequirement := compiled.PromoteErrors(diagnostics)
	for i, p := range s.Params {
		if !p.IsLimited {
			continue
		}
		at := model.Pos{Line: p.Line, Column: p.Column, EndLine: p.EndLine, EndColumn: p.EndColumn}
		isValid := func(stop Stop) bool {
			moved := dsl.Apply(request.Text, []model.Edit{{At: at, Text: stop.Text}})
			sys, diagnostics := parser.Parse(request.File, moved).Load(options)
			return sys != nil && (hasInvalidRequirement || !compiled.PromoteErrors(diagnostics))
		}
		lower := slices.Clone(p.Stops[:p.At])
		slices.Reverse(lower)
		below, above := validPrefix(lower, isValid), validPrefix(p.Stops[p.At+1:], isValid)
		if ctx.Err() != nil {
			break
		}
		s.Params[i].Stops = p.Stops[p.At-below : p.At+1+above]
		s.Params[i].At = below
	}
	return s
}

// validPrefix returns the number of valid stops, which must come first. Usually all are valid, so it tries the last
// one before it bisects.
func validPrefix(stops []Stop, isValid func(Stop) bool) int {
	n := len(stops)
	if n == 0 || isValid(stops[n-1]) {
		return n
	}
	return sort.Search(n-1, func(i int) bool { return !isValid(stops[i]) })
}
