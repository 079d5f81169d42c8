package modeltest

import (
	"fmt"
	"strings"
)

// Cascades returns a small random model for testing how recovery features interact. The features are start
// dependencies, cold starts, recovery tails, priorities and reduced service after a failover. The model combines them
// with replicas, zones, standbys, crews and maintenance. Most models have most of these features.
//
// Every time is exponential, except for the recovery tail and the dates of maintenance. One model in four has
// maintenance. Only the service "launcher" can have a recovery tail, and nothing depends on that service.
//
// A start dependency is needed only to start. A cold start brings a service up without it. A recovery tail is the time
// that a service still needs after its dependencies have recovered.
func Cascades(seed uint64) string {
	c := &cascade{writer: &writer{Rand: newRand(seed, cascadesStream)}}
	if c.IntN(3) == 0 {
		c.place = " in zone"
		c.add("domain zone[2] { %s }", c.frequentFailure(neverSilent))
	}
	c.addRegistry()
	appNeedsDB := c.addApp()
	c.addDatabase()
	c.addCallers(appNeedsDB)
	members := c.oneOf("app.pod", "db.pg", "db.pg")
	if c.IntN(3) == 0 {
		c.add("crew ops x 1 { repairs %s, store }", members)
	}
	if seed%4 == 3 { // not a random draw, so exactly one of any four consecutive seeds has maintenance
		c.add("maintenance patch { takes %s every 3d for %s%s }", members, c.shortTime(), c.oneOf("", " anyway"))
	}
	return c.text.String()
}

// A cascade holds the model that Cascades is writing.
type cascade struct {
	*writer // draws random text, such as times and `fails` clauses
	text    strings.Builder
	place   string // the clause that spreads replicas over the zones, or ""
}

// add appends a line to the model.
func (c *cascade) add(format string, args ...any) { fmt.Fprintf(&c.text, format+"\n", args...) }

// usually returns text three times in four, and otherwise "".
func (c *cascade) usually(text string) string { return c.oneOf(text, text, text, "") }

// addRegistry declares the service registry, which the pods need to start. Sometimes callers of different priorities
// compete for its capacity, and it may then count as unavailable when one of its two replicas is down.
func (c *cascade) addRegistry() {
	if c.IntN(3) > 0 {
		c.add("component store%s { %s }", firstDomainOf(c.place), c.frequentFailure(sometimesSilent))
		c.add("service registry { needs store }")
		return
	}
	c.add("component store { %s  capacity 100 rps }", c.frequentFailure(neverSilent))
	c.add("component mirror { %s  capacity 100 rps }", c.frequentFailure(neverSilent))
	c.add("pool stores { store, mirror }")
	c.add("service registry { needs stores%s }", c.oneOf("", "  up at 90%", "  up at 60%"))
	c.add("service pulls { demand 70 rps  priority %s  needs registry }", c.oneOf("high", "low"))
	c.add("service scans { demand 80 rps  needs registry }")
}

// addApp declares the service app, whose pods have a limited capacity. It reports whether app depends on the database.
func (c *cascade) addApp() (needsDB bool) {
	restart := fmt.Sprintf("fails restart every %s repair %s", c.someDays(), c.shortTime())
	c.add("component pod { %s  capacity 100 rps }", c.oneOf(restart, restart, c.frequentFailure(neverSilent)))
	clauses := c.usually("  needs registry to start")
	if clauses != "" && c.IntN(3) > 0 {
		clauses += "  cold start " + c.shortTime()
	} else if c.IntN(2) == 0 {
		// db usually has reduced service after a failover (see addDatabase). A service with a cold start must not
		// depend on reduced service, so app needs db only if it has no cold start.
		clauses += "  needs db"
		needsDB = true
	}
	place := c.oneOf("", c.place)
	upAt := c.oneOf("", "", "  up at 70%")
	c.add("service app { runs pod x 2%s%s }", place, clauses+upAt)
	return needsDB
}

// addDatabase declares the standby db, which usually has reduced service after a failover.
func (c *cascade) addDatabase() {
	const silentChance = 0.15
	fails := c.frequentFailure(silentChance)
	startDependency := c.oneOf("", "", "  needs registry to start")
	capacity := c.oneOf("", "", "  capacity 160 rps")
	c.add("component pg { %s }", fails+startDependency+capacity)

	serves := fmt.Sprintf("  serves %s for %s", c.oneOf("30%", "75%", "0%"), c.shortTime())
	// An example: standby db { pg x 2 in zone  hot  detect 5m  switch 0s  returns  serves 30% for 1h }
	clauses := "  " + c.oneOf("hot", "cold")
	clauses += c.oneOf("", "  detect "+c.shortTime())
	clauses += "  switch " + c.oneOf("0s", c.shortTime(), c.shortTime())
	clauses += c.oneOf("", "", "  returns", "  succeeds 80% else "+c.shortTime(), "  needs store")
	clauses += c.usually(serves)
	c.add("standby db { pg x 2%s%s }", c.place, clauses)
}

// addCallers declares two services that compete for app, and usually a third that recovers late after one of them.
func (c *cascade) addCallers(appNeedsDB bool) {
	needs := "app, db"
	if appNeedsDB {
		needs = "app"
	}
	priority := c.usually("  priority high")
	upAt := c.oneOf("", "  up at 70%")
	c.add("service paid { demand 60 rps%s  needs %s%s }", priority, needs, upAt)
	c.add("service free { demand 90 rps%s  needs %s }", c.oneOf("", "  priority low"), c.oneOf(needs, "app"))
	if c.IntN(4) > 0 {
		c.add("service launcher { needs %s recovers in %s }", c.oneOf("paid", "free"), c.shortTime())
	}
}
