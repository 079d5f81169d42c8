package integration_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
)

// metricsStart is 2025-06-01, the start of minute 0 of a fakePrometheus.
const metricsStart = 1748736000

// A fakeCall is a series of a service graph.
type fakeCall struct {
	client, server string
	counts         func(minute int) (total, failed float64)
}

// A fakePrometheus answers the queries of nines from invented counts. It recognizes them by their words. The script
// .ci/prometheus checks the queries themselves against a real server.
type fakePrometheus struct {
	minutes  int
	calls    []fakeCall
	probe    func(minute int) float64 // of web; may be nil, or NaN for no sample
	warnings []string
	breaks   bool // the query for the failed calls gets an error
	recorded bool // the series come from recording rules, and have no connection_type

	firstValues []fakeCall // of the series that are new in each minute
}

// start returns the arguments that make nines read from the server.
func (f *fakePrometheus) start(t testing.TB) []string {
	server := httptest.NewServer(f)
	t.Cleanup(server.Close)
	return []string{server.URL, "--to", "2025-07-01"}
}

func (f *fakePrometheus) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if f.breaks && strings.Contains(r.FormValue("query"), "failed_total") {
		w.Header().Set("Retry-After", "0")
		http.Error(w, "broken", http.StatusBadGateway)
		return
	}
	data := `{"result":[]}`
	switch r.URL.Path {
	case "/api/v1/label/__name__/values":
		data = `["traces_service_graph_request_total"]`
	case "/api/v1/label/instance/values":
		data = `["web","https://me:hunter2@shop.example/health"]`
	case "/api/v1/query_range":
		data = `{"result":[` + strings.Join(f.series(r), ",") + "]}"
	}
	warnings, _ := json.Marshal(f.warnings)
	fmt.Fprintf(w, `{"status":"success","warnings":%s,"data":%s}`, warnings, data)
}

// series returns the result of a range query.
func (f *fakePrometheus) series(r *http.Request) (all []string) {
	query := r.FormValue("query")
	start, _ := strconv.Atoi(r.FormValue("start"))
	end, _ := strconv.Atoi(r.FormValue("end"))
	step, _ := strconv.Atoi(r.FormValue("step"))
	omitsZeros := strings.HasSuffix(query, "> 0")
	add := func(labels map[string]string, value func(minute int) float64) {
		var points []byte
		for at := start; at <= min(end, metricsStart+60*f.minutes); at += step {
			if x := value((at-metricsStart)/60 - 1); at > metricsStart && (x > 0 || !omitsZeros) {
				points = strconv.AppendInt(append(points, ",["...), int64(at), 10)
				points = strconv.AppendFloat(append(points, `,"`...), x, 'f', -1, 64)
				points = append(points, `"]`...)
			}
		}
		if points != nil {
			metric, _ := json.Marshal(labels)
			all = append(all, fmt.Sprintf(`{"metric":%s,"values":[%s]}`, metric, points[1:]))
		}
	}
	if strings.Contains(query, "probe_success") {
		if f.probe != nil {
			add(nil, f.probe)
		}
		return all
	}
	calls := f.calls
	if strings.Contains(query, "unless") {
		calls = f.firstValues
	}
	wantsFailed := strings.Contains(query, "failed_total")
	for _, c := range calls {
		labels := map[string]string{"client": c.client, "server": c.server}
		if c.client == "user" && !f.recorded {
			labels["connection_type"] = "virtual_node"
		}
		if query == "ratio" || query == "1 - ratio" {
			labels = map[string]string{"job": c.server}
		}
		add(labels, func(minute int) float64 {
			total, failed := c.counts(minute)
			switch {
			case query == "ratio":
				return failed / total
			case query == "1 - ratio":
				return 1 - failed/total
			case wantsFailed:
				return failed
			}
			return total * float64(step) / 60
		})
	}
	return all
}
