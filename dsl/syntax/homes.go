package syntax

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// This file says where a keyword belongs, and which settings a block has. Both come from the rules of the parser.

// A home is a statement or clause with its options.
type home struct {
	keyword  string
	isClause bool
	options  []string // the words with which an option starts
}

// homes lists the statements and clauses that have options, with the most common first.
func homes() []home {
	starts := func(n hasOptions) []string {
		var words []string
		for _, rule := range n.options() {
			words = append(words, rule.keywords...)
		}
		return words
	}
	body := func(kind string) []string { return slices.Collect(maps.Keys(bodyRules[kind])) }
	// A domain accepts `capacity` only so that the compiler can say why it has none.
	domainOptions := slices.DeleteFunc(body("domain"), func(word string) bool { return word == "capacity" })
	return []home{
		{keyword: "component", options: append(body("component"), "backup")},
		{keyword: "domain", options: domainOptions},
		{keyword: "service", options: body("service")},
		{keyword: "standby", options: starts(&Standby{})},
		{keyword: "pool", options: starts(&Pool{})},
		{keyword: "quorum", options: starts(&Quorum{})},
		{keyword: "store", options: starts(&Store{})},
		{keyword: "cache", options: starts(&Cache{})},
		{keyword: "network", options: body("network")},
		{keyword: "detector", options: starts(&Detector{})},
		{keyword: "crew", options: crewOptions},
		{keyword: "fails", isClause: true, options: strings.Fields("detect repair resync loses during oncall hits")},
		{keyword: "runs", isClause: true, options: starts(&Runs{})},
		{keyword: "needs", isClause: true, options: starts(&Need{})},
		{keyword: "calls", isClause: true, options: starts(&Calls{})},
		{keyword: "deploys", isClause: true, options: deploysOptions},
		{keyword: "maintenance", isClause: true, options: maintenanceOptions},
	}
}

// homeHelp returns help that says where a keyword belongs. It returns "" if word starts no setting or option, or is too
// common a word to tell.
func homeHelp(word string) string {
	if slices.Contains(strings.Fields("every at for from to else size"), word) {
		return ""
	}
	var statements, clauses, places []string
	for _, h := range homes() {
		switch {
		case !slices.Contains(h.options, word):
		case h.isClause:
			clauses = append(clauses, quote(h.keyword))
		default:
			statements = append(statements, quote(h.keyword))
		}
	}
	if statements != nil {
		places = append(places, "in a "+joinWithOr(statements))
	}
	if clauses != nil {
		places = append(places, "after "+joinWithOr(clauses))
	}
	if places == nil {
		return ""
	}
	return fmt.Sprintf("%s belongs %s. For an example, run `nines help %s`.", quote(word), strings.Join(places, ", or "), word)
}

// settingPhrases gives the whole phrase for the settings that have several words, or "" for those not to list.
var settingPhrases = map[string]string{
	"answers":  "answers in",
	"backup":   "backup every",
	"common":   "common cause",
	"downtime": "downtime costs",
	"eject":    "eject for",
	"health":   "health check",
	"never":    "never fails",
	"no":       "no deploys",
	"up":       "up at",
	"uses":     "optional",
	"repaired": "", // another spelling of "crew"
}

// SettingsHelp returns a sentence that lists the settings of a kind of statement, or "" if it has none.
func SettingsHelp(kind string) string {
	all := homes()
	i := slices.IndexFunc(all, func(h home) bool { return h.keyword == kind && !h.isClause })
	if i < 0 {
		return ""
	}
	var phrases []string
	for _, word := range all[i].options {
		phrase, isListed := settingPhrases[word]
		switch {
		case word == "cold" && kind == "service":
			phrases = append(phrases, "cold start")
		case !isListed:
			phrases = append(phrases, word)
		case phrase != "":
			phrases = append(phrases, phrase)
		}
	}
	slices.Sort(phrases)
	return fmt.Sprintf("The settings of a %s are %s.", kind, joinWords(quoteAll(phrases), "and"))
}

// joinSentences joins the texts that are not empty.
func joinSentences(texts ...string) string {
	return strings.Join(slices.DeleteFunc(texts, func(text string) bool { return text == "" }), " ")
}
