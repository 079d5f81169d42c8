package graph

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/quantity"
	"nines/model"
)

// A builder turns a Subject, which is a model with its results, into a Graph. All kinds of diagram (views) share it.
//
// Its methods deal with two kinds of node. A model node is an index into System.Nodes, and a graph node is an index
// into g.Nodes. A part is a component, a failure domain or anything else that can fail, as an index into System.Parts.
// An array is a set of parts whose names differ only in their index, such as web[1] and web[2].
type builder struct {
	*Subject
	g     *Graph
	index map[string]int // graph nodes by ID
	edges map[Edge]bool  // the edges of g

	before     *model.Evaluation // with nothing down
	after      *model.Evaluation // with the failed parts down, once detection, promotions and elections are over
	conditions []model.Condition // of each part, including the effects of failed domains

	results map[int][]int       // by model node, indexes into Results
	arrays  map[arrayKey][]int  // the parts in each array
	alike   [][]int             // for each part, the members of its array that have the same dependents
	crews   map[int]*model.Crew // by part, its first repair crew
	shares  map[event][]float64 // each cause's share of the downtime, by index into Explanations
	singles map[event]bool      // single points of failure
}

// An arrayKey identifies an array of parts.
type arrayKey struct {
	name string // without the index
	kind model.PartKind
}

// An event identifies a cause of downtime by what failed, such as "pg", and the kind of cause, such as "component".
type event struct{ name, cause string }

// newBuilder returns a builder for the architecture graph of the model in s. The graph starts empty. It evaluates
// s.System twice: with everything up, and with the parts in s.Down failed. It returns an error if those failures leave
// a dependency cycle without a stable state.
func newBuilder(s *Subject) (*builder, error) {
	b := &builder{Subject: s, g: &Graph{Failed: len(s.Down) > 0}, index: map[string]int{}, edges: map[Edge]bool{}}
	b.buildIndexes()
	// The Budget of an explanation lists the causes of downtime. Its At is the end of the mission, or 0.
	hasCauses := slices.ContainsFunc(s.Explanations, func(x model.Explanation) bool { return len(x.Budget) > 0 })
	b.g.Heat = hasCauses && !b.g.Failed
	b.g.AtMissionEnd = slices.ContainsFunc(s.Explanations, func(x model.Explanation) bool { return x.At > 0 })

	ownConditions := make([]model.Condition, len(s.System.Parts)) // without the effects of failed domains
	for _, p := range s.Down {
		ownConditions[p] = model.Down
	}
	b.conditions = s.System.Effective(ownConditions, nil)
	structure := model.NewStructure(s.System.Settled()) // as it is once detection, failovers and elections are over
	live := make([]int, len(s.System.Deploys))          // all 0, because no bad deploy is live
	b.before = structure.Evaluate(model.Snapshot{Conditions: make([]model.Condition, len(ownConditions)), Live: live})
	b.after = structure.Evaluate(model.Snapshot{Conditions: ownConditions, Live: live})
	// Shares fails for a dependency cycle that has no stable state. Find that out now, so that no view has to.
	for i := range s.System.Nodes {
		if _, err := b.after.Shares(i); err != nil {
			return nil, err
		}
	}
	return b, nil
}

// buildIndexes fills the builder's lookup tables, from results to singles. Without them, building a graph would take
// quadratic time.
func (b *builder) buildIndexes() {
	b.results = map[int][]int{}
	for k := range b.Results {
		node := b.System.Original(b.Results[k].Target.Node) // not one of its copies for each priority of requests
		b.results[node] = append(b.results[node], k)
	}

	b.arrays = map[arrayKey][]int{}
	for i := range b.System.Parts {
		p := &b.System.Parts[i]
		key := arrayKey{name: model.Array(p.Name), kind: p.Kind}
		b.arrays[key] = append(b.arrays[key], i)
	}
	b.findAlike()

	b.crews = map[int]*model.Crew{}
	for k := range b.System.Crews {
		for _, part := range b.System.Crews[k].Parts {
			if b.crews[part] == nil {
				b.crews[part] = &b.System.Crews[k]
			}
		}
	}

	b.shares = map[event][]float64{}
	b.singles = map[event]bool{}
	for i := range b.Explanations {
		for _, c := range b.Explanations[i].Budget {
			e := event{name: c.Name, cause: c.Cause}
			if b.shares[e] == nil {
				b.shares[e] = make([]float64, len(b.Explanations))
			}
			b.shares[e][i] += c.Share
		}
		for _, s := range b.Explanations[i].Singles {
			b.singles[event{name: s.Name, cause: s.Cause}] = true
		}
	}
}

