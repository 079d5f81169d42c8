package integration_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"path"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/editor/live"
	"nines/dsl"
	"nines/model"
	"nines/model/modeltest"
)

// storyModel has a service that users call above a system and a store, and a second one that meets its SLO.
const storyModel = `param life = %dd
component disk { fails every life repair 6h loses data  costs 100/mo }
component pg { fails every life repair 2h  costs 100/mo }
component lb { fails every 1y repair 3h  costs 30/mo }
store files { disk x 2  read 1  write 2 }
standby db { pg x 2  switch 5m  lag 10m }
system core = db and lb
service status { needs lb  slo 9%% }
service shop { needs core  answers in 800ms  downtime costs 1000/h }
`

// A missedKind is a requirement that storyModel misses.
type missedKind struct {
	text  string
	chart string // in the default chart, if that has an axis for the limit

	isAtWorst bool // it cannot be missed by more
}

// missedKinds has a row for each form of requirement. missedLimits adds one for each measure.
var missedKinds = []missedKind{
	{text: "db.rpo <= 1m"},
	{text: "shop.reliability(30d) >= 99%", chart: "required at 30 d"},
	{text: "shop.availability >= 99.999%", chart: "misses 99.999 %"},
	{text: "shop.availability >= 99.9% in 7d with 99.9%", chart: "SLO 99.9 % (10.1 min)"},
	{text: "shop.downtime <= 10m/y counting outages over 30m"},
	{text: "files.write.availability >= 99.999%"},
	{text: "shop.mttf >= 100d", chart: "required mean: 100 d"},
	{text: "shop.cost <= 200/mo", chart: "limit on the running cost"},
	{text: "db.rpo <= 1m in 1y with 95%"},
	{text: "shop recovers within 1m with 90%", chart: "RTO 1 min"},
	{text: "shop answers within 300ms with 95%"},
	{text: "shop survives lb", isAtWorst: true},
	{text: "shop survives lb within 1m"},
}

// missedLimits returns a requirement on every measure of the language that no design meets.
func missedLimits(t *testing.T) (kinds []missedKind) {
	for _, m := range model.Measures() {
		bound := map[string]string{
			"1": ">= 99.9999%", "s": ">= 10000y", "s/y": ">= 300d/y", "1/y": ">= 9000/y", "outages": ">= 9000", "money/mo": "<= 1/mo",
		}[m.Unit()]
		service := "shop"
		switch {
		case bound == "":
			t.Fatalf("%s needs a limit in the unit %s", m, m.Unit())
		case m == model.Planned: // The model has no maintenance.
			continue
		case m == model.Nines:
			bound = ">= 6"
		case m == model.Takeovers:
			service = "db"
		case m.OfData():
			service = "files"
		}
		kinds = append(kinds, missedKind{text: fmt.Sprintf("%s.%s %s", service, m, bound)})
	}
	return kinds
}

// TestStoryCoversEveryKind fails if requirements get a field or a measure that the tables above do not use.
func TestStoryCoversEveryKind(t *testing.T) {
	text := fmt.Sprintf(storyModel, 60)
	for _, kind := range slices.Concat(missedKinds, missedLimits(t)) {
		text += "require " + kind.text + "\n"
	}
	sys, diagnostics := dsl.Load("model.nines", []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatal(diagnostics)
	}
	for i, field := range reflect.VisibleFields(reflect.TypeFor[model.Requirement]()) {
		if !slices.ContainsFunc(sys.Requirements, func(q model.Requirement) bool { return !reflect.ValueOf(q).Field(i).IsZero() }) {
			t.Errorf("no requirement sets %s", field.Name)
		}
	}
	untested := []model.Measure{model.Planned, model.MeanLoss, model.LossEvents, "window_miss", "pages", "time_to_page", "unpaged_budget"}
	for _, m := range model.ResultMeasures() {
		isUsed := slices.ContainsFunc(sys.Requirements, func(q model.Requirement) bool { return q.Measure == m })
		if !isUsed && !slices.Contains(untested, m) {
			t.Errorf("no requirement limits %s", m)
		}
	}
}

// A toldStory is what the JSON of a command says about the lead and the requirements.
type toldStory struct {
	Summary      struct{ Lead struct{ Name string } }
	Lead         string
	Requirements []toldRequirement
	Points       []toldStory
	Plans        []toldPlan
	WholePlan    toldPlan `json:"whole_plan"`
}

type toldRequirement struct{ Text, Status, Amount string }

type toldPlan struct{ Changes []struct{ Text string } }

func told(t *testing.T, args ...string) (s toldStory) {
	t.Helper()
	_, text, messages := run(append(args, "--format=json")...)
	if err := json.Unmarshal([]byte(text), &s); err != nil {
		t.Fatalf("%s: %v\n%s", args[0], err, messages)
	}
	return s
}

func (s toldStory) on(requirement string) toldRequirement {
	for _, q := range s.Requirements {
		if q.Text == "require "+requirement {
			return q
		}
	}
	return toldRequirement{}
}

