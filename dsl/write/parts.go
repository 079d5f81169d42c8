package write

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
)

// A partArray is a range of System.Parts that is written as one `component` or `domain` declaration. It holds either a
// single part, or identical parts such as disk[1] to disk[3].
type partArray struct {
	label
	first, count  int  // the range of parts
	hasSize       bool // it is declared with a size, as in `disk[3]`
	placesChecked bool // splitIfMisplaced has visited it
	mustSplit     bool // a single `in` clause cannot place all its members, so each needs its own declaration
}

// isImplicit reports whether parts of kind k have no declaration of their own, because a service, common cause, network
// or maintenance creates them.
func isImplicit(k model.PartKind) bool {
	switch k {
	case model.ServiceItself, model.CommonCause, model.NetworkLink, model.Partition, model.PlannedWork:
		return true
	}
	return false
}

// alike reports whether two parts have the same kind, title, failures and latency, so that they can be in one array.
func (w *writer) alike(p, q *model.Part) bool {
	sameMode := func(m, n model.Mode) bool {
		m.Pos, n.Pos = model.Pos{}, model.Pos{}
		return reflect.DeepEqual(m, n)
	}
	latency := w.system.Answers // by the name of a declaration
	return p.Kind == q.Kind &&
		p.Title == q.Title &&
		reflect.DeepEqual(p.Static, q.Static) &&
		reflect.DeepEqual(latency[p.Template], latency[q.Template]) &&
		slices.EqualFunc(p.Modes, q.Modes, sameMode)
}

// findArrays sets w.arrays and w.arrayOf. Consecutive parts named "x[1]", "x[2]" and so on form an array if they are
// alike and one `in` clause can place them. Every other part is an array by itself.
func (w *writer) findArrays() {
	w.arrayOf = make([]int, len(w.system.Parts))
	w.groupAlikeParts()
	w.indexArrays()
	for i := range w.arrays {
		w.splitIfMisplaced(&w.arrays[i])
	}
	w.splitArrays()
	w.indexArrays()
}

// groupAlikeParts fills w.arrays with the runs of alike parts named "x[1]", "x[2]" and so on, wherever they are placed.
// Every other part is an array by itself.
func (w *writer) groupAlikeParts() {
	parts := w.system.Parts
	for first := 0; first < len(parts); {
		a := partArray{label: label{original: parts[first].Name, title: parts[first].Title}, first: first, count: 1}
		if base, ok := strings.CutSuffix(a.original, "[1]"); ok && !isImplicit(parts[first].Kind) {
			a.original = base
			a.hasSize = true
			a.count = w.arrayLength(first, base)
		}
		w.arrays = append(w.arrays, a)
		first += a.count
	}
}

// arrayLength returns the number of consecutive alike parts that are named "base[1]", "base[2]" and so on. first is the
// index of "base[1]".
func (w *writer) arrayLength(first int, base string) int {
	parts := w.system.Parts[first:]
	n := 1
	for n < len(parts) && parts[n].Name == fmt.Sprintf("%s[%d]", base, n+1) && w.alike(&parts[n], &parts[0]) {
		n++
	}
	return n
}

// splitArrays replaces each array that has mustSplit set with one array for each of its parts.
func (w *writer) splitArrays() {
	var arrays []partArray
	for _, a := range w.arrays {
		if !a.mustSplit {
			arrays = append(arrays, a)
			continue
		}
		for i, p := range w.system.Parts[a.first : a.first+a.count] {
			single := partArray{label: label{original: p.Name, title: p.Title}, first: a.first + i, count: 1}
			arrays = append(arrays, single)
		}
	}
	w.arrays = arrays
}

// indexArrays records in w.arrayOf, for each part of the system, the index in w.arrays of the array that contains it.
func (w *writer) indexArrays() {
	for i, a := range w.arrays {
		for k := range a.count {
			w.arrayOf[a.first+k] = i
		}
	}
}

// splitIfMisplaced sets a.mustSplit if a single `in` clause cannot place all members of a. Such a clause can put them
// all in one failure domain, or spread them round-robin over an array of domains.
func (w *writer) splitIfMisplaced(a *partArray) {
	if a.placesChecked || !a.hasSize {
		return
	}
	a.placesChecked = true
	place := w.system.Parts[a.first].Place
	domains := w.arraySizeAt(place)
	together := true          // all members are in the same domain
	roundRobin := domains > 0 // member i is in domain i of the array, wrapping around
	for i := range a.count {
		p := w.system.Parts[a.first+i].Place
		together = together && p == place
		roundRobin = roundRobin && p == place+i%domains
	}
	a.mustSplit = !together && !roundRobin
}

// arraySizeAt returns the size of the array of domains that starts with the domain place. For example, it returns 3 for
// the first of three zones. It returns 0 if place is model.None, if it does not start an array, or if that array must
// be split. It calls splitIfMisplaced on the array to find out.
func (w *writer) arraySizeAt(place int) int {
	if place == model.None {
		return 0
	}
	a := &w.arrays[w.arrayOf[place]]
	if a.first != place {
		return 0
	}
	w.splitIfMisplaced(a)
	if !a.hasSize || a.mustSplit {
		return 0
	}
	return a.count
}

