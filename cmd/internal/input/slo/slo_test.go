package slo

import (
	"fmt"
	"strings"
	"testing"
)

const (
	sloth = `{version: prometheus/v1, service: web, slos: [{name: ok, objective: 99.9,
  sli: {events: {error_query: 'duration_count{handle="x"}'}}}]}`
	pyrra = `{kind: ServiceLevelObjective, metadata: {name: ok},
  spec: {target: '99.5', window: 1w3d, indicator: {ratio: {total: {metric: 'n{job="web"}'}}}}}`
	openSLO = `{apiVersion: openslo/v1, kind: SLO, metadata: {name: ok}, spec: {service: web, indicatorRef: good,
  budgetingMethod: Occurrences, timeWindow: [{duration: 28d}], objectives: [{target: 0.9993}]}}
---
{kind: SLI, metadata: {name: good}, spec: {ratioMetric: {counter: true}}}`
	alpha = `{apiVersion: openslo/v1alpha, kind: SLO, metadata: {name: ok}, spec: {service: web,
  timeWindows: [{count: 2, unit: Week}], objectives: [{target: 0.99, ratioMetrics: {counter: true}}]}}`
	other = `{apiVersion: sre.example/v2, kind: ServiceLevelObjective, metadata: {name: ok}, spec: {goal: 0.99}}`
)

var cases = []struct{ text, old, new, want string }{
	{sloth, "", "", "[web] 99.9% 30d line 1"},
	{"{kind: PrometheusServiceLevel, spec: " + sloth + "}", "", "", "[web] 99.9% 30d"},
	{sloth, "handle", "le", "latency"},
	{sloth, "ok", "p99-Latency", "latency"},
	{sloth, "99.9", "0.999", "W199"},
	{sloth, "99.9", "NaN", "E156"},
	{sloth, "objective", "goal", "E156"},
	{sloth, "/v1", "/v2", "E156"},
	{sloth, `handle="x"`, `le="+Inf"`, "99.9% 30d"},
	{sloth, "99.9", "{{ .Values.target }}", "Helm template"},
	{pyrra, "99.5", "{{ .Values.target }}", "Helm template"},
	{pyrra, "window: 1w3d,", "", "99.5% 30d"},
	{openSLO, "timeWindow: [{duration: 28d}],", "", "99.93% 30d"},
	{pyrra, "", "", "[web ok] 99.5% 10d line 2"},
	{"{kind: List, items: [" + pyrra + "]}", "job", "cronjob", "[ok] 99.5%"},
	{pyrra, "job=", "job=~", "[web ok]"},
	{pyrra, `="web`, `=~"web|db`, "[web db ok]"},
	{pyrra, `="web`, `=~"^(web|db)$`, "[web db ok]"},
	{pyrra, `job="web"}'}`, `app="web"}'}, grouping: [app]`, "[web ok]"},
	{pyrra, "job=", "job!=", "[ok]"},
	{pyrra, `="web`, `=~"web|db",job!="db`, "[web ok]"},
	{pyrra, `="web`, `=~"web|db|dc",job!~"d.",zone!="web`, "[web ok]"},
	{pyrra, `"web"`, `"web",exported_service="db"`, "[web db ok]"},
	{pyrra, `"web"`, `"web",namespace="db",grpc_service="db"`, "[web ok]"},
	{pyrra, "{kind", "{apiVersion: pyra.dev/v1alpha1, kind", "[web ok] 99.5%"},
	{other, "", "", "`sre.example/v2` belongs to another tool"},
	{other, "goal", "target", "another tool"},
	{other, "ServiceLevelObjective, metadata: {name: ok}, spec: {goal", "Gate, spec: {objectives", "another tool"},
	{other, "sre.example", "pyrra.dev", "E156"},
	{other, "sre.example/", "", "E156"},
	{openSLO, "apiVersion: openslo/v1,", "", "[web] 99.93% 28d"},
	{openSLO, "openslo/v1", "n9/v1alpha", "its apiVersion"},
	{pyrra, "ratio", "latency", "latency"},
	{pyrra, "1w3d", "1.5w", "E156"},
	{openSLO, "", "", "[web] 99.93% 28d"},
	{openSLO, "target: 0.9993", "targetPercent: 99", "99% 28d"},
	{openSLO, "0.9993", "99.9", "E156"},
	{openSLO, "28d", "12M", "365d"},
	{openSLO, "28d", "1m", "W199"},
	{openSLO, "Occurrences", "Timeslices", "`Timeslices`"},
	{openSLO, "ratioMetric", "thresholdMetric", "`thresholdMetric`"},
	{openSLO, "good", "other", "not in the given files"},
	{openSLO, "target:", "indicatorRef: good, target:", "composite"},
	{openSLO, "kind: SLO", "kind: slo", "E156"},
	{alpha, "", "", "[web] 99% 14d"},
}

