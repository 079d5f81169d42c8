package declare

import (
	"fmt"
	"strings"

	"nines/dsl/internal/inspect"
	"nines/dsl/internal/resolve"
	"nines/dsl/internal/rewrite"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// This file declares the names of a model. It creates a [symbols.Namespace] for each file and for each copy of a
// domain, and passes the overrides of params down to the namespace that declares them.

// DeclareModel declares the names of the main file and of the files that it uses. The scenario and the values of params
// are the Scenario and Set of dsl.Options.
func (dc *Declarer) DeclareModel(scenario string, values map[string]string) {
	main := dc.Root.Source
	dc.recordUnparsedNames(main)
	statements := dc.desugar(main.File, "")
	dc.declareAll(dc.Root, statements, dc.outsideAssignments(scenario, values))
}

// desugar returns the statements of a file with shorthand rewritten into the core forms that the later stages read.
//
// usedAs is the full name of the `use` of the file, without indexes. It is "" for the main file.
func (dc *Declarer) desugar(file *syntax.File, usedAs string) []syntax.Statement {
	statements, copied := rewrite.Shorthand(dc.Reporter, file)
	dc.BeforeCopies[usedAs] = statements
	if dc.Restate != nil {
		statements = dc.Restate(statements, usedAs)
	}
	return rewrite.Copies(dc.Reporter, statements, copied)
}

// declareAll declares the names in statements in the namespace s, and recurses into its domains and used files. The
// given assignments come from outside of s, and override the `set` statements in s.
func (dc *Declarer) declareAll(s *symbols.Namespace, statements []syntax.Statement, given []assignment) {
	defer dc.EnterNamespace(s)() // look up names in s until this function returns
	dc.createSymbols(s, statements)
	settings := dc.collectStatements(s, statements)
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
		dc.Symbols = append(dc.Symbols, sym)
		dc.reserveNodes(sym) // allows forward references to sym
		dc.declareInner(sym, nested[sym.Name.Text])
	}
}

// createSymbols fills s with a symbol for each declaration and each inline uncertainty range in statements. In an array
// such as `domain zone[3]`, only the first copy reads the statements. The other copies clone its symbols.
func (dc *Declarer) createSymbols(s *symbols.Namespace, statements []syntax.Statement) {
	if isFirstCopy := s.Index == 0; isFirstCopy { // also true outside an array
		dc.declareNames(s, statements)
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
func (dc *Declarer) declareNames(s *symbols.Namespace, statements []syntax.Statement) {
	s.Names = map[string]int{}
	for _, statement := range statements {
		if keyword, name := syntax.Declares(statement); name != nil {
			dc.declare(s, symbols.Kind(keyword), name, statement)
		}
	}
	if hasInlineRanges := s.File().Source.File.Guessed; !hasInlineRanges {
		return
	}
	for _, statement := range statements {
		syntax.Guesses(statement, func(place string, g *syntax.Guess) { dc.declareInlineRange(s, place, g) })
	}
}

// collectStatements appends statements to dc.Statements, and stores the defaults `up at` and `deploys` in s. It reports
// a default that is given twice, and skips a title, mission or scenario outside the top level of the main file. It
// returns the assignments of the `set` statements.
func (dc *Declarer) collectStatements(s *symbols.Namespace, statements []syntax.Statement) []assignment {
	var settings []assignment
	for _, statement := range statements {
		switch statement := statement.(type) {
		case *syntax.Set:
			set := statement.Setting
			settings = append(settings, assignment{path: set.Param.Path, value: set.Value, in: s})
		case *syntax.UpAt:
			if s.UpAt != nil {
				dc.Report("E020", statement.Span, "The file has more than one default `up at`.").
					Related(dc.Pos(s.UpAt.Span), "the first one is here").
					Help("Keep only one of them.")
			}
			s.UpAt = statement
		case *syntax.Deploys:
			if s.Deploys != nil {
				dc.Report("E020", statement.Span, "The file has more than one default `deploys`.").
					Related(dc.Pos(s.Deploys.Span), "the first one is here").
					Help("Keep only one of them.")
			}
			s.Deploys = statement
		case *syntax.Model, *syntax.Mission, *syntax.Scenario:
			if s.Owner != nil { // s is a domain or a used file, where these statements are ignored
				continue
			}
		}
		dc.Statements = append(dc.Statements, symbols.ScopedStatement{Statement: statement, In: s})
	}
	return settings
}

// declare adds a symbol to the namespace s. It reports a duplicate name, and warns if the name hides an outer one.
func (dc *Declarer) declare(s *symbols.Namespace, kind symbols.Kind, name *syntax.Name, decl syntax.Statement) {
	if use, ok := decl.(*syntax.Use); ok && use.Size != nil {
		kind = symbols.DomainKind // `use` with a size makes several copies of a file, and each copy is a failure domain
	}
	dc.MarkUsed(name)
	sym := &symbols.Symbol{Kind: kind, Name: name, Decl: decl, Usage: &symbols.Usage{}}
	s.Symbols = append(s.Symbols, sym)
	if i, taken := s.Names[name.Text]; taken {
		first := s.Symbols[i]
		if first.Kind != kind { // such as a param and a service; a reference to the name could mean either
			first.Ambiguous = true
		}
		dc.Report("E020", name.Span, "The name `%s` is declared twice.", name.Text).
			Related(dc.Pos(first.Name.Span), fmt.Sprintf("first declared here, as a %s", first.Kind)).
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
		dc.Report("W137", name.Span,
			"This %s hides the outer %s `%s`: inside the domain, the name refers only to the inner one.",
			sym.Kind, outer.Kind, name.Text).
			Related(dc.DeclaredAt(outer)).
			Help("Rename one of them.")
	}
}

// declareInner declares the contents of a domain or used file, in a new namespace for each copy. The given assignments
// are for params inside it. It marks sym as invalid if the file cannot be loaded, the array size is invalid, or the
// model gets too large. It does nothing for other symbols.
func (dc *Declarer) declareInner(sym *symbols.Symbol, given []assignment) {
	var statements []syntax.Statement
	var source *symbols.SourceFile
	var size syntax.Count
	switch d := sym.Decl.(type) {
	case *syntax.Component:
		statements = d.Inside
		size = d.Size
	case *syntax.Use:
		source = dc.loadUsedFile(sym, d)
		if source == nil {
			sym.Valid = false
			return
		}
		statements = dc.desugar(source.File, model.Unindexed(sym.FullName))
		size = d.Size
		if dc.shareUsedFile(sym, source, given) {
			return // an earlier `use` has already declared the contents
		}
		given = append(useAssignments(sym, d), given...)
	}
	if source == nil && statements == nil {
		return
	}
	count := 1
	if size != nil {
		count = dc.EvalWholeNumber(size, "The array size", 1, resolve.MaxParts) // 0 after an error
	}
	if count == 0 || !dc.countCopiedStatements(sym, count, len(statements)) {
		sym.Valid = false
		return
	}
	common, byCopy := dc.splitAssignments(sym, count, given)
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
		dc.declareAll(inner, statements, list)
	}
}

// recordUnparsedNames adds to dc.MaybeUnparsed every name that src appears to declare, if src has syntax errors. The
// parser may have skipped these declarations, so references to them must not be reported as undeclared.
func (dc *Declarer) recordUnparsedNames(src *symbols.SourceFile) {
	if len(src.Errs) > 0 {
		for _, name := range inspect.ApparentNames(src.Text) {
			dc.MaybeUnparsed[name] = true
		}
	}
}
