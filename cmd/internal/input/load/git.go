package load

import (
	"bytes"
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"nines/cmd/internal/words/failure"
)

// ReadRevision adds a file to f as it is in a git revision, and returns its name in f, such as "main:shop.nines". Any
// files that the model uses will be read from the same revision. If git finds that the file has been renamed since
// then, ReadRevision reads it under its old name. The name is "" if the revision exists but does not have the file.
func (f *Files) ReadRevision(revision, file string) (name string, err error) {
	data, err := gitShow(revision, file)
	if err != nil && gitLacks(revision, file) {
		file = gitFormerName(revision, file)
		if file == "" {
			return "", nil
		}
		data, err = gitShow(revision, file)
	}
	if err != nil {
		return "", err
	}
	name = revision + ":" + file
	if _, err := f.Add(name, data); err != nil {
		return "", err
	}
	f.revisions[name] = revision
	return name, nil
}

// gitShow returns the content of a file in a git revision.
func gitShow(revision, file string) ([]byte, error) {
	dir, path := filepath.Dir(file), filepath.Base(file)
	for !isDir(dir) && dir != filepath.Dir(dir) { // the folder may have been moved since the revision
		path = filepath.Base(dir) + "/" + path
		dir = filepath.Dir(dir)
	}
	if data, found := gitBlob(dir, revision+":./"+path); found {
		return data, nil
	}
	// "./" makes the path relative to git.Dir. --end-of-options keeps git from reading the revision as an option.
	git := exec.Command("git", "show", "--end-of-options", revision+":./"+path)
	git.Dir = dir
	var stderr bytes.Buffer
	git.Stderr = &stderr
	data, err := git.Output()
	if err != nil {
		// Quote the first line of git's message, or else the error from running git.
		reason, _, _ := strings.Cut(strings.TrimSpace(stderr.String()), "\n")
		reason = cmp.Or(strings.TrimPrefix(reason, "fatal: "), err.Error())
		return nil, failure.Invalid(
			"Give --against a branch, tag or commit of this git repository, such as main or HEAD~1.",
			"Cannot read %s from git revision %s: %s.", file, revision, strings.TrimSuffix(reason, "."))
	}
	return data, nil
}

// gitBlob returns the content of the file that git knows as object in the folder dir. Unlike `git show`, it follows the
// symbolic links within the repository, but does not say why a file is missing.
func gitBlob(dir, object string) (data []byte, found bool) {
	git := exec.Command("git", "cat-file", "--batch=%(objecttype)", "--follow-symlinks")
	git.Dir = dir
	git.Stdin = strings.NewReader(object + "\n")
	output, err := git.Output()
	data, isFile := bytes.CutPrefix(output, []byte("blob\n"))
	return bytes.TrimSuffix(data, []byte("\n")), err == nil && isFile && !strings.Contains(object, "\n")
}

// gitLacks reports whether a revision exists and does not have the file.
func gitLacks(revision, file string) bool {
	git := exec.Command("git", "ls-tree", "--name-only", "--end-of-options", revision, "--", "./"+filepath.Base(file))
	git.Dir = filepath.Dir(file)
	names, err := git.Output()
	return err == nil && len(names) == 0
}

// gitFormerName returns the path that a file had in a revision before it was renamed, or "" if git finds no renaming.
func gitFormerName(revision, file string) string {
	dir := filepath.Dir(file)
	output := func(args ...string) string {
		git := exec.Command("git", args...)
		git.Dir = dir
		text, _ := git.Output() // after an error, there is no renaming to find
		return string(text)
	}
	folder := strings.TrimSuffix(output("rev-parse", "--show-prefix"), "\n") // dir, from the top of the repository
	// Each renaming has three fields: its status, the old path and the new path.
	fields := strings.Split(output("diff", "--no-relative", "--find-renames", "--diff-filter=R", "--name-status", "-z",
		"--end-of-options", revision, "--"), "\x00")
	for i := 0; i+2 < len(fields); i += 3 {
		if fields[i+2] != folder+filepath.Base(file) {
			continue
		}
		if former, err := filepath.Rel(filepath.Clean(folder), fields[i+1]); err == nil {
			return filepath.Join(dir, former)
		}
	}
	return ""
}

func isDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}
