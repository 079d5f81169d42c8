package eval_test

import (
	"fmt"
	"math"
	"reflect"
	"strings"
	"testing"

	"nines/dsl"
	"nines/dsl/internal/dsltest"
	"nines/model/dist"
	"nines/model/modeltest"
)

// TestLaws checks the distribution that each way of writing a time to failure gives.
func TestLaws(t *testing.T) {
	const day = 86400.0
	law := func(l dist.Law, err error) dist.Law {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return l
	}
	shifted := func(l dist.Law, after float64) dist.Law { return dist.Shifted{Law: l, After: after} }
	const p99Sigma = math.Ln2 / 2.3263478740408411 // makes the 99th percentile twice the median
	opts := dsl.Options{Open: func(_, name string) (dsl.File, error) {
		return dsl.File{Name: name, Text: []byte("# minutes\n3m\n\n1h30m # long\n20s\n")}, nil
	}}
	for text, want := range map[string]dist.Law{
		"every 30d":                           law(dist.NewExponential(30 * day)),
		"at 4/y":                              law(dist.NewExponential(365 * day / 4)),
		"at 500 FIT":                          law(dist.NewExponential(7.2e9)),
		"every exponential(mean 30d)":         law(dist.NewExponential(30 * day)),
		"every fixed(3d)":                     law(dist.NewFixed(3 * day)),
		"every uniform(1d, 2d)":               law(dist.NewUniform(day, 2*day)),
		"every triangular(1d, 2d, 4d)":        law(dist.NewTriangular(day, 2*day, 4*day)),
		"every weibull(shape 1.5, mean 3d)":   law(dist.NewWeibullMean(1.5, 3*day)),
		"every weibull(shape 1.5, scale 3d)":  law(dist.NewWeibull(1.5, 3*day)),
		"every weibull(scale 3d, shape 1.5)":  law(dist.NewWeibull(1.5, 3*day)),
		"every lognormal(median 2d, sigma 1)": law(dist.NewLognormal(2*day, 1)),
		"every lognormal(median 2d, cv 2)":    law(dist.NewLognormalCV(2*day, 2)),
		"every lognormal(mean 2d, sigma 1)":   law(dist.NewLognormalMean(2*day, 1)),
		"every lognormal(mean 2d, cv 2)":      law(dist.NewLognormalMeanCV(2*day, 2)),
		"every lognormal(p99 4d, median 2d)":  law(dist.NewLognormal(2*day, p99Sigma)),
		"every normal(mean 9d, sd 2d)":        law(dist.NewNormal(9*day, 2*day)),
		"every gamma(shape 2.5, mean 2d)":     law(dist.NewGammaMean(2.5, 2*day)),
		"every gamma(shape 2.5, scale 2d)":    law(dist.NewGamma(2.5, 2*day)),
		"every erlang(3, mean 2d)":            law(dist.NewErlang(3, 2*day)),
		"every hyperexponential(30%: 1d, 70%: 2d)": law(dist.NewHyperexponential(
			[]dist.Branch{{P: 0.3, MeanTime: day}, {P: 0.7, MeanTime: 2 * day}})),
		"every exponential(mean 8d, after 2d)":          shifted(law(dist.NewExponential(6*day)), 2*day),
		"every exponential(mean 8d, after 0s)":          law(dist.NewExponential(8 * day)),
		"every weibull(after 1d, shape 2, mean 3d)":     shifted(law(dist.NewWeibullMean(2, 2*day)), day),
		"every weibull(shape 2, scale 3d, after 1d)":    shifted(law(dist.NewWeibull(2, 3*day)), day),
		"every lognormal(median 3d, sigma 2, after 1d)": shifted(law(dist.NewLognormal(2*day, 2)), day),
		"every lognormal(median 3d, p99 5d, after 1d)":  shifted(law(dist.NewLognormal(2*day, p99Sigma)), day),
		`every empirical("repairs.csv")`:                law(dist.NewEmpirical([]float64{20, 180, 5400})),
	} {
		sys := dsltest.Load(t, "component a { fails "+text+" } system s = all of a x 1", opts)
		if got := sys.Parts[0].Modes[0].Every; !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %v, want %v", text, got, want)
		}
	}
}

// TestDistributionExamples checks that the example in the help of E038 loads for every family.
func TestDistributionExamples(t *testing.T) {
	open := func(_, name string) (dsl.File, error) { return dsl.File{Name: name, Text: []byte("1h\n2h\n")}, nil }
	withRepair := func(time string) string { return "component c { fails every 90d repair " + time + " }\nsystem s = c" }
	for _, family := range dist.Families {
		wrong := withRepair(family.Name + "(shape 1, sigma 1, cv 1)")
		_, list := dsl.Load("example.nines", []byte(wrong), dsl.Options{})
		if len(list) != 1 || list[0].Code != "E038" {
			t.Fatalf("%s\ngot %+v, want E038", wrong, list)
		}
		example, _, _ := strings.Cut(strings.TrimPrefix(list[0].Help, "Write it like `"), "`")
		text := withRepair(example)
		if sys, list := dsl.Load("example.nines", []byte(text), dsl.Options{Open: open}); sys == nil {
			t.Errorf("%s\n%+v", text, list)
		}
	}
}

func TestLimitOnSamples(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const text = `service s { fails every 1y repair empirical("repairs.txt") }`
	for samples, wantError := range map[int]bool{1_000_000: false, 1_000_001: true} {
		open := func(_, name string) (dsl.File, error) {
			return dsl.File{Name: name, Text: []byte(strings.Repeat("1h\n", samples))}, nil
		}
		sys, diagnostics := dsl.Load("model", []byte(text), dsl.Options{Open: open})
		if (sys == nil) != wantError || strings.Contains(fmt.Sprint(diagnostics), "more than 1000000 values") != wantError {
			t.Errorf("%d samples: %v", samples, diagnostics)
		}
	}
}
