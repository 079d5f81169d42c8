package cmd

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"nines/cmd/internal/input/load"
	"nines/cmd/internal/words/failure"
	"nines/cmd/internal/words/summary"
	"nines/dsl/draft"
	"nines/model/encoding/textfile"
)

// This file guards every write. The files that flags name are also checked before the command starts and after it has
// loaded its model, so that a refusal does not come after long work.

// A destination is a file to write.
type destination struct {
	file     string
	command  string // the command whose flag names the file, or ""
	flag     string // the flag that names the file, or ""
	updates  string // the input of which the text is a new version, or ""; no other input may be replaced
	replaces replaceable

	isSource  bool // the text is of a kind that people also write, such as a model; see output_backup.go
	isCatalog bool // it may replace the catalog that it was read from
}

// replaceable says which existing files a write may replace, among those that are not inputs.
type replaceable int

const (
	noModel    replaceable = iota // for a result that is not a model itself
	anyFile                       // for a model that nines derives from other files
	noFile                        // for a new model that is meant to be edited
	earlierFit                    // no model, unless fit wrote it
)

// The flags whose value is a file to write, and a file to read.
var (
	destinationFlags = []string{"output", "write", "plot", "chart", "trace", "checkpoint"}
	inputFlags       = []string{"observed", "resume", "slo", "var-file"}
)

// destinationsOf returns the files that the flags of a command ask it to write.
func destinationsOf(c *cobra.Command, args []string) ([]destination, error) {
	valueOf := func(name string) string {
		if flag := c.Flag(name); flag != nil {
			return flag.Value.String()
		}
		return ""
	}
	var list []destination
	for _, name := range destinationFlags {
		flag := c.Flag(name)
		if flag == nil || flag.Value.Type() == "bool" { // as for `fmt --write`
			continue
		}
		for _, value := range flagValues(c.Flags(), name) {
			d := destination{file: value, command: c.Name(), flag: name, updates: valueOf("update")}
			switch {
			case flag.Value.Type() == "stringArray":
				o, _, err := parseOutput(value, formatOf(c))
				if err != nil {
					return nil, err
				}
				d.file = o.file
			case name == "checkpoint":
				d.updates = valueOf("resume")
			case c.Name() == "fit":
				d.replaces = earlierFit
			case c.Name() == "import" && d.updates == "" && importFormats()[args[0]].Decode == nil:
				d.replaces = noFile // A converted fault tree has no --update, so it is imported again instead.
			case c.Name() == "import", c.Name() == "known", name == "write":
				d.replaces = anyFile
			}
			d.isSource = d.replaces != noModel || c.Name() == "export"
			d.isCatalog = c.Name() == "known" && valueOf("format") == "csv"
			list = append(list, d)
		}
	}
	return list, nil
}

// planWrites records the files that the command line names, and refuses the writes that are certain to fail.
func (p *program) planWrites(c *cobra.Command, args []string) (err error) {
	p.destinations, err = destinationsOf(c, args)
	if err != nil || p.destinations == nil {
		return err
	}
	inputs := slices.Clone(args)
	for _, name := range inputFlags {
		if c.Flag(name) != nil {
			inputs = append(inputs, flagValues(c.Flags(), name)...)
		}
	}
	for _, input := range inputs {
		p.files.MarkInput(input)
	}
	for i, d := range p.destinations {
		if j := slices.IndexFunc(p.destinations[:i], d.collidesWith); j >= 0 {
			if other := p.destinations[j]; other.flag != d.flag {
				return usageError("Give `--"+d.flag+"` its own file.",
					"--%s and --%s would be written to the same place.", other.flag, d.flag)
			}
			return usageError("Use a different file for each format.", "--%s names %s twice.", d.flag, d.file)
		}
		if err := d.checkPlace(); err != nil {
			return err
		}
	}
	return p.guardDestinations()
}

// collidesWith reports whether one of two outputs would replace or garble the other.
func (d destination) collidesWith(other destination) bool {
	if d.file == stdio || other.file == stdio {
		mayShare := d.file == other.file && d.flag != other.flag && d.flag != "plot" && d.flag != "chart"
		return isStdout(d.file) && isStdout(other.file) && !mayShare
	}
	return samePlace(d.file, other.file) && !isStream(d.file)
}

// checkPlace returns an error if no file can be created where d is. It does not open a device or a pipe.
func (d destination) checkPlace() error {
	if d.file == stdio || isStream(d.file) {
		return nil
	}
	dir := filepath.Dir(d.file)
	switch info, err := os.Stat(dir); {
	case errors.Is(err, fs.ErrNotExist):
		return usageError("Create it with `mkdir -p "+summary.ShellFile(dir)+"`.",
			"Cannot write %s: the folder %s does not exist.", d.file, dir)
	case err == nil && !info.IsDir():
		return usageError(noHint, "Cannot write %s: %s is not a folder.", d.file, dir)
	}
	return cannotWrite("Choose another file with `--"+d.flag+" FILE`.", d.file, checkWritable(d.file))
}

// cannotWrite explains an error of the operating system. It returns nil and explained errors as they are.
func cannotWrite(hint, file string, err error) error {
	if _, isExplained := errors.AsType[*exitError](err); isExplained || err == nil {
		return err
	}
	return usageError(hint, "Cannot write %s: %v.", file, failure.WithoutPath(err))
}

// guardDestinations checks all planned writes against the files that have been read so far.
func (p *program) guardDestinations() error {
	for _, d := range p.destinations {
		if err := d.guardOutput(p.files); err != nil {
			return err
		}
	}
	return nil
}

