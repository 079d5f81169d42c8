package draft

import (
	"fmt"

	"nines/model"
	"nines/model/encoding/topology"
)

// A readiness probe only takes a hung pod out of its Service sooner. The kubelet notices a crash without it, and does not
// run it on a failed node. Earlier releases wrote the probe as a health check, which their models keep.

// These times are in seconds.
const (
	restartTime   = 20 // a guess
	usualLiveness = 30 // the time that a probe with the default settings needs to detect a hang

	// An initial delay up to usualStart only covers a start that takes as long without the probe. With a health check,
	// the limit is slowStart.
	usualStart = 60
	slowStart  = 10
)

// unreachableAfter is the default time after which Kubernetes marks a silent node as unreachable. Its pods then get no
// more requests.
const unreachableAfter = "50s"

// startDelayOf returns a probe that has only the initial delay of p, if that delay slows a restart.
func startDelayOf(p topology.Probe) topology.Probe {
	if p.InitialDelay <= usualStart {
		return topology.Probe{}
	}
	return topology.Probe{InitialDelay: p.InitialDelay}
}

// healthCheck returns the text that follows the members in the `runs` clause of s: its readiness probe as a health
// check, with a space in front. It returns "" if s has no health check.
func healthCheck(s *topology.Service) string {
	p := s.Readiness
	if p.Period == 0 {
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
// Under the earlier rules, services share one component, and get the longest time among the slow probes or among the
// others. If a restart races against a health check, the distribution matters, so the time is fixed(...).
func (d *drafter) livenessDetection(s *topology.Service) string {
	if !d.earlierRules {
		return seconds(s.Detect)
	}
	text := seconds(d.fastLiveness)
	if s.Detect > slowProbe {
		text = seconds(d.slowLiveness)
	}
	if d.hasChecks {
		return "fixed(" + text + ")"
	}
	return text
}
