package layout

import (
	"math"
	"slices"
	"strings"
	"testing"
)

// TestLongWord checks that a word that is wider than its column pushes the next column to the right.
func TestLongWord(t *testing.T) {
	got := Block{Align: "lrr"}.rowLines([]string{"everything", "1", "23"}, []int{4, 3, 2})
	if want := "everything    1  23"; len(got) != 1 || got[0] != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestEscape checks that Markdown and HTML syntax, mentions and control characters are neutralized.
func TestEscape(t *testing.T) {
	tests := []struct{ text, want string }{
		{"plain text 1.5", "plain text 1.5"},
		{"a|b", `a\|b`},
		{"two\nlines\tand more", "two lines and more"},
		{"<b> & *bold* _it_ `code`", `&lt;b\> &amp; \*bold\* \_it\_ \` + "`code\\`"},
		{`[x](y) \ #1`, `\[x\](y) \\ #&#8203;1`},
		{"@someone", "@&#8203;someone"},
		{"esc \x1b[31m", "esc �\\[31m"},
	}
	for _, test := range tests {
		if got := EscapeMarkdown(test.text); got != test.want {
			t.Errorf("escape(%q) = %q, want %q", test.text, got, test.want)
		}
	}
}

// TestCode checks that a Markdown code span can hold backticks, bars and line breaks.
func TestCode(t *testing.T) {
	for text, want := range map[string]string{
		"a.nines >= 3": "`a.nines >= 3`",
		"`<b>|\nc":     "`` `<b>\\| c ``",
		"``x`y":        "``` ``x`y ```",
	} {
		if got := CodeSpan(text); got != want {
			t.Errorf("code(%q) = %s, want %s", text, got, want)
		}
	}
}

// TestBar checks the rounding of bars, and fractions that are tiny, NaN or above 1.
func TestBar(t *testing.T) {
	tests := []struct {
		part float64
		want string
	}{{1, "████"}, {0.5, "██"}, {0.53, "██▏"}, {1e-9, "▏"}, {0, ""}, {math.NaN(), ""}, {2, "████"}}
	for _, test := range tests {
		if got := barText(test.part, 4); got != test.want {
			t.Errorf("bar(%g) = %q, want %q", test.part, got, test.want)
		}
	}
}

// TestWrap checks that wrap keeps durations, marked values and code together when they fit on a line.
func TestWrap(t *testing.T) {
	for text, want := range map[string]string{
		"the sum was 4.42 h per year":       "the sum was|4.42 h per year",
		"you can write `repair 1h` instead": "you can write|`repair 1h`|instead",
		"`a snippet that is much too long`": "`a snippet that|is much too|long`",
		"downtime about ≈ 24 min":           "downtime about|≈ 24 min",
	} {
		if got := strings.Join(Wrap(text, 16), "|"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// Each half of a wide table says which row is which, and the footnotes follow the last.
func TestSplitKeepsKeys(t *testing.T) {
	table := Block{Head: strings.Fields("a b x y"), Rows: [][]string{{"1", "2", "3", "4"}}, Keys: 2, Footnotes: []string{"note"}}
	first, rest := table.splitColumns(7)
	if strings.Join(first.Rows[0], "") != "123" || strings.Join(rest.Rows[0], "") != "124" || rest.Footnotes == nil {
		t.Errorf("got %+v and %+v", first, rest)
	}
}

func TestFittedWrapsFirst(t *testing.T) {
	table := Block{Align: "lrl", Rows: [][]string{{"release shop to a tenth of traffic", "1.17 h", "line 14"}}}
	for _, c := range []struct {
		wrapsFirst bool
		room       int
		want       []int
	}{
		{room: 45, want: []int{34, 6}},
		{room: 45, wrapsFirst: true, want: []int{28, 6, 7}},
		{room: 37, wrapsFirst: true, want: []int{20, 6, 7}},
		{room: 36, wrapsFirst: true, want: []int{28, 6}},
	} {
		table.WrapsFirst = c.wrapsFirst
		if _, got := table.Fitted(c.room); !slices.Equal(got, c.want) {
			t.Errorf("%+v: got the widths %v", c, got)
		}
	}
}
