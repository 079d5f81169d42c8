package declare

import (
	"slices"
	"strings"

	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
)

// loadUsedFile returns the parsed file that a `use` names, and adds its syntax errors to the diagnostics. It reports an
// error and returns nil if the name is not that of a model file, if the file cannot be opened, or if files use each
// other in a cycle.
func (dc *Declarer) loadUsedFile(sym *symbols.Symbol, use *syntax.Use) *symbols.SourceFile {
	from := sym.Space.File()
	name := use.File.Value()
	if !strings.HasSuffix(name, symbols.ModelExtension) {
		dc.Report("E088", use.File.Span,
			"`use` needs a model file, but `%s` does not end in `%s`.", name, symbols.ModelExtension).
			Help("Name a model file, such as `use \"payments.nines\" as payments`.")
		return nil
	}
	source, err := from.Source.OpenUsed(name, dc.OpenFile)
	if err != nil {
		dc.Report("E088", use.File.Span, "Cannot use `%s`: %s.", name, err).
			Help("Give the path of a model in the same repository, relative to the folder of this file.")
		return nil
	}
	if cycle := useCycle(from, source); cycle != nil {
		dc.Report("E088", use.File.Span, "These files use each other in a cycle: %s.", strings.Join(cycle, " -> ")).
			Help("Move the declarations that they share into a separate file.")
		return nil
	}
	dc.Include(source.DiagFile())  // adds its syntax errors
	dc.recordUnparsedNames(source) // records the names whose declarations may not have parsed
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

// shareUsedFile reports whether the `use` sym shares the contents of source with an earlier `use`, and if so links sym
// to them. It reports an error if there are assignments to the params of a shared file. See isSharedUse.
func (dc *Declarer) shareUsedFile(sym *symbols.Symbol, source *symbols.SourceFile, given []assignment) bool {
	if !isSharedUse(sym) {
		return false
	}
	first := dc.sharedFiles[source.Name]
	if first == nil {
		dc.sharedFiles[source.Name] = sym
		return false
	}
	sym.Contents = first.Contents
	if len(given) > 0 {
		dc.Report("E071", given[0].value.Extent(),
			"Params cannot be set through `%s`: it is the same shared file as `%s`.", sym.FullName, first.FullName).
			Help("Set them through `%s` instead.", first.FullName)
	}
	return true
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
