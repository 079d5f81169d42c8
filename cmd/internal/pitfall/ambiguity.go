// Package pitfall writes the notes that point out likely modeling errors and misleading results: groups that may not
// mean what their author intended, results that rely on independent failures, and first years that differ from the
// steady state.
package pitfall

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/model"
	"nines/model/analytic"
)

// Limits on the work for ambiguity notes. They count work, not time, so that every machine prints the same notes.
const (
	maxGroupsChecked = 8       // groups that are evaluated
	maxGroupMembers  = 20      // members of a group that is evaluated
	maxNodes         = 50_000  // decision diagram nodes of one evaluation
	maxStates        = 1_000   // Markov chain states of one evaluation
	maxPartsChecked  = 100_000 // components inside the members of all groups
)

// unknownDowntime takes the place of a downtime that the solver cannot calculate quickly and exactly.
const unknownDowntime = -1

// quickDetection is the longest detection time, in seconds, that is plausible for a pool behind a load balancer. With a
// longer one the author probably meant k-out-of-n.
const quickDetection = 3600

// Ambiguities looks for redundancy groups whose author may have meant something other than what the model says: a pool
// with slow detection, members that share a component, or a standby without failback. If the two meanings give clearly
// different downtimes, it returns a note with both. It evaluates at most maxGroupsChecked groups. texts holds the
// source of each file by name.
//
// diagnostics may contain notes with the code dsl.Copies, which list the dependencies that each copy of a service gets
// for itself. Ambiguities extends those notes in place.
func Ambiguities(
	ctx context.Context, sys *model.System, texts map[string][]byte, diagnostics []model.Diagnostic,
) []model.Diagnostic {
	c := &ambiguityCheck{
		ctx:      ctx,
		sys:      sys,
		texts:    texts,
		cache:    new(analytic.Cache),
		extended: map[*model.Diagnostic]bool{},
	}
	checks := []func(node int) *model.Diagnostic{c.hiddenFailureNote, c.sharedPartsNote, c.failbackNote}
	var notes []model.Diagnostic
	evaluated := 0
	divided := dividedGroups(sys)
	for node := range sys.Nodes {
		n := &sys.Nodes[node]
		if evaluated == maxGroupsChecked {
			break
		}
		if len(n.Children) < 2 || len(n.Children) > maxGroupMembers || divided[fmt.Sprint(n.Children)] {
			continue
		}
		for _, check := range checks {
			if note := check(node); note != nil {
				note.Severity = model.Note
				note.Pos = n.Pos
				notes = append(notes, *note)
			}
		}
		if note := c.findCopiesNote(node, diagnostics); note != nil {
			c.addSharedDowntime(node, note)
		}
		if c.asWritten != nil { // One of the checks has evaluated this group.
			evaluated++
			c.asWritten = nil
		}
	}
	return notes
}

// dividedGroups finds the groups whose members each serve only a share of the requests, as with `capacity 25%`. The
// loader represents such a group as a traffic split (a Mix node) over several groups with the same members. The
// downtime of one of those says little about the service, so Ambiguities skips them.
//
// The result is a set of member lists. Each key is a list formatted with fmt.Sprint.
func dividedGroups(sys *model.System) map[string]bool {
	divided := map[string]bool{}
	for i := range sys.Nodes {
		n := &sys.Nodes[i]
		if n.Kind != model.Mix || len(n.Children) < 2 {
			continue
		}
		// An ordinary traffic split has different members in each branch, so equal members identify the loader's split.
		members := sys.Nodes[n.Children[0]].Children
		if slices.Equal(members, sys.Nodes[n.Children[1]].Children) {
			divided[fmt.Sprint(members)] = true
		}
	}
	return divided
}

// An ambiguityCheck evaluates other meanings of the groups of one system. The system is a graph of nodes, and a group
// is a node whose children are its members. A leaf node refers to a part, such as a component or a failure domain.
type ambiguityCheck struct {
	ctx   context.Context
	sys   *model.System
	texts map[string][]byte
	cache *analytic.Cache

	asWritten    *float64                   // the downtime of the current group, or nil until it is needed
	partsChecked int                        // counts toward maxPartsChecked
	extended     map[*model.Diagnostic]bool // the notes on copies that already have their downtime
}

// hiddenFailureNote returns a note for a load-balanced pool whose members fail undetected for a long time. Requests to
// such members fail although enough members work. A k-out-of-n group would not count those failures.
// It returns nil unless the pool is written with `runs`, and has more than twice the downtime of such a group.
func (c *ambiguityCheck) hiddenFailureNote(node int) *model.Diagnostic {
	n := &c.sys.Nodes[node]
	// n.K is the number of members that the pool needs. If it needs all of them, detection makes no difference.
	if n.Kind != model.Pool || n.K == len(n.Children) || !slices.ContainsFunc(n.Children, c.isDetectedSlowly) {
		return nil
	}
	members, isRuns := strings.CutPrefix(c.sourceText(n.Pos), "runs ")
	if !isRuns {
		return nil
	}
	// Compare with a k-out-of-n group (AtLeast).
	written, changed := c.downtimeWith(node, func(sys *model.System) { sys.Nodes[node].Kind = model.AtLeast })
	if changed < 0 || changed >= written/2 { // unknownDowntime is negative
		return nil
	}
	return &model.Diagnostic{
		Code: "N303",
		Summary: fmt.Sprintf("`runs %s` keeps sending requests to a member that has failed but is not yet detected. "+
			"If only the number of working members matters, downtime is %s per year, not %s.",
			members, quantity.Duration(changed), quantity.Duration(written)),
		Help: fmt.Sprintf("If the members are not behind a load balancer, write `needs %s` instead.", members),
	}
}

