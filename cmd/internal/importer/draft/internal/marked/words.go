package marked

import (
	"regexp"
	"slices"
	"strings"
	"sync"

	"nines/cmd/internal/importer/draft/internal/legacy"
	"nines/cmd/internal/importer/draft/internal/marker"
	"nines/dsl/syntax"
)

// This file tells the user's words from the generated ones in a comment that has its line to itself.

// groupSuppression matches the start of a comment that an import has written to suppress a warning about replicas.
var groupSuppression = sync.OnceValue(func() *regexp.Regexp {
	const members = `(both|all \d+) \w+`
	return regexp.MustCompile(`^# nines: ignore (` + strings.Join([]string{
		SharedZone + ` One failure of \S+ takes down the whole group: ` + members + ` are in that domain`,
		SmallQuorum + ` A quorum of \d+ of \d+ risks split brain: two separate sets of members can both reach it`,
		NoRedundancy + ` No redundancy: ` + members + ` are required, so losing one is an outage`,
		NoRedundancy + ` No redundancy: this group has only one member\. This warning is shown only for the first such group`,
	}, "|") + `)\.`)
})

// IsGroupSuppression reports whether an import has written c to suppress a warning about replicas, and returns its code.
// The user may have added words at its end.
func IsGroupSuppression(c *syntax.Comment) (code string, _ bool) {
	code, _ = splitSuppression(c)
	return code, groupSuppression().MatchString(c.Text)
}

func splitSuppression(c *syntax.Comment) (code, reason string) {
	code, reason, _ = strings.Cut(strings.TrimPrefix(c.Text, suppressionPrefix), " ")
	return code, strings.TrimSpace(reason)
}

// userReason returns what the user has written in a comment that suppresses a warning.
func (doc *Model) userReason(c *syntax.Comment) string {
	isRecorded := slices.Contains(doc.ReadCloudRecord().Notes, NoteKey(c.Text))
	if isRecorded || groupSuppression().MatchString(c.Text) || retrySuppression.MatchString(c.Text) {
		return addedWords(c)
	}
	_, reason := splitSuppression(c)
	return reason
}

// generatedPart matches a generated comment line up to the place where the user's words begin. If a note with a fixed
// wording has another, they begin after its marker.
var generatedPart = sync.OnceValue(func() *regexp.Regexp {
	const (
		public = `(Users can call these services|The files do not show which service users call)\. ` +
			`An \x60\[entry(: NAME)?\]\x60 comment (chooses the headline|names it)\.`
		setting  = `--var \S+( --var \S+)*|\w+ = (\[[^\]]*\]|[^\s,;]+)|\w+ \{[^}]*\}`
		sentence = `[^#]*?\.( Sampling can bias it\.)?`
	)
	note := func(tag, wording string) string { return `\[` + tag + `(: [^\]]*)?\]( ` + wording + `)?` }
	return regexp.MustCompile(groupSuppression().String() + `|^# (` + strings.Join([]string{
		note(marker.Public, public),
		note(marker.Uncalled, regexp.QuoteMeta(legacy.KeySentences[marker.Uncalled])),
		note(marker.Background, regexp.QuoteMeta(legacy.KeySentences[marker.Background])),
		`\[` + marker.Settings + `: [^\]]*\]`,
		`\[` + marker.Question + `: [^\]]*\][^?#]*\? ` + sentence,
		`\[` + marker.Assumed + `\] .*? \[about: [^\]]*\]( If not: (` + setting + `|` + sentence + `))?`,
	}, "|") + `)([\s,;]|$)` +
		`|^#.*?(\s#|\.;)`) // No generated line has a second "#", or a semicolon after a period.
})

// addedWords returns what the user has written in a generated comment on a line of its own, or "".
func addedWords(c *syntax.Comment) string {
	var words []string
	if LeadingMarker(c.Text).Tag == marker.Assumed {
		if a := ReadAssumption(c.Text); a.Key != marker.ClaimKey(a.Claim) {
			words = append(words, a.Claim)
		}
	}
	if generated := generatedPart().FindString(c.Text); generated != "" {
		words = append(words, strings.TrimLeft(strings.TrimSpace(c.Text[len(generated):]), " #,;"))
	}
	return strings.Trim(strings.Join(words, "; "), "; ")
}
