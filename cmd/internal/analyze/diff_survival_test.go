package analyze

import (
	"fmt"
	"testing"

	"nines/cmd/internal/input/load"
	"nines/cmd/internal/judge"
	"nines/model"
)

// The failure rate of a is about proportional to the interval of its renewals. The estimate may be off by a factor of 2.
func TestSurvivalOfRenewedComponents(t *testing.T) {
	sideOf := func(format string, args ...any) side {
		a := analyzerOf(t, load.Stdin, fmt.Sprintf(format, args...))
		return newSide(&model.Verdict{Requirement: &a.System.Requirements[0]}, a, nil)
	}
	const (
		design = "component a { fails every weibull(shape 2, mean 100d) repair %s %s }\n" +
			"component b { fails every 1y repair 1h }\n%s\n"
		other = "component c { fails every weibull(shape 2, mean 1d) repair 1h }\nmaintenance m { takes c every %s for 1s announced renews }"
	)
	every := func(interval string) string { return "maintenance every " + interval + " for 1s announced renews " }
	for _, test := range []struct {
		repair, renewals, rest string
		want                   judge.Trend
	}{
		{repair: "1h", renewals: every("24h"), rest: fmt.Sprintf(other, "2h"), want: judge.Same},
		{repair: "70m", renewals: every("24h"), want: judge.Worse},
		{repair: "50m", renewals: every("24h"), want: judge.Same},
		{repair: "1h", renewals: every("8h"), want: judge.Same},
		{repair: "1h", renewals: every("16h"), want: judge.Unclear},
		{repair: "1h", renewals: every("36h"), want: judge.Unclear},
		{repair: "1h", renewals: every("72h"), want: judge.Worse},
		{repair: "1h", want: judge.Worse},
		{repair: "9h", renewals: every("24h"), rest: "maintenance m { takes a every 50h for 1s announced renews }", want: judge.Unclear},
	} {
		for _, service := range []string{
			"service s { needs a }\nrequire s survives any component",
			"service s { needs a or b }\nrequire s survives any 2 components",
		} {
			was, is := sideOf(design+service, "1h", every("24h"), ""), sideOf(design+service, test.repair, test.renewals, test.rest)
			if got := compareSurvival(t.Context(), was, is); got != test.want {
				t.Errorf("%+v\n%s: got %v", test, service, got)
			}
		}
	}
}
