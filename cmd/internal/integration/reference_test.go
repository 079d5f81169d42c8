package integration_test

import (
	"encoding/json"
	"math"
	"testing"
)

// A rankedEvent holds the importance measures of one event in the JSON of explain.
type rankedEvent struct {
	Event                                string
	Birnbaum, Criticality, Raw, Rrw, DIF float64
	FussellVesely                        float64 `json:"fussell_vesely"`
	Probability                          float64
}

// TestReferenceImportance compares the importance measures of explain with published values, to the digits given. An
// RRW of 0 represents an infinite one, which the JSON leaves out.
func TestReferenceImportance(t *testing.T) {
	storm := []rankedEvent{
		{Event: "x1", Birnbaum: .531011, Raw: 2, Rrw: 0},
		{Event: "x2", Birnbaum: .368041, Raw: 1.693094, Rrw: 3.25833},
		{Event: "x3", Birnbaum: .224763, Raw: 1.693094, Rrw: 1.18127},
		{Event: "x4", Birnbaum: .0596235, Raw: 1.112283, Rrw: 1.126485},
		{Event: "x5", Birnbaum: .0543206, Raw: 1.112283, Rrw: 1.101698},
		{Event: "x6", Birnbaum: .0810368, Raw: 1.112283, Rrw: 1.239056},
	}
	const outer, middle = .1062, .0162 // Birnbaum importances in the bridge
	bridge := func(of func(i string) string) []rankedEvent {
		list := []rankedEvent{{Event: "middle", Birnbaum: middle}}
		for _, i := range []string{"1", "2", "3", "4"} {
			list = append(list, rankedEvent{Event: of(i), Birnbaum: outer})
		}
		// Each event has the probability 0.1. RAW and RRW follow from raising it to 1 and lowering it to 0.
		for i := range list {
			down := 1 - .97848
			list[i].Raw = (down + .9*list[i].Birnbaum) / down
			list[i].Rrw = down / (down - .1*list[i].Birnbaum)
		}
		return list
	}
	for _, test := range []struct {
		file string
		down float64
		want []rankedEvent
	}{
		{"storm.nines", .2655055433, storm},
		{"storm.xml", .2655055433, storm},
		{"bridge.nines", 1 - .97848, bridge(func(i string) string { return "outer[" + i + "]" })},
		{"bridge.xml", 1 - .97848, bridge(func(i string) string { return "outer-" + i })},
	} {
		t.Run(test.file, func(t *testing.T) {
			compareReference(t, repo+"/testdata/reference/"+test.file, test.down, test.want)
		})
	}
}

// compareReference runs `nines explain` on a fault tree. It compares the probability of the top event with down, and
// the Birnbaum importance, RAW and RRW of each event with want. The other importance measures must be consistent with
// these.
func compareReference(t *testing.T, file string, down float64, want []rankedEvent) {
	t.Helper()
	code, out, diagnostics := run("explain", file, "--format", "json")
	if code != 0 {
		t.Fatalf("exit %d: %s", code, diagnostics)
	}
	var got struct {
		Results []struct {
			CutSets struct{ Probability float64 } `json:"cut_sets"`
		}
		Importance []rankedEvent
	}
	if err := json.Unmarshal([]byte(out), &got); err != nil {
		t.Fatal(err)
	}
	const tolerance = 2e-6
	near := func(x, y float64) bool { return math.Abs(x-y) <= tolerance*math.Abs(y) }
	if p := got.Results[0].CutSets.Probability; !near(p, down) {
		t.Errorf("got the probability %v, want %v", p, down)
	}
	if len(got.Importance) != len(want) {
		t.Errorf("got %d events, want %d", len(got.Importance), len(want))
	}
	for _, w := range want {
		for _, g := range got.Importance {
			if g.Event != w.Event {
				continue
			}
			if !near(g.Birnbaum, w.Birnbaum) || !near(g.Raw, w.Raw) || !near(g.Rrw, w.Rrw) {
				t.Errorf("got %+v, want %+v", g, w)
			}
			q := g.Probability
			if !near(g.DIF, q*g.Raw) ||
				!near(g.Criticality, q*g.Birnbaum/down) || !near(g.FussellVesely, g.Criticality) {
				t.Errorf("the measures are inconsistent: %+v", g)
			}
		}
	}
}

// TestReferenceMTTDL compares mean times to data loss with birth-death chains that were solved in rational arithmetic.
// In each chain, copies fail independently and are rebuilt in parallel or one at a time, until too many are gone.
func TestReferenceMTTDL(t *testing.T) {
	code, out, diagnostics := run("eval", repo+"/testdata/reference/mttdl.nines", "--format", "json")
	if code != 0 {
		t.Fatalf("exit %d: %s", code, diagnostics)
	}
	if err := meetsSchema([]byte(out)); err != nil {
		t.Error(err)
	}
	var got struct {
		Results []struct {
			Name     string
			Measures map[string]struct{ Value float64 }
		}
	}
	if err := json.Unmarshal([]byte(out), &got); err != nil {
		t.Fatal(err)
	}
	hours := map[string]float64{
		"pair":  20834833333 + 1./3,
		"three": 578752316648148,
		"turns": 289379631462963,
		"eight": 744315476.190476,
	}
	for _, r := range got.Results {
		want, known := hours[r.Name]
		if !known {
			continue
		}
		delete(hours, r.Name)
		if x := r.Measures["mttdl"].Value / 3600; math.Abs(x-want) > 1e-14*want {
			t.Errorf("%s: got %v h, want %v", r.Name, x, want)
		}
		// A year is much longer than a rebuild and much shorter than the MTTDL, so data is lost in it with a
		// probability of about year / MTTDL.
		const year = 8760
		if loss := r.Measures["data_loss"].Value; math.Abs(loss-year/want) > 0.01*year/want {
			t.Errorf("%s: data is lost within a year with %v, want about %v", r.Name, loss, year/want)
		}
	}
	if len(hours) > 0 {
		t.Errorf("no result of %v", hours)
	}
}
