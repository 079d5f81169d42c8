package nodes

import (
	"cmp"
	"fmt"

	"nines/dsl/internal/parts"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// addPartialFailures adds the `fails` clauses with `hits` to n, the node of the service sym.
//
// A part is up or down for all requests. So each such failure gets a service of its own, such as "shop: traffic spike",
// and only the given share of the requests depends on that service. The failure is therefore independent of the other
// failures of sym.
func (b *Builder) addPartialFailures(sym *symbols.Symbol, self parts.Subject, n *model.Node) {
	uses := map[string]int{} // by label
	for _, f := range syntax.OfType[*syntax.Fails](sym.Clauses()) {
		if f.Hits == nil {
			continue
		}
		errorsBefore := b.ErrorCount()
		mode := b.parts.FailureMode(self, f)
		hits := b.EvalProbability(f.Hits, "`hits`")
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
func (b *Builder) addFailingService(sym *symbols.Symbol, mode model.Mode, f *syntax.Fails) int {
	node := b.AddNode(model.NewNode(model.Service), f)
	part := model.NewPart(model.Name{Declared: sym.FullName, Label: mode.Name}.String(), mode)
	if title := sym.Title(); title != "" {
		part.Title = title + model.ModeSeparator + mode.Name
	}
	part.Template = part.Name
	part.Kind = model.ServiceItself
	part.Owner = node
	part.Pos = mode.Pos
	b.Sys.Nodes[node].Name = part.Name
	b.Sys.Nodes[node].Title = part.Title
	if added := b.parts.AddParts(&part, 1, f); added.Count > 0 {
		sym.Members = append(sym.Members, added.First)
		leaf := b.parts.Leaf(added.First, f)
		b.Sys.Nodes[node].Children = []int{leaf}
	}
	return node
}
