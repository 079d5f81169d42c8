package kubernetes

import (
	"cmp"
	"slices"
	"strings"

	"nines/model"
	"nines/model/encoding/topology"
)

// resolve finds the pools that a host name leads to from a namespace, as the DNS of the cluster
// does: name, name.namespace, name.namespace.svc.cluster.local, and the same behind the name of
// a pod; then what a provider runs there. There are none if the files declare none.
func (d *decoder) resolve(host, namespace string) []*pool {
	inside, _, inCluster := strings.Cut(host+".", ".svc.")
	parts := strings.Split(strings.TrimSuffix(inside, "."), ".")
	last := parts[len(parts)-1]
	var list []*pool
	switch {
	case len(parts) == 1:
		list = d.named(last, namespace)
	case !inCluster && slices.Contains(domains, last) && !slices.ContainsFunc(d.services[parts[len(parts)-2]], func(s *service) bool { return s.namespace == last }):
	case len(parts) == 2:
		if list = d.named(parts[0], last); list == nil {
			list = ofPod(parts[0], d.named(last, namespace))
		}
	case len(parts) == 3:
		list = ofPod(parts[0], d.named(parts[1], last))
	}
	if list == nil && len(parts) > 2 {
		if title := topology.Managed(host); title != "" {
			return d.external(host, parts[0], title, "", model.Pos{})
		}
	}
	return list
}

// domains end names that are no namespaces, unless the files have a Service there.
var domains = strings.Fields("ai app cloud co com dev info io net org tech")

// ofPod are those of pools that a pod is in, by its name.
func ofPod(name string, pools []*pool) []*pool {
	for _, p := range pools {
		if slices.ContainsFunc(p.workloads, func(w *workload) bool { return strings.HasPrefix(name, w.name+"-") }) {
			return []*pool{p}
		}
	}
	return nil
}

// named finds what a Service, or a custom resource of an operator, stands for.
func (d *decoder) named(name, namespace string) []*pool {
	var best *service
	for _, s := range d.services[name] {
		if s.namespace == namespace || best == nil && (s.namespace == "" || namespace == "") {
			best = s
		}
	}
	if best == nil && len(d.operated) > 0 && d.spend(d.operated[0].Pos(), len(d.operated)/100) {
		for _, s := range d.operated {
			if strings.HasPrefix(name+"-", s.name+"-") && (s.namespace == namespace || s.namespace == "" || namespace == "") {
				return s.pools
			}
		}
	}
	if best == nil {
		return nil
	}
	spec := best.Get("spec")
	target := topology.Whole(strings.ToLower(strings.TrimSuffix(spec.Get("externalName").Text(), ".")))
	switch {
	case best.pools != nil || spec.Get("selector") != nil:
		return best.pools
	case target == "":
		return d.external(name+"."+best.namespace, name, "", "a Service without a selector, assumed to run outside the cluster", best.Pos())
	case strings.Contains(target, ".svc"):
		inside, _, _ := strings.Cut(target, ".svc")
		other, in, _ := strings.Cut(inside, ".")
		for _, s := range d.services[other] {
			if s.namespace == in || s.namespace == "" {
				return s.pools
			}
		}
		return nil
	}
	return d.external(target, name, topology.Managed(target), "", best.Pos())
}

// external is a pool that somebody else runs.
func (d *decoder) external(host, name, title, remark string, at model.Pos) []*pool {
	if d.outside[host] == nil {
		p := &pool{order: len(d.objects)}
		p.External, p.Instances, p.Title, p.Remark, p.Pos = true, 1, title, cmp.Or(remark, host), at
		d.claim(p, name)
		d.outside[host] = []*pool{p}
		d.pools = append(d.pools, p)
	}
	return d.outside[host]
}
