package integration_test

import (
	"encoding/json"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/cmd"
	"nines/model"
	"nines/model/modeltest"
)

const meantFolder = repo + "/testdata/meant"

// A meantRow is an expectation for one model in the file right.json of its folder.
type meantRow struct {
	File, Target     string
	Measure          model.Measure
	Value, Tolerance float64 // the tolerance is relative
	At               string  // the time of the measure; "" for the mission time
	Said             string  // text that a diagnostic must contain, if the model does not mean what its author meant
	Fix              bool    // whether the model loads only after `check --fix`
}

// These are the numbers of rows that may expect a diagnostic instead of the right value. Do not raise them.
const (
	maxMisread      = 4
	maxMisreadTries = 4
)

// TestMeant evaluates models that were written the way a new user might write them. Each model's header gives the
// intended value. nines must either return that value, or print a message that shows how to correct the model.
func TestMeant(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	checkMeantFolder(t, meantFolder, maxMisread)
}

// TestMeantTries does the same for models that guess at the syntax.
func TestMeantTries(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	checkMeantFolder(t, filepath.Join(meantFolder, "tries"), maxMisreadTries)
}

// checkMeantFolder checks every row of the right.json in a folder. At most limit rows may expect a diagnostic.
func checkMeantFolder(t *testing.T, folder string, limit int) {
	var rows []meantRow
	table, err := os.ReadFile(filepath.Join(folder, "right.json"))
	if err == nil {
		err = json.Unmarshal(table, &rows)
	}
	if err != nil {
		t.Fatal(err)
	}
	files, _ := filepath.Glob(filepath.Join(folder, "*.nines"))
	if len(files) == 0 {
		t.Fatal("there are no models")
	}
	for _, file := range files {
		if !slices.ContainsFunc(rows, func(row meantRow) bool { return row.File == filepath.Base(file) }) {
			t.Errorf("%s has no row in right.json", file)
		}
	}
	misread := 0
	for _, row := range rows {
		if row.Said != "" {
			misread++
		}
		t.Run(row.File, func(t *testing.T) {
			checkMeant(t, folder, row)
		})
	}
	if misread > limit {
		t.Errorf("%d models do not mean what their authors meant, want at most %d", misread, limit)
	}
}

// checkMeant runs `nines eval` on the model of a row. If row.Said is set, a diagnostic must contain that text.
// Otherwise the command must succeed, and the measure of the target must equal row.Value within the tolerance.
func checkMeant(t *testing.T, folder string, row meantRow) {
	file := filepath.Join(folder, row.File)
	if row.Fix {
		text := read(t, file)
		file = filepath.Join(t.TempDir(), row.File)
		if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
		run("check", "--fix", file) // The model may miss its requirements.
	}
	args := []string{"eval", file, "--format", "json"}
	if row.At != "" {
		args = append(args, "--at", row.At)
	}
	var out, said strings.Builder
	status := cmd.Run(args, strings.NewReader(""), &out, &said)
	var answer struct {
		Results []struct {
			Name     string
			Measures map[model.Measure]struct{ Value *float64 }
		}
		Diagnostics []struct{ Summary, Help string }
	}
	err := json.Unmarshal([]byte(out.String()), &answer)
	for _, d := range answer.Diagnostics {
		said.WriteString(d.Summary + "; " + d.Help + "\n")
	}
	if row.Said != "" {
		if !strings.Contains(said.String(), row.Said) {
			t.Errorf("no diagnostic says %q:\n%s", row.Said, said.String())
		}
		return
	}
	if err != nil || status != 0 {
		t.Fatalf("exit status %d, JSON error %v:\n%s", status, err, said.String())
	}
	got := math.NaN()
	for _, r := range answer.Results {
		if value := r.Measures[row.Measure].Value; r.Name == row.Target && value != nil {
			got = *value
		}
	}
	if !(math.Abs(got-row.Value) <= row.Tolerance*row.Value) {
		t.Errorf("the %s of %s is %g, want %g", row.Measure, row.Target, got, row.Value)
	}
}
