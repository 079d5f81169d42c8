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
// uses its name instead.
func namesFailover(title string) bool { return strings.Contains(strings.ToLower(title), "failover") }

// failingOver returns what a sentence about the failover of a standby calls it.
func failingOver(name, title string) string {
	if namesFailover(title) {
		return name
	}
	return titled(name, title)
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
