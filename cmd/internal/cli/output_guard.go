package cli

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"nines/cmd/internal/cli/disk"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/cli/flagtype"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/words/failure"
	"nines/cmd/internal/words/summary"
	"nines/dsl/draft"
	"nines/model/encoding/textfile"
)

// This file guards every write. The files that flags name are also checked before the command starts and after it has
// loaded its model, so that a refusal does not come after long work.

// A Destination is a file to write.
type Destination struct {
	File     string
	command  string // the command whose flag names the file, or ""
	flag     string // the flag that names the file, or ""
	Updates  string // the input of which the text is a new version, or ""; no other input may be replaced
	Replaces Replaceable

	isSource  bool // the text is of a kind that people also write, such as a model; see output_backup.go
	isCatalog bool // it may replace the catalog that it was read from
}

// Replaceable says which existing files a write may replace, among those that are not inputs.
type Replaceable int

const (
	noModel    Replaceable = iota // for a result that is not a model itself
	AnyFile                       // for a model that nines derives from other files
	NoFile                        // for a new model that is meant to be edited
	EarlierFit                    // no model, unless fit wrote it
)

// The flags whose value is a file to write, and a file to read.
var (
	destinationFlags = []string{"output", "write", "plot", "chart", "trace", "checkpoint"}
	InputFlags       = []string{"observed", "resume", "slo", "var-file"}
)

// destinationsOf returns the files that the flags of a command ask it to write.
func destinationsOf(c *cobra.Command, args []string) ([]Destination, error) {
	valueOf := func(name string) string {
		if flag := c.Flag(name); flag != nil {
			return flag.Value.String()
		}
		return ""
	}
	var list []Destination
	for _, name := range destinationFlags {
		flag := c.Flag(name)
		if flag == nil || flag.Value.Type() == "bool" { // as for `fmt --write`
			continue
		}
		for _, value := range flagtype.FlagValues(c.Flags(), name) {
			d := Destination{File: value, command: c.Name(), flag: name, Updates: valueOf("update")}
			switch {
			case flag.Value.Type() == "stringArray":
				o, _, err := parseOutput(value, FormatOf(c))
				if err != nil {
					return nil, err
				}
				d.File = o.File
			case name == "checkpoint":
				d.Updates = valueOf("resume")
			case c.Name() == "fit":
				d.Replaces = EarlierFit
			case c.Name() == "import" && d.Updates == "" && ImportFormats()[args[0]].Decode == nil:
				d.Replaces = NoFile // A converted fault tree has no --update, so it is imported again instead.
			case c.Name() == "import", c.Name() == "known", name == "write":
				d.Replaces = AnyFile
			}
			d.isSource = d.Replaces != noModel || c.Name() == "export"
			d.isCatalog = c.Name() == "known" && valueOf("format") == "csv"
			list = append(list, d)
		}
	}
	return list, nil
}

// PlanWrites records the files that the command line names, and refuses the writes that are certain to fail.
func (p *Program) PlanWrites(c *cobra.Command, args []string) (err error) {
	p.destinations, err = destinationsOf(c, args)
	if err != nil || p.destinations == nil {
		return err
	}
	inputs := slices.Clone(args)
	for _, name := range InputFlags {
		if c.Flag(name) != nil {
			inputs = append(inputs, flagtype.FlagValues(c.Flags(), name)...)
		}
	}
	for _, input := range inputs {
		p.Files.MarkInput(input)
	}
	for i, d := range p.destinations {
		if j := slices.IndexFunc(p.destinations[:i], d.collidesWith); j >= 0 {
			if other := p.destinations[j]; other.flag != d.flag {
				return exit.Usage("Give `--"+d.flag+"` its own file.",
					"--%s and --%s would be written to the same place.", other.flag, d.flag)
			}
			return exit.Usage("Use a different file for each format.", "--%s names %s twice.", d.flag, d.File)
		}
		if err := d.checkPlace(); err != nil {
			return err
		}
	}
	return p.guardDestinations()
}

