package summary

import (
	"cmp"
	"strings"

	"nines/model"
)

// titled is like Names.Label, for the sentences on a failover. Stored results contain them, so the wording is fixed.
func titled(name, title string) string {
	if title != "" && model.Unindexed(name) != name {
		return title + " (" + name + ")"
	}
	return cmp.Or(title, name)
}

// namesFailover reports whether the title of a standby is like "Region failover". A sentence about its failover then
// avoids repeating that word.
func namesFailover(title string) bool { return strings.Contains(strings.ToLower(title), "failover") }

// failoverEnd completes the word "until" with the end of a failover. It is the same for all members that requests leave.
func (n *Names) failoverEnd(f *model.Failover) string {
	switch {
	case withoutRoute(f.Name) != f.Name:
		return "requests have moved elsewhere"
	case namesFailover(f.Title):
		return n.Phrase(f.Name) + " switches over"
	}
	return storedFailoverEnd(f)
}

// storedFailoverEnd is like failoverEnd, in the fixed wording of stored results.
func storedFailoverEnd(f *model.Failover) string {
	switch {
	case withoutRoute(f.Name) != f.Name:
		return "requests have moved away from " + model.ParseName(f.Name).Declared
	case namesFailover(f.Title):
		return f.Name + " fails over"
	}
	return titled(f.Name, f.Title) + " fails over"
}

// WaitFor completes the phrase "waiting for" with the failover of a standby, or of any of several copies of it.
func (n *Names) WaitFor(copies []model.Cost) string {
	first := copies[0]
	name := withoutRoute(first.Name)
	subject := n.Phrase(name)
	if len(copies) > 1 {
		subject = "a copy of " + n.Phrase(model.Unindexed(name))
	}
	switch {
	case name != first.Name:
		return "requests to move away from " + subject
	case namesFailover(first.Title):
		return subject + " to detect a failure and switch over"
	}
	return subject + " to detect a failure and fail over"
}

// withoutRoute returns the name of the member whose requests a generated standby moves. Any other name is unchanged.
func withoutRoute(name string) string {
	parsed := model.ParseName(name)
	if parsed.Role == model.RouteRole {
		parsed.Role = ""
	}
	return parsed.String()
}
