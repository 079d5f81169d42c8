package syntax

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"github.com/alecthomas/participle/v2/lexer"
)

// A layout describes how to print a statement or clause: a fixed head, followed by parts.
type layout struct {
	head    string // the leading text, such as "component db"; a tab marks a column
	name    *Name  // the name that the head declares, or nil
	body    bool   // the parts are enclosed in braces
	clauses bool   // the parts are clauses, so the body is printed on one line only if it has at most one
	nested  bool   // the parts include statements, so the body is never printed on one line
	commas  bool   // the parts are separated by commas
	columns bool   // the parts can be aligned with the parts on neighboring lines
	parts   []part
	words   []lexer.Token // if not nil, the original tokens of the whole node, which replace the parts
}

// A part is an option, a list item or a clause within a layout. It is printed as an optional keyword
// followed by nodes separated by commas.
type part struct {
	word  string
	nodes []Node
}

// end returns the source position at which the last node of the part q ends. q must have a node.
func (q part) end() Position { return q.nodes[len(q.nodes)-1].Extent().EndPos }

// alignmentKinds classifies a layout that is printed on one line, to decide which neighbors it is aligned with.
// Neighboring lines with the same kind have their first column aligned. If inner is also the same, their other columns
// are aligned too. An empty string means no alignment.
//
// For example, "component db { fails every 90d }" has the kind "{" and the inner "fails". The line "param n = 3" has
// the kind "param" and no inner.
func (l layout) alignmentKinds() (kind, inner string) {
	word, _, _ := strings.Cut(l.head, " ")
	switch {
	case l.body && l.clauses && len(l.parts) == 1: // "component db { fails every 90d repair 1h }"
		if inside := layoutOf(l.parts[0].nodes[0]); inside.columns {
			inner, _ = inside.alignmentKinds()
		}
		return "{", inner
	case l.body:
		return "{", ""
	case l.columns:
		return word, word
	case strings.Contains(word, "\t"): // a setting, such as "replicas = 5"
		return "=", ""
	case strings.Contains(l.head, "\t"): // a declaration with "=", such as "param replicas = 3"
		return word, ""
	}
	return "", ""
}

// nodesOf converts a slice of a specific node type to a []Node.
func nodesOf[N Node](list []N) []Node {
	nodes := make([]Node, len(list))
	for i, n := range list {
		nodes[i] = n
	}
	return nodes
}

// partsOf returns one part, without a keyword, for each node in list.
func partsOf[N Node](list []N) []part {
	parts := make([]part, len(list))
	for i, n := range list {
		parts[i].nodes = []Node{n}
	}
	return parts
}

// option returns the part that prints word followed by n. If n is nil, it returns an empty part, which
// layout.with omits.
func option(word string, n Node) part {
	if n == nil || reflect.ValueOf(n).IsNil() {
		return part{}
	}
	return part{word: word, nodes: []Node{n}}
}

// with returns l with the given parts appended in source order. Empty parts are omitted.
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

// Declares returns the standard keyword of a statement, and the name that the statement declares. The
// name is nil if it declares none.
func Declares(s Statement) (keyword string, name *Name) {
	l := canonicalLayout(s)
	keyword, _, _ = strings.Cut(l.head, " ")
	return keyword, l.name
}

// layoutOf returns how to print a statement, a clause, a setting or a dependency: its leading text, followed by its
// options or clauses. If the node was written with synonyms, the layout keeps the original wording.
func layoutOf(n Node) layout {
	l := canonicalLayout(n)
	if t, ok := n.(worded); ok && t.original().words != nil {
		l = l.withOriginalWords(t.original().words)
	}
	return l
}

// withOriginalWords returns a layout that prints the given source tokens instead of the standard
// wording. If l has a body of clauses, the tokens replace only its head. Otherwise they replace the whole node.
func (l layout) withOriginalWords(words []lexer.Token) layout {
	if l.clauses {
		l.head = joinTokens(words, nil)
		return l
	}
	var columnStarts []int // source offsets of the tokens that start a column
	if l.columns {
		for _, p := range l.parts {
			at := p.nodes[0].Extent().Pos.Offset
			// words[i] is the first token of the part's value.
			i := slices.IndexFunc(words, func(t lexer.Token) bool { return t.Pos.Offset >= at })
			// A frequency such as "twice a year" is typed without a keyword.
			if i > 0 && p.word != "" && words[i].Value != "twice" {
				i-- // the column starts at the keyword before the node
			}
			if i > 0 { // the first token of the line needs no tab
				columnStarts = append(columnStarts, words[i].Pos.Offset)
			}
		}
	}
	return layout{head: joinTokens(words, columnStarts), name: l.name, columns: l.columns, words: words}
}

