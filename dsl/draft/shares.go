package draft

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model/encoding/topology"
)

// This file handles the shares of requests that traces give for their calls.

// sampleQuestion is asked once about all shares from traces.
var sampleQuestion = canWait(topology.Assume("", "the traces are a fair sample of the requests of users",
	"correct the share after each dependency. Sampling can bias it."))

// isPartial reports whether only some of the caller's requests need the callee.
func isPartial(c topology.Call) bool { return c.Hits > 0 && c.Hits < 1 }

// hasCall reports whether any call in t passes a test.
func hasCall(t *topology.Topology, test func(topology.Call) bool) bool {
	return slices.ContainsFunc(t.Services, func(s topology.Service) bool { return slices.ContainsFunc(s.Calls, test) })
}

// hasTracedShares reports whether t comes from traces that show how many requests make a call.
func hasTracedShares(t *topology.Topology) bool {
	return !t.Monitored && hasCall(t, func(c topology.Call) bool { return c.Hits > 0 })
}

// hasObservedShares reports whether a model may have shares from earlier traces.
func hasObservedShares(text []byte) bool { return bytes.Contains(text, []byte("["+tagObserved+": ")) }

// isRefuted reports whether a clause has a share from the very calls that c counts, although they are too few requests to
// give one. Earlier releases took probes and repeated calls for requests.
func (u *update) isRefuted(clause syntax.Clause, c *topology.Call) bool {
	comments := u.commentsAfter(clause.Extent().EndPos.Offset)
	if c.Hits > 0 || c.Seen == 0 || callKeyword(c) != "needs" || len(comments) == 0 {
		return false
	}
	m := leadingMarker(comments[0].Text)
	counts := countsPattern.FindString(textAfterMarker(comments[0].Text))
	return m.tag == tagObserved && m.value != "" && counts == textAfterMarker(callComment(c))
}

// countsPattern matches what callComment writes after its marker.
var countsPattern = regexp.MustCompile(`^ ([\d.]+ % of (\d+|the) calls? failed|\d+ calls?( through other services)?)`)

// replaceKeepingRemark is like replaceClause, but keeps the text that the user has added to a comment from traces.
func (u *update) replaceKeepingRemark(clause syntax.Node, lines string) {
	if u.markerAfter(clause).tag == tagObserved {
		text := textAfterMarker(u.commentsAfter(clause.Extent().EndPos.Offset)[0].Text)
		remark := countsPattern.ReplaceAllString(text, "")
		mayBeEvidence := remark == text && (u.topology.Monitored || bytes.Contains(u.text, []byte(originMarker.String())))
		switch {
		case mayBeEvidence || strings.TrimSpace(remark) == "" || strings.Contains(lines+"\n", text+"\n"):
		case strings.Contains(lines[strings.LastIndexByte(lines, '\n')+1:], "#") && !u.topology.Monitored:
			lines += remark
		default:
			lines = strings.TrimSpace("# " + strings.TrimLeft(remark, " .,;:#") + "\n" + lines)
		}
	}
	u.replaceClause(clause, lines)
}

// keepEntries returns t with the entry services that the model has from earlier traces, in which they may have got only
// probes. Like a call, a rare user may be missing from the traces.
func (u *update) keepEntries(t *topology.Topology) *topology.Topology {
	if t.Monitored || t.Platform != topology.Unknown || !u.record.exists() {
		return t
	}
	public := u.markedNames(tagPublic)
	t = renameCallees(t, nil)
	names := namesOf(t.Services)
	for i := range t.Services {
		if s := &t.Services[i]; s.Entry == "" && slices.Contains(public, names[s.Name]) {
			s.Entry = "earlier calls"
		}
	}
	return t
}

// hadShares reports whether the last import of these files asked the sampleQuestion.
func (u *update) hadShares() bool {
	return u.record.exists() && slices.Contains(u.record.notes, noteKey(new(outline).noteFor(sampleQuestion)))
}

// keepsShares reports whether the model has a share from earlier traces that no mix or call of t is going to replace.
func (u *update) keepsShares(t *topology.Topology) bool {
	names := namesOf(t.Services)
	isCounted := map[callPair]bool{}
	for _, s := range t.Services {
		for _, c := range s.Calls {
			isCounted[callPair{caller: names[s.Name], callee: names[c.To]}] = c.Hits > 0
		}
	}
	for name := range u.record.services {
		if b := u.find(name); b == nil || b.keyword != "service" {
			continue
		}
		for _, needs := range u.needsOf(name) {
			m := u.markerAfter(needs)
			if m.tag != tagObserved || m.value == "" {
				continue
			}
			if !u.isUneditedMix(needs) {
				return true
			}
			for to := range u.sharesIn(needs) {
				if !isCounted[callPair{caller: name, callee: to}] {
					return true
				}
			}
		}
	}
	return false
}

// withSampleQuestion returns t with the sampleQuestion, if a share from traces lowers the downtime.
func (u *update) withSampleQuestion(t *topology.Topology) *topology.Topology {
	if t.Monitored || !hasCall(t, isPartial) && !(u.hadShares() && u.keepsShares(t)) {
		return t
	}
	asking := *t
	asking.Questions = append(slices.Clip(t.Questions), sampleQuestion)
	return &asking
}

// allRequestsComment is in the header of a model whose files do not show how many requests make each call.
const allRequestsComment = "# The draft assumes that every request needs every dependency. If only some do, add `hits 10%`.\n"
