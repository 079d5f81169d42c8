package integration_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

// TestFitAndReplayReadAlike has hourly checks for 100 hours. One fails, and the next 50 are missing.
func TestFitAndReplayReadAlike(t *testing.T) {
	text := "time,monitor,status\n"
	for hour := range 101 {
		switch {
		case hour == 20:
			text += fmt.Sprintf("%d,db,down\n", 1748736000+3600*hour)
		case hour < 20 || hour > 70:
			text += fmt.Sprintf("%d,db,up\n", 1748736000+3600*hour)
		}
	}
	log := filepath.Join(t.TempDir(), "log.csv")
	if err := os.WriteFile(log, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	both := []string{"4.17 d", "`monitor` as the component", "no data for 2.08 d of `db`", "!warning"}
	wantPhrases(t, runOn(t, nil, 0, "fit", log), append(both, "db 1 h 1.00 h")...)
	file := reportModel(t, "component db { fails every 30d repair 1h }\nservice shop { needs db }\n")
	wantPhrases(t, runOn(t, nil, 0, "replay", file, log), append(both, "predicted 2.00 % 1 h")...)
}
