package webpage

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report/explained"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/safe"
	"nines/cmd/internal/words/written"
)

// This file builds the blocks of the HTML report that show the inputs of the model.

// inputs lists what the results depend on: the warnings and notes, the params and their effect, and the failure data.
func (v *pageData) inputs() []block { return append(v.modelNotes(), v.inputTables()...) }

// modelNotes lists the warnings and notes about the model.
func (v *pageData) modelNotes() []block {
	if notes, _ := v.notes(); len(notes) > 0 {
		return []block{{Notes: notes}}
	}
	return nil
}

// inputTables lists the params and their effect, and the failure data.
func (v *pageData) inputTables() []block {
	blocks := foldedIfLong("All params", tableBlocks(v.params()))
	sensitivity := func(t explained.TargetView) []block { return tableBlocks(t.SensitivityTable()) }
	blocks = append(blocks, v.perService(sensitivity)...)
	return append(blocks, foldedIfLong("All failure data", tableBlocks(v.statements(), v.basicEvents()))...)
}

// params returns a table of the params of the model with the values in use, their comments and lines.
func (v *pageData) params() layout.Block {
	// align has a letter for each column: c for code, l for left and r for right.
	t := layout.Block{Head: []string{"PARAM", "VALUE", "SOURCE OR COMMENT", ""}, Align: "ccll"}
	overrides := v.overrides()
	for _, d := range v.Declared {
		if d.Kind != "param" {
			continue
		}
		value := written.ParamValue(d.Text)
		if o, isSet := overrides[d.Name]; isSet {
			value = fmt.Sprintf("%s (from %s, instead of %s)", o.value, o.source, value)
		}
		t.Rows = append(t.Rows, []string{d.Name, safe.Text(value), safe.Text(d.Said), v.Answer.PlaceText(d.Pos)})
	}
	return t.WithCaption("Params")
}

// An override is a value that replaces the one in the declaration of a param.
type override struct{ value, source string }

// overrides returns the overrides by the name of their param. --set takes precedence over the scenario, and the scenario
// over a `use` statement.
func (v *pageData) overrides() map[string]override {
	all := map[string]override{}
	for _, d := range slices.Backward(v.Declared) { // The statements of the main file come first, and must win.
		if d.Kind == "use" {
			for name, value := range written.Settings(d.Text, "" /* scenario */) {
				all[d.Name+"."+name] = override{value: value, source: "the use statement"}
			}
		}
	}
	for _, d := range v.Declared {
		if d.Kind == "scenario" && d.Pos.File == v.Answer.File && v.Answer.Scenario != "" {
			for name, value := range written.Settings(d.Text, v.Answer.Scenario) {
				all[name] = override{value: value, source: "the scenario"}
			}
		}
	}
	for _, s := range v.Answer.Set {
		all[s.Name] = override{value: s.Value, source: "--set"}
	}
	return all
}

// structuralKinds lists the statements that carry no failure data.
var structuralKinds = []string{"model", "param", "let", "require", "system"}

// statements returns a table of the components, services and other statements that are not among structuralKinds. Each
// row has the settings, the availability without dependencies, the comments and the line.
func (v *pageData) statements() layout.Block {
	t := layout.Block{Head: []string{"NAME", "SETTINGS", "OWN AVAILABILITY", "SOURCE OR COMMENT", ""}, Align: "ccrll"}
	for _, d := range v.Declared {
		if slices.Contains(structuralKinds, d.Kind) {
			continue
		}
		head, settings := splitStatement(d.Text)
		ownAvailability := d.Alone
		comments := safe.Text(d.Said)
		t.Rows = append(t.Rows, []string{
			head, strings.Join(settings, "\n"), ownAvailability, comments, v.Answer.PlaceText(d.Pos),
		})
	}
	return t.WithCaption("Failure data and dependencies")
}

// splitStatement takes apart a statement of the form "head { settings }", which has one setting on each line. Within a
// setting, it reduces each run of spaces to one.
func splitStatement(text string) (head string, settings []string) {
	head, body := written.Body(text)
	for line := range strings.Lines(cleanLines(body)) {
		if words := strings.Fields(line); len(words) > 0 {
			settings = append(settings, strings.Join(words, " "))
		}
	}
	return cleanLines(head), settings
}

// basicEvents lists the first 200 basic events of a fault tree. It is empty for any other model.
func (v *pageData) basicEvents() layout.Block {
	const maxEvents = 200
	if !v.Answer.FaultTree {
		return layout.Block{}
	}
	t := layout.Block{Head: []string{"EVENT", "PROBABILITY", "DESCRIPTION"}, Align: "lrl"}
	parts := v.Answer.System.Parts
	for i := range parts {
		if i == maxEvents {
			more := len(parts) - maxEvents
			t.Footnotes = []string{quantity.Plural(more, "1 more event is not listed.", "%d more events are not listed.")}
			break
		}
		if p := &parts[i]; p.Static != nil { // the event has a fixed probability, Static.Q
			t.Rows = append(t.Rows, []string{safe.Text(p.Name), quantity.Number(p.Static.Q), safe.Text(p.Title)})
		}
	}
	return t.WithCaption("Basic events")
}

// sourceLines splits the text of a model into lines that are safe to show. It returns nil for nil.
func sourceLines(source []byte) []sourceLine {
	if source == nil {
		return nil
	}
	var lines []sourceLine
	for i, line := range bytes.Split(bytes.TrimSuffix(source, []byte("\n")), []byte("\n")) {
		text := cleanLines(strings.ToValidUTF8(string(line), "\uFFFD"))
		lines = append(lines, sourceLine{Number: i + 1, Text: text})
	}
	return lines
}

// cleanLines makes a text of several lines safe to display. It keeps the line breaks, turns each tab into two spaces,
// and replaces other control characters with U+FFFD.
func cleanLines(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = safe.Text(strings.ReplaceAll(strings.TrimSuffix(line, "\r"), "\t", "  "))
	}
	return strings.Join(lines, "\n")
}
