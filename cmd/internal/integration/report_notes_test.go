package integration_test

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/words/lists"
	"nines/model/modeltest"
)

// noteCode matches the code of a warning or a note, in a terminal or on a page.
var noteCode = regexp.MustCompile(`(?:note\[|warning\[|<b>Note |<b>Warning )([EWN]\d{3})`)

func noteCodes(output string) (codes []string) {
	for _, match := range noteCode.FindAllStringSubmatch(output, -1) {
		codes = append(codes, match[1])
	}
	slices.Sort(codes)
	return slices.Compact(codes)
}

// evalCodes returns the codes that eval prints with the given arguments.
func evalCodes(args ...string) []string {
	_, stdout, stderr := run(append([]string{"eval"}, args...)...)
	return noteCodes(stdout + stderr)
}

// marksValue reports whether the JSON of eval has a value with the given note. Like a page, it has more values than the text.
func marksValue(file, code string) bool {
	_, stdout, _ := run("eval", file, "--format", "json")
	return strings.Contains(stdout, `"note_code": "`+code+`"`)
}

// TestReportHasNotesOfEval checks that the report of each example has every warning and note of eval, and otherwise only
// those of `eval --all` or of its values.
func TestReportHasNotesOfEval(t *testing.T) {
	imported, _ := filepath.Glob(repo + "/examples/imported/*.nines")
	others, _ := filepath.Glob(repo + "/examples/*.nines")
	if imported == nil || others == nil {
		t.Fatal("the examples are missing")
	}
	aging := reportModel(t, "component disk { fails weibull(shape 4, scale 3y) repair 1d }\nservice shop { needs disk }")
	for t, file := range modeltest.Rows(t, 0, slices.Concat([]string{aging}, imported, others)) {
		got := noteCodes(page(t, file))
		isLacking := func(code string) bool { return !slices.Contains(got, code) }
		if lacking := lists.Filter(evalCodes(file), isLacking); lacking != nil {
			t.Errorf("the report of %s lacks %s", file, lacking)
		}
		allowed := append(evalCodes(file, "--all"), "N237") // Only a page leaves out sections.
		isAllowed := func(code string) bool { return slices.Contains(allowed, code) || marksValue(file, code) }
		if surplus := slices.DeleteFunc(got, isAllowed); len(surplus) > 0 {
			t.Errorf("eval of %s lacks %s", file, surplus)
		}
	}
}

// TestReviewHasNotesOfEval is the same law for the sections of a report on several designs.
func TestReviewHasNotesOfEval(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	files := []string{repo + "/examples/imported/shop.nines", repo + "/examples/imported/measured.nines"}
	text := page(t, files...)
	for i, id := range []string{"design-1", "design-2"} {
		got, want := noteCodes(sectionOf(text, id)), evalCodes(files[i])
		if !slices.Contains(want, "N239") || slices.ContainsFunc(want, func(code string) bool { return !slices.Contains(got, code) }) {
			t.Errorf("%s has %s, want %s with N239", files[i], got, want)
		}
	}
}
