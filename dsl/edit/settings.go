package edit

import (
	"maps"
	"slices"
	"strings"

	"nines/dsl"
	"nines/dsl/syntax"
	"nines/model"
)

// WithSettings writes the values of the selected scenario and of Options.Set into source, which is a version of the
// main file. The returned text needs neither option to give its params those values. WithSettings checks this by
// loading the text. ok is false if the check fails, or if source does not load.
func (t *Text) WithSettings(source []byte) (written []byte, ok bool) {
	if len(t.opts.Set) == 0 && t.opts.Scenario == "" {
		return source, true
	}
	wanted, _ := dsl.Load(t.name, source, t.opts)
	if wanted == nil {
		return nil, false
	}
	written = source
	for _, s := range t.settings(source) {
		written = writeSetting(t.name, written, s)
	}
	plain := t.opts
	plain.Set = nil
	plain.Scenario = ""
	got, _ := dsl.Load(t.name, written, plain)
	return written, got != nil && slices.Equal(got.Params, wanted.Params)
}

// A setting is the path of a param and its new value, both as model text.
type setting struct {
	param, value string
}

// settings returns the settings of the selected scenario, followed by those of Options.Set, which override them.
// The source must load with these options.
func (t *Text) settings(source []byte) (list []setting) {
	file, _ := syntax.Parse(t.name, source)
	for _, scenario := range syntax.OfType[*syntax.Scenario](file.Statements) {
		if t.opts.Scenario == "" || scenario.Title.Value() != t.opts.Scenario {
			continue
		}
		for _, s := range scenario.Settings {
			list = append(list, setting{param: textIn(source, s.Param), value: textIn(source, s.Value)})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(t.opts.Set)) {
		// Parse the value as a param to strip any range or comment, which the loader also ignores.
		declaration := []byte("param value = " + t.opts.Set[name])
		parsed, _ := syntax.Parse(t.name, declaration)
		for _, p := range syntax.OfType[*syntax.Param](parsed.Statements) {
			list = append(list, setting{param: name, value: textIn(declaration, p.Value)})
		}
	}
	return list
}

// writeSetting returns source, the text of the named file, with the setting s written into it. It updates the param's
// top-level `set` statement if there is one. Otherwise it updates the param's top-level declaration and drops any
// uncertainty range. If neither exists, it appends a `set` statement.
func writeSetting(name string, source []byte, s setting) []byte {
	file, _ := syntax.Parse(name, source)
	replace := func(at syntax.Span) []byte {
		return dsl.Apply(source, []model.Edit{{At: at.ModelPos(), Text: s.value}})
	}
	for _, set := range syntax.OfType[*syntax.Set](file.Statements) {
		if textIn(source, set.Setting.Param) == s.param {
			return replace(set.Setting.Value.Extent())
		}
	}
	for _, p := range syntax.OfType[*syntax.Param](file.Statements) {
		if p.Name.Text == s.param {
			return replace(valueAndRange(p))
		}
	}
	statement := "set " + s.param + " = " + s.value
	return []byte(strings.TrimRight(string(source), "\n") + "\n" + statement + "\n")
}

// textIn returns the text of a node that was parsed from source.
func textIn(source []byte, n syntax.Node) string {
	at := n.Extent()
	return string(source[at.Pos.Offset:at.EndPos.Offset])
}
