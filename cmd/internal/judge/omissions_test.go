package judge

import (
	"testing"

	"nines/model"
)

// TestLostPlacements takes a database out of its zone. That is an omission unless the zone is gone, or the database has
// moved and left something behind.
func TestLostPlacements(t *testing.T) {
	const (
		zone = "domain zone { fails every 2y repair 3h }\n"
		rack = "domain rack { fails every 5y repair 3h }\n"
		rest = " { fails every 90d repair 1h }\nservice shop { needs db }\n"
	)
	for _, c := range []struct {
		changed string
		empty   []string
		want    string
	}{
		{changed: zone + "component db" + rest, want: "db is no longer placed in `zone`"},
		{changed: zone + rack + "component db in rack" + rest, empty: []string{"zone"}, want: "nothing is placed in `zone` any more"},
		{changed: zone + rack + "component db in rack" + rest},
		{changed: "component db" + rest},
	} {
		changes, pair := changesOf(t, zone+"component db in zone"+rest, c.changed, model.Outages)
		got := ""
		for _, o := range changes.LostPlacements(pair, c.empty) {
			got += o.Reason
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.changed, got, c.want)
		}
	}
}
