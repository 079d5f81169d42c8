package integration_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"nines/model/modeltest"
)

// planPieces are parts of a model that miss requirements of different kinds. Each has its declarations and requirements,
// and then a clause for the service top.
var planPieces = [][2]string{
	{"component a { fails every {60-200}d repair {30-90}m costs {3-9}0/mo }\nrequire top.outages <= 1/y", "needs a"},
	{"component b { fails every {60-200}d repair {30-90}m }\nrequire top.mean_outage <= 15m", "needs b"},
	{
		"domain zone[3] { fails every {2-6}y repair 1h }\ncomponent c in zone[1] { fails every {60-200}d repair 1h }\n" +
			"require top survives any zone", "needs c",
	},
	{"component d { fails every {20-60}d repair {1-4}h }\nrequire top survives any 2 of d", "needs 2 of d x 3"},
	{"component e { fails every {30-90}y repair 1h loses data backup every 1d restore 1h }\nrequire e.rpo <= {1-4}h", "needs e"},
	{"component f { fails every {20-90}d repair 1h }\nstandby pair { f x 2 detect {1-5}m switch {4-30}m }", "needs pair"},
	{"component g { fails every {60-200}d repair 1h }\nservice side { needs g }\nslo side 99.99%", ""},
	{"external h { availability 99.9{5-8}% repair 30m }", "needs h"},
	{ // No plan meets this one.
		"external i { availability 99.999% repair 10m answers in 400ms }\nservice slow { needs i }\n" +
			"require slow answers within 100ms with 99%", "",
	},
}

func mixedModel(r *rand.Rand) string {
	lines := []string{"slo top 99.9{5-9}%", "component base { fails every 9y repair 2m }"}
	clauses := "needs base"
	for _, i := range r.Perm(len(planPieces))[:2+r.IntN(2)] {
		lines = append(lines, planPieces[i][0])
		clauses += "  " + planPieces[i][1]
	}
	return withRandomNumbers(r, strings.Join(append(lines, "service top { "+clauses+" }"), "\n"))
}

// TestOnePlan checks two laws on models with requirements of mixed kinds:
//
//  1. If --meet-all saves a model that passes, plain --write saves the same.
//  2. improve exits alike with --write and in JSON, and --write only adds to what it prints.
func TestOnePlan(t *testing.T) {
	t.Chdir(t.TempDir())
	isCommand := regexp.MustCompile(`--\w|nines \w`)
	passing := 0
	for seed := range modeltest.Cases(2, modeltest.Sample(15, 40)) {
		text := mixedModel(rand.New(rand.NewPCG(18, uint64(seed))))
		writeTestFile(t, "m.nines", text)
		saved, strict := fmt.Sprint("saved", seed, ".nines"), fmt.Sprint("strict", seed, ".nines")
		plain, shown, _ := run("improve", "m.nines")
		withWrite, written, _ := run("improve", "m.nines", "--write", saved)
		asJSON, _, _ := run("improve", "m.nines", "--format", "json")
		if withWrite != plain || asJSON != plain {
			t.Errorf("%s\nimprove exits with %d, with --write %d, and in JSON %d", text, plain, withWrite, asJSON)
		}
		for line := range strings.Lines(shown) {
			if !isCommand.MatchString(line) && !strings.Contains(written, line) {
				t.Errorf("%s\nwith --write, improve no longer says %q", text, line)
			}
		}
		if code, _, _ := run("improve", "m.nines", "--meet-all", "--write", strict); code != 0 {
			continue
		}
		passing++
		if code, out, _ := run("check", saved); code != 0 || withWrite != 0 {
			t.Errorf("%s\n--write exits with %d, and check says:\n%s", text, withWrite, out)
		}
		wantContent(t, saved, contentOf(t, strict))
	}
	if passing == 0 {
		t.Error("no model has a plan")
	}
}
