package cmd

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"nines/cmd/internal/lists"
	"nines/cmd/internal/report"
	"nines/model"
	"nines/model/encoding/textfile"
)

// A standardOutput remembers that it could not be written, so that every command
// ends with an error then, also where cobra writes and does not look.
type standardOutput struct {
	io.Writer
	failed error
}

func (o *standardOutput) Write(text []byte) (int, error) {
	n, err := o.Writer.Write(text)
	if err != nil && o.failed == nil {
		o.failed = wrong("", "cannot write standard output: %v", withoutPath(err))
	}
	return n, err
}

// outputFlags say in which format a result is written, and where.
type outputFlags struct {
	format choice
	file   string
}

func (f *outputFlags) bind(c *cobra.Command, formats ...string) {
	f.format = choice{formats[0], formats}
	c.Flags().Var(&f.format, "format", "`FORMAT`: "+strings.Join(formats, ", "))
	f.bindFile(c)
}

func (f *outputFlags) bindFile(c *cobra.Command) {
	c.Flags().StringVarP(&f.file, "output", "o", stdio, "write the result to `FILE`")
}

// checkFile refuses to write a result over the model that it comes from.
func (f *outputFlags) checkFile(sources []string) error { return checkFile("output", f.file, sources) }

// checkFile also refuses what lies in no directory, before any work is done for it.
func checkFile(flag, file string, sources []string) error {
	if file == "" || file == stdio {
		return nil
	}
	dir := filepath.Dir(file)
	switch in, err := os.Stat(dir); {
	case errors.Is(err, fs.ErrNotExist):
		return wrong("mkdir "+dir, "cannot write %s: no such file or directory", file)
	case err == nil && !in.IsDir():
		return wrong("", "cannot write %s: %s is not a directory", file, dir)
	}
	out, missing := os.Stat(file)
	for _, source := range sources {
		in, err := os.Stat(source)
		if err == nil && missing == nil && in.Mode().IsRegular() && os.SameFile(in, out) {
			return wrong("", "--%s %s would overwrite the model", flag, file)
		}
	}
	return nil
}

// publish writes a result in the format that was asked for.
func (p *program) publish(r report.Output, f *outputFlags) error {
	if r, is := r.(*report.Report); is && f.format.value == "csv" { // which has no place for notes
		p.show(r.Diagnostics, model.Note)
	}
	return p.publishAll([]output{{f.format.value, f.file}}, r)
}

// publishAll writes a result to each of the outputs.
func (p *program) publishAll(list []output, r report.Output) error {
	for _, o := range list {
		style := report.NewStyle(report.DefaultWidth, false)
		if o.file == stdio {
			style = p.style(p.stdout)
		}
		if err := p.write(o.file, []byte(report.Render(r, o.format, style))); err != nil {
			return err
		}
	}
	return nil
}

// write writes a text to a file, or to standard output for "-". A file that was read keeps its
// ends of lines.
func (p *program) write(file string, text []byte) (err error) {
	p.line.Load().end()
	p.writing.Lock()
	defer p.writing.Unlock()
	switch {
	case file == stdio:
		_, err = p.stdout.Write(text)
	case p.packed[file]:
		return wrong("gunzip "+file, "cannot write %s: it is compressed", file)
	default:
		err = replaceFile(file, textfile.WithEnds(text, p.ends[file]))
	}
	if err != nil {
		return wrong("", "cannot write %s: %v", file, withoutPath(err))
	}
	return nil
}

// withoutPath is the cause of an error with a file, without the name.
func withoutPath(err error) error {
	var path *fs.PathError
	if errors.As(err, &path) {
		return path.Err
	}
	return err
}

