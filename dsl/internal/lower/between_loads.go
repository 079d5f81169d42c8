package lower

import "nines/model"

// This file finds what can happen at a load between those of the cases of a shortcut.

// CanBeDegraded reports whether t accepts some failed requests, or depends on a node that can be degraded.
func (l *Graph) CanBeDegraded(t *model.Target) bool {
	for node, isBelow := range l.sys.Below(t.Node) {
		if isBelow && l.answersDegraded(node) {
			return true
		}
	}
	return t.UpAt > 0
}

// OutageRate returns the events per second that could start an outage somewhere in the system. Each fault counts twice,
// because a failback or a restart can interrupt a service again.
func (l *Graph) OutageRate() float64 {
	const peaksPerSecond = 1.0 / (24 * 60 * 60)
	faults := peaksPerSecond * float64(len(l.traffic.Weekly))
	for part, p := range l.sys.Parts {
		for _, m := range p.Modes {
			if m.Every != nil {
				faults += 1 / l.sys.ShortestTimeToFailure(part, m.Every)
			}
		}
	}
	for _, shock := range l.sys.Shocks {
		for _, strike := range shock.Strikes {
			faults += 1 / strike.Every.Mean()
		}
	}
	for _, m := range l.sys.Maintenances {
		faults += float64(len(m.Takes)) / m.Every
	}
	for _, d := range l.sys.Deploys {
		faults += d.Rate
	}
	for _, d := range l.sys.Detectors {
		faults += d.Quality.Rate
	}
	return 2 * faults
}
