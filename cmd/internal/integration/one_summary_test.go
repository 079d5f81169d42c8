package integration_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"nines/cmd/internal/editor/live"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/output/present"
	"nines/model"
	"nines/model/modeltest"
)

// These patterns find the statements in the text of eval.
var (
	headlinePattern = regexp.MustCompile(`(?m)^ \S.*: .*(available|nines of durability|chance of surviving).*\n((?:   .*\n)+)`)
	factPattern     = regexp.MustCompile(`^   (\S.*?)  +(\S.*)`)
	caveatPattern   = regexp.MustCompile(`\((may be \w+): `)
	tallyPattern    = regexp.MustCompile(`(?m)^ Requirements: (\d+ of \d+) (met|missed)([^(\n]*)`)
	verdictPattern  = regexp.MustCompile(`(?m)^   ([✓✗]) (\S.*?)(  |$)`)
	causePattern    = regexp.MustCompile(`(?m)^   (\S.*?)  +([\d.]+ \w+)  +([\d.]+) %`)
)

// mainResults are the labels of the lines of a summary that the report shows as tiles, or as a table of causes.
var mainResults = []string{
	"Time to failure", "Downtime", "Outages", "Availability", "Time to data loss", "Durability", "Cause",
}

// oneLine joins the words of some texts.
func oneLine(texts ...string) string {
	return strings.Join(strings.Fields(strings.Join(texts, " ")), " ")
}

// watchedText returns what the watch page shows first about a model, and all that it shows.
func watchedText(t *testing.T, file string) (first, whole string) {
	t.Helper()
	files := load.NewFiles(nil)
	m, err := files.Open(t.Context(), []string{file}, compiled.Variant{})
	if err != nil {
		t.Fatal(err)
	}
	a := live.Complete(t.Context(), live.Request{File: file, Text: m.Text(), Open: files.OpenUsed})
	texts := []string{a.Summary.Caveat, a.Verdicts}
	for _, line := range a.Summary.Lines {
		texts = append(append(texts, line.Label), line.Text...)
	}
	first = oneLine(texts...)
	for _, c := range a.Summary.Causes {
		texts = append(texts, c.Name, c.Downtime, c.Percent)
	}
	for _, q := range a.Requirements {
		texts = append(texts, map[model.Status]string{model.Pass: "✓", model.Fail: "✗"}[q.Status], q.Text)
	}
	return first, oneLine(texts...)
}

// TestPagesSayWhatEvalSays checks that every caveat, count, verdict and large cause in the text of eval is in the report
// and on the watch page. Any further line of the summary counts as a caveat. With LONG=all, the test covers all examples
// and realistic designs.
func TestPagesSayWhatEvalSays(t *testing.T) {
	const shop = "param fix = 40m\ncomponent db { fails every 90d repair fix }\nservice shop { needs db }\n"
	cases := [][]string{
		{reportModel(t, shop+"require shop.availability >= 99.9%\nrequire shopp.availability >= 99.99%")},
		{reportModel(t, shop+"require shopp.availability >= 99.99%")},
		{reportModel(t, "# [disagrees: db] db was down for 9 h, but the model gave it 3 h.\n"+shop)},
		{reportModel(t, shop+"slo shop 99.9%\nscenario \"slow\" { fix = 4h }"), "--scenario", "slow"},
		{repo + "/examples/imported/shop.nines"},
		{repo + "/examples/webshop.nines"},
		{repo + "/testdata/designs/startup.nines"},
	}
	if modeltest.Deep() {
		designs, _ := filepath.Glob(repo + "/testdata/designs/*.nines")
		examples, _ := filepath.Glob(repo + "/examples/*.nines")
		for _, file := range slices.Concat(designs, examples) {
			cases = append(cases, []string{file})
		}
	}
	for t, args := range modeltest.Rows(t, 1, cases) {
		t.Run(filepath.Base(args[0]), func(t *testing.T) {
			_, evaluated, _ := run(append([]string{"eval"}, args...)...)
			report := strings.ReplaceAll(page(t, args...), "\u00a0", " ")
			report = regexp.MustCompile(`<span class="unseen">\w+</span>|●`).ReplaceAllString(report, "")
			report, _, _ = strings.Cut(report, `<section id="appendix"`)
			first := regexp.MustCompile(`(\d+ of \d+) requirements? `).ReplaceAllString(firstScreen(report), "$1 ")
			checkSaysTheSame(t, "the report", evaluated, first, withoutMarkup(report))
			if len(args) == 1 { // The page has no scenarios.
				first, whole := watchedText(t, args[0])
				checkSaysTheSame(t, "the watch page", evaluated, first, whole)
			}
		})
	}
}

