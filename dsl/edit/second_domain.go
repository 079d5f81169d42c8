package edit

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"nines/dsl/syntax"
	"nines/model"
)

// This file gives a second failure domain to a service that sits in one.

// secondDomainEdits returns the edits that spread some groups over the failure domain at site and a second one, and give
// each of some single components a spare there. They declare that domain, unless the model has one. The result is nil
// unless the text can express all of that.
func (t *Text) secondDomainEdits(site model.Pos, groups, singles []model.Pos) (edits []model.Edit) {
	domain, ok := t.nodeAt[startOf(site)].(*syntax.Component)
	name, _ := t.index().At(site.File, site.Line, site.Column)
	if !ok || name == nil || site.File != t.name {
		return nil
	}
	hasSetting := func(place model.Pos) bool {
		return slices.ContainsFunc([]model.Change{model.OneMore, model.SpreadOut}, func(change model.Change) bool {
			return t.importedEdits(change, []model.Pos{place}) != nil || t.isReplaced(change, place)
		})
	}
	if domain.Size != nil && slices.ContainsFunc(slices.Concat(groups, singles), hasSetting) { // Settings say it better.
		return nil
	}
	// The usual edits for a second replica use a twin of its domain, if there is one. So they are taken from a copy of
	// the text that ends with the twin, in which all else has the same position.
	text := t.files[t.name]
	if domain.Size == nil && t.twinName(domain) == "" {
		twin := t.twinOf(domain, t.unusedName("other-"+domain.Name.Text, name))
		edits = t.insertLineAbove(domain.Pos, twin)
		text = slices.Concat(text, []byte("\n"+twin+"\n"))
	}
	withTwin := New(t.name, text, t.opts)
	withTwin.Takeover = t.Takeover
	withTwin.parseFiles()
	withTwin.leaves, _ = withTwin.nodeAt[startOf(site)].(*syntax.Component)
	for i, place := range slices.Concat(groups, singles) {
		n := withTwin.nodeAt[startOf(place)]
		var own []model.Edit
		if i < len(groups) {
			own = withTwin.spreadOverTwin(n)
		} else if domain.Size != nil || !withTwin.needsProvider(n) {
			own = withTwin.editsOfNode(model.OneMore, n)
		}
		if own == nil {
			return nil
		}
		for _, e := range append(own, withTwin.releaseService(n)...) {
			if !slices.Contains(edits, e) {
				edits = append(edits, e)
			}
		}
	}
	return edits
}

// needsProvider reports whether a spare for the single component n would take a second provider. A platform component, such
// as a load balancer, comes with each failure domain.
func (t *Text) needsProvider(n syntax.Node) bool {
	if m, ok := n.(*syntax.Members); ok {
		n = t.declarationOf(m.Part)
	}
	c, ok := n.(*syntax.Component)
	if !ok {
		return false
	}
	title := ""
	if c.Title != nil {
		title = c.Title.Value()
	}
	return syntax.Typed(c) == "external" || model.IsHosted(c.Name.Text, title) && !model.IsPlatform(c.Name.Text, title)
}

// spreadOverTwin returns the edits that put the replicas n into both t.leaves and its twin. If n is one member of a group,
// they move it to the twin.
func (t *Text) spreadOverTwin(n syntax.Node) []model.Edit {
	switch n := n.(type) {
	case *syntax.Members:
		return t.placeApart(n)
	case *syntax.Component:
		switch {
		case n.Place == nil:
		case t.leaves.Size != nil && n.Size != nil:
			return t.replaceByArray(n.Place)
		case t.leaves.Size != nil:
		case n.Size != nil:
			return t.arrayAsReplicas(n)
		case n.More != nil:
			return t.declareApart(n)
		default:
			return []model.Edit{{At: n.Place.Span.ModelPos(), Text: t.twinName(t.leaves)}}
		}
	}
	return nil
}

