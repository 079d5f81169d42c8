package cmd

import (
	"bytes"
	"io"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"nines/cmd/internal/lists"
	"nines/model"
)

func (p *program) exportCommand() *cobra.Command {
	f := &modelFlags{}
	out := &outputFlags{}
	formats := importFormats()
	maps.DeleteFunc(formats, func(_ string, f *format) bool { return f.encode == nil })
	c := &cobra.Command{
		Use:   "export FORMAT FILE",
		Short: "A model in another format",
		Long: `export writes a model in another format. In a fault tree each part that fails and
is repaired has its long-run unavailability, and the top event is that a request
gets no answer. The formats:` + formats.help(),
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
		sys, _, err := p.load(args[1:], f)
		if err != nil {
			return err
		}
		if len(f.systems) > 0 {
			sys.Targets = slices.DeleteFunc(sys.Targets, func(t model.Target) bool { return !slices.Contains(f.systems, t.Name) })
		}
		return p.encode(out.file, sys, formats[args[0]].encode)
	}
	return c
}

// encode writes a model in another format, or shows everything that the format cannot express.
func (p *program) encode(file string, sys *model.System, encode func(io.Writer, *model.System) error) error {
	var text bytes.Buffer
	err := encode(&text, sys)
	if err == nil {
		return p.write(file, text.Bytes())
	}
	all := []error{err}
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		all = joined.Unwrap()
	}
	p.showDiagnostics(lists.Map(all, func(e error) model.Diagnostic { return model.Diagnostic{Summary: e.Error()} }), model.Error)
	return &exitError{code: exitWrong}
}
