package marked

import (
	"strings"
	"testing"

	"nines/cmd/internal/importer/draft/internal/marker"
	"nines/dsl/advice"
	"nines/model"
)

const (
	noRedundancy = "# nines: ignore " + NoRedundancy + " No redundancy: both members are required, so losing one is an outage."
	futileRetry  = "# nines: ignore W141 `retry 2` has no effect on the results: nothing fails at random."
)

// TestAddedWordsStay removes and replaces generated comments to which the user may have added words.
func TestAddedWordsStay(t *testing.T) {
	assumed := marker.Assumption{About: "web", Key: marker.ClaimKey("it is so"), Claim: "it is so", Answer: "say so."}
	reworded := assumed
	reworded.Claim = "Kim says so"
	for comment, kept := range map[string]string{
		assumed.Comment():                "",
		assumed.Comment() + " Ask Kim.":  "  # Ask Kim.\n",
		reworded.Comment():               "  # Kim says so\n",
		reworded.Comment() + " Ask Kim.": "  # Kim says so; Ask Kim.\n",
		noRedundancy:                     "",
		noRedundancy + " Ask Kim.":       "  # Ask Kim.\n",

		"# [question: mail, out] Is it so? It may be.":            "",
		"# [question: mail, out] Is it so? It may be.  # Ask Kim": "  # Ask Kim\n",
	} {
		text := []byte("service s {\n  " + comment + "\n}\n")
		doc := Read(text)
		c := doc.File.Comments[0]
		for want, change := range map[string]func(*Model){
			kept:                 func(doc *Model) { doc.RemoveComment(c) },
			kept + "  # fresh\n": func(doc *Model) { doc.Replace(c, "# fresh") },
		} {
			if got := string(doc.TryEdits(change)); got != "service s {\n"+want+"}\n" {
				t.Errorf("%s\nbecomes\n%s", text, got)
			}
		}
	}
}

// TestReplaceStatement checks that of the comments that suppress warnings, only the user's reasons stay.
func TestReplaceStatement(t *testing.T) {
	const recorded = "# nines: ignore W101 It is unused."
	record := (&CloudRecord{Notes: []string{NoteKey(recorded)}, Entries: []*CloudEntry{{Name: "s", Checksum: "1b"}}}).Text()
	for comment, kept := range map[string]string{
		noRedundancy:                  "",
		noRedundancy + " Ask Kim.":    "# Ask Kim.\n",
		futileRetry:                   "",
		recorded:                      "",
		"# nines: ignore W101 Kim's.": "# Kim's.\n",
		"# nines: ignore W101":        "",
		"# mine":                      "# mine\n",
	} {
		doc := Read([]byte("service s {\n  " + comment + "\n  needs a\n}\n\n" + record))
		doc.ReplaceStatement(doc.File.Statements[0], "service s { needs b }")
		if got := string(Splice(doc.Text, doc.Edits)); got != kept+"service s { needs b }\n\n"+record {
			t.Errorf("%s: got\n%s", comment, got)
		}
	}
}

// TestStaleAdvice checks that only a comment that is no longer true makes the advice stale, wherever it stands.
func TestStaleAdvice(t *testing.T) {
	const services = "service a { runs pod x 1 }\nservice b { runs pod x 1 }\n"
	patch := func(name, count string) advice.Patch {
		return advice.Patch{
			Setting: model.Setting{Text: "replicas: " + count, For: name},
			Change:  model.OneMore,
			Steps:   []advice.Step{{Name: name, Old: "runs pod x 1", New: "runs pod x " + count}},
		}
	}
	line := func(name, count string) string { return patch(name, count).Comment() + "\n" }
	want := line("a", "2") + line("b", "2")
	for had, isStale := range map[string]bool{
		"":                              false,
		line("b", "2"):                  false,
		want:                            false,
		line("a", "3") + line("b", "2"): true,
		line("a", "2") + line("b", "3"): true,
	} {
		patches := []advice.Patch{patch("a", "2"), patch("b", "2")}
		got, wasStale := WithAdvice([]byte(services+had), patches, func(string) bool { return true })
		if wasStale != isStale || !strings.HasSuffix(string(got), want) || strings.Count(string(got), "#") != 2 {
			t.Errorf("%q: stale: %v, with\n%s", had, wasStale, got)
		}
	}
}

func TestSavedStrength(t *testing.T) {
	for _, c := range []struct {
		callee, fact string
		want         bool
	}{{"out", "", false}, {"out", FactOptional + "out", true}, {"smtp", "", true}, {"smtp", FactNeeds + "smtp", false}} {
		if got := (SavedSettings{Facts: []string{c.fact}}).IsOptional(c.callee); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
