package answer

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"nines/model"
	"nines/model/modeltest"
)

// A change of 1% in one replica leaves a requirement on latency with a narrow range near its old value.
func TestLatencyOfNearlyEqualReplicas(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const replicas = `component a { fails every 60d repair 1h answers in 100ms errors 1%% }
		component b { fails every 60d repair 1h %s } component c { never fails answers in 20ms }
		require s answers within 300ms with 10%%
		`
	designs := []string{
		"service s { runs 1 of (a, b) timeout 200ms retry 1 }",
		"standby g { a, b } service s { calls g timeout 200ms retry 1 }",
		"service s { runs 1 of (a, b) timeout 200ms retry 1 deadline 350ms }",
		"pool g { a, b } service s { calls g timeout 400ms }",
		"pool g { a, b } service s { needs g retry 1 }",
		"standby g { a, b returns } service s { calls g timeout 200ms retry 2 }",
		"service g { runs 1 of (a, b) timeout 200ms retry 1 } service s { calls g timeout 350ms retry 1 }",
		"service p { runs a } service q { runs b } service g { runs 1 of (p, q) } service s { calls g timeout 200ms retry 1 }",
		"pool g { a, b timeout 200ms retry 1 } service s { needs g else c }",
		"pool g { a, b } service p { calls g timeout 200ms retry 1 } service s { needs p else c }",
		"pool p { a, b } pool q { a, b } pool r { a, b } pool u { a, b } pool v { a, b } pool w { a, b }\n" +
			"service s { needs p, q, r, u, v, w }",
	}
	for _, design := range designs {
		late := func(b string) model.Estimate {
			v := decideLatency(t, fmt.Sprintf(replicas, b)+design, DecideOptions{Effort: SolverOnly})
			if v.Value == nil || v.Status == model.Undecided {
				t.Fatalf("%s with %s is undecided: %s", design, b, v.Reason)
			}
			return v.Value.Not().Bounds()
		}
		want := late("answers in 100ms errors 1%").Value
		for _, b := range []string{"answers in 101ms errors 1%", "answers in 100ms errors 1.01%"} {
			if got := late(b); got.Low < 0.93*want || got.High > 1.07*want {
				t.Errorf("%s with %s: got %v, but %g with equal replicas", design, b, got, want)
			}
		}
	}
}

// The range holds the share that sampled requests give, however much the replicas differ.
func TestLatencyOfUnequalReplicas(t *testing.T) {
	const requests, timeout, limit = 200_000, 200, 300
	for seed := range modeltest.Cases(1, 12) {
		r := rand.New(rand.NewPCG(uint64(seed), 3))
		var means, errors [3]float64
		text := "require s answers within 300ms with 99%\n"
		for i := range means {
			means[i] = float64(30 + r.IntN(200))
			errors[i] = float64(1+r.IntN(30)) / 100
			text += fmt.Sprintf("component m%d { never fails answers in %gms errors %g }\n", i, means[i], errors[i])
		}
		isPool := seed%2 == 0
		if isPool {
			text += "service s { runs 1 of (m0, m1, m2) timeout 200ms retry 2 }"
		} else {
			text += "pool g { m0, m1, m2 } service s { calls g timeout 200ms retry 2 }"
		}
		inTime := 0.0
		for range requests {
			elapsed := 0.0
			for _, member := range r.Perm(len(means)) {
				if !isPool {
					member = r.IntN(len(means))
				}
				time := r.ExpFloat64() * means[member]
				isError := r.Float64() < errors[member]
				if !isError || !isPool {
					elapsed += min(time, timeout)
				}
				if !isError && time <= timeout && elapsed <= limit {
					inTime += 1.0 / requests
					break
				}
			}
		}
		margin := 4 * math.Sqrt(inTime*(1-inTime)/requests)
		got := decideLatency(t, text, DecideOptions{Effort: SolverOnly}).Value.Bounds()
		if got.Low > inTime+margin || got.High < inTime-margin {
			t.Errorf("%s\ngot %v, want %g", text, got, inTime)
		}
	}
}

// The value weights each latency by its usual share of the requests.
func TestLatencyByUsualShares(t *testing.T) {
	const replicas = `component a { never fails answers in 100ms } component b { never fails answers in 200ms }
		service s { needs g } require s answers within 300ms with 90%
		`
	fast, slow := exponentialCDF(100, 300), exponentialCDF(200, 300)
	for group, want := range map[string]float64{"pool g { a x 3, b }": (3*fast + slow) / 4, "standby g { a, b returns }": fast} {
		v := decideLatency(t, replicas+group, DecideOptions{Effort: SolverOnly})
		got := v.Value.Bounds()
		if math.Abs(got.Value-want)+math.Abs(got.Low-slow)+math.Abs(got.High-fast) > 1e-9 {
			t.Errorf("%s: got %v, want %g between %g and %g", group, got, want, slow, fast)
		}
		if !strings.Contains(v.Reason, "which replicas answer") {
			t.Errorf("%s: got the reason %q", group, v.Reason)
		}
	}
}
