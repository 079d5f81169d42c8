package cmd

import (
	"os"
	"path/filepath"
	"testing"
)

// The page sees the same text whichever line endings the file has, and saving keeps them.
func TestFollowed(t *testing.T) {
	file := filepath.Join(t.TempDir(), "shop.nines")
	f := &watchedModel{file: file, used: map[string]bool{}}
	for _, ends := range []string{"\r\n", "\n"} {
		if err := os.WriteFile(file, []byte("a"+ends+"b"+ends), 0o666); err != nil {
			t.Fatal(err)
		}
		if text, _, err := f.read(); string(text) != "a\nb\n" || err != nil {
			t.Errorf("read %q, %v", text, err)
		}
		if err := f.write([]byte("c\n")); err != nil {
			t.Error(err)
		}
		if saved, _ := os.ReadFile(file); string(saved) != "c"+ends {
			t.Errorf("saved %q", saved)
		}
	}
	if err := os.WriteFile(file, []byte("<<<<<<< HEAD\na\n=======\nb\n>>>>>>> other\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	if text, _, err := f.read(); len(text) == 0 || err != nil { // the page shows what is wrong
		t.Errorf("read %q, %v", text, err)
	}
}
