package write

import (
	"nines/dsl/syntax"
	"nines/model"
)

// maintenances returns the statements about planned work.
func (w *writer) maintenances() []syntax.Statement {
	var list []syntax.Statement
	for i, m := range w.system.Maintenances {
		if m.Inspects { // its parts say so
			continue
		}
		s := &syntax.Maintenance{Name: name(w.planned[i].name), Every: period(m.Every), For: w.time(w.system.Parts[m.Slots[0]].Modes[0].Repair, m.Pos, m.Name)}
		if m.First != m.Every {
			s.From = period(m.First)
		}
		for k := 0; k < len(m.Takes); {
			parts := []int{m.Takes[k]} // those in a row, but for services that are taken out themselves
			if p := &w.system.Parts[parts[0]]; p.Kind == model.ServiceItself {
				s.Takes = append(s.Takes, reference(w.nodes[p.Owner].name))
				k++
				continue
			}
			for k++; k < len(m.Takes) && w.system.Parts[m.Takes[k]].Kind != model.ServiceItself; k++ {
				parts = append(parts, m.Takes[k])
			}
			refs, _ := w.parts(parts)
			s.Takes = append(s.Takes, refs...)
		}
		switch m.Together {
		case 1:
		case len(m.Takes):
			s.Together = &syntax.Together{}
		default:
			s.Together = &syntax.Together{Count: count(m.Together)}
		}
		for _, how := range []struct {
			word string
			is   bool
		}{{"anyway", m.Anyway}, {"announced", m.Announced}} {
			if how.is {
				s.Manner = append(s.Manner, &syntax.Manner{Word: how.word})
			}
		}
		list = append(list, s)
	}
	return list
}
