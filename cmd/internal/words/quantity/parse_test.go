package quantity

import (
	"slices"
	"strings"
	"testing"
)

func TestParseSameUnit(t *testing.T) {
	for texts, want := range map[string]struct {
		numbers []float64
		unit    string
	}{
		"1|2.5|1e3":  {numbers: []float64{1, 2.5, 1000}},
		"5 ms|20 ms": {numbers: []float64{5, 20}, unit: " ms"},
		"5m|1h":      {},
		"5|1h":       {},
		"5m|never":   {},
		"1.2.3":      {},
	} {
		numbers, unit := ParseSameUnit(strings.Split(texts, "|")...)
		if !slices.Equal(numbers, want.numbers) || unit != want.unit {
			t.Errorf("%s: got %v and %q, want %+v", texts, numbers, unit, want)
		}
	}
}
