package montecarlo

import (
	"math"
	"slices"

	"nines/model"
)

// A target is a system or service whose results are reported. A plain run simulates events in order, without any bias.
// A subject is something that can change: a part (a component, failure domain or link), the deploys of a service, a
// node of the dependency graph, or a shock (a common cause of several failures). A window is a period of fixed length,
// such as the 30 days of an SLO.

// An eventLog follows the individual outages of the targets in a plain run, and records what began and ended each of
// them. It can also narrate every event in words, which is called a story.
type eventLog struct {
	p            *program
	dependsOn    [][]bool    // by target and subject (a part, deploys, a node or a shock): the target depends on it
	changes      []change    // the changes at the current moment
	present      []outage    // by target: its current outage, or noOutage
	done         [][]outage  // by target: its finished outages
	open         int         // the number of current outages that began in the run
	closed       bool        // new outages are no longer recorded
	downtimes    [][]float64 // by target and window: seconds; see vector.downtime
	outageCounts [][]float64 // by target and window: the number of outages that began
	lengths      []float64   // scratch

	story    bool // events are recorded in lines
	lines    []line
	stamped  int    // the number of lines from earlier moments, which already have their time
	overflow func() // ends a run that has too many lines
}

// A change is an event of one subject. Subjects are numbered: first the parts, then the deploys of each service, then
// the nodes, and then the shocks. For a node or a shock, from and to only give a direction: 0 to 1 is a failure, and 0
// to 0 is any other event.
type change struct {
	subject  int32
	from, to int32 // the states of a part, or the numbers of live bad deploys
}

// An outage is one outage of a target in a run.
type outage struct {
	begin            float64 // seconds since the start of the run; NaN if it did not begin in the run
	duration         float64 // seconds so far
	beganBy, endedBy int32   // subjects, or model.None
}

// noOutage is the current outage of a target that is up, or whose outage is not recorded.
var noOutage = outage{begin: math.NaN(), beganBy: model.None, endedBy: model.None}

// newEventLog returns an empty log for the targets of p.
func newEventLog(p *program) *eventLog {
	n := len(p.sys.Targets)
	j := &eventLog{
		p:            p,
		present:      make([]outage, n),
		done:         make([][]outage, n),
		downtimes:    make([][]float64, n),
		outageCounts: make([][]float64, n),
	}
	for _, t := range p.sys.Targets {
		j.dependsOn = append(j.dependsOn, p.subjectsOf(t))
	}
	return j
}

// subjectsOf returns, by subject number (see change), whether the subject can make requests to t fail. These subjects
// can:
//
//   - t's node, and the nodes, parts and deploys that are its hard dependencies;
//   - the failure domains around these parts, and other parts that take them down;
//   - the shocks that strike any of these parts.
func (p *program) subjectsOf(t model.Target) []bool {
	reached := make([]bool, p.shockSubject(len(p.sys.Shocks))) // the length is the number of all subjects
	c := p.graph.cone(t.Node)                                  // the target's node and its hard dependencies
	for _, part := range c.parts {
		reached[part] = true
		for _, cause := range p.sys.Parts[part].Causes {
			reached[cause] = true
		}
	}
	isReached := func(part int) bool { return reached[part] }
	for k := range p.sys.Shocks {
		reached[p.shockSubject(k)] = slices.ContainsFunc(p.sys.Shocks[k].Parts, isReached)
	}
	for _, d := range c.deploys {
		reached[len(p.parts)+d] = true
	}
	for _, n := range c.nodes {
		reached[p.nodeSubject(n)] = true
	}
	return reached
}

// nodeSubject returns the number that identifies a node in the event log; see change.
func (p *program) nodeSubject(node int) int { return len(p.parts) + len(p.sys.Deploys) + node }

// shockSubject returns the number that identifies a shock in the event log; see change.
func (p *program) shockSubject(shock int) int { return p.nodeSubject(len(p.graph.nodes)) + shock }