// arrayAsReplicas turns an array such as web[2] into `web x 2 in (az, other-az)` where it is used, because the declaration
// of an array takes only one domain. It returns nil unless the array is used once.
func (t *Text) arrayAsReplicas(c *syntax.Component) []model.Edit {
	name, _ := t.index().At(c.Pos.Filename, c.Name.Pos.Line, c.Name.Pos.Column)
	size := syntax.Span{Pos: c.Name.EndPos, EndPos: c.Place.Pos}
	if name == nil || len(name.Places) != 2 || c.Title != nil || c.More != nil || t.hasComment(size) {
		return nil
	}
	replicas := fmt.Sprintf("%s x %s in %s", c.Name.Text, t.sourceOf(c.Size), t.placesOfPair(c.Place))
	return []model.Edit{
		{At: size.ModelPos(), Text: " in "},
		{At: name.Places[1], Text: replicas}, // The first place is the declaration.
	}
}

// declareApart moves c, which has one of the names in `component a, b in az`, to a declaration of its own in the twin of
// t.leaves.
func (t *Text) declareApart(c *syntax.Component) []model.Edit {
	top := syntax.OfType[*syntax.Component](t.main.Statements)
	i := slices.IndexFunc(top, func(all *syntax.Component) bool { return all.Span == c.Span })
	if i < 0 || t.hasComment(syntax.Span{Pos: c.Pos, EndPos: c.Place.Pos}) {
		return nil
	}
	names := append([]*syntax.Name{top[i].Name}, c.More...)
	name := syntax.Span{Pos: c.Name.Pos, EndPos: names[1].Pos} // with a comma
	if k := slices.Index(names, c.Name); k > 0 {
		name = syntax.Span{Pos: names[k-1].EndPos, EndPos: c.Name.EndPos}
	}
	own := "component " + c.Name.Text + " in " + t.twinName(t.leaves) + t.bodyOf(c)
	return append(t.insertLineAbove(c.Pos, own), remove(name)...)
}

// hasComment reports whether a span of the main file has a comment, which an edit of that span would lose.
func (t *Text) hasComment(at syntax.Span) bool {
	return slices.ContainsFunc(t.main.Comments, func(c *syntax.Comment) bool {
		return at.Pos.Offset <= c.Pos.Offset && c.Pos.Offset < at.EndPos.Offset
	})
}

// serviceToLeave returns the service that runs m, if it is declared to be in t.leaves. Otherwise it returns nil.
func (t *Text) serviceToLeave(m *syntax.Members) *syntax.Service {
	if t.leaves == nil {
		return nil
	}
	service, _ := t.serviceThatRuns(m)
	if service == nil || service.Place == nil || t.declarationOf(service.Place) != syntax.Node(t.leaves) {
		return nil
	}
	return service
}

// releaseService returns the edit that deletes the `in` of the serviceToLeave of n, or nil if there is none.
func (t *Text) releaseService(n syntax.Node) []model.Edit {
	m, ok := n.(*syntax.Members)
	if !ok || t.serviceToLeave(m) == nil {
		return nil
	}
	service := t.serviceToLeave(m)
	start := service.Name.EndPos
	if service.Title != nil {
		start = service.Title.EndPos
	}
	return remove(syntax.Span{Pos: start, EndPos: service.Place.EndPos})
}

// domainKinds gives the noun for each word that names a kind of failure domain.
var domainKinds = map[string]string{
	"az": "zone", "zone": "zone", "region": "region", "cluster": "cluster", "site": "site", "room": "room", "rack": "rack",
	"dc": "data center", "datacenter": "data center", "host": "host", "node": "node", "server": "server",
	"machine": "machine", "cell": "cell",
}

// KindOfDomain returns a noun for the failure domain that is declared at a position, such as "zone". It comes from the
// keyword or the name. The result is "" if no domain is declared there.
func (t *Text) KindOfDomain(at model.Pos) string {
	t.parseFiles()
	domain, ok := t.nodeAt[startOf(at)].(*syntax.Component)
	if !ok {
		return ""
	}
	words := strings.FieldsFunc(strings.ToLower(domain.Name.Text), func(r rune) bool { return !unicode.IsLetter(r) })
	for _, word := range slices.Backward(append(words, syntax.Typed(domain))) {
		if kind := domainKinds[word]; kind != "" {
			return kind
		}
	}
	return "failure domain like " + domain.Name.Text
}
