package answer

import (
	"testing"

	"nines/cmd/internal/judge"
)

func TestOnlyTooFewWindowsAreRetried(t *testing.T) {
	sys := load(t, "service s { fails every 30d repair 1h }\nslo s 99.9%\nslo s 99.99%")
	risks := SLOs(sys, nil)
	risks[0].Obstacle = judge.NotSimulated
	risks[1].Obstacle = judge.TooFewWindows
	usual.RetryRisks(t.Context(), sys, risks)
	if risks[0].Obstacle != judge.NotSimulated || risks[0].Values != nil || risks[1].Obstacle != "" || risks[1].Values == nil {
		t.Errorf("got %+v", risks)
	}
}
