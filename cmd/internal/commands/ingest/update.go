package ingest

import (
	"bytes"
	"cmp"
	"fmt"
	"strings"

	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/input/compiled"
	"nines/dsl"
	"nines/model"
)

// readForUpdate reads a model that is to be updated, which must have no syntax errors.
func readForUpdate(p *cli.Program, file string) ([]byte, error) {
	text, err := p.Files.Read(file)
	if err != nil {
		return nil, err
	}
	// Formatting serves only to find syntax errors.
	if _, problems := dsl.Format(file, text); len(problems) > 0 {
		return nil, p.RejectFiles([]string{file}, problems...)
	}
	return text, nil
}

// writeUpdated saves the updated text of a model, and lists the changes. source is the file that the model was read
// from. target is the file to write, or "-" to update source in place. If both are "-", it prints the model
// instead of the changes.
//
// It refuses an update that makes a valid model invalid. For example, a requirement to survive the loss of three
// instances becomes invalid if the update leaves only two.
func writeUpdated(p *cli.Program, source, target string, updated []byte, changes []string) error {
	wasValid, _ := validateModel(p, source, p.Files.Texts[source])
	isValid, diagnostics := validateModel(p, source, updated)
	if err := p.Ctx.Err(); err != nil {
		return err
	}
	if wasValid && !isValid {
		p.Files.Texts[source] = updated // The diagnostics quote the updated lines.
		p.ShowDiagnostics(diagnostics, model.Error)
		return exit.Usage("Make these changes by hand, fix the errors, then run the update again.",
			"%s was not updated, because these changes would cause the errors above: %s",
			source, strings.Join(changes, " "))
	}
	save := p.Write
	if target == cli.Stdio {
		if source == cli.Stdio {
			return p.Write(cli.Stdio, updated)
		}
		target = source
		save = p.Edit
	}
	isUpToDate := target == source && bytes.Equal(updated, p.Files.Texts[source])
	if !isUpToDate {
		if err := save(target, updated); err != nil {
			return err
		}
	}
	_, err := fmt.Fprintln(p.Stdout, cmp.Or(strings.Join(changes, "\n"), "No changes to apply."))
	return err
}

// validateModel compiles text as the content of file. It reports whether the model and all its requirements are valid.
func validateModel(p *cli.Program, file string, text []byte) (valid bool, diagnostics []model.Diagnostic) {
	sys, diagnostics := dsl.Load(file, text, p.DSLOptions())
	hasErrors := compiled.PromoteErrors(diagnostics) // turns the warnings about invalid requirements into errors
	return sys != nil && !hasErrors, diagnostics
}
