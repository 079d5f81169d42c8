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

// "The files" are the imported files, such as Kubernetes manifests or traces. A marker is a tag in brackets that nines
// can read back from a comment. Its method before returns a comment that begins with it.

// dependencyClauses returns the lines that declare the dependencies of a service. They cover its calls, and the extra
// names in the argument needs. A Kubernetes service that receives user traffic also gets the load balancer. Calls to
// hosts that the files do not define become comments.
func (d *drafter) dependencyClauses(s *topology.Service, needs ...string) string {
	// s.Entry says how users reach the service. s.Behind is true if it already depends on their ingress controller.
	if s.Entry != "" && !s.Behind && d.topology.Platform == topology.Kubernetes {
		lb := "lb"
		// Declare a load balancer, unless the model already has something named lb that a service can depend on.
		if !canBeNeeded(d.declared[lb]) {
			lb = d.declareOnce(&d.parts, lb,
				`component lb "Load balancer" { availability 99.99% repair 1h }  # a typical cloud SLA`)
		}
		needs = append(needs, lb)
	}
	unknown := ""
	for i := range s.Calls {
		if c := &s.Calls[i]; d.services[c.To] == nil {
			unknown += notModeledComment(c, d.topology) + "\n"
		}
	}
	return d.callClauses(d.declaredCalls(s), needs...) + unknown
}

// callClauses returns the `needs` and `optional` lines for calls. The argument needs names further hard dependencies.
// Calls with the same keyword and comment share a line. Calls with the same Group are alternatives, joined with `else`.
func (d *drafter) callClauses(calls []*topology.Call, needs ...string) string {
	type clause struct{ keyword, comment string }
	order := []clause{{keyword: "needs"}, {keyword: "optional"}} // the lines without a comment come first
	names := map[clause][]string{{keyword: "needs"}: needs}
	groups := map[string][]string{} // by group: the names of its alternatives
	firstInGroup := map[string]*topology.Call{}
	for _, c := range calls {
		if c.Group != "" {
			groups[c.Group] = append(groups[c.Group], d.nameOf(c.To))
			firstInGroup[c.Group] = cmp.Or(firstInGroup[c.Group], c)
			continue
		}
		k := clause{keyword: callKeyword(c), comment: callComment(c)}
		if !slices.Contains(order, k) {
			order = append(order, k)
		}
		names[k] = append(names[k], d.nameOf(c.To))
	}
	line := func(keyword, callees, comment string) string {
		return strings.TrimSpace(keyword+" "+callees+"  "+comment) + "\n"
	}
	text := ""
	for _, group := range slices.Sorted(maps.Keys(groups)) {
		c := firstInGroup[group]
		text += line(callKeyword(c), strings.Join(groups[group], " else "), callComment(c))
	}
	for _, k := range order {
		if len(names[k]) > 0 {
			text += line(k.keyword, strings.Join(names[k], ", "), k.comment)
		}
	}
	return text
}

// unknownCallsComment returns the comment that lists the services for which the files show no calls. The list has at
// most eight items; see firstFew. It returns "" if there are no such services, or if the files are traces.
func (d *drafter) unknownCallsComment() string {
	const most = 8
	names := d.topology.Unconnected()
	if len(names) == 0 || d.topology.Platform == topology.Unknown { // traces have no platform
		return ""
	}
	for i := range names {
		names[i] = d.nameOf(names[i])
	}
	return marker{tag: tagUnknownCalls, value: firstFew(names, most)}.before(
		"No calls were found. Add them with `needs` or `nines import traces`.")
}

// isExternalHost reports whether a host name has more than one dot, and so is not of the form service.namespace.
func isExternalHost(host string) bool { return strings.Count(host, ".") > 1 }

// notModeledComment returns the comment about a call to a host that the files do not define.
func notModeledComment(c *topology.Call, t *topology.Topology) string {
	problem := "is not in " + t.Source()
	if isExternalHost(c.To) {
		problem = "is an external host: add a component if requests depend on it"
	}
	return marker{tag: tagNotModeled, value: oneLine(c.To)}.before(
		fmt.Sprintf("appears in %s, but %s", oneLine(c.Source), problem))
}

// callKeyword returns "optional" if the files mark a call as a soft dependency, or if the callee is well-known
// software that is always one. Otherwise it returns "needs".
func callKeyword(c *topology.Call) string {
	// SoftwareOf recognizes the software by its name.
	if c.Optional || topology.SoftwareOf(c.To, "").Optional {
		return "optional"
	}
	return "needs"
}

// callComment returns the comment for a call: why it may not be real, or how often traces saw it and how often it
// failed. It returns "" if there is nothing to say.
func callComment(c *topology.Call) string {
	failed := strconv.FormatFloat(significant(100*c.Failures, 2), 'f', -1, 64) // a percentage with two digits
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

// declaredCalls returns those calls of s whose callees the files define.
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
		shown := most - 1 // leave room for the count
		rest := strconv.Itoa(len(names)-shown) + moreSuffix
		names = append(slices.Clone(names[:shown]), rest)
	}
	return strings.Join(names, ", ")
}
