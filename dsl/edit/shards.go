package edit

import (
	"fmt"

	"nines/dsl/syntax"
	"nines/model"
)

// copyEach returns the edits that turn each of the replicas n, which are all needed, into a pair. Both members of a pair
// stay in its failure domain. The result is nil unless n has the form `all of shard x 20`.
func (t *Text) copyEach(n syntax.Node) []model.Edit {
	m, ok := n.(*syntax.Members)
	if !ok || m.Word != "all" || m.Form == syntax.Every || m.Size == nil { // Without `all of`, the need may be an oversight.
		return nil
	}
	shard, ok := t.declarationOf(m.Part).(*syntax.Component)
	if !ok || syntax.Typed(shard) == "external" {
		return nil
	}
	name := t.unusedName(shard.Name.Text+"-pair", t.resolve(m.Part))
	takeover := bothActive
	if t.mayFailOver(shard) {
		takeover = t.Takeover
	}
	pair := pairDeclaration(shard, name, shard.Name.Text+" x 2", takeover, nil /* uses */)
	if _, runs := t.serviceThatRuns(m); runs != nil && takeover == bothActive { // `runs` takes no expression.
		pair = fmt.Sprintf("pool %s { %s x 2 }", name, shard.Name.Text)
	}
	last := m.Part.Path[len(m.Part.Path)-1]
	edits := append(t.insertLineAbove(shard.Pos, pair), model.Edit{At: last.Span.ModelPos(), Text: name})
	if shard.Place != nil && m.Place == nil && m.Spread == nil { // Otherwise each pair would get a domain of its own.
		edits = append(edits, insert(m.EndPos, " in "+t.sourceOf(shard.Place))...)
	}
	return edits
}
