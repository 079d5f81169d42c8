package compare

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/input/load"
	"nines/model"
)

// checkNameOnly validates the command line of `nines diff --name-only`.
func checkNameOnly(c *cobra.Command, args []string, f *diffFlags) (err error) {
	if f.against == "" {
		return exit.Usage("Run `nines diff --against REF --name-only FILE...`.",
			"--name-only needs a git revision to compare the models with.")
	}
	if slices.Contains(args, cli.Stdio) {
		return exit.Usage("Name model files or folders.", "--against cannot find the old version of standard input.")
	}
	c.LocalNonPersistentFlags().VisitAll(func(flag *pflag.Flag) {
		applies := slices.Contains([]string{"against", "name-only", "set", "scenario"}, flag.Name)
		if flag.Changed && !applies && err == nil {
			err = exit.Usage("Leave out --"+flag.Name+", or run `nines diff` without --name-only on each listed model.",
				"--%s has no effect with --name-only, which evaluates nothing.", flag.Name)
		}
	})
	if err != nil {
		return err
	}
	return cli.SomeModels(c, args)
}

// listChanged prints the models in some files, folders and glob patterns that may differ from their old versions.
func listChanged(p *cli.Program, args []string, f *diffFlags) error {
	files, err := p.Find(args, load.Extension)
	if err != nil {
		return err
	}
	changes := load.ChangeFinder{Revision: f.against, Variant: f.Variant()}
	for _, file := range files {
		mayDiffer := changes.MayDiffer(p.Ctx, file)
		if p.MustStop() {
			return p.Ctx.Err()
		}
		if mayDiffer {
			fmt.Fprintln(p.Stdout, file)
		}
	}
	if changes.Problem != nil {
		e := p.AsExitError(changes.Problem)
		warning := model.Diagnostic{
			Severity: model.Warning,
			Summary:  e.Err.Error() + " A model without a known old version is listed.",
			Help:     e.Hint,
		}
		p.ShowDiagnostics([]model.Diagnostic{warning}, model.Warning)
	}
	return nil
}
