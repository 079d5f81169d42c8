package kubernetes

import "testing"

// TestBindingOfClaims checks which volumes a ReadWriteMany claim without a class may get.
func TestBindingOfClaims(t *testing.T) {
	volume := func(name, spec string) string {
		return "---\n{apiVersion: v1, kind: PersistentVolume, metadata: {name: " + name + "}, spec: {" + spec + "}}\n"
	}
	const many = "accessModes: [ReadWriteMany], "
	folder := volume("a", many+"hostPath: {path: /mnt}")
	web := manifest("Deployment", "web", "replicas: 3,", "volumes: [{name: v, persistentVolumeClaim: {claimName: c}}],", "") +
		"---\n{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: c}, spec: {" + many + "}}\n"
	for volumes, want := range map[string]int{
		folder: 1,
		folder + volume("b", many+"nfs: {path: /x}, claimRef: {name: c}"):   3,
		volume("a", many+"hostPath: {path: /mnt}, claimRef: {name: other}"): 3,
		volume("a", many+"hostPath: {path: /mnt}, claimRef: {name: c}"):     1,
		volume("a", "accessModes: [ReadWriteOnce], hostPath: {path: /mnt}"): 3,
	} {
		if got := decodeManifests(t, web+volumes).Find("web").Instances; got != want {
			t.Errorf("got %d replicas, want %d with\n%s", got, want, volumes)
		}
	}
}
