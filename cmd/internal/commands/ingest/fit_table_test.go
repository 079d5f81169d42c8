package ingest

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"nines/cmd/internal/cli"
)

// fitText runs `nines fit` on a table, and returns its output, its messages and its error.
func fitText(table string, flags ...string) (output, messages string, err error) {
	var stdout, stderr strings.Builder
	c := FitCommand(cli.NewProgram(strings.NewReader(table), &stdout, &stderr))
	c.SilenceErrors = true
	c.SilenceUsage = true
	c.SetArgs(append([]string{"-"}, flags...))
	err = c.Execute()
	return stdout.String(), strings.Join(strings.Fields(stderr.String()), " "), err
}

// TestKindOfTable checks that a table is fitted as what it is, and that only the error for a table with ages and states
// proposes to read it as a life table.
func TestKindOfTable(t *testing.T) {
	const (
		asIncidents = "Fitted to the incidents"
		asLives     = "Fitted to a life table"
		hint        = "If each row is a unit with its age, add `--column "
	)
	for _, c := range []struct {
		table   string
		fit     string // "" for an error
		hasHint bool
	}{
		{table: "start,hours\n2025-01-05,2\n", fit: asIncidents},
		{table: "start,hours,status\n2025-01-05,2,failed\n2025-03-01,3,running\n", fit: asIncidents},
		{table: "hours,status\n200,failed\n300,running\n", fit: asLives},
		{table: "inspected,hours,status\n2025-01-05,200,failed\n2025-03-01,300,running\n", hasHint: true},
		{table: "start,end,age in days,status\n2025-01-05,,200,failed\n2025-03-01,,300,running\n", hasHint: true},
		{table: "start,end\n2025-01-05,\n"},
		{table: "inspected,hours\n2025-01-05,200\n"},
	} {
		output, messages, err := fitText(c.table)
		if (err != nil) != (c.fit == "") || !strings.Contains(output, c.fit) || strings.Contains(messages, hint) != c.hasHint {
			t.Errorf("%q gives %v: %s\n%s", c.table, err, messages, output)
		}
	}
}

// TestAdviceLeadsToALife checks that the flags which an error proposes for units are enough for a fit.
func TestAdviceLeadsToALife(t *testing.T) {
	advice := regexp.MustCompile(`If each row is a unit with its age, add [^.]*`)
	flag := regexp.MustCompile("`--column \"?([^`\"]*)")
	for _, date := range []string{"built", "start"} {
		for _, age := range [][2]string{{"hours", ""}, {"duration", ""}, {"age", ""}, {"age", "d"}, {"km", ""}} {
			for _, states := range [][3]string{{"state", "failed", "preventive"}, {"state", "F", "S"}, {"censored", "0", "1"}} {
				table := fmt.Sprintf("%s,%s,%s\n2025-01-05,200%s,%s\n2025-03-01,300%s,%s\n",
					date, age[0], states[0], age[1], states[1], age[1], states[2])
				_, messages, err := fitText(table)
				if err == nil { // It is also a table of incidents.
					continue
				}
				var flags []string
				for _, m := range flag.FindAllStringSubmatch(advice.FindString(messages), -1) {
					flags = append(flags, "--column", m[1])
				}
				if output, more, _ := fitText(table, flags...); !strings.Contains(output, "1 of 2 units failed") {
					t.Errorf("%q with %q gives %s", table, flags, more)
				}
			}
		}
	}
}

// TestFlagsChooseTheKindOfTable checks that a role of one kind of table decides how a table is read, and that roles of both
// kinds are refused.
func TestFlagsChooseTheKindOfTable(t *testing.T) {
	const table = "seen,used,status\n2025-01-05,200,failed\n2025-03-01,300,running\n"
	if output, messages, _ := fitText(table, "--column", "days=used"); !strings.Contains(output, "life table") {
		t.Errorf("an age gives %s", messages)
	}
	if output, messages, _ := fitText(table, "--column", "start=seen", "--column", "minutes=used"); !strings.Contains(output, "incidents") {
		t.Errorf("a start gives %s", messages)
	}
	_, _, err := fitText(table, "--column", "start=seen", "--column", "installed=seen")
	if !strings.Contains(fmt.Sprint(err), "is for a life table") {
		t.Errorf("both give %v", err)
	}
}
