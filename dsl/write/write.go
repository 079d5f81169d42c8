// Package write converts a model.System into the text of a model file. It is the inverse of dsl.Load, and lets the
// importers of fault trees produce models that people can edit.
//
// [System] works in five steps:
//
//  1. It undoes the effects of shocks, the events that fail several components at once (shock.go).
//  2. It groups identical components into arrays (parts.go).
//  3. It decides which nodes of the dependency graph need a name (structure.go).
//  4. It chooses the names (names.go).
//  5. It builds a syntax tree, which dsl/syntax prints. Numbers load back to the same values (quantity.go).
//
// This package is meant for users. To get the same results as the nines command, start with nines/cmd/analysis.
package write

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"

	"nines/dsl/syntax"
	"nines/model"
)

// System writes s to out as a model file that gives the same results for the same targets. Params are replaced by
// their values, and requirements are left out. If s uses features that cannot be written, System writes nothing and
// returns an error that lists them all.
//
// Identical parts with consecutive indexes become arrays. A node that is used once is written inline. A node that is
// used more often, or that would be nested too deeply, is declared with `let`.
//
// Names that are valid in the language are kept. Other names lose their invalid characters, and get a number if they
// would collide. A renamed declaration without a title gets its old name as the title.
func System(out io.Writer, s *model.System) error {
	s = withoutShocks(withDeclaredModes(s))
	w := &writer{
		system:         s,
		useCount:       make([]int, len(s.Nodes)),
		definingTarget: map[int]int{},
		isOperation:    map[int]bool{},
		nodeLabels:     make([]label, len(s.Nodes)),
		names:          nameTable{},
	}
	w.checkFeatures()
	w.findArrays()
	w.nameAll()
	statements := w.statements()
	if len(w.problems) > 0 {
		return errors.Join(w.problems...)
	}
	text := syntax.Print(&syntax.File{Statements: statements})
	if slices.ContainsFunc(s.Nodes, func(n model.Node) bool { return n.Kind == model.Not }) {
		text = suppressNotWarnings(text)
	}
	_, err := out.Write(text)
	return err
}

// checkFeatures records an error for each feature of the system that cannot be written and that the rest of the writer
// would overlook. Examples are costs, capacities, error rates, start dependencies and maintenance at random times.
func (w *writer) checkFeatures() {
	s := w.system
	if len(s.Targets) > 0 && s.Targets[0].Money != nil { // each target holds the cost of the whole model
		w.reportUnwritable(model.Pos{}, "costs cannot be written yet")
	}
	if s.Behaviour != nil { // set only in a system that was derived to calculate data loss
		w.reportUnwritable(model.Pos{}, "the data view of a store cannot be written")
	}
	isChecked := func(part int) bool { return s.Parts[part].Health != nil && !s.Parts[part].Health.Standby }
	for i := range s.Nodes {
		if n := &s.Nodes[i]; n.Loads != nil { // the node has a capacity limit
			w.reportUnwritable(n.Pos, "the capacity of %s cannot be written yet", s.NameOf(i))
		} else if n.Call != nil && n.Call.Errors.P > 0 {
			w.reportUnwritable(n.Pos, "the error rate of %s cannot be written yet", s.NameOf(i))
		} else if n.IsRoute() && slices.ContainsFunc(s.Around(i), isChecked) { // a standby would see crashes at once
			w.reportUnwritable(n.Pos, "the failover of the %s after a health check cannot be written yet", s.NameOf(i))
		} else if n.Tries > 0 {
			w.reportUnwritable(n.Pos, "the retries of late answers from %s cannot be written yet", s.NameOf(i))
		}
	}
	for _, p := range s.Protections {
		if p.Backup == 0 { // a backup is reported with its restore
			w.reportUnwritable(s.Nodes[p.Standby].Pos, "the replication lag of %s cannot be written yet", p.Name)
		}
	}
	isDeclared := func(part int) bool { return !isImplicit(s.Parts[part].Kind) }
	for i := range s.Parts {
		p := &s.Parts[i]
		// p.Causes lists other parts that take p down. The writer can express those that a statement such as
		// `common cause` or `maintenance` creates, but not a declared component or domain.
		if failsWithDeclaredPart := slices.ContainsFunc(p.Causes, isDeclared); failsWithDeclaredPart {
			w.reportUnwritable(p.Pos, "the additional failure causes of %s cannot be written yet", p.Name)
		}
		if p.Kind == model.ReducedService || p.Kind == model.Restore {
			w.reportUnwritable(p.Pos, "the %s cannot be written yet", p.Name)
		} else if p.StartNeeds != nil {
			w.reportUnwritable(p.Pos, "the start dependencies of %s cannot be written yet", p.Name)
		}
		for _, m := range p.Modes {
			if m.Round != nil {
				w.reportUnwritable(m.Pos, "the maintenance of %s at random times cannot be written", p.Name)
			}
		}
	}
}

