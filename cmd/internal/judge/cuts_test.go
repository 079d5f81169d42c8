package judge

import (
	"math"
	"math/big"
	"slices"
	"strings"
	"testing"

	"nines/model"
)

// parseStake reads "CAUSE NAME FLAG...". A flag may also name a member.
func parseStake(text string) *stake {
	words := strings.Fields(text)
	p := &stake{was: 1, is: 1}
	p.point = point{cause: words[0], name: words[1], array: model.Unindexed(words[1]), declared: declaredName(words[1])}
	p.members = words[2:]
	if group, _, found := strings.Cut(p.name, "."); found && p.isPart() {
		p.group = group
	}
	p.isPause = slices.Contains(words, "pause")
	p.isUnique = slices.Contains(words, "unique")
	if slices.Contains(words, "gone") {
		p.is = 0
	} else if slices.Contains(words, "eased") {
		p.is = 0.5
	}
	if slices.Contains(words, "waits") {
		p.waitsFor = []string{p.declared}
	}
	return p
}

func TestRelations(t *testing.T) {
	for _, test := range []struct {
		old, new string
		want     relation
	}{
		{"component db", "component tax unique", unrelated},
		{"component db unique gone", "component tax unique", unrelated},
		{"component db", "component db pause", same},
		{"component db pause gone", "component db", same}, // but more severe; see TestCompareCuts
		{"itself db gone", "component db unique", unrelated},
		{"component web.pod[1] pause", "component web.pod[4] pause unique", replaces},
		{"component web.pod[1]", "component api.pod[1] unique", unrelated},
		{"component web.pod[1] gone", "component api.pod[1]", unrelated},
		{"component db gone", "component shop.db[1] pause unique waits", failsOver},
		{"component web.vm[1] unique gone", "component web.pod[1] unique", replaces},
		{"component web.vm[1] unique gone", "component web.pod[1] pause unique waits", replaces},
		{"component web.vm[1] unique gone", "component api.pod[1] unique", unrelated},
		{"component web.vm[1] gone", "component web.pod[1] unique", unrelated},
		{"component web.vm[1] unique gone", "component web.pod[1]", unrelated},
		{"domain zone[1]", "domain zone[2]", unrelated},
		{"domain zone[1] gone", "domain zone[2]", moves},
		{"domain zone[1] eased", "domain zone[2]", moves},
		{"domain zone[1]", "domain zone[2] pause", same},
		{"component web.pod[1] pause eased", "component web.pod[4] pause unique", same},
		{"component db", "errors db", replaces},
		{"itself web", "deploys web", replaces},
		{"deploys web", "itself web", unrelated},
		{"deploys web gone", "deploys web", same},
		{"deploys web", "deploys web", replaces},
		{"deploys web[1]", "deploys web[2]", replaces},
		{"deploys a.web", "deploys b.web", unrelated},
		{"deploys a.web gone", "deploys b.web", replaces},
		{"takeover db pause", "restore db pause", same},
		{"takeover db pause", "shock db", unrelated},
		{"component pg gone", "takeover db pause waits pg", failsOver},
		{"component pg eased", "takeover db pause waits pg", failsOver},
		{"component pg", "takeover db pause waits pg", unrelated},
		{"component lb gone", "takeover db pause waits pg", unrelated},
		{"component web.pod[1] gone", "itself web", replaces},
		{"component web.pod[1] eased", "itself web", moves},
		{"component db eased", "component shop.db[1] unique", moves},
		{"domain zone[1] gone", "partition zone[1]", unrelated},
		{"partition zone[1]", "partition zone[2]", unrelated},
		{"partition zone[1] gone", "partition zone[2]", moves},
		{"link zone[1]-zone[2] gone", "link zone[2]-zone[3]", moves},
		{"link zone[1]-zone[2]", "link zone[2]-zone[3]", unrelated},
		{"takeover db pause gone pg", "takeover shop.pg[1] pause waits", moves},
		{"takeover db pause gone pg", "component shop.pg[1] pause unique waits", moves},
		{"takeover db pause gone pg", "takeover shop.kv[1] pause waits", unrelated},
		{"takeover db pause pg", "takeover shop.pg[1] pause waits", unrelated},
	} {
		if got := parseStake(test.new).relationTo(parseStake(test.old)); got != test.want {
			t.Errorf("%+v: got %v", test, got)
		}
	}
}

