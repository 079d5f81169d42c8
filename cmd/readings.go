package cmd

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
)

// Limits of the work for ambiguity notes. They count work, not time, so that every machine prints the same notes.
const (
	maxGroupsChecked = 8  // groups that are looked at
	maxGroupMembers  = 20 // of one
	readingNodes     = 50_000
	readingStates    = 1_000
	maxPartsChecked  = 100_000 // parts within the members of all groups
)

// quickDetection is the longest detection time, in seconds, that is plausible for a pool behind a load balancer. With a
// longer one the author probably meant k-out-of-n.
const quickDetection = 3600

// ambiguityNotes looks for groups that are easily written with another meaning than intended, and notes the downtime
// under both readings where they differ much. It also extends the notes on copies in said.
func (p *program) ambiguityNotes(sys *model.System, said []model.Diagnostic) []model.Diagnostic {
	r := &ambiguityCheck{program: p, sys: sys, cache: new(analytic.Cache), extended: map[*model.Diagnostic]bool{}}
	var notes []model.Diagnostic
	looked := 0
	for node := range sys.Nodes {
		n := &sys.Nodes[node]
		for _, other := range []func(int) *model.Diagnostic{r.hiddenFailureNote, r.sharedPartsNote, r.failbackNote} {
			if looked == maxGroupsChecked || len(n.Children) < 2 || len(n.Children) > maxGroupMembers {
				break
			}
			if note := other(node); note != nil {
				note.Severity, note.Pos = model.Note, n.Pos
				notes = append(notes, *note)
			}
		}
		if note := r.copiesNote(node, said); note != nil && looked < maxGroupsChecked {
			r.addSharedDowntime(node, note)
		}
		if r.down != nil {
			looked++
			r.down = nil
		}
	}
	return notes
}

// An ambiguityCheck evaluates other readings of the groups of one system.
type ambiguityCheck struct {
	*program
	sys   *model.System
	cache *analytic.Cache
	down  *float64 // downtime of the group that is looked at; nil until it is asked for
	seen  int      // parts within members

	extended map[*model.Diagnostic]bool // notes on copies that already have their downtime
}

// hiddenFailureNote is for a pool whose members fail undetected for long. Requests to them are lost although enough
// members work, which k-out-of-n would not count.
func (r *ambiguityCheck) hiddenFailureNote(node int) *model.Diagnostic {
	n := &r.sys.Nodes[node]
	text, runs := strings.CutPrefix(r.sourceText(n.Pos), "runs ")
	hidden := func(child int) bool {
		return r.sys.Nodes[child].Kind == model.Leaf && slices.ContainsFunc(r.sys.Parts[r.sys.Nodes[child].Part].Modes, func(m model.Mode) bool {
			return m.Kind.Hidden() && m.Detect != nil && m.Detect.Mean() > quickDetection
		})
	}
	if n.Kind != model.Pool || n.K == len(n.Children) || !runs || !slices.ContainsFunc(n.Children, hidden) {
		return nil
	}
	down, other := r.downtimeWith(node, func(sys *model.System) { sys.Nodes[node].Kind = model.AtLeast })
	if other < 0 || other >= down/2 {
		return nil
	}
	return &model.Diagnostic{
		Code: "N303",
		Summary: fmt.Sprintf("`runs %s` keeps sending requests to a member that has failed but is not yet detected. "+
			"If only the number of working members matters, downtime is %s per year, not %s.",
			text, quantity.Duration(other), quantity.Duration(down)),
		Help: fmt.Sprintf("If the members are not behind a load balancer, write `needs %s` instead.", text),
	}
}

// sharedPartsNote is for a group whose members share components, which therefore have no redundancy.
func (r *ambiguityCheck) sharedPartsNote(node int) *model.Diagnostic {
	n := &r.sys.Nodes[node]
	shared := r.sharedParts(n)
	if shared == nil {
		return nil
	}
	down, other := r.downtimeWith(node, func(sys *model.System) {
		for _, part := range shared {
			p := &sys.Parts[part]
			p.Modes, p.Static, p.Automaton = nil, nil, model.NewAutomaton(nil)
		}
	})
	if other < 0 || other >= down/2 {
		return nil
	}
	names := lists.Map(shared, func(part int) string { return "`" + r.sys.Parts[part].Name + "`" })
	first := r.sys.Parts[shared[0]].Name
	who := joinWithAnd(lists.Map(n.Children, r.name))
	help := fmt.Sprintf("If each has its own, declare `component %s[%d]` and write `needs %[1]s[1]` in the first, "+
		"`needs %[1]s[2]` in the second.", first, len(n.Children))
	if of := lists.Unique(lists.Map(n.Children, func(child int) string { return model.Unindexed(r.sys.NameOf(child)) })); len(of) == 1 {
		who = "the copies of `" + of[0] + "`"
		help = fmt.Sprintf("If each copy has its own `%s`, declare it as a `component` that only the copies need.", first)
	}
	what := "is a single point of failure"
	if len(shared) > 1 {
		what = "are single points of failure"
	}
	return &model.Diagnostic{
		Code: "N304",
		Summary: fmt.Sprintf("%s %s, shared by %s. Without those failures, the group's downtime would be %s per year, not %s.",
			joinWithAnd(names), what, who, quantity.Duration(other), quantity.Duration(down)),
		Help: help,
	}
}

