package dist

import (
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// someLaws lists distributions of every family, with a wide range of scales and shapes, in the format of parseLaw.
var someLaws = []string{
	"exponential 3600", "exponential 1e-6", "exponential 1e12",
	"fixed 30", "fixed 0",
	"uniform 0 60", "uniform 100 101",
	"triangular 0 10 60", "triangular 5 5 9", "triangular 5 9 9",
	"weibull 0.5 1000", "weibull 1 50", "weibull 2 1000", "weibull 20 1e7",
	"normal 3000 500", "normal 3 2", "normal 1e-3 5", "normal 100 1", "normal 1e6 1",
	"exponential 60 after 20", "weibull 2 1000 after 300", "weibull 3 1 after 5", "lognormal 20 1 after 40",
	"lognormal 0.02 0.5", "lognormal 3600 2", "lognormal 100 1e-3",
	"gamma 0.3 100", "gamma 2.5 60", "gamma 400 1",
	"erlang 1 60", "erlang 8 86400",
	"hyperexponential 0.9 60 0.1 3600", "hyperexponential 0.001 1e-6 0.999 1",
	"empirical 5 1 2 2 9.5", "empirical 3",
}

// everyLaw runs check as a subtest for each distribution in someLaws, a fixed list of examples.
func everyLaw(t *testing.T, check func(t *testing.T, l Law)) {
	for _, text := range someLaws {
		t.Run(text, func(t *testing.T) { check(t, parseLaw(t, text)) })
	}
}

// bulk returns ascending times that cover the body and both tails of l.
func bulk(l Law) []float64 {
	var times []float64
	for _, p := range []float64{0, 1e-12, 1e-6, 0.01, 0.1, 0.3, 0.5} {
		times = append(times, l.Quantile(p), l.SurvivalQuantile(p))
	}
	times = slices.DeleteFunc(times, func(x float64) bool { return math.IsInf(x, 1) })
	slices.Sort(times)
	return times
}

// within fails the test unless got equals want within a relative tolerance.
func within(t *testing.T, what string, got, want, tolerance float64) {
	t.Helper()
	if d := off(got, want); d > tolerance {
		t.Errorf("%s: got %.17g, want %.17g, off by %.2g", what, got, want, d)
	}
}

// TestFunctionsAgree checks that CDF, Survival, LogSurvival, Density and Hazard are consistent with each other.
func TestFunctionsAgree(t *testing.T) {
	everyLaw(t, func(t *testing.T, l Law) {
		for _, at := range bulk(l) {
			within(t, "CDF + Survival", l.CDF(at)+l.Survival(at), 1, 1e-14)
			within(t, "exp(LogSurvival)", math.Exp(l.LogSurvival(at)), l.Survival(at), 1e-13)
			if l.Survival(at) > 0 {
				within(t, "Hazard", l.Hazard(at), l.Density(at)/l.Survival(at), 1e-12)
			}
		}
	})
}

// TestMonotone checks that CDF never falls, and that Survival and LogSurvival never rise.
func TestMonotone(t *testing.T) {
	everyLaw(t, func(t *testing.T, l Law) {
		times := bulk(l)
		for i, at := range times[1:] {
			before := times[i]
			if l.CDF(at) < l.CDF(before) || l.Survival(at) > l.Survival(before) || l.LogSurvival(at) > l.LogSurvival(before) {
				t.Errorf("not monotone from %g to %g", before, at)
			}
		}
	})
}

// TestQuantileInverts checks that the quantile functions invert a continuous distribution, and return the first
// matching atom of a discrete one.
func TestQuantileInverts(t *testing.T) {
	everyLaw(t, func(t *testing.T, l Law) {
		for _, p := range []float64{1e-9, 0.01, 0.2, 0.5, 0.8, 0.99} {
			at := l.Quantile(p)
			if isDiscrete(l) {
				if below := math.Nextafter(at, -1); l.CDF(at) < p || l.CDF(below) >= p {
					t.Errorf("Quantile(%g) = %g is not the first", p, at)
				}
				if at := l.SurvivalQuantile(p); l.Survival(at) > p || l.Survival(math.Nextafter(at, -1)) <= p {
					t.Errorf("SurvivalQuantile(%g) = %g is not the first", p, at)
				}
				continue
			}
			// The rounding of at itself shows in CDF by t f(t)/p.
			tolerance := 1e-13 + 1e-15*at*l.Density(at)/p
			within(t, "CDF(Quantile)", l.CDF(at), p, tolerance)
			at = l.SurvivalQuantile(p)
			tolerance = 1e-13 + 1e-15*at*l.Hazard(at)
			within(t, "Survival(SurvivalQuantile)", l.Survival(at), p, tolerance)
			within(t, "SurvivalQuantile(1-p)", l.SurvivalQuantile(1-p), l.Quantile(p), 1e-7)
		}
	})
}

// TestEnds checks every function at NaN, at negative and infinite times, and at the ends of the support.
func TestEnds(t *testing.T) {
	nan, inf := math.NaN(), math.Inf(1)
	everyLaw(t, func(t *testing.T, l Law) {
		functions := map[string]func(float64) float64{
			"CDF": l.CDF, "Survival": l.Survival, "LogSurvival": l.LogSurvival,
			"Density": l.Density, "Hazard": l.Hazard,
			"Quantile": l.Quantile, "SurvivalQuantile": l.SurvivalQuantile,
		}
		for name, f := range functions {
			if got := f(nan); !math.IsNaN(got) {
				t.Errorf("%s(NaN) = %g", name, got)
			}
		}
		for _, p := range []float64{-1e-9, 1.0000001, inf, -inf} {
			if !math.IsNaN(l.Quantile(p)) || !math.IsNaN(l.SurvivalQuantile(p)) {
				t.Errorf("quantile of %g is a number", p)
			}
		}
		for _, at := range []float64{-inf, -1, -1e-300} {
			got := []float64{l.CDF(at), l.Survival(at), l.LogSurvival(at), l.Density(at), l.Hazard(at)}
			if !slices.Equal(got, []float64{0, 1, 0, 0, 0}) {
				t.Errorf("at %g: got %g", at, got)
			}
		}
		got := []float64{l.CDF(inf), l.Survival(inf), l.LogSurvival(inf), l.Density(inf)}
		if !slices.Equal(got, []float64{1, 0, -inf, 0}) {
			t.Errorf("at +Inf: got %g", got)
		}
		if h := l.Hazard(inf); !(h >= 0) {
			t.Errorf("Hazard(+Inf) = %g", h)
		}
		if l.Quantile(0) != l.SurvivalQuantile(1) || l.Quantile(1) != l.SurvivalQuantile(0) {
			t.Errorf("support by Quantile [%g, %g], by SurvivalQuantile [%g, %g]",
				l.Quantile(0), l.Quantile(1), l.SurvivalQuantile(1), l.SurvivalQuantile(0))
		}
		if l.CDF(l.Quantile(1)) != 1 || l.Survival(l.SurvivalQuantile(0)) != 0 {
			t.Error("the law goes on after its end")
		}
	})
}

// TestIntegrals checks that integrating the density and the survival function gives the CDF and the moments.
func TestIntegrals(t *testing.T) {
	everyLaw(t, func(t *testing.T, l Law) {
		inf, breaks := math.Inf(1), Breaks(l)
		mean, _ := Integrate(l.Survival, 0, inf, breaks)
		within(t, "∫ S", mean, l.Mean(), 1e-12)
		square, _ := Integrate(func(t float64) float64 { return 2 * t * l.Survival(t) }, 0, inf, breaks)
		within(t, "∫ 2tS", square, l.Variance()+l.Mean()*l.Mean(), 1e-12)
		if isDiscrete(l) {
			return
		}
		spread := func(t float64) float64 { return (t - l.Mean()) * (t - l.Mean()) * l.Density(t) }
		variance, _ := Integrate(spread, 0, l.SurvivalQuantile(1e-300), breaks)
		within(t, "∫ (t-m)² f", variance, l.Variance(), 1e-11)
		for _, at := range bulk(l) {
			cdf, _ := Integrate(l.Density, 0, at, breaks)
			if f := l.CDF(at); f > 0 {
				within(t, "∫ f", cdf, f, 1e-12+2e-16*at*l.Density(at)/f)
			}
			if s := l.Survival(at); s > 0 {
				// The float nearest to at decides how much is left.
				rest, _ := Integrate(l.Density, at, inf, breaks)
				within(t, "∫ f from t", rest, s, 1e-12+2e-16*at*l.Hazard(at))
			}
		}
	})
}

// TestSample checks that the mean of the samples is within five standard errors, and that their Kolmogorov-Smirnov
// distance is below its 1e-6 critical value. The seeds are fixed.
func TestSample(t *testing.T) {
	const n = 40000
	everyLaw(t, func(t *testing.T, l Law) {
		r := rand.New(rand.NewPCG(1, 2))
		draws := make([]float64, n)
		sum := 0.0
		for i := range draws {
			draws[i] = l.Sample(r)
			sum += draws[i]
		}
		limit := 5 * math.Sqrt(l.Variance()/n)
		if d := math.Abs(sum/n - l.Mean()); d > limit+1e-12*l.Mean() {
			t.Errorf("mean off by %g, limit %g", d, limit)
		}
		slices.Sort(draws)
		if d := maxDistance(l, draws); d > 2.7/math.Sqrt(n) {
			t.Errorf("Kolmogorov-Smirnov distance %g", d)
		}
	})
}

// maxDistance returns the Kolmogorov-Smirnov distance between l and the sorted draws. It compares both sides of each
// jump.
func maxDistance(l Law, draws []float64) float64 {
	d, n := 0.0, float64(len(draws))
	for i, x := range draws {
		if i+1 == len(draws) || draws[i+1] > x {
			d = max(d, math.Abs(l.CDF(x)-float64(i+1)/n))
		}
		if i == 0 || draws[i-1] < x {
			d = max(d, math.Abs(l.CDF(math.Nextafter(x, -1))-float64(i)/n))
		}
	}
	return d
}

// TestMomentsByHand compares means and variances with known values.
func TestMomentsByHand(t *testing.T) {
	tests := []struct {
		law            string
		mean, variance float64
	}{
		{"fixed 7", 7, 0},
		{"uniform 2 5", 3.5, 0.75},
		{"triangular 0 3 6", 3, 1.5},
		{"exponential 5", 5, 25},
		{"weibull 2 1000", 886.226925452758013649, 1e6 * (1 - math.Pi/4)},
		{"weibull 0.5 1", 2, 20},
		// mpmath, 30 digits; Γ(1+2/k) - Γ(1+1/k)² cancels here.
		{"weibull 1000 1", 0.99942377248459546615, 1.64064268148499107370e-6},
		{"exponential 6 after 2", 8, 36},
		{"weibull 2 1000 after 500", 1386.226925452758013649, 1e6 * (1 - math.Pi/4)},
		{"lognormal 1 2 after 3", 3 + math.Exp(2), math.Exp(8) - math.Exp(4)},
		{"normal 1e-300 1", math.Sqrt(2 / math.Pi), 1 - 2/math.Pi}, // half-normal
		{"normal 50 1", 50, 1},
		{"lognormal 1 2", math.Exp(2), math.Exp(8) - math.Exp(4)},
		{"gamma 2.5 4", 10, 40},
		{"erlang 4 20", 20, 100},
		{"hyperexponential 0.5 1 0.5 3", 2, 6},
		{"empirical 1 2 3 6", 3, 3.5},
	}
	for _, test := range tests {
		l := parseLaw(t, test.law)
		within(t, test.law+" mean", l.Mean(), test.mean, 1e-14)
		within(t, test.law+" variance", l.Variance(), test.variance, 1e-13)
	}
}

// TestParametrisations checks that the alternative constructors give the requested mean, median and coefficient of
// variation.
func TestParametrisations(t *testing.T) {
	cv := func(l Law) float64 { return math.Sqrt(l.Variance()) / l.Mean() }
	must := func(l Law, err error) Law {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return l
	}
	within(t, "weibull mean", must(NewWeibullMean(0.7, 90)).Mean(), 90, 1e-14)
	within(t, "gamma mean", must(NewGammaMean(0.7, 90)).Mean(), 90, 1e-14)
	within(t, "lognormal mean", must(NewLognormalMean(90, 1.5)).Mean(), 90, 1e-14)
	within(t, "lognormal median", must(NewLognormalCV(90, 1.5)).Quantile(0.5), 90, 1e-14)
	for _, want := range []float64{1e-8, 0.3, 4, 1e12} {
		within(t, "lognormal cv by median", cv(must(NewLognormalCV(90, want))), want, 1e-12)
		within(t, "lognormal cv by mean", cv(must(NewLognormalMeanCV(90, want))), want, 1e-12)
		within(t, "lognormal mean by cv", must(NewLognormalMeanCV(90, want)).Mean(), 90, 1e-13)
	}
}

// TestDegenerate checks that a uniform or triangular distribution of zero width becomes a Fixed.
func TestDegenerate(t *testing.T) {
	for _, text := range []string{"uniform 4 4", "triangular 4 4 4"} {
		if l := parseLaw(t, text); l != (Fixed{4}) {
			t.Errorf("%s: got %v", text, l)
		}
	}
}

// TestRefused checks the error message for each kind of invalid parameter.
func TestRefused(t *testing.T) {
	nan, inf := math.NaN(), math.Inf(1)
	refuse := func(l Law, err error) func(want string) {
		return func(want string) {
			t.Helper()
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, %v, want an error with %q", l, err, want)
			}
		}
	}
	for _, bad := range []float64{0, -1, nan, inf, -inf} {
		refuse(NewExponential(bad))("the exponential mean must be ")
		refuse(NewWeibull(bad, 1))("the weibull shape must be ")
		refuse(NewWeibull(1, bad))("the weibull scale must be ")
		refuse(NewWeibullMean(bad, 1))("the weibull shape must be ")
		refuse(NewWeibullMean(1, bad))("the weibull mean must be ")
		refuse(NewLognormal(bad, 1))("the lognormal median must be ")
		refuse(NewLognormal(1, bad))("the lognormal sigma must be ")
		refuse(NewLognormalCV(1, bad))("the lognormal cv must be ")
		refuse(NewLognormalMean(bad, 1))("the lognormal mean must be ")
		refuse(NewLognormalMeanCV(1, bad))("the lognormal cv must be ")
		refuse(NewGamma(bad, 1))("the gamma shape must be ")
		refuse(NewGamma(1, bad))("the gamma scale must be ")
		refuse(NewGammaMean(1, bad))("the gamma mean must be ")
		refuse(NewErlang(3, bad))("the erlang mean must be ")
		refuse(NewHyperexponential([]Branch{{bad, 1}}))("the probability of branch 1 must be finite and greater than zero")
		refuse(NewHyperexponential([]Branch{{0.5, 1}, {0.5, bad}}))("the mean of branch 2 must be finite and greater than zero")
	}
	for _, bad := range []float64{-1, nan, inf, -inf} {
		refuse(NewFixed(bad))("the times of fixed must be ")
		refuse(NewUniform(bad, 2))("the times of uniform must be ")
		refuse(NewUniform(0, bad))("the times of uniform must be ")
		refuse(NewTriangular(0, bad, 2))("the times of triangular must be ")
		refuse(NewTriangular(0, 0, bad))("the times of triangular must be ")
	}
	refuse(NewUniform(3, 2))("the times of uniform must be finite and in increasing order, but 2 s comes after 3 s")
	refuse(NewTriangular(3, 3, 2))("2 s comes after 3 s")
	refuse(NewTriangular(1, 5, 2))("2 s comes after 5 s")
	refuse(NewWeibull(0.001, 1))("its mean cannot be represented")
	refuse(NewWeibullMean(0.001, 1))("its mean cannot be represented")
	refuse(NewLognormal(1, 50))("its mean cannot be represented")
	refuse(NewGamma(1e6, 1))("`shape` can be at most 100000, but it is 1e+06")
	refuse(NewErlang(0, 1))("stages must be between 1 and 100000, but it is 0")
	refuse(erlang.New(0, 2.5, 1))("erlang needs a whole number, not 2.5")
	refuse(erlang.New(0, nan, 1))("erlang needs a whole number, not NaN")
	refuse(NewErlang(1<<40, 1))("stages must be between 1 and 100000, but it is 1099511627776")
	refuse(NewHyperexponential(nil))("must add up to 100%, but they add up to 0%")
	refuse(NewHyperexponential([]Branch{{0.5, 1}, {0.4, 2}}))("must add up to 100%, but they add up to 90%")
	refuse(NewEmpirical(nil))("at least one sample must be greater than zero")
	refuse(NewEmpirical([]float64{0, 0}))("at least one sample must be greater than zero")
	refuse(NewEmpirical([]float64{1, -2}))("sample 2 must be a finite duration of zero or more, but it is -2")
	refuse(NewEmpirical([]float64{math.MaxFloat64, math.MaxFloat64}))("its mean cannot be represented")
}

