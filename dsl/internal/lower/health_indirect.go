package lower

import (
	"errors"
	"maps"
	"math"
	"reflect"
	"slices"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/walk"
	"nines/model"
	"nines/model/dist"
)

// A probe fails whenever the member does not answer, whatever the cause. This file applies the Health settings of a
// group to the causes that are not its members: the failure domains around a member, and the parts inside a member of a
// standby of services.
//
// As for a member, the settings rewrite the failure modes of the part. A part has one state, so groups see the same
// detection time. If their settings differ, commonHealth chooses the slowest, and a note points at each setting that
// is not applied as it was written.

// A watcher is a group, or any other user, that a failure of some part reaches.
type watcher struct {
	node   int
	health *model.Health // how it reacts to the failure; nil if it has no settings

	// reroutes is set if the group can work without the part. Only then does the time of detection matter to it.
	reroutes bool

	// seesCrashes is set for a standby or quorum of components, which reacts to a crash before any pool has noticed it.
	seesCrashes bool
}

// A watchGraph leads from a part to the nodes that its failure reaches.
type watchGraph struct {
	*model.Structure
	users [][]int // by node: the nodes that have it as a hard or soft dependency

	routed map[int]bool // see routedPools
}

// applyIndirectHealth rewrites the failure modes of the parts that groups notice through their members. crewed and
// triggered are the results of partsWithCrew and modesTriggeredByShocks.
func (l *Graph) applyIndirectHealth(crewed map[int]bool, triggered map[int][]int) {
	parts := l.indirectlyWatched()
	if parts == nil {
		return
	}
	graph := watchGraph{Structure: model.NewStructure(l.sys), users: make([][]int, len(l.sys.Nodes))}
	for node := range l.sys.Nodes {
		for _, child := range DependenciesOf(&l.sys.Nodes[node]) {
			graph.users[child] = append(graph.users[child], node)
		}
	}
	graph.routed = l.routedPools(graph.users)
	late := map[int][]deviation{} // by group that reacts later than its settings say
	for _, part := range parts {
		p := &l.sys.Parts[part]
		watchers := graph.watchersOf(part)
		health := commonHealth(watchers, p)
		for _, w := range l.noteUnappliedSettings(p, watchers, health) {
			late[w.node] = append(late[w.node], l.lateDetections(part, w, health)...)
		}
		if health == nil {
			continue
		}
		if obstacle, help := l.rewriteModes(p, health, crewed[part], triggered[part]); obstacle != "" {
			l.ReportAt("N342", failurePos(p),
				"Health checks and timeouts are not applied to the failures of `%s`, because %s.", p.Template, obstacle).
				Help("%s", help)
			for _, w := range watchers {
				if w.reroutes && w.health != nil && HasHangs(p) { // a crash is then noticed too early, and a hang never
					l.approximate(model.SharedDetection, !hasCrashes(p) || w.health.Standby, w.node)
				}
			}
		}
	}
	for _, group := range slices.Sorted(maps.Keys(late)) {
		above := walk.Reachable([]int{group}, graph.hardUsers)
		for i := range l.sys.Targets {
			if above[l.sys.Targets[i].Node] {
				l.approximateBy(i, model.SharedDetection, true, late[group])
			}
		}
	}
}

// hardUsers lists the nodes that have a hard dependency on node.
func (g watchGraph) hardUsers(node int) []int {
	isSoft := func(user int) bool { return !slices.Contains(g.System.Nodes[user].Children, node) }
	return slices.DeleteFunc(slices.Clone(g.users[node]), isSoft)
}

// indirectlyWatched lists the parts that have no Health settings yet, and whose failures the settings of some group may
// change.
func (l *Graph) indirectlyWatched() []int {
	poolsRemove := false
	watchesServices := false
	for node := range l.sys.Nodes {
		if h := l.sys.Nodes[node].Health; h != nil {
			poolsRemove = poolsRemove || (h.Removes() && !h.Standby)
			watchesServices = watchesServices || l.sys.Stacked(node)
		}
	}
	var parts []int
	for part := range l.sys.Parts {
		p := &l.sys.Parts[part]
		if p.Health != nil {
			continue
		}
		isDomain := p.Kind == model.Domain
		canFail := len(p.Modes) > 0 || LacksRepairTime(p)
		if (isDomain && poolsRemove && canFail) || ((isDomain || watchesServices) && p.CanHang()) {
			parts = append(parts, part)
		}
	}
	return parts
}