// copiesNote finds among said the note on the copies that are the members of a group, nil if there is none.
func (r *ambiguityCheck) copiesNote(node int, said []model.Diagnostic) *model.Diagnostic {
	n := &r.sys.Nodes[node]
	if len(n.Children) < 2 || len(n.Children) > maxGroupMembers || slices.ContainsFunc(n.Children, func(child int) bool {
		return r.sys.Nodes[child].Kind != model.Service || model.Unindexed(r.sys.Nodes[child].Name) != model.Unindexed(r.sys.Nodes[n.Children[0]].Name)
	}) {
		return nil
	}
	// Each copy lives in a domain of the same name, which is declared by the text that the note points to.
	name := r.sys.Nodes[n.Children[0]].Name
	for i := range said {
		d := &said[i]
		if d.Code != dsl.Copies || r.extended[d] {
			continue
		}
		for part := range r.sys.Parts {
			if p := &r.sys.Parts[part]; p.Kind == model.Domain && p.Name == name && startsWithin(p.Pos, d.Pos) {
				return d
			}
		}
	}
	return nil
}

// startsWithin reports whether inner starts inside outer.
func startsWithin(inner, outer model.Pos) bool {
	fromStart := cmp.Or(cmp.Compare(inner.Line, outer.Line), cmp.Compare(inner.Column, outer.Column))
	fromEnd := cmp.Or(cmp.Compare(inner.Line, outer.EndLine), cmp.Compare(inner.Column, outer.EndColumn))
	return inner.File == outer.File && fromStart >= 0 && fromEnd < 0
}

// addSharedDowntime adds to a note on copies their downtime if they shared their dependencies.
func (r *ambiguityCheck) addSharedDowntime(node int, note *model.Diagnostic) {
	copies := r.sys.Nodes[node].Children
	first := r.sys.Nodes[copies[0]].Children
	var needed []int // the dependencies of the first copy that the others now share
	down, other := r.downtimeWith(node, func(sys *model.System) {
		for _, copied := range copies[1:] {
			own := slices.Clone(sys.Nodes[copied].Children)
			for i, child := range own {
				c := &sys.Nodes[child]
				run := c.Kind == model.Pool && c.Name == "" || c.Kind == model.Leaf && sys.Parts[c.Part].Kind != model.Component
				if !run && len(own) == len(first) && child != first[i] {
					own[i] = first[i]
					if !slices.Contains(needed, first[i]) {
						needed = append(needed, first[i])
					}
				}
			}
			sys.Nodes[copied].Children = own
		}
	})
	if len(needed) == 0 || other < 2*down {
		return
	}
	what := "all their dependencies"
	if name := r.declaredName(needed[0]); len(needed) == 1 && name != "" {
		what = "one `" + name + "`"
	}
	r.extended[note] = true
	note.Summary += fmt.Sprintf(" If they actually share %s, their downtime is %s per year, not %s.",
		what, quantity.Duration(other), quantity.Duration(down))
	note.Help = r.sharingHelp(needed)
}

// sharingHelp says how to make copies share one of the given dependencies, preferably a component.
func (r *ambiguityCheck) sharingHelp(needed []int) string {
	for _, node := range needed {
		if name := r.declaredName(node); name != "" && r.sys.Nodes[node].Kind == model.Leaf {
			return fmt.Sprintf("To share `%s`, declare it as `external %[1]s { ... }`.", name)
		}
	}
	for _, node := range needed {
		if name := r.declaredName(node); name != "" {
			return fmt.Sprintf("To share `%s`, also refer to it outside the copies, such as `system shared = %[1]s`.", name)
		}
	}
	return "To share a dependency, make it a service that something outside the copies also needs."
}

// declaredName returns the name under which a node is declared, without the copies around it. It is "" for an
// expression or a replica, which have no declaration of their own.
func (r *ambiguityCheck) declaredName(node int) string {
	n := &r.sys.Nodes[node]
	name := n.Name
	if n.Kind == model.Leaf && r.sys.Parts[n.Part].Group == "" {
		name = r.sys.Parts[n.Part].Template
	}
	return name[strings.LastIndex(name, ".")+1:]
}

