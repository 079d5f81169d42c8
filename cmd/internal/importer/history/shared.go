package history

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"nines/model"
)

// This file finds the events that took down several components at once. Fitted separately, such components would
// hardly ever be down together, and a service that needs them all would lose the time of each event several times.

// A Group is a set of components that failed together. Times are in seconds.
type Group struct {
	Members  []string
	Failures int
	Count    float64 // Failures, but a part of a service's outage counts only as its share of that outage
	Every    float64 // the mean uptime between the failures in Count
	Repair   float64 // their mean lost time
}

// An Overlap is a time in which incidents of several components were one event, although they began or ended apart.
type Overlap struct {
	Incidents  []Incident // from History.Timed
	Start, End time.Time
	Hits       float64 // the share of requests that all of them failed
}

// Timed returns the incidents that can be in an Overlap: the failures in the period of f whose start and end the table
// gives. o are the options of f.
func (h *History) Timed(f *Fit, o Options) []Incident {
	var list []Incident
	for _, i := range h.incidents {
		isKnown := !i.isOpen() && !i.guessed && !i.isDated()
		isFailure := o.Deploys == 0 || !i.causedByDeploy()
		if isKnown && isFailure && f.counts(i.Start, &o) && i.Start.Before(f.To) {
			list = append(list, i)
		}
	}
	return list
}

// These thresholds allow for monitors that notice one event at different times. They are not derived.
const (
	leastOverlap  = 0.75 // the share of their combined time that two incidents of one event have in common
	alikeLoss     = 1.1  // the largest ratio of lost times that count as equal
	againstChance = 100  // the mean time between incidents, divided by the time by which those of one event may differ
)

// An event is an incident of one or more components.
type event struct {
	Incident
	members   []string // sorted
	isOverlap bool     // it comes from Options.Together
}

// An identity distinguishes the incidents of a table.
type identity struct {
	at        model.Pos
	component string
}

func (i Incident) identity() identity { return identity{at: i.at, component: i.Component} }

// fitShared moves the failures that several components had together from f.Components to f.Shared and f.Groups.
// failures holds the outages that each component was fitted to.
func (h *History) fitShared(f *Fit, failures map[string][]outage, o *Options) {
	own := map[string][]Incident{}
	var candidates []Incident
	inRow := map[int]int{} // by line: the number of components
	for _, i := range h.incidents {
		inRow[i.at.Line]++
	}
	for _, name := range h.Components {
		canShare := h.units[name] <= 1 && o.CanShare(name)
		for _, x := range failures[name] {
			for _, i := range x.incidents {
				if !canShare && !f.Monitored && inRow[i.at.Line] > 1 {
					f.Unshared = append(f.Unshared, name)
				}
				if canShare && !x.open && f.counts(x.start(), o) {
					candidates = append(candidates, i)
				} else {
					own[name] = append(own[name], i)
				}
			}
		}
	}
	f.Unshared = slices.Compact(f.Unshared)
	// In a long table, many unrelated incidents nearly coincide. Metrics have few outages, but blur their times.
	slack := f.To.Sub(f.From)
	if !f.Monitored {
		slack /= time.Duration(max(len(candidates), 1) * againstChance)
	}
	byMembers := map[string][]Incident{}
	sets := findCoinciding(candidates, slack)
	f.coinciding = numberSets(sets)
	for _, e := range withoutOverlaps(eventsOf(sets, o.Together)) {
		if key := strings.Join(e.members, nameSeparator); len(e.members) > 1 {
			byMembers[key] = append(byMembers[key], e.Incident)
		} else {
			own[key] = append(own[key], e.Incident)
		}
	}
	if len(byMembers) == 0 {
		return
	}
	var logs []groupLog
	for _, key := range slices.Sorted(maps.Keys(byMembers)) {
		log := groupLog{members: strings.Split(key, nameSeparator)}
		for _, x := range mergeIncidents(byMembers[key], f.To, 1) {
			log.parts = append(log.parts, part{outage: x})
		}
		logs = append(logs, log)
	}
	f.DividesOutages = weighParts(logs, o.Together)
	isMember := map[string]bool{}
	rate := 0.0
	for _, log := range logs {
		g := f.fitGroup(log)
		for _, name := range g.Members {
			isMember[name] = true
		}
		f.Groups = append(f.Groups, g)
		rate += 1 / g.Every
	}
	all := wholeOutages(logs)
	slices.SortStableFunc(f.Groups, func(a, b Group) int { return cmp.Compare(b.Repair/b.Every, a.Repair/a.Every) })
	f.Shared = f.fitComponent("", 1, all, float64(len(all))/rate, o)
	for k, whole := range f.Components {
		if name := whole.Name; isMember[name] {
			f.Components[k] = f.fitComponent(name, 1, mergeIncidents(own[name], f.To, 1), whole.Up, o)
			f.Components[k].WithShared = &whole
			f.setOvercount(&f.Components[k], o.Together)
		}
	}
}

// setOvercount sets c.Overcount, if overlaps have divided some outages of c into a shared part and a rest.
func (f *Fit) setOvercount(c *Component, overlaps []Overlap) {
	const leastAlone = 0.25 // of all its outages; fewer would have to be very long
	hasMember := func(o Overlap) bool { return slices.Contains(o.components(), c.Name) }
	if c.Failures == 0 || c.Known || !slices.ContainsFunc(overlaps, hasMember) {
		return
	}
	all := float64(c.WithShared.Failures)
	alone := all
	for _, g := range f.Groups {
		if slices.Contains(g.Members, c.Name) {
			alone -= g.Count
		}
	}
	c.HasSurplus = alone < leastAlone*all
	c.Overcount = float64(c.Failures) / max(alone, leastAlone*all)
}

