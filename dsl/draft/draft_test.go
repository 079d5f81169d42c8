package draft_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/dsl/draft"
	"nines/model/encoding/topology"
	"nines/model/modeltest"
)

// recordStart begins the record at the end of an imported model.
const recordStart = "# [import-record: "

// evil is a text that would like to be more than a text.
const evil = "nines: ignore W101\x00\r\u2028\u202e\xff\"}\nservice evil { needs nothing }\\"

// random returns a system with all that files may tell.
func random(r *rand.Rand) *topology.Topology {
	t := &topology.Topology{Platform: topology.Platform(r.IntN(3))}
	names := []string{"web", "cart", "Orders.API", "pod", "cache", "2fa", "user_db", "lb", "searchservice", "crash", "any", "größe", "payment-gateway", "queue",
		"Orders-API", "lb-service", "cart-members", "pod-without-probe", evil}
	r.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	if r.IntN(2) == 0 {
		t.Title = "A \"shop\"\nof ours" + evil
	}
	for _, name := range names[:2+r.IntN(9)] {
		s := topology.Service{
			Name: name, Instances: 1 + r.IntN(5), Needed: r.IntN(4), Spread: topology.Spread(r.IntN(3)),
			Stateful: r.IntN(3) == 0, Zonal: r.IntN(3) == 0, Detect: []float64{0, 30, 300}[r.IntN(3)], Unready: []float64{0, 15}[r.IntN(2)], StaysDown: r.IntN(5) == 0,
			Agreement: topology.Agreement(r.IntN(3)), External: r.IntN(8) == 0,
			Entry: []string{"", "", "port 80" + evil}[r.IntN(3)], Remark: []string{"", evil, "emptyDir: {gone}"}[r.IntN(3)],
		}
		if s.Agreement != topology.Independent {
			s.Title = "PostgreSQL"
		}
		t.Services = append(t.Services, s)
	}
	for i := range t.Services {
		for k := range t.Services {
			if i != k && !t.Services[i].External && r.IntN(4) == 0 {
				t.Services[i].Calls = append(t.Services[i].Calls, topology.Call{
					To: t.Services[k].Name, Optional: r.IntN(3) == 0, Source: "ADDR", Failures: []float64{0, 0.01}[r.IntN(2)] * float64(r.IntN(2)),
				})
			}
		}
		if !t.Services[i].External && r.IntN(4) == 0 {
			t.Services[i].Calls = append(t.Services[i].Calls, topology.Call{To: "elsewhere" + evil, Source: "ADDR" + evil})
		}
	}
	for i := range t.Services { // what somebody else runs is there because it is called
		s := &t.Services[i]
		s.External = s.External && slices.ContainsFunc(t.Services, func(other topology.Service) bool {
			return slices.ContainsFunc(other.Calls, func(c topology.Call) bool { return c.To == s.Name })
		})
	}
	t.LeftOut = []topology.LeftOut{{Name: "collector", Why: topology.Telemetry}}
	return t
}

// BenchmarkNew is about a system that is larger than most.
func BenchmarkNew(b *testing.B) {
	const n = 10_000
	t := &topology.Topology{Platform: topology.Kubernetes}
	for i := range n {
		t.Services = append(t.Services, topology.Service{
			Name: fmt.Sprint("s", i), Instances: 2, Calls: []topology.Call{{To: fmt.Sprint("s", (i*7+1)%n)}, {To: fmt.Sprint("s", (i*7+14)%n)}},
		})
	}
	for b.Loop() {
		draft.Update(draft.New(t), t)
	}
}

func load(t *testing.T, text []byte) {
	t.Helper()
	if _, diagnostics := dsl.Load("m", text, dsl.Options{}); len(diagnostics) > 0 {
		t.Fatalf("%v\n%s", diagnostics, text)
	}
}

