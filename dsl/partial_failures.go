package dsl

import (
	"cmp"
	"fmt"

	"nines/dsl/syntax"
	"nines/model"
)

// addPartialFailures adds the `fails` clauses with `hits` to n, the node of the service sym.
//
// A part is up or down for all requests. So each such failure gets a service of its own, such as "shop: traffic spike",
// and only the given share of the requests depends on that service. The failure is therefore independent of the other
// failures of sym.
func (b *builder) addPartialFailures(sym *symbol, self subject, n *model.Node) {
	uses := map[string]int{} // by label
	for _, f := range syntax.OfType[*syntax.Fails](sym.clauses()) {
		if f.Hits == nil {
			continue
		}
		errorsBefore := b.ErrorCount()
		mode := b.failureMode(self, f)
		hits := b.evalProbability(f.Hits, "`hits`")
		if b.ErrorCount() > errorsBefore {
			continue
		}
		mode.Name = cmp.Or(mode.Name, "partial failures")
		uses[mode.Name]++
		if count := uses[mode.Name]; count > 1 { // the names of parts must be unique
			mode.Name = fmt.Sprintf("%s %d", mode.Name, count)
		}
		service := b.addFailingService(sym, mode, f)
		n.Children = append(n.Children, b.addPartialNeed(service, hits, f.Hits))
	}
}

// addFailingService adds a service node whose only failure is mode, which the clause f of sym describes.
func (b *builder) addFailingService(sym *symbol, mode model.Mode, f *syntax.Fails) int {
	node := b.addNode(model.NewNode(model.Service), f)
	part := model.NewPart(model.Name{Declared: sym.fullName, Label: mode.Name}.String(), mode)
	if title := sym.title(); title != "" {
		part.Title = title + model.ModeSeparator + mode.Name
	}
	part.Template = part.Name
	part.Kind = model.ServiceItself
	part.Owner = node
	part.Pos = mode.Pos
	b.sys.Nodes[node].Name = part.Name
	b.sys.Nodes[node].Title = part.Title
	if parts := b.addParts(&part, 1, f); parts.count > 0 {
		sym.members = append(sym.members, parts.first)
		leaf := b.leaf(parts.first, f)
		b.sys.Nodes[node].Children = []int{leaf}
	}
	return node
}

// reportPartialFailure reports `hits` in the failure f of s, which is not a service.
func (b *builder) reportPartialFailure(s subject, f *syntax.Fails) {
	b.Report("E043", f.Hits.Extent(),
		"`hits` applies only to the failures of a service, but `%s` is a %s.", s.name, s.kind).
		Help("Move this failure to the service whose requests fail.")
}
