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

// mayImport lists, for each package, the packages of this module that it may import. A trailing /... means a package
// and everything below it.
var mayImport = map[string][]string{
	"dsl/internal/forms":    {},
	"dsl/syntax":            {"dsl/internal/forms", "model", "model/dist"}, // the names of the laws, and which name was meant
	"model/dist":            {},
	"model/bdd":             {},
	"model/internal/effort": {},
	"model/internal/fields": {},
	"model/markov":          {"model/internal/effort"},
	"model/elimination":     {},
	"model/modeltest":       {"model"},
	"model":                 {"model/dist", "model/internal/fields"},
	"model/analytic":        {"model", "model/dist", "model/bdd", "model/markov", "model/internal/...", "model/analytic/..."},

	"model/internal/integration": {},
	"model/internal/worktest":    {},
	"model/modeltest/...":        {"model", "model/dist", "model/internal/fields"},

	"model/analytic/faulttree":   {"model/bdd", "model/elimination"},
	"model/analytic/renewal":     {"model", "model/dist", "model/internal/effort"},
	"model/analytic/copies":      {"model", "model/internal/fields"},
	"model/analytic/conditional": {"model/bdd"},
	"model/analytic/mdd":         {"model", "model/bdd", "model/analytic/renewal"},
	"model/analytic/network":     {"model", "model/bdd"},
	"model/analytic/coupled":     {"model", "model/dist", "model/markov", "model/internal/..."},
	"model/figures":              {"model", "model/encoding/table"},
	"model/history":              {"model", "model/encoding/table"},
	"model/encoding/...":         {"model", "model/dist", "model/encoding/..."},
	"dsl":                        {"dsl/internal/diag", "dsl/internal/forms", "dsl/internal/inspect", "dsl/internal/latency", "dsl/internal/lower", "dsl/internal/rewrite", "dsl/internal/walk", "dsl/syntax", "dsl/write", "model", "model/dist"},
	"dsl/internal/diag":          {"dsl/internal/inspect", "dsl/syntax", "model"},
	"dsl/internal/inspect":       {"dsl/syntax", "model"},
	"dsl/internal/latency":       {"dsl/internal/lower", "dsl/internal/walk", "model", "model/dist"},
	"dsl/internal/lower":         {"dsl/internal/diag", "dsl/internal/walk", "model", "model/dist"},
	"dsl/internal/meaning":       {"dsl/syntax"}, // it checks the compiler and model.Evaluation, so it may use neither
	"dsl/internal/rewrite":       {"dsl/internal/diag", "dsl/internal/inspect", "dsl/internal/walk", "dsl/syntax", "model"},
	"dsl/internal/walk":          {},
	"dsl/internal/advice":        {"dsl/syntax", "model"},
	"dsl/draft":                  {"dsl", "dsl/internal/advice", "dsl/syntax", "model", "model/encoding/textfile", "model/encoding/topology", "model/figures", "model/history"},
	"dsl/write":                  {"dsl/syntax", "model", "model/dist"},
	"dsl/edit":                   {"dsl", "dsl/internal/advice", "dsl/syntax", "model"},

	// The simulator, from the bottom up.
	"montecarlo/internal/simtest":  {"dsl", "model", "model/dist"},
	"montecarlo/internal/random":   {"model", "model/dist"},
	"montecarlo/internal/stats":    {"model"},
	"montecarlo/internal/graph":    {"model"},
	"montecarlo/internal/engine":   {"model", "model/dist", "montecarlo/internal/graph", "montecarlo/internal/random", "montecarlo/internal/stats"},
	"montecarlo/internal/sampling": {"model", "model/dist", "montecarlo/internal/engine", "montecarlo/internal/graph", "montecarlo/internal/random", "montecarlo/internal/stats"},
	"montecarlo/internal/timeline": {"model", "montecarlo/internal/engine", "montecarlo/internal/random", "montecarlo/internal/sampling", "montecarlo/internal/stats"},
	"montecarlo":                   {"model", "montecarlo/internal/..."},

	// The six groups of cmd/internal, from the bottom up.
	"cmd/internal/words/...": {"model", "cmd/internal/words/..."},

	"cmd/internal/words/typed": {"model/encoding/textfile"},

	"cmd/internal/judge": {"model", "cmd/internal/words/..."},

	"cmd/internal/input/compiled": {"dsl", "dsl/edit", "model", "cmd/internal/words/..."},
	"cmd/internal/input/load":     {"dsl/...", "model", "model/encoding/...", "cmd/internal/input/compiled", "cmd/internal/words/..."},
	// Only the commands may import these two, so that HCL stays out of the library and out of the browser.
	"cmd/internal/input/tfconfig":  {"model", "model/encoding/textfile"},
	"cmd/internal/input/terraform": {"model", "model/encoding/topology", "cmd/internal/input/tfconfig", "cmd/internal/words/..."},
	// Only the commands may import prometheus, which is the one package that contacts a server.
	"cmd/internal/input/prometheus": {"model", "model/encoding/...", "model/history", "cmd/internal/input/traffic", "cmd/internal/words/..."},
	"cmd/internal/input/traffic":    {"model/history"},
	"cmd/internal/input/slo":        {"model", "model/encoding/yaml"},

	// No package of this group may import an engine, except as engineCallers says. None may import load, because the
	// analysis also runs in browsers, which need no importers.
	"cmd/internal/analyze":             {"dsl", "dsl/edit", "model", "cmd/internal/analyze/...", "cmd/internal/input/compiled", "cmd/internal/judge", "cmd/internal/words/..."},
	"cmd/internal/analyze/answer":      {"model", "model/dist", "model/bdd", "model/markov", "cmd/internal/analyze/latency", "cmd/internal/judge", "cmd/internal/words/..."},
	"cmd/internal/analyze/improve":     {"model", "cmd/internal/analyze/answer", "cmd/internal/judge", "cmd/internal/words/..."},
	"cmd/internal/analyze/gate":        {"model", "cmd/internal/judge", "cmd/internal/words/..."},
	"cmd/internal/analyze/latency":     {"model", "model/dist"},
	"cmd/internal/analyze/pitfall":     {"dsl", "model", "model/dist", "cmd/internal/analyze/answer", "cmd/internal/analyze/pitfall/reading", "cmd/internal/words/..."},
	"cmd/internal/analyze/replay":      {"dsl/syntax", "model", "model/dist", "model/history", "cmd/internal/words/..."},
	"cmd/internal/analyze/uncertainty": {"model"},

	"cmd/internal/analyze/pitfall/reading": {"dsl", "dsl/syntax", "model", "model/dist", "cmd/internal/input/compiled", "cmd/internal/words/..."},

	"cmd/internal/output/chart":   {"model", "cmd/internal/words/..."},
	"cmd/internal/output/graph":   {"model", "cmd/internal/words/..."},
	"cmd/internal/output/diagram": {"model", "cmd/internal/output/chart", "cmd/internal/output/graph", "cmd/internal/words/..."},
	"cmd/internal/output/layout":  {"model", "cmd/internal/words/..."},
	"cmd/internal/output/verdict": {"model", "cmd/internal/judge", "cmd/internal/words/..."},
	"cmd/internal/output/plots":   {"model", "cmd/internal/output/chart", "cmd/internal/output/verdict", "cmd/internal/judge", "cmd/internal/words/..."},
	"cmd/internal/output/report":  {"model", "model/figures", "cmd/internal/output/plots", "cmd/internal/output/chart", "cmd/internal/output/layout", "cmd/internal/output/verdict", "cmd/internal/judge", "cmd/internal/words/..."},
	"cmd/internal/output/present": {
		"dsl", "model", "cmd/internal/output/...", "cmd/internal/analyze", "cmd/internal/analyze/gate", "cmd/internal/analyze/replay",
		"cmd/internal/input/compiled", "cmd/internal/words/...",
	},

	"cmd/internal/editor/live":  {"dsl", "model", "cmd/internal/output/graph", "cmd/internal/output/verdict", "cmd/internal/judge", "cmd/internal/analyze", "cmd/internal/input/compiled", "cmd/internal/words/..."},
	"cmd/internal/editor/watch": {"dsl", "dsl/syntax", "cmd/internal/editor/live"},
	"cmd/internal/editor/lsp":   {"dsl", "dsl/syntax", "model", "cmd/internal/analyze/answer", "cmd/internal/words/..."},

	// The library must not import a package that draws or prints.
	"cmd/analysis": {
		"model", "cmd/internal/analyze", "cmd/internal/analyze/answer", "cmd/internal/input/compiled",
		"cmd/internal/input/load", "cmd/internal/words/failure",
	},
	"cmd": {
		"dsl/...", "model", "model/encoding/...", "model/figures", "model/history",
		"cmd/internal/editor/...", "cmd/internal/output/...", "cmd/internal/analyze", "cmd/internal/analyze/gate", "cmd/internal/analyze/replay",
		"cmd/internal/input/...", "cmd/internal/words/...",
	},
	"cmd/analysis/testdata/client": {"cmd/analysis"},
	"cmd/nines":                    {"cmd"},
	"cmd/internal/integration/...": {"cmd"},
	"cmd/page":                     {"cmd/internal/editor/watch"},
	"cmd/page/engine":              {"dsl", "cmd/internal/editor/live"},
	"testdata/released/...":        {"dsl/...", "model/...", "montecarlo", "cmd/analysis"}, // what users may import
}

