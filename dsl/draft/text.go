package draft

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"nines/dsl/syntax"
)

// trailingComment joins the nonempty parts into a comment for the end of a line. It returns "" if all are empty.
func trailingComment(parts ...string) string {
	parts = slices.DeleteFunc(parts, func(part string) bool { return part == "" })
	if len(parts) == 0 {
		return ""
	}
	return "  # " + oneLine(strings.Join(parts, "; "))
}

// seconds formats t seconds as a duration, such as "30s".
func seconds(t float64) string { return plainDecimal(t) + "s" }

// oneLine makes untrusted text safe for comments and titles. It shortens it and removes line breaks, invisible
// characters and directives such as `# nines: ignore W101`.
func oneLine(text string) string {
	const maxCharacters = 200
	return oneLineUpTo(text, maxCharacters)
}

// oneLineUpTo is like oneLine, but keeps at most limit characters.
func oneLineUpTo(text string, limit int) string {
	invisible := func(r rune) bool { return unicode.IsSpace(r) || !unicode.IsGraphic(r) || r == utf8.RuneError }
	text = strings.Join(strings.FieldsFunc(text, invisible), " ")
	text = strings.ReplaceAll(text, "nines:", "nines") // without the colon, it is not a directive
	if runes := []rune(text); len(runes) > limit {
		text = string(runes[:limit]) + "..."
	}
	return text
}

// quoted returns oneLine(text) as a string literal.
func quoted(text string) string {
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(oneLine(text)) + `"`
}

// format returns generated model text in the layout of `nines fmt`. It panics if the text does not parse.
func format(text []byte) []byte {
	f, errs := syntax.Parse("", text)
	if len(errs) > 0 {
		panic(fmt.Sprintf("draft: cannot read what was written: %v\n%s", errs[0], text))
	}
	return syntax.Print(f)
}

// wrapComment formats text as a comment, in lines of at most 80 columns. Continuation lines are indented.
func wrapComment(text string) string {
	const longest = 1000 // characters; the text may come from a file
	lines := ""
	line := "#"
	for _, word := range strings.Fields(oneLineUpTo(text, longest)) {
		const maxColumns = 80
		hasWords := line != "#"
		if hasWords && len(line)+len(" ")+len(word) >= maxColumns {
			lines += line + "\n"
			line = "#  "
		}
		line += " " + word
	}
	return lines + line + "\n"
}

// pluralize returns n followed by the noun, with an "s" unless n is 1.
func pluralize(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