// isDetectedSlowly reports whether a node is a component with a failure that takes longer than quickDetection to detect.
// It is false for a member of a pool with a health check or a timeout, which show that there is a load balancer.
func (c *ambiguityCheck) isDetectedSlowly(node int) bool {
	n := &c.sys.Nodes[node]
	if n.Kind != model.Leaf { // not a single component
		return false
	}
	p := &c.sys.Parts[n.Part]
	// Health holds the health check and timeouts that apply to p. They can also belong to a standby group.
	if isBehindBalancer := p.Health != nil && !p.Health.Standby; isBehindBalancer {
		return false
	}
	return slices.ContainsFunc(p.Modes, func(m model.Mode) bool {
		return m.Kind.Hidden() && m.Detect != nil && m.Detect.Mean() > quickDetection
	})
}

// sharedPartsNote returns a note for a redundant group whose members share components. It returns nil unless those
// components cause more than half of the group's downtime.
func (c *ambiguityCheck) sharedPartsNote(node int) *model.Diagnostic {
	n := &c.sys.Nodes[node]
	shared := c.sharedParts(n)
	if shared == nil {
		return nil
	}
	written, changed := c.downtimeWith(node, func(sys *model.System) {
		// Make the shared components never fail: no failure modes, no fixed availability, and an empty state machine.
		for _, part := range shared {
			p := &sys.Parts[part]
			p.Modes = nil
			p.Static = nil
			p.Automaton = model.NewAutomaton(nil)
		}
	})
	if changed < 0 || changed >= written/2 { // unknownDowntime is negative
		return nil
	}

	var components, members, originals []string // originals has the members' names without indexes
	for _, part := range shared {
		components = append(components, "`"+c.sys.Parts[part].Name+"`")
	}
	for _, child := range n.Children {
		members = append(members, c.quotedName(child))
		originals = append(originals, model.Unindexed(c.sys.NameOf(child)))
	}
	first := c.sys.Parts[shared[0]].Name
	sharers := joinWithAnd(members)
	help := fmt.Sprintf("If each has its own, declare `component %s[%d]` and write `needs %[1]s[1]` in the first, "+
		"`needs %[1]s[2]` in the second.", first, len(n.Children))
	if len(lists.Unique(originals)) == 1 { // all members are copies of one service
		sharers = "the copies of `" + originals[0] + "`"
		help = fmt.Sprintf("If each copy has its own `%s`, declare it as a `component` that only the copies need.", first)
	}
	problem := "is a single point of failure"
	if len(shared) > 1 {
		problem = "are single points of failure"
	}
	return &model.Diagnostic{
		Code: "N304",
		Summary: fmt.Sprintf("%s %s, shared by %s. "+
			"Without those failures, the group's downtime would be %s per year, not %s.",
			joinWithAnd(components), problem, sharers, quantity.Duration(changed), quantity.Duration(written)),
		Help: help,
	}
}

// sharedParts returns the components whose failure alone takes down too many members of a redundant group. It leaves
// out replicas, and components that a shock or a common cause hits. Both are events that fail several at once.
//
// It returns nil if all components of the group qualify, because warning W136 already reports that.
// It also returns nil once more than maxPartsChecked components have been examined.
func (c *ambiguityCheck) sharedParts(n *model.Node) []int {
	needed := n.K // members that must be up; in a standby, 0 means 1
	switch {
	case n.Kind == model.Standby:
		needed = max(needed, 1)
	case n.Kind != model.AtLeast && n.Kind != model.Pool:
		return nil
	}
	isComposite := func(child int) bool { return c.sys.Nodes[child].Kind != model.Leaf }
	// Skip a group without spare members, and a group of single components, which have nothing to share.
	if needed >= len(n.Children) || !slices.ContainsFunc(n.Children, isComposite) {
		return nil
	}
	users := map[int]int{} // the number of members that contain each component
	for _, child := range n.Children {
		if c.partsChecked > maxPartsChecked {
			return nil
		}
		inside := lists.Unique(c.sys.Inside(child))
		c.partsChecked += len(inside)
		for _, part := range inside {
			users[part]++
		}
	}
	var shared []int
	for part, count := range users {
		p := &c.sys.Parts[part]
		isSingle := p.Kind == model.Component && p.Group == "" // declared by itself, not created as a replica
		canFail := len(p.Modes) > 0 || p.Static != nil         // it has failure modes or a fixed availability
		hasCommonCause := slices.ContainsFunc(c.sys.Shocks, func(s model.Shock) bool {
			return slices.Contains(s.Parts, part)
		})
		takesGroupDown := count > len(n.Children)-needed // it is inside more members than the group can lose
		if takesGroupDown && isSingle && canFail && !hasCommonCause {
			shared = append(shared, part)
		}
	}
	if len(shared) == len(users) {
		return nil
	}
	slices.Sort(shared)
	return shared
}