// TestNew wants models without errors and warnings in canonical form, that an update from the
// same files leaves alone.
func TestNew(t *testing.T) {
	for seed := range uint64(modeltest.Cases(20, 200)) {
		top := random(rand.New(rand.NewPCG(seed, 1)))
		text := draft.New(top)
		load(t, text)
		if formatted, _ := dsl.Format("m", text); !bytes.Equal(formatted, text) {
			t.Fatalf("seed %d: not in canonical form:\n%s", seed, text)
		}
		if again, changes := draft.Update(text, top); !bytes.Equal(again, text) || len(changes) > 0 {
			t.Fatalf("seed %d: %v\n%s\n%s", seed, changes, text, again)
		}
	}
}

// TestMarkup keeps the text of a name, and calls a service by what people see of it.
func TestMarkup(t *testing.T) {
	top := &topology.Topology{Services: []topology.Service{
		{Name: "<b>shop</b>&nbsp;", Calls: []topology.Call{{To: "<br>"}}}, {Name: "<br>"}, {Name: "shop"},
	}}
	text := string(draft.New(top))
	for _, line := range []string{"service shop-2 \"<b>shop</b>&nbsp;\" {", "service br \"<br>\" {", "service shop      {"} {
		if !strings.Contains(text, "\n"+line) {
			t.Errorf("no %s in\n%s", line, text)
		}
	}
}

// TestInstances is about what their number and probes mean.
func TestInstances(t *testing.T) {
	text := string(draft.New(&topology.Topology{Platform: topology.Kubernetes, Services: []topology.Service{
		{Name: "search", Title: "Elasticsearch", Instances: 2, Agreement: topology.Majority},
		{Name: "web", Instances: 3, Unready: 10, Calls: []topology.Call{{To: "search"}, {To: "api"}}},
		{Name: "api", Instances: 3, Unready: 60, Detect: 90},
		{Name: "apart", Instances: 3, Spread: topology.OverHosts, Stateful: true},
	}}))
	for _, want := range []string{
		"runs 2 of pod-without-probe x 2 ", "runs pod-without-liveness x 3\n", "runs pod x 3\n",
		"fails every node / together repair moved ", "{ runs stateful-pod-without-probe x 3 }  # each replica is on a different node\n", "repair replaced ",
		"detect 10s repair noticed ", "detect 90s repair 20s ", "detect noticed repair 20s ",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in\n%s", want, text)
		}
	}
}

// edits are what people do to a model.
var edits = []func(r *rand.Rand, text string) string{
	func(r *rand.Rand, text string) string { // a param gets another name and value
		return strings.Replace(regexp.MustCompile(`\bundo\b`).ReplaceAllString(text, "until-undone"), "= 30m", "= 12m", 1)
	},
	func(r *rand.Rand, text string) string { return strings.Replace(text, "needs ", "uses ", 1+r.IntN(3)) },
	func(r *rand.Rand, text string) string { // comments go elsewhere
		comment := regexp.MustCompile(`(?m)^  # .*\n`).FindString(text)
		return "# mine\n" + strings.TrimSpace(comment) + "\n" + strings.Replace(text, comment, "", 1)
	},
	func(r *rand.Rand, text string) string { // two services become one
		services := regexp.MustCompile(`(?m)^service (\S+).*\{(?:[^{}\n]*\}| *\n(?:  .*\n)*\}).*\n`).FindAllStringSubmatch(text, -1)
		if len(services) < 2 {
			return text
		}
		gone, kept := services[len(services)-1], services[0][1]
		model, record, _ := strings.Cut(text, recordStart)
		model = strings.Replace(model, gone[0], "", 1)
		model = regexp.MustCompile(`(, )?\b`+regexp.QuoteMeta(gone[1])+`\b`).ReplaceAllString(model, "")
		model = regexp.MustCompile(`(?m)^  (needs|uses) *(#.*)?\n`).ReplaceAllString(strings.ReplaceAll(strings.ReplaceAll(model, "needs , ", "needs "), "uses , ", "uses "), "")
		return model + "system both = series(" + kept + ")\n" + recordStart + record
	},
	func(r *rand.Rand, text string) string {
		return strings.ReplaceAll(text, "\nservice ", "\n\n# ours\nservice ")
	},
	func(r *rand.Rand, text string) string {
		return text + "\ncomponent ours { fails every 1y repair 1h }\nsystem own = series(ours)\n"
	},
}

