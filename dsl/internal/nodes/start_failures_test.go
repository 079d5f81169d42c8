package nodes_test

import (
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/dsl/internal/dsltest"
	"nines/model"
)

const spareParts = `component grid, ups { fails every 99h repair 1h }  component tank { never fails }
	component a, b { fails to start 10% }  component worn { fails every 9y }  component drawn { availability 90% }
`

// describeStarts loads text after spareParts, and says how the spares in use are started. "grid+ups > a > b" is an added
// standby whose first member depends on grid and ups, "a once" a single attempt, and "a bounded" a best and a worst case.
func describeStarts(t *testing.T, text string) string {
	t.Helper()
	sys, diagnostics := dsl.Load("test.nines", []byte(spareParts+text), dsl.Options{})
	if sys == nil {
		t.Errorf("%s: %v", text, diagnostics)
		return ""
	}
	var all []string
	for _, n := range sys.Nodes {
		if n.Kind != model.Standby || model.ParseName(n.Name).Role != model.StartRole {
			continue
		}
		var members []string
		for _, child := range n.Children {
			var names []string
			for _, part := range sys.PartsBehind(child) {
				if sys.Parts[part].Kind == model.Component {
					names = append(names, sys.Parts[part].Name)
				}
			}
			members = append(members, strings.Join(slices.Compact(slices.Sorted(slices.Values(names))), "+"))
		}
		all = append(all, strings.Join(members, " > "))
	}
	for _, d := range diagnostics {
		if d.Code != "N314" {
			continue
		}
		if name := strings.Split(d.Summary, "`")[1]; d.Approximates {
			all = append(all, name+" bounded")
		} else if slices.Contains(strings.FieldsFunc(text, func(r rune) bool { return r < 'a' || r > 'z' }), name) {
			all = append(all, name+" once")
		}
	}
	slices.Sort(all)
	return strings.Join(all, ", ")
}

