package lsp

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"unicode/utf8"

	"nines/cmd/internal/words/typed"
	"nines/dsl"
	"nines/dsl/syntax"
	"nines/model"
)

// A location is the protocol's Location: a range in a file.
type location struct {
	URI   string `json:"uri"`
	Range span   `json:"range"`
}

// An edit is the protocol's TextEdit: a replacement for a range of text.
type edit struct {
	Range   span   `json:"range"`
	NewText string `json:"newText"`
}

// definition handles textDocument/definition. It returns where the name at the cursor is declared, or the file that
// the path at the cursor refers to.
func (s *server) definition(d *document, params *requestParams) (any, error) {
	if name, _ := d.nameAt(params.Position); name != nil {
		locate := s.locator(d.index())
		return locate(name.Places[0]), nil // the first place is the declaration
	}
	line, column := d.lineAndColumn(params.Position)
	// Opened returns the file that a path at this position refers to.
	if file := d.index().Opened(d.path, line, column); file != "" {
		return location{URI: uriOf(file)}, nil
	}
	return nil, nil
}

// locator returns a function that converts a range in any file of x to a protocol location.
func (s *server) locator(x *dsl.Index) func(model.Pos) location {
	lines := map[string][]string{}
	return func(at model.Pos) location {
		if open := s.documents[at.File]; open != nil {
			return location{URI: open.uri, Range: spanOf(open.lines(), at)}
		}
		if lines[at.File] == nil {
			text, err := os.ReadFile(at.File) // x has only the normalized text
			if err != nil || !utf8.Valid(text) {
				text = []byte(x.Text(at.File))
			}
			lines[at.File] = typed.Lines(strings.TrimPrefix(string(text), "\ufeff")) // editors hide a byte order mark
		}
		return location{URI: uriOf(at.File), Range: spanOf(lines[at.File], at)}
	}
}

// references handles textDocument/references. It returns all occurrences of the name at the cursor. The declaration is
// included only if the editor asks for it.
func (s *server) references(d *document, params *requestParams) (any, error) {
	places, _ := s.occurrences(d, params.Position)
	if len(places) > 0 && !params.Context.IncludeDeclaration {
		places = places[1:]
	}
	return places, nil
}

// occurrences returns every location of the name at a position, across files, with the declaration first. It also
// returns the indexes in which it found the name.
func (s *server) occurrences(d *document, at position) (places []location, found []*dsl.Index) {
	name, _ := d.nameAt(at)
	if name == nil {
		return nil, nil
	}
	declared := name.Places[0]
	seen := map[model.Pos]bool{}
	// Each index covers one file and its imports. Search those that contain the same declaration.
	for _, x := range append([]*dsl.Index{d.index()}, s.importerIndexes(d)...) {
		same, _ := x.At(declared.File, declared.Line, declared.Column)
		if same == nil || same.Places[0] != declared {
			continue
		}
		found = append(found, x)
		locate := s.locator(x)
		for _, p := range same.Places {
			if !seen[p] {
				seen[p] = true
				places = append(places, locate(p))
			}
		}
	}
	return places, found
}

// Limits on the search for files that import others.
const (
	maxFiles     = 20_000   // files and folders visited
	maxBytesRead = 64 << 20 // total bytes read
)

// useStatement is a quick test for whether a file may import others. Files that do not match need not be parsed.
var useStatement = lazyRegexp(`\buse\s*"`)

// importerIndexes returns an index for each file other than d that has a `use` statement, and so might refer to a name
// in d. It searches the open documents and the workspace folders, or the folder of d if there are none. It skips hidden
// and unreadable folders, and stops at maxFiles entries or maxBytesRead bytes.
func (s *server) importerIndexes(d *document) []*dsl.Index {
	search := &importerSearch{openDocuments: s.documents}
	for _, other := range s.documents {
		if other != d && other.hasImports() {
			search.indexes = append(search.indexes, other.index())
		}
	}
	search.open = s.openerFor(s.openTexts())
	folders := s.folders
	if folders == nil {
		folders = []string{filepath.Dir(d.path)}
	}
	for _, folder := range folders {
		search.walk(folder)
	}
	return search.indexes
}

// hasImports reports whether d has a `use` statement.
func (d *document) hasImports() bool { return len(d.source().Uses()) > 0 }