// engineCallers lists the packages and files of the commands that may import the solver or the simulator. Package answer
// chooses the engine and its limits for all results. The others serve the commands that ask for a simulation.
var engineCallers = map[string][]string{
	"cmd/internal/analyze/answer":      {"model/analytic", "montecarlo"},
	"cmd/internal/analyze/replay":      {"montecarlo"},
	"cmd/internal/analyze/simulate.go": {"montecarlo"},
	"cmd/internal/analyze/verify.go":   {"montecarlo"},
}

// engine lists the packages below model/analytic/internal from the bottom up. Each row has the other packages of the
// solver that the package may import.
var engine = [][2]string{
	{"lists", ""},
	{"value", ""},
	{"method", ""},
	{"memo", ""},
	{"environment", ""},
	{"cells", ""},
	{"process", "coupled memo renewal value"},
	{"cache", "coupled environment memo process renewal"},
	{"result", "value"},
	{"structure", "conditional coupled faulttree cache cells memo method process result value mdd network renewal"},
	{"longrun", "coupled cells environment memo method process result structure value renewal"},
	{"attime", "process result structure value renewal"},
	{"firstoutage", "cache coupled memo method process result structure value mdd renewal"},
	{"budget", "cells coupled longrun process result structure value renewal"},
	{"boolean", "faulttree renewal budget memo method result structure value"},
	{"outside", "budget cells environment longrun memo process result structure renewal"},
	{"failover", "copies cells memo method outside process structure value"},
	{"tolerance", "outside result structure renewal"},
	{"weekly", "budget longrun memo outside result structure value renewal"},
	{"explain", "coupled budget failover longrun process result structure value renewal"},
}

