package record

import (
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// withModel returns a record of a model in the file main, which uses "lib/db.nines" from the file used.
func withModel(main, used string) *Record {
	r := shard(1)
	r.Files = []string{main}
	r.Texts = map[string][]byte{main: []byte(`use "lib/db.nines" as lib`), used: {}}
	return r
}

// hasModel reports whether r has the texts of withModel under the given paths.
func hasModel(r *Record, main, used string) bool {
	text, found := r.Texts[used]
	return slices.Equal(r.Files, []string{main}) && len(r.Texts[main]) > 0 && found && len(text) == 0
}

// TestPathsOfSamples checks that Unix finds a file of samples, whichever system has written the backslashes.
func TestPathsOfSamples(t *testing.T) {
	for _, test := range []struct{ main, written, stored, wantMain string }{
		{main: `m\a.nines`, written: `r.txt`, stored: `m\r.txt`, wantMain: `m/a.nines`},
		{main: `a.nines`, written: `d/r.txt`, stored: `d\r.txt`, wantMain: `a.nines`},
		{main: `a.nines`, written: `d\r.txt`, stored: `d\r.txt`, wantMain: `a.nines`},
		{main: `m\a.nines`, written: `r.txt`, stored: `r.txt`, wantMain: `m\a.nines`},
		{main: `m\a.nines`, written: `d\r.txt`, stored: `d\r.txt`, wantMain: `m\a.nines`},
		{main: `.//a.nines`, written: `r.txt`, stored: `r.txt`, wantMain: `.//a.nines`},
	} {
		r := shard(1)
		r.Files = []string{test.main}
		text := fmt.Appendf(nil, "component db { fails every 1y repair empirical(%q) }", test.written)
		r.Texts = map[string][]byte{test.main: text, test.stored: {}}
		r = r.forSeparator('/')
		if !hasModel(r, test.wantMain, path.Join(path.Dir(test.wantMain), test.written)) {
			t.Errorf("%+v: got %s in %s", test, r.Files, r.Texts)
		}
	}
}

func TestPathsOnEachSystem(t *testing.T) {
	for _, test := range []struct {
		stored    string // the main file and the used file
		separator rune
		want      string
	}{
		{stored: `m/a.nines m/lib/db.nines`, separator: '/', want: `m/a.nines m/lib/db.nines`},
		{stored: `m/a.nines m/lib/db.nines`, separator: '\\', want: `m\a.nines m\lib\db.nines`},
		{stored: `m\a.nines m\lib\db.nines`, separator: '\\', want: `m\a.nines m\lib\db.nines`},
		{stored: `m\a.nines m\lib\db.nines`, separator: '/', want: `m/a.nines m/lib/db.nines`},
		{stored: `./m/a.nines m\lib\db.nines`, separator: '/', want: `./m/a.nines m/lib/db.nines`},
		{stored: `C:\a.nines C:\lib\db.nines`, separator: '/', want: `C:/a.nines C:/lib/db.nines`},
		{stored: `\\h\s\a.nines \\h\s\lib\db.nines`, separator: '/', want: `/h/s/a.nines /h/s/lib/db.nines`},
		{stored: `a\b.nines lib/db.nines`, separator: '/', want: `a\b.nines lib/db.nines`},
	} {
		stored := withModel(strings.Fields(test.stored)[0], strings.Fields(test.stored)[1])
		r := stored.forSeparator(test.separator)
		if want := strings.Fields(test.want); !hasModel(r, want[0], want[1]) {
			t.Errorf("%s with %c: got %s in %s, want %s", test.stored, test.separator, r.Files, r.Texts, want)
		}
		if difference := r.Difference(stored) + stored.Difference(r); difference != "" {
			t.Errorf("%s with %c: %s", test.stored, test.separator, difference)
		}
	}
}

// TestPathsInFiles checks that a file stores slashes, and that both kinds of file open with this system's paths.
func TestPathsInFiles(t *testing.T) {
	t.Chdir(t.TempDir())
	own := withModel(filepath.FromSlash("m/a.nines"), filepath.FromSlash("m/lib/db.nines"))
	if text := string(own.Bytes()); !strings.Contains(text, `["m/a.nines"]`) {
		t.Errorf("the file has no slashes: %s", text)
	}
	for _, r := range []*Record{own, withModel(`m\a.nines`, `m\lib\db.nines`)} {
		writeFile(t, "1.part", r.Bytes())
		if got, err := Read("1.part"); err != nil || !hasModel(got, own.Files[0], filepath.FromSlash("m/lib/db.nines")) {
			t.Errorf("got %+v and %v, want %+v", got, err, own)
		}
	}
}