// joinTokens returns the tokens as one line of text. It puts one space wherever the source has any,
// except before a comma. It puts a tab before each token whose source offset is in columnStarts.
func joinTokens(words []lexer.Token, columnStarts []int) string {
	var text strings.Builder
	for i, t := range words {
		if i > 0 {
			spaceInSource := extent(words[i-1]).EndPos.Offset < t.Pos.Offset
			if slices.Contains(columnStarts, t.Pos.Offset) {
				text.WriteByte('\t')
			} else if spaceInSource && t.Value != "," {
				text.WriteByte(' ')
			}
		}
		text.WriteString(t.Value)
	}
	return text.String()
}

// declarationLayout returns a layout whose head is a keyword, a name and a title. The title may be nil.
func declarationLayout(keyword string, name *Name, title *String) layout {
	l := layout{head: keyword + " " + name.Text, name: name}
	if title != nil {
		l.head += " " + title.Text
	}
	return l
}

// groupLayout returns the layout of a statement of the form "keyword name { options }".
func groupLayout(keyword string, name *Name, options ...part) layout {
	l := declarationLayout(keyword, name, nil).with(options...)
	l.body = true
	return l
}

// withClauses returns l with a body in braces that consists of the given clauses.
func (l layout) withClauses(clauses []part) layout {
	l.body = true
	l.clauses = true
	l.parts = clauses
	return l
}

