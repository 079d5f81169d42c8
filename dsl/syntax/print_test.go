package syntax

import (
	"bytes"
	"flag"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/rogpeppe/go-internal/txtar"
)

var update = flag.Bool("update", false, "write what is printed to testdata/print")

// TestPrint formats the "in" section of each file in testdata/print. It compares the result with the
// "out" section, or with the input if there is none. With -update, it rewrites the "out" sections instead.
func TestPrint(t *testing.T) {
	files, _ := filepath.Glob("testdata/print/*.txtar")
	if len(files) < 12 {
		t.Fatalf("%d files, want at least 12", len(files))
	}
	for _, name := range files {
		t.Run(filepath.Base(name), func(t *testing.T) {
			archive, err := txtar.ParseFile(name)
			if err != nil {
				t.Fatal(err)
			}
			in := archive.Files[0].Data
			want := archive.Files[len(archive.Files)-1].Data
			got := checkRoundTrip(t, in)
			if *update {
				archive.Files = archive.Files[:1]
				if !bytes.Equal(in, got) {
					archive.Files = append(archive.Files, txtar.File{Name: "out", Data: got})
				}
				if err := os.WriteFile(name, txtar.Format(archive), 0o644); err != nil {
					t.Fatal(err)
				}
				return
			}
			if diff := cmp.Diff(string(want), string(got)); diff != "" {
				t.Error(diff)
			}
		})
	}
}

// TestLanguage checks that testdata/print/language.txtar uses every statement and clause.
func TestLanguage(t *testing.T) {
	archive, err := txtar.ParseFile("testdata/print/language.txtar")
	if err != nil {
		t.Fatal(err)
	}
	words := wordSet(string(archive.Files[0].Data))
	for _, word := range slices.Concat(slices.Collect(maps.Keys(statements)), slices.Collect(maps.Keys(clauseStarts))) {
		if !words[word] {
			t.Errorf("no %s", word)
		}
	}
}

// checkRoundTrip formats src and returns the result. It checks that the result has the same tree as src,
// and that formatting it again changes nothing.
func checkRoundTrip(t *testing.T, src []byte) []byte {
	t.Helper()
	f, errs := Parse("in", src)
	for _, e := range errs {
		t.Errorf("%v (%s)", e, e.Help)
	}
	out := Print(f)
	again, errs := Parse("out", out)
	for _, e := range errs {
		t.Errorf("printed: %v (%s)\n%s", e, e.Help, out)
	}
	if diff := cmp.Diff(f, again, modulo); diff != "" {
		t.Errorf("printed and read again, the tree differs: %s\n%s", diff, out)
	}
	if twice := Print(again); !bytes.Equal(out, twice) {
		t.Errorf("printed twice: %s", cmp.Diff(string(out), string(twice)))
	}
	return out
}

// modulo makes a comparison of trees ignore positions and the original wording.
var modulo = cmp.Options{cmpopts.IgnoreTypes(Position{}, statementNode{}, clauseNode{}), cmp.AllowUnexported(Date{})}

// TestWrappedShareFallback checks that "a else 50%" keeps that form if it does not fit on one line.
func TestWrappedShareFallback(t *testing.T) {
	long := strings.Repeat("a", 120)
	f, _ := Parse("f", []byte("system s = "+long+" else 50%"))
	if got, want := string(Print(f)), "system s = "+long+"\n  else 50%\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
