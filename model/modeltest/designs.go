package modeltest

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
)

// A designer writes the source of one random, realistic model.
type designer struct {
	*rand.Rand
	text strings.Builder
}

// newDesigner returns a designer whose random numbers come from the given seed and stream. Each generator passes its
// own stream, so that equal seeds give unrelated models.
func newDesigner(seed, stream uint64) *designer {
	return &designer{Rand: newRand(seed, stream)}
}

// line appends a formatted line to the model.
func (d *designer) line(format string, args ...any) {
	fmt.Fprintf(&d.text, format+"\n", args...)
}

// between draws a number from low to high, uniformly on a logarithmic scale.
func (d *designer) between(low, high float64) float64 { return low * math.Pow(high/low, d.Float64()) }

// oneOf returns one of the choices at random. A choice that is repeated is more likely.
func (d *designer) oneOf(choices ...string) string { return choices[d.IntN(len(choices))] }

// detectionTime returns a fixed or exponential duration with a random mean of 20 to 900 seconds.
func (d *designer) detectionTime() string {
	format := d.oneOf("fixed(%.3gs)", "exponential(mean %.3gs)")
	return fmt.Sprintf(format, d.between(20, 900))
}

// Design returns the source of a random model with two to four groups (quorums, pools or standbys) in the same three
// zones. It may have a repair crew, scheduled maintenance, and regions that fail over to each other. Its top-level
// target is "main".
func Design(seed uint64) string {
	d := newDesigner(seed, designStream)
	groups := 2 + d.IntN(3)
	hasCrew := d.IntN(3) == 0
	hasMaintenance := d.IntN(3) == 0
	regions := []int{1, 1, 1, 1, 2, 3}[d.IntN(6)]
	lifeDays := d.between(20, 400)
	repairMinutes := d.between(10, 600)
	if hasCrew && regions == 1 {
		// Choose the repair time that keeps the crew busy for a random share of the time. A group has at most three
		// components.
		busyShare := d.between(0.003, 0.2)
		repairMinutes = busyShare * lifeDays * 24 * 60 / float64(3*groups)
	}
	var names, parts []string
	for i := range groups {
		d.line("component part%d { fails every %.3gd repair %.4gm }",
			i, lifeDays*d.between(0.7, 1.5), repairMinutes*d.between(0.1, 1.5))
		names = append(names, fmt.Sprint("group", i))
		parts = append(parts, fmt.Sprint("part", i))
	}
	if regions > 1 {
		d.addRegions(regions, names)
	} else {
		d.addSingleRegion(names)
	}
	if hasCrew {
		d.line("crew people x 1 { repairs %s }", strings.Join(parts, ", "))
	}
	if hasMaintenance {
		patched := parts[:1+d.IntN(2)]
		d.line("maintenance patches { takes %s every %.3gd for %.3gm }",
			strings.Join(patched, ", "), d.between(5, 60), d.between(3, 40))
	}
	return d.text.String()
}

// addZonesAndGroups declares three zones, and a quorum, pool or standby for each name. Group i consists of replicas of
// the component part<i>.
func (d *designer) addZonesAndGroups(names []string) {
	d.line("domain zone[3] { fails every %.3gd repair %.3gh }", d.between(200, 3000), d.between(0.5, 12))
	for i, name := range names {
		switch kind := d.IntN(4); {
		case kind == 0:
			d.line("quorum %s { part%d x 3 in zone elect %.3gs }", name, i, d.between(1, 60))
		case kind == 1 && i > 1:
			d.line("pool %s { 2 of part%d x 3 in zone }", name, i)
		default:
			d.line("standby %s { part%d x 2 in zone detect %.3gs switch %.3gs }",
				name, i, d.between(5, 300), d.between(5, 600))
		}
	}
}

// addSingleRegion declares the named groups, and the system main as a series of them.
func (d *designer) addSingleRegion(names []string) {
	d.addZonesAndGroups(names)
	needed := names
	if d.IntN(3) == 0 {
		needed = secondAsFallback(names)
	}
	d.line("system main = series(%s)", strings.Join(needed, ", "))
}

// secondAsFallback turns the list a, b, c into the list "a else b", c.
func secondAsFallback(names []string) []string {
	return append([]string{names[0] + " else " + names[1]}, names[2:]...)
}

// addRegions declares several regions, each with the named groups and a service app that needs them. The standby main
// fails over between the regions.
func (d *designer) addRegions(regions int, names []string) {
	d.line("component dns { fails every %.3gd repair %.3gm }", d.between(100, 2000), d.between(5, 200))

	d.line("domain region[%d] { fails every %.3gy repair %.3gh", regions, d.between(1, 10), d.between(0.5, 12))
	d.addZonesAndGroups(names)
	dns := d.oneOf("", "", ", dns")
	ownFailures := d.oneOf("", "",
		"deploys 1/w bad 2% detect 5m rollback 5m hits 30%",
		"fails silent every 1y detect 10m repair 20m")
	d.line("service app { needs %s%s %s }", strings.Join(names, ", "), dns, ownFailures)
	d.line("}") // ends the region

	detect := d.detectionTime()
	switchMinutes := d.between(0.5, 30)
	option := d.oneOf("", "", "returns", "needs dns", "succeeds 90% else 1h")
	d.line("standby main { region.app detect %s switch %.3gm %s }", detect, switchMinutes, option)
}

