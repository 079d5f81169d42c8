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

// foldRows folds the rows of a table, whose first cells name what they are about.
func foldRows(rows [][]string) [][]string {
	return fold(rows, func(row *[]string) (*string, string) { return &(*row)[0], strings.Join((*row)[1:], "\n") })
}

func foldRequirements(list []requirementRow) []requirementRow {
	return fold(list, func(r *requirementRow) (*string, string) {
		return &r.Text, fmt.Sprint(r.Mark, r.Line, strings.Join(r.Answer, "\n"))
	})
}

// foldCopies keeps one of the copies of a target that have the same explanation, and names the others in its title.
func (r *Explained) foldCopies() *Explained {
	once, first, others := *r, map[string]int{}, map[int][]string{}
	once.Explanations = nil
	for i := range r.Explanations {
		x := &r.Explanations[i]
		if name := x.Target.Name; model.Unindexed(name) != name {
			said := model.Unindexed(fmt.Sprint(r.tables(x)))
			if k, known := first[said]; known {
				others[k] = append(others[k], name)
				continue
			}
			first[said] = len(once.Explanations)
		}
		once.Explanations = append(once.Explanations, *x)
	}
	for k, names := range others {
		all := cmp.Or(model.JointName(names), lists.Join(names, maxNames))
		t := &once.Explanations[k].Target
		t.Title = strings.TrimPrefix(t.Title+"; same for "+all, "; ")
	}
	return &once
}