// checkSaysTheSame looks for the statements in the text of eval on the first screen of an output, or in all of it.
func checkSaysTheSame(t *testing.T, output, evaluated, first, whole string) {
	t.Helper()
	compared := 0
	want := func(text, pattern string) {
		t.Helper()
		compared++
		if !regexp.MustCompile("(?i)" + pattern).MatchString(text) {
			t.Errorf("%s lacks %q of\n%s", output, pattern, evaluated)
		}
	}
	if caveat := caveatPattern.FindStringSubmatch(oneLine(evaluated)); caveat != nil {
		want(first, caveat[1])
	}
	for _, v := range verdictPattern.FindAllStringSubmatch(evaluated, -1) {
		if !strings.Contains(v[2], "..") { // The page has a row for each copy.
			want(whole, v[1]+" "+regexp.QuoteMeta(v[2]))
		}
	}
	// The pages also decide what eval leaves open.
	if tally := tallyPattern.FindStringSubmatch(evaluated); tally != nil && !strings.Contains(tally[3], "simulation") {
		if !strings.Contains(first, "at risk") { // The report counts these first.
			want(first, tally[1]+" "+tally[2])
		}
		if unchecked := regexp.MustCompile(`\d+ not checked`).FindString(tally[3]); unchecked != "" {
			want(first, unchecked)
		}
	}
	headline := headlinePattern.FindStringSubmatch(evaluated)
	if headline == nil { // a comparison, of which the page shows one service
		return
	}
	for line := range strings.Lines(headline[2]) {
		if fact := factPattern.FindStringSubmatch(line); fact != nil && !slices.Contains(mainResults, fact[1]) {
			// Each output samples the ranges by itself.
			want(first, regexp.MustCompile(`\d+(\\\.\d+)?`).ReplaceAllString(regexp.QuoteMeta(oneLine(line)), `[\d.]+`))
		}
	}
	for _, cause := range causePattern.FindAllStringSubmatch(evaluated, -1) {
		const large = 5 // percent
		share, _ := strconv.ParseFloat(cause[3], 64)
		if share <= large || regexp.MustCompile(`^(subtotal|\d+ others?)$`).MatchString(cause[1]) {
			continue
		}
		name, _, _ := strings.Cut(strings.TrimSuffix(cause[1], " (causes overload)"), "…")
		pattern := regexp.QuoteMeta(strings.TrimSuffix(name, ")"))
		if strings.Contains(evaluated, "exact for these inputs") {
			pattern += `[^%]* ` + regexp.QuoteMeta(cause[2]+" "+cause[3]+" %")
		}
		want(whole, pattern)
	}
	if compared == 0 && !modeltest.Deep() {
		t.Errorf("found nothing to compare in\n%s", evaluated)
	}
}

// TestReportShowsWhatWasUsed checks the values of overridden params, and the place of a requirement in another file.
func TestReportShowsWhatWasUsed(t *testing.T) {
	file := reportModel(t, `use "data.nines" as data { fix = 2h  life = 50d  spare = 3 }
service shop { needs data.db }
scenario "other" { data.life = 1d }
scenario "slow" { data.fix = 4h  data.spare = 4 }
`)
	const data = "param fix = 1h\nparam life = 90d\nparam spare = 1\ncomponent db { fails every life repair fix }\nrequire db.mttf >= 1d\n"
	if err := os.WriteFile(filepath.Join(filepath.Dir(file), "data.nines"), []byte(data), 0o666); err != nil {
		t.Fatal(err)
	}
	text := page(t, file, "--scenario", "slow", "--set", "data.spare=5")
	mustSay(t, withoutMarkup(text), "data.fix 4h (from the scenario, instead of 1h)",
		"data.life 50d (from the use statement, instead of 90d)", "data.spare 5 (from --set, instead of 1)")
	_, requirements, _ := strings.Cut(text, `<section id="requirements"`)
	requirements, _, _ = strings.Cut(requirements, "</section>")
	if !strings.Contains(requirements, "data.nines:5") || strings.Contains(requirements, "href") {
		t.Errorf("want the place in data.nines without a link, got\n%s", requirements)
	}
}