// TestParameters checks that each test distribution is recreated if you pass its Parameters to Family.New with the
// family's last form. A form is one way to write the parameters of a distribution.
func TestParameters(t *testing.T) {
	everyLaw(t, func(t *testing.T, l Law) {
		f := l.Family()
		again, err := f.New(len(f.Forms)-1, l.Parameters()...)
		if e, staged := l.(Erlang); staged {
			l = e.Gamma
		}
		if err != nil || !reflect.DeepEqual(again, l) {
			t.Errorf("got %v, %v", again, err)
		}
	})
}

// TestCopies checks that the constructors neither change nor keep the caller's slices.
func TestCopies(t *testing.T) {
	samples, branches := []float64{3, 1, 2}, []Branch{{0.5, 1}, {0.5, 3}}
	e, err1 := NewEmpirical(samples)
	h, err2 := NewHyperexponential(branches)
	if err1 != nil || err2 != nil || !slices.Equal(samples, []float64{3, 1, 2}) {
		t.Fatal(err1, err2, samples)
	}
	samples[0], branches[0].MeanTime = 100, 100
	within(t, "empirical", e.Mean(), 2, 1e-15)
	within(t, "hyperexponential", h.Mean(), 2, 1e-15)
}

// BenchmarkSample measures the time to draw a sample from several types of distribution.
func BenchmarkSample(b *testing.B) {
	laws := []Law{
		Exponential{3600}, Fixed{30}, Uniform{0, 60}, Triangular{0, 10, 60},
		Weibull{1.5, 1000}, Lognormal{3600, 1}, Gamma{0.5, 100}, Gamma{2.5, 100},
		Erlang{8, Gamma{8, 10}}, Hyperexponential{[]Branch{{0.9, 60}, {0.1, 3600}}},
		Empirical{[]float64{1, 2, 3, 4, 5}},
	}
	for _, l := range laws {
		name := fmt.Sprintf("%T", l)
		b.Run(name, func(b *testing.B) {
			r := rand.New(rand.NewPCG(1, 2))
			sum := 0.0
			for b.Loop() {
				sum += l.Sample(r)
			}
			_ = sum
		})
	}
}
