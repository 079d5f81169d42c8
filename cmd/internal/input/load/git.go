package load

import (
	"bytes"
	"cmp"
	"os/exec"
	"path/filepath"
	"strings"

	"nines/cmd/internal/words/failure"
)

// ReadRevision adds a file to f as it is in a git revision, and returns its name in f, such as "main:shop.nines". Any
// files that the model uses will be read from the same revision. The name is "" if the revision exists but does not
// have the file.
func (f *Files) ReadRevision(revision, file string) (name string, err error) {
	data, err := gitShow(revision, file)
	if err != nil {
		if gitLacks(revision, file) {
			return "", nil
		}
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
	// "./" makes the path relative to git.Dir. --end-of-options keeps git from reading the revision as an option.
	git := exec.Command("git", "show", "--end-of-options", revision+":./"+filepath.Base(file))
	git.Dir = filepath.Dir(file)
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

// gitLacks reports whether a revision exists and does not have the file.
func gitLacks(revision, file string) bool {
	git := exec.Command("git", "ls-tree", "--name-only", "--end-of-options", revision, "--", "./"+filepath.Base(file))
	git.Dir = filepath.Dir(file)
	names, err := git.Output()
	return err == nil && len(names) == 0
}
