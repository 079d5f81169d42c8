package integration_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"nines/cmd/internal/words/written"
	"nines/dsl"
	"nines/dsl/syntax"
	"nines/model"
	"nines/model/modeltest"
)

// TestEqualTitles checks that no table has rows that differ only in a name that it does not show.
func TestEqualTitles(t *testing.T) {
	file := reportModel(t, `component a "Disk" { fails every 30d repair 1h }
component b "Disk" { fails every 40d repair 1h }
component c "Disk" { fails every 5d repair 9h }
component d "Disk" { fails every 5d repair 9h }
component lb "Balancer" { fails every 50d repair 1h }
service east "Shop" { needs a, b, lb, c or d }
service west "Shop" { needs a, b }
`)
	for command, want := range map[string][]string{
		"eval":    {"Shop (east)", "Shop (west)", "Disk (a)", "Disk (c)", "Disk (d)"},
		"explain": {"Disk (a)", "Disk (b)", "Disk (c)", "Disk (d)"},
	} {
		_, stdout, stderr := run(command, file)
		for _, text := range want {
			if !strings.Contains(stdout, text) {
				t.Errorf("%s lacks %q:\n%s%s", command, text, stdout, stderr)
			}
		}
		if strings.Count(stdout, "Disk") != strings.Count(stdout, "Disk (") || strings.Contains(stdout, "Balancer (") {
			t.Errorf("%s must add the name to exactly the shared titles:\n%s", command, stdout)
		}
	}
}

// codeLikeTitle has the signs and the keywords that a search of the model's text would take for code.
const codeLikeTitle = `"#1 {id} // \" = up at exponential(1h) reaches over needs * region. [guess] text"`

// withTitles returns a model in which every declaration that can have a title has the given one.
func withTitles(t *testing.T, text []byte, title string) []byte {
	file, errs := syntax.Parse("m.nines", text)
	if errs != nil {
		t.Fatal(errs)
	}
	var edits []model.Edit
	for _, s := range written.All[syntax.Statement](file.Statements...) {
		_, name := syntax.Declares(s)
		field := reflect.ValueOf(s).Elem().FieldByName("Title")
		if c, ok := s.(*syntax.Component); name == nil || !field.IsValid() || ok && c.More != nil {
			continue
		}
		at := syntax.Span{Pos: name.EndPos, EndPos: name.EndPos}
		if old := field.Interface().(*syntax.String); old != nil {
			at = old.Span
		}
		edits = append(edits, model.Edit{At: at.ModelPos(), Text: " " + title})
	}
	return dsl.Apply(text, edits)
}

// diagnosticsWithTitles returns the line, code and words of each diagnostic of a model whose declarations have a title.
func diagnosticsWithTitles(t *testing.T, file, title string) []string {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	folder := t.TempDir()
	if err := os.CopyFS(folder, os.DirFS(filepath.Dir(file))); err != nil { // for the files that the model uses
		t.Fatal(err)
	}
	titled := filepath.Join(folder, filepath.Base(file))
	if err := os.WriteFile(titled, withTitles(t, text, title), 0o600); err != nil {
		t.Fatal(err)
	}
	_, stdout, stderr := run("eval", titled, "--format", "json")
	var result struct {
		Results     []any
		Diagnostics []struct {
			Line                int
			Code, Summary, Help string
		}
	}
	if err := json.Unmarshal([]byte(stdout), &result); err != nil || len(result.Results) == 0 {
		t.Fatalf("%v\n%s%s", err, stdout, stderr)
	}
	label := strings.NewReplacer((&syntax.String{Text: title}).Value(), "TITLE")
	var list []string
	for _, d := range result.Diagnostics {
		list = append(list, label.Replace(fmt.Sprintf("%d %s %s %s", d.Line, d.Code, d.Summary, d.Help)))
	}
	return list
}

// checkTitleIsLabel checks that the words of a title change no diagnostic of a model, and returns the diagnostics.
func checkTitleIsLabel(t *testing.T, file string) string {
	plain := strings.Join(diagnosticsWithTitles(t, file, `"Qwerty"`), "\n")
	if got := strings.Join(diagnosticsWithTitles(t, file, codeLikeTitle), "\n"); got != plain {
		t.Errorf("with a title like code, the diagnostics are\n%s\nbut with a plain title\n%s", got, plain)
	}
	return plain
}

func TestTitleIsOnlyALabel(t *testing.T) {
	for _, c := range []struct{ want, text string }{
		{want: "N239", text: `param life = 30d # [guess]
component db { fails every life repair 1h }
service shop { needs db }`},
		{want: "", text: `component db { availability 99% repair 1h } # [sla]
service shop { needs db }`},
		{want: "N339", text: `component db { fails every 1y repair 1h }
component search { fails every 10d repair 10m }
service shop { needs db  needs search hits 5% }
require shop.outages <= 4/y`},
		{want: "N320", text: `component db { fails every 30d repair 10m }
service shop { needs db tolerates 15m }`},
		{want: "N302", text: `domain zone[2] { never fails }
network wan { nodes zone  link zone[1] - zone[2] fails every 30d repair 4h  loss 0.01% }
component db in zone[2] { fails every 1y repair 1h }
service shop in zone[1] { calls db over wan }`},
	} {
		t.Run(c.want, func(t *testing.T) {
			if got := checkTitleIsLabel(t, saveModel(t, c.text)); !strings.Contains(got, c.want) {
				t.Errorf("%s\nlacks %s:\n%s", c.text, c.want, got)
			}
		})
	}
}

func TestTitlesOfExamplesAreOnlyLabels(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	files, _ := filepath.Glob(filepath.Join(repo, "examples", "*.nines"))
	if len(files) == 0 {
		t.Fatal("there are no examples")
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) { checkTitleIsLabel(t, file) })
	}
}
