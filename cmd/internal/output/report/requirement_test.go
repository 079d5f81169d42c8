package report

import (
	"testing"

	"nines/model"
)

// TestAnswerInWords checks that a verdict without a number counts as exact, unless the compiler has approximated it.
func TestAnswerInWords(t *testing.T) {
	for note, want := range map[string]model.Method{
		"":                              model.Exact,
		"another note":                  model.Exact,
		model.SimplifiedRequests.Note(): model.Approximate,
	} {
		q := Requirement{Status: model.Pass, Note: note}
		if got, hasAnswer := q.ShownValue(); !hasAnswer || got.Value.Method != want {
			t.Errorf("%q: got %s (has an answer: %v), want %s", note, got.Value.Method, hasAnswer, want)
		}
	}
}

func TestExtentOfMove(t *testing.T) {
	if got := NewExtent(model.Improvement{Move: &model.Move{From: "1h", To: "20m"}}); got.From != "1h" || got.To != "20m" {
		t.Errorf("got %+v, want a move from 1h to 20m", got)
	}
}
