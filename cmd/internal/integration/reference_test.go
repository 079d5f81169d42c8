package integration_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/model/modeltest"
)

// A rankedEvent holds the importance measures of one event in the JSON of explain.
type rankedEvent struct {
	Event                                string
	Birnbaum, Criticality, Raw, Rrw, DIF float64
	FussellVesely                        float64 `json:"fussell_vesely"`
	Probability                          float64
}

// TestReferenceImportance compares the importance measures of explain with published values, to the digits given. An
// RRW of 0 represents an infinite one, which the JSON leaves out.
func TestReferenceImportance(t *testing.T) {
	storm := []rankedEvent{
		{Event: "x1", Birnbaum: .531011, Raw: 2, Rrw: 0},
		{Event: "x2", Birnbaum: .368041, Raw: 1.693094, Rrw: 3.25833},
		{Event: "x3", Birnbaum: .224763, Raw: 1.693094, Rrw: 1.18127},
		{Event: "x4", Birnbaum: .0596235, Raw: 1.112283, Rrw: 1.126485},
		{Event: "x5", Birnbaum: .0543206, Raw: 1.112283, Rrw: 1.101698},
		{Event: "x6", Birnbaum: .0810368, Raw: 1.112283, Rrw: 1.239056},
	}
	const outer, middle = .1062, .0162 // Birnbaum importances in the bridge
	bridge := func(of func(i string) string) []rankedEvent {
		list := []rankedEvent{{Event: "middle", Birnbaum: middle}}
		for _, i := range []string{"1", "2", "3", "4"} {
			list = append(list, rankedEvent{Event: of(i), Birnbaum: outer})
		}
		// Each event has the probability 0.1. RAW and RRW follow from raising it to 1 and lowering it to 0.
		for i := range list {
			down := 1 - .97848
			list[i].Raw = (down + .9*list[i].Birnbaum) / down
			list[i].Rrw = down / (down - .1*list[i].Birnbaum)
		}
		return list
	}
	for _, test := range []struct {
		file string
		down float64
		want []rankedEvent
	}{
		{"storm.nines", .2655055433, storm},
		{"storm.xml", .2655055433, storm},
		{"bridge.nines", 1 - .97848, bridge(func(i string) string { return "outer[" + i + "]" })},
		{"bridge.xml", 1 - .97848, bridge(func(i string) string { return "outer-" + i })},
	} {
		t.Run(test.file, func(t *testing.T) {
			compareReference(t, repo+"/testdata/reference/"+test.file, test.down, test.want)
		})
	}
}

// compareReference runs `nines explain` on a fault tree. It compares the probability of the top event with down, and
// the Birnbaum importance, RAW and RRW of each event with want. The other importance measures must be consistent with
// these.
func compareReference(t *testing.T, file string, down float64, want []rankedEvent) {
	t.Helper()
	code, out, diagnostics := run("explain", file, "--format", "json")
	if code != 0 {
		t.Fatalf("exit %d: %s", code, diagnostics)
	}
	var got struct {
		Results []struct {
			CutSets struct{ Probability float64 } `json:"cut_sets"`
		}
		Importance []rankedEvent
	}
	if err := json.Unmarshal([]byte(out), &got); err != nil {
		t.Fatal(err)
	}
	const tolerance = 2e-6
	near := func(x, y float64) bool { return math.Abs(x-y) <= tolerance*math.Abs(y) }
	if p := got.Results[0].CutSets.Probability; !near(p, down) {
		t.Errorf("got the probability %v, want %v", p, down)
	}
	if len(got.Importance) != len(want) {
		t.Errorf("got %d events, want %d", len(got.Importance), len(want))
	}
	for _, w := range want {
		for _, g := range got.Importance {
			if g.Event != w.Event {
				continue
			}
			if !near(g.Birnbaum, w.Birnbaum) || !near(g.Raw, w.Raw) || !near(g.Rrw, w.Rrw) {
				t.Errorf("got %+v, want %+v", g, w)
			}
			q := g.Probability
			if !near(g.DIF, q*g.Raw) ||
				!near(g.Criticality, q*g.Birnbaum/down) || !near(g.FussellVesely, g.Criticality) {
				t.Errorf("the measures are inconsistent: %+v", g)
			}
		}
	}
}

