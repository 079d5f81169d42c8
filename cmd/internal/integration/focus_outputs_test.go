package integration_test

import (
	"encoding/json"
	"os"
	"regexp"
	"strings"
	"testing"

	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/editor/live"
	"nines/cmd/internal/output/present"
	"nines/model/modeltest"
)

// A lossCase is a model that misses a limit on a measure, with the way in which its shares are found.
type lossCase struct {
	measure, shares string
	design, limit   string
}

func lossCases() []lossCase {
	const db = "component db { fails every life repair 1h }\n"
	const plain = db + "component net { fails every 10d repair 1m }\nservice s { needs db, net }"
	const pair = db + "component web { fails every 10d repair 12h }\nservice s { runs web x 2  needs db }"
	const tolerant = db + `component web { fails every 40d repair 12h }
		service front { runs web x 2 }
		service s { needs db  needs front tolerates 10m }`
	const standby = db + "component spare { fails every 10d repair 1h }\nstandby pair { db, spare switch 1m }\n"
	const failover = standby + "service s { needs pair }"
	const rare = standby + "component cache { fails every 1y repair 1h }\nsystem s = pair or cache"
	const single = db + "service s { needs db }"
	const mission = "mission 5d\ncomponent cpu { fails every life no repair }\nsystem s = cpu"
	return []lossCase{
		{measure: "outages", shares: "exact", design: plain, limit: "outages <= 20/y"},
		{measure: "outages", shares: "estimated", design: tolerant, limit: "outages <= 10/y"},
		{measure: "outages", shares: "simulated", design: plain, limit: "outages <= 2/y counting outages over 5m"},
		{measure: "outages", shares: "unknown", design: single, limit: "outages <= 1e-12/y counting outages over 20h"},
		{measure: "mtbf", shares: "exact", design: plain, limit: "mtbf >= 20d"},
		{measure: "mttf", shares: "exact", design: plain, limit: "mttf >= 20d"},
		{measure: "mttf", shares: "estimated", design: pair, limit: "mttf >= 60d"},
		{measure: "mttf", shares: "simulated", design: failover, limit: "mttf >= 75d"},
		{measure: "mttf", shares: "unknown", design: rare, limit: "mttf >= 1000y"},
		{measure: "reliability", shares: "exact", design: mission, limit: "reliability >= 90%"},
		{measure: "reliability", shares: "estimated", design: pair, limit: "reliability(30d) >= 60%"},
		{measure: "reliability", shares: "simulated", design: failover, limit: "reliability(10d) >= 85%"},
		{measure: "reliability", shares: "unknown", design: failover, limit: "reliability(1s) >= 99.999999%"},
	}
}

// TestEveryOutputShowsEveryLoss checks that no output fails on a loss, however its shares are found.
func TestEveryOutputShowsEveryLoss(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	for _, c := range lossCases() {
		t.Run(c.measure+" "+c.shares, func(t *testing.T) {
			if isSlow := c.measure == "outages" && c.shares == "unknown"; isSlow {
				modeltest.SkipUnlessDeep(t)
			}
			t.Chdir(t.TempDir())
			text := "param life = 30d\n" + c.design + "\nrequire s." + c.limit + "\n"
			for file, content := range map[string]string{"m.nines": text, "new.nines": strings.Replace(text, "30d", "90d", 1)} {
				if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			t.Run("shares", c.checkShares)
			t.Run("commands", checkCommandsOnLoss)
			t.Run("watch", func(t *testing.T) {
				request := live.Request{File: "m.nines", Text: []byte(text)}
				for _, page := range []live.Answer{live.Of(t.Context(), request), live.Complete(t.Context(), request)} {
					if _, err := json.Marshal(page); err != nil || page.Summary == nil {
						t.Errorf("no summary: %v, %+v", err, page.Diagnostics)
					}
				}
			})
		})
	}
}

// checkShares checks that m.nines is the case that c claims to be.
func (c lossCase) checkShares(t *testing.T) {
	_, stdout, stderr := run("eval", "m.nines", "--format", "json")
	var output struct {
		Focus struct {
			savedFocus
			Seed *uint64
		}
	}
	if err := json.Unmarshal([]byte(stdout), &output); err != nil {
		t.Fatal(err, stderr)
	}
	shares := "exact"
	switch f := output.Focus; {
	case len(f.Causes) == 0:
		shares = "unknown"
	case f.Seed != nil:
		shares = "simulated"
	case f.Rough:
		shares = "estimated"
	}
	if output.Focus.Measure != c.measure || shares != c.shares {
		t.Errorf("the shares of %q are %s", output.Focus.Measure, shares)
	}
}

// checkCommandsOnLoss runs every command on m.nines.
func checkCommandsOnLoss(t *testing.T) {
	garbled := regexp.MustCompile(`[ >"](NaN|[+-]Inf)[ <"\n]|%!`)
	try := func(command string, otherCode int) {
		code, stdout, stderr := run(strings.Fields(command)...)
		if code != exit.CodeOK && code != otherCode || garbled.MatchString(stdout) {
			t.Errorf("%s: exit code %d, garbled text %q\n%s", command, code, garbled.FindString(stdout), stderr)
		}
	}
	for _, command := range []string{
		"eval m.nines",
		"explain m.nines",
		"simulate m.nines --runs 200",
		"check m.nines",
		"improve m.nines --plot plan.svg",
		"diff m.nines new.nines",
		"sweep m.nines --vary life=30d,90d --plot sweep.svg",
	} {
		for _, format := range []string{"text", "markdown", "json -o out.json"} {
			try(command+" --format "+format, exit.CodeUnmet)
		}
		if !strings.HasPrefix(command, "explain") && !strings.HasPrefix(command, "improve") {
			try("render out.json", exit.CodeOK)
		}
	}
	for _, command := range []string{
		"report m.nines",
		"graph m.nines",
		"graph m.nines --view blocks",
		"plot m.nines",
		"plot m.nines new.nines --kind budget",
	} {
		try(command+" -o -", exit.CodeOK)
	}
	// These models have no ranges and no costs, and some have too few outages for a distribution, or no repairs.
	refusals := map[string]int{
		"ranges":   exit.CodeInvalid,
		"cost":     exit.CodeUndecided,
		"downtime": exit.CodeUndecided,
		"outages":  exit.CodeUndecided,
		"year":     exit.CodeUndecided,
	}
	for _, kind := range present.PlotKinds {
		try("plot m.nines --runs 200 -o - --kind "+kind.Name, refusals[kind.Name])
	}
}
