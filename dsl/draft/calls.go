package draft

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"nines/model/encoding/topology"
)

// dependencyClauses returns the lines that declare the dependencies of s. These are the services that s calls, and the
// hard dependencies named in extraNeeds. A Kubernetes service that receives user traffic also depends on the load
// balancer. A call to a host that the imported files do not define becomes a comment.
func (d *drafter) dependencyClauses(s *topology.Service, extraNeeds ...string) string {
	if d.needsLoadBalancer(s) {
		extraNeeds = append(extraNeeds, d.loadBalancer())
	}
	unknown := ""
	for i := range s.Calls {
		if c := &s.Calls[i]; d.services[c.To] == nil {
			unknown += notModeledComment(c, d.topology) + "\n"
		}
	}
	return d.callClauses(d.declaredCalls(s), extraNeeds...) + unknown
}

// needsLoadBalancer reports whether s runs on Kubernetes and receives user traffic without an ingress controller.
func (d *drafter) needsLoadBalancer(s *topology.Service) bool {
	return s.Entry != "" && !s.Behind && d.topology.Platform == topology.Kubernetes
}

// loadBalancer returns the name of the load balancer. It declares one, unless the model already has something named lb
// that a service can depend on.
func (d *drafter) loadBalancer() string {
	if canBeNeeded(d.declared["lb"]) {
		return "lb"
	}
	return d.declareOnce(&d.otherComponents, "lb",
		`component lb "Load balancer" { availability `+d.param("lb-uptime")+" repair 1h }\n")
}

// callClauses returns the `needs` and `optional` lines for calls and for the hard dependencies named in extraNeeds.
// Calls with the same keyword and comment share a line. Calls with the same Group are alternatives, joined with `else`.
func (d *drafter) callClauses(calls []*topology.Call, extraNeeds ...string) string {
	if d.topology.Monitored {
		text := d.listClauses(nil, extraNeeds)
		for _, c := range calls {
			text += d.monitoredLine(c) + "\n"
		}
		return text
	}
	mixed, calls := splitMix(calls)
	var grouped, single []*topology.Call
	for _, c := range calls {
		if c.Group != "" {
			grouped = append(grouped, c)
		} else {
			single = append(single, c)
		}
	}
	return d.alternativeClauses(grouped) + d.listClauses(single, extraNeeds) + d.mixLine(mixed)
}

// alternativeClauses returns a line such as "needs a else b" for each Group among the calls, sorted by group. The
// first call of a group determines the keyword and the comment.
func (d *drafter) alternativeClauses(calls []*topology.Call) string {
	groups := map[string][]*topology.Call{}
	for _, c := range calls {
		groups[c.Group] = append(groups[c.Group], c)
	}
	text := ""
	for _, group := range slices.Sorted(maps.Keys(groups)) {
		var names []string
		for _, c := range groups[group] {
			names = append(names, d.nameOf(c.To))
		}
		text += styleOf(groups[group][0]).line(strings.Join(names, " else "))
	}
	return text
}

// listClauses returns a line such as "needs a, b" for each clauseStyle among the calls. The names in extraNeeds come
// first in the `needs` line that has no comment.
func (d *drafter) listClauses(calls []*topology.Call, extraNeeds []string) string {
	plainNeeds, plainOptional := clauseStyle{keyword: "needs"}, clauseStyle{keyword: "optional"}
	order := []clauseStyle{plainNeeds, plainOptional} // the lines without a comment come first
	names := map[clauseStyle][]string{plainNeeds: extraNeeds}
	for _, c := range calls {
		style := styleOf(c)
		if !slices.Contains(order, style) {
			order = append(order, style)
		}
		name := d.nameOf(c.To)
		if isPartial(*c) {
			name += " hits " + formatShare(c.Hits)
		}
		names[style] = append(names[style], name)
	}
	text := ""
	for _, style := range order {
		if len(names[style]) > 0 {
			text += style.line(strings.Join(names[style], ", "))
		}
	}
	return text
}

// A clauseStyle is the keyword and the comment of a line that declares dependencies. The comment may be "".
type clauseStyle struct{ keyword, comment string }

// styleOf returns the style of the line for a call.
func styleOf(c *topology.Call) clauseStyle {
	return clauseStyle{keyword: callKeyword(c), comment: callComment(c)}
}

// line returns the line that declares the given dependencies, with its newline.
func (s clauseStyle) line(dependencies string) string {
	return strings.TrimSpace(s.keyword+" "+dependencies+"  "+s.comment) + "\n"
}

// unknownCallsComment returns a comment that lists the services that have no calls in the imported files.
// It returns "" if there are no such services, or if the files are traces.
func (d *drafter) unknownCallsComment() string {
	names := d.topology.Unconnected()
	if len(names) == 0 || d.topology.Platform == topology.Unknown { // traces have no platform
		return ""
	}
	for i := range names {
		names[i] = d.nameOf(names[i])
	}
	return marker{tag: tagUnknownCalls, value: strings.Join(names, ", ")}.prefixComment(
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
	return marker{tag: tagNotModeled, value: oneLine(c.To)}.prefixComment(
		fmt.Sprintf("appears in %s, but %s", oneLine(c.Source), problem))
}

// callKeyword returns "optional" if the files mark a call as a soft dependency, or if the callee is well-known
// software that is usually one and no metrics say more. Otherwise it returns "needs".
func callKeyword(c *topology.Call) string {
	const noImage = "" // so SoftwareOf recognizes the software by its name alone
	if c.Optional || (c.Hits == 0 && topology.SoftwareOf(c.To, noImage).Optional) {
		return "optional"
	}
	return "needs"
}

// callComment returns the comment for a call: why it may not be real, or how often traces saw it and how often it
// failed. It returns "" if there is nothing to say.
func callComment(c *topology.Call) string {
	if c.Doubt != "" {
		return marker{tag: tagUnconfirmed}.prefixComment(oneLine(c.Doubt))
	}
	// c.Seen is the number of calls in the traces, or 0 if it is unknown. c.Failures is the share that failed.
	calls := "the calls"
	if c.Seen == 1 {
		calls = "1 call"
	} else if c.Seen > 0 {
		calls = fmt.Sprintf("%.0f calls", c.Seen)
	}
	observed := marker{tag: tagObserved}
	if isPartial(*c) {
		observed.value = strengthOf(c)
	}
	switch {
	case c.Failures > 0:
		percent := plainDecimal(significant(100*c.Failures, 2))
		return observed.prefixComment(percent + " % of " + calls + " failed")
	case c.Seen > 0:
		return observed.prefixComment(strings.TrimSpace(calls + " " + c.Evidence))
	}
	return ""
}

// declaredCalls returns the calls from s to services that the imported files define.
func (d *drafter) declaredCalls(s *topology.Service) (calls []*topology.Call) {
	for i := range s.Calls {
		if d.services[s.Calls[i].To] != nil {
			calls = append(calls, &s.Calls[i])
		}
	}
	return calls
}

// moreSuffix follows the number of names that a list leaves out. Earlier releases wrote it in unknown-calls markers.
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
