package kubernetes

import (
	"cmp"
	"slices"
	"strings"

	"nines/model"
	"nines/model/encoding/topology"
)

// A pool is a set of interchangeable pods, or an external service. This file finds the pools behind a host name.

// resolve returns the pools that a host name refers to from a namespace, or nil if it is unknown. Like the cluster's
// DNS, it accepts "name", "name.namespace" and "name.namespace.svc.cluster.local", each optionally after the name of a
// pod. For the host of a managed cloud service, it creates an external pool.
func (d *decoder) resolve(host, namespace string) []*pool {
	// Drop ".svc" and everything after it. The added dot also finds ".svc" at the end of the host.
	local, _, hasSvcSuffix := strings.Cut(host+".", ".svc.")
	parts := strings.Split(strings.TrimSuffix(local, "."), ".")
	var list []*pool
	if hasSvcSuffix || !d.isInternetHost(parts) {
		list = d.resolveInCluster(parts, namespace)
	}
	if list == nil && len(parts) > 2 {
		// Managed returns the name of the cloud service that the host belongs to, or "".
		if title := topology.Managed(host); title != "" {
			return d.externalPool(host, parts[0], title, "", model.Pos{})
		}
	}
	return list
}

// resolveInCluster returns the pools that a host name in the cluster refers to from a namespace, or nil if it is
// unknown. The name is given as its dot-separated parts, without ".svc" and what follows it.
func (d *decoder) resolveInCluster(parts []string, namespace string) []*pool {
	switch len(parts) {
	case 1: // name
		return d.resolveService(parts[0], namespace)
	case 2: // name.namespace, or else pod.name
		if list := d.resolveService(parts[0], parts[1]); list != nil {
			return list
		}
		return poolOfPod(parts[0], d.resolveService(parts[1], namespace))
	case 3: // pod.name.namespace
		return poolOfPod(parts[0], d.resolveService(parts[1], parts[2]))
	}
	return nil
}

// isInternetHost reports whether the parts of a host name end in a top-level domain, as in example.com. It reports
// false if the files define a Service "example" in the namespace "com".
func (d *decoder) isInternetHost(parts []string) bool {
	if len(parts) < 2 {
		return false
	}
	name, ending := parts[len(parts)-2], parts[len(parts)-1]
	return slices.Contains(topLevelDomains, ending) && !d.hasService(name, ending)
}

// topLevelDomains are common endings of internet hosts, which are unlikely to be namespaces.
var topLevelDomains = strings.Fields("ai app cloud co com dev info io net org tech")

// hasService reports whether the files define a Service with exactly this name and namespace.
func (d *decoder) hasService(name, namespace string) bool {
	return slices.ContainsFunc(d.services[name], func(s *service) bool { return s.namespace == namespace })
}

// namespacesMatch reports whether two namespaces are equal or either is unspecified.
func namespacesMatch(a, b string) bool {
	return a == b || a == "" || b == ""
}

// poolOfPod returns a slice with the one pool, among pools, that contains the pod with the given name. A
// pod's name starts with the name of its workload. It returns nil if no workload matches.
func poolOfPod(name string, pools []*pool) []*pool {
	for _, p := range pools {
		if slices.ContainsFunc(p.workloads, func(w *workload) bool { return strings.HasPrefix(name, w.name+"-") }) {
			return []*pool{p}
		}
	}
	return nil
}

// resolveService returns the pools behind the named Service in a namespace, or nil if there are none.
//
// It follows ExternalName Services, and creates external pools for those that point out of the cluster. A Service with
// neither a selector nor an external name is also taken to be external. If no Service has the name, it looks for a
// custom resource that an operator runs.
func (d *decoder) resolveService(name, namespace string) []*pool {
	var best *service
	for _, s := range d.services[name] {
		// Prefer an exact match of the namespace to a match with an unspecified namespace.
		if s.namespace == namespace || (best == nil && namespacesMatch(s.namespace, namespace)) {
			best = s
		}
	}
	if best == nil {
		return d.resolveCustomResource(name, namespace)
	}
	spec := best.Get("spec")
	// topology.Whole turns the host of one replica of a managed service into a name for the whole service.
	target := topology.Whole(strings.ToLower(strings.TrimSuffix(spec.Get("externalName").Text(), ".")))
	switch {
	case best.pools != nil || spec.Get("selector") != nil:
		return best.pools
	case target == "": // neither a selector nor an external name
		const remark = "a Service without a selector, assumed to run outside the cluster"
		return d.externalPool(name+"."+best.namespace, name, "", remark, best.Pos())
	case strings.Contains(target, ".svc"): // an alias for another Service
		local, _, _ := strings.Cut(target, ".svc")
		otherName, otherNamespace, _ := strings.Cut(local, ".")
		for _, s := range d.services[otherName] {
			if s.namespace == otherNamespace || s.namespace == "" {
				return s.pools
			}
		}
		return nil
	}
	return d.externalPool(target, name, topology.Managed(target), "", best.Pos())
}

// resolveCustomResource returns the pools that an operator runs for the custom resource with the given name. The name
// can have a suffix, so "db-rw" finds the resource "db". It returns nil if there is no such resource, or if the search
// exceeds the import's work limit.
func (d *decoder) resolveCustomResource(name, namespace string) []*pool {
	resources := d.operated // the custom resources of known operators
	if len(resources) == 0 {
		return nil
	}
	const resourcesPerWorkUnit = 100
	if !d.spend(resources[0].Pos(), len(resources)/resourcesPerWorkUnit) {
		return nil
	}
	for _, s := range resources {
		if strings.HasPrefix(name+"-", s.name+"-") && namespacesMatch(s.namespace, namespace) {
			return s.pools
		}
	}
	return nil
}

// externalPool returns the pool for an external service at host, as a slice with one element. It creates the pool on
// the first call for that host. name is the service's name in the model, and title names its software, if known.
// remark is a comment for the model, and defaults to the host.
func (d *decoder) externalPool(host, name, title, remark string, at model.Pos) []*pool {
	if d.external[host] == nil {
		p := &pool{order: len(d.objects)} // sorts after the pools that the files define
		p.Service = topology.Service{Title: title, Pos: at, Instances: 1, External: true, Remark: cmp.Or(remark, host)}
		p.Host = host
		d.assignName(p, name)
		d.external[host] = []*pool{p}
		d.pools = append(d.pools, p)
	}
	return d.external[host]
}