// An importerSearch looks on disk for model files that import others.
type importerSearch struct {
	openDocuments map[string]*document // by path; their files on disk are skipped
	open          opener
	indexes       []*dsl.Index // of the importing files found so far
	visited       int          // counts toward maxFiles
	bytesRead     int          // counts toward maxBytesRead
}

// walk searches a folder and its subfolders. The search is best effort, so it ignores errors.
func (s *importerSearch) walk(folder string) {
	_ = filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
		s.visited++
		if s.visited > maxFiles || s.bytesRead > maxBytesRead {
			return fs.SkipAll
		}
		if err != nil {
			return nil
		}
		if isHidden := strings.HasPrefix(entry.Name(), "."); isHidden && entry.IsDir() && path != folder {
			return fs.SkipDir
		}
		isModelFile := filepath.Ext(path) == ".nines" && entry.Type().IsRegular()
		if isModelFile && s.openDocuments[path] == nil {
			s.addIfImporter(path)
		}
		return nil
	})
}

// addIfImporter reads a model file, and adds its index if it has a `use` statement.
func (s *importerSearch) addIfImporter(path string) {
	text, err := os.ReadFile(path)
	s.bytesRead += len(text)
	if err != nil || !useStatement().Match(text) {
		return
	}
	if source := dsl.Parse(path, typed.Normalized(text)); len(source.Uses()) > 0 {
		s.indexes = append(s.indexes, source.Index(s.open))
	}
}

// prepareRename handles textDocument/prepareRename. It returns the range and text of the name at the cursor, or nil if
// there is none.
func (s *server) prepareRename(d *document, params *requestParams) (any, error) {
	name, place := d.nameAt(params.Position)
	if name == nil {
		return nil, nil
	}
	return object{"range": spanOf(d.lines(), place), "placeholder": name.Text}, nil
}

// rename handles textDocument/rename. It returns edits for every occurrence of the name at the cursor, across files.
// It fails if there is no name at the cursor, if the new name is invalid or taken, or if an affected file has syntax
// errors.
func (s *server) rename(d *document, params *requestParams) (any, error) {
	places, found := s.occurrences(d, params.Position)
	if places == nil {
		return nil, errorf(requestFailed, "There is no name to rename at the cursor.")
	}
	if !syntax.IsName(params.NewName) {
		return nil, errorf(requestFailed, "%q is a keyword or is not a valid name.", params.NewName)
	}
	name, _ := d.nameAt(params.Position)
	for _, x := range found {
		if other := x.Taken(name, params.NewName); other != nil {
			return nil, errorf(requestFailed, "The name %s is already used by the %s on line %d.",
				params.NewName, other.Kind, other.Places[0].Line)
		}
		if file := x.Broken(); file != "" { // a file with syntax errors
			return nil, errorf(requestFailed, "%s has syntax errors. Fix them before renaming.", filepath.Base(file))
		}
	}
	changes := map[string][]edit{}
	for _, p := range places {
		changes[p.URI] = append(changes[p.URI], edit{Range: p.Range, NewText: params.NewName})
	}
	return object{"changes": changes}, nil
}

// symbolKinds holds the protocol's SymbolKind for each kind of declaration. Other kinds are shown like components.
var symbolKinds = map[string]int{
	"param":     14, // Constant
	"component": 19, // Object
	"domain":    3,  // Namespace
	"service":   12, // Function
	"system":    5,  // Class
	"let":       13, // Variable
	"use":       2,  // Module
}

// symbols handles textDocument/documentSymbol. It returns the outline of the document's declarations.
func (s *server) symbols(d *document, _ *requestParams) (any, error) {
	return d.symbolsIn(nil), nil
}

// symbolsIn returns a tree of the protocol's DocumentSymbols for the declarations inside parent, or at the top level if
// parent is nil.
func (d *document) symbolsIn(parent *dsl.Name) []object {
	symbols := []object{}
	for _, n := range d.index().Declared(d.path, parent) {
		symbol := object{
			"name":           n.Text,
			"detail":         n.Kind,
			"kind":           cmp.Or(symbolKinds[n.Kind], symbolKinds["component"]),
			"range":          spanOf(d.lines(), n.Extent()),
			"selectionRange": spanOf(d.lines(), n.Places[0]),
		}
		if n.Kind != "use" {
			symbol["children"] = d.symbolsIn(n)
		}
		symbols = append(symbols, symbol)
	}
	return symbols
}
