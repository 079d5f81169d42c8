// A program as one could write it against the packages of version 1.
package main

import (
	"context"
	"fmt"
	"os"

	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
	"nines/montecarlo"
)

func main() {
	name := os.Args[1]
	text, err := os.ReadFile(name)
	check(err)
	src := dsl.Parse(name, text)
	sys, diags := src.Load(dsl.Options{})
	for _, d := range diags {
		fmt.Println(d)
	}
	if sys == nil {
		os.Exit(2)
	}
	res, _, err := analytic.Evaluate(context.Background(), sys, analytic.Options{Kept: new(analytic.Kept)})
	check(err)
	for _, r := range res {
		for _, v := range r.Values {
			if v.Measure == model.Availability || v.Measure == model.Served {
				fmt.Println(r.Target.Name, v.Measure, v.Value)
			}
		}
	}
	rep, err := montecarlo.Simulate(context.Background(), sys, montecarlo.Options{Runs: 100, Seed: 1})
	check(err)
	fmt.Println(len(rep.Results))
	check(dsl.Write(os.Stdout, sys))
}

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
