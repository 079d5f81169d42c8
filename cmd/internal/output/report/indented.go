package report

import (
	"strings"

	"nines/cmd/internal/output/layout"
)

// Indented returns text as a paragraph of help: indented by two spaces, and wrapped to DefaultWidth.
func Indented(text string) string {
	const indent = "  "
	var b strings.Builder
	for _, line := range layout.Wrap(text, layout.DefaultWidth-len(indent)) {
		b.WriteString(indent + line + "\n")
	}
	return b.String()
}
