package verdict

import (
	"cmp"
	"slices"
	"strings"

	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/safe"
	"nines/model"
)

// This file says which requirements are missed, for an output that has no row for each.

// Misses returns sentences such as "Misses “db.rpo <= 1m”: a failover can lose 80 min.", or "" if nothing is missed.
// write formats the downtime by which an SLO is missed.
func Misses(s summary.Story, write func(model.Value) string) string {
	if s.Status() != model.Fail {
		return ""
	}
	first := &s.Verdicts[0]
	q := first.Requirement
	result, excess := NewRow(first, s.System, s.ResultOf(s.System.Targets[q.Target].Name)).Brief()
	if excess != nil {
		result = strings.Replace(result, quantity.InProse(*excess), write(*excess), 1)
	}
	return safe.Text("Misses “"+s.TextOf(q)+"”: "+AsClause(result, first, s.System)+".") + OtherMisses(s)
}

// OtherMisses returns a space and a sentence on the missed requirements after the first, or "" if there are none.
func OtherMisses(s summary.Story) string {
	const maxListed = 3
	var texts []string
	for _, text := range MissedTexts(s) {
		texts = append(texts, "“"+text+"”")
	}
	if len(texts) < 2 {
		return ""
	}
	return safe.Text(" Also missed: " + lists.And(lists.Few(texts[1:], maxListed)) + ".")
}

// MissedTexts returns the text of each missed requirement once, or nil.
func MissedTexts(s summary.Story) (texts []string) {
	for _, v := range s.Missed() {
		if text := s.TextOf(v.Requirement); !slices.Contains(texts, text) {
			texts = append(texts, text)
		}
	}
	return texts
}

// Among lists the requirements that are missed, or else undecided, with some of the options. It names up to maxNames
// options for each.
func Among(options []summary.Option, status model.Status, maxNames int) string {
	const maxSentences = 3
	sentences := summary.VerdictNotes(options, status, maxNames)
	if len(sentences) > maxSentences {
		sentences = append(sentences[:maxSentences-1], "Further requirements are "+StatusWord(status)+" too.")
	}
	return safe.Text(strings.Join(sentences, " "))
}

// AsClause completes the brief result of v for a sentence, if it starts with a bare value.
func AsClause(result string, v *model.Verdict, sys *model.System) string {
	q := v.Requirement
	text, amount := NewWriter(v, sys).Measured()
	rest, isMeasured := strings.CutPrefix(result, text)
	switch {
	case amount == "" || !strings.HasPrefix(text, amount) || !isMeasured:
		return result
	case q.Within > 0:
		return inTimeClause(v, amount) + rest
	case q.Measure == model.Reliability && cmp.Or(q.At, sys.Mission) > 0:
		text += " over " + quantity.Period(cmp.Or(q.At, sys.Mission))
	}
	return "the prediction is " + text + rest
}

// inTimeClause returns a clause such as "only 77 % of outages end in time, but 90 % must".
func inTimeClause(v *model.Verdict, share string) string {
	q := v.Requirement
	clause := share + " of " + casesOf(q) + " " + verbOf(q) + " in time"
	if v.Status == model.Fail {
		return "only " + clause + ", but " + quantity.ShortShare(q.Bound) + " must"
	}
	return clause
}

// verbOf says what the cases of q must do within its time limit.
func verbOf(q *model.Requirement) string {
	switch {
	case q.Survives != nil:
		return "recover"
	case q.Measure == model.Recovered:
		return "end"
	}
	return "succeed"
}