func TestRead(t *testing.T) {
	for _, c := range cases {
		slos, diagnostics, _ := Read(File{Text: []byte(strings.Replace(c.text, c.old, c.new, 1))})
		got := fmt.Sprint(diagnostics)
		if diagnostics == nil {
			s := slos[0]
			got = fmt.Sprintf("%v %g%% %gd line %d %s", s.services(), s.Percent, s.Window/day, s.Pos.Line, s.Unchecked)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("with %q: got %q, want %q", c.new, got, c.want)
		}
	}
}

// TestTimeHints checks in every format which names and queries suggest a time limit. A hint never leaves an SLO unchecked.
func TestTimeHints(t *testing.T) {
	formats := []string{
		`{version: prometheus/v1, service: fast-api, slos: [{name: %q, objective: 99, sli: {raw: {query: %q}}}]}`,
		`{kind: ServiceLevelObjective, metadata: {name: %q},
  spec: {target: 99, indicator: {ratio: {errors: {metric: %q}, total: {metric: 'n{job="fast-api"}'}}}}}`,
		`{apiVersion: openslo/v1alpha, kind: SLO, metadata: {name: %q},
  spec: {service: fast-api, objectives: [{target: 0.99, ratioMetrics: {good: {query: %q}}}]}}`,
	}
	for _, c := range []struct{ name, query, want string }{
		{"page-load-time", "n", "name"},
		{"ResponseTime", "n", "name"},
		{"checkout-p95", "n", "name"},
		{"under_300ms", "n", "name"},
		{"fast-api-is-fast", "n", "name"},
		{"checkout-8s", "n", "name"},
		{"checkoutUnder8sOK", "n", "name"},
		{"k8s-0.5s", "n", "name"},
		{"search_2_seconds", "n", "name"},
		{"lt300ms", "n", "name"},
		{"k8s-ingress", "n", ""},
		{"tier-1-K3s", "n", ""},
		{"microk8s", "n", ""},
		{"upload-v2-s3", "n", ""},
		{"tier-1-s3", "n", ""},
		{"oauth2-ms-login", "n", ""},
		{"ok", "pages | where load_ms < 2000", "indicator 2000ms"},
		{"ok", `probe_duration_seconds{zone="a"} <= bool 0.5`, "indicator 0.5s"},
		{"ok", "hits{@wait:<250ms}", "indicator 250ms"},
		{"ok", "responseTime > 3", "indicator"},
		{"ok", "slow_requests_total", "indicator"},
		{"ok", "http_latency_violations_total", "indicator"},
		{"ok", "requests_over_500ms_total", "indicator"},
		{"ok", "requests_under_2s", "indicator"},
		{"ok", `requests{latency_bucket="high"}`, "indicator"},
		{"ok", "rate(a_seconds_sum[5m]) / rate(a_seconds_count[5m]) > bool 0.5", "indicator"},
		{"ok", "count(v: v<0.3):trace.http.request{service:search}", "indicator"},
		{"ok", "SELECT count(*) FROM Transaction WHERE duration BETWEEN 0 AND 0.3", "indicator"},
		{"ok", "SELECT count(*) FROM Transaction WHERE status BETWEEN 500 AND 599", ""},
		{"ok", `rate(http_request_duration_seconds_count{code=~"5.."}[30s] offset 500ms)`, ""},
		{"ok", `job:request_latency_seconds_count:rate30s{code=~"5.."}`, ""},
		{"ok", `histogram_count(rate(request_latency_seconds{code=~"5.."}[5m]))`, ""},
		{"ok", `response_latency_ms_bucket{le="+Inf",team="low-latency"}`, ""},
		{"ok", `requests_5xx_total{code="500"} + requests_500s_total`, ""},
		{"fast-api-availability", "fast_api_errors_total", ""},
		{"real-time-uptime-30d", `sum(rate(duration_seconds_count{code=~"5.."}[5m])) > 1`, ""},
		{"http-5xx", `errors{path="/slow",status>=500}`, ""},
		{"timeouts", "avg_over_time(up[5m]) < 1 and uptime_seconds > 0", ""},
		{"ok", `duration_seconds_bucket{le="+Inf"}`, ""},
	} {
		for _, format := range formats {
			slos, problems, _ := Read(File{Text: fmt.Appendf(nil, format, c.name, c.query)})
			if problems != nil || slos[0].Unchecked != "" || strings.TrimSpace(slos[0].timeHint+" "+slos[0].timeLimit) != c.want {
				t.Errorf("%+v gives %+v %v", c, slos, problems)
			}
		}
	}
	for _, edit := range [][2]string{{"ok", "latency"}, {"job=", `le="1",job=`}} { // These leave the others unchecked.
		slos, _, _ := Read(File{Text: []byte(strings.Replace(pyrra, edit[0], edit[1], 1))})
		if slos[0].Unchecked != "" || slos[0].timeHint == "" {
			t.Errorf("%q gives %+v", edit[1], slos)
		}
	}
}

