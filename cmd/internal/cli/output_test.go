package cli

import (
	"io"
	"os"
	"path/filepath"
	"runtime"
	"testing"
)

// TestWrite checks that writing keeps links, permissions and devices, and leaves no temporary file behind.
func TestWrite(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "out")
	link := filepath.Join(dir, "link")
	p := NewProgram(nil, io.Discard, io.Discard)
	check := func(want string) {
		t.Helper()
		if got, err := os.ReadFile(file); string(got) != want {
			t.Errorf("got %q, %v, want %q", got, err, want)
		}
	}
	if err := p.Write(file, []byte("one")); err != nil {
		t.Fatal(err)
	}
	check("one")
	if runtime.GOOS == "windows" {
		t.Skip("the rest needs Unix permissions")
	}
	if err := os.Chmod(file, 0o640); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink("out", link); err != nil {
		t.Skip(err)
	}
	if err := p.Write(link, []byte("two")); err != nil {
		t.Fatal(err)
	}
	check("two")
	if info, err := os.Lstat(link); err != nil || info.Mode().Type() != os.ModeSymlink {
		t.Errorf("the link is %v, %v", info.Mode(), err)
	}
	if info, err := os.Stat(file); err != nil || info.Mode().Perm() != 0o640 {
		t.Errorf("the mode is %v, %v", info.Mode(), err)
	}
	if err := p.Write(os.DevNull, []byte("gone")); err != nil {
		t.Fatal(err)
	}
	if info, err := os.Stat(os.DevNull); err != nil || info.Mode().IsRegular() {
		t.Errorf("%s is %v, %v", os.DevNull, info.Mode(), err)
	}
	if p.Write(filepath.Join(dir, "no", "out"), []byte("three")) == nil {
		t.Error("a folder that is not there is no error")
	}
	if left, _ := filepath.Glob(filepath.Join(dir, ".nines-*")); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
}

func TestMkdirCommand(t *testing.T) {
	for goos, want := range map[string]string{"windows": "mkdir", "darwin": "mkdir -p", "linux": "mkdir -p"} {
		if got := mkdirCommand(goos); got != want {
			t.Errorf("%s: got %s, want %s", goos, got, want)
		}
	}
}
