package meaning_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// A routing is a way to send the requests of the service `site` to several member services.
type routing struct {
	name    string
	members int

	// In group and clause, $1 to $3 are the members, and $all lists them.
	group  string // the body of the standby group `regions`, or ""
	clause string // of `site`
}

var routings = []routing{
	{name: "one region", members: 1, clause: "needs $1"},
	{name: "split", members: 2, clause: "needs mix(70% $1, 30% $2)"},
	{name: "else", members: 2, clause: "needs $1 else $2"},
	{name: "else covers", members: 2, clause: "needs $1 else $2 covers 60%"},
	{name: "else twice", members: 3, clause: "needs $1 else $2 else $3"},
	{name: "or", members: 2, clause: "needs any of $all"},
	{name: "mutual fallback", members: 2, clause: "needs mix(50% $1 else $2, 50% $2 else $1)"},
	{name: "cells", members: 3, clause: "runs 1 of $all"},
	{name: "retry", members: 2, clause: "runs 1 of $all retry 1"},
	{name: "one retry in three", members: 3, clause: "runs 1 of $all retry 1"},
	{name: "two retries", members: 3, clause: "runs 1 of $all retry 2"},
	{name: "standby", members: 2, group: "1 of $all  detect 1m  switch 5m", clause: "needs regions"},
	{name: "reduced standby", members: 2, group: "1 of $all  serves 40% for 15m", clause: "needs regions"},
	{name: "several active", members: 3, group: "2 of $all  switch 5m", clause: "needs regions"},
}

// A form is a way to declare the members.
type form string

const (
	writtenOut form = "written out" // one service for each
	inRegions  form = "regions"     // one service in an array of domains
	asCopies   form = "copies"      // `web x 2`
)

// forms returns the forms in which r can be written. Copies have no names before they are created.
func (r routing) forms() []form {
	if strings.Contains(r.group+r.clause, "$all") {
		return []form{writtenOut, inRegions, asCopies}
	}
	return []form{writtenOut, inRegions}
}

// The demand is 1000 rps at the peak. The capacities below are chosen so that some fit it and some do not.
const (
	fails     = "fails every 100d repair 1h"
	duringDay = fails + " during mon-fri 08:00-18:00"
	silently  = "fails silent every 100d detect 5m repair 1h"
)

// A design is a model that is being written. In the text of a member, # is its number, if it needs one.
type design struct {
	random *rand.Rand

	shared  []string // statements that exist once
	private []string // statements that each member has for itself
	member  []string // the clauses of each member
	site    []string // the clauses of `site` before its routing
	later   []string // and after it

	hasSmallMembers bool // one member cannot serve the whole demand
	hasLargeMembers bool // it has a capacity that may always be enough
}

func (d *design) pick(options ...string) string { return options[d.random.IntN(len(options))] }
func (d *design) oneIn(n int) bool              { return d.random.IntN(n) == 0 }

// newDesign returns the text of a random model with a given routing and form.
func newDesign(r routing, f form, random *rand.Rand) string {
	d := &design{random: random}
	demand := d.pick("demand 1000 rps", "demand 1000 rps mon-fri 08:00-18:00 else 430 rps")
	position := d.pick("site", "site", "site", "site", "members", "both", "dependency")
	if position != "members" {
		d.site = append(d.site, demand)
	}
	if position == "members" || position == "both" {
		d.member = append(d.member, demand)
	}
	d.addReplicas()
	d.addSiteClauses()
	d.addDatabase(position == "dependency")
	d.addFailures()
	return d.text(r, f)
}

func (d *design) addReplicas() {
	failure := d.pick(fails, fails, silently)
	kind := d.pick("unlimited", "pods", "pods", "server", "service")
	switch kind {
	case "unlimited":
		d.private = append(d.private, fmt.Sprintf("component server# { %s }", failure))
		d.member = append(d.member, "runs server#")
	case "pods":
		capacity := d.pick("310", "560", "1100")
		d.hasSmallMembers = capacity == "310"
		d.shared = append(d.shared, fmt.Sprintf("component pod { %s  capacity %s rps }", failure, capacity))
		d.member = append(d.member, d.pick("runs pod x 2", "runs pod x 2", "runs pod x 2 retry 1"))
	case "server":
		capacity := d.pick("470", "720", "2100")
		d.hasSmallMembers = capacity != "2100"
		d.private = append(d.private, fmt.Sprintf("component server# { %s  capacity %s rps }", failure, capacity))
		d.member = append(d.member, "runs server#")
	case "service":
		d.private = append(d.private, fmt.Sprintf("component server# { %s }", failure))
		d.member = append(d.member, d.pick("capacity 720 rps", "capacity 1200 rps"), "runs server#")
	}
	d.hasLargeMembers = !d.hasSmallMembers && kind != "unlimited"
}

