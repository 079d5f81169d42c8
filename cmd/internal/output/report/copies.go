package report

import (
	"cmp"
	"fmt"
	"strings"

	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// mergeCopies merges the elements of list that differ only in the indexes of their names, so that region[1].shop and
// region[2].shop become region[1..2].shop. It merges elements only if their indexes fill a whole range.
// The first element of such a group gets the joint name, and the others are removed.
//
// split returns a pointer to an element's name, and a key for the rest of the element. Only elements with equal keys
// are merged. mergeCopies modifies list and returns the shortened slice.
func mergeCopies[T any](list []T, split func(*T) (name *string, rest string)) []T {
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

// mergeCopyRows merges the table rows that are equal except for the indexes in their first cell. See mergeCopies.
func mergeCopyRows(rows [][]string) [][]string {
	return mergeCopies(rows, func(row *[]string) (name *string, rest string) {
		cells := *row
		return &cells[0], strings.Join(cells[1:], "\n")
	})
}

// mergeCopyRequirements merges the rows of a requirement that has the same outcome for several copies of a service.
func mergeCopyRequirements(list []layout.RequirementRow) []layout.RequirementRow {
	return mergeCopies(list, func(r *layout.RequirementRow) (name *string, rest string) {
		return &r.Text, fmt.Sprint(r.Mark, r.Line, strings.Join(r.Answer, "\n"))
	})
}

// withCopiesMerged returns a copy of r in which instances of a service, such as shop[1] and shop[2], appear only once
// if they have the same explanation. The title of the remaining explanation names the others.
func (r *Explained) withCopiesMerged() *Explained {
	folded := *r
	folded.Explanations = nil
	keptAt := map[string]int{}         // for each key, the index of its first explanation in folded.Explanations
	droppedNames := map[int][]string{} // for each such index, the names of the copies that the explanation replaces
	for i := range r.Explanations {
		x := &r.Explanations[i]
		name := x.Target.Name
		if isCopy := model.Unindexed(name) != name; isCopy {
			key := model.Unindexed(name) + "\n" + fingerprint(x, model.Unindexed)
			if kept, seen := keptAt[key]; seen {
				droppedNames[kept] = append(droppedNames[kept], name)
				continue
			}
			keptAt[key] = len(folded.Explanations)
		}
		folded.Explanations = append(folded.Explanations, *x)
	}
	for kept, names := range droppedNames {
		t := &folded.Explanations[kept].Target
		if t.Title != "" {
			t.Title += ", "
		}
		t.Title += "same for " + cmp.Or(model.JointName(names), lists.Join(names, maxNames))
	}
	return &folded
}

// fingerprint returns a key that is equal for explanations with the same results, causes and fixes. It rounds numbers
// to six digits and passes names through rename.
func fingerprint(x *model.Explanation, rename func(string) string) string {
	var b strings.Builder
	add := func(name, kind string, number float64) { fmt.Fprintf(&b, "%s|%s|%.6g\n", rename(name), kind, number) }
	downProbability, missionLength, cutSets := x.Down, x.At, x.Cuts.Count
	fmt.Fprintf(&b, "%.6g|%g|%v\n", downProbability, missionLength, cutSets)
	for _, v := range x.Values {
		add("", string(v.Measure), v.Value)
	}
	for _, c := range x.Budget { // the causes of downtime
		add(c.Name, c.Cause, c.Share)
	}
	for _, s := range x.Singles { // the single points of failure
		add(s.Name, s.Cause, s.Failing)
	}
	for _, l := range x.Losses { // the effect of losing each failure domain
		add(l.Domain.Name, fmt.Sprint(l.Up, l.Failover != nil), l.Answered)
	}
	for _, i := range x.Improvements {
		add(i.Subject.Name, string(i.Change), i.Unavailability)
	}
	return b.String()
}
