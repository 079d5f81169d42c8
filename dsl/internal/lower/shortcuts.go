package lower

import (
	"nines/model"
)

// This file lists the places at which the compiler calculates something other than the model says. Each has a best and
// a worst case, and a verdict stands only if they agree. Each also needs a model in testdata/shortcuts, whose range
// TestShortcutsHoldRightValues compares with a right value.

// A Shortcut is one way in which the compiler departs from the model.
type Shortcut string

// The shortcuts for what a model leaves open.
const (
	MissingRepairTime Shortcut = "missing-repair-time" // a reaction to an outage that has no length
	AndBeforeComma    Shortcut = "and-before-comma"    // `parallel(a and b, c)`
	ShortPool         Shortcut = "short-pool"          // the percentages of a named pool add up to less than 100%
)

// The shortcuts that give a capacity too many requests.
const (
	idleSenders          Shortcut = "idle-senders"
	idleOwner            Shortcut = "idle-owner"
	rejectedByMembers    Shortcut = "rejected-by-members"
	rejectedByServices   Shortcut = "rejected-by-services"
	rejectedByCallers    Shortcut = "rejected-by-callers"
	rejectedByPercentage Shortcut = "rejected-by-percentage"
	manyPaths            Shortcut = "many-paths"
)

// The shortcuts that may give a capacity too few requests.
const (
	retriesBetweenServices Shortcut = "retries-between-services"
	retriesOfMembers       Shortcut = "retries-of-members"
	retriesOfCaller        Shortcut = "retries-of-caller"
	retriesOfUnequal       Shortcut = "retries-of-unequal-replicas"
	wronglyAnswered        Shortcut = "wrongly-answered"
	wronglyAnsweredTries   Shortcut = "wrongly-answered-tries"
)

// The shortcuts in the routes of requests, and in their random losses.
const (
	overloadedStandby Shortcut = "overloaded-standby"
	largeFailover     Shortcut = "large-failover"
	sharedFailover    Shortcut = "shared-failover"
	longList          Shortcut = "long-list"
	manyCopies        Shortcut = "many-copies"
	manyAttempts      Shortcut = "many-attempts"
	retriedRejections Shortcut = "retried-rejections"
	averagedTimeouts  Shortcut = "averaged-timeouts"
	averagedErrors    Shortcut = "averaged-errors"
	MixedPeaks        Shortcut = "mixed-peaks"
)

// The shortcuts in the timing of failures.
const (
	unappliedCheck      Shortcut = "unapplied-check"
	unappliedReturn     Shortcut = "unapplied-return"
	unappliedWait       Shortcut = "unapplied-wait"
	sharedReturn        Shortcut = "shared-return"
	slowestDetector     Shortcut = "slowest-detector"
	borrowedDetection   Shortcut = "borrowed-detection"
	unnoticedHang       Shortcut = "unnoticed-hang"
	unpausedMaintenance Shortcut = "unpaused-maintenance"
	retryAfterHang      Shortcut = "retry-after-hang"
	harmlessEnds        Shortcut = "harmless-ends"
	renewingHang        Shortcut = "renewing-hang"
	meanDelays          Shortcut = "mean-delays"
	separateStages      Shortcut = "separate-stages"
	UnknownStarts       Shortcut = "unknown-starts"
)

// A source says where the best or the worst case of a shortcut comes from.
type source int

const (
	asCompiled source = iota // the shortcut is that case itself
	recompiled               // the passes build it under other Assumptions
	estimated                // a formula gives its distance, as a model.ApproximationError; without one, it is flawless or unknown
	unloaded                 // the capacities that the shortcut can affect reject nothing
	flawless                 // the node of the shortcut serves every request
	unknown                  // there is no such case, so a requirement that is met is undecided
)

