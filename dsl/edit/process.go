package edit

import (
	"nines/dsl/syntax"
	"nines/model"
)

// The values that a fix writes. They are model.CanaryShare and model.AutomaticStep in the model's syntax.
const (
	canaryShare   = "10%"
	automaticStep = "1m"
)

// canaryEdits returns the edits with which a bad deploy reaches only the requests of a canary. It returns nil if the
// clause describes no bad deploys.
func canaryEdits(n *syntax.Deploys) []model.Edit {
	switch {
	case n.Bad == nil:
		return nil
	case n.Hits != nil:
		return []model.Edit{{At: n.Hits.Extent().ModelPos(), Text: canaryShare}}
	}
	return insert(n.EndPos, " hits "+canaryShare)
}

// automateEdits returns the edits that automate the manual steps of a standby's failover, or nil if it has none.
func (t *Text) automateEdits(n *syntax.Standby) []model.Edit {
	sys := t.original() // The times may be params or distributions, so only the loaded model has their values.
	if sys == nil {
		return nil
	}
	for _, node := range sys.Nodes {
		if node.Waiting == nil || startOf(node.Pos) != startOf(n.Name.Span.ModelPos()) {
			continue
		}
		var edits []model.Edit
		detects, switches := node.Waiting.ManualSteps()
		if detects && n.Detect != nil {
			edits = append(edits, model.Edit{At: n.Detect.Extent().ModelPos(), Text: automaticStep})
		}
		if switches && n.Switch != nil {
			edits = append(edits, model.Edit{At: n.Switch.Extent().ModelPos(), Text: automaticStep})
		}
		return edits
	}
	return nil
}