func TestTimeLimitInDescription(t *testing.T) {
	formats := []string{
		`{version: prometheus/v1, service: a, slos: [{name: ok, description: %q, objective: 99, sli: {raw: {query: n}}}]}`,
		`{kind: ServiceLevelObjective, metadata: {name: ok},
  spec: {description: %q, target: 99, indicator: {ratio: {errors: {metric: n}, total: {metric: 'n{job="a"}'}}}}}`,
		`{apiVersion: openslo/v1alpha, kind: SLO, metadata: {name: ok},
  spec: {description: %q, service: a, objectives: [{target: 0.99, ratioMetrics: {good: {query: n}}}]}}`,
	}
	for description, want := range map[string]string{
		"99% of requests are served within 300 ms.":     "description 300ms",
		"Pages load in less than 2.5 seconds":           "description 2.5s",
		"p99 <1s":                                       "description 1s",
		"Under 50 milliseconds":                         "description 50ms",
		"99% of requests succeed within 30 days":        "",
		"A probe runs every 30s, and has a 5s timeout.": "",
		"Responses with a status below 500 succeed.":    "",
		"Responses below 500s count as good.":           "",
		"Less than 2592 seconds of downtime.":           "",
		"Down less than 30 seconds in a month":          "",
		"Downtime is less than 86 seconds per day":      "",
		"Error budget: less than 2592 seconds":          "",
		"Downtime per day should stay below 86 seconds": "",
		"Drill-down must be under 2 seconds":            "description 2s",
		"Never slow down under 300ms":                   "description 300ms",
		"Never slow down under 300ms in a month":        "description 300ms",
		"Drill-down under 2 seconds per page":           "description 2s",
		"At most 260 seconds down a month":              "",
		"Down under 260s/month":                         "",
		"Down < 260 seconds in 30 days":                 "",
		"Down for less than 260 seconds":                "",
		"Down less than 2592 seconds":                   "",
		"Shut down for less than 2592s per month":       "",
		"Down under 2592s per 30d":                      "",
		"Downtime under 3600ms per hour":                "",
		"Drill-down under 2 seconds every day":          "description 2s",
		"Latency budget: under 300ms":                   "description 300ms",
		"No downtime and under 300ms":                   "description 300ms",
		"Answered within 300ms each month":              "description 300ms",
		"Answers in under 2 seconds each day":           "description 2s",
		"Answers within 0.500s":                         "description 0.500s",
		"Jobs finish within 300s":                       "description 300s",
		"Down for under 86s per day":                    "",
		"Sent within 2 seconds of the order":            "description 2s",
		"Under 9s of downtime, and answers within 1s":   "description 1s",
		"Availability. Latency has its own SLO.":        "",
	} {
		for _, format := range formats {
			slos, problems, _ := Read(File{Text: fmt.Appendf(nil, format, description)})
			if problems != nil || slos[0].Unchecked != "" || strings.TrimSpace(slos[0].timeHint+" "+slos[0].timeLimit) != want {
				t.Errorf("%q gives %+v %v", description, slos, problems)
			}
		}
	}
}

func FuzzRead(f *testing.F) {
	for _, c := range cases {
		f.Add([]byte(strings.Replace(c.text, c.old, c.new, 1)))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		slos, _, ok := Read(File{Text: text})
		for _, s := range slos {
			isValid := s.Percent > 0 && s.Percent <= 100 && s.Window > 0 && len(s.services()) > 0
			if ok && s.Unchecked == "" && !isValid {
				t.Errorf("%+v", s)
			}
		}
	})
}
