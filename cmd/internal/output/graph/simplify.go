package graph

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"nines/cmd/internal/words/lists"
	"nines/model"
)

// Brief returns a copy of the graph whose nodes have at most the given number of details below their names, apart
// from their findings.
func (g *Graph) Brief(lines int) *Graph {
	out := *g
	out.Nodes = slices.Clone(g.Nodes)
	for i := range out.Nodes {
		n := &out.Nodes[i]
		details := slices.DeleteFunc(slices.Clone(n.Lines[:min(lines, len(n.Lines))]), func(line string) bool {
			return line == n.shareLine || slices.Contains(n.findings, line)
		})
		n.Lines = append(details, n.findings...)
	}
	return &out
}

// Narrowed returns a copy of the graph in which details are broken in two if they are much wider than their names.
func (g *Graph) Narrowed(measure Measure) *Graph {
	const minBroken = 85
	out := *g
	out.Nodes = slices.Clone(g.Nodes)
	for i, n := range g.Nodes {
		out.Nodes[i].Lines = nil
		room := max(minBroken, measure.nameWidth(n.Name))
		for _, line := range n.Lines {
			pieces := []string{line}
			if measure.detailWidth(line) > room && line != n.Loss {
				pieces = halves(line)
			}
			out.Nodes[i].Lines = append(out.Nodes[i].Lines, pieces...)
		}
	}
	return &out
}

// halves breaks a line near its middle, after a comma or before a word, so that "99 %" and "vm × 3" stay whole.
func halves(line string) []string {
	best := []string{line}
	longer := len(line)
	for i, r := range line {
		if i < 2 || line[i-1] != ' ' {
			continue
		}
		canBreak := line[i-2] == ',' || unicode.IsLetter(r) && !unicode.IsDigit(rune(line[i-2]))
		if length := max(i, len(line)-i); canBreak && length < longer {
			best = []string{line[:i-1], line[i:]}
			longer = length
		}
	}
	return best
}

// WithCopiesClosed returns a copy of the graph in which a frame is a single box if its contents are all in one state
// and another frame shows them, as with a failed region or a standby region. A nested graph stays as it is.
func (g *Graph) WithCopiesClosed() *Graph {
	out := *g
	out.Nodes = slices.Clone(g.Nodes)
	children := g.Inside()
	kept := map[int]bool{}
	var frames []int
	// The contents of a frame are more or less worth showing.
	const allDown, allUp, mixed = 0, 1, 2
	interest := map[int]int{}
	for i, n := range g.Nodes {
		kept[i] = true
		if g.Nested || children[i] == nil || n.original == "" {
			continue
		}
		frames = append(frames, i)
		interest[i] = allUp
		if n.State == Down {
			interest[i] = allDown
		}
		for _, k := range withContents(children, i)[1:] {
			if inner := &g.Nodes[k]; inner.Marked || inner.Promoted || inner.State != n.State {
				interest[i] = mixed
			}
		}
	}
	closedInto := map[int]int{}
	declaration := func(i int) string { return fmt.Sprint(g.Nodes[i].Parent, " ", g.Nodes[i].original) }
	for _, copies := range lists.Group(frames, declaration) {
		open := slices.MaxFunc(copies, func(i, j int) int { return cmp.Compare(interest[i], interest[j]) })
		shown := map[string]bool{}
		for _, k := range withContents(children, open) {
			shown[model.Array(g.Nodes[k].local)] = true
		}
		isOwn := func(k int) bool { return !shown[model.Array(g.Nodes[k].local)] }
		for _, i := range copies {
			contents := withContents(children, i)[1:]
			if i == open || interest[i] == mixed || !kept[i] || !g.Failed && slices.ContainsFunc(contents, isOwn) {
				continue
			}
			for _, k := range contents {
				kept[k] = false
				closedInto[k] = i
			}
			if !g.Failed {
				out.Nodes[i].addFinding("same services as " + g.Nodes[open].Name)
			} else if interest[i] == allUp {
				out.Nodes[i].addFinding("not affected")
			}
		}
	}
	out.Edges = nil
	for _, e := range g.Edges {
		if e = e.moved(closedInto); e.From != e.To {
			out.Edges = append(out.Edges, e)
		}
	}
	out.Edges = lists.Unique(out.Edges)
	return out.subgraph(kept)
}

