package model

import "testing"

// TestRankOfFixes checks the order of advice. The fixes of one row rank alike.
func TestRankOfFixes(t *testing.T) {
	order := [][]Improvement{
		{{Change: Canary}, {Change: HalfRepair, Move: &Move{}}},
		{{Change: OneMore}},
		{{Change: HalfRepair}, {Change: Capacity}, {Change: Moved, Move: &Move{IsGoal: true}}},
		{{Change: Optional}},
		{{Change: Fallback}},
	}
	for i, row := range order {
		for j, fix := range row {
			if fix.Rank() != row[0].Rank() || i > 0 && fix.Rank() <= order[i-1][0].Rank() {
				t.Errorf("fix %d of row %d has the rank %d", j, i, fix.Rank())
			}
		}
	}
}

// TestDetailsOfFixes checks that an instruction has the details that tell a fix from others with the same change.
func TestDetailsOfFixes(t *testing.T) {
	db := Event{Name: "db", Cause: ComponentCause}
	patching := Event{Name: "patching", Cause: MaintenanceCause}
	for want, fix := range map[string]Improvement{
		"add a second, independent instance of db":       {Change: Fallback, Subject: db, IsOwn: true},
		"automate the failover of db":                    {Change: Automate, Subject: db},
		"automate the failover of db, to 2 min per step": {Change: Automate, Subject: db, StepTime: 120},
		"drain connections during patching":              {Change: Drain, Subject: patching},
		"halve the duration of patching":                 {Change: HalfRepair, Subject: patching},
		"cut the repair time of db (disk full) from 2 h to 1 h": {
			Move: &Move{What: "repair time of", Owners: []string{"db"}, Mode: "disk full", FromWords: "2 h", ToWords: "1 h"},
		},
		"raise the timeout of all services from 1 s to 2 s": {
			Move: &Move{What: "timeout of", FromWords: "1 s", ToWords: "2 s", Raises: true},
		},
	} {
		if got := fix.String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestWordsOfFixes(t *testing.T) {
	web := Event{Name: "web", Cause: ComponentCause}
	deploys := Event{Name: "web", Cause: DeploysCause}
	restart := Event{Name: "restart", Cause: MaintenanceCause}
	one, two := []string{"db"}, []string{"db", "cache"}
	for want, fix := range map[string]Improvement{
		"spread web over a second failure domain": {Change: AddSite, Subject: web, Parts: 1},
		"spread web over a third zone, c":         {Change: AddSite, Subject: web, Parts: 2, SiteKind: "zone", Where: "c"},
		"spread web over one more failure domain": {Change: AddSite, Subject: web, Parts: 3},
		"spread web over every zone":              {Change: AddSite, Subject: web, Parts: 1, Where: "zone", FillsArray: true},
		"spread web over a second failure domain, with spares for db and cache": {
			Change: AddSite, Subject: web, Parts: 1, Spares: two,
		},
		"add a spare for db in a second failure domain, and replicate the data": {
			Change: AddSite, Parts: 1, Spares: one, Subjects: one, NeedsReplication: true,
		},
		"give each web its own copy (6 instead of 3)":       {Change: CopyEach, Subject: web, Parts: 3},
		"halve the duration of restart (it renews nothing)": {Change: HalfRepair, Subject: restart, KeepsAges: true},
		"drain connections during deploys of web":           {Change: Drain, Subject: web},
		"halve the detection time of web":                   {Change: HalfDetect, Subject: web},
		"halve the time to detect bad deploys of web":       {Change: HalfDetect, Subject: deploys},
	} {
		if got := fix.String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