// init adds the allowed imports of the solver's packages to mayImport, the table of what each package may import.
func init() {
	const internal = "model/analytic/internal/"
	for _, row := range engine {
		allowed := []string{"model", "model/dist", "model/bdd", "model/markov", "model/internal/...", internal + "lists"}
		for _, name := range strings.Fields(row[1]) {
			// A name is either a package from an earlier row, or a public package below model/analytic.
			if _, below := mayImport[internal+name]; below {
				allowed = append(allowed, internal+name)
			} else {
				allowed = append(allowed, "model/analytic/"+name)
			}
		}
		mayImport[internal+row[0]] = allowed
	}
	for _, name := range strings.Fields("conditional copies coupled faulttree mdd network renewal") {
		mayImport["model/analytic/"+name] = append(mayImport["model/analytic/"+name], internal+"lists", internal+"memo", internal+"value")
	}
}

// TestImports checks the imports of all files, except tests, against mayImport, the table of which packages of this
// module each package may import.
func TestImports(t *testing.T) {
	for file := range sources(t) {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		pkg := path.Dir(file)
		parsed, err := parser.ParseFile(token.NewFileSet(), filepath.Join(repo, file), nil, parser.ImportsOnly)
		if err != nil {
			t.Fatal(err)
		}
		allowed, known := rule(pkg)
		if !known {
			t.Errorf("%s: package %s is not in the import table", file, pkg)
		}
		allowed = slices.Concat(allowed, engineCallers[pkg], engineCallers[file])
		for _, spec := range parsed.Imports {
			imported, ours := strings.CutPrefix(strings.Trim(spec.Path.Value, `"`), "nines/")
			if ours && !slices.ContainsFunc(allowed, func(pattern string) bool { return matches(pattern, imported) }) {
				t.Errorf("%s: %s may not import %s", file, pkg, imported)
			}
		}
	}
}

