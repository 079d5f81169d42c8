package draft_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/importer/draft"
	"nines/cmd/internal/importer/topology"
	"nines/dsl"
	"nines/model/modeltest"
)

// releasedDrafts returns the distinct drafts with a file name that releases have written, by their paths.
func releasedDrafts(t *testing.T, name string) map[string]string {
	t.Helper()
	paths, _ := filepath.Glob("../../../../testdata/released/*/" + name)
	if len(paths) == 0 {
		t.Fatalf("no release has %s", name)
	}
	drafts := map[string]string{}
	seen := map[string]bool{}
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if !seen[string(text)] {
			seen[string(text)] = true
			drafts[path] = string(text)
		}
	}
	return drafts
}

// wantCommentsKept writes comments above and after each line of a model, and checks that they outlast an update. An
// update spares a declaration with comments, so only a few lines get one at a time.
func wantCommentsKept(t *testing.T, path, text string, update func([]byte) []byte) {
	t.Helper()
	if string(update([]byte(text))) == text {
		t.Errorf("%s: the update changes nothing", path)
	}
	lines := strings.Split(text, "\n")
	distance := modeltest.Sample(9, len(lines))
	for _, form := range []struct {
		words   string
		isAbove bool
	}{{words: "ask Kim-%03d", isAbove: true}, {words: "ask Kim-%03d"}, {words: "pinned to the zone north-%03d"}} {
		for first := range distance {
			edited := slices.Clone(lines)
			for i := first; i < len(lines); i += distance {
				if comment := "# " + fmt.Sprintf(form.words, i); form.isAbove {
					edited[i] = comment + "\n" + lines[i]
				} else {
					edited[i] += "  " + comment
				}
			}
			updated := update([]byte(strings.Join(edited, "\n")))
			_, problems := dsl.Format("", updated)
			for i := first; i < len(lines); i += distance {
				if len(problems) > 0 || strings.Count(string(updated), fmt.Sprintf(form.words, i)) != 1 {
					t.Errorf("%s: the comment in %q is not kept once: %v", path, edited[i], problems)
				}
			}
		}
	}
}

// TestReleasedDraftsKeepComments updates the draft of each release with files that change all its services, calls and notes.
func TestReleasedDraftsKeepComments(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	changed := inCluster(
		topology.Service{Name: "web", Instances: 1, Calls: []topology.Call{{To: "search"}, {To: "redis"}}},
		topology.Service{Name: "cart", Instances: 3, Spread: topology.OverHosts, Entry: "NodePort cart"},
		topology.Service{Name: "redis", Title: "PostgreSQL", Instances: 1, Stateful: true, Zone: "south"},
		topology.Service{Name: "search", Instances: 2, Detect: 60},
	)
	for path, text := range releasedDrafts(t, "imported.nines") {
		wantCommentsKept(t, path, text, func(text []byte) []byte {
			updated, _ := draft.Update(text, changed)
			return updated
		})
	}
	cloud := &topology.Cloud{Parts: []topology.Part{
		{Name: "tickets", Kind: topology.Workload, Instance: "vm", Instances: 1, Zones: 1, Calls: []topology.Call{{To: "seats"}}},
		{Name: "seats", Kind: topology.Hosted, Title: "SQS", Figure: "aws.sqs", Shared: true},
	}}
	for path, text := range releasedDrafts(t, "cloud.nines") {
		wantCommentsKept(t, path, text, func(text []byte) []byte { return mustUpdateCloud(t, text, cloud) })
	}
}

// TestCommentsLikeRemarks checks that an update keeps a comment with the words of a remark that no import wrote there.
func TestCommentsLikeRemarks(t *testing.T) {
	const services = "\n  web: {image: web, depends_on: [db]}\n  db: {image: postgres}"
	text := edit(t, draft.New(decodeServices(t, services)), `; remarks[ 0-9a-f]*`, "") // as releases up to 1.6 wrote it
	after := decodeServices(t, services+"\n  pay: {image: pay}")
	for _, c := range []struct{ code, comment string }{
		{code: "no deploys", comment: "# pinned to the zone north"},
		{code: "no deploys", comment: "# no volume, so its data is lost when the container restarts"},
		{code: "not-restarted x 1", comment: "# pinned to the zone north"},
	} {
		settledUpdate(t, editedModel(t, text, c.code, c.code+"  "+c.comment), after, c.comment)
	}
}

// TestWordsOnObsoleteQuestion checks that the user's words stay, and nothing else, if their question no longer applies.
func TestWordsOnObsoleteQuestion(t *testing.T) {
	const end = "It may be only a cache."
	text := draft.New(decodeServices(t, "\n  web: {image: web, depends_on: [redis]}\n  redis: {image: redis}"))
	after := decodeServices(t, "\n  web: {image: web}\n  redis: {image: redis}")
	for _, separator := range []string{" ", "; ", "  # "} {
		settledUpdate(t, editedModel(t, text, end, end+separator+"Yes. Ask Kim"), after, "# Yes. Ask Kim", "!only a cache")
	}
}
