package edit

import (
	"nines/dsl/syntax"
	"nines/model"
)

// Scenarios are those of the file as changes to it: its params get their values. Left out is one that sets a param of a domain or of
// another file, or one that is set from outside; and all are where a scenario is chosen.
func (t *Text) Scenarios() (list []model.Improvement) {
	if t.at == nil {
		t.find()
	}
	if t.opts.Scenario != "" {
		return nil
	}
	params := map[string]*syntax.Param{}
	for _, p := range syntax.OfType[*syntax.Param](t.main.Statements) {
		params[p.Name.Text] = p
	}
	for name := range t.opts.Set {
		delete(params, name)
	}
	for _, s := range syntax.OfType[*syntax.Scenario](t.main.Statements) {
		if edits := t.settle(s.Settings, params); edits != nil {
			subject := model.Event{Name: s.Title.Value(), Cause: "scenario", Pos: s.Title.Span.ModelPos()}
			list = append(list, model.Improvement{Subject: subject, Parts: 1, Change: model.Adopt, Edits: edits})
		}
	}
	return list
}

// settle writes settings into the params, in the place of their values and ranges. It is nil unless it can write all.
func (t *Text) settle(settings []*syntax.Setting, params map[string]*syntax.Param) (edits []model.Edit) {
	for _, s := range settings {
		p := params[t.text(s.Param)]
		if p == nil {
			return nil
		}
		at := p.Value.Extent()
		if p.Range != nil {
			at.EndPos = p.Range.EndPos
		}
		edits = append(edits, model.Edit{At: at.ModelPos(), Text: t.text(s.Value)})
	}
	return edits
}
