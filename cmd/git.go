package cmd

import (
	"bytes"
	"cmp"
	"os/exec"
	"path/filepath"
	"strings"
)

// gitShow returns the text of a file in a git revision.
func gitShow(ref, file string) ([]byte, error) {
	git := exec.Command("git", "show", "--end-of-options", ref+":./"+filepath.Base(file))
	git.Dir = filepath.Dir(file)
	var said bytes.Buffer
	git.Stderr = &said
	text, err := git.Output()
	if err != nil {
		why, _, _ := strings.Cut(strings.TrimSpace(said.String()), "\n")
		why = cmp.Or(strings.TrimPrefix(why, "fatal: "), err.Error())
		return nil, usageError("Give --against a branch, tag or commit of this git repository, such as main or HEAD~1.",
			"Cannot read %s from git revision %s: %s.", file, ref, strings.TrimSuffix(why, "."))
	}
	return text, nil
}

// gitLacks reports whether a revision exists and does not have the file.
func gitLacks(ref, file string) bool {
	git := exec.Command("git", "ls-tree", "--name-only", "--end-of-options", ref, "--", "./"+filepath.Base(file))
	git.Dir = filepath.Dir(file)
	names, err := git.Output()
	return err == nil && len(names) == 0
}