// canonicalLayout returns the layout of a statement, clause or option in the standard wording, without
// synonyms. It returns the zero layout for an expression.
func canonicalLayout(n Node) layout {
	switch n := n.(type) {
	case *Model:
		return layout{head: "model"}.with(option("", n.Title))
	case *Mission:
		return layout{head: "mission"}.with(option("", n.Horizon))
	case *Currency:
		return layout{head: "currency"}.with(option("", n.Code))
	case *Param:
		l := declarationLayout("param", n.Name, nil)
		l.head += "\t="
		return l.with(option("", n.Value), option("", n.Range))
	case *Component:
		return componentLayout(n)
	case *Use:
		l := layout{head: "use " + text(n.File) + " as " + n.Name.Text, name: n.Name}
		if n.Size != nil {
			l.head += "[" + text(n.Size) + "]"
		}
		if n.Place != nil {
			l.head += " in " + text(n.Place)
		}
		if n.Settings != nil {
			l = l.withClauses(partsOf(n.Settings))
		}
		return l
	case *Set:
		l := layoutOf(n.Setting) // "name = value"
		l.head = "set " + l.head
		return l
	case *Service:
		l := declarationLayout("service", n.Name, n.Title)
		if n.Place != nil {
			l.head += " in " + text(n.Place)
		}
		if n.Like != nil {
			l.head += " like " + text(n.Like)
			if n.Clauses == nil && n.Inside == nil { // "service b like a" needs no braces
				return l
			}
		}
		// with puts the clauses and the nested statements back in source order.
		l = l.withClauses(nil).with(append(partsOf(n.Clauses), partsOf(n.Inside)...)...)
		l.nested = n.Inside != nil
		return l
	case *Network:
		return declarationLayout("network", n.Name, nil).withClauses(partsOf(n.Clauses))
	case *Pool:
		parts := append(partsOf(n.Clauses), option("", n.Members), option("retry", n.Retry))
		return groupLayout("pool", n.Name, append(parts, n.Balancing().parts()...)...)
	case *Quorum:
		parts := append(partsOf(n.Clauses), option("", n.Members), option("elect", n.Elect), option("over", n.Over))
		return groupLayout("quorum", n.Name, parts...)
	case *Vote:
		return groupLayout("vote", n.Name, option("", n.Members))
	case *BFT:
		return groupLayout("bft", n.Name, option("", n.Members))
	case *Standby:
		parts := append(partsOf(n.Clauses),
			option("", n.Members),
			option("", n.Waiting),
			option("", n.Check),
			option("detect", n.Detect),
			option("switch", n.Switch),
			option("succeeds", n.Succeeds),
			option("else", n.Else),
			option("", n.Fenced),
			part{word: "needs", nodes: nodesOf(n.Needs)},
			option("", n.Returns),
			option("", n.Serves),
		)
		return groupLayout("standby", n.Name, parts...)
	case *GroupClause:
		if n.Clause != nil {
			return layoutOf(n.Clause)
		}
		// The other form gives the share of failovers that fail, as in "fails 2% repair 30m".
		return layout{head: "fails " + text(n.Share)}.with(option("repair", n.Repair))
	case *Crew:
		l := groupLayout("crew", n.Name,
			part{word: "repairs", nodes: nodesOf(n.Repairs)},
			option("costs", n.Costs),
			option("", n.Shift),
			option("travel", n.Travel),
		)
		l.head += " x " + text(n.Size)
		l.body = l.parts != nil
		return l
	case *Maintenance:
		options := []part{
			option("every", n.Every),
			option("from", n.From),
			option("for", n.For),
			option("drops", n.Drops),
			option("", n.On),
			option("", n.Together),
		}
		options = append(options, partsOf(n.Manner)...)
		if n.Name == nil { // a clause, not a statement
			return layout{head: "maintenance"}.with(options...)
		}
		takes := part{word: "takes", nodes: nodesOf(n.Takes)}
		return groupLayout("maintenance", n.Name, append([]part{takes}, options...)...)
	case *Detector:
		return groupLayout("detector", n.Name,
			option("heartbeat", n.Heartbeat), option("timeout", n.Timeout), option("over", n.Over))
	case *Store:
		word := ""
		if n.Fragments {
			word = "fragments"
		}
		return groupLayout("store", n.Name, option(word, n.Members), option("read", n.Read), option("write", n.Write))
	case *Cache:
		return groupLayout("cache", n.Name, option("", n.Members), option("hit", n.Hit), option("before", n.Before))
	case *CommonCause:
		if n.Among == nil {
			return layout{head: "common cause " + text(n.Share)}
		}
		return layout{head: "common cause " + text(n.Share) + " among", commas: true, parts: partsOf(n.Among)}
	case *Shock:
		return layout{head: "shock"}.with(
			option("every", n.Every),
			option("at", n.At),
			part{word: "hits", nodes: nodesOf(n.Hits)},
			option("each", n.Each),
			option("repair", n.Repair),
		)
	case *System:
		l := declarationLayout("system", n.Name, n.Title)
		l.head += "\t="
		return l.with(option("", n.Value), option("up at", n.UpAt), option("downtime costs", n.Costs))
	case *Let:
		l := declarationLayout("let", n.Name, n.Title)
		l.head += "\t="
		return l.with(option("", n.Value))
	case *Require:
		return requireLayout(n)
	case *Scenario:
		return layout{head: "scenario " + n.Title.Text}.withClauses(partsOf(n.Settings))
	case *Setting:
		return layout{head: text(n.Param) + "\t="}.with(option("", n.Value))
	case *HealthCheck:
		return layout{head: "health check"}.with(
			option("every", n.Every),
			option("timeout", n.Timeout),
			option("fall", n.Fall),
			option("rise", n.Rise),
		)
	case *Fails:
		if n.Mode == Hang {
			return layout{head: "hangs", columns: true}.with(
				option("every", n.Every),
				option("at", n.At),
				option("for", n.Repair),
				option("", n.Running),
			)
		}
		head := "fails"
		if n.Label != nil {
			head += " " + n.Label.Text
		}
		return layout{head: strings.TrimSuffix(head+" "+string(n.Mode), " "), columns: true}.with(
			option("every", n.Every),
			option("at", n.At),
			option("detect", n.Detect),
			option("repair", n.Repair),
			option("resync", n.Resync),
			option("", n.Loses),
			option("to start", n.Start),
			option("", n.Running),
			option("", n.Shift),
		)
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
		parts := []part{
			option("", n.Members),
			option("retry", n.Retry),
			option("detect", n.Detect),
			option("switch", n.Switch),
			option("hits", n.Hits),
			option("tolerates", n.Tolerates),
		}
		return layout{head: "runs"}.with(append(parts, n.Balancing().parts()...)...)
	case *Deploys:
		head := "deploys "
		if n.Label != nil {
			head += n.Label.Text + " "
		}
		return layout{head: head + text(n.Rate)}.with(
			option("bad", n.Bad),
			option("detect", n.Detect),
			option("rollback", n.Rollback),
			option("hits", n.Hits),
			option("drops", n.Drops),
			option("downtime", n.Downtime),
		)
	case *Replicas:
		return layout{head: n.Word}.with(option("", n.Count))
	case *Needs:
		return layout{head: "needs", commas: true, parts: partsOf(n.Items)}
	case *Uses:
		return layout{head: "uses", commas: true, parts: partsOf(n.Items)}
	case *Need:
		return layout{}.with(
			option("", n.X),
			option("via", n.Via),
			option("demand", n.Demand),
			option("detect", n.Detect),
			option("switch", n.Switch),
			option("hits", n.Hits),
			option("tolerates", n.Tolerates),
			option("recovers in", n.Recovers),
			option("", n.ToStart),
			option("", n.Optional),
		)
	case *ToStart:
		return layout{head: "to start"}
	case *ColdStart:
		return layout{head: "cold start"}.with(option("", n.Takes))
	case *Optional:
		return layout{head: "optional"}
	case *RepairedBy:
		return layout{head: "crew"}.with(option("", n.Crew), option("", n.Size))
	case *AnswersIn:
		return layout{head: "answers in"}.with(option("", n.Law))
	case *Calls:
		return layout{head: "calls"}.with(
			option("", n.X),
			option("timeout", n.Timeout),
			option("retry", n.Retry),
			option("over", n.Over),
			option("tolerates", n.Tolerates),
			option("demand", n.Demand),
		)
	case *UpAt:
		return layout{head: "up at"}.with(option("", n.Share))
	case *Demand:
		return layout{head: "demand"}.with(option("", n.Rate), option("", n.Hours), option("else", n.Else))
	case *Priority:
		return layout{head: "priority " + n.Level}
	case *Nodes:
		return layout{head: "nodes", commas: true, parts: partsOf(n.Items)}
	case *Link:
		return layout{head: "link " + text(n.From) + " - " + text(n.To), columns: true, parts: partsOf(n.Clauses)}
	case *Delay:
		return layout{head: "delay"}.with(option("", n.Law))
	case *Loss:
		return layout{head: "loss"}.with(option("", n.Share))
	case *Timing:
		return layout{head: "timing " + n.Model}.with(option("", n.Bound))
	case *Partition:
		return layout{head: "partition " + text(n.Node) + " from rest"}.with(
			option("every", n.Every),
			option("at", n.At),
			option("repair", n.Repair),
		)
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
	case *Serves:
		return layout{head: "serves " + text(n.Share) + " for " + text(n.For)}
	case *Returns:
		return layout{head: n.Word}
	}
	return layout{}
}

