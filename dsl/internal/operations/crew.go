package operations

import (
	"cmp"
	"fmt"
	"slices"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/eval"
	"nines/dsl/internal/resolve"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

// ReadCrews adds the repair crews to the system. It reports an error for a part that is assigned to two crews, and
// warns about a part that never needs its crew.
func (b *Builder) ReadCrews() {
	tasks, unnamed := b.readCrewClauses()
	for sym, c := range symbols.DeclaredAs[*syntax.Crew](b.Scope) {
		var listed []crewTask
		for _, ref := range c.Repairs {
			listed = append(listed, crewTask{parts: b.nodes.PartsOf(ref), at: ref})
		}
		tasks[sym] = append(listed, tasks[sym]...)
	}
	b.assignRemoteParts(tasks)
	crewOf := map[int]*symbols.Symbol{} // by part
	for sym, c := range symbols.DeclaredAs[*syntax.Crew](b.Scope) {
		size := b.EvalWholeNumber(c.Size, "The crew size", 1, resolve.MaxParts)
		crew := b.newCrew(sym, size, tasks[sym], crewOf)
		b.applyCrewTimes(c, crew.Parts)
		b.Sys.Crews = append(b.Sys.Crews, crew)
	}
	for _, c := range unnamed {
		b.Sys.Crews = append(b.Sys.Crews, b.newCrew(c.sym, c.size, tasks[c.sym], crewOf))
	}
}

// assignRemoteParts adds to each task those of its remote parts that need a crew and have none. A part that is remote to
// several crews belongs to none of them, and gets a note.
func (b *Builder) assignRemoteParts(tasks map[*symbols.Symbol][]crewTask) {
	hasCrew := map[int]bool{}
	candidates := map[int][]*symbols.Symbol{} // by remote part
	for crew, list := range tasks {
		for _, task := range list {
			for _, part := range task.parts {
				hasCrew[part] = true
			}
			for _, part := range task.remote {
				if !slices.Contains(candidates[part], crew) {
					candidates[part] = append(candidates[part], crew)
				}
			}
		}
	}
	var shared []int
	for _, list := range tasks {
		for i, task := range list {
			for _, part := range task.remote {
				switch {
				case hasCrew[part] || !b.parts.NeedsRepairer(part):
				case len(candidates[part]) > 1:
					shared = append(shared, part)
				default:
					list[i].parts = append(list[i].parts, part)
				}
			}
		}
	}
	slices.Sort(shared)
	noted := map[model.Pos]bool{}
	for _, part := range shared {
		if p := &b.Sys.Parts[part]; !noted[p.Pos] {
			noted[p.Pos] = true
			b.ReportAt("N317", p.Pos,
				"The repairs of `%s` never wait for a crew, because services with different crews depend on it.", p.Name).
				Help("If one of those crews repairs it, declare `crew NAME x 1`, and add `crew NAME` here and in that service.")
		}
	}
}

// newCrew returns the crew sym with the parts of its tasks, and records it in crewOf as the crew of these parts.
func (b *Builder) newCrew(sym *symbols.Symbol, size int, tasks []crewTask, crewOf map[int]*symbols.Symbol) model.Crew {
	crew := model.Crew{Name: sym.FullName, Size: size, Pos: b.Pos(sym.Name.Span)}
	for _, task := range tasks {
		b.warnIfCrewIsUnneeded(task.parts, task.at)
		for _, part := range task.parts {
			if other := crewOf[part]; other == nil {
				crewOf[part] = sym
				crew.Parts = append(crew.Parts, part)
			} else if other != sym {
				b.Report("E059", task.at.Extent(),
					"`%s` can have only one crew, and `%s` already repairs it.", b.Sys.Parts[part].Name, other.Name.Text).
					Related(b.DeclaredAt(other)).
					Help("Remove it from one of the two crews.")
				break
			}
		}
	}
	return crew
}

// warnIfCrewIsUnneeded warns about the first of parts that never needs a person to repair it. It skips parts with
// errors. at is the text that assigns the parts to the crew.
func (b *Builder) warnIfCrewIsUnneeded(parts []int, at syntax.Node) {
	for _, part := range parts {
		if p := &b.Sys.Parts[part]; !b.parts.IsInvalid(part) && !b.parts.NeedsRepairer(part) {
			b.Report("W126", at.Extent(),
				"The crew has no effect on `%s`: none of its failures needs a person to repair it.", p.Name).
				Help("Remove it from the crew, or give it a failure such as `fails every 90d repair 1h`.")
			return
		}
	}
}

// applyCrewTimes applies the hours and the travel time of the crew c to each failure of parts that needs a person. A
// failure with hours of its own keeps them. The travel time is added to the mean repair time. It is an error if the
// repair time is not exponential, or if the travel time is written as a distribution.
func (b *Builder) applyCrewTimes(c *syntax.Crew, parts []int) {
	if c.Shift == nil && c.Travel == nil {
		return
	}
	var shift *model.Shift
	if c.Shift != nil {
		if hours := b.EvalHours(c.Shift.Hours); hours != nil {
			shift = &model.Shift{Hours: hours, OnCall: c.Shift.Word == "oncall"}
		}
	}
	travel := b.EvalTime(c.Travel, "`travel`", eval.ZeroAllowed)
	b.checkCrewTimeEffects(c, parts)
	for _, part := range parts {
		p := &b.Sys.Parts[part]
		if b.parts.IsInvalid(part) || !b.parts.NeedsRepairer(part) {
			continue
		}
		p.Modes = slices.Clone(p.Modes) // replicas share their modes
		for i := range p.Modes {
			m := &p.Modes[i]
			if !m.NeedsRepairer() || m.Repair == nil {
				continue
			}
			m.Shift = cmp.Or(m.Shift, shift)
			if travel == nil {
				continue
			}
			_, plainRepair := m.Repair.(dist.Exponential)
			_, fixedRepair := m.Repair.(dist.Fixed)
			_, travelIsDistribution := c.Travel.(*syntax.Law)
			if !(plainRepair || fixedRepair) || travelIsDistribution {
				b.Report("E043", c.Travel.Extent(),
					"The travel time cannot be added to the repair time of `%s`: one of them is a distribution.", p.Name).
					Help("Remove it here, and include it in each repair time.")
				return
			}
			total := m.Repair.Mean() + travel.Mean()
			if fixedRepair {
				m.Repair = dist.Fixed{Time: total}
			} else {
				m.Repair = dist.Exponential{MeanTime: total}
			}
		}
		p.Automaton = model.NewAutomaton(p.Modes) // rebuild the state machine of the changed failure modes
	}
}

// checkCrewTimeEffects examines the hours and the travel time of the crew c, before they are applied to its parts.
func (b *Builder) checkCrewTimeEffects(c *syntax.Crew, parts []int) {
	var repairs, repairsAtAnyHour bool
	for _, part := range parts {
		for _, m := range b.Sys.Parts[part].Modes {
			if m.NeedsRepairer() && m.Repair != nil {
				repairs = true
				repairsAtAnyHour = repairsAtAnyHour || m.Shift == nil
			}
		}
	}
	why := diag.Reason{
		Cause: fmt.Sprintf("`%s` has nothing to repair", c.Name.Text),
		Help:  "List a component with a failure such as `fails every 90d repair 1h` after `repairs`.",
	}
	if c.Travel != nil {
		b.UsedIf(repairs, c.Travel, why)
	}
	if repairs {
		why = diag.Reason{
			Cause: fmt.Sprintf("every failure that `%s` repairs has hours of its own", c.Name.Text),
			Help:  "Remove the hours from the crew or from the failures.",
		}
	}
	if c.Shift != nil {
		b.UsedIf(repairsAtAnyHour, c.Shift, why)
	}
}