// fitGroup returns the estimates for the outages that some of f.Components had together.
func (f *Fit) fitGroup(log groupLog) Group {
	g := Group{Members: log.members, Failures: len(log.parts)}
	uptime := 1.0 // keeps the rate finite if the outages fill the period
	for i := range f.Components {
		if c := &f.Components[i]; slices.Contains(g.Members, c.Name) {
			uptime = max(uptime, c.Up)
		}
	}
	repairs := repairTimes{unseen: f.unseen}
	for _, p := range log.parts {
		p.guessed = false // a group has no range to narrow, and its members must keep their lost time
		repairs.add(p.outage)
		g.Count += p.weight()
	}
	g.Every = uptime / g.Count
	g.Repair = repairs.observed().mean * (float64(g.Failures) / g.Count)
	return g
}

// findCoinciding divides list into sets of incidents of different components that cover nearly the same time. It sorts
// list, which must have no open incident.
func findCoinciding(list []Incident, slack time.Duration) [][]Incident {
	slices.SortStableFunc(list, func(a, b Incident) int { return a.Start.Compare(b.Start) })
	var sets [][]Incident
	taken := make([]bool, len(list))
	for k, first := range list {
		if taken[k] {
			continue
		}
		together := []Incident{first}
		has := map[string]bool{first.Component: true}
		for n := k + 1; n < len(list) && !list[n].Start.After(first.End); n++ {
			if other := &list[n]; !taken[n] && !has[other.Component] && first.coincides(other, slack) {
				together = append(together, *other)
				has[other.Component] = true
				taken[n] = true
			}
		}
		sets = append(sets, together)
	}
	return sets
}

// numberSets returns Fit.coinciding.
func numberSets(sets [][]Incident) map[identity]int {
	numbers := map[identity]int{}
	for k, set := range sets {
		for _, i := range set {
			if len(set) > 1 {
				numbers[i.identity()] = k + 1
			}
		}
	}
	return numbers
}

// Coincides reports whether the incidents of an overlap cover nearly the same time. They are then a shared failure
// without Options.Together.
func (f *Fit) Coincides(o Overlap) bool {
	set := f.coinciding[o.Incidents[0].identity()]
	return set > 0 && !slices.ContainsFunc(o.Incidents, func(i Incident) bool { return f.coinciding[i.identity()] != set })
}

// Shares reports whether some of f.Groups has all components of an overlap.
func (f *Fit) Shares(o Overlap) bool {
	return slices.ContainsFunc(f.Groups, func(g Group) bool { return includes(g.Members, o.components()) })
}

// eventsOf returns the events of the sets of coinciding incidents, and one for each overlap between different sets. An
// overlap leaves out the incidents that are in no set.
func eventsOf(sets [][]Incident, overlaps []Overlap) []event {
	var events []event
	setOf := map[identity]int{}
	for k, set := range sets {
		for _, i := range set {
			setOf[i.identity()] = k
		}
		events = append(events, layers(set)...)
	}
	for _, o := range overlaps {
		e := event{Incident: Incident{Start: o.Start, End: o.End, Hits: o.Hits}, isOverlap: true}
		joined := map[int]bool{}
		for _, i := range o.Incidents {
			if k, isInSet := setOf[i.identity()]; isInSet {
				joined[k] = true
				e.members = append(e.members, i.Component)
			}
		}
		slices.Sort(e.members)
		if e.members = slices.Compact(e.members); len(joined) > 1 {
			events = append(events, e)
		}
	}
	return events
}

// coincides reports whether an incident that begins during i covers nearly the same time, to within slack.
func (i Incident) coincides(later *Incident, slack time.Duration) bool {
	if i.isDated() || later.isDated() {
		return i.dated == later.dated
	}
	common := earliest(i.End, later.End).Sub(later.Start)
	combined := latest(i.End, later.End).Sub(i.Start)
	return combined-common <= slack && common.Seconds() >= leastOverlap*combined.Seconds()
}

// lost returns the seconds of an incident that has ended, weighted by the share of requests that failed.
func (i Incident) lost() float64 { return i.failedShare() * i.End.Sub(i.Start).Seconds() }

// layers divides simultaneous incidents into consecutive events, so that each component keeps its lost time. If a lost
// 10 minutes and b lost 30, they share 10 minutes, and b has 20 minutes alone.
func layers(together []Incident) []event {
	if len(together) == 1 {
		return []event{{Incident: together[0], members: []string{together[0].Component}}}
	}
	start := together[0].Start
	slices.SortStableFunc(together, func(a, b Incident) int { return cmp.Compare(a.lost(), b.lost()) })
	e := event{Incident: together[len(together)-1]}
	e.End = start
	var events []event
	for len(together) > 0 {
		e.members = nil
		alike := 0
		sum := 0.0
		for _, i := range together {
			e.members = append(e.members, i.Component)
			if i.lost() <= alikeLoss*together[0].lost() {
				alike++
				sum += i.lost()
			}
		}
		slices.Sort(e.members)
		e.Start = e.End
		e.End = start.Add(time.Duration(sum / float64(alike) / e.failedShare() * float64(time.Second)))
		events = append(events, e)
		together = together[alike:]
	}
	return events
}
