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

// This file turns a [figures.Figure], an entry in the catalog of published values, into model text for `nines known`.

// A Param is a `param` declaration: an estimate with a range that contains the true value with 90% probability.
type Param struct {
	Name             string
	Value, Low, High string // as a model writes them; Low and High are "" if there is no range
	Says             string // its comment: what it is and where it comes from
}

// valueWithRange returns the value as model text, such as "30m (10m to 90m)".
func (p *Param) valueWithRange() string {
	if p.Low == "" {
		return p.Value
	}
	return fmt.Sprintf("%s (%s to %s)", p.Value, p.Low, p.High)
}

// text returns the line that declares p, with its comment.
func (p *Param) text() string {
	says := ""
	if p.Says != "" {
		says = "  # " + oneLine(p.Says)
	}
	return fmt.Sprintf("param %s = %s%s\n", p.Name, p.valueWithRange(), says)
}

// placeholder matches the word "value" in Figure.Use, the example statement of a catalog entry. The word marks where
// the entry's value goes.
var placeholder = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`\bvalue\b`) })

// gradeNames say what kind of evidence a figure has.
var gradeNames = map[figures.Grade]string{
	figures.Measured:   "Measured",
	figures.Documented: "Documented behavior",
	figures.Contract:   "Provider's SLA",
	figures.Assumption: "Assumption",
}

// sourceComments returns the comment lines that say what a figure is, where it comes from, and what to know about it.
func sourceComments(f *figures.Figure) string {
	text := wrapComment(strings.TrimSuffix(f.Key+": "+f.What, ": "))
	evidence := cmp.Or(gradeNames[f.Grade], string(f.Grade))
	if f.Year != "" {
		evidence += " (" + f.Year + ")"
	}
	if f.Source != "" {
		evidence += ". Source: " + f.Source
	}
	text += wrapComment(evidence)
	var notes []string
	if f.Covers != "" { // a list of failure domains, separated by spaces
		covered := strings.Join(strings.Fields(f.Covers), " and ")
		notes = append(notes, "The value already includes "+covered+" failures.")
	}
	// An SLA gives only an availability, so a repair time in the example statement does not come from it.
	if f.Grade == figures.Contract && strings.Contains(f.Use, "repair") {
		notes = append(notes, "The repair time is a guess.")
	}
	if f.Note != "" {
		notes = append(notes, f.Note)
	}
	if notes != nil {
		text += wrapComment(strings.Join(notes, " "))
	}
	return text
}

// Figure returns model text that uses a value from the catalog, with its source in comments. If that text does not
// load, it returns the error instead, positioned at the catalog entry.
func Figure(f *figures.Figure) ([]byte, *model.Diagnostic) {
	var text strings.Builder
	text.WriteString(sourceComments(f))
	p := &Param{Name: syntax.NameFor(f.Key), Value: f.Value, Low: f.Low, High: f.High}
	value := p.Value
	// The value gets a param if there is no statement to put it in, or if it has a range.
	if f.Use == "" || f.Low != "" {
		text.WriteString(p.text())
		value = p.Name
	}
	if f.Use != "" {
		text.WriteString(placeholder().ReplaceAllLiteralString(f.Use, value) + "\n")
	}
	_, diagnostics := dsl.Load("", []byte(text.String()), dsl.Options{})
	if len(diagnostics) > 0 && diagnostics[0].Severity == model.Error {
		d := &diagnostics[0]
		// The generated text is not shown, so drop or replace all positions in it.
		d.Pos = f.Pos
		d.Second = model.Pos{}
		d.Edit = model.Edit{}
		if f.Use == "" || d.Help == "" { // advice about statements does not apply to a plain value
			d.Help = "Write the value as you would in a model, such as `130d` or `99.95%`."
		}
		return nil, d
	}
	return format([]byte(text.String())), nil
}
