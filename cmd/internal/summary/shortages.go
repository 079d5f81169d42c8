package summary

import (
	"fmt"
	"strings"

	"nines/cmd/internal/words/lists"
	"nines/model"
)

// Culprits says why a service goes down with a failure domain, as in "job.worker keeps 3 of 5 and needs 4" or "lb and
// db are in this zone". It returns "" if the service stays up, or if the reason is unknown.
func (n *Names) Culprits(l model.Loss) string {
	const maxGroups = 2
	var gone, clauses []string
	isPlural := false
	for _, s := range l.Short {
		name := n.shortName(s)
		switch {
		case s.Left == 0 && s.Size > 1:
			gone = append(gone, fmt.Sprintf("%s x %d", name, s.Size))
			isPlural = true
		case s.Left == 0:
			gone = append(gone, name)
		case s.Needed > 0:
			clauses = append(clauses, fmt.Sprintf("%s keeps %d of %d and needs %d", name, s.Left, s.Size, s.Needed))
		case s.Left < s.Size:
			clauses = append(clauses, fmt.Sprintf("%s keeps only %d of %d", name, s.Left, s.Size))
		default:
			clauses = append(clauses, name+" cannot serve all its requests")
		}
	}
	if more := len(clauses) - maxGroups; more > 1 {
		clauses = append(clauses[:maxGroups], fmt.Sprintf("%d more fall short", more))
	}
	if gone == nil {
		return strings.Join(clauses, ", and ")
	}
	verb := " is"
	if isPlural || len(gone) > 1 {
		verb = " are"
	}
	inside := model.JoinNames(gone) + verb + " in this " + domainNoun(l.Domain.Name)
	return strings.Join(append([]string{inside}, clauses...), ", and ")
}

// shortName returns the title of what falls short. A replica or a copy has the label that it has among the causes.
func (n *Names) shortName(s model.Shortage) string {
	if model.Unindexed(s.Name) != s.Name {
		return n.Label(s.Name)
	}
	return n.Title(s.Name, false /* numbered */)
}

// listShort names the components that a service has too few of outside a failure domain.
func (n *Names) listShort(l model.Loss) string {
	var titles []string
	for _, s := range l.Short {
		titles = append(titles, n.Title(model.Unindexed(s.Name), false /* numbered */))
	}
	return model.JoinNames(lists.Unique(titles))
}

// domainNoun returns the word for the failure domain with the given name. That is the name of its array, such as "zone"
// for region[1].zone[2], or "domain" if it is not in an array.
func domainNoun(name string) string {
	array := model.Array(name) // the name without its last index
	if array == name {
		return "domain"
	}
	return array[strings.LastIndexByte(array, '.')+1:]
}