// node returns the index of the graph node with the given ID, and whether it had to be created.
func (b *builder) node(id string, kind Kind) (index int, created bool) {
	if i, ok := b.index[id]; ok {
		return i, false
	}
	i := len(b.g.Nodes)
	b.index[id] = i
	b.g.Nodes = append(b.g.Nodes, Node{ID: id, Name: id, Kind: kind, Parent: -1})
	return i, true
}

// partNames returns the name of each of the parts.
func (b *builder) partNames(parts []int) []string {
	var names []string
	for _, p := range parts {
		names = append(names, b.System.Parts[p].Name)
	}
	return names
}

// partsOf returns the index of the part that each leaf node refers to.
func (b *builder) partsOf(leaves []int) []int {
	var parts []int
	for _, leaf := range leaves {
		parts = append(parts, b.System.Nodes[leaf].Part)
	}
	return parts
}

// countUp returns how many of the parts with the given indexes are up when the parts in b.Down have failed. A part in
// a failed failure domain is not up.
func (b *builder) countUp(parts []int) int {
	up := 0
	for _, p := range parts {
		if b.conditions[p] == model.Up {
			up++
		}
	}
	return up
}

// stateOf returns Down if up is false, Degraded if only full is false, and otherwise Up. full says whether a node is
// at full strength.
func stateOf(up, full bool) State {
	switch {
	case !up:
		return Down
	case !full:
		return Degraded
	}
	return Up
}

// describeResult sets the state of graph node i from a model node. Given the failed parts, it is down if no request
// succeeds, and degraded if fewer succeed than usual or it is not at full strength.
//
// If the model node is a service or system with results, describeResult also adds lines with its availability and
// yearly downtime. For a system without repair, it gives the availability at the end of the mission.
func (b *builder) describeResult(i, node int) {
	g := &b.g.Nodes[i]
	for _, k := range b.results[node] {
		r := &b.Results[k]
		// An explanation with At > 0 is about a mission. Its Down is the probability of being down at the end.
		mission := slices.IndexFunc(b.Explanations, func(x model.Explanation) bool {
			return x.At > 0 && x.Target.Name == r.Target.Name
		})
		if mission >= 0 {
			g.Lines = append(g.Lines, availabilityText(b.Explanations[mission].Down))
		} else if u, ok := r.Find(model.Unavailability); ok {
			g.down = u.Value
			availability := availabilityText(u.Value)
			downtime := quantity.ProseDuration(u.Value*r.Target.Year()) + " downtime per year"
			if u.Method != model.Exact {
				availability = quantity.Approx(availability)
				downtime = quantity.Approx(downtime)
			}
			g.Lines = append(g.Lines, availability, downtime)
		}
	}
	// OK is the share of requests that succeed. Full means that no fallback is in use and nothing is degraded.
	shares, _ := b.after.Shares(node)  // newBuilder has checked for errors
	normal, _ := b.before.Shares(node) // below 100 % if some requests always fail
	full, _ := b.after.Full(node)
	asUsual := full && shares.OK >= normal.OK
	g.State = stateOf(shares.OK > 0, asUsual)
}

