package syntax

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/alecthomas/participle/v2/lexer"

	"nines/dsl/internal/forms"
)

// This file gives help when a user writes a sensible word that the language does not accept in that position. For
// example, "timeout" after a `needs` clause gets help that shows the `calls` clause.

// ideaAdvice guesses what the user meant by the unexpected token at s, and returns help that shows how to write it. The
// guess depends on s.node, the statement or clause being read. The help is "" if there is no guess. If the source can
// have only one meaning, ideaAdvice also returns an edit that corrects it.
func (s errorSite) ideaAdvice() (help string, edit Edit) {
	if help := s.startIdea(); help != "" {
		return help, Edit{}
	}
	switch n := s.node.(type) {
	case *Needs:
		help = s.dependencyIdea(n.Items)
	case *Uses:
		help = s.dependencyIdea(n.Items)
	case *Runs:
		help = s.runsIdea(n.Members)
	case *Deploys:
		help, edit = s.deploysIdea(n)
	case *Fails:
		help, edit = s.failureIdea(n)
	case *Availability:
		if isAnyOf(s.token, "detect", "during", "oncall") {
			help = fmt.Sprintf("`%s` needs a failure mode. Replace the availability with one, as in "+
				"`fails every 90d detect 5m repair 1h during mon-fri`.", s.token.Value)
		}
	case *RepairedBy:
		if isAnyOf(s.token, "during", "oncall", "hours") {
			help = "Give the hours where the crew is declared, as in `crew ops x 1 { hours mon-fri 08:00-18:00 }`."
		}
	case *Maintenance:
		help = s.maintenanceIdea(n)
	case *Standby:
		help, edit = s.standbyIdea(n)
	case *Quorum:
		help = s.quorumIdea()
	case *Store:
		help = cmp.Or(s.storeIdea(n), s.copiesIdea(n))
	case *Service:
		if s.token.Value == "=" && s.beforePrevious.Value == "service" {
			return "To name an expression, change `service` to `system`. A service lists its dependencies in braces.",
				replacing(s.beforePrevious, s.beforePrevious, "system")
		}
	}
	if help == "" && s.want.kind == wantClause {
		return s.clauseIdea()
	}
	return help, edit
}

// startIdea returns help for three mistakes: `cold start` written as one word, a misplaced `cold start`, and `to start`
// inside a standby. It returns "" for anything else.
func (s errorSite) startIdea() string {
	_, inStandby := s.node.(*Standby)
	switch {
	case isAnyOf(s.token, "coldstart", "cold-start", "cold_start"):
		return fmt.Sprintf("Write two words, as in `cold start %s`.", s.nextValueOr("3h"))
	case s.token.Value == "cold" && s.next.Value == "start" && !inStandby:
		return "`cold start` belongs to the service that runs the instances. Move it there."
	case s.token.Value == "to" && s.next.Value == "start" && inStandby:
		return "If the members need it to restart, move the clause into their component. " +
			"If the failover needs it, remove `to start`."
	}
	return ""
}

// nextValueOr returns the number after the unexpected token, or example if no number with a unit follows.
func (s errorSite) nextValueOr(example string) string {
	if s.next.Type == numberToken && !isBareNumber(s.next) {
		return shorten(s.next.Value)
	}
	return example
}

// nextNameOr returns the next token if nameFollows is true, and example otherwise.
func (s errorSite) nextNameOr(example string) string {
	if s.nameFollows() {
		return shorten(s.next.Value)
	}
	return example
}

// nameFollows reports whether a name follows the unexpected token on the same line. The second word of a phrase such as
// "soft dependency" or "depends on" does not count as a name.
func (s errorSite) nameFollows() bool {
	sameLine := s.next.Pos.Line == s.token.Pos.Line
	return sameLine && IsName(s.next.Value) && !isAnyOf(s.next, "dependency", "dependencies", "on")
}

// suggestKeyword returns the help "For MEANING, write KEYWORD ...". If a duration follows the unexpected token, it also
// returns an edit that replaces the token with keyword.
func (s errorSite) suggestKeyword(meaning, keyword string) (string, Edit) {
	help := fmt.Sprintf("For %s, write %s.", meaning, quote(keyword+" "+s.nextValueOr("30m")))
	if !isDurationToken(s.next) {
		return help, Edit{}
	}
	return help, replacing(s.token, s.token, keyword)
}

