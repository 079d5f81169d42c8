package explain

import (
	"slices"
	"testing"

	"nines/model"
)

// TestSubjectsAreThoseNamed checks that a fix lists its subjects only if its name does.
func TestSubjectsAreThoseNamed(t *testing.T) {
	for _, c := range []struct {
		names, subjects []string
		name            string
	}{
		{names: []string{"db", "cache"}, subjects: []string{"db", "cache"}, name: "db and cache"},
		{names: []string{"db", "cache", "queue"}, name: "3 services"},
	} {
		fix := model.Improvement{Subjects: []string{"earlier"}}
		nameSubjects(&fix, c.names, true)
		if fix.Subject.Name != c.name || !slices.Equal(fix.Subjects, c.subjects) {
			t.Errorf("got %q with %q, want %q with %q", fix.Subject.Name, fix.Subjects, c.name, c.subjects)
		}
	}
}
