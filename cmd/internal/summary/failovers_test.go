package summary

import (
	"testing"

	"nines/model"
)

// TestFailoverExplainsTriggers checks that the downtime of the triggers counts as that of the failover within a tenth.
func TestFailoverExplainsTriggers(t *testing.T) {
	for _, c := range []struct {
		triggers, inner, waiting float64 // shares of the downtime
		explained, outlasted     bool
	}{
		{triggers: 0.5, waiting: 0.46, explained: true},
		{triggers: 0.5, waiting: 0.54, explained: true},
		{triggers: 0.5, waiting: 0.44, outlasted: true},
		{triggers: 0.5, waiting: 0.56},
		{triggers: 0.5, inner: 0.2, waiting: 0.7, explained: true},
		{triggers: 0.0005, waiting: 0.0005}, // too small to list
		{triggers: 0.0005},
	} {
		f := Failover{Standby: model.Cost{Share: c.waiting}, share: c.triggers, inner: []model.Cost{{Share: c.inner}}}
		if f.isExplained() != c.explained || f.isOutlasted() != c.outlasted {
			t.Errorf("%+v: got %v and %v", c, f.isExplained(), f.isOutlasted())
		}
	}
}
