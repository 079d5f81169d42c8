package diag

import (
	"reflect"
	"slices"

	"nines/dsl/syntax"
	"nines/model"
)

// This file guarantees that every setting is used or reported. A setting is a leaf of the syntax tree: a value, a
// reference, or a keyword that stands alone, such as `fenced`.
//
// The compiler calls MarkUsed when it takes a setting into the model. Evaluating a value or looking up a name does so
// automatically. WarnUnusedSettings reports whatever is left, so a clause that no pass reads cannot go unnoticed.
//
// Some settings enter the model, but act only together with something else, as `capacity` does with `demand`. For
// these, package lint examines the system and calls UsedIf.
//
// Both records are kept by source position. All copies of a declaration therefore share them, and a setting is used if
// any copy uses it.

// A settingLedger records which settings the model uses.
type settingLedger struct {
	marked    map[settingKey]bool
	effective map[model.Pos]bool   // UsedIf found an effect in some copy
	reasons   map[model.Pos]Reason // UsedIf found no effect in some copy
}

// A settingKey identifies a setting by its start, which a reference shares with the first name in its path.
type settingKey struct {
	file   string
	offset int
}

func keyOf(setting syntax.Node) settingKey {
	start := setting.Extent().Pos
	return settingKey{file: start.Filename, offset: start.Offset}
}

func newSettingLedger() settingLedger {
	return settingLedger{
		marked:    map[settingKey]bool{},
		effective: map[model.Pos]bool{},
		reasons:   map[model.Pos]Reason{},
	}
}

// A Reason explains why a setting has no effect.
type Reason struct {
	Cause string // completes the sentence "... has no effect on the results: "
	Help  string
	Alias IgnoreAlias
}

// MarkUsed records that a setting has entered the model.
func (r *Reporter) MarkUsed(setting syntax.Node) { r.marked[keyOf(setting)] = true }

// UsedIf records whether a setting or a whole clause has an effect in one copy of its declaration. If it has none in
// any copy, it is reported with the reason why, even if it is marked.
func (r *Reporter) UsedIf(hasEffect bool, setting syntax.Node, why Reason) {
	at := r.Pos(setting.Extent())
	if hasEffect {
		r.effective[at] = true
	} else if _, known := r.reasons[at]; !known {
		r.reasons[at] = why
	}
}

// A placedNode is a syntax node with its surroundings.
type placedNode struct {
	node   syntax.Node
	parent syntax.Node // nil for a top-level statement
	after  int         // the offset at which the text before it ends; its keyword is between there and the node
}

// WarnUnusedSettings warns about each setting that has no effect, in the model file and in the files that it uses.
func (r *Reporter) WarnUnusedSettings() {
	search := &settingSearch{Reporter: r, unusedNames: map[model.Pos]bool{}}
	for _, d := range r.diagnostics {
		if d.ReportsUnusedDeclaration() {
			search.unusedNames[d.Pos] = true
		}
		search.hasInvalidRequirement = search.hasInvalidRequirement || d.IsError()
	}
	for i, file := range r.FilesInReadOrder() {
		search.isMainFile = i == 0
		for _, s := range file.Tree.Statements {
			search.visit(placedNode{node: s, after: s.Extent().Pos.Offset})
		}
	}
	r.reportUnusedSettings(search.found)
}

// ReportsUnusedDeclaration reports whether d says that nothing refers to a declaration.
func (d *Diagnostic) ReportsUnusedDeclaration() bool { return d.Code == "W101" || d.Code == "W122" }

// A settingSearch walks the syntax trees as they were written, and collects the unused settings.
type settingSearch struct {
	*Reporter
	found                 []placedNode       // the largest pieces in which nothing has an effect
	unusedNames           map[model.Pos]bool // the declared names that already have a warning
	hasInvalidRequirement bool
	isMainFile            bool
}

// visit adds the unused settings in a piece of the tree to s.found. It reports whether the compiler has marked anything
// in that piece.
func (s *settingSearch) visit(piece placedNode) (marked bool) {
	n := piece.node
	if s.isExempt(n) {
		return true
	}
	before := len(s.found)
	inner := settingsIn(n)
	if inner == nil {
		marked = s.marked[keyOf(n)]
	}
	end := n.Extent().Pos.Offset
	for _, child := range inner {
		if s.visit(placedNode{node: child, parent: n, after: end}) {
			marked = true
		}
		end = max(end, child.Extent().EndPos.Offset)
	}
	for _, loser := range syntax.Overrides(n) {
		s.found = append(s.found, placedNode{node: loser, parent: n})
	}
	if statement, ok := n.(syntax.Statement); ok {
		if _, name := syntax.Declares(statement); name != nil && s.marked[keyOf(name)] {
			marked = true
		}
	}
	at := s.Pos(n.Extent())
	_, hasReason := s.reasons[at]
	if !marked || (hasReason && !s.effective[at]) {
		s.found = append(s.found[:before], piece)
	}
	return marked
}

// isExempt reports whether n is not a setting of this model, or has a diagnostic that already explains it.
func (s *settingSearch) isExempt(n syntax.Node) bool {
	switch n := n.(type) {
	case *syntax.Model, *syntax.Param, *syntax.Scenario, *syntax.Setting: // a param counts where it is used
		return true
	case *syntax.Mission: // in a used file, it is for evaluating that file by itself
		return !s.isMainFile
	case *syntax.Require:
		return s.hasInvalidRequirement
	case syntax.Statement:
		if _, name := syntax.Declares(n); name != nil && s.unusedNames[s.Pos(name.Span)] {
			return true
		}
	}
	// The parser fills in some defaults, which have no text.
	return n.Extent().Pos.Offset >= n.Extent().EndPos.Offset
}

// namingFields are the fields of syntax nodes that give a name or a title, and so are not settings.
var namingFields = []string{"Name", "More", "Title", "Label", "File"}

// settingsIn returns the children of n that are settings or contain some, in source order. It returns nil for a value
// or a reference. It finds the children by reflection, so that it cannot miss a new field.
func settingsIn(n syntax.Node) []syntax.Node {
	switch n.(type) {
	case *syntax.Inspections: // it has the place of a value, but holds two settings
	case syntax.Quantity, *syntax.Ref:
		return nil
	}
	var inner []syntax.Node
	add := func(v reflect.Value) {
		if (v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface) && !v.IsNil() {
			if child, ok := v.Interface().(syntax.Node); ok {
				inner = append(inner, child)
			}
		}
	}
	node := reflect.ValueOf(n).Elem()
	for i := range node.NumField() {
		field := node.Field(i)
		if field.Kind() == reflect.Struct || field.IsZero() || !field.CanInterface() {
			continue
		}
		if slices.Contains(namingFields, node.Type().Field(i).Name) {
			continue
		}
		if field.Kind() != reflect.Slice {
			add(field)
			continue
		}
		for k := range field.Len() {
			add(field.Index(k))
		}
	}
	slices.SortStableFunc(inner, func(a, b syntax.Node) int { return a.Extent().Pos.Offset - b.Extent().Pos.Offset })
	return inner
}
