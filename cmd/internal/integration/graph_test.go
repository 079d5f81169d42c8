package integration_test

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/output/graph"
	"nines/cmd/internal/output/present"
	"nines/cmd/internal/summary"
	"nines/dsl"
	"nines/model"
	"nines/model/modeltest"
)

// generatedModels returns one random model from each generator.
func generatedModels(seed uint64) []string {
	return []string{
		modeltest.Random(seed, modeltest.Telling{}),
		modeltest.RandomTimed(seed),
		modeltest.Startups(seed),
		modeltest.Cascades(seed),
		randomFailoverDesign(seed),
		modeltest.Design(seed),
		modeltest.DesignWithTies(seed),
	}
}

var (
	declarationPattern = regexp.MustCompile(`\b(?:component|domain|service|system|let|pool|quorum|vote|bft|standby|` +
		`store|cache|network|crew|maintenance|external) +([\w-]+(?:, [\w-]+)*)`)
	// countPattern matches what a box adds to its names: indexes, counts and the mark of a repeated block.
	countPattern = regexp.MustCompile(`\[[\d.]+\]| × \d+| \(× \d+\)| \*|(,| and) \d+ more`)
)

// checkBoxes checks that each box of g is named after declarations or a title in text, and that no cause floats.
func checkBoxes(t *testing.T, g *graph.Graph, text string) {
	t.Helper()
	var declared []string
	for _, match := range declarationPattern.FindAllStringSubmatch(text, -1) {
		declared = append(declared, strings.Split(match[1], ", ")...)
	}
	for i, box := range g.Nodes {
		name := countPattern.ReplaceAllString(box.Name, "")
		if box.Kind == graph.Junction || box.ID == "in no domain" || strings.Contains(text, `"`+name+`"`) {
			continue
		}
		for _, word := range strings.Split(strings.ReplaceAll(name, ", ", "."), ".") {
			if !slices.Contains(declared, word) {
				t.Fatalf("the box %q is not declared in\n%s", box.Name, text)
			}
		}
		isAttached := slices.ContainsFunc(g.Edges, func(e graph.Edge) bool { return e.To == i })
		isAttached = isAttached || box.Kind == graph.Domain // The boxes that it takes down name it.
		if strings.HasPrefix(box.ID, "cause ") && !g.Nested && !isAttached {
			t.Fatalf("nothing leads to the cause %q in\n%s", box.Name, text)
		}
	}
}

// TestBoxesAreDeclared draws random models with their causes of downtime, both solved and simulated.
func TestBoxesAreDeclared(t *testing.T) {
	for seed := range uint64(modeltest.Sample(modeltest.Cases(2, 5), 30)) {
		models := generatedModels(seed)
		text := models[seed%5] // the other generators make large models
		contexts := []context.Context{t.Context()}
		if modeltest.Long() {
			contexts = append(contexts, answer.WithoutSolver(t.Context()))
		}
		for _, ctx := range contexts {
			a := analyzerOf(t, analyze.NewLimits(), text)
			a.Targets = []string{summary.NewStory(a.System, nil, nil, nil).Lead}
			for _, view := range []string{present.DependsView, present.BlocksView, present.DomainsView} {
				g, _, err := present.Graph(ctx, a, present.GraphOptions{View: view})
				if err != nil {
					t.Fatalf("%v in\n%s", err, text)
				}
				checkBoxes(t, g, text)
			}
		}
	}
}

