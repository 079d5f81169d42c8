package kubernetes

import (
	"slices"
	"strconv"
	"strings"

	"nines/model/encoding/topology"
	"nines/model/encoding/yaml"
)

// This file reads where the pods of a workload may run, when they leave a failed node, and how a deploy replaces them.

// zoneLabels are the node labels that name an availability zone.
var zoneLabels = []string{"topology.kubernetes.io/zone", "failure-domain.beta.kubernetes.io/zone"}

// zone returns the only zone in which the pods of w may run, or "" if they may run in several.
func (w *workload) zone() string {
	for _, label := range zoneLabels {
		if zone := w.podSpec.Get("nodeSelector", label).Text(); zone != "" {
			return zone
		}
	}
	// A node must match any one of the terms, so each of them must allow only the same zone.
	required := w.podSpec.Get("affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution")
	zone := ""
	for _, term := range required.Get("nodeSelectorTerms").Items() {
		termZone := onlyZoneOf(term)
		differsFromEarlier := zone != "" && termZone != zone
		if termZone == "" || differsFromEarlier {
			return ""
		}
		zone = termZone
	}
	return zone
}

// onlyZoneOf returns the zone that a node selector term requires, or "" if the term allows several.
func onlyZoneOf(term *yaml.Node) string {
	for _, e := range term.Get("matchExpressions").Items() {
		values := e.Get("values").Items()
		if slices.Contains(zoneLabels, e.Get("key").Text()) && e.Get("operator").Text() == "In" && len(values) == 1 {
			return values[0].Text()
		}
	}
	return ""
}

// These are the parts of the time that it takes to move a pod off a failed node, in seconds.
const (
	nodeGracePeriod   = 50  // the default of --node-monitor-grace-period, after which the node is unreachable
	defaultToleration = 300 // how long a pod stays on an unreachable node by default
	podStartTime      = 20  // a guess
)

// toleration returns how many seconds the pods of w stay on a node after it has been marked as unreachable. The
// boolean is false if they are never evicted. The first toleration that matches the node's taint decides.
func (w *workload) toleration() (seconds int, evicted bool) {
	if w.kind == "DaemonSet" { // its controller adds a toleration without a time limit
		return 0, false
	}
	for _, t := range w.podSpec.Get("tolerations").Items() {
		key := t.Get("key").Text()
		effect := t.Get("effect").Text()
		// An empty key or effect matches all.
		matchesKey := key == "node.kubernetes.io/unreachable" || (key == "" && t.Get("operator").Text() == "Exists")
		matchesEffect := effect == "" || effect == "NoExecute"
		if !matchesKey || !matchesEffect {
			continue
		}
		if t.Get("value").Text() != "" { // the taint has no value, so this does not match
			continue
		}
		limit := t.Get("tolerationSeconds")
		if limit == nil { // the pods tolerate the taint forever
			return 0, false
		}
		return max(limit.Int(0), 0), true // a negative limit means at once
	}
	return defaultToleration, true
}

// stopsAllPods reports whether a deploy of w can stop all of its pods before a new one is ready.
func (w *workload) stopsAllPods() bool {
	strategy := w.Get("spec", "strategy")
	limit := tryGet(w.Node, "spec", "updateStrategy", "rollingUpdate", "maxUnavailable")
	switch {
	case strategy.Get("type").Text() == "Recreate":
		return true
	case w.kind == "StatefulSet":
		// A pod is deleted before its replacement is created, so at least one is unavailable.
		return max(roundedDown(limit, w.instances), 1) >= w.instances
	case w.kind == "DaemonSet": // the only controller that rounds this limit up
		return roundedUp(limit, w.podCount()) >= w.podCount()
	case w.kind == "Deployment":
		return maxUnavailable(strategy, w.instances) >= w.instances
	}
	return false
}

// maxUnavailable returns how many of a Deployment's instances its rolling update strategy can stop at the same time.
func maxUnavailable(strategy *yaml.Node, instances int) int {
	const defaultPercent = 25
	surge := strategy.Get("rollingUpdate", "maxSurge") // if nil, the default of 25%, rounded up, allows an extra pod
	unavailable := defaultPercent * instances / 100    // percentages of unavailable pods are rounded down
	if limit := strategy.Get("rollingUpdate", "maxUnavailable"); limit != nil {
		unavailable = roundedDown(limit, instances)
	}
	if noSurge := surge != nil && roundedUp(surge, instances) == 0; noSurge {
		unavailable = max(unavailable, 1) // otherwise the deploy could not make progress
	}
	return unavailable
}

// roundedDown returns the whole number in n, or 0 if n is missing. If n is a percentage, it returns that share of
// total, rounded down. Any other value is reported as an error.
func roundedDown(n *yaml.Node, total int) int {
	if share, isPercent := percentage(n); isPercent {
		return share * total / 100
	}
	return n.Int(0)
}

// roundedUp is like roundedDown, but rounds a percentage up.
func roundedUp(n *yaml.Node, total int) int {
	if share, isPercent := percentage(n); isPercent {
		return (share*total + 99) / 100
	}
	return n.Int(0)
}

// percentage returns the number in a value such as "25%". The boolean is false for any other value.
func percentage(n *yaml.Node) (int, bool) {
	digits, found := strings.CutSuffix(n.Text(), "%")
	share, err := strconv.ParseInt(digits, 10, 32)
	return int(share), found && err == nil && share >= 0
}

// readScheduling sets the zone, the eviction time and the deploy behavior of p, a set of interchangeable pods, from
// its workloads.
//
// p.MovedAfter is the time until a pod of a failed node runs on another node, for the slowest workload. It stays 0 if
// that time is the default. p.Recreated is set only if a deploy stops all pods of every workload.
func (p *pool) readScheduling() {
	zones := map[string]bool{}
	longest := 0
	p.Recreated = true
	for _, w := range p.workloads {
		zones[w.zone()] = true
		seconds, evicted := w.toleration()
		longest = max(longest, seconds)
		p.NeverEvicted = p.NeverEvicted || !evicted
		p.Recreated = p.Recreated && w.stopsAllPods()
	}
	if longest != defaultToleration && !p.NeverEvicted {
		p.MovedAfter = float64(nodeGracePeriod + longest + podStartTime)
	}
	allPinned := !zones[""] // a workload that may run in several zones has the zone ""
	if len(zones) == 1 {
		p.Zone = p.workloads[0].zone()
	} else if allPinned { // each workload is pinned to one zone, and the zones differ
		p.Spread = topology.OverZones
	}
}
