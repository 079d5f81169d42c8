package modeltest

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
)

// Design writes a system of two to four groups in common zones. It may have a crew, planned work, and regions that take over from each other.
func Design(seed uint64) string {
	rng := rand.New(rand.NewPCG(seed, 29))
	var b strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&b, format+"\n", args...) }
	between := func(low, high float64) float64 { return low * math.Pow(high/low, rng.Float64()) }
	some := func(of ...string) string { return of[rng.IntN(len(of))] }
	groups, crew, planned, regions := 2+rng.IntN(3), rng.IntN(3) == 0, rng.IntN(3) == 0, max(1, rng.IntN(6)-2)
	life, repair := between(20, 400), between(10, 600) // days, minutes
	if crew && regions == 1 {
		repair = between(0.003, 0.2) * life * 24 * 60 / float64(3*groups) // a load of up to a third
	}
	var names, parts []string
	for i := range groups {
		line("component part%d { fails every %.3gd repair %.4gm }", i, life*between(0.7, 1.5), repair*between(0.1, 1.5))
		names, parts = append(names, fmt.Sprint("group", i)), append(parts, fmt.Sprint("part", i))
	}
	if regions > 1 {
		line("component dns { fails every %.3gd repair %.3gm }", between(100, 2000), between(5, 200))
		line("domain region[%d] { fails every %.3gy repair %.3gh", regions, between(1, 10), between(0.5, 12))
	}
	line("domain zone[3] { fails every %.3gd repair %.3gh }", between(200, 3000), between(0.5, 12))
	for i, name := range names {
		switch kind := rng.IntN(4); {
		case kind == 0:
			line("quorum %s { part%d x 3 in zone elect %.3gs }", name, i, between(1, 60))
		case kind == 1 && i > 1:
			line("pool %s { 2 of part%d x 3 in zone }", name, i)
		default:
			line("standby %s { part%d x 2 in zone detect %.3gs switch %.3gs }", name, i, between(5, 300), between(5, 600))
		}
	}
	if regions > 1 {
		line("service app { needs %s%s %s }\n}", strings.Join(names, ", "), some("", "", ", dns"),
			some("", "", "deploys 1/w bad 2% detect 5m rollback 5m hits 30%", "fails silent every 1y detect 10m repair 20m"))
		detect := fmt.Sprintf(some("fixed(%.3gs)", "exponential(mean %.3gs)"), between(20, 900))
		switchMinutes := between(0.5, 30)
		option := some("", "", "returns", "needs dns", "succeeds 90% else 1h")
		line("standby main { region.app detect %s switch %.3gm %s }", detect, switchMinutes, option)
	} else {
		needed := names
		if rng.IntN(3) == 0 {
			needed = append([]string{"group0 else group1"}, names[2:]...)
		}
		line("system main = series(%s)", strings.Join(needed, ", "))
	}
	if crew {
		line("crew people x 1 { repairs %s }", strings.Join(parts, ", "))
	}
	if planned {
		line("maintenance patches { takes %s every %.3gd for %.3gm }", strings.Join(parts[:1+rng.IntN(2)], ", "), between(5, 60), between(3, 40))
	}
	return b.String()
}

// DesignWithTies writes a design whose groups a shock strikes, or whose stacks take over from each other in the same zones, or both.
func DesignWithTies(seed uint64) string {
	rng := rand.New(rand.NewPCG(seed, 2929))
	var b strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&b, format+"\n", args...) }
	between := func(low, high float64) float64 { return low * math.Pow(high/low, rng.Float64()) }
	some := func(of ...string) string { return of[rng.IntN(len(of))] }
	stacks, groups := 1+int(seed%2), 2+rng.IntN(2)
	var parts []string
	var kinds []string
	line("domain zone[3] { fails every %.3gd repair %.3gh }", between(300, 3000), between(0.5, 12))
	for i := range groups {
		line("component part%d { fails every %.3gd repair %.3gm }", i, between(20, 400), between(10, 600))
		parts, kinds = append(parts, fmt.Sprint("part", i)), append(kinds, some(
			fmt.Sprintf("quorum %%s { part%d x 3 in zone elect %.3gs }", i, between(1, 60)),
			fmt.Sprintf("pool %%s { 2 of part%d x 3 in zone }", i),
			fmt.Sprintf("standby %%s { part%d x 2 in zone detect %.3gs switch %.3gs }", i, between(5, 300), between(5, 600)),
			fmt.Sprintf("standby %%s { part%d x 2 in zone detect %.3gs switch %.3gs }", i, between(5, 60), between(5, 120))))
	}
	alone := rng.IntN(3) == 0 // each stack has a part in a zone of its own
	for k := range stacks {
		var needed []string
		for i, kind := range kinds {
			needed = append(needed, fmt.Sprintf("group%d_%d", k, i))
			line(kind, needed[i])
		}
		if alone {
			line("component single%d in zone[%d] { fails every %.3gd repair %.3gm }", k, k+1, between(50, 500), between(5, 100))
			needed = append(needed, fmt.Sprint("single", k))
		}
		if stacks == 1 && rng.IntN(2) == 0 {
			needed = append([]string{needed[0] + " else " + needed[1]}, needed[2:]...)
		}
		line("system stack%d = series(%s)", k, strings.Join(needed, ", "))
	}
	if stacks == 1 {
		line("system main = stack0")
	} else {
		line("standby main { (stack0, stack1) detect %s switch %.3gm %s }", fmt.Sprintf(some("fixed(%.3gs)", "exponential(mean %.3gs)"), between(20, 900)), between(0.5, 30), some("", "", "returns"))
	}
	if stacks == 1 || rng.IntN(3) == 0 {
		line("shock every %.3gy hits %s each %.3g%% repair %.3gh", between(0.3, 10), strings.Join(parts, ", "), between(5, 100), between(0.1, 8))
	}
	return b.String()
}

// DesignOnCall writes two or three sites of which one is needed, or two, with the same people on call for all, behind one front door.
func DesignOnCall(seed uint64) string {
	rng := rand.New(rand.NewPCG(seed, 292929))
	var b strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&b, format+"\n", args...) }
	between := func(low, high float64) float64 { return low * math.Pow(high/low, rng.Float64()) }
	sites, groups, zones := 2+rng.IntN(2), 2+rng.IntN(2), []string{"", " in zone"}[rng.IntN(2)]
	line("domain site[%d] { fails every %.3gy repair %.3gm", sites, between(3, 100), between(5, 100))
	if zones != "" {
		line("domain zone[3] { fails every %.3gd repair %.3gh }", between(300, 3000), between(0.5, 4))
	}
	var names, parts []string
	for i := range groups {
		line("component part%d { fails every %.3gd repair %.3gm }", i, between(10, 100), between(5, 150))
		if rng.IntN(3) == 0 {
			line("quorum group%d { part%[1]d x 3%s elect %.3gs }", i, zones, between(10, 100))
		} else {
			line("standby group%d { part%[1]d x 2%s detect %.3gs switch %.3gs }", i, zones, between(5, 100), between(30, 600))
		}
		names, parts = append(names, fmt.Sprint("group", i)), append(parts, fmt.Sprint("site.part", i))
	}
	line("service app { needs %s }\n}\nsystem sites = %d of site.app", strings.Join(names, ", "), 1+rng.IntN(sites-1))
	line("component front { fails every %.3gy repair %.3gm }\nsystem main = series(front, sites)", between(1, 30), between(1, 30))
	line("crew people x %d { repairs %s }", 1+rng.IntN(4)/3, strings.Join(parts, ", "))
	return b.String()
}
