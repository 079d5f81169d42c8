package integration

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"nines/dsl"
	"nines/dsl/internal/symbols"
	"nines/model"
	"nines/model/dist"
	"nines/model/modeltest"
)

// TestUse checks that an example gives the same system when another file imports it with `use`, except for the prefix
// of its names, the title and the mission time. It tries every ninth example, or all of them if LONG is set.
func TestUse(t *testing.T) {
	files, err := filepath.Glob("../../../examples/*.nines")
	if err != nil || len(files) == 0 {
		t.Fatalf("%d examples, %v", len(files), err)
	}
	same := cmp.Options{
		cmp.Exporter(func(reflect.Type) bool { return true }),
		cmp.Comparer(func(a, b string) bool {
			return strings.ReplaceAll(a, "u.", "") == strings.ReplaceAll(b, "u.", "")
		}),
		cmpopts.AcyclicTransformer("names", func(of map[string]dist.Law) map[string]dist.Law {
			all := map[string]dist.Law{}
			for name, law := range of {
				all[strings.ReplaceAll(name, "u.", "")] = law
			}
			return all
		}),
		cmpopts.IgnoreFields(model.System{}, "Title", "Mission", "MissionStated"),
	}
	for i, file := range files {
		if i%9 > 0 && !modeltest.Long() {
			continue
		}
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		opts := dsl.Options{Open: func(_, name string) (dsl.File, error) {
			if strings.HasSuffix(name, symbols.ModelExtension) {
				return dsl.File{Name: file, Text: text}, nil
			}
			return dsl.File{Name: name, Text: []byte("1h\n2h\n")}, nil
		}}
		alone, _ := dsl.Load(file, text, opts)
		used, diagnostics := dsl.Load("u.nines", []byte(`use "x.nines" as u`), opts)
		if used == nil {
			t.Fatalf("%s: %v", file, diagnostics)
		}
		if diff := cmp.Diff(alone, used, same); diff != "" {
			t.Errorf("%s: %s", file, diff[:min(len(diff), 1000)])
		}
	}
}
