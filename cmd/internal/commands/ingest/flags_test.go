package ingest

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// TestFlagLimits checks that the period and --runs accept a value at their limit, and refuse the next one.
func TestFlagLimits(t *testing.T) {
	period := func(minutes int) error {
		now := time.Date(2026, time.June, 1, 0, 0, 0, 0, time.UTC)
		from := now.Add(-time.Duration(minutes) * time.Minute)
		f := &serverFlags{from: from.Format(time.RFC3339), to: now.Format(time.RFC3339)}
		_, _, err := f.period(now)
		return err
	}
	runs := func(n int) error {
		f := &replayFlags{}
		f.options.Runs = n
		return f.check("shop.nines", "faults.csv")
	}
	for _, test := range []struct {
		try           func(n int) error
		last, refused int
		want          string
	}{
		{try: period, last: 1000 * 24 * 60, refused: 1000*24*60 + 1, want: "1000 days"},
		{try: runs, last: 100_000, refused: 100_001, want: "from 1 to 100000"},
	} {
		if err := test.try(test.last); err != nil {
			t.Errorf("%d is refused: %v", test.last, err)
		}
		if err := test.try(test.refused); !strings.Contains(fmt.Sprint(err), test.want) {
			t.Errorf("%d: got %v, want %q", test.refused, err, test.want)
		}
	}
}
