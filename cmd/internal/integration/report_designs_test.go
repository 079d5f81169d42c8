package integration_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"nines/model/modeltest"
)

// sectionOf returns the HTML of the section of a page that has the given ID.
func sectionOf(page, id string) string {
	_, section, _ := strings.Cut(page, `<section id="`+id+`"`)
	section, _, _ = strings.Cut(section, "</section>")
	return section
}

// writeDesigns changes to a temporary folder with some designs. The downtimes of shop are 1e-3, 1e-6 and 5e-4 of the time.
func writeDesigns(t *testing.T) {
	t.Chdir(t.TempDir())
	const db = "component db { fails every 999h repair 1h costs 100/mo }\n"
	for file, text := range map[string]string{
		"single.nines":  db + "service shop { needs db }\nslo shop 99.92%",
		"pair.nines":    db + "service shop { needs any of db x 2 }\nslo shop 99.92%",
		"managed.nines": "external db { availability 99.95% repair 1h }\nservice shop { needs db }\nslo shop 99.92%",
		"strict.nines":  db + "service shop { needs db }\nslo shop 99.99%",
		"unset.nines":   db + "service shop { needs db }",
		"renamed.nines": db + "service store { needs db }\nslo store 99%",
		"inner.nines":   db + "service shop { needs db }\nservice edge { fails every 9h repair 1h  needs shop }\nslo edge 99%",
		"mission.nines": "mission 90d\ncomponent db { fails every 3y }\nservice shop { needs db }\nrequire shop.reliability >= 90%",
		"risky.nines":   "param fix = 30m (10m to 3h)\ncomponent db { fails every 999h repair fix }\nservice shop { needs db }\nslo shop 99.92%",
		"parts.nines":   db,
		"mttf.nines":    db + "service shop { needs db }\nslo shop 99%\nrequire shop.mttf >= 1y",
		"jobs.nines":    db + "service shop { needs any of db x 2 }\nservice jobs { fails every 9h repair 1h }\nslo shop 99.92%\nslo jobs 99.92%",
		"typo.nines":    db + "service shop { needs any of db x 2 }\nslo shop 99.92%\nrequire shop.mtff >= 1y",
		"mail.nines":    "external mail { availability 99.9% repair 1h }\nservice shop { needs mail }",
		"partly.nines":  db + "component lb { fails every 999h repair 1h }\nservice shop { needs db, lb }",
		"deploys.nines": "model \"Deployed\"\n" + db + "service shop { needs db  deploys 1/w bad 1% detect 5m rollback 5m }",
		"side.nines":    db + "service api { needs db }\nsystem shop = series(api, db)\nslo shop 99%\nrequire api.mttf >= 1y",
		"capped.nines":  db + "service shop { needs db }\nrequire shop.cost <= 150/mo",
	} {
		if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
}

// TestReviewConclusion checks the sentence that starts a report on several designs.
func TestReviewConclusion(t *testing.T) {
	writeDesigns(t)
	for t, c := range modeltest.Rows(t, 1, []struct{ args, want string }{
		{"single.nines pair.nines managed.nines", "pair.nines and managed.nines meet the SLO of 99.92 %, while single.nines misses it."},
		{"single.nines pair.nines --to 99%", "For shop, every design meets the target of 99 % today."},
		{"unset.nines managed.nines --to 99.99%", "no design meets the target of 99.99 % today, but every design can meet it with its plan."},
		{"strict.nines pair.nines", "pair.nines meets its own requirements, while strict.nines misses its own requirements."},
		{"pair.nines unset.nines", "pair.nines meets the SLO of 99.92 %. No SLO is set in unset.nines."},
		{"unset.nines parts.nines", "No SLO is set for shop."},
		{"unset.nines inner.nines", "No SLO is set for shop."},
		{"unset.nines renamed.nines --to 99.99% --keep db", "For shop, every design misses the target of 99.99 %."},
		{"unset.nines inner.nines --system edge", "For edge, inner.nines misses the SLO of 99 %."},
		{"pair.nines risky.nines", "pair.nines meets the SLO of 99.92 %, while risky.nines is at risk of missing it."},
		{"pair.nines mttf.nines", "pair.nines meets its own requirements, while mttf.nines misses its own requirements."},
		{"pair.nines jobs.nines", "pair.nines meets its own requirements, while jobs.nines misses its own requirements."},
		{"pair.nines typo.nines", "pair.nines meets its own requirements, while typo.nines may miss its own requirements. In typo.nines, 1 requirement was not checked"},
		{"single.nines managed.nines --to 99.9999%", "every design misses the target of 99.9999 %."},
		{"mission.nines mission.nines", "every design meets “shop.reliability >= 90%”."},
	}) {
		if screen := firstScreen(page(t, strings.Fields(c.args)...)); !strings.Contains(screen, " "+c.want) {
			t.Errorf("%s: got %q, want %q", c.args, screen, c.want)
		}
	}
}

// TestReviewFirstScreen checks what a reader needs to decide. A second db leaves 1e-6 of the time, and 30 s of every 999 h.
func TestReviewFirstScreen(t *testing.T) {
	writeDesigns(t)
	for _, c := range []struct{ args, want string }{
		{"single.nines pair.nines --to 99.99%", `single.nines 8.76 h ✗ missed 4.9\d min ✓ met 100 → 200 add a second db pair.nines 31.5 s ✓ met 200 none Today Missed`},
		{"renamed.nines partly.nines --to 99.85%", `partly.nines \(shop\) 17.5 h ✗ missed .* ✓ met over 100 → over \d00 add`},
		{"mail.nines unset.nines --to 99.99% --keep db", `✓ met add an independent fallback for mail unset.nines 8.76 h ✗ missed 100 no plan`},
		{"risky.nines typo.nines --to 99.92%", `1 requirement was not checked.* ✓ at risk none \(5\d[^)]* % chance of being met\)`},
		{"risky.nines pair.nines --to 99.99%", `risky.nines [^✓]* ✓ met with the best guesses`},
		{"risky.nines --to 99.92%", `Target of 99.92 % at risk\. .* \(5\d[^)]* % chance of being met\).* at risk not counting the target`},
		{"single.nines strict.nines pair.nines", `add --to 99.99% to the command`},
		{"pair.nines unset.nines deploys.nines", `add --to 99.9% to the command.* deploys.nines Deployed 99.* N242`},
	} {
		if screen := firstScreen(page(t, strings.Fields(c.args)...)); !regexp.MustCompile(c.want).MatchString(screen) {
			t.Errorf("%s: got %q, want %q", c.args, screen, c.want)
		}
	}
	for _, files := range []string{"unset.nines mission.nines", "pair.nines pair.nines"} {
		if screen := firstScreen(page(t, strings.Fields(files)...)); strings.Contains(screen, "--to") {
			t.Errorf("%s has no target to suggest, but got %q", files, screen)
		}
	}
}

// TestReviewSections checks that each design says what it leaves out, calls the target no SLO, and refers to no line.
func TestReviewSections(t *testing.T) {
	writeDesigns(t)
	text := page(t, "typo.nines", "deploys.nines", "--to", "99.99%")
	for id, want := range map[string]bool{"design-1": true, "design-2": false} {
		if got := strings.Contains(withoutMarkup(sectionOf(text, id)), "Not counted bad deploys"); got != want {
			t.Errorf("%s says that it leaves out deploys: %t", id, got)
		}
	}
	if !strings.Contains(text, `class="table stacks plans"`) {
		t.Error("the table of plans has no layout for phones")
	}
	_, body, _ := strings.Cut(text, "<body>")
	if found := regexp.MustCompile(`line \d|slo shop 99.99%`).FindString(body); found != "" || sectionOf(text, "today") == "" {
		t.Errorf("the page has %q, or lacks the table of eval", found)
	}
}

func TestReportKeep(t *testing.T) {
	writeDesigns(t)
	for _, args := range []string{"single.nines", "unset.nines", "unset.nines --to 99.99%"} {
		text := withoutMarkup(page(t, strings.Fields(args+" --keep db")...))
		if strings.Contains(strings.ToLower(text), "add a second db") || !strings.Contains(text, "With --keep") {
			t.Errorf("%s changes db, or does not say why it lacks fixes", args)
		}
	}
	for args, want := range map[string]string{
		"unset.nines mail.nines --keep mali": "of any design.\n  = help: Did you mean `mail`?",
		"unset.nines --keep mail":            "of the model",
		"unset.nines --to 4":                 "'4 nines'",
		"unset.nines --to 99.9":              "write 99.9%",
	} {
		if code, _, stderr := run(strings.Fields("report " + args)...); code != 2 || !strings.Contains(stderr, want) {
			t.Errorf("%s: got the exit code %d:\n%s", args, code, stderr)
		}
	}
}

// TestComparedService checks that every output compares the service with the SLO, although one file leads with another.
func TestComparedService(t *testing.T) {
	writeDesigns(t)
	for command, want := range map[string]string{
		"eval":                         "shop in each file",
		"eval --format json":           `"compared": "shop"`,
		"report":                       "For shop, ",
		"plot -o -":                    "shop: downtime of 2 options",
		"plot -o - --kind reliability": ">shop",
	} {
		if _, stdout, stderr := run(strings.Fields(command + " side.nines pair.nines")...); !strings.Contains(stdout, want) {
			t.Errorf("%s lacks %q: %.2000s%s", command, want, stdout, stderr)
		}
	}
}

// markdownRows returns the rows of the tables in the Markdown of a command, with a space between their cells.
func markdownRows(t *testing.T, args ...string) (rows []string) {
	t.Helper()
	_, stdout, stderr := run(append(args, "--format", "markdown")...)
	for line := range strings.Lines(stdout) {
		if strings.HasPrefix(line, "| ") {
			rows = append(rows, strings.Join(strings.Fields(strings.NewReplacer("|", "", `\`, "", "&nbsp;", "").Replace(line)), " "))
		}
	}
	if rows == nil {
		t.Fatalf("%s has no table:\n%s%s", args, stdout, stderr)
	}
	return rows
}

// TestReviewHasTableOfEval checks that a report on several designs has the service, the base and the values of eval.
func TestReviewHasTableOfEval(t *testing.T) {
	writeDesigns(t)
	for t, line := range modeltest.Rows(t, 1, []string{
		"managed.nines single.nines pair.nines",
		"single.nines renamed.nines inner.nines parts.nines",
		"inner.nines single.nines",
		"single.nines inner.nines --system shop --system edge",
		"risky.nines mission.nines",
	}) {
		args := strings.Fields(line)
		screen := firstScreen(page(t, args...))
		for _, row := range markdownRows(t, append([]string{"eval"}, args...)...) {
			if !strings.Contains(screen, row) {
				t.Errorf("%s: %q is not in %q", line, row, screen)
			}
		}
	}
}

// TestReportHasPlanOfImprove checks that --to shows the plan of improve, for one design and for each of several.
func TestReportHasPlanOfImprove(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	writeDesigns(t)
	review := page(t, "strict.nines", "managed.nines", "--to", "99.999%")
	for id, file := range map[string]string{"design-1": "strict.nines", "design-2": "managed.nines"} {
		alone := page(t, file, "--to", "99.999%")
		if screen := firstScreen(alone); !regexp.MustCompile(`Target of 99.999 % missed\..* To meet it: add`).MatchString(screen) {
			t.Errorf("%s starts with %q", file, screen)
		}
		for _, row := range markdownRows(t, "improve", file, "--to", "99.999%") {
			row = strings.Replace(row, "slo shop 99.999%", "the target for shop", 1)
			row = regexp.MustCompile(` line \d+$`).ReplaceAllString(row, "") // A review has no source.
			for _, section := range []string{sectionOf(review, id), sectionOf(alone, "plan")} {
				if !strings.Contains(withoutMarkup(section), row) {
					t.Errorf("%s: %q is not in %q", file, row, withoutMarkup(section))
				}
			}
		}
	}
	const lowerRates = "Only a plan with lower failure rates was found"
	capped := page(t, "capped.nines", "--to", "99.99%")
	if !strings.Contains(firstScreen(capped), lowerRates) || !strings.Contains(sectionOf(capped, "plan"), lowerRates) {
		t.Errorf("the conclusion and the plan must both say %q: %s", lowerRates, withoutMarkup(capped))
	}
	if code, _, stderr := run("report", "parts.nines", "--to", "99%"); code != 2 || !strings.Contains(stderr, "needs a service") {
		t.Errorf("a model without a service gives the exit code %d:\n%s", code, stderr)
	}
}

// TestTargetNeedsRepair checks that report, like improve, refuses a target for a service without a long-run availability.
func TestTargetNeedsRepair(t *testing.T) {
	writeDesigns(t)
	want, _, _ := run("improve", "mission.nines", "--to", "99%")
	for _, files := range []string{"mission.nines", "managed.nines mission.nines"} {
		code, _, stderr := run(strings.Fields("report --to 99% " + files)...)
		if code != want || !strings.Contains(stderr, "shop in mission.nines has no long-run availability") {
			t.Errorf("%s: got the exit code %d, want %d:\n%s", files, code, want, stderr)
		}
	}
}

// TestReportPlanHeadings checks that the plan for the next nine marks a change that a team cannot simply make.
func TestReportPlanHeadings(t *testing.T) {
	text := page(t, reportModel(t, "external pay { availability 99.95% repair 1h }\nservice shop { needs pay }"))
	plan, _, _ := strings.Cut(sectionOf(text, "plan"), "Best fixes")
	if !strings.Contains(plan, `scope="rowgroup">only with another provider:</th>`) {
		t.Errorf("the plan has no heading: %s", plan)
	}
}

// TestReportMargins checks that each section with simulated values states their accuracy.
func TestReportMargins(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	file := reportModel(t, titledShop)
	margin := regexp.MustCompile(`(?i)<p>[^<]*simulated to within \d+ %`)
	simulated, exact := page(t, file, "--max-nodes", "2"), page(t, file)
	for _, id := range []string{"requirements", "causes", "plan", "services"} {
		if !margin.MatchString(sectionOf(simulated, id)) || margin.MatchString(sectionOf(exact, id)) {
			t.Errorf("the section %s must have a margin if it is simulated, and only then:\n%s", id, withoutMarkup(sectionOf(simulated, id)))
		}
	}
}

// TestReviewEscapes checks that the titles of a design stay text.
func TestReviewEscapes(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	file := reportModel(t, hostile)
	text := page(t, file, file, "--to", "99.99%")
	if found := regexp.MustCompile(`<script|<img|<style>\*|` + "\u202e").FindString(text); found != "" {
		t.Errorf("the page has %q", found)
	}
}

// TestReviewChart checks that the chart marks the target, and labels each cause with the title that its own design gives it.
func TestReviewChart(t *testing.T) {
	const shop = "\nservice shop { needs db }\nslo shop 99%"
	own := reportModel(t, `component db "Own database" { fails every 999h repair 1h }`+shop)
	bought := reportModel(t, `component db "Managed database" { availability 99.95% repair 1h }`+shop)
	_, chart, _ := strings.Cut(firstScreen(page(t, own, bought, "--to", "99.92%")), "downtime of 2 options")
	for _, want := range []string{"Own database 8.76 h", "Managed database 4.38 h", "misses 99.92 %", "meets 99.92 %", "meets the target", "99.92 % target allows"} {
		if !strings.Contains(chart, want) {
			t.Errorf("%q is not in %q", want, chart)
		}
	}
	if strings.Contains(chart, "SLO") {
		t.Errorf("the chart calls the target an SLO: %q", chart)
	}
}
