// A program as one could write it against the packages of version 2.
package main

import (
	"context"
	"fmt"
	"os"

	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
	"nines/model/dist"
	"nines/montecarlo"
)

func main() {
	name := os.Args[1]
	text, err := os.ReadFile(name)
	check(err)
	sys, diagnostics := dsl.Load(name, text, dsl.Options{Set: map[string]string{}})
	for _, d := range diagnostics {
		fmt.Printf("%v: %v: %s; %s\n", d.Pos, d.Severity, d.Summary, d.Help)
	}
	if sys == nil {
		os.Exit(2)
	}
	ctx := context.Background()
	results, notes, err := analytic.Evaluate(ctx, sys, analytic.Options{At: model.Year, Budget: true, Cache: new(analytic.Cache)})
	check(err)
	fmt.Println(len(notes))
	for _, r := range results {
		if v, known := r.Find(model.Availability); known {
			fmt.Println(r.Target.Name, v.Measure, v.Value, v.Method, v.Low, v.High)
		}
	}
	explanations, _, err := analytic.Explain(ctx, sys, analytic.ExplainOptions{})
	check(err)
	fmt.Println(len(explanations))
	report, err := montecarlo.Simulate(ctx, sys, montecarlo.Options{Runs: 100, Seed: 1})
	check(err)
	fmt.Println(len(report.Results), report.Converged)

	b := &model.Builder{Title: "By hand"}
	db := b.Component("db", model.Mode{Every: dist.Exponential{MeanTime: 1e6}, Repair: dist.Exponential{MeanTime: 3600}})
	b.Place(b.Domain("east", model.Mode{Every: dist.Exponential{MeanTime: 1e7}, Repair: dist.Exponential{MeanTime: 3600}}), db)
	b.Report("shop", b.Series(db, b.AtLeast(1, db)))
	built, err := b.System()
	check(err)
	fmt.Println(len(built.Parts), dsl.About("needs") != "")
}

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
