package traces

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
)

// This file recognizes the requests of health checks. They are frequent and call little, so they would lower every share.

// A probeKind says how sure it is that a span belongs to a health check.
type probeKind uint8

const (
	noProbe       probeKind = iota
	possibleProbe           // users may call such a path too, so the shares must hold with and without it
	certainProbe
)

var (
	// probePaths are the ends of paths that only health checks use, and possibleProbePaths are those that they often use.
	probePaths         = strings.Fields("healthz livez readyz healthcheck health-check health_check liveness readiness")
	possibleProbePaths = strings.Fields("alive heartbeat live metrics ping ready status up")

	// probeAgents are parts of the user agents of health checks, as in "kube-probe/1.30" and "ELB-HealthChecker/2.0".
	probeAgents = []string{"probe", "healthcheck", "health check", "health-check", "googlehc", "envoy/hc"}

	// probeTags are the tags that probeOf reads.
	probeTags = strings.Fields(`url.path http.target http.path http.route http.url
		user_agent.original http.user_agent user_agent`)

	// probeHints has a part of each of those words as JSON would have it, and is rare in other attributes.
	probeHints = []string{
		"ealth", "robe", "HC", "/live", "/alive", "/read", "beat", "/metrics", "/ping", "/status", "/up",
	}
)

// mayShowProbe reports whether it is worth decoding the attributes of a span to look for a probe.
func mayShowProbe(attributes tags) bool {
	return slices.ContainsFunc(probeHints, func(hint string) bool { return bytes.Contains(attributes, []byte(hint)) })
}

// probeOf judges a span by its name, such as "GET /healthz", and by its decoded tags.
func probeOf(name string, tag map[string]string) probeKind {
	agent := strings.ToLower(cmp.Or(tag["user_agent.original"], tag["http.user_agent"], tag["user_agent"]))
	if agent != "" && slices.ContainsFunc(probeAgents, func(part string) bool { return strings.Contains(agent, part) }) {
		return certainProbe
	}
	path := cmp.Or(tag["url.path"], tag["http.target"], tag["http.path"], tag["http.route"], tag["http.url"])
	return max(probeAt(name[strings.LastIndexByte(name, ' ')+1:]), probeAt(path))
}

// probeAt judges a path, a URL or the name of a gRPC method.
func probeAt(path string) probeKind {
	if path == "" {
		return noProbe
	}
	path, _, _ = strings.Cut(strings.ToLower(path), "?")
	if _, rest, isURL := strings.Cut(path, "://"); isURL {
		_, path, _ = strings.Cut(rest, "/")
	}
	path = strings.Trim(path, "/")
	last := path[strings.LastIndexByte(path, '/')+1:]
	switch {
	case path == "health" || slices.Contains(probePaths, last) || strings.Contains(path, "grpc.health."):
		return certainProbe
	case strings.Contains(path, "health") || slices.Contains(possibleProbePaths, last) && strings.Count(path, "/") < 2:
		return possibleProbe // but not "/orders/7/status"
	}
	return noProbe
}
