package model_test

import (
	"testing"

	"nines/model"
)

// TestEventNames checks that an event has a label for people beside its stable identifier.
func TestEventNames(t *testing.T) {
	tests := []struct {
		event             model.Event
		identifier, label string
	}{
		{model.Event{Name: "pg", Cause: "component"}, "pg", "pg"},
		{model.Event{Name: "login", Cause: "itself"}, "login itself", "login (own failures)"},
		{model.Event{Name: "shop: spike", Cause: "itself"}, "shop: spike itself", "shop (spike)"},
		{ // the user's label ends like the name of a generated event
			model.Event{Name: "shop: power lost, in part", Cause: "itself"},
			"shop: power lost, in part itself", "shop (power lost, in part)",
		},
		{
			model.Event{Name: "maintenance of cell of saas.cell[1]", Cause: "maintenance"},
			"maintenance of cell of saas.cell[1]", "maintenance of saas.cell[1] (scheduled maintenance)",
		},
		{model.Event{Name: "db", Cause: "takeover"}, "takeover of db", "db (failover time)"},
		{model.Event{Cause: "deploys"}, "deploys", "bad deploys"},
		{model.Event{Name: "db", Cause: "module", How: "pg[1] and pg[2]"}, "pg[1] and pg[2]", "pg[1] and pg[2]"},
		{model.Event{Name: "app waiting for dns", Cause: "start"}, "app waiting for dns", "app (waiting for dns)"},
		{model.Event{Name: "db" + model.DetectionSuffix, Cause: "component"}, "db: not noticed", "db (detection time)"},
		{model.Event{Name: "db", Cause: "component", How: "silent"}, "db silent", "db (silent)"},
		{
			model.Event{Name: "api", Cause: "deploys", How: "(2 or more live)", Detail: "2 or more at once"},
			"deploys of api (2 or more live)", "api (bad deploys, 2 or more at once)",
		},
	}
	for _, test := range tests {
		if got := test.event.String(); got != test.identifier {
			t.Errorf("got the identifier %q, want %q", got, test.identifier)
		}
		if got := test.event.Label(); got != test.label {
			t.Errorf("got the label %q, want %q", got, test.label)
		}
	}
}

// TestImprovementString checks the wording of fixes for several changes and causes.
func TestImprovementString(t *testing.T) {
	tests := []struct {
		change            model.Change
		name, cause, want string
	}{
		{model.Fallback, "psp", "component", "add an independent fallback for psp"},
		{model.HalfBad, "", "deploys", "halve the number of bad deploys"},
		{model.HalfBad, "api", "deploys", "halve the number of bad deploys of api"},
		{model.HalfDetect, "api", "deploys", "halve the time to detect bad deploys of api"},
		{model.HalfRepair, "login", "itself", "halve the recovery time of login"},
		{model.Retry, "wan", "messages", "add one retry to calls over wan"},
		{model.Perfect, "db", "takeover", "if db failed over instantly"},
	}
	for _, test := range tests {
		i := model.Improvement{Subject: model.Event{Name: test.name, Cause: test.cause}, Parts: 1, Change: test.change}
		if got := i.String(); got != test.want {
			t.Errorf("got %q, want %q", got, test.want)
		}
	}
}