// TestCallIsOneEdge draws calls whose losses depend on the state of a pool. The compiler adds nodes for those states,
// which a diagram must not show.
func TestCallIsOneEdge(t *testing.T) {
	const (
		crashes = "fails every 30d repair 1h"
		equal   = "component a, b { " + crashes + " answers in 2s }\n"
		unequal = "component a { " + crashes + " answers in 2s }\ncomponent b { " + crashes + " answers in 3s }\n"
		silent  = "component a, b { fails silent every 30d detect 1m repair 1h errors 10% }\n"
	)
	for _, c := range []struct{ pool, call, label string }{
		{pool: equal + "pool g { a, b }", call: "timeout 1s", label: "calls"},
		{pool: unequal + "pool g { a, b }", call: "timeout 1s", label: "calls"},
		{pool: unequal + "pool g { a, b }", call: "timeout 1s retry 2", label: "calls, 2 retries"},
		{pool: silent + "pool g { a, b retry 1 }", call: "retry 1", label: "calls, 1 retry"},
	} {
		text := c.pool + "\nservice s { calls g " + c.call + " }"
		_, dot, stderr := run("graph", saveModel(t, text), "--format", "dot")
		want := `"s" -> "g" [label="` + c.label + `"]`
		if strings.Count(dot, " -> ") != 1 || !strings.Contains(dot, want) {
			t.Errorf("%s\ngives\n%s%swant only the edge %s", text, dot, stderr, want)
		}
	}
}

// TestBoxesOfEveryCause needs no engine, so it can draw many more models. It blames each possible cause in turn for all
// of the downtime.
func TestBoxesOfEveryCause(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	texts := []string{read(t, repo+"/testdata/designs/startup.nines"), read(t, repo+"/testdata/designs/saas.nines")}
	for seed := range uint64(modeltest.Sample(modeltest.Constructs, 50)) {
		texts = append(texts, generatedModels(seed)...)
	}
	for _, text := range texts {
		sys, diagnostics := dsl.Load("random.nines", []byte(text), dsl.Options{})
		if sys == nil {
			t.Fatalf("%v in\n%s", diagnostics, text)
		}
		target := sys.Targets[len(sys.Targets)-1]
		blocks := func(s *graph.Subject) (*graph.Graph, error) { return graph.Blocks(s, target) }
		for _, e := range possibleCauses(sys) {
			result := model.Result{Target: target, Budget: []model.Cost{{Name: e.Name, Cause: e.Cause, Share: 1}}}
			subject := &graph.Subject{
				System:       sys,
				Targets:      sys.Targets,
				Explanations: []model.Explanation{{Result: result}},
				Own:          func(int) (float64, bool) { return 0, false },
			}
			for _, view := range []func(*graph.Subject) (*graph.Graph, error){graph.Depends, graph.Domains, blocks} {
				g, err := view(subject)
				if err != nil {
					t.Fatalf("%v in\n%s", err, text)
				}
				checkBoxes(t, g, text)
				g = cmp.Or(g.AsText, g) // The picture of the failure domains shows no causes.
				checkBoxes(t, g, text)
				isNoted := g.Nested && strings.Contains(g.Note, "100 % of downtime") // It has no place in a failure domain.
				if !g.HasMarks() && !g.Sideways && !isNoted {
					t.Fatalf("no box shows the cause %q in\n%s", e.Label(), text)
				}
			}
		}
	}
}

// possibleCauses lists the causes of downtime that sys can have, apart from those of networks and calls.
func possibleCauses(sys *model.System) []model.Event {
	var events []model.Event
	for i := range sys.Parts {
		p := &sys.Parts[i]
		if p.Kind == model.NetworkLink || p.Kind == model.Partition || p.Kind == model.ToleranceTimer {
			continue
		}
		events = append(events, sys.PartEvent(i))
		if p.Kind == model.Component && p.StartNeeds != nil {
			events = append(events, sys.WaitingEvent(i, p.StartNeeds[0]))
		}
	}
	for node := range sys.Nodes {
		if sys.Timed(node) {
			events = append(events, sys.FailoverEvent(node))
		}
		if sys.Nodes[node].Loads != nil {
			events = append(events, sys.DemandEvent(node))
		}
	}
	for i := range sys.Deploys {
		events = append(events, sys.DeploysEvent(&sys.Deploys[i]))
	}
	for i := range sys.Shocks {
		events = append(events, sys.Shocks[i].Event())
	}
	for i := range sys.Crews {
		events = append(events, sys.Crews[i].Event())
	}
	return events
}