// said returns the words that a command prints or draws.
func said(args ...string) string {
	_, text, messages := run(args...)
	if strings.HasPrefix(text, "<") {
		return withoutMarkup(text)
	}
	return strings.Join(strings.Fields(text+messages), " ")
}

func mustSay(t *testing.T, text string, phrases ...string) {
	t.Helper()
	for _, phrase := range phrases {
		if !strings.Contains(text, phrase) {
			t.Errorf("no %q in: %.900s", phrase, text)
		}
	}
}

// TestStory checks that every command leads with the service that misses a requirement, says so first, and shows the
// value that decided it.
func TestStory(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	kinds := slices.Concat(missedKinds, missedLimits(t))
	for i, kind := range kinds {
		life := 40 + random.IntN(40)
		t.Run(kind.text, func(t *testing.T) {
			modeltest.SkipRow(t, 1, i)
			text := fmt.Sprintf(storyModel, life) + "require " + kind.text
			file := reportModel(t, text)
			subject := regexp.MustCompile(`^\w+`).FindString(kind.text)
			owner := subject
			if strings.HasPrefix(kind.text, "db.rpo") { // The users of shop lose the data.
				owner = "shop"
			}
			vary := fmt.Sprintf("--vary=life=%dd,%dd", life, life/2)
			evaluated, swept := told(t, "eval", file), told(t, "sweep", file, vary)
			mustSay(t, evaluated.Summary.Lead.Name+" "+swept.Lead, owner+" "+owner)
			mustSay(t, evaluated.on(kind.text).Status+" "+swept.Points[0].on(kind.text).Status, "fail fail")
			mustSay(t, said("plot", file, "--runs=200", "-o", "-"), "Misses “"+kind.text+"”: ", kind.chart)
			checkSweepShowsValues(t, file, vary, kind.text, evaluated, swept)
			if i >= modeltest.Sample(len(missedKinds), len(kinds)) {
				return
			}
			everywhere := "Missed with every option: " + kind.text
			mustSay(t, said("sweep", file, vary), everywhere+". SERVICE")
			mustSay(t, said("sweep", file, vary, "--plot=-", "-o", filepath.Join(t.TempDir(), "table.txt")), everywhere)
			mustSay(t, said("plot", file, reportModel(t, text), "--runs=200", "-o", "-"), everywhere)
			mustSay(t, said("check", file), "✗ "+subject)
			explained, missed := said("explain", file), "The model misses `"+kind.text+"`"
			if strings.Contains(explained, " Missed ✗ ") { // Causes of downtime do not explain this kind, so it leads.
				missed = " Missed ✗ " + subject
			}
			mustSay(t, explained, " "+owner+": ", missed)
			colors := regexp.MustCompile(`causes of (downtime of ` + owner + ` \(|the [\w ]+ of ` + owner + `\.)`)
			if diagram := said("graph", file, "-o", "-"); !colors.MatchString(diagram) {
				t.Errorf("the colors are not about %s: %s", owner, diagram)
			}
			mustSay(t, told(t, "simulate", file, "--runs=30", "--method=plain").Summary.Lead.Name, owner)
			mustSay(t, live.Complete(t.Context(), live.Request{File: file, Text: []byte(text)}).Summary.Service, owner)
			report := page(t, file)
			checkReportHasPlanOfImprove(t, file, report, owner, kind.text)
			checkVerdictsShowValues(t, text, report, vary, kind.text, evaluated.on(kind.text).Amount)
			if i < len(missedKinds) { // Some of the other limits ask for more downtime.
				checkWorseIsWorse(t, text, kind)
			}
		})
	}
}

// checkSweepShowsValues checks that the table of a sweep has the value that decided a requirement at each point, whatever
// its measures. The first point is the model that was evaluated.
func checkSweepShowsValues(t *testing.T, file, vary, requirement string, evaluated, swept toldStory) {
	first := swept.Points[0].on(requirement).Amount
	if want := evaluated.on(requirement).Amount; first == "" || want != "" && !strings.HasPrefix(want, first) {
		t.Errorf("the sweep has %q, and eval has %q", first, want)
	}
	for _, table := range []string{said("sweep", file, vary), said("sweep", file, vary, "--measure=wrong")} {
		for _, point := range swept.Points {
			mustSay(t, table+" ", " "+point.on(requirement).Amount+" ")
		}
	}
}

// checkVerdictsShowValues checks that every output with a verdict on a requirement shows the value that decided it. amount
// is that of `nines eval`, or "" if the requirement has no number.
func checkVerdictsShowValues(t *testing.T, text, report, vary, requirement, amount string) {
	file := reportModel(t, text)
	mustSay(t, said("eval", file), amount)
	mustSay(t, said("eval", file, "--all"), amount)
	mustSay(t, said("explain", file), amount)
	mustSay(t, said("plot", file, reportModel(t, text), "--runs=200", "-o", "-"), amount)
	chart := said("sweep", file, vary, "--measure=nines", "--plot=-", "-o", filepath.Join(t.TempDir(), "table.txt"))
	if !strings.Contains(requirement, ".nines ") { // That value is drawn.
		mustSay(t, chart, strings.TrimSuffix(amount, " nines"))
	}
	checked := told(t, "check", file).on(requirement).Amount
	mustSay(t, said("check", file), checked)
	mustSay(t, said("eval", reportModel(t, text+"\nscenario \"worse\" { life = 20d }"), "--scenario=all"), checked)
	mustSay(t, strings.Join(strings.Fields(withoutMarkup(report)), " "), checked)
}

