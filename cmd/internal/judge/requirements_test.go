package judge

import (
	"fmt"
	"strings"
	"testing"

	"nines/model"
)

func TestEquivalentAndLooser(t *testing.T) {
	const design = "domain east, west { fails every 1y repair 1h }\n" + db + "component pod { never fails }\n" +
		"standby pair { db in east, db in west switch 1m lag 5s }\nservice shop { needs pair, pod }\nrequire "
	const same, looser, other = "same", "looser", "other"
	for _, test := range [][3]string{
		{"shop.nines >= 3", same, "shop.availability >= 99.9%"},
		{"shop.downtime <= 43.2m/30d", same, "shop.unavailability <= 0.1%"},
		{"shop.nines >= 2", looser, "shop.availability >= 99.9%"},
		{"shop.nines <= 3", other, "shop.nines >= 3"},
		{"shop.mttf >= 1d", looser, "shop.mttf >= 2d"},
		{"shop.mttf >= 1d", other, "shop.mtbf >= 1d"},
		{"shop.nines >= 3", other, "shop.availability >= 99.9% in 30d with 90%"},
		{"shop.downtime <= 1h in 30d with 80%", looser, "shop.downtime <= 1h in 30d with 90%"},
		{"shop.downtime <= 2h in 60d with 90%", other, "shop.downtime <= 1h in 30d with 90%"},
		{"shop recovers within 2h", looser, "shop recovers within 1h"},
		{"shop survives east within 2h", looser, "shop survives east within 1h"},
		{"shop survives east within 1h", other, "shop survives west within 1h"},
		{"shop survives east within 1h", other, "shop recovers within 1h"},
		{"shop survives east", looser, "shop survives any domain"},
		{"shop survives any domain", looser, "shop survives any 2 of domain"},
		{"pair.rpo <= 2m in 1y with 95%", looser, "pair.rpo <= 1m in 1y with 95%"},
		{"pair.rpo <= 1m in 30d with 95%", looser, "pair.rpo <= 1m in 1y with 95%"},
	} {
		x, y := load(t, design+test[0]), load(t, design+test[2])
		a, b := &x.Requirements[0], &y.Requirements[0]
		got := [3]bool{equivalent(a, x, b, y), loosens(a, x, b, y), loosens(b, y, a, x)}
		if want := [3]bool{test[1] == same, test[1] != other, test[1] == same}; got != want {
			t.Errorf("%q: equivalent, looser and stricter are %v", test, got)
		}
		if !AsksTheSame(a, x, a, x) || test[1] != same && AsksTheSame(a, x, b, y) {
			t.Errorf("%q: only the same requirement may inherit a verdict", test)
		}
	}
}

func TestMatchRequirements(t *testing.T) {
	// Each digit is a requirement for that many nines. Each change is written as the old digit and the new one.
	version := func(digits string, reached rune) *Version {
		text := db + shop
		for _, digit := range digits {
			text += fmt.Sprintf("require shop.nines >= %c\n", digit)
		}
		v := &Version{System: load(t, text)}
		for i, digit := range digits {
			status := map[bool]model.Status{true: model.Pass, false: model.Fail}[digit <= reached]
			v.Verdicts = append(v.Verdicts, model.Verdict{Requirement: &v.System.Requirements[i], Status: status})
		}
		return v
	}
	for _, test := range []struct {
		old, new, want string
		was, is        rune
	}{
		{"23", "32", "33 22", '3', '3'},
		{"23", "", "2- 3-", '3', '2'},
		{"22", "", "2-", '3', '3'},
		{"3", "34", "33 -4", '3', '3'},
		{"5", "4", "54 5-", '3', '3'},
		{"5", "4", "-4 5-", '5', '3'},
		{"5", "3", "-3 5-", '3', '3'},
		{"4", "5", "-5 4-", '3', '3'},
		{"5", "54", "55 -4", '3', '3'},
		{"45", "4", "44 5-", '3', '3'},
		{"54", "4", "44 5-", '3', '3'},
	} {
		var got []string
		restated := version(test.old, test.is).System
		for _, c := range MatchRequirements(version(test.old, test.was), version(test.new, test.is), restated) {
			got = append(got, fmt.Sprintf("%c%c", ("-" + test.old)[c.Before-model.None], ("-" + test.new)[c.After-model.None]))
		}
		if strings.Join(got, " ") != test.want {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}

// TestEquivalentInAnotherService checks which settings of a model are a part of what a requirement demands.
func TestEquivalentInAnotherService(t *testing.T) {
	for _, test := range []struct {
		service, requirement string
		want                 bool
	}{
		{shopWith("up at 50%"), "nines >= 3", true},
		{shopWith("up at 50%"), "outages <= 3/y", false},
		{shopWith("up at 50%"), "availability >= 99% counting outages over 5m", false},
		{shopWith("hours mon 09:00-17:00"), "nines >= 3", false},
		{shop + "mission 1d\n", "reliability >= 9%", false},
		{shop + "mission 1d\n", "reliability(2d) >= 9%", true},
	} {
		x, y := load(t, db+shop+"require shop."+test.requirement), load(t, db+test.service+"require shop."+test.requirement)
		if equivalent(&x.Requirements[0], x, &y.Requirements[0], y) != test.want {
			t.Errorf("%+v", test)
		}
	}
}
