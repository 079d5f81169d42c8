package integration_test

import (
	"fmt"
	"regexp"
	"strings"
	"sync"
	"testing"

	"nines/cmd/internal/summary"
	"nines/dsl"
	"nines/model"
	"nines/model/modeltest"
)

// commandOrFlag matches the end of a sentence, a command that the sentence names, or a flag.
var commandOrFlag = regexp.MustCompile(`\.(?: |$)|[^.]nines ([a-z]+)|--all to (\w+)|(--[a-z][a-z-]*)`)

var helpOf sync.Map // by command

// checkAdvisedFlags reports each flag in a text of command that belongs neither to that command, nor to the one that its
// sentence names before it.
func checkAdvisedFlags(t *testing.T, command, text string) {
	t.Helper()
	text = strings.Join(strings.Fields(text), " ")
	owner := command
	for _, m := range commandOrFlag.FindAllStringSubmatch(text, -1) {
		flag := m[3]
		switch {
		case m[2] != "":
			owner, flag = m[2], "--all"
		case m[1] != "":
			owner = m[1]
		case flag == "":
			owner = command
		}
		if flag == "" {
			continue
		}
		help, isKnown := helpOf.Load(owner)
		if !isKnown {
			_, help, _ = run(owner, "--help")
			helpOf.Store(owner, help)
		}
		if !regexp.MustCompile(`(?m)^ +(-\w, )?` + flag + `( |$)`).MatchString(help.(string)) {
			t.Errorf("%s advises %s, which %s lacks:\n%s", command, flag, owner, text)
		}
	}
}

// TestHintsFitEveryCommand checks the advice that follows from the code of a note. Any command may print it, so it is
// checked against merge, which has hardly any flags.
func TestHintsFitEveryCommand(t *testing.T) {
	for _, code := range dsl.Codes() {
		checkAdvisedFlags(t, "merge", summary.WithHint(model.Diagnostic{Code: code.ID}).Help)
	}
}

// TestAdvisedFlagsExist runs each command on models that lead to advice, and again without any time.
func TestAdvisedFlagsExist(t *testing.T) {
	const node = "component node { fails every 90d repair 1h }\n"
	many := node
	for i := range 30 {
		many += fmt.Sprintf("service s%d { needs node  slo 99.8%% }\n", i)
	}
	all := []string{
		"eval m.nines", "eval m.nines --format json -o r.json", "render r.json", "explain m.nines", "improve m.nines",
		"check m.nines", "diff m.nines m.nines", "graph m.nines -o g.svg", "export m.nines -o e.xml",
		"simulate m.nines --runs 2 --shard 1/1 -o 1.part", "merge 1.part",
	}
	cases := []struct {
		name, model string
		commands    []string
	}{
		{"missed", node + "service s { needs node }\nslo s 99.99%", all},
		{"too imprecise", node + "service s { runs 22 of node x 24  maintenance every 1d for 1h rolling }\nslo s 99.9%", all[:1]},
		{"ranges", "param fix = 3h (1h to 9h)\ncomponent db { fails every 30d repair fix }\nservice s { needs db }\nslo s 99.5%", all},
		{"many services", many, all},
	}
	for t, c := range modeltest.Rows(t, 1, cases) {
		t.Run(c.name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			writeTestFile(t, "m.nines", c.model)
			for _, line := range c.commands {
				for _, flags := range []string{"", " --timeout 0.000001s"} {
					args := strings.Fields(line + flags)
					_, stdout, stderr := run(args...)
					checkAdvisedFlags(t, args[0], stdout+stderr)
				}
			}
		})
	}
}