// componentLayout returns the layout of a component or domain: the text before the brace, and then its body.
func componentLayout(n *Component) layout {
	l := declarationLayout(n.Kind, n.Name, nil)
	for _, more := range n.More { // "component a, b"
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
	parts := append(partsOf(n.Clauses), partsOf(n.Inside)...)
	// with puts the clauses and the nested statements back in source order.
	l = l.withClauses(nil).with(parts...)
	l.nested = n.Inside != nil
	return l
}

// requireLayout returns the layout of a requirement in its standard form: either a comparison with its options, as in
// "require shop.availability >= 99.9% in 30d", or "require shop survives ..." with its exceptions.
func requireLayout(n *Require) layout {
	subject := ""
	if n.Subject != nil {
		subject = text(n.Subject)
	}
	if m := n.Measure; m != nil {
		head := strings.TrimPrefix(subject+"."+m.Name.Text, ".") // no dot without a subject
		if m.At != nil {
			head += "(" + text(m.At) + ")"
		}
		if m.Against != nil { // the bound is another measure, such as "db.availability"
			return layout{head: "require " + head + " " + m.Op + " " + text(m.Against)}
		}
		return layout{head: "require " + head + " " + m.Op + " " + text(m.Bound)}.with(
			option("in", m.Window),
			option("with", m.Confidence),
			option("counting outages over", m.Over),
		)
	}
	s := n.Survives
	words := []string{"require"}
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
	return layout{head: strings.Join(words, " ")}.with(part{word: "except", nodes: nodesOf(s.Except)})
}
