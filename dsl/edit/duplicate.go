package edit

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	"nines/dsl"
	"nines/dsl/syntax"
	"nines/model"
)

var errNoFiles = errors.New("other files are not read")

// A use is a place in a structure that names a component.
type use struct {
	name   syntax.Segment // the part of the reference that does
	listed bool           // it stands in a list of members, of which some are enough
	plain  bool           // it may give way to any structure
	aside  bool           // only the switch of a standby needs it
	node   bool           // it is a node of a network, which has to be a single part
	timed  bool           // somebody waits for its answer, and not for ever
}

// duplicate adds a redundant copy of a single component. A member of a group becomes an array. Otherwise `any of db x 2`
// replaces it, under a new name if it is used more than once; crews and shocks that name the component then apply to
// both. With a takeover time the two form a standby, provided that the component has a repair time and requests wait
// for it.
func (t *Text) duplicate(c *syntax.Component) []model.Edit {
	if t.Takeover != "" && slices.ContainsFunc(c.Clauses, hasRepairTime) {
		if edits := t.pairEdits(c, t.Takeover); t.Load(edits) != nil {
			return edits
		}
	}
	return t.pairEdits(c, "")
}

// hasRepairTime reports whether a clause tells how long a repair takes.
func hasRepairTime(c syntax.Clause) bool {
	switch c := c.(type) {
	case *syntax.Fails:
		return c.Repair != nil
	case *syntax.Availability:
		return c.Repair != nil
	}
	return false
}

func (t *Text) pairEdits(c *syntax.Component, takeover string) []model.Edit {
	name, _ := t.index().At(c.Pos.Filename, c.Name.Pos.Line, c.Name.Pos.Column)
	if name == nil {
		return nil
	}
	uses := t.uses(name)
	if !slices.ContainsFunc(uses, func(u use) bool { return !u.aside }) {
		takeover = ""
	}
	place := ""
	if c.Place != nil && c.Place.Path[len(c.Place.Path)-1].Index != nil { // both in the array that it is from
		last := c.Place.Path[len(c.Place.Path)-1]
		whole := t.text(c.Place)
		place = " in " + whole[:last.Pos.Offset-c.Place.Pos.Offset] + last.Text
	}
	pair := fmt.Sprintf("any of %s x 2%s", c.Name.Text, place)
	switch {
	case len(uses) == 0 || slices.ContainsFunc(uses, func(u use) bool { return u.node }):
		return nil
	case c.More == nil && !slices.ContainsFunc(uses, func(u use) bool { return !u.listed }):
		edits := insert(c.Name.EndPos, "[2]")
		if place != "" {
			edits = append(edits, model.Edit{At: c.Place.Span.ModelPos(), Text: strings.TrimPrefix(place, " in ")})
		}
		return edits
	case len(uses) == 1 && uses[0].plain && takeover == "":
		return []model.Edit{{At: uses[0].name.Span.ModelPos(), Text: pair}}
	}
	both := c.Name.Text + "-pair"
	declaration := "let %s = " + pair
	if takeover != "" {
		declaration = fmt.Sprintf("standby %%s { %s x 2%s hot switch %s }", c.Name.Text, place, takeover)
	} else if slices.ContainsFunc(uses, func(u use) bool { return u.timed }) { // a pool answers in the time of its members
		declaration = fmt.Sprintf("pool %%s { %s x 2%s retry 1 }", c.Name.Text, place)
	}
	for i := 2; t.index().Taken(name, both) != nil; i++ {
		both = fmt.Sprintf("%s-pair%d", c.Name.Text, i)
	}
	end := "\n"
	if bytes.Contains(t.files[c.Pos.Filename], []byte("\r\n")) {
		end = "\r\n"
	}
	edits := insert(c.Pos, fmt.Sprintf(declaration, both)+end+strings.Repeat(" ", c.Pos.Column-1))
	for _, u := range uses {
		at := u.name.Span.ModelPos()
		at.EndLine, at.EndColumn = at.Line, at.Column+len([]rune(u.name.Text)) // without the index
		edits = append(edits, model.Edit{At: at, Text: both})
	}
	return edits
}

// uses lists the places in structures that name a component by itself.
func (t *Text) uses(name *dsl.Name) []use {
	var uses []use
	seen := map[*syntax.Ref]use{} // references, by what is around them
	visit := func(x syntax.Expr) {
		mark := func(u use, list ...syntax.Expr) {
			for _, ref := range syntax.OfType[*syntax.Ref](list) {
				seen[ref] = u
			}
		}
		switch x := x.(type) {
		case *syntax.Members:
			mark(use{listed: x.Word != "all", plain: x.Word == "all"}, x.List...)
		case *syntax.Series:
			mark(use{plain: true}, x.Items...)
		case *syntax.Parallel:
			mark(use{plain: true}, x.Items...)
		case *syntax.Reaches:
			mark(use{node: true}, x.From, x.To)
		case *syntax.Ref:
			last := x.Path[len(x.Path)-1]
			found, _ := t.index().At(x.Pos.Filename, last.Pos.Line, last.Pos.Column)
			if found != name {
				return
			}
			u := seen[x]
			u.name, u.plain = last, u.plain && len(x.Path) == 1
			uses = append(uses, u)
		}
	}
	var statements func(list []syntax.Statement)
	statements = func(list []syntax.Statement) {
		for _, s := range list {
			switch s := s.(type) {
			case *syntax.Component:
				statements(s.Inside)
			case *syntax.Service:
				for _, c := range s.Clauses {
					switch c := c.(type) {
					case *syntax.Needs:
						for _, n := range c.Items {
							if ref, ok := n.X.(*syntax.Ref); ok {
								seen[ref] = use{plain: n.Via == nil}
							}
						}
					case *syntax.Calls:
						if ref, ok := c.X.(*syntax.Ref); ok {
							seen[ref] = use{timed: c.Timeout != nil}
						}
					}
				}
			case *syntax.Standby:
				for _, ref := range syntax.OfType[*syntax.Ref](s.Needs) {
					seen[ref] = use{plain: true, aside: true}
				}
			case *syntax.System:
				if ref, ok := s.Value.(*syntax.Ref); ok {
					seen[ref] = use{plain: true}
				}
			}
			syntax.Structures(s, visit)
		}
	}
	for _, file := range t.trees {
		statements(file.Statements)
	}
	return uses
}
