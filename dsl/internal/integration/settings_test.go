package integration

import (
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
)

// settingGrammar generates models that combine settings freely, whether or not they make sense together. <name> is
// replaced by one alternative of that rule, and <name?> by one or by nothing.
var settingGrammar = map[string][]string{
	"model": {
		"<default?>\n<pod>\nservice s { <dependency> <service?> <service?> }\n<statement?>",
		"<default?>\n<pod>\nservice s { <dependency> <dependency> <service?> }",
		"<pod>\n<group>\nservice s { needs g <need?> <service?> }\n<statement?>",
		"<pod>\n<group>\nservice s { calls g timeout 300ms <call?> <service?> }",
		"<pod>\n<group>\nsystem s = g <system?>\n<statement?>",
		"<pod>\nservice t { <dependency> <service?> }\nservice s { <caller> <service?> }",
		"<pod>\ntemplate t { <dependency> <service?> }\nservice s like t { <service?> }",
		"<pod>\ndomain r[2] { <failure> service t { <dependency> <service?> } }\nsystem s = any of r.t <system?>",
	},
	"pod": {
		"component pod { <failure> <component?> <component?> }",
		"component pod { <failure> <failure> <component?> }",
		"component pod in zone[1] { <failure> <component?> }",
	},
	"failure": {
		"fails every 30d repair 2h <option?>", "fails every 30d repair 2h", "fails every 20d repair 1h",
		"fails restart every 20d repair 5m <option?>", "fails silent every 40d detect 10m repair 1h <option?>",
		"hangs every 10d for 5m", "availability 99% repair 1h", "availability 99%", "fails to start 2% repair 1h",
		"fails byzantine every 50d detect 1h repair 2h", "fails every 300d",
	},
	"option": {"loses data", "loses 30% data", "while running", "resync 20m", "during mon-fri 08:00-18:00"},
	"component": {
		"capacity 100 rps", "capacity 40%", "errors 1%", "answers in 100ms", "costs 40/mo", "crew 1", "needs db",
		"needs db to start", "common cause 10%", "maintenance every 7d for 1h <maintenance?>",
	},
	"maintenance": {"anyway", "announced", "rolling", "2 at a time", "all at a time", "drops 5s", "from 2d"},
	"dependency": {
		"runs pod x 3 <place?> <runs?> <runs?>", "runs 2 of pod x 3 <place?> <runs?>", "runs pod <runs?>",
		"needs pod <need?> <need?>", "needs 2 of pod x 3 <place?> <need?>", "needs pod else db covers 80% <need?>",
		"uses pod <need?>", "calls pod <call> <call?>",
	},
	"caller": {
		"needs t <need?>", "uses t <need?>", "calls t <call> <call?>", "runs t <runs?>", "runs t x 2 <runs?>",
		"needs 1 of t x 2 <place?> <need?>",
	},
	"place": {"in zone", "in zone[1]"},
	"runs": {
		"retry 1", "<check>", "eject for 30s", "timeout 200ms", "deadline 2s", "detect 20s", "switch 40s", "hits 30%",
		"tolerates 10m",
	},
	"check": {"health check every 10s fall 3", "health check every 10s fall 3 rise 2"},
	"need": {
		"via front", "demand 150 rps", "detect 20s", "switch 40s", "hits 30%", "tolerates 10m", "recovers in 10m",
		"to start",
	},
	"call": {"timeout 300ms", "retry 1", "over lan", "tolerates 10m", "demand 150 rps"},
	"service": {
		"<failure>", "<deploys>", "demand 150 rps", "demand 150 rps", "capacity 120 rps", "errors 1%", "answers in 100ms",
		"up at 80%", "priority high", "costs 40/mo", "downtime costs 900/h", "hours mon-fri 08:00-18:00", "crew 1",
		"common cause 10%", "cold start 3h", "maintenance every 7d for 1h <maintenance?>",
	},
	"deploys": {
		"deploys 5/w bad 4% detect 5m rollback 10m", "deploys 5/w bad 4% detect 5m rollback 10m hits 30%",
		"deploys 5/w drops 5s", "deploys 5/w downtime 1m",
	},
	"default": {"<deploys>", "up at 80%"},
	"system":  {"up at 80%", "downtime costs 900/h"},
	"group": {
		"pool g { pod x 3 <place?> <runs?> <whole?> }", "quorum g { pod x 3 <place?> <quorum?> <whole?> }",
		"standby g { pod x 2 <place?> <standby?> <standby?> <whole?> }", "standby g { pod, db <standby?> <standby?> }",
		"vote g { pod x 3 }", "store g { pod x 3 <place?> read 2 write 2 <backup?> }",
		"standby g { pod x 2 <standby?> backup every 6h restore 4h fails every 90d repair 1h loses data }",
		"standby g { pod x 2 <standby?> lag 7s }\nrequire g.rpo <= 4s in 30d with 90%",
	},
	"backup": {"backup every 6h restore 4h"},
	"quorum": {"elect 30s", "over lan"},
	"standby": {
		"cold", "warm 30%", "detect 20s", "detect beat", "<check>", "switch 40s", "succeeds 90%", "else 30m", "fenced",
		"returns", "serves 50% for 10m", "fails 4%", "needs db", "lag 7s", "<backup>",
	},
	"whole": {"fails every 90d repair 1h <option?>", "crew 1", "common cause 10%", "maintenance every 7d for 1h"},
	"statement": {
		"shock every 90d hits pod each 50% repair 3h", "crew ops x 1 { repairs pod <crew?> }",
		"maintenance work { takes pod every 7d for 1h <maintenance?> }",
		"require s recovers within 1h with 90%", "require s survives any pod within 10m with 90%",
	},
	"domain":  {"errors 1%", "answers in 100ms", "costs 40/mo", "common cause 10%", "crew 1"},
	"crew":    {"travel 30m", "costs 900/mo", "during mon-fri 09:00-17:00"},
	"network": {"loss 1%", "delay 20ms", "timing partial 1s", "link zone[1] - zone[2] fails every 60d repair 1h"},
}

