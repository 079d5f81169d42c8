package integration_test

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/editor/live"
	"nines/cmd/internal/input/load"
	"nines/model/modeltest"
)

// TestWatchHasTheNotesOfEval checks that the watch page and the hosted page, which both show live.Complete, have the
// codes that eval prints, and that they call their values exact only if eval does.
func TestWatchHasTheNotesOfEval(t *testing.T) {
	imported, _ := filepath.Glob(repo + "/examples/imported/*.nines")
	examples, _ := filepath.Glob(repo + "/examples/*.nines")
	printedCode := regexp.MustCompile(`(?:note|warning)\[(\w+)\]`)
	codesIn := func(text string) (codes []string) {
		for _, match := range printedCode.FindAllStringSubmatch(text, -1) {
			codes = append(codes, match[1])
		}
		return codes
	}
	for t, file := range modeltest.Rows(t, 1, slices.Concat(imported, examples)) {
		t.Run(filepath.Base(file), func(t *testing.T) {
			files := load.NewFiles(nil)
			text, err := files.Read(file)
			if err != nil {
				t.Fatal(err)
			}
			page := live.Complete(t.Context(), live.Request{File: file, Text: text, Open: files.OpenUsed})
			var got []string
			for _, d := range slices.Concat(page.Diagnostics, page.Summary.Notes) {
				got = append(got, d.Code)
			}
			_, stdout, stderr := run("eval", file)
			want := codesIn(stdout + stderr)
			allowed := want
			if strings.Contains(stdout, "more note") {
				_, all, _ := run("eval", file, "--all")
				allowed = codesIn(all + stderr)
			}
			if !isSubset(want, got) || !isSubset(got, allowed) {
				t.Errorf("the page has %v, but eval has %v", got, want)
			}
			const exact = "exact for these inputs"
			if !strings.HasPrefix(strings.ToLower(page.Summary.Legend), exact) {
				return
			}
			header, _, _ := strings.Cut(stdout, "\n\n")
			if !strings.Contains(oneLine(header), exact) { // It also covers the table of other services, which the page lacks.
				_, stdout, _ = run("eval", file, "--system", page.Summary.Service)
				header, _, _ = strings.Cut(stdout, "\n\n")
			}
			mustSay(t, oneLine(header), exact)
		})
	}
}

func isSubset(some, all []string) bool {
	return !slices.ContainsFunc(some, func(s string) bool { return !slices.Contains(all, s) })
}
