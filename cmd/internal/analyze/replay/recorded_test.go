package replay

import (
	"fmt"
	"math"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"nines/model/modeltest"
)

// A scriptedFault is one kind of fault in a generated recording, and what it really does.
type scriptedFault struct {
	name, mode string
	failing    float64 // the share of the requests that fail
	from, to   float64 // when they fail, as multiples of the length of the fault since its start
}

// record generates an hour of 20 requests a second, with ten faults of each kind at random times. It does not use the
// engines. It returns the rows of the faults, and of the request counts for each second.
func record(seed uint64, kinds []scriptedFault) (faults, counts string) {
	const (
		length   = 3600
		rate     = 20
		eachKind = 10
	)
	random := rand.New(rand.NewPCG(seed, 1))
	var succeeding [length]float64
	for at := range succeeding {
		succeeding[at] = 1
	}
	for _, kind := range kinds {
		for i := range eachKind {
			const period = length / eachKind
			start := i*period + random.IntN(period-100)
			duration := 10 + random.IntN(11)
			faults += fmt.Sprintf("%s,%d,%d,%s;", kind.name, start, start+duration, kind.mode)
			for at := start + int(kind.from*float64(duration)); at < start+int(kind.to*float64(duration)); at++ {
				succeeding[at] *= 1 - kind.failing
			}
		}
	}
	var rows strings.Builder
	for at, share := range succeeding {
		failed := 0
		for range rate {
			if random.Float64() >= share {
				failed++
			}
		}
		fmt.Fprintf(&rows, "%d,%d,%d\n", at, rate, failed)
	}
	return faults, rows.String()
}

// TestGeneratedRecordings replays recordings of systems that differ from the model in one known way. Nearly all of them
// must get exactly the diagnosis for that difference.
func TestGeneratedRecordings(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const source = `component db, memo { fails every 6m repair 15s  hangs every 6m for 15s }
service s { needs db optional memo }`
	full := func(name, mode string) scriptedFault { return scriptedFault{name, mode, 1, 0, 1} }
	harmless := func(name, mode string) scriptedFault { return scriptedFault{name: name, mode: mode} }
	crash := full("db", "crash")
	hitsPattern := regexp.MustCompile("hits ([0-9.]+)%`")
	for _, c := range []struct {
		name  string
		kinds []scriptedFault
		want  string
		hits  float64 // in the help, in percent; 0 for none
	}{
		{"right model", []scriptedFault{crash, full("db", "hang"), harmless("memo", "hang")}, "", 0},
		{"slightly longer", []scriptedFault{crash, {"db", "hang", 1, 0, 1.5}}, "", 0},
		{"hard dependency", []scriptedFault{crash, full("memo", "crash"), full("memo", "hang")}, "dependency memo ", 0},
		{"no timeout", []scriptedFault{crash, harmless("memo", "crash"), full("memo", "hang")}, "dependency memo hang", 0},
		{"late but complete", []scriptedFault{crash, {"memo", "crash", 1, 0.5, 1}}, "dependency memo ", 0},
		{"some requests", []scriptedFault{crash, {"memo", "crash", 0.6, 0, 1}}, "dependency memo ", 60},
		{"few requests", []scriptedFault{crash, {"tax", "crash", 0.15, 0, 1}}, "dependency tax ", 15},
		{"slow to resume", []scriptedFault{crash, {"db", "hang", 1, 0, 4}}, "understated db hang", 0},
		{"retried", []scriptedFault{harmless("db", "crash"), full("db", "hang")}, "overstated db crash", 0},
		{"quick failover", []scriptedFault{{"db", "crash", 1, 0, 0.2}, full("db", "hang")}, "overstated db crash", 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			recordings := modeltest.Sample(2, 60)
			wrong := 0
			for seed := range uint64(recordings) {
				faults, counts := record(seed, c.kinds)
				r := mustReplay(t, source, faults, Options{Series: series(t, counts), Runs: 1})
				var got []string
				hits := 0.0
				for _, d := range r.Diagnoses {
					got = append(got, fmt.Sprint(d.Kind, " ", strings.Join(d.Components, ","), " ", d.Mode))
					if found := hitsPattern.FindStringSubmatch(d.Help); found != nil {
						hits, _ = strconv.ParseFloat(found[1], 64)
					}
				}
				if strings.Join(got, ";") != c.want || math.Abs(hits-c.hits) > c.hits/5 {
					wrong++
					t.Logf("seed %d: got %q with hits %g", seed, got, hits)
				}
			}
			if wrong > recordings/20 {
				t.Errorf("%d of %d recordings do not give %q with hits %g", wrong, recordings, c.want, c.hits)
			}
		})
	}
}

// TestOutageSizes checks which list an outage gets into when the prediction has another size, and what is mismatched.
func TestOutageSizes(t *testing.T) {
	for _, c := range []struct {
		rows, want string // the explained, unexplained and unobserved outages
		mismatched float64
	}{
		{"a,1000,1100;s,1000,1200", "1000-1200:200||", 0},
		{"a,1000,1100;s,1000,1210", "|1000-1210:210|", 110},
		{"a,1000,1100;s,1000,1040", "||1000-1100:100", 60},
		{"a,1000,1100;s,1000,1100,,10%", "||1000-1100:100", 90},
		{"a,1000,3000;s,1000,1800;s,2200,3000", "1000-1800:800 2200-3000:800||", 0},
	} {
		r := mustReplay(t, components+"service s { needs a }", c.rows, Options{Runs: 1})
		got := intervals(r.Explained) + "|" + intervals(r.Unexplained) + "|" + intervals(r.Unobserved)
		if got != c.want || math.Abs(r.Mismatched()-c.mismatched) > 1e-9 {
			t.Errorf("%s: got %s and %g, want %s and %g", c.rows, got, r.Mismatched(), c.want, c.mismatched)
		}
	}
}
