package integration_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/model"
	"nines/model/modeltest"
)

// TestSweepIsEval checks that each point of a sweep has exactly the values that eval gives with --set. It tries examples,
// and random models with an unused param.
func TestSweepIsEval(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const longRun = "availability,outages,mttf,time_up"
	for _, c := range []struct{ file, system, param, values string }{
		{"webshop", "shop", "web-pods", "3,5,8"},
		{"webshop", "shop", "bad-deploys", "0%,1%,20%"},
		{"standby-database", "standby-db", "by-hand", "10m,20m,1h"},
		{"standby-database", "alone", "detect", "1s,1m"},
		{"on-call", "one-each", "mend", "1h,2h"},
		{"on-call", "", "mend", "1h,2h"},
		{"microservices", "", "pods", "2"},
	} {
		sweepIsEval(t, repo+"/examples/"+c.file+".nines", c.system, c.param, c.values, longRun)
	}
	seeds := []uint64{
		46,  // the solver finds no time to failure
		230, // a measure that is not swept decides what eval simulates
	}
	for seed := range uint64(modeltest.Sample(1, 2) * modeltest.Constructs) {
		seeds = append(seeds, seed)
	}
	for _, seed := range seeds {
		file := filepath.Join(t.TempDir(), fmt.Sprintf("random-%d.nines", seed))
		text := "param unused = 1\n" + modeltest.Random(seed, modeltest.Telling{})
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		sweepIsEval(t, file, "", "unused", "1", longRun)
		if seed%8 == 6 {
			sweepIsEval(t, file, "", "unused", "1", "availability,reliability")
		}
	}
}

// TestSimulatedSweep checks that points which are far apart keep the values and intervals of eval, and that points
// which are far closer than the noise still come in the right order.
func TestSimulatedSweep(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	file := saveModel(t, `param mend = 2h
		component node { fails every 20h repair lognormal(mean mend, cv 3) }
		service shop { runs 2 of node x 3 }
		crew ops x 1 { repairs node }`)
	sweepIsEval(t, file, "", "mend", "1.9h,2.1h", "availability,downtime")

	var swept struct {
		Points []struct {
			Results []struct{ Measures map[string]model.Estimate }
		}
	}
	_, out, stderr := run("sweep", file, "--vary", "mend=2.002h,2.004h,2.006h,2.008h", "--format", "json")
	if err := json.Unmarshal([]byte(out), &swept); err != nil {
		t.Fatalf("%v\n%s", err, stderr)
	}
	downtime := func(point int) float64 { return swept.Points[point].Results[0].Measures["downtime"].Value }
	for i := range 3 {
		// Repairs take 0.1 % longer, and an outage needs two of them at once.
		if growth := downtime(i+1)/downtime(i) - 1; growth < 0.001 || growth > 0.002 {
			t.Errorf("after point %d, the downtime grows by %g, want 0.001 to 0.002", i, growth)
		}
	}
}

// sweepIsEval runs `nines sweep` over the comma-separated values of a param, and `nines eval --set` for each value.
// Both must give the same JSON for the comma-separated measures of each result. system is the value of --system, or ""
// for all.
func sweepIsEval(t *testing.T, file, system, param, values, measures string) {
	t.Helper()
	type point struct {
		Results []struct {
			Name     string
			Measures map[string]json.RawMessage
		}
	}
	flags := []string{"--format", "json"}
	if system != "" {
		flags = append(flags, "--system", system)
	}
	var swept struct{ Points []point }
	_, out, stderr := run(append(flags, "sweep", file, "--vary", param+"="+values,
		"--measure", measures)...)
	if err := json.Unmarshal([]byte(out), &swept); err != nil {
		t.Fatalf("%s: %v\n%s", file, err, stderr)
	}
	for i, value := range strings.Split(values, ",") {
		var alone point
		_, out, stderr := run(append(flags, "eval", file, "--set", param+"="+value)...)
		if err := json.Unmarshal([]byte(out), &alone); err != nil {
			t.Fatalf("%s: %v\n%s", file, err, stderr)
		}
		want := map[string]map[string]json.RawMessage{}
		for _, r := range alone.Results {
			want[r.Name] = r.Measures
		}
		if len(swept.Points[i].Results) == 0 {
			t.Errorf("%s with %s = %s: no results", file, param, value)
		}
		for _, r := range swept.Points[i].Results {
			for m := range strings.SplitSeq(measures, ",") {
				if got, want := compact(t, r.Measures[m]), compact(t, want[r.Name][m]); got != want {
					t.Errorf("%s with %s = %s: %s of %s is %s, want %s", file, param, value, m, r.Name, got, want)
				}
			}
		}
	}
}

// compact returns JSON without white space, or "absent" for nil.
func compact(t *testing.T, text []byte) string {
	t.Helper()
	if text == nil {
		return "absent"
	}
	var b bytes.Buffer
	if err := json.Compact(&b, text); err != nil {
		t.Fatal(err)
	}
	return b.String()
}