func checkStarts(t *testing.T, table map[string]string) {
	t.Helper()
	for text, want := range table {
		if got := describeStarts(t, text); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

// A spare starts when everything that is preferred to it is down.
func TestTriggersOfSpares(t *testing.T) {
	const x = "service x { needs a }  "
	checkStarts(t, map[string]string{
		"system s = a":                                  "a once",
		"system s = grid else a else b":                 "grid > a > b",
		"system s = (grid else a) else b":               "grid > a > b",
		"system s = grid or (a else b)":                 "grid > a > b",
		"system s = any of (grid, ups, a)":              "grid > ups > a",
		"system s = (grid or ups) else a":               "grid+ups > a",
		"system s = ups or (grid else a)":               "grid > a",
		"system g = grid else a  system s = g else b":   "a+grid > b, grid > a",
		"system s = grid else (a and b)":                "grid > a, grid > b",
		"system s = ups else (grid else (a and tank))":  "grid+ups > a",
		"system s = 2 of (grid, ups, a)":                "grid+ups > a",
		"system s = 2 of (grid, ups, a, b)":             "a+grid+ups > b, grid+ups > a",
		"system s = grid else 2 of (ups, a, b)":         "a+grid+ups > b, grid > a",
		"standby s { a, b }":                            "",
		"standby g { grid, a }  system s = ups else g":  "",
		"system g = any of (a, b)  system s = ups or g": "ups > a > b",

		x + "system s = grid else x  system r = ups else x":         "grid+ups > a",
		x + "standby s { grid, x }  system r = ups else x":          "grid+ups > a",
		x + "service g { needs grid else x }  system s = ups or g":  "grid > a",
		"service x { needs a  optional b }  system s = grid else x": "grid > a, grid > b",

		// Standbys would compete for a shared primary, or for a spare that is nested in one of them.
		"system s = grid else a  system r = ups else a":                                      "grid > a, ups > a",
		"system s = grid else a  system r = grid else a":                                     "grid > a",
		"service m { needs grid }  system s = m else a  system r = m else a":                 "grid > a",
		"service m { needs grid }  system s = m else a else b  system r = m or ups":          "grid > a > b",
		"system s = grid else a else b  system r = ups else b":                               "b bounded, grid > a, ups > b",
		"system g = any of (a, b)  system s = grid else g  system r = ups else (a and tank)": "a+grid > b, grid+ups > a",
	})
}

// One attempt at the beginning is enough if the need never ends, and the time of the attempt does not matter.
func TestSingleAttempt(t *testing.T) {
	spare := func(clauses string) string { return "component d { fails to start 10% " + clauses + " }  system s = " }
	checkStarts(t, map[string]string{
		spare("") + "worn else (d and tank)":                                              "d once",
		spare("") + "drawn else (d and tank)":                                             "d once",
		spare("") + "grid else (d and tank)":                                              "grid > d",
		spare("") + "tank else (d and tank)":                                              "tank > d",
		spare("") + "a else d":                                                            "a once, d once",
		spare("") + "worn else d else a":                                                  "a once, d once",
		spare("repair 1h") + "worn else (d and tank)":                                     "worn > d",
		spare("fails every 9d repair 1h") + "worn else (d and tank)":                      "d once",
		spare("fails every 9d while running") + "worn else (d and tank)":                  "worn > d",
		spare("fails every 9d while running") + "drawn else (d and tank)":                 "d once",
		spare("fails every 9d while running repair 1h") + "drawn else (d and tank)":       "drawn > d",
		"service x { needs a }  standby s { worn, x }":                                    "worn > a",
		"system s = worn else (a and tank)  maintenance m { takes worn every 1w for 1h }": "a bounded, a once",
	})
}

// A trigger is exact only if it is up or down for all requests at once, and is seen at once.
func TestInexactTriggers(t *testing.T) {
	const (
		x        = "service x { needs a }  "
		y        = x + "service y { needs b }  "
		flawed   = "component m { fails every 9d repair 1h  errors 1% }  "
		hidden   = "component m { fails every 9d detect 5m repair 1h }  "
		released = "service m { needs grid  deploys 1/w bad 2% detect 5m rollback 5m hits 30%  up at 90% }  "
	)
	checkStarts(t, map[string]string{
		x + flawed + "system s = m else x":                        "a bounded",
		x + flawed + "system s = m and (grid else x)":             "grid > a",
		x + flawed + "standby s { m, x }":                         "m > a",
		x + hidden + "system s = m else x":                        "a bounded",
		x + released + "system s = m else x":                      "a bounded",
		x + released + "standby s { m, x }":                       "grid > a",
		x + "standby s { grid, x  succeeds 90% }":                 "grid > a",
		y + "standby s { grid, x, y }":                            "a+grid > b, grid > a",
		x + "system s = grid else x  system r = x":                "a bounded",
		"pool s { grid, a }":                                      "a bounded",
		"standby g { a, b }  system s = grid else g":              "a bounded, b bounded",
		"standby g { grid, a }  system s = ups else (a and tank)": "a bounded",

		"component d { fails to start 1%  errors 1% }  system s = grid else (d and tank)":                              "d bounded",
		"component m { availability 0% }  component d { fails to start 1% repair 1h }  system s = m else (d and tank)": "d bounded",
		x + "component m { fails every 9d repair 1h  capacity 9 rps }  service s { needs m else x }":                   "a bounded",
		"system s = grid else a else b  common cause 10% among a, b":                                                   "a bounded, grid > a > b",
	})
}

func TestStandbyFailsBackFromSpareService(t *testing.T) {
	for option, hasNote := range map[string]bool{"": true, "returns": false} {
		text := spareParts + "service x { needs a }  standby s { grid, x " + option + " }"
		sys, diagnostics := dsl.Load("test.nines", []byte(text), dsl.Options{})
		got := slices.ContainsFunc(diagnostics, func(d model.Diagnostic) bool { return d.Code == "N305" })
		if returns := nodeNamed(t, sys, "s").Waiting.Returns; got != hasNote || !returns {
			t.Errorf("with %q: has a note is %t, and fails back is %t", option, got, returns)
		}
	}
}

// A failed start ends with a repair only if nothing else would end it, or if the results do not depend on that time.
func TestRepairOfFailedStart(t *testing.T) {
	const parts = spareParts + "component d { fails to start 10%  fails every 9d repair 5h }  component e { fails to start 10%  fails every 9d }\n"
	for _, test := range []struct {
		text, part string
		want       float64 // 0 without a repair
	}{
		{"standby s { d, a }", "d", 5 * 3600},
		{"standby s { grid, d }", "d", 0},
		{"system s = d", "d: start", 0},
		{"pool s { grid, d }", "d: start", model.UsualRepair},
		{"pool s { grid, e }", "e: start", 0},
	} {
		sys := dsltest.Load(t, parts+test.text, dsl.Options{})
		p := &sys.Parts[dsltest.PartOf(t, sys, test.part)]
		got := 0.0
		if p.Modes != nil && p.Modes[0].Repair != nil {
			got = p.Modes[0].Repair.Mean()
		}
		if got != test.want {
			t.Errorf("%s: a failed start takes %gs, want %gs", test.text, got, test.want)
		}
	}
}
