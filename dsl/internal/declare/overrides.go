package declare

import (
	"maps"
	"slices"
	"strings"

	"nines/dsl/internal/inspect"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// This file reads and checks overrides, which replace the declared value of a param. They come from `set` and `use`
// statements, from scenarios, and from the --set flags in Options.Set.

// An assignment overrides the value of a param.
type assignment struct {
	path  []syntax.Segment // the name of the param, relative to the namespace that is being declared
	value syntax.Quantity
	in    *symbols.Namespace // where the value is written
}

// useAssignments returns the settings of use, which declares sym, as assignments. Each path starts with the name of
// sym, like the path of an assignment that is written outside the `use`.
func useAssignments(sym *symbols.Symbol, use *syntax.Use) []assignment {
	var list []assignment
	for _, set := range use.Settings {
		path := append([]syntax.Segment{{Text: sym.Name.Text}}, set.Param.Path...)
		list = append(list, assignment{path: path, value: set.Value, in: sym.Space})
	}
	return list
}

// splitAssignments distributes the given assignments among the count copies of sym. It removes the name of sym from the
// start of each path.
//
// An assignment to `region.mttr` applies to all copies and goes into common. An assignment to `region[2].mttr` goes
// into the entry of byCopy for that copy. Each entry of byCopy includes the common assignments too.
//
// It reports an index that is out of range, and an index on a symbol that is not an array.
func (dc *Declarer) splitAssignments(
	sym *symbols.Symbol, count int, given []assignment,
) (common []assignment, byCopy map[int][]assignment) {
	byCopy = map[int][]assignment{}
	for _, a := range given {
		first := a.path[0]
		a.path = a.path[1:]
		if first.Index == nil {
			common = append(common, a)
			for i := range byCopy {
				byCopy[i] = append(byCopy[i], a)
			}
			continue
		}
		restore := dc.EnterNamespace(a.in)
		if !sym.IsArray {
			dc.ReportIndexOnSingle(sym, first)
		} else if i, ok := dc.EvalIndex(sym, first, count); ok {
			if byCopy[i] == nil {
				byCopy[i] = slices.Clone(common)
			}
			byCopy[i] = append(byCopy[i], a)
		}
		restore()
	}
	return common, byCopy
}

// outsideAssignments returns the assignments of the selected scenario, followed by those of Options.Set, which
// override them. It reports duplicate and unknown scenarios, and names or values in Options.Set that do not parse.
func (dc *Declarer) outsideAssignments(scenario string, values map[string]string) []assignment {
	var given []assignment
	if chosen := dc.findScenario(dc.Root.Source.File.Statements, scenario); chosen != nil {
		for _, set := range chosen.Settings {
			given = append(given, assignment{path: set.Param.Path, value: set.Value, in: dc.Root})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if set := dc.parseSetting(name, values[name]); set != nil {
			given = append(given, assignment{path: set.Param.Path, value: set.Value, in: dc.Root})
			dc.outsideSettings = append(dc.outsideSettings, set)
		}
	}
	return given
}

// findScenario returns the scenario with the given title among statements. It returns nil if title is "" or unknown.
// It reports an unknown title and all duplicate scenarios.
func (dc *Declarer) findScenario(statements []syntax.Statement, title string) *syntax.Scenario {
	scenarios := map[string]*syntax.Scenario{}
	for _, s := range syntax.OfType[*syntax.Scenario](statements) {
		name := s.Title.Value()
		if first := scenarios[name]; first != nil {
			dc.Report("E020", s.Title.Span, "Scenario %q is declared twice.", name).
				Related(dc.Pos(first.Title.Span), "first declared here").
				Help("Rename or delete one of them.")
			continue
		}
		scenarios[name] = s
	}
	if title == "" {
		return nil
	}
	if chosen := scenarios[title]; chosen != nil {
		return chosen
	}
	names := slices.Sorted(maps.Keys(scenarios))
	d := dc.Report("E070", syntax.Span{}, "The model has no scenario %q.", title)
	d.Help("Declare it, such as `scenario %q { PARAM = VALUE }`.", title)
	if near := model.Nearest(title, names); near != "" {
		d.Help("Did you mean %q?", near)
	} else if len(names) > 0 {
		d.Help("Choose one of its scenarios: %s.", strings.Join(names, ", "))
	}
	return nil
}

// parseSetting parses one entry of Options.Set. It reports an error and returns nil if name or value does not parse.
func (dc *Declarer) parseSetting(name, value string) *syntax.Setting {
	source := "--set " + name // takes the place of a file name in messages
	at := syntax.Span{Pos: syntax.Position{Filename: source}}
	// The parser reads only whole files, so wrap the name and the value each in a minimal statement.
	nameFile, errs := syntax.Parse(source, []byte("set "+name+" = 0"))
	if len(errs) > 0 || len(nameFile.Statements) != 1 {
		dc.reportUnknownParam(name, at)
		return nil
	}
	valueFile, errs := syntax.Parse(source, []byte("param value = "+value))
	if len(errs) > 0 || len(valueFile.Statements) != 1 {
		dc.Report("E072", at, "Param `%s` cannot be set to `%s`, which is not a valid value.", name, value).
			Help("Write one value, such as `4`, `99.9%%` or `30m`.")
		return nil
	}
	return &syntax.Setting{
		Span:  at,
		Param: nameFile.Statements[0].(*syntax.Set).Setting.Param,
		Value: valueFile.Statements[0].(*syntax.Param).Value,
	}
}

// checkOverrides reports overrides that name an unknown param, have the wrong dimension or are duplicates. It checks
// all overrides, including those in scenarios that are not selected.
func (dc *Declarer) checkOverrides() {
	for sym := range dc.AllSymbols() {
		if use, ok := sym.Decl.(*syntax.Use); ok && len(sym.Contents) > 0 {
			firstCopy := sym.Contents[0] // the declarations of the used file; `use ... as name[3]` has three copies
			dc.checkSettings(use.Settings, firstCopy, " in this `use`")
		}
	}
	dc.Here = dc.Root
	for _, set := range dc.outsideSettings {
		dc.checkSettings([]*syntax.Setting{set}, dc.Root, "")
	}
	sets := map[*symbols.Namespace][]*syntax.Setting{}
	for _, s := range dc.Statements {
		switch set := s.Statement.(type) {
		case *syntax.Scenario:
			dc.checkSettings(set.Settings, dc.Root, " in this scenario")
		case *syntax.Set:
			sets[s.In] = append(sets[s.In], set.Setting)
		}
	}
	// Check the `set` statements of each namespace once. Ranging over the map would give a random order.
	for _, s := range dc.Statements {
		if list := sets[s.In]; list != nil {
			delete(sets, s.In)
			restore := dc.EnterNamespace(s.In)
			dc.checkSettings(list, s.In, "")
			restore()
		}
	}
}

// checkSettings checks that each setting names a param, has the right dimension (such as duration or rate), and is not
// a duplicate. The argument in is the namespace in which the params are looked up. The argument where, such as
// " in this scenario", ends the message about a duplicate.
func (dc *Declarer) checkSettings(settings []*syntax.Setting, in *symbols.Namespace, where string) {
	seen := map[string]*syntax.Setting{}
	for _, set := range settings {
		name := inspect.RefText(set.Param)
		if first := seen[name]; first != nil {
			dc.Report("E055", set.Span, "`%s` is set twice%s.", name, where).
				Related(dc.Pos(first.Span), "first set here").
				Help("Keep only one of the two values.")
			continue
		}
		seen[name] = set
		at := set.Param.Span
		inModelFile := dc.File(at.Pos.Filename) != nil // false if the setting comes from Options.Set
		if !inModelFile {
			at = set.Span
		}
		// For `shop.pod`, LookupPath may stop at the service shop. rest is the path from sym on, including sym's name.
		sym, rest := in.LookupPath(set.Param.Path)
		pathEndsAtSym := len(rest) == 1
		switch {
		case sym != nil && !sym.Valid: // already reported
			dc.FailWithoutMessage()
		case sym != nil && pathEndsAtSym && sym.Kind == symbols.ParamKind:
			// EvalParam has already checked the override that is in effect. Check the dimension of any other one here.
			if inEffect := sym.Param.Override == set.Value; !inEffect && sym.Param.Value.Valid() {
				dc.EvalOverride(sym, set.Value, sym.Param.Value.Dim)
			}
		case sym != nil && inModelFile && !dc.MaybeUnparsed[name]:
			dc.Report("E071", at, "`%s` is a %s, but only params can be set.", name, sym.Kind).
				Related(dc.DeclaredAt(sym)).
				Help("Declare a param for the value that you want to change, and set that param.")
		default:
			dc.reportUnknownParam(name, at)
		}
	}
}

// reportUnknownParam reports a setting for a param that does not exist, and suggests a similar name.
func (dc *Declarer) reportUnknownParam(name string, at syntax.Span) {
	if dc.MaybeUnparsed[name] { // a syntax error may hide its declaration
		return
	}
	d := dc.Report("E071", at, "The model has no param `%s`.", name)
	dc.SpellingSearches++
	if dc.SpellingSearches > symbols.MaxSpellingSearches {
		return
	}
	var names []string
	for sym := range dc.AllSymbols() {
		if sym.Kind == symbols.ParamKind {
			names = append(names, sym.FullName)
		}
	}
	d.Help("Declare it with `param %s = VALUE` where it is used.", name[strings.LastIndex(name, ".")+1:])
	dc.SuggestName(d, name, names)
}
