package gate

import (
	"slices"

	"nines/cmd/internal/judge"
	"nines/model"
)

// This file decides a condition on a measure if the service hours differ between the versions.

// checkNewHours decides a condition for a service whose hours have changed. The new design is judged in the old hours.
//
// With a weekly schedule, the new hours can do harm themselves, and a change can do harm only in the hours that were
// added. So if the service looks worse in its new hours, the two designs are compared in these too.
func (f *Finding) checkNewHours(changes *judge.Changes, p judge.Pair) {
	inOwnHours := f.compare(changes, p)
	looksWorse := inOwnHours == True
	if looksWorse && !f.Measure.ScalesWithHours() { // A share has the same unit in any hours.
		f.add(True, p.After.Name)
		return
	}
	inOldHours := changes.InOldHours()
	same, found := inOldHours.PairLike(p)
	if !found {
		f.add(Redefined, p.After.Name)
		return
	}
	if f.isMovedBySchedule(changes, p) {
		f.add(inOwnHours, p.After.Name)
	}
	isWorse := f.compare(inOldHours, same) == True
	if isWorse && !looksWorse { // The report does not show that.
		if !f.hasMovedWithHours(changes, p) {
			f.add(True, p.After.Name+" in its old hours")
		}
		return
	}
	f.checkPair(inOldHours, same)
	if isWorse || !looksWorse || same.Unchanged || !changes.After.System.VariesOverWeek(p.After) {
		return
	}
	inNewHours := changes.InNewHours()
	if same, found := inNewHours.PairLike(p); found {
		f.checkPair(inNewHours, same)
	} else {
		f.add(Redefined, p.After.Name)
	}
}

// hasMovedWithHours reports whether the new design, which is worse in the old hours, is better in the new ones. Then a
// schedule has moved along with the hours, and each design belongs in its own.
func (f *Finding) hasMovedWithHours(changes *judge.Changes, p judge.Pair) bool {
	if !changes.After.System.VariesOverWeek(p.After) {
		return false
	}
	improves := Condition{Measure: f.Measure, Direction: Drops}
	if f.watchesDecrease() {
		improves.Direction = Rises
	}
	inNewHours := changes.InNewHours()
	same, found := inNewHours.PairLike(p)
	return found && improves.compare(inNewHours, same) == True
}

// isMovedBySchedule reports whether the new hours alone do the harm, or the good, that c is about. They do if they reach
// into a maintenance or a peak. A measure such as the total cost is not proportional to the hours, so the
// unavailability and the outages are evidence too.
func (c Condition) isMovedBySchedule(changes *judge.Changes, p judge.Pair) bool {
	evidence := []model.Measure{c.Measure, model.Unavailability, model.Outages}
	return changes.After.System.VariesOverWeek(p.After) && slices.ContainsFunc(evidence, func(m model.Measure) bool {
		return movesBeyondLength(changes, p, m, c.watchesHarm())
	})
}

// movesBeyondLength reports whether the new hours make the measure m of the new design worse, or else better, than their
// length explains.
func movesBeyondLength(changes *judge.Changes, p judge.Pair, m model.Measure, worse bool) bool {
	was, _ := changes.InOldHours().After.ValueOf(p.After.Name, m)
	is, _ := changes.After.ValueOf(p.After.Name, m)
	if was == nil || is == nil {
		return false
	}
	growth := 1.0
	if m.ScalesWithHours() {
		growth = p.After.Year() / p.Before.Year()
	}
	if !worse {
		growth = 1 / growth
	}
	if worse == m.MoreIsBetter() {
		was, is = is, was
	}
	const rounding = 1e-6
	return is.Bounds().Low > (max(1, growth)+rounding)*was.Bounds().High
}
