package graph

import (
	"slices"

	"nines/cmd/internal/words/lists"
	"nines/model"
)

// This file gives the value of a component the same basis as that of a service, which includes its failure domains.

// isInfallibleDomain reports whether p is a failure domain with neither failure modes nor a fixed probability.
func isInfallibleDomain(p *model.Part) bool {
	return p.Kind == model.Domain && len(p.Modes) == 0 && p.Static == nil
}

// endsDown reports whether the boxes show the steady state, and p has none but to be down.
func (b *builder) endsDown(p *model.Part) bool {
	return b.Mission == 0 && !b.isAtMissionEnd() && len(p.Modes) > 0 && !p.Automaton.Repairable()
}

// ownValue is like Subject.Own, but a value that depends on the use of the part or on the time is unknown.
func (b *builder) ownValue(part int) (down float64, known bool) {
	p := &b.System.Parts[part]
	dependsOnUse := p.Weekly() || p.Start() != model.None && b.Mission == 0
	down, known = b.Own(part)
	return down, known && !dependsOnUse && !b.endsDown(p)
}

// partLines returns the value of identical parts, or the range of their values if their failure domains differ. If the
// value of a domain is unknown, it returns that of the parts alone, and says so.
func (b *builder) partLines(parts []int) []string {
	own, _ := b.ownValue(parts[0])
	var downs []float64
	for _, part := range parts {
		down := own
		for _, domain := range b.System.Enclosing(part) {
			if isInfallibleDomain(&b.System.Parts[domain]) {
				continue
			}
			lost, known := b.ownValue(domain)
			if !known {
				return []string{availabilityText(own), "own failures only"}
			}
			down += (1 - down) * lost
		}
		downs = append(downs, down)
	}
	worst, best := availabilityText(slices.Max(downs)), availabilityText(slices.Min(downs))
	if worst == best {
		return []string{worst}
	}
	return []string{worst + " to " + best}
}

// noteDomains names the failure domains that can take down components of target, but have no block.
func (d *blockDiagram) noteDomains(target model.Target) {
	const maxListed = 3
	if d.out.Failed {
		return
	}
	var drawn, names []string
	for _, n := range d.out.Nodes {
		drawn = slices.Concat(drawn, n.holds, n.inAllCopies)
	}
	for part, isNeeded := range d.System.Hard().NeedsOf(target.Node).Parts {
		p := &d.System.Parts[part]
		if isNeeded && p.Kind == model.Domain && !isInfallibleDomain(p) && !slices.Contains(drawn, p.Name) {
			names = append(names, d.arrayLabel(p.Name, d.declaredIn(p.Name)))
		}
	}
	measure := "availability"
	if d.Mission > 0 {
		measure = "reliability"
	}
	if names != nil {
		domains := lists.And(lists.Few(lists.Unique(names), maxListed))
		d.out.addNote("Outages of " + domains + " lower the " + measure + " of each block that they affect.")
	}
}
