package edit

import (
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
)

// spreadOut returns the edits that spread replicas over a whole array of failure domains, so that `in zone[1]` becomes
// `in zone`. The node n declares the replicas, either as the members of a group or as an array of components. The
// result is nil if there is no placement to widen.
func (t *Text) spreadOut(n syntax.Node) []model.Edit {
	switch n := n.(type) {
	case *syntax.Component:
		return t.replaceByArray(n.Place)
	case *syntax.Members:
		switch {
		case n.Spread != nil: // `in` is followed by several domains, such as `zone[1], zone[2]`
			return []model.Edit{{At: n.Spread.Span.ModelPos(), Text: t.arrayOf(n.Spread.Places[0])}}
		case n.Place != nil: // `in` is followed by one domain
			return t.replaceByArray(n.Place)
		}
		// The group has no `in`, so the replicas get their placement from the declaration of the component.
		if component, ok := t.declarationOf(n.Part).(*syntax.Component); ok && component.Place != nil {
			return insert(n.EndPos, " in "+t.arrayOf(component.Place))
		}
	}
	return nil
}

// placeApart returns the edits that put the two replicas of n into different failure domains, or nil if they are there
// already or the model has no second domain for them.
func (t *Text) placeApart(n *syntax.Members) []model.Edit {
	switch both := t.placesOfPair(t.placeOf(n)); {
	case both == "" || n.Spread != nil:
		return nil
	case n.Place != nil:
		return []model.Edit{{At: n.Place.Span.ModelPos(), Text: both}}
	default:
		return insert(n.EndPos, " in "+both)
	}
}

// placeOf returns the failure domain that the replicas m are in, or nil if the text names none or several. The domain of
// their service counts only if they are to leave it.
func (t *Text) placeOf(m *syntax.Members) *syntax.Ref {
	if m.Place != nil {
		return m.Place
	}
	if component, ok := t.declarationOf(m.Part).(*syntax.Component); ok && component.Place != nil {
		return component.Place
	}
	if service := t.serviceToLeave(m); service != nil {
		return service.Place
	}
	return nil
}

// placesOfPair returns the text after `in` that puts one replica into place and another beside it. That is the array
// for a member such as `zone[1]`, and otherwise a list with the next top-level domain that is declared in the same way.
// It returns "" if there is no such domain. place may be nil.
func (t *Text) placesOfPair(place *syntax.Ref) string {
	if place == nil {
		return ""
	}
	if isArrayMember(place) {
		return t.arrayOf(place)
	}
	own, ok := t.declarationOf(place).(*syntax.Component)
	if !ok || len(place.Path) > 1 || own.Size != nil || place.Pos.Filename != t.name || t.twinName(own) == "" {
		return ""
	}
	return "(" + own.Name.Text + ", " + t.twinName(own) + ")"
}

// twinName returns the name of the first other top-level domain that is declared in the same way as own, or "".
func (t *Text) twinName(own *syntax.Component) string {
	sameText := func(a, b syntax.Clause) bool { return t.sourceOf(a) == t.sourceOf(b) }
	for _, other := range syntax.OfType[*syntax.Component](t.main.Statements) {
		isAlike := other.Kind == own.Kind && other.Size == nil && slices.EqualFunc(other.Clauses, own.Clauses, sameText)
		isBeside := (other.Place == nil) == (own.Place == nil) &&
			(own.Place == nil || t.sourceOf(other.Place) == t.sourceOf(own.Place))
		for _, name := range append([]*syntax.Name{other.Name}, other.More...) {
			if isAlike && isBeside && name.Text != own.Name.Text {
				return name.Text
			}
		}
	}
	return ""
}

// replaceByArray returns the edit that replaces place, a member of an array of failure domains, by the array. It
// returns nil if place is nil or has no index.
func (t *Text) replaceByArray(place *syntax.Ref) []model.Edit {
	if !isArrayMember(place) {
		return nil
	}
	return []model.Edit{{At: place.Span.ModelPos(), Text: t.arrayOf(place)}}
}

// isArrayMember reports whether ref ends in an index, as `eu.zone[2]` does. ref may be nil.
func isArrayMember(ref *syntax.Ref) bool {
	return ref != nil && ref.Path[len(ref.Path)-1].Index != nil
}