// watchersOf returns the direct users of a part and of the parts inside it. If one of them goes down with the part, the
// standbys of services further up are watchers too.
func (g watchGraph) watchersOf(part int) []watcher {
	stopped := map[int]int{} // by node: how many of its dependencies are leaves that go down with the part
	for inner := range walk.Reachable([]int{part}, func(p int) []int { return g.Inside[p] }) {
		for _, leaf := range g.Places[inner] {
			for _, user := range g.users[leaf] {
				stopped[user]++
			}
		}
	}
	var watchers []watcher
	var failing []int // the users that pass the failure on
	for _, node := range slices.Sorted(maps.Keys(stopped)) {
		n := &g.System.Nodes[node]
		reactsToDetection := n.Kind == model.Pool || g.System.Timed(node)
		reroutes := reactsToDetection && len(n.Children)-stopped[node] >= max(n.K, 1)
		if reroutes && g.routed[node] && HasHangs(&g.System.Parts[part]) {
			continue
		}
		seesCrashes := g.System.Timed(node) && !IsFailoverRoute(n)
		watchers = append(watchers, watcher{node: node, health: n.Health, reroutes: reroutes, seesCrashes: seesCrashes})
		if !reroutes {
			failing = append(failing, node)
		}
	}
	standbys := map[int]bool{}
	walk.Reachable(failing, func(node int) (next []int) {
		for _, user := range g.users[node] {
			if g.System.Nodes[user].Kind == model.Standby {
				standbys[user] = true
			} else if slices.Contains(g.System.Nodes[user].Children, node) {
				next = append(next, user)
			}
		}
		return next
	})
	for _, node := range slices.Sorted(maps.Keys(standbys)) {
		watchers = append(watchers, watcher{node: node, health: healthInService(g.System.Nodes[node].Health), reroutes: true})
	}
	return watchers
}

// healthInService converts the settings of a standby, which may be nil, to those for a part inside a member that is a
// service. The standby waits for its detection time once that service is known to be down. So a hang stays undetected
// only for the extra time that it takes the probes to time out.
func healthInService(h *model.Health) *model.Health {
	if h == nil {
		return nil
	}
	timeouts := float64(h.Check.Fall) * h.Check.Timeout
	return &model.Health{Standby: true, Check: h.Check, Detect: dist.Fixed{Time: timeouts}}
}

// commonHealth returns the settings to apply to p, or nil to leave its failures as they were declared.
//
// If all watchers agree, the result is their settings. Otherwise it describes only the detection, so that a fault keeps
// its length for the other users. Crashes and hangs each get the slowest detection among the watchers that reroute.
func commonHealth(watchers []watcher, p *model.Part) *model.Health {
	var forCrashes, forHangs *model.Health // the settings of the slowest watchers
	agree := true
	first := true
	for _, w := range watchers {
		agree = agree && sameEffect(w.health, watchers[0].health, p)
		if !w.reroutes {
			continue
		}
		if first || DetectionDelay(w.health, p) > DetectionDelay(forHangs, p) {
			forHangs = w.health
		}
		if crashDelay(w.health) > crashDelay(forCrashes) {
			forCrashes = w.health
		}
		first = false
	}
	var common model.Health
	switch {
	case agree && len(watchers) > 0 && watchers[0].health != nil:
		common = *watchers[0].health
	case hasCrashes(p) && crashDelay(forHangs) < crashDelay(forCrashes):
		common = onlyDetection(forCrashes)
		if common.Check.Every == 0 { // only a check can have a separate time for hangs, so use one that is equally fast
			common = model.Health{Check: model.HealthCheck{Every: 2 * crashDelay(forCrashes), Fall: 1}}
		}
		common.Detect = dist.Fixed{Time: min(DetectionDelay(forHangs, p), neverDetected)}
	case forHangs != nil:
		common = onlyDetection(forHangs)
	}
	if reflect.DeepEqual(effectiveHealth(&common, p), model.Health{}) {
		return nil
	}
	return &common
}

// neverDetected is a detection time in seconds that is longer than any hang.
const neverDetected = 1e6 * model.Year

// onlyDetection returns h without the settings that change the length of a fault.
func onlyDetection(h *model.Health) model.Health {
	reduced := *h
	reduced.Check.Rise = 0
	reduced.Deadline = 0
	if reduced.Eject == 0 {
		reduced.Timeout = 0
	}
	return reduced
}

// hasCrashes reports whether p has a failure that refuses requests at once.
func hasCrashes(p *model.Part) bool {
	return slices.ContainsFunc(p.Modes, func(m model.Mode) bool { return m.Kind.Info().First == model.Down })
}

// sameEffect reports whether two groups with the given settings, which may be nil, see the failures of p alike.
func sameEffect(a, b *model.Health, p *model.Part) bool {
	return crashDelay(a) == crashDelay(b) && reflect.DeepEqual(effectiveHealth(a, p), effectiveHealth(b, p))
}

// crashDelay returns the mean number of seconds for which a crash stays undetected with the settings h. h may be nil.
func crashDelay(h *model.Health) float64 {
	switch {
	case h == nil || h.Standby:
		return 0
	case h.Check.Every > 0:
		return h.Check.CrashDetection().Mean()
	}
	return h.Gap
}

