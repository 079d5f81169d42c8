package record

import (
	"maps"
	"path"
	"strings"

	"nines/cmd/internal/words/written"
	"nines/dsl"
	"nines/dsl/syntax"
)

// forSeparator returns r with the paths of a system that has the given separator. A file stores slashes, but releases
// up to 1.7 stored backslashes on Windows.
func (r *Record) forSeparator(separator rune) *Record {
	if separator == '\\' {
		return r.withPaths(func(file string) string { return strings.ReplaceAll(file, "/", `\`) })
	}
	converted := r.withPaths(unixPath)
	maps.Copy(converted.Texts, r.Texts) // The model itself may write a path with backslashes.
	foundAsIs, foundConverted := 0, 0
	for file, text := range r.Texts {
		for _, name := range namedFiles(file, text) {
			if _, found := r.Texts[path.Join(path.Dir(file), name)]; found {
				foundAsIs++
			}
			if _, found := converted.Texts[path.Join(path.Dir(unixPath(file)), name)]; found {
				foundConverted++
			}
		}
	}
	if foundConverted > foundAsIs {
		return converted
	}
	return r // Any backslashes may be part of the names, as Unix allows.
}

// namedFiles returns the paths of the models and samples that a model refers to, as written.
func namedFiles(file string, text []byte) []string {
	source := dsl.Parse(file, text)
	names := source.Uses()
	for _, arg := range written.All[*syntax.Arg](source.Statements(file)...) {
		if arg.File != nil {
			names = append(names, arg.File.Value())
		}
	}
	return names
}

// unixPath returns a path of Windows with slashes. The two at the start of a UNC path become one, as path.Join has it.
func unixPath(file string) string {
	return strings.ReplaceAll(strings.ReplaceAll(file, `\`, "/"), "//", "/")
}

// withPaths returns a copy of r in which each path is converted.
func (r *Record) withPaths(convert func(string) string) *Record {
	converted := *r
	converted.Files = nil
	for _, file := range r.Files {
		converted.Files = append(converted.Files, convert(file))
	}
	converted.Texts = map[string][]byte{}
	for file, text := range r.Texts {
		converted.Texts[convert(file)] = text
	}
	return &converted
}
