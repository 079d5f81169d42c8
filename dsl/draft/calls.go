package draft

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"nines/model/encoding/topology"
)

// usersCome begins a comment that tells by what a service is open to the outside.
const usersCome = "users come by "

// clauses returns the clauses for the calls of a service and its further needs.
func (d *drafter) clauses(s *topology.Service, needs ...string) string {
	if s.Entry != "" && !s.Behind && d.topology.Platform == topology.Kubernetes {
		lb := "lb"
		if !answers(d.declared[lb]) {
			lb = d.declareOnce(&d.parts, lb, `component lb "Load balancer" { availability 99.99% repair 1h }  # promised by providers`)
		}
		needs = append(needs, lb)
	}
	unknown := ""

	for i := range s.Calls {
		if c := &s.Calls[i]; d.services[c.To] == nil {
			unknown += absent(c, d.topology) + "\n"
		}
	}
	return d.connections(d.declaredCalls(s), needs...) + unknown
}

// connections returns the clauses for some calls. Calls with the same comment share a clause.
func (d *drafter) connections(calls []*topology.Call, needs ...string) string {
	type clause struct{ verb, note string }
	order, names := []clause{{"needs", ""}, {"optional", ""}}, map[clause][]string{{"needs", ""}: needs}
	groups, alternatives := map[string][]string{}, map[string]*topology.Call{}
	for _, c := range calls {
		if c.Group != "" {
			groups[c.Group] = append(groups[c.Group], d.nameOf(c.To))
			alternatives[c.Group] = cmp.Or(alternatives[c.Group], c)
			continue
		}
		k := clause{verb(c), note(c)}
		if !slices.Contains(order, k) {
			order = append(order, k)
		}
		names[k] = append(names[k], d.nameOf(c.To))
	}
	text := ""
	for _, group := range slices.Sorted(maps.Keys(groups)) {
		c := alternatives[group]
		text += strings.TrimSpace(fmt.Sprintf("%s %s  %s", verb(c), strings.Join(groups[group], " else "), note(c))) + "\n"
	}
	for _, k := range order {
		if len(names[k]) > 0 {
			text += strings.TrimSpace(fmt.Sprintf("%s %s  %s", k.verb, strings.Join(names[k], ", "), k.note)) + "\n"
		}
	}
	return text
}

// callsUnknown begins the comment about services whose calls no file tells.
const callsUnknown = "# No file tells the calls of "

// unconnected returns the comment that lists services with unknown calls, "" if there are none.
func (d *drafter) unconnected() string {
	const most = 8
	names := d.topology.Unconnected()
	if len(names) == 0 || d.topology.Platform == topology.Unknown {
		return ""
	}
	for i := range names {
		names[i] = d.nameOf(names[i])
	}
	return callsUnknown + firstFew(names, most) + ": `nines import traces` does."
}

// absent says that something is called that the files do not declare. See noMention.
func absent(c *topology.Call, t *topology.Topology) string {
	what := "not in " + t.Source()
	if strings.Count(c.To, ".") > 1 {
		what = "outside: add a component for it if requests need it"
	}
	return fmt.Sprintf("# %s is %s (%s)", oneLine(c.To), what, oneLine(c.Source))
}

// verb begins the clause about a call.
func verb(c *topology.Call) string {
	if c.Optional || topology.SoftwareOf(c.To, "").Optional {
		return "optional"
	}
	return "needs"
}

// doubtful begins the note about a call that may be none.
const doubtful = "# doubtful: "

// aNote matches what note returns.
var aNote = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^(` + doubtful + `|# \S+ % of \S+ calls? failed$|# \d+ calls? seen$)`)
})

// note returns the comment about a call.
func note(c *topology.Call) string {
	failed := strconv.FormatFloat(significant(100*c.Failures, 2), 'f', -1, 64)
	switch {
	case c.Doubt != "":
		return doubtful + oneLine(c.Doubt)
	case c.Failures > 0 && c.Seen == 1:
		return fmt.Sprintf("# %s %% of 1 call failed", failed)
	case c.Failures > 0 && c.Seen > 0:
		return fmt.Sprintf("# %s %% of %.0f calls failed", failed, c.Seen)
	case c.Failures > 0:
		return fmt.Sprintf("# %s %% of the calls failed", failed)
	case c.Seen == 1:
		return "# 1 call seen"
	case c.Seen > 0:
		return fmt.Sprintf("# %.0f calls seen", c.Seen)
	}
	return ""
}

// declaredCalls returns the calls of a service to those that the files declare.
func (d *drafter) declaredCalls(s *topology.Service) (calls []*topology.Call) {
	for i := range s.Calls {
		if d.services[s.Calls[i].To] != nil {
			calls = append(calls, &s.Calls[i])
		}
	}
	return calls
}

// firstFew joins at most so many names; if there are more, the last one counts the rest.
func firstFew(names []string, most int) string {
	if len(names) > most {
		names = append(names[:most-1:most-1], fmt.Sprintf("%d more", len(names)-most+1))
	}
	return strings.Join(names, ", ")
}