// groupTemplate returns the declaration of a random quorum, pool or standby of the component part<i>. The declaration
// has the placeholder %s for the name of the group.
func (d *designer) groupTemplate(i int) string {
	const standby = "standby %%s { part%d x 2 in zone detect %.3gs switch %.3gs }"
	return d.oneOf(
		fmt.Sprintf("quorum %%s { part%d x 3 in zone elect %.3gs }", i, d.between(1, 60)),
		fmt.Sprintf("pool %%s { 2 of part%d x 3 in zone }", i),
		fmt.Sprintf(standby, i, d.between(5, 300), d.between(5, 600)),
		fmt.Sprintf(standby, i, d.between(5, 60), d.between(5, 120)),
	)
}

// DesignWithTies returns the source of a random model whose groups are coupled by more than their zones. Its top-level
// target is "main".
//
// For an even seed, a shock hits all groups. For an odd seed, there are two complete sets of groups, called stacks.
// The stacks share the zones and fail over to each other, and there may also be a shock.
func DesignWithTies(seed uint64) string {
	d := newDesigner(seed, tiesStream)
	stacks := 1 + int(seed%2)
	groups := 2 + d.IntN(2)
	var parts []string
	var formats []string // the declaration of each group, with %s for its name
	d.line("domain zone[3] { fails every %.3gd repair %.3gh }", d.between(300, 3000), d.between(0.5, 12))
	for i := range groups {
		d.line("component part%d { fails every %.3gd repair %.3gm }", i, d.between(20, 400), d.between(10, 600))
		parts = append(parts, fmt.Sprint("part", i))
		formats = append(formats, d.groupTemplate(i))
	}
	hasSingle := d.IntN(3) == 0 // each stack needs an unreplicated component, in a different zone
	for k := range stacks {
		var needed []string
		for i, format := range formats {
			needed = append(needed, fmt.Sprintf("group%d_%d", k, i))
			d.line(format, needed[i])
		}
		if hasSingle {
			d.line("component single%d in zone[%d] { fails every %.3gd repair %.3gm }",
				k, k+1, d.between(50, 500), d.between(5, 100))
			needed = append(needed, fmt.Sprint("single", k))
		}
		if stacks == 1 && d.IntN(2) == 0 {
			needed = secondAsFallback(needed)
		}
		d.line("system stack%d = series(%s)", k, strings.Join(needed, ", "))
	}
	if stacks == 1 {
		d.line("system main = stack0")
	} else {
		d.line("standby main { (stack0, stack1) detect %s switch %.3gm %s }",
			d.detectionTime(), d.between(0.5, 30), d.oneOf("", "", "returns"))
	}
	if stacks == 1 || d.IntN(3) == 0 {
		d.line("shock every %.3gy hits %s each %.3g%% repair %.3gh",
			d.between(0.3, 10), strings.Join(parts, ", "), d.between(5, 100), d.between(0.1, 8))
	}
	return d.text.String()
}

// DesignOnCall returns the text of a random model with two or three redundant sites behind one front end. One repair
// crew serves all sites. Its top-level target is "main".
func DesignOnCall(seed uint64) string {
	d := newDesigner(seed, onCallStream)
	sites := 2 + d.IntN(2)
	groups := 2 + d.IntN(2)
	inZones := d.oneOf("", " in zone")
	// The body of the site stays open until after the service app.
	d.line("domain site[%d] { fails every %.3gy repair %.3gm", sites, d.between(3, 100), d.between(5, 100))
	if inZones != "" {
		d.line("domain zone[3] { fails every %.3gd repair %.3gh }", d.between(300, 3000), d.between(0.5, 4))
	}
	var names, parts []string
	for i := range groups {
		d.line("component part%d { fails every %.3gd repair %.3gm }", i, d.between(10, 100), d.between(5, 150))
		name := fmt.Sprint("group", i)
		if d.IntN(3) == 0 {
			d.line("quorum %s { part%d x 3%s elect %.3gs }", name, i, inZones, d.between(10, 100))
		} else {
			d.line("standby %s { part%d x 2%s detect %.3gs switch %.3gs }",
				name, i, inZones, d.between(5, 100), d.between(30, 600))
		}
		names = append(names, name)
		parts = append(parts, fmt.Sprint("site.part", i))
	}
	d.line("service app { needs %s }", strings.Join(names, ", "))
	d.line("}") // ends the site
	d.line("system sites = %d of site.app", 1+d.IntN(sites-1))
	d.line("component front { fails every %.3gy repair %.3gm }", d.between(1, 30), d.between(1, 30))
	d.line("system main = series(front, sites)")
	crewSize := 1
	if d.IntN(4) == 3 {
		crewSize = 2
	}
	d.line("crew people x %d { repairs %s }", crewSize, strings.Join(parts, ", "))
	return d.text.String()
}
