package kubernetes

import (
	"path"
	"slices"
	"strings"

	"nines/cmd/internal/importer/yaml"
	"nines/model"
)

// This file reads where the pods of a workload keep their data.

// sharesDisk reports whether all pods of p mount one claim, which the files limit to one node.
func (d *decoder) sharesDisk(p *pool) bool {
	return slices.ContainsFunc(d.namedClaims(p.workloads[0]), func(claim *yaml.Node) bool {
		lacksClaim := func(w *workload) bool { return !slices.Contains(d.namedClaims(w), claim) }
		return claim != nil && d.isForOneNode(claim) && !slices.ContainsFunc(p.workloads, lacksClaim)
	})
}

// hasDisk reports whether the pods of w use a persistent volume that can be attached to only one node at a time.
func (d *decoder) hasDisk(w *workload) bool {
	return slices.ContainsFunc(append(d.namedClaims(w), w.Get("spec", "volumeClaimTemplates").Items()...), d.isForOneNode)
}

// namedClaims returns the claims that the volumes of w name, with nil for each that is not in the files.
func (d *decoder) namedClaims(w *workload) (claims []*yaml.Node) {
	for _, volume := range w.podSpec.Get("volumes").Items() {
		if name := volume.Get("persistentVolumeClaim", "claimName").Text(); name != "" {
			claim, _ := d.find("PersistentVolumeClaim", name, w.namespace)
			claims = append(claims, claim.Node)
		}
	}
	return claims
}

// isForOneNode reports whether a claim has neither ReadWriteMany nor ReadOnlyMany. That is assumed for nil.
func (d *decoder) isForOneNode(claim *yaml.Node) bool {
	if d.tries == model.ShareVolume && d.sharable[claim] {
		return false
	}
	isShared := func(mode *yaml.Node) bool { return strings.HasSuffix(mode.Text(), "Many") }
	return !slices.ContainsFunc(claim.Get("spec", "accessModes").Items(), isShared)
}

// systemFolders are the folders of a node that hold no application's data.
var systemFolders = strings.Fields("/dev /etc /lib /proc /run /sys /usr /var/log /var/run")

// hasDataOnNode reports whether a container of w can write to a folder of its node through a hostPath volume.
func (w *workload) hasDataOnNode() bool {
	isWritten := map[string]bool{} // by the name of the volume
	for _, c := range w.podSpec.Get("containers").Items() {
		for _, mount := range c.Get("volumeMounts").Items() {
			name := mount.Get("name").Text()
			isWritten[name] = isWritten[name] || mount.Get("readOnly").Text() != "true"
		}
	}
	return slices.ContainsFunc(w.podSpec.Get("volumes").Items(), func(volume *yaml.Node) bool {
		folder := path.Clean(volume.Get("hostPath", "path").Text())
		isInside := func(system string) bool { return strings.HasPrefix(folder+"/", system+"/") }
		isDevice := slices.Contains([]string{"Socket", "CharDevice"}, volume.Get("hostPath", "type").Text())
		return volume.Get("hostPath") != nil && isWritten[volume.Get("name").Text()] && !isDevice &&
			!slices.ContainsFunc(systemFolders, isInside)
	})
}
