package integration_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// omission is the line of a console block that stands for one or more lines of output.
const omission = "..."

// excerpt returns the lines of output that a page shows, with the same omissions as in shown. It returns an error if
// it cannot tell which lines those are.
func excerpt(shown, output []string) ([]string, error) {
	if !slices.Contains(shown, omission) {
		return output, nil
	}
	var out []string
	next := 0 // the first line of output that is neither shown nor omitted yet
	for i := 0; i < len(shown); {
		if shown[i] == omission {
			if next == len(output) {
				return nil, fmt.Errorf("the output has no lines left for %q to omit", omission)
			}
			out = append(out, omission)
			next++
			i++
			continue
		}
		passage := shown[i:]
		if end := slices.Index(passage, omission); end >= 0 {
			passage = passage[:end]
		}
		first, last := next, len(output)-len(passage)
		if i+len(passage) == len(shown) {
			first = max(first, last)
		}
		if i == 0 {
			last = min(last, 0)
		}
		start, err := findPassage(passage, output, first, last)
		if err != nil {
			return nil, err
		}
		next = start + len(passage)
		out = append(out, output[start:next]...)
		i += len(passage)
	}
	return out, nil
}

// findPassage returns the line of output, from first to last, at which passage starts. Without an exact match, there
// must be exactly one place that differs only in its numbers.
func findPassage(passage, output []string, first, last int) (int, error) {
	var similar []int
	for start := first; start <= last; start++ {
		lines := output[start : start+len(passage)]
		if slices.Equal(lines, passage) {
			return start, nil
		}
		if slices.EqualFunc(lines, passage, sameWords) {
			similar = append(similar, start)
		}
	}
	if len(similar) != 1 {
		return 0, fmt.Errorf("%d places in the output have the words of these lines, want 1:\n%s",
			len(similar), strings.Join(passage, "\n"))
	}
	return similar[0], nil
}

// numbersAndPadding matches numbers with their units of time, the bars that picture them, and spaces. It does not
// match the digits in a name, such as N227 or zone[1].
var numbersAndPadding = regexp.MustCompile(`(^|[ ($])[-+−]?\d[\d.,]*(e[-+]?\d+)?( (ms|s|m|min|h|d|y)\b)?|[█▉▊▋▌▍▎▏≈ ]`)

func sameWords(a, b string) bool {
	return numbersAndPadding.ReplaceAllString(a, "") == numbersAndPadding.ReplaceAllString(b, "")
}

func TestExcerpt(t *testing.T) {
	output := strings.Split("head|db  1.03 h ██|lb 5 s|zone[1] 3 %|lb 7 s|end", "|")
	for _, c := range []struct{ shown, want string }{ // an empty want means an error
		{"anything", strings.Join(output, "|")},
		{"head|...|end", "head|...|end"},
		{"...|lb 7 s|...", "...|lb 7 s|..."},
		{"...|db 59.5 s ▏|lb 6 s|...", "...|db  1.03 h ██|lb 5 s|..."},
		{"...|lb 6 s|...", ""},
		{"...|zone[2] 3 %|...", ""},
		{"...|lb 7 s|...|zone[1] 3 %|...", ""},
		{"lb 5 s|...", ""},
		{"...|lb 7 s", ""},
		{"...|head|...", ""},
		{"...|end|...", ""},
	} {
		lines, err := excerpt(strings.Split(c.shown, "|"), output)
		if got := strings.Join(lines, "|"); got != c.want || (err != nil) != (c.want == "") {
			t.Errorf("%s: got %q and error %v, want %q", c.shown, got, err, c.want)
		}
	}
}
