package integration_test

import (
	"encoding/csv"
	"encoding/json"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestEveryResultHasUnavailability reads the output of eval like a script for format 2.2, which loops over all results.
func TestEveryResultHasUnavailability(t *testing.T) {
	const text = `component db { fails every 999h repair 1h answers in 10ms }
		service shop { needs db }
		slo shop 99.8%
		require shop recovers within 8h
		require shop survives db within 1h
		require shop answers within 1s with 99%`
	file := filepath.Join(t.TempDir(), "shop.nines")
	if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	_, stdout, stderr := run("eval", file, "--format", "json")
	var out struct {
		Results []struct {
			Name     string
			Measures map[string]struct{ Value float64 }
		}
	}
	if err := json.Unmarshal([]byte(stdout), &out); err != nil || len(out.Results) != 6 {
		t.Fatalf("got %d results and %v, want 6\n%s", len(out.Results), err, stderr)
	}
	for _, r := range out.Results {
		if got := r.Measures["unavailability"].Value; math.Abs(got/0.001-1) > 1e-9 {
			t.Errorf("%s has the unavailability %g, want 0.001", r.Name, got)
		}
		want := 8.76
		if r.Name == "shop over 8h" { // its own measure takes precedence
			want *= math.Exp(-8)
		}
		if got := r.Measures["outages"].Value; math.Abs(got/want-1) > 1e-4 {
			t.Errorf("%s has %g outages, want %g", r.Name, got, want)
		}
	}

	_, stdout, _ = run("eval", file, "--format", "csv")
	rows, err := csv.NewReader(strings.NewReader(stdout)).ReadAll()
	if err != nil || len(rows) < 2 {
		t.Fatalf("got %d rows and %v", len(rows), err)
	}
	for _, row := range rows[1:] {
		if !strings.Contains(stdout, "\n"+row[0]+",service,unavailability,") {
			t.Errorf("the CSV has no unavailability for %s", row[0])
		}
	}
}