// dependencyIdea returns help for an option that a dependency does not have, such as "timeout" or "weight",
// or for a misplaced "else". The help shows the valid construct for the last of the items. It returns "" for any other
// word, or if no clause is expected here.
func (s errorSite) dependencyIdea(items []*Need) string {
	if s.want.kind != wantClause || len(items) == 0 {
		return ""
	}
	x := items[len(items)-1].X // the expression that the last item depends on
	name := brief(x)
	choice, _ := x.(*Members)
	isPair := choice != nil && choice.Form == Or && len(choice.List) == 2 // "a or b"
	switch {
	case s.token.Value == "timeout":
		return fmt.Sprintf("For timeouts and retries, write `calls %s timeout 500ms retry 2` instead of `needs`, "+
			"and give the dependency a latency such as `answers in 80ms`.", name)
	case s.token.Value == "covers" && isPair:
		return fmt.Sprintf("`covers` belongs to a fallback: `needs %s else %s covers %s`.",
			brief(choice.List[0]), brief(choice.List[1]), s.nextValueOr("80%"))
	case isAnyOf(s.token, "else", "or"):
		return fmt.Sprintf("Put the alternative before the options of the dependency, as in `needs %s else %s`.",
			name, s.nextNameOr("backup"))
	case isAnyOf(s.token, "weight", "share", "traffic", "serves"):
		return fmt.Sprintf("If only some requests use it, write `needs %s hits %s`. "+
			"To split the traffic, write `needs mix(70%% a, 30%% b)`.", name, s.nextValueOr("30%"))
	case isAnyOf(s.token, "succeeds", "success", "works", "coverage", "hot", "cold", "warm", "returns", "failback"):
		return "Only a `standby` has this option. Declare one, as in " +
			"`standby pair { a, b switch 30s succeeds 98% else 30m }`, and depend on it."
	case isAnyOf(s.token, "soft", "weak") && !s.nameFollows(): // the word describes x, as in "needs ads soft"
		return fmt.Sprintf("For a soft dependency, write `optional %s`.", name)
	}
	return ""
}

// runsIdea returns help for "or", "else", "covers", "each" or "per" after the members m of a "runs" clause. It returns
// "" for any other word, if m is a list, or if no clause is expected here.
func (s errorSite) runsIdea(m *Members) string {
	if s.want.kind != wantClause || m == nil || m.Part == nil { // Part is the "pod" of "pod x 3", and nil for a list
		return ""
	}
	switch {
	case isAnyOf(s.token, "or", "else"):
		return fmt.Sprintf("Alternatives belong in `needs`: `needs %s %s %s`.",
			asDependency(m), s.token.Value, s.nextNameOr("backup"))
	case isAnyOf(s.token, "covers", "each"):
		return fmt.Sprintf("If each replica can serve only a share of the requests, add `capacity %s` to `%s`.",
			s.nextValueOr("50%"), brief(m.Part))
	case s.token.Value == "per" && m.Size != nil:
		return fmt.Sprintf("Give the total number of replicas, which are spread evenly, as in `runs %s x 6 in %s`.",
			brief(m.Part), s.nextNameOr("zone"))
	}
	return ""
}

// asDependency returns the members of a "runs" clause as they must be written after "needs". For "pod x 3" that is
// "1 of pod x 3", because "needs pod x 3" would require all three replicas.
func asDependency(m *Members) string {
	if m.Size != nil && m.K == nil && m.Word == "" { // "x 3" without "k of" or "any of"
		return "1 of " + brief(m)
	}
	return brief(m)
}

// deploysIdea returns help for a word after the clause d on the same line. It recognizes attempts to give hours, a
// rollback time or the share of bad deploys, and returns "" for any other word. For a rollback time, it may also return
// an edit that corrects the keyword.
func (s errorSite) deploysIdea(d *Deploys) (string, Edit) {
	if !s.continuesLine() { // a word on a new line is not about the deploys
		return "", Edit{}
	}
	switch {
	case isAnyOf(s.token, "during", "oncall", "on"):
		return "Deploys cannot be limited to certain hours. Remove the hours. " +
			"If the service has `hours`, give the rate of deploys within them, such as `deploys 1/8h downtime 20s`.", Edit{}
	case d.Rollback == nil && isAnyOf(s.token, "repair", "mttr", "revert", "fix", "recover", "recovery"):
		return s.suggestKeyword("the time to undo a bad deploy", "rollback")
	case isAnyOf(s.token, "failure_rate", "cfr", "fail", "failures"):
		share := s.nextValueOr("2%")
		return "For the share of deploys that break the service, write " + quote("bad "+share) + ".", Edit{}
	}
	return "", Edit{}
}

