package lower

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"sync"

	"nines/dsl/internal/walk"
	"nines/model"
)

// A pool takes its members back some time after a fault of their domain has ended. If the users of the domain disagree,
// each such time costs the engines a phase. So a pool gets it only if it matters; see model.Part.Returns. Where it
// matters but cannot be applied, the results get a range.

// littleChange is the relative change of a downtime that an exact result may omit. It is at most half of the last of the
// three digits that are printed, less a margin for the estimate.
const littleChange = 0.0005 / overlapMargin

// mostTimeReturning limits the share of time in which a domain is back for only some users. It cannot fail then, which
// makes its faults rarer for the others too.
const mostTimeReturning = 0.002

// mostReturns limits the different settings that get their own return time. On nodes with ten, a simulation took three
// times as long, and the downtime changed by 4%.
const mostReturns = 3

// markLateReturns sets returnsLate for the watchers whose settings lose the most requests after a repair.
func (l *Graph) markLateReturns(disputed []watchedPart, graph watchGraph) {
	watchers := map[string][]*watcher{} // by returnSettings
	lost := map[string]float64{}
	for _, d := range disputed {
		p := &l.sys.Parts[d.part]
		for i, w := range d.watchers {
			if !l.canReturnLate(d, w, graph) {
				continue
			}
			for _, x := range l.returnDeviations(d, w) {
				key := returnSettings(w, p)
				chance, _ := x.outage(0)
				lost[key] += chance * (1 - x.spared) * x.seconds / p.DeclaredModes()[x.mode].Every.Mean()
				watchers[key] = append(watchers[key], &d.watchers[i])
			}
		}
	}
	keys := slices.Sorted(maps.Keys(lost))
	slices.SortStableFunc(keys, func(a, b string) int { return cmp.Compare(lost[b], lost[a]) })
	for _, key := range keys[:min(len(keys), mostReturns)] {
		for _, w := range watchers[key] {
			w.returnsLate = true
		}
	}
}

// returnSettings returns a text that is equal for the watchers that take their members in p back at the same time.
func returnSettings(w watcher, p *model.Part) string {
	return fmt.Sprintf("%#v", effectiveHealth(w.health, p))
}

// canReturnLate reports whether a watcher of a disputed part can take its members back in its own time.
func (l *Graph) canReturnLate(d watchedPart, w watcher, graph watchGraph) bool {
	p := &l.sys.Parts[d.part]
	if p.Kind != model.Domain || !w.isDirect || !w.health.Removes() || w.health.Standby {
		return false
	}
	// A pool that is down as a whole must not reveal a hang to a failover above it, or hide a crash from a load balancer.
	isMisled := func(other watcher) bool {
		return !other.isDirect && (p.CanHang() || !other.ofServices) &&
			walk.Reachable([]int{w.node}, graph.hardUsers)[other.node]
	}
	if !w.reroutes && slices.ContainsFunc(d.watchers, isMisled) {
		return false
	}
	returning := 0.0
	for _, m := range p.DeclaredModes() {
		returning += l.returnTime(d, w.health, m) / m.Every.Mean()
	}
	return returning > 0 && returning <= mostTimeReturning
}

// setReturns sets the Returns of a disputed part. It leaves out an observer whose groups differ in them.
func (l *Graph) setReturns(d watchedPart) {
	p := &l.sys.Parts[d.part]
	byObserver := l.watchersByObserver(d, func(w watcher) bool { return w.isDirect })
	for _, o := range slices.Sorted(maps.Keys(byObserver)) {
		watchers := byObserver[o]
		if slices.ContainsFunc(watchers, func(w watcher) bool { return w.returnsLate }) && agree(watchers, p) {
			p.Returns = append(p.Returns, model.Watch{By: o, Health: watchers[0].health})
		}
	}
}

// hasOwnReturn reports whether the Returns of a part apply to the members of a watcher, after a fault in mode m.
func (l *Graph) hasOwnReturn(d watchedPart, w watcher, m model.Mode) bool {
	p := &l.sys.Parts[d.part]
	if p.Returns == nil || m.Loses.P > 0 || l.returnTime(d, w.health, m) <= 0 {
		return false
	}
	for _, member := range l.membersIn(w.node, d.part) {
		if !slices.ContainsFunc(p.Returns, func(r model.Watch) bool { return r.By == l.sys.Parts[member].Observer }) {
			return false
		}
	}
	return true
}

