package summary

import (
	"fmt"
	"math"
)

// PercentRange formats the bounds of a chance in whole percent, rounded outward: "5 to 29 %".
func PercentRange(low, high float64) string {
	return fmt.Sprintf("%g to %g %%", math.Floor(100*low), math.Ceil(100*high))
}
