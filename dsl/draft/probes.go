package draft

import (
	"fmt"
	"slices"

	"nines/dsl"
	"nines/model"
	"nines/model/encoding/topology"
)

// slowStart is the initial delay of a readiness probe, in seconds, above which the delay is added to the restart time.
// A shorter delay counts as part of the 20 s that a restart is assumed to take.
const slowStart = 10

// unreachableAfter is the default time after which Kubernetes marks a silent node as unreachable. Its pods then get no
// more requests.
const unreachableAfter = "50s"

// readinessOf returns the readiness probe of s, or the zero Probe if it has none. Some services give only s.Unready,
// the time to detect a hung instance. For those it returns a probe with that period, which reacts to the first failure.
func readinessOf(s *topology.Service) topology.Probe {
	if s.Readiness.Period > 0 || s.Unready == 0 {
		return s.Readiness
	}
	return topology.Probe{Period: s.Unready, Timeout: 1, Failures: 1, Successes: 1}
}

// healthCheck returns the text that follows the members in the `runs` clause of s: its readiness probe as a health
// check, with a space in front. It returns "" if s has no such probe, or if d.withoutChecks is set.
func (d *drafter) healthCheck(s *topology.Service) string {
	p := readinessOf(s)
	if p.Period == 0 || d.withoutChecks {
		return ""
	}
	text := fmt.Sprintf(" health check every %s timeout %s fall %d",
		seconds(p.Period), seconds(p.Timeout), min(p.Failures, model.MostChecks))
	if p.Successes > 1 {
		text += fmt.Sprintf(" rise %d", min(p.Successes, model.MostChecks))
	}
	return text
}

// plusStartDelay returns the model text that adds the initial delay of the readiness probe of s to a repair time, such
// as " + 60s". A new instance gets no requests before its first probe. It returns "" unless the delay is above
// slowStart (10 s).
func plusStartDelay(s *topology.Service) string {
	if s.Readiness.InitialDelay <= slowStart {
		return ""
	}
	return " + " + seconds(s.Readiness.InitialDelay)
}

// livenessDetection returns the model text for the time until a liveness probe restarts a hung instance of s.
//
// Several services share one component declaration, so they must agree on this time. The services whose probes take
// longer than slowProbe all get the longest time among them. The other services get the longest time among the rest.
//
// If any service has a readiness probe, the restart races against a health check, so the distribution of the time
// matters. The time is then written as fixed(...), because it is nearly constant in reality. Otherwise only the mean
// matters, and a plain time is easier to solve.
func (d *drafter) livenessDetection(s *topology.Service) string {
	text := seconds(d.fastLiveness)
	if s.Detect > slowProbe {
		text = seconds(d.slowLiveness)
	}
	if d.hasReadiness {
		return "fixed(" + text + ")"
	}
	return text
}

// rejectsHealthChecks reports whether a model has errors because a health check cannot be applied to its components.
// That happens if the user has given a shared component an availability, or a failure rate that changes with age.
func rejectsHealthChecks(text []byte) bool {
	_, diagnostics := dsl.Load("", text, dsl.Options{})
	const (
		conflictingOption  = "E161" // a health check conflicts with another option
		unsupportedFailure = "E163" // a health check cannot be applied to the failures of a component
	)
	return slices.ContainsFunc(diagnostics, func(d model.Diagnostic) bool {
		return d.Code == conflictingOption || d.Code == unsupportedFailure
	})
}