// arrayOf returns the text of a reference without its last index: "eu.zone" for `eu.zone[2]`.
func (t *Text) arrayOf(ref *syntax.Ref) string {
	last := ref.Path[len(ref.Path)-1]
	prefixLength := last.Pos.Offset - ref.Pos.Offset // of "eu."
	return t.sourceOf(ref)[:prefixLength] + last.Text
}

// declarationOf returns the statement that declares the name in ref. It returns nil if the name is unknown, or if it is
// not a kind of statement that can be edited.
func (t *Text) declarationOf(ref *syntax.Ref) syntax.Node {
	name := t.resolve(ref)
	if name == nil {
		return nil
	}
	return t.nodeAt[startOf(name.Places[0])] // the first place of a name is its declaration
}

// siteEdits returns the edits that spread some replicas over the failure domain that is declared at site. If they are
// in that domain already, the edits declare a twin of it, and use that. The result is nil unless all replicas can move.
func (t *Text) siteEdits(site model.Pos, replicas []model.Pos) []model.Edit {
	domain, ok := t.nodeAt[startOf(site)].(*syntax.Component)
	if !ok || site.File != t.name {
		return nil
	}
	name := domain.Name.Text
	var edits []model.Edit
	like := name // a domain that has some of the replicas
	for i, at := range replicas {
		sites, span := t.sitesOf(t.nodeAt[startOf(at)])
		if sites == nil || at.File != t.name {
			return nil
		}
		if i == 0 && slices.Contains(sites, name) {
			name = "other-" + name
			edits = insert(domain.Pos, t.twinOf(domain, name)+"\n")
		} else if i == 0 {
			like = sites[0]
		}
		text := "(" + strings.Join(append(sites, name), ", ") + ")"
		if _, isSingle := t.nodeAt[startOf(at)].(*syntax.Component); isSingle {
			text = name
		} else if span.Pos == span.EndPos {
			text = " in " + text
		}
		edits = append(edits, model.Edit{At: span.ModelPos(), Text: text})
	}
	if joins := t.joinNetworks(name, like, t.sitesBeside(like)); joins != nil && t.addsErrors(t.Diagnostics(edits)) { // A quorum needs them.
		return append(edits, joins...)
	}
	return edits
}

// sitesOf returns the failure domains of the replicas or the single component n, and the text that names them after
// `in`. That span is empty if the replicas have no `in` of their own. sites is nil if n cannot be placed elsewhere.
func (t *Text) sitesOf(n syntax.Node) (sites []string, at syntax.Span) {
	switch n := n.(type) {
	case *syntax.Component:
		if n.Place != nil && n.Size == nil && n.More == nil {
			return []string{t.sourceOf(n.Place)}, n.Place.Span
		}
	case *syntax.Members:
		if n.Spread != nil && n.Spread.Size == nil {
			for _, place := range n.Spread.Places {
				sites = append(sites, t.sourceOf(place))
			}
			return sites, n.Spread.Span
		}
		if n.Place != nil {
			return []string{t.sourceOf(n.Place)}, n.Place.Span
		}
		if component, ok := t.declarationOf(n.Part).(*syntax.Component); ok && component.Place != nil && n.Spread == nil {
			return []string{t.sourceOf(component.Place)}, syntax.Span{Pos: n.EndPos, EndPos: n.EndPos}
		}
	}
	return nil, at
}

// twinOf returns the declaration of an empty failure domain with the given name that fails like domain.
func (t *Text) twinOf(domain *syntax.Component, name string) string {
	text := "domain " + name
	if domain.Place != nil {
		text += " in " + t.sourceOf(domain.Place)
	}
	return text + t.bodyOf(domain)
}

// bodyOf returns the clauses of a component or a failure domain in braces, on one line and with a space in front.
func (t *Text) bodyOf(declared *syntax.Component) string {
	var clauses []string
	for _, c := range declared.Clauses {
		clauses = append(clauses, t.sourceOf(c))
	}
	return " { " + strings.Join(clauses, "  ") + " }"
}
