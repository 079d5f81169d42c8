package draft

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"sync"

	"nines/dsl"
	"nines/dsl/syntax"
	"nines/model"
	"nines/model/figures"
)

// A Param is a value that is known with a range, in which it lies with 90 %.
type Param struct {
	Name             string
	Value, Low, High string // as a model writes them; Low and High are "" if there is no range
	Says             string // what it is and where it comes from
}

// value returns the value with its range.
func (p *Param) value() string {
	if p.Low == "" {
		return p.Value
	}
	return fmt.Sprintf("%s (%s to %s)", p.Value, p.Low, p.High)
}

// text declares the param.
func (p *Param) text() string {
	says := ""
	if p.Says != "" {
		says = "  # " + oneLine(p.Says)
	}
	return fmt.Sprintf("param %s = %s%s\n", p.Name, p.value(), says)
}

// comment writes a text in lines of a comment that fit into 80 columns.
func comment(text string) string {
	const longest = 1000 // characters; the text may come from a file
	lines, line := "", "#"
	for _, word := range strings.Fields(oneLineUpTo(text, longest)) {
		if len(line) > 1 && len(line)+len(word) > 78 {
			lines += line + "\n"
			line = "#  "
		}
		line += " " + word
	}
	return lines + line + "\n"
}

var placeholder = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`\bvalue\b`) })

// gradeNames say what kind of evidence a figure has.
var gradeNames = map[figures.Grade]string{
	figures.Measured:   "Measured",
	figures.Documented: "Documented behavior",
	figures.Contract:   "Provider's SLA",
	figures.Assumption: "Assumption",
}

// Figure returns model text for a figure, with its source in comments.
func Figure(f *figures.Figure) ([]byte, *model.Diagnostic) {
	var text strings.Builder
	text.WriteString(comment(strings.TrimSuffix(f.Key+": "+f.What, ": ")))
	evidence := cmp.Or(gradeNames[f.Grade], string(f.Grade))
	if f.Year != "" {
		evidence += " (" + f.Year + ")"
	}
	if f.Source != "" {
		evidence += ". Source: " + f.Source
	}
	text.WriteString(comment(evidence))
	var notes []string
	if f.Covers != "" {
		notes = append(notes, "The value already includes "+strings.Join(strings.Fields(f.Covers), " and ")+" failures.")
	}
	if f.Grade == figures.Contract && strings.Contains(f.Use, "repair") {
		notes = append(notes, "The repair time is a guess.")
	}
	if f.Note != "" {
		notes = append(notes, f.Note)
	}
	if notes != nil {
		text.WriteString(comment(strings.Join(notes, " ")))
	}
	p := &Param{Name: syntax.NameFor(f.Key), Value: f.Value, Low: f.Low, High: f.High}
	value := p.Value
	if f.Use == "" || f.Low != "" {
		text.WriteString(p.text())
		value = p.Name
	}
	if f.Use != "" {
		text.WriteString(placeholder().ReplaceAllLiteralString(f.Use, value) + "\n")
	}
	if _, wrong := dsl.Load("", []byte(text.String()), dsl.Options{}); len(wrong) > 0 && wrong[0].Severity == model.Error {
		wrong[0].Pos, wrong[0].Second = f.Pos, model.Pos{}
		if f.Use == "" || wrong[0].Help == "" { // advice about statements does not apply to a plain value
			wrong[0].Help = "Write the value as you would in a model, such as `130d` or `99.95%`."
		}
		wrong[0].Edit = model.Edit{} // its position is in the generated text
		return nil, &wrong[0]
	}
	return format([]byte(text.String())), nil
}
