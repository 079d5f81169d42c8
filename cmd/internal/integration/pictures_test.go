package integration_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/model/modeltest"
)

// TestPictures runs the commands in examples/pictures/README.md and compares what they draw with the pictures in that
// folder. With UPDATE=1 it redraws them. It also checks that every example has a picture, and that the README shows every
// picture.
func TestPictures(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	t.Chdir(repo)
	const folder = "examples/pictures/"
	text := read(t, folder+"README.md")
	var drawn []string
	for _, line := range strings.Split(text, "\n") {
		command, isCommand := strings.CutPrefix(line, "    nines ")
		if !isCommand {
			continue
		}
		words := fields(command)
		at := slices.IndexFunc(words, func(w string) bool { return strings.HasPrefix(w, folder) })
		if at < 0 {
			t.Errorf("%s draws no picture", line)
			continue
		}
		name := strings.TrimPrefix(words[at], folder)
		drawn = append(drawn, name)
		words[at] = filepath.Join(t.TempDir(), name)
		if code, _, stderr := run(words...); code != 0 {
			t.Errorf("%s: exit code %d\n%s", line, code, stderr)
			continue
		}
		if picture := read(t, words[at]); os.Getenv("UPDATE") != "" {
			if err := os.WriteFile(folder+name, []byte(picture), 0o666); err != nil {
				t.Fatal(err)
			}
		} else if read(t, folder+name) != picture {
			t.Errorf("%s is not what `%s` draws (UPDATE=1 go test ./cmd/internal/integration -run TestPictures writes it)",
				name, strings.TrimSpace(line))
		}
		if !strings.Contains(text, "]("+name+")") {
			t.Errorf("%s is not shown", name)
		}
	}
	files, err := os.ReadDir(folder)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		if f.Name() != "README.md" && !slices.Contains(drawn, f.Name()) {
			t.Errorf("no command draws %s", f.Name())
		}
	}
	examples, err := filepath.Glob("examples/*.nines")
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range examples {
		if !strings.Contains(text, " "+e+" ") {
			t.Errorf("%s has no picture: add a command that draws one to %sREADME.md", e, folder)
		}
	}
}
