package openpsa

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"nines/model"
)

// Encode writes a fault tree for each target of s. Its top event is that a
// random request in a random state of the parts gets no answer, so where
// nothing but whole parts fails its probability is the unavailability of the
// target. A share of requests, of a fallback, a mix or a bad deploy, becomes a
// basic event of its own, and `up at` says nothing here.
//
// The basic event of a part is that it gives no answer. Its probability is what
// down says, such as analytic.Down; that of Static if down is nil. What a fault
// tree cannot say is an error that names each part and node: wrong answers, pools
// that deal requests to members whose failure goes unnoticed, stale members of a
// quorum, dependency cycles, parts that fail together or wait for each other's
// repair, and what depends on time. Nothing is written then.
func Encode(w io.Writer, s *model.System, down func(*model.Part) float64) error {
	e := &encoder{system: s, down: down, names: names{}, failure: map[int]formula{}, parts: map[int]formula{}, defined: map[string]formula{}}
	for _, c := range s.Crews {
		e.refuse(c.Pos, "crew "+c.Name, "makes repairs wait for each other, but the events of a fault tree must be independent")
	}
	for _, c := range s.Shocks {
		e.refuse(c.Pos, model.Event{Name: c.Name, Cause: c.Kind()}.String(),
			"takes down several components together, but the events of a fault tree must be independent")
	}
	if !s.Timeless() {
		e.refuse(model.Pos{}, "the result", "depends on outage lengths or the time of week, but a fault tree has no notion of time")
	}
	var roots []int
	parents := map[int]int{} // how many nodes and targets need a node
	for _, t := range s.Targets {
		e.targets = append(e.targets, e.names.unique(identifier(t.Name))) // before any other gate
		roots = append(roots, t.Node)
		parents[t.Node]++
	}
	order := postorder(roots, func(node int) []int { return s.Nodes[node].Children }, func(path []int, k int) {
		n := &s.Nodes[s.Nodes[path[len(path)-1]].Children[k]]
		e.refuse(n.Pos, n.Name, "depends on itself, but a fault tree cannot have cycles")
	})
	for _, node := range order {
		for _, c := range s.Nodes[node].Children {
			parents[c]++
		}
	}
	top := map[int]string{} // name of the target that alone needs a node
	for i, node := range roots {
		if parents[node] == 1 {
			top[node] = e.targets[i]
		}
	}
	for _, node := range order {
		n := &s.Nodes[node]
		if n.Kind == model.Leaf {
			e.failure[node] = e.part(n.Part)
			continue
		}
		name, isTop := top[node]
		if !isTop {
			name = e.names.unique(identifier(n.Name))
		}
		e.failure[node] = e.define(name, label(n.Title, n.Name, name), e.rule(n, name))
	}
	for i, t := range s.Targets {
		f := e.failure[t.Node]
		if name := e.targets[i]; f.op != "gate" || f.name != name {
			e.gates = append(e.gates, entry{name: name, label: label(t.Title, t.Name, name), formula: f})
		}
	}
	if len(e.problems) > 0 {
		return errors.Join(e.problems...)
	}
	_, err := w.Write(e.document())
	return err
}

// An encoder collects the gates and events of a fault tree.
type encoder struct {
	system   *model.System
	down     func(*model.Part) float64
	names    names
	targets  []string           // names of their gates
	failure  map[int]formula    // of the nodes
	parts    map[int]formula    // that they give no answer
	defined  map[string]formula // by the name of the gate
	gates    []entry
	events   []entry
	problems []error
}

// An entry is a gate or a basic event.
type entry struct {
	name, label string
	formula     formula // of a gate
	q           float64 // of an event
}

// An UnsupportedError reports a feature of a model that a fault tree cannot express. Encode joins one for each use.
type UnsupportedError struct {
	Pos    model.Pos // zero if it concerns the whole model
	Reason string
}

func (e *UnsupportedError) Error() string {
	if e.Pos.Line > 0 {
		return e.Pos.String() + ": " + e.Reason
	}
	return e.Reason
}

// refuse records that a fault tree cannot express something.
func (e *encoder) refuse(pos model.Pos, name, why string) {
	e.problems = append(e.problems, &UnsupportedError{Pos: pos, Reason: cmp.Or(name, "this group") + " " + why})
}