// WithFewerEdges returns a copy of the graph in which a dependency with many callers, such as a shared database, keeps
// only one of its plain edges. The other callers name it in their boxes.
func (g *Graph) WithFewerEdges() *Graph {
	const manyCallers = 5
	if g.Sideways {
		return g
	}
	callers := make([]int, len(g.Nodes))
	for _, e := range lists.UniqueBy(g.Edges, func(e Edge) [2]int { return [2]int{e.From, e.To} }) {
		callers[e.To]++
	}
	namesakes := map[string]int{}
	for _, n := range g.Nodes {
		namesakes[n.Name]++
	}
	out := *g
	out.Nodes = slices.Clone(g.Nodes)
	out.Edges = nil
	nearestCaller, _ := g.breadthFirst()
	shared := map[int]bool{}
	needs := map[int][]string{}
	for _, e := range g.Edges {
		name := g.Nodes[e.To].Name
		if e.isPlain() && callers[e.To] >= manyCallers && e.From != nearestCaller[e.To] && namesakes[name] == 1 {
			needs[e.From] = append(needs[e.From], name)
			shared[e.To] = true
		} else {
			out.Edges = append(out.Edges, e)
		}
	}
	for i := range shared {
		out.Nodes[i].addFinding(fmt.Sprintf("%d callers", callers[i]))
	}
	for i, names := range needs {
		for pair := range slices.Chunk(names, 2) {
			out.Nodes[i].addFinding("needs " + strings.Join(pair, ", "))
		}
	}
	return &out
}

// Worst returns a copy of the graph with about n nodes: those that are down, cause the most downtime, or are least
// available. With a node, it keeps its copies, its alternatives, its frames and a shortest chain of callers from the
// top of the graph. A node says how many of its dependencies or contents are left out.
func (g *Graph) Worst(n int) *Graph {
	parents, order := g.breadthFirst()
	showsFailures := g.Failed // the graph shows which nodes are down after some parts have failed
	slices.SortStableFunc(order, func(i, j int) int {
		a, b := &g.Nodes[i], &g.Nodes[j]
		if showsFailures && a.State != b.State {
			return cmp.Compare(b.State, a.State) // Down first, then Degraded, then Up
		}
		byShareOfDowntime := cmp.Compare(b.Share, a.Share)
		return cmp.Or(byShareOfDowntime, cmp.Compare(b.unavailability, a.unavailability))
	})
	kept := map[int]bool{noParent: true}
	companions := g.companions()
	var keep func(i int)
	keep = func(i int) {
		if kept[i] {
			return
		}
		kept[i] = true
		keep(parents[i])
		keep(g.Nodes[i].Parent)
		for _, other := range companions[i] {
			keep(other)
		}
	}
	for _, i := range order {
		if len(kept) > n {
			break
		}
		keep(i)
	}

	out := *g
	out.Nodes = slices.Clone(g.Nodes)
	below := g.Inside()
	for _, e := range g.Edges {
		if !e.ToCause {
			below[e.From] = append(below[e.From], e.To)
		}
	}
	for i := range out.Nodes {
		if hidden := slices.DeleteFunc(below[i], func(k int) bool { return kept[k] }); kept[i] && len(hidden) > 0 {
			out.Nodes[i].addFinding(fmt.Sprintf("+ %d not shown", len(lists.Unique(hidden))))
		}
	}
	worst := out.subgraph(kept)
	if len(worst.Nodes) < len(g.Nodes) {
		const note = "Only %d of %d nodes fit at this size, so the least important ones are left out."
		worst.addNote(fmt.Sprintf(note, len(worst.Nodes), len(g.Nodes)))
	}
	return worst
}

