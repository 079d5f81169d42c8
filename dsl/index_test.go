package dsl

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/dsl/internal/symbols"
	"nines/model"
	"nines/model/modeltest"
)

var modelBlock = regexp.MustCompile("(?ms)^```nines[^\n]*\n(.*?)^```")

// referenceModels returns the models in the language reference, keyed by page and position.
func referenceModels(t *testing.T) map[string]string {
	t.Helper()
	pages, err := filepath.Glob("../docs/language/*.md")
	if err != nil {
		t.Fatal(err)
	}
	models := map[string]string{}
	for _, page := range pages {
		for i, match := range modelBlock.FindAllStringSubmatch(readFile(t, page), -1) {
			if strings.Contains(match[1], "empirical(") {
				continue // its data file exists only while the page is run
			}
			models[fmt.Sprintf("%s:%d", page, i+1)] = match[1]
		}
	}
	if len(models) < 20 {
		t.Fatalf("found only %d models in the language reference", len(models))
	}
	return models
}

// TestIndex renames every name in every example, at all the places that the index lists. If the index misses a
// place or confuses two names, the renamed model no longer loads as it did before.
func TestIndex(t *testing.T) {
	files, _ := filepath.Glob("../examples/*.nines")
	files = files[:modeltest.Cases(3, len(files))]
	texts := referenceModels(t)
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		texts[file] = string(text)
	}
	for file, text := range texts {
		payments := "param pods = 2\ncomponent pod { fails every 20d repair 30s }\nservice checkout { runs pod x pods }"
		opened := func(text *string) func(from, name string) (File, error) {
			return func(from, name string) (File, error) {
				if name == "payments.nines" {
					return File{Name: name, Text: []byte(*text)}, nil
				}
				path := filepath.Join(filepath.Dir(from), name)
				content, err := os.ReadFile(path)
				return File{Name: path, Text: content}, err
			}
		}
		was := payments
		index := Parse(file, []byte(text)).Index(opened(&was))
		type change struct {
			at   model.Pos
			text string
		}
		var changes []change
		byPosition := func(a, b *Name) int { return symbols.ComparePos(a.Places[0], b.Places[0]) }
		for i, n := range slices.SortedFunc(maps.Values(index.names), byPosition) {
			for _, at := range n.Places {
				if found, _ := index.At(at.File, at.Line, at.Column); found != n {
					t.Fatalf("%s: got %+v, want %+v", at, found, n)
				}
				changes = append(changes, change{at: at, text: fmt.Sprintf("%s_%d", n.Text, i)})
			}
		}
		// Apply the changes from the end, so that the positions of the others stay valid.
		slices.SortFunc(changes, func(a, b change) int { return symbols.ComparePos(b.at, a.at) })
		renamed := map[string][]string{
			file:             strings.Split(text, "\n"),
			"payments.nines": strings.Split(payments, "\n"),
		}
		for _, c := range changes {
			lines := renamed[c.at.File]
			if lines == nil {
				continue
			}
			line := []rune(lines[c.at.Line-1])
			lines[c.at.Line-1] = string(line[:c.at.Column-1]) + c.text + string(line[c.at.EndColumn-1:])
		}
		result := strings.Join(renamed[file], "\n")
		used := strings.Join(renamed["payments.nines"], "\n")
		before, wantDiagnostics := Load(file, []byte(text), Options{Open: opened(&payments)})
		after, gotDiagnostics := Load(file, []byte(result), Options{Open: opened(&used)})
		if before == nil {
			t.Fatal(file, wantDiagnostics)
		}
		sameSize := after != nil && len(after.Parts) == len(before.Parts) && len(after.Nodes) == len(before.Nodes)
		if !sameSize || len(gotDiagnostics) != len(wantDiagnostics) {
			t.Errorf("%s: %v, before %v\n%s", file, gotDiagnostics, wantDiagnostics, result)
		}
	}
}

// TestOpened checks that each `use` leads to the file that it names, and not to a file that this file uses.
func TestOpened(t *testing.T) {
	texts := map[string]string{"a.nines": `use "b.nines" as b`, "b.nines": "param n = 1"}
	open := func(_, name string) (File, error) { return File{Name: name, Text: []byte(texts[name])}, nil }
	x := Parse("main.nines", []byte("use \"a.nines\" as a\nuse \"b.nines\" as b\n")).Index(open)
	for line, want := range map[int]string{1: "a.nines", 2: "b.nines", 3: ""} {
		if got := x.Opened("main.nines", line, 7); got != want {
			t.Errorf("line %d opens %q, want %q", line, got, want)
		}
	}
}
