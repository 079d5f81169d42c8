package declare

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"nines/dsl/internal/resolve"
	"nines/dsl/internal/rewrite"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// This file declares the names of a model. It creates a [namespace] for each file and for each copy of a domain, and
// passes the overrides of params down to the namespace that declares them.

// An assignment overrides the value of a param.
type assignment struct {
	path  []syntax.Segment // the name of the param, relative to the namespace that is being declared
	value syntax.Quantity
	in    *symbols.Namespace // where the value is written
}

// DeclareAll declares the names in statements in the namespace s, and recurses into its domains and used files. The
// given assignments come from outside of s, and override the `set` statements in s.
func (b *Declarer) DeclareAll(s *symbols.Namespace, statements []syntax.Statement, given []assignment) {
	defer b.EnterNamespace(s)() // look up names in s until this function returns
	b.createSymbols(s, statements)
	settings := b.collectStatements(s, statements)
	// nested holds the assignments to the params inside each domain or used file, by its name.
	nested := map[string][]assignment{}
	for _, a := range append(settings, given...) { // a later assignment replaces an earlier one
		name := a.path[0].Text
		if len(a.path) > 1 {
			nested[name] = append(nested[name], a)
		} else if i, ok := s.Names[name]; ok && s.Symbols[i].Param != nil {
			p := s.Symbols[i].Param
			p.Override = a.value
			p.OverrideSpace = a.in
		}
	}
	for _, sym := range s.Symbols {
		b.Symbols = append(b.Symbols, sym)
		b.ReserveNodes(sym) // allows forward references to sym
		b.declareInner(sym, nested[sym.Name.Text])
	}
}

// createSymbols fills s with a symbol for each declaration and each inline uncertainty range in statements. In an array
// such as `domain zone[3]`, only the first copy reads the statements. The other copies clone its symbols.
func (b *Declarer) createSymbols(s *symbols.Namespace, statements []syntax.Statement) {
	if isFirstCopy := s.Index == 0; isFirstCopy { // also true outside an array
		b.declareNames(s, statements)
	} else {
		s.CloneSymbols(s.Owner.Contents[0])
	}
	for _, sym := range s.Symbols {
		sym.Space = s
		sym.FullName = s.Prefix + sym.Name.Text
		sym.Node = model.None
		sym.OuterNode = model.None
		sym.Origin = model.None
		sym.Valid = true
		// `shop x 2` puts each copy of the service shop into a generated domain. The copy takes the domain's name.
		if s.Owner != nil && s.Owner.CopiedName() == sym.Name.Text {
			sym.FullName = strings.TrimSuffix(s.Prefix, ".")
		}
		switch d := sym.Decl.(type) {
		case *syntax.Param:
			sym.Param = &symbols.Param{Declared: d.Value, Bounds: d.Range}
		case *syntax.Component:
			sym.IsArray = d.Size != nil
		case *syntax.Use:
			sym.IsArray = d.Size != nil
		}
	}
}

// declareNames declares in s each name in statements, and then a param for each inline uncertainty range (a Guess).
func (b *Declarer) declareNames(s *symbols.Namespace, statements []syntax.Statement) {
	s.Names = map[string]int{}
	for _, statement := range statements {
		if keyword, name := syntax.Declares(statement); name != nil {
			b.declare(s, symbols.Kind(keyword), name, statement)
		}
	}
	if hasInlineRanges := s.File().Source.File.Guessed; !hasInlineRanges {
		return
	}
	for _, statement := range statements {
		syntax.Guesses(statement, func(place string, g *syntax.Guess) { b.declareInlineRange(s, place, g) })
	}
}

// collectStatements appends statements to b.statements, and stores the defaults `up at` and `deploys` in s. It reports
// a default that is given twice, and skips a title, mission or scenario outside the top level of the main file. It
// returns the assignments of the `set` statements.
func (b *Declarer) collectStatements(s *symbols.Namespace, statements []syntax.Statement) []assignment {
	var settings []assignment
	for _, statement := range statements {
		switch statement := statement.(type) {
		case *syntax.Set:
			set := statement.Setting
			settings = append(settings, assignment{path: set.Param.Path, value: set.Value, in: s})
		case *syntax.UpAt:
			if s.UpAt != nil {
				b.Report("E020", statement.Span, "The file has more than one default `up at`.").
					Related(b.Pos(s.UpAt.Span), "the first one is here").
					Help("Keep only one of them.")
			}
			s.UpAt = statement
		case *syntax.Deploys:
			if s.Deploys != nil {
				b.Report("E020", statement.Span, "The file has more than one default `deploys`.").
					Related(b.Pos(s.Deploys.Span), "the first one is here").
					Help("Keep only one of them.")
			}
			s.Deploys = statement
		case *syntax.Model, *syntax.Mission, *syntax.Scenario:
			if s.Owner != nil { // s is a domain or a used file, where these statements are ignored
				continue
			}
		}
		b.Statements = append(b.Statements, symbols.ScopedStatement{Statement: statement, In: s})
	}
	return settings
}

