package present

import (
	"strings"
	"testing"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/input/load"
	"nines/model"
)

// TestBriefSweepSkipsHiddenServices checks which services a sweep calculates. Its text is the same either way.
func TestBriefSweepSkipsHiddenServices(t *testing.T) {
	const text = `param fix = 1h
		service orders { fails every 99h repair fix }
		service shop { needs orders }
		slo shop 90%`
	m, err := load.NewFiles(strings.NewReader(text)).Open(t.Context(), []string{load.Stdin}, compiled.Variant{})
	if err != nil {
		t.Fatal(err)
	}
	params := []analyze.SweptParam{{Name: "fix", Values: []string{"1h", "2h"}}}
	for isBrief, want := range map[bool]int{false: 2, true: 1} {
		s, err := NewSweep(m, params, []model.Measure{model.Availability})
		if err == nil {
			err = EvaluateSweep(t.Context(), &analyze.Analyzer{Model: m}, s, params, SweepOptions{Brief: isBrief})
		}
		if err != nil {
			t.Fatal(err)
		}
		if got := len(s.Points[0].Results); got != want || s.Skipped != 2-want {
			t.Errorf("brief: %v: got %d results and %d skipped, want %d results", isBrief, got, s.Skipped, want)
		}
	}
}
