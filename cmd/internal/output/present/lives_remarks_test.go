package present

import (
	"strings"
	"testing"
	"time"

	"nines/cmd/internal/input/lives"
)

// TestLifeRemarks checks that each assumption about a life table is stated if it was made, and only then.
func TestLifeRemarks(t *testing.T) {
	day := time.Date(2025, 3, 1, 0, 0, 0, 0, time.UTC)
	for words, assume := range map[string]func(*lives.Records){
		"Left out `site`":          func(r *lives.Records) { r.Unused = []string{"site"} },
		"count as failures: `jam`": func(r *lives.Records) { r.FailingModes = []string{"jam"} },
		"ran until 2025-03-01":     func(r *lives.Records) { r.HasDates = true },
		"give it with --from":      func(r *lives.Records) { r.HasDates = true },
	} {
		records := &lives.Records{Used: []lives.Use{{Name: "hours", Meaning: "the age"}}}
		records.To = day
		isStated := func() bool { return strings.Contains(strings.Join(lifeRemarks(records), " "), words) }
		before := isStated()
		assume(records)
		if before || !isStated() {
			t.Errorf("%q is stated without the assumption: %v, and with it: %v", words, before, isStated())
		}
	}
}