// describeParts fills node g with the availability, state and share of the downtime of the identical parts that it
// represents. The node is down if no part is up, and degraded if only some are. The availability is that of the first
// part by itself. It is left out if it is unknown or varies over the week, and for a failure domain that never fails.
func (b *builder) describeParts(g *Node, parts []int) {
	first := &b.System.Parts[parts[0]]
	// A part fails either by its failure modes or with a fixed probability (Static).
	neverFails := first.Kind == model.Domain && len(first.Modes) == 0 && first.Static == nil
	// Own is the unavailability from the failures of the part alone. Weekly means that its repair depends on the time
	// of the week.
	if down, known := b.Own(parts[0]); known && !neverFails && !first.Weekly() {
		g.Lines = append(g.Lines, availabilityText(down))
	}
	up := b.countUp(parts)
	g.State = stateOf(up > 0, up == len(parts))
	var events []event
	for _, part := range parts {
		p := &b.System.Parts[part]
		events = append(events, withDetection(p.Name, p.Kind.Cause())...)
	}
	b.attribute(g, events...)
}

// describeMembers returns a text such as "vm × 3" if the parts all have the same declared name (Template).
// Otherwise it lists their names.
func (b *builder) describeMembers(parts []int) string {
	templates := map[string]bool{}
	for _, p := range parts {
		templates[b.System.Parts[p].Template] = true
	}
	if len(templates) == 1 {
		return membersText(b.System.Parts[parts[0]].Template, 0, len(parts)) // 0 omits how many are needed
	}
	return strings.Join(b.partNames(parts), ", ")
}

// maintenanceLines returns lines of text that name a part's repair crew and the scheduled maintenance that takes it out
// of service.
func (b *builder) maintenanceLines(part int) []string {
	var lines []string
	if c := b.crews[part]; c != nil {
		lines = append(lines, fmt.Sprintf("repair crew: %s × %d", c.Name, c.Size))
	}
	for _, m := range b.System.Maintenances {
		// An inspection takes nothing out of service. Takes lists the parts that the maintenance works on.
		if !m.Inspects && slices.Contains(m.Takes, part) {
			lines = append(lines, "maintenance: "+m.Name)
		}
	}
	return lines
}

// downText returns a suffix such as ", 2 down" that counts the failed leaf nodes, or "" if all are up.
func (b *builder) downText(leaves []int) string {
	if down := len(leaves) - b.countUp(b.partsOf(leaves)); down > 0 {
		return fmt.Sprintf(", %d down", down)
	}
	return ""
}

// availabilityText formats the availability for unavailability u, as a percentage and a number of nines.
func availabilityText(u float64) string {
	text := quantity.ShortShare(model.ProbOf(u).Not()) // 1 - u, without losing the digits of a tiny u
	if u > 0 && u < 1 {
		text += " · " + quantity.Nines(-math.Log10(u)) + " nines"
	}
	return text
}

// membersText describes n identical components of which k are needed, such as "vm × 3, 2 needed".
func membersText(name string, k, n int) string {
	return fmt.Sprintf("%s × %d", name, n) + neededText(k, n)
}

// neededText returns a suffix such as ", 2 needed" for k out of n members. It is empty if k is 0 or all are needed.
func neededText(k, n int) string {
	if k == 0 || k >= n {
		return ""
	}
	return fmt.Sprintf(", %d needed", k)
}

// failureEvents returns two causes of downtime for each of the parts: its failures as a component, and the time that
// they go undetected.
func (b *builder) failureEvents(parts []int) []event {
	var events []event
	for _, part := range parts {
		events = append(events, withDetection(b.System.Parts[part].Name, "component")...)
	}
	return events
}

// failoverEvents returns the causes of downtime that belong to a group's failovers, including the time to detection.
func failoverEvents(group string) []event { return withDetection(group, "takeover") }

// withDetection returns a cause of downtime followed by the separate cause for the time that it goes undetected.
func withDetection(name, cause string) []event {
	return []event{{name: name, cause: cause}, {name: name + model.DetectionSuffix, cause: cause}}
}
