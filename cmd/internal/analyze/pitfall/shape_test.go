package pitfall

import (
	"math"
	"slices"
	"testing"

	"nines/model"
)

func TestRatesOfOutageSources(t *testing.T) {
	m, _ := allNotes(t, `component a { fails every 100h repair 1h }
		component b { fails every 400h repair 1h }
		component c { hangs every 50h for 1m }
		standby g { a, b switch 1m }
		service s { needs g, c }`)
	got := map[string][]float64{} // by keyword: the hours between outages
	for node := range m.System.Nodes {
		if n := m.System.Nodes[node]; n.Kind == model.Leaf || n.Kind == model.Standby {
			for _, source := range outageSourcesAt(m.System, node) {
				got[source.keyword] = append(got[source.keyword], math.Round(1/source.rate/3600))
			}
		}
	}
	for keyword, want := range map[string][]float64{"repair": {100, 400}, "for": {50}, "switch": {2 / (1.0/100 + 1.0/400)}} {
		if slices.Sort(got[keyword]); !slices.Equal(slices.Compact(got[keyword]), want) {
			t.Errorf("%s: got %v, want %v", keyword, got[keyword], want)
		}
	}
}
