package cmd

import (
	"bytes"
	"fmt"
	"math"
	"slices"

	"github.com/rogpeppe/go-internal/diff"
	"github.com/spf13/cobra"

	"nines/dsl"
	"nines/model"
)

type fmtFlags struct{ check, diff, write bool }

func (p *program) fmtCommand() *cobra.Command {
	var f fmtFlags
	c := &cobra.Command{
		Use:   "fmt FILE...",
		Short: "Canonical form of model files, comments kept",
		Long: `fmt prints the canonical form of a model file. There are no options of style.
Folders are searched for *.nines files. With --check, --diff and --write the files that
a model uses follow it.`,
		Example: `  nines fmt shop.nines
  nines fmt -w .
  nines fmt --check --diff models`,
		Args: arguments(1, math.MaxInt, "files or folders", ""),
	}
	c.Flags().BoolVar(&f.check, "check", false, "name the files that are not in canonical form, exit 1 if there are any")
	c.Flags().BoolVar(&f.diff, "diff", false, "show what would change")
	c.Flags().BoolVarP(&f.write, "write", "w", false, "write the files instead of printing them")
	// fmt goes on after a file that does not parse, so that all errors are seen.
	c.RunE = func(_ *cobra.Command, args []string) error {
		files, err := filesIn(args, extension)
		switch {
		case err != nil:
			return err
		case f.write && f.check:
			return usageError("", "--write and --check exclude each other")
		case len(files) != 1 && !f.write && !f.check && !f.diff:
			return usageError("give it --check, --diff or --write", "nines fmt prints one file, got %d", len(files))
		}
		code := 0
		for i := 0; i < len(files); i++ {
			file := files[i]
			src, err := p.read(file)
			if err != nil {
				return err
			}
			if f.write || f.check || f.diff {
				for _, name := range dsl.Parse(file, src).Uses() {
					// Other commands report a file that cannot be read.
					if used, err := p.openBeside(file, name); err == nil && !slices.Contains(files, used.Name) {
						files = append(files, used.Name)
					}
				}
			}
			text, diagnostics := dsl.Format(file, src)
			failed := slices.ContainsFunc(diagnostics, func(d model.Diagnostic) bool { return d.Severity == model.Error })
			if failed {
				code, diagnostics = exitWrong, p.explainWrongFormat(native, []string{file}, diagnostics)
			}
			p.showDiagnostics(p.redact([]string{file}, diagnostics), model.Warning)
			if failed {
				continue
			}
			same := bytes.Equal(src, text)
			if f.diff && !same {
				_, change, _ := bytes.Cut(diff.Diff(file, src, file, text), []byte("\n")) // without the line "diff a b"
				p.stdout.Write(change)
			}
			switch {
			case f.write && file == stdio:
				return usageError("leave --write out", "standard input cannot be written back")
			case f.write && !same:
				if err := p.write(file, text); err != nil {
					return err
				}
			case f.check && !same:
				if !f.diff {
					fmt.Fprintln(p.stdout, file)
				}
				code = max(code, exitUnmet)
			case !f.write && !f.check && !f.diff:
				p.stdout.Write(text)
			}
		}
		if code > 0 {
			return &exitError{code: code}
		}
		return nil
	}
	return c
}