// declare adds a symbol to the namespace s. It reports a duplicate name, and warns if the name hides an outer one.
func (b *Declarer) declare(s *symbols.Namespace, kind symbols.Kind, name *syntax.Name, decl syntax.Statement) {
	if use, ok := decl.(*syntax.Use); ok && use.Size != nil {
		kind = symbols.DomainKind // `use` with a size makes several copies of a file, and each copy is a failure domain
	}
	b.MarkUsed(name)
	sym := &symbols.Symbol{Kind: kind, Name: name, Decl: decl, Usage: &symbols.Usage{}}
	s.Symbols = append(s.Symbols, sym)
	if i, taken := s.Names[name.Text]; taken {
		first := s.Symbols[i]
		if first.Kind != kind { // such as a param and a service; a reference to the name could mean either
			first.Ambiguous = true
		}
		b.Report("E020", name.Span, "The name `%s` is declared twice.", name.Text).
			Related(b.Pos(first.Name.Span), fmt.Sprintf("first declared here, as a %s", first.Kind)).
			Help("Rename or delete one of the two declarations.")
		return
	}
	s.Names[name.Text] = len(s.Symbols) - 1
	// The top level of a file cannot hide anything, because it sees no outer names.
	if s.Source != nil {
		return
	}
	// `shop x 2` copies declarations into a generated domain. Such a copy is meant to hide its original, so it gets no
	// warning. It can be recognized because both have the same position.
	if outer := s.Parent.Lookup(name.Text); outer != nil && outer.Name.Span != name.Span {
		b.Report("W137", name.Span,
			"This %s hides the outer %s `%s`: inside the domain, the name refers only to the inner one.",
			sym.Kind, outer.Kind, name.Text).
			Related(b.DeclaredAt(outer)).
			Help("Rename one of them.")
	}
}

// declareInner declares the contents of a domain or used file, in a new namespace for each copy. The given assignments
// are for params inside it. It marks sym as invalid if the file cannot be loaded, the array size is invalid, or the
// model gets too large. It does nothing for other symbols.
func (b *Declarer) declareInner(sym *symbols.Symbol, given []assignment) {
	var statements []syntax.Statement
	var source *symbols.SourceFile
	var size syntax.Count
	switch d := sym.Decl.(type) {
	case *syntax.Component:
		statements = d.Inside
		size = d.Size
	case *syntax.Use:
		source = b.loadUsedFile(sym, d)
		if source == nil {
			sym.Valid = false
			return
		}
		statements = b.Desugar(source.File, model.Unindexed(sym.FullName))
		size = d.Size
		if b.shareUsedFile(sym, source, given) {
			return // an earlier `use` has already declared the contents
		}
		given = append(useAssignments(sym, d), given...)
	}
	if source == nil && statements == nil {
		return
	}
	count := 1
	if size != nil {
		count = b.EvalWholeNumber(size, "The array size", 1, resolve.MaxParts) // 0 after an error
	}
	if count == 0 || !b.CountCopiedStatements(sym, count, len(statements)) {
		sym.Valid = false
		return
	}
	common, byCopy := b.splitAssignments(sym, count, given)
	for i := range count {
		inner := &symbols.Namespace{Parent: sym.Space, Owner: sym, Index: i, Source: source, Prefix: sym.FullName + "."}
		if size != nil {
			inner.Prefix = resolve.MemberName(sym.FullName, i) + "."
		}
		sym.Contents = append(sym.Contents, inner)
		list := common
		if special, ok := byCopy[i]; ok {
			list = special
		}
		b.DeclareAll(inner, statements, list)
	}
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

// CountCopiedStatements adds the copies of the domain or used file sym to the size of the model, and reports whether
// the size is still within MaxCopiedStatements. If it is not, the model gets an error.
func (b *Declarer) CountCopiedStatements(sym *symbols.Symbol, copies, statementsPerCopy int) bool {
	b.innerStatements += copies * (1 + statementsPerCopy) // the copy itself counts as one statement
	if b.innerStatements <= rewrite.MaxCopiedStatements {
		return true
	}
	if !b.TooLarge {
		b.Report("E048", sym.Name.Span,
			"The model is too large: the copies of its domains and files contain more than %d statements.",
			rewrite.MaxCopiedStatements).
			Help("Make the array `%s` smaller, and model only a sample.", sym.Name.Text)
	}
	b.TooLarge = true
	b.FailWithoutMessage() // callers must see the failure even if it was reported earlier
	return false
}

// shareUsedFile reports whether the `use` sym shares the contents of source with an earlier `use`, and if so links sym
// to them. It reports an error if there are assignments to the params of a shared file. See isSharedUse.
func (b *Declarer) shareUsedFile(sym *symbols.Symbol, source *symbols.SourceFile, given []assignment) bool {
	if !isSharedUse(sym) {
		return false
	}
	first := b.sharedFiles[source.Name]
	if first == nil {
		b.sharedFiles[source.Name] = sym
		return false
	}
	sym.Contents = first.Contents
	if len(given) > 0 {
		b.Report("E071", given[0].value.Extent(),
			"Params cannot be set through `%s`: it is the same shared file as `%s`.", sym.FullName, first.FullName).
			Help("Set them through `%s` instead.", first.FullName)
	}
	return true
}

// splitAssignments distributes the given assignments among the count copies of sym. It removes the name of sym from the
// start of each path.
//
// An assignment to `region.mttr` applies to all copies and goes into common. An assignment to `region[2].mttr` goes
// into the entry of byCopy for that copy. Each entry of byCopy includes the common assignments too.
//
// It reports an index that is out of range, and an index on a symbol that is not an array.
func (b *Declarer) splitAssignments(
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
		restore := b.EnterNamespace(a.in)
		if !sym.IsArray {
			b.ReportIndexOnSingle(sym, first)
		} else if i, ok := b.EvalIndex(sym, first, count); ok {
			if byCopy[i] == nil {
				byCopy[i] = slices.Clone(common)
			}
			byCopy[i] = append(byCopy[i], a)
		}
		restore()
	}
	return common, byCopy
}

