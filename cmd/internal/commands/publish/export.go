package publish

import (
	"bytes"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/cli"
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
			return cli.OneModel(c, args[1:])
		},
		ValidArgsFunction: formats.Complete,
	}
	f.BindModel(c)
	f.BindScenario(c)
	out.BindFile(c)
	c.PreRunE = func(c *cobra.Command, args []string) error {
		return p.PlanWrites(c, args, cli.Destination{Flag: "output", IsSource: true})
	}
	c.RunE = func(_ *cobra.Command, args []string) error {
		formatName, files := args[0], args[1:]
		return export(p, formats[formatName], files, f, out.File)
	}
	p.AllowDefaultModel(c, cli.DefaultModel{After: 1})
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
	var text bytes.Buffer
	if err := format.Encode(&text, sys, analyze.OwnUnavailability); err != nil {
		return p.RefuseConversion(err)
	}
	return p.Write(output, text.Bytes())
}
