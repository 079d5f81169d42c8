package draft_test

import (
	"bytes"
	"context"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/importer/draft"
	"nines/cmd/internal/importer/topology"
	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
)

// checkUpdate updates a valid model from a topology that may be unrelated to it. It checks that the result loads and
// keeps everything that the user wrote, and that a second update changes nothing.
func checkUpdate(t *testing.T, text []byte, top *topology.Topology) {
	t.Helper()
	next, changes := draft.Update(text, top)
	// An update can make `survives` impossible to check (E064) or create a cycle of demand (E086). The command rejects
	// such results.
	isUnexpected := func(d model.Diagnostic) bool {
		return d.Severity == model.Error && d.Code != "E064" && d.Code != "E086"
	}
	if _, diagnostics := dsl.Load("m", next, dsl.Options{}); slices.ContainsFunc(diagnostics, isUnexpected) {
		t.Fatalf("%v\n%s", diagnostics, next)
	}
	kept := userWords(string(next))
	for _, w := range wordsAfterRemovals(string(text), changes) {
		i := slices.Index(kept, w)
		if i < 0 {
			t.Fatalf("%q is lost\n%s\n%s", w, text, next)
		}
		kept = kept[i+1:]
	}
	if again, more := draft.Update(next, top); !bytes.Equal(again, next) || len(more) > 0 {
		t.Fatalf("the second time changes %v\n%s\n%s", more, next, again)
	}
}

// borrowNames renames about half of the services in top to random words from text, so that they collide with its names.
func borrowNames(r *rand.Rand, top *topology.Topology, text []byte) {
	names := regexp.MustCompile(`[a-z][a-z0-9-]*`).FindAllString(string(text), -1)
	for i := range top.Services {
		old, new := top.Services[i].Name, names[r.IntN(len(names))]
		if r.IntN(2) == 0 || top.Find(new) != nil {
			continue
		}
		top.Services[i].Name = new
		for _, s := range top.Services {
			for k := range s.Calls {
				if s.Calls[k].To == old {
					s.Calls[k].To = new
				}
			}
		}
	}
}

// layouts change the white space of a model, or append declarations with an awkward layout.
var layouts = []func(text string) string{
	func(text string) string { return text },
	func(text string) string { return strings.ReplaceAll(text, "  ", "\t") },
	func(text string) string { return "\ufeff" + strings.TrimRight(text, "\n") },
	func(text string) string {
		return text + "component z1 { never fails } # { } }\nservice z2 {\r\n" +
			"\tneeds z1}system z3 = z1  service z4 { needs z1 } system z5 = series(\nz1) # }"
	},
}

// TestPeople runs checkUpdate on each example with a random topology whose names collide with those of the example.
// The examples were written by hand, so they have failure domains, names and layouts that an import does not produce.
func TestPeople(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	files, _ := filepath.Glob("../../../../examples/*.nines")
	for seed, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		r := rand.New(rand.NewPCG(uint64(seed), 3))
		top := randomTopology(r)
		borrowNames(r, top, text)
		text = []byte(layouts[seed%len(layouts)](string(text)))
		if sys, _ := dsl.Load("m", text, dsl.Options{}); sys != nil { // skip examples that need other files
			checkUpdate(t, text, top)
		}
	}
}

