package draft

import (
	"slices"

	"nines/model/encoding/topology"
)

// This file handles the questions that earlier releases did not ask. An update that would add nothing else leaves the
// model alone and only reports them, so that a new release does not fail a check for uncommitted changes.

// canWait returns q with CanWait set.
func canWait(q topology.Question) topology.Question {
	q.CanWait = true
	return q
}

// waitingKeys returns the keys of the notes of o that can wait, and that are not among the recorded keys.
func (o *outline) waitingKeys(notes, recorded []string) (keys []string) {
	mayWait := map[string]bool{}
	for _, q := range o.questions {
		if q.CanWait {
			mayWait[noteKey(o.noteFor(q))] = true
		}
	}
	for _, note := range notes {
		m := leadingMarker(note)
		topic, _, _ := splitQuestion(m)
		if key := noteKey(note); mayWait[key] || m.tag == tagQuestion && topic == AboutCallees {
			keys = append(keys, key)
		}
	}
	return without(keys, recorded)
}

// changesHeadline reports whether the user has chosen a headline that the model does not have yet.
func (u *update) changesHeadline(headline string) bool {
	return headline != "" && !slices.Contains(u.markedNames(tagEntry), nameFor(headline))
}

// staysAsItIs reports whether the update would change nothing if it had the notes with these keys.
func (u *update) staysAsItIs(keys []string) bool {
	if len(u.edits) > 0 || u.changesHeadline(u.topology.Headline) {
		return false
	}
	trial := newUpdate(u.text)
	trial.drafter = u.drafter
	trial.record = u.record
	trial.insertRecord(keys)
	_, adviceChanged := u.withAdvice(u.text)
	return len(trial.edits) == 0 && !(adviceChanged && hasAdvice(u.text))
}

// waitingQuestions returns a sentence for each open question of a model whose note has one of the keys.
func waitingQuestions(text []byte, keys []string) (sentences []string) {
	u := newUpdate(text)
	isWaiting := map[int]bool{} // by line
	for _, c := range u.notes() {
		isWaiting[c.Pos.Line] = slices.Contains(keys, noteKey(c.Text))
	}
	for _, q := range u.openQuestions(u.mainServices()) {
		if slices.ContainsFunc(q.Lines, func(line int) bool { return isWaiting[line] }) {
			sentences = append(sentences, "The model will get this question with its next change: "+q.Text)
		}
	}
	return sentences
}

// unrecordedGuesses returns the hiddenKeys that the record lacks and that belong to none of the notes. They can wait too.
func (u *update) unrecordedGuesses(notes []string) []string {
	return slices.DeleteFunc(without(u.hiddenKeys(), u.record.notes), func(key string) bool {
		return slices.ContainsFunc(notes, func(note string) bool { return noteKey(note) == key })
	})
}
