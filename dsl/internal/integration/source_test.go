package integration

import (
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"sync"
	"testing"

	"nines/dsl"
	"nines/model/modeltest"
)

// TestSourceTwice parses each example once, and loads that Source concurrently with several values of its first param.
// Each system and its diagnostics must equal those of a freshly parsed text.
func TestSourceTwice(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	files, err := filepath.Glob("../../../examples/*.nines")
	if err != nil || len(files) == 0 {
		t.Fatalf("%d examples, %v", len(files), err)
	}
	open := func(_, name string) (dsl.File, error) { return dsl.File{Name: name, Text: []byte("1h\n2h\n")}, nil }
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		source := dsl.Parse(file, text)
		var name string
		if declared := regexp.MustCompile(`(?m)^param (\S+)`).FindSubmatch(text); declared != nil {
			name = string(declared[1])
		}
		var group sync.WaitGroup
		for _, value := range []string{"", "3", "4", "1m", "2%", ""} {
			opts := dsl.Options{Open: open, Set: map[string]string{}}
			if name != "" && value != "" {
				opts.Set[name] = value
			}
			group.Go(func() {
				sys, diagnostics := source.Load(opts)
				want, wantDiagnostics := dsl.Load(file, text, opts)
				if !reflect.DeepEqual(sys, want) || !reflect.DeepEqual(diagnostics, wantDiagnostics) {
					t.Errorf("%s with %v is not the same", file, opts.Set)
				}
			})
		}
		group.Wait()
	}
}
