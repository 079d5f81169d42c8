package graph

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// This file assigns the causes of downtime to boxes, and marks the few boxes that cause the most.

// Shares of the downtime.
const (
	minMarked = 0.05 // a box that causes less is never marked
	minShare  = 0.01 // the smallest share that is worth mentioning
)

// maxMarked is the most boxes that are marked as the largest causes by their own share.
const maxMarked = 4

func (b *builder) isSimulated() bool { return slices.ContainsFunc(b.causes, model.Cost.Simulated) }

// levelShares gives replicas the mean of their shares if the simulation cannot tell them apart. Those are the replicas
// that share a row in the table of causes.
func (b *builder) levelShares() {
	measured, _ := judge.SplitStandIns(summary.ShownCauses(b.System, b.Explanations[0].Result))
	rows, _ := judge.Causes(measured, true /* list all */)
	for _, row := range rows {
		if row.Cause == model.MaintenanceCause { // It has one row, whatever its shares are.
			continue
		}
		mean := row.Share / float64(len(row.Entries))
		for _, c := range row.Entries {
			b.shares[eventOfCost(c)] += mean - c.Share
		}
	}
}

// assignCauses records that box also represents the given causes of downtime. It sets box.Share to the share of the
// downtime that all its causes have together.
func (b *builder) assignCauses(box *Node, events ...event) {
	box.events = lists.Unique(slices.Concat(box.events, events))
	box.Share = b.shareOf(box.events)
}

// shareOf returns the share of the downtime that the given causes have together.
func (b *builder) shareOf(events []event) float64 {
	share := 0.0
	for _, e := range events {
		share += b.shares[e]
	}
	return share
}

// assignToHolders gives each cause to the box that represents what it acts on. For example, the box of db gets the
// failures of its members, its restores and the timeouts of calls to it. A cause that acts on several boxes stays
// unassigned. If there are several boxes, only those in candidates count.
func (b *builder) assignToHolders(g *Graph, causes []model.Cost, candidates []int) {
	holders := holdersIn(g)
	isCandidate := make([]bool, len(g.Nodes))
	for _, i := range candidates {
		isCandidate[i] = true
	}
	events := make([][]event, len(g.Nodes))
	for _, c := range causes {
		subjects := b.subjectsOf(eventOfCost(c))
		boxes := holders.of(subjects)
		if len(boxes) > 1 {
			boxes = slices.DeleteFunc(boxes, func(i int) bool { return !isCandidate[i] })
		}
		if len(subjects) > 1 && len(boxes) > 1 {
			continue
		}
		for _, i := range boxes {
			events[i] = append(events[i], eventOfCost(c))
		}
	}
	for i := range g.Nodes {
		b.assignCauses(&g.Nodes[i], events[i]...)
	}
}

// eventOfCost returns the cause of downtime that c is about.
func eventOfCost(c model.Cost) event { return event{name: c.Name, cause: c.Cause} }

// noteDeploys adds a sentence about the bad deploys if they are spread over many services. They are then one large
// cause, which many small shares would hide.
func (b *builder) noteDeploys(g *Graph) {
	const minServices = 3
	share := 0.0
	services := map[string]bool{}
	for _, c := range b.causes {
		if e := eventOfCost(c); isBadDeploy(e) {
			share += b.shares[e]
			service := b.subjectsOf(e)[0]
			services[model.Unindexed(service)] = true
		}
	}
	if len(services) < minServices || share < minMarked {
		return
	}
	g.addNote(fmt.Sprintf("Bad deploys of %d services together cause %s.", len(services), b.shareText(share)))
}

func isBadDeploy(e event) bool {
	return e.cause == model.DeploysCause && !model.ParseName(e.name).Drops
}

