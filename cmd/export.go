package cmd

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/input/load"
	"nines/model"
	"nines/model/encoding/openpsa"
)

// exportCommand defines `nines export`.
func (p *program) exportCommand() *cobra.Command {
	f := &modelFlags{}
	out := &outputFlags{}
	formats := importFormats()
	// Keep only the formats that nines can also write.
	maps.DeleteFunc(formats, func(_ string, format *load.Format) bool { return format.Encode == nil })
	c := &cobra.Command{
		Use:   "export FORMAT FILE",
		Short: "Convert a model to a fault tree for other tools",
		Long: `Convert a model to a fault tree that other reliability tools can read.

The top event is that a request fails. Each component becomes a basic event,
whose probability is the component's long-run average unavailability. A fault
tree cannot express timing, so a model with failover delays, for example,
cannot be exported.

Formats:` + formats.help(),
		Example: `  nines export openpsa shop.nines -o shop.xml
  nines export openpsa shop.nines --system checkout --set pods=6`,
		Args: func(c *cobra.Command, args []string) error {
			if err := formats.arguments(c, args); err != nil {
				return err
			}
			return oneModel(c, args[1:])
		},
		ValidArgsFunction: formats.complete,
	}
	f.bindModel(c)
	f.bindScenario(c)
	out.bindFile(c)
	c.RunE = func(_ *cobra.Command, args []string) error {
		formatName, files := args[0], args[1:]
		return p.export(formats[formatName], files, f, out.file)
	}
	return c
}

// export runs `nines export`. It converts the model in files to a format, and writes the result to the file output.
func (p *program) export(format *load.Format, files []string, f *modelFlags, output string) error {
	a, err := p.load(files, f)
	if err != nil {
		return err
	}
	sys := a.System
	// Export only the services and systems that --system selects.
	if len(f.systems) > 0 {
		unselected := func(t model.Target) bool { return !slices.Contains(f.systems, t.Name) }
		sys.Targets = slices.DeleteFunc(sys.Targets, unselected)
	}
	return p.encode(output, sys, func(w io.Writer, sys *model.System) error {
		return format.Encode(w, sys, analyze.OwnUnavailability)
	})
}

// encode writes a model to a file with the encoder of some format. If encoding fails, it writes no file, shows
// everything that the format cannot express, and returns the error that ends the command.
func (p *program) encode(file string, sys *model.System, encode func(io.Writer, *model.System) error) error {
	var text bytes.Buffer
	if err := encode(&text, sys); err != nil {
		return p.refuseConversion(err)
	}
	return p.write(file, text.Bytes())
}

// refuseConversion shows err, the reason why a model cannot be written in another format. It returns an error without
// a message that ends the command with exitInvalid.
func (p *program) refuseConversion(err error) error {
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
	p.showDiagnostics(diagnostics, model.Error)
	return &exitError{code: exitInvalid}
}
