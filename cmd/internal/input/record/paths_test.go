package record

import (
	"maps"
	"path/filepath"
	"reflect"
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
		got := slices.Sorted(maps.Keys(r.Texts))
		if want := strings.Fields(test.want); !slices.Equal(got, want) || !slices.Equal(r.Files, want[:1]) {
			t.Errorf("%s with %c: got %s in %s, want %s", test.stored, test.separator, r.Files, got, want)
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
		if got, err := Read("1.part"); err != nil || !reflect.DeepEqual(got, own) {
			t.Errorf("got %+v and %v, want %+v", got, err, own)
		}
	}
}
