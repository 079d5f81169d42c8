package cmd

import (
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/words/failure"
	"nines/model"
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

// bindFile binds --output.
func (f *outputFlags) bindFile(c *cobra.Command) {
	f.file = stdio
	c.Flags().VarP(&outputFile{file: &f.file}, "output", "o", "write the result to `FILE`")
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
// It is an error if two files lack a format.
func (f *outputsFlags) outputs() ([]output, error) {
	var outputs []output
	plainFile := "" // the file that was given without a format
	for _, name := range f.files {
		o, hasFormat, err := parseOutput(name, f.format)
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
		outputs = append(outputs, o)
	}
	usesStdout := slices.ContainsFunc(outputs, func(o output) bool { return isStdout(o.file) })
	if !usesStdout && plainFile == "" {
		outputs = slices.Insert(outputs, 0, output{format: f.format.value, file: stdio})
	}
	return outputs, nil
}

// parseOutput parses one value of --output. hasFormat reports whether it has the form FORMAT:FILE. A plain FILE gets
// the format of --format. It returns an error for an unknown FORMAT or an empty FILE.
func parseOutput(value string, format choice) (o output, hasFormat bool, err error) {
	prefix, file, hasPrefix := strings.Cut(value, ":")
	switch {
	case value == "", hasPrefix && file == "" && slices.Contains(format.options, prefix):
		return output{}, false, usageError("Write `--output FILE` or `--output FORMAT:FILE`.",
			"`--output %s` has no file name.", value)
	case hasPrefix && slices.Contains(format.options, prefix):
		return output{format: prefix, file: file}, true, nil
	case hasPrefix && looksLikeFormat(prefix):
		hint := failure.DidYouMean(prefix, format.options) +
			" If the colon is part of the file name, write ./" + value + "."
		return output{}, false, usageError(hint, "`--output %s` asks for the unknown format `%s`.", value, prefix)
	}
	return output{format: format.value, file: value}, false, nil
}

// looksLikeFormat reports whether the text before a colon is a word of two or more lowercase letters. A single letter
// may be a Windows drive, and other characters suggest a path.
func looksLikeFormat(prefix string) bool {
	onlyLetters := strings.Trim(prefix, "abcdefghijklmnopqrstuvwxyz") == ""
	return onlyLetters && len(prefix) > 1
}
