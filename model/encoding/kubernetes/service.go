package kubernetes

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"nines/model"
	"nines/model/encoding/topology"
	"nines/model/encoding/yaml"
)

// A service is a Service: a name for the pods that it selects, or for something elsewhere.
type service struct {
	object
	workloads []*workload
	pools     []*pool
}

// A pool is a service of the model: what answers to one name.
type pool struct {
	topology.Service
	namespace string
	workloads []*workload
	order     int // in the files; what they do not declare is last
	leftOut   bool
	called    bool
	watched   int            // addresses that it only looks at
	onNodes   bool           // it is on each node, without a Service
	calls     map[string]int // index of each callee in Calls
}

// claim gives a pool a name that no other has.
func (d *decoder) claim(p *pool, name string) {
	unique := name
	if d.names[unique] != nil && p.namespace != "" {
		unique += "-" + p.namespace
	}
	for i := 2; d.names[unique] != nil; i++ {
		unique = fmt.Sprintf("%s-%d", name, i)
	}
	d.names[unique] = p
	p.Name = unique
}

// findPools puts workloads together that one Service selects, so that any of them answers. Where
// each of them has a narrower Service, the wide one does so only if it has an address of its own
// and they run the same program, as a canary does.
func (d *decoder) findPools() {
	narrowest := map[*workload]int{} // how many workloads the narrowest Service around it selects
	var services []*service
	for _, o := range d.objects {
		if o.kind != "Service" || o.group != "" {
			continue
		}
		s := &service{object: o, workloads: d.selected(o.Get("spec", "selector"), o.namespace)}
		d.services[o.name] = append(d.services[o.name], s)
		services = append(services, s)
		for _, w := range s.workloads {
			if n := narrowest[w]; n == 0 || n > len(s.workloads) {
				narrowest[w] = len(s.workloads)
			}
		}
	}
	sets := model.NewDisjointSets(len(d.objects)) // workloads of one pool
	for _, s := range services {
		headless, same, narrower := s.Get("spec", "clusterIP").Text() == "None", true, true
		for _, w := range s.workloads {
			same = same && program(w) == program(s.workloads[0])
			narrower = narrower && narrowest[w] < len(s.workloads)
		}
		if narrower && (headless || !same) {
			continue
		}
		for _, w := range s.workloads {
			sets.Join(w.order, s.workloads[0].order)
		}
	}
	members := map[int][]*workload{} // by pool
	for _, w := range d.workloads {
		members[sets.Find(w.order)] = append(members[sets.Find(w.order)], w)
	}
	around := map[int][]string{} // Services that select all of a pool
	for _, s := range services {
		inside := map[int]int{}
		for _, w := range s.workloads {
			pool := sets.Find(w.order)
			if inside[pool]++; inside[pool] == len(members[pool]) {
				around[pool] = append(around[pool], s.name)
			}
		}
	}
	for _, w := range d.workloads {
		if w.pool == nil {
			d.pool(members[sets.Find(w.order)], around[sets.Find(w.order)])
		}
		if w.kind == "Service" { // of Knative
			d.services[w.name] = append(d.services[w.name], &service{object: w.object, pools: []*pool{w.pool}})
		}
	}
	for _, s := range services {
		s.pools = poolsOf(s.workloads)
	}
	for _, s := range d.operated { // others call them by their name and something behind it
		name := s.name
		if d.names[name] != nil {
			name += "-" + strings.ToLower(s.kind)
		}
		d.claim(s.pools[0], name)
	}
}

// poolsOf lists the pools of workloads, each once.
func poolsOf(workloads []*workload) []*pool {
	var list []*pool
	seen := map[*pool]bool{}
	for _, w := range workloads {
		if !seen[w.pool] {
			seen[w.pool] = true
			list = append(list, w.pool)
		}
	}
	return list
}

