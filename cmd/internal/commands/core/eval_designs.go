package core

import (
	"cmp"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/output/present"
)

// evalDesigns runs `nines eval` on several models. It evaluates each as if it were alone, and compares them.
func evalDesigns(p *cli.Program, files []string, f *evalFlags) error {
	if flag := f.singleResultFlag(); flag != "" {
		return exit.Usage("Leave out `"+flag+"`, or name one file.", "`%s` needs a single model.", flag)
	}
	f.Components = analyze.Method(f.method.Value) != analyze.Exact
	f.oneRow = f.Format.Value == "text" || f.Format.Value == "markdown"
	designs, services, err := p.LoadDesigns(files, f.ModelFlags)
	if err != nil {
		return err
	}
	for i := range designs {
		designs[i].Evaluation, err = f.evaluate(p, designs[i].Analyzer)
		if err != nil {
			return err
		}
	}
	if services == nil {
		services = []string{analyze.ComparedService(p.Ctx, designs)}
	}
	r, err := present.Designs(p.Ctx, designs, services)
	if err != nil {
		return err
	}
	r.Complete = f.All
	if err := p.Publish(r, &f.OutputFlags); err != nil {
		return err
	}
	var outcome error
	for _, d := range designs {
		p.Stop.HasEstimate = p.Stop.HasEstimate || hasEstimate(d.Evaluation)
		outcome = cmp.Or(outcome, evalOutcome(p, d.Evaluation, nil))
	}
	return outcome
}
