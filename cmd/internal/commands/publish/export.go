package publish

import (
	"bytes"
	"io"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/flagtype"
	"nines/cmd/internal/input/load"
	"nines/model"
)

// ExportCommand defines `nines export`.
func ExportCommand(p *cli.Program) *cobra.Command {
	f := &cli.ModelFlags{}
	out := &cli.OutputFlags{}
	formats := cli.ImportFormats()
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

Formats:` + formats.Help(),
		Example: `  nines export openpsa shop.nines -o shop.xml
  nines export openpsa shop.nines --system checkout --set pods=6`,
		Args: func(c *cobra.Command, args []string) error {
			if err := formats.Arguments(c, args); err != nil {
				return err
			}
			return flagtype.OneModel(c, args[1:])
		},
		ValidArgsFunction: formats.Complete,
	}
	f.BindModel(c)
	f.BindScenario(c)
	out.BindFile(c)
	c.RunE = func(_ *cobra.Command, args []string) error {
		formatName, files := args[0], args[1:]
		return export(p, formats[formatName], files, f, out.File)
	}
	return c
}

// export runs `nines export`. It converts the model in files to a format, and writes the result to the file output.
func export(p *cli.Program, format *load.Format, files []string, f *cli.ModelFlags, output string) error {
	a, err := p.Load(files, f)
	if err != nil {
		return err
	}
	sys := a.System
	// Export only the services and systems that --system selects.
	if len(f.Systems) > 0 {
		unselected := func(t model.Target) bool { return !slices.Contains(f.Systems, t.Name) }
		sys.Targets = slices.DeleteFunc(sys.Targets, unselected)
	}
	return encode(p, output, sys, func(w io.Writer, sys *model.System) error {
		return format.Encode(w, sys, analyze.OwnUnavailability)
	})
}

// encode writes a model to a file with the encoder of some format. If encoding fails, it writes no file, shows
// everything that the format cannot express, and returns the error that ends the command.
func encode(p *cli.Program, file string, sys *model.System, encode func(io.Writer, *model.System) error) error {
	var text bytes.Buffer
	if err := encode(&text, sys); err != nil {
		return p.RefuseConversion(err)
	}
	return p.Write(file, text.Bytes())
}
