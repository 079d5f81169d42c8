package integration_test

import (
	"cmp"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/model/modeltest"
)

// pastedFlag matches a flag in a sentence, with its value.
const pastedFlag = `--(?:all|verify|meet-all|ranges|fewest)\b|` +
	`--(?:mission|scenario|set|system|write|to|window|importance|kind|runs|time|until) [\w=%.\-]*[\w%]`

var (
	pastedCommand = regexp.MustCompile(`(Next: )?nines (eval|explain|improve|check|simulate)( \w+\.nines)?((?: (?:` +
		pastedFlag + `))*)( exits| fails|. to see why|. to see which)?`)
	pastedFlags = regexp.MustCompile("(?:Next: |; |Use `)(" + pastedFlag + ")")
	pastedLine  = regexp.MustCompile("(?:such as|write) `((?:require|slo|mission|service) [^`]+)`")
)

// TestAdviceCanBePasted follows the advice of each command to the letter.
func TestAdviceCanBePasted(t *testing.T) {
	const db = "param fix = 3h\ncomponent db { fails every 30d repair fix }\n"
	const shop = db + "service s { needs db }\n"
	const user = "use \"platform.nines\" as platform\n"
	cases := []struct{ name, model, flags string }{
		{name: "used file", model: user + "service s { needs platform.s }\nslo s 99.9%"},
		{
			name:  "mission",
			model: "component motor { fails every 20y no repair }\nsystem s = motor\nrequire s.reliability >= 90%",
			flags: "--mission 5y",
		},
		{name: "no service", model: db},
		{name: "no requirement", model: shop, flags: "--set fix=9h"},
		{name: "met", model: shop + "slo s 99%", flags: "--mission 30d"},
		{name: "param", model: shop + "slo s 99%\nrequire s.downtime <= 3d/y", flags: "--set fix=9h"},
		{name: "scenario", model: shop + "slo s 99%\nscenario \"slow\" { fix = 9h }", flags: "--scenario slow"},
		{
			name:  "param of a used file",
			model: user + db + "service s { needs db, platform.s }\nslo s 99.9%",
			flags: "--set platform.fix=1m",
		},
		{name: "never repaired", model: "component web { fails every 30d }\n" + db + "service s { needs web, db }\nslo s 99%"},
	}
	for t, c := range modeltest.Rows(t, 1, cases) {
		t.Run(c.name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			writeTestFile(t, "platform.nines", shop)
			writeTestFile(t, "m.nines", c.model)
			followed := 0
			for _, command := range []string{"eval", "check", "explain", "improve", "improve --meet-all", "plot", "plot --kind reliability"} {
				followed += followAdvice(t, command+" m.nines", c.flags, c.model)
			}
			if followed == 0 {
				t.Error("found no advice")
			}
		})
	}
}

// followAdvice runs a command with flags, tries all that it suggests, and returns the number of suggestions.
func followAdvice(t *testing.T, command, flags, source string) (followed int) {
	t.Helper()
	const invalid, bug = 2, 70
	command += " " + flags
	code, stdout, stderr := run(strings.Fields(command)...)
	if code == bug {
		t.Fatalf("%s: %s", command, stderr)
	}
	text := strings.Join(strings.Fields(stdout+stderr), " ")
	paste := func(advice string) (int, string) {
		followed++
		code, stdout, stderr := run(strings.Fields(advice)...)
		if code == invalid || code == bug {
			t.Errorf("%s leads to %s, which exits with %d\n%s", command, advice, code, stderr)
		}
		return code, stdout + stderr
	}
	for _, m := range pastedCommand.FindAllStringSubmatch(text, -1) {
		isNext, verb, file, own, purpose := m[1] != "", m[2], m[3], m[4], m[5]
		if slices.Contains([]string{" exits", " fails"}, purpose) || strings.HasPrefix(command, verb) && own == "" {
			continue
		}
		hasMovedMission := verb == "improve" && strings.Contains(text, "First write `mission")
		if isNext && (file == "" || !strings.Contains(own, flags) && !hasMovedMission) {
			t.Errorf("%s loses its file or its flags in %q", command, m[0])
		}
		os.Remove("better.nines")
		code, output := paste(verb + cmp.Or(file, " m.nines") + own)
		if purpose != "" && !strings.Contains(output, "note[") && !strings.Contains(output, "warning[") {
			t.Errorf("%s: %q gives no reason", command, m[0])
		}
		if code == 0 && strings.Contains(own, "--write better.nines") {
			if code, output := paste("check better.nines " + flags); code != 0 {
				t.Errorf("%s: the model from %q fails\n%s", command, m[0], output)
			}
		}
	}
	for _, m := range pastedFlags.FindAllStringSubmatch(text, -1) {
		paste(command + " " + strings.NewReplacer("FILE", "saved.nines", "NAME", "s").Replace(m[1]))
	}
	for _, m := range pastedLine.FindAllStringSubmatch(text, -1) {
		if !strings.Contains(m[1], "NAME") && !strings.Contains(m[1], "...") {
			writeTestFile(t, "edited.nines", source+"\n"+m[1])
			paste("check edited.nines")
		}
	}
	return followed
}
