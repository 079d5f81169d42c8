package cmd

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/words/failure"
	"nines/model"
	"nines/model/encoding/textfile"
)

// A standardOutput is a writer that remembers its first error. That lets the command fail even if the write was made
// by cobra, which ignores such errors.
type standardOutput struct {
	io.Writer
	failed error
}

// Write writes text, and records the first error in o.failed.
func (o *standardOutput) Write(text []byte) (int, error) {
	n, err := o.Writer.Write(text)
	if err != nil && o.failed == nil {
		o.failed = usageError(noHint, "Cannot write standard output: %v.", failure.WithoutPath(err))
	}
	return n, err
}

// outputFlags say in which format a result is written, and where.
type outputFlags struct {
	format choice
	file   string
}

// bind adds --format and --output to a command. The first of the formats is the default.
func (f *outputFlags) bind(c *cobra.Command, formats ...string) {
	f.format = newChoice(formats...)
	c.Flags().Var(&f.format, "format", "output `FORMAT`: "+strings.Join(formats, ", "))
	f.bindFile(c)
}

// bindFile binds --output. The command refuses, before any work, to write over one of its arguments.
func (f *outputFlags) bindFile(c *cobra.Command) {
	f.file = stdio
	c.Flags().VarP(&outputFile{file: &f.file}, "output", "o", "write the result to `FILE`")
	c.PreRunE = func(_ *cobra.Command, args []string) error { return checkOutputFile("output", f.file, args) }
}

// checkOutputFile returns an error if an output file is one of the input files, or if it cannot be written. flag
// is the name of the flag that gave the file.
func checkOutputFile(flag, file string, inputs []string) error {
	if file == "" || file == stdio {
		return nil
	}
	dir := filepath.Dir(file)
	dirInfo, err := os.Stat(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return usageError("Create it with `mkdir -p "+dir+"`.",
			"Cannot write %s: the folder %s does not exist.", file, dir)
	case err == nil && !dirInfo.IsDir():
		return usageError(noHint, "Cannot write %s: %s is not a folder.", file, dir)
	}
	if err := checkWritable(file); err != nil {
		return usageError("Choose another file with `--"+flag+" FILE`.", "Cannot write %s: %v.", file, failure.WithoutPath(err))
	}
	existing, err := os.Stat(file)
	if err != nil {
		return nil // There is nothing to overwrite.
	}
	for _, input := range inputs {
		info, err := os.Stat(input)
		if err == nil && info.Mode().IsRegular() && os.SameFile(info, existing) {
			return usageError("Choose another file name.", "`--%s %s` would overwrite an input file.", flag, file)
		}
	}
	return nil
}

// publish writes a result in the format that was asked for. If a report is written as CSV, its notes go to standard
// error.
func (p *program) publish(r report.Output, f *outputFlags) error {
	if r, ok := r.(*report.Report); ok && f.format.value == "csv" { // CSV has no place for notes.
		p.showDiagnostics(r.Diagnostics, model.Note)
	}
	return p.publishAll([]output{{format: f.format.value, file: f.file}}, r)
}

// publishAll writes a result to each of the outputs in its format, and stops at the first error. Only standard output
// can get colors and the width of the terminal.
func (p *program) publishAll(list []output, r report.Output) error {
	for _, o := range list {
		style := layout.NewStyle(layout.DefaultWidth, false /* color */)
		if o.file == stdio {
			style = p.style(p.stdout)
		}
		if err := p.write(o.file, []byte(report.Render(r, o.format, style))); err != nil {
			return err
		}
	}
	return nil
}

// write writes a text to a file, or to standard output for "-". A file that was read keeps its line endings. A file
// that was compressed when it was read cannot be written. After an interruption, the text may be incomplete, so it does
// not replace the content of a file.
func (p *program) write(file string, text []byte) (err error) {
	p.endProgressLine()
	p.writing.Lock() // makes a timeout wait until the write is complete
	defer p.writing.Unlock()
	switch {
	case file == stdio:
		_, err = p.stdout.Write(text)
	case p.files.Gzipped[file]:
		return usageError("Unpack it first with `gunzip "+file+"`.", "Cannot update %s because it is compressed.", file)
	case p.interrupted() && hasContent(file):
		return p.writeBeside(file, text)
	default:
		err = replaceFile(file, textfile.WithEnds(text, p.files.LineEndings[file]))
	}
	if err != nil {
		return usageError(noHint, "Cannot write %s: %v.", file, failure.WithoutPath(err))
	}
	return nil
}

