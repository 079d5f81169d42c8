package kubernetes

import (
	"slices"
	"strings"

	"nines/cmd/internal/importer/yaml"
)

// spotLabels are the labels with which EKS, Karpenter, GKE and AKS tell spot nodes from others. The value says whether
// only spot nodes have the label.
var spotLabels = map[string]bool{
	"eks.amazonaws.com/capacityType":        false,
	"karpenter.sh/capacity-type":            false,
	"cloud.google.com/gke-provisioning":     false,
	"cloud.google.com/gke-spot":             true,
	"cloud.google.com/gke-preemptible":      true,
	"kubernetes.azure.com/priority":         false,
	"kubernetes.azure.com/scalesetpriority": true,
}

// A capacity says what pods ask of their nodes. Of several conditions that must all hold, the highest decides.
type capacity int

const (
	anyCapacity capacity = iota
	onSpot               // they ask for spot nodes, perhaps among others
	offSpot              // they exclude spot nodes
)

// capacityOf returns what the nodeSelector and the required node affinity in the spec of a pod ask for.
func capacityOf(spec *yaml.Node) capacity {
	selected := anyCapacity
	for label := range spotLabels {
		if value := tryGet(spec, "nodeSelector", label); value != nil {
			selected = max(selected, capacityFor(label, "In", value))
		}
	}
	var terms []capacity // a node must match one of them
	for _, term := range tryGet(spec, "affinity", "nodeAffinity", required, "nodeSelectorTerms").Items() {
		c := selected
		for _, e := range term.Get("matchExpressions").Items() {
			c = max(c, capacityFor(e.Get("key").Text(), e.Get("operator").Text(), e.Get("values").Items()...))
		}
		terms = append(terms, c)
	}
	if terms == nil {
		return selected
	}
	return anyOf(terms)
}

// anyOf returns the capacity of pods that can have any capacity in a list, which must not be empty.
func anyOf(list []capacity) capacity {
	if slices.Contains(list, onSpot) {
		return onSpot
	}
	return slices.Min(list)
}

// capacityFor returns what one condition on a label of the node asks for.
func capacityFor(label, operator string, values ...*yaml.Node) capacity {
	marksSpot, isKnown := spotLabels[label]
	listsSpot := slices.ContainsFunc(values, func(value *yaml.Node) bool {
		return slices.Contains([]string{"spot", "preemptible", "true"}, strings.ToLower(value.Text()))
	})
	switch {
	case !isKnown:
	case operator == "In" && listsSpot, operator == "NotIn" && !listsSpot && !marksSpot, operator == "Exists" && marksSpot:
		return onSpot
	case operator == "In", operator == "NotIn" && listsSpot, operator == "DoesNotExist" && marksSpot:
		return offSpot
	}
	return anyCapacity
}

func (p *pool) setCapacity(c capacity) {
	p.Spot = c == onSpot
	p.AvoidsSpot = c == offSpot
	if p.Spot {
		p.addRemark("it selects spot nodes")
	}
}
