package draft

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"nines/model"
)

// This file serves the comparison of a model with the data that it was made from.

// These tags begin a comment that says how the declaration in its value differed from the data.
const (
	tagDisagrees = "disagrees"
	tagDiffers   = "differs" // the difference is no sign of an error
)

// These are the codes of the diagnostics about a model that does not reproduce its data.
const (
	DisagreementCode = "W195"
	differenceCode   = "N273"
)

// WithTargets returns a model that has a result for each of the names from a log that it declares. The map gives the
// name of that result. The first element of an array represents all of them.
func WithTargets(text []byte, names []string) ([]byte, map[string]string) {
	u := newUpdate(text)
	inModel := u.modelNames(names)
	taken := wordsOf(u.code)
	text = slices.Clone(text)
	targets := map[string]string{}
	for _, name := range names {
		b := u.find(inModel[name])
		switch {
		case b == nil || !canBeNeeded(strings.TrimSuffix(b.keyword, "s")):
		case b.keyword == "service" || b.keyword == "system" || b.keyword == "store":
			targets[name] = b.firstInstance()
		default:
			targets[name] = takeComponentName(b.name+"-alone", taken)
			text = fmt.Appendf(text, "\nsystem %s = %s\n", targets[name], b.firstInstance())
		}
	}
	return text, targets
}

// firstInstance returns the full name of the first instance of b, such as "region[1].db".
func (b *block) firstInstance() string {
	name := b.name
	if b.keyword == "components" || b.keyword == "domains" {
		name += "[1]"
	}
	if b.parent != nil {
		return b.parent.firstInstance() + "." + name
	}
	return name
}

// WithDisagreements returns the model with a comment at its top for each of the compared names that has a sentence in
// found. These replace the earlier comments about the compared names. The differences of the harmless names will give
// only a note.
func WithDisagreements(text []byte, compared, harmless []string, found map[string]string) []byte {
	u := newUpdate(text)
	inModel := u.modelNames(compared)
	replaced := map[string]bool{}
	for _, name := range compared {
		m := marker{tag: tagDisagrees, value: oneLine(inModel[name])}
		mild := marker{tag: tagDiffers, value: m.value}
		replaced[m.String()] = true
		replaced[mild.String()] = true
		if slices.Contains(harmless, name) {
			m = mild
		}
		if found[name] != "" {
			u.insert(0, m.prefixComment(oneLine(found[name]))+"\n")
		}
	}
	for _, c := range u.file.Comments {
		if replaced[leadingMarker(c.Text).String()] {
			u.removeComment(c)
		}
	}
	return applyEdits(u.file, text, u.edits)
}

// Disagreement returns at most one warning and one note for the comments that WithDisagreements wrote.
func Disagreement(file string, text []byte) []model.Diagnostic {
	warning := model.Diagnostic{Severity: model.Warning, Code: DisagreementCode, Pos: model.Pos{File: file}}
	note := model.Diagnostic{Severity: model.Note, Code: differenceCode, Pos: warning.Pos}
	return append(repeatComments(text, tagDisagrees, warning), repeatComments(text, tagDiffers, note)...)
}

// repeatComments completes d from the comments with a tag. It returns nil if there are none.
func repeatComments(text []byte, tag string, d model.Diagnostic) []model.Diagnostic {
	if !bytes.Contains(text, []byte("["+tag)) {
		return nil
	}
	var others []string
	for _, c := range newUpdate(text).file.Comments {
		switch m := leadingMarker(c.Text); {
		case m.tag != tag:
		case d.Summary != "":
			others = append(others, m.value)
		case tag == tagDiffers:
			d.Summary = oneLine(textAfterMarker(c.Text))
		default:
			d.Summary = "This model did not reproduce its data. " + oneLine(textAfterMarker(c.Text))
			d.Help = fmt.Sprintf("Correct the model if needed, then delete the [disagrees] comments from line %d on.", c.Pos.Line)
		}
	}
	if d.Summary == "" {
		return nil
	}
	if others != nil {
		d.Summary += " It also differed for " + oneLine(listOf(others)) + "."
	}
	return []model.Diagnostic{d}
}
