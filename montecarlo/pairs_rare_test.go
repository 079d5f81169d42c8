package montecarlo_test

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
	"nines/montecarlo"
)

// storeDesign is a store with realistic failure rates. See shopDesign for the slots.
const storeDesign = `
store files { fragments <code:1> of disk x 3 <place>  <store> }
component disk { fails dead every 10y <detect> repair <repair:1d> loses <loses> data  <disk> }
<top>
`

var storeFeatures = []feature{
	with("scrub", "detect", "detect every 1w"),
	with("latent errors", "disk", "fails rot every 30y detect every 4w from 3d repair 2h loses data"),
	with("inspected, keeps data", "disk", "fails stuck every 5y detect every 2w repair 4h"),
	with("silent loss", "disk", "fails silent every 20y detect 3d repair 6h loses data"),
	with("restarts", "disk", "fails restart every 60d repair 10m"),
	with("erasure code", "code", "2"),
	with("partial loss", "loses", "30%"),
	with("fixed repair", "repair", "fixed(1d)"),
	with("racks", "place", "in rack", "top", racks, "rack", "fails fire every 100y repair 3d loses data"),
	with("partial loss in racks", "place", "in rack", "top", racks, "rack", "fails power every 8y repair 5h loses 20% data"),
	with("inspected racks", "place", "in rack", "top", racks,
		"rack", "fails leak every 40y detect every 1w repair 1d loses data"),
	with("crew", "top", "crew ops x 1 { repairs files }"),
	with("shock", "top", "shock every 20y hits files each 10% repair 1d"),
	with("maintenance", "top", "maintenance patch { takes files every 4w for 1h }"),
	with("backup", "store", "backup every 1d restore 4h"),
}

const racks = "domain rack[3] { <rack> }"

// inspections are further features of shopDesign.
var inspections = []feature{
	with("inspected pods", "pod", "fails stuck every 90h detect every 1d repair 1h"),
	with("inspected standby", "pg", "fails stuck every 90h detect every 1d repair 1h"),
	with("store", "app", "needs blobs", "top", "store blobs { drive x 3 read 2 write 2 }",
		"top", "component drive { fails every 10h detect every 2d repair 4h loses data }"),
}

// TestRareAgreementOnStores compares the engines on the availability and the data loss of a store.
func TestRareAgreementOnStores(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	design := func(features ...feature) string { return designWith(storeDesign, features...) }
	pairs := samplePairs(storeFeatures, modeltest.Sample(5, 120), "scrub+scrub", "latent errors+maintenance")
	checkRarePairs(t, design, pairs, model.Unavailability, model.Outages, model.DataLoss, model.MTTDL)
}

var hoursBetweenFailures = regexp.MustCompile(`((?:fails|hangs|shock)(?: \w+)? every \d+)h`)

// TestRareAgreementOnPairs is like TestAgreementOnPairs, but failures are 100 times as rare. It adds inspections.
func TestRareAgreementOnPairs(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	design := func(features ...feature) string {
		return hoursBetweenFailures.ReplaceAllString(shopWith(features...), "${1}00h")
	}
	count := modeltest.Sample(modeltest.Cases(3, 8), 600)
	pairs := samplePairs(slices.Concat(inspections, mainFeatures), count, "inspected pods+store")
	checkRarePairs(t, design, pairs, model.Unavailability, model.Outages, model.MTTF)
}

// A featurePair has the same feature twice to test that feature alone.
type featurePair [2]feature

func (p featurePair) name() string { return p[0].name + "+" + p[1].name }

// samplePairs returns the named pairs of features, and up to count others.
func samplePairs(features []feature, count int, names ...string) []featurePair {
	var named, others []featurePair
	for i, a := range features {
		for _, b := range features[i:] {
			if pair := (featurePair{a, b}); slices.Contains(names, pair.name()) {
				named = append(named, pair)
			} else if refusedPairs[pair.name()] == "" {
				others = append(others, pair)
			}
		}
	}
	rand.New(rand.NewPCG(1, 2)).Shuffle(len(others), func(i, j int) { others[i], others[j] = others[j], others[i] })
	return append(named, others[:min(count, len(others))]...)
}

// checkRarePairs compares the engines on the design with each pair. The solver declines some pairs, and some intervals
// are too wide to prove much, so it also demands that two thirds of the comparisons are sharp.
func checkRarePairs(t *testing.T, design func(...feature) string, pairs []featurePair, measures ...model.Measure) {
	var sharp, all int
	for _, pair := range pairs {
		t.Run(pair.name(), func(t *testing.T) {
			all += len(measures)
			sharp += compareEngines(t, design(pair[:]...), measures)
		})
	}
	t.Logf("%d of %d comparisons were sharp", sharp, all)
	if 3*sharp < 2*all {
		t.Error("too few comparisons were sharp")
	}
}

// compareEngines checks that the intervals of both engines overlap for the first target of a model. It returns the
// number of measures for which both intervals lie within a factor of 3.
func compareEngines(t *testing.T, text string, measures []model.Measure) (sharp int) {
	sys := loadPair(t, text)
	solved, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{Measures: measures, Work: 3e8})
	if err != nil {
		t.Skip("the solver declines:", err)
	}
	opts := montecarlo.Options{Until: 0.1, Events: 6e5, Confidence: 0.9999, Seed: 1, Measures: measures}
	simulated, err := montecarlo.Simulate(t.Context(), sys, opts)
	if err != nil {
		t.Fatal(err, text)
	}
	for _, m := range measures {
		want, known := solved[0].Find(m)
		if !known || !want.Bounded && want.Method != model.Exact {
			t.Log("the solver has no bounds for", m)
			continue
		}
		got, _ := simulated.Results[0].Find(m)
		low, high := modeltest.Ends(want)
		if got.High < low || got.Low > high {
			t.Errorf("%s: got %s, want %s:\n%s", m, modeltest.Text(got), modeltest.Text(want), text)
		}
		if max(got.High, high) <= 3*min(got.Low, low) {
			sharp++
		}
	}
	return sharp
}