func TestUnknownPriceNeverPays(t *testing.T) {
	f := family{{point: point{key: "old"}, was: 1, wasMean: 1}, {point: point{key: "new"}, is: 1, isMean: 1}}
	for _, test := range []struct {
		old, new float64
		want     bool
	}{{2, 1, true}, {1, 1, true}, {1, 1.01, false}, {math.NaN(), 1, false}, {1, math.NaN(), false}} {
		books := ledger{was: priceList{"old": test.old}, is: priceList{"new": test.new}}
		if books.isPaid(f, func(stake) bool { return false }) != test.want {
			t.Errorf("%+v", test)
		}
	}
}

func TestCompareCuts(t *testing.T) {
	sys := load(t, db+"component tax { availability 99% }\nservice shop { needs db, tax }")
	cut := func(p, failing float64, names ...string) model.Cut {
		c := model.Cut{Probability: p, Failing: failing}
		for _, name := range names {
			name, how, _ := strings.Cut(name, " ")
			c.Events = append(c.Events, model.Event{Name: name, How: how, Cause: "component"})
		}
		return c
	}
	version := func(count *big.Int, c model.Cut) *Version {
		return &Version{System: sys, Explanations: []model.Explanation{{Cuts: model.Cuts{Count: count, Listed: []model.Cut{c}}}}}
	}
	one, many := big.NewInt(1), big.NewInt(5000)
	for _, test := range []struct {
		count    *big.Int
		old, new model.Cut
		want     string // "!" marks a change for the worse
	}{
		{one, cut(1, 1, "a", "b"), cut(2, 0.995, "b", "a"), ""},
		{one, cut(1, 0.5, "db"), cut(1, 1, "db"), "worsens!"},
		{one, cut(1, 1, "db"), cut(1, 0.5, "db"), "improves"},
		{one, cut(2, 1, "a", "b"), cut(1, 1, "a", "c"), "appears! vanishes"},
		{many, cut(2, 1, "a", "b"), cut(1, 1, "a", "c"), "vanishes"},
		{nil, cut(1, 1, "a", "b"), cut(2, 1, "a", "c"), "appears!"},
		{many, cut(math.NaN(), 1, "db"), cut(math.NaN(), 1, "tax"), "appears! vanishes"},
		{one, cut(1, 1, "db", "tax"), cut(1, 1, "db"), "appears! vanishes"},
		{one, cut(1, 0.1, "db"), cut(1, 0.5, "db lost"), "appears vanishes"},
		{one, cut(1, 0.1, "db hung"), cut(1, 0.5, "db lost"), "appears! vanishes"},
		{one, cut(1, 0.5, "db hung"), cut(1, 0.5, "db lost"), "appears vanishes"},
		{one, cut(1, 1, "db lost"), cut(1, 1, "db"), "appears! vanishes"},
	} {
		var got []string
		for _, c := range CompareCuts(version(test.count, test.old), version(test.count, test.new)) {
			if c.IsForTheWorse() {
				c.How += "!"
			}
			got = append(got, c.How)
		}
		if strings.Join(got, " ") != test.want {
			t.Errorf("%q to %q: got %q, want %q", cutKey(test.old), cutKey(test.new), got, test.want)
		}
	}
}

func TestUnlistedSinglePointWorsens(t *testing.T) {
	unlisted := func(failing float64) *model.Explanation {
		return &model.Explanation{Singles: []model.Single{{Event: model.Event{Name: "db"}, Failing: failing}}}
	}
	if got := changedCuts(unlisted(0.2), unlisted(1)); len(got) != 1 || got[0].How != Worsens {
		t.Errorf("got %+v, want one cut set that worsens", got)
	}
}
