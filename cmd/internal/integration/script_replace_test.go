package integration_test

import (
	"io"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
)

// replace is the script command "replace [-w] FILE PATTERN TEXT [PATTERN TEXT]...". It prints a file with all matches
// of each regular expression replaced, or with -w rewrites the file. Every pattern must match. In TEXT, $1 is the first
// group, and \n is a line break.
func replace(ts *testscript.TestScript, neg bool, args []string) {
	inPlace := len(args) > 0 && args[0] == "-w"
	if inPlace {
		args = args[1:]
	}
	if neg || len(args) < 3 || len(args)%2 == 0 {
		ts.Fatalf("usage: replace [-w] file pattern text [pattern text]...")
	}
	file := args[0]
	text := ts.ReadFile(file)
	for pair := range slices.Chunk(args[1:], 2) {
		pattern, err := regexp.Compile("(?m)" + pair[0])
		ts.Check(err)
		if !pattern.MatchString(text) {
			ts.Fatalf("%s has no match for %#q", file, pair[0])
		}
		text = pattern.ReplaceAllString(text, strings.ReplaceAll(pair[1], `\n`, "\n"))
	}
	if inPlace {
		ts.Check(os.WriteFile(ts.MkAbs(file), []byte(text), 0o666))
		return
	}
	_, err := io.WriteString(ts.Stdout(), text)
	ts.Check(err)
}
