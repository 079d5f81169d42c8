package syntax

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"nines/model/modeltest"
)

// checkCache parses src with and without the cache c, and requires identical trees and errors.
func checkCache(t *testing.T, c *StatementCache, src string) {
	t.Helper()
	want, wantErrs := Parse("test", []byte(src))
	got, gotErrs := c.Parse("test", []byte(src))
	if !reflect.DeepEqual(got, want) || !reflect.DeepEqual(gotErrs, wantErrs) {
		t.Fatalf("the cache changes the tree or the errors of:\n%s", src)
	}
}

// TestCache parses each example, and then versions of it in which a line is added, removed or lengthened.
func TestCache(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	files, _ := filepath.Glob("../../examples/*.nines")
	if len(files) == 0 {
		t.Fatal("found no examples")
	}
	random := rand.New(rand.NewPCG(1, 2))
	for _, name := range files {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		var c StatementCache
		checkCache(t, &c, string(text))
		if len(c.parsed) < 2 {
			t.Errorf("%s: the cache holds %d statements, want several", name, len(c.parsed))
		}
		lines := strings.SplitAfter(string(text), "\n")
		for range 3 {
			i := random.IntN(len(lines))
			for _, replacement := range []string{"", "param added = 1\n" + lines[i], strings.Replace(lines[i], "1", "100", 1)} {
				edited := slices.Clone(lines)
				edited[i] = replacement
				checkCache(t, &c, strings.Join(edited, ""))
			}
		}
		checkCache(t, &c, string(text)) // The shifted copies must have left the cached trees unchanged.
	}
}

// TestCacheSize checks that the cache keeps the edits of a small file, and only the first versions of a large one.
func TestCacheSize(t *testing.T) {
	const versions = 2 * maxCachedVersions
	for padding, want := range map[int]int{10: versions, maxCachedBytes / maxCachedVersions: maxCachedVersions} {
		var c StatementCache
		for i := range versions {
			checkCache(t, &c, fmt.Sprintf("param n = %d # %s", i, strings.Repeat("x", padding)))
		}
		if len(c.parsed) != want {
			t.Errorf("%d bytes: the cache holds %d statements, want %d", padding, len(c.parsed), want)
		}
	}
}

// FuzzCache checks that the cache never changes a tree, also after the whole source has moved down.
func FuzzCache(f *testing.F) {
	seeds(f)
	f.Fuzz(func(t *testing.T, src []byte) {
		var c StatementCache
		checkCache(t, &c, string(src))
		checkCache(t, &c, "# moved\n\n"+string(src))
	})
}
