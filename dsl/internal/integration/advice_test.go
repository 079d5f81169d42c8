package integration

import (
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model"
	"nines/model/modeltest"
)

const adviceParts = `
component a { fails every 30d repair 1h }
component b { fails every 90d repair 4h }
`

// TestAdvice pastes the text that a help suggests into the model, and checks that this resolves the diagnostic.
func TestAdvice(t *testing.T) {
	cases := []struct {
		code    string
		model   string
		summary string // a part of the summary
		old     string // the text to replace
		paste   string // quoted by the help
	}{
		{"N313", "component q { availability 99% HERE }\nservice s { needs q tolerates 4h }",
			"`tolerates 4h` has no effect: `q` has no repair time.", "HERE", "repair 1h"},
		{"W119", "service s { runs 4 of a x 4 } HERE",
			"all 4 replicas are required", "HERE", "# nines: ignore W119 REASON"},
		{"W104", "service s { needs a, t }\nservice t { needs b\n needs s }",
			"Dependency cycle: s -> t -> s.", "needs s", "optional s"},
		{"E057", "standby p { 2 of a x 3 failover 1m success 90% }\nsystem s = p",
			"`success 90%` does not say", "success 90%", "success 90% else 30m"},
		{"E083", "component c { hangs every 9d for 1m }\nservice s { runs a x 2\n runs c x 2\n common cause 5% }",
			"covers both `a` and `c`", "common cause 5%", "common cause 5% among a"},
		{"E034", "component c { mtbf 30d mttr 0s }\nsystem s = c",
			"`mttr` must be greater than zero", "0s", "30m"},
		{"E031", "service s { needs a else b for 8h }",
			"`for` takes a share", "needs a else b for 8h", "needs a tolerates 8h"},
		{"E056", "service s { needs a failover 2m }",
			"nothing to fail over to", "needs a failover 2m", "needs 1 of (a, b) failover 2m"},
		{"E061", "system s = a\nrequire s.mttr <= 1h", "`mttr` is not a measure", "mttr", "mean_outage"},
		{"E091", "service t { needs a HERE }\nservice s { calls t timeout 1s }",
			"latency of `t`", "HERE", "answers in lognormal(median 80ms, p99 400ms)"},
		{"W101", "component c[2] { fails every 30d repair 1h }\nservice s { needs a, b HERE }",
			"Component `c`", "HERE", "needs all of c"},
		{"N307", "service s { needs a x 2 }", "requires both replicas", "a x 2", "1 of a x 2"},
	}
	for _, c := range cases {
		_, before := dsl.Load("advice.nines", []byte(adviceParts+strings.ReplaceAll(c.model, "HERE", "")), dsl.Options{})
		i := slices.IndexFunc(before, func(d model.Diagnostic) bool {
			return d.Code == c.code && strings.Contains(d.Summary, c.summary)
		})
		if i < 0 || !strings.Contains(before[i].Help, "`"+c.paste+"`") {
			t.Errorf("%s\ngot %+v, want %s with %q and `%s`", c.model, before, c.code, c.summary, c.paste)
			continue
		}
		changed := strings.Replace(c.model, c.old, c.paste, 1)
		_, after := dsl.Load("advice.nines", []byte(adviceParts+changed), dsl.Options{})
		for _, d := range after {
			if d.IsError() || d.Code == c.code {
				t.Errorf("%s\nstill gives %s %s", changed, d.Code, d.Summary)
			}
		}
	}
}

// TestNoGuessedEdits checks that Fix leaves an error alone when the correction would be a guess.
func TestNoGuessedEdits(t *testing.T) {
	for _, text := range []string{
		"component lb { fails every 30d repair 1h }\nsystem s = series(lb, db)",
		"component web1 { fails every 30d repair 1h }\nsystem s = any of (web1, web2)",
		"component node-a { fails every 30d repair 1h }\nsystem s = any of (node-a, node-b)",
		"component c { availability 4 }\nsystem s = c",
		"system s = a\nrequire s.availability >= 4",
		"system s = a\nrequire s.unavailability <= 30",
		"system s = a\nrequire s.mtbr >= 30d",
		"service s { needs a else b for 8h }",
	} {
		if _, edits := dsl.Fix("guess.nines", []byte(adviceParts+text), dsl.Options{}); len(edits) > 0 {
			t.Errorf("%s\ngot the edits %+v", text, edits)
		}
	}
}

// TestSentences checks that the summary and help of each diagnostic of badCases start with a capital or a backtick,
// end with a period or question mark, and have no formatting error. A note may lack a help. The codes below E020
// belong to package syntax and are skipped.
func TestSentences(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	isSentence := func(text string) bool {
		starts := text != "" && (text[0] == '`' || 'A' <= text[0] && text[0] <= 'Z')
		ends := strings.HasSuffix(text, ".") || strings.HasSuffix(text, "?")
		return starts && ends && !strings.Contains(text, "%!")
	}
	for _, c := range badCases(t) {
		_, list := dsl.Load("bad.nines", []byte(c.src), c.opts)
		for _, d := range list {
			if d.Code < "E020" {
				continue
			}
			helpIsOptional := d.Code[0] == 'N' && d.Help == ""
			if !isSentence(d.Summary) || !isSentence(d.Help) && !helpIsOptional {
				t.Errorf("%s: %s %q, help %q", c.name, d.Code, d.Summary, d.Help)
			}
		}
	}
}