// TestKeeps makes one kind of user edit at a time to an imported model, and updates it from files with another replica
// and another call. The result must have the expected text and exactly one import record, and the expected change must
// be reported. With LONG=1, each case must also pass checkUpdate.
func TestKeeps(t *testing.T) {
	web := func(instances int, calls ...string) *topology.Topology {
		top := &topology.Topology{Platform: topology.Kubernetes, Services: []topology.Service{
			{Name: "web", Instances: instances}, {Name: "cart", Instances: 1}, {Name: "ads", Instances: 1}}}
		for _, to := range calls {
			top.Services[0].Calls = append(top.Services[0].Calls, topology.Call{To: to})
		}
		return top
	}
	first := string(draft.New(web(2, "cart")))
	record := first[strings.Index(first, "\n"+recordStart):]
	service := "service web {\n  runs pod-without-probe x 2\n  needs cart\n}\n"
	tests := []struct {
		name, old, new string // the user's edit
		want, says     string // a part of the model and a reported change, after web gets 3 replicas and calls ads
	}{
		{
			"a number",
			"pod-without-probe x 2",
			"pod-without-probe x 5",
			"pod-without-probe x 5",
			"web has 3 replicas in the files, but `x 5` in the model. The model's value was kept.",
		},
		{
			"a lower number",
			"pod-without-probe x 2",
			"pod-without-probe x 1",
			"service web {\n  runs pod-without-probe x 1",
			"web has 3 replicas in the files, but `x 1` in the model. The model's value was kept.",
		},
		{
			"a param",
			"pod-without-probe x 2",
			"pod-without-probe x pods }\nparam pods = 4 service w {",
			"x pods",
			"web has 3 replicas in the files, but `x pods` in the model. The model's value was kept.",
		},
		{
			"a region",
			service,
			"domain region[2] { component pod { fails every 30d " +
				"repair 1h }\n" + strings.Replace(service, "-without-probe", "", 1) + "}\n",
			"needs cart, ads\n",
			"Added `needs ads` to web.",
		},
		{"a move", "service ads  { runs pod-without-probe x 1 }", "domain region[2] { service ads { needs " +
			"cart } }", "needs cart\n",
			"web now calls ads, but ads is not declared where web can refer to it. Add the dependency by hand."},
		{
			"a name",
			"service ads ",
			"service advertising ",
			"needs cart\n",
			"web now calls ads, but ads is not declared where web can refer to it. Add the dependency by hand.",
		},
		{"a fallback", "needs cart", "needs cart else ads", "needs cart else ads\n", "web now has 3 replicas (was 2)."},
		{
			"a remark",
			"needs cart",
			"needs cart  # by night",
			"needs cart  # by night\n  needs ads",
			"Added `needs ads` to web.",
		},
		{
			"no record",
			record,
			"\n",
			"pod-without-probe x 2",
			"web has 3 replicas in the files, but `x 2` in the model. The model's value was kept.",
		},
		{
			"two records",
			record,
			record + strings.Replace(record, "x 2", "x 3", 1),
			"#   web x 3: ads, cart\n#   cart, ads\n",
			"Added `needs ads` to web.",
		},
		{
			"a note in the record",
			"#   cart, ads",
			"#   ask Ben, he knows\n#   cart, ads",
			"#   ask Ben, he knows\n",
			"Added `needs ads` to web.",
		},
	}
	for _, test := range tests {
		edited := strings.Replace(first, test.old, test.new, 1)
		if sys, diagnostics := dsl.Load("m", []byte(edited), dsl.Options{}); sys == nil {
			t.Fatalf("%v\n%s", diagnostics, edited)
		}
		next, changes := draft.Update([]byte(edited), web(3, "cart", "ads"))
		hasOneRecord := strings.Count(string(next), recordStart) == 1
		if !strings.Contains(string(next), test.want) || !slices.Contains(changes, test.says) || !hasOneRecord {
			t.Errorf("%s: %q\n%s", test.name, changes, next)
		}
		if modeltest.Long() {
			checkUpdate(t, []byte(edited), web(3, "cart", "ads"))
		}
	}
}

// TestKinds updates one model from several kinds of files. Traces do not count replicas, so manifests may replace their
// count. Compose files must not replace the count from manifests.
func TestKinds(t *testing.T) {
	web := func(on topology.Platform, instances int) *topology.Topology {
		return &topology.Topology{Platform: on, Services: []topology.Service{
			{Name: "web", Instances: instances, Calls: []topology.Call{{To: "cart"}}},
			{Name: "cart", Instances: 1},
		}}
	}
	text := draft.New(web(topology.Unknown, 0))
	text, changes := draft.Update(text, web(topology.Kubernetes, 3))
	if !slices.Equal(changes, []string{"web now has 3 replicas (was 1)."}) {
		t.Errorf("%q", changes)
	}
	for on := range topology.Compose + 1 {
		next, changes := draft.Update(text, web(on, []int{0, 3, 5}[on]))
		var want []string
		if on == topology.Compose {
			want = []string{"web has 5 replicas in the files, but `x 3` in the model. The model's value was kept."}
		}
		if !slices.Equal(changes, want) {
			t.Errorf("%d: %q\n%s", on, changes, next)
		}
	}
}

