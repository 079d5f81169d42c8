package integration_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"nines/cmd"
	"nines/cmd/internal/editor/live"
	"nines/model"
	"nines/model/modeltest"
)

// closeCalls has requirements of every kind, with thresholds on both sides of the true values.
const closeCalls = `mission 1y
component pod { fails every 20d repair 20m }
component db { fails every weibull(shape 2, mean 1y) repair 2h }
service shop { runs 1 of pod x 2  needs db }
require shop.availability >= 99.97%
require shop.availability >= 99.98%
require shop.mttf >= 200d
require shop.reliability >= 90%
require shop.reliability(7d) >= 90%
require shop.availability >= 99.86% in 30d with 90%
require shop.availability >= 99.86% in 30d with 99%
require shop survives any 1 of pod
require shop survives any 2 of pod
`

// TestPageAgreesWithCheck checks that the watch page gives each requirement the verdict of check, or "undecided".
func TestPageAgreesWithCheck(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	t.Run("wear-out", func(t *testing.T) { testPageAgreesWithCheck(t, closeCalls) })
	t.Run("constant rate", func(t *testing.T) {
		testPageAgreesWithCheck(t, strings.Replace(closeCalls, "weibull(shape 2, mean 1y)", "1y", 1))
	})
}

func testPageAgreesWithCheck(t *testing.T, text string) {
	var stdout bytes.Buffer
	cmd.Run([]string{"check", "-", "--format", "json"}, strings.NewReader(text), &stdout, io.Discard)
	var check struct {
		Requirements []struct{ Status model.Status }
	}
	if err := json.Unmarshal(stdout.Bytes(), &check); err != nil {
		t.Fatal(err)
	}
	request := live.Request{File: "model.nines", Text: []byte(text)}
	for _, page := range []live.Answer{live.Of(t.Context(), request), live.Complete(t.Context(), request)} {
		if len(page.Requirements) != len(check.Requirements) {
			t.Fatalf("the page has %d requirements, and check has %d", len(page.Requirements), len(check.Requirements))
		}
		slices.SortStableFunc(page.Requirements, func(a, b live.Requirement) int { return a.Line - b.Line })
		decided := 0
		for i, got := range page.Requirements {
			if got.Status == model.Undecided {
				continue
			}
			decided++
			if want := check.Requirements[i].Status; got.Status != want {
				t.Errorf("%s: the page says %s, but check says %s", got.Text, got.Status, want)
			}
		}
		if decided < 7 {
			t.Errorf("the page decides only %d requirements: %+v", decided, page.Requirements)
		}
	}
}

// TestRequirementAtRisk checks that every output warns of an SLO that is close to a coin flip. The budget of 8.76 h is
// missed if the repair takes over 4.38 h, which the range makes about 45 % likely.
func TestRequirementAtRisk(t *testing.T) {
	const text = "param fix = 4h (1h to 16h)\nservice app { fails every 4380h repair fix }\nslo app 99.9%\n"
	file := reportModel(t, text)
	safe := reportModel(t, strings.Replace(text, "4h (1h to 16h)", "2h (1h to 3h)", 1))
	output := func(args ...string) string {
		_, stdout, _ := run(args...)
		return strings.Join(strings.Fields(stdout), " ")
	}
	watched := live.Complete(t.Context(), live.Request{File: "m.nines", Text: []byte(text)})
	const budget, warning, chance = "uses 91 % of budget", ", but your ranges allow a miss", " % chance of being met"
	for _, test := range []struct {
		name, got string
		want      []string
	}{
		{"eval", output("eval", file), []string{budget + warning, "1 of 1 met, 1 at risk"}},
		{"check", output("check", file), []string{warning, chance, "met, 1 at risk"}},
		{"check comment", output("check", file, "--format", "markdown"), []string{"### ⚠️", "| ⚠️ |", warning}},
		{"diff comment", output("diff", safe, file, "--format", "markdown"), []string{"✅ → ⚠️", budget + warning}},
		{"report", firstScreen(page(t, file)), []string{
			"SLO of 99.9 % at risk", warning, chance, "To make it safer: halve", "! 1 of 1 requirement at risk",
		}},
		{"watch", fmt.Sprint(watched.Verdicts, watched.Requirements), []string{budget + warning, chance, "1 at risk"}},
	} {
		for _, want := range test.want {
			if !strings.Contains(test.got, want) {
				t.Errorf("%s: no %q in\n%s", test.name, want, test.got)
			}
		}
	}
	if got := output("check", safe); strings.Contains(got, "risk") || strings.Contains(got, warning) {
		t.Errorf("a safe SLO gets a warning:\n%s", got)
	}
}
