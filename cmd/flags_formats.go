package cmd

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/input/load"
	"nines/cmd/internal/words/failure"
)

// foreignFormats holds the formats that import or export accepts, by name.
type foreignFormats map[string]*load.Format

// importFormats returns all formats other than the nines language.
func importFormats() foreignFormats {
	all := foreignFormats{}
	for _, format := range load.Foreign {
		all[format.Name] = format
	}
	return all
}

// help lists the formats for the help text, sorted by name. Each starts a new line with its name and description.
func (all foreignFormats) help() string {
	const nameWidth = 10
	indent := strings.Repeat(" ", len("  ")+nameWidth+len(" ")) // up to the column in which a description starts
	var list strings.Builder
	for _, name := range slices.Sorted(maps.Keys(all)) {
		about := strings.ReplaceAll(all[name].About, "\n", "\n"+indent)
		fmt.Fprintf(&list, "\n  %-*s %s", nameWidth, name, about)
	}
	return list.String()
}

// arguments returns a usage error unless args is the name of one of the formats followed by at least one file.
func (all foreignFormats) arguments(c *cobra.Command, args []string) error {
	names := slices.Sorted(maps.Keys(all))
	switch {
	case len(args) == 0:
		return usageError("Choose from "+strings.Join(names, ", ")+".",
			"`%s` needs a format as its first argument.", c.CommandPath())
	case !slices.Contains(names, args[0]):
		return usageError(failure.DidYouMean(args[0], names),
			"`%s` has no format named `%s`.", c.CommandPath(), args[0])
	case len(args) == 1:
		typed := c.CommandPath() + " " + args[0] // such as "nines import compose"
		return usageError("Run `"+typed+" FILE`. Use - as FILE to read standard input.",
			"`%s` needs a file to read.", typed)
	}
	return nil
}

// complete offers the shell the names of the formats for the first argument, and files for the others.
func (all foreignFormats) complete(c *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return completeFile(c, args, typed)
	}
	return slices.Sorted(maps.Keys(all)), cobra.ShellCompDirectiveNoFileComp
}