// settingDeclarations are added to a generated model that uses their names. Each uses only the names after it.
var settingDeclarations = []struct{ name, text string }{
	{"beat", "detector beat { heartbeat 1s timeout 3s over lan }"},
	{"lan", "network lan { nodes zone <network> <network?> }"},
	{"front", "cache front { db x 2 hit 70% }"},
	{"db", "component db { fails every 60d repair 3h }"},
	{"zone", "domain zone[2] { fails every 300d repair 4h <option?> <domain?> }"},
}

var grammarRule = regexp.MustCompile(`<(\w+)(\??)>`)

func expandRules(r *rand.Rand, text string) string {
	return grammarRule.ReplaceAllStringFunc(text, func(use string) string {
		match := grammarRule.FindStringSubmatch(use)
		if match[2] == "?" && r.IntN(3) == 0 {
			return ""
		}
		alternatives := settingGrammar[match[1]]
		return expandRules(r, alternatives[r.IntN(len(alternatives))])
	})
}

func randomSettingsModel(seed int) string {
	r := rand.New(rand.NewPCG(uint64(seed), 0))
	text := expandRules(r, "<model>")
	for _, d := range settingDeclarations {
		if strings.Contains(text, " "+d.name) {
			text += "\n" + expandRules(r, d.text)
		}
	}
	if strings.Contains(text, "answers in") && r.IntN(3) > 0 {
		text += "\nrequire s answers within 250ms with 90%"
	}
	return text
}

// A textSetting is a number or keyword in the text of a model, with texts in which it is changed.
type textSetting struct {
	word         string
	line, column int
	variants     []string
}

// settingPattern matches a number and its unit, or a keyword that can be left out. It does not match an index,
// or keywords such as `rolling` that may only confirm the default.
var settingPattern = regexp.MustCompile(` (?:(\d+)([a-z%/]*) |(loses data|while running|fenced|returns|cold|announced|` +
	`priority high|(?:during|hours) mon-fri \S+) )`)

// textSettings finds the settings in a model without the help of the parser.
func textSettings(text string) []textSetting {
	text = strings.ReplaceAll(text, "\n", " \n") + " "
	var settings []textSetting
	for from := 0; ; {
		match := settingPattern.FindStringSubmatchIndex(text[from:])
		if match == nil {
			return settings
		}
		start, end := from+match[0]+1, from+match[1]-1
		replacements := []string{""}
		if isNumber := match[2] >= 0; isNumber {
			value, _ := strconv.Atoi(text[from+match[2] : from+match[3]])
			unit := text[from+match[4] : from+match[5]]
			replacements = nil
			for _, other := range []int{value + 1, value - 1, value / 10, value * 10} {
				replacements = append(replacements, strconv.Itoa(other)+unit)
			}
		}
		s := textSetting{
			word:   text[start:end],
			line:   1 + strings.Count(text[:start], "\n"),
			column: start - strings.LastIndex(text[:start], "\n"),
		}
		for _, replacement := range replacements {
			s.variants = append(s.variants, text[:start]+replacement+text[end:])
		}
		settings = append(settings, s)
		from = end
	}
}

// explanation returns the code of a diagnostic about s, or "". Each statement of the model must be on one line.
func (s textSetting) explanation(diagnostics []model.Diagnostic) string {
	code := ""
	for _, d := range diagnostics {
		underlines := d.Pos.Column <= s.column && s.column < d.Pos.EndColumn
		isUnusedDeclaration := d.Code == "W101" || d.Code == "W122"
		if d.Pos.Line == s.line && (underlines || isUnusedDeclaration) && code != "W141" {
			code = d.Code
		}
	}
	return code
}

