package analyze

import (
	"runtime"
	"testing"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/input/load"
	"nines/model/modeltest"
)

// TestDecidingParam has a param of each unit. The last two are the limit itself, and have no effect.
func TestDecidingParam(t *testing.T) {
	const uses = "\nservice top { needs all of node x 4 }\n"
	for text, want := range map[string]string{
		"param p = 99.95%\ncomponent node { availability p }" + uses + "slo top 99.99%":                "p=99.95%,99.99995%",
		"param p = 0.9999995\ncomponent node { availability p }" + uses + "slo top 99.99995%":          "p=0.9999995,0.99999995",
		"param p = 0.1%\ncomponent node { unavailability p }" + uses + "slo top 99.9%":                 "p=0.1%,0.01%",
		"param p = 90m\ncomponent node { fails every 30d repair p }" + uses + "slo top 99.9%":          "p=1.5h,9m",
		"param p = 12/y\ncomponent node { fails at p repair 1h }" + uses + "slo top 99.9%":             "p=12/y,1.2/y",
		"param p = 4\ncomponent node { availability 99% }\nsystem top = all of node x p\nslo top 98%":  "p=4,2",
		"param p = 99.99%\ncomponent node { availability 99.9% }" + uses + "slo top p":                 "",
		"param p = 1h\ncomponent node { fails every 30d repair p }" + uses + "require top.mttf >= 30d": "",

		"param p = 99%\ncomponent pod { fails every 5d repair 8h capacity 100 rps }\n" +
			"service top { demand 300 rps runs pod x 3 up at p }\nrequire top.outages <= 1/y": "",
		"param p = 1m\ncomponent db { fails every 10d repair 20m }\n" +
			"service top { needs db tolerates p }\nrequire top.outages <= 1/y": "",
	} {
		got := ""
		if d := analyzerOf(t, load.Stdin, text).DecidingParam(t.Context(), "top"); d != nil {
			got = d.Name + "=" + d.Missed + "," + d.Met
		}
		if got != want {
			t.Errorf("got %q, want %q for\n%s", got, want, text)
		}
	}
}

// TestDecidingParamOfSimulatedService has the param that decides after several that do not.
func TestDecidingParamOfSimulatedService(t *testing.T) {
	const text = `
param a = 10s
param b = 10s
param p = 2h
component pod { fails every 20d repair 10m }
component db { fails every 30d repair p }
standby web { pod x 2 detect a switch b }
service top { needs web, db }
slo top 99.9%`
	d := analyzerOf(t, load.Stdin, text).DecidingParam(answer.WithoutSolver(t.Context()), "top")
	if d == nil || d.Name != "p" {
		t.Errorf("got %+v", d)
	}
}

// TestDecidingParamInSmallDiagrams has a param for the replicas of 30 services. With twice as many, their diagram takes gigabytes.
func TestDecidingParamInSmallDiagrams(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	a, _ := analyzerOf(t, "../../../examples/microservices.nines", "").Requiring([]string{"storefront"}, 1e-5)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	d := a.DecidingParam(t.Context(), "storefront")
	runtime.ReadMemStats(&after)
	if megabytes := (after.TotalAlloc - before.TotalAlloc) >> 20; d != nil || megabytes > 400 {
		t.Errorf("got %+v from %d MB", d, megabytes)
	}
}