// program is what a workload runs, whatever its version.
func program(w *workload) string {
	image, _, _ := strings.Cut(w.main.Get("image").Text(), "@")
	if i := strings.LastIndexByte(image, ':'); i > strings.LastIndexByte(image, '/') {
		image = image[:i]
	}
	return image
}

// fewNodes is how many a cluster has at least, as a rule.
const fewNodes = 3

// pool makes one of workloads and the names of the Services that select all of them.
func (d *decoder) pool(workloads []*workload, services []string) {
	w := workloads[0]
	p := &pool{namespace: w.namespace, workloads: workloads, order: w.order, leftOut: true}
	p.Pos, p.Title, p.Spread = w.Pos(), w.software.Title, topology.OverZones
	p.Detect, p.Unready = longest(workloads, "livenessProbe"), longest(workloads, "readinessProbe")
	for _, w := range workloads {
		w.pool = p
		p.leftOut = p.leftOut && w.software.LeftOut != ""
		p.onNodes = p.onNodes || w.instances == 0 && len(services) == 0
		p.Instances += w.instances
		if w.instances == 0 {
			p.Instances += fewNodes
			p.Remark = fmt.Sprintf("a DaemonSet, assumed to run on %d nodes", fewNodes)
		}
		p.Spread = min(p.Spread, d.spread(w))
		p.Zonal = p.Zonal || d.hasDisk(w)
		p.Stateful = p.Stateful || p.Zonal || w.kind == "StatefulSet"
		p.Remark = cmp.Or(p.Remark, w.volatile())
		p.Recreated = p.Recreated || w.recreated
		p.Alone = p.Alone || w.kind == "Pod"
		p.StaysDown = p.StaysDown || w.kind == "Pod" && cmp.Or(w.pod.Get("restartPolicy").Text(), "Always") != "Always"
	}
	p.Replicate(w.name, w.software.Agreement, w.software.Agreement == topology.Primary && p.Instances > 1 && mentions(w.pod, topology.Takeover()))
	if p.Instances == 1 {
		p.Spread = topology.Anywhere
	}
	name := ""
	for _, s := range services {
		if slices.ContainsFunc(workloads, func(w *workload) bool { return s == w.name || strings.HasPrefix(s, w.name+"-") }) {
			name = "" // as its workload, perhaps with -headless or -external behind it
			break
		} else if !strings.Contains(s, "metrics") && (name == "" || len(s) < len(name)) {
			name = s
		}
	}
	d.claim(p, cmp.Or(name, w.name))
	d.pools = append(d.pools, p)
}

// longest is how long a main container of the workloads hangs before a probe has seen it, at the latest; 0 if
// one has none.
func longest(workloads []*workload, probe string) float64 {
	most := 0.0
	for _, w := range workloads {
		n := w.main.Get(probe)
		if n == nil {
			return 0
		}
		most = max(most, float64(max(1, n.Get("periodSeconds").Int(10)))*float64(max(1, n.Get("failureThreshold").Int(3))))
	}
	return most
}

// mentions says whether any text of n matches a pattern, but for long ones.
func mentions(n *yaml.Node, pattern *regexp.Regexp) bool {
	const long = 200
	if n.IsText() {
		return len(n.Text()) < long && pattern.MatchString(n.Text())
	} else if n.IsList() {
		return slices.ContainsFunc(n.Items(), func(item *yaml.Node) bool { return mentions(item, pattern) })
	}
	for key, value := range n.Entries() {
		if mentions(key, pattern) || mentions(value, pattern) {
			return true
		}
	}
	return false
}

// readBudgets finds out how many instances have to be there. That only one at a time may be taken out
// does not mean that all others are needed.
func (d *decoder) readBudgets() {
	for _, o := range d.of("PodDisruptionBudget") {
		spec, instances := o.Get("spec"), map[*pool]int{}
		workloads := d.selected(spec.Get("selector"), o.namespace)
		for _, w := range workloads {
			instances[w.pool] += w.instances
		}
		for _, p := range poolsOf(workloads) {
			// One that lets none go is against evictions, and says nothing of how many are needed.
			if needed := scaled(spec.Get("minAvailable"), instances[p]); needed < instances[p] {
				p.Needed = max(p.Needed, min(needed, p.Instances))
			}
		}
	}
}