// DetectionDelay returns the mean number of seconds that the settings h, which may be nil, need to notice the failure of
// p that is hardest to notice. It returns +Inf if they never do.
func DetectionDelay(h *model.Health, p *model.Part) float64 {
	switch {
	case !p.CanHang():
		return crashDelay(h)
	case h == nil:
		return math.Inf(1)
	case h.Detect != nil && (h.Removes() || HasHangs(p)):
		return h.Detect.Mean()
	case h.Check.Every > 0:
		return h.Check.CrashDetection().Mean() + float64(h.Check.Fall)*h.Check.Timeout
	case h.Eject > 0:
		return h.Gap + h.Timeout
	}
	return math.Inf(1)
}

// noteUnappliedSettings adds a note for each setting of a watcher that does not act on the failures of p as it was
// written. applied is the result of commonHealth. It returns the watchers that react too late.
func (l *Graph) noteUnappliedSettings(p *model.Part, watchers []watcher, applied *model.Health) (late []watcher) {
	note := func(at model.Pos, format string, args ...any) *diag.Diagnostic {
		return l.ReportAt("N342", at, format, args...).Related(failurePos(p), "the failure")
	}
	for _, w := range watchers {
		n := &l.sys.Nodes[w.node]
		written := l.HealthSettings[n.Health]
		at := n.Pos
		if written.Detection != (model.Pos{}) {
			at = written.Detection
		}
		delaysCrashes := hasCrashes(p) && !w.seesCrashes && crashDelay(applied) > crashDelay(w.health)
		hangDelay := DetectionDelay(applied, p)
		delaysHangs := p.CanHang() && min(hangDelay, neverDetected) > DetectionDelay(w.health, p)
		const sameCheck = "If the groups have the same health check in your system, write it in each of them."
		switch {
		case !w.reroutes:
		case delaysHangs && hangDelay >= neverDetected:
			note(at, "Results are too pessimistic, because this setting does not notice a hang of `%s`: "+
				"another group that depends on it never notices one.", p.Template).
				Help(sameCheck).Approximates = true
			late = append(late, w)
		case delaysCrashes || delaysHangs:
			delay := crashDelay(applied) - crashDelay(w.health)
			if delaysHangs {
				delay = hangDelay - DetectionDelay(w.health, p)
			}
			help := sameCheck
			if delaysCrashes && n.Kind == model.Standby { // its own check would come on top as well
				help = "For a failover without that delay, remove the health checks and ejection of the pools in that domain."
			}
			note(at, "Results are too pessimistic, because this group reacts about %s late to a failure of `%s`: "+
				"it waits for the slowest detection among the groups there.",
				diag.SecondsText(roundedDown(delay)), p.Template).
				Help("%s", help).Approximates = true
			late = append(late, w)
		}
		const ownDomain = "If that matters, give all groups in it the same settings, or give this group its own domain."
		if written.Rise != (model.Pos{}) && (applied == nil || applied.Check.Rise == 0) {
			note(written.Rise,
				"`rise` does not apply after a failure of `%s`, whose other users see it recover at once.", p.Template).
				Help(ownDomain)
		}
	}
	return late
}

// rewriteModes applies the settings h to the failure modes of p. If that is not possible, it leaves p unchanged and
// returns the reason, as the end of a sentence, and a help text.
func (l *Graph) rewriteModes(p *model.Part, h *model.Health, crewed bool, triggered []int) (obstacle, help string) {
	const ownDetection = "Give the failure its own detection time, such as `detect 30s`."
	switch {
	case LacksRepairTime(p):
		return "it has an availability but no repair time", "Give it a typical outage length, such as `repair 1h`."
	case h.Eject > 0 && h.Timeout == 0 && p.CanHang():
		return "it can hang, and `eject for` has no `timeout`",
			"Add the time that the load balancer waits for a response, such as `timeout 60s`."
	}
	p.Health = h
	err := l.healthCache.Apply(p, crewed, triggered)
	if errors.Is(err, model.ErrRateVaries) {
		// A mode that a shock triggers is not split by rate, so that treatment works for any time to failure.
		all := make([]int, len(p.Modes))
		for i := range all {
			all[i] = i
		}
		if l.healthCache.Apply(p, crewed, all) == nil {
			return "", ""
		}
	}
	if modeErr, failed := errors.AsType[*model.ModeError](err); failed {
		p.Health = nil
		return "one of them is not supported: " + modeErr.Reason.Error(), ownDetection
	}
	return "", ""
}

// failurePos returns the position of the first failure that p was declared with.
func failurePos(p *model.Part) model.Pos {
	if modes := p.DeclaredModes(); len(modes) > 0 {
		return modes[0].Pos
	}
	return p.Pos
}
