package live

import (
	"fmt"
	"slices"

	"nines/cmd/internal/words/lists"
	"nines/dsl/syntax"
	"nines/model"
)

// A Param is a quantity in the model that gets a slider. It is the value of a `param`, or any other input.
type Param struct {
	Place
	Name      string  `json:"name"` // "undo", "db: repair", "common cause (line 7)"; no two are equal
	Key       string  `json:"key"`  // identifies the slider from one version to the next, even if its line changes
	Stops     []Stop  `json:"stops"`
	At        int     `json:"at"`        // the index of the stop that the model has
	Keyword   string  `json:"keyword"`   // the word that introduces the number, such as "repair"; "" for a param
	Declared  bool    `json:"declared"`  // it is the value of a `param` statement
	IsLimited bool    `json:"isLimited"` // other numbers may rule out some of its stops; see SlidersOf
	Share     float64 `json:"share"`     // of the downtime, plus 1 for a param; the page lists the largest first

	statement model.Pos // of the statement that contains the number
}

// A Stop is one position of a slider.
type Stop struct {
	Number float64 `json:"number"` // grows from each stop to the next
	Value  string  `json:"value"`  // "2h"
	Text   string  `json:"text"`   // replaces the whole quantity: "2h (1h to 6h)"
}

// maxParams is the largest number of sliders.
const maxParams = 60

// findParams lists up to maxParams quantities of a model, starting with its `param` statements. more reports whether
// it left out others. statements is the syntax of text.
func findParams(statements []syntax.Statement, text []byte) (params []Param, more bool) {
	var declared, others []syntax.Input
	for _, s := range statements {
		for _, in := range syntax.Inputs(s) {
			if _, isParam := in.Statement.(*syntax.Param); isParam {
				declared = append(declared, in)
			} else if isAdjustable(in) {
				others = append(others, in)
			}
		}
	}
	params = []Param{}
	for i, in := range slices.Concat(declared, others) {
		stops, at := stopsOf(in, text)
		if len(stops) < 2 {
			continue
		}
		if len(params) == maxParams {
			more = true
			break
		}
		params = append(params, Param{
			Place:     placeOfNode(in.Value),
			Name:      paramName(in),
			Stops:     stops,
			At:        at,
			Keyword:   in.Keyword,
			Declared:  i < len(declared),
			IsLimited: isLimited(in),
			statement: in.Statement.Extent().ModelPos(),
		})
	}
	tellApart(params)
	return params, more
}

// tellApart sets the keys of params, and adds the place to each name that several of them have.
func tellApart(params []Param) {
	namesakes := map[string][]*Param{}
	for i, p := range params {
		namesakes[p.Name] = append(namesakes[p.Name], &params[i])
	}
	for name, all := range namesakes {
		for i, p := range all {
			p.Key = fmt.Sprintf("%s %d of %d", name, i+1, len(all))
			onLine := lists.Filter(all, func(other *Param) bool { return other.Line == p.Line })
			if len(onLine) > 1 {
				p.Name += fmt.Sprintf(" (no. %d on line %d)", slices.Index(onLine, p)+1, p.Line)
			} else if len(all) > 1 {
				p.Name += fmt.Sprintf(" (line %d)", p.Line)
			}
		}
	}
}

// isAdjustable reports whether an input describes the system, and can change on its own.
func isAdjustable(in syntax.Input) bool {
	switch in.Statement.(type) {
	case *syntax.Require, *syntax.Mission, *syntax.Scenario, *syntax.Set, *syntax.Use:
		return false
	}
	switch parent := in.Parent.(type) {
	case *syntax.Maintenance: // the period must fit the day
		return parent.On == nil || in.Value != parent.Every
	case *syntax.Measure, *syntax.Survives, *syntax.Within: // a requirement inside a service
		return false
	case *syntax.Segment, *syntax.Branch: // an index, or one of several shares that must add up
		return false
	}
	return true
}

// isLimited reports whether an input must agree with other numbers, as a count or the timeout of a detector must.
func isLimited(in syntax.Input) bool {
	switch in.Statement.(type) {
	case *syntax.Network, *syntax.Detector:
		return true
	}
	return isCount(in)
}

// paramName names an input after its statement and its label, as in "db: repair".
func paramName(in syntax.Input) string {
	_, name := syntax.Declares(in.Statement)
	switch {
	case name == nil:
		return in.Label
	case in.Label == "":
		return name.Text
	}
	return name.Text + ": " + in.Label
}

// placeOfNode returns the place of a node of the edited file.
func placeOfNode(n syntax.Node) Place {
	pos := n.Extent().ModelPos()
	return placeOf(pos.File, pos)
}

// rankParams gives each number the share of the downtime that its statement causes, so that the page can list the most
// important numbers first. A `param` ranks above all others, because the user named it in order to change it.
func rankParams(params []Param, file string, causes []model.Cost) {
	for i := range params {
		p := &params[i]
		for _, c := range causes {
			// A cause matches if it is declared on the line of the number, or on the first line of its statement.
			if c.Pos.File == file && (c.Pos.Line == p.Line || c.Pos.Line == p.statement.Line) {
				p.Share += c.Share
			}
		}
		if p.Declared {
			p.Share++ // a share above 1 outranks every cause
		}
	}
}
