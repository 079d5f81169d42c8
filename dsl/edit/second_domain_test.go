package edit_test

import (
	"regexp"
	"strings"
	"testing"

	"nines/dsl"
	"nines/dsl/edit"
	"nines/model"
)

// beforeAndAfter returns text with the first, and with the second choice in each «first|second».
func beforeAndAfter(text string) (before, after string) {
	return choice.ReplaceAllString(text, "$1"), choice.ReplaceAllString(text, "$2")
}

var choice = regexp.MustCompile(`«([^|]*)\|([^»]*)»`)

// placeIn returns the position at which words first occur in text, or the zero position for "".
func placeIn(text, words string) model.Pos {
	if words == "" {
		return model.Pos{}
	}
	above := text[:regexp.MustCompile(`\b` + words).FindStringIndex(text)[0]]
	return model.Pos{File: "m.nines", Line: 1 + strings.Count(above, "\n"), Column: len(above) - strings.LastIndex(above, "\n")}
}

// checkChange checks that a change at the given words makes each «first|second» of text. Without any, it must not apply.
func checkChange(t *testing.T, change model.Change, takeover, text string, words ...string) {
	t.Helper()
	before, want := beforeAndAfter(text)
	var places []model.Pos
	for _, w := range words {
		places = append(places, placeIn(before, w))
	}
	editor := edit.New("m.nines", []byte(before), dsl.Options{})
	editor.Takeover = takeover
	got := before
	edits := editor.Edits(change, places)
	if edits != nil {
		got = string(editor.Apply(edits)["m.nines"])
	}
	if got != want || editor.Load(edits) == nil {
		t.Errorf("%s at %q: got\n%s\nwant the valid model\n%s\n%v", change, words, got, want, editor.Diagnostics(edits))
	}
}

const (
	body  = " { fails every 9d repair 1h }\n"
	zones = "domain az[2]" + body
)

func TestSecondDomain(t *testing.T) {
	const (
		clauses = " { fails every 1y repair 1h  fails every 9y repair 1d }\n"
		single  = "domain az" + clauses
		gains   = "«|domain other-az" + clauses + "»" + single
		twins   = "domain az, bz" + clauses
		pod     = "component pod" + body
		both    = "(az, other-az)"
	)
	for _, test := range []struct {
		text   string
		places []string // the groups, "", and the single components
	}{
		{gains + pod + "service s { runs pod x 2 in «az|" + both + "» }", []string{"pod x", ""}},
		{twins + pod + "service s { runs pod x 2 in «az|(az, bz)» }", []string{"pod x", ""}},
		{zones + pod + "service s { runs pod x 2 in az«[1]|» }", []string{"pod x", ""}},
		{gains + pod + "service s« in az|» { runs pod x 2«| in " + both + "» }", []string{"pod x", "pod x", ""}},
		{twins + pod + `service s "Shop"« in az|» { runs pod x 2«| in (az, bz)» }`, []string{"pod x", ""}},

		{zones + "component web[2] in az«[1]|»" + body + "system s = any of web", []string{"web", ""}},
		{twins + "component web«[2]|» in az" + body + "system s = any of web«| x 2 in (az, bz)»", []string{"web", ""}},
		{twins + "component web[2] in az" + body + "system s = any of web  system r = all of web", []string{"web", ""}},
		{twins + "component web[2] # both\n  in az" + body + "system s = any of web", []string{"web", ""}},
		{twins + "# above\ncomponent web«[2]|» in az" + body + "system s = any of web«| x 2 in (az, bz)» # below", []string{"web", ""}},

		{twins + "component one in az" + body + "component two in «az|bz»" + body + "system s = one or two", []string{"two", ""}},
		{twins + "«|component one in bz" + body + "»component «one, |»two in az" + body + "system s = one or two", []string{"one", ""}},
		{twins + "«|component two in bz" + body + "»component one«, two|» in az" + body + "system s = one or two", []string{"two", ""}},
		{twins + "component one, # first\n  two in az" + body + "system s = one or two", []string{"two", ""}},
		{zones + "component one in az[1]" + body + "system s = one", []string{"one", ""}},
		{single + pod + "system s = pod", []string{"pod", ""}},

		{
			gains + pod + "«|standby db-pair { db x 2 in " + both + " hot switch 30s }\n»component db in az" + body +
				"service s { runs pod x 2 in «az|" + both + "»  needs db«|-pair» }",
			[]string{"pod x", "", "db"},
		},
		{twins + "component lb in az { availability 99% }\nsystem s = «lb|any of lb x 2 in (az, bz)»", []string{"", "lb"}},

		// A second domain brings its own platform, but no second provider.
		{twins + "component cdn in az { availability 99% }\nsystem s = «cdn|any of cdn x 2 in (az, bz)»", []string{"", "cdn"}},
		{twins + "component stripe in az { availability 99% }\nsystem s = stripe", []string{"", "stripe"}},
		{twins + "component pay \"Stripe\" in az { availability 99% }\nsystem s = pay", []string{"", "pay"}},
		{twins + "external bank { availability 99% }\nsystem s = bank", []string{"", "bank"}},
		{twins + "component stripe" + body + "service s { runs stripe x 1 in az }", []string{"", "stripe x"}},
		{zones + "component stripe in az[1] { availability 99% }\nsystem s = «stripe|any of stripe x 2 in az»", []string{"", "stripe"}},
	} {
		checkChange(t, model.AddSite, edit.Takeover, test.text, append([]string{"az"}, test.places...)...)
	}
}

func TestKindOfDomain(t *testing.T) {
	for head, want := range map[string]string{
		"domain AZ-1":       "zone",
		"domain dc-rack2":   "rack",
		"region east-rack":  "region",
		"domain datacenter": "data center",
		"domain hall":       "failure domain like hall",
		"service rack":      "",
	} {
		at := placeIn(head, strings.Fields(head)[1])
		if got := edit.New("m.nines", []byte(head+body), dsl.Options{}).KindOfDomain(at); got != want {
			t.Errorf("%s: got %q, want %q", head, got, want)
		}
	}
}
