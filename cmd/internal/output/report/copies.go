package report

import (
	"fmt"
	"strings"

	"nines/cmd/internal/output/layout"
	"nines/model"
)

// MergeCopies merges the elements of list that differ only in the indexes of their names, so that region[1].shop and
// region[2].shop become region[1..2].shop. It merges elements only if their indexes fill a whole range.
// The first element of such a group gets the joint name, and the others are removed.
//
// split returns a pointer to an element's name, and a key for the rest of the element. Only elements with equal keys
// are merged. MergeCopies modifies list and returns the shortened slice.
func MergeCopies[T any](list []T, split func(*T) (name *string, rest string)) []T {
	names := make([]*string, len(list))
	copies := map[string][]int{} // indexes of the elements that may be merged
	for i := range list {
		name, rest := split(&list[i])
		names[i] = name
		if general := model.Unindexed(*name); general != *name {
			key := general + "\n" + rest
			copies[key] = append(copies[key], i)
		}
	}
	merged := make([]bool, len(list))
	for _, group := range copies {
		var members []string
		for _, i := range group {
			members = append(members, *names[i])
		}
		// JointName returns "" unless the indexes fill a whole range.
		if joint := model.JointName(members); joint != "" {
			*names[group[0]] = joint
			for _, i := range group[1:] {
				merged[i] = true
			}
		}
	}
	kept := list[:0]
	for i, element := range list {
		if !merged[i] {
			kept = append(kept, element)
		}
	}
	return kept
}

// MergeCopyRows merges the table rows that are equal except for the indexes in their first cell. See MergeCopies.
func MergeCopyRows(rows [][]string) [][]string {
	return MergeCopies(rows, func(row *[]string) (name *string, rest string) {
		cells := *row
		return &cells[0], strings.Join(cells[1:], "\n")
	})
}

// MergeCopyRequirements merges the rows of a requirement that has the same outcome for several copies of a service.
func MergeCopyRequirements(list []layout.RequirementRow) []layout.RequirementRow {
	return MergeCopies(list, func(r *layout.RequirementRow) (name *string, rest string) {
		return &r.Text, fmt.Sprint(r.Mark, r.Line, strings.Join(r.Answer, "\n"))
	})
}
