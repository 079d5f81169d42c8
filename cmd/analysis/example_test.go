package analysis_test

import (
	"context"
	"errors"
	"fmt"
	"log"

	"nines/cmd/analysis"
	"nines/model"
)

// This example prints the availability of a service and the notes about it.
func Example() {
	ctx := context.Background()
	m, err := analysis.Open(ctx, "testdata/shop.nines", analysis.Options{})
	if err != nil {
		log.Fatal(err)
	}
	evaluation, err := m.Evaluate(ctx)
	if err != nil {
		log.Fatal(err)
	}
	if v, known := evaluation.Value("shop", model.Availability); known {
		fmt.Printf("%.4f %% (%s)\n", 100*v.Value, v.Method)
	}
	for _, d := range evaluation.Diagnostics {
		fmt.Println(d.Code, d.Summary)
	}
	// Output:
	// 99.9537 % (exact)
}

// This example overrides a param to compare one server with two.
func ExampleOpen_params() {
	ctx := context.Background()
	for _, servers := range []string{"1", "2"} {
		opts := analysis.Options{Params: map[string]string{"servers": servers}}
		m, err := analysis.Open(ctx, "testdata/shop.nines", opts)
		if err != nil {
			log.Fatal(err)
		}
		evaluation, err := m.Evaluate(ctx)
		if err != nil {
			log.Fatal(err)
		}
		downtime, _ := evaluation.Value("shop", model.Downtime)
		fmt.Printf("servers = %s: %.1f hours per year\n", servers, downtime.Value/3600)
	}
	// Output:
	// servers = 1: 8.1 hours per year
	// servers = 2: 4.1 hours per year
}

// This example lists the errors in a model.
func ExampleParse_errors() {
	text := []byte("component db { fails every 1y repair 1h }\nservice shop { needs bd }")
	_, err := analysis.Parse(context.Background(), "shop.nines", text, analysis.Options{})
	if invalid, ok := errors.AsType[*analysis.Error](err); ok {
		for _, d := range invalid.Diagnostics {
			fmt.Println(d.Pos, d.Severity, d.Help)
		}
	}
	// Output:
	// shop.nines:2:22 error Did you mean the component `db`?
}

// This example prints the verdict on each requirement.
func ExampleModel_Check() {
	ctx := context.Background()
	m, err := analysis.Open(ctx, "testdata/shop.nines", analysis.Options{})
	if err != nil {
		log.Fatal(err)
	}
	check, err := m.Check(ctx)
	if err != nil {
		log.Fatal(err)
	}
	for _, v := range check.Verdicts {
		fmt.Println(v.Requirement.Text, "->", v.Status)
	}
	fmt.Println("all met:", check.Status() == model.Pass)
	// Output:
	// slo shop 99.99% -> fail
	// all met: false
}

// This example finds the largest cause of downtime.
func ExampleModel_Explain() {
	ctx := context.Background()
	m, err := analysis.Open(ctx, "testdata/shop.nines", analysis.Options{})
	if err != nil {
		log.Fatal(err)
	}
	explanations, err := m.Explain(ctx)
	if err != nil {
		log.Fatal(err)
	}
	largest := explanations.Services[0].Budget[0]
	fmt.Printf("%s causes %.0f %% of the downtime\n", largest.Name, 100*largest.Share)
	// Output:
	// db causes 100 % of the downtime
}

// This example finds the changes that reach four nines.
func ExampleModel_Improve() {
	ctx := context.Background()
	m, err := analysis.Open(ctx, "testdata/shop.nines", analysis.Options{Goal: 0.9999})
	if err != nil {
		log.Fatal(err)
	}
	improvements, err := m.Improve(ctx)
	if err != nil {
		log.Fatal(err)
	}
	plan := improvements.Plans[0]
	fmt.Println("reached:", plan.Reached)
	for _, step := range plan.Steps {
		fmt.Println("change:", step.Subject)
	}
	// Output:
	// reached: true
	// change: db
}

// This example finds out how often a database must be backed up.
func ExampleModel_Improve_meetAll() {
	const text = `
component db { fails every 2y repair 1h loses data  backup every 1d restore 3h }
service shop { needs db }
require db.rpo <= 4h`
	ctx := context.Background()
	m, err := analysis.Parse(ctx, "shop.nines", []byte(text), analysis.Options{MeetAll: true})
	if err != nil {
		log.Fatal(err)
	}
	improvements, err := m.Improve(ctx)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(improvements.WholePlan.Status, improvements.WholePlan.Changes)
	// Output:
	// pass [cut the backup interval of db from 1 d to 4 h]
}

// This example cross-checks the results by simulation.
func ExampleModel_Verify() {
	ctx := context.Background()
	m, err := analysis.Open(ctx, "testdata/shop.nines", analysis.Options{})
	if err != nil {
		log.Fatal(err)
	}
	verification, err := m.Verify(ctx)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("the simulation agrees:", verification.Agrees())
	// Output:
	// the simulation agrees: true
}
