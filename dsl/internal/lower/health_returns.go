package lower

import (
	"cmp"
	"math"
	"slices"
	"sync"

	"nines/model"
	"nines/model/dist"
)

// A group takes its members back some time after a fault of their domain has ended. The engines end a fault for all users
// at once, so a part whose users disagree gets one return time. That time matters far more to a user that fails requests
// without the part than to one that needs further failures too. So the part gets the shortest time among the first
// kind, and each user with another time gets a range.

// littleChange is the relative change of a downtime that needs no mark. It is 1%, less a margin for the estimate.
const littleChange = 0.01 / overlapMargin

// applyReturns adds the return times to the failure modes of a disputed part, which must still be as declared.
func (l *Graph) applyReturns(d watchedPart) {
	p := &l.sys.Parts[d.part]
	isProbed := slices.ContainsFunc(d.watchers, func(w watcher) bool { return w.ofServices && w.health.Removes() })
	for i, m := range p.Modes {
		// Later steps rewrite the ends of hangs and of probed silent failures. Lost data is back when the fault ends.
		if m.Kind == model.FailHang || m.Kind.Hidden() && isProbed || m.Loses.P > 0 {
			continue
		}
		var times []float64
		for _, w := range d.watchers {
			if w.isDirect && l.overlapNeeded(w, d).failures == 0 {
				times = append(times, l.returnTime(d, w.health, m))
			}
		}
		if times != nil && slices.Min(times) > littleChange*faultLength(m) {
			p.Modes = slices.Clone(p.Modes) // the elements of an array share their modes
			p.Modes[i].Readmit = dist.Uniform{High: 2 * slices.Min(times)}
			p.Automaton = model.NewAutomaton(p.Modes)
		}
	}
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
	m.Readmit = nil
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

// noteOtherReturns reports a watcher whose return times differ from those of a disputed part, and marks its targets.
func (l *Graph) noteOtherReturns(d watchedPart, w watcher) {
	p := &l.sys.Parts[d.part]
	rise := l.HealthSettings[l.sys.Nodes[w.node].Health].Rise
	deviations := l.returnDeviations(d, w)
	hasReturn := slices.ContainsFunc(p.DeclaredModes(), func(m model.Mode) bool { return m.Readmit != nil })
	var format string
	why := model.DeclaredLength
	switch {
	case deviations != nil && hasReturn:
		why = model.SharedReturn
		format = "After a failure of `%s`, all its users get their members back at the same time, " +
			"although their health checks differ."
	case deviations != nil:
		format = "This setting does not change how long a failure of `%s` lasts, because its other users have other settings."
	case rise != model.Pos{} && !hasReturn && hasEffect(w.health, p):
		format = "`rise` does not apply after a failure of `%s`, whose other users see it recover at once."
	default:
		return
	}
	l.ReportAt("N342", cmp.Or(rise, l.detectionPos(w)), format, p.Template).
		Related(failurePos(p), "the failure").
		Help(withoutOthers).Approximates = deviations != nil
	if deviations != nil {
		l.approximate(why, false, w.node, deviations...)
	}
}

// returnDeviations returns the deviations of a watcher that come from the return times of a part. If the part has none,
// it leaves out those that cannot change the downtime by more than littleChange.
func (l *Graph) returnDeviations(d watchedPart, w watcher) (all []deviation) {
	overlap := sync.OnceValue(func() overlap { return l.overlapNeeded(w, d) })
	n := &l.sys.Nodes[w.node]
	for i, m := range l.sys.Parts[d.part].DeclaredModes() {
		add := func(pessimistic bool, x deviation) {
			x.fault = fault{part: d.part, mode: i, pessimistic: pessimistic, isReturn: true}
			x.node = w.node
			x.member = model.None
			all = append(all, x)
		}
		applied := meanOf(m.Readmit)
		if applied > 0 && l.hasTimeLimits() && overlap().failures == 0 {
			add(true, blurredReturn(m, w.health))
			add(false, blurredReturn(m, w.health))
		}
		change := l.returnTime(d, w.health, m) - applied
		seconds := math.Abs(change)
		share := seconds / faultLength(m)
		if !(share > ShareTolerance) || applied == 0 && math.Pow(1+share, float64(1+overlap().failures)) <= 1+littleChange {
			continue
		}
		add(change < 0, deviation{
			seconds: seconds,
			longest: max(longestOf(m.Readmit), longestReturn(d, w.health, m)),
			outage:  overlap().during(seconds, share),
			spared:  overlap().served,
		})
		if applied > 0 && n.Waiting != nil { // A fault that would have ended unnoticed can now start a failover.
			brief := min(1, meanOf(n.Waiting.Detect)/faultLength(m))
			add(true, deviation{
				seconds: min(applied, meanOf(n.Waiting.Detect)) + switchTime(l.sys, n.Waiting),
				longest: longestOf(m.Readmit) + longestSwitch(l.sys, n.Waiting),
				outage:  func(float64) (longer, decided float64) { return brief, brief },
			})
		}
		// A part cannot fail while it is down, so longer faults are also slightly rarer.
		rarer := seconds / m.Every.Mean()
		add(change > 0, deviation{
			seconds: faultLength(m),
			outage:  func(float64) (longer, decided float64) { return rarer * overlap().chance(), rarer },
		})
	}
	return all
}

// blurredReturn returns the deviation from the return time of m, which has only the right mean for the settings h. That
// matters where the length of a fault meets a limit.
func blurredReturn(m model.Mode, h *model.Health) deviation {
	longest := max(longestOf(m.Readmit), h.LongestReadmission())
	return deviation{seconds: longest / 4, longest: longest, outage: func(limit float64) (longer, decided float64) {
		if limit > 0 {
			decided = sumExceeds(m.Detect, m.Repair, limit-longest) - sumExceeds(m.Detect, m.Repair, limit)
		}
		return decided, decided
	}}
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
