package quantity

import (
	"fmt"
	"math"
	"strconv"

	"nines/model"
)

// literalUnits are the units in which durations are written in the model language, the longest first.
var literalUnits = []struct {
	name    string
	seconds float64
}{{"y", model.Year}, {"d", 86400}, {"h", 3600}, {"m", 60}, {"s", 1}, {"ms", 1e-3}}

// Literal writes a duration in the model language, in the largest unit that gives a whole number, such as "90m". If no
// unit does, it writes a fraction of seconds.
func Literal(seconds float64) string {
	for _, unit := range literalUnits {
		if count := math.Round(seconds / unit.seconds); Same(count*unit.seconds, seconds) {
			return fmt.Sprintf("%.0f%s", count, unit.name)
		}
	}
	return fmt.Sprintf("%gs", seconds)
}

// RoundedLiteral writes a duration in the model language, in the largest unit up to days that does not exceed it, such
// as "1.5h". It rounds a fraction to the given number of significant digits. A duration below 1 ms is written in
// seconds.
func RoundedLiteral(seconds float64, digits int) string {
	for _, unit := range literalUnits[1:] {
		if count := seconds / unit.seconds; count >= 1 {
			if count != math.Trunc(count) {
				count, _ = strconv.ParseFloat(strconv.FormatFloat(count, 'g', digits, 64), 64)
			}
			return strconv.FormatFloat(count, 'f', -1, 64) + unit.name
		}
	}
	return fmt.Sprintf("%gs", seconds)
}