// rule returns the imports that the table mayImport allows for the package pkg, and whether the table covers pkg. An
// exact match takes precedence over a pattern.
func rule(pkg string) ([]string, bool) {
	if allowed, ok := mayImport[pkg]; ok {
		return allowed, true
	}
	for pattern, allowed := range mayImport {
		if matches(pattern, pkg) {
			return allowed, true
		}
	}
	return nil, false
}

// matches reports whether pkg is the package pattern or, if pattern ends in "/...", is in that tree.
func matches(pattern, pkg string) bool {
	if tree, ok := strings.CutSuffix(pattern, "/..."); ok {
		return pkg == tree || strings.HasPrefix(pkg, tree+"/")
	}
	return pattern == pkg
}

// sources returns the set of all Go files of the module, by their paths from its root.
func sources(t *testing.T) map[string]bool {
	t.Helper()
	files := map[string]bool{}
	err := filepath.WalkDir(repo, func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && strings.HasPrefix(d.Name(), ".") && name != repo {
			return fs.SkipDir
		}
		if strings.HasSuffix(name, ".go") {
			files[filepath.ToSlash(strings.TrimPrefix(name, repo+string(filepath.Separator)))] = true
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
	entries, err := os.ReadDir(repo)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		if name := e.Name(); !strings.HasPrefix(name, ".") && name != "nines" && !slices.Contains(want, name) {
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

// init adds the stages of the compiler, the reports and the commands to mayImport. Each row has the packages of its own
// family that a package may import.
func init() {
	family := func(prefix string, common []string, rows map[string]string) {
		for name, below := range rows {
			mayImport[prefix+name] = slices.Clone(common)
			for _, other := range strings.Fields(below) {
				mayImport[prefix+name] = append(mayImport[prefix+name], prefix+other)
			}
		}
	}
	const names = "units symbols eval resolve"
	stages := map[string]string{
		"units": "", "symbols": "units", "eval": "units symbols", "resolve": "units symbols eval",
		"declare": names, "parts": names, "nodes": names + " parts",
		"operations": names + " parts nodes", "require": names + " parts nodes", "lint": names + " parts nodes",
	}
	family("dsl/internal/", mayImport["dsl"], stages)
	for name := range stages {
		mayImport["dsl"] = append(mayImport["dsl"], "dsl/internal/"+name)
	}

	const report = "cmd/internal/output/report"
	const phrase = "cmd/internal/output/phrase"
	mayImport[phrase] = []string{"model", "cmd/internal/output/layout", "cmd/internal/words/..."}
	mayImport[report] = append(mayImport[report], phrase)
	family(report+"/", append(mayImport[report], report), map[string]string{
		"explained": "", "plans": "explained", "checks": "", "diffs": "checks", "sweeps": "", "events": "", "listings": "",
		"webpage": "explained plans checks",
	})
	mayImport["cmd/internal/output/render"] = []string{report + "/...", "cmd/internal/output/layout"}
	mayImport["cmd/internal/output/excerpt"] = append(mayImport[phrase], phrase)

	// No group of commands may import another.
	mayImport["cmd/internal/cli/..."] = append(mayImport["cmd"], "cmd/internal/cli/...")
	mayImport["cmd/internal/commands/..."] = mayImport["cmd/internal/cli/..."]
	mayImport["cmd"] = []string{"cmd/internal/commands"}
	mayImport["cmd/internal/commands"] = []string{"cmd/internal/cli/...", "cmd/internal/commands/...", "cmd/internal/input/load", "cmd/internal/words/...", "model"}
}