func (d *design) addSiteClauses() {
	if d.oneIn(2) {
		d.site = append(d.site, "up at 70%")
	}
	// The load on the queue depends on whether the members can be overloaded, which the interpreter does not calculate.
	if d.hasSmallMembers && d.oneIn(3) {
		d.shared = append(d.shared, fmt.Sprintf("component queue { %s  capacity 690 rps }", duringDay))
		d.later = append(d.later, "needs queue")
	}
}

// addDatabase gives the members a database, which they usually share, and which may have other callers.
func (d *design) addDatabase(statesLoad bool) {
	capacity := d.pick("capacity 640 rps", "capacity 990 rps", "capacity 1150 rps", "capacity 1600 rps")
	node := fmt.Sprintf("component node { %s  %s }", fails, d.pick("capacity 480 rps", "capacity 830 rps"))
	switch d.pick("none", "own", "unlimited", "component", "component", "pool", "standby", "service") {
	case "none":
		return
	case "own":
		d.private = append(d.private, fmt.Sprintf("component db# { %s  %s }", fails, capacity))
		d.member = append(d.member, "needs db#")
		return
	case "unlimited":
		d.shared = append(d.shared, fmt.Sprintf("external db { %s }", duringDay))
	case "component":
		d.shared = append(d.shared, fmt.Sprintf("external db { %s  %s }", fails, capacity))
	case "pool":
		d.shared = append(d.shared, node, "pool db { node x 2 }", "system database = db")
	case "standby":
		d.shared = append(d.shared, node, "standby db { node x 2  switch 1m }", "system database = db")
	case "service":
		d.shared = append(d.shared, node, "service db { runs node x 2 }", "system database = db")
	}

	option := d.pick("", "", "", " hits 60.0#%", " via hot", " via near#")
	if statesLoad {
		option = " demand 450 rps"
	}
	if option == " via hot" {
		d.shared = append(d.shared, fmt.Sprintf("external redis { %s }", fails), "cache hot { redis  hit 45% before db }")
	}
	if option == " via near#" {
		d.shared = append(d.shared, fmt.Sprintf("component redis { %s }", fails))
		d.private = append(d.private, "cache near# { redis x 1  hit 45.0#% before db }")
	}
	d.member = append(d.member, "needs db"+option)

	switch d.pick("none", "none", "none", "batch", "site") {
	case "batch":
		d.shared = append(d.shared, "service batch { demand 210 rps  needs db }")
	case "site":
		if !d.hasLargeMembers { // see addSiteClauses
			d.later = append(d.later, "needs db")
		}
	}
}

// addFailures adds the failures that affect only some requests, or only the service itself.
func (d *design) addFailures() {
	if d.oneIn(3) {
		d.shared = append(d.shared, fmt.Sprintf("external vendor { %s }", fails))
		d.member = append(d.member, "needs vendor hits 2#%")
	}
	if d.oneIn(3) {
		d.member = append(d.member, "deploys 5/w bad 2% detect 4m rollback 6m"+d.pick("", " hits 30%"))
	}
	if d.oneIn(4) {
		d.member = append(d.member, d.pick(fails, silently))
	}
}

func (d *design) text(r routing, f form) string {
	member := append(d.private, "service web# { "+strings.Join(d.member, "  ")+" }")
	if r.group != "" { // A standby marks a shared capacity whose load depends on the active member.
		for i := range member {
			member[i] = strings.ReplaceAll(member[i], ".0#%", "%")
		}
	}
	numbered := func(number string) string { return strings.ReplaceAll(strings.Join(member, "\n"), "#", number) }

	lines := d.shared
	var names []string
	var all string
	switch f {
	case writtenOut:
		for i := range r.members {
			lines = append(lines, numbered(fmt.Sprint(i+1)))
			names = append(names, fmt.Sprint("web", i+1))
		}
		all = "(" + strings.Join(names, ", ") + ")"
	case inRegions:
		lines = append(lines, fmt.Sprintf("domain region[%d] {\n%s\n%s\n}", r.members, fails, numbered("")))
		for i := range r.members {
			names = append(names, fmt.Sprintf("region[%d].web", i+1))
		}
		all = "region.web"
	case asCopies:
		lines = append(lines, numbered(""))
		all = fmt.Sprint("web x ", r.members)
	}
	if r.group != "" {
		lines = append(lines, "standby regions { "+r.group+" }")
	}
	clauses := append(append(d.site, r.clause), d.later...)
	lines = append(lines, "service site { "+strings.Join(clauses, "  ")+" }")

	text := strings.ReplaceAll(strings.Join(lines, "\n"), "$all", all)
	for i, name := range names {
		text = strings.ReplaceAll(text, fmt.Sprint("$", i+1), name)
	}
	return text + "\n"
}
