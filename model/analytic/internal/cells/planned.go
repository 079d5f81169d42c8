package cells

import (
	"fmt"
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/dist"
)

// addPlannedWorkImages gives each cell an image of planned work: its own parts are taken out at random times, as often as by the calendar. The
// domains of a list count as one cell.
func (d *Division) addPlannedWorkImages(sys *model.System, m *model.Maintenance, cell model.DisjointSets) {
	taken := lists.Filter(m.Takes, func(p int) bool { return p != model.None })
	image := Image{Period: m.Every, Together: 1, Cells: lists.Group(taken, func(p int) int {
		if sys.Parts[p].Kind == model.Domain {
			return model.None
		}
		return cell.Find(p)
	})}
	lasts := sys.Parts[m.Slots[0]].Modes[0].Repair
	for _, parts := range image.Cells {
		round := &model.Round{Together: m.Together, Anyway: m.Anyway, Announced: m.Announced}
		waiting := len(parts)                         // turns in which a part is out or has to wait
		if sys.Parts[parts[0]].Kind == model.Domain { // few of them may matter to a target, and only these are followed
			waiting = 1
		}
		work := model.Mode{Name: m.Name, Repair: lasts, Round: round, Pos: m.Pos}
		work.Every = dist.Exponential{MeanTime: max(m.Every-float64(waiting)*lasts.Mean(), m.Every/2)}
		for _, part := range parts {
			p := &d.Parts[part]
			p.Modes = append(slices.Clone(p.Modes), work)
			p.Automaton = model.NewAutomaton(p.Modes)
		}
		image.Error = max(image.Error, float64(len(parts))*lasts.Mean()/m.Every/4)
	}
	// Who is active after a round decides what the next failure of a domain does, and two rounds are always equally far apart.
	often := 0.0
	if slices.ContainsFunc(sys.Nodes, func(n model.Node) bool { return n.Waiting != nil || n.Elect != nil }) {
		often = highestRate(sys, lists.Where(len(sys.Parts), func(p int) bool { return sys.Parts[p].Kind == model.Domain }))
		for _, shock := range lists.Pick(sys.Shocks, d.SharedShocks) { // and the next strike
			often = max(often, lists.Max(shock.Strikes, func(s model.Strike) float64 { return 1 / s.Every.Mean() }))
		}
	}
	if slices.ContainsFunc(image.Cells, func(parts []int) bool { return len(parts) > 3 && countStandbys(sys, parts) > 1 }) {
		// Groups that back each other up all get their first members as leaders in the same round.
		image.Error += 0.1 * min(0.9, m.Every*highestRate(sys, taken)) // by the expected changes of a leader between two rounds
	}
	// A round brings failures to light that would stay hidden for a part of the period. And it waits for all of its list, not only for the cell.
	modes := modesOf(sys, taken)
	hidden := lists.Filter(modes, func(mode model.Mode) bool { return mode.Kind.Hidden() && mode.Inspection == nil })
	image.Error += 1.5*lists.Max(hidden, func(mode model.Mode) float64 { return mode.Detect.Mean() })/m.Every + lostRounds(modes, m)
	image.RateError = image.Error + 0.1*often*m.Every
	if m.Anyway && len(taken) > 1 { // one repair that lasts through several turns is one outage, but several at random times
		image.RateError += 0.5
	}
	image.Error += 0.03 * often * m.Every
	d.Images = append(d.Images, image)
}

// highestRate returns the highest rate of any way in which one of the parts fails.
func highestRate(sys *model.System, parts []int) float64 {
	return lists.Max(modesOf(sys, parts), func(m model.Mode) float64 { return 1 / m.Every.Mean() })
}

// countStandbys counts the standbys and electing quorums that have some of the parts.
func countStandbys(sys *model.System, parts []int) int {
	return len(lists.Where(len(sys.Nodes), func(node int) bool {
		return sys.Timed(node) && !sys.Stacked(node) && slices.ContainsFunc(sys.Inside(node), func(p int) bool { return slices.Contains(parts, p) })
	}))
}

// lostRounds estimates the share of the rounds of m that are lost since a part of its list is down for so long that the next one is due.
func lostRounds(modes []model.Mode, m *model.Maintenance) float64 {
	return lists.Sum(modes, func(mode model.Mode) float64 {
		if mode.Repair == nil {
			return 1
		}
		return mode.Repair.Mean() / (mode.Every.Mean() + mode.Repair.Mean()) * min(1, mode.Repair.Mean()/m.Every)
	})
}

// imagesFitLists reports whether images fit the planned work of sys.
//
// They do not fit a part that is known by a probability alone. Nor work that takes out several parts at once, which they would take out
// apart. Nor a redundancy whose parts are not all on the same lists: rounds follow one another, but their images would overlap, and take down
// what survives either. Nor rounds that wait for so long that some are skipped, since images take place as often as the calendar says.
func imagesFitLists(sys *model.System) bool {
	if sys.MaySkipRounds() {
		return false
	}
	onLists := make([]string, len(sys.Parts))
	for k, m := range sys.Maintenances {
		taken := lists.Filter(m.Takes, func(p int) bool { return p != model.None && !m.Inspects })
		for _, p := range taken {
			if onLists[p] += fmt.Sprint(k, " "); sys.Parts[p].Static != nil || min(m.Together, len(taken)) > 1 {
				return false
			}
		}
	}
	return len(sys.Maintenances) == 0 || !slices.ContainsFunc(lists.Range(len(sys.Nodes)), func(node int) bool {
		return (IsRedundant(&sys.Nodes[node]) || sys.Timed(node) && !sys.Stacked(node)) &&
			len(lists.Unique(lists.Filter(lists.Pick(onLists, sys.Around(node)), func(on string) bool { return on != "" }))) > 1
	})
}

// CountVitalTurns counts the turns in the images of planned work each of which takes t down by itself. By the calendar they may follow one
// another and be one outage, but in the images they are several.
func (d *Division) CountVitalTurns(t model.Target) int {
	around, static := lists.Set(d.Relevant([]model.Target{t})), *d.System
	turns := lists.FlatMap(d.Images, func(image Image) []int {
		return lists.Filter(slices.Concat(image.Cells...), func(p int) bool { return image.Period > 0 && around[p] })
	})
	static.Nodes = lists.Map(static.Nodes, func(n model.Node) model.Node { n.Waiting, n.Elect = nil, nil; return n })
	structure := model.NewStructure(&static)
	return len(lists.Filter(turns, func(p int) bool {
		state := model.Snapshot{Conditions: make([]model.Condition, len(static.Parts)), Live: make([]int, len(static.Deploys))}
		state.Conditions[p] = model.Down
		up, err := structure.Evaluate(state).Up(t)
		return !up || err != nil
	}))
}
