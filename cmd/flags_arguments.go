package cmd

import (
	"cmp"
	"fmt"
	"math"

	"github.com/spf13/cobra"

	"nines/cmd/internal/load"
)

// arguments returns a validator for the number of arguments, which must be in the range [least, most]. Its error
// message describes them with the text what, such as "one model file". If hint is "", the error suggests running the
// command with a file.
func arguments(least, most int, what, hint string) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		if least <= len(args) && len(args) <= most {
			return nil
		}
		got := fmt.Sprintf("%d arguments", len(args))
		switch len(args) {
		case 0:
			got = "no arguments"
		case 1:
			got = "1 argument"
		}
		defaultHint := fmt.Sprintf("Run `%s FILE`. Use - as FILE to read standard input.", c.CommandPath())
		return usageError(cmp.Or(hint, defaultHint), "`%s` expects %s, but got %s.", c.CommandPath(), what, got)
	}
}

// noArguments accepts only an empty list of arguments.
func noArguments(c *cobra.Command, args []string) error {
	if len(args) > 0 {
		return usageError("", "`%s` takes no arguments, but got `%s`.", c.CommandPath(), args[0])
	}
	return nil
}

// oneModel accepts one model file, or the several files of one fault tree.
func oneModel(c *cobra.Command, args []string) error {
	if load.IsOneFaultTree(args) {
		return nil
	}
	return arguments(1, 1, "one model file", "")(c, args)
}

// someModels accepts one or more model files.
var someModels = arguments(1, math.MaxInt, "a model file", "")