// returnTime returns the mean seconds that the settings h, which may be nil, add to a fault of a part in the declared
// mode m. It is negative if the repair waits for a detection that h speeds up. For a hang it is an upper bound.
func (l *Graph) returnTime(d watchedPart, h *model.Health, m model.Mode) float64 {
	p := &l.sys.Parts[d.part]
	if m.Repair == nil || !hasEffect(h, p) || obstacleTo(h, p) != nil {
		return 0
	}
	if m.Kind == model.FailHang { // its harmless end counts too, once the members are removed
		return (meanReadmission(h) + h.Wait()) * exceeds(m.Detect, DetectionDelay(h, p)/2)
	}
	alone := model.Part{Modes: []model.Mode{m}, Health: h}
	unsplit := []int{0}                                        // a mode that a shock triggers stays one mode
	if l.healthCache.Apply(&alone, d.crewed, unsplit) != nil { // applyWatches reports that
		return 0
	}
	return faultLength(alone.Modes[0]) + meanOf(alone.Modes[0].Readmit) - faultLength(m)
}

// longestReturn returns the most seconds by which the settings h can change the length of a fault; see returnTime.
func longestReturn(d watchedPart, h *model.Health, m model.Mode) float64 {
	seconds := h.LongestReadmission() + h.Wait()
	if m.Shift != nil || d.crewed {
		seconds += longestDelay(h, crashDelay(h)) + longestOf(m.Detect)
	}
	return seconds
}

// noteUnappliedReturns reports a watcher for which the faults of a disputed part keep their length, and marks its targets.
func (l *Graph) noteUnappliedReturns(d watchedPart, w watcher) {
	p := &l.sys.Parts[d.part]
	rise := l.HealthSettings[l.sys.Nodes[w.node].Health].Rise
	deviations := l.returnDeviations(d, w)
	hasReturn := slices.ContainsFunc(p.DeclaredModes(), func(m model.Mode) bool { return l.hasOwnReturn(d, w, m) })
	var format string
	switch {
	case deviations != nil:
		format = "This setting does not change how long a failure of `%s` lasts, because its other users have other settings."
		l.approximate(unappliedReturn, false, w.node, deviations...)
	case rise != model.Pos{} && !hasReturn && hasEffect(w.health, p):
		format = "`rise` does not apply after a failure of `%s`, whose other users see it recover at once."
	default:
		return
	}
	l.ReportAt("N342", cmp.Or(rise, l.detectionPos(w)), format, nameOf(p)).
		Related(failurePos(p), "the failure").
		Help(withoutOthers).Approximates = deviations != nil
}

// returnDeviations returns the deviations of a watcher for which the faults of a part keep their declared length. It
// leaves out those that cannot change the downtime by more than littleChange, unless the part is a component.
func (l *Graph) returnDeviations(d watchedPart, w watcher) (all []deviation) {
	overlap := sync.OnceValue(func() overlap { return l.overlapNeeded(w, d) })
	for i, m := range l.sys.Parts[d.part].DeclaredModes() {
		change := l.returnTime(d, w.health, m)
		seconds := math.Abs(change)
		share := seconds / faultLength(m)
		if !(share > ShareTolerance) || l.hasOwnReturn(d, w, m) {
			continue
		}
		if math.Pow(1+share, float64(1+overlap().failures)) <= 1+littleChange && !l.sys.Parts[d.part].IsComponent {
			continue
		}
		add := func(pessimistic bool, x deviation) {
			x.fault = fault{part: d.part, mode: i, pessimistic: pessimistic, isReturn: true}
			x.node = w.node
			x.member = model.None
			all = append(all, x)
		}
		add(change < 0, deviation{
			seconds: seconds,
			longest: longestReturn(d, w.health, m),
			outage:  overlap().during(seconds, share),
			spared:  overlap().served,
		})
		// A part cannot fail while it is down, so longer faults are also slightly rarer.
		rarer := seconds / l.sys.ShortestTimeToFailure(d.part, m.Every)
		add(change > 0, deviation{
			seconds: faultLength(m),
			outage:  func(float64) (longer, decided float64) { return rarer * overlap().chance(), rarer },
		})
	}
	return all
}

// meanReadmission returns the mean time for which a member stays removed after it has recovered. That happens at a
// random moment between two probes or trial requests.
func meanReadmission(h *model.Health) float64 {
	if h == nil {
		return 0
	}
	longest := h.LongestReadmission()
	return longest - min(longest, cmp.Or(h.Check.Every, longest))/2
}
