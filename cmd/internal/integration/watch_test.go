package integration_test

import (
	"testing"

	"nines/cmd/internal/commands/core"
	"nines/cmd/internal/editor/live"
)

// The page warns about results that may be optimistic, as eval does.
func TestWatchCaveats(t *testing.T) {
	for name, want := range map[string]string{"imported/shop": "see N232", "erasure-coding": "assumes independent failures"} {
		f := &core.WatchedModel{File: repo + "/examples/" + name + ".nines", Used: map[string]bool{}}
		text, _, err := f.Read()
		if err != nil {
			t.Fatal(err)
		}
		if s := live.Of(t.Context(), f.Request(text)).Summary; s.Caveat != "May be optimistic: "+want+"." {
			t.Errorf("%s: %+v", name, s)
		}
	}
}
