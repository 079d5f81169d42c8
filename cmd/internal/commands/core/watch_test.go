package core

import (
	"os"
	"path/filepath"
	"testing"

	"nines/cmd/internal/editor/live"
)

// TestFollowed checks that a watched file is read with LF line endings whether it has CRLF or LF, and that saving
// keeps the file's own endings. A file with merge conflict markers must still be readable.
func TestFollowed(t *testing.T) {
	file := filepath.Join(t.TempDir(), "shop.nines")
	f := &WatchedModel{File: file, Used: map[string]bool{}}
	for _, ends := range []string{"\r\n", "\n"} {
		if err := os.WriteFile(file, []byte("a"+ends+"b"+ends), 0o666); err != nil {
			t.Fatal(err)
		}
		if text, _, err := f.Read(); string(text) != "a\nb\n" || err != nil {
			t.Errorf("read %q, %v", text, err)
		}
		if err := f.Write([]byte("c\n")); err != nil {
			t.Error(err)
		}
		if saved, _ := os.ReadFile(file); string(saved) != "c"+ends {
			t.Errorf("saved %q", saved)
		}
	}
	if err := os.WriteFile(file, []byte("<<<<<<< HEAD\na\n=======\nb\n>>>>>>> other\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	if text, _, err := f.Read(); len(text) == 0 || err != nil { // the page shows what is wrong
		t.Errorf("read %q, %v", text, err)
	}
}

// TestWatchUsedFiles evaluates a model that imports another file. watchedModel.read must then also return the text of
// that file, so that a change to it counts as a change to the model.
func TestWatchUsedFiles(t *testing.T) {
	dir := t.TempDir()
	const used = "service pay { fails every 1y repair 1h }\n"
	for name, text := range map[string]string{"pay.nines": used, "shop.nines": `use "pay.nines" as p`} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	f := &WatchedModel{File: filepath.Join(dir, "shop.nines"), Used: map[string]bool{}}
	text, _, _ := f.Read()
	live.Of(t.Context(), f.Request(text))
	if _, others, err := f.Read(); string(others) != used+"\x00" || err != nil {
		t.Errorf("read %q, %v", others, err)
	}
}