// outputsFlags are like outputFlags, for commands that can write several formats at once.
type outputsFlags struct {
	format choice
	files  []string // the values of --output, each FILE or FORMAT:FILE
}

// An output is a format and the file to write it to.
type output struct{ format, file string }

// includesJSON reports whether one of the outputs is JSON, which has details that the other formats leave out.
func includesJSON(outputs []output) bool {
	return slices.ContainsFunc(outputs, func(o output) bool { return o.format == "json" })
}

// bind adds --format and a repeatable --output to a command. The first of the formats is the default.
func (f *outputsFlags) bind(c *cobra.Command, formats ...string) {
	f.format = newChoice(formats...)
	c.Flags().Var(&f.format, "format", "output `FORMAT`: "+strings.Join(formats, ", "))
	c.Flags().StringArrayVarP(&f.files, "output", "o", nil,
		"write the result to `FILE`, or write an extra copy in another format with FORMAT:FILE (repeatable)")
}

// outputs returns the formats and files to write. `--output FILE` replaces standard output. `--output FORMAT:FILE` only
// adds a copy, so standard output is still written.
//
// It is an error if a file is one of the inputs or is named twice, if a format is unknown, or if two files lack a
// format.
func (f *outputsFlags) outputs(inputs []string) ([]output, error) {
	var outputs []output
	plainFile := "" // the file that was given without a format
	for _, name := range f.files {
		o, hasFormat, err := f.parseOutput(name)
		if err != nil {
			return nil, err
		}
		if !hasFormat {
			if plainFile != "" {
				return nil, usageError("Give the second file a format, as in `--output json:"+name+"`.",
					"--output accepts only one file without a format, but got %s and %s.", plainFile, name)
			}
			plainFile = name
		}
		if o.file == "" {
			return nil, usageError("Write `--output FILE` or `--output FORMAT:FILE`.",
				"`--output %s` has no file name.", name)
		}
		if err := checkOutputFile("output", o.file, inputs); err != nil {
			return nil, err
		}
		sameFile := func(other output) bool { return filepath.Clean(other.file) == filepath.Clean(o.file) }
		if slices.ContainsFunc(outputs, sameFile) {
			return nil, usageError("Use a different file for each format.", "--output names %s twice.", o.file)
		}
		outputs = append(outputs, o)
	}
	usesStdout := slices.ContainsFunc(outputs, func(o output) bool { return o.file == stdio })
	if !usesStdout && plainFile == "" {
		outputs = slices.Insert(outputs, 0, output{format: f.format.value, file: stdio})
	}
	return outputs, nil
}

// parseOutput parses one value of --output. hasFormat reports whether it has the form FORMAT:FILE. A plain FILE gets
// the format of --format. It returns an error for an unknown FORMAT.
func (f *outputsFlags) parseOutput(value string) (o output, hasFormat bool, err error) {
	prefix, file, hasPrefix := strings.Cut(value, ":")
	switch {
	case hasPrefix && slices.Contains(f.format.options, prefix):
		return output{format: prefix, file: file}, true, nil
	case hasPrefix && looksLikeFormat(prefix):
		hint := failure.DidYouMean(prefix, f.format.options) +
			" If the colon is part of the file name, write ./" + value + "."
		return output{}, false, usageError(hint, "`--output %s` asks for the unknown format `%s`.", value, prefix)
	}
	return output{format: f.format.value, file: value}, false, nil
}

// looksLikeFormat reports whether the text before a colon is a word of two or more lowercase letters. A single letter
// may be a Windows drive, and other characters suggest a path.
func looksLikeFormat(prefix string) bool {
	onlyLetters := strings.Trim(prefix, "abcdefghijklmnopqrstuvwxyz") == ""
	return onlyLetters && len(prefix) > 1
}
