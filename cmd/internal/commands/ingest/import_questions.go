package ingest

import (
	"bytes"
	"cmp"
	"math"
	"slices"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/output/report/listings"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/summary"
	"nines/dsl"
	"nines/dsl/draft"
	"nines/model"
)

// writeImported writes a new or updated model with the user's choice of the headline, and prints its open questions.
// changes are those of an update.
func writeImported(p *cli.Program, f *importFlags, text []byte, changes []string) error {
	if f.entry != "" {
		chosen, services := draft.WithEntry(text, f.entry)
		if chosen == nil {
			const listed = 20
			return exit.Usage("Choose one of its services: "+lists.Join(services, listed)+".",
				"--entry names %q, which is not a service of the model.", f.entry)
		}
		if !bytes.Equal(chosen, text) {
			changes = append(changes, f.entry+" now gets the headline.")
		}
		text = chosen
	}
	var err error
	if f.update == "" {
		err = writeDraft(p, f.output.File, text)
	} else {
		err = writeUpdated(p, f.update, f.output.File, text, changes)
	}
	if err == nil {
		showQuestions(p, f.update, text)
	}
	return err
}

// showQuestions prints the open questions of an imported model that matter most. text is the content of file.
//
// The first questions are which service gets the headline, where it keeps its data, and about any replicated store that
// only a similar name links to a service. The others are rated by how far the opposite answer would change the
// headline's downtime. A dependency that may be missing gets a placeholder with a typical availability for that. An
// existing placeholder or an assumption is rated by all the downtime that it concerns. Questions that are too slow to
// rate come last.
func showQuestions(p *cli.Program, file string, text []byte) {
	compile := func(text []byte) *model.System {
		sys, _ := dsl.Load(file, text, p.DSLOptions())
		return sys
	}
	sys := compile(text)
	if sys == nil {
		return
	}
	headline := summary.Choose(sys, nil)
	const mostUncalled = 7 // to rate, because they are much alike and each takes a trial
	uncalled := 0
	var first, others, last []*draft.Question
	var trials []func() *model.System
	for _, q := range draft.Questions(text, sys, headline) {
		if q.Topic == draft.AboutHeadline || q.Topic == draft.AboutData || q.Topic == draft.AboutNamesake {
			first = append(first, q)
			continue
		}
		if q.Topic == draft.AboutUncalled {
			uncalled++
			if uncalled > mostUncalled {
				last = append(last, q)
				continue
			}
		}
		others = append(others, q)
		trials = append(trials, func() *model.System {
			if q.Trial == nil {
				return nil
			}
			return compile(q.Trial())
		})
	}
	if len(others) > 1 {
		sortByShift(others, analyze.Shifts(p.Ctx, sys, headline, trials))
	}
	var shown []listings.Question
	all := slices.Concat(first, others, last)
	for _, q := range chooseQuestions(all) {
		question := listings.Question{Text: q.Text, Lines: q.Lines}
		for _, step := range q.Steps {
			question.Steps = append(question.Steps, listings.AnswerStep(step))
		}
		if q.Topic == draft.AboutHeadline {
			question.Steps[0].Action = "Import again with `--entry NAME`, or add its name to the model"
		}
		shown = append(shown, question)
	}
	p.EndProgressLine()
	listings.Questions(p.Stderr, shown, len(all)-len(shown), p.Style(p.Stderr))
}

// sortByShift sorts questions by how far their answers move the unavailability, the farthest first.
func sortByShift(questions []*draft.Question, shifts []float64) {
	seconds := map[*draft.Question]float64{} // per year, so that rounding errors do not affect the order
	for i, q := range questions {
		seconds[q] = math.Round(shifts[i] * model.Year)
	}
	slices.SortStableFunc(questions, func(a, b *draft.Question) int { return cmp.Compare(seconds[b], seconds[a]) })
}

// chooseQuestions returns at most five of the sorted questions, in their order. All unknown hosts are rated with the same
// typical value, and could crowd out the rest. So a topic gets more than two questions only if there is room.
func chooseQuestions(sorted []*draft.Question) []*draft.Question {
	const most, mostPerTopic = 5, 2
	chosen := map[*draft.Question]bool{}
	perTopic := map[draft.Topic]int{}
	for _, limit := range []int{mostPerTopic, most} {
		for _, q := range sorted {
			if !chosen[q] && len(chosen) < most && perTopic[q.Topic] < limit {
				chosen[q] = true
				perTopic[q.Topic]++
			}
		}
	}
	return slices.DeleteFunc(sorted, func(q *draft.Question) bool { return !chosen[q] })
}
