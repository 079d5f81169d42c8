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
	{pyrra, `="web`, `=~"web|db`, "[ok]"},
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
			got = fmt.Sprintf("%v %g%% %gd line %d %s", s.Services, s.Percent, s.Window/day, s.Pos.Line, s.Unchecked)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("with %q: got %q, want %q", c.new, got, c.want)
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
			isValid := s.Percent > 0 && s.Percent <= 100 && s.Window > 0 && len(s.Services) > 0
			if ok && s.Unchecked == "" && !isValid {
				t.Errorf("%+v", s)
			}
		}
	})
}
