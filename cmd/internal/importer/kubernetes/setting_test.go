package kubernetes

import (
	"strings"
	"testing"

	"nines/cmd/internal/importer/topology"
	"nines/model"
)

// TestSettingsRespectData checks that no setting lets two pods write to data that may have a single writer.
func TestSettingsRespectData(t *testing.T) {
	const (
		recreate = "replicas: 1, strategy: {type: Recreate},"
		mount    = "volumeMounts: [{name: v, mountPath: /data}],"
		claim    = "volumes: [{name: v, persistentVolumeClaim: {claimName: c}}],"
	)
	claimed := func(mode string) string {
		return "---\n{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: c}, spec: {accessModes: [" + mode + "]}}\n"
	}
	onNode := func(folder string) string { return "volumes: [{name: v, hostPath: {path: " + folder + "}}]," }
	web := func(spec, pod, container string) string { return manifest("Deployment", "web", spec, pod, container) }
	store := strings.Replace(manifest("Deployment", "db", "", claim, mount), "example/app", "postgres", 1)
	for name, c := range map[string]struct {
		manifests string
		want      model.Change
	}{
		"no data":         {web(recreate, "", ""), model.NoDowntime},
		"shared data":     {web(recreate, claim, mount) + claimed("ReadWriteMany"), model.NoDowntime},
		"one disk":        {web(recreate, claim, mount) + claimed("ReadWriteOnce"), ""},
		"unknown claim":   {web(recreate, claim, mount), ""},
		"data on a node":  {web(recreate, onNode("/srv/data"), mount), ""},
		"clock of a node": {web(recreate, onNode("/etc/localtime"), mount), model.NoDowntime},
		"read only":       {web(recreate, onNode("/srv/data"), "volumeMounts: [{name: v, readOnly: true}],"), model.NoDowntime},
		"two writers":     {web("replicas: 2,", claim, mount) + claimed("ReadWriteOnce"), model.ShareVolume},
		"one pod only":    {web("replicas: 2,", claim, mount) + claimed("ReadWriteOncePod"), ""},
		"with a store":    {web("replicas: 2,", claim, mount) + store + claimed("ReadWriteOnce"), ""},
		"pinned":          {web("", "nodeSelector: {topology.kubernetes.io/zone: a},", ""), model.Unpin},
		"pinned disk":     {web("", claim+"nodeSelector: {topology.kubernetes.io/zone: a},", mount), ""},
	} {
		top, _ := Decode(topology.File{Name: "app.yaml", Data: []byte(c.manifests)})
		var got model.Change
		for _, setting := range top.Find("web").Remedies {
			if setting.File != "app.yaml" {
				t.Errorf("%s: %s is in the file %q", name, setting.Text, setting.File)
			}
			if setting.Change != model.AddCheck {
				got += setting.Change
			}
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
