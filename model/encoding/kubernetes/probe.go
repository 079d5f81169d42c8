package kubernetes

import "nines/model/encoding/topology"

// These are the Kubernetes defaults for a probe.
const (
	defaultProbePeriod      = 10 // seconds
	defaultProbeTimeout     = 1  // seconds
	defaultFailureThreshold = 3
	defaultSuccessThreshold = 1
)

// slowestProbe returns the probe of the given kind, such as "livenessProbe", that takes longest to detect a hung main
// container in any of the workloads. It returns the zero Probe if any of them has no such probe.
func slowestProbe(workloads []*workload, kind string) topology.Probe {
	var slowest topology.Probe
	for _, w := range workloads {
		n := w.main.Get(kind)
		if n == nil {
			return topology.Probe{}
		}
		// Kubernetes reads 0 as the default.
		setting := func(name string, fallback int) int {
			if value := n.Get(name).Int(fallback); value > 0 {
				return value
			}
			return fallback
		}
		p := topology.Probe{
			Period:       float64(setting("periodSeconds", defaultProbePeriod)),
			Timeout:      float64(setting("timeoutSeconds", defaultProbeTimeout)),
			Failures:     setting("failureThreshold", defaultFailureThreshold),
			Successes:    setting("successThreshold", defaultSuccessThreshold),
			InitialDelay: float64(setting("initialDelaySeconds", 0)),
		}
		if p.Period*float64(p.Failures) > slowest.Period*float64(slowest.Failures) {
			slowest = p
		}
	}
	return slowest
}

// detectionTime returns how many seconds the probes of the given kind, such as "livenessProbe", need to detect a hung
// container in the workloads. That is the period times the failure threshold of the slowest probe. It returns 0 if any
// workload has no such probe.
func detectionTime(workloads []*workload, kind string) float64 {
	p := slowestProbe(workloads, kind)
	return p.Period * float64(p.Failures)
}
