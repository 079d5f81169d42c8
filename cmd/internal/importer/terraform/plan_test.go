package terraform

import (
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
)

func TestUnfinishedPlans(t *testing.T) {
	const planned = `"planned_values": {"root_module": {"resources": [
		{"mode": "managed", "type": "aws_lambda_function", "name": "web", "values": {}}]}}`
	for _, c := range []struct {
		fields, codes string
		hasModel      bool
	}{
		{planned, "", true},
		{planned + `, "complete": true, "errored": false`, "", true},
		{planned + `, "complete": null`, "", true},
		{planned + `, "complete": false`, "W192", true},
		{planned + `, "complete": false, "errored": true`, "E144", false},
		{`"planned_values": {}, "complete": false`, "W192E146", false},
	} {
		cloud, diagnostics := importFiles([]txtar.File{{Name: "plan.json", Data: []byte("{" + c.fields + "}")}})
		codes := ""
		for _, d := range diagnostics {
			codes += d.Code
		}
		if codes != c.codes || (cloud != nil) != c.hasModel {
			t.Errorf("%s: got %v and %v", c.fields, cloud, diagnostics)
		}
	}
}
