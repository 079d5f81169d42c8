package integration

import (
	"os"
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model"
	"nines/model/modeltest"
)

// FuzzLoad checks that Load returns a system exactly when there is no error, that the system is well formed, and that
// every diagnostic has a documented code and a position in the text.
func FuzzLoad(f *testing.F) {
	for i, file := range models(f) {
		if i%5 > 0 && !modeltest.Long() {
			continue
		}
		src, err := os.ReadFile(file)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(string(src))
	}
	for i, c := range badCases(f) {
		if i%20 > 0 && !modeltest.Long() {
			continue
		}
		if len(c.src) < 1<<12 && !strings.Contains(c.src, "00000]") { // huge arrays take seconds
			f.Add(c.src)
		}
	}
	f.Fuzz(func(t *testing.T, src string) {
		sys, diagnostics := dsl.Load("fuzz.nines", []byte(src), dsl.Options{})
		refused := slices.ContainsFunc(diagnostics, isFatal)
		if refused != (sys == nil) {
			t.Errorf("refused %v, system %v", refused, sys != nil)
		}
		lines := strings.Count(src, "\n") + 1
		for _, d := range diagnostics {
			if d.Pos.Line < 1 || d.Pos.Line > lines || d.Pos.Column < 1 || d.Pos.EndLine < d.Pos.Line {
				t.Errorf("%+v", d)
			}
			if dsl.Explain(d.Code) == nil {
				t.Errorf("unexplained %s", d.Code)
			}
		}
		if sys != nil {
			checkIndexes(t, sys)
		}
	})
}

// checkIndexes checks that the nodes and parts of a system refer only to nodes, parts and domains that exist.
func checkIndexes(t *testing.T, sys *model.System) {
	t.Helper()
	for i := range sys.Nodes {
		n := &sys.Nodes[i]
		for _, child := range slices.Concat(n.Children, n.Uses) {
			if child < 0 || child >= len(sys.Nodes) {
				t.Fatalf("node %d: child %d of %d", i, child, len(sys.Nodes))
			}
		}
		if n.Kind == model.Leaf && (n.Part < 0 || n.Part >= len(sys.Parts)) {
			t.Fatalf("node %d: part %d of %d", i, n.Part, len(sys.Parts))
		}
		if n.K > len(n.Children) {
			t.Errorf("node %d: %d of %d", i, n.K, len(n.Children))
		}
	}
	for i := range sys.Parts {
		p := &sys.Parts[i]
		badPlace := p.Place >= len(sys.Parts) || p.Place != model.None && sys.Parts[p.Place].Kind != model.Domain
		if badPlace || len(p.Automaton.States) == 0 {
			t.Errorf("part %+v", p)
		}
	}
}
