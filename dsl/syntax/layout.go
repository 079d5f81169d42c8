package syntax

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"github.com/alecthomas/participle/v2/lexer"
)

// layout is how a statement or clause is laid out: a head, then parts.
type layout struct {
	head    string
	name    *Name // that the head declares, if it does
	body    bool  // the parts stand in braces
	clauses bool  // and they are clauses, of which one at most shares the line of the head
	holds   bool  // or statements, of which none does
	commas  bool  // the parts are separated by commas
	columns bool  // the parts can be aligned with those of the line above
	parts   []part
	words   []lexer.Token // all of it as it was written, in place of parts; nil as a rule
}

// part is an option, an item of a list, or a clause: a keyword, if it has one, and
// the nodes that follow it, separated by commas.
type part struct {
	word  string
	nodes []Node
}

// end returns where the last node of the part ends.
func (q part) end() Position { return q.nodes[len(q.nodes)-1].Extent().EndPos }

// kinds returns the kinds of the line on which the layout is printed.
func (l layout) kinds() (kind, inner string) {
	word, _, _ := strings.Cut(l.head, " ")
	switch {
	case l.body && l.clauses && len(l.parts) == 1:
		if inside := layoutOf(l.parts[0].nodes[0]); inside.columns {
			inner, _ = inside.kinds()
		}
		return "{", inner
	case l.body:
		return "{", ""
	case l.columns:
		return word, word
	case strings.Contains(word, "\t"):
		return "=", ""
	case strings.Contains(l.head, "\t"):
		return word, ""
	}
	return "", ""
}

func nodesOf[N Node](list []N) []Node {
	nodes := make([]Node, len(list))
	for i, n := range list {
		nodes[i] = n
	}
	return nodes
}

// each returns a part for every node.
func each[N Node](list []N) []part {
	parts := make([]part, len(list))
	for i, n := range list {
		parts[i].nodes = []Node{n}
	}
	return parts
}

// option returns a keyword and the node after it, absent if n is nil.
func option(word string, n Node) part {
	if n == nil || reflect.ValueOf(n).IsNil() {
		return part{}
	}
	return part{word, []Node{n}}
}

// with adds parts in the order of their places in the source; absent ones are
// left out.
func (l layout) with(parts ...part) layout {
	first := len(l.parts)
	for _, p := range parts {
		if len(p.nodes) > 0 {
			l.parts = append(l.parts, p)
		}
	}
	slices.SortStableFunc(l.parts[first:], func(a, b part) int {
		return cmp.Compare(a.nodes[0].Extent().Pos.Offset, b.nodes[0].Extent().Pos.Offset)
	})
	return l
}

// Declares returns the first word of a statement and the name that it declares,
// nil for none.
func Declares(s Statement) (keyword string, name *Name) {
	l := canonical(s)
	keyword, _, _ = strings.Cut(l.head, " ")
	return keyword, l.name
}

// layoutOf returns the layout of a statement, a clause, a setting or a need. What was said in other words keeps them.
func layoutOf(n Node) layout {
	l := canonical(n)
	if t, ok := n.(interface{ typing() *typed }); ok && t.typing().words != nil {
		l = l.typed(t.typing().words)
	}
	return l
}

// typed returns the layout with the words that were written: all of it, or its head if it has a body of clauses.
func (l layout) typed(words []lexer.Token) layout {
	if l.clauses {
		l.head = written(words, nil)
		return l
	}
	var cells []int // offsets of the words before which a column starts
	if l.columns {
		for _, p := range l.parts {
			at := p.nodes[0].Extent().Pos.Offset
			i := slices.IndexFunc(words, func(t lexer.Token) bool { return t.Pos.Offset >= at })
			if i > 0 && p.word != "" {
				i--
			}
			if i > 0 {
				cells = append(cells, words[i].Pos.Offset)
			}
		}
	}
	return layout{head: written(words, cells), name: l.name, columns: l.columns, words: words}
}

// written joins words as they were written, with one space where there was any, and tabs before some.
func written(words []lexer.Token, cells []int) string {
	var text strings.Builder
	for i, t := range words {
		if i > 0 && slices.Contains(cells, t.Pos.Offset) {
			text.WriteByte('\t')
		} else if i > 0 && extent(words[i-1]).EndPos.Offset < t.Pos.Offset && t.Value != "," {
			text.WriteByte(' ')
		}
		text.WriteString(t.Value)
	}
	return text.String()
}

