package traces

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"nines/model"
)

// readMetrics adds the calls in a file in the Prometheus text format. It ignores metrics that do not
// count calls. At the first malformed series, it reports an error and stops.
func (r *decoder) readMetrics(file, text string) {
	number := 0 // the line number
	for line := range strings.Lines(text) {
		number++
		name, rest, labelled := strings.Cut(line, "{")
		name = strings.TrimSpace(name)
		if !labelled || strings.HasPrefix(name, "#") || !isCallMetric(name) {
			continue
		}
		labels := map[string]string{"__name__": name}
		// at returns the position that parsing has reached in the line.
		at := func() model.Pos {
			parsed := line[:len(line)-len(rest)]
			return model.Pos{File: file, Line: number, Column: 1 + utf8.RuneCountInString(parsed)}
		}
		rest = strings.TrimLeft(rest, " \t")
		// Each iteration consumes one label="value" pair.
		for rest != "" && rest[0] != '}' {
			label, value, _ := strings.Cut(rest, "=")
			value = strings.TrimLeft(value, " \t")
			quoted, err := strconv.QuotedPrefix(value)
			if err != nil || quoted[0] != '"' {
				r.errorf(at(), "Write it like `client=\"shop\"`.", "This is not a valid Prometheus label.")
				return
			}
			labels[strings.TrimSpace(label)], _ = strconv.Unquote(quoted)
			rest = strings.TrimLeft(value[len(quoted):], ", \t")
		}
		fields := strings.Fields(strings.TrimPrefix(rest, "}"))
		if len(fields) == 0 {
			r.errorf(at(), "Add the number of calls after the closing `}`.",
				"This metric has no value after its labels.")
			return
		}
		r.addSeries(at(), labels, fields[0])
	}
}

// These are the names of the metrics that count calls.
const (
	totalMetric  = "traces_service_graph_request_total"
	failedMetric = "traces_service_graph_request_failed_total"
	istioMetric  = "istio_requests_total"
)

// isCallMetric reports whether name is a Prometheus metric that counts calls between services: istio_requests_total,
// traces_service_graph_request_total or traces_service_graph_request_failed_total. The last two can have a prefix,
// which some exporters add.
func isCallMetric(name string) bool {
	return strings.HasSuffix(name, totalMetric) || strings.HasSuffix(name, failedMetric) || name == istioMetric
}

// addSeries adds the calls in one Prometheus series, given its labels and its value. A series of failedMetric adds
// only to the failed requests. Any other adds to all requests, and also to the failed ones if Istio's labels show a
// failure. A series without a name is the result of an aggregation, and is taken to count all requests.
//
// It ignores other metrics, and series that have no calls, no client or no server. It reports an error if the value is
// not a valid count.
func (r *decoder) addSeries(at model.Pos, labels map[string]string, value string) {
	// mesh is true if the series comes from Istio. An aggregation loses the name, so check the labels too.
	mesh := labels["__name__"] == istioMetric ||
		labels["destination_service_name"] != "" || labels["destination_workload"] != "" ||
		labels["destination_canonical_service"] != ""
	name := cmp.Or(labels["__name__"], totalMetric)
	if !isCallMetric(name) {
		return
	}
	// identity joins a name and a namespace into one string.
	client := identity(labels["client"], labels["client_service_namespace"])
	server := identity(labels["server"], labels["server_service_namespace"])
	if mesh {
		client, server = r.meshEndpoints(labels)
	}
	n, err := strconv.ParseFloat(value, 64)
	switch {
	case err != nil || !(n >= 0) || math.IsInf(n, 0): // !(n >= 0) also catches NaN
		r.errorf(at, "", "The number of calls must be 0 or more, but it is %.60q.", value)
		return
	case n == 0 || client == "" || server == "":
		return
	}
	c := r.callBetween(at, client, server) // the totals for this pair of services
	kind := labels["connection_type"]
	by := byClient // which side counted the requests
	if reporter := labels["reporter"]; reporter == "destination" || reporter == "waypoint" {
		by = byServer
	}
	if kind != "messaging_system" {
		c.direct = true // some requests do not go through a message broker
	}
	if kind != "virtual_node" && kind != "database" {
		c.traced = true // the server sends traces itself
	}
	if kind == "database" {
		c.store = true // the server is a data store
	}
	if strings.HasSuffix(name, failedMetric) {
		c.failed[by] += n
		return
	}
	// c.seen counts all requests. c.total counts only those from sources that also count failures, as metrics do.
	c.seen[by] += n
	c.total[by] += n
	// Istio has no separate metric for failures.
	if mesh && isMeshFailure(labels) {
		c.failed[by] += n
	}
}

// meshPlaceholders are the label values that Istio uses if it does not know the service.
var meshPlaceholders = []string{"unknown", "PassthroughCluster", "BlackHoleCluster"}

// firstService returns the value of the first of the named labels that is neither empty nor one of Istio's
// placeholders, such as "unknown". It returns "" if there is none.
func firstService(labels map[string]string, names ...string) string {
	for _, name := range names {
		if value := labels[name]; value != "" && !slices.Contains(meshPlaceholders, value) {
			return value
		}
	}
	return ""
}