// shortcuts has the cases of each shortcut, and the reason that results give for it.
var shortcuts = map[Shortcut]struct {
	why         model.Approximation
	best, worst source
}{
	MissingRepairTime: {why: model.AssumedRepair, best: recompiled, worst: recompiled},
	AndBeforeComma:    {why: model.AmbiguousList, best: recompiled, worst: recompiled},
	ShortPool:         {why: model.UnappliedShare, best: asCompiled, worst: recompiled},

	idleSenders:          {why: model.ExcessLoad, best: recompiled, worst: asCompiled},
	idleOwner:            {why: model.ExcessLoad, best: recompiled, worst: asCompiled},
	rejectedByMembers:    {why: model.ExcessLoad, best: recompiled, worst: asCompiled},
	rejectedByServices:   {why: model.ExcessLoad, best: recompiled, worst: asCompiled},
	manyPaths:            {why: model.ExcessLoad, best: recompiled, worst: asCompiled},
	rejectedByCallers:    {why: model.SimplifiedRequests, best: unloaded, worst: asCompiled},
	rejectedByPercentage: {why: model.SimplifiedRequests, best: flawless, worst: unknown},

	retriesBetweenServices: {why: model.MissingLoad, best: asCompiled, worst: recompiled},
	retriesOfMembers:       {why: model.MissingLoad, best: asCompiled, worst: recompiled},
	retriesOfCaller:        {why: model.MissingLoad, best: asCompiled, worst: recompiled},
	retriesOfUnequal:       {why: model.MissingLoad, best: recompiled, worst: recompiled},
	wronglyAnswered:        {why: model.MissingLoad, best: asCompiled, worst: recompiled},
	wronglyAnsweredTries:   {why: model.MissingLoad, best: asCompiled, worst: recompiled},

	overloadedStandby: {why: model.SimplifiedRequests, best: flawless, worst: asCompiled},
	largeFailover:     {why: model.SimplifiedRequests, best: asCompiled, worst: recompiled},
	sharedFailover:    {why: model.SimplifiedRequests, best: recompiled, worst: recompiled},
	longList:          {why: model.SimplifiedRequests, best: flawless, worst: unknown},
	manyCopies:        {why: model.UnevenRoutes, best: estimated, worst: unknown},
	manyAttempts:      {why: model.SimplifiedRequests, best: flawless, worst: unknown},
	retriedRejections: {why: model.SimplifiedRequests, best: unloaded, worst: unknown},
	averagedTimeouts:  {why: model.TimeoutShares, best: estimated, worst: estimated},
	averagedErrors:    {why: model.UnequalErrors, best: estimated, worst: estimated},
	MixedPeaks:        {why: model.MixedPeaks, best: estimated, worst: estimated},

	unappliedCheck:      {why: model.SharedDetection, best: estimated, worst: unknown},
	unappliedReturn:     {why: model.DeclaredLength, best: estimated, worst: estimated},
	unappliedWait:       {why: model.SharedWait, best: estimated, worst: estimated},
	sharedReturn:        {why: model.DeclaredLength, best: estimated, worst: asCompiled},
	slowestDetector:     {why: model.SharedDetection, best: estimated, worst: asCompiled},
	borrowedDetection:   {why: model.SharedDetection, best: asCompiled, worst: estimated},
	unnoticedHang:       {why: model.SharedDetection, best: estimated, worst: asCompiled},
	unpausedMaintenance: {why: model.SharedDetection, best: estimated, worst: asCompiled},
	retryAfterHang:      {why: model.RetryAfterHang, best: asCompiled, worst: estimated},
	harmlessEnds:        {why: model.SharedWait, best: asCompiled, worst: recompiled},
	renewingHang:        {why: model.RenewingHang, best: asCompiled, worst: recompiled},
	meanDelays:          {why: model.DetectionTimes, best: estimated, worst: estimated},
	separateStages:      {why: model.SeparateStages, best: estimated, worst: estimated},
	UnknownStarts:       {why: model.UnknownStarts, best: recompiled, worst: recompiled},
}

// Shortcuts yields all shortcuts, in no particular order.
func Shortcuts(yield func(Shortcut) bool) {
	for s := range shortcuts {
		if !yield(s) {
			return
		}
	}
}

// Why returns the reason that results give for s.
func (s Shortcut) Why() model.Approximation { return shortcuts[s].why }

// A Lean selects the case that the passes build wherever they take a shortcut.
type Lean int

const (
	Usual Lean = iota
	Best
	Worst
)

// Needs reports whether the case of s with the given lean takes a compilation of its own.
func (s Shortcut) Needs(lean Lean) bool {
	return lean == Best && shortcuts[s].best == recompiled || lean == Worst && shortcuts[s].worst == recompiled
}

// Assumptions select the case that the passes build. The zero value is the model as it was written.
type Assumptions struct {
	Lean       Lean
	Unrepaired map[string]bool    // by name: the parts with only an availability that get the time Repair
	Repair     float64            // in seconds
	Mix        map[string]float64 // by name without indexes: the times in place of Repair
}

// A Taken is a shortcut at one place of a model.
type Taken struct {
	Shortcut
	Node int    // model.None if it concerns no single node
	Help string // what the user can do to avoid it; may be "" unless a case is recompiled
}

// Take records that the compiler has taken a shortcut at node. It marks the targets above node, unless the best and the
// worst case are both compiled, or a formula gives the error.
func (l *Graph) Take(s Shortcut, node int, help string) {
	l.Taken = append(l.Taken, Taken{Shortcut: s, Node: node, Help: help})
	cases := shortcuts[s]
	isCompiled := cases.best <= recompiled && cases.worst <= recompiled
	if isCompiled || cases.best == estimated || cases.worst == estimated {
		return
	}
	for _, target := range l.targetsAbove(node) {
		l.sys.Targets[target].Approximate(cases.why, cases.worst == asCompiled)
	}
	l.simplified[node] = l.simplified[node] || cases.why == model.SimplifiedRequests
}

// targetsAbove lists the targets that have a hard dependency on node.
func (l *Graph) targetsAbove(node int) (targets []int) {
	above := withCallers(l.sys, []int{node})
	for i := range l.sys.Targets {
		if above[l.sys.Targets[i].Node] {
			targets = append(targets, i)
		}
	}
	return targets
}
