package analytic_test

import (
	"context"
	"fmt"

	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
	"nines/model/dist"
)

// This example evaluates a pair of mirrored disks over five years.
func ExampleEvaluate() {
	text := `
component disk { fails every 3y repair 1d }
system mirror = any of disk x 2
`
	sys, _ := dsl.Load("mirror.nines", []byte(text), dsl.Options{})
	results, notes, err := analytic.Evaluate(context.Background(), sys, analytic.Options{At: 5 * model.Year})
	if err != nil {
		fmt.Println(err)
		return
	}
	for _, measure := range []model.Measure{model.Unavailability, model.MTTF, model.Reliability} {
		if v, known := results[0].Find(measure); known {
			fmt.Printf("%s %.4g (%s)\n", v.Measure, v.Value, v.Method)
		}
	}
	fmt.Println(len(notes), "measures without a value")
	// Output:
	// unavailability 8.325e-07 (exact)
	// mttf 5.194e+10 (exact)
	// reliability 0.997 (exact)
	// 0 measures without a value
}

// This example builds a system in Go. A shop needs its database and two of three web servers in two zones.
func ExampleEvaluate_builder() {
	const hour, day = 3600.0, 24 * 3600.0
	fails := func(every, repair float64) model.Mode {
		return model.Mode{Every: dist.Exponential{MeanTime: every}, Repair: dist.Exponential{MeanTime: repair}}
	}
	b := &model.Builder{Title: "A shop"}
	var web []model.Element
	for i := range 3 {
		web = append(web, b.Component(fmt.Sprintf("web[%d]", i+1), fails(30*day, hour)))
	}
	db := b.Component("db", fails(365*day, 4*hour))
	b.Place(b.Domain("east", fails(365*day, hour)), web[0], db)
	b.Place(b.Domain("west", fails(365*day, hour)), web[1], web[2])
	b.Report("shop", b.Series(db, b.AtLeast(2, web...)))

	sys, err := b.System()
	if err != nil {
		fmt.Println(err)
		return
	}
	results, _, err := analytic.Evaluate(context.Background(), sys, analytic.Options{})
	if err != nil {
		fmt.Println(err)
		return
	}
	availability, _ := results[0].Find(model.Availability)
	downtime, _ := results[0].Find(model.Downtime)
	fmt.Printf("availability %.6f, down %.1f h a year (%s)\n", availability.Value, downtime.Value/hour, downtime.Method)
	// Output:
	// availability 0.999310, down 6.0 h a year (exact)
}
