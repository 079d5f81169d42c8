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

// OutsideAssignments returns the assignments of the selected scenario, followed by those of Options.Set, which
// override them. It reports duplicate and unknown scenarios, and names or values in Options.Set that do not parse.
func (b *Declarer) OutsideAssignments(root *symbols.Namespace, statements []syntax.Statement, scenario string, values map[string]string) []assignment {
	var given []assignment
	if chosen := b.findScenario(statements, scenario); chosen != nil {
		for _, set := range chosen.Settings {
			given = append(given, assignment{path: set.Param.Path, value: set.Value, in: root})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if set := b.parseSetting(name, values[name]); set != nil {
			given = append(given, assignment{path: set.Param.Path, value: set.Value, in: root})
			b.outsideSettings = append(b.outsideSettings, set)
		}
	}
	return given
}

// findScenario returns the scenario with the given title among statements. It returns nil if title is "" or unknown.
// It reports an unknown title and all duplicate scenarios.
func (b *Declarer) findScenario(statements []syntax.Statement, title string) *syntax.Scenario {
	scenarios := map[string]*syntax.Scenario{}
	for _, s := range syntax.OfType[*syntax.Scenario](statements) {
		name := s.Title.Value()
		if first := scenarios[name]; first != nil {
			b.Report("E020", s.Title.Span, "Scenario %q is declared twice.", name).
				Related(b.Pos(first.Title.Span), "first declared here").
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
	d := b.Report("E070", syntax.Span{}, "The model has no scenario %q.", title)
	d.Help("Declare it, such as `scenario %q { PARAM = VALUE }`.", title)
	if near := model.Nearest(title, names); near != "" {
		d.Help("Did you mean %q?", near)
	} else if len(names) > 0 {
		d.Help("Choose one of its scenarios: %s.", strings.Join(names, ", "))
	}
	return nil
}

// parseSetting parses one entry of Options.Set. It reports an error and returns nil if name or value does not parse.
func (b *Declarer) parseSetting(name, value string) *syntax.Setting {
	source := "--set " + name // takes the place of a file name in messages
	at := syntax.Span{Pos: syntax.Position{Filename: source}}
	// The parser reads only whole files, so wrap the name and the value each in a minimal statement.
	nameFile, errs := syntax.Parse(source, []byte("set "+name+" = 0"))
	if len(errs) > 0 || len(nameFile.Statements) != 1 {
		b.reportUnknownParam(name, at)
		return nil
	}
	valueFile, errs := syntax.Parse(source, []byte("param value = "+value))
	if len(errs) > 0 || len(valueFile.Statements) != 1 {
		b.Report("E072", at, "Param `%s` cannot be set to `%s`, which is not a valid value.", name, value).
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
func (b *Declarer) checkOverrides() {
	for sym := range b.AllSymbols() {
		if use, ok := sym.Decl.(*syntax.Use); ok && len(sym.Contents) > 0 {
			firstCopy := sym.Contents[0] // the declarations of the used file; `use ... as name[3]` has three copies
			b.checkSettings(use.Settings, firstCopy, " in this `use`")
		}
	}
	b.Here = b.Root
	for _, set := range b.outsideSettings {
		b.checkSettings([]*syntax.Setting{set}, b.Root, "")
	}
	sets := map[*symbols.Namespace][]*syntax.Setting{}
	for _, s := range b.Statements {
		switch set := s.Statement.(type) {
		case *syntax.Scenario:
			b.checkSettings(set.Settings, b.Root, " in this scenario")
		case *syntax.Set:
			sets[s.In] = append(sets[s.In], set.Setting)
		}
	}
	// Check the `set` statements of each namespace once. Ranging over the map would give a random order.
	for _, s := range b.Statements {
		if list := sets[s.In]; list != nil {
			delete(sets, s.In)
			restore := b.EnterNamespace(s.In)
			b.checkSettings(list, s.In, "")
			restore()
		}
	}
}

// checkSettings checks that each setting names a param, has the right dimension (such as duration or rate), and is not
// a duplicate. The argument in is the namespace in which the params are looked up. The argument where, such as
// " in this scenario", ends the message about a duplicate.
func (b *Declarer) checkSettings(settings []*syntax.Setting, in *symbols.Namespace, where string) {
	seen := map[string]*syntax.Setting{}
	for _, set := range settings {
		name := inspect.RefText(set.Param)
		if first := seen[name]; first != nil {
			b.Report("E055", set.Span, "`%s` is set twice%s.", name, where).
				Related(b.Pos(first.Span), "first set here").
				Help("Keep only one of the two values.")
			continue
		}
		seen[name] = set
		at := set.Param.Span
		inModelFile := b.File(at.Pos.Filename) != nil // false if the setting comes from Options.Set
		if !inModelFile {
			at = set.Span
		}
		// For `shop.pod`, lookupPath may stop at the service shop. rest is the path from sym on, including sym's name.
		sym, rest := in.LookupPath(set.Param.Path)
		pathEndsAtSym := len(rest) == 1
		switch {
		case sym != nil && !sym.Valid: // already reported
			b.FailWithoutMessage()
		case sym != nil && pathEndsAtSym && sym.Kind == symbols.ParamKind:
			// evalParam has already checked the override that is in effect. Check the dimension of any other one here.
			if inEffect := sym.Param.Override == set.Value; !inEffect && sym.Param.Value.Valid() {
				b.EvalOverride(sym, set.Value, sym.Param.Value.Dim)
			}
		case sym != nil && inModelFile && !b.MaybeUnparsed[name]:
			b.Report("E071", at, "`%s` is a %s, but only params can be set.", name, sym.Kind).
				Related(b.DeclaredAt(sym)).
				Help("Declare a param for the value that you want to change, and set that param.")
		default:
			b.reportUnknownParam(name, at)
		}
	}
}

// reportUnknownParam reports a setting for a param that does not exist, and suggests a similar name.
func (b *Declarer) reportUnknownParam(name string, at syntax.Span) {
	if b.MaybeUnparsed[name] { // a syntax error may hide its declaration
		return
	}
	d := b.Report("E071", at, "The model has no param `%s`.", name)
	b.SpellingSearches++
	if b.SpellingSearches > symbols.MaxSpellingSearches {
		return
	}
	var names []string
	for sym := range b.AllSymbols() {
		if sym.Kind == symbols.ParamKind {
			names = append(names, sym.FullName)
		}
	}
	d.Help("Declare it with `param %s = VALUE` where it is used.", name[strings.LastIndex(name, ".")+1:])
	b.SuggestName(d, name, names)
}
