package result

import (
	"cmp"
	"fmt"
	"math"
	"strings"

	"nines/model"
)

// List joins words as in a sentence: with commas, and with conjunction between the last two.
func List[S ~string](words []S, conjunction string) string {
	all := make([]string, len(words))
	for i, word := range words {
		all[i] = string(word)
	}
	if last := len(all) - 1; last > 0 {
		return strings.Join(all[:last], ", ") + " " + conjunction + " " + all[last]
	}
	return strings.Join(all, "")
}

// Names joins names as List does, but shows only the first five and counts the rest ("3 more").
func Names(names []string, conjunction string) string {
	const most = 5
	if len(names) > most {
		// The capacity limit makes append copy, so the caller's slice is not changed.
		names = append(names[:most:most], fmt.Sprintf("%d more", len(names)-most))
	}
	return List(names, conjunction)
}

// Rounded rounds x to 30 significant bits, so that equal numbers that were computed in different ways compare as equal.
func Rounded(x float64) float64 {
	const scale = 1 << 30
	fraction, exponent := math.Frexp(x)
	return math.Ldexp(math.Round(fraction*scale)/scale, exponent)
}

// Descending is a comparison function that sorts numbers from largest to smallest, ignoring rounding errors.
func Descending(a, b float64) int { return cmp.Compare(Rounded(b), Rounded(a)) }

// ComparePositions orders source positions by line, then by column.
func ComparePositions(a, b model.Pos) int { return cmp.Or(a.Line-b.Line, a.Column-b.Column) }

// CompareNames orders names by length, then alphabetically, so that the second member of an array comes before the
// tenth.
func CompareNames(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) }

// CompareEvents orders events by their position in the model file, then by name.
func CompareEvents(a, b model.Event) int {
	return cmp.Or(ComparePositions(a.Pos, b.Pos), CompareNames(a.Name, b.Name))
}
