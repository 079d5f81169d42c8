package terraform

import (
	"slices"

	"nines/dsl/draft/internal/marked"
	"nines/dsl/draft/internal/naming"
	"nines/model/encoding/topology"
)

// withOnePlaceholder returns c with one placeholder for the undeclared members of each cluster, beside those on which the
// user has worked. last is the record of the last import into doc.
func withOnePlaceholder(c *topology.Cloud, doc *marked.Model, last *marked.CloudRecord) *topology.Cloud {
	if len(c.HostLists) == 0 {
		return c
	}
	names := newCloudDrafter(c).names
	joined := *c
	joined.Parts = slices.Clone(c.Parts)
	parts := map[string]*topology.Part{}
	for i := range joined.Parts {
		parts[joined.Parts[i].Name] = &joined.Parts[i]
	}
	heads := naming.Heads(c.HostLists, func(callee string) naming.Standing {
		switch p := parts[callee]; {
		case p == nil:
			return naming.OnlyHost
		case p.Kind == topology.Hosted && p.Figure == "":
			return standingOf(doc, last, names[callee])
		}
		return naming.Defined
	})
	for i, p := range c.Parts {
		joined.Parts[i].Calls = naming.Redirect(p.Calls, heads)
		if head := parts[heads[p.Name]]; head != nil {
			head.Hosts = slices.Concat(head.Hosts, p.Hosts)
		}
	}
	joined.Parts = slices.DeleteFunc(joined.Parts, func(p topology.Part) bool { return heads[p.Name] != "" })
	return &joined
}

// standingOf returns the standing of the placeholder with a name in the model.
func standingOf(doc *marked.Model, last *marked.CloudRecord, name string) naming.Standing {
	was, b := last.ByName[name], doc.Find(name)
	if was == nil && b == nil {
		return naming.New
	}
	var callers []string
	for _, e := range last.Entries {
		if slices.Contains(e.Needs, name) {
			callers = append(callers, e.Name)
		}
	}
	return doc.StandingOf(name, callers, was != nil && b != nil && (&merge{doc: doc}).isUnedited(b.Statement, was))
}