// begin empties the log for a new run.
func (j *eventLog) begin() {
	j.changes = j.changes[:0]
	j.open = 0
	j.closed = false
	j.lines = j.lines[:0]
	j.stamped = 0
	for t := range j.present {
		j.present[t] = noOutage
		j.done[t] = j.done[t][:0]
		j.downtimes[t] = j.downtimes[t][:0]
		j.outageCounts[t] = j.outageCounts[t][:0]
	}
}

// note records which subjects change in one transition of a module, an independent state machine of the simulation x.
// from and to are the indexes of the module's states before and after, and clock is the number of the transition.
//
// The part, group (standby or quorum) or shock that the transition belongs to comes first. The other parts whose state
// changes follow. For a story, note also narrates failovers, elections and the work of repair crews.
func (j *eventLog) note(x *process, module, from, to, clock int32) {
	m := &j.p.modules[module]
	r := j.p.rules[m.rule]
	before, now := x.details[from].joint, x.details[to].joint // each holds the state of every part of the module
	if r.counted != nil {
		j.noteCounted(x, r.counted, before, now, int(clock))
		return
	}
	if r.set == nil { // the bad deploys of a service
		j.add(len(j.p.parts)+int(m.deploys), int32(r.live(before)), int32(r.live(now)))
		return
	}
	addPart := func(i int) {
		part := r.set.Parts[i]
		if m.part != model.None { // identical components share a rule, so the rule's set may name another component
			part = int(m.part)
		}
		j.add(part, int32(before[i]), int32(now[i]))
	}
	// Record the owner of the clock first, and then the other parts that change.
	first, group, shock := r.set.Owner(int(clock))
	switch {
	case group != model.None:
		j.add(j.p.nodeSubject(r.set.Groups[group]), 0, 0) // not a failure
	case shock != model.None:
		j.add(j.p.shockSubject(r.set.Shocks[shock]), 0, 1) // a failure
	case first != model.None && !r.isSharedClock(int(clock)):
		addPart(first)
	}
	for i := range r.set.Parts {
		if i != first && before[i] != now[i] {
			addPart(i)
		}
	}
	if !j.story {
		return
	}
	// Narrate failovers, elections and the work of crews.
	const recovered, notRecovered = true, false // whether the subject is fully operational after the line
	for g, node := range r.set.Groups {
		if what := r.set.Tell(before, now, g); what != "" {
			j.narrate(j.p.nodeSubject(node), recovered, what)
		}
	}
	for i, part := range r.set.Parts {
		if what := r.set.TellTurn(before, now, i); what != "" {
			j.narrate(part, notRecovered, what)
		}
	}
}

// noteCounted records a change in a standby whose members are only counted (see counted.go). before and now are its
// states before and after the change. A step of a failover is recorded for the standby's node. Any other event is
// recorded for a random member, because the state does not say which member has changed. In the steady state, each
// member is equally likely.
func (j *eventLog) noteCounted(x *process, c *countedStandby, before, now model.Joint, clock int) {
	if clock >= firstSlotClock { // a step of a failover
		j.add(j.p.nodeSubject(c.node), 0, 0) // not a failure
		return
	}
	member := c.members[x.stream.rng.IntN(len(c.members))]
	if c.failed(now) < c.failed(before) {
		j.add(member, 1, 0) // a recovery
	} else {
		j.add(member, 0, 1) // a failure
	}
}

// pass adds time, in seconds, to the duration of all current outages.
func (j *eventLog) pass(time float64) {
	if j.open == 0 {
		return
	}
	for t := range j.present {
		if o := &j.present[t]; o.begin >= 0 { // false for noOutage, whose begin is NaN
			o.duration += time
		}
	}
}

