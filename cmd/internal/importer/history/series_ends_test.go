package history

import (
	"testing"
	"time"
)

// Jitter is at most a second or a hundredth of the row, and less than half of the row.
func TestIsJitter(t *testing.T) {
	const s, ms = time.Second, time.Millisecond
	for _, c := range []struct {
		overlap, length time.Duration
		want            bool
	}{
		{s, 10 * s, true},
		{s + ms, 10 * s, false},
		{36 * s, time.Hour, true},
		{36*s + ms, time.Hour, false},
		{499 * ms, s, true},
		{500 * ms, s, false},
	} {
		if isJitter(c.overlap, c.length) != c.want {
			t.Errorf("%+v", c)
		}
	}
}