// sharedParts lists the components whose failure alone takes down too many members of a group. It is nil if all
// components are such.
func (r *ambiguityCheck) sharedParts(n *model.Node) []int {
	k := n.K
	switch {
	case n.Kind == model.Standby:
		k = max(k, 1)
	case n.Kind != model.AtLeast && n.Kind != model.Pool:
		return nil
	}
	if k >= len(n.Children) || !slices.ContainsFunc(n.Children, func(child int) bool { return r.sys.Nodes[child].Kind != model.Leaf }) {
		return nil
	}
	users := map[int]int{}
	for _, child := range n.Children {
		if r.seen > maxPartsChecked {
			return nil
		}
		inside := lists.Unique(r.sys.Inside(child))
		r.seen += len(inside)
		for _, part := range inside {
			users[part]++
		}
	}
	var shared []int
	for part, count := range users {
		p := &r.sys.Parts[part]
		hit := slices.ContainsFunc(r.sys.Shocks, func(s model.Shock) bool { return slices.Contains(s.Parts, part) })
		if count > len(n.Children)-k && p.Kind == model.Component && p.Group == "" && !hit && (len(p.Modes) > 0 || p.Static != nil) {
			shared = append(shared, part)
		}
	}
	if len(shared) == len(users) { // W136 says so
		return nil
	}
	slices.Sort(shared)
	return shared
}

// failbackNote is for a standby of different members that does not fail back to the first, which may be the better one.
func (r *ambiguityCheck) failbackNote(node int) *model.Diagnostic {
	n := &r.sys.Nodes[node]
	if n.Kind != model.Standby || n.Waiting.Returns || n.Waiting.Switch == nil || n.Waiting.Switch.Mean() == 0 {
		return nil
	}
	names := lists.Unique(lists.Map(n.Children, func(child int) string {
		if c := &r.sys.Nodes[child]; c.Kind != model.Leaf {
			return model.Unindexed(c.Name)
		}
		return r.sys.Parts[r.sys.Nodes[child].Part].Template
	}))
	if len(names) == 1 {
		return nil
	}
	down, other := r.downtimeWith(node, func(sys *model.System) {
		waiting := *sys.Nodes[node].Waiting
		waiting.Returns = true
		sys.Nodes[node].Waiting = &waiting
	})
	if other < 0 || max(down, other) < 1.1*min(down, other) {
		return nil
	}
	return &model.Diagnostic{
		Code: "N305",
		Summary: fmt.Sprintf("%s does not fail back to %s after a failover. "+
			"With failback, its downtime would be %s per year, not %s.",
			r.name(node), r.name(n.Children[0]), quantity.Duration(other), quantity.Duration(down)),
		Help: fmt.Sprintf("If it does fail back, add `returns` to %s.", r.name(node)),
	}
}

// downtimeWith returns the yearly downtime of a node in seconds, before and after a change of the system. The second is
// -1 if either has no quick exact answer.
func (r *ambiguityCheck) downtimeWith(node int, change func(*model.System)) (down, other float64) {
	if r.down == nil {
		down := r.downtime(r.sys, node)
		r.down = &down
	}
	if *r.down <= 0 {
		return 0, -1
	}
	changed := *r.sys
	changed.Parts, changed.Nodes = slices.Clone(r.sys.Parts), slices.Clone(r.sys.Nodes)
	change(&changed)
	return *r.down, r.downtime(&changed, node)
}

// downtime returns the yearly downtime of a node in seconds, -1 if it has no quick exact answer.
func (r *ambiguityCheck) downtime(sys *model.System, node int) float64 {
	own := *sys
	own.Targets = []model.Target{{Name: "a reading", Kind: "system", Node: node}}
	own.Requirements = nil
	results, _, err := analytic.Evaluate(r.ctx, &own, analytic.Options{
		MaxNodes: readingNodes, MaxStates: readingStates, LongRun: true, Cache: r.cache, Measures: []model.Measure{model.Unavailability},
	})
	if err != nil || len(results) == 0 {
		return -1
	}
	v, known := results[0].Find(model.Unavailability)
	if !known || v.Method != model.Exact {
		return -1
	}
	return v.Value * model.Year
}

// sourceText returns the text at a position within one line, "" if there is none.
func (r *ambiguityCheck) sourceText(at model.Pos) string {
	text, known := r.sources[at.File]
	if !known || at.Line == 0 || at.EndLine != at.Line {
		return ""
	}
	lines := strings.SplitN(string(text), "\n", at.Line+1)
	line := []rune(lines[min(at.Line, len(lines))-1])
	return string(line[min(at.Column-1, len(line)):min(at.EndColumn-1, len(line))])
}

func (r *ambiguityCheck) name(node int) string {
	if name := r.sys.NameOf(node); name != "" {
		return "`" + name + "`"
	}
	return "the group"
}

// joinWithAnd joins names for a sentence.
func joinWithAnd(names []string) string {
	if last := len(names) - 1; last > 0 {
		return strings.Join(names[:last], ", ") + " and " + names[last]
	}
	return strings.Join(names, "")
}