// observe updates the log after an event. from and to are the rows before and after the event. A row is the index of a
// cached record of how well each target serves requests (see answers.go).
//
// It begins an outage for each target that goes down, unless the log is closed. It ends the outage of each target that
// comes up. For a story, it also records changes in the share of failing requests. Afterward, the log is ready for the
// next moment.
func (j *eventLog) observe(x *process, from, to int32) {
	x.answers.compare(from, to, func(t int32, was, now *targetAnswer) {
		goesDown := was.up && !now.up
		comesUp := !was.up && now.up
		o := &j.present[t]
		isRecorded := o.begin >= 0 // false for noOutage, whose begin is NaN
		if j.story && math.Abs(now.fails-was.fails) > model.UpTolerance {
			e := effect{Effect: model.Effect{Failing: now.fails, Begins: goesDown}, target: t, before: was.fails}
			if comesUp && isRecorded {
				e.Ended = o.duration
			}
			j.addEffect(j.cause(t, now.fails > was.fails), e)
		}
		switch {
		case goesDown && !j.closed:
			*o = outage{begin: x.elapsed, beganBy: j.cause(t, true), endedBy: model.None}
			j.open++
		case comesUp && isRecorded:
			o.endedBy = j.cause(t, false)
			j.done[t] = append(j.done[t], *o)
			*o = noOutage
			j.open--
		}
	})
	j.changes = j.changes[:0]
	for ; j.stamped < len(j.lines); j.stamped++ { // give the new lines their time
		j.lines[j.stamped].time = x.elapsed
	}
}

// add records that subject has changed at the current moment. For a story, it also narrates changes of parts and
// deploys.
func (j *eventLog) add(subject int, from, to int32) {
	j.changes = append(j.changes, change{subject: int32(subject), from: from, to: to})
	if !j.story {
		return
	}
	if subject < len(j.p.parts) {
		recovered := to == 0 // state 0 is fully operational
		j.narrate(subject, recovered, j.p.sys.Parts[subject].Tell(int(from), int(to)))
		return
	}
	if subject >= j.p.nodeSubject(0) { // a node or a shock
		return
	}
	// The subject is the deploys of a service, so from and to count its live bad deploys.
	switch {
	case to > from:
		j.narrate(subject, false, "goes out")
	case to == from:
		j.narrate(subject, false, "is detected")
	default:
		j.narrate(subject, to == 0, "is rolled back")
	}
}

// cause returns the subject to blame for target getting worse or better at the current moment, or model.None. It
// considers only changes that the target depends on. Among these it picks the first in the same direction, or else
// simply the first.
func (j *eventLog) cause(target int32, worse bool) int32 {
	found := int32(model.None)
	for i := range j.changes {
		c := &j.changes[i]
		if !j.dependsOn[target][c.subject] {
			continue
		}
		failure := c.to > c.from // a failover or election never counts as a failure
		if int(c.subject) < len(j.p.parts) {
			failure = c.to != 0 // a part has failed unless it is now fully operational
		}
		if failure == worse {
			return c.subject
		}
		if found == model.None {
			found = c.subject
		}
	}
	return found
}

// subjectName returns the name of a subject of the event log, and its kind of cause. A part or a shock has its own name
// and kind. Deploys have their service's name and the kind "deploys". A standby or quorum has the kind "takeover". A
// node with `tolerates` is named after its dependency, and a node with `recovers in` after its recovery event.
func (p *program) subjectName(subject int32) (name, kind string) {
	i := int(subject)
	if i < len(p.parts) {
		return p.sys.Parts[i].Name, p.sys.Parts[i].Kind.Cause()
	}
	if k := i - p.shockSubject(0); k >= 0 {
		return p.sys.Shocks[k].Name, p.sys.Shocks[k].Kind()
	}
	if d := i - len(p.parts); d < len(p.sys.Deploys) {
		return p.sys.Nodes[p.sys.Deploys[d].Service].Name, "deploys"
	}
	n := &p.sys.Nodes[i-p.nodeSubject(0)]
	if n.Kind != model.Tolerant {
		return n.Name, "takeover"
	}
	if n.HasTail() {
		recovery := p.sys.RecoveryEvent(i - p.nodeSubject(0))
		return recovery.Name, recovery.Cause
	}
	// A buffer that runs out is named after the dependency that has failed.
	n = &p.sys.Nodes[n.Children[0]]
	if n.Kind == model.Leaf {
		return p.subjectName(int32(n.Part))
	}
	return n.Name, model.ServiceItself.Cause()
}