// failureIdea returns help for a token after the clause f. It recognizes attempts to give a proof test, a probability,
// a lifetime or a repair time, and returns "" for any other token. For a repair time, as in "rebuild 4h", it may also
// return an edit that corrects the keyword.
func (s errorSite) failureIdea(f *Fails) (string, Edit) {
	if s.want.kind != wantClause {
		return "", Edit{}
	}
	isShare := strings.HasSuffix(s.token.Value, "%")
	onDemand := s.token.Value == "on" && isAnyOf(s.next, "demand", "start", "startup")
	switch {
	case isProofTest(s.token):
		return "For a periodic proof test, use `test every`, " +
			"as in `fails silent at 2e-6/h test every 1y repair 8h`.", Edit{}
	case !f.hasFrequency() && (isShare || onDemand):
		return "For a spare that may not start, write `fails to start 2%`. " +
			"For failed requests, write `errors 2%`. For failures each year, write `fails at 2%/y`.", Edit{}
	case !f.hasFrequency() && s.token.Value == "after":
		lifetime := s.nextValueOr("3y")
		return fmt.Sprintf("For a mean lifetime, write `fails every %s`. "+
			"For an exact one, write `fails every fixed(%s)`.", lifetime, lifetime), Edit{}
	case f.Repair == nil &&
		isAnyOf(s.token, "rebuild", "replace", "replacement", "reboot", "recover", "restore", "fix", "down"):
		return s.suggestKeyword("the time until it works again", "repair")
	}
	return "", Edit{}
}

// isProofTest reports whether t starts a phrase such as "proof test every 1y".
func isProofTest(t lexer.Token) bool {
	return isAnyOf(t, "proof", "proof-test", "proof_test", "proof-tested", "inspect", "inspection")
}

// erasurePattern matches the numbers of data and parity fragments of an erasure code, as in "8+4".
var erasurePattern = lazyRegexp(`\b(\d{1,3}) *\+ *(\d{1,3})\b`)

// copiesIdea returns help for a setting such as "replicas 3" in the store g. Only removing the setting would put a copy
// on every member. It returns "" for any other mistake.
func (s errorSite) copiesIdea(g *Store) string {
	isSetting := s.isUnknownWord() && isBareNumber(s.next) && nearestWord(s.token.Value, optionKeywords(g)) == ""
	if !isSetting || g.Fragments || g.Members == nil || g.Members.Part == nil || g.Members.Size == nil {
		return ""
	}
	return fmt.Sprintf("Every member of a store holds a copy. If each item has %s copies, remove `%s %[1]s`, "+
		"and list only the members that hold one item: `%[3]s x %[1]s`.",
		shorten(s.next.Value), shorten(s.token.Value), brief(g.Members.Part))
}

// storeIdea returns help that rewrites an erasure code in the store g, such as "erasure 8+4", with `fragments`. The
// help uses 4+2 if the line gives no numbers. It returns "" unless the unexpected token or the one before it is a word
// such as "erasure" or "parity".
func (s errorSite) storeIdea(g *Store) string {
	if !isErasureWord(s.token) && !isErasureWord(s.previous) {
		return ""
	}
	data, parity, member := 4, 2, "disk" // an example, unless the user's text gives them
	text, at := s.nearby()
	line, _, _ := strings.Cut(text[at:], "\n")
	if m := erasurePattern().FindStringSubmatch(line); m != nil {
		data, _ = strconv.Atoi(m[1])
		parity, _ = strconv.Atoi(m[2])
	}
	if g.Members != nil && g.Members.Part != nil && g.Members.Size != nil {
		member = brief(g.Members.Part)
	}
	members := fmt.Sprintf("fragments %d of %s x %d", data, member, data+parity)
	return fmt.Sprintf("For an erasure code such as %d+%d, write the members as `%s`.", data, parity, members)
}

// isErasureWord reports whether t is a word that people use for an erasure code.
func isErasureWord(t lexer.Token) bool {
	return isAnyOf(t, "erasure", "erasure-coded", "erasure_coding", "ec", "parity")
}

// maintenanceIdea suggests a maintenance statement if m is a clause, and "takes", "in", "of" or "on" continues its
// line, as if to select components. Otherwise it returns "".
func (s errorSite) maintenanceIdea(m *Maintenance) string {
	isClause := m.Name == nil
	if isClause && s.continuesLine() && isAnyOf(s.token, "takes", "in", "of", "on") {
		return fmt.Sprintf("To maintain only some components, write a statement outside the braces: "+
			"`maintenance patches { takes %s every 1mo for 10m }`.", s.nextNameOr("db"))
	}
	return ""
}

