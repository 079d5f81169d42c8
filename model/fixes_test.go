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
