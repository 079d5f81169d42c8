package integration

import (
	"regexp"
	"strings"
	"testing"

	"nines/dsl/syntax"
	"nines/model/modeltest"
)

// otherSpellings lists entries of spellings.md that are not in syntax.Synonyms, in the same notation.
var otherSpellings = []syntax.Synonym{
	{Read: "domain", Typed: "zone"},
	{Read: "domain", Typed: "region"},
	{Read: "domain", Typed: "rack"},
	{Read: "domain", Typed: "site"},
	{Read: "domain", Typed: "datacenter"},
	{Read: "pool", Typed: "group"},
	{Read: "standby", Typed: "failover"},
	{Read: "standby", Typed: "hot standby"},
	{Read: "service", Typed: "system"},
	{Read: "crew c x 1 {", Typed: "crew c { size 1"},
	{Read: "component db { fails every 20d repair 1h }", Typed: "db: fails every 20d, repair 1h"},
	{Read: "component cdn { availability 99.9% }", Typed: "cdn = 99.9%"},
	{Read: "service edge { needs z[1]", Typed: "service edge in z[1] {"},
	{Read: "component disk[3] {", Typed: "component disk { replicas 3"},
	{Read: "3h", Typed: "3 hours"},
	{Read: "3h", Typed: "180 minutes"},
	{Read: "100d", Typed: "2_400h"},
	{Read: "100d", Typed: "2.4k h"},
	{Read: "10%", Typed: "10 %"},
	{Read: "hits 30%", Typed: "hits 30% of requests"},
	{Read: "rps", Typed: "qps"},
	{Read: "rps", Typed: "req/s"},
	{Read: "detect _", Typed: "detect within _"},
	{Read: "repair _", Typed: "repair in _"},
	{Read: "switch _", Typed: "switch after _"},
	{Read: "fixed(1h)", Typed: "fixed 1h"},
	{Read: "5/w", Typed: "5 per week"},
	{Read: "5/w", Typed: "5 times a week"},
	{Read: "deploys 1/d", Typed: "deploys daily"},
	{Read: "deploys 1/d", Typed: "deploys once a day"},
	{Read: "fails every 5d", Typed: "failure rate 0.2/d"},
	{Read: "fails every 5d", Typed: "lambda 0.2/d"},
	{Read: "fails every 5d", Typed: "afr 7300%"},
	{Read: "repair 2h", Typed: "repair rate 0.5/h"},
	{Read: "repair 2h", Typed: "mu 0.5/h"},
	{Read: "repair 2h", Typed: "repair 0.5/h"},
	{Read: "fails every _ repair _", Typed: "fails every _ for _"},
	{Read: "20m hits 30%", Typed: "20m canary 30%"},
	{Read: "needs db", Typed: "hard db"},
	{Read: "uses db", Typed: "soft db"},
	{Read: "uses db", Typed: "needs db optional"},
	{Read: "needs db hits 30%", Typed: "30% needs db"},
	{Read: "succeeds 90% else 1h", Typed: "fails to start 10% else 1h"},
	{Read: "2 of p x 3", Typed: "2 of 3 p"},
	{Read: "2 of p x 3", Typed: "2oo3 p"},
	{Read: "2 of p x 3", Typed: "2 out of 3 p"},
	{Read: "2 of p x 3", Typed: "at least 2 of p x 3"},
	{Read: "runs 1 of", Typed: "runs any of"},
	{Read: "runs 2 of p x 3", Typed: "runs majority of p x 3"},
	{Read: "needs 1 of (cdn, db)", Typed: "needs 1 of cdn, db"},
	{Read: "needs db else", Typed: "needs db fallback"},
	{Read: "crew ops", Typed: "repaired by ops"},
	{Read: "maintenance every 1w for 1h", Typed: "maintenance weekly for 1h"},
	{Read: "maintenance every 1w for 1h", Typed: "maintenance every 1w lasts 1h"},
	{Read: "maintenance every 1w for 1h", Typed: "maintenance every 1w takes 1h"},
	{Read: "maintenance every", Typed: "planned maintenance every"},
}

// rareForms holds models with the standard forms that the generator does not write.
var rareForms = []string{
	lines(zones, database, "component cdn { availability 99.9% }", "service edge { needs z[1] needs 1 of (cdn, db) }",
		"component disk[3] { fails every 9d repair 1h + 2h  crew ops  costs 5/h }", "crew ops x 1",
		"service s { needs edge, all of disk  needs db else cdn }", "require s.availability >= 99%", "require s.downtime <= 9h/y"),
	lines("component a { unavailability 1% }", "component b { fails at 2/y repair 1h }",
		"component p { fails silent every 1y detect every 1w repair 1h }",
		"service s { needs a needs b needs p  deploys 1 / 2d downtime 1m }"),
	lines(database, block("component p", crash), "cache c { p x 2 hit 90% before db }",
		"service s { needs db via c  needs quorum of p x 3  needs majority of p x 5 }"),
	lines(block("component p", crash), "service s { runs 2 of p x 3 maintenance every 1w for 1h 1 at a time announced }"),
}

// TestEquivalentSpellings replaces one standard form in a random model by an alternative spelling. Where a spelling does
// not fit, the model must be refused. It must never get another meaning. Each spelling must fit somewhere.
// Without LONG, it tries every third spelling.
func TestEquivalentSpellings(t *testing.T) {
	models := rareForms
	for seed := range 150 {
		models = append(models, newGenerator("spellings", seed).anyModel())
	}
	for i, spelling := range append(otherSpellings, syntax.Synonyms...) {
		if spelling.Read == "" { // it adds words, and replaces none
			continue
		}
		if !modeltest.Long() && i%3 != 0 {
			continue
		}
		g := newGenerator(spelling.Typed, i)
		accepted := 0
		for _, k := range g.Perm(len(models)) {
			respelled := g.respell(models[k], spelling)
			if respelled == "" {
				continue
			}
			if problem := difference(t, models[k], respelled); problem != "" {
				t.Errorf("%s\n%s\nand rewritten\n%s", problem, models[k], respelled)
			}
			accepted++
			if accepted == modeltest.Sample(1, 10) {
				break
			}
		}
		if accepted == 0 {
			t.Errorf("`%s` is never accepted for `%s`", spelling.Typed, spelling.Read)
		}
	}
}

// respell returns text with one random occurrence of a standard form respelled. It returns "" unless there is an
// occurrence for which the result is a valid model.
func (g *generator) respell(text string, spelling syntax.Synonym) string {
	if word, _, _ := strings.Cut(spelling.Read, " "); !strings.Contains(text, word) {
		return ""
	}
	values := strings.NewReplacer(" _/_", ` (\d\S*/\w+)`, " _", ` (\w[\w.%/]*)`)
	pattern := values.Replace(regexp.QuoteMeta(spelling.Read))
	if spelling.Read != "," {
		pattern = `\s` + pattern
	}
	text = " " + strings.ReplaceAll(text, "\n", " \n ") + " "
	places := regexp.MustCompile(pattern+" ").FindAllStringSubmatchIndex(text, -1)
	for _, k := range g.Perm(len(places)) {
		start, end, captured := places[k][0], places[k][1], places[k][2:]
		words := strings.Fields(spelling.Typed)
		for i, word := range words {
			if word == "_" || word == "_/_" {
				words[i] = text[captured[0]:captured[1]]
				captured = captured[2:]
			}
		}
		respelled := text[:start] + " " + strings.Join(words, " ") + " " + text[end:]
		if _, err := compile(respelled); err == nil {
			return respelled
		}
	}
	return ""
}