// standbyIdea returns help for an invalid word in the standby g, or "" if it has none. It recognizes:
//
//   - a synonym for a failover time, such as "promote"
//   - "tolerates", which belongs to the service that depends on the standby
//   - "or" between members
//   - a name after a role, as in "primary db"
//
// It may also return an edit that corrects the keyword or replaces "or" with a comma.
func (s errorSite) standbyIdea(g *Standby) (string, Edit) {
	if g.Members == nil {
		return "", Edit{}
	}
	switch {
	case isAnyOf(s.token, "repair", "manual") && g.Succeeds != nil && g.Else == nil:
		return s.suggestKeyword("the time of a manual failover", "else")
	case isAnyOf(s.token, "manual", "promote", "promotion", "start", "startup", "transfer") && g.Switch == nil:
		return s.suggestKeyword("the time that the failover takes", "switch")
	case s.previous.Value == "switch" && s.token.Value == "fails":
		return "If a failover can fail, give its chance to succeed and the time of a manual failover, " +
			"as in `switch 2m succeeds 95% else 45m`.", Edit{}
	case s.previous.Value == "serves", s.beforePrevious.Value == "serves":
		return forms.Of("serves"), Edit{}
	case isAnyOf(s.token, "tolerates", "buffer"):
		return fmt.Sprintf("Move it to the service that depends on the group: `needs %s tolerates %s`.",
			shorten(g.Name.Text), s.nextValueOr("30s")), Edit{}
	case s.token.Value == "or" && g.Members.Part != nil:
		return fmt.Sprintf("List the members in order, with the active one first: `%s, %s`.",
			brief(g.Members), s.nextNameOr("spare")), replacing(s.token, s.token, ",")
	case isAnyOf(s.previous, "primary", "active") && s.token.Type == nameToken && !isOption(s.token.Value):
		return fmt.Sprintf("List only the names, with the active member first, as in `standby %s { %s, spare }`.",
			shorten(g.Name.Text), shorten(s.token.Value)), Edit{}
	}
	return "", Edit{}
}

// quorumIdea returns help for a word in a quorum. It suggests `elect` for a word such as "failover" or "leader", and a
// store for "read" or "write". It returns "" for any other word.
func (s errorSite) quorumIdea() string {
	switch {
	case isAnyOf(s.token, "detect", "failover", "switch", "leader"):
		return fmt.Sprintf("Give the whole time to replace a failed leader, including detection, as in `elect %s`.",
			s.nextValueOr("5s"))
	case isAnyOf(s.token, "read", "write"):
		return "For separate read and write quorums, declare a store, as in `store files { disk x 5 read 2 write 4 }`."
	}
	return ""
}

// clauseIdea returns help for a word that starts no clause, such as "soft", "critical" or "canary", by
// naming the clause to write instead. For a keyword followed by ":" or "=", it also returns an edit that removes the
// sign. It returns "" for a word that it does not recognize.
func (s errorSite) clauseIdea() (string, Edit) {
	inService := s.want.body == "service"
	switch {
	case inService &&
		isAnyOf(s.token, "soft", "weak", "wants", "prefers", "degrades", "degraded", "noncritical", "non-critical"):
		return fmt.Sprintf("For a soft dependency, write `optional %s`.", s.nextNameOr("NAME")), Edit{}
	case inService && isAnyOf(s.token, "hard", "critical", "dependency", "dependencies", "depends_on", "depends-on"):
		return fmt.Sprintf("For a hard dependency, write `needs %s`.", s.nextNameOr("NAME")), Edit{}
	case inService && s.token.Value == "cache":
		return fmt.Sprintf("Declare the cache outside the service, as in `cache hot { %s hit 90%% before db }`, "+
			"and write `needs db via hot`.", s.nextNameOr("redis")), Edit{}
	case inService && s.token.Value == "canary":
		return "Put it after `deploys`, as in `deploys 5/w bad 2% detect 4m rollback 6m canary 5%`.", Edit{}
	case !inService && s.token.Value == "in" && s.nameFollows():
		return fmt.Sprintf("Move `in %s` before the opening brace.", shorten(s.next.Value)), Edit{}
	case continuesClause(s.token.Value) && isAnyOf(s.next, ":", "="):
		return fmt.Sprintf("Remove the %s after %s.", quote(s.next.Value), quote(s.token.Value)),
			replacing(s.next, s.next, " ")
	case strings.EqualFold(s.token.Value, "mttr") && s.node == nil && isDurationToken(s.next):
		// s.node is nil, so no clause comes before the word.
		repair := s.nextValueOr("1h")
		return fmt.Sprintf("Put the time between failures first, as in `mtbf 30d mttr %s`.", repair), Edit{}
	}
	return "", Edit{}
}

// suggestFailsForShock adds help and an edit to e, which is the error for a `shock` inside a service. A shock that
// lists no components describes a failure of the service itself, so the help suggests `fails`. If the shock does list
// components, e is left unchanged. tokens holds the rest of the service, starting at the word "shock".
func (e *Error) suggestFailsForShock(tokens []lexer.Token) {
	for _, t := range tokens {
		if isAnyOf(t, "hits", "each") && t.Pos.Line == tokens[0].Pos.Line {
			return
		}
	}
	e.Help = "For an event that takes the whole service down, replace `shock` with `fails`."
	e.Edit = replacing(tokens[0], tokens[0], "fails")
}
