// Package dsltest holds the helpers that the tests of the compiler's stages share. It imports no engine, so that these
// tests link quickly.
package dsltest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model"
)

// Load loads a model, and fails the test if it has errors.
func Load(t *testing.T, text string, opts dsl.Options) *model.System {
	t.Helper()
	sys, diagnostics := dsl.Load("test.nines", []byte(text), opts)
	for _, d := range diagnostics {
		if d.Severity == model.Error {
			t.Fatalf("%v: %s %s\n%s", d.Pos, d.Code, d.Summary, text)
		}
	}
	return sys
}

// LoadWithComponent loads text after the declaration of a component a, and fails the test if there are errors.
func LoadWithComponent(t *testing.T, text string) *model.System {
	t.Helper()
	return Load(t, "component a { fails every 30d repair 1h }\n"+text, dsl.Options{})
}

// ErrorCodes returns the codes of the errors of a model, separated by spaces.
func ErrorCodes(text string) string {
	_, diagnostics := dsl.Load("model", []byte(text), dsl.Options{})
	var codes []string
	for _, d := range diagnostics {
		if d.IsError() {
			codes = append(codes, d.Code)
		}
	}
	return strings.Join(codes, " ")
}

// PartOf returns the index of the part with the given name, and fails the test if there is none.
func PartOf(t *testing.T, sys *model.System, name string) int {
	t.Helper()
	i := slices.IndexFunc(sys.Parts, func(p model.Part) bool { return p.Name == name })
	if i < 0 {
		t.Fatalf("no part %q in %q", name, DescribeParts(sys))
	}
	return i
}

// DescribeParts returns a line of the form "NAME in PLACE: MODES" for each part.
func DescribeParts(sys *model.System) []string {
	var list []string
	for i := range sys.Parts {
		p := &sys.Parts[i]
		text := p.Name
		if p.Place != model.None {
			text += " in " + sys.Parts[p.Place].Name
		}
		var modes []string
		for _, m := range p.Modes {
			modes = append(modes, m.Kind.String())
		}
		list = append(list, text+": "+strings.Join(modes, " "))
	}
	return list
}

// DescribeNode returns a node and its descendants as nested calls, such as "series(a pool1(b c))".
func DescribeNode(sys *model.System, node int) string {
	n := &sys.Nodes[node]
	kinds := [...]string{
		"leaf", "series", "atleast", "else", "mix", "not", "pool", "quorum", "vote", "bft", "standby", "service",
		"cached", "connected", "called", "missing",
	}
	if n.Kind == model.Leaf {
		return sys.Parts[n.Part].Name
	}
	text := kinds[n.Kind]
	if n.K > 0 {
		text += fmt.Sprint(n.K)
	}
	var children []string
	for _, child := range n.Children {
		children = append(children, DescribeNode(sys, child))
	}
	for _, child := range n.Uses {
		children = append(children, "uses "+DescribeNode(sys, child))
	}
	return text + "(" + strings.Join(children, " ") + ")"
}

// CheckEqual reports a test error, labeled what, unless got and want are equal.
func CheckEqual(t *testing.T, what string, got, want []string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("%s:\n got %q\nwant %q", what, got, want)
	}
}

// Near reports whether x is within a relative error of 1e-14 of y.
func Near(x, y float64) bool { return x == y || (x-y)/y < 1e-14 && (y-x)/y < 1e-14 }
