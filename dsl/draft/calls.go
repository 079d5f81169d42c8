package draft

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"nines/model/encoding/topology"
)

// clauses returns the clauses for the calls of a service and its further needs.
func (d *drafter) clauses(s *topology.Service, needs ...string) string {
	if s.Entry != "" && !s.Behind && d.topology.Platform == topology.Kubernetes {
		lb := "lb"
		if !answers(d.declared[lb]) {
			lb = d.declareOnce(&d.parts, lb,
				`component lb "Load balancer" { availability 99.99% repair 1h }  # a typical cloud SLA`)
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
	return marker{tag: tagUnknownCalls, value: firstFew(names, most)}.before(
		"No calls were found. Add them with `needs` or `nines import traces`.")
}

// isExternalHost reports whether a host has too many labels to be a service with a namespace.
func isExternalHost(host string) bool { return strings.Count(host, ".") > 1 }

// absent returns the comment about a call to a host that the files do not define.
func absent(c *topology.Call, t *topology.Topology) string {
	problem := "is not in " + t.Source()
	if isExternalHost(c.To) {
		problem = "is an external host: add a component if requests depend on it"
	}
	return marker{tag: tagNotModeled, value: oneLine(c.To)}.before(
		fmt.Sprintf("appears in %s, but %s", oneLine(c.Source), problem))
}

// verb begins the clause about a call.
func verb(c *topology.Call) string {
	if c.Optional || topology.SoftwareOf(c.To, "").Optional {
		return "optional"
	}
	return "needs"
}

// note returns the comment about a call.
func note(c *topology.Call) string {
	failed := strconv.FormatFloat(significant(100*c.Failures, 2), 'f', -1, 64)
	observed := marker{tag: tagObserved}
	switch {
	case c.Doubt != "":
		return marker{tag: tagUnconfirmed}.before(oneLine(c.Doubt))
	case c.Failures > 0 && c.Seen == 1:
		return observed.before(failed + " % of 1 call failed")
	case c.Failures > 0 && c.Seen > 0:
		return observed.before(fmt.Sprintf("%s %% of %.0f calls failed", failed, c.Seen))
	case c.Failures > 0:
		return observed.before(failed + " % of the calls failed")
	case c.Seen == 1:
		return observed.before("1 call")
	case c.Seen > 0:
		return observed.before(fmt.Sprintf("%.0f calls", c.Seen))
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

// moreSuffix follows the number of names that a list leaves out. It is part of the value of an unknown-calls marker.
const moreSuffix = " more"

// firstFew joins at most the given number of names. If there are more, the last item counts the rest.
func firstFew(names []string, most int) string {
	if len(names) > most {
		names = append(names[:most-1:most-1], strconv.Itoa(len(names)-most+1)+moreSuffix)
	}
	return strings.Join(names, ", ")
}
