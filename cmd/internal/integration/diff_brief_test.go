package integration_test

import (
	"fmt"
	"strings"
	"testing"

	"nines/model/modeltest"
)

// TestBriefDiff checks that a diff of a large simulated model names the inner services that it leaves out, and that a
// condition or a new requirement on them brings them back.
func TestBriefDiff(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	services := "service shop { needs db optional s1 slo 99% }\nservice s11 { needs pod }\n"
	for i := 1; i <= 10; i++ {
		services += fmt.Sprintf("service s%d { needs s%d }\n", i, i+1)
	}
	old := saveModel(t, goodDB+twoPods+services)
	changed := saveModel(t, goodDB+strings.Replace(twoPods, "10m", "10h", 1)+services+"slo s1 50%")
	code, stdout, stderr := runSimulated("diff", old, changed)
	if code != 0 || !strings.Contains(stdout, "Not compared (see --all): s11, s2") || !strings.Contains(stdout, "more downtime") {
		t.Errorf("exit code %d\n%s%s", code, stdout, stderr)
	}
	for condition, want := range map[string]int{fails: 0, "availability drops 1h/y": 1} {
		code, stdout, stderr = runSimulated("diff", old, changed, "--fail-if", condition)
		if code != want || strings.Contains(stdout, "Not compared") {
			t.Errorf("%s: exit code %d\n%s%s", condition, code, stdout, stderr)
		}
	}
}

// TestBriefFixes checks that diff gives a fix only for a miss that the change has caused or made worse.
func TestBriefFixes(t *testing.T) {
	changed := saveModel(t, badDB+shopSLO)
	for old, wantFix := range map[string]bool{
		goodDB + shopSLO:  true,
		badDB + plainShop: true,
		strings.Replace(badDB, "10m", "5m", 1) + shopSLO:  true,
		strings.Replace(badDB, "10m", "20m", 1) + shopSLO: false,
	} {
		code, stdout, stderr := run("diff", saveModel(t, old), changed)
		if code != 0 || strings.Contains(stdout, "fix: add a second db") != wantFix {
			t.Errorf("from\n%sthe exit code is %d, want 0 and a fix: %t\n%s%s", old, code, wantFix, stdout, stderr)
		}
	}
}
