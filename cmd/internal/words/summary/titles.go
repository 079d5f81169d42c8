package summary

import (
	"cmp"
	"strings"

	"nines/model"
)

// Titled returns the title of something in the model, or its name if it has no title. Copies share a title, so the
// title of a copy is followed by its name, as in "Zone (az[2])".
func Titled(name, title string) string {
	if title != "" && model.Unindexed(name) != name {
		return title + " (" + name + ")"
	}
	return cmp.Or(title, name)
}

// Phrase is like Label, for a sentence. It quotes a title of several words, which could be read as part of the sentence.
func (n *Names) Phrase(name string) string {
	l := n.labelOf(name, "")
	if l.subject != name && strings.Contains(l.subject, " ") {
		l.subject = "“" + l.subject + "”"
	}
	return l.String()
}

// namesFailover reports whether the title of a standby is like "Region failover". A sentence about its failover then
// uses its name instead.
func namesFailover(title string) bool { return strings.Contains(strings.ToLower(title), "failover") }

// failingOver returns what a sentence about the failover of a standby calls it.
func failingOver(name, title string) string {
	if namesFailover(title) {
		return name
	}
	return Titled(name, title)
}

// WaitFor completes the phrase "waiting for" with the failover of the given standby.
func WaitFor(name, title string) string {
	if member := withoutRoute(name); member != name {
		return "requests to move away from " + member
	}
	return failingOver(name, title) + " to detect a failure and fail over"
}

// withoutRoute returns the name of the member whose requests a generated standby moves. Any other name is unchanged.
func withoutRoute(name string) string {
	parsed := model.ParseName(name)
	if parsed.Role == model.RouteRole {
		parsed.Role = ""
	}
	return parsed.String()
}
