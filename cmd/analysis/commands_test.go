package analysis_test

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode/utf16"

	"nines/cmd"
	"nines/model"
	"nines/model/modeltest"
)

// An output holds the parts of a command's JSON that the library must match.
type output struct {
	Results      []result
	Requirements []struct {
		Text   string
		Status model.Status
		Value  float64
	}
	Diagnostics []struct{ Code, Summary string }
}

type result struct {
	Name          string
	Measures      map[model.Measure]value
	OwnMeasures   []model.Measure `json:"own_measures"`
	SimulatedMTTF *value          `json:"simulated_mttf"`
}

// repeatsVerdict reports whether r is the result of an objective, whose value the library has in a verdict.
func (r result) repeatsVerdict() bool {
	for _, m := range []model.Measure{model.Recovered, model.Answered, model.WindowsMet, model.Outages} {
		if slices.Equal(r.OwnMeasures, []model.Measure{m}) {
			return true
		}
	}
	return false
}

type value struct {
	Value, High float64
	Method      model.Method
}

// TestSameAsCommands checks that a program that uses only this package gets the values, notes and verdicts of eval and
// check. The program is a module outside the repository, and runs on every example.
func TestSameAsCommands(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	client := buildClient(t)
	files := specialModels(t)
	examples, _ := filepath.Glob("../../examples/*.nines")
	imported, _ := filepath.Glob("../../examples/imported/*.nines")
	if len(examples) < 3 {
		t.Fatalf("found only %d examples", len(examples))
	}
	files = slices.Concat(files, examples, imported)
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			printed, err := exec.Command(client, file).CombinedOutput()
			var library map[string]output
			if err != nil || json.Unmarshal(printed, &library) != nil {
				t.Fatalf("%v\n%s", err, printed)
			}
			for _, command := range []string{"eval", "check"} {
				want := commandOutput(t, command, file)
				if got := library[command]; !reflect.DeepEqual(got, want) {
					t.Errorf("%s:\nthe library gives %+v\nthe command gives %+v", command, got, want)
				}
			}
		})
	}
}

// commandOutput runs eval or check on a file, and returns its JSON in the form that the library should have. A
// simulated MTTF moves into the measures, check has no results, and empty lists of diagnostics and requirements are
// nil.
func commandOutput(t *testing.T, command, file string) output {
	t.Helper()
	var stdout, stderr bytes.Buffer
	cmd.Run([]string{command, file, "--format", "json"}, nil, &stdout, &stderr)
	var out output
	if err := json.Unmarshal(stdout.Bytes(), &out); err != nil {
		t.Fatalf("%s: %v\n%s", command, err, &stderr)
	}
	out.Results = slices.DeleteFunc(out.Results, result.repeatsVerdict)
	for i := range out.Results {
		if r := &out.Results[i]; r.OwnMeasures != nil { // the library does not repeat the measures of the service
			maps.DeleteFunc(r.Measures, func(m model.Measure, _ value) bool { return !slices.Contains(r.OwnMeasures, m) })
			r.OwnMeasures = nil
		}
		if r := &out.Results[i]; r.SimulatedMTTF != nil {
			r.Measures[model.MTTF] = *r.SimulatedMTTF
			r.SimulatedMTTF = nil
		}
	}
	if command == "check" {
		out.Results = nil // The verdicts have the values that matter.
	}
	if len(out.Diagnostics) == 0 {
		out.Diagnostics = nil
	}
	if len(out.Requirements) == 0 {
		out.Requirements = nil
	}
	return out
}

// specialModels writes five models to a temporary folder, and returns their paths. Each needs more than compiling and
// solving: it imports a file, is in UTF-16, needs a simulation, has an uncertain param, or gets a note about a
// pitfall.
func specialModels(t *testing.T) []string {
	t.Helper()
	dir := t.TempDir()
	write := func(name, text string) string {
		file := filepath.Join(dir, name)
		if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
		return file
	}
	write("team.nines", "service pay { fails every 90d repair 1h }\n")
	const user = "use \"team.nines\" as team\nservice shop { needs team.pay }\nslo shop 99.9%\n"
	littleEndian := []byte{0xff, 0xfe}
	for _, unit := range utf16.Encode([]rune("model \"Café\"\r\n" + user)) {
		littleEndian = binary.LittleEndian.AppendUint16(littleEndian, unit)
	}
	return []string{
		write("use.nines", user),
		write("utf16.nines", string(littleEndian)),
		write("simulated.nines", "service s { fails every 20d repair 20m }\nrequire s.availability >= 99.6% in 30d with 90%\n"),
		write("ranges.nines", "param fix = 1h (30m to 4h)\nservice s { fails every 90d repair fix }\nslo s 99.9%\n"),
		write("pitfall.nines", "component c { fails every 50y inspected every 1y repair 8h }\nservice s { runs 2 of c x 3 }\n"),
	}
}

// buildClient builds testdata/client in a module of its own, which is set up as the manual says. It returns the path of
// the program.
func buildClient(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	goCommand := func(args ...string) {
		command := exec.Command("go", args...)
		command.Dir = dir
		if text, err := command.CombinedOutput(); err != nil {
			t.Fatalf("go %s: %v\n%s", strings.Join(args, " "), err, text)
		}
	}
	repository, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	_, goMod, _ := strings.Cut(readFile(t, manualPage), "```text go.mod\n")
	goMod, _, _ = strings.Cut(goMod, "```")
	goMod = strings.Replace(goMod, "../nines", strconv.Quote(repository), 1)
	err = errors.Join(
		os.CopyFS(dir, os.DirFS("testdata/client")),
		os.WriteFile(filepath.Join(dir, "go.mod"), []byte(goMod), 0o666))
	if err != nil {
		t.Fatal(err)
	}
	goCommand("mod", "tidy")
	if !modeltest.Deep() { // Without a workspace, -trimpath makes Go compile all packages again.
		goCommand("work", "init", ".", repository)
	}
	program := filepath.Join(t.TempDir(), "client.exe")
	goCommand("build", "-ldflags", "-s -w", "-o", program, ".")
	return program
}

const manualPage = "../../docs/how-to/go-library.md"

// readFile returns the content of a file, or fails the test.
func readFile(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// TestManualPage checks that the model and the Go code in the manual are those of the examples, which are run.
func TestManualPage(t *testing.T) {
	page := readFile(t, manualPage)
	if !strings.Contains(page, readFile(t, "testdata/shop.nines")) {
		t.Error("the page does not have the model testdata/shop.nines")
	}
	examples := strings.ReplaceAll(readFile(t, "example_test.go"), "testdata/", "")
	words := func(code string) string { return strings.Join(strings.Fields(code), " ") }
	for _, block := range strings.Split(page, "```go\n")[1:] {
		code, _, _ := strings.Cut(block, "```")
		if _, body, isProgram := strings.Cut(code, "func main() {"); isProgram {
			code = strings.TrimSuffix(body, "}\n")
		}
		if !strings.Contains(words(examples), words(code)) {
			t.Errorf("no example has this code:\n%s", code)
		}
	}
}

// TestNoTerminalCode checks that the package does not depend, even indirectly, on code that parses flags, prints or draws.
func TestNoTerminalCode(t *testing.T) {
	dependencies, err := exec.Command("go", "list", "-deps", ".").Output()
	if err != nil {
		t.Fatal(err)
	}
	unwanted := regexp.MustCompile(`(?m)^.*(spf13|charmbracelet|x/term|os/signal|v1/plot|internal/(report|chart)$).*`)
	if found := unwanted.FindAll(dependencies, -1); found != nil {
		t.Errorf("the package depends on %s", found)
	}
}
