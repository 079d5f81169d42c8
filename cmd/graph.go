package cmd

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/answer"
	"nines/cmd/internal/chart"
	"nines/cmd/internal/diagram"
	"nines/cmd/internal/graph"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/report"
	"nines/cmd/internal/summary"
	"nines/model"
	"nines/model/analytic"
)

type graphFlags struct {
	modelFlags
	pictureFlags
	limitFlags
	view choice
	down []string

	explanations []model.Explanation // of the same system, which need not be worked out again
}

// Views of an architecture.
const (
	dependsView = "depends"
	blocksView  = "blocks"
	domainsView = "domains"
)

func (p *program) graphCommand() *cobra.Command {
	f := &graphFlags{}
	c := &cobra.Command{
		Use:   "graph FILE",
		Short: "Draw an architecture diagram",
		Long: `Draw the architecture of a model as SVG, PNG or PDF, or write it as DOT or
Mermaid text.

Choose the diagram with --view:
  depends  the dependencies of each service (the default)
  blocks   a reliability block diagram of one service or system
  domains  the components in each failure domain, such as an availability zone

Each node shows its availability. Its color shows how much downtime it causes,
and a red outline marks a single point of failure. With --down, the colors show
the blast radius of a failure instead.

With --size, the diagram fills the picture. If its text would be too small, it
leaves out details, and then the nodes that cause the least downtime.

Without -o, a picture goes to a new file such as shop-depends.svg, or to
standard output if that is a pipe or a file.`,
		Example: `  nines graph shop.nines -o shop.svg
  nines graph shop.nines --down 'zone[1]' --size 1280x720 -o slide.png
  nines graph shop.nines --view blocks --system checkout -o checkout.pdf
  nines graph shop.nines --format mermaid`,
		Args: oneModel,
	}
	f.bindModel(c)
	f.bindScenario(c)
	f.view = choice{dependsView, []string{dependsView, blocksView, domainsView}}
	c.Flags().Var(&f.view, "view", "the `VIEW` to draw: "+strings.Join(f.view.options, ", "))
	c.Flags().StringArrayVar(&f.down, "down", nil,
		"show the impact of a failure of the component or failure domain `NAME` (repeatable)")
	f.limitFlags.bind(c)
	f.pictureFlags.bind(c, lists.Map(diagram.TextFormats, func(t diagram.TextFormat) string { return t.Name })...)
	c.RunE = func(c *cobra.Command, files []string) error {
		f.nameAfter(c, files[0], f.view.value)
		if err := f.findFormat(); err != nil {
			return err
		}
		sys, _, err := p.load(files, &f.modelFlags)
		if err != nil {
			return err
		}
		p.showProgress("drawing")
		g, caption, err := f.graph(p.ctx, sys, files)
		if err != nil {
			return err
		}
		for _, t := range diagram.TextFormats {
			if t.Name == f.format.value {
				return p.write(f.file, []byte(t.Text(g, caption.Title())))
			}
		}
		picture, err := diagram.New(g, caption)
		if err != nil {
			return undecided("Draw one service with `--system NAME`.",
				"The diagram is too large to lay out: it has %d nodes and %d edges.", len(g.Nodes), len(g.Edges))
		}
		return p.draw(picture, &f.pictureFlags)
	}
	return c
}

// graph builds the graph of the chosen view, and its caption.
func (f *graphFlags) graph(ctx context.Context, sys *model.System, files []string) (g *graph.Graph, caption chart.Caption, err error) {
	if f.view.value == blocksView {
		name, err := f.headlineService(sys, "The blocks view")
		if err != nil {
			return nil, caption, err
		}
		f.systems = []string{name}
	}
	s, unknown, err := f.subject(ctx, sys)
	if err != nil {
		return nil, caption, err
	}
	r := report.New("graph", report.NewInput(strings.Join(files, " "), f.scenario, f.set, sys), sys)
	r.SetResults(s.Results)
	caption = report.GraphCaption(&r, s.Explanations, f.down)
	caption.Below = cmp.Or(caption.Below, unknown)
	switch f.view.value {
	case domainsView:
		g, err = graph.Domains(s)
	case blocksView:
		g, err = graph.Blocks(s, s.Targets[0])
	default:
		g, err = graph.Depends(s)
	}
	return g, caption, err
}

// explainsAll reports whether the list has an analytic explanation of each of the targets.
func explainsAll(list []model.Explanation, names []string) bool {
	return !slices.ContainsFunc(names, func(name string) bool {
		return !slices.ContainsFunc(list, func(x model.Explanation) bool { return x.Target.Name == name && x.Spread == nil })
	})
}

// subject evaluates all targets, and explains the systems or those of --system. If the explanation reaches a limit,
// unknown says so.
func (f *graphFlags) subject(ctx context.Context, sys *model.System) (s *graph.Subject, unknown string, err error) {
	s = &graph.Subject{System: sys, Own: func(part int) (float64, bool) { return analytic.Down(&sys.Parts[part]), true }}
	for _, name := range f.down { // a part, or the members of an array
		known := len(s.Down)
		for i := range sys.Parts {
			p := &sys.Parts[i]
			if p.Name == name || strings.HasPrefix(p.Name, name+"[") {
				s.Down = append(s.Down, i)
			}
		}
		if len(s.Down) == known {
			names := lists.Map(sys.Parts, func(p model.Part) string { return p.Name })
			return nil, "", usageError(didYouMean(name, names),
				"`--down %s` does not name a component or failure domain of the model.", name)
		}
	}
	s.Targets = lists.Filter(sys.Targets, func(t model.Target) bool { return f.systems == nil || slices.Contains(f.systems, t.Name) })
	explained := summary.Choose(sys, f.systems)
	opts := f.options(explained)
	opts.LongRun, opts.Work = true, answer.Work(sys)
	if explainsAll(f.explanations, explained) {
		s.Explanations = f.explanations
	} else {
		s.Explanations, _, err = analytic.Explain(ctx, sys, analytic.ExplainOptions{Options: opts, Order: 1})
	}
	if answer.IsLimit(err) && ctx.Err() == nil { // it is drawn without
		unknown = "The causes of downtime could not be calculated: " + err.Error() + "."
	} else if err != nil {
		return nil, "", err
	}
	s.Results = lists.Map(s.Explanations, func(x model.Explanation) model.Result { return x.Result })
	if f.view.value != domainsView { // what those need, too
		needed := sys.Below(lists.Map(s.Targets, func(t model.Target) int { return t.Node })...)
		opts.Targets = nil
		for _, t := range sys.Targets {
			if needed[t.Node] && !slices.Contains(explained, t.Name) {
				opts.Targets = append(opts.Targets, t.Name)
			}
		}
		if opts.Targets != nil {
			rest, err := answer.Evaluate(ctx, sys, answer.Options{Options: opts})
			if err != nil {
				return nil, "", err
			}
			s.Results = append(s.Results, rest.Results...)
		}
	}
	once := func(x model.Explanation) bool { return x.At > 0 }
	if slices.ContainsFunc(s.Explanations, once) { // parts are as they are by the end of the mission, as far as that matters
		down := map[string]float64{}
		for k := range s.Explanations {
			for _, i := range s.Explanations[k].Importance {
				if !i.Mode {
					down[i.Name] = i.Probability
				}
			}
		}
		s.Own = func(part int) (float64, bool) {
			q, known := down[sys.Parts[part].Name]
			return q, known
		}
	}
	return s, unknown, nil
}