// undrawnCauses returns the causes of downtime that no node of g represents.
func (b *builder) undrawnCauses(g *Graph) []model.Cost {
	shown := map[event]bool{}
	for i := range g.Nodes {
		for _, e := range g.Nodes[i].events {
			shown[e] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(b.causes), func(c model.Cost) bool { return shown[eventOfCost(c)] })
}

// boxesFor returns boxes for the given causes, the largest first. The causes that have the same declaration share a
// box, as do copies with equal shares.
func (b *builder) boxesFor(causes []model.Cost) []Node {
	causes = slices.Clone(causes)
	for i, c := range causes {
		causes[i].Share = b.shares[eventOfCost(c)]
	}
	slices.SortStableFunc(causes, func(x, y model.Cost) int { return cmp.Compare(y.Share, x.Share) })
	rows, rest := judge.Causes(causes, true /* list all */)
	// Each cause in the rest is tiny, but together they can be large.
	for _, entries := range lists.Group(rest.Entries, func(c model.Cost) string { return model.Unindexed(b.nameOf(c)) }) {
		rows = append(rows, judge.Cause{Entries: entries})
	}
	var boxes []Node
	boxKey := func(row judge.Cause) string {
		if row.Cause == model.DomainCause && row.Share >= minShare { // Zones stay together, even if their shares differ.
			return "domain " + model.Unindexed(b.nameOf(row.Cost))
		}
		return b.rowName(row)
	}
	for _, group := range lists.Group(rows, boxKey) {
		name := b.rowName(judge.Sum(group))
		box := Node{ID: "cause " + name, Name: b.labels.Label(name), Kind: Part, Parent: noParent}
		var events []event
		for _, c := range judge.Sum(group).Entries {
			events = append(events, eventOfCost(c))
			box.inAllCopies = append(box.inAllCopies, b.nameOf(c))
		}
		box.inAllCopies = lists.Unique(box.inAllCopies)
		if strings.Count(name, "..") > 1 && len(box.inAllCopies) > 1 { // such as region[1..3].zone[1..2]
			box.Name = membersText(b.arrayLabel(box.inAllCopies[0], ""), len(box.inAllCopies))
		}
		b.assignCauses(&box, events...)
		if events[0].cause == model.DomainCause {
			box.Kind = Domain
		} else {
			box.Lines = kindsOf(events)
		}
		boxes = append(boxes, box)
	}
	slices.SortStableFunc(boxes, func(x, y Node) int { return cmp.Compare(float32(y.Share), float32(x.Share)) })
	return boxes
}

// nameOf returns the name of the declaration that a cause comes from.
func (b *builder) nameOf(c model.Cost) string {
	name, _ := model.Event{Name: c.Name, Cause: c.Cause}.NameAndKind()
	switch {
	case hasOwnDeclaration(c):
		return model.MaintenanceOfSlot(name)
	case c.Cause == model.ShockCause, c.Cause == model.SharedCause, c.Cause == model.StartCause:
		return name
	}
	return jointName(b.subjectsOf(eventOfCost(c)))
}

// rowName is like nameOf for all causes in a row.
func (b *builder) rowName(row judge.Cause) string {
	var names []string
	for _, c := range row.Entries {
		names = append(names, b.nameOf(c))
	}
	return jointName(names)
}

// jointName names several things at once, as in "zone[1..3]" or "db, cache".
func jointName(names []string) string {
	const maxListed = 3
	names = lists.Unique(names)
	if len(names) == 1 || len(lists.UniqueBy(names, indexShape)) > 1 {
		return lists.Join(names, maxListed)
	}
	return subsetName(model.Unindexed(names[0]), names)
}

// indexShape returns the same text for names that differ only in their indexes.
func indexShape(name string) string {
	return fmt.Sprint(model.Unindexed(name), strings.Count(name, "["))
}

// kindsOf returns the kinds of the causes in words, such as "bad deploys".
func kindsOf(events []event) []string {
	var kinds []string
	for _, e := range events {
		e.name = model.Event{Name: e.name}.Subject()
		if _, kind := (model.Event{Name: e.name, Cause: e.cause}).NameAndKind(); kind != "" {
			kinds = append(kinds, kind)
		} else if e.cause == model.RecoveryCause {
			kinds = append(kinds, "recovery of its callers")
		}
	}
	return lists.Unique(kinds)
}

// markLargestCauses marks the boxes of g that cause the most downtime, and adds a line for each large share. If one
// of the largest causes is among others, the causes without a box, it calls add to put a box for it into g. It returns
// the boxes that the remaining causes would need.
func (b *builder) markLargestCauses(g *Graph, others []model.Cost, add func(Node) bool) (rest []Node) {
	boxes := b.boxesFor(others)
	jointShares := map[int]float64{}
	for _, replicas := range lists.Group(lists.Indexes(len(g.Nodes)), g.replicaKey) {
		var joint Node
		for _, i := range replicas {
			joint.Share += g.Nodes[i].Share
		}
		for _, i := range replicas {
			jointShares[i] = joint.Share
		}
	}
	threshold := b.markedFrom(slices.Concat(boxes, g.Nodes))
	for _, box := range boxes {
		if box.Share < threshold || !add(box) {
			rest = append(rest, box)
		}
	}
	totals := b.totalsOfCopies(g)
	smallestTotal := 1.0       // among the boxes that are marked by their own share
	smallestShown := minMarked // Every larger share is shown too.
	for i, n := range g.Nodes {
		if jointShares[i] >= minMarked && n.Share >= minShare {
			smallestShown = min(smallestShown, n.Share)
		}
		if n.Share >= threshold {
			smallestTotal = min(smallestTotal, max(n.Share, totals[i]))
		}
	}
	if smallestShown < minMarked { // Beside a small share, a block without one would look harmless.
		smallestShown = minShare
	}
	children := g.Inside()
	for i := range g.Nodes {
		n := &g.Nodes[i]
		isLargeTogether := n.Share < threshold && float32(totals[i]) > float32(smallestTotal)
		if n.Share < smallestShown && !isLargeTogether {
			continue
		}
		n.Marked = n.Share >= threshold || isLargeTogether
		n.shareLine = "causes " + b.shareText(n.Share)
		if children[i] != nil { // without the shares of its contents
			n.shareLine = "itself " + n.shareLine
		}
		n.Lines = append(slices.Clip(n.Lines), n.shareLine)
		if isLargeTogether || g.Sideways && n.Marked && totals[i] >= n.Share+minShare {
			n.Lines = append(n.Lines, "all copies: "+b.shareText(totals[i]))
		}
		if n.Marked {
			n.findings = append(slices.Clip(n.findings), b.shareText(n.Share))
		}
		if kind := b.mainKind(n); kind != "" && n.Marked && (n.Kind == Service || n.Kind == Group && g.Sideways) && !g.Nested {
			n.addFinding("mostly " + kind)
		}
		for _, e := range n.events {
			if trigger := b.triggers[e]; trigger != "" && n.Marked && b.shares[e] > n.Share/2 {
				n.Lines = append(n.Lines, trigger)
			}
		}
		if b.showsOtherServices() && !g.Sideways {
			n.shareOf = b.labels.Label(b.Explanations[0].Target.Name)
		}
	}
	return rest
}

// totalsOfCopies returns the share that each box of g has together with its copies. It leaves out the
// boxes whose own share is not worth mentioning.
func (b *builder) totalsOfCopies(g *Graph) map[int]float64 {
	declaration := func(i int) string { return model.Unindexed(g.Nodes[i].ID) }
	totals := map[int]float64{}
	for _, copies := range lists.Group(lists.Indexes(len(g.Nodes)), declaration) {
		var events []event
		for _, i := range copies {
			events = append(events, g.Nodes[i].events...)
		}
		total := b.shareOf(lists.Unique(events))
		for _, i := range copies {
			if g.Nodes[i].Share >= minShare {
				totals[i] = total
			}
		}
	}
	return totals
}

// mainKind returns the kind of cause, such as "bad deploys", that makes up most of the share of a box, or "".
func (b *builder) mainKind(box *Node) string {
	kindOf := func(e event) string { return strings.Join(kindsOf([]event{e}), "") }
	for _, same := range lists.Group(box.events, kindOf) {
		if b.shareOf(same) > box.Share/2 && same[0].cause != model.ItselfCause {
			return kindOf(same[0])
		}
	}
	return ""
}

// replicaKey is the same for the blocks of the replicas of a component, which show their shares if they are large together.
func (g *Graph) replicaKey(i int) string {
	if g.Sideways {
		return model.Unindexed(g.Nodes[i].ID)
	}
	return fmt.Sprint(i)
}

// showsOtherServices reports whether the diagram has a target that the explained service does not depend on.
func (b *builder) showsOtherServices() bool {
	below := b.System.Below(b.Explanations[0].Target.Node)
	return slices.ContainsFunc(b.Targets, func(t model.Target) bool { return !below[t.Node] && b.operations[t.Node] == "" })
}

// markedFrom returns the smallest share with which one of the boxes is marked. It is above 1 if no box stands out.
// Boxes with nearly equal shares are marked together or not at all.
func (b *builder) markedFrom(boxes []Node) float64 {
	const none = 2.0
	nearlyEqual := 1.02
	if b.isSimulated() {
		nearlyEqual = 1.1 // simulated shares of equal causes often differ by several percent
	}
	shares := make([]float64, len(boxes), len(boxes)+maxMarked+1)
	for i, box := range boxes {
		shares[i] = box.Share
	}
	slices.Sort(shares)
	slices.Reverse(shares)
	shares = shares[:cap(shares)] // pads the list with zeros
	for k := maxMarked - 1; k >= 0; k-- {
		if shares[k] >= minMarked && shares[k] > nearlyEqual*shares[k+1] {
			return shares[k]
		}
	}
	return none
}

// noteCauses adds a sentence about the causes in boxes to the note of g, if their total share is at least minShare. It
// begins with lead, names the two largest causes, and counts the others.
func (b *builder) noteCauses(g *Graph, lead string, boxes []Node) {
	var names []string
	var events []event
	for _, box := range boxes {
		name := box.Name
		if len(box.Lines) > 0 {
			opening := " ("
			if open, isClosed := strings.CutSuffix(name, ")"); isClosed {
				name, opening = open, ", "
			}
			name += opening + strings.Join(box.Lines, ", ") + ")"
		}
		names = append(names, name)
		events = append(events, box.events...)
	}
	share := b.shareOf(events)
	if share < minShare {
		return
	}
	isAsLarge := func(n Node) bool { return n.Share >= boxes[0].Share }
	if g.Finding == "" && boxes[0].Share >= judge.LargeShare && !slices.ContainsFunc(g.Nodes, isAsLarge) {
		g.Finding = fmt.Sprintf("%s causes %s, which is more than any box.", names[0], b.shareText(boxes[0].Share))
	}
	const maxNames = 2
	text := strings.Join(names, " and ")
	if len(names) > maxNames {
		text = fmt.Sprintf("%s and %d more", strings.Join(names[:maxNames], ", "), len(names)-maxNames)
	}
	g.addNote(fmt.Sprintf("%s (%s): %s.", lead, b.shareText(share), text))
}

// withoutBox begins the note on the causes of downtime that no box represents.
const withoutBox = "Causes without a box of their own"

// shareText writes a share of the downtime with two digits, as in "12 % of downtime". A simulated share has no
// decimals.
func (b *builder) shareText(share float64) string {
	text := fmt.Sprintf("%.0f %% of %s", 100*share, b.graph.Caused)
	if share < 0.0995 && !b.isSimulated() {
		text = fmt.Sprintf("%.1f %% of %s", 100*share, b.graph.Caused)
	}
	return text
}

// finish completes a dependency graph or a graph of failure domains, once it has all its nodes. add puts a further box
// into the graph, and reports whether it has a place there.
func (b *builder) finish(add func(Node) bool) {
	g := b.graph
	b.markPromoted(g)
	b.noteDeploys(g)
	others := b.undrawnCauses(g)
	b.foldCopies()
	b.nameBoxes(g)
	rest := b.markLargestCauses(g, others, add)
	showsTotal := func(n Node) bool { return n.Share >= minMarked && g.outermostCopy(n.Parent) != noParent }
	if slices.ContainsFunc(g.Nodes, showsTotal) {
		g.addNote("A share in a repeated frame is the total of its copies.")
	}
	b.noteCauses(g, withoutBox, rest)
}
