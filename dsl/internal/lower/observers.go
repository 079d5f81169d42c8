package lower

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/walk"
	"nines/model"
	"nines/model/dist"
)

// This file lets each group notice the failure of a shared part in its own time. The members of groups with equal
// settings get the same model.Observer, and the part gets a model.Watch for each observer that can work without it.
//
// An observer has one detection time for each part. Groups with different settings share an observer only if they share
// a member, if they are standbys of services, or if the observers have run out. They then get the slowest detection
// among them, and a note.

// assignObservers sets Part.Observer for the members of the groups that can work without one of the disputed parts, or
// that take it back late.
func (l *Graph) assignObservers(disputed []watchedPart) {
	settings := map[int][]string{} // by member: how its groups notice the failures of each kind of part
	for _, d := range disputed {
		p := &l.sys.Parts[d.part]
		for _, w := range d.watchers {
			h := detectionOf(w.health, p)
			if !w.detects() || w.ofServices || h == nil && !p.CanHang() {
				continue
			}
			texts := []string{fmt.Sprintf("%q %#v", p.Template, h)}
			if w.returnsLate {
				texts = append(texts, returnSettings(w, p))
			}
			for _, member := range l.membersIn(w.node, d.part) {
				settings[member] = append(settings[member], texts...)
			}
		}
	}
	observers := map[string]model.Observer{}
	for _, member := range slices.Sorted(maps.Keys(settings)) {
		slices.Sort(settings[member])
		key := fmt.Sprint(slices.Compact(settings[member]))
		if observers[key] == 0 {
			observers[key] = model.Observer(min(len(observers)+1, int(model.LastObserver)))
		}
		l.sys.Parts[member].Observer = observers[key]
	}
}

// membersIn returns the members of a group that are the given part, or are inside it.
func (l *Graph) membersIn(group, part int) (members []int) {
	for _, child := range l.sys.Nodes[group].Children {
		if n := &l.sys.Nodes[child]; n.Kind == model.Leaf && slices.Contains(l.sys.WithEnclosing(n.Part), part) {
			members = append(members, n.Part)
		}
	}
	return members
}

// detectionOf returns the settings of h that decide when a failure of p is noticed, or nil if there are none.
func detectionOf(h *model.Health, p *model.Part) *model.Health {
	if h == nil {
		return nil
	}
	effective := effectiveHealth(h, p)
	effective.Gap = h.Gap
	effective.TrialsApart = h.TrialsApart
	detection := onlyDetection(&effective)
	if !hasEffect(&detection, p) {
		return nil
	}
	return &detection
}

// watchersByObserver divides the chosen watchers of a part by their observers.
func (l *Graph) watchersByObserver(d watchedPart, isChosen func(watcher) bool) map[model.Observer][]watcher {
	all := map[model.Observer][]watcher{}
	for _, w := range d.watchers {
		if !isChosen(w) {
			continue
		}
		observers := model.Monitoring.Set()
		if !w.ofServices {
			observers = 0
			for _, member := range l.membersIn(w.node, d.part) {
				observers |= l.sys.Parts[member].Observer.Set()
			}
		}
		for o := range observers.All {
			all[o] = append(all[o], w)
		}
	}
	return all
}

// applyWatches rewrites the failure modes of a part whose watchers disagree, and reports the settings that do not act
// as they were written.
func (l *Graph) applyWatches(d watchedPart, graph watchGraph) {
	p := &l.sys.Parts[d.part]
	for _, w := range d.watchers {
		if LacksRepairTime(p) && w.health.Removes() && !w.health.Standby { // At least its late return costs time.
			l.needRepairTime(d.part, crashDelay(w.health))
		}
	}
	l.setReturns(d)
	byObserver := l.watchersByObserver(d, watcher.detects)
	for _, o := range slices.Sorted(maps.Keys(byObserver)) {
		h := slowestDetection(byObserver[o], p)
		l.noteLateWatchers(d.part, o, byObserver[o], h, graph)
		if h != nil || p.CanHang() && o != model.Monitoring {
			p.Watches = append(p.Watches, model.Watch{By: o, Health: h})
		}
	}
	// Each obstacle removes only the settings that it concerns.
	dropIf := func(reasonFor func(*model.Health) *obstacle) {
		for i, w := range p.Watches {
			if w.Health == nil {
				continue
			}
			if reason := reasonFor(w.Health); reason != nil {
				l.noteObstacle(d.part, reason, byObserver[w.By])
				p.Watches[i].Health = nil
			}
		}
	}
	dropIf(func(h *model.Health) *obstacle { return obstacleTo(h, p) })
	err := l.healthCache.Apply(p, d.crewed, d.triggered)
	if errors.Is(err, model.ErrRateVaries) || errors.Is(err, model.ErrSharedHang) {
		dropIf(func(h *model.Health) *obstacle {
			if !h.Standby {
				return nil
			}
			return obstacleIn(err)
		})
		err = l.healthCache.Apply(p, d.crewed, d.triggered)
	}
	dropIf(func(*model.Health) *obstacle { return obstacleIn(err) })
	if err != nil {
		p.Returns = nil
	}
	if !slices.ContainsFunc(p.Watches, func(w model.Watch) bool { return w.Health != nil }) {
		p.Watches = nil
	}
	for _, w := range d.watchers {
		if w.isDirect {
			l.noteUnappliedReturns(d, w)
			l.noteUnpausedMaintenance(d, w)
		}
	}
}

