package publish

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/cli/flagtype"
	"nines/cmd/internal/output/diagram"
	"nines/cmd/internal/output/present"
	"nines/cmd/internal/summary"
)

// graphFlags holds the flags of `nines graph`.
type graphFlags struct {
	cli.ModelFlags
	cli.PictureFlags
	cli.LimitFlags
	view flagtype.Choice
	down []string // the components and failure domains to show as failed

	hasMaxMemory bool
}

// GraphCommand defines `nines graph`.
func GraphCommand(p *cli.Program) *cobra.Command {
	f := &graphFlags{}
	c := &cobra.Command{
		Use:   "graph FILE",
		Short: "Draw an architecture diagram",
		Long: `Draw the architecture of a model as SVG, PNG or PDF, or write it as DOT or
Mermaid text.

Choose the diagram with --view:
  depends  the dependencies of each service (the default)
  blocks   a reliability block diagram of one service or system
  domains  the contents of each failure domain, such as an availability zone

Each node shows its availability and its redundancy. In the first two views,
color marks the few largest causes of downtime of one service. With --down, the
title says what a failure does to the main services, and color marks what fails.

Equal regions and cells are drawn once, in a frame with their number. A copy
stays apart if it differs, as a failed region or a standby does.

With --size, the diagram fills the picture. If its text would be too small, it
leaves out details, and then the nodes that cause the least downtime.

Without -o, a picture goes to a new file such as shop-depends.svg, or to
standard output if that is a pipe or a file.`,
		Example: `  nines graph shop.nines -o shop.svg
  nines graph shop.nines --down "zone[1]" --size 1280x720 -o slide.png
  nines graph shop.nines --view blocks --system checkout -o checkout.pdf
  nines graph shop.nines --format mermaid`,
		Args: cli.OneModel,
	}
	f.BindModel(c)
	f.BindScenario(c)
	f.view = flagtype.NewChoice(present.DependsView, present.BlocksView, present.DomainsView)
	c.Flags().Var(&f.view, "view", "the `VIEW` to draw: "+strings.Join(f.view.Options, ", "))
	c.Flags().StringArrayVar(&f.down, "down", nil,
		"show the impact of a failure of the component or failure domain `NAME` (repeatable)")
	f.LimitFlags.Bind(c)
	var textFormats []string
	for _, format := range diagram.TextFormats {
		textFormats = append(textFormats, format.Name)
	}
	f.PictureFlags.Bind(c, textFormats...)
	c.PreRunE = p.PlanOutput
	c.RunE = func(c *cobra.Command, files []string) error {
		f.SetDefaultName(c, files[0], f.view.Value) // sets the default file name, such as shop-depends.svg
		f.hasMaxMemory = c.Flags().Changed("max-memory")
		return graph(p, files, f)
	}
	p.AllowDefaultModel(c, cli.DefaultModel{})
	return c
}

// graph runs `nines graph` on the files of one model. It builds the chosen view, and writes it as DOT or Mermaid text
// or draws it as a picture. A picture that is too large to lay out is an error.
func graph(p *cli.Program, files []string, f *graphFlags) error {
	if err := f.InferFormat(); err != nil {
		return err
	}
	a, err := p.Load(files, &f.ModelFlags)
	if err != nil {
		return err
	}
	a.Limits = f.Limits
	p.DropUndrawableTitles(&f.PictureFlags, a.Model)
	p.ShowProgress("drawing")
	// DOT and Mermaid are written as text, with only a title. That of a blast radius depends on no requirement.
	text := slices.IndexFunc(diagram.TextFormats, func(format diagram.TextFormat) bool { return format.Name == f.Format.Value })
	opts := present.GraphOptions{View: f.view.Value, Down: f.down, NamesMisses: text < 0 || f.down == nil, SavesMemory: f.hasMaxMemory}
	g, caption, err := present.Graph(p.Ctx, a, opts)
	if err != nil {
		return err
	}
	if text >= 0 {
		caption.SetTitle(cmp.Or(f.Title, caption.Head))
		title := caption.Title()
		if a.System.AssumesRepairs() { // There are no footnotes.
			title += ". " + summary.AssumesUsualOutages
		}
		return p.Write(f.File, []byte(diagram.TextFormats[text].Text(g, title)))
	}
	picture, err := diagram.New(g, caption)
	if err != nil {
		return exit.Undecided("Draw one service with `--system NAME`.",
			"The diagram is too large to lay out: it has %d nodes and %d edges.", len(g.Nodes), len(g.Edges))
	}
	return p.Draw(picture, &f.PictureFlags)
}
