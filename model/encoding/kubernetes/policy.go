package kubernetes

import (
	"cmp"
	"slices"

	"nines/model"
	"nines/model/encoding/topology"
	"nines/model/encoding/yaml"
)

// readPolicies uses the network policies as evidence for calls. It adds or confirms the calls that a
// policy allows between specific pools, which are sets of interchangeable pods. It removes doubtful calls
// that the callee's policies block.
func (d *decoder) readPolicies() {
	callers := map[*pool]map[*pool]bool{} // for each pool: the callers that its ingress rules allow
	open := map[*pool]bool{}              // the pools with a rule that also allows unlisted callers
	for _, o := range d.objectsOf("NetworkPolicy") {
		// The policy applies to these pools.
		subjects := poolsOf(d.selectWorkloads(o.Get("spec", "podSelector"), o.namespace))
		for _, rule := range o.Get("spec", "ingress").Items() {
			peers := rule.Get("from").Items()
			for _, peer := range peers {
				from := d.peerPools(o, peer)
				if !d.spend(o.Pos(), len(from)*len(subjects)) { // the import's work limit is exceeded
					return
				}
				for _, to := range subjects {
					open[to] = open[to] || from == nil // the peer is not limited to known pools
					if callers[to] == nil {
						callers[to] = map[*pool]bool{}
					}
					for _, p := range from {
						callers[to][p] = true
					}
				}
				d.addAllowedCalls(o, from, subjects)
			}
			for _, to := range subjects {
				open[to] = open[to] || len(peers) == 0 // a rule without peers allows all callers
			}
		}
		for _, rule := range o.Get("spec", "egress").Items() {
			for _, peer := range rule.Get("to").Items() {
				d.addAllowedCalls(o, subjects, d.peerPools(o, peer))
			}
		}
	}
	for _, from := range d.pools {
		from.Calls = slices.DeleteFunc(from.Calls, func(c topology.Call) bool {
			to := d.names[c.To]
			hasAllowList := callers[to] != nil && !open[to]
			blocked := hasAllowList && !callers[to][from]
			doubtful := c.Doubt != "" // Doubt is a reason why the call may not exist
			return doubtful && blocked
		})
	}
}

// peerPools returns the pools that a peer in the network policy o selects by pod labels. It returns nil
// if the peer selects all pods, an IP range, or pods that are not in the files.
func (d *decoder) peerPools(o object, peer *yaml.Node) []*pool {
	namespace := o.namespace
	if peer.Get("namespaceSelector") != nil {
		namespace = "" // search all namespaces
	}
	return poolsOf(d.selectWorkloads(peer.Get("podSelector"), namespace))
}

// addAllowedCalls adds a call from each pool in from to each pool in to, as the network policy o allows.
// The calls are doubtful unless there is only one pair. A rule that covers more than 5 pairs adds nothing. It skips
// calls from a pool to itself, and pools that are left out of the model.
func (d *decoder) addAllowedCalls(o object, from, to []*pool) {
	const maxPairs = 5
	if len(from)*len(to) > maxPairs {
		return
	}
	call := topology.Call{Source: "network policy", Pos: o.Pos()}
	if len(from) > 1 || len(to) > 1 {
		call.Doubt = "allowed by NetworkPolicy " + o.name + ", which covers several services"
	}
	for _, caller := range from {
		for _, callee := range to {
			if caller != callee && !caller.leftOut && !callee.leftOut {
				d.addCall(caller, callee.Name, call)
			}
		}
	}
}

// commonTitle returns the application name that all workloads share, from their "part-of" label or else
// their namespace. It returns "" if they differ or if the name is "default".
func (d *decoder) commonTitle() string {
	const partOf = "app.kubernetes.io/part-of"
	var title string
	titles := map[string]bool{}
	for _, w := range d.workloads {
		title = cmp.Or(w.labels[partOf], w.Get("metadata", "labels", partOf).Text(), w.namespace)
		titles[title] = true
	}
	if len(titles) != 1 || title == "default" {
		return ""
	}
	return title
}

// finish fills in d.topology with its title and the pools that serve requests, in file order. It reports an error if
// a pool has too many instances.
func (d *decoder) finish() {
	d.topology.Title = d.commonTitle()
	slices.SortStableFunc(d.pools, func(a, b *pool) int { return cmp.Compare(a.order, b.order) })
	for _, p := range d.pools {
		if p.Instances > topology.MaxInstances {
			d.Report(model.Error, "E133", p.Pos, "Check its replica count.",
				"%s has %d replicas, but the limit is %d.", p.Name, p.Instances, topology.MaxInstances)
		}
		// p.watched counts the addresses that p uses only for health checks.
		if p.watched > 1 && len(p.Calls) == 0 && !p.called {
			// This is a status page: it only checks the health of other services.
			d.leaveOut(p.Name, topology.Operators) // this constant is the text "admin tool"
			continue
		}
		if p.leftOut || (p.External && !p.called) { // no request needs it
			continue
		}
		if p.onNodes && !p.called && p.Entry == "" {
			// This is a DaemonSet that neither services nor users call.
			d.leaveOut(p.Name, "node agent")
			continue
		}
		d.topology.Services = append(d.topology.Services, p.Service)
	}
	d.topology.AdoptStores() // gives each uncalled data store a caller with a matching name, as "geo" for "geo-db"

	// List each name only once.
	seen := map[string]bool{}
	d.topology.LeftOut = slices.DeleteFunc(d.topology.LeftOut, func(l topology.LeftOut) bool {
		twice := seen[l.Name]
		seen[l.Name] = true
		return twice
	})
}
