package kubernetes

import (
	"cmp"
	"slices"

	"nines/model"
	"nines/model/encoding/topology"
	"nines/model/encoding/yaml"
)

// readPolicies takes network policies as witnesses of calls. What a policy lets pass by name is
// confirmed or added, and what is doubtful and none lets pass is no call.
func (d *decoder) readPolicies() {
	callers := map[*pool]map[*pool]bool{} // of those that do not let everybody in
	open := map[*pool]bool{}
	for _, o := range d.of("NetworkPolicy") {
		subjects := poolsOf(d.selected(o.Get("spec", "podSelector"), o.namespace))
		for _, rule := range o.Get("spec", "ingress").Items() {
			peers := rule.Get("from").Items()
			for _, peer := range peers {
				from := d.peers(o, peer)
				if !d.spend(o.Pos(), len(from)*len(subjects)) {
					return
				}
				for _, to := range subjects {
					open[to] = open[to] || from == nil
					if callers[to] == nil {
						callers[to] = map[*pool]bool{}
					}
					for _, p := range from {
						callers[to][p] = true
					}
				}
				d.allow(o, from, subjects)
			}
			for _, to := range subjects {
				open[to] = open[to] || len(peers) == 0
			}
		}
		for _, rule := range o.Get("spec", "egress").Items() {
			for _, peer := range rule.Get("to").Items() {
				d.allow(o, subjects, d.peers(o, peer))
			}
		}
	}
	for _, from := range d.pools {
		from.Calls = slices.DeleteFunc(from.Calls, func(c topology.Call) bool {
			to := d.names[c.To]
			return c.Doubt != "" && callers[to] != nil && !open[to] && !callers[to][from]
		})
	}
}

// peers are the pools that a rule names by the labels of their pods; none if it lets everybody
// pass, or somebody else.
func (d *decoder) peers(o object, peer *yaml.Node) []*pool {
	namespace := o.namespace
	if peer.Get("namespaceSelector") != nil {
		namespace = ""
	}
	return poolsOf(d.selected(peer.Get("podSelector"), namespace))
}

// allow adds the calls that a policy lets pass, unless it does so for whole groups.
func (d *decoder) allow(o object, from, to []*pool) {
	const few = 5
	if len(from)*len(to) > few {
		return
	}
	call := topology.Call{Source: "network policy", Pos: o.Pos()}
	if len(from) > 1 || len(to) > 1 {
		call.Doubt = "allowed by NetworkPolicy " + o.name + ", which covers several services"
	}
	for _, caller := range from {
		for _, callee := range to {
			if caller != callee && !caller.leftOut && !callee.leftOut {
				d.add(caller, callee.Name, call)
			}
		}
	}
}

// finish lists the services that answer requests.
func (d *decoder) finish() {
	titles := map[string]bool{}
	for _, w := range d.workloads {
		titles[cmp.Or(w.labels["app.kubernetes.io/part-of"], w.Get("metadata", "labels", "app.kubernetes.io/part-of").Text(), w.namespace)] = true
	}
	for title := range titles {
		if len(titles) == 1 && title != "default" {
			d.topology.Title = title
		}
	}
	slices.SortStableFunc(d.pools, func(a, b *pool) int { return cmp.Compare(a.order, b.order) })
	for _, p := range d.pools {
		if p.Instances > topology.MaxInstances {
			d.Report(model.Error, "E133", p.Pos, "Check its replica count.",
				"%s has %d replicas, but the limit is %d.", p.Name, p.Instances, topology.MaxInstances)
		}
		switch {
		case p.watched > 1 && len(p.Calls) == 0 && !p.called:
			d.leaveOut(p.Name, topology.Operators)
		case p.leftOut, p.External && !p.called:
		case p.onNodes && !p.called && p.Entry == "":
			d.leaveOut(p.Name, "node agent")
		default:
			d.topology.Services = append(d.topology.Services, p.Service)
		}
	}
	d.topology.AdoptStores()
	seen := map[string]bool{}
	d.topology.LeftOut = slices.DeleteFunc(d.topology.LeftOut, func(l topology.LeftOut) bool {
		twice := seen[l.Name]
		seen[l.Name] = true
		return twice
	})
}
