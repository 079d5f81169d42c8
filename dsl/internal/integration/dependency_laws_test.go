package integration

import (
	"fmt"
	"strings"
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo"
)

// sampledResult simulates some measures of the service s in a model. Their bounds have a confidence of 99.99%.
func sampledResult(t *testing.T, text string, runs int, horizon float64, measures ...model.Measure) model.Result {
	t.Helper()
	sys, err := compile(text)
	if err != nil {
		t.Fatalf("%s\n%v", text, err)
	}
	report, err := montecarlo.Simulate(t.Context(), sys, montecarlo.Options{
		Targets:    []string{"s"},
		Measures:   measures,
		Method:     montecarlo.Plain,
		Runs:       runs,
		Horizon:    horizon,
		Confidence: 0.9999,
		Workers:    1,
	})
	if err != nil {
		t.Fatalf("%s\n%v", text, err)
	}
	return report.Results[0]
}

// rangeIn returns the bounds of a measure of r, which include the error of the compiler.
func rangeIn(t *testing.T, r model.Result, m model.Measure) (low, high float64) {
	t.Helper()
	v, found := r.Find(m)
	if !found {
		t.Fatalf("%s is missing", m)
	}
	v, known := r.Widen(v, 0)
	if !known {
		t.Fatalf("the error of %s is unknown", m)
	}
	return v.Bounds().Low, v.Bounds().High
}

// nestedDesigns returns models in which s depends on services in two regions, whose pods have health checks. Each has
// the comment #box or #zoned where a component can share their domain, and #needs in the inner service.
func nestedDesigns() (texts []string) {
	outer := []string{
		"service s { runs region.web }",
		"service front { runs region.web }\nservice s { needs front }",
		"service s { runs region.web failover 1m }",
		"standby pair { region.web detect 30s switch 10s }\nservice s { needs pair }",
	}
	checks := []string{"health check every 30s fall 3 retry 2", "eject for 10s timeout 30s"}
	layouts := []string{
		"domain region[2] {\n%s\n#box\nservice web {\nruns pod x 3 %s\n#needs\n}\n}\n",
		"domain region[2] {\nnever fails\ndomain zone[2] { %s }\n#zoned\nservice web {\nruns pod x 2 in zone %s\n#needs\n}\n}\n",
	}
	for _, group := range outer {
		for _, check := range checks {
			for _, layout := range layouts {
				for _, failure := range []string{"fails every 10h repair 3h", "hangs every 10h for 3h"} {
					texts = append(texts, "component pod { never fails }\n"+fmt.Sprintf(layout, failure, check)+group+"\n")
				}
			}
		}
	}
	return texts
}

// TestDependencyLaws checks that an unrelated service in the same domains changes nothing, and that one more hard
// dependency never lengthens the time to failure.
func TestDependencyLaws(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	withBox := strings.NewReplacer(
		"#box", "component box[2] { fails every 100d repair 1h }",
		"#zoned", "component box[2] in zone { fails every 100d repair 1h }")
	measures := []model.Measure{model.Downtime, model.Outages, model.MTTF}
	sample := func(text string) model.Result { return sampledResult(t, text, 100, 4*inDays, measures...) }
	for _, text := range nestedDesigns() {
		alone := sample(text)
		text = withBox.Replace(text)
		beside := sample(text + "service wiki { needs 1 of (region.box) }")
		for _, m := range measures {
			low, high := rangeIn(t, alone, m)
			if newLow, newHigh := rangeIn(t, beside, m); newHigh < low || newLow > high {
				t.Errorf("%s\nan unrelated service moves %s from %g-%g to %g-%g", text, m, low, high, newLow, newHigh)
			}
		}
		_, before := rangeIn(t, alone, model.MTTF)
		after, _ := rangeIn(t, sample(strings.Replace(text, "#needs", "needs 1 of box", 1)), model.MTTF)
		if after > before {
			t.Errorf("%s\none more dependency raises the MTTF from at most %g to at least %g", text, before, after)
		}
	}
}
