package listings

import (
	"fmt"
	"io"
	"strconv"
	"strings"

	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/safe"
)

// A Question is something that an import asks the user.
type Question struct {
	Text  string
	Lines []int // the lines of its comments in the model
	Steps []AnswerStep
}

// An AnswerStep is an instruction with the lines to paste.
type AnswerStep struct {
	Action string
	Lines  []string
}

// Questions writes the questions of an import. more is the number of open questions that are not among them.
func Questions(w io.Writer, questions []Question, more int, style layout.Style) {
	if len(questions) == 0 {
		return
	}
	var b strings.Builder
	style.WriteParagraph(&b, "", "Questions that the import could not answer:", style.Title)
	for i, q := range questions {
		b.WriteString("\n")
		var lines []string
		for _, line := range q.Lines {
			lines = append(lines, strconv.Itoa(line))
		}
		if len(lines) == 1 {
			q.Text = "Line " + lines[0] + ": " + q.Text
		} else if len(lines) > 1 {
			q.Text = "Lines " + strings.Join(lines, ", ") + ": " + q.Text
		}
		style.WriteHanging(&b, fmt.Sprintf("%d. ", i+1), safe.Text(q.Text))
		for _, step := range q.Steps {
			style.WriteHanging(&b, "   ", safe.Text(step.Action)+":")
			for _, line := range step.Lines {
				b.WriteString("     " + safe.Text(line) + "\n") // a line break could change its meaning
			}
		}
	}
	closing := "If the draft is right, delete the comment on the question's line."
	if more > 0 {
		closing += " The other comments have " + quantity.Plural(more, "1 more question", "%d more questions") + "."
	}
	if questions[len(questions)-1].Lines != nil {
		b.WriteString("\n")
		style.WriteParagraph(&b, "", closing, style.Dim)
	}
	io.WriteString(w, b.String())
}
