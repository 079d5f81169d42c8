package load

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"nines/cmd/internal/words/lists"
)

// Find expands glob patterns and folders into a list of files without duplicates. The name of an existing file is not
// a pattern. From a folder and its subfolders, except hidden ones, Find takes the files that have one of the
// endings as their extension or their whole name. It returns an error if a pattern matches nothing, or if a folder cannot be read.
//
// A folder may come from a stranger's pull request, so Find follows a link to another folder only as far as `use` may
// reach. unfollowed lists the other links to folders and the broken links, which the caller must report.
func (f *Files) Find(patterns []string, endings ...string) (files, unfollowed []string, err error) {
	s := &search{endings: endings, visited: map[string]bool{}}
	for _, pattern := range patterns {
		if pattern == Stdin {
			s.files = append(s.files, pattern)
			continue
		}
		for _, name := range Expand(pattern) {
			info, err := os.Stat(name)
			if err != nil {
				return nil, nil, Unreadable(name, err)
			}
			if !info.IsDir() {
				s.files = append(s.files, name)
				continue
			}
			limit := f.includeRoot(filepath.Join(realPath(name), "any"+Extension))
			if err := s.walkWithLinks(name, limit); err != nil {
				return nil, nil, err
			}
		}
	}
	isSearched := func(link string) bool { return s.visited[realPath(link)] }
	return lists.UniqueBy(s.files, filepath.Clean), slices.DeleteFunc(s.unfollowed, isSearched), nil
}

// Expand replaces each glob pattern with the names that match it. A pattern that matches nothing stays, and so does the
// name of an existing file.
func Expand(patterns ...string) (names []string) {
	for _, pattern := range patterns {
		matches := glob(pattern)
		if len(matches) == 0 {
			matches = []string{pattern}
		}
		names = append(names, matches...)
	}
	return names
}

// glob is like filepath.Glob, but skips sidecars, and takes each element of the path literally if it exists.
func glob(pattern string) (matches []string) {
	if _, err := os.Lstat(pattern); err == nil {
		return []string{pattern}
	}
	parent, element := filepath.Dir(pattern), filepath.Base(pattern)
	if pattern == "" || parent == pattern {
		return nil
	}
	if os.IsPathSeparator(pattern[len(pattern)-1]) {
		element = "." // matches the folder itself
	}
	for _, folder := range glob(parent) {
		names := []string{element}
		if _, err := os.Lstat(folder + string(filepath.Separator) + element); err != nil {
			names, _ = fs.Glob(os.DirFS(folder), element)
		}
		for _, name := range slices.DeleteFunc(names, isSidecar) {
			matches = append(matches, filepath.Join(folder, name))
		}
	}
	return matches
}

// isSidecar reports whether a file only has the extension of another file: it is an editor's lock, or holds metadata
// of macOS. Other hidden files may be real models.
func isSidecar(file string) bool {
	name := filepath.Base(file)
	return strings.HasPrefix(name, ".#") || strings.HasPrefix(name, "._")
}

// A search holds the state of Find.
type search struct {
	endings []string
	visited map[string]bool // the real paths of the folders so far
	links   []string        // the links that may lead to further folders

	files, unfollowed []string
}

// walkWithLinks searches a folder, and then the folders within limit that it links to.
func (s *search) walkWithLinks(folder, limit string) error {
	if err := s.walk(folder); err != nil {
		return err
	}
	for len(s.links) > 0 {
		link := s.links[0]
		s.links = s.links[1:]
		target, err := filepath.EvalSymlinks(link)
		inside, isInside := pathWithin(limit, realPath(link))
		if err != nil || !isInside || hasGitFolder(inside) {
			s.unfollowed = append(s.unfollowed, link)
			continue
		}
		// The files go by the name of their own folder, where the paths in them start.
		if err := s.walk(target); err != nil {
			return err
		}
	}
	return nil
}

// walk searches a folder and its subfolders in the order of their names. It skips special files, because reading a
// pipe may block.
func (s *search) walk(folder string) error {
	key := realPath(folder)
	if s.visited[key] {
		return nil
	}
	s.visited[key] = true
	entries, err := os.ReadDir(folder)
	if err != nil {
		return Unreadable(folder, err)
	}
	for _, entry := range entries {
		name := filepath.Join(folder, entry.Name())
		kind := entry.Type()
		if !kind.IsRegular() && !kind.IsDir() {
			if target, err := os.Stat(name); err == nil {
				kind = target.Mode().Type()
			}
		}
		isBroken := kind == fs.ModeSymlink
		hasEnding := slices.Contains(s.endings, strings.ToLower(filepath.Ext(name))) || slices.Contains(s.endings, entry.Name())
		isWanted := hasEnding && !isSidecar(name)
		switch {
		case isWanted && (kind.IsRegular() || isBroken): // Reading a broken link gives the error.
			s.files = append(s.files, name)
		case strings.HasPrefix(entry.Name(), "."):
		case entry.IsDir():
			if err := s.walk(name); err != nil {
				return err
			}
		case kind.IsDir() || isBroken:
			s.links = append(s.links, name)
		}
	}
	return nil
}

// absolutePath is like filepath.Abs, but starts at the real working directory, as the operating system does for "..".
func absolutePath(path string) string {
	if filepath.IsAbs(path) {
		return filepath.Clean(path)
	}
	dir, _ := os.Getwd() // Without a working directory, the path stays relative and cannot be read.
	dir, _ = filepath.EvalSymlinks(dir)
	return filepath.Join(dir, path)
}

// realPath returns an absolute path without symbolic links. The end of the path need not exist.
func realPath(path string) string {
	path = absolutePath(path)
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		return resolved
	}
	if parent := filepath.Dir(path); parent != path {
		return filepath.Join(realPath(parent), filepath.Base(path))
	}
	return path
}

// pathWithin returns the way from a folder to path, with slashes, and whether it stays in the folder.
func pathWithin(folder, path string) (string, bool) {
	relative, err := filepath.Rel(folder, respelled("", path, folder))
	return filepath.ToSlash(relative), err == nil && filepath.IsLocal(relative)
}

// respelled returns a path with its start spelled as given, if the two differ only in a letter case that the disk
// ignores. Relative paths start at folder.
func respelled(folder, path, start string) string {
	typed := path[:min(len(start), len(path))]
	if typed == start || !strings.EqualFold(typed, start) {
		return path
	}
	// SameFile is false for a file that does not exist.
	asTyped, _ := os.Stat(filepath.Join(folder, typed))
	asGiven, _ := os.Stat(filepath.Join(folder, start))
	if !os.SameFile(asTyped, asGiven) {
		return path
	}
	return start + path[len(start):]
}

// ModelsInFolder returns the model files in the current folder, sorted by name. It skips hidden files, such as the
// lock files of editors, and does not search subfolders.
func ModelsInFolder() []string {
	entries, _ := os.ReadDir(".") // A folder that cannot be listed has no default model.
	var files []string
	for _, entry := range entries {
		name := entry.Name()
		if strings.HasPrefix(name, ".") || !strings.EqualFold(filepath.Ext(name), Extension) {
			continue
		}
		if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() {
			files = append(files, name)
		}
	}
	return files
}
