// Package write turns a model.System into the text of a model file, the way
// back from dsl.Load.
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

// System writes a model file that says the same as s: Load of it gives the same
// results for the same targets. Params have become their values; what is asked
// of a system, its requirements, is left out. Nothing is written if something
// in s has no words in the language, or none yet; the error names each.
//
// Parts that are alike and have consecutive indexes become arrays. A node of
// the structure that is needed once stands where it is needed, one that is
// needed more often or would be nested more than maxNesting deep becomes a
// system of its own, so the file reports more than s does.
//
// A name of s that is one in the language is kept. Others lose the characters
// that a name cannot have, and get a number where two would be the same, so
// different things have different names; what had no title gets its old name
// as one.
func System(out io.Writer, s *model.System) error {
	s = withoutShocks(s)
	w := &writer{
		system: s, uses: make([]int, len(s.Nodes)), owner: map[int]int{}, half: map[int]bool{},
		nodes: make([]label, len(s.Nodes)), names: names{},
	}
	if len(s.Targets) > 0 && s.Targets[0].Money != nil {
		w.refuse(model.Pos{}, "costs cannot be written yet")
	}
	if s.Behaviour != nil {
		w.refuse(model.Pos{}, "the data view of a store cannot be written")
	}
	for i := range s.Nodes {
		if n := &s.Nodes[i]; n.Loads != nil {
			w.refuse(n.Pos, "the capacity of %s cannot be written yet", s.NameOf(i))
		} else if n.Call != nil && n.Call.Errors.P > 0 {
			w.refuse(n.Pos, "the error rate of %s cannot be written yet", s.NameOf(i))
		}
	}
	for i := range s.Parts {
		if p := &s.Parts[i]; slices.ContainsFunc(p.Causes, func(cause int) bool { return !unnamed(s.Parts[cause].Kind) }) {
			w.refuse(p.Pos, "the additional failure causes of %s cannot be written yet", p.Name)
		}
		for _, m := range s.Parts[i].Modes {
			if m.Round != nil {
				w.refuse(m.Pos, "the maintenance of %s at random times cannot be written", s.Parts[i].Name)
			}
		}
	}
	w.findArrays()
	w.nameAll()
	statements := w.statements()
	if len(w.problems) > 0 {
		return errors.Join(w.problems...)
	}
	text := syntax.Print(&syntax.File{Statements: statements})
	if slices.ContainsFunc(s.Nodes, func(n model.Node) bool { return n.Kind == model.Not }) {
		// The warning of each `not` is ignored: it is what the system says.
		var ignoring []byte
		for line := range bytes.Lines(text) {
			if not.Match(texts.ReplaceAll(line, nil)) {
				line = append(bytes.TrimRight(line, "\n"), "  # nines: ignore W102 as in the fault tree\n"...)
			}
			ignoring = append(ignoring, line...)
		}
		file, errs := syntax.Parse("", ignoring)
		if len(errs) > 0 {
			panic(fmt.Sprintf("write: cannot read what was written: %v", errs[0]))
		}
		text = syntax.Print(file)
	}
	_, err := out.Write(text)
	return err
}

var (
	texts = regexp.MustCompile(`"(\\.|[^"\\])*"`)
	not   = regexp.MustCompile(`\bnot\(`)
)

// A writer turns a system into statements.
type writer struct {
	system    *model.System
	arrays    []array
	arrayOf   []int        // of each part
	order     []int        // nodes that are needed, children first
	uses      []int        // by how many nodes and targets each node is needed
	owner     map[int]int  // the target that is written where a node stands
	half      map[int]bool // nodes of reading and writing a store, which are written with it
	nodes     []label      // of the nodes; those that stand in others have no name
	crews     []label
	planned   []label // maintenances
	networks  []label
	detectors []label
	names     names
	problems  []error
}

// refuse reports what cannot be written.
func (w *writer) refuse(pos model.Pos, format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if pos.Line > 0 {
		text = pos.String() + ": " + text
	}
	w.problems = append(w.problems, errors.New(text))
}

// statements returns those of the file, in its order.
func (w *writer) statements() []syntax.Statement {
	s := w.system
	var list []syntax.Statement
	if title := oneLine(s.Title); title != "" {
		list = append(list, &syntax.Model{Title: quoted(title)})
	}
	if s.Mission != model.Year {
		list = append(list, &syntax.Mission{Horizon: period(s.Mission)})
	}
	for _, a := range w.arrays {
		p := &s.Parts[a.first]
		if unnamed(p.Kind) {
			continue
		}
		c := &syntax.Component{Kind: "component", Name: name(a.name), Title: quoted(a.title), Clauses: w.behaviours(p)}
		if p.Kind == model.Domain {
			c.Kind = "domain"
		}
		if law := s.Answers[p.Template]; law != nil {
			c.Clauses = append(c.Clauses, &syntax.AnswersIn{Law: w.time(law, p.Pos, p.Name)})
		}
		if a.indexed {
			c.Size = count(a.count)
		}
		switch {
		case p.Place == model.None:
		case a.count > 1 && s.Parts[a.first+1].Place != p.Place:
			c.Place = reference(w.arrays[w.arrayOf[p.Place]].name)
		default:
			c.Place = w.part(p.Place)
		}
		list = append(list, c)
	}
	for i := range s.Networks {
		list = append(list, w.network(&s.Networks[i], w.networks[i].name))
	}
	for i, d := range s.Detectors {
		list = append(list, &syntax.Detector{
			Name: name(w.detectors[i].name), Heartbeat: period(d.Heartbeat), Timeout: period(d.Timeout), Over: name(w.networks[d.Network].name),
		})
	}
	for _, node := range w.order {
		if n := &s.Nodes[node]; w.nodes[node].name != "" && !w.half[node] && n.Kind.IsGroup() {
			list = append(list, w.group(n, w.nodes[node].name))
		}
	}
	list = append(list, w.targets()...)
	for _, node := range slices.Backward(w.order) {
		l := w.nodes[node]
		if _, done := w.owner[node]; !done && l.name != "" && !w.half[node] && !s.Nodes[node].Kind.IsGroup() {
			list = append(list, &syntax.Let{Name: name(l.name), Title: quoted(l.title), Value: w.structure(node)})
		}
	}
	for i, c := range s.Crews {
		list = append(list, &syntax.Crew{Name: name(w.crews[i].name), Size: count(c.Size), Repairs: w.repairs(&c)})
	}
	return slices.Concat(list, w.maintenances(), w.shocks())
}