var (
	stringPattern = regexp.MustCompile(`"(\\.|[^"\\])*"`) // a quoted string, with escapes
	notPattern    = regexp.MustCompile(`\bnot\(`)
)

// suppressNotWarnings returns the model text with a comment on each line that uses `not`, which suppresses the warning
// about it (W102). In an imported fault tree, `not` is intended.
func suppressNotWarnings(text []byte) []byte {
	var commented []byte
	for line := range bytes.Lines(text) {
		withoutStrings := stringPattern.ReplaceAll(line, nil) // a "not(" inside a title does not count
		if notPattern.Match(withoutStrings) {
			line = append(bytes.TrimRight(line, "\n"), "  # nines: ignore W102 as in the fault tree\n"...)
		}
		commented = append(commented, line...)
	}
	// Format the text again, to align the new comments.
	file, errs := syntax.Parse("", commented)
	if len(errs) > 0 {
		panic(fmt.Sprintf("write: cannot read what was written: %v", errs[0]))
	}
	return syntax.Print(file)
}

// A writer converts a system into statements.
type writer struct {
	system         *model.System
	arrays         []partArray
	arrayOf        []int        // by part: its index in arrays
	order          []int        // the nodes to write, children first
	useCount       []int        // by node: the number of nodes and targets that refer to it
	definingTarget map[int]int  // by node: the target whose statement defines it
	isOperation    map[int]bool // the read and write nodes of stores

	// The labels are indexed like the corresponding lists in system. A node that is written inline has no name.
	nodeLabels        []label
	crewLabels        []label
	maintenanceLabels []label
	networkLabels     []label
	detectorLabels    []label
	names             nameTable

	problems []error // features that cannot be written
}

// reportUnwritable records an error about something that cannot be written, prefixed with pos if that has a line.
func (w *writer) reportUnwritable(pos model.Pos, format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if pos.Line > 0 {
		text = pos.String() + ": " + text
	}
	w.problems = append(w.problems, errors.New(text))
}

// statements returns all statements of the file, in the order in which they are printed: the title, the mission time
// unless it is a year, components and domains, networks, detectors, groups, targets, `let` statements, crews,
// maintenance and shocks.
func (w *writer) statements() []syntax.Statement {
	s := w.system
	var list []syntax.Statement
	if title := oneLine(s.Title); title != "" {
		list = append(list, &syntax.Model{Title: quoted(title)})
	}
	if s.MissionStated || s.Mission != model.Year { // a year is the default
		list = append(list, &syntax.Mission{Horizon: duration(s.Mission)})
	}
	for _, a := range w.arrays {
		if !isImplicit(s.Parts[a.first].Kind) {
			list = append(list, w.componentStatement(&a))
		}
	}
	for i := range s.Networks {
		list = append(list, w.networkStatement(&s.Networks[i], w.networkLabels[i].name))
	}
	for i, d := range s.Detectors {
		list = append(list, &syntax.Detector{
			Name:      nameNode(w.detectorLabels[i].name),
			Heartbeat: duration(d.Heartbeat),
			Timeout:   duration(d.Timeout),
			Over:      nameNode(w.networkLabels[d.Network].name),
		})
	}
	// Groups come first, then the targets, and then a `let` for each other node that has a name.
	for _, node := range w.order {
		if n := &s.Nodes[node]; w.hasStatement(node) && n.Kind.IsGroup() {
			list = append(list, w.groupStatement(n, w.nodeLabels[node].name))
		}
	}
	list = append(list, w.targetStatements()...)
	for _, node := range slices.Backward(w.order) { // parents first
		l := w.nodeLabels[node]
		_, isTarget := w.definingTarget[node]
		if w.hasStatement(node) && !isTarget && !s.Nodes[node].Kind.IsGroup() {
			list = append(list, &syntax.Let{Name: nameNode(l.name), Title: quoted(l.title), Value: w.inlineExpr(node)})
		}
	}
	for i, c := range s.Crews {
		list = append(list, &syntax.Crew{
			Name:    nameNode(w.crewLabels[i].name),
			Size:    countNode(c.Size),
			Repairs: w.crewList(&c),
		})
	}
	return slices.Concat(list, w.maintenanceStatements(), w.shockStatements())
}

// hasStatement reports whether a node is declared by a statement of its own. That is true of all named nodes except the
// read and write nodes of a store.
func (w *writer) hasStatement(node int) bool {
	return w.nodeLabels[node].name != "" && !w.isOperation[node]
}
