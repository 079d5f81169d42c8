package langtest

import (
	"fmt"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"testing"

	"nines/cmd/internal/analyze/answer"
	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
)

// This file checks laws that need no reference: an edit of a model must leave some of its results as they are. Both
// engines read the same compiled model, so comparing them cannot show these errors of the compiler.

var (
	requestShares = []model.Measure{model.Unavailability, model.WrongShare}
	allShares     = slices.Concat(requestShares, []model.Measure{model.TimeUp, model.Degraded})
	lawMeasures   = slices.Concat(allShares, []model.Measure{model.Outages, model.CompleteOutages, model.MTTF})
)

// A claim says that services have the same results in two designs.
type claim struct {
	before, after design
	services      [][2]string // their names before and after
	measures      []model.Measure
	mayImprove    bool    // the values may also be lower afterward
	lostSeconds   float64 // per year, if the edit is only nearly harmless
}

// unchanged returns the pairs of names for services that keep theirs.
func unchanged(services ...string) (pairs [][2]string) {
	for _, name := range services {
		pairs = append(pairs, [2]string{name, name})
	}
	return pairs
}

// forDesigners runs test as parallel subtests that are named after their seeds. SEED and MODELS work as in ForSeeds.
func forDesigners(t *testing.T, count int, test func(*testing.T, designer)) {
	first := setting(t, "SEED", 0)
	for i := range setting(t, "MODELS", count) {
		t.Run(strconv.Itoa(first+i), func(t *testing.T) {
			t.Parallel()
			test(t, designer{rand.New(rand.NewPCG(uint64(first+i), 0))})
		})
	}
}

func TestLaws(t *testing.T) {
	for name, law := range map[string]func(designer) claim{
		"caller":    callerChangesNothing,
		"threshold": thresholdKeepsAvailability,
		"wrapper":   wrapperChangesNothing,
		"balancer":  balancerDoesNoHarm,
		"copies":    copiesFailLikeOne,
		"harmless":  harmlessClauseChangesLittle,
		"names":     namesChangeNothing,
		"capacity":  unreachedCapacityChangesNothing,
	} {
		t.Run(name, func(t *testing.T) {
			forDesigners(t, modeltest.Sample(modeltest.Cases(8, 60), 1000), func(t *testing.T, r designer) {
				draw(t, r, law).check(t)
			})
		})
	}
}

// draw returns the first claim of a law whose designs the compiler accepts. It rejects a few pairs of clauses.
func draw(t *testing.T, r designer, law func(designer) claim) claim {
	for range 20 {
		c := law(r)
		before, _ := Load(c.before.String())
		after, _ := Load(c.after.String())
		if before != nil && after != nil {
			return c
		}
	}
	t.Fatal("the compiler rejects all designs")
	return claim{}
}

// callerChangesNothing adds a caller above a service, or above copies of it.
func callerChangesNothing(r designer) claim {
	d := r.layered()
	front := design{declare("service front", r.caller(d.top(), "spare", false))}
	name := d.top()
	if front.has(" x ") {
		name = "front." + name + "[1]"
	}
	if front.has("spare") {
		front = design{declare("component aux", "fails every 40d repair 3h"), declare("service spare", "needs aux")}.with(front...)
	}
	return claim{before: d, after: d.with(front...), services: [][2]string{{d.top(), name}}, measures: lawMeasures}
}

// thresholdKeepsAvailability adds an `up at`, but not below a failover time, which reacts to it.
func thresholdKeepsAvailability(r designer) claim {
	d := r.layered()
	service := r.oneOf(d.services()...)
	if d.has(`runs (1 of \()?cell[^}]*(detect 3m|health)`) {
		service = d.top()
	}
	after := d.withClause(service, "up at "+r.oneOf("40%", "70%", "95%"))
	return claim{before: d, after: after, services: unchanged(d.services()...), measures: requestShares}
}

// wrapperChangesNothing puts a service that only needs something in the place of that. It leaves the clauses whose options
// do not reach through a service.
func wrapperChangesNothing(r designer) claim {
	d := r.layered()
	reaches := regexp.MustCompile(`retry|timeout|health|detect|runs (pod|vm)`)
	wrappable := regexp.MustCompile(`\b(cell|alt|db|vm)\b`)
	service := r.oneOf(d.services()...)
	clauses := d.clausesOf(service)
	for i, clause := range clauses {
		if name := wrappable.FindString(clause); name != "" && !reaches.MatchString(clause) {
			clauses[i] = regexp.MustCompile(`\b`+name+`\b`).ReplaceAllString(clause, "wrap")
			after := d.withClauses(service, clauses).with(declare("service wrap", "needs "+name))
			return claim{before: d, after: after, services: unchanged(d.top()), measures: lawMeasures}
		}
	}
	after := d.with(declare("service wrap", "needs "+d.top()))
	return claim{before: d, after: after, services: [][2]string{{d.top(), "wrap"}}, measures: lawMeasures}
}