// isEdit reports whether d is the input that it updates.
func (d destination) isEdit(read *load.Files) bool {
	return d.updates != "" && (d.file == d.updates || read.IsAt(d.updates, d.file))
}

// guardOutput returns an error if d would replace an input or a model, other than by editing it.
func (d destination) guardOutput(read *load.Files) error {
	const chooseAnother = "Choose another file name."
	if _, err := os.Lstat(d.file); err != nil || d.file == stdio || d.isEdit(read) {
		return nil
	}
	given := d.file
	hint := chooseAnother
	if d.flag != "" {
		given = "--" + d.flag + " " + d.file
		hint = "To update it and keep your edits, use `--update " + summary.ShellFile(d.file) + "` instead of -o."
	}
	switch {
	case read.IsInput(d.file) && !d.isCatalog:
		return usageError(chooseAnother, "`%s` would overwrite an input file.", given)
	case isStream(d.file):
	case d.replaces == noFile:
		return usageError(hint, "%s already exists.", d.file)
	case d.replaces == noModel && holdsModel(d.file): // as after `check -o *.nines`
		return usageError(chooseAnother, "`%s` would overwrite a model.", given)
	case d.replaces == earlierFit && d.isHandwritten(read):
		return usageError(hint, "`%s` would overwrite a model with statements that `nines fit` did not write.", given)
	}
	return nil
}

// holdsModel reports whether a file has the extension of a model, and is not empty. It may have errors.
func holdsModel(file string) bool {
	target, _ := followLinks(file)
	return load.ExtensionOf(target) == load.Extension && hasContent(target)
}

// isHandwritten reports whether the file is a model other than the output of an earlier fit.
func (d destination) isHandwritten(read *load.Files) bool {
	base, hasBase := read.Texts[d.updates]
	if !hasContent(d.file) || d.updates != "" && !hasBase { // The write itself is guarded when the base is known.
		return false
	}
	text, err := load.NewFiles(nil /* stdin */).Read(d.file)
	isModel := holdsModel(d.file) || parsesAsModel(d.file)
	return err != nil || isModel && !draft.IsFitOutput(text, base)
}

// save writes a text to d, unless that would lose something.
func (p *program) save(d destination, text []byte) error {
	if d.isEdit(p.files) {
		return p.editKeepingRecord(d, text)
	}
	if err := d.guardOutput(p.files); err != nil {
		return err
	}
	if isStream(d.file) {
		return appendToStream(d.file, text)
	}
	return p.replaceWithBackup(d, text)
}

// saveEdit writes a new version of an input, which keeps its line endings. read has the inputs.
func (d destination) saveEdit(read *load.Files, text []byte) error {
	if read.Gzipped[d.updates] {
		return usageError("Unpack it first with `gunzip "+summary.ShellFile(d.file)+"`.",
			"Cannot update %s because it is compressed.", d.file)
	}
	if info, err := os.Stat(d.file); err == nil && !info.Mode().IsRegular() {
		return errors.New("it is not a regular file")
	}
	text = textfile.WithEnds(text, read.LineEndings[d.updates])
	current, _ := os.ReadFile(d.file) // A file that is gone has changed too.
	// The same edit may have been saved under another name of the file.
	if read.Differs(d.updates, current) && !bytes.Equal(current, text) {
		return usageError("Try again.", "%s was not updated, because it changed after nines read it.", d.file)
	}
	return replaceFile(d.file, text)
}

// write writes a result to a file, or to standard output for "-".
func (p *program) write(file string, text []byte) error {
	for _, d := range p.destinations {
		if d.file == file {
			return p.writeTo(d, text)
		}
	}
	return p.writeTo(destination{file: file}, text)
}

// edit saves a new version of a file that was read.
func (p *program) edit(file string, text []byte) error {
	return p.writeTo(destination{file: file, updates: file}, text)
}

// writeTo writes a text, unless one of the command's destinations is refused. Once the command must stop, the text may
// be incomplete. An edit is then dropped, and a result goes beside the file that it would change.
func (p *program) writeTo(d destination, text []byte) error {
	defer p.beginWrite()()
	if err := p.guardDestinations(); err != nil {
		return err
	}
	switch {
	case d.file == stdio:
		_, err := p.stdout.Write(text)
		return cannotWrite(noHint, d.file, err)
	case p.stop.wroteLate && d.isEdit(p.files):
		return p.ctx.Err()
	case p.isIncomplete() && hasContent(d.file) && !isStream(d.file) && d.replaces != noFile:
		if hasText(d.file, text) {
			break
		}
		p.stop.keptFile = true
		hint := noHint
		if beside, err := createNumbered(d.file, "partial", text, filePermissions); err == nil {
			hint = "The results so far are in " + beside + "."
		}
		p.warn(hint, "%s was not replaced, because the command stopped early.", d.file)
		return nil
	}
	return cannotWrite(noHint, d.file, p.save(d, text))
}

// writeNumbered writes a result to a new file, such as STEM.EXT or STEM-2.EXT, and returns its name.
func (p *program) writeNumbered(stem, extension string, text []byte) (string, error) {
	defer p.beginWrite()()
	file, err := createNumbered(stem, extension, text, filePermissions)
	return file, cannotWrite("Choose another place with `-o FILE`.", file, err)
}

// beginWrite records whether a result may be incomplete, and makes a timeout wait until end is called.
func (p *program) beginWrite() (end func()) {
	p.endProgressLine()
	p.writing.Lock()
	p.stop.wroteLate = p.mustStop()
	return p.writing.Unlock
}
