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

// metrics reads the text format of Prometheus.
func (r *decoder) metrics(file, text string) {
	number := 0
	for line := range strings.Lines(text) {
		number++
		name, rest, labelled := strings.Cut(line, "{")
		name = strings.TrimSpace(name)
		if !labelled || strings.HasPrefix(name, "#") || !counts(name) {
			continue
		}
		labels := map[string]string{"__name__": name}
		at := func() model.Pos {
			return model.Pos{File: file, Line: number, Column: 1 + utf8.RuneCountInString(line[:len(line)-len(rest)])}
		}
		for rest = strings.TrimLeft(rest, " \t"); rest != "" && rest[0] != '}'; rest = strings.TrimLeft(rest, ", \t") {
			label, value, _ := strings.Cut(rest, "=")
			value = strings.TrimLeft(value, " \t")
			quoted, err := strconv.QuotedPrefix(value)
			if err != nil || quoted[0] != '"' {
				r.errorf(at(), "Write it like `client=\"shop\"`.", "This is not a valid Prometheus label.")
				return
			}
			labels[strings.TrimSpace(label)], _ = strconv.Unquote(quoted)
			rest = value[len(quoted):]
		}
		fields := strings.Fields(strings.TrimPrefix(rest, "}"))
		if len(fields) == 0 {
			r.errorf(at(), "Add the number of calls after the closing `}`.", "This metric has no value after its labels.")
			return
		}
		r.metric(at(), labels, fields[0])
	}
}

// Metrics that count calls.
const (
	total  = "traces_service_graph_request_total"
	failed = "traces_service_graph_request_failed_total"
	istio  = "istio_requests_total"
)

// counts says whether a metric is one of those that count calls. An exporter may put its own
// word before the name.
func counts(name string) bool {
	return strings.HasSuffix(name, total) || strings.HasSuffix(name, failed) || name == istio
}

// metric adds a series. One without a name is what a query summed up, and counts calls.
func (r *decoder) metric(at model.Pos, labels map[string]string, value string) {
	mesh := labels["__name__"] == istio || labels["destination_service_name"]+labels["destination_workload"] != ""
	name, client, server := cmp.Or(labels["__name__"], total), labels["client"], labels["server"]
	if mesh {
		client, server = known(labels, "source_workload", "source_canonical_service", "source_app"), known(labels, "destination_service_name", "destination_workload", "destination_app")
	}
	n, err := strconv.ParseFloat(value, 64)
	switch {
	case !counts(name):
		return
	case err != nil || !(n >= 0) || math.IsInf(n, 0):
		r.errorf(at, "", "The number of calls must be 0 or more, but it is %.60q.", value)
		return
	case n == 0 || client == "" || server == "":
		return
	}
	c := r.call(at, client, server)
	kind, by := labels["connection_type"], 0
	if labels["reporter"] == "destination" {
		by = 1
	}
	c.direct = c.direct || kind != "messaging_system"
	c.traced = c.traced || kind != "virtual_node" && kind != "database"
	if strings.HasSuffix(name, failed) {
		c.failed[by] += n
		return
	}
	c.seen[by] += n
	c.total[by] += n
	if code := labels["response_code"]; mesh && (code == "0" || strings.HasPrefix(code, "5")) {
		c.failed[by] += n
	}
}

// known is the first label that has a name which the mesh knows.
func known(labels map[string]string, names ...string) string {
	for _, name := range names {
		if value := labels[name]; value != "" && !slices.Contains([]string{"unknown", "PassthroughCluster", "BlackHoleCluster"}, value) {
			return value
		}
	}
	return ""
}
