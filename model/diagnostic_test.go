package model

import "testing"

func TestIsError(t *testing.T) {
	for _, c := range []struct {
		severity       Severity
		code           string
		isError, skips bool
	}{
		{Error, "E021", true, false},
		{Error, "", true, false},
		{Warning, "E021", true, true},
		{Warning, "W103", false, false},
		{Warning, "N201", false, false},
		{Warning, "", false, false},
		{Note, "N201", false, false},
	} {
		d := Diagnostic{Severity: c.severity, Code: c.code}
		if d.IsError() != c.isError || d.SkipsRequirement() != c.skips {
			t.Errorf("%+v: got %v and %v", c, d.IsError(), d.SkipsRequirement())
		}
	}
}
