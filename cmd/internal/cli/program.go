package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"

	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/cli/flagtype"
	"nines/cmd/internal/input/load"
	"nines/model"
	"nines/model/encoding/openpsa"
)

// RefuseConversion shows err, the reason why a model cannot be written in another format. It returns an error without
// a message that ends the command with exitInvalid.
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

// UpgradeMeasureName returns name as a measure, without checking that it exists. For the outdated name "served", it
// prints a note and returns model.Availability.
func (p *Program) UpgradeMeasureName(name string) model.Measure {
	if name != flagtype.OldAvailability {
		return model.Measure(name)
	}
	note := model.Diagnostic{
		Severity: model.Note,
		Code:     "N312",
		Summary:  "The measure `served` has been renamed to `availability`. The old name still works.",
	}
	p.ShowDiagnostics([]model.Diagnostic{note}, model.Note)
	return model.Availability
}

// A Program holds the state of one run of nines.
type Program struct {
	Stdin          io.Reader
	Stdout, Stderr io.Writer
	Files          *load.Files   // every file that has been read
	destinations   []Destination // the files that the flags ask to write

	// The flags that all commands have.
	NoColor   bool
	Timeout   flagtype.Duration
	MaxMemory flagtype.Memory

	Ctx            context.Context // ends on a timeout or a signal, which asks the command to stop
	ReleaseContext func()          // releases the resources of ctx
	Stop           StopFacts

	// A command is abandoned if it uses too much memory, or does not stop soon after ctx has ended. Run then returns
	// without waiting for it.
	abandoned context.Context         // ends when the command is abandoned
	abandon   context.CancelCauseFunc // abandons the command; the cause is the error to report

	Writing      sync.Mutex                  // held while a result is written
	progressLine atomic.Pointer[progress]    // the current progress line on the terminal, or nil
	early        atomic.Pointer[earlyAnswer] // what the progress line says about the current model, or nil
}

// NewProgram returns the state of one run of nines, with the given streams and no files read yet. Its context has no
// time or memory limit until startLimits is called.
func NewProgram(stdin io.Reader, stdout, stderr io.Writer) *Program {
	p := &Program{
		Stdin:          stdin,
		Stdout:         stdout,
		Stderr:         stderr,
		Files:          load.NewFiles(stdin),
		Ctx:            context.Background(),
		ReleaseContext: func() {},
	}
	p.abandoned, p.abandon = context.WithCancelCause(p.Ctx)
	return p
}

// BallastSize is the size of an allocation that is never touched and so takes no physical memory. It raises the heap
// size at which the garbage collector first runs. Small models then never collect garbage, which saves a fifth of the
// time.
const BallastSize = 64 << 20
