package integration_test

import (
	"io"
	"os"
	"regexp"
	"slices"
	"strconv"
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

// decimalNumber matches a number with a fraction.
var decimalNumber = regexp.MustCompile(`\d+\.\d+(e[-+]\d+)?`)

// rounded is the script command "rounded FILE". It prints a file, or stdout, with long numbers rounded to 12 significant
// digits. Further digits depend on whether the processor fuses multiplications with additions.
func rounded(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: rounded file")
	}
	const digits = 12
	text := decimalNumber.ReplaceAllStringFunc(ts.ReadFile(args[0]), func(number string) string {
		if len(number) <= digits && !strings.Contains(number, "e") {
			return number
		}
		x, err := strconv.ParseFloat(number, 64)
		ts.Check(err)
		return strconv.FormatFloat(x, 'g', digits, 64)
	})
	_, err := io.WriteString(ts.Stdout(), text)
	ts.Check(err)
}
