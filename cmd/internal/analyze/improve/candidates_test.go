package improve

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/dsl/edit"
	"nines/model"
)

// TestNegligibleAsLast checks that a batch of replicas is ruled out only if none of them matters. Each replica saves
// next to nothing alone. In the first model that stays so. In the second, all replicas together remove the outages of a
// zone.
func TestNegligibleAsLast(t *testing.T) {
	const services = 5
	for runs, wantRuledOut := range map[string]bool{"2 of pod%[1]d x 3": true, "1 of pod%[1]d x 1 in zone": false} {
		source := "domain zone[2] { fails every 1y repair 4h }\ncomponent dns { fails every 1y repair 1h }\n"
		needs := []string{"dns"}
		for i := range services {
			source += fmt.Sprintf("component pod%d { fails every 1y repair 1s }\n", i) // equal clauses would get one fix
			source += fmt.Sprintf("service s%d { runs "+runs+" }\n", i)
			needs = append(needs, fmt.Sprint("s", i))
		}
		source += "service shop { needs " + strings.Join(needs, ", ") + " }\n"
		text := edit.New(name, []byte(source), dsl.Options{})
		p := newPlanner(context.Background(), "shop", optionsFor(text))
		defer p.stop(nil)

		before := p.outcomeOf(nil).unavailability
		var replicas []candidate
		p.unsolved = true
		_, fixes, _ := p.list(before, 0, nil)
		for _, fix := range fixes {
			if fix.Change == model.OneMore && fix.Subject.Name != "dns" {
				alone := max(0, before-p.outcomeOf(fix.Edits).unavailability)
				replicas = append(replicas, candidate{Improvement: fix, savingAlone: alone})
			}
		}
		if len(replicas) != services {
			t.Fatalf("%s: got %d added replicas, want %d", runs, len(replicas), services)
		}
		minSaving := negligible * before
		if slices.ContainsFunc(replicas, func(c candidate) bool { return c.savingAlone >= minSaving }) {
			t.Fatalf("%s: a replica saves much alone", runs)
		}
		withAll := p.outcomeOf(editsOf(replicas)).unavailability
		for i, ruledOut := range p.negligibleAsLast(replicas, withAll, minSaving) {
			asLast := p.outcomeOf(editsWithout(replicas, i)).unavailability - withAll
			if ruledOut != wantRuledOut || ruledOut != (asLast < minSaving) {
				t.Errorf("%s: replica %d saves %g as the last change, and the limit is %g; got ruled out = %t",
					runs, i, asLast, minSaving, ruledOut)
			}
		}
	}
}
