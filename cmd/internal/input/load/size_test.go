package load

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/cmd/internal/input/compiled"
	"nines/model/modeltest"
)

// comment returns a line of comment with the given number of bytes.
func comment(size int) []byte { return append(bytes.Repeat([]byte("#"), size-1), '\n') }

// wantLimit checks that read accepts a file with the given number of MiB, and refuses one more byte.
func wantLimit(t *testing.T, name string, mebibytes int, read func(data []byte) error) {
	t.Helper()
	data := comment(mebibytes<<20 + 1)
	if err := read(data[1:]); err != nil {
		t.Errorf("%s at the limit: %v", name, err)
	}
	if err := read(data); !strings.Contains(fmt.Sprint(err), fmt.Sprint(mebibytes, " MiB")) {
		t.Errorf("%s past the limit: got %v", name, err)
	}
}

// save writes a file into a new folder, and returns its path.
func save(t *testing.T, name string, data []byte) string {
	file := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(file, data, 0o666); err != nil {
		t.Fatal(err)
	}
	return file
}

// readFile returns a function that saves its data under the given name and reads it.
func readFile(t *testing.T, name string) func([]byte) error {
	return func(data []byte) error {
		_, err := NewFiles(nil).Read(save(t, name, data))
		return err
	}
}

// readUsedFile is like readFile for a file that a model refers to.
func readUsedFile(t *testing.T, name string) func([]byte) error {
	return func(data []byte) error {
		main := filepath.Join(filepath.Dir(save(t, name, data)), "main.nines")
		_, err := NewFiles(nil).OpenUsed(main, name)
		return err
	}
}

// A model that is too large is refused when it is read, so that no command parses it.
func TestModelSize(t *testing.T) {
	wantLimit(t, "a model", 16, readFile(t, "shop.nines"))
	if modeltest.Long() {
		wantLimit(t, "a used model", 16, readUsedFile(t, "catalog.nines"))
	}
}

func TestFileSize(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	wantLimit(t, "standard input", 16, func(data []byte) error {
		_, err := NewFiles(bytes.NewReader(data)).Open(t.Context(), []string{Stdin}, compiled.Variant{})
		return err
	})
	wantLimit(t, "a file", 64, readFile(t, "plan.json"))
	wantLimit(t, "a file of samples", 64, readUsedFile(t, "repairs.txt"))
	wantLimit(t, "a gzip file", 64, func(data []byte) error {
		var zipped bytes.Buffer
		w, _ := gzip.NewWriterLevel(&zipped, gzip.BestSpeed)
		w.Write(data)
		w.Close()
		return readFile(t, "plan.json.gz")(zipped.Bytes())
	})
}