// TestReferenceMTTDL compares mean times to data loss with birth-death chains that were solved in rational arithmetic.
// In each chain, copies fail independently and are rebuilt in parallel or one at a time, until too many are gone.
func TestReferenceMTTDL(t *testing.T) {
	code, out, diagnostics := run("eval", repo+"/testdata/reference/mttdl.nines", "--format", "json")
	if code != 0 {
		t.Fatalf("exit %d: %s", code, diagnostics)
	}
	if err := meetsSchema([]byte(out)); err != nil {
		t.Error(err)
	}
	var got struct {
		Results []struct {
			Name     string
			Measures map[string]struct{ Value float64 }
		}
	}
	if err := json.Unmarshal([]byte(out), &got); err != nil {
		t.Fatal(err)
	}
	hours := map[string]float64{
		"pair":  20834833333 + 1./3,
		"three": 578752316648148,
		"turns": 289379631462963,
		"eight": 744315476.190476,
	}
	for _, r := range got.Results {
		want, known := hours[r.Name]
		if !known {
			continue
		}
		delete(hours, r.Name)
		if x := r.Measures["mttdl"].Value / 3600; math.Abs(x-want) > 1e-14*want {
			t.Errorf("%s: got %v h, want %v", r.Name, x, want)
		}
		// A year is much longer than a rebuild and much shorter than the MTTDL, so data is lost in it with a
		// probability of about year / MTTDL.
		const year = 8760
		if loss := r.Measures["data_loss"].Value; math.Abs(loss-year/want) > 0.01*year/want {
			t.Errorf("%s: data is lost within a year with %v, want about %v", r.Name, loss, year/want)
		}
	}
	if len(hours) > 0 {
		t.Errorf("no result of %v", hours)
	}
}

// A referenceTable is the file expected.json in a folder of models. The first key of each map is a model's file name.
type referenceTable struct {
	Expected     map[string]map[string]map[string]float64 // by target and measure
	Tolerance    map[string]map[string]float64            // wider relative tolerances, by measure or "*" for all
	Ranges       map[string]map[string]map[string]float64 // the downtime with uncertain params, by target and quantile
	Requirements map[string][]referenceRequirement
}

// A referenceRequirement is the expected verdict on a requirement.
type referenceRequirement struct {
	Text  string
	Holds bool
	Share *float64 // the share of the windows that meet it, if it has `with`
	Sure  *float64 // the probability that it is met, if the params are uncertain
}

// tolerance returns the relative tolerance for a measure of a model.
func (table referenceTable) tolerance(name, measure string) float64 {
	usual := 1e-9
	switch measure {
	case "mttf", "mttdl", "reliability":
		usual = 1e-6
	case "durability":
		usual = 1e-12
	}
	return max(usual, table.Tolerance[name][measure], table.Tolerance[name]["*"])
}

// A reportedMeasure is a measure in the JSON of eval.
type reportedMeasure struct {
	Value     *float64
	Low, High *float64
	Method    string
	Range     map[string]any
}

// A boundsRule decides whether the bounds of a measure make up for a value that is outside the tolerance.
type boundsRule func(got reportedMeasure, want, tolerance float64) bool

// narrowBounds accepts an approximation whose bounds contain want, and are at most 0.1 % apart.
func narrowBounds(got reportedMeasure, want, _ float64) bool {
	return got.Method == "approximate" && *got.Low <= want && want <= *got.High && *got.High-*got.Low <= 1e-3*want
}

// anyBounds accepts every inexact result whose bounds contain want.
func anyBounds(got reportedMeasure, want, tolerance float64) bool {
	return got.Method != "exact" && *got.Low*(1-tolerance) <= want && want <= *got.High*(1+tolerance)
}

// TestReferenceModels compares the results of eval and the verdicts of check with the expected.json of three folders.
func TestReferenceModels(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	for _, set := range []struct {
		folder  string
		accepts boundsRule
	}{
		{folder: repo + "/model/analytic/testdata", accepts: narrowBounds},
		{folder: repo + "/testdata/reference/formulas", accepts: narrowBounds},
		{folder: repo + "/testdata/reference/language", accepts: anyBounds},
	} {
		var table referenceTable
		if err := json.Unmarshal([]byte(read(t, filepath.Join(set.folder, "expected.json"))), &table); err != nil {
			t.Fatal(err)
		}
		files, _ := filepath.Glob(filepath.Join(set.folder, "*.nines"))
		if len(files) == 0 || len(files) != len(table.Expected) {
			t.Errorf("%s has %d models, and expected values for %d", set.folder, len(files), len(table.Expected))
		}
		for _, name := range slices.Sorted(maps.Keys(table.Expected)) {
			t.Run(name, func(t *testing.T) {
				file := filepath.Join(set.folder, name)
				table.compareMeasures(t, file, set.accepts)
				table.compareVerdicts(t, file)
			})
		}
	}
}

