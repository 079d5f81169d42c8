package integration_test

import (
	"bytes"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/rogpeppe/go-internal/testenv"
	"github.com/rogpeppe/go-internal/testscript"
	"github.com/santhosh-tekuri/jsonschema/v6"

	"nines/model/modeltest"
)

// slowScripts are too slow for the quick tier. They run only with LONG=1, or if -run names single scripts.
var slowScripts = strings.Fields(`
	action action_submodule advice_causes advice_promises approximate_hangs approximate_timeouts approximations
	chains check check_assumed check_drills check_unknowns checkpoint ci combined_features commandline defaultmodel
	diff diff_against diff_placement exact_capacities explain explain-measures fit fit_agreement fixes foreign graph
	health_check_depth import_evidence import_gate import_questions import_upgrade improve incidents limits mission one_screen
	pictures_crowded pictures_lead plot plot_findings ranges recovery_time render replay report saved shard simulate
	slo_windows summary sweep terraform time use workflows
	action_names explain_lost_writes gate_recovery improve_rare_loss lifetimes`)

// TestScripts runs the scripts in testdata/script. In a script, "exits N nines ..." expects the exit code N, and a line
// that starts with "[long]" runs only with LONG=1, or if -run names the script. All JSON and JUnit output is validated
// against its schema.
func TestScripts(t *testing.T) {
	bin := programFolder(t)
	printed := t.TempDir()
	t.Cleanup(func() { meetSchemas(t, printed) })
	examples, err := filepath.Abs(repo + "/examples")
	if err != nil {
		t.Fatal(err)
	}
	runsAll := modeltest.Long() || modeltest.SelectsSubtests()
	reportSkippedLines(t, runsAll)
	testscript.Run(t, testscript.Params{
		Setup: func(e *testscript.Env) error {
			isSlow := slices.Contains(slowScripts, strings.TrimPrefix(filepath.Base(e.WorkDir), "script-"))
			if isSlow && !runsAll {
				e.T().Skip("runs only with LONG=1")
			}
			e.Setenv("PATH", bin+string(filepath.ListSeparator)+e.Getenv("PATH"))
			e.Setenv("GOGC", scriptGOGC)
			e.Setenv("PRINTED", printed)
			e.Setenv("EXAMPLES", examples)
			e.Setenv("GITHUB", filepath.Join(examples, "../.github"))
			return nil
		},
		Condition: func(name string) (bool, error) {
			if name != "long" {
				return false, fmt.Errorf("unknown condition %q", name)
			}
			return runsAll, nil
		},
		Dir:                 repo + "/testdata/script",
		RequireExplicitExec: true,
		ContinueOnError:     true, // so that one run shows every outdated expectation
		UpdateScripts:       os.Getenv("UPDATE") != "",
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"exits": exits, "schema": schema, "saved": saved, "workflow": workflow, "hooks": hooks,
			"replace": replace, "rounded": rounded,
		},
	})
}

// reportSkippedLines reports a skipped subtest for each condition that leaves out a part of a script.
func reportSkippedLines(t *testing.T, runsAll bool) {
	holds := map[string]bool{
		"long":    runsAll,
		"unix":    runtime.GOOS != "windows",
		"linux":   runtime.GOOS == "linux",
		"symlink": testenv.HasSymlink(),
	}
	files, _ := filepath.Glob(repo + "/testdata/script/*.txtar")
	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), ".txtar")
		if !runsAll && slices.Contains(slowScripts, name) {
			continue
		}
		conditions := scriptCondition.FindAllString(read(t, file), -1)
		slices.Sort(conditions)
		for _, condition := range slices.Compact(conditions) {
			condition = strings.Trim(condition, "[!]")
			if program, isProgram := strings.CutPrefix(condition, "exec:"); isProgram {
				_, err := exec.LookPath(program)
				holds[condition] = err == nil
			}
			if !holds[condition] {
				t.Run(name+"_"+condition+"_lines", func(t *testing.T) { t.Skipf("some lines need [%s]", condition) })
			}
		}
	}
}

var scriptCondition = regexp.MustCompile(`\[!?(long|unix|linux|symlink|exec:\w+)\]`)

// meetSchemas validates the outputs that testdata/nines has saved in a folder.
func meetSchemas(t *testing.T, folder string) {
	files, err := os.ReadDir(folder)
	if err != nil || len(files) == 0 && !modeltest.SelectsSubtests() { // single scripts may print none
		t.Errorf("the scripts printed nothing that has a schema: %v", err)
	}
	for _, f := range files {
		text, err := os.ReadFile(filepath.Join(folder, f.Name()))
		if err != nil {
			t.Fatal(err)
		}
		command, said, _ := bytes.Cut(text, []byte("\n"))
		if err := meetsSchema(said); err != nil {
			t.Errorf("nines %s: not by the schema: %v", command, err)
		}
	}
}

