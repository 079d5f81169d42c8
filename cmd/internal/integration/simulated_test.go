package integration_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/commands"
	"nines/cmd/internal/output/present"
	"nines/model"
	"nines/model/modeltest"
)

// runSimulated is like run, with the solver switched off.
func runSimulated(args ...string) (code int, stdout, stderr string) {
	var out, err strings.Builder
	code = commands.Run(answer.WithoutSolver(context.Background()), args, strings.NewReader(""), &out, &err)
	return code, out.String(), err.String()
}

// saveModel writes a model to a new file, and returns its name.
func saveModel(t *testing.T, text string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "model.nines")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func decoded[T any](t *testing.T, text string) (value T) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &value); err != nil {
		t.Fatalf("%v in %q", err, text)
	}
	return value
}

// smallModels have prices, a range, a scenario and a missed SLO.
var smallModels = []string{`param mend = 2h (1h to 4h)
component lb { fails every 1y repair 20m costs 30/mo }
component db { fails every 60d repair mend costs 200/mo }
service shop { needs lb, db  deploys 3/w bad 2% detect 8m rollback 7m  downtime costs 500/h }
slo shop 99.95%
scenario "slow" { mend = 3h }
`, `param mend = 2h (1h to 4h)
domain zone[2] { fails every 2y repair 3h }
component vm { fails every 90d repair mend costs 50/mo }
component pg { fails every 90d repair 1h costs 200/mo }
standby db { pg x 2 in zone switch 2m succeeds 90% else 1h }
service shop { runs vm x 1 in zone  needs db  downtime costs 500/h }
slo shop 99.95%
scenario "slow" { mend = 3h }
`, `param mend = 2h (1h to 4h)
component node { fails every 100d repair mend costs 50/mo }
crew ops x 1 { repairs node }
service shop { runs 1 of node x 2  downtime costs 500/h }
slo shop 99.99999%
scenario "slow" { mend = 3h }
`}

// rareModel is the index of the small model whose outages are rare.
const rareModel = 2

// onlySolved lists the JSON fields that a simulated model may lack, with the reason.
var onlySolved = map[string]string{
	".results.measures.time_up.range":  onlyDowntimeIsSampled,
	".results.measures.wrong.range":    onlyDowntimeIsSampled,
	".results.measures.degraded.range": onlyDowntimeIsSampled,
	".results.cut_sets.bound":          cutsFollowFromStructure,
	".results.cut_sets.sum":            cutsFollowFromStructure,
	".cuts.downtime":                   cutsFollowFromStructure,
	".cuts.probability":                cutsFollowFromStructure,
	".single_points.downtime":          cutsFollowFromStructure,
	".single_points.outages":           cutsFollowFromStructure,
	".single_points.probability":       cutsFollowFromStructure,
	".plans.softenable":                "the hint is not worth a simulation of each dependency",
}

const (
	onlyDowntimeIsSampled   = "a simulated range covers only the downtime and what follows from it"
	cutsFollowFromStructure = "the simulator measures causes of downtime, and not the probability of each cut set"
)

// TestEveryCommandWithoutSolver runs each command and chart on small models as usual, and with the solver switched off.
// The second run must have the same sections, and values that agree within their stated errors.
func TestEveryCommandWithoutSolver(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	for i, text := range smallModels {
		file := saveModel(t, text)
		lines := []string{
			"eval --ranges --format json", "check --format json", "check --sure 90% --format json",
			"check --scenario all --format json", "explain --importance fv --format json", "improve --format json",
			"sweep --vary mend=1h,3h --format json", "simulate --runs 64 --format json",
			"diff --format json " + saveModel(t, strings.Replace(text, "0d repair mend", "00d repair mend", 1)),
			"report", "graph --format mermaid", "plot --scenario all",
		}
		for _, kind := range present.PlotKinds {
			lines = append(lines, "plot --kind "+kind.Name)
		}
		for _, line := range lines {
			args := append(strings.Fields(line), file)
			wantCode, want, _ := run(args...)
			code, got, stderr := runSimulated(args...)
			where := fmt.Sprintf("model %d, %s: ", i, line)
			switch {
			case code == wantCode && i == rareModel && line == "plot --kind downtime":
				// This chart is always simulated, and hardly any window has downtime.
			case code != wantCode || code > 1:
				t.Errorf("%sexit code %d, want %d\n%s", where, code, wantCode, stderr)
			case args[0] != "graph" && !strings.Contains(got, "imulated"):
				t.Errorf("%snothing is simulated", where)
			case slices.Contains(args, "json"):
				compareJSON(t, where, "", decoded[any](t, got), decoded[any](t, want))
			case !slices.Equal(sectionPattern.FindAllString(got, -1), sectionPattern.FindAllString(want, -1)):
				t.Errorf("%sgot the sections %q, want %q",
					where, sectionPattern.FindAllString(got, -1), sectionPattern.FindAllString(want, -1))
			}
		}
	}
}

