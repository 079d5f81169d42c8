package core

import (
	"os"
	"path/filepath"
	"testing"

	"nines/cmd/internal/editor/live"
	"nines/model/modeltest"
)

// TestFollowed checks that a watched file is read with LF line endings whether it has CRLF or LF, and that saving
// keeps the file's own endings. A file with merge conflict markers must still be readable.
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
	f := &watchedModel{file: filepath.Join(dir, "shop.nines"), used: map[string]bool{}}
	text, _, _ := f.read()
	live.Of(t.Context(), f.request(text))
	if _, others, err := f.read(); string(others) != used+"\x00" || err != nil {
		t.Errorf("read %q, %v", others, err)
	}
}

// The page warns about results that may be optimistic, as eval does.
func TestWatchCaveats(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	caveats := map[string]string{"imported/shop": "see N232", "erasure-coding": "assumes independent failures"}
	for name, want := range caveats {
		f := &watchedModel{file: "../../../../examples/" + name + ".nines", used: map[string]bool{}}
		text, _, err := f.read()
		if err != nil {
			t.Fatal(err)
		}
		if s := live.Of(t.Context(), f.request(text)).Summary; s.Caveat != "May be optimistic: "+want+"." {
			t.Errorf("%s: %+v", name, s)
		}
	}
}

// TestWatchGuard checks that the watch page saves through the guards too.
func TestWatchGuard(t *testing.T) {
	watched := &watchedModel{file: filepath.Join(t.TempDir(), "shop.nines")}
	if err := os.WriteFile(watched.file, []byte("read"), 0o666); err != nil {
		t.Fatal(err)
	}
	if _, _, err := watched.read(); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(watched.file, []byte("saved meanwhile"), 0o666); err != nil {
		t.Fatal(err)
	}
	if watched.write([]byte("from the page")) == nil {
		t.Error("got no error")
	}
	if got, err := os.ReadFile(watched.file); string(got) != "saved meanwhile" {
		t.Errorf("the file has %q, %v", got, err)
	}
}
