package events

import (
	"strings"
	"testing"

	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report/reporttest"
	"nines/model"
)

// TestHarmlessEvents checks that the text of a story only counts the events without an outage, while CSV lists them.
func TestHarmlessEvents(t *testing.T) {
	const hour = 3600
	begins := []model.Effect{{Target: "shop", Failing: 1, Begins: true}}
	ends := []model.Effect{{Target: "shop", Ended: hour}}
	s := NewStory("shop.nines", "", 1, &model.Story{
		Length: 100 * hour,
		Happenings: []model.Happening{
			{Time: 60, Name: "spare", Kind: "component", What: "stops"},
			{Time: 25 * hour, Name: "db", Kind: "component", What: "stops", Incident: true, Effects: begins},
			{Time: 26 * hour, Name: "db", Kind: "component", What: "is repaired", Incident: true, Effects: ends},
		},
		Sums: []model.StorySum{{Target: model.Target{Name: "shop"}, Outages: 1, Downtime: hour}},
	})
	text := s.Text(layout.NewStyle(80, false))
	reporttest.Contains(t, text, "1 d 01:00:00 db stops", "shop: outage begins", "outage ends after 1 h", "1 other event")
	if strings.Contains(text, "spare") {
		t.Errorf("the text lists the spare:\n%s", text)
	}
	reporttest.Contains(t, s.CSV(), "60,spare,component,stops,,,,", "90000,db,component,stops,yes,shop,,shop=1")
}

// TestLargestOutages checks that a replay lists its largest outages in order of time, and the others only with --all.
func TestLargestOutages(t *testing.T) {
	var outages []ReplayOutage
	for i, seconds := range []float64{3, 7, 1, 5, 2, 6, 4} {
		start := float64(60 * i)
		outages = append(outages, ReplayOutage{Start: start, End: start + 30, Downtime: seconds})
	}
	r := &Replay{Results: []ReplayResult{{Name: "shop", Certain: outages}}}
	style := layout.NewStyle(80, false)
	reporttest.Contains(t, r.Document(79).Text(style),
		"7 outages predicted, 28 s of downtime", "3 s", "7 s", "5 s", "2 s", "6 s", "4 s", "1 smaller outage")
	r.Complete = true
	reporttest.Contains(t, r.Document(79).Text(style), "7 s", "1 s", "5 s")
}