// sectionPattern matches the headings and pictures of a page, and the groups and arrows of a diagram.
var sectionPattern = regexp.MustCompile(`<h2[^>]*>[^<]*|<svg|subgraph|-->`)

// compareJSON checks that got has all fields of want, the same verdicts, and intervals that allow the values of want.
// Hundreds of 95 % intervals are checked, so each is doubled.
func compareJSON(t *testing.T, where, path string, got, want any) {
	t.Helper()
	if onlySolved[path] != "" {
		return
	}
	if got == nil && want != nil {
		t.Errorf("%s%s is missing", where, path)
		return
	}
	switch want := want.(type) {
	case []any:
		got := got.([]any)
		if len(got) == 0 && len(want) > 0 {
			t.Errorf("%s%s is empty", where, path)
		}
		for i := range got {
			k := slices.IndexFunc(want, func(other any) bool { return identity(other) == identity(got[i]) })
			if i < len(want) && identity(want[i]) == identity(got[i]) {
				k = i
			}
			if k >= 0 {
				compareJSON(t, where, path, got[i], want[k])
			}
		}
	case map[string]any:
		got := got.(map[string]any)
		for _, key := range slices.Sorted(maps.Keys(want)) {
			compareJSON(t, where, path+"."+key, got[key], want[key])
		}
		if got["status"] != want["status"] || got["reached"] != want["reached"] {
			t.Errorf("%s%s has another verdict: got %v, want %v", where, path, got, want)
		}
		if want["change"] == string(model.Tolerate) { // The solver's saving is an estimate, whose error JSON lacks.
			return
		}
		for _, keys := range [][3]string{{"value", "low", "high"}, {"downtime", "low", "high"}, {"saved", "saved_low", "saved_high"}} {
			exact, isKnown := want[keys[0]].(float64)
			low, hasLow := got[keys[1]].(float64)
			high, hasHigh := got[keys[2]].(float64)
			if margin := (high-low)/2 + 1e-9*math.Abs(exact); isKnown && hasLow && hasHigh && (exact < low-margin || exact > high+margin) {
				t.Errorf("%s%s of %s is %g to %g, want %g", where, path, identity(want), low, high, exact)
			}
		}
	}
}

// identity returns what tells an element of a JSON list from the others.
func identity(element any) string {
	fields, _ := element.(map[string]any)
	return fmt.Sprint(fields["name"], fields["text"], fields["cause"], fields["events"], fields["code"],
		fields["subject"], fields["change"], fields["where"])
}

// TestOneBaseline checks that all commands give a simulated service the same downtime, and a fix the same saving.
func TestOneBaseline(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	t.Run("small", func(t *testing.T) {
		if !testOneBaseline(t, saveModel(t, smallModels[1]), "shop", runSimulated) {
			t.Error("the plan begins with no fix of explain")
		}
	})
	t.Run("fixed times", func(t *testing.T) { testOneBaseline(t, saveModel(t, fixedFailover), "shop", run) })
	t.Run("saas", func(t *testing.T) {
		modeltest.SkipUnlessDeep(t)
		testOneBaseline(t, repo+"/testdata/designs/saas.nines", "api", run)
	})
}

// fixedFailover is simulated with the usual limits, because its failover takes a fixed time.
const fixedFailover = `component eu, us { fails every 30d repair 1h }
component db { fails every 90d repair 2h }
service shop { needs any of (eu, us) detect 2m  needs db }
slo shop 99.95%
`

// testOneBaseline reports whether the plan begins with a fix that explain has too.
func testOneBaseline(t *testing.T, file, name string, launch func(args ...string) (code int, stdout, stderr string)) bool {
	type fix struct {
		Saved float64
		Edits []struct {
			Line, Column int
			Text         string
		}
	}
	type measures map[model.Measure]struct{ Value float64 }
	type output struct {
		Results []struct {
			Name            string
			Measures, After measures
		}
		Improvements []fix
		Plans        []struct {
			Before  float64
			Changes []fix
		}
	}
	ask := func(args ...string) output {
		_, out, _ := launch(append(args, file, "--format", "json")...)
		return decoded[output](t, out)
	}
	explained := ask("explain", "--system", name)
	plan := ask("improve").Plans[0]
	for _, out := range []output{explained, ask("eval"), ask("eval", "--system", name), ask("diff", file)} {
		for _, r := range out.Results {
			down := r.Measures[model.Unavailability].Value + r.After[model.Unavailability].Value
			if r.Name == name && down != plan.Before {
				t.Errorf("got the unavailability %g, but the plan starts from %g", down, plan.Before)
			}
		}
	}
	first := plan.Changes[0]
	i := slices.IndexFunc(explained.Improvements, func(f fix) bool { return slices.Equal(f.Edits, first.Edits) })
	if i >= 0 && explained.Improvements[i].Saved != first.Saved {
		t.Errorf("the plan begins with %v, but explain has %v", first, explained.Improvements[i])
	}
	return i >= 0
}

