package montecarlo

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo/internal/engine"
	"nines/montecarlo/internal/sampling"
	"nines/montecarlo/internal/simtest"
)

// sortsReplicas reports whether a simulation of the last target of sys sorts some replicas.
func sortsReplicas(t *testing.T, sys *model.System) bool {
	p, err := sampling.Compile(t.Context(), engine.Extract(sys, []int{len(sys.Targets) - 1}))
	if err != nil {
		t.Fatal(err)
	}
	return p.CountsMembers()
}

// checkDowntime compares the unavailability of the service s from a history and from each of methods with want.
func checkDowntime(t *testing.T, text string, want float64, methods ...Method) {
	sys := simtest.Load(t, text)
	if !sortsReplicas(t, sys) {
		t.Errorf("no replicas are sorted in\n%s", text)
	}
	events := int64(modeltest.Sample(modeltest.Cases(300_000, 1_000_000), 10_000_000))
	opts := Options{Targets: []string{"s"}, Events: events, Confidence: 0.999, Measures: []model.Measure{model.Unavailability}}
	h, err := Record(t.Context(), sys, nil, opts)
	if err != nil {
		t.Fatal(err)
	}
	if got, _ := h.Value("s", model.Unavailability); !contains(got, want) || got.High > 1.5*got.Low {
		t.Errorf("history: got %+v, want %g for\n%s", got, want, text)
	}
	for _, opts.Method = range methods {
		got, _ := simulate(t, sys, opts).Results[0].Find(model.Unavailability)
		if got.Low > want || got.High < want || got.High > 1.5*got.Low {
			t.Errorf("%v: got %+v, want %g for\n%s", opts.Method, got, want, text)
		}
	}
}

// TestSortedReplicasKeepTheirTimers checks the mean share of failed replicas, which renewal theory gives for any
// distribution of the repair times. A service without spare capacity sheds that share of its requests.
func TestSortedReplicasKeepTheirTimers(t *testing.T) {
	const own, struck = 2.0 / 40, 0.5 * 6 / 60 // hours of repair for each hour up
	want := (own + struck) / (1 + own + struck)
	for _, c := range []struct{ repair, shockRepair, place string }{
		{repair: "fixed(2h)", shockRepair: "lognormal(mean 6h, sigma 1)"},
		{repair: "uniform(1h, 3h)", shockRepair: "fixed(6h)", place: "in zone"},
	} {
		checkDowntime(t, fmt.Sprintf(`domain zone[2] { availability 100%% }
			component vm { fails every 40h repair %s  capacity 1 rps }
			service s { demand 32 rps  runs vm x 32 %s }
			shock every 60h hits vm each 50%% repair %s`, c.repair, c.place, c.shockRepair), want, Plain)
	}
}

// TestSortedReplicasMatchTheChain compares deep and shallow overlaps with the solver.
func TestSortedReplicasMatchTheChain(t *testing.T) {
	for _, text := range []string{
		"pool p { 12 of vm x 16 }\ncommon cause 5% among p",
		"component node[16] { fails every 90d repair 1h }\nsystem p = 12 of node\ncommon cause 5% among node",
		"pool p { 15 of vm x 16 }\nshock every 20y hits p each 30% repair 2h",
	} {
		text = "component vm { fails every 90d repair 1h }\n" + text + "\nservice s { needs p }"
		want, _ := solved(t, simtest.Load(t, text), "s", model.Unavailability)
		checkDowntime(t, text, want, Rare)
	}
}

// TestReplicasThatDiffer checks that replicas keep their identity if it may matter.
func TestReplicasThatDiffer(t *testing.T) {
	const vm = "component vm[16] { fails every 90d repair 1h }\n"
	const pool = "pool p { 12 of vm }\nshock every 1y hits vm each 30% repair 2h\n"
	for text, want := range map[string]bool{
		vm + pool + "service s { needs p }":                                                          true,
		vm + pool + "service s { needs p, vm[3] }":                                                   false,
		vm + pool + "crew ops x 2 { repairs vm }\nservice s { needs p }":                             false,
		vm + pool + "shock every 1y hits vm[1], vm[2] each 50% repair 2h\nservice s { needs p }":     false,
		strings.Replace(vm, "90d", "weibull(shape 2, mean 90d)", 1) + pool + "service s { needs p }": false,
	} {
		if got := sortsReplicas(t, simtest.Load(t, text)); got != want {
			t.Errorf("got %v, want %v for\n%s", got, want, text)
		}
	}
}

// busyFleet often has more failed replicas than keep their positions.
const busyFleet = `component vm { fails every 10h repair fixed(2h) }
	service s { runs 10 of vm x 16 }
	shock every 100h hits vm each 30% repair 2h`

// TestCausesOfSortedReplicas checks that no position gets more of the blame than another, and compares the causes with
// those from following each replica.
func TestCausesOfSortedReplicas(t *testing.T) {
	sys := simtest.Load(t, busyFleet)
	opts := Options{Runs: modeltest.Cases(12, 40), Method: Plain, At: hour, Causes: []string{"s"}, Windows: []float64{30 * day}}
	opts.Confidence = 0.9999
	sorted := simulate(t, sys, opts).Results[0]
	report, _ := followingMembers(t, sys, opts)
	followed := report.Results[0]
	if len(sorted.Budget) != 17 || len(followed.Budget) != 17 { // the shock, and each replica
		t.Fatalf("got %d and %d causes, want 17", len(sorted.Budget), len(followed.Budget))
	}
	for _, want := range followed.Budget {
		agrees := func(c model.Cost) bool { return c.Name == want.Name && c.Low <= want.High && want.Low <= c.High }
		if !slices.ContainsFunc(sorted.Budget, agrees) {
			t.Errorf("got the causes %+v, want one like %+v", sorted.Budget, want)
		}
	}
	if first, last := sorted.Budget[1], sorted.Budget[16]; math.Abs(first.Share/last.Share-1) > 1e-9 {
		t.Errorf("two replicas have the shares %g and %g", first.Share, last.Share)
	}
	overlap := func(a, b model.Estimate) bool { return a.Low <= b.High && b.Low <= a.High }
	for _, want := range followed.Spread.Causes {
		agrees := func(c model.Cause) bool {
			return c.Name == want.Name && overlap(c.Begins, want.Begins) && overlap(c.Ends, want.Ends)
		}
		if !slices.ContainsFunc(sorted.Spread.Causes, agrees) {
			t.Errorf("got the causes of outages %+v, want one like %+v", sorted.Spread.Causes, want)
		}
	}
}

// TestSavedStatesOfReplicas checks that a state from runs that followed each replica, as those of earlier versions did,
// gives the same report again.
func TestSavedStatesOfReplicas(t *testing.T) {
	sys := simtest.Load(t, busyFleet)
	opts := Options{Runs: 4, Measures: []model.Measure{model.Availability}}
	want, state := followingMembers(t, sys, opts)
	if got, err := Merge(t.Context(), sys, opts, [][]byte{state}); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v and %v, want %+v", got, err, want)
	}
}
