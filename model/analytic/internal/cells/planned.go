package cells

import (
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

// patchesDomainAndContent reports whether one list of planned work takes out a domain, and another a part in it. Their rounds follow one
// another, but their images would overlap, and take down what survives either.
func patchesDomainAndContent(sys *model.System, planned func(*model.Maintenance) bool) bool {
	list := map[int]int{} // by part, from 1 on
	for k := range sys.Maintenances {
		for _, p := range sys.Maintenances[k].Takes {
			if p != model.None && planned(&sys.Maintenances[k]) {
				list[p] = k + 1
			}
		}
	}
	for p, k := range list {
		for at := sys.Parts[p].Place; at != model.None; at = sys.Parts[at].Place {
			if list[at] > 0 && list[at] != k {
				return true
			}
		}
	}
	return false
}
