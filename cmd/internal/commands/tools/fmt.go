package tools

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/rogpeppe/go-internal/diff"
	"github.com/spf13/cobra"

	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/input/load"
	"nines/dsl"
	"nines/model"
)

// fmtFlags holds the flags of `nines fmt`.
type fmtFlags struct{ check, diff, write bool }

// FmtCommand defines `nines fmt`.
func FmtCommand(p *cli.Program) *cobra.Command {
	var f fmtFlags
	c := &cobra.Command{
		Use:   "fmt FILE...",
		Short: "Format model files",
		Long: `Format model files in the standard style. Comments are kept.

By default, fmt prints one formatted model and leaves the file unchanged. With
--write, --check or --diff you can name several files or folders. Folders are
searched for *.nines files, and files loaded with "use" are included too.`,
		Example: `  nines fmt shop.nines
  nines fmt -w .
  nines fmt --check --diff models`,
		Args: cli.OneOrMoreArguments("files or folders", cli.DefaultHint),
	}
	c.Flags().BoolVar(&f.check, "check", false, "list unformatted files, and exit with 1 if there are any")
	c.Flags().BoolVar(&f.diff, "diff", false, "show the changes as a diff")
	c.Flags().BoolVarP(&f.write, "write", "w", false, "update the files in place")
	c.RunE = func(_ *cobra.Command, args []string) error { return formatAll(p, args, f) }
	p.AllowDefaultModel(c, cli.DefaultModel{})
	return c
}

// printsModel reports whether the command prints the formatted model, which it does if it has no flags.
func (f fmtFlags) printsModel() bool { return !f.write && !f.check && !f.diff }

// formatAll runs `nines fmt` on the files and folders in args. With --write, --check or --diff, it also follows `use`
// statements. Without those flags there must be exactly one model, which it prints.
//
// It continues after a file with errors, so that all errors are shown. Its error has the highest exit code of any file.
func formatAll(p *cli.Program, args []string, f fmtFlags) error {
	files, err := p.Find(args, load.Extension)
	switch {
	case err != nil:
		return err
	case f.write && f.check:
		return exit.Usage("Use --write to format the files, or --check to only list them.",
			"--write and --check cannot be used together.")
	case len(files) != 1 && f.printsModel():
		return exit.Usage("Name one file, or add --write, --check or --diff.",
			"`nines fmt` can print only one model, but found %d.", len(files))
	}
	worstCode := exit.CodeOK
	for i := 0; i < len(files); i++ { // The loop appends the files that `use` statements refer to.
		file := files[i]
		source, err := p.Files.Read(file)
		if err != nil {
			return err
		}
		if !f.printsModel() {
			files = appendUsedFiles(p, files, file, source)
		}
		code, err := formatFile(p, file, source, f)
		if err != nil {
			return err
		}
		worstCode = max(worstCode, code)
	}
	if worstCode != exit.CodeOK {
		return &exit.Error{Code: worstCode}
	}
	return nil
}

// appendUsedFiles appends the files that the `use` statements of file refer to, unless files has them already. source
// is the text of file. It skips a file that cannot be read, because other commands report that.
func appendUsedFiles(p *cli.Program, files []string, file string, source []byte) []string {
	for _, name := range dsl.Parse(file, source).Uses() {
		used, err := p.Files.OpenUsed(file, name)
		if err == nil && !slices.Contains(files, used.Name) {
			files = append(files, used.Name)
		}
	}
	return files
}

// formatFile formats the source of one file and, as f asks, prints the result, prints a diff, lists the file as
// unformatted, or saves it. The exit code is exit.CodeInvalid if the source has errors, exit.CodeUnmet if --check finds
// it unformatted, and otherwise exit.CodeOK. It returns an error if the file cannot be saved.
func formatFile(p *cli.Program, file string, source []byte, f fmtFlags) (code int, err error) {
	formatted, diagnostics := dsl.Format(file, source)
	failed := load.HasError(diagnostics)
	if failed {
		diagnostics = p.Files.ExplainWrongFormat(load.Native, []string{file}, diagnostics)
	}
	// A file may be a symbolic link to a secret. load.Redact hides diagnostics that could quote it.
	p.ShowDiagnostics(load.Redact([]string{file}, diagnostics), model.Warning)
	if failed {
		return exit.CodeInvalid, nil
	}
	changed := !bytes.Equal(source, formatted)
	if f.diff && changed {
		fullDiff := diff.Diff(file, source, file, formatted)
		_, patch, _ := bytes.Cut(fullDiff, []byte("\n")) // without the first line, "diff OLD NEW"
		p.Stdout.Write(patch)
	}
	switch {
	case f.write && file == cli.Stdio:
		return exit.CodeOK, exit.Usage("Leave out --write to print the formatted model.",
			"--write cannot update standard input.")
	case f.write && changed:
		return exit.CodeOK, p.Edit(file, formatted)
	case f.check && changed:
		if !f.diff {
			fmt.Fprintln(p.Stdout, file)
		}
		return exit.CodeUnmet, nil
	case f.printsModel():
		p.Stdout.Write(formatted)
	}
	return exit.CodeOK, nil
}
