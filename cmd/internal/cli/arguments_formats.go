package cli

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/words/failure"
)

// ForeignFormats holds the formats that import or export accepts, by name.
type ForeignFormats map[string]*load.Format

// ImportFormats returns all formats other than the nines language.
func ImportFormats() ForeignFormats {
	all := ForeignFormats{}
	for _, format := range load.Foreign {
		all[format.Name] = format
	}
	return all
}

// Help lists the formats for the help text, sorted by name. Each starts a new line with its name and description.
func (all ForeignFormats) Help() string {
	const nameWidth = 10
	indent := strings.Repeat(" ", len("  ")+nameWidth+len(" ")) // up to the column in which a description starts
	var list strings.Builder
	for _, name := range slices.Sorted(maps.Keys(all)) {
		about := strings.ReplaceAll(all[name].About, "\n", "\n"+indent)
		fmt.Fprintf(&list, "\n  %-*s %s", nameWidth, name, about)
	}
	return list.String()
}

// Arguments returns a usage error unless args is the name of one of the formats followed by at least one file.
func (all ForeignFormats) Arguments(c *cobra.Command, args []string) error {
	names := slices.Sorted(maps.Keys(all))
	switch {
	case len(args) == 0:
		return exit.Usage("Choose from "+strings.Join(names, ", ")+".",
			"`%s` needs a format as its first argument.", c.CommandPath())
	case !slices.Contains(names, args[0]):
		return exit.Usage(failure.DidYouMean(args[0], names),
			"`%s` has no format named `%s`.", c.CommandPath(), args[0])
	case len(args) == 1:
		typed := c.CommandPath() + " " + args[0] // such as "nines import compose"
		return exit.Usage("Run `"+typed+" FILE`. Use - as FILE to read standard input.",
			"`%s` needs a file to read.", typed)
	}
	return nil
}

// Complete offers the shell the names of the formats for the first argument, and files for the others.
func (all ForeignFormats) Complete(c *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return CompleteFile(c, args, typed)
	}
	return slices.Sorted(maps.Keys(all)), cobra.ShellCompDirectiveNoFileComp
}