// TestFixWithAnotherFailover checks that a fix says why it saves less than the same change in the plan.
func TestFixWithAnotherFailover(t *testing.T) {
	const shop = "component db { fails every 90d repair 1h }\nservice shop { needs db }\nslo shop 99.99%\n"
	const marked = "add a second db, with a 30 s failover (unlike the plan) 4.02 h"
	mustSay(t, withoutMarkup(page(t, reportModel(t, shop+"require shop.mttf >= 1y"))), "add a second db 4.05 h", marked)
	if strings.Contains(page(t, reportModel(t, shop)), "unlike the plan") {
		t.Error("a fix is marked, although the plan has the same failover time")
	}
}

// TestConclusionIsQualified checks that "met" and "exact" claim no more than is known.
func TestConclusionIsQualified(t *testing.T) {
	const shop = "component db { fails every 90d repair 1h }\nservice shop { needs db }\nslo shop 99.9%\n"
	file := reportModel(t, shop+"require shopp.mttf >= 1d\n")
	screen := firstScreen(page(t, file))
	mustSay(t, screen, "SLO of 99.9 % met on average.", "1 requirement was not checked", "Next step: correct the model.",
		"Exact for these inputs. The share of missed windows is simulated.")
	for _, args := range [][]string{{"eval"}, {"eval", "--all"}} {
		_, text, _ := run(append(args, reportModel(t, shop))...)
		mustSay(t, oneLine(text), "exact for these inputs", "met on average", "missed in ", "months (simulated)")
	}
	a := live.Complete(t.Context(), live.Request{File: "shop.nines", Text: []byte(shop)})
	mustSay(t, a.Requirements[0].Verdict+" "+a.Summary.Legend, "met on average", "missed windows is simulated")
}

// TestChartsSayWhatEvalSays checks that every kind of chart calls an SLO at risk if, and only if, eval does.
func TestChartsSayWhatEvalSays(t *testing.T) {
	const shop = `param fix = 1h (30m to 3h)
param life = 90d
component db { fails every life repair fix costs 100/mo }
service api { needs db }
service shop { needs api }
scenario "better" { life = 100d }
`
	charts := [][]string{{"--kind", "nines"}, {"--scenario", "all"}, {"--scenario", "all", "--kind", "cost"}, {}}
	for _, kind := range present.PlotKinds {
		charts = append(charts, []string{"--kind", kind.Name})
	}
	// A claim may be qualified in its own sentence.
	claim := regexp.MustCompile(`\b(meets|met)\b.*?(\.\s|$)`)
	for t, flags := range modeltest.Rows(t, 3, charts) {
		for requirements, atRisk := range map[string]bool{
			"slo shop 99.9%": true,
			"slo shop 99.9%\nrequire shop.mttf >= 1d": true,
			"slo shop 99%": false,
		} {
			file := reportModel(t, shop+requirements)
			if _, evaluated, _ := run("eval", file); strings.Contains(evaluated, "at risk") != atRisk {
				t.Fatalf("want at risk: %v, got\n%s", atRisk, evaluated)
			}
			_, svg, problems := run(append([]string{"plot", file, "-o", "-"}, flags...)...)
			text := withoutMarkup(svg)
			if strings.Contains(strings.ToLower(text), "at risk") != atRisk || text == "" {
				t.Errorf("%v of %q: want at risk: %v, got %s%s", flags, requirements, atRisk, text, problems)
			}
			isAboutMonths := slices.Contains(flags, "year")
			for _, sentence := range claim.FindAllString(text, -1) {
				if atRisk && !isAboutMonths && !strings.Contains(sentence, "but it is at risk") {
					t.Errorf("%v of %q: an SLO is at risk, but the chart says %q", flags, requirements, sentence)
				}
			}
		}
	}
	_, overview, _ := strings.Cut(page(t, reportModel(t, shop+"slo shop 99.9%")), "<svg")
	mustSay(t, withoutMarkup(overview), "99.9 % at risk", "At risk with every option")
}

// TestReportHasOnlyCaveatsThatApply checks the converse of TestPagesSayWhatEvalSays.
func TestReportHasOnlyCaveatsThatApply(t *testing.T) {
	const db = "component db { fails every 1y repair 10m }\n"
	withDeploys := reportModel(t, db+"service api { needs db }\nservice shop { needs api  deploys 5/w bad 2% detect 5m rollback 10m }")
	if screen := firstScreen(page(t, withDeploys)); strings.Contains(screen, "Not counted") {
		t.Errorf("the deploys of shop count, but the report says\n%s", screen)
	}
	text := withoutMarkup(page(t, reportModel(t, db+"service shop { runs db x 3 }")))
	if got := strings.Count(text, "Results above 9 nines"); got != 1 {
		t.Errorf("the note on independent failures appears %d times in\n%s", got, text)
	}
}
