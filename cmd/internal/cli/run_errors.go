package cli

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/output/excerpt"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/failure"
	"nines/model"
	"nines/model/encoding/openpsa"
)

// AsExitError gives any error an exit code, a message and a hint. An exit.Error is returned as it is. Invalid input
// gets exit.CodeInvalid, a recovered panic exit.CodeBug, and a canceled context exit.CodeInterrupted. Anything else,
// such as a timeout or a limit of the solver, gets exit.CodeUndecided.
func (p *Program) AsExitError(err error) *exit.Error {
	var failed *exit.Error
	var explained *failure.Error
	var fault *model.Fault
	switch {
	case errors.As(err, &failed):
		return failed
	case errors.As(err, &explained):
		code := exit.CodeInvalid
		switch explained.Kind {
		case failure.Unanswered:
			code = exit.CodeUndecided
		case failure.Unmet:
			code = exit.CodeUnmet
		}
		return &exit.Error{Code: code, Err: explained, Hint: explained.Hint}
	case errors.Is(err, model.ErrUnsettled): // a dependency cycle has no stable state
		return exit.Usage(failure.UnsettledHint, "The model cannot be evaluated: %w.", err)
	case errors.As(err, &fault): // a recovered panic
		return &exit.Error{
			Code: exit.CodeBug,
			Err:  exit.Sentence("This is a bug in nines, not an error in your model: %w", fault),
			Hint: "Please report it, and include the model, the command line and the output of `nines version`.",
		}
	case errors.Is(err, context.Canceled):
		return &exit.Error{Code: exit.CodeInterrupted, Err: exit.Sentence("Interrupted.")}
	case errors.Is(err, context.DeadlineExceeded):
		return exit.Undecided(p.raiseHint("--timeout"), "Timed out after %s.", p.Timeout.Text)
	case errors.Is(err, analyze.ErrRare): // `--method rare` does not apply to the model
		return exit.Undecided("Leave out --method to let nines choose one.", "Cannot simulate: %w.", err)
	case analyze.IsLimit(err):
		hint := "Run `nines simulate`, which has no such limit."
		if errors.Is(err, analyze.ErrNodes) && p.HasFlag("max-nodes") {
			hint = "Raise --max-nodes, or run `nines simulate`, which has no such limit."
		} else if errors.As(err, new(interface{ MaxStates() int })) && p.HasFlag("max-states") {
			hint = "Raise --max-states, or run `nines simulate`, which has no such limit."
		}
		return exit.Undecided(hint, "The solver cannot handle this model: %w.", err)
	}
	return exit.Undecided(exit.NoHint, "Cannot finish: %w.", err)
}

// HasFlag reports whether the running command has the flag with the given name, which has no dashes in front.
func (p *Program) HasFlag(name string) bool { return p.flags != nil && p.flags.Lookup(name) != nil }

// raiseHint returns the advice for a command that has reached the limit of a flag.
func (p *Program) raiseHint(flag string) string {
	if p.HasFlag("system") {
		return "Raise " + flag + ", or select a single service with `--system NAME`."
	}
	return "Raise " + flag + "."
}

// PrintError writes the diagnostics, message and hint of a command's error to standard error, and returns its exit
// code. It writes nothing for an error that has been shown already.
func (p *Program) PrintError(err error) int {
	err = p.withoutCredentials(err)
	if explained, ok := errors.AsType[*failure.Error](err); ok {
		p.ShowDiagnostics(explained.Diagnostics, model.Note)
	}
	e := p.AsExitError(err)
	if e.Err != nil {
		excerpt.Failure(p.Stderr, e.Err.Error(), e.Hint, p.Style(p.Stderr))
	}
	return e.Code
}

// RejectFiles writes the errors among diagnostics, which are about the given files, to standard error. It returns an
// error without a message that ends the command with exit.CodeInvalid.
func (p *Program) RejectFiles(files []string, diagnostics ...model.Diagnostic) error {
	// A file may be a symbolic link to a secret. Redact hides diagnostics that could quote it.
	p.ShowDiagnostics(load.Redact(files, diagnostics), model.Error)
	return &exit.Error{Code: exit.CodeInvalid}
}

// ShowDiagnostics ends the progress line and writes the diagnostics with at least the given severity to standard error.
// For an invalid requirement, the help also says that the requirement is skipped.
func (p *Program) ShowDiagnostics(diagnostics []model.Diagnostic, least model.Severity) {
	var shown []model.Diagnostic
	for _, d := range summary.OnceEach(summary.WithoutImplied(diagnostics)) {
		if d.Severity > least { // A higher value is less severe.
			continue
		}
		if d.SkipsRequirement() {
			d.Help = strings.TrimSpace(d.Help + " Until then, this requirement is skipped and `nines check` fails.")
		}
		shown = append(shown, d)
	}
	p.EndProgressLine()
	textOf := func(file string) []byte { return p.Files.Texts[file] } // for quoting the lines of a diagnostic
	excerpt.Diagnostics(p.Stderr, shown, textOf, p.Style(p.Stderr))
}

// RefuseConversion shows err, the reason why a model cannot be written in another format. It returns an error without
// a message that ends the command with exit.CodeInvalid.
func (p *Program) RefuseConversion(err error) error {
	// The encoder may have combined several errors with errors.Join. Each gets its own diagnostic.
	all := []error{err}
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		all = joined.Unwrap()
	}
	var diagnostics []model.Diagnostic
	for _, e := range all {
		d := model.Diagnostic{Summary: fmt.Sprintf("The model cannot be converted: %v.", e)}
		var unsupported *openpsa.UnsupportedError
		if errors.As(e, &unsupported) {
			d.Pos = unsupported.Pos
			d.Summary = fmt.Sprintf("The model cannot be exported: %s.", unsupported.Reason)
			d.Help = "Export a copy of the model that does not use this feature."
		}
		diagnostics = append(diagnostics, d)
	}
	p.ShowDiagnostics(diagnostics, model.Error)
	return &exit.Error{Code: exit.CodeInvalid}
}

// credentials matches the user name and the password of a URL.
var credentials = regexp.MustCompile(`://[^\s/]+@`)

// withoutCredentials hides the credentials in an error that quotes a misplaced URL.
func (p *Program) withoutCredentials(err error) error {
	e := p.AsExitError(err)
	if !credentials.MatchString(e.Error()) {
		return err
	}
	return &exit.Error{
		Code: e.Code,
		Err:  exit.Sentence("%s", credentials.ReplaceAllString(e.Error(), "://")),
		Hint: credentials.ReplaceAllString(e.Hint, "://"),
	}
}

// warn shows a warning about the command line.
func (p *Program) warn(help, format string, args ...any) {
	warning := model.Diagnostic{Severity: model.Warning, Summary: fmt.Sprintf(format, args...), Help: help}
	p.ShowDiagnostics([]model.Diagnostic{warning}, model.Warning)
}