// FuzzUpdate runs checkUpdate on any valid model with a random topology.
func FuzzUpdate(f *testing.F) {
	f.Add("domain region[2] { service web { needs cart } service cart { runs pod x 2 } }\n"+
		"component pod { never fails }", uint64(1))
	const legacyHeader = "# What the compose files said last, for `nines import --update`:\n"
	f.Add("#   web x 3: a, b\n"+legacyHeader+"#   web x 3: a", uint64(2))
	f.Add("#! web 3 b\n"+legacyHeader+"#   web x 3: a", uint64(0))
	f.Fuzz(func(t *testing.T, text string, seed uint64) {
		if sys, _ := dsl.Load("m", []byte(text), dsl.Options{}); sys == nil {
			return
		}
		r := rand.New(rand.NewPCG(seed, 4))
		top := randomTopology(r)
		borrowNames(r, top, []byte(text+" x"))
		checkUpdate(t, []byte(text), top)
	})
}

// TestInstancesChange updates models to three replicas with each placement, and checks that they then have the same
// availability as a new model.
func TestInstancesChange(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	availability := func(text []byte) float64 {
		sys, diagnostics := dsl.Load("m", text, dsl.Options{})
		if len(diagnostics) > 0 {
			t.Fatalf("%v\n%s", diagnostics, text)
		}
		results, _, err := analytic.Evaluate(context.Background(), sys, analytic.Options{LongRun: true})
		if err != nil {
			t.Fatal(err)
		}
		return results[0].Values[0].Value
	}
	web := func(instances int, agreement topology.Agreement, spread topology.Spread) *topology.Topology {
		service := topology.Service{Name: "web", Instances: instances, Agreement: agreement, Spread: spread, Detect: 30}
		return &topology.Topology{Platform: topology.Kubernetes, Services: []topology.Service{service}}
	}
	for _, agreement := range []topology.Agreement{topology.Independent, topology.Primary} {
		for to := range topology.OverZones + 1 {
			want := availability(draft.New(web(3, agreement, to)))
			for from := range topology.OverZones + 1 {
				for _, instances := range []int{1, 2, 3} {
					text, _ := draft.Update(draft.New(web(instances, agreement, from)), web(3, agreement, to))
					if got := availability(text); math.Abs(got-want) > 1e-9 {
						t.Errorf("%d %s: %g, a new model %g\n%s", instances, from, got, want, text)
					}
				}
			}
		}
	}
}

// TestRepositories updates one model in turn from the manifests of two repositories that call each other's services,
// and then from a third that repeats a name. Each update must load and report the expected changes. The final model
// must have the calls between the repositories resolved, and one import record for each.
func TestRepositories(t *testing.T) {
	shop := func(calls ...string) *topology.Topology {
		top := &topology.Topology{
			Platform: topology.Kubernetes,
			Services: []topology.Service{{Name: "web", Instances: 2}, {Name: "cart", Instances: 1}},
		}
		for _, to := range calls {
			top.Services[0].Calls = append(top.Services[0].Calls, topology.Call{To: to, Source: "ADDR"})
		}
		return top
	}
	payments := &topology.Topology{
		Platform: topology.Kubernetes,
		Services: []topology.Service{
			{Name: "payments", Instances: 1},
			{
				Name:      "ledger",
				Instances: 1,
				Calls:     []topology.Call{{To: "cart", Doubt: "the files do not declare it"}, {To: "cart.shop"}},
			},
		},
	}
	text := draft.New(shop("cart", "payments.team-b"))
	for i, step := range []struct {
		of   *topology.Topology
		says []string
	}{
		{payments, []string{"Added service payments.", "Added service ledger."}},
		{shop("cart", "payments.team-b"), []string{"Added `needs payments` to web."}},
		{payments, nil},
		{shop("payments.team-b"), []string{"Removed `needs cart` from web."}},
		{shop("payments.team-b"), nil},
		{&topology.Topology{
			Platform: topology.Kubernetes,
			Services: []topology.Service{{Name: "cart"}, {Name: "a"}, {Name: "b"}},
		},
			[]string{
				"cart was also imported from another set of files. The model treats the two as one service.",
				"Added service a.",
				"Added service b.",
			}},
	} {
		var changes []string
		text, changes = draft.Update(text, step.of)
		checkLoads(t, text)
		if !slices.Equal(changes, step.says) {
			t.Errorf("%d: %q\n%s", i, changes, text)
		}
	}
	got := string(text)
	if strings.Contains(got, "payments.team-b") || !strings.Contains(got, "needs cart\n}") ||
		strings.Count(got, recordStart) != 3 {
		t.Errorf("got\n%s", text)
	}
}

