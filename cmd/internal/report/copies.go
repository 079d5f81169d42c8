package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/lists"
	"nines/model"
)

// fold merges the elements that differ only in the indexes of their names: region[1].shop and region[2].shop become
// region[1..2].shop.
func fold[T any](list []T, parts func(*T) (name *string, rest string)) []T {
	told := make([]bool, len(list))
	copies := lists.Filter(lists.Indexes(len(list)), func(i int) bool { name, _ := parts(&list[i]); return model.Unindexed(*name) != *name })
	for _, group := range lists.Group(copies, func(i int) string { name, rest := parts(&list[i]); return model.Unindexed(*name) + "\n" + rest }) {
		names := lists.Map(group, func(i int) string { name, _ := parts(&list[i]); return *name })
		if all := model.JointName(names); all != "" {
			name, _ := parts(&list[group[0]])
			*name = all
			for _, i := range group[1:] {
				told[i] = true
			}
		}
	}
	i := -1
	return slices.DeleteFunc(list, func(T) bool { i++; return told[i] })
}

// foldRows folds the rows of a table. The first cell of each row is its name.
func foldRows(rows [][]string) [][]string {
	return fold(rows, func(row *[]string) (*string, string) { return &(*row)[0], strings.Join((*row)[1:], "\n") })
}

func foldRequirements(list []requirementRow) []requirementRow {
	return fold(list, func(r *requirementRow) (*string, string) {
		return &r.Text, fmt.Sprint(r.Mark, r.Line, strings.Join(r.Answer, "\n"))
	})
}

// foldCopies keeps one of the replicas of a service that have the same explanation, and names the others in its title.
func (r *Explained) foldCopies() *Explained {
	folded := *r
	folded.Explanations = nil
	first := map[string]int{}    // by fingerprint, the index in folded
	others := map[int][]string{} // by that index
	for i := range r.Explanations {
		x := &r.Explanations[i]
		if name := x.Target.Name; model.Unindexed(name) != name {
			key := model.Unindexed(name) + "\n" + fingerprint(x, model.Unindexed)
			if k, known := first[key]; known {
				others[k] = append(others[k], name)
				continue
			}
			first[key] = len(folded.Explanations)
		}
		folded.Explanations = append(folded.Explanations, *x)
	}
	for k, names := range others {
		t := &folded.Explanations[k].Target
		if t.Title != "" {
			t.Title += ", "
		}
		t.Title += "same for " + cmp.Or(model.JointName(names), lists.Join(names, maxNames))
	}
	return &folded
}

// fingerprint returns a key that is equal for explanations with the same results, causes and fixes. Numbers count to
// six digits, and names as rename returns them.
func fingerprint(x *model.Explanation, rename func(string) string) string {
	var b strings.Builder
	add := func(name, kind string, number float64) { fmt.Fprintf(&b, "%s|%s|%.6g\n", rename(name), kind, number) }
	fmt.Fprintf(&b, "%.6g|%g|%v\n", x.Down, x.At, x.Cuts.Count)
	for _, v := range x.Values {
		add("", string(v.Measure), v.Value)
	}
	for _, c := range x.Budget {
		add(c.Name, c.Cause, c.Share)
	}
	for _, s := range x.Singles {
		add(s.Name, s.Cause, s.Failing)
	}
	for _, l := range x.Losses {
		add(l.Domain.Name, fmt.Sprint(l.Up), l.Answered)
	}
	for _, i := range x.Improvements {
		add(i.Subject.Name, string(i.Change), i.Unavailability)
	}
	return b.String()
}
