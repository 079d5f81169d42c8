package kubernetes

import (
	"cmp"
	"slices"
	"strings"

	"nines/model/encoding/topology"
	"nines/model/encoding/yaml"
)

// A label is of the pods of a workload.
type label struct{ key, value string }

// A workload runs pods that are alike.
type workload struct {
	object
	labels    map[string]string // of its pods
	pod       *yaml.Node        // their specification
	main      *yaml.Node        // the container that answers
	software  topology.Software
	instances int  // 0: one on each node
	recreated bool // a deploy ends all of them before it starts new ones
	pool      *pool
}

// builtIn are groups of the API whose objects run nothing, but for those that have a pod template.
func builtIn(group string) bool {
	return slices.Contains([]string{"", "apps", "autoscaling", "batch", "extensions", "policy"}, group) || strings.HasSuffix(group, ".k8s.io")
}

// within follows keys through an object that may have any shape.
func within(n *yaml.Node, path ...string) *yaml.Node {
	for _, key := range path {
		if !n.IsMap() {
			return nil
		}
		n = n.Get(key)
	}
	return n
}

// minimums are the instances of workloads, by their order, that something else than the workload
// states: an autoscaler, or a Rollout that refers to it.
func (d *decoder) minimums() map[int]int {
	all := map[int]int{}
	for _, o := range d.objects {
		target, least := within(o.Node, "spec", "scaleTargetRef"), 0
		switch {
		case o.kind == "HorizontalPodAutoscaler":
			least = o.Get("spec", "minReplicas").Int(1)
		case o.kind == "ScaledObject" && o.group == "keda.sh":
			least = o.Get("spec", "minReplicaCount").Int(0)
		case o.kind == "Rollout" && o.group == "argoproj.io":
			target, least = o.Get("spec", "workloadRef"), o.Get("spec", "replicas").Int(1)
		default:
			continue
		}
		if w, found := d.find(cmp.Or(target.Get("kind").Text(), "Deployment"), target.Get("name").Text(), o.namespace); found && (o.kind != "HorizontalPodAutoscaler" || within(w.Node, "spec", "replicas").Text() != "0") { // which is switched off
			all[w.order] = max(1, least)
		}
	}
	return all
}

func (d *decoder) findWorkloads() {
	minimums := d.minimums()
	for _, o := range d.objects {
		template := within(o.Node, "spec", "template")
		runs := within(template, "spec", "containers").IsList()
		if o.kind == "Pod" && o.group == "" {
			template, runs = o.Node, true
		}
		hook := within(o.Node, "metadata", "annotations", "helm.sh/hook") != nil
		switch {
		case o.kind == "Job" || o.kind == "CronJob" || runs && hook:
			d.leaveOut(o.name, topology.Job)
			continue
		case !runs && !builtIn(o.group):
			d.customResource(o)
			continue
		case !runs || d.owned(o):
			continue
		}
		w := &workload{object: o, labels: map[string]string{}, pod: template.Get("spec"), instances: 1}
		for key, value := range template.Get("metadata", "labels").Entries() {
			w.labels[key.Text()] = value.Text()
		}
		if least, scaled := minimums[o.order]; scaled {
			w.instances = least
		} else if o.kind == "DaemonSet" {
			w.instances = 0
		} else if o.kind != "Pod" {
			if w.instances = o.Get("spec", "replicas").Int(1); w.instances < 1 {
				d.leaveOut(o.name, "scaled to 0 replicas")
				continue
			}
		}
		w.recreated = o.Get("spec", "strategy", "type").Text() == "Recreate"
		main := template.Get("metadata", "annotations", "kubectl.kubernetes.io/default-container").Text()
		containers := w.pod.Get("containers").Items()
		for _, c := range containers {
			if isSidecar(c) && len(containers) > 1 {
				continue
			}
			if w.main == nil || w.software.LeftOut != "" || main != "" && c.Get("name").Text() == main {
				w.main, w.software = c, topology.SoftwareOf(o.name, c.Get("image").Text())
				// A chart puts the name of its release before that of the workload.
				for _, name := range []string{c.Get("name").Text(), w.labels["app.kubernetes.io/component"]} {
					w.software.LeftOut = cmp.Or(w.software.LeftOut, topology.SoftwareOf(name, "").LeftOut)
				}
			}
		}
		if slices.Contains(platform, o.namespace) && !w.isController() {
			w.software.LeftOut = cmp.Or(w.software.LeftOut, topology.Cluster)
		}
		if w.software.LeftOut != "" {
			d.leaveOut(o.name, w.software.LeftOut)
		}
		d.workloads = append(d.workloads, w)
		d.byOrder[o.order] = w
		for key, value := range w.labels {
			d.labels[key] = true
			d.byLabel[label{key, value}] = append(d.byLabel[label{key, value}], w)
		}
	}
}

