package load

import (
	"path/filepath"
	"strings"

	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/words/lists"
	"nines/dsl"
)

// This file finds the old name of a model file.

// formerPath returns the path that an absent file had in the commit, or "" if it is new. text is its present content.
func (r *revision) formerPath(absent *absence, text []byte) (string, error) {
	// Each renaming has three fields: its status, the old path and the new path. It may be that of a submodule.
	fields, err := absent.changes("--diff-filter=R", "--name-status")
	for i := 0; i+2 < len(fields); i += 3 {
		now := fields[i+2]
		if rest, found := strings.CutPrefix(respelled(absent.root, absent.path, now), now); found && (rest == "" || rest[0] == '/') {
			return fields[i+1] + rest, nil
		}
	}
	if err != nil {
		return "", err
	}

	// Before `git add`, or after an edit of most lines, git sees only that the old file is gone.
	deleted, err := absent.changes("--diff-filter=D", "--name-only")
	former := ""
	best := 0.0
	for _, candidate := range deleted {
		if candidate == "" || ExtensionOf(candidate) != ExtensionOf(absent.path) {
			continue
		}
		old, err := r.read(filepath.Join(absent.root, candidate))
		if err != nil {
			continue
		}
		lines := overlap(linesOf(old), linesOf(text))
		names := overlap(namesOf(old), namesOf(text))
		place := overlap(strings.Split(candidate, "/"), strings.Split(absent.path, "/"))
		if score := lines + names + 2*place; max(lines, names) > 0.5 && score > best {
			former = candidate
			best = score
		}
	}
	return former, err
}

// changes returns the fields that `git diff` prints for the changes from s to the working tree.
func (s snapshot) changes(options ...string) ([]string, error) {
	args := append([]string{"diff", "--find-renames", "-l0", "-z"}, options...)
	if !isIndexStage(s.commit) {
		args = append(args, s.commit)
	}
	output, err := s.git(append(args, "--")...)
	return strings.Split(output, "\x00"), err
}

// linesOf returns the lines of a text that have several words, with single spaces between them.
func linesOf(text []byte) (lines []string) {
	for line := range strings.Lines(string(text)) {
		if words := strings.Fields(line); len(words) > 1 {
			lines = append(lines, strings.Join(words, " "))
		}
	}
	return lines
}

// namesOf returns all names that a model declares. Its services would not do, because many models have an `api`.
func namesOf(text []byte) (names []string) {
	m := compiled.Model{Paths: []string{""}, Source: dsl.Parse("", text)}
	for _, name := range m.DeclaredNames() {
		names = append(names, name.Full)
	}
	return names
}

// overlap returns the share of the longer list that is in both, without counting repetitions.
func overlap(a, b []string) float64 {
	a = lists.Unique(a)
	b = lists.Unique(b)
	shared := len(a) + len(b) - len(lists.Unique(append(a, b...)))
	return float64(shared) / float64(max(1, len(a), len(b)))
}