// TestRenamed renames a database in the files. The update must remove the old dependency only if the user has not
// edited it.
func TestRenamed(t *testing.T) {
	shop := func(db string) *topology.Topology {
		return &topology.Topology{Title: "shop", Platform: topology.Compose, Services: []topology.Service{
			{Name: "orders", Instances: 1, Entry: "port 80", Calls: []topology.Call{{To: db, Source: "DB_URL"}}},
			{Name: db, Title: "PostgreSQL", Instances: 1},
		}}
	}
	text := string(draft.New(shop("db")))
	for _, test := range []struct{ old, new, want, says string }{
		{"", "", "needs orders-db\n}", "Removed `needs db` from orders."},
		{
			"needs db",
			"needs db  # for reports",
			"needs db  # for reports\n",
			"orders no longer calls db, but the model still has this dependency. Remove it by hand.",
		},
		{
			"needs db",
			"uses db",
			"uses db\n",
			"orders no longer calls db, but the model still has this dependency. Remove it by hand.",
		},
		{
			"needs db",
			"needs db else db",
			"needs db else db\n",
			"orders no longer calls db, but the model still has this dependency. Remove it by hand.",
		},
	} {
		next, changes := draft.Update([]byte(strings.Replace(text, test.old, test.new, 1)), shop("orders-db"))
		hasOneRecord := strings.Count(string(next), recordStart) == 1
		if !strings.Contains(string(next), test.want) || !slices.Contains(changes, test.says) || !hasOneRecord {
			t.Errorf("%q\n%s", changes, next)
		}
		if _, changes = draft.Update(next, shop("orders-db")); changes != nil {
			t.Errorf("the second time: %q", changes)
		}
	}

	// When a one-line service gets more lines, its comment stays on the first.
	alone := shop("db")
	alone.Services[0].Calls = nil
	next, _ := draft.Update(draft.New(alone), shop("db"))
	if !strings.Contains(string(next), "runs container x 1  # [entry] user traffic arrives through port 80\n") {
		t.Errorf("got\n%s", next)
	}
}

// TestUnknown checks that the notes about missing calls disappear when the user adds the calls or deletes the comments.
func TestUnknown(t *testing.T) {
	text := string(draft.New(&topology.Topology{Platform: topology.Compose, Services: []topology.Service{
		{Name: "web", Instances: 1, Calls: []topology.Call{{To: "api"}, {To: "search", Source: "SEARCH_URL"}}},
		{Name: "api", Instances: 1},
		{Name: "pay", Instances: 1},
	}}))
	says := func(text string) string {
		all := ""
		for _, d := range draft.Unknown("m", []byte(text)) {
			all += d.Summary + "\n"
		}
		return all
	}
	const alone = "Downtime may be far too low: the import found no calls to or from pay.\n"
	const data = "Downtime may be too low: the import has open questions about the data of web.\n"
	const absent = "Downtime may be too low: the settings of web name search, which is not modeled.\n"
	if got := says(text); got != alone+data+absent {
		t.Errorf("got %s\n%s", got, text)
	}
	if got := says(strings.Replace(text, "needs api", "needs api, pay", 1)); got != data+absent {
		t.Errorf("with a call: %s", got)
	}
	gapComment := regexp.MustCompile(`(?m)^ *# \[(unknown-calls|not-modeled|question).*\n`)
	if got := says(gapComment.ReplaceAllString(text, "")); got != "" {
		t.Errorf("without the comments: %s", got)
	}
}

// TestFailedCalls checks the comments about failed calls in traces, and that an update leaves them unchanged.
func TestFailedCalls(t *testing.T) {
	for _, c := range []struct {
		failures, seen float64
		want           string
	}{
		{1, 1, "# [observed] 100 % of 1 call failed"},
		{1. / 3, 3, "# [observed] 33 % of 3 calls failed"},
		{0.00012, 1e5, "# [observed] 0.012 % of 100000 calls failed"},
		{1, 0, "# [observed] 100 % of the calls failed"},
	} {
		top := &topology.Topology{Services: []topology.Service{
			{Name: "a", Instances: 1, Calls: []topology.Call{{To: "b", Failures: c.failures, Seen: c.seen}}},
			{Name: "b", Instances: 1},
		}}
		text := draft.New(top)
		if !strings.Contains(string(text), c.want+"\n") {
			t.Errorf("no %q in\n%s", c.want, text)
		}
		if again, changes := draft.Update(text, top); string(again) != string(text) {
			t.Errorf("%q changes %q", c.want, changes)
		}
	}
}
