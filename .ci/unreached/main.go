// Unreached lists the new statements that a coverage profile does not count as executed.
//
//	git diff -U0 COMMIT | unreached PROFILE
//
// It leaves out a plain `return err`, and files that the profile lacks.
package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"log"
	"os"
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/tools/cover"
)

func main() {
	diff, err := io.ReadAll(os.Stdin)
	if err != nil || len(os.Args) != 2 {
		log.Fatal("usage: git diff -U0 COMMIT | unreached PROFILE")
	}
	profiles, err := cover.ParseProfiles(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	added := addedLines(string(diff))
	missed, total := 0, 0
	for _, p := range profiles {
		name := strings.TrimPrefix(p.FileName, "nines/")
		if added[name] == nil {
			continue
		}
		source, err := os.ReadFile(name)
		if err != nil {
			log.Fatal(err)
		}
		lines, count := unreached(source, added[name], p.Blocks)
		if lines != nil {
			fmt.Printf("%s: %d of %d\n%s\n", name, len(lines), count, strings.Join(lines, "\n"))
		}
		missed += len(lines)
		total += count
	}
	fmt.Printf("No quick test executes %d of %d new statements (%.1f %%).\n", missed, total, 100*float64(missed)/float64(max(total, 1)))
}

var hunk = regexp.MustCompile(`^@@ \S+ \+(\d+)`)

// addedLines returns, by file, the numbers of the lines that a diff without context adds.
func addedLines(diff string) map[string]map[int]bool {
	added := map[string]map[int]bool{}
	var lines map[int]bool
	number := 0
	for line := range strings.Lines(diff) {
		if name, isFile := strings.CutPrefix(line, "+++ b/"); isFile {
			lines = map[int]bool{}
			added[strings.TrimSpace(name)] = lines
		} else if match := hunk.FindStringSubmatch(line); match != nil {
			number, _ = strconv.Atoi(match[1])
		} else if line[0] == '+' && line != "+++ /dev/null\n" {
			lines[number] = true
			number++
		}
	}
	return added
}

// unreached returns a line for each statement of source that starts on an added line and has not been executed, and the
// number of all that start there.
func unreached(source []byte, isAdded map[int]bool, blocks []cover.ProfileBlock) (lines []string, count int) {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, "", source, 0)
	if err != nil {
		log.Fatal(err)
	}
	text := strings.Split(string(source), "\n")
	ast.Inspect(file, func(n ast.Node) bool {
		for _, s := range statementsIn(n) {
			at := files.Position(s.Pos())
			if !isAdded[at.Line] || returnsErr(s) {
				continue
			}
			count++
			if !isExecuted(at, blocks) {
				lines = append(lines, fmt.Sprintf("%6d  %s", at.Line, strings.TrimSpace(text[at.Line-1])))
			}
		}
		return true
	})
	return lines, count
}

// statementsIn returns the statements that n lists directly. The clauses of a switch or a select are none.
func statementsIn(n ast.Node) (list []ast.Stmt) {
	switch n := n.(type) {
	case *ast.CaseClause:
		return n.Body
	case *ast.CommClause:
		return n.Body
	case *ast.BlockStmt:
		for _, s := range n.List {
			switch s.(type) {
			case *ast.CaseClause, *ast.CommClause:
			default:
				list = append(list, s)
			}
		}
	}
	return list
}

func returnsErr(s ast.Stmt) bool {
	r, isReturn := s.(*ast.ReturnStmt)
	if !isReturn || len(r.Results) == 0 {
		return false
	}
	last, isName := r.Results[len(r.Results)-1].(*ast.Ident)
	return isName && last.Name == "err"
}

func isExecuted(at token.Position, blocks []cover.ProfileBlock) bool {
	for _, b := range blocks {
		hasStarted := b.StartLine < at.Line || b.StartLine == at.Line && b.StartCol <= at.Column
		hasEnded := b.EndLine < at.Line || b.EndLine == at.Line && b.EndCol <= at.Column
		if hasStarted && !hasEnded && b.Count > 0 {
			return true
		}
	}
	return false
}
