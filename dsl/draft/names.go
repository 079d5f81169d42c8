package draft

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model/encoding/textfile"
	"nines/model/encoding/topology"
)

// reservedName matches the names that an imported model uses for params, domains, components and quorums.
var reservedName = func() *regexp.Regexp {
	// The name of an instance is a base name with optional suffixes for its restart behavior and its probes, as in
	// "stateful-pod-not-moved-without-probe".
	const instance = "(stateful-)?(pod|container|instance)(-not-restarted)?(-not-moved)?" +
		"(-not-evicted|-moved-after-[0-9]+s)?(-ready-after-[0-9]+s)?" +
		"(-slowly-probed|-probed-[0-9]+s|-without-probe|-without-liveness)?(-unready-[0-9]+s)?(-on-node-.+)?"
	names := []string{"cluster", "zone", "extra-zone-[0-9]+", "host", "lb", instance, ".*-members"}
	for _, a := range assumptions {
		names = append(names, a.name)
	}
	return regexp.MustCompile("^(" + strings.Join(names, "|") + ")$")
}()

// nameFor converts the name of a service in the imported files to a valid name for a model. It ignores invisible
// characters, and appends "-service" to a reserved name or keyword.
func nameFor(service string) string {
	visible := textfile.Seen(service)
	name := syntax.NameFor(cmp.Or(visible, service))
	if reservedName.MatchString(name) || !syntax.IsName(name) {
		name += "-service"
	}
	return name
}

// namesOf maps the name of each service to a unique name in the model. Services whose names are valid keep them. The
// result does not depend on the order of the services.
func namesOf(services []topology.Service) map[string]string {
	names := map[string]string{}
	used := map[string]bool{}
	var changed []string // the services whose names are not valid as they are
	for _, s := range services {
		names[s.Name] = nameFor(s.Name)
		if names[s.Name] == s.Name {
			used[s.Name] = true
		} else {
			changed = append(changed, s.Name)
		}
	}
	slices.Sort(changed)
	for _, s := range changed {
		names[s] = takeUniqueName(names[s], used)
	}
	return names
}

// takeUniqueName returns the first of base, base-2, base-3 and so on that is not in taken, and adds it to taken.
func takeUniqueName(base string, taken map[string]bool) string {
	name := base
	for i := 2; taken[name]; i++ {
		name = fmt.Sprintf("%s-%d", base, i)
	}
	taken[name] = true
	return name
}

// nameOf returns the name in the model for the name of a service or host in the files.
// For a name that the files do not define, it returns the result of nameFor.
func (d *drafter) nameOf(service string) string {
	if name := d.names[service]; name != "" {
		return name
	}
	return nameFor(service)
}
