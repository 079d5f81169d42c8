package draft

import (
	"maps"
	"slices"
	"strings"

	"nines/dsl"
	"nines/dsl/syntax"
)

// Set replaces the values and ranges of params in the model text. It returns the new text, a sentence for each change,
// and the names of the params that the model does not have. Names match regardless of case. A param is left unchanged
// if its new value is of a different kind, such as a duration instead of a rate.
//
// A `deploys` clause has a detection time and a rollback time. The param `undo`, as fitted to incidents, is the sum of
// the two. So if params contains undo, and a clause uses undo for one of these times, Set changes the other to 0s.
func Set(text []byte, params []Param) (updated []byte, changes, absent []string) {
	file, _ := syntax.Parse("", text)
	u := &update{text: text, file: file}
	declared := map[string]*syntax.Param{}
	for _, p := range syntax.OfType[*syntax.Param](file.Statements) {
		declared[p.Name.Text] = p
	}
	for _, p := range params {
		d := declared[p.Name]
		// Without an exact match, take the first name that differs only in case.
		for _, name := range slices.Sorted(maps.Keys(declared)) {
			if d == nil && strings.EqualFold(name, p.Name) {
				d = declared[name]
				p.Name = name
			}
		}
		if d == nil {
			absent = append(absent, p.Name)
			continue
		}
		u.setParam(d, &p)
		if p.Name != "undo" {
			continue
		}
		for _, other := range timesBesideUndo(file.Statements) {
			if old := u.sourceOf(other); old != "0s" {
				u.replace(other, "0s")
				u.report("Changed %s to 0s on line %d, because undo now covers both detection and rollback.",
					old, other.Extent().Pos.Line)
			}
		}
	}
	return applyEdits(file, text, u.edits), u.changes, absent
}

// setParam replaces the value and range in the declaration d with those of p, and marks its comment as measured. If the
// two values are of different kinds, it only reports that. It does nothing if the declaration already has the new value
// and range.
func (u *update) setParam(d *syntax.Param, p *Param) {
	oldValue := u.sourceOf(d.Value)
	if kind := kindOf(d.Value, oldValue); kind != "" && kind != kindOf(nil, p.Value) {
		u.report("%s was not changed: it is a %s (%s), but the fitted value is a %s (%s).",
			p.Name, kind, oldValue, kindOf(nil, p.Value), p.Value)
		return
	}
	from, to := d.Value.Extent().Pos.Offset, d.Value.Extent().EndPos.Offset
	if d.Range != nil {
		to = d.Range.EndPos.Offset
	}
	old := string(u.text[from:to])
	if old == p.valueWithRange() {
		return
	}
	u.edits = append(u.edits, edit{from: from, to: to, text: p.valueWithRange()})
	u.report("%s is now %s. It was %s.", p.Name, p.valueWithRange(), old)
	for _, c := range u.file.Comments {
		if c.Pos.Line != d.EndPos.Line {
			continue
		}
		// The comment marks the old value as a default. Keep its text, but end it with [measured] instead.
		if meaning, m := trailingMarker(c.Text); m.isDefault() {
			u.replace(c, marker{tag: tagMeasured}.after(meaning))
		}
	}
}

// timesBesideUndo finds the `deploys` clauses that use the param undo as their detection or rollback time, and returns
// the other of these two times for each.
func timesBesideUndo(statements []syntax.Statement) []syntax.Time {
	var list []syntax.Time
	isUndo := func(t syntax.Time) bool {
		name, ok := t.(*syntax.Name)
		return ok && name.Text == "undo"
	}
	add := func(n syntax.Node) {
		d, ok := n.(*syntax.Deploys)
		if !ok {
			return
		}
		switch {
		case isUndo(d.Detect) && d.Rollback != nil:
			list = append(list, d.Rollback)
		case isUndo(d.Rollback) && d.Detect != nil:
			list = append(list, d.Detect)
		}
	}
	for _, s := range statements {
		add(s)
		if service, ok := s.(*syntax.Service); ok {
			for _, c := range service.Clauses {
				add(c)
			}
		} else if c, ok := s.(*syntax.Component); ok {
			list = append(list, timesBesideUndo(c.Inside)...)
		}
	}
	return list
}

// kindOf returns "rate", "duration" or "percentage" for a value. The argument text is its source, and q is its syntax
// node or nil. It returns "" if the kind is not evident without evaluating the value.
func kindOf(q syntax.Quantity, text string) string {
	_, isPer := q.(*syntax.Per) // a count per unit of time, such as `5/w`
	_, durationErr := dsl.Duration(text)
	_, probabilityErr := dsl.Probability(text)
	switch {
	case isPer || strings.Contains(text, "/"):
		return "rate"
	case durationErr == nil:
		return "duration"
	case probabilityErr == nil:
		return "percentage"
	}
	return ""
}
