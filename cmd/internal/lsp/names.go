package lsp

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"

	"nines/dsl"
	"nines/dsl/syntax"
	"nines/model"
)

// A location is a stretch of a file.
type location struct {
	URI   string `json:"uri"`
	Range span   `json:"range"`
}

// An edit puts a text in the place of another.
type edit struct {
	Range   span   `json:"range"`
	NewText string `json:"newText"`
}

func (s *server) definition(d *document, at *requestParams) (any, error) {
	if name, _ := d.name(at.Position); name != nil {
		return s.locations(d.index())(name.Places[0]), nil
	}
	if file := d.index().Opened(d.path, at.Position.Line+1, column(line(d.lines(), at.Position.Line+1), at.Position.Character)); file != "" {
		return location{URI: uriOf(file)}, nil
	}
	return nil, nil
}

// locations gives places as the editor wants them, in files that an index has read.
func (s *server) locations(x *dsl.Index) func(model.Pos) location {
	lines := map[string][]string{}
	return func(at model.Pos) location {
		if lines[at.File] == nil {
			lines[at.File] = strings.Split(x.Text(at.File), "\n")
		}
		uri := uriOf(at.File)
		if open := s.documents[at.File]; open != nil {
			uri = open.uri
		}
		return location{uri, spanOf(lines[at.File], at)}
	}
}

func (s *server) references(d *document, at *requestParams) (any, error) {
	places, _ := s.places(d, at.Position)
	if len(places) > 0 && !at.Context.IncludeDeclaration {
		places = places[1:]
	}
	return places, nil
}

// places lists where the name at a place stands, in all files that know it, first where it is
// declared.
func (s *server) places(d *document, at position) (places []location, known []*dsl.Index) {
	name, _ := d.name(at)
	if name == nil {
		return nil, nil
	}
	declared := name.Places[0]
	seen := map[model.Pos]bool{}
	for _, x := range append([]*dsl.Index{d.index()}, s.usingIndexes(d)...) {
		same, _ := x.At(declared.File, declared.Line, declared.Column)
		if same == nil || same.Places[0] != declared {
			continue
		}
		known = append(known, x)
		locate := s.locations(x)
		for _, p := range same.Places {
			if !seen[p] {
				seen[p] = true
				places = append(places, locate(p))
			}
		}
	}
	return places, known
}

// Bounds of the search for files that use others.
const (
	maxFiles = 20_000   // and folders that are looked at
	maxRead  = 64 << 20 // bytes in all
)

var useStatement = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`\buse\s*"`) })

// usingIndexes returns the indexes of the other files that have a `use`: the open ones, and those in the workspace
// folders or else beside the document.
func (s *server) usingIndexes(d *document) (list []*dsl.Index) {
	texts := map[string]string{}
	for path, other := range s.documents {
		texts[path] = other.text
		if other != d && len(other.source().Uses()) > 0 {
			list = append(list, other.index())
		}
	}
	open := s.opener(texts)
	folders := s.folders
	if folders == nil {
		folders = []string{filepath.Dir(d.path)}
	}
	files, size := 0, int64(0)
	for _, folder := range folders {
		// What cannot be read has no part in it.
		_ = filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
			files++
			switch {
			case err != nil || files > maxFiles || size > maxRead:
				return fs.SkipAll
			case entry.IsDir() && path != folder && strings.HasPrefix(entry.Name(), "."):
				return fs.SkipDir
			case filepath.Ext(path) != ".nines" || !entry.Type().IsRegular() || s.documents[path] != nil:
				return nil
			}
			text, err := os.ReadFile(path)
			size += int64(len(text))
			if err == nil && useStatement().Match(text) {
				if source := dsl.Parse(path, text); len(source.Uses()) > 0 {
					list = append(list, source.Index(open))
				}
			}
			return nil
		})
	}
	return list
}

func (s *server) prepareRename(d *document, at *requestParams) (any, error) {
	name, place := d.name(at.Position)
	if name == nil {
		return nil, nil
	}
	return object{"range": spanOf(d.lines(), place), "placeholder": name.Text}, nil
}

// rename changes a name in all files that know it, if nothing else has the new one there.
func (s *server) rename(d *document, at *requestParams) (any, error) {
	places, known := s.places(d, at.Position)
	if places == nil {
		return nil, &rpcError{requestFailed, "There is no name to rename at the cursor."}
	}
	if !syntax.IsName(at.NewName) {
		return nil, &rpcError{requestFailed, fmt.Sprintf("%q is a keyword or is not a valid name.", at.NewName)}
	}
	name, _ := d.name(at.Position)
	for _, x := range known {
		if other := x.Taken(name, at.NewName); other != nil {
			message := fmt.Sprintf("The name %s is already used by the %s on line %d.", at.NewName, other.Kind, other.Places[0].Line)
			return nil, &rpcError{requestFailed, message}
		}
		if file := x.Broken(); file != "" {
			return nil, &rpcError{requestFailed, filepath.Base(file) + " has syntax errors. Fix them before renaming."}
		}
	}
	changes := map[string][]edit{}
	for _, p := range places {
		changes[p.URI] = append(changes[p.URI], edit{p.Range, at.NewName})
	}
	return object{"changes": changes}, nil
}

// kinds are the symbols of the protocol that declarations are shown as.
var kinds = map[string]int{"param": 14, "component": 19, "domain": 3, "service": 12, "system": 5, "let": 13, "use": 2}

// symbols lists what a document declares, and within that what domains do.
func (s *server) symbols(d *document, _ *requestParams) (any, error) {
	x := d.index()
	var list func(in *dsl.Name) []object
	list = func(in *dsl.Name) []object {
		all := []object{}
		for _, n := range x.Declared(d.path, in) {
			symbol := object{"name": n.Text, "detail": n.Kind, "kind": cmp.Or(kinds[n.Kind], 19), "range": spanOf(d.lines(), n.Extent()), "selectionRange": spanOf(d.lines(), n.Places[0])}
			if n.Kind != "use" {
				symbol["children"] = list(n)
			}
			all = append(all, symbol)
		}
		return all
	}
	return list(nil), nil
}
