package summary

import (
	"cmp"
	"slices"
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

// NameAndTitle returns a name followed by its title, as in "shop (Browse and buy)". A title that only repeats the name
// stands alone.
func NameAndTitle(name, title string) string {
	if strings.EqualFold(name, title) {
		return title
	}
	return withDetail(name, title)
}

// NameWithTitle returns the name of a cause or a service for a table, with the title in place of the name. It keeps a
// suffix that marks the kind of the cause. A copy keeps its name, so that tables can merge the rows of several copies.
func NameWithTitle(name, title string) string {
	if title == "" || model.Unindexed(name) != name {
		return name
	}
	for _, suffix := range []string{model.DetectionSuffix, model.DropsSuffix} {
		if strings.HasSuffix(name, suffix) {
			return title + suffix
		}
	}
	return title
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
	if member, isRoute := strings.CutPrefix(name, model.RoutingPrefix); isRoute {
		return "requests to move away from " + member
	}
	return failingOver(name, title) + " to detect a failure and fail over"
}

// Titles holds the titles of the things that a table may show, so that it can tell equal titles apart. The zero value
// is empty.
type Titles struct {
	owner  map[string]string // by title: the first name that has it
	shared map[string]bool   // the titles that several names have
}

// ownerOf returns the name that a cause or a service has in common with its copies, its detection time, and the other
// causes that nines derives from it, such as "restore of db".
func ownerOf(name string) string {
	name, _, _ = strings.Cut(name, model.ModeSeparator)
	_, declared := splitGenerated(name)
	return model.Unindexed(declared)
}

// splitGenerated divides a name such as "restore of db" into "restore of " and "db". For a declared name, prefix is "".
func splitGenerated(name string) (prefix, declared string) {
	const of = " of "
	if i := strings.LastIndex(name, of); i >= 0 {
		return name[:i+len(of)], name[i+len(of):]
	}
	return "", name
}

// Add enters a name and its title, which may be "".
func (t *Titles) Add(name, title string) {
	if t.owner == nil {
		t.owner = map[string]string{}
		t.shared = map[string]bool{}
	}
	if first, found := t.owner[title]; !found {
		t.owner[title] = ownerOf(name)
	} else if first != ownerOf(name) {
		t.shared[title] = true
	}
}

// Distinct returns the title, followed by the name if something else has the same title, as in "RDS (orders)". The
// title of a copy is unchanged, because tables show its name anyway.
func (t *Titles) Distinct(name, title string) string {
	if title == "" || !t.shared[title] || model.Unindexed(name) != name {
		return title
	}
	return title + " (" + ownerOf(name) + ")"
}

// withDistinctTitles returns a copy of causes in which different components have different titles.
func withDistinctTitles(causes []model.Cost) []model.Cost {
	var titles Titles
	for _, c := range causes {
		titles.Add(c.Name, c.Title)
	}
	causes = slices.Clone(causes)
	for i, c := range causes {
		causes[i].Title = titles.Distinct(c.Name, c.Title)
	}
	return causes
}
