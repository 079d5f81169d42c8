package cli

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"nines/cmd/internal/cli/disk"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/words/failure"
	"nines/dsl/syntax"
)

// Text that exists nowhere else is never lost. Before nines replaces a model, or any file with a model, it copies the old
// text to a new backup. It also records the command and a checksum of what it writes instead. That command needs no
// further backup while the checksum holds, so a script that rewrites its own output leaves at most one.

const backupExtension = "bak"

// replaceWithBackup replaces the regular file of d, which need not exist.
func (p *Program) replaceWithBackup(d Destination, text []byte) error {
	file, _ := disk.FollowLinks(d.File)
	d.IsSource = d.IsSource || filepath.Ext(file) == "."+backupExtension
	if !disk.HasContent(file) || !d.IsSource && !isModel(file) {
		return disk.ReplaceFile(file, text)
	}
	old, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	if bytes.Equal(old, text) {
		return disk.ReplaceFile(file, text)
	}
	if generatorOf(file, old) != d.command || d.command == "" || p.Files.IsInput(file) {
		backup, err := backUp(file, old)
		if err != nil {
			return exit.Usage("Choose another file name.",
				"%s was not replaced, because its backup cannot be written: %v.", d.File, failure.WithoutPath(err))
		}
		fmt.Fprintf(p.Stderr, "The previous text of %s is in %s.\n", d.File, backup)
	}
	if err := disk.ReplaceFile(file, text); err != nil {
		return err
	}
	if d.IsSource {
		recordGenerator(file, text, d.command)
	}
	return nil
}

// backUp returns the name of a backup with the text of file. It creates one, unless the text has one already.
func backUp(file string, text []byte) (string, error) {
	for n := 1; disk.HasContent(disk.NumberedName(file, backupExtension, n)); n++ {
		if name := disk.NumberedName(file, backupExtension, n); disk.HasText(name, text) && !disk.SamePlace(name, file) {
			return name, nil
		}
	}
	info, err := os.Stat(file)
	if err != nil {
		return "", err
	}
	return disk.CreateNumbered(file, backupExtension, text, info.Mode().Perm())
}

// editKeepingRecord saves an edit that a command has made. A generated file stays generated.
func (p *Program) editKeepingRecord(d Destination, text []byte) error {
	file, _ := disk.FollowLinks(d.File)
	generator := generatorOf(file, p.Files.Texts[d.Updates])
	if err := d.SaveEdit(p.Files, text); err != nil {
		return err
	}
	if generator != "" {
		recordGenerator(file, text, generator)
	}
	return nil
}

func recordOf(file string) string {
	return filepath.Join(filepath.Dir(file), "."+filepath.Base(file)+".sha256")
}

// generatorOf returns the command that is known to have written text into file, or "".
func generatorOf(file string, text []byte) string {
	if !disk.HasContent(recordOf(file)) {
		return ""
	}
	record, _ := os.ReadFile(recordOf(file))
	if checksum, command, _ := strings.Cut(string(record), " "); checksum == fmt.Sprintf("%x", sha256.Sum256(text)) {
		return strings.TrimSpace(command)
	}
	return ""
}

// recordGenerator ignores errors, because the next write then only makes another backup. It follows no link.
func recordGenerator(file string, text []byte, command string) {
	if info, err := os.Lstat(recordOf(file)); err != nil || info.Mode().IsRegular() {
		_ = disk.ReplaceFile(recordOf(file), fmt.Appendf(nil, "%x %s\n", sha256.Sum256(text), command))
	}
}

// parsesAsModel reports whether a file has a statement of the model language before any syntax error. The parser
// recovers from errors, so it finds later statements in many other texts, such as a diff that quotes a model.
func parsesAsModel(file string) bool {
	text, err := load.NewFiles(nil /* stdin */).Read(file)
	isMarkup := bytes.IndexAny(text, "<{[%") == 0 // A large result would take long to parse.
	if err != nil || isMarkup {
		return false
	}
	parsed, errs := syntax.Parse(file, text)
	if len(parsed.Statements) == 0 {
		return false
	}
	return len(errs) == 0 || parsed.Statements[0].Extent().Pos.Offset < errs[0].Pos.Offset
}
