package quantity

import (
	"math"
	"strconv"
	"time"
)

// IsPlainSeconds reports whether a log gave the time t as a number of seconds, such as 700.5, and not as a date. Such
// a number is stored as a time early in 1970. No log of real incidents is that old, so the year tells the two apart.
func IsPlainSeconds(t time.Time) bool { return t.Year() < 1980 }

// Moment formats a time from a log as "2026-03-14 15:09", with seconds if there are any. A time that was given in plain
// seconds is written like "700.5 s".
func Moment(t time.Time) string {
	if IsPlainSeconds(t) {
		tenths := math.Round(10 * t.Sub(time.Unix(0, 0)).Seconds())
		return strconv.FormatFloat(tenths/10, 'f', -1, 64) + " s"
	}
	t = t.Round(time.Second)
	if t.Second() == 0 {
		return t.Format("2006-01-02 15:04")
	}
	return t.Format(time.DateTime)
}

// After returns the time that is some seconds after t.
func After(t time.Time, seconds float64) time.Time {
	return t.Add(time.Duration(math.Round(seconds * float64(time.Second))))
}

// MomentAfter is like Moment for the time that is some seconds after t.
func MomentAfter(t time.Time, seconds float64) string { return Moment(After(t, seconds)) }
