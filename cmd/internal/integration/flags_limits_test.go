package integration_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"nines/cmd/internal/cli"
	comparing "nines/cmd/internal/commands/compare"
	"nines/cmd/internal/commands/ingest"
)

// TestFlagLimits checks that flags accept a value at their limit, and refuse the next one before any work starts.
func TestFlagLimits(t *testing.T) {
	sweep := func(lists ...string) error {
		f := &comparing.SweepFlags{}
		for _, list := range lists {
			if err := f.Varied.Set(list); err != nil {
				return err
			}
		}
		return f.Check()
	}
	size := func(width, height int) error { return new(cli.PictureSize).Set(fmt.Sprintf("%dx%d", width, height)) }
	for _, test := range []struct {
		last, refused int
		want          string
		try           func(n int) error
	}{
		{1000 * 24 * 60, 1000*24*60 + 1, "1000 days", func(minutes int) error {
			now := time.Date(2026, time.June, 1, 0, 0, 0, 0, time.UTC)
			from := now.Add(-time.Duration(minutes) * time.Minute)
			f := &ingest.ServerFlags{From: from.Format(time.RFC3339), To: now.Format(time.RFC3339)}
			_, _, err := f.Period(now)
			return err
		}},
		{100_000, 100_001, "from 1 to 100000", func(runs int) error {
			f := &ingest.ReplayFlags{}
			f.Options.Runs = runs
			return f.Check("shop.nines", "faults.csv")
		}},
		{2, 3, "At most 2 params", func(n int) error { return sweep([]string{"a=1,2", "b=1,2", "c=1,2"}[:n]...) }},
		{1000, 1001, "1000", func(n int) error { return sweep(fmt.Sprint("a=1s..1h:", n)) }},
		{100, 101, "the limit is 10000", func(n int) error { return sweep("a=1s..1h:100", fmt.Sprint("b=1s..1h:", n)) }},
		{100, 99, "from 100 to 4000", func(n int) error { return size(n, 500) }},
		{4000, 4001, "from 100 to 4000", func(n int) error { return size(500, n) }},
	} {
		if err := test.try(test.last); err != nil {
			t.Errorf("%d is refused: %v", test.last, err)
		}
		if err := test.try(test.refused); !strings.Contains(fmt.Sprint(err), test.want) {
			t.Errorf("%d: got %v, want %q", test.refused, err, test.want)
		}
	}
}
