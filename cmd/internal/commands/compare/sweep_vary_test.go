package compare

import (
	"fmt"
	"strings"
	"testing"
)

// TestVary checks the values that --vary expands lists and ranges to.
func TestVary(t *testing.T) {
	for text, want := range map[string]string{
		"pods=1..8":                  "1 2 3 4 5 6 7 8",
		"pods=8..6":                  "8 7 6",
		"pods=1,3,5..7":              "1 3 5 6 7",
		"pods=1..200":                "1 11 22 32 43 53 64 74 85 95 106 116 127 137 148 158 169 179 190 200",
		"pods=1..200:4":              "1 67 134 200",
		"pods=1..64:log:7":           "1 2 4 8 16 32 64",
		"pods=1..10:log:20":          "1 2 3 4 5 6 7 8 9 10",
		"share=0..1:5":               "0 0.25 0.5 0.75 1",
		"detect=1s..100s:log:3":      "1s 10s 100s",
		"detect=30s..1h:log:5":       "30s 1.655m 5.477m 18.13m 1h",
		"detect=1s..5s:lin:3":        "1s 3s 5s",
		"rate=1/y..10/y:4":           "1/y 4/y 7/y 10/y",
		"p=2 nines..4 nines:3":       "2 nines 3 nines 4 nines",
		"p=99%..99.9%:4":             "99% 99.3% 99.6% 99.9%",
		"one=5":                      "5",
		"same=5..5":                  "5",
		"small=1e-7/h..1e-5/h:log:3": "1e-7/h 1e-06/h 1e-5/h",
	} {
		var v sweptParams
		if err := v.Set(text); err != nil {
			t.Errorf("%s: %v", text, err)
		} else if got := strings.Join(v[0].Values, " "); got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}

// TestVaryRefuses checks the errors for invalid values of --vary.
func TestVaryRefuses(t *testing.T) {
	for text, want := range map[string]string{
		"pods":                "must have the form NAME=VALUES",
		"=1..2":               "must have the form NAME=VALUES",
		"pods=":               "is not a value or a range",
		"pods=1..":            "must be numbers",
		"pods=a..b":           "must be numbers",
		"pods=1:log":          "is not a value or a range",
		"pods=0..9:log":       "cannot include zero",
		"pods=1..9:lag":       "can end with `:log`, `:lin` or a number of values",
		"pods=1..9:1":         "can end with `:log`, `:lin` or a number of values",
		"pods=1..9:9999":      "can end with `:log`, `:lin` or a number of values",
		"detect=1s..5":        "The units of `1s` and `5` do not match",
		"detect=1s..5/y":      "do not match",
		"x=1..2:600,3..4:600": "1200 values, but the limit is 1000",
	} {
		var v sweptParams
		if err := v.Set(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", text, err, want)
		}
	}
}

// TestVaryLimits checks that the dimensions of a sweep accept a value at their limit, and refuse the next one.
func TestVaryLimits(t *testing.T) {
	vary := func(lists ...string) error {
		f := &sweepFlags{}
		for _, list := range lists {
			if err := f.varied.Set(list); err != nil {
				return err
			}
		}
		return f.check()
	}
	params := func(n int) error { return vary([]string{"a=1,2", "b=1,2", "c=1,2"}[:n]...) }
	values := func(n int) error { return vary(fmt.Sprint("a=1s..1h:", n)) }
	points := func(n int) error { return vary("a=1s..1h:100", fmt.Sprint("b=1s..1h:", n)) }
	for _, test := range []struct {
		try           func(n int) error
		last, refused int
		want          string
	}{
		{try: params, last: 2, refused: 3, want: "At most 2 params"},
		{try: values, last: 1000, refused: 1001, want: "1000"},
		{try: points, last: 100, refused: 101, want: "the limit is 10000"},
	} {
		if err := test.try(test.last); err != nil {
			t.Errorf("%d is refused: %v", test.last, err)
		}
		if err := test.try(test.refused); !strings.Contains(fmt.Sprint(err), test.want) {
			t.Errorf("%d: got %v, want %q", test.refused, err, test.want)
		}
	}
}
