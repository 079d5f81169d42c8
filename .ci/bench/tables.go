package main

import (
	"fmt"
	"slices"
	"strings"
)

// tables has the function that measures and prints each table.
var tables = map[string]func(bench){
	"designs":  designsTable,
	"large":    largeTable,
	"replicas": replicasTable,
	"scaling":  scalingTable,
}

// printRow prints one row of a table.
func printRow(cells ...string) { fmt.Printf("| %s |\n", strings.Join(cells, " | ")) }

// printHeading prints the heading of a table. The first textColumns columns hold text, and the others numbers.
func printHeading(textColumns int, names ...string) {
	printRow(names...)
	fmt.Println("|" + strings.Repeat("---|", textColumns) + strings.Repeat("---:|", len(names)-textColumns))
}

// code marks text as code.
func code(text string) string { return "`" + text + "`" }

// designsTable measures the main commands on designs that people wrote, and on random designs.
func designsTable(b bench) {
	commands := []string{"check", "eval", "explain", "improve", "report"}
	heading := []string{"Model"}
	for _, command := range commands {
		heading = append(heading, code(command))
	}
	printHeading(1, append(heading, "Peak memory")...)
	// printDesigns prints the median and the longest time of each command on the models, or the time if there is one.
	printDesigns := func(name string, models ...string) {
		medians := []string{name}
		longest := []string{"The longest of those"}
		var megabytes int64
		for _, command := range commands {
			var seconds []float64
			for _, model := range models {
				c := b.run(command, model)
				seconds = append(seconds, c.seconds)
				megabytes = max(megabytes, c.megabytes)
			}
			slices.Sort(seconds)
			medians = append(medians, fmt.Sprintf("%.2f", seconds[len(seconds)/2]))
			longest = append(longest, fmt.Sprintf("%.2f", slices.Max(seconds)))
		}
		memory := fmt.Sprint(megabytes, " MB")
		if len(models) == 1 {
			printRow(append(medians, memory)...)
			return
		}
		printRow(append(medians, "")...)
		printRow(append(longest, memory)...)
	}
	for _, model := range []string{
		"examples/webshop.nines",
		"examples/two-regions.nines",
		"examples/microservices.nines",
		"testdata/designs/store.nines",
		"testdata/designs/store-dr.nines",
		"testdata/designs/startup.nines",
		"testdata/designs/saas.nines",
		"testdata/designs/clinic.nines",
		"testdata/designs/grocery.nines",
		".ci/bench/hrsuite.nines",
	} {
		printDesigns(code(model), model)
	}
	const randomDesigns = 30
	var models []string
	for n := 1; n <= randomDesigns; n++ {
		models = append(models, b.generate("design", n))
	}
	printDesigns(fmt.Sprintf("The median of %d random designs", randomDesigns), models...)
}

// largeTable measures commands on models with many components of one kind.
func largeTable(b bench) {
	printHeading(2, "Model", "Command", "Cost")
	for _, row := range []struct {
		family  string
		n       int
		command string
	}{
		{family: "imported", n: 1000, command: "eval"},
		{family: "imported", n: 1000, command: "eval --system s999"},
		{family: "tasks", n: 100, command: "eval"},
		{family: "tasks", n: 10_000, command: "eval"},
		{family: "tasks", n: 10_000, command: "explain"},
		{family: "stores", n: 1000, command: "eval"},
		{family: "spares", n: 2048, command: "eval"},
	} {
		c := b.run(row.command, b.generate(row.family, row.n))
		printRow(code(fmt.Sprint(row.family, " ", row.n)), code(row.command), c.String())
	}
}

// scalingTable compares commands on models of 250 and of 2,500 services or replicas.
func scalingTable(b bench) {
	printHeading(2, "Family", "Command", "250", "2,500", "Ratio")
	for _, family := range []string{"tree", "teams", "layers", "fleet"} {
		smallModel := b.generate(family, 250)
		largeModel := b.generate(family, 2500)
		for _, command := range []string{"check", "eval", "explain", "simulate --method plain --runs 20"} {
			small := b.run(command, smallModel)
			large := b.run(command, largeModel)
			ratio := fmt.Sprintf("%.1f", large.seconds/small.seconds)
			printRow(code(family), code(command), small.String(), large.String(), ratio)
		}
	}
}
