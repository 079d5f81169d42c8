package draft_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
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

// bookkeeping matches a line of a record or of advice, which only a second "#" can continue.
var bookkeeping = regexp.MustCompile(`^# (  |\[import-record|\[advice|nines import --update|Imported from)`)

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
		words     string
		isAbove   bool
		separator string // continues a comment that the user may reword, in place of a new one
	}{
		{words: "ask Kim-%03d", isAbove: true},
		{words: "ask Kim-%03d"},
		{words: "pinned to the zone north-%03d"},
		{words: "Kim-%03d accepted this.", separator: " "},
		{words: "ask Kim-%03d", separator: "; "},
	} {
		for first := range distance {
			edited := slices.Clone(lines)
			for i := first; i < len(lines); i += distance {
				if comment := "# " + fmt.Sprintf(form.words, i); form.isAbove {
					edited[i] = comment + "\n" + lines[i]
				} else if form.separator != "" && strings.Contains(lines[i], "#") && !bookkeeping.MatchString(lines[i]) {
					edited[i] += form.separator + fmt.Sprintf(form.words, i)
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

// TestChangedDraftsKeepComments covers the declarations, notes and suppressions that an update replaces.
func TestChangedDraftsKeepComments(t *testing.T) {
	cloud := func(zones int) *topology.Cloud {
		return shopCloud(func(web, db *topology.Part, c *topology.Cloud) {
			web.Zones = zones
			web.Public = zones > 1
			web.Detect *= float64(zones)
			db.Instances = min(zones, 2)
			c.Parts = append(c.Parts, topology.Part{Name: "nodes", Kind: topology.ClusterNodes, Instances: 3, Zones: zones})
		})
	}
	for _, zones := range [][2]int{{3, 1}, {1, 3}} {
		wantCommentsKept(t, "Terraform", string(draft.NewCloud(cloud(zones[0]))), func(text []byte) []byte {
			return mustUpdateCloud(t, text, cloud(zones[1]))
		})
	}
	before := inCluster(topology.Service{Name: "web", Instances: 2, Zone: "a", Entry: "NodePort web"})
	before.Assume("web", "web is fast", "make it faster.")
	after := inCluster(topology.Service{Name: "web", Instances: 3, Zone: "a"})
	wantCommentsKept(t, "Kubernetes", string(draft.New(before)), func(text []byte) []byte {
		updated, _ := draft.Update(text, after)
		return updated
	})
}

// TestWordsInNotes checks that exactly the user's words remain of a note or a suppression that an update removes.
func TestWordsInNotes(t *testing.T) {
	after := inCluster(topology.Service{Name: "web", Instances: 3, Zone: "a"})
	for _, answer := range []string{
		"", "edit web.yaml.", "--var a=VALUE --var b=VALUE", `zones = ["1", "2"]`, "multi_az = true", "outlier_detection { errors = 5 }",
	} {
		before := inCluster(topology.Service{Name: "web", Instances: 2, Zone: "a", Entry: "NodePort web"})
		before.Assume("web", "web is fast", answer)
		text := draft.New(before)
		unedited := settledUpdate(t, text, after, "!is fast", "!If not", "!Users can call", "!both replicas")
		for _, start := range []string{`\[assumed\]`, `\[public`, "nines: ignore"} {
			updated := settledUpdate(t, edit(t, text, "# "+start+".*", "$0 Kim agrees."), after, "# Kim agrees.")
			if rest := edit(t, updated, " *# Kim agrees.\n", ""); string(rest) != string(unedited) {
				t.Errorf("got\n%s\nwant Kim's words in\n%s", updated, unedited)
			}
		}
		for _, words := range []string{"is fast", "Users can call", "the whole group"} {
			settledUpdate(t, editedModel(t, text, words, words+" (Kim)"), after, words+" (Kim)")
		}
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
