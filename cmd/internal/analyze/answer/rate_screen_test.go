package answer

import (
	"testing"

	"nines/dsl"
	"nines/dsl/edit"
	"nines/model"
)

// TestScreen checks the events of a short and a full history, and that the short one still brackets the exact saving.
func TestScreen(t *testing.T) {
	const source = `component db { fails every 10d repair 2h }
component lb { fails every 20d repair 1h }
service shop { needs db, lb }`
	text := edit.New("x.nines", []byte(source), dsl.Options{})
	r := usual.NewRater(text.Load(nil), text)
	ctx := WithoutSolver(t.Context())
	edits := []model.Edit{{At: model.Pos{File: "x.nines", Line: 1, Column: 39, EndLine: 1, EndColumn: 41}, Text: "1h"}}
	before, err := r.Screen(ctx, nil, "shop")
	if err != nil {
		t.Fatal(err)
	}
	short, err := r.Screen(ctx, edits, "shop")
	if err != nil {
		t.Fatal(err)
	}
	full, err := r.Simulate(ctx, Change{Edits: edits, Target: "shop", Task: Trial})
	if err != nil {
		t.Fatal(err)
	}
	if events := short.effect.history.Events(); events > 35_000 || full.Events > 180_000 {
		t.Errorf("screening took %d events, and the full history %d", events, full.Events)
	}
	const want = (240.0/241 - 240.0/242) * 480 / 481
	if got := Saving(before, short); got.Low > want || got.High < want || got.High > 1.2*got.Low {
		t.Errorf("got the saving %+v, want %g", got, want)
	}
}