// partRef returns a reference to one part, with an index if it is a member of an array.
func (w *writer) partRef(part int) *syntax.Ref {
	a := &w.arrays[w.arrayOf[part]]
	ref := reference(a.name)
	if a.hasSize {
		ref.Path[0].Index = countNode(part - a.first + 1) // indexes start at 1
	}
	return ref
}

// partRefs returns references to the parts. Where all members of an array appear in order, one reference names the
// array.
func (w *writer) partRefs(parts []int) []*syntax.Ref {
	var refs []*syntax.Ref
	for len(parts) > 0 {
		if a := w.leadingArray(parts); a != nil {
			refs = append(refs, reference(a.name))
			parts = parts[a.count:]
		} else {
			refs = append(refs, w.partRef(parts[0]))
			parts = parts[1:]
		}
	}
	return refs
}

// leadingArray returns the array, declared with a size, whose members all appear in order at the start of parts. It
// returns nil if there is none. parts must not be empty.
func (w *writer) leadingArray(parts []int) *partArray {
	a := &w.arrays[w.arrayOf[parts[0]]]
	if !a.hasSize || len(parts) < a.count {
		return nil
	}
	for i := range a.count {
		if parts[i] != a.first+i {
			return nil
		}
	}
	return a
}

// isInStandby reports whether p is a direct member of a standby.
func (w *writer) isInStandby(p *model.Part) bool {
	s := w.system
	isPart := func(node int) bool {
		return s.Nodes[node].Kind == model.Leaf && s.Parts[s.Nodes[node].Part].Name == p.Name
	}
	return slices.ContainsFunc(s.Nodes, func(n model.Node) bool { return n.Kind == model.Standby && slices.ContainsFunc(n.Children, isPart) })
}

// failureClauses returns the clauses that describe how a part fails: an availability, `never fails`, or a `fails`
// clause for each failure mode.
func (w *writer) failureClauses(p *model.Part) []syntax.Clause {
	// A static part has only an availability, P, and its complement, Q. Write the smaller of the two, which keeps more
	// digits. A part that is always down is written as `unavailability 1`. On a spare, only `unavailability` is a chance.
	switch {
	case p.Static != nil && (p.Static.Q <= p.Static.P || p.Static.P == 0 || w.isInStandby(p)):
		return []syntax.Clause{&syntax.Availability{Kind: "unavailability", Value: number(p.Static.Q, "")}}
	case p.Static != nil:
		return []syntax.Clause{&syntax.Availability{Kind: "availability", Value: number(p.Static.P, "")}}
	case len(p.Modes) == 0:
		return []syntax.Clause{&syntax.NeverFails{Never: true}}
	}
	var clauses []syntax.Clause
	for i := range p.Modes {
		clauses = append(clauses, w.failsClause(&p.Modes[i], p.Name))
	}
	return clauses
}

// failsClause returns the `fails` or `hangs` clause for a failure mode. part is the name to use in error messages. It
// records an error if a `fails` clause has repair hours (m.Shift) or a readmission time, which cannot be written.
func (w *writer) failsClause(m *model.Mode, part string) *syntax.Fails {
	if m.Kind == model.FailHang {
		return w.hangsClause(m, part)
	}
	if m.Readmit != nil { // the time for which the part stays down after its repair
		w.reportUnwritable(m.Pos, "the readmission time of %s cannot be written without its health check", part)
	}
	f := &syntax.Fails{
		Every:  w.timeExpr(m.Every, m.Pos, part),
		Repair: w.timeExpr(m.Repair, m.Pos, part),
		Resync: w.timeExpr(m.Resync, m.Pos, part),
	}
	if m.Starts != nil { // `fails to start`
		f.Every = nil
		f.Start = probability(m.Starts.Not())
	}
	if m.Running { // the part fails only while it is the active member of a standby
		f.Running = &syntax.Running{}
	}
	if m.Shift != nil {
		w.reportUnwritable(m.Pos, "the repair hours of %s cannot be written yet", part)
	}
	if d := m.Inspection; d == nil {
		f.Detect = w.detectionExpr(m.Detect, m.By, m.Pos, part) // m.By names a detector, if there is one
	} else {
		x := &syntax.Inspections{Every: duration(d.Every)}
		if d.First != d.Every { // by default, the first inspection comes after one period
			x.From = duration(d.First)
		}
		f.Detect = x
	}
	if m.Kind != model.FailStop {
		f.Mode = syntax.ModeName(m.Kind.String())
	}
	switch {
	case m.Loses.P == 0: // the failure never loses data
	case m.Loses.Q == 0: // the failure always loses the data
		f.Loses = &syntax.Loses{}
	default:
		f.Loses = &syntax.Loses{Share: probability(m.Loses)}
	}
	return f
}
