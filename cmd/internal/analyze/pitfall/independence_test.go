package pitfall

import (
	"strings"
	"testing"

	"nines/cmd/internal/analyze/answer"
)

func TestIndependenceNamesAViewOnlyIfItIsAlone(t *testing.T) {
	m, _ := allNotes(t, "component disk { fails every 9y repair 1h }\nstore db { disk x 5 read 1 write 2 }")
	for want, targets := range map[string][]string{"(db)": {"db", "db.read"}, "(db.read)": {"db.read"}} {
		found, err := answer.Engines{}.Evaluate(t.Context(), m.System, answer.Question{Targets: targets, LongRun: true, Causes: true})
		if err != nil {
			t.Fatal(err)
		}
		if notes := Independence(m.System, found.Results); len(notes) != 1 || !strings.Contains(notes[0].Summary, want) {
			t.Errorf("%q: got %+v", targets, notes)
		}
	}
}
