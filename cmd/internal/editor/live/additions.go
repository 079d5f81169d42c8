package live

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"nines/cmd/internal/judge"
	"nines/dsl/syntax"
	"nines/model"
)

// A Block is a snippet that a button adds to the model.
type Block struct {
	Name  string `json:"name"`
	About string `json:"about"`

	names    []string // the declared names, which the texts write as <name>; a name that is taken gets a number
	declares string   // the declarations to add to the model
	clause   string   // the clause to add to a service
}

// Blocks lists the page's buttons for adding to a service.
var Blocks = []Block{
	{
		Name:     "Servers",
		About:    "Two identical servers, of which one is enough",
		names:    []string{"server", "servers"},
		declares: "component <server> { fails every 30d repair 30m }\npool <servers> { <server> x 2 }",
		clause:   "needs <servers>",
	},
	{
		Name:     "Database",
		About:    "A single database as a hard dependency",
		names:    []string{"db"},
		declares: `component <db> "Database" { fails every 120d repair 1h }`,
		clause:   "needs <db>",
	},
	{
		Name:     "Database with replica",
		About:    "A primary that fails over to a standby replica",
		names:    []string{"pg", "database"},
		declares: "component <pg> { fails every 120d repair 1h }\nstandby <database> { <pg> x 2 detect 30s switch 1m }",
		clause:   "needs <database>",
	},
	{
		Name:     "Load balancer",
		About:    "A managed load balancer with a 99.99 % SLA",
		names:    []string{"lb"},
		declares: `component <lb> "Load balancer" { availability 99.99% repair 10m }`,
		clause:   "needs <lb>",
	},
	{
		Name:     "Payment provider",
		About:    "A third-party service with a 99.95 % SLA",
		names:    []string{"payment"},
		declares: `component <payment> "Payment provider" { availability 99.95% repair 1h }`,
		clause:   "needs <payment>",
	},
	{
		Name:   "Deploys",
		About:  "Two deploys per week, of which 5 % fail some requests until they are rolled back",
		clause: "deploys 2/w bad 5% detect 10m rollback 5m hits 25%",
	},
}

// An Addition is what an Add button does. It has no edits if the model already has what the button adds.
type Addition struct {
	Edits  []Edit `json:"edits"`
	Select Place  `json:"select"` // what the user may want to type over after the edits, or zero

	Refusal string `json:"refusal,omitempty"` // why the button cannot add to what the page shows
}

// additions returns the Addition of each of Blocks and of the button "SLO", by name. statements is the syntax of the
// model. A model without results has none if it has syntax errors, or leaves a doubt about which service is meant.
func (e *evaluation) additions(statements []syntax.Statement) map[string]Addition {
	if e.sys == nil {
		if _, errs := syntax.Parse(e.File, e.Text); len(errs) > 0 {
			return nil
		}
	}
	o := outline{text: e.Text, taken: map[string]bool{}}
	var requirements []*syntax.Require
	var services int
	var hasOtherResults bool
	subject := e.subject()
	for i, s := range statements {
		syntax.Replace(s, func(n syntax.Node) syntax.Node { // only visits the nodes
			switch n := n.(type) {
			case *syntax.Name:
				o.taken[n.Text] = true
			case *syntax.Ref:
				o.taken[n.Path[0].Text] = true
			case *syntax.Require:
				requirements = append(requirements, n)
			case *syntax.System, *syntax.Use:
				hasOtherResults = true
			case *syntax.Service:
				if syntax.Typed(n) == "template" {
					break
				}
				services++
				if e.shown == nil || subject.Kind == "service" && within(subject.Pos, n) {
					o.service, o.above, o.outermost = n, statements[:i], s
				}
			}
			return n
		})
	}
	hasFailed := e.shown == nil && (e.sys == nil || len(e.sys.Targets) > 0) // so the page may show old results
	if hasFailed && (services > 1 || hasOtherResults) {
		return nil
	}
	all := map[string]Addition{}
	for _, b := range Blocks {
		if e.shown != nil && o.service == nil {
			all[b.Name] = Addition{Edits: []Edit{}, Refusal: refusal(subject, o.unused("shop"))}
		} else {
			all[b.Name] = o.add(b)
		}
	}
	if e.shown != nil {
		all["SLO"] = e.addSLO(o, requirements)
	}
	return all
}

// subject returns the shown target, or the one that it is a view of. It is zero if nothing is shown.
func (e *evaluation) subject() model.Target {
	if e.shown == nil {
		return model.Target{}
	}
	whole := judge.ViewOf(e.sys, e.shown.Target)
	if i := slices.IndexFunc(e.sys.Targets, func(t model.Target) bool { return t.Name == whole }); i >= 0 {
		return e.sys.Targets[i]
	}
	return e.shown.Target
}

// refusal says why no block can be added to t, which is no service of the edited file. unused is a free name.
func refusal(t model.Target, unused string) string {
	what := "a " + t.Kind
	if t.Kind == model.ServiceTarget {
		what = "declared in another file"
	}
	return fmt.Sprintf("Nothing was added, because `%s` is %s. Show the results for a service of this file, such as a new "+
		"`service %s { needs %s }`.", t.Name, what, unused, t.Name)
}