// replaceFile writes a file whole or not at all: beside it first, then in its
// place. What is no regular file, a device or a pipe, is written to directly.
func replaceFile(file string, text []byte) (err error) {
	const readable = 0o666 // before umask
	if real, err := filepath.EvalSymlinks(file); err == nil {
		file = real
	}
	old, missing := os.Stat(file)
	if missing == nil && !old.Mode().IsRegular() {
		return os.WriteFile(file, text, readable)
	}
	// what writers have left that were killed, long ago
	left, _ := filepath.Glob(filepath.Join(filepath.Dir(file), ".nines-????????????????.tmp"))
	for _, file := range left {
		if in, err := os.Stat(file); err == nil && time.Since(in.ModTime()) > time.Hour {
			os.Remove(file)
		}
	}
	name := filepath.Join(filepath.Dir(file), fmt.Sprintf(".nines-%016x.tmp", rand.Uint64()))
	temp, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, readable)
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			os.Remove(name)
		}
	}()
	_, err = temp.Write(text)
	err = errors.Join(err, temp.Sync()) // or a crash could leave the new name with nothing in it
	if missing == nil {
		err = errors.Join(err, temp.Chmod(old.Mode().Perm()))
	}
	if err = errors.Join(err, temp.Close()); err != nil {
		return err
	}
	return os.Rename(name, file)
}

// outputsFlags say in which formats a result is written, and where.
type outputsFlags struct {
	format choice
	files  []string
}

// An output is one of them.
type output struct{ format, file string }

func (f *outputsFlags) bind(c *cobra.Command, formats ...string) {
	f.format = choice{formats[0], formats}
	c.Flags().Var(&f.format, "format", "`FORMAT` of standard output: "+strings.Join(formats, ", "))
	c.Flags().StringArrayVarP(&f.files, "output", "o", nil, "write the result to `FILE`, or also in another format to FORMAT:FILE (repeatable)")
}

// outputs lists what is to be written. What is named FORMAT:FILE comes beside
// standard output, a plain FILE instead of it.
func (f *outputsFlags) outputs(sources []string) ([]output, error) {
	var list []output
	plain := ""
	for _, name := range f.files {
		o := output{f.format.value, name}
		format, file, prefixed := strings.Cut(name, ":")
		switch {
		case prefixed && slices.Contains(f.format.among, format):
			o = output{format, file}
		case prefixed && len(format) > 1 && strings.Trim(format, "abcdefghijklmnopqrstuvwxyz") == "": // no drive, no path
			return nil, wrong(didYouMean(format, f.format.among)+"; a file of that name is ./"+name, "--output %s: there is no format %s", name, format)
		case plain != "":
			return nil, wrong("write FORMAT:FILE for a further one", "--output names two files for one format, %s and %s", plain, name)
		default:
			plain = name
		}
		if o.file == "" {
			return nil, wrong("write FORMAT:FILE", "--output %s names no file", name)
		}
		if err := checkFile("output", o.file, sources); err != nil {
			return nil, err
		}
		if slices.ContainsFunc(list, func(other output) bool { return filepath.Clean(other.file) == filepath.Clean(o.file) }) {
			return nil, wrong("give each a file of its own", "--output names %s twice", o.file)
		}
		list = append(list, o)
	}
	if !slices.ContainsFunc(list, func(o output) bool { return o.file == stdio }) && plain == "" {
		list = append([]output{{f.format.value, stdio}}, list...)
	}
	return list, nil
}

func (p *program) renderCommand() *cobra.Command {
	f := &outputsFlags{}
	c := &cobra.Command{
		Use:   "render RESULT.json",
		Short: "A result that was written as JSON, in another format",
		Long: `render writes a result of eval, simulate, check, diff or sweep that was kept as JSON as
these commands would have written it in another format.`,
		Example: `  nines render result.json
  nines render result.json --format markdown -o comment.md`,
		Args: arguments(1, 1, "one result", "write nines render RESULT.json, - for standard input"),
	}
	f.bind(c, lists.Unique(slices.Concat(report.Formats(new(report.Report)), report.Formats(new(report.Checks)), report.Formats(new(report.Diff))))...)
	c.RunE = func(_ *cobra.Command, args []string) error {
		file := args[0]
		text, err := p.read(file)
		if err != nil {
			return err
		}
		outputs, err := f.outputs([]string{file})
		if err != nil {
			return err
		}
		result, err := report.Read(text, rules())
		if errors.Is(err, report.ErrNewer) {
			return wrong("update nines", "cannot render %s: %w", file, err)
		}
		if err != nil {
			return wrong("give it what a command wrote with --format json", "cannot render %s: %w", file, err)
		}
		for _, o := range outputs {
			if !slices.Contains(report.Formats(result), o.format) {
				return wrong("there are "+strings.Join(report.Formats(result), ", "), "%s has no format %s", file, o.format)
			}
		}
		return p.publishAll(outputs, result)
	}
	return c
}
