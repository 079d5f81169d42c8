package report

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"nines/cmd/internal/words/safe"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

// displayName returns the title of a service or system, or its name if it has no title.
func displayName(t model.Target) string { return safe.Text(summary.Titled(t.Name, t.Title)) }

// causeTitle names a cause of downtime by its title, as in "Shop API (bad deploys)" or, for replicas, "Web server × 3".
// It uses the label of the cause if there is no title to use.
func (v *pageData) causeTitle(c summary.Cause) string {
	if len(c.Entries) > 1 { // the row adds up several causes
		isComponentFailure := c.Kind() == "" // other causes have a kind such as "bad deploys"
		if !isComponentFailure || c.Title == "" {
			return safe.Text(c.Label())
		}
		return safe.Text(fmt.Sprintf("%s × %d", c.Title, len(c.Entries)))
	}
	title := summary.NamesIn(v.Answer.System).Title(c.Name(), true /* numbered */)
	isLabeled := c.Cause == "deploys" && strings.Contains(c.Title, model.ModeSeparator)
	switch {
	case title == c.Name() || isLabeled: // The model knows no title for the name, or the cause has one of its own.
		return safe.Text(c.WithTitle().Label())
	case c.Kind() != "":
		title += " (" + c.Kind() + ")"
	}
	return safe.Text(title)
}

// upperFirst returns text with its first letter in upper case.
func upperFirst(text string) string {
	first, size := utf8.DecodeRuneInString(text)
	if size == 0 {
		return text
	}
	return string(unicode.ToUpper(first)) + text[size:]
}