// isSharedUse reports whether the `use` sym has no settings, is not an array and is not in any domain. All such uses of
// the same file share one copy of its contents.
func isSharedUse(sym *symbols.Symbol) bool {
	settings := sym.Decl.(*syntax.Use).Settings
	// sym and everything around it must be a `use` without a size and without `in`.
	for ; sym != nil; sym = sym.Space.Owner {
		use, isUse := sym.Decl.(*syntax.Use)
		isPlainUse := isUse && use.Size == nil && use.Place == nil
		if !isPlainUse {
			return false
		}
	}
	return settings == nil
}

// loadUsedFile returns the parsed file that a `use` names, and adds its syntax errors to the diagnostics. It reports an
// error and returns nil if the name is not that of a model file, if the file cannot be opened, or if files use each
// other in a cycle.
func (b *Declarer) loadUsedFile(sym *symbols.Symbol, use *syntax.Use) *symbols.SourceFile {
	from := sym.Space.File()
	name := use.File.Value()
	if !strings.HasSuffix(name, symbols.ModelExtension) {
		b.Report("E088", use.File.Span, "`use` needs a model file, but `%s` does not end in `%s`.", name, symbols.ModelExtension).
			Help("Name a model file, such as `use \"payments.nines\" as payments`.")
		return nil
	}
	source, err := from.Source.OpenUsed(name, b.OpenFile)
	if err != nil {
		b.Report("E088", use.File.Span, "Cannot use `%s`: %s.", name, err).
			Help("Give the path of a model in the same repository, relative to the folder of this file.")
		return nil
	}
	if cycle := useCycle(from, source); cycle != nil {
		b.Report("E088", use.File.Span, "These files use each other in a cycle: %s.", strings.Join(cycle, " -> ")).
			Help("Move the declarations that they share into a separate file.")
		return nil
	}
	b.Include(source.DiagFile())  // adds its syntax errors
	b.RecordUnparsedNames(source) // records the names whose declarations may not have parsed
	return source
}

// useCycle checks whether a `use` of source in the file from would form a cycle. If so, it returns the names of the
// files on the cycle, starting and ending with source. Otherwise it returns nil.
func useCycle(from *symbols.Namespace, source *symbols.SourceFile) []string {
	route := []string{source.Name}
	for s := from; s != nil; s = s.Parent {
		if s.Source == nil { // a domain, not a file
			continue
		}
		route = append(route, s.Source.Name)
		if s.Source.Name == source.Name {
			slices.Reverse(route)
			return route
		}
	}
	return nil
}

// RecordUnparsedNames adds to b.maybeUnparsed every name that src appears to declare, if src has syntax errors. The
// parser may have skipped these declarations, so references to them must not be reported as undeclared.
func (b *Declarer) RecordUnparsedNames(src *symbols.SourceFile) {
	if len(src.Errs) > 0 {
		for _, m := range DeclarationPattern().FindAllSubmatch(src.Text, -1) {
			b.MaybeUnparsed[string(m[1])] = true
		}
	}
}

// DeclarationPattern matches text that looks like the start of a declaration: a keyword, white space and a name. Its
// submatch is the name, which starts with a letter or "_".
var DeclarationPattern = sync.OnceValue(func() *regexp.Regexp {
	const keywords = `param|component|domain|service|pool|quorum|vote|bft|standby|crew|maintenance|network|` +
		`detector|store|cache|system`
	return regexp.MustCompile(`\b(?:` + keywords + `)\s+([\pL_][\pL\pN\pM_-]*)`)
})