// canonical returns the layout of a node in the words of the tree.
func canonical(n Node) layout {
	named := func(word string, name *Name) layout { return layout{head: word + " " + name.Text, name: name} }
	titled := func(word string, name *Name, title *String) layout {
		l := named(word, name)
		if title != nil {
			l.head += " " + title.Text
		}
		return l
	}
	group := func(word string, name *Name, options ...part) layout {
		l := named(word, name).with(options...)
		l.body = true
		return l
	}
	body := func(l layout, parts []part) layout {
		l.body, l.clauses, l.parts = true, true, parts
		return l
	}
	switch n := n.(type) {
	case *Model:
		return layout{head: "model"}.with(option("", n.Title))
	case *Mission:
		return layout{head: "mission"}.with(option("", n.Horizon))
	case *Currency:
		return layout{head: "currency"}.with(option("", n.Code))
	case *Param:
		l := named("param", n.Name)
		l.head += "\t="
		return l.with(option("", n.Value), option("", n.Range))
	case *Component:
		l := named(n.Kind, n.Name)
		for _, more := range n.More {
			l.head += ", " + more.Text
		}
		if n.Title != nil {
			l.head += " " + n.Title.Text
		}
		if n.Size != nil {
			if n.Title != nil {
				l.head += " "
			}
			l.head += "[" + text(n.Size) + "]"
		}
		if n.Place != nil {
			l.head += " in " + text(n.Place)
		}
		l = body(l, nil).with(append(each(n.Clauses), each(n.Inside)...)...)
		l.holds = n.Inside != nil
		return l
	case *Use:
		l := layout{head: "use " + text(n.File) + " as " + n.Name.Text, name: n.Name}
		if n.Size != nil {
			l.head += "[" + text(n.Size) + "]"
		}
		if n.Place != nil {
			l.head += " in " + text(n.Place)
		}
		if n.Settings != nil {
			l = body(l, each(n.Settings))
		}
		return l
	case *Set:
		l := layoutOf(n.Setting)
		l.head = "set " + l.head
		return l
	case *Service:
		l := titled("service", n.Name, n.Title)
		if n.Like != nil {
			if l.head += " like " + text(n.Like); n.Clauses == nil {
				return l
			}
		}
		return body(l, each(n.Clauses))
	case *Network:
		return body(named("network", n.Name), each(n.Clauses))
	case *Pool:
		return group("pool", n.Name, append(each(n.Clauses), option("", n.Members), option("retry", n.Retry))...)
	case *Quorum:
		return group("quorum", n.Name, append(each(n.Clauses), option("", n.Members), option("elect", n.Elect), option("over", n.Over))...)
	case *Vote:
		return group("vote", n.Name, option("", n.Members))
	case *BFT:
		return group("bft", n.Name, option("", n.Members))
	case *Standby:
		return group("standby", n.Name, append(each(n.Clauses), option("", n.Members), option("", n.Waiting), option("detect", n.Detect),
			option("switch", n.Switch), option("succeeds", n.Succeeds), option("else", n.Else), option("", n.Fenced), part{"needs", nodesOf(n.Needs)}, option("", n.Returns))...)
	case *GroupClause:
		if n.Clause != nil {
			return layoutOf(n.Clause)
		}
		return layout{head: "fails " + text(n.Share)}.with(option("repair", n.Repair))
	case *Crew:
		l := group("crew", n.Name, part{"repairs", nodesOf(n.Repairs)}, option("costs", n.Costs))
		l.head += " x " + text(n.Size)
		l.body = n.Repairs != nil || n.Costs != nil
		return l
	case *Maintenance:
		options := append([]part{option("every", n.Every), option("from", n.From), option("for", n.For), option("drops", n.Drops),
			option("", n.On), option("", n.Together)}, each(n.Manner)...)
		if n.Name == nil {
			return layout{head: "maintenance"}.with(options...)
		}
		return group("maintenance", n.Name, append([]part{{"takes", nodesOf(n.Takes)}}, options...)...)
	case *Detector:
		return group("detector", n.Name, option("heartbeat", n.Heartbeat), option("timeout", n.Timeout), option("over", n.Over))
	case *Store:
		word := ""
		if n.Fragments {
			word = "fragments"
		}
		return group("store", n.Name, option(word, n.Members), option("read", n.Read), option("write", n.Write))
	case *Cache:
		return group("cache", n.Name, option("", n.Members), option("hit", n.Hit), option("before", n.Before))
	case *CommonCause:
		if n.Among == nil {
			return layout{head: "common cause " + text(n.Share)}
		}
		return layout{head: "common cause " + text(n.Share) + " among", commas: true, parts: each(n.Among)}
	case *Shock:
		return layout{head: "shock"}.with(option("every", n.Every), option("at", n.At), part{"hits", nodesOf(n.Hits)},
			option("each", n.Each), option("repair", n.Repair))
	case *System:
		l := titled("system", n.Name, n.Title)
		l.head += "\t="
		return l.with(option("", n.Value), option("up at", n.UpAt), option("downtime costs", n.Costs))
	case *Let:
		l := titled("let", n.Name, n.Title)
		l.head += "\t="
		return l.with(option("", n.Value))
	case *Require:
		return requireLayout(n)
	case *Scenario:
		return body(layout{head: "scenario " + n.Title.Text}, each(n.Settings))
	case *Setting:
		return layout{head: text(n.Param) + "\t="}.with(option("", n.Value))
	case *Fails:
		head := "fails"
		if n.Label != nil {
			head += " " + n.Label.Text
		}
		return layout{head: strings.TrimSuffix(head+" "+string(n.Mode), " "), columns: true}.with(option("every", n.Every), option("at", n.At),
			option("detect", n.Detect), option("repair", n.Repair), option("resync", n.Resync), option("", n.Loses), option("to start", n.Start), option("", n.Running), option("", n.Shift))
	case *Running:
		return layout{head: "while running"}
	case *Shift:
		return layout{head: n.Word}.with(option("", n.Hours))
	case *Open:
		return layout{head: "hours"}.with(option("", n.Hours))
	case *Hours:
		return layout{head: n.Text}
	case *Date:
		return layout{head: n.Text}
	case *Errors:
		return layout{head: "errors"}.with(option("", n.Share))
	case *Inspections:
		return layout{}.with(option("every", n.Every), option("from", n.From))
	case *Availability:
		return layout{head: n.Kind + " " + text(n.Value), columns: true}.with(option("repair", n.Repair))
	case *NoDeploys:
		return layout{head: "no deploys"}
	case *NeverFails:
		return layout{head: "never fails"}
	case *Capacity:
		return layout{head: "capacity"}.with(option("", n.Rate))
	case *Costs:
		return layout{head: "costs"}.with(option("", n.Rate))
	case *DowntimeCosts:
		return layout{head: "downtime costs"}.with(option("", n.Rate))
	case *Runs:
		return layout{head: "runs"}.with(option("", n.Members), option("retry", n.Retry), option("detect", n.Detect), option("switch", n.Switch), option("hits", n.Hits))
	case *Deploys:
		head := "deploys "
		if n.Label != nil {
			head += n.Label.Text + " "
		}
		return layout{head: head + text(n.Rate)}.with(option("bad", n.Bad), option("detect", n.Detect),
			option("rollback", n.Rollback), option("hits", n.Hits), option("drops", n.Drops))
	case *Needs:
		return layout{head: "needs", commas: true, parts: each(n.Items)}
	case *Uses:
		return layout{head: "uses", commas: true, parts: each(n.Items)}
	case *Need:
		return layout{}.with(option("", n.X), option("via", n.Via), option("demand", n.Demand), option("detect", n.Detect), option("switch", n.Switch),
			option("hits", n.Hits), option("tolerates", n.Tolerates), option("", n.Optional))
	case *Optional:
		return layout{head: "optional"}
	case *RepairedBy:
		return layout{head: "crew"}.with(option("", n.Crew), option("", n.Size))
	case *AnswersIn:
		return layout{head: "answers in"}.with(option("", n.Law))
	case *Calls:
		return layout{head: "calls"}.with(option("", n.X), option("timeout", n.Timeout), option("retry", n.Retry), option("over", n.Over), option("tolerates", n.Tolerates), option("demand", n.Demand))
	case *UpAt:
		return layout{head: "up at"}.with(option("", n.Share))
	case *Demand:
		return layout{head: "demand"}.with(option("", n.Rate), option("", n.Hours), option("else", n.Else))
	case *Nodes:
		return layout{head: "nodes", commas: true, parts: each(n.Items)}
	case *Link:
		return layout{head: "link " + text(n.From) + " - " + text(n.To), columns: true, parts: each(n.Clauses)}
	case *Delay:
		return layout{head: "delay"}.with(option("", n.Law))
	case *Loss:
		return layout{head: "loss"}.with(option("", n.Share))
	case *Timing:
		return layout{head: "timing " + n.Model}.with(option("", n.Bound))
	case *Partition:
		return layout{head: "partition " + text(n.Node) + " from rest"}.with(option("every", n.Every), option("at", n.At), option("repair", n.Repair))
	case *Waiting:
		return layout{head: n.Mode}.with(option("", n.Rate))
	case *Loses:
		if n.Share == nil {
			return layout{head: "loses data"}
		}
		return layout{head: "loses " + text(n.Share) + " data"}
	case *Fenced:
		return layout{head: n.Word}
	case *Manner:
		return layout{head: n.Word}
	case *Together:
		if n.Count == nil {
			return layout{head: "all at a time"}
		}
		return layout{head: text(n.Count) + " at a time"}
	case *Returns:
		return layout{head: n.Word}
	}
	return layout{}
}

// requireLayout returns the layout of a requirement.
func requireLayout(n *Require) layout {
	subject := ""
	if n.Subject != nil {
		subject = text(n.Subject)
	}
	if m := n.Measure; m != nil {
		head := strings.TrimPrefix(subject+"."+m.Name.Text, ".")
		if m.At != nil {
			head += "(" + text(m.At) + ")"
		}
		if m.Against != nil {
			return layout{head: "require " + head + " " + m.Op + " " + text(m.Against)}
		}
		return layout{head: "require " + head + " " + m.Op + " " + text(m.Bound)}.with(option("in", m.Window), option("with", m.Confidence), option("counting outages over", m.Over))
	}
	s, words := n.Survives, []string{"require"}
	if subject != "" {
		words = append(words, subject)
	}
	words = append(words, "survives")
	if s.Any {
		words = append(words, "any")
	}
	if s.K != nil {
		words = append(words, text(s.K)+" of")
	}
	if s.What != nil {
		words = append(words, text(s.What))
	} else {
		words = append(words, s.Kind)
	}
	return layout{head: strings.Join(words, " ")}.with(part{"except", nodesOf(s.Except)})
}
