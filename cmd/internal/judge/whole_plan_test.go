package judge

import (
	"testing"

	"nines/model"
)

func TestBreaksSome(t *testing.T) {
	fromWorst := []model.Status{model.Fail, model.Undecided, model.Pass}
	for i, before := range fromWorst {
		for j, after := range fromWorst {
			p := WholePlan{
				Before: []model.Verdict{{Status: model.Fail}, {Status: before}},
				After:  []model.Verdict{{Status: model.Pass}, {Status: after}},
			}
			if got := p.BreaksSome(); got != (j < i) {
				t.Errorf("from %s to %s: got %v", before, after, got)
			}
		}
	}
}
