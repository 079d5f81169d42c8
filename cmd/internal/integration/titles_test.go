package integration_test

import (
	"strings"
	"testing"
)

// TestEqualTitles checks that no table has rows that differ only in a name that it does not show.
func TestEqualTitles(t *testing.T) {
	file := reportModel(t, `component a "Disk" { fails every 30d repair 1h }
component b "Disk" { fails every 40d repair 1h }
component c "Disk" { fails every 5d repair 9h }
component d "Disk" { fails every 5d repair 9h }
component lb "Balancer" { fails every 50d repair 1h }
service east "Shop" { needs a, b, lb, c or d }
service west "Shop" { needs a, b }
`)
	for command, want := range map[string][]string{
		"eval":    {"Shop (east)", "Shop (west)", "Disk (a)", "Disk (c)", "Disk (d)"},
		"explain": {"Disk (a)", "Disk (b)", "Disk (c)", "Disk (d)"},
	} {
		_, stdout, stderr := run(command, file)
		for _, text := range want {
			if !strings.Contains(stdout, text) {
				t.Errorf("%s lacks %q:\n%s%s", command, text, stdout, stderr)
			}
		}
		if strings.Count(stdout, "Disk") != strings.Count(stdout, "Disk (") || strings.Contains(stdout, "Balancer (") {
			t.Errorf("%s must add the name to exactly the shared titles:\n%s", command, stdout)
		}
	}
}
