package integration_test

import (
	"math"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"nines/model/modeltest"
)

// TestStatedAccuracy compares the unmarked values of a simulation with their formulas. Each must be within the accuracy
// that the header states.
func TestStatedAccuracy(t *testing.T) {
	file := filepath.Join(t.TempDir(), "api.nines")
	if err := os.WriteFile(file, []byte("service api { fails every 20d repair 30m }\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	_, text, _ := run("simulate", file, "--until", "3%")
	number := func(pattern string) float64 {
		found := regexp.MustCompile(pattern).FindStringSubmatch(text)
		if found == nil {
			t.Fatalf("no %q in\n%s", pattern, text)
		}
		x, _ := strconv.ParseFloat(found[1], 64)
		return x
	}
	const hoursUp, hoursDown, hoursPerYear = 480, 0.5, 8766
	const cycle = hoursUp + hoursDown
	for name, ratio := range map[string]float64{
		"unavailability":  (100 - number(`api: ([\d.]+) % available`)) / (100 * hoursDown / cycle),
		"downtime":        number(`Downtime +([\d.]+) h per year`) / (hoursPerYear * hoursDown / cycle),
		"outages":         number(`Outages +([\d.]+) per year`) / (hoursPerYear / cycle),
		"outage length":   number(`year, ([\d.]+) min each`) / (60 * hoursDown),
		"time to failure": number(`failure +([\d.]+) d on average`) / (hoursUp / 24),
	} {
		accuracy := number(`simulated to within (?:\d %, other values )?(\d) %`) / 100
		if name == "unavailability" || name == "downtime" {
			accuracy = number(`simulated to within (\d) %`) / 100
		}
		if math.Abs(ratio-1) > accuracy {
			t.Errorf("the %s is %.3f times its true value in\n%s", name, ratio, text)
		}
	}
}

// TestQuietStore checks that an ordinary design with approximate results has few marks, unless --all is given.
func TestQuietStore(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const file = repo + "/testdata/designs/store-dr.nines"
	marked := regexp.MustCompile(`(≈ )?[\d.]+ [–±] \d|≈ \d`)
	_, text, _ := run("eval", file)
	if len(marked.FindAllString(text, -1)) > 5 || !strings.Contains(text, "calculated to within ") {
		t.Errorf("too many marks, or no accuracy:\n%s", text)
	}
	if _, text, _ = run("eval", file, "--all"); len(marked.FindAllString(text, -1)) < 20 {
		t.Errorf("--all lacks ranges:\n%s", text)
	}
}

// TestShortComment checks the part of a pull request comment that is not folded, for a change of one word.
func TestShortComment(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const folder = repo + "/testdata/designs/"
	_, text, _ := run("diff", folder+"store.nines", folder+"store-fraud-required.nines", "--format", "markdown")
	visible := regexp.MustCompile(`(?s)<details>.*?</details>\n`).ReplaceAllString(text, "")
	if strings.Count(visible, "\n") > 12 {
		t.Errorf("more than 12 lines:\n%s", visible)
	}
	for _, want := range []string{
		"min more downtime per year",
		"`payments` now needs `fraud`, so a bad deploy of `fraud` is a new single point of failure.",
		"| ❌ `slo checkout 99.95%` | 9.0",
	} {
		if !strings.Contains(visible, want) {
			t.Errorf("no %q in\n%s", want, visible)
		}
	}
}
