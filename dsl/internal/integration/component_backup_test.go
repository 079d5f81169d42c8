package integration

import (
	"math"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model"
)

// TestComponentBackup checks the downtime of a component with a backup against a formula.
func TestComponentBackup(t *testing.T) {
	const db = "component db { fails every 95h repair 1h loses data  backup every 1d restore 4h § }\n"
	// A failure during the restore begins it again. Each try of the restore fails with the odds 4/95, and each failure
	// adds a repair, so an outage lasts 1 + 4 + 4/95 hours.
	const outage = 5 + 4.0/95
	const down = outage / (95 + outage)
	const spare = "component spare { availability 50% repair 1h  capacity 40 rps }\n"
	for _, c := range []struct {
		settings, model, target string
		want                    float64
	}{
		{"", "", "db", down},
		{"", "service s { needs db }", "s", down},
		{"", "service s { needs db }", "db", down},
		{"", "service s { runs db }", "s", down},
		{"", "service s { needs db hits 30% }", "s", 0.3 * down},
		{"", "service t { needs db } system s = any of t x 2", "s", down * down},
		{"errors 10%", "service s { needs db }", "db", 1 - 0.9*(1-down)},
		{"errors 10%", "service s { needs db retry 1 }", "s", 1 - 0.99*(1-down)},
		{"capacity 80 rps", "service s { demand 100 rps  needs db }", "s", 1 - 0.8*(1-down)},
		{"", spare + "service s { demand 100 rps  needs db else spare }", "s", down * (1 - 0.5*0.4)},
	} {
		text := strings.Replace(db, "§", c.settings, 1) + c.model
		formatted, _ := dsl.Format("", []byte(text))
		for _, text := range []string{text, string(formatted)} {
			if got := measureOf(t, text, c.target, model.Unavailability); math.Abs(got/c.want-1) > 1e-9 {
				t.Errorf("%s\n%s: got %g, want %g", text, c.target, got, c.want)
			}
		}
	}
}

// TestComponentRPO checks that a requirement on the RPO of a component applies to its backup, and that the name still
// refers to the component elsewhere.
func TestComponentRPO(t *testing.T) {
	const text = `
component db { fails every 5y repair 1h loses data  backup every 6h restore 4h }
service s { optional db  fails every 1y repair 1h }
require db.rpo <= 1d
require s survives db`
	sys, diagnostics := dsl.Load("", []byte(text), dsl.Options{})
	if sys == nil || len(diagnostics) > 0 {
		t.Fatal(diagnostics)
	}
	if p := sys.ProtectionOf(sys.Targets[sys.Requirements[0].Target].Name); p == nil || p.Backup != 6*3600 {
		t.Errorf("the requirement applies to %+v, want a backup every 6 hours", p)
	}
}
