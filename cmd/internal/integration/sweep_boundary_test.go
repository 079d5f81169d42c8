package integration_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"nines/cmd/internal/output/report/sweeps"
	"nines/model/modeltest"
)

// A sweptModel has the param p, whose values flip the verdict for any limit from low to high.
type sweptModel struct {
	name, values string
	text         string // with a verb for the limit
	low, high    float64
	isCount      bool
	mayBeRough   bool // its verdicts are simulated or have bounds
}

const sweptRepair = "param p = 1h\ncomponent c { fails every 30d repair p }\nservice s { needs c }\n"

var sweptModels = []sweptModel{
	{name: "share", values: "90%,100%", low: 90, high: 99.99,
		text: "param p = 99%%\ncomponent c { availability p }\nservice s { needs all of c x 5 }\nslo s %.3f%%"},
	{name: "fraction", values: "0,1", low: 90, high: 99.99,
		text: "param p = 0.9\ncomponent c { availability p }\nservice s { needs c }\nslo s %.3f%%"},
	{name: "count", values: "30,5", low: 90, high: 99.99, isCount: true,
		text: "param p = 5\nparam n = 2 * p\ncomponent c { fails every 2d repair 1d }\n" +
			"service s { runs 10 of c x n }\nslo s %.3f%%"},
	{name: "durations", values: "1d,1s,1h30m", low: 1, high: 200, text: sweptRepair + "require s.downtime <= %.1fh/y"},
	{name: "two requirements", values: "1h,9h", low: 2, high: 8,
		text: sweptRepair + "slo s 99.5%%\nrequire s.mean_outage <= %.3fh"},
	{name: "rates", values: "1/y,1/d", low: 2, high: 300,
		text: "param p = 1/y\nservice s { fails at p repair 1m }\nrequire s.mttf >= %.2fd"},
	{name: "factor", values: "1..3", low: 101, high: 299,
		text: "param p = 1\ncomponent c { fails every 1y repair 1h costs p * 100/mo }\nservice s { needs c }\n" +
			"require s.cost <= %.1f/mo"},
	{name: "survival", values: "12,40", low: 9, high: 12, isCount: true,
		text: "param p = 12\ndomain zone[3] { fails every 2y repair 2h }\ncomponent c { fails every 1y repair 1h }\n" +
			"service s { runs %.0f of c x p in zone }\nrequire s survives any zone"},
	{name: "reliability", values: "1y,100y", low: 70, high: 99,
		text: "param p = 1y\ncomponent c { fails every p }\nservice s { runs c x 2 }\nrequire s.reliability >= %.2f%%"},
	{name: "recovery", values: "1m,9h", low: 1, high: 4, mayBeRough: true,
		text: sweptRepair + "require s recovers within %.1fh"},
	{name: "windows", values: "1m,9h", low: 80, high: 95, mayBeRough: true,
		text: sweptRepair + "require s.availability >= 99.9%% in 30d with %.1f%%"},
	{name: "simulated", values: "1h,8h", low: 99.35, high: 99.5, mayBeRough: true,
		text: "param p = 1h\ncomponent c { fails every 10d repair p during mon-fri 00:00-22:00 }\n" +
			"service s { runs c x 2 }\ncrew ops x 1 { repairs c }\nslo s %.3f%%"},
}

// save writes the model with a limit at some share of its range, and returns the name of the file.
func (m sweptModel) save(t testing.TB, share float64) string {
	file := filepath.Join(t.TempDir(), "swept.nines")
	if err := os.WriteFile(file, fmt.Appendf(nil, m.text, m.low+share*(m.high-m.low)), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// TestBoundaryIsCheck checks that `nines check --set` passes at each boundary of a sweep, and fails just beyond it.
func TestBoundaryIsCheck(t *testing.T) {
	for i, m := range sweptModels {
		t.Run(m.name, func(t *testing.T) {
			modeltest.SkipRow(t, 2, i)
			seeds := modeltest.Cases(1, 8)
			if m.mayBeRough {
				modeltest.SkipUnlessLong(t)
				seeds = modeltest.Sample(1, 8)
			}
			rng := rand.New(rand.NewPCG(1, uint64(i)))
			for range seeds {
				m.checkBoundary(t, m.save(t, rng.Float64()))
			}
		})
	}
}

func (m sweptModel) checkBoundary(t *testing.T, file string) {
	var swept struct{ Boundaries []sweeps.Boundary }
	_, out, stderr := run("sweep", file, "--vary", "p="+m.values, "--format", "json")
	if err := json.Unmarshal([]byte(out), &swept); err != nil || len(swept.Boundaries) != 1 {
		t.Fatalf("want one boundary, got %s", cmp.Or(stderr, out))
	}
	b := swept.Boundaries[0]
	for want, v := range []sweeps.ParamValue{b.Met, b.Missed} {
		if code, out, stderr := run("check", file, "--set", "p="+v.Written); code != want {
			t.Errorf("with p = %s, check exits with %d, want %d\n%s%s", v.Written, code, want, out, stderr)
		}
	}
	gap := math.Abs(b.Met.Value - b.Missed.Value)
	isClose := gap <= 0.0101*min(b.Met.Value, math.Abs(1-b.Met.Value)) || b.Met.Value >= 1 && gap <= 0.0101*b.Met.Value
	if m.isCount {
		isClose = gap == 1
	}
	if b.Rough && !m.mayBeRough || !b.Rough && !isClose {
		t.Errorf("the search stopped at %+v", b)
	}
}

// BenchmarkBoundary times sweeps as CSV, which has no boundary, and as JSON. That may take a second more, or 1.5 times
// as long.
func BenchmarkBoundary(b *testing.B) {
	for _, m := range sweptModels {
		file := m.save(b, 0.5)
		for _, format := range []string{"csv", "json"} {
			b.Run(m.name+"/"+format, func(b *testing.B) {
				for b.Loop() {
					if code, _, stderr := run("sweep", file, "--vary", "p="+m.values, "--format", format); code != 0 {
						b.Fatal(stderr)
					}
				}
			})
		}
	}
}
