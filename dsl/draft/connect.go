package draft

import (
	"bytes"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model/encoding/topology"
)

// writableCalls returns the calls that can be written as needs in a domain, and reports the others.
func (u *update) writableCalls(name string, around *block, calls []*topology.Call) []*topology.Call {
	return slices.DeleteFunc(calls, func(c *topology.Call) bool {
		to := u.nameOf(c.To)
		if u.reachable(to, around) {
			return false
		}
		u.report("%[1]s now calls %[2]s, but %[2]s is not declared where %[1]s can refer to it. Add the dependency by hand.",
			name, to)
		return true
	})
}

// connect adds calls to a service.
func (u *update) connect(b *block, calls []*topology.Call) {
	if len(calls) == 0 {
		return
	}
	u.connected = true
	var apart []*topology.Call // of those that have clauses of their own
	list, plain := u.plainNeeds(b.statement.(*syntax.Service)), ""
	for _, c := range calls {
		at := b.statement.Extent()
		for _, comment := range u.commentsIn(at.Pos.Offset, at.EndPos.Offset) {
			if m := leadingMarker(comment.Text); m.tag == tagNotModeled && namesService(m.value, c.To) {
				u.remove(comment)
			}
		}
		u.report("Added `%s %s` to %s.", verb(c), u.nameOf(c.To), b.name)
		if list != nil && verb(c) == "needs" && note(c) == "" {
			plain += ", " + u.nameOf(c.To)
		} else {
			apart = append(apart, c)
		}
	}
	if plain != "" {
		u.edits = append(u.edits, edit{list.EndPos.Offset, list.EndPos.Offset, plain})
	}
	u.append(b, u.connections(apart))
}

// namesService reports whether a host is the name of a service, with or without a namespace.
func namesService(host, service string) bool {
	name, _, _ := strings.Cut(host, ".")
	return host == service || name == service && !isExternalHost(host)
}

// append adds clauses to a service, a line each.
func (u *update) append(b *block, list string) {
	end := b.statement.Extent().EndPos.Offset - len("}")
	begin := u.lineStart(end)
	alone := len(bytes.TrimSpace(u.text[begin:end])) == 0
	indent := "  "
	if alone {
		indent += string(u.text[begin:end])
	}
	clauses := ""
	for line := range strings.Lines(list) {
		clauses += indent + line
	}
	if clauses == "" {
		return
	}
	if alone {
		end = begin
	} else {
		clauses = "\n" + clauses
		brace := end + len("}")
		behind := u.commentsIn(brace, u.lineEnd(brace))
		if u.lineStart(b.statement.Extent().Pos.Offset) == begin && len(behind) == 1 && !u.removed[behind[0]] { // it stays with its line
			clauses = "  " + behind[0].Text + clauses
			u.remove(behind[0])
		}
	}
	u.edits = append(u.edits, edit{end, end, clauses})
}

// updateUnknownCalls updates the comment about services with unknown calls, if it is still there, and removes it when none are
// left.
func (u *update) updateUnknownCalls() {
	now := u.unconnected()
	for _, c := range u.file.Comments {
		switch {
		case leadingMarker(c.Text).tag != tagUnknownCalls || leadingMarker(c.Text) == leadingMarker(now):
		case now == "":
			u.remove(c)
		default:
			u.replace(c, now)
		}
	}
}

// plainNeeds returns the last list of services that one needs, nil if there is none to be continued: a comment
// behind it may be about what stands in it alone.
func (u *update) plainNeeds(s *syntax.Service) *syntax.Needs {
	var last *syntax.Needs
	for _, c := range s.Clauses {
		needs, ok := c.(*syntax.Needs)
		if !ok || len(u.commentsIn(needs.Pos.Offset, u.lineEnd(needs.EndPos.Offset))) > 0 {
			continue
		}
		if !slices.ContainsFunc(needs.Items, func(n *syntax.Need) bool {
			_, plain := n.X.(*syntax.Ref)
			return !plain || n.Via != nil || n.Demand != nil
		}) {
			last = needs
		}
	}
	return last
}

// reportRemoved reports the services and calls that are no longer in the files.
func (u *update) reportRemoved() {
	if u.topology.Platform == topology.Unknown {
		return // that nobody was seen to call it does not mean that nobody does
	}
	now := map[string]map[string]bool{} // the calls of each service
	for _, s := range u.topology.Services {
		calls := map[string]bool{}
		for _, c := range s.Calls {
			calls[u.nameOf(c.To)] = true
		}
		now[u.nameOf(s.Name)] = calls
	}
	for _, was := range u.record.order {
		b := u.find(was.name)
		if b == nil {
			continue
		}
		if now[was.name] == nil {
			u.report("%s is no longer in %s. Delete it from the model if it is gone for good.",
				was.name, u.topology.Source())
			continue
		}
		for _, to := range was.calls {
			switch {
			case now[was.name][to] || !b.words[to] || u.seen[[2]string{was.name, to}]:
			case u.disconnect(b, to):
				u.report("Removed `needs %s` from %s.", to, was.name)
			default:
				u.report("%s no longer calls %s, but the model still has this dependency. Remove it by hand.", was.name, to)
			}
		}
	}
}

// disconnect takes back a call that an earlier update, or the first draft, wrote: one that stands by itself in a list.
func (u *update) disconnect(b *block, to string) bool {
	service, ok := b.statement.(*syntax.Service)
	if !ok {
		return false
	}
	for _, needs := range syntax.OfType[*syntax.Needs](service.Clauses) {
		items := needs.Items
		for i, n := range items {
			ref, plain := n.X.(*syntax.Ref)
			if !plain || u.cut(ref) != to || n.Via != nil || n.Demand != nil {
				continue
			}
			from, end := n.Pos.Offset, n.EndPos.Offset
			more := slices.IndexFunc(u.edits, func(e edit) bool { return e.from == end && e.to == end && strings.HasPrefix(e.text, ", ") })
			switch {
			case len(items) == 1 && more >= 0: // others take its place
				u.edits[more] = edit{from, end, strings.TrimPrefix(u.edits[more].text, ", ")}
				return true
			case len(items) == 1:
				from, end = needs.Pos.Offset, needs.EndPos.Offset
				begin, line := u.lineStart(from), u.lineEnd(end)
				if comments := u.commentsIn(end, line); len(comments) > 0 {
					if tag := leadingMarker(comments[0].Text).tag; tag != tagUnconfirmed && tag != tagObserved {
						return false // the comment is the user's
					}
					u.removed[comments[0]] = true
					end = line
				}
				if len(bytes.TrimSpace(u.text[begin:from])) == 0 && len(bytes.TrimSpace(u.text[end:line])) == 0 {
					from, end = begin, min(line+1, len(u.text))
				}
			case i == 0:
				end = items[1].Pos.Offset
			default:
				from = items[i-1].EndPos.Offset
			}
			if slices.ContainsFunc(u.edits, func(e edit) bool { return e.from < end && from < e.to || from < e.from && e.from < end }) {
				return false // something else is written there
			}
			u.edits = append(u.edits, edit{from, end, ""})
			return true
		}
	}
	return false
}
