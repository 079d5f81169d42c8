package cmd

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"nines/dsl"
	"nines/model"
	"nines/model/encoding/topology"
)

// openBeside reads a file that another one names, from the same git revision if that came from git. The file must lie
// in the folder of the other or below, and no link may lead out. A model may lie anywhere in the repository.
func (p *program) openBeside(from, name string) (dsl.File, error) {
	ref, old := p.revisions[from]
	place := filepath.Join(filepath.Dir(from), name)
	if old {
		place = ref + ":" + filepath.Join(filepath.Dir(strings.TrimPrefix(from, ref+":")), name)
	}
	text, known := p.sources[place]
	if known {
		return dsl.File{Name: place, Text: text}, nil
	}
	var err error
	if old {
		if text, err = gitShow(ref, strings.TrimPrefix(place, ref+":")); err != nil {
			return dsl.File{}, err
		}
		p.revisions[place] = ref
	} else {
		folder := filepath.Dir(from)
		if extensionOf(name) == extension {
			folder = p.repository(from)
			p.allowedFolders[place] = folder
		}
		if text, err = readInside(folder, place); err != nil {
			return dsl.File{}, withoutPath(err)
		}
	}
	if text, err = p.remember(place, text); err != nil {
		return dsl.File{}, err
	}
	return dsl.File{Name: place, Text: text}, nil
}

// siblingFiles gives the readers of other formats access to the files that their input names.
type siblingFiles struct{ *program }

func (b siblingFiles) Open(from, name string) (topology.File, error) {
	file, err := b.openBeside(from, name)
	return topology.File{Name: file.Name, Data: file.Text}, err
}

// List names the files in a folder beside from and in its direct subfolders, at most a hundred of each.
func (b siblingFiles) List(from, folder string) []string {
	const many = 100
	root, err := os.OpenRoot(filepath.Dir(from))
	if err != nil {
		return nil
	}
	defer root.Close()
	var list []string
	for _, pattern := range []string{"*", "*/*"} {
		found, _ := fs.Glob(root.FS(), path.Join(path.Clean(filepath.ToSlash(folder)), pattern))
		for _, name := range found[:min(len(found), many)] {
			if info, err := root.Stat(name); err == nil && info.Mode().IsRegular() {
				list = append(list, name)
			}
		}
	}
	return list
}

// repository returns the folder that the models used by a file must lie in: the nearest with .git, or else that of the
// first file.
func (p *program) repository(file string) string {
	if folder, known := p.allowedFolders[file]; known {
		return folder
	}
	folder := filepath.Dir(file)
	if absolute, err := filepath.Abs(folder); err == nil {
		for at := absolute; ; at = filepath.Dir(at) {
			if _, err := os.Lstat(filepath.Join(at, ".git")); err == nil {
				return at
			}
			if at == filepath.Dir(at) {
				break
			}
		}
	}
	return folder
}

// readInside reads a regular file below a folder. It refuses links that lead out of it or to a file with another
// extension.
func readInside(folder, place string) ([]byte, error) {
	absolute, err := filepath.Abs(place)
	if err != nil {
		return nil, err
	}
	if folder, err = filepath.Abs(folder); err != nil {
		return nil, err
	}
	name, err := filepath.Rel(folder, absolute)
	if err != nil || !filepath.IsLocal(name) {
		return nil, errors.New("it is outside the repository or folder of the file that refers to it")
	}
	root, err := os.OpenRoot(folder)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	in, err := root.Stat(name)
	if err != nil {
		return nil, err
	}
	to, err := filepath.EvalSymlinks(absolute)
	switch {
	case err != nil:
		return nil, err
	case !in.Mode().IsRegular() || filepath.Ext(to) != filepath.Ext(name):
		return nil, errors.New("it is not a regular file, or it links to a file of another type")
	case in.Size() > maxFile:
		return nil, fmt.Errorf("it is larger than %d MiB", maxFile>>20)
	}
	return root.ReadFile(name)
}

// redact hides the diagnostics of a file that is a symbolic link out of its folder and has errors. They would quote its
// content, and the link may come from a stranger's pull request and point to a secret. Links below /dev are trusted.
func (p *program) redact(files []string, list []model.Diagnostic) []model.Diagnostic {
	if !slices.ContainsFunc(list, func(d model.Diagnostic) bool { return d.Severity == model.Error }) {
		return list
	}
	for _, file := range files {
		place, _ := filepath.Abs(file)
		dir, err := filepath.EvalSymlinks(filepath.Dir(place))
		to, err2 := filepath.EvalSymlinks(place)
		if err != nil || err2 != nil || strings.HasPrefix(place, "/dev/") {
			continue
		}
		if inside, err := filepath.Rel(dir, to); err != nil || !filepath.IsLocal(inside) {
			return []model.Diagnostic{{
				Summary: fmt.Sprintf("%s is not a valid model. The errors are hidden because it links to a file "+
					"outside its folder, which might be private.", file),
				Help: fmt.Sprintf("To see the errors, run the command on %s.", to),
			}}
		}
	}
	return list
}