// collidesWith reports whether one of two outputs would replace or garble the other.
func (d Destination) collidesWith(other Destination) bool {
	if d.File == disk.Stdio || other.File == disk.Stdio {
		mayShare := d.File == other.File && d.flag != other.flag && d.flag != "plot" && d.flag != "chart"
		return disk.IsStdout(d.File) && disk.IsStdout(other.File) && !mayShare
	}
	return disk.SamePlace(d.File, other.File) && !disk.IsStream(d.File)
}

// checkPlace returns an error if no file can be created where d is. It does not open a device or a pipe.
func (d Destination) checkPlace() error {
	if d.File == disk.Stdio || disk.IsStream(d.File) {
		return nil
	}
	dir := filepath.Dir(d.File)
	switch info, err := os.Stat(dir); {
	case errors.Is(err, fs.ErrNotExist):
		return exit.Usage("Create it with `mkdir -p "+summary.ShellFile(dir)+"`.",
			"Cannot write %s: the folder %s does not exist.", d.File, dir)
	case err == nil && !info.IsDir():
		return exit.Usage(exit.NoHint, "Cannot write %s: %s is not a folder.", d.File, dir)
	}
	return cannotWrite("Choose another file with `--"+d.flag+" FILE`.", d.File, disk.CheckWritable(d.File))
}

// cannotWrite explains an error of the operating system. It returns nil and explained errors as they are.
func cannotWrite(hint, file string, err error) error {
	if _, isExplained := errors.AsType[*exit.Error](err); isExplained || err == nil {
		return err
	}
	return exit.Usage(hint, "Cannot write %s: %v.", file, failure.WithoutPath(err))
}

// guardDestinations checks all planned writes against the files that have been read so far.
func (p *Program) guardDestinations() error {
	for _, d := range p.destinations {
		if err := d.guardOutput(p.Files); err != nil {
			return err
		}
	}
	return nil
}

// isEdit reports whether d is the input that it updates.
func (d Destination) isEdit(read *load.Files) bool {
	return d.Updates != "" && (d.File == d.Updates || read.IsAt(d.Updates, d.File))
}

// guardOutput returns an error if d would replace an input or a model, other than by editing it.
func (d Destination) guardOutput(read *load.Files) error {
	const chooseAnother = "Choose another file name."
	if _, err := os.Lstat(d.File); err != nil || d.File == disk.Stdio || d.isEdit(read) {
		return nil
	}
	given := d.File
	hint := chooseAnother
	if d.flag != "" {
		given = "--" + d.flag + " " + d.File
		hint = "To update it and keep your edits, use `--update " + summary.ShellFile(d.File) + "` instead of -o."
	}
	switch {
	case read.IsInput(d.File) && !d.isCatalog:
		return exit.Usage(chooseAnother, "`%s` would overwrite an input file.", given)
	case disk.IsStream(d.File):
	case d.Replaces == NoFile:
		return exit.Usage(hint, "%s already exists.", d.File)
	case d.Replaces == noModel && holdsModel(d.File): // as after `check -o *.nines`
		return exit.Usage(chooseAnother, "`%s` would overwrite a model.", given)
	case d.Replaces == EarlierFit && d.isHandwritten(read):
		return exit.Usage(hint, "`%s` would overwrite a model with statements that `nines fit` did not write.", given)
	}
	return nil
}

// holdsModel reports whether a file has the extension of a model, and is not empty. It may have errors.
func holdsModel(file string) bool {
	target, _ := disk.FollowLinks(file)
	return load.ExtensionOf(target) == load.Extension && disk.HasContent(target)
}

// isHandwritten reports whether the file is a model other than the output of an earlier fit.
func (d Destination) isHandwritten(read *load.Files) bool {
	base, hasBase := read.Texts[d.Updates]
	if !disk.HasContent(d.File) || d.Updates != "" && !hasBase { // The write itself is guarded when the base is known.
		return false
	}
	text, err := load.NewFiles(nil /* stdin */).Read(d.File)
	isModel := holdsModel(d.File) || parsesAsModel(d.File)
	return err != nil || isModel && !draft.IsFitOutput(text, base)
}

