package record

import (
	"bytes"
	"os"
	"reflect"
	"strings"
	"testing"
)

// shard returns the record of one of two shards.
func shard(number int) *Record {
	return &Record{
		Version: "v1.3.0",
		Files:   []string{"shop.nines"},
		Texts:   map[string][]byte{"shop.nines": []byte("system s = a\n")},
		Flags:   map[string][]string{"seed": {"3"}},
		Shard:   number,
		Shards:  2,
		State:   []byte("any\nbytes\x00\xff"),
	}
}

func writeFile(t *testing.T, name string, text []byte) {
	t.Helper()
	if err := os.WriteFile(name, text, 0o666); err != nil {
		t.Fatal(err)
	}
}

func TestRoundTrip(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFile(t, "1.part", shard(1).Bytes())
	got, err := Read("1.part")
	if err != nil || !reflect.DeepEqual(got, shard(1)) {
		t.Fatalf("got %+v and %v, want %+v", got, err, shard(1))
	}
	if !got.IsFrom("v1.3.0") || got.IsFrom("v1.2.0") {
		t.Error("only the build that wrote the record may use its state")
	}
}

func TestStateOfOldFormatIsUnusable(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFile(t, "1.part", bytes.Replace(shard(1).Bytes(), []byte(prefix+"4"), []byte(prefix+"3"), 1))
	got, err := Read("1.part")
	if err != nil || got.IsFrom("v1.3.0") {
		t.Errorf("got %+v and %v, want a record whose state no build uses", got, err)
	}
}

func TestReadParts(t *testing.T) {
	t.Chdir(t.TempDir())
	otherSeed := shard(2)
	otherSeed.Flags["seed"] = []string{"4"}
	first := shard(1).Bytes()
	for name, text := range map[string][]byte{
		"1":          first,
		"2":          shard(2).Bytes(),
		"checkpoint": shard(0).Bytes(),
		"other-seed": otherSeed.Bytes(),
		"short":      first[:len(first)-1],
		"newer":      []byte(prefix + "99\n"),
	} {
		writeFile(t, name, text)
	}
	if parts, err := ReadParts([]string{"2", "1"}); err != nil || len(parts) != 2 {
		t.Errorf("got %d parts and %v, want both parts", len(parts), err)
	}
	for files, want := range map[string]string{
		"1":            "Missing: 2.",
		"1 1":          "both contain shard 1",
		"1 checkpoint": "is a checkpoint",
		"1 other-seed": "--seed is 3 in the first and 4 in the second",
		"short 2":      "its checksum does not match",
		"newer":        "a newer version of nines",
	} {
		if _, err := ReadParts(strings.Fields(files)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", files, err, want)
		}
	}
}
