package record

import (
	"maps"
	"path"
	"slices"
	"strings"

	"nines/dsl"
)

// forSeparator returns r with the paths of a system that has the given separator. A file stores slashes, but releases
// up to 1.7 stored backslashes on Windows.
func (r *Record) forSeparator(separator rune) *Record {
	if separator == '\\' {
		return r.withPaths(func(file string) string { return strings.ReplaceAll(file, "/", `\`) })
	}
	converted := r.withPaths(unixPath)
	if !converted.hasUsedModels() || r.hasUsedModels() && !r.usesPathWithBackslash() {
		return r // Any backslashes may be part of the names, as Unix allows.
	}
	maps.Copy(converted.Texts, r.Texts) // The model itself may write a path with backslashes.
	return converted
}

// hasUsedModels reports whether r has each model that another one uses, under the path that Unix gives it.
func (r *Record) hasUsedModels() bool {
	for file, text := range r.Texts {
		for _, used := range dsl.Parse(file, text).Uses() {
			if _, found := r.Texts[path.Join(path.Dir(file), used)]; !found {
				return false
			}
		}
	}
	return true
}

// usesPathWithBackslash reports whether a file that the model refers to has a backslash in its path.
func (r *Record) usesPathWithBackslash() bool {
	for file := range r.Texts {
		if strings.Contains(file, `\`) && !slices.Contains(r.Files, file) {
			return true
		}
	}
	return false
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