// balancerDoesNoHarm compares a load balancer over equal copies with one of them.
func balancerDoesNoHarm(r designer) claim {
	d := r.layered()
	areAlikeInZones := d.has("domain zone") && !d.has(`needs zone\[1]`)
	clauses := r.sometimes([]string{r.balancer(d.top()+" x "+r.oneOf("2", "2", "3"), areAlikeInZones)}, 0.2, "up at 70%")
	balanced := d.with(declare("service front", clauses...))
	return claim{
		before:     balanced,
		after:      balanced,
		services:   [][2]string{{"front." + d.top() + "[1]", "front"}},
		measures:   []model.Measure{model.Unavailability},
		mayImprove: true,
	}
}

// copiesFailLikeOne replaces a service by copies that are never known to be down, also below a retry or an alternative.
func copiesFailLikeOne(r designer) claim {
	one := design{
		declare("component psp", r.failures()...),
		declare("service door", "needs psp hits "+r.oneOf("10%", "30%")),
		declare("service hall", "runs door x 1"),
		declare("service front", r.oneOf("needs 1 of hall x 2", "runs hall x 2 retry 1", "runs hall x 2")),
	}
	copies := fmt.Sprintf(r.oneOf("runs door x %d", "needs mix(door x %d)"), 2+r.IntN(2))
	many := one.withClauses("hall", []string{copies})
	return claim{before: one, after: many, services: unchanged("front"), measures: []model.Measure{model.Unavailability}}
}

const (
	harmlessDeploys     = "deploys harmless 1/y bad 0.001% detect 1s rollback 1s"
	harmlessMaintenance = "maintenance every 1y for 1s"
)

// harmlessClauseChangesLittle adds a clause that costs a second. A second of maintenance or failover is also an outage.
func harmlessClauseChangesLittle(r designer) claim {
	d := r.layered()
	service := r.oneOf(d.services()...)
	c := claim{before: d, services: unchanged(d.top()), measures: lawMeasures, lostSeconds: 10}
	clauses := d.clausesOf(service)
	plain := slices.IndexFunc(clauses, regexp.MustCompile(`^needs \w+$`).MatchString)
	redundant := slices.IndexFunc(clauses, regexp.MustCompile(`^runs (1 of \(.*\)|\w+ x [23])( in zone| retry 1)*$`).MatchString)
	switch kind := r.IntN(12); {
	case kind == 0:
		clauses = append(clauses, harmlessMaintenance)
		c.measures = allShares
	case kind == 1 && plain >= 0:
		clauses[plain] += " tolerates 1s"
	case kind >= 6 && redundant >= 0:
		clauses[redundant] += " switch 1s"
		c.measures = requestShares
		c.lostSeconds = 200
	default:
		clauses = append(clauses, harmlessDeploys)
	}
	c.after = d.withClauses(service, clauses)
	return c
}

// namesChangeNothing renames everything, and shuffles the declarations and their clauses.
func namesChangeNothing(r designer) claim {
	names := map[string]string{"pod": "zed", "db": "yam", "vm": "axe", "cell": "wit", "alt": "yew", "site": "ark", "zone": "bay"}
	known := regexp.MustCompile(`\b(pod|db|vm|cell|alt|site|zone)\b`)
	rename := func(text string) string {
		return known.ReplaceAllStringFunc(text, func(name string) string { return names[name] })
	}
	c := claim{before: r.layered(), measures: lawMeasures}
	for _, i := range r.Perm(len(c.before)) {
		old := c.before[i]
		renamed := declare(rename(old.head))
		for _, k := range r.Perm(len(old.clauses)) {
			renamed.clauses = append(renamed.clauses, rename(old.clauses[k]))
		}
		c.after = c.after.with(renamed)
	}
	for _, service := range c.before.services() {
		c.services = append(c.services, [2]string{service, names[service]})
	}
	return c
}

// unreachedCapacityChangesNothing gives a service a capacity that is far above its load.
func unreachedCapacityChangesNothing(r designer) claim {
	d := r.loaded()
	after := d.withClause(r.oneOf("eu", "eu", "us", "site"), "capacity 1000000 rps")
	return claim{before: d, after: after, services: unchanged(d.services()...), measures: lawMeasures}
}

