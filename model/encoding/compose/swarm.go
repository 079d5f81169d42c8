package compose

import "nines/model"

// findSwarm warns if the files look like a stack for Docker Swarm, because they have an overlay network or rules that
// place replicas on nodes. For an overlay network, r.swarmSetting is set already. Otherwise findSwarm sets it to the
// first placement rule.
func (r *decoder) findSwarm() {
	for _, s := range r.services {
		if rules := s.valuesAt("deploy", "placement"); rules != nil && r.swarmSetting == nil {
			r.swarmSetting = rules[0].Node
		}
	}
	if r.swarmSetting != nil {
		r.Report(model.Warning, "W168", r.swarmSetting.Pos(),
			"If the swarm has several nodes, replace the domain `host` in the model with one domain for each node.",
			"Downtime may be too high: this looks like a Swarm stack, but the model runs everything on one machine.")
	}
}