// companions returns for each node the nodes without which it would mislead: its copies, its fallbacks, and the other
// members of a choice such as "2 of 3". It leaves out large sets, which no slide has room for.
func (g *Graph) companions() [][]int {
	const maxCompanions = 6
	companions := make([][]int, len(g.Nodes))
	sets := map[string][]int{}
	for i, n := range g.Nodes {
		if n.original != "" {
			sets["copy "+n.original] = append(sets["copy "+n.original], i)
		}
	}
	for _, e := range g.Edges {
		if e.Relation == Fallback {
			companions[e.From] = append(companions[e.From], e.To)
		} else if e.isChoice() {
			count, _, _ := strings.Cut(e.Label, jointSeparator)
			choice := fmt.Sprint(e.From, " ", count)
			sets[choice] = append(sets[choice], e.To)
		}
	}
	for _, set := range sets {
		for _, i := range set {
			if len(set) <= maxCompanions {
				companions[i] = append(companions[i], set...)
			}
		}
	}
	return companions
}

// subgraph returns a copy of the graph with only the kept nodes and the edges between them. The parent of a kept node
// must be kept too.
func (g *Graph) subgraph(kept map[int]bool) *Graph {
	out := *g
	out.Nodes = nil
	out.Edges = nil
	index := map[int]int{noParent: noParent} // from old to new node indexes
	for i, node := range g.Nodes {
		if kept[i] {
			index[i] = len(out.Nodes)
			out.Nodes = append(out.Nodes, node)
		}
	}
	for i := range out.Nodes {
		out.Nodes[i].Parent = index[out.Nodes[i].Parent]
	}
	for _, e := range g.Edges {
		if kept[e.From] && kept[e.To] {
			e.From, e.To = index[e.From], index[e.To]
			out.Edges = append(out.Edges, e)
		}
	}
	return &out
}

// breadthFirst visits the nodes from the top down. parents[i] is the node from which node i was reached, or noParent.
// order lists the nodes as they were visited.
//
// A nested graph needs no search. There, parents[i] is the node that encloses node i, and order is the original order.
func (g *Graph) breadthFirst() (parents, order []int) {
	if g.Nested {
		for _, n := range g.Nodes {
			parents = append(parents, n.Parent)
		}
		return parents, lists.Indexes(len(g.Nodes))
	}
	s := g.newSearch()
	needed := make([]bool, len(g.Nodes))
	for _, e := range g.Edges {
		needed[e.To] = true
	}
	// Start at the systems that nothing depends on, and continue at the other nodes that nothing depends on.
	s.searchFrom(func(i int) bool { return !needed[i] && g.Nodes[i].Kind == System })
	s.searchFrom(func(i int) bool { return !needed[i] })
	s.searchFrom(func(int) bool { return true }) // what is left is in or below a dependency cycle
	return s.parents, s.order
}

// A breadthSearch holds the state of a breadth-first search that can be continued from further roots.
type breadthSearch struct {
	below   [][]int // the dependencies of each node
	seen    []bool
	parents []int // the node from which each node was reached, or noParent
	order   []int // the nodes seen so far
}

func (g *Graph) newSearch() breadthSearch {
	s := breadthSearch{
		below:   make([][]int, len(g.Nodes)),
		seen:    make([]bool, len(g.Nodes)),
		parents: slices.Repeat([]int{noParent}, len(g.Nodes)),
	}
	for _, e := range g.Edges {
		s.below[e.From] = append(s.below[e.From], e.To)
	}
	return s
}

// searchFrom visits the unseen nodes for which isRoot is true, and then all unseen nodes below them.
func (s *breadthSearch) searchFrom(isRoot func(node int) bool) {
	head := len(s.order) // s.order[head:] is the queue
	for node := range s.below {
		if isRoot(node) {
			s.visit(node, noParent)
		}
	}
	for ; head < len(s.order); head++ {
		node := s.order[head]
		for _, child := range s.below[node] {
			s.visit(child, node)
		}
	}
}

// visit records that node was reached from parent and queues it, unless it has been seen.
func (s *breadthSearch) visit(node, parent int) {
	if !s.seen[node] {
		s.seen[node] = true
		s.parents[node] = parent
		s.order = append(s.order, node)
	}
}