// TestHarmlessEditsOfSimulatedDesigns renames everything in random simulated designs, reorders their statements, and
// adds an unused service. No existing service may change, and the gate must pass. DESIGNS=100 tries more of them.
func TestHarmlessEditsOfSimulatedDesigns(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	count := modeltest.Sample(4, 12)
	fmt.Sscan(os.Getenv("DESIGNS"), &count)
	names := regexp.MustCompile(`\b(part|group|zone|region|site|app|main\b|people|patches|stack)`)
	for seed := range uint64(count) {
		text := modeltest.Design(seed) + "slo main 99%\nslo main 99.9999999%\n"
		edited := "component vm { fails every 9d repair 1h } # new\nservice unused { runs vm x 2 }\n" + text
		edited = names.ReplaceAllString(reordered(edited, seed), "my-$1")
		args := []string{"diff", saveModel(t, text), saveModel(t, edited)}
		for _, condition := range []string{
			"requirement fails", "requirement worsens", "single point appears", "availability drops", "mttf drops",
		} {
			args = append(args, "--fail-if", condition)
		}
		code, out, stderr := runSimulated(args...)
		changes := regexp.MustCompile(`Effect on|\(removed\)|imprecise|measurable|Almost|other measures|single point`)
		if code != 0 || !strings.Contains(out, "no change in availability for the others") || changes.MatchString(out) {
			t.Errorf("design %d: exit code %d\n%s%s", seed, code, out, stderr)
		}
	}
}

// reordered returns a model with its top-level statements in a random order.
func reordered(text string, seed uint64) string {
	statements := regexp.MustCompile(`(?m)^[^{\n]*(\{(?:[^{}]|\{[^{}]*\})*\}.*)?\n`).FindAllString(text, -1)
	rand.New(rand.NewPCG(seed, 0)).Shuffle(len(statements), reflect.Swapper(statements))
	return strings.Join(statements, "")
}

// TestSmallSimulatedChanges checks the gate on changes that are far smaller than the error of either version.
func TestSmallSimulatedChanges(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	text := strings.Replace(smallModels[0], "needs lb, db", "needs lb, db  runs pod x 4", 1) +
		"component pod { fails every 20d repair 1m costs 10/mo }\n"
	for _, c := range []struct {
		from, to, want string
		code           int
	}{
		{"rollback 7m", "rollback 9m", "more downtime", 1},
		{"rollback 7m", "rollback 5m", "less downtime", 0},
		{"pod x 4", "pod x 5", "shop: no measurable change (at most ", 0},
	} {
		for _, condition := range []string{"requirement worsens", "availability drops"} {
			code, out, _ := runSimulated("diff", saveModel(t, text), saveModel(t, strings.Replace(text, c.from, c.to, 1)),
				"--fail-if", condition, "--format", "markdown")
			if code != c.code || !strings.Contains(strings.ReplaceAll(out, `\`, ""), c.want) || strings.Contains(out, "pays off") {
				t.Errorf("%s, %s: got exit code %d, want %d and %q\n%s", c.to, condition, code, c.code, c.want, out)
			}
		}
	}
}

// TestUnseenHarm adds 44 minutes of downtime per year, by a failure that is too rare for a history. The gate must not
// let that pass a limit of 10 minutes.
func TestUnseenHarm(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	text := strings.Replace(smallModels[0], "repair mend", "repair mend oncall 08:00-22:00", 1)
	harmed := strings.Replace(text, "needs lb", "needs hall, lb", 1) + "component hall { fails every 200000y repair 6000d }"
	code, out, _ := runSimulated("diff", saveModel(t, text), saveModel(t, harmed), "--fail-if", "availability drops 10m/y")
	if code != 1 && code != 3 {
		t.Errorf("exit code %d\n%s", code, out)
	}
}

// TestFixOfRareOutages checks the availability after a fix that is simulated by itself. A third node with one repairer
// gives an unavailability of 6 (2/2400)³ = 3.5e-9.
func TestFixOfRareOutages(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	if _, out, _ := runSimulated("check", saveModel(t, smallModels[2])); !strings.Contains(out, "→ 99.9999996") {
		t.Error(out)
	}
}

// TestPlanWithoutWindows checks that a share of windows that cannot be known does not prevent a plan for the average.
func TestPlanWithoutWindows(t *testing.T) {
	text := strings.Replace(smallModels[0], "fails every 1y repair 20m", "availability 99.999%", 1)
	file := saveModel(t, text+"require shop.availability >= 99.9% in 30d with 90%")
	if code, out, stderr := run("improve", file, "--to", "99.95%"); code != 0 {
		t.Errorf("exit code %d\n%s%s", code, out, stderr)
	}
	if code, out, stderr := run("improve", file, "--format", "json"); code != 0 {
		t.Errorf("exit code %d\n%s%s", code, out, stderr)
	}
}
