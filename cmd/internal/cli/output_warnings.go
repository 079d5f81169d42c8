package cli

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/cli/flagtype"
	"nines/model"
)

// This file warns about a use of --output that works, but probably does not do what the user wants.

// An outputFile is the value of an --output that takes one file.
type outputFile struct {
	file  *string
	given []string // the last one counts
}

// String returns the name of the file.
func (o *outputFile) String() string { return *o.file }

// Type names the kind of value for package pflag.
func (o *outputFile) Type() string { return "string" }

// Set chooses the file.
func (o *outputFile) Set(file string) error {
	if file == "" {
		return exit.Usage("Write `--output FILE`, or `--output -` for standard output.", "The file name is empty.")
	}
	*o.file = file
	o.given = append(o.given, file)
	return nil
}

var formatOfExtension = map[string]string{
	".json": "json", ".csv": "csv", ".md": "markdown", ".sarif": "sarif",
	".html": "html", ".pdf": "pdf", ".png": "png", ".svg": "svg",
}

// warn shows a warning about the command line.
func (p *Program) warn(help, format string, args ...any) {
	warning := model.Diagnostic{Severity: model.Warning, Summary: fmt.Sprintf(format, args...), Help: help}
	p.ShowDiagnostics([]model.Diagnostic{warning}, model.Warning)
}

// WarnAboutOutput warns if c ignores an --output, or writes another format than the name of the file suggests.
func (p *Program) WarnAboutOutput(c *cobra.Command) {
	if !c.Flags().Changed("output") {
		return
	}
	single, isSingle := c.Flag("output").Value.(*outputFile)
	if isSingle && len(slices.Compact(slices.Clone(single.given))) > 1 {
		p.warn("Run the command once for each file.",
			"Only %s is written, because `%s` takes one `--output`.", single, c.CommandPath())
	}
	format := FormatOf(c)
	for _, file := range flagtype.FlagValues(c.Flags(), "output") {
		prefix, rest, hasPrefix := strings.Cut(file, ":")
		suggested := formatOfExtension[strings.ToLower(filepath.Ext(file))]
		switch {
		case hasPrefix && isSingle && slices.Contains(format.Options, prefix):
			p.warn(fmt.Sprintf("Write `--format %s -o %s`.", prefix, cmp.Or(rest, "FILE")),
				"The file is named %s, because `%s` takes no FORMAT:FILE.", file, c.Name())
		case hasPrefix && !isSingle, c.Flags().Changed("format"), format.Value == "":
		case suggested != "" && suggested != format.Value:
			p.warn(FormatHint(suggested, format),
				"%s is written as %s, whatever its extension.", file, format.Value)
		}
	}
}

// FormatOf returns the output format of c and its alternatives. The value is "" if an argument or the name of the
// output file decides, and for the part file of a shard.
func FormatOf(c *cobra.Command) flagtype.Choice {
	if flag := c.Flag("format"); flag != nil && !c.Flags().Changed("shard") {
		return *flag.Value.(*flagtype.Choice)
	}
	if c.Name() == "report" {
		return flagtype.Choice{Value: "html"}
	}
	return flagtype.Choice{}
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