// scaled is a number or a percentage of all, rounded up as Kubernetes does.
func scaled(n *yaml.Node, all int) int {
	digits, percent := strings.CutSuffix(n.Text(), "%")
	share, err := strconv.Atoi(digits)
	if !percent || err != nil || share < 0 || share > 100 {
		return n.Int(0)
	}
	return (share*all + 99) / 100
}

// findEntries finds out what users reach: services of the types that are open to the outside, and
// what an Ingress or a route leads to.
func (d *decoder) findEntries() {
	open := func(kind string) {
		for _, o := range d.of("Service") {
			if o.group == "" && o.Get("spec", "type").Text() == kind {
				d.enter(o, o.name)
			}
		}
	}
	open("LoadBalancer")
	for _, o := range d.of("Ingress", "HTTPRoute", "GRPCRoute", "TLSRoute", "TCPRoute", "IngressRoute", "HTTPProxy", "Route", "VirtualService") {
		gateways := within(o.Node, "spec", "gateways")
		parents := within(o.Node, "spec", "parentRefs").Items()
		inner := parents != nil && !slices.ContainsFunc(parents, func(p *yaml.Node) bool { return within(p, "kind").Text() != "Service" })
		if inner || o.kind == "VirtualService" && !slices.ContainsFunc(gateways.Items(), func(g *yaml.Node) bool { return g.Text() != "mesh" }) {
			continue // for calls within the cluster
		}
		d.backends(o, within(o.Node, "spec"))
	}
	open("NodePort")
	d.passControllers()
}

// passControllers lets what an Ingress leads to need the controller that does so, if the files
// have one.
func (d *decoder) passControllers() {
	var controllers []*pool
	for _, p := range d.pools {
		if strings.HasPrefix(p.Entry, "LoadBalancer") && slices.ContainsFunc(p.workloads, func(w *workload) bool {
			return strings.Contains(w.main.Get("image").Text(), "ingress") || slices.Contains([]string{"Traefik", "Kong"}, w.software.Title)
		}) {
			controllers = append(controllers, p)
		}
	}
	for _, p := range d.pools {
		if len(controllers) == 1 && strings.HasPrefix(p.Entry, "Ingress") && p != controllers[0] {
			d.add(p, controllers[0].Name, topology.Call{Source: p.Entry, Pos: p.Pos})
			p.Behind = true
		}
	}
}

// backends follows an Ingress or a route to the Services that it names, wherever it does.
func (d *decoder) backends(o object, n *yaml.Node) {
	if n.IsList() {
		for _, item := range n.Items() {
			d.backends(o, item)
		}
	} else if n.IsMap() {
		for key, value := range n.Entries() {
			switch key.Text() {
			case "serviceName": // of an Ingress before version 1
				d.enter(o, value.Text())
			case "service", "to": // of an Ingress, of a Route of OpenShift
				d.enter(o, within(value, "name").Text())
			case "destination": // of Istio
				d.enter(o, within(value, "host").Text())
			case "backendRefs", "services": // of the Gateway API, of Traefik and Contour
				for _, item := range value.Items() {
					host := within(item, "name").Text()
					if namespace := within(item, "namespace").Text(); namespace != "" {
						host += "." + namespace + ".svc"
					}
					d.enter(o, host)
				}
			default:
				d.backends(o, value)
			}
		}
	}
}

func (d *decoder) enter(o object, host string) {
	for _, p := range d.resolve(host, o.namespace) {
		if p.Entry == "" {
			p.Entry = o.kind + " " + o.name
			if o.kind == "Service" {
				p.Entry = o.Get("spec", "type").Text() + " " + o.name
			}
		}
	}
}
