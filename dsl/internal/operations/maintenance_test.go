package operations_test

import (
	"slices"
	"testing"

	"nines/dsl/internal/dsltest"
)

// TestInTurn checks whether a maintenance of a service or group takes out its instances, its copies or the whole.
func TestInTurn(t *testing.T) {
	const work = " maintenance every 1w for 20m "
	instances := []string{"q.a[1]", "q.a[2]", "q.a[3]"}
	for text, want := range map[string][]string{
		"service q { needs 2 of a x 3" + work + "one at a time }":                        instances,
		"service q { needs 2 of a x 3" + work + "rolling }":                              instances,
		"service q { runs 2 of a x 3" + work + "one at a time }":                         instances,
		"service q { runs 2 of a x 3" + work + "rolling }":                               instances,
		"quorum q { a x 3" + work + "one at a time }\nsystem s = q":                      instances,
		"quorum q { a x 3" + work + "}\nsystem s = q":                                    {"q"},
		"service q { runs 2 of a x 3" + work + "}":                                       {"q"},
		"service q { runs 2 of a x 3" + work + "all at a time }":                         {"q"},
		"service q { needs 2 of a x 3 }\nmaintenance m { takes q every 1w for 20m }":     {"q"},
		"service n { needs a }\nservice q { runs 1 of n x 2" + work + "one at a time }":  {"q.n[1]", "q.n[2]"},
		"service n { runs a x 2" + work + "1 at a time }\nservice q { runs 1 of n x 2 }": {"q.n[1]", "q.n[2]"},
	} {
		sys := dsltest.LoadWithComponent(t, text)
		var got []string
		for _, part := range sys.Maintenances[0].Takes {
			got = append(got, sys.Parts[part].Name)
		}
		m := sys.Maintenances[0]
		oneByOne := !m.Anyway && m.Together == 1
		if !slices.Equal(got, want) || slices.Equal(want, instances) && !oneByOne {
			t.Errorf("%s\ntakes %v by %+v, want %v", text, got, m, want)
		}
	}
}
