package reach

import (
	"math"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/analyze/answer"
	"nines/model"
)

// This file lets a table name the steps of a plan, so that it can test one stage of a search.

const plain = `
component a { fails every 90d repair 8h }
component b { fails every 90d repair 8h }
component c { fails every 90d repair 8h }
service top { needs any of a x 2, any of b x 2, any of c x 2 }
`

var withPrices = strings.NewReplacer("a {", "a { costs 100/mo", "b {", "b { costs 10/mo", "c {", "c { costs 10/mo").Replace(plain)

func always(excess float64) rule {
	return rule{text: limit, excess: func(design) float64 { return excess }}
}

// replicasOfEither returns the rule that a and b must have so many replicas together.
func replicasOfEither(needed float64) rule {
	return rule{text: limit, excess: func(d design) float64 { return needed / (d.a + d.b) }}
}

// atMost returns a second rule, which limits the replicas of a.
func atMost(replicas float64) rule {
	return rule{text: otherLimit, excess: func(d design) float64 { return d.a / replicas }}
}

func simulated(r rule) rule {
	r.simulated = true
	return r
}

// withRules gives the requirements of opts other rules. The rows of a table then share their compiled models.
func withRules(opts Options, rules ...rule) Options {
	opts.Check = checkBy(opts.Rater, rules...)
	opts.invented = func(sys *model.System, q *model.Requirement, _ answer.DecideOptions) model.Verdict {
		return decideBy(rules)(sys, q)
	}
	return opts
}

func start(t *testing.T, opts Options) *search { return newSearch(t.Context(), withVerdicts(t, opts)) }

// fixKinds has the names of the fixes in a table.
var fixKinds = map[string]model.Change{
	"setting":  model.Moved,
	"scenario": model.Adopt,
	"one more": model.OneMore,
	"two more": model.TwoMore,
	"spread":   model.SpreadOut,
	"fallback": model.Fallback,
	"wish":     model.HalfRepair,
	"rarer":    model.HalfRate,
}

// steps returns the steps in a list such as "a x 3, b repair 4h, c every 1y", each of which turns a dial.
// An item such as "scenario: a x 3 + b x 3" is a fix with the edits of those dials.
func (s *search) steps(t *testing.T, list string) (p plan) {
	t.Helper()
	if list == "" {
		return nil
	}
	for name := range strings.SplitSeq(list, ", ") {
		kind, parts, isFix := strings.Cut(name, ": ")
		if !isFix {
			p = append(p, s.dialNamed(t, name))
			continue
		}
		edits := s.steps(t, strings.ReplaceAll(parts, " + ", ", ")).edits()
		p = append(p, step{fix: &model.Improvement{Change: fixKinds[kind], Edits: edits}})
	}
	return p
}

func (s *search) dialNamed(t *testing.T, name string) step {
	t.Helper()
	for _, d := range s.dials {
		for rung := range d.Rungs {
			if c := (step{dial: d, rung: rung}); nameOf(c) == name {
				return c
			}
		}
	}
	t.Fatalf("there is no step %q", name)
	return step{}
}

// offer makes a list of steps the only candidates.
func (s *search) offer(t *testing.T, list string) {
	t.Helper()
	for _, q := range s.Wanted {
		s.listed[q] = s.steps(t, list)
	}
}

// nameOf names a step as search.steps does, but a fix only by its kind.
func nameOf(c step) string {
	if c.fix != nil {
		for name, change := range fixKinds {
			if change == c.fix.Change {
				return name
			}
		}
		return string(c.fix.Change)
	}
	words, to := strings.Fields(c.dial.What), c.dial.Rungs[c.rung].To.Source
	switch words[0] {
	case "number": // of a replicas in
		return words[2] + " x " + to
	case "repair":
		return c.dial.Owners[0] + " repair " + to
	}
	return c.dial.Owners[0] + " every " + to
}

func namesOf(steps []step) string {
	var names []string
	for _, c := range steps {
		names = append(names, nameOf(c))
	}
	return strings.Join(names, ", ")
}

// expectSteps ignores the order of the steps. want has them in alphabetical order.
func expectSteps(t *testing.T, row string, got []step, want string) {
	t.Helper()
	byName := func(a, b step) int { return strings.Compare(nameOf(a), nameOf(b)) }
	if names := namesOf(slices.SortedFunc(slices.Values(got), byName)); names != want {
		t.Errorf("%s: got %q, want %q", row, names, want)
	}
}

func isClose(got, want float64) bool { return math.Abs(got-want) <= 1e-9*math.Abs(want) }