// define gives a formula a gate, unless it is one.
func (e *encoder) define(name, label string, f formula) formula {
	if f.name != "" {
		return f
	}
	e.gates = append(e.gates, entry{name: name, label: label, formula: f})
	e.defined[name] = f
	return formula{op: "gate", name: name}
}

// event adds a basic event.
func (e *encoder) event(name, title string, q float64) formula {
	id := e.names.unique(identifier(name))
	e.events = append(e.events, entry{name: id, label: label(title, name, id), q: q})
	return formula{op: "basic-event", name: id}
}

// rule is when a node fails, from when its children do.
func (e *encoder) rule(n *model.Node, name string) formula {
	var c []formula
	for _, child := range n.Children {
		c = append(c, e.failure[child])
	}
	if n.Over != nil {
		e.refuse(n.Pos, n.Name, "depends on network connectivity, which the export does not support")
		return never
	}
	if n.Kind == model.Cached {
		e.refuse(n.Pos, "a dependency via the cache "+e.system.Nodes[n.Children[0]].Name, "is not supported by the export")
		return never
	}
	if n.Loads != nil {
		e.refuse(n.Pos, n.Name, "has a capacity limit, but a fault tree has no notion of load")
	}
	k := max(n.K, 1)
	switch n.Kind {
	case model.Series, model.Tolerant:
		return or(c...)
	case model.AtLeast:
		k = n.K
	case model.Else:
		return and(c[0], or(c[1], e.chance(name+" not covered", n.Covers.Q)))
	case model.Called:
		return or(c[0], e.chance(name+" lost", e.system.Through(n.Call).Q))
	case model.Not:
		return negation(c[0])
	case model.Service:
		if n.Deploys != model.None {
			// The number of bad deploys that are live is Poisson, so none hits a
			// request with probability e^(-mean share).
			d := &e.system.Deploys[n.Deploys]
			c = append(c, e.chance(name+" hit by a deploy", -math.Expm1(-d.MeanLive()*d.Hits.P)))
		}
		return or(c...)
	case model.Mix:
		// The first child for its share, else one of the rest.
		last := len(c) - 1
		f, rest := c[last], n.Shares[last].P
		for i := last - 1; i >= 0; i-- {
			rest += n.Shares[i].P
			if n.Shares[i].P == 0 {
				continue
			}
			drawn := e.chance(fmt.Sprintf("%s branch %d", name, i+1), n.Shares[i].P/rest)
			f = or(and(drawn, c[i]), and(negation(drawn), f))
			if i > 0 {
				f = e.define(e.names.unique(fmt.Sprintf("%s-from-%d", name, i+1)), "", f)
			}
		}
		return f
	case model.Pool:
		if n.Retry < len(c)-k && e.any(n, model.Lost) {
			e.refuse(n.Pos, n.Name, "sends requests to members with undetected failures, but a fault tree cannot express load balancing")
		}
	case model.Quorum:
		if n.Elect != nil {
			e.refuse(n.Pos, n.Name, "has leader elections, but a fault tree has no notion of time")
		}
		if e.any(n, model.Stale) {
			e.refuse(n.Pos, n.Name, "has members that can be stale, but a fault tree only has the states up and down")
		}
	case model.Vote:
	case model.BFT:
		k = len(c) - model.MaxFaulty(len(c))
	case model.Standby:
		e.refuse(n.Pos, n.Name, "is a standby group, but a fault tree cannot express failover")
	default:
		e.refuse(n.Pos, n.Name, "is not supported by the export")
	}
	return e.fewer(k, c)
}

// chance is an event of its own, unless it is certain.
func (e *encoder) chance(name string, q float64) formula {
	switch q {
	case 0:
		return never
	case 1:
		return always
	}
	return e.event(name, "", q)
}

// any says whether a member of n can be in condition c.
func (e *encoder) any(n *model.Node, c model.Condition) bool {
	for _, child := range n.Children {
		for part := e.system.Nodes[child].Part; part != model.None; part = e.system.Parts[part].Place {
			if can(&e.system.Parts[part], c) {
				return true
			}
		}
	}
	return false
}

// can says whether part p is ever in condition c.
func can(p *model.Part, c model.Condition) bool {
	return slices.ContainsFunc(p.Automaton.States, func(s model.State) bool { return s.Condition == c })
}