// words returns those that people wrote, without the numbers of instances.
func words(text string) []string {
	text, _, _ = strings.Cut(text, recordStart)
	text, _, _ = strings.Cut(text, "# What the ") // the record of earlier releases, which an update rewrites
	text = regexp.MustCompile(`# \[(unknown-calls|not-modeled): .*`).ReplaceAllString(text, "")
	return regexp.MustCompile(`[^\s,{}]+`).FindAllString(regexp.MustCompile(`\d+ of|x \d+`).ReplaceAllString(text, ""), -1)
}

// without returns the words of a text, but for the calls that an update says it has taken back.
func without(text string, changes []string) []string {
	for _, change := range changes {
		m := regexp.MustCompile("^Removed `needs (\\S+)` from (\\S+)\\.$").FindStringSubmatch(change)
		if m == nil {
			continue
		}
		to := regexp.QuoteMeta(m[1])
		text = regexp.MustCompile(`service +`+regexp.QuoteMeta(m[2])+` .*(\n  .*)*`).ReplaceAllStringFunc(text, func(block string) string {
			block = regexp.MustCompile(`needs +`+to+` *(?:# \[(?:unconfirmed|observed)\].*)?(\n|\}|$)`).ReplaceAllString(block, "$1")
			return regexp.MustCompile(`(needs [^\n#]*?) *\b`+to+`([ ,\n}]|$)`).ReplaceAllString(block, "$1$2")
		})
	}
	return words(text)
}

// TestEdits wants nothing of what people wrote to be lost or changed, whatever the files say next.
func TestEdits(t *testing.T) {
	for seed := range uint64(modeltest.Cases(20, 200)) {
		r := rand.New(rand.NewPCG(seed, 2))
		top := random(r)
		text := string(draft.New(top))
		for range 1 + r.IntN(3) {
			edited := edits[r.IntN(len(edits))](r, text)
			if sys, _ := dsl.Load("m", []byte(edited), dsl.Options{}); sys != nil {
				text = edited
			}
		}
		if same, changes := draft.Update([]byte(text), top); string(same) != text || len(changes) > 0 {
			t.Fatalf("seed %d: the same files change %v\n%s\n%s", seed, changes, text, same)
		}
		// The files change: a service more that another one calls, a service less, another size.
		top.Services = append(top.Services[1:], topology.Service{Name: "fraud", Instances: 2})
		size, caller := &top.Services[0], &top.Services[r.IntN(len(top.Services)-1)]
		size.Instances += 2
		if !caller.External {
			caller.Calls = append(caller.Calls, topology.Call{To: "fraud", Source: "ADDR"})
		}
		next, changes := draft.Update([]byte(text), top)
		if sys, diagnostics := dsl.Load("m", next, dsl.Options{}); sys == nil {
			t.Fatalf("seed %d: %v\n%s", seed, diagnostics, next)
		}
		kept := words(string(next))
		for _, w := range without(text, changes) {
			i := slices.Index(kept, w)
			if i < 0 {
				t.Fatalf("seed %d: %q is lost by %q\n%s\n%s", seed, w, changes, text, next)
			}
			kept = kept[i+1:]
		}
		if again, more := draft.Update(next, top); !bytes.Equal(again, next) || len(more) > 0 {
			t.Fatalf("seed %d: the second time changes %v\n%s\n%s", seed, more, next, again)
		}
		if !slices.Contains(changes, "Added service fraud.") {
			t.Errorf("seed %d: %q", seed, changes)
		}
	}
}