// failbackNote returns a note for a standby group of different members that does not fail back to the first member,
// which may be the more reliable one. It returns nil unless failback changes the downtime by at least a factor of 1.1.
func (c *ambiguityCheck) failbackNote(node int) *model.Diagnostic {
	n := &c.sys.Nodes[node]
	if n.Kind != model.Standby {
		return nil
	}
	// Waiting describes the failover of a standby, and its field Switch is the time to promote a member.
	failsBack := n.Waiting.Returns
	switchesInstantly := n.Waiting.Switch == nil || n.Waiting.Switch.Mean() == 0
	if failsBack || switchesInstantly {
		return nil
	}
	declaredNames := map[string]bool{} // the declared names of the members
	for _, child := range n.Children {
		if member := &c.sys.Nodes[child]; member.Kind == model.Leaf {
			declaredNames[c.sys.Parts[member.Part].Template] = true
		} else {
			declaredNames[model.Unindexed(member.Name)] = true
		}
	}
	if len(declaredNames) == 1 {
		return nil
	}
	written, changed := c.downtimeWith(node, func(sys *model.System) {
		waiting := *sys.Nodes[node].Waiting // a copy, because the original system shares the pointer
		waiting.Returns = true
		sys.Nodes[node].Waiting = &waiting
	})
	if changed < 0 || max(written, changed) < 1.1*min(written, changed) { // unknownDowntime is negative
		return nil
	}
	return &model.Diagnostic{
		Code: "N305",
		Summary: fmt.Sprintf("%s does not fail back to %s after a failover. "+
			"With failback, its downtime would be %s per year, not %s.",
			c.quotedName(node), c.quotedName(n.Children[0]), quantity.Duration(changed), quantity.Duration(written)),
		Help: fmt.Sprintf("If it does fail back, add `returns` to %s.", c.quotedName(node)),
	}
}

// downtimeWith returns the yearly downtime of a node in seconds, as written and after a change to a copy of the system.
// changed is unknownDowntime if either is unknown, or if the node is never down as written.
func (c *ambiguityCheck) downtimeWith(node int, change func(*model.System)) (written, changed float64) {
	if c.asWritten == nil {
		downtime := c.downtime(c.sys, node)
		c.asWritten = &downtime
	}
	if *c.asWritten <= 0 {
		return 0, unknownDowntime
	}
	sys := *c.sys
	sys.Parts = slices.Clone(c.sys.Parts)
	sys.Nodes = slices.Clone(c.sys.Nodes)
	change(&sys)
	return *c.asWritten, c.downtime(&sys, node)
}

// downtime returns the yearly downtime of a node in seconds, or unknownDowntime.
func (c *ambiguityCheck) downtime(sys *model.System, node int) float64 {
	// Evaluate the node as the only reported system. The name is never shown.
	alone := *sys
	alone.Targets = []model.Target{{Name: "a reading", Kind: "system", Node: node}}
	alone.Requirements = nil
	results, _, err := analytic.Evaluate(c.ctx, &alone, analytic.Options{
		MaxNodes:  maxNodes,
		MaxStates: maxStates,
		LongRun:   true,
		Cache:     c.cache,
		Measures:  []model.Measure{model.Unavailability},
	})
	if err != nil || len(results) == 0 {
		return unknownDowntime
	}
	v, known := results[0].Find(model.Unavailability)
	if !known || v.Method != model.Exact {
		return unknownDowntime
	}
	return v.Value * model.Year
}

// sourceText returns the text at a position, or "" if it is unknown or spans several lines.
func (c *ambiguityCheck) sourceText(at model.Pos) string {
	text, known := c.texts[at.File]
	if !known || at.Line == 0 || at.EndLine != at.Line {
		return ""
	}
	lines := strings.SplitN(string(text), "\n", at.Line+1)
	// Lines and columns count from 1. The calls of min guard against a position beyond the end of the text.
	line := []rune(lines[min(at.Line, len(lines))-1])
	return string(line[min(at.Column-1, len(line)):min(at.EndColumn-1, len(line))])
}

// quotedName returns the name of a node in backticks, or "the group" if it has none.
func (c *ambiguityCheck) quotedName(node int) string {
	if name := c.sys.NameOf(node); name != "" {
		return "`" + name + "`"
	}
	return "the group"
}

// joinWithAnd joins names as "a, b and c".
func joinWithAnd(names []string) string {
	if last := len(names) - 1; last > 0 {
		return strings.Join(names[:last], ", ") + " and " + names[last]
	}
	return strings.Join(names, "")
}