// within reports whether pos starts inside n.
func within(pos model.Pos, n syntax.Node) bool {
	span := n.Extent()
	compare := func(p syntax.Position) int { return cmp.Or(pos.Line-p.Line, pos.Column-p.Column) }
	return pos.File == span.Pos.Filename && compare(span.Pos) >= 0 && compare(span.EndPos) < 0
}

// addSLO selects the limit of the shown service's SLO, which it adds first if there is none.
func (e *evaluation) addSLO(o outline, requirements []*syntax.Require) Addition {
	service := e.subject().Name
	for _, v := range e.verdicts {
		q := v.Requirement
		i := slices.IndexFunc(requirements, func(r *syntax.Require) bool { return r.Measure != nil && within(q.Pos, r) })
		if i >= 0 && e.sys.Targets[q.Target].Name == service && judge.IsSLO(e.sys, q) {
			return Addition{Edits: []Edit{}, Select: placeOfNode(requirements[i].Measure.Bound)}
		}
	}
	const limit = "99.9%"
	start := "require " + service + ".availability >= "
	edit := o.appended(start + limit)
	line, column := edit.Line+strings.Count(edit.Text, "\n")-1, len([]rune(start))+1
	return Addition{Edits: []Edit{edit}, Select: Place{Line: line, Column: column, EndLine: line, EndColumn: column + len(limit)}}
}

// An outline has what the Add buttons must know about a model.
type outline struct {
	text      []byte
	taken     map[string]bool    // the names in the model
	service   *syntax.Service    // the service to add to, or nil for a new one
	outermost syntax.Statement   // the top-level statement that is or contains service
	above     []syntax.Statement // the statements before outermost
}

// add returns the edits that declare a block, and make o.service depend on it.
func (o outline) add(b Block) Addition {
	for _, name := range b.names {
		b.declares = strings.ReplaceAll(b.declares, "<"+name+">", o.unused(name))
		b.clause = strings.ReplaceAll(b.clause, "<"+name+">", o.unused(name))
	}
	if o.service == nil {
		service := "service " + o.unused("shop") + " {\n  " + b.clause + "\n}"
		return Addition{Edits: []Edit{o.appended(strings.TrimSpace(b.declares + "\n\n" + service))}}
	}
	if b.declares != "" {
		return Addition{Edits: []Edit{o.clause(b.clause), o.declaration(b.declares)}}
	}
	for _, c := range o.service.Clauses {
		switch c.(type) {
		case *syntax.Deploys, *syntax.NoDeploys:
			return Addition{Edits: []Edit{}, Select: placeOfNode(c)}
		}
	}
	return Addition{Edits: []Edit{o.clause(b.clause)}}
}

// unused returns name, with a number appended if the model already has it.
func (o outline) unused(name string) string {
	free := name
	for n := 2; o.taken[free]; n++ {
		free = name + strconv.Itoa(n)
	}
	return free
}

// clause returns the edit that adds a clause to the end of o.service.
func (o outline) clause(clause string) Edit {
	first := o.text[bytes.LastIndexByte(o.text[:o.service.Pos.Offset], '\n')+1:] // from the first line of the service
	indent := string(first[:len(first)-len(bytes.TrimLeft(first, " \t"))])
	line := "\n" + indent + "  " + clause + "\n" + indent
	end := o.service.EndPos.Offset
	if o.text[end-1] != '}' { // service b like a
		return o.replaced(end, end, " {"+line+"}")
	}
	return o.replaced(len(bytes.TrimRight(o.text[:end-1], " \t\n")), end-1, line)
}

// declaration returns the edit that adds declarations above o.service and its comments, or else at the end.
func (o outline) declaration(text string) Edit {
	if len(o.above) == 0 {
		return o.appended(text)
	}
	end := o.above[len(o.above)-1].Extent().EndPos
	if end.Line == o.outermost.Extent().Pos.Line {
		return o.appended(text)
	}
	lineEnd := end.Offset + bytes.IndexByte(o.text[end.Offset:], '\n')
	return o.replaced(lineEnd, lineEnd, "\n\n"+text)
}

// appended returns the edit that adds statements to the end of the model, after an empty line.
func (o outline) appended(text string) Edit {
	end := len(bytes.TrimRight(o.text, " \t\n"))
	if end > 0 {
		text = "\n\n" + text
	}
	return o.replaced(end, len(o.text), text+"\n")
}

// replaced returns the edit that replaces the text between two byte offsets.
func (o outline) replaced(from, to int, text string) Edit {
	start := syntax.Position{Line: 1, Column: 1}
	start.Advance(string(o.text[:from]))
	end := start
	end.Advance(string(o.text[from:to]))
	return Edit{Place: Place{Line: start.Line, Column: start.Column, EndLine: end.Line, EndColumn: end.Column}, Text: text}
}
