package edit

import (
	"nines/dsl/syntax"
	"nines/model"
)

// Scenarios turns each `scenario` of the main file into a suggested change. The edits of that change write the
// scenario's values into the declarations of the params.
//
// A scenario is skipped if one of its params is declared inside a domain, is declared in another file, or is
// overridden by Options.Set. The result is nil if Options.Scenario selects a scenario.
func (t *Text) Scenarios() (list []model.Improvement) {
	t.parseFiles()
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
		if edits := t.settingEdits(s.Settings, params); edits != nil {
			subject := model.Event{Name: s.Title.Value(), Cause: "scenario", Pos: s.Title.Span.ModelPos()}
			list = append(list, model.Improvement{Subject: subject, Parts: 1, Change: model.Adopt, Edits: edits})
		}
	}
	return list
}

// Assignments returns some edits of one of the Scenarios as the scenario writes them, such as "undo = 100s".
func (t *Text) Assignments(edits []model.Edit) (list []string) {
	t.parseFiles()
	for _, e := range edits {
		for _, p := range syntax.OfType[*syntax.Param](t.main.Statements) {
			if valueAndRange(p).ModelPos() == e.At {
				list = append(list, p.Name.Text+" = "+e.Text)
			}
		}
	}
	return list
}

// settingEdits returns the edits that write the values of settings into the declarations of their params. It returns
// nil if a setting names a param that the given map lacks.
func (t *Text) settingEdits(settings []*syntax.Setting, params map[string]*syntax.Param) (edits []model.Edit) {
	for _, s := range settings {
		p := params[t.sourceOf(s.Param)]
		if p == nil {
			return nil
		}
		edits = append(edits, model.Edit{At: valueAndRange(p).ModelPos(), Text: t.sourceOf(s.Value)})
	}
	return edits
}

// valueAndRange returns the span of the value of a param, together with its range of uncertainty if it has one. A
// setting replaces both.
func valueAndRange(p *syntax.Param) syntax.Span {
	span := p.Value.Extent()
	if p.Range != nil {
		span.EndPos = p.Range.EndPos
	}
	return span
}