// compareMeasures runs `nines eval` on a model, and compares its measures and ranges with the table.
func (table referenceTable) compareMeasures(t *testing.T, file string, accepts boundsRule) {
	var report struct {
		Results []struct {
			Name     string
			Measures map[string]reportedMeasure
		}
	}
	code, out, diagnostics := run("eval", file, "--format", "json")
	if err := json.Unmarshal([]byte(out), &report); code != 0 || err != nil {
		t.Fatalf("exit %d, JSON error %v: %s", code, err, diagnostics)
	}
	results := map[string]map[string]reportedMeasure{}
	for _, r := range report.Results {
		results[r.Name] = r.Measures
	}
	near := func(got, want, tolerance float64) bool {
		return math.Abs(got-want) <= tolerance*math.Abs(want) || want == 0 && math.Abs(got) < 1e-15
	}
	name := filepath.Base(file)
	for target, measures := range table.Expected[name] {
		for measure, want := range measures {
			got := results[target][measure]
			tolerance := table.tolerance(name, measure)
			isBounded := got.Low != nil && got.High != nil && accepts(got, want, tolerance)
			if got.Value == nil {
				t.Errorf("%s.%s is absent, want %v", target, measure, want)
			} else if !near(*got.Value, want, tolerance) && !isBounded {
				t.Errorf("%s.%s: got %v (%s), want %v", target, measure, *got.Value, got.Method, want)
			}
		}
	}
	for target, quantiles := range table.Ranges[name] {
		for quantile, want := range quantiles {
			const tolerance = 0.05 // Ranges come from a sample of the params.
			if got, _ := results[target]["downtime"].Range[quantile].(float64); !near(got, want, tolerance) {
				t.Errorf("%s of %s.downtime: got %v, want %v", quantile, target, got, want)
			}
		}
	}
}

// compareVerdicts runs `nines check` on a model, if the table has requirements for it.
func (table referenceTable) compareVerdicts(t *testing.T, file string) {
	requirements := table.Requirements[filepath.Base(file)]
	if len(requirements) == 0 {
		return
	}
	status := map[bool]string{true: "pass", false: "fail"}
	verdicts := reportedVerdicts(t, file)
	for _, want := range requirements {
		got := verdicts[want.Text]
		if got.Status != status[want.Holds] {
			t.Errorf("%s: got %q, want %q", want.Text, got.Status, status[want.Holds])
		}
		if want.Share != nil && math.Abs(got.Value-*want.Share) > max(0.01, got.High-got.Low) {
			t.Errorf("%s is met in %v of the windows, want %v", want.Text, got.Value, *want.Share)
		}
		if want.Sure == nil {
			continue
		}
		// Asking for a little less certainty must pass, and asking for a little more must fail.
		for _, margin := range []float64{-0.03, 0.03} {
			percent := math.Round(100 * (*want.Sure + margin))
			if percent <= 0 || percent >= 100 {
				continue
			}
			sure := fmt.Sprintf("--sure=%v%%", percent)
			if got := reportedVerdicts(t, file, sure)[want.Text]; got.Status != status[margin < 0] {
				t.Errorf("%s with %s: got %q, want %q", want.Text, sure, got.Status, status[margin < 0])
			}
		}
	}
}

// A reportedVerdict is a requirement in the JSON of check.
type reportedVerdict struct {
	Text, Status     string
	Value, Low, High float64
}

// reportedVerdicts runs `nines check`, and returns the requirements by their text with single spaces.
func reportedVerdicts(t *testing.T, args ...string) map[string]reportedVerdict {
	t.Helper()
	var report struct{ Requirements []reportedVerdict }
	code, out, diagnostics := run(append([]string{"check", "--format", "json"}, args...)...)
	if err := json.Unmarshal([]byte(out), &report); err != nil {
		t.Fatalf("exit %d, JSON error %v: %s", code, err, diagnostics)
	}
	verdicts := map[string]reportedVerdict{}
	for _, v := range report.Requirements {
		verdicts[strings.Join(strings.Fields(v.Text), " ")] = v
	}
	return verdicts
}