// slowestDetection returns the settings for watchers that share an observer, or nil if they see the failures of p as
// they were declared. Crashes and hangs each get the slowest detection among the watchers.
func slowestDetection(watchers []watcher, p *model.Part) *model.Health {
	forCrashes, forHangs := watchers[0].health, watchers[0].health
	for _, w := range watchers {
		if DetectionDelay(w.health, p) > DetectionDelay(forHangs, p) {
			forHangs = w.health
		}
		if crashDelay(w.health) > crashDelay(forCrashes) {
			forCrashes = w.health
		}
	}
	if !hasCrashes(p) || crashDelay(forHangs) == crashDelay(forCrashes) {
		return detectionOf(forHangs, p)
	}
	h := onlyDetection(forCrashes)
	if h.Check.Every == 0 { // only a check can have a separate time for hangs, so use one that is equally fast
		h = model.Health{Check: model.HealthCheck{Every: 2 * crashDelay(forCrashes), Fall: 1}}
	}
	h.Detect = dist.Fixed{Time: min(DetectionDelay(forHangs, p), neverDetected)}
	return &h
}

// neverDetected is a detection time in seconds that is longer than any hang.
const neverDetected = 1e6 * model.Year

// withoutOthers is the help for a setting that other groups keep from acting as it was written.
const withoutOthers = "To see its full effect, evaluate a copy of the model without the other groups."

// detectionPos returns the position of the setting with which a watcher notices failures, or else of the group.
func (l *Graph) detectionPos(w watcher) model.Pos {
	n := &l.sys.Nodes[w.node]
	return cmp.Or(l.HealthSettings[n.Health].Detection, n.Pos)
}

// noteLateWatchers adds a note for each of the watchers of one observer that notices the failures of a part later than
// its settings say, and marks its results. applied is the result of slowestDetection.
func (l *Graph) noteLateWatchers(
	part int, o model.Observer, watchers []watcher, applied *model.Health, graph watchGraph,
) {
	p := &l.sys.Parts[part]
	hangDelay := DetectionDelay(applied, p)
	for _, w := range watchers {
		delay := 0.0
		if hasCrashes(p) && !w.seesCrashes && !w.ofServices {
			delay = crashDelay(applied) - crashDelay(w.health)
		}
		delaysHangs := p.CanHang() && min(hangDelay, neverDetected) > DetectionDelay(w.health, p)
		if delaysHangs {
			delay = hangDelay - DetectionDelay(w.health, p)
		}
		if delay <= 0 {
			continue
		}
		others := "the groups that share its members"
		if w.ofServices {
			others = "the failovers there"
		} else if o == model.LastObserver {
			others = "the groups beyond the limit on different settings"
		}
		effect := "never notices a hang"
		if !delaysHangs || hangDelay < neverDetected {
			effect = "reacts about " + diag.SecondsText(roundedDown(delay)) + " late to a failure"
		}
		l.ReportAt("N342", l.detectionPos(w),
			"Results are too pessimistic, because this group %s of `%s`: it gets the slowest detection among %s.",
			effect, nameOf(p), others).
			Related(failurePos(p), "the failure").
			Help(withoutOthers).Approximates = true

		above := walk.Reachable([]int{w.node}, graph.hardUsers)
		deviations := l.lateDetections(part, w, applied)
		for i, t := range l.markable {
			if above[t.Node] {
				l.approximateBy(i, slowestDetector, true, w.node, deviations)
			}
		}
	}
}
