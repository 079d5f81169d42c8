package syntax

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"github.com/alecthomas/participle/v2/lexer"
)

// exclusive maps the keywords of which one at most can be given to one of them.
var exclusive = map[string]string{"at": "every", "warm": "hot", "cold": "hot", "oncall": "during"}

// example returns an example of the kind of n, "" for none, and the options that
// n must have.
func example(n Node) (required, text string) {
	switch n := n.(type) {
	case *Fails:
		if n.Start != nil {
			return "", "fails to start 2%"
		}
		return "every", "fails every 90d repair 4h"
	case *Partition:
		return "every", "partition a from rest every 1y repair 2h"
	case *Shock:
		return "every hits each", "shock every 2y hits a, b each 10% repair 4h"
	case *Deploys:
		if n.Drops != nil && n.Bad == nil && n.Detect == nil && n.Rollback == nil && n.Hits == nil {
			return "", "deploys 5/w drops 3s"
		}
		return "bad detect rollback", "deploys 5/w bad 2% detect 4m rollback 6m"
	case *Maintenance:
		return "every for", "maintenance patches { takes a, b every 1mo for 10m }"
	case *Detector:
		return "heartbeat timeout over", "detector hb { heartbeat 1s timeout 5s over wan }"
	case *Store:
		if n.Fragments {
			return "", "store s { fragments 4 of disk x 6 }"
		}
		return "read write", "store s { disk x 3 read 1 write 2 }"
	case *Cache:
		return "hit before", "cache c { redis x 1 hit 90% before db }"
	case *Standby:
		return "", "standby s { pg x 2 hot detect 10s switch 20s }"
	case *Quorum:
		return "", "quorum q { node x 3 elect 5s }"
	case *Pool:
		return "", "pool p { 2 of pod x 3 retry 1 }"
	case *Crew:
		return "", "crew ops x 1 { repairs a, b }"
	case *Service:
		return "", "service s { needs a, b }"
	case *Require:
		return "", "require s.availability >= 99.9%"
	case *Use:
		return "", "use ... as payments"
	}
	return "", ""
}

// checkOptions reports the options of n, read since a place, that are given
// twice, exclude each other, or are missing.
//
// The grammar keeps the last of two equal options and forgets the first. What
// tells is the tokens: every word that belongs to no child of n is a keyword, and
// no keyword stands twice.
func (p *parser) checkOptions(n Node, start lexer.Checkpoint) {
	nodes := []Node{n}
	if m, ok := n.(*Maintenance); ok && m.Name == nil {
		if m.Every == nil || m.For == nil {
			e := problem(extent(lexer.Token{Value: "maintenance", Pos: m.Pos}), codeMissing, "%s without how often and how long", quote("maintenance"))
			e.Help = "for example: maintenance every 30d for 20m"
			p.fail(*e)
		}
		return
	}
	switch n := n.(type) {
	case *Needs:
		nodes = nodesOf(n.Items)
	case *Uses:
		nodes = nodesOf(n.Items)
	case *Standby, *Quorum, *Calls, *Fails, *Partition, *Shock, *Deploys, *Maintenance, *Detector, *Store, *Cache:
	default:
		return
	}
	required, example := example(n)
	tokens := p.since(start)
	var given map[string]lexer.Token
	for _, n := range nodes {
		given = map[string]lexer.Token{}
		at, inner := n.Extent(), children(n)
		slices.SortFunc(inner, func(a, b Node) int { return cmp.Compare(a.Extent().Pos.Offset, b.Extent().Pos.Offset) })
		for ; len(tokens) > 0 && tokens[0].Pos.Offset < at.EndPos.Offset; tokens = tokens[1:] {
			t := tokens[0]
			for len(inner) > 0 && inner[0].Extent().EndPos.Offset <= t.Pos.Offset {
				inner = inner[1:]
			}
			if t.Type != nameToken || t.Pos.Offset < at.Pos.Offset || len(inner) > 0 && within(t, inner[0]) {
				continue
			}
			keyword := cmp.Or(exclusive[t.Value], t.Value)
			before, twice := given[keyword]
			if given[keyword] = t; !twice {
				continue
			}
			e := problem(extent(t), codeRepeated, "%s after %s, expected one of them", quote(t.Value), quote(before.Value))
			if t.Value == before.Value {
				e.Message = quote(t.Value) + " given twice, expected once"
			}
			first := extent(before)
			e.Other = &Place{first.Pos, first.EndPos, "first given here"}
			p.fail(*e)
		}
	}
	// What may be missing is not reported before a token that fits nowhere.
	if t := p.lex.Peek(); t.Value != "}" && !t.EOF() && (t.Type != nameToken || !isStatement(t.Value) && !clauseStarts[t.Value]) {
		return
	}
	var missing []string
	for keyword := range strings.FieldsSeq(required) {
		if _, ok := given[keyword]; !ok {
			missing = append(missing, map[bool]string{true: `"every" or "at"`, false: quote(keyword)}[keyword == "every"])
		}
	}
	if missing != nil {
		word, _, _ := strings.Cut(example, " ")
		e := problem(extent(lexer.Token{Value: word, Pos: n.Extent().Pos}), codeMissing, "%s without %s", quote(word), strings.Join(missing, " and "))
		e.Help = "for example: " + example
		p.fail(*e)
	}
}

// within reports whether t is a token of the child c and not its keyword.
func within(t lexer.Token, c Node) bool {
	from := c.Extent().Pos.Offset
	switch c.(type) {
	case *Loses, *Waiting, *Fenced, *Manner, *Returns, *Running, *Shift:
		return from < t.Pos.Offset
	}
	return from <= t.Pos.Offset
}

// children returns the nodes in the fields of n: those of some types, if any are given.
func children(n Node, of ...reflect.Type) []Node {
	var nodes []Node
	add := func(v reflect.Value) {
		if v.Kind() == reflect.Struct {
			v = v.Addr()
		}
		if !v.IsNil() {
			nodes = append(nodes, v.Interface().(Node))
		}
	}
	v := reflect.ValueOf(n).Elem()
	for i := range v.NumField() {
		switch f := v.Field(i); {
		case of != nil && !slices.Contains(of, f.Type()):
		case f.Kind() == reflect.Pointer || f.Kind() == reflect.Interface:
			add(f)
		case f.Kind() == reflect.Slice:
			for k := range f.Len() {
				add(f.Index(k))
			}
		}
	}
	return nodes
}