// checkWorseIsWorse makes everything in a storyModel worse. No comparison may call that better, and the gate must not pass
// it, even if fewer service hours hide the downtime.
func checkWorseIsWorse(t *testing.T, text string, kind missedKind) {
	worse := strings.NewReplacer("every life", "every life / 2", "every 1y repair 3h", "every 200d repair 5h",
		"100/mo", "200/mo", "switch 5m  lag 10m", "switch 9m  lag 20m", "800ms", "2s").Replace(text)
	hidden := strings.Replace(worse, "needs core", "needs core  hours mon-fri 08:00-12:00", 1)
	praise := regexp.MustCompile(`(?i)less downtime|fewer outages|is better|improves|now met`)
	conditions := []string{"downtime worsens", "rpo worsens"}
	if !kind.isAtWorst {
		conditions = append(conditions, "requirement worsens")
	}
	before := reportModel(t, text)
	for t, changed := range modeltest.Rows(t, 1, []string{worse, hidden}) {
		after := reportModel(t, changed)
		for _, condition := range conditions {
			code, out, messages := run("diff", before, after, "--fail-if", condition)
			headline, _, _ := strings.Cut(out, "\n\n")
			if code != 1 && code != 3 || praise.MatchString(headline) {
				t.Errorf("%s exits with %d for\n%s\n%s%s", condition, code, changed, out, messages)
			}
		}
	}
}

// TestClearVerdicts checks that a chart which needs no evaluation still has the right verdict, at wide and close margins.
func TestClearVerdicts(t *testing.T) {
	// The downtime is about 2 h in 20 d, which makes 99.585 %.
	const design = `component web { fails every 20d repair 2h }
		component pg { fails every 1y repair 1h }
		standby db { pg x 2  switch fixed(5m) }
		service shop { needs web, db tolerates 2m  slo %v%% }`
	slos := []float64{99.9, 99, 99.55, 99.62}
	for t, slo := range modeltest.Rows(t, 2, slos) {
		text := said("plot", reportModel(t, fmt.Sprintf(design, slo)), "--kind=outages", "--runs=200", "-o", "-")
		if strings.Contains(text, "Misses “") != (slo > 99.585) {
			t.Errorf("wrong verdict on %v %%: %s", slo, text)
		}
		if slo == slos[0] {
			mustSay(t, text, "the average downtime is over budget")
		}
	}
}

func checkReportHasPlanOfImprove(t *testing.T, file, whole, owner, requirement string) {
	screen := firstScreen(whole)
	opening := regexp.MustCompile(`^Reliability of ` + owner + ` (SLO [^:]{0,20}|Requirement “.*?”) missed\.`)
	if !opening.MatchString(screen) || strings.Contains(screen, "Best fixes") || strings.Contains(whole, "next nine") {
		t.Errorf("the report does not keep to the miss: %s", screen)
	}
	if strings.Contains(screen, "can search further") { // The report has stopped a long search.
		return
	}
	changes := told(t, "improve", file).WholePlan.Changes
	for _, change := range changes {
		mustSay(t, strings.ToLower(withoutMarkup(whole[strings.Index(whole, `<section id="plan"`):])), strings.ToLower(change.Text))
	}
	planned := len(changes) > 0
	if planned != strings.Contains(whole, "Plan to meet the requirements") {
		t.Error("only one of improve and the report has a plan")
	}
	if !planned {
		mustSay(t, said("improve", file), requirement)
	}
}

// TestOutputsDoNotChoose keeps the choice of services and requirements in the story.
func TestOutputsDoNotChoose(t *testing.T) {
	outputs := slices.Concat(codeBelow(t, "cmd/internal/output"), codeBelow(t, "cmd/internal/editor/live"))
	for pattern, allowed := range map[string][]string{
		`summary\.(NewStory|Contenders|Displayed)\(|judge\.(Choose|Recorded|Watched)\(|summary\.(Story|Subjects)\{`: nil,
		`\.ErrorBudget\(&?(t|target|sys|\w\.System)\b`:                                                              {"plots/limits.go"},
		`range (sys|[\w.]+\.(sys|System))\.Requirements`:                                                            {"plots/limits.go", "live/requirements.go"},
	} {
		chooses := regexp.MustCompile(pattern)
		for _, file := range outputs {
			name := path.Base(path.Dir(file)) + "/" + path.Base(file)
			if found := chooses.FindString(read(t, repo+"/"+file)); found != "" && !slices.Contains(allowed, name) {
				t.Errorf("%s has %q, but must read the summary.Story of its Analyzer", file, found)
			}
		}
	}
}
