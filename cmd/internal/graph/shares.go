package graph

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/lists"
	"nines/model"
)

// attribute gives a node the share of the downtime that its events cause, and marks it if one of them is a single point
// of failure.
func (b *builder) attribute(g *Node, events ...event) {
	for i := range b.Explanations {
		share := 0.0
		for _, e := range events {
			if of := b.shares[e]; of != nil {
				share += of[i]
			}
		}
		g.Share = max(g.Share, share)
	}
	g.Single = g.Single || slices.ContainsFunc(events, func(e event) bool { return b.singles[e] })
	g.events = append(g.events, events...)
}

// noteHidden notes how much of the downtime comes from causes that g does not show.
func (b *builder) noteHidden(g *Graph) {
	list, share := b.hidden(g)
	if share < minShare {
		return
	}
	names := lists.Map(list, func(c model.Cost) string { return causeName(c.Name, c.Cause) })
	const most = 2 // names
	text := strings.Join(names[:min(most, len(names))], " and ")
	if more := len(names) - most; more > 0 {
		text = fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), more)
	}
	amount := percent(share)
	if len(b.Explanations) > 1 {
		amount = "up to " + amount
	}
	g.addNote(fmt.Sprintf("Not drawn: %s (%s of %s).", text, amount, g.Caused()))
}

// causeName names a cause of downtime.
func causeName(name, cause string) string { return model.Event{Name: name, Cause: cause}.Label() }

// minShare is the least share of the downtime that is mentioned.
const minShare = 0.001

// hidden lists the causes of downtime that no node of g stands for, the largest first, and their total share; with
// several targets, the largest total.
func (b *builder) hidden(g *Graph) (list []model.Cost, share float64) {
	if !b.g.Heat {
		return nil, 0
	}
	shown := map[event]bool{}
	for i := range g.Nodes {
		for _, e := range g.Nodes[i].events {
			shown[e] = true
		}
	}
	index := map[event]int{}
	for _, x := range b.Explanations {
		sum := 0.0
		for _, c := range x.Budget {
			e := event{c.Name, c.Cause}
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

// addShareLines writes into the nodes of g how much of the downtime each causes.
func (b *builder) addShareLines(g *Graph) {
	const told = 0.01
	for i := range g.Nodes {
		if n := &g.Nodes[i]; b.g.Heat && len(b.Explanations) == 1 && n.Share >= told {
			n.Lines = append(n.Lines, "causes "+percent(n.Share)+" of "+b.g.Caused())
		}
	}
}

func percent(share float64) string { return fmt.Sprintf("%.3g %%", 100*share) }
