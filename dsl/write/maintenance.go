package write

import (
	"fmt"
	"math"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
)

// maintenanceStatements returns a `maintenance` statement for each scheduled maintenance other than inspections.
func (w *writer) maintenanceStatements() []syntax.Statement {
	var list []syntax.Statement
	for i, m := range w.system.Maintenances {
		if m.Inspects { // an inspection is written as the `detect every` option of a failure
			continue
		}
		slot := &w.system.Parts[m.Slots[0]]
		s := &syntax.Maintenance{
			Name:  nameNode(w.maintenanceLabels[i].name),
			Every: duration(m.Every),
			For:   w.timeExpr(slot.Modes[0].Repair, m.Pos, m.Name),
			Takes: w.takesList(m.Takes), // the parts that it takes out of service
		}
		if m.Dated {
			s.On = startOf(&m)
		} else if m.First != m.Every { // by default, the first round starts after one period
			s.From = duration(m.First)
		}
		switch m.Together {
		case 1: // one at a time is the default
		case len(m.Takes): // all at once
			s.Together = &syntax.Together{}
		default:
			s.Together = &syntax.Together{Count: countNode(m.Together)}
		}
		if m.Anyway {
			s.Manner = append(s.Manner, &syntax.Manner{Word: "anyway"})
		}
		if m.Announced {
			s.Manner = append(s.Manner, &syntax.Manner{Word: "announced"})
		}
		if m.Renews {
			s.Manner = append(s.Manner, &syntax.Manner{Word: "renews"})
		}
		list = append(list, s)
	}
	return list
}

// startOf returns the day and time at which the rounds of a dated maintenance start.
func startOf(m *model.Maintenance) *syntax.Date {
	const minutesPerDay = 24 * 60
	minutes := int(math.Mod(m.First, m.Every)) / 60
	day := minutes / minutesPerDay
	text := fmt.Sprintf("%02d:%02d", minutes%minutesPerDay/60, minutes%60)
	if day > 0 || math.Mod(m.Every, model.Week) == 0 {
		text = strings.Fields("mon tue wed thu fri sat sun")[day%7] + " " + text
	}
	if week := day / 7; week > 0 {
		text = strings.Fields("second third fourth")[min(week, 3)-1] + " " + text
	}
	return &syntax.Date{Text: text}
}

// takesList returns the `takes` list of a maintenance, which has a reference to each of the parts, in order. For a part
// that represents a whole service, it uses the name of the service.
func (w *writer) takesList(parts []int) []*syntax.Ref {
	var list []*syntax.Ref
	for start := 0; start < len(parts); {
		// A ServiceItself part holds the failures of the whole service, whose node is p.Owner.
		if p := &w.system.Parts[parts[start]]; p.Kind == model.ServiceItself {
			list = append(list, reference(w.nodeLabels[p.Owner].name))
			start++
			continue
		}
		// Take the whole run of ordinary parts, which may contain arrays.
		end := start + 1
		for end < len(parts) && w.system.Parts[parts[end]].Kind != model.ServiceItself {
			end++
		}
		list = append(list, w.partRefs(parts[start:end])...)
		start = end
	}
	return list
}
