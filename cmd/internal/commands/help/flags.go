package help

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"nines/cmd/internal/output/layout"
)

// flagHeadings are the sections of a command's flags in its help. The first has the flags that no other lists.
var flagHeadings = []struct {
	title string
	flags []string
}{
	{title: "Flags"},
	{title: "Less common flags", flags: strings.Fields(`at checkpoint confidence cuts each help horizon method mission
		no-color order paths progress ranges resume seed shard trace verify workers`)},
	{title: "Limits", flags: strings.Fields("max-memory max-nodes max-states timeout")},
}

// flagHelp lists the flags of c under their headings. A short list needs only one heading.
func flagHelp(c *cobra.Command) string {
	const wrapWidth = layout.DefaultWidth + 1 // pflag never uses the last column
	const shortList = 8
	isLong := len(flagNames(c)) > shortList
	sections := make([]pflag.FlagSet, len(flagHeadings))
	c.Flags().VisitAll(func(f *pflag.Flag) {
		section := 0
		for i, heading := range flagHeadings {
			if isLong && slices.Contains(heading.flags, f.Name) {
				section = i
			}
		}
		sections[section].AddFlag(f)
	})
	var b strings.Builder
	for i, heading := range flagHeadings {
		if sections[i].HasAvailableFlags() {
			fmt.Fprintf(&b, "\n%s:\n%s", heading.title, sections[i].FlagUsagesWrapped(wrapWidth))
		}
	}
	return b.String()
}
