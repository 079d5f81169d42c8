package judge

import (
	"strings"
	"testing"

	"nines/model"
)

func TestLabelOfRow(t *testing.T) {
	for _, c := range []struct {
		cause, names string
		isSubset     bool
		want         string
	}{
		{model.ComponentCause, "web[2]", true, "web[2]"},
		{model.ComponentCause, "web[1] web[4]", true, "web[1,4]"},
		{model.ComponentCause, "eu[1].web[1] eu[2].web[4]", true, "2 of the eu.web"},
		{model.DeploysCause, "api[1] api[2]", false, "api x 2 (bad deploys)"},
		{model.DeploysCause, "api api", false, "2 services (bad deploys)"},
		{model.DeploysCause, "api[1] api[2] web[1]", false, "api and web[1] (bad deploys)"},
		{model.MaintenanceCause, UnnamedMaintenance, false, "scheduled maintenance"},
	} {
		var entries []model.Cost
		for name := range strings.FieldsSeq(c.names) {
			entries = append(entries, model.Cost{Name: name, Cause: c.cause})
		}
		row := CauseOf(entries)
		row.IsSubset = c.isSubset
		if got := row.Label(); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestKindOfFailureMode(t *testing.T) {
	for name, want := range map[string]string{"db": "crash", "db" + model.DetectionSuffix: "crash, detection time"} {
		cost := model.Cost{Name: name, Cause: model.ComponentCause, Modes: &[]model.ModeShare{{Name: "crash", Share: 1}}}
		if got := Subtotal([]model.Cost{cost}).Kind(); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}