// exits is the script command "exits CODE PROGRAM ARG...". It runs a program and checks its exit code.
func exits(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: exits code program [arg...]")
	}
	want, err := strconv.Atoi(args[0])
	ts.Check(err)
	got := 0
	failed := ts.Exec(args[1], args[2:]...)
	var exit *exec.ExitError
	if errors.As(failed, &exit) {
		got = exit.ExitCode()
	} else {
		ts.Check(failed)
	}
	if got != want {
		ts.Fatalf("exit code %d, want %d", got, want)
	}
}

// schema is the script command "schema FILE". It validates a file against its schema.
func schema(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: schema file")
	}
	ts.Check(meetsSchema([]byte(ts.ReadFile(args[0]))))
}

//go:embed testdata/junit.xsd
var junitText []byte

// meetsSchema validates JSON, SARIF or JUnit output against its schema. It is stricter than the published schemas: a
// field that the schema does not name is an error.
func meetsSchema(text []byte) error {
	if bytes.HasPrefix(text, []byte("<?xml")) {
		return meetsXSD(text)
	}
	schema := ours
	if bytes.Contains(text, []byte(`"$schema"`)) {
		schema = sarif
	}
	compiled, err := schema()
	if err != nil {
		return err
	}
	value, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		return err
	}
	return compiled.Validate(value)
}

var (
	ours  = schemaOf("../output/report/schema.json")
	sarif = schemaOf("testdata/sarif.json")
)

// schemaOf returns a function that compiles the JSON schema in a file on its first call.
func schemaOf(file string) func() (*jsonschema.Schema, error) {
	return sync.OnceValues(func() (*jsonschema.Schema, error) {
		schema, err := os.ReadFile(filepath.Join(packageFolder, file))
		if err != nil {
			return nil, err
		}
		parsed, err := jsonschema.UnmarshalJSON(bytes.NewReader(schema))
		if err != nil {
			return nil, err
		}
		forbidUnknownFields(parsed)
		compiler := jsonschema.NewCompiler()
		compiler.AssertFormat()
		if err := compiler.AddResource("schema.json", parsed); err != nil {
			return nil, err
		}
		return compiler.Compile("schema.json")
	})
}

// meetsXSD validates JUnit XML against its schema. It does nothing if xmllint is not installed.
func meetsXSD(text []byte) error {
	lint, err := exec.LookPath("xmllint")
	if err != nil {
		return nil
	}
	dir, err := os.MkdirTemp("", "junit")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	file := filepath.Join(dir, "junit.xsd")
	if err := os.WriteFile(file, junitText, 0o600); err != nil {
		return err
	}
	c := exec.Command(lint, "--noout", "--nonet", "--schema", file, "-")
	c.Stdin = bytes.NewReader(text)
	if said, err := c.CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, said)
	}
	return nil
}

// forbidUnknownFields changes a parsed schema so that objects may have only the fields that it names.
func forbidUnknownFields(node any) {
	switch node := node.(type) {
	case map[string]any:
		_, named := node["properties"]
		if _, open := node["additionalProperties"]; named && !open && node["type"] == "object" {
			node["additionalProperties"] = false
		}
		for _, child := range node {
			forbidUnknownFields(child)
		}
	case []any:
		for _, child := range node {
			forbidUnknownFields(child)
		}
	}
}

// TestSchemaRefuses checks that the validation rejects invalid output.
func TestSchemaRefuses(t *testing.T) {
	fine := `{"format_version": "2.0", "command": "eval", "file": "f", "model": "", "seed": null, "params": {}, "diagnostics": [],
		"results": [{"name": "s", "kind": "system", "measures": {"availability": {"value": 0.5, "complement": 0.5, "unit": "1", "method": "exact"}}}]}`
	if err := meetsSchema([]byte(fine)); err != nil {
		t.Fatal(err)
	}
	changes := [][2]string{
		{`"2.0"`, `"1.0"`}, {`"eval"`, `"evil"`}, {`"seed": null, `, ``}, {`"availability"`, `"availibility"`},
		{`0.5`, `1.5`}, {`0.5`, `null`},
		{`"complement": 0.5, `, ``}, {`"exact"`, `"approximate"`}, {`"exact"`, `"simulated"`},
		{`"system"`, `"thing"`}, {`"params"`, `"more": 1, "params"`},
	}
	for _, change := range changes {
		text := bytes.Replace([]byte(fine), []byte(change[0]), []byte(change[1]), 1)
		if meetsSchema(text) == nil {
			t.Errorf("%s for %s passes", change[1], change[0])
		}
	}
	const suite = `<?xml version="1.0"?><testsuites name="nines" tests="0" failures="0" errors="0"><testsuite name="s" tests="0"/></testsuites>`
	if _, err := exec.LookPath("xmllint"); err == nil && meetsSchema([]byte(suite)) == nil {
		t.Error("a suite without counts passes")
	}
}
