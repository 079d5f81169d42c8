package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/cli/flagtype"
)

// The annotations of a command whose format does not always come from --format.
const (
	onlyFormatKey = "only-format"
	ownFormatKey  = "own-format-flag"
)

// annotate attaches a value to a command.
func annotate(c *cobra.Command, key, value string) {
	if c.Annotations == nil {
		c.Annotations = map[string]string{}
	}
	c.Annotations[key] = value
}

// DeclareOnlyFormat declares the output format of a command that has no --format.
func DeclareOnlyFormat(c *cobra.Command, format string) { annotate(c, onlyFormatKey, format) }

// DeclareOwnFormat declares that a flag makes c write a file to which --format does not apply.
func DeclareOwnFormat(c *cobra.Command, flag string) { annotate(c, ownFormatKey, flag) }

// FormatOf returns the output format of c and its alternatives. The value is "" if an argument, another flag or the
// name of the output file decides.
func FormatOf(c *cobra.Command) flagtype.Choice {
	if flag := c.Flag("format"); flag != nil && !c.Flags().Changed(c.Annotations[ownFormatKey]) {
		return *flag.Value.(*flagtype.Choice)
	}
	return flagtype.Choice{Value: c.Annotations[onlyFormatKey]}
}

// FormatHint says how to get the wanted format, for a command that has the given formats.
func FormatHint(wanted string, format flagtype.Choice) string {
	switch {
	case slices.Contains(format.Options, wanted):
		return "Add `--format " + wanted + "`."
	case wanted == "pdf":
		return "Run `nines report -o report.html`, and print that page to PDF in a browser."
	case wanted == "html":
		return "Run `nines report` for an HTML page."
	case wanted == "png" || wanted == "svg":
		return "Run `nines plot` or `nines graph` for a picture."
	case format.Options != nil:
		return "Choose a `--format` from " + strings.Join(format.Options, ", ") + "."
	case wanted == "sarif":
		return "Run `nines check --format sarif`."
	}
	return "Run `nines eval --format " + wanted + "`."
}
