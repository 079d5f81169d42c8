package integration_test

import (
	"errors"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/model/modeltest"
)

// sources returns the set of all Go files of the module, by their paths from its root.
func sources(t *testing.T) map[string]bool {
	t.Helper()
	files := map[string]bool{}
	err := fs.WalkDir(os.DirFS(repo), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && strings.HasPrefix(d.Name(), ".") && name != "." {
			return fs.SkipDir
		}
		if strings.HasSuffix(name, ".go") {
			files[name] = true
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// codeBelow returns the sorted Go files in a folder and its subfolders, without tests and test data. All paths are
// relative to the root of the module. It fails if there are none, so that a search cannot pass because the code has moved.
func codeBelow(t *testing.T, folder string) []string {
	t.Helper()
	var files []string
	for file := range sources(t) {
		isTest := strings.HasSuffix(file, "_test.go") || strings.Contains(file, "/testdata/")
		if strings.HasPrefix(file, folder+"/") && !isTest {
			files = append(files, file)
		}
	}
	if len(files) == 0 {
		t.Fatalf("%s has no Go files", folder)
	}
	slices.Sort(files)
	return files
}

// TestPublicPackagesNameTheirAudience checks that the comment of each importable package says whether the package is
// meant for users, and that the manual lists exactly those that are.
func TestPublicPackagesNameTheirAudience(t *testing.T) {
	comments := map[string]string{}
	for file := range sources(t) {
		folders := strings.Split(path.Dir(file), "/")
		isPrivate := slices.Contains(folders, "internal") || slices.Contains(folders, "testdata")
		if isPrivate || strings.HasSuffix(file, "_test.go") {
			continue
		}
		const mode = parser.PackageClauseOnly | parser.ParseComments
		parsed, err := parser.ParseFile(token.NewFileSet(), filepath.Join(repo, file), nil, mode)
		if err != nil {
			t.Fatal(err)
		}
		if parsed.Name.Name != "main" {
			comments[path.Dir(file)] += parsed.Doc.Text()
		}
	}
	list, _, _ := strings.Cut(read(t, repo+"/docs/reference/go-packages.md"), "\n## Limits")
	for pkg, comment := range comments {
		comment = strings.Join(strings.Fields(comment), " ")
		if strings.Contains(comment, "is meant for users") != strings.Contains(list, "`nines/"+pkg+"`") {
			t.Errorf("go-packages.md and the comment of package %s disagree on whether it is meant for users", pkg)
		}
		if !strings.Contains(comment, "meant for users") {
			t.Errorf("the comment of package %s does not say whether it is meant for users", pkg)
		}
	}
}

// TestTopLevel checks that the root of the repository has no unexpected files.
func TestTopLevel(t *testing.T) {
	want := strings.Fields("cmd dsl model montecarlo examples testdata docs go.mod go.sum README.md LICENSE CONTRIBUTING.md")
	built := []string{"nines", "dist", "dist-files"} // by go build and by goreleaser
	entries, err := os.ReadDir(repo)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		if name := e.Name(); !strings.HasPrefix(name, ".") && !slices.Contains(built, name) && !slices.Contains(want, name) {
			t.Errorf("%s is not part of the layout", name)
		}
	}
}

// TestFormat checks that all Go files are formatted.
func TestFormat(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	out, err := exec.Command("gofmt", "-l", repo).CombinedOutput()
	if err != nil || len(out) > 0 {
		t.Errorf("gofmt -l: %v\n%s", err, out)
	}
}

// TestTidy checks that go.mod and go.sum are tidy.
func TestTidy(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	cmd := exec.Command("go", "mod", "tidy", "-diff")
	cmd.Dir = repo
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("go mod tidy -diff: %v\n%s", err, out)
	}
}

// TestPackagesCompileOnce checks that no test makes Go compile another package again. That happens if a package has
// internal tests, and its external tests import something that depends on it.
func TestPackagesCompileOnce(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const format = "{{if .ForTest}}{{.ForTest}} {{.ImportPath}}{{end}}"
	out, err := exec.Command("go", "list", "-test", "-deps", "-f", format, repo+"/...").Output()
	if err != nil || len(out) == 0 {
		t.Fatalf("go list printed %d bytes: %v", len(out), err)
	}
	for line := range strings.Lines(string(out)) {
		words := strings.Fields(line)
		tested, compiled := words[0], words[1]
		if strings.TrimSuffix(compiled, "_test") != tested {
			t.Errorf("the tests of %s compile %s again: move those that need it to another folder", tested, compiled)
		}
	}
}

// TestReadmeExamples checks that the Go code in a package's README is part of its examples, which are run.
func TestReadmeExamples(t *testing.T) {
	for file := range sources(t) {
		if path.Base(file) != "example_test.go" {
			continue
		}
		example, err1 := os.ReadFile(filepath.Join(repo, file))
		readme, err2 := os.ReadFile(filepath.Join(repo, path.Dir(file), "README.md"))
		if err1 != nil || errors.Is(err2, fs.ErrNotExist) {
			continue
		}
		for _, block := range strings.Split(string(readme), "```go\n")[1:] {
			if code, _, _ := strings.Cut(block, "```"); !strings.Contains(string(example), code) {
				t.Errorf("%s does not have this of the README:\n%s", file, code)
			}
		}
	}
}
