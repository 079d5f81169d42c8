package dsl

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

var block = regexp.MustCompile("(?ms)^```(nines[^\n]*)\n(.*?)^```")

// Every block of the reference and of the first page loads, or is refused as it says.
func TestLanguage(t *testing.T) {
	src, err := os.ReadFile("LANGUAGE.md")
	first, err2 := os.ReadFile("../README.md")
	if err != nil || err2 != nil {
		t.Fatal(err, err2)
	}
	blocks := block.FindAllStringSubmatch(string(src)+string(first), -1)
	if len(blocks) < 20 {
		t.Errorf("%d blocks", len(blocks))
	}
	for _, m := range blocks {
		_, diagnostics := Load("LANGUAGE.md", []byte(m[2]), Options{Open: func(_, name string) (File, error) {
			return File{name, []byte("param pods = 2\ncomponent pod { fails every 20d repair 30s }\nservice checkout { runs pod x pods }")}, nil
		}})
		var errors []string
		for _, d := range diagnostics {
			if d.Code[0] == 'E' { // also of a requirement, which is a warning here
				errors = append(errors, d.Code)
			}
		}
		want := strings.Fields(m[1])[1:]
		if !slices.Equal(errors, want) {
			t.Errorf("got %v, want %v in\n%s%+v", errors, want, m[2], diagnostics)
		}
	}
}

// The reference lists the laws and the ways to fail as they are in their tables.
// UPDATE=1 writes them.
func TestLanguageTables(t *testing.T) {
	src, err := os.ReadFile("LANGUAGE.md")
	if err != nil {
		t.Fatal(err)
	}
	laws := "| law | arguments |\n|---|---|\n"
	for _, f := range dist.Families {
		laws += "| `" + f.Usage() + "` | " + f.About + " |\n"
	}
	failures := "| behaviour | while failed | known to others | options |\n|---|---|---|---|\n"
	for kind, k := range model.ModeKinds {
		name, known, options := k.Name, "at once", "`repair T`"
		switch {
		case kind == 0:
			name = "[" + name + "]"
		case k.Returns:
			options = "`repair T` is the restart, `resync T` follows: answers with stale state"
		case k.First != model.Down:
			known, options = "after `detect`", "`detect T`, `repair T` from then on"
		}
		failures += "| `fails " + name + " every T` | " + k.About + " | " + known + " | " + options + " |\n"
	}
	others := "| typed | read as |\n|---|---|\n"
	for i, o := range syntax.Synonyms {
		if i > 0 && o.Read == syntax.Synonyms[i-1].Read {
			others = strings.TrimSuffix(others, " | `"+o.Read+"` |\n") + ", "
		} else {
			others += "| "
		}
		read := "`" + o.Read + "`"
		if o.Read == "" {
			read = "nothing: it stays down"
		}
		others += "`" + o.Typed + "` | " + read + " |\n"
	}
	written := string(src)
	for head, table := range map[string]string{"law": laws, "behaviour": failures, "typed": others} {
		written = regexp.MustCompile(`(?m)^\| `+head+` \| .*\n(\|.*\n)*`).ReplaceAllLiteralString(written, table)
	}
	if written == string(src) {
		return
	}
	if os.Getenv("UPDATE") == "" {
		t.Fatalf("expected in LANGUAGE.md\n%s\n%s", laws, failures)
	}
	if err := os.WriteFile("LANGUAGE.md", []byte(written), 0o644); err != nil {
		t.Fatal(err)
	}
}

// The reference explains every word.
func TestWords(t *testing.T) {
	words := syntax.Words()
	for _, m := range model.Measures() {
		words = append(words, string(m))
	}
	for _, word := range words {
		if About(word) == "" {
			t.Errorf("LANGUAGE.md has no row for `%s`", word)
		}
	}
}
