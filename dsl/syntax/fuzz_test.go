package syntax

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/rogpeppe/go-internal/txtar"

	"nines/model/modeltest"
)

// seeds adds to the corpus of f every section of the archives in testdata/print, and every invalid model in
// testdata/errors.nines.
func seeds(f *testing.F) {
	files, _ := filepath.Glob("testdata/print/*.txtar")
	for i, name := range files {
		if i%4 > 0 && !modeltest.Long() {
			continue
		}
		archive, err := txtar.ParseFile(name)
		if err != nil {
			f.Fatal(err)
		}
		for _, file := range archive.Files {
			f.Add(file.Data)
		}
	}
	broken, err := os.ReadFile("testdata/errors.nines")
	if err != nil {
		f.Fatal(err)
	}
	for i, part := range strings.Split(string(broken), "---\n") {
		if i%8 > 0 && !modeltest.Long() {
			continue
		}
		f.Add([]byte(part))
	}
	for src := range onceLost {
		f.Add([]byte(src))
	}
}

// FuzzParse checks that any source is parsed without a panic, that every token is kept or reported, that every node
// lies inside its parent, and that the tree can be printed.
func FuzzParse(f *testing.F) {
	seeds(f)
	// Mutations would hardly reach the limit on nesting, so start on both sides of it. FuzzPrint cannot use
	// these seeds, because the time of cmp.Diff grows exponentially with the depth.
	for _, depth := range []int{maxDepth, maxDepth + 2} {
		nested := func(opening, closing string) string {
			return strings.Repeat(opening, depth) + "a" + strings.Repeat(closing, depth)
		}
		f.Add([]byte(nested("domain d {\n", "}\n")))
		f.Add([]byte(nested("service s { ", " }")))
		f.Add([]byte("system s = " + nested("series(", ")")))
		f.Add([]byte("domain d {\nparam p = " + nested("(", ")") + "\nparam q = 1\n}"))
	}
	f.Fuzz(func(t *testing.T, src []byte) {
		file, errs := Parse("fuzz", src)
		if len(errs) > maxErrors+1 {
			t.Errorf("%d errors", len(errs))
		}
		for _, e := range errs {
			if e.Pos.Offset > len(src) || e.Pos.Line < 1 || e.Pos.Column < 1 || e.Message == "" {
				t.Errorf("error at %+v: %q", e.Pos, e.Message)
			}
		}
		checkKept(t, string(src), file, errs)
		for _, s := range file.Statements {
			checkSpans(t, s)
		}
		Print(file)
	})
}

// FuzzPrint checks that printing a valid source preserves its tree, and that printing it again changes nothing.
func FuzzPrint(f *testing.F) {
	seeds(f)
	f.Add([]byte("failover g {\n  a\n  b, c\n}")) // a line break in place of a comma, in a statement with a synonym
	f.Fuzz(func(t *testing.T, src []byte) {
		file, errs := Parse("fuzz", src)
		if len(errs) > 0 {
			return
		}
		out := Print(file)
		again, errs := Parse("again", out)
		if len(errs) > 0 {
			t.Fatalf("printed: %v\n%s", errs[0], out)
		}
		if diff := cmp.Diff(file, again, modulo); diff != "" {
			t.Fatalf("the tree differs: %s\n%s", diff, out)
		}
		if twice := Print(again); string(out) != string(twice) {
			t.Fatalf("printed twice: %s", cmp.Diff(string(out), string(twice)))
		}
	})
}

// checkSpans checks that the span of n and of each descendant is valid, and lies inside the span of its parent.
func checkSpans(t *testing.T, n Node) {
	at := n.Extent()
	if at.Pos.Offset > at.EndPos.Offset || at.Pos.Line < 1 || at.EndPos.Line < at.Pos.Line {
		t.Errorf("%T from %+v to %+v", n, at.Pos, at.EndPos)
	}
	for _, c := range children(n) {
		if in := c.Extent(); in.Pos.Offset < at.Pos.Offset || in.EndPos.Offset > at.EndPos.Offset {
			t.Errorf("%T at %v to %v is not in %T at %v to %v", c, in.Pos, in.EndPos, n, at.Pos, at.EndPos)
		}
		checkSpans(t, c)
	}
}
