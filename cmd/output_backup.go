package cmd

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"

	"nines/cmd/internal/input/load"
	"nines/cmd/internal/words/failure"
	"nines/dsl"
)

// Text that exists nowhere else is never lost. Before nines replaces a model, or any file with a model, it copies the old
// text to a new backup. It also records a checksum of what it writes instead. Only a file that still has that checksum
// counts as generated, so a script that rewrites its own output leaves at most one backup.

// replaceWithBackup replaces the regular file of d, which need not exist.
func (p *program) replaceWithBackup(d destination, text []byte) error {
	file, _ := followLinks(d.file)
	if !hasContent(file) || !d.isSource && !parsesAsModel(file) {
		return replaceFile(file, text)
	}
	old, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	if bytes.Equal(old, text) {
		return replaceFile(file, text)
	}
	record := filepath.Join(filepath.Dir(file), "."+filepath.Base(file)+".sha256")
	if !hasText(record, checksumOf(old)) {
		backup, err := backUp(file, old)
		if err != nil {
			return usageError("Choose another file name.",
				"%s was not replaced, because its backup cannot be written: %v.", d.file, failure.WithoutPath(err))
		}
		fmt.Fprintf(p.stderr, "The previous text of %s is in %s.\n", d.file, backup)
	}
	if err := replaceFile(file, text); err != nil {
		return err
	}
	// Without a record, the next write only makes another backup. A link must not lead this write elsewhere.
	if info, err := os.Lstat(record); d.isSource && (err != nil || info.Mode().IsRegular()) {
		_ = replaceFile(record, checksumOf(text))
	}
	return nil
}

// backUp returns the name of a backup with the text of file. It creates one, unless the text has one already.
func backUp(file string, text []byte) (string, error) {
	const extension = "bak"
	for n := 1; hasContent(numberedName(file, extension, n)); n++ {
		if name := numberedName(file, extension, n); hasText(name, text) && !samePlace(name, file) {
			return name, nil
		}
	}
	info, err := os.Stat(file)
	if err != nil {
		return "", err
	}
	return createNumbered(file, extension, text, info.Mode().Perm())
}

func checksumOf(text []byte) []byte { return fmt.Appendf(nil, "%x\n", sha256.Sum256(text)) }

// parsesAsModel reports whether a file declares something in the model language, whatever its extension.
func parsesAsModel(file string) bool {
	text, err := load.NewFiles(nil /* stdin */).Read(file)
	isMarkup := bytes.IndexAny(text, "<{[%") == 0 // A large result would take long to parse.
	return err == nil && !isMarkup && len(dsl.Parse(file, text).Declarations()) > 0
}
