package graph

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/model"
)

// assignCauses records that box represents the given causes of downtime. It raises box.Share to the share of the
// downtime that they cause together. If several targets are explained, the target with the largest share counts. It
// sets box.Single if one of the causes is a single point of failure.
func (b *builder) assignCauses(box *Node, events ...event) {
	for i := range b.Explanations {
		share := 0.0
		for _, e := range events {
			if shares := b.shares[e]; shares != nil {
				share += shares[i]
			}
		}
		box.Share = max(box.Share, share)
	}
	box.Single = box.Single || slices.ContainsFunc(events, func(e event) bool { return b.singlePoints[e] })
	box.events = append(box.events, events...)
}

// replaceCauses adds causes of downtime to a box that already has some. events must list both the old and the new
// causes, because the share of the box is recalculated from all of them together.
func (b *builder) replaceCauses(box *Node, events []event) {
	box.events = nil
	b.assignCauses(box, events...)
}

// noteUndrawnCauses adds a note to g on the causes of downtime that no node represents, if their total share is at
// least minShare. The note gives that share, names the two largest causes, and counts the others.
func (b *builder) noteUndrawnCauses(g *Graph) {
	causes, share := b.undrawnCauses(g)
	if share < minShare {
		return
	}
	var names []string
	for _, c := range causes {
		names = append(names, causeName(c.Name, c.Cause))
	}
	const maxNames = 2
	text := strings.Join(names, " and ")
	if len(names) > maxNames {
		text = fmt.Sprintf("%s and %d more", strings.Join(names[:maxNames], ", "), len(names)-maxNames)
	}
	amount := percent(share)
	if len(b.Explanations) > 1 {
		amount = "up to " + amount
	}
	g.addNote(fmt.Sprintf("Not drawn: %s (%s of %s).", text, amount, g.Caused()))
}

// causeName returns the display name of a cause of downtime.
func causeName(name, cause string) string { return model.Event{Name: name, Cause: cause}.Label() }

// minShare is the smallest share of the downtime that is worth mentioning.
const minShare = 0.001

// undrawnCauses returns the causes of downtime that no node of g represents, largest first, and their total share. With
// several targets, it returns the largest total. It returns nothing unless the colors of the graph show the shares.
func (b *builder) undrawnCauses(g *Graph) (list []model.Cost, share float64) {
	if !b.graph.Heat { // The graph is not a heat map of the shares.
		return nil, 0
	}
	shown := map[event]bool{}
	for i := range g.Nodes {
		for _, e := range g.Nodes[i].events {
			shown[e] = true
		}
	}
	index := map[event]int{} // positions in list
	for _, x := range b.Explanations {
		sum := 0.0
		for _, c := range x.Budget { // the causes of downtime
			e := event{name: c.Name, cause: c.Cause}
			if shown[e] {
				continue
			}
			sum += c.Share
			if i, seen := index[e]; seen {
				list[i].Share = max(list[i].Share, c.Share)
			} else {
				index[e] = len(list)
				list = append(list, c)
			}
		}
		share = max(share, sum)
	}
	slices.SortStableFunc(list, func(a, b model.Cost) int { return cmp.Compare(b.Share, a.Share) })
	return list, share
}

// addShareLines adds a line such as "causes 12 % of downtime" to each node of g that causes at least 1 %. It does
// nothing unless the colors show the shares and exactly one target is explained.
func (b *builder) addShareLines(g *Graph) {
	if !b.graph.Heat || len(b.Explanations) != 1 {
		return
	}
	for i := range g.Nodes {
		if n := &g.Nodes[i]; n.Share >= 0.01 {
			n.Lines = append(n.Lines, "causes "+percent(n.Share)+" of "+b.graph.Caused())
		}
	}
}

// percent formats a share from 0 to 1 as a percentage with three significant digits.
func percent(share float64) string { return fmt.Sprintf("%.3g %%", 100*share) }
