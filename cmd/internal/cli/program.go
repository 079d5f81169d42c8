// Package cli holds what all commands share. A [Program] is one run of nines: it enforces the limits of time and
// memory, loads models, shows progress and errors, and guards every write. The types whose names end in Flags bind the
// flags that several commands have.
//
// The package does not tell commands apart by name. Each command declares the files that it writes with
// [Program.PlanWrites], and whether it can run without a model argument with [Program.AllowDefaultModel].
package cli

import (
	"context"
	"io"
	"runtime"
	"sync"
	"sync/atomic"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/cli/flagtype"
	"nines/cmd/internal/input/load"
)

// A Program holds the state of one run of nines.
type Program struct {
	Stdin          io.Reader
	Stdout, Stderr io.Writer
	out            *standardOutput // Stdout, with its first error
	Files          *load.Files     // every file that has been read
	destinations   []Destination   // the files that the flags ask to write
	flags          *pflag.FlagSet  // of the command; nil before Start

	// The flags that all commands have.
	noColor   bool
	Timeout   flagtype.Duration
	maxMemory flagtype.Memory

	Ctx            context.Context // ends on a timeout or a signal, which asks the command to stop
	releaseContext func()          // releases the resources of Ctx
	Stop           StopFacts

	// A command is abandoned if it uses too much memory, or does not stop soon after Ctx has ended. Run then returns
	// without waiting for it.
	abandoned context.Context         // ends when the command is abandoned
	abandon   context.CancelCauseFunc // abandons the command; the cause is the error to report

	Writing      sync.Mutex                  // held while a result is written
	progressLine atomic.Pointer[progress]    // the current progress line on the terminal, or nil
	early        atomic.Pointer[earlyAnswer] // what the progress line says about the current model, or nil
}

// NewProgram returns the state of one run of nines, with the given streams and no files read yet. Its context has no
// time or memory limit until Start is called.
func NewProgram(stdin io.Reader, stdout, stderr io.Writer) *Program {
	out := &standardOutput{Writer: stdout}
	p := &Program{
		Stdin:          stdin,
		Stdout:         out,
		out:            out,
		Stderr:         stderr,
		Files:          load.NewFiles(stdin),
		Ctx:            context.Background(),
		releaseContext: func() {},
	}
	p.abandoned, p.abandon = context.WithCancelCause(p.Ctx)
	return p
}

// Fresh returns a Program for running a command within the command of p. It has the same outputs and context, but no
// standard input, and it reads all files again.
func (p *Program) Fresh() *Program {
	fresh := NewProgram(nil /* stdin */, p.Stdout, p.Stderr)
	fresh.Ctx = p.Ctx
	fresh.noColor = p.noColor
	return fresh
}

// Bind connects the top-level command to the streams of p, and adds the flags that all commands have.
func (p *Program) Bind(root *cobra.Command) {
	root.SetIn(p.Stdin)
	root.SetOut(p.Stdout)
	root.SetErr(p.Stderr)
	flags := root.PersistentFlags()
	flags.BoolVar(&p.noColor, "no-color", false, "turn off colored output")
	flags.Var(&p.Timeout, "timeout", "stop after `DURATION`, such as 30s")
	flags.Func("max-memory", "stop if memory use exceeds `SIZE`, such as 1GiB", p.maxMemory.Set)
}

// Run calls execute, which parses the command line and runs the command. It prints any error, and returns the exit
// code.
func (p *Program) Run(execute func() error) int {
	defer runtime.KeepAlive(ballast())
	defer func() { p.releaseContext() }() // a closure, because Start replaces the function later
	err := p.runGuarded(func() error {
		err := execute()
		if p.out.failed != nil {
			return p.out.failed
		}
		return p.ending(err)
	})
	p.EndProgressLine()
	if err == nil {
		return exit.CodeOK
	}
	return p.PrintError(err)
}

// Start starts the limits of time and memory, and checks the parsed flags of c for the mistakes that any command can
// have. It is the PersistentPreRunE of the top-level command.
func (p *Program) Start(c *cobra.Command, _ []string) error {
	p.flags = c.Flags()
	p.startLimits()
	p.warnAboutOutput(c)
	return rejectNegativeFlags(c)
}

// rejectNegativeFlags returns an error if an integer flag of c is negative.
func rejectNegativeFlags(c *cobra.Command) error {
	var err error
	c.Flags().Visit(func(f *pflag.Flag) {
		// GetInt fails for flags of other types.
		if n, typeErr := c.Flags().GetInt(f.Name); typeErr == nil && n < 0 {
			err = exit.Usage("Use a positive number, or leave out the flag for the default.",
				"--%s cannot be negative.", f.Name)
		}
	})
	return err
}
