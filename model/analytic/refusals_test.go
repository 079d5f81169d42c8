package analytic_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"nines/model/analytic"
	"nines/model/modeltest"
)

// refusedServices declare a service named other, which the solver refuses.
var refusedServices = []string{
	`service a { needs box tolerates 1m }
	service b { availability 99% repair 1h }
	standby other { a, b switch 1m }`,

	`service a { runs box x 1  demand 900 rps sun 01:00-02:00 else 1 rps }
	service other { runs box x 2  needs a to start }`,

	`service a { runs box x 2 }
	service b { runs box x 2 }
	standby both { a, b switch 1m }
	service urgent { demand 10 rps priority high  needs both }
	service other { demand 10 rps priority low  needs both }`,
}

// TestUnrelatedRefusal checks that a service that the solver refuses changes nothing for the others.
func TestUnrelatedRefusal(t *testing.T) {
	models := []string{"component vm { fails every 1d repair 1h }\nservice app { runs vm x 2 }"}
	for seed := range modeltest.Sample(modeltest.Cases(1, 8), 60) {
		models = append(models, harshTimedModel(rand.New(rand.NewPCG(uint64(seed), 72))))
	}
	for _, text := range models {
		want := describeSolutions(t, text)
		for _, other := range refusedServices {
			both := text + "\ncomponent box { fails every 1d repair 1h capacity 15 rps }\n" + other
			if got := describeSolutions(t, both, "other"); got != want {
				t.Fatalf("got\n%s\nwant\n%s", got, want)
			}
		}
	}
}

// describeSolutions returns everything that the solver finds for app and the other named services, as text.
func describeSolutions(t *testing.T, text string, others ...string) string {
	sys := parse(t, text)
	var b strings.Builder
	opts := analytic.Options{Targets: []string{"app"}, LongRun: true}
	fmt.Fprintln(&b, "bounds:", analytic.HasBounds(sys, opts))
	opts.Targets = append(opts.Targets, others...)
	for _, r := range evaluateSmall(t, sys, opts) {
		for _, v := range r.Values {
			fmt.Fprintf(&b, "%s %s %v %.8g %.8g\n", r.Target.Name, v.Measure, v.Method, v.Value, v.High)
		}
	}
	// The list is empty if all targets are refused.
	list, _, _ := analytic.Explain(t.Context(), sys, analytic.ExplainOptions{Options: opts, Advise: true})
	for _, x := range list {
		fmt.Fprintln(&b, "cut sets:", x.Cuts.Count)
		for _, cause := range x.Budget {
			fmt.Fprintf(&b, "cause %s %.8g\n", cause.Name, cause.Down)
		}
		for _, i := range x.Importance {
			fmt.Fprintf(&b, "importance %s %.8g\n", i.Event, i.Criticality)
		}
		for _, fix := range x.Improvements {
			fmt.Fprintf(&b, "fix %s %v %.8g\n", fix.Subject, fix.Change, fix.Unavailability)
		}
	}
	return b.String()
}

// At its own peak, each service needs both of its replicas.
func TestOutlineAtOwnPeak(t *testing.T) {
	sys := parse(t, `component vm { fails every 30d repair 1h capacity 20 rps }
		service day { runs vm x 2  demand 30 rps 09:00-19:00 else 5 rps }
		service night { runs vm x 2  demand 35 rps 01:00-02:00 else 5 rps }`)
	outlines, err := analytic.Outline(t.Context(), sys, analytic.ExplainOptions{})
	if err != nil || len(outlines) != 2 {
		t.Fatal(len(outlines), err)
	}
	for _, x := range outlines {
		if len(x.Singles) != 2 {
			t.Errorf("%s has %d single points of failure, want 2", x.Target.Name, len(x.Singles))
		}
	}
}
