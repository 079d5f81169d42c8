package present

import (
	"slices"
	"strings"

	"nines/cmd/internal/words/failure"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// This file finds the parts that --down names.

// fullNames returns the name in the model for each of the user's names. It returns an error for a name that matches
// nothing, or is ambiguous.
func fullNames(sys *model.System, names []string) (full []string, err error) {
	var known []string
	for _, p := range sys.Parts {
		if p.Kind != model.Partition {
			known = append(known, p.Name)
		}
	}
	for _, name := range names {
		matches := []string{name}
		if namedParts(sys, matches) == nil {
			matches = withOwners(known, withoutAlias(sys, name))
		}
		if len(matches) == 0 {
			return nil, failure.Invalid(failure.DidYouMean(name, known),
				"`--down %s` does not name a component or failure domain of the model.", name)
		}
		if len(matches) > 1 {
			return nil, failure.Invalid("Give the whole name, such as `"+matches[0]+"`.",
				"`--down %s` matches %d names in the model.", name, len(matches))
		}
		full = append(full, matches[0])
	}
	return full, nil
}

// withOwners returns the known names, and their arrays, that end in name. Diagrams shorten "link.modem[1]" to "modem[1]".
func withOwners(known []string, name string) (matches []string) {
	for _, part := range known {
		for _, full := range []string{part, model.Array(part)} {
			if strings.HasSuffix("."+full, "."+name) {
				matches = append(matches, full)
			}
		}
	}
	return lists.Unique(matches)
}

// withoutAlias turns "app2.container" into "app1.container" if an import has made app2 another name of app1.
func withoutAlias(sys *model.System, name string) string {
	owner, rest, _ := strings.Cut(name, ".")
	for _, t := range sys.Targets {
		if t.Name != owner || !t.Background {
			continue
		}
		needs := lists.Filter(sys.Nodes[t.Node].Children, func(child int) bool { return sys.NameOf(child) != owner })
		if len(needs) == 1 {
			return sys.NameOf(needs[0]) + "." + rest
		}
	}
	return name
}

// namedParts returns the indexes of the named components and failure domains. The name of an array means all members.
func namedParts(sys *model.System, names []string) []int {
	return lists.Filter(lists.Indexes(len(sys.Parts)), func(part int) bool {
		p := &sys.Parts[part]
		matches := func(name string) bool { return p.Name == name || strings.HasPrefix(p.Name, name+"[") }
		return p.Kind != model.Partition && slices.ContainsFunc(names, matches)
	})
}
