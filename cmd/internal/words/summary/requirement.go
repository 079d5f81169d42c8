package summary

import (
	"strings"

	"nines/model"
)

// RequirementText returns the text of a requirement without the keyword `require`, and with the target's full name as
// its subject. The subject as written is not the full name in a copy of a service or in an imported file.
func RequirementText(text, target string) string {
	text = strings.TrimPrefix(text, "require ")
	target = model.ParseName(target).Owner() // drop a suffix such as " over 5m", which the text has already
	if subject := writtenSubject(text); subject != "" {
		text = target + text[len(subject):]
	}
	return text
}

// writtenSubject returns the name of the service with which the text of a requirement starts, or "" if there is none.
// For example, it returns "shop" for both "shop survives 1 of zone" and "shop.reliability(30d) >= 99%".
func writtenSubject(text string) string {
	if subject, _, survives := strings.Cut(text, " survives "); survives {
		return subject
	}
	if strings.HasPrefix(text, "survives ") {
		return ""
	}
	if subjectAndVerb, _, hasLimit := strings.Cut(text, " within "); hasLimit { // as in "shop recovers within 1h"
		return subjectAndVerb[:max(0, strings.LastIndexByte(subjectAndVerb, ' '))]
	}
	firstWord, _, _ := strings.Cut(text, " ")
	subjectAndMeasure, _, _ := strings.Cut(firstWord, "(")
	dot := strings.LastIndexByte(subjectAndMeasure, '.')
	if dot < 0 {
		return ""
	}
	return subjectAndMeasure[:dot]
}
