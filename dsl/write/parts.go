package write

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
)

// An array is what is written as one component or domain: parts that are alike,
// or a single part.
type array struct {
	label
	first, count int  // parts
	indexed      bool // not a single part
	checked      bool // that its places can be written
}

// unnamed reports whether parts of a kind are written in the statement that they
// come from: a service, a common cause, a network.
func unnamed(k model.PartKind) bool {
	return k == model.ServiceItself || k == model.CommonCause || k == model.NetworkLink || k == model.Partition || k == model.PlannedWork
}

// findArrays divides the parts into arrays, in which they differ in nothing but
// their places.
func (w *writer) findArrays() {
	parts := w.system.Parts
	w.arrayOf = make([]int, len(parts))
	for first := 0; first < len(parts); {
		a := array{label: label{was: parts[first].Name, title: parts[first].Title}, first: first, count: 1}
		if base, ok := strings.CutSuffix(a.was, "[1]"); ok && !unnamed(parts[first].Kind) {
			a.was, a.indexed = base, true
			for _, p := range parts[first+1:] {
				if p.Name != fmt.Sprintf("%s[%d]", base, a.count+1) || p.Kind != parts[first].Kind || p.Title != a.title ||
					!reflect.DeepEqual(p.Static, parts[first].Static) || !reflect.DeepEqual(w.system.Answers[p.Template], w.system.Answers[parts[first].Template]) || !slices.EqualFunc(p.Modes, parts[first].Modes, func(m, n model.Mode) bool {
					m.Pos, n.Pos = model.Pos{}, model.Pos{}
					return reflect.DeepEqual(m, n)
				}) {
					break
				}
				a.count++
			}
		}
		for i := range a.count {
			w.arrayOf[first+i] = len(w.arrays)
		}
		w.arrays = append(w.arrays, a)
		first += a.count
	}
	found := w.arrays
	for i := range found {
		w.checkPlaces(&found[i])
	}
	w.arrays = nil
	for _, a := range found {
		if a.indexed || a.count == 1 {
			w.arrays = append(w.arrays, a)
		} else {
			for i, p := range parts[a.first : a.first+a.count] {
				w.arrays = append(w.arrays, array{label: label{was: p.Name, title: p.Title}, first: a.first + i, count: 1})
			}
		}
	}
	for i, a := range w.arrays {
		for k := range a.count {
			w.arrayOf[a.first+k] = i
		}
	}
}

// checkPlaces splits an array unless its members are all in one domain or placed round-robin in an array of domains.
func (w *writer) checkPlaces(a *array) {
	if a.checked || !a.indexed {
		return
	}
	a.checked = true
	place, domains := w.system.Parts[a.first].Place, 0
	if place != model.None {
		if at := &w.arrays[w.arrayOf[place]]; at.first == place {
			if w.checkPlaces(at); at.indexed {
				domains = at.count
			}
		}
	}
	together, dealt := true, domains > 0
	for i := range a.count {
		p := w.system.Parts[a.first+i].Place
		together = together && p == place
		dealt = dealt && p == place+i%domains
	}
	a.indexed = together || dealt
}

// part refers to a part.
func (w *writer) part(part int) *syntax.Ref {
	a := &w.arrays[w.arrayOf[part]]
	ref := reference(a.name)
	if a.indexed {
		ref.Path[0].Index = count(part - a.first + 1)
	}
	return ref
}

// parts refers to parts, to the whole of an array where all of it follows each
// other; whole says that nothing but one array is left.
func (w *writer) parts(list []int) (refs []*syntax.Ref, whole bool) {
	for i := 0; i < len(list); {
		a, k := &w.arrays[w.arrayOf[list[i]]], 0
		for k < a.count && i+k < len(list) && list[i+k] == a.first+k {
			k++
		}
		if !a.indexed || k < a.count {
			refs = append(refs, w.part(list[i]))
			i++
			continue
		}
		refs = append(refs, reference(a.name))
		whole = a.count == len(list)
		i += a.count
	}
	return refs, whole
}

// behaviours says how a part fails.
func (w *writer) behaviours(p *model.Part) []syntax.Clause {
	switch {
	case p.Static != nil && (p.Static.Q <= p.Static.P || p.Static.P == 0):
		return []syntax.Clause{&syntax.Availability{Kind: "unavailability", Value: number(p.Static.Q, "")}}
	case p.Static != nil:
		return []syntax.Clause{&syntax.Availability{Kind: "availability", Value: number(p.Static.P, "")}}
	case len(p.Modes) == 0:
		return []syntax.Clause{&syntax.NeverFails{Never: true}}
	}
	var clauses []syntax.Clause
	for i := range p.Modes {
		clauses = append(clauses, w.failureMode(&p.Modes[i], p.Name))
	}
	return clauses
}

// failureMode writes one way in which a part fails.
func (w *writer) failureMode(m *model.Mode, part string) *syntax.Fails {
	f := &syntax.Fails{
		Every:  w.time(m.Every, m.Pos, part),
		Repair: w.time(m.Repair, m.Pos, part), Resync: w.time(m.Resync, m.Pos, part),
	}
	if m.Starts != nil {
		f.Every, f.Start = nil, probability(m.Starts.Not())
	}
	if m.Running {
		f.Running = &syntax.Running{}
	}
	if m.Shift != nil {
		w.refuse(m.Pos, "the repair hours of %s cannot be written yet", part)
	}
	if d := m.Inspection; d == nil {
		f.Detect = w.detection(m.Detect, m.By, m.Pos, part)
	} else {
		x := &syntax.Inspections{Every: period(d.Every)}
		if d.First != d.Every {
			x.From = period(d.First)
		}
		f.Detect = x
	}
	if m.Kind != model.FailStop {
		f.Mode = syntax.ModeName(m.Kind.String())
	}
	switch {
	case m.Loses.P == 0:
	case m.Loses.Q == 0:
		f.Loses = &syntax.Loses{}
	default:
		f.Loses = &syntax.Loses{Share: probability(m.Loses)}
	}
	return f
}
