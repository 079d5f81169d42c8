package kubernetes

import (
	"cmp"
	"fmt"
	"maps"
	"strconv"
)

// replicaOverrides returns the number of instances of each workload that an Argo Rollout or an autoscaler controls, by
// its index in d.objects. The lowest minimum of its autoscalers counts, but at least 1. It asks about each Rollout and
// autoscaler that it cannot apply.
func (d *decoder) replicaOverrides() map[int]countSetting {
	overrides := map[int]countSetting{}
	templateOf := map[int]object{} // by Rollout: the workload whose pod template it runs
	for _, o := range d.objectsOf("Rollout") {
		if o.group != "argoproj.io" || o.Get("spec", "workloadRef") == nil {
			continue
		}
		if w, found := d.targetOf(o, "workloadRef"); found {
			templateOf[o.index] = w
			overrides[w.index] = o.countIn("replicas")
		}
	}
	minimums := map[int]countSetting{}
	for _, o := range d.objects {
		if !tryGet(o.Node, "spec", "scaleTargetRef").IsMap() {
			continue
		}
		target, found := d.targetOf(o, "scaleTargetRef")
		if !found {
			continue
		}
		w := cmp.Or(templateOf[target.index], target)
		_, isRolledOut := overrides[target.index]
		switch field := minimumFields[o.kind]; {
		case field == "":
			d.askAboutScaler(o, "nines does not know this kind of autoscaler")
		case isRolledOut:
			d.askAboutScaler(o, "a Rollout runs the pods of its target")
		case !w.hasPodTemplate():
			d.askAboutScaler(o, "its target has no pod template")
		case o.kind == "HorizontalPodAutoscaler" && tryGet(target.Node, "spec", "replicas").Text() == "0":
			// Scaling to zero disables the autoscaler.
		default:
			if other, has := minimums[w.index]; !has || o.countIn(field).value < other.value {
				minimums[w.index] = o.countIn(field)
			}
		}
	}
	maps.Copy(overrides, minimums)
	return overrides
}

// minimumFields names the field with the lowest number of replicas in each kind of autoscaler.
var minimumFields = map[string]string{"HorizontalPodAutoscaler": "minReplicas", "ScaledObject": "minReplicaCount"}

// maximumFields names the field that limits each of the minimumFields.
var maximumFields = map[string]string{"minReplicas": "maxReplicas", "minReplicaCount": "maxReplicaCount"}

// countIn returns the number of pods in a field of the spec of o, but at least 1.
func (o object) countIn(field string) countSetting {
	count := countSetting{field: field, file: o.Pos().File, value: max(1, o.Get("spec", field).Int(1))}
	if limitField := maximumFields[field]; limitField != "" {
		if limit, err := strconv.Atoi(o.Get("spec", limitField).Text()); err == nil {
			count.limitField = limitField
			count.limit = limit
		}
	}
	return count
}

// targetOf returns the object that a field of the spec of o refers to, or else asks about o.
func (d *decoder) targetOf(o object, field string) (object, bool) {
	kind := cmp.Or(o.Get("spec", field, "kind").Text(), "Deployment")
	name := o.Get("spec", field, "name").Text()
	target, found := d.find(kind, name, o.namespace)
	if !found {
		d.askAboutScaler(o, fmt.Sprintf("the files have no %s %s in its namespace", kind, name))
	}
	return target, found
}

func (d *decoder) askAboutScaler(o object, why string) {
	d.topology.Assume("", fmt.Sprintf("the %s %s changes no number of replicas, because %s", o.kind, o.name, why),
		"correct its target, or write its lowest number of replicas after `x` in the model and delete this comment.")
}
