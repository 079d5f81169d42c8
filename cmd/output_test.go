package cmd

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// TestWrite checks that writing keeps links, permissions and devices, and leaves no temporary file behind.
func TestWrite(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "out")
	link := filepath.Join(dir, "link")
	p := newProgram(nil, io.Discard, io.Discard)
	check := func(want string) {
		t.Helper()
		if got, err := os.ReadFile(file); string(got) != want {
			t.Errorf("got %q, %v, want %q", got, err, want)
		}
	}
	if err := p.write(file, []byte("one")); err != nil {
		t.Fatal(err)
	}
	check("one")
	if err := os.Chmod(file, 0o640); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink("out", link); err != nil {
		t.Skip(err)
	}
	if err := p.write(link, []byte("two")); err != nil {
		t.Fatal(err)
	}
	check("two")
	if info, err := os.Lstat(link); err != nil || info.Mode().Type() != os.ModeSymlink {
		t.Errorf("the link is %v, %v", info.Mode(), err)
	}
	if info, err := os.Stat(file); err != nil || info.Mode().Perm() != 0o640 {
		t.Errorf("the mode is %v, %v", info.Mode(), err)
	}
	if err := p.write(os.DevNull, []byte("gone")); err != nil {
		t.Fatal(err)
	}
	if info, err := os.Stat(os.DevNull); err != nil || info.Mode().IsRegular() {
		t.Errorf("%s is %v, %v", os.DevNull, info.Mode(), err)
	}
	if p.write(filepath.Join(dir, "no", "out"), []byte("three")) == nil {
		t.Error("a folder that is not there is no error")
	}
	if left, _ := filepath.Glob(filepath.Join(dir, ".nines-*")); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
}

// A fullDisk is a writer that always fails.
type fullDisk struct{}

// Write always fails with "no space left on device".
func (fullDisk) Write([]byte) (int, error) { return 0, syscall.ENOSPC }

// TestFullDisk checks that every command, including its help, fails if it cannot write to standard output.
func TestFullDisk(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "one.nines")
	kept := filepath.Join(dir, "kept.json")
	if err := os.WriteFile(file, []byte("component a{fails every 1d repair 1h}\nsystem s=series(a)\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if code := Run([]string{"eval", file, "--format", "json", "-o", kept}, nil, io.Discard, os.Stderr); code != 0 {
		t.Fatal(code)
	}
	lines := []string{
		"--help", "help eval", "--version", "version", "explain-code", "explain-code W104", "nines 99%",
		"completion bash", "completion", "__complete eval --",
		"fmt FILE", "eval FILE", "explain FILE", "check FILE", "simulate FILE --runs 20", "plot FILE",
		"graph FILE", "report FILE", "export openpsa FILE",
		"fmt --diff FILE", "fmt --check FILE", "diff FILE FILE", "render " + kept,
		"simulate FILE --runs 20 --shard 1/2 -o " + kept,
	}
	for _, c := range newProgram(nil, io.Discard, io.Discard).root().Commands() {
		lines = append(lines, c.Name()+" --help")
	}
	for _, line := range lines {
		var stderr bytes.Buffer
		args := strings.Fields(strings.ReplaceAll(line, "FILE", file))
		code := Run(args, strings.NewReader(""), fullDisk{}, &stderr)
		if code != exitInvalid || !strings.Contains(stderr.String(), "Cannot write standard output: no space left on device") {
			t.Errorf("nines %s: exit %d, %s", line, code, &stderr)
		}
	}
}
