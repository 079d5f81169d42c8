package lint_test

import (
	"slices"
	"testing"

	"nines/dsl"
)

// TestNotesOnErrors checks which models get the notes about deeper errors and shared outcomes.
func TestNotesOnErrors(t *testing.T) {
	const common = "component db { fails every 1y repair 1h  errors 1% }\ncomponent pod { fails every 9d repair 1h  errors 1% }\n"
	for text, want := range map[string][]string{
		"service a { runs pod x 2  needs db }\nservice s { calls a retry 1 }":                             {"N348"},
		"service a { runs pod x 2  calls db }\nservice s { needs a retry 1 }":                             {"N348"},
		"service b { runs pod x 2 }\nservice a { errors 1%  needs b }\nservice s { calls a retry 1 }":     {"N348"},
		"service a { runs pod x 2  needs db retry 1 }\nservice s { calls a retry 1 }":                     nil,
		"service a { runs pod x 2  uses db }\nservice s { calls a retry 1 }":                              nil,
		"service a { runs pod x 2  needs db }\nservice s { needs a }":                                     nil,
		"service a { needs db }\nservice s { needs a retry 1 }":                                           nil, // it has a warning
		"service a { needs db }\nservice b { needs db }\nservice c { needs a, b }\nservice s { needs c }": {"N349"},
		"service a { needs db }\nservice s { needs a, db }":                                               {"N349"},
		"service a { needs db }\nservice b { needs db }":                                                  nil,
		"service a { calls db }\nservice b { calls db }\nservice s { needs a, b }":                        nil,
		"service a { needs db }\nservice b { needs db }\nservice s { needs a or b }":                      nil,
		"service a { needs db }\nservice s { runs a x 3 }":                                                nil,
	} {
		sys, diagnostics := dsl.Load("m.nines", []byte(common+text), dsl.Options{})
		var got []string
		for _, d := range diagnostics {
			if d.Code == "N348" || d.Code == "N349" {
				got = append(got, d.Code)
			}
		}
		if sys == nil || !slices.Equal(got, want) {
			t.Errorf("%s\ngot %v, want %v", text, diagnostics, want)
		}
	}
}