// part is that a part gives no answer, by itself, because of the domain it is
// in, or by a cause that it shares with others.
func (e *encoder) part(part int) formula {
	if f, known := e.parts[part]; known {
		return f
	}
	p := &e.system.Parts[part]
	if can(p, model.Wrong) {
		e.refuse(p.Pos, p.Name, "can return wrong results, but a fault tree only has the states up and down")
	}
	f := never
	if p.Static != nil || len(p.Automaton.States) > 1 {
		q := math.NaN()
		if p.Static != nil {
			q = p.Static.Q
		} else if e.down != nil {
			q = e.down(p)
		}
		if !(q >= 0 && q <= 1) {
			e.refuse(p.Pos, p.Name, "has no known unavailability to use as its probability")
		}
		f = e.event(p.Name, p.Title, q)
	}
	if p.Place != model.None {
		name := identifier(p.Name + "-in-" + e.system.Parts[p.Place].Name)
		around := e.part(p.Place)
		f = e.define(e.names.unique(name), "", or(f, around))
	}
	if len(p.Causes) > 0 {
		ways := []formula{f}
		for _, cause := range p.Causes {
			ways = append(ways, e.part(cause))
		}
		f = e.define(e.names.unique(identifier(p.Name+"-or-cause")), "", or(ways...))
	}
	e.parts[part] = f
	return f
}

// document has the gates of the targets first, then each before what it needs.
// What no target needs, such as a fallback that covers nothing, is left out.
func (e *encoder) document() []byte {
	position, needed := map[string]int{}, map[string]bool{}
	for i, name := range e.targets {
		position[name], needed[name] = i, true
	}
	gates := make([]entry, len(e.targets))
	for _, g := range slices.Backward(e.gates) {
		if !needed[g.name] {
			continue
		}
		g.formula.names(needed)
		if i, target := position[g.name]; target {
			gates[i] = g
		} else {
			gates = append(gates, g)
		}
	}
	b := &bytes.Buffer{}
	b.WriteString(`<?xml version="1.0" encoding="UTF-8"?>` + "\n<opsa-mef>\n")
	writeLabel(b, "  ", e.system.Title)
	fmt.Fprintf(b, "  <define-fault-tree name=%q>\n", identifier(e.system.Title))
	for _, g := range gates {
		fmt.Fprintf(b, "    <define-gate name=%q>\n", g.name)
		writeLabel(b, "      ", g.label)
		g.formula.write(b, "      ")
		b.WriteString("    </define-gate>\n")
	}
	b.WriteString("  </define-fault-tree>\n")
	events := slices.DeleteFunc(e.events, func(event entry) bool { return !needed[event.name] })
	if len(events) == 0 {
		b.WriteString("  <model-data/>\n</opsa-mef>\n")
		return b.Bytes()
	}
	b.WriteString("  <model-data>\n")
	for _, event := range events {
		fmt.Fprintf(b, "    <define-basic-event name=%q>\n", event.name)
		writeLabel(b, "      ", event.label)
		fmt.Fprintf(b, "      <float value=%q/>\n    </define-basic-event>\n", strconv.FormatFloat(event.q, 'g', -1, 64))
	}
	b.WriteString("  </model-data>\n</opsa-mef>\n")
	return b.Bytes()
}

// writeLabel puts a text on a line, if there is one.
func writeLabel(b *bytes.Buffer, indent, text string) {
	if text = strings.Join(strings.Fields(text), " "); text != "" {
		b.WriteString(indent + "<label>")
		xml.EscapeText(b, []byte(text))
		b.WriteString("</label>\n")
	}
}

var separators = regexp.MustCompile("[^A-Za-z0-9]+")

// identifier turns a name into one that the format recommends: letters of
// ASCII, digits, _ and inner single -, not a digit first.
func identifier(name string) string {
	id := strings.Trim(separators.ReplaceAllStringFunc(name, func(run string) string {
		if strings.Trim(run, "-") == "" {
			return "-"
		}
		return "_"
	}), "-_")
	switch {
	case id == "":
		return "g"
	case id[0] <= '9':
		return "_" + id
	}
	return id
}

// label is what is shown beside the name id: a title, or the name that id was
// made of.
func label(title, name, id string) string {
	if title == "" && name != id {
		return name
	}
	return title
}
