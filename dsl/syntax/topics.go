package syntax

import (
	"fmt"
	"slices"
	"strings"

	"github.com/alecthomas/participle/v2/lexer"

	"nines/model"
)

// This file points from a word that is unknown or misplaced to the topic of `nines help` for the same idea.

// topicHint returns help if the words at s name a feature that is written in another way, such as "fail-silent" or
// "business hours". It returns "" for any other mistake.
func (s errorSite) topicHint() string {
	if s.want.is("from") && isAnyOf(s.token, ",", "and") { // "partition a, b from rest"
		return topicHelp("partition", "A partition cuts off one node. Make one `domain` for that side, and use it as a node.")
	}
	if s.token.Type != nameToken && !isBareNumber(s.token) {
		return ""
	}
	own := wordParts(s.token)
	nearby := s.wordsNearby()
	mentions := func(words ...string) bool {
		return slices.ContainsFunc(nearby, func(word string) bool { return slices.Contains(words, word) })
	}
	describesFailures := s.want.body == "component" || s.want.body == "domain" || s.previous.Value == "fails"
	mode := modeNamedBy(s.token.Value)
	if s.token.Value == "mode" { // "mode silent"
		mode = modeNamedBy(s.next.Value)
	}
	switch {
	case mentions("bft", "pbft") || (mentions("byzantine") && !describesFailures):
		return topicHelp("bft", "For replicas that tolerate Byzantine faults, declare `bft ledger { node x 4 }`.")
	case mode != "" && (describesFailures || !isAnyOf(s.token, "stop", "restart")):
		return topicHelp(mode, fmt.Sprintf("Put the failure mode directly after `fails`, as in %s.", modeExample(mode)))
	case mentions("crew", "crews", "repairman", "repairmen", "repairers", "technician", "technicians") &&
		!isAnyOf(s.token, "crew", "crews") && s.previous.Value != "crew":
		return topicHelp("crew", "To limit how many repairs can run at once, write `crew 1` in a service, group or component.")
	case s.restrictsHours() && describesFailures:
		return topicHelp("during", "For repairs in working hours, write `repair 10h during mon-fri 08:00-18:00`.")
	case s.restrictsHours():
		return topicHelp("hours", "To count downtime only in business hours, write `hours mon-fri 08:00-18:00` in the service.")
	case s.token.Value != "partition" && slices.ContainsFunc(own, isPartitionWord):
		return topicHelp("partition", "A `network` can cut off a node, as in `partition a from rest every 1y repair 2h`.")
	case slices.Contains(own, "voting") || slices.Contains(own, "voter") || slices.Contains(own, "tmr"):
		return topicHelp("vote", "For replicas that outvote a wrong response, declare `vote triple { 2 of cpu x 3 }`.")
	}
	return ""
}

// topicHelp adds the command that explains a topic to some help.
func topicHelp(topic, help string) string {
	return fmt.Sprintf("%s For more, run `nines help %s`.", help, topic)
}

// keywordHint returns help that names the topic of a keyword that is not valid where it stands. The keyword may be the
// first part of a word, as in "common-cause". It returns "" for any other word.
func keywordHint(t lexer.Token) string {
	parts := wordParts(t)
	if len(parts) == 0 || isOption(parts[0]) {
		return ""
	}
	isMeasure := slices.Contains(model.Measures(), model.Measure(parts[0]))
	if !isMeasure && !isStatement(parts[0]) && bodiesWith(parts[0]) == nil {
		return ""
	}
	return fmt.Sprintf("To see how %s is written, run `nines help %s`.", quote(parts[0]), parts[0])
}

// wordParts returns the lower-case parts of a word such as "Fail-Silent", or nil if t is not a word.
func wordParts(t lexer.Token) []string {
	if t.Type != nameToken {
		return nil
	}
	return strings.FieldsFunc(strings.ToLower(t.Value), func(r rune) bool { return r == '-' || r == '_' })
}

// wordsNearby returns the parts of the unexpected token, and of the words on its line that may form a phrase with it.
// A neighbor counts only as a whole, because a name such as "bft-node" says nothing about the mistake.
func (s errorSite) wordsNearby() []string {
	words := wordParts(s.token)
	if s.continuesLine() && s.previous.Value == "byzantine" && s.beforePrevious.Value != "fails" {
		words = append(words, s.previous.Value) // It was read as a name, as in "byzantine node x 4".
	}
	startsPhrase := isAnyOf(s.token, "repair", "mode", "with") || isBareNumber(s.token)
	if startsPhrase && s.next.Pos.Line == s.token.Pos.Line {
		words = append(words, strings.ToLower(s.next.Value))
	}
	return words
}

// restrictsHours reports whether the unexpected token begins a phrase such as "during business hours".
func (s errorSite) restrictsHours() bool {
	isQualifier := func(word string) bool { return slices.Contains([]string{"business", "office", "working"}, word) }
	switch {
	case s.want.kind != wantClause && s.want.kind != wantStatement:
		return false
	case s.token.Value == "during": // In a service, it may also belong to the failure before it.
		_, followsFailure := s.node.(*Fails)
		return !followsFailure && (s.want.body == "service" || s.want.kind == wantStatement)
	case isAnyOf(s.token, "in", "for", "within", "only"):
		return isQualifier(s.next.Value)
	}
	parts := wordParts(s.token)
	isPhrase := len(parts) > 0 && isQualifier(parts[0]) && (len(parts) > 1 || s.next.Value == "hours")
	return isPhrase || (s.token.Value == "hours" && s.want.kind == wantStatement && s.continuesLine())
}

func isPartitionWord(word string) bool {
	return strings.HasPrefix(word, "partition") || word == "netsplit"
}

// modeNamedBy returns the failure mode that a word such as "silent", "silently" or "fail-silent" names, or "".
func modeNamedBy(word string) string {
	word = strings.NewReplacer("-", "", "_", "").Replace(strings.ToLower(word))
	for _, mode := range model.ModeNames() {
		if slices.Contains([]string{mode, mode + "ly", "fail" + mode, "fails" + mode}, word) {
			return mode
		}
	}
	return ""
}

// modeExample returns a failure with the given mode, in quotes.
func modeExample(mode string) string {
	if mode == "silent" || mode == "byzantine" {
		return fmt.Sprintf("`fails %s every 90d detect 5m repair 1h`", mode)
	}
	return fmt.Sprintf("`fails %s every 90d repair 1h`", mode)
}
