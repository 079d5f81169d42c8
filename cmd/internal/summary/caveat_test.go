package summary

import (
	"testing"

	"nines/model"
)

func TestCaveat(t *testing.T) {
	for _, c := range []struct {
		codes     []string
		manyNines bool
		want      string
	}{
		{[]string{"N301"}, true, ""},
		{[]string{IndependenceCode}, false, ""},
		{[]string{IndependenceCode}, true, "May be optimistic: assumes independent failures."},
		{[]string{MissingCallsCode, IndependenceCode, MissingCallsCode}, false, "May be optimistic: see " + MissingCallsCode + "."},
		{[]string{MissingCallsCode, "W195"}, true, "May be wrong: see W195."},
	} {
		var diagnostics []model.Diagnostic
		for _, code := range c.codes {
			diagnostics = append(diagnostics, model.Diagnostic{Code: code})
		}
		if got := caveatOf(diagnostics, c.manyNines).Sentence(); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