// Save writes a text to d, unless that would lose something.
func (p *Program) Save(d Destination, text []byte) error {
	if d.isEdit(p.Files) {
		return p.editKeepingRecord(d, text)
	}
	if err := d.guardOutput(p.Files); err != nil {
		return err
	}
	if disk.IsStream(d.File) {
		return disk.AppendToStream(d.File, text)
	}
	return p.replaceWithBackup(d, text)
}

// SaveEdit writes a new version of an input, which keeps its line endings. read has the inputs.
func (d Destination) SaveEdit(read *load.Files, text []byte) error {
	if read.Gzipped[d.Updates] {
		return exit.Usage("Unpack it first with `gunzip "+summary.ShellFile(d.File)+"`.",
			"Cannot update %s because it is compressed.", d.File)
	}
	if info, err := os.Stat(d.File); err == nil && !info.Mode().IsRegular() {
		return errors.New("it is not a regular file")
	}
	text = textfile.WithEnds(text, read.LineEndings[d.Updates])
	current, _ := os.ReadFile(d.File) // A file that is gone has changed too.
	// The same edit may have been saved under another name of the file.
	if read.Differs(d.Updates, current) && !bytes.Equal(current, text) {
		return exit.Usage("Try again.", "%s was not updated, because it changed after nines read it.", d.File)
	}
	return disk.ReplaceFile(d.File, text)
}

// Write writes a result to a file, or to standard output for "-".
func (p *Program) Write(file string, text []byte) error {
	for _, d := range p.destinations {
		if d.File == file {
			return p.WriteTo(d, text)
		}
	}
	return p.WriteTo(Destination{File: file}, text)
}

// Edit saves a new version of a file that was read.
func (p *Program) Edit(file string, text []byte) error {
	return p.WriteTo(Destination{File: file, Updates: file}, text)
}

// WriteTo writes a text, unless one of the command's destinations is refused. Once the command must stop, the text may
// be incomplete. An edit is then dropped, and a result goes beside the file that it would change.
func (p *Program) WriteTo(d Destination, text []byte) error {
	defer p.beginWrite()()
	if err := p.guardDestinations(); err != nil {
		return err
	}
	switch {
	case d.File == disk.Stdio:
		_, err := p.Stdout.Write(text)
		return cannotWrite(exit.NoHint, d.File, err)
	case p.Stop.WroteLate && d.isEdit(p.Files):
		return p.Ctx.Err()
	case p.isIncomplete() && disk.HasContent(d.File) && !disk.IsStream(d.File) && d.Replaces != NoFile:
		if disk.HasText(d.File, text) {
			break
		}
		p.Stop.KeptFile = true
		hint := exit.NoHint
		if beside, err := disk.CreateNumbered(d.File, "partial", text, disk.FilePermissions); err == nil {
			hint = "The results so far are in " + beside + "."
		}
		p.warn(hint, "%s was not replaced, because the command stopped early.", d.File)
		return nil
	}
	return cannotWrite(exit.NoHint, d.File, p.Save(d, text))
}

// writeNumbered writes a result to a new file, such as STEM.EXT or STEM-2.EXT, and returns its name.
func (p *Program) writeNumbered(stem, extension string, text []byte) (string, error) {
	defer p.beginWrite()()
	file, err := disk.CreateNumbered(stem, extension, text, disk.FilePermissions)
	return file, cannotWrite("Choose another place with `-o FILE`.", file, err)
}

// beginWrite records whether a result may be incomplete, and makes a timeout wait until end is called.
func (p *Program) beginWrite() (end func()) {
	p.EndProgressLine()
	p.Writing.Lock()
	p.Stop.WroteLate = p.MustStop()
	return p.Writing.Unlock
}
