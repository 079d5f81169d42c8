package analyze

import (
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/input/load"
	"nines/cmd/internal/judge"
	"nines/model"
)

func TestSubjectsNameSettings(t *testing.T) {
	setting := judge.Setting{Declared: "db", Template: "node"}
	for _, c := range []struct {
		name     string
		subjects []string
		want     bool
	}{
		{name: "db[2]", want: true},
		{name: "node", want: true},
		{name: "cache and db[1]", subjects: []string{"cache", "db[1]"}, want: true},
		{name: "cache and queue", subjects: []string{"cache", "queue"}},
		{name: "cache and db"}, // one name, as a fault tree can have it
	} {
		fix := model.Improvement{Change: model.HalfRepair, Subject: model.Event{Name: c.name}, Subjects: c.subjects}
		if got := isNamed(setting, fix); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

// TestFieldsOfFixesMatchTheirWords checks that a fix says the same in Subjects and InEachCopy as in its text.
func TestFieldsOfFixesMatchTheirWords(t *testing.T) {
	lists, copies := 0, 0
	for _, text := range []string{
		`domain region[2] { component db { fails every 30d repair 8h } }
		service shop { needs region[1].db, region[2].db }`,
		`component pod { fails every 30d repair 1h }
		domain region[2] { service web { runs pod x 1 } }
		service shop { needs region[1].web, region[2].web }`,
		`component pod { fails every 1y repair 1m }
		deploys 2/w bad 5% detect 1h rollback 1h
		service cart { runs pod x 2 }
		service shop { runs pod x 2  needs cart }`,
	} {
		for _, fix := range listedFixes(adviceOf(t, analyzerOf(t, load.Stdin, text), false)) {
			subjects := fix.Subjects
			if subjects == nil {
				subjects = []string{fix.Subject.Name}
			}
			inWords := strings.Split(strings.ReplaceAll(fix.Subject.Name, " and ", ", "), ", ")
			if !slices.Equal(subjects, inWords) || fix.InEachCopy != strings.HasSuffix(fix.Where, "each copy") {
				t.Errorf("%s: got the subjects %q, and InEachCopy is %v", fix, fix.Subjects, fix.InEachCopy)
			}
			if len(subjects) > 1 {
				lists++
			}
			if fix.InEachCopy {
				copies++
			}
		}
	}
	if lists == 0 || copies < 2 {
		t.Errorf("only %d fixes list subjects, and %d are in each copy", lists, copies)
	}
}