// platform are namespaces in which the cluster, its network and its tools run, and no service of a team.
var platform = strings.Fields(`kube-system kube-public kube-node-lease local-path-storage calico-system calico-apiserver tigera-operator cilium-secrets
	metallb-system istio-system linkerd linkerd-viz linkerd-jaeger consul argocd argo-rollouts flux-system cert-manager external-secrets gatekeeper-system kyverno
	keda velero karpenter longhorn-system cattle-system cattle-fleet-system kubernetes-dashboard gmp-system gke-managed-system monitoring observability`)

// isController says whether requests of users come through w: that of an Ingress, or a gateway.
func (w *workload) isController() bool {
	text := w.name + " " + w.main.Get("image").Text()
	return w.software.Proxy || strings.Contains(text, "ingress") || strings.Contains(text, "gateway")
}

// keepPlatform takes back that what runs the cluster is left out, if the files are those of nothing else.
func (d *decoder) keepPlatform() {
	if slices.ContainsFunc(d.workloads, func(w *workload) bool { return w.software.LeftOut == "" && w.software.Title == "" }) {
		return
	}
	for _, w := range d.workloads {
		if w.software.LeftOut == topology.Cluster {
			w.software.LeftOut = ""
		}
	}
	d.topology.LeftOut = slices.DeleteFunc(d.topology.LeftOut, func(l topology.LeftOut) bool { return l.Why == topology.Cluster })
}

// isSidecar says whether a container is the proxy that a service mesh puts into each pod.
func isSidecar(container *yaml.Node) bool {
	return slices.Contains(strings.Fields("istio-proxy linkerd-proxy consul-dataplane kuma-sidecar daprd"), container.Get("name").Text())
}

func (d *decoder) leaveOut(name, why string) {
	d.topology.LeftOut = append(d.topology.LeftOut, topology.LeftOut{Name: name, Why: why})
}

// owned says whether another object of the files made o, as a Deployment its ReplicaSets.
func (d *decoder) owned(o object) bool {
	for _, owner := range o.Get("metadata", "ownerReferences").Items() {
		if _, found := d.find(owner.Get("kind").Text(), owner.Get("name").Text(), o.namespace); found {
			return true
		}
	}
	return false
}

