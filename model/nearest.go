package model

import (
	"slices"
	"strings"
)

// Nearest returns the candidate that a misspelled name probably means, for a "did you mean" hint. That is the first
// candidate with the smallest edit distance, ignoring case. It returns "" if the distance is more than about a third of
// the length of name.
func Nearest(name string, among []string) string {
	best := ""
	bound := (len(name) + 1) / 3
	for _, candidate := range among {
		d := editDistance(strings.ToLower(name), strings.ToLower(candidate), bound)
		if d <= bound {
			best = candidate
			bound = d - 1 // a later candidate must be strictly closer
		}
	}
	return best
}

// editDistance returns the number of insertions, deletions, replacements and transpositions that turn a into b
// (restricted Damerau-Levenshtein distance), or any number above bound if it exceeds that.
func editDistance(a, b string, bound int) int {
	if len(a)-len(b) > bound || len(b)-len(a) > bound {
		return bound + 1
	}
	// In step i, row[j] is the distance from a[:i] to b[:j]. previous and beforePrevious are the two rows before it.
	var beforePrevious []int
	previous := make([]int, len(b)+1)
	for j := range previous {
		previous[j] = j
	}
	for i := 1; i <= len(a); i++ {
		row := make([]int, len(b)+1)
		row[0] = i
		for j := 1; j <= len(b); j++ {
			deletion := previous[j] + 1
			insertion := row[j-1] + 1
			replacement := previous[j-1]
			if a[i-1] != b[j-1] {
				replacement++
			}
			row[j] = min(deletion, insertion, replacement)

			lastTwoExchanged := i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1]
			if lastTwoExchanged {
				row[j] = min(row[j], beforePrevious[j-2]+1)
			}
		}
		if slices.Min(row) > bound { // the distances in later rows cannot be smaller
			return bound + 1
		}
		beforePrevious, previous = previous, row
	}
	return previous[len(b)]
}
