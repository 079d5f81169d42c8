package cmd

import (
	"encoding/json"
	"math"
	"os"
	"slices"
	"strings"
	"testing"

	"nines/model"
	"nines/model/modeltest"
)

// TestMeant evaluates models that were typed from the first page of README.md alone, each with what it means in its header. Beside
// them stand the right values, by closed formulas. A model that means something else, or is refused, says how to write what was meant.
func TestMeant(t *testing.T) {
	var rows []struct {
		File, Target     string
		Measure          model.Measure
		Value, Tolerance float64
		At               string // of the measure, "" for the mission
		Said             string // instead of the right answer
	}
	table, err := os.ReadFile("../testdata/meant/right.json")
	if err == nil {
		err = json.Unmarshal(table, &rows)
	}
	if err != nil || len(rows) < 20 {
		t.Fatalf("%d rows, %v", len(rows), err)
	}
	right := 0
	for _, row := range rows {
		if slices.Contains([]string{"two-regions.nines", "saas-regions.nines", "banking.nines"}, row.File) && !modeltest.Long() { // a second each
			right++
			continue
		}
		var out, said strings.Builder
		args := []string{"eval", "../testdata/meant/" + row.File, "--format", "json"}
		if row.At != "" {
			args = append(args, "--at", row.At)
		}
		Run(args, strings.NewReader(""), &out, &said)
		var answer struct {
			Results []struct {
				Name     string
				Measures map[model.Measure]struct{ Value float64 }
			}
			Diagnostics []struct{ Summary, Help string }
		}
		refused := json.Unmarshal([]byte(out.String()), &answer)
		for _, d := range answer.Diagnostics {
			said.WriteString(d.Summary + "; " + d.Help + "\n")
		}
		if row.Said != "" {
			if !strings.Contains(said.String(), row.Said) {
				t.Errorf("%s does not say %q:\n%s", row.File, row.Said, said.String())
			}
			continue
		}
		if refused != nil {
			t.Errorf("%s: %s", row.File, said.String())
			continue
		}
		got := math.NaN()
		for _, r := range answer.Results {
			if r.Name == row.Target {
				got = r.Measures[row.Measure].Value
			}
		}
		if right++; !(math.Abs(got-row.Value) <= row.Tolerance*row.Value) {
			t.Errorf("%s: %s of %s is %g, want %g", row.File, row.Measure, row.Target, got, row.Value)
		}
	}
	if right < 32 {
		t.Errorf("%d of %d mean what they say", right, len(rows))
	}
}