// selected are the workloads whose pods a selector matches: a map of labels, or matchLabels and
// matchExpressions. None does if it is empty. A label that no template has is given to pods while
// they run, as that of a primary, so it tells nothing here.
func (d *decoder) selected(selector *yaml.Node, namespace string) []*workload {
	want, expressions := selector, selector.Get("matchExpressions").Items()
	if selector.Get("matchLabels") != nil || expressions != nil {
		want = selector.Get("matchLabels")
	}
	candidates, wanted := d.workloads, 0
	for key, value := range want.Entries() {
		if d.labels[key.Text()] {
			wanted++
			if with := d.byLabel[label{key.Text(), value.Text()}]; len(with) < len(candidates) {
				candidates = with
			}
		}
	}
	for _, e := range expressions {
		wanted += 1 + len(e.Get("values").Items())
	}
	if wanted == 0 || !d.spend(selector.Pos(), len(candidates)*wanted) {
		return nil
	}
	var list []*workload
next:
	for _, w := range candidates {
		if w.namespace != namespace && w.namespace != "" && namespace != "" {
			continue
		}
		for key, value := range want.Entries() {
			if got, has := w.labels[key.Text()]; d.labels[key.Text()] && (!has || got != value.Text()) {
				continue next
			}
		}
		for _, e := range expressions {
			got, has := w.labels[e.Get("key").Text()]
			among := slices.ContainsFunc(e.Get("values").Items(), func(v *yaml.Node) bool { return has && v.Text() == got })
			switch operator := e.Get("operator").Text(); {
			case operator == "In" && !among, operator == "NotIn" && among, operator == "Exists" && !has, operator == "DoesNotExist" && has:
				continue next
			}
		}
		list = append(list, w)
	}
	return list
}

// spread is what the pods of w avoid to share.
func (d *decoder) spread(w *workload) topology.Spread {
	most := topology.Anywhere
	if w.instances == 0 { // one on each
		most = topology.OverHosts
	}
	over := func(term *yaml.Node) {
		selector := term.Get("labelSelector")
		everything := selector != nil && selector.Get("matchLabels") == nil && selector.Get("matchExpressions") == nil
		if !everything && !slices.Contains(d.selected(selector, w.namespace), w) { // without a selector it has no effect
			return
		}
		switch term.Get("topologyKey").Text() {
		case "kubernetes.io/hostname":
			most = max(most, topology.OverHosts)
		case "topology.kubernetes.io/zone", "failure-domain.beta.kubernetes.io/zone":
			most = max(most, topology.OverZones)
		}
	}
	apart := w.pod.Get("affinity", "podAntiAffinity")
	for _, term := range apart.Get("requiredDuringSchedulingIgnoredDuringExecution").Items() {
		over(term)
	}
	for _, preferred := range apart.Get("preferredDuringSchedulingIgnoredDuringExecution").Items() {
		over(preferred.Get("podAffinityTerm"))
	}
	for _, constraint := range w.pod.Get("topologySpreadConstraints").Items() {
		over(constraint)
	}
	return most
}

// hasDisk says whether a pod of w has one that is on one node at a time.
func (d *decoder) hasDisk(w *workload) bool {
	claims := w.Get("spec", "volumeClaimTemplates").Items()
	for _, volume := range w.pod.Get("volumes").Items() {
		if name := volume.Get("persistentVolumeClaim", "claimName").Text(); name != "" {
			claim, _ := d.find("PersistentVolumeClaim", name, w.namespace)
			claims = append(claims[:len(claims):len(claims)], claim.Node)
		}
	}
	return slices.ContainsFunc(claims, func(claim *yaml.Node) bool {
		return !slices.ContainsFunc(claim.Get("spec", "accessModes").Items(), func(mode *yaml.Node) bool { return mode.Text() == "ReadWriteMany" })
	})
}

// volatile tells where a store keeps its data if they are lost with the pod, else "".
func (w *workload) volatile() string {
	if !w.software.Store || len(w.Get("spec", "volumeClaimTemplates").Items()) > 0 {
		return ""
	}
	mounted := map[string]bool{}
	for _, mount := range w.main.Get("volumeMounts").Items() {
		mounted[mount.Get("name").Text()] = mount.Get("mountPath").Text() != "/tmp"
	}
	remark := "no volume, so its data is lost when the container restarts"
	for _, volume := range w.pod.Get("volumes").Items() {
		if !mounted[volume.Get("name").Text()] {
			continue
		}
		for key, source := range volume.Entries() {
			switch key.Text() {
			case "name", "configMap", "secret", "projected", "downwardAPI":
			case "emptyDir":
				if within(source, "medium").Text() != "Memory" {
					remark = "uses an emptyDir, so its data is lost when the pod is replaced"
				}
			default:
				return ""
			}
		}
	}
	return remark
}
