package analyze

import (
	"fmt"
	"testing"

	"nines/cmd/internal/input/load"
	"nines/cmd/internal/judge"
	"nines/model"
)

// TestRedefinedMeasures checks the table of measures against the engines. If a setting moves a measure although the
// design is the same, that measure must count as redefined.
func TestRedefinedMeasures(t *testing.T) {
	evaluate := func(clause string) *judge.Version {
		a := analyzerOf(t, load.Stdin, fmt.Sprintf(`component db { fails every 30d repair 9h costs 1/mo }
			component search { fails every 9d repair 9h costs 1/mo }
			component ads { fails every 9d repair 9h costs 1/mo }
			service shop { needs db needs search hits 10%% optional ads downtime costs 1/h %s }
			require shop.failures <= 99
			mission 70d`, clause))
		v, err := a.EvaluateVersion(t.Context(), VersionOptions{}, nil)
		if err != nil {
			t.Fatal(err)
		}
		return &v.Found
	}
	plain := evaluate("")
	for setting, clause := range map[string]string{"hours": "hours mon-fri 08:00-18:00", "up at": "up at 50%"} {
		c := &judge.Changes{Before: plain, After: evaluate(clause)}
		moved := 0
		for _, m := range model.ResultMeasures() {
			before, _ := c.Before.ValueOf("shop", m)
			after, _ := c.After.ValueOf("shop", m)
			if before == nil || after == nil {
				continue
			}
			const noticeable = 0.01 // An average from a fresh start also depends a little on the first day's hours.
			if change := judge.Compare(*before, *after, nil); max(change.Low, -change.High) > noticeable*before.Value {
				moved++
				if got := c.Redefinition(c.Pairs()[0], m); got != setting {
					t.Errorf("`%s` moves %s, but its redefinition is %q", clause, m, got)
				}
			}
		}
		if moved < 5 {
			t.Errorf("`%s` moves only %d measures", clause, moved)
		}
	}
}