// mayBeAbsorbed reports whether the rest of the model can rightly leave nothing of the effect of s. A retry saves the
// requests that a restart drops, an outage of the only instance fails them anyway, and a keyword can be inherited too.
func (s textSetting) mayBeAbsorbed(text string) bool {
	isDrop := s.word == "5s" || (s.word == "5/w" && strings.Contains(text, "5/w drops"))
	return isDrop || (len(s.variants) == 1 && strings.Count(text, s.word) > 1)
}

// sameExceptPositions is like reflect.DeepEqual, but ignores source positions.
func sameExceptPositions(a, b reflect.Value) bool {
	if a.Kind() != b.Kind() || (a.IsValid() && a.Type() != b.Type()) {
		return false
	}
	switch a.Kind() {
	case reflect.Invalid:
		return true
	case reflect.Pointer, reflect.Interface:
		return sameExceptPositions(a.Elem(), b.Elem())
	case reflect.Struct:
		for i := range a.NumField() {
			if a.Type() != reflect.TypeFor[model.Pos]() && !sameExceptPositions(a.Field(i), b.Field(i)) {
				return false
			}
		}
		return true
	case reflect.Slice:
		for i := range min(a.Len(), b.Len()) {
			if !sameExceptPositions(a.Index(i), b.Index(i)) {
				return false
			}
		}
		return a.Len() == b.Len()
	}
	return fmt.Sprint(a) == fmt.Sprint(b)
}

// TestEverySettingIsUsedOrReported changes each setting of generated models. The compiled system must change too,
// unless a diagnostic points at the setting.
func TestEverySettingIsUsedOrReported(t *testing.T) {
	models := modeltest.Sample(modeltest.Cases(30, 120), 4000)
	tested := 0
	for seed := range models {
		text := randomSettingsModel(seed)
		sys, diagnostics := dsl.Load("m.nines", []byte(text), dsl.Options{})
		if sys == nil {
			continue
		}
		for _, s := range textSettings(text) {
			if s.explanation(diagnostics) != "" || s.mayBeAbsorbed(text) {
				continue
			}
			loads := false
			changes := slices.ContainsFunc(s.variants, func(variant string) bool {
				changed, _ := dsl.Load("m.nines", []byte(variant), dsl.Options{})
				loads = loads || changed != nil
				return changed != nil && !sameExceptPositions(reflect.ValueOf(sys), reflect.ValueOf(changed))
			})
			tested++
			if loads && !changes {
				t.Errorf("seed %d: `%s` at %d:%d is ignored in\n%s", seed, s.word, s.line, s.column, text)
			}
		}
	}
	if tested < models {
		t.Errorf("only %d settings of %d models were tested", tested, models)
	}
}

// exactResults returns the exact long-run results of a model by target and measure, or nil if it does not load or takes
// too much work.
func exactResults(t *testing.T, text string) map[string]float64 {
	sys, _ := dsl.Load("m.nines", []byte(text), dsl.Options{})
	if sys == nil {
		return nil
	}
	results, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{LongRun: true, Work: 5_000_000})
	if err != nil || len(results) == 0 {
		return nil
	}
	values := map[string]float64{}
	for _, q := range sys.Requirements {
		if q.Latency != nil {
			for _, step := range q.Latency.Steps {
				if step.Law != nil {
					values["latency of "+step.Name] = step.Law.Mean()
				}
			}
		}
	}
	for _, r := range results {
		for _, v := range r.Values {
			if v.Method == model.Exact {
				values[r.Target.Name+"."+string(v.Measure)] = v.Value
			}
		}
	}
	return values
}

// changedResult returns the name of a result that differs between a and b, or "".
func changedResult(a, b map[string]float64) string {
	for name, x := range a {
		if y, ok := b[name]; ok && math.Abs(x-y) > 1e-7*math.Abs(x) {
			return name
		}
	}
	return ""
}

// TestReportedSettingsHaveNoEffect changes each setting that is said to have no effect. No result may change.
func TestReportedSettingsHaveNoEffect(t *testing.T) {
	models := modeltest.Sample(modeltest.Cases(20, 60), 2000)
	compared := 0
	for seed := range models {
		text := randomSettingsModel(seed)
		_, diagnostics := dsl.Load("m.nines", []byte(text), dsl.Options{})
		for _, s := range textSettings(text) {
			if s.explanation(diagnostics) != "W141" {
				continue
			}
			before, after := exactResults(t, text), exactResults(t, s.variants[len(s.variants)/2])
			if len(before) > 0 && len(after) > 0 {
				compared++
			}
			if name := changedResult(before, after); name != "" {
				t.Errorf("seed %d: `%s` at %d:%d changes %s in\n%s", seed, s.word, s.line, s.column, name, text)
			}
		}
	}
	if compared < models/10 {
		t.Errorf("only %d settings of %d models were compared", compared, models)
	}
}
