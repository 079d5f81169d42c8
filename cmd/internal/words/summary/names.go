package summary

import (
	"strings"

	"nines/model"
)

// Names writes the things in a model by their titles, for use in a sentence.
type Names struct {
	titles map[string]string // by the name without indexes
	top    Titles            // of the things that are declared outside any other
}

// NamesIn returns the Names of a system, which may be nil.
func NamesIn(sys *model.System) *Names {
	n := &Names{titles: map[string]string{}}
	if sys == nil {
		return n
	}
	for i := range sys.Parts {
		if p := &sys.Parts[i]; p.Kind == model.Component || p.Kind == model.Domain {
			n.add(p.Name, p.Title)
			n.add(p.Template, p.Title)
		}
	}
	for i := range sys.Nodes {
		n.add(sys.Nodes[i].Name, sys.Nodes[i].Title)
	}
	for _, t := range sys.Targets {
		n.add(t.Name, t.Title)
	}
	return n
}

// add records the title of a name. Either may be "".
func (n *Names) add(name, title string) {
	if name == "" || title == "" {
		return
	}
	n.titles[model.Unindexed(name)] = title
	if !strings.Contains(name, ".") {
		n.top.Add(name, title)
	}
}

// Title returns the title of a component, failure domain or service, or its name if it has no title. For example, it
// returns "Pod in Storefront" for web.pod. If numbered is set, it adds the index, as in "Availability zone 1".
func (n *Names) Title(name string, numbered bool) string {
	title := n.titles[model.Unindexed(name)]
	if prefix, declared := splitGenerated(name); title == "" && prefix != "" {
		return prefix + n.Title(declared, numbered)
	}
	if title == "" {
		return name
	}
	// In the name zone[1].web[2], the last segment is web[2], its index is 2, and its container is zone[1].
	dot := strings.LastIndexByte(name, '.')
	if dot < 0 {
		title = n.top.Distinct(model.Unindexed(name), title)
	}
	if _, index, indexed := strings.Cut(name[dot+1:], "["); indexed && numbered {
		title += " " + strings.TrimSuffix(index, "]")
	}
	if dot > 0 {
		container := n.Title(name[:dot], true /* numbered */) // the container always keeps its index
		// "Kafka broker" needs no "in Kafka".
		if !strings.HasPrefix(strings.ToLower(title)+" ", strings.ToLower(container)+" ") {
			title += " in " + container
		}
	}
	return title
}

// Fix returns a copy of fix that has titles in place of names. Its String is like "add a second PostgreSQL primary".
func (n *Names) Fix(fix model.Improvement) model.Improvement {
	if fix.Change == model.Adopt { // its subject is a scenario
		return fix
	}
	// The title has an index only if the fix changes one particular component and does not add another.
	numbered := fix.Parts == 1 && !fix.Change.Adds()
	subjects := strings.Split(fix.Subject.Name, " and ")
	for i, name := range subjects {
		subjects[i] = n.Title(name, numbered)
		if fix.Subject.Cause == "takeover" {
			name = strings.TrimPrefix(name, model.RoutingPrefix)
			subjects[i] = n.Title(name, numbered)
			if namesFailover(subjects[i]) {
				subjects[i] = name
			}
		}
	}
	hasOwnTitle := fix.Subject.Title != "" && fix.Subject.Title != n.titles[model.Unindexed(fix.Subject.Name)]
	if fix.Subject.Cause == "deploys" && hasOwnTitle { // It includes the label of the deploys.
		subjects = []string{fix.Subject.Title}
	}
	fix.Subject.Name = strings.Join(subjects, " and ")
	fix.Where = n.Title(fix.Where, true /* numbered */)
	return fix
}