// check solves both designs, and compares the values that have a known error. It skips the test if there are none.
func (c claim) check(t *testing.T) {
	before, after := solveDesign(t, c.before, c.measures), solveDesign(t, c.after, c.measures)
	compared := 0
	for _, names := range c.services {
		for _, m := range c.measures {
			was, hadValue := rangeOf(before[names[0]], m)
			is, hasValue := rangeOf(after[names[1]], m)
			if !hadValue || !hasValue {
				continue
			}
			compared++
			if c.exceeds(is, was, m) || !c.mayImprove && c.exceeds(was, is, m) {
				t.Errorf("the %s of %s is %v in\n%s\nbut that of %s is %v in\n%s", m, names[0], was, c.before, names[1], is, c.after)
			}
		}
	}
	if compared == 0 {
		t.Skip("the solver has no values to compare")
	}
}

// exceeds reports whether the measure m is higher in a than in b, by more than c allows.
func (c claim) exceeds(a, b model.Estimate, m model.Measure) bool {
	const (
		slack         = 0.02 // relative
		harmlessCount = 1e-3 // outages per year
	)
	most := b.High
	if c.lostSeconds > 0 || c.before.has("maintenance") { // Rounds of maintenance take turns, so they depend on each other.
		most *= 1 + slack
	}
	if slices.Contains(allShares, m) {
		most += c.lostSeconds / model.Year
	} else if c.lostSeconds > 0 {
		most += harmlessCount
	}
	return a.Low > most
}

// solveDesign returns the solver's results by name. It skips the test if the solver reaches a limit.
func solveDesign(t *testing.T, d design, measures []model.Measure) map[string]*model.Result {
	sys, _ := Load(d.String())
	opts := analytic.Options{Measures: measures, Work: solverWork / 10, InexactWork: solverWork / 100}
	results, _, err := analytic.Evaluate(t.Context(), sys, opts)
	if answer.IsLimit(err) {
		t.Skip(err)
	}
	if err != nil {
		t.Fatalf("%v in\n%s", err, d)
	}
	byName := map[string]*model.Result{}
	for i := range results {
		byName[results[i].Target.Name] = &results[i]
	}
	return byName
}

// rangeOf returns a measure of r, which may be nil, with twice the error that the solver and the compiler state.
func rangeOf(r *model.Result, m model.Measure) (e model.Estimate, known bool) {
	if r == nil {
		return e, false
	}
	v, known := r.Find(m)
	if !known || answer.Unranged(v) {
		return e, false
	}
	if v, known = r.Widen(v, 0); !known {
		return e, false
	}
	e = harmOf(v)
	const digits, rounding = 2e-5, 1e-13 // relative and absolute
	e.Low = (2*e.Low-e.Value)*(1-digits) - rounding
	e.High = (2*e.High-e.Value)*(1+digits) + rounding
	return e, !math.IsInf(e.High, 1)
}

// harmOf gives a share near 1 by its complement, and a mean time to or between failures as a rate per year, so that a
// harmless clause can only add a little to each.
func harmOf(v model.Value) model.Estimate {
	if v.Measure.NearOne() {
		v = v.Not()
	}
	e := v.Bounds()
	if v.Measure == model.MTTF || v.Measure == model.MTBF {
		return model.Estimate{Value: model.Year / e.Value, Low: model.Year / e.High, High: model.Year / e.Low}
	}
	return e
}

// TestHarmlessClauseKeepsLife adds a clause that costs a second to a service that ends up down for good. That must not
// change the average over its life.
func TestHarmlessClauseKeepsLife(t *testing.T) {
	forDesigners(t, modeltest.Sample(modeltest.Cases(4, 40), 500), func(t *testing.T, r designer) {
		d := r.mortal()
		clause := harmlessDeploys
		if d.has("degraded") {
			clause = r.oneOf(harmlessDeploys, harmlessMaintenance)
		}
		c := claim{before: d, after: d.withClause("cell", clause), lostSeconds: 10}
		was, is := averageOverLife(t, c.before), averageOverLife(t, c.after)
		if c.exceeds(harmOf(was), harmOf(is), was.Measure) || c.exceeds(harmOf(is), harmOf(was), was.Measure) {
			t.Errorf("got %s, but %s without `%s` in\n%s", describe(is), describe(was), clause, c.after)
		}
	})
}

// averageOverLife returns the value behind the verdict on the only requirement of d.
func averageOverLife(t *testing.T, d design) model.Value {
	sys, problems := Load(d.String())
	if sys == nil {
		t.Fatal(problems)
	}
	engines := answer.Engines{Limits: answer.NewLimits(), Seed: answer.DefaultSeed, Workers: 1}
	opts := answer.DecideOptions{Effort: answer.Limited, Confidence: math.Erf(4 / math.Sqrt2)}
	found, err := engines.Decide(t.Context(), sys, answer.Requirements(sys, nil), opts)
	if err != nil {
		t.Fatal(err)
	}
	v := found.Verdicts[0]
	if v.Value == nil || !v.OverLife {
		t.Fatalf("no average over the life (%s) in\n%s", v.Reason, d)
	}
	return *v.Value
}
