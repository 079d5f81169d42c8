package model

import (
	"fmt"
	"slices"

	"nines/model/dist"
)

// The requests that a maintenance drops are a [Deploys] whose events begin with turns of that maintenance. Its Rate is
// enough for a steady state in which all hours count alike. Everything else needs [System.WithDropTimers].

// Turns lists the turns of one maintenance at whose start some requests are dropped. Each turn stops other replicas, so
// it hits other requests, unless it hits them all.
type Turns struct {
	Slots []int // the work parts; see Maintenance.Slots

	// Timers is set only by WithDropTimers. Timers[i] is the part that is down during the drops of Slots[i].
	Timers []int
}

// MaintenanceOf returns the index of the maintenance that causes the events of d, or None if they come at random.
func (s *System) MaintenanceOf(d *Deploys) int {
	if d.During == nil {
		return None
	}
	return slices.IndexFunc(s.Maintenances, func(m Maintenance) bool {
		return slices.Contains(m.Slots, d.During.Slots[0])
	})
}

// WithDropTimers returns a system in which each maintenance starts its drops, or s itself if it has none. Their Rate
// becomes 0, and parts of the kind BadDeploy take their place. All other parts and nodes keep their indexes.
func (s *System) WithDropTimers() *System {
	needsTimers := func(d Deploys) bool { return d.Rate > 0 && s.MaintenanceOf(&d) != None }
	if s.Behaviour != nil || !slices.ContainsFunc(s.Deploys, needsTimers) { // a view of the data has no requests
		return s
	}
	timed := *s
	timed.Parts = slices.Clip(s.Parts)
	timed.Nodes = slices.Clone(s.Nodes)
	timed.Deploys = slices.Clone(s.Deploys)
	for i, d := range s.Deploys {
		if !needsTimers(d) {
			continue
		}
		turns := &Turns{Slots: d.During.Slots}
		for _, slot := range turns.Slots {
			turns.Timers = append(turns.Timers, timed.addDropTimer(&d, slot))
		}
		timed.attachDropTimers(&d, turns.Timers)
		timed.Deploys[i].During = turns
		timed.Deploys[i].Rate = 0
	}
	return &timed
}

// addDropTimer adds the timer for the drops of d in the turn of one work part, and returns it.
func (s *System) addDropTimer(d *Deploys, slot int) int {
	timer := NewPart(s.Parts[slot].Name+DropsSuffix, Mode{
		Every:  dist.Exponential{MeanTime: float64(len(d.During.Slots)) / d.Rate},
		Repair: d.Detect,
		Loses:  ProbOf(0),
		Pos:    d.Pos,
	})
	timer.Kind = BadDeploy
	timer.Template = s.Nodes[d.Service].Name
	timer.Owner = d.Service
	timer.Pos = d.Pos
	s.Parts = append(s.Parts, timer)
	return len(s.Parts) - 1
}

// attachDropTimers makes each of the timers fail the share d.Hits of the requests to the service of d.
func (s *System) attachDropTimers(d *Deploys, timers []int) {
	all := NewNode(Series)
	for _, timer := range timers {
		all.Children = append(all.Children, s.leafOf(timer))
	}
	if d.Hits.Q > 0 {
		all.Kind = Mix
		all.Shares = slices.Repeat([]Prob{d.Hits}, len(timers))
		if spared := 1 - float64(len(timers))*d.Hits.P; spared > negligibleShare {
			all.Children = append(all.Children, s.appendSeries())
			all.Shares = append(all.Shares, ProbOf(spared))
		}
	}
	added := s.appendNode(all)
	service := &s.Nodes[d.Service]
	service.Children = append(slices.Clip(service.Children), added)
}

// dropTimers returns the timers that the given work parts start.
func (s *System) dropTimers(slots ...int) (timers []int) {
	for i := range s.Deploys {
		turns := s.Deploys[i].During
		if turns == nil {
			continue
		}
		for k, timer := range turns.Timers {
			if slices.Contains(slots, turns.Slots[k]) {
				timers = append(timers, timer)
			}
		}
	}
	return timers
}

// indexDropTimers records the timers that a work part starts. Nothing else may start them.
func (c *Coupled) indexDropTimers(workPart int) {
	timers := c.localIndexes(c.System.dropTimers(workPart))
	if timers == nil {
		return
	}
	if c.plannedWork.dropTimers == nil {
		c.plannedWork.dropTimers = map[int][]int{}
	}
	c.plannedWork.dropTimers[c.Local(workPart)] = timers
	for _, timer := range timers {
		c.isTriggered[timer][onlyMode] = true
	}
}

// droppingWork returns the work parts of the maintenances that drop requests of r in s, as local indexes.
func (c *Coupled) droppingWork(s Joint, r *Reliance) (parts []int) {
	runs := func(timer int) bool { return r.Parts[timer] && s[timer] != upState }
	drops := func(workPart int) bool { return slices.ContainsFunc(c.plannedWork.dropTimers[workPart], runs) }
	for _, workParts := range c.plannedWork.workParts {
		if slices.ContainsFunc(workParts, drops) {
			parts = append(parts, workParts...)
		}
	}
	return parts
}

// renumberedTurns returns t with the indexes of the subsystem, or nil if that lacks any of its parts.
func (x *extraction) renumberedTurns(t *Turns) *Turns {
	if t == nil || slices.ContainsFunc(slices.Concat(t.Slots, t.Timers), x.parts.omits) {
		return nil
	}
	return &Turns{Slots: x.parts.renumber(t.Slots), Timers: x.parts.renumber(t.Timers)}
}

// validateTurns returns an error unless d.During is nil or valid.
func (s *System) validateTurns(d *Deploys) error {
	t := d.During
	if t == nil {
		return nil
	}
	timersMatch := t.Timers == nil || len(t.Timers) == len(t.Slots)
	if len(t.Slots) == 0 || !timersMatch || !inRange(len(s.Parts), slices.Concat(t.Slots, t.Timers)...) {
		return fmt.Errorf("the turns must list the work parts of a maintenance, but they list %v", t.Slots)
	}
	if d.Hits.Q > 0 && float64(len(t.Slots))*d.Hits.P > 1+negligibleShare {
		return fmt.Errorf("%d turns cannot each hit another %g of the requests", len(t.Slots), d.Hits.P)
	}
	return nil
}
