package analytic_test

import (
	"errors"
	"math"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
	"nines/model/markov"
)

// TestNoRoughChains checks which chains the option refuses, and that InexactWork alone still builds them all.
func TestNoRoughChains(t *testing.T) {
	const crew = "\ncrew ops x 1 { repairs p }\nsystem s = any of p"
	for text, want := range map[string]string{
		"component p[2] { fails every 30d repair fixed(1h) }" + crew:                 "the repair time of p",
		"component p[2] { fails every 30d repair erlang(2, mean 1h) }" + crew:        "",
		"component p[2] { fails every weibull(shape 2, mean 30d) repair 1h }" + crew: "",
		"component p[2] { fails every 30d repair 1h }\nmaintenance m { takes p every 1w for fixed(10m) }\n" +
			"system s = any of p": "",
		"domain zone[2] { fails every 3y repair 3h }\ncomponent p { fails every 30d repair 1h }\n" +
			"standby db { p x 2 in zone  switch 1m }\n" +
			"service s { runs p x 2 in zone health check every 10s fall 3  needs db }": "`health check`",
	} {
		sys, problems := dsl.Load("rough.nines", []byte(text), dsl.Options{})
		if sys == nil {
			t.Fatal(problems)
		}
		opts := analytic.Options{Targets: []string{"s"}, LongRun: true, InexactWork: 3e8, NoRoughChains: true}
		_, _, err := analytic.Evaluate(t.Context(), sys, opts)
		isRefused := errors.Is(err, analytic.ErrRough) && errors.Is(err, markov.ErrWork) && strings.Contains(err.Error(), want)
		if want == "" && err != nil || want != "" && !isRefused {
			t.Errorf("got %v, want a refusal that names %q:\n%s", err, want, text)
		}
		opts.NoRoughChains = false
		if _, _, err := analytic.Evaluate(t.Context(), sys, opts); err != nil {
			t.Errorf("got %v without the option:\n%s", err, text)
		}
	}
}

// TestManyReplicasWithCommonCause compares a lumped chain of 40 replicas with a formula. The time since the last common
// failure is exponential, and the replicas are independent since then.
func TestManyReplicasWithCommonCause(t *testing.T) {
	const text = "component vm { fails every 10d repair 8h }\npool fleet { 1 of vm x 40 }\ncommon cause 5% among fleet\nsystem s = fleet"
	sys, _ := dsl.Load("fleet.nines", []byte(text), dsl.Options{})
	results, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{Targets: []string{"s"}, LongRun: true})
	if err != nil {
		t.Fatal(err)
	}
	// A replica is down with the probability q + (1-q)·exp(-(own+repair)·t). Expand its 40th power, and average over t.
	const common, own, repair = 0.05 / 240, 0.95 / 240, 1.0 / 8 // per hour
	const q = own / (own + repair)
	want, ways := 0.0, 1.0
	for k := 0.0; k <= 40; k++ {
		want += ways * math.Pow(q, 40-k) * math.Pow(1-q, k) * common / (common + k*(own+repair))
		ways *= (40 - k) / (k + 1)
	}
	if got, _ := results[0].Find(model.Unavailability); got.Method != model.Exact || math.Abs(got.Value/want-1) > 1e-9 {
		t.Errorf("got %+v, want %g", got, want)
	}
}

// TestOutagesOfManyReplicas checks each replica's share of the outages, although the chain fires only one of them. The
// system needs all replicas, so every outage begins while they are all up.
func TestOutagesOfManyReplicas(t *testing.T) {
	const text = "component vm { fails every 10d repair 8h }\ncrew ops x 2 { repairs vm }\nsystem s = all of vm x 40"
	x := explain(t, parse(t, text), analytic.ExplainOptions{NoCuts: true})["s"]
	replicas := 0
	for _, i := range x.Importance {
		if i.Mode {
			continue
		}
		replicas++
		if math.Abs(i.Outages*40-1) > 1e-9 {
			t.Errorf("%s starts %g of the outages, want 1/40", i.Name, i.Outages)
		}
	}
	if replicas != 40 {
		t.Errorf("got %d replicas in %+v, want 40", replicas, x.Importance)
	}
}
