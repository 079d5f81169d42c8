package help

import (
	"strings"
	"testing"

	"nines/dsl"
)

// TestKeywordExamples checks that the help for each keyword has an example: code that is more than one word. The help
// for a distribution shows its arguments instead.
func TestKeywordExamples(t *testing.T) {
	for _, word := range Keywords() {
		about := dsl.About(word)
		hasExample := false
		for i, piece := range strings.Split(about, "`") {
			if isCode := i%2 == 1; isCode && strings.ContainsAny(piece, " (") {
				hasExample = true
			}
		}
		if !hasExample {
			t.Errorf("add an example for `%s` to dsl/keywords.md: %s", word, about)
		}
	}
}
