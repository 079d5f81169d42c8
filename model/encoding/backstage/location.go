package backstage

import (
	"path/filepath"
	"slices"
	"strings"

	"nines/model"
	"nines/model/encoding/topology"
)

// checkLocation warns about each target of the Location e that is not among the imported files.
func (r *decoder) checkLocation(e *entity, files []topology.File) {
	targets := slices.Clone(e.Get("spec", "targets").Items())
	if target := e.Get("spec", "target"); target != nil {
		targets = append(targets, target)
	}
	for _, target := range targets {
		// A target is relative to the file of the Location, and can be a pattern.
		pattern := filepath.Join(filepath.Dir(e.Pos().File), target.Text())
		isTarget := func(f topology.File) bool { return matchesPath(pattern, filepath.Clean(f.Name)) }
		if !slices.ContainsFunc(files, isTarget) {
			r.Report(model.Warning, "W167", target.Pos(), "Add that file, or its folder, to the files to import.",
				"Services may be missing: a Location refers to %.200q, which was not imported.", target.Text())
		}
	}
}

// matchesPath reports whether a file matches a pattern. One "**" in the pattern matches any number of folders.
func matchesPath(pattern, file string) bool {
	separator := string(filepath.Separator)
	before, after, anyDepth := strings.Cut(pattern, "**"+separator)
	if !anyDepth {
		matches, _ := filepath.Match(pattern, file)
		return matches
	}
	// Try "**/" as "", "*/", "*/*/" and so on, up to the number of folders in file.
	for depth := range strings.Count(file, separator) + 1 {
		expanded := before + strings.Repeat("*"+separator, depth) + after
		if matches, _ := filepath.Match(expanded, file); matches {
			return true
		}
	}
	return false
}
