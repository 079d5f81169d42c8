package integration_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/words/quantity"
	"nines/model/modeltest"
)

// proseFields are the fields that hold text for people. Behavior must not depend on their wording.
var proseFields = []string{"Summary", "Help", "Why", "Note", "Measured"}

// searches are the functions of package strings that look for something in a text.
var searches = strings.Fields("Contains ContainsAny ContainsRune Cut CutPrefix CutSuffix HasPrefix HasSuffix Index LastIndex Split")

// TestProseIsNotParsed checks that no code searches a message, and that the sign for approximations is spelled in one
// place only. Either can then be changed without changing anything else.
func TestProseIsNotParsed(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	for file := range sources(t) {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		positions := token.NewFileSet()
		parsed, err := parser.ParseFile(positions, filepath.Join(repo, file), nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(parsed, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.BasicLit:
				if strings.Contains(n.Value, quantity.ApproxSign) && file != "cmd/internal/words/quantity/form.go" {
					t.Errorf("%s: use quantity.ApproxSign", positions.Position(n.Pos()))
				}
			case *ast.CallExpr:
				if searchesProse(n) {
					t.Errorf("%s: this searches a message; carry a code or a typed field instead", positions.Position(n.Pos()))
				}
			}
			return true
		})
	}
}

// searchesProse reports whether call searches a field that holds text for people, or searches for ApproxSign.
func searchesProse(call *ast.CallExpr) bool {
	function, isSelector := call.Fun.(*ast.SelectorExpr)
	if !isSelector || !slices.Contains(searches, function.Sel.Name) || len(call.Args) != 2 {
		return false
	}
	text, isField := call.Args[0].(*ast.SelectorExpr)
	sought, isName := call.Args[1].(*ast.SelectorExpr)
	return isField && slices.Contains(proseFields, text.Sel.Name) || isName && sought.Sel.Name == "ApproxSign"
}
