package kubernetes

import (
	"fmt"
	"slices"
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
		"pinned node":     {web("", "nodeName: n1, nodeSelector: {topology.kubernetes.io/zone: a},", ""), ""},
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

// Each setting has the effect of the edit that its text describes.
func TestSettingsMatchEdits(t *testing.T) {
	const (
		selector = "nodeSelector: {topology.kubernetes.io/zone: z},"
		affinity = "affinity: {nodeAffinity: {" + required +
			": {nodeSelectorTerms: [{matchExpressions: [{key: topology.kubernetes.io/zone, operator: In, values: [z]}]}]}}},"
		spread = "topologySpreadConstraints: [{maxSkew: 1, topologyKey: topology.kubernetes.io/zone, " +
			"whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: a}}}],"
		volume   = "volumes: [{name: v, persistentVolumeClaim: {claimName: c}}],"
		claim    = "--- {kind: PersistentVolumeClaim, metadata: {name: c}, spec: {accessModes: [ReadWriteOnce]}}\n"
		postgres = "{apiVersion: postgresql.cnpg.io/v1, kind: Cluster, metadata: {name: a}, " +
			"spec: {instances: 2, postgresql: {synchronous: {number: %d}}}}"
		liveness, readiness = "livenessProbe: {grpc: {port: 1}},", "readinessProbe: {grpc: {port: 1}},"
	)
	pods := func(spec, pod, container string) string { return manifest("Deployment", "a", spec, pod, container) }
	effect := func(s *topology.Service) string {
		return fmt.Sprintln(s.Instances, s.Needed, s.Spread, s.Zone, s.Zonal, s.Stateful, s.Recreated, s.Detect, s.Unready)
	}
	for _, c := range []struct{ manifests, text, old, new string }{
		{pods("replicas: 1,", spread, ""), "replicas: 2", "replicas: 1", "replicas: 2"},
		{fmt.Sprintf(postgres, 1), "instances: 3", "instances: 2", "instances: 3"},
		{fmt.Sprintf(postgres, 2), "instances: 3", "instances: 2", "instances: 3"},
		{pods("replicas: 1,", selector+spread, ""), "the zone from nodeSelector", selector, ""},
		{pods("replicas: 2,", selector+spread, ""), "the zone from nodeSelector", selector, ""},
		{pods("replicas: 2,", affinity+spread, ""), "the zone from nodeAffinity", affinity, ""},
		{pods("", selector+affinity, ""), "the zone from nodeSelector and nodeAffinity", selector + affinity, ""},
		{pods("", "", liveness), "a readinessProbe", liveness, liveness + readiness},
		{pods("", "", ""), "a readinessProbe and a livenessProbe", "name: main", liveness + readiness + "name: main"},
		{pods("strategy: {type: Recreate},", "", ""), "strategy.type: RollingUpdate", "Recreate", "RollingUpdate"},
		{pods("replicas: 2,", volume+spread, "") + claim, "accessModes: [ReadWriteMany] on a new claim (copy the data of c to it)",
			"Once", "Many"},
		{pods("replicas: 2, strategy: {type: Recreate},", "", hostPort), "strategy.type: RollingUpdate with maxSurge: 0 and maxUnavailable: 1",
			"Recreate", "RollingUpdate, rollingUpdate: {maxSurge: 0, maxUnavailable: 1}"},
	} {
		s, _ := serviceIn(t, c.manifests, "a")
		edited, _ := serviceIn(t, strings.Replace(c.manifests, c.old, c.new, 1), "a")
		settings := append(s.Remedies, s.Setting)
		i := slices.IndexFunc(settings, func(x *topology.Setting) bool { return x != nil && x.Text == c.text })
		if i < 0 {
			t.Errorf("%s\nhas no setting %q", c.manifests, c.text)
		} else if got := effect(s.With(settings[i])); got != effect(edited) || got == effect(s) {
			t.Errorf("%s\n%q turns %sinto %swant %s", c.manifests, c.text, effect(s), got, effect(edited))
		}
	}
}

const hostPort = "ports: [{containerPort: 80, hostPort: 80}],"

// A setting is offered only if the scheduler can place the pods that it needs, and the API accepts it.
func TestSettingsWorkOnACluster(t *testing.T) {
	const (
		one, three = "replicas: 1, strategy: {type: Recreate},", "replicas: 3, strategy: {type: Recreate},"
		onNode     = "nodeSelector: {kubernetes.io/hostname: n},"
		inZone     = "nodeSelector: {topology.kubernetes.io/zone: z},"
		rolling    = "strategy.type: RollingUpdate"
		singly     = rolling + " with maxSurge: 0 and maxUnavailable: 1"
		full       = "no room for another pod"
	)
	apart := func(label, app string) string {
		return "affinity: {podAntiAffinity: {" + required + ": [{topologyKey: " + label + ", labelSelector: {matchLabels: {app: " + app + "}}}]}},"
	}
	pods := func(spec, pod, container string) string { return manifest("Deployment", "a", spec, pod, container) }
	scaled := func(kind, limits string) string {
		return pods("", "", "") + "--- {kind: " + kind + ", metadata: {name: a}, spec: {scaleTargetRef: {name: a}, " + limits + "}}\n"
	}
	for name, c := range map[string]struct{ manifests, want string }{
		"free":                   {pods(one, "", ""), "replicas: 2; " + rolling},
		"pinned":                 {pods(one, onNode, ""), "replicas: 2; " + rolling},
		"apart from others":      {pods(one, onNode+apart(hostLabel, "b"), ""), "replicas: 2; " + rolling},
		"host port":              {pods(one, "", hostPort), "replicas: 2"},
		"host ports":             {pods(three, "", hostPort), "replicas: 4; " + singly},
		"one in each zone":       {pods(three, apart(zoneLabels[0], "a"), ""), "replicas: 4; " + singly},
		"one on each node":       {pods(one, inZone+apart(hostLabel, "a"), ""), "replicas: 2"},
		"fills its node":         {pods(one, onNode, hostPort), full},
		"network of its node":    {pods(one, onNode+"hostNetwork: true,", "ports: [{containerPort: 80}],"), full},
		"fills its zone":         {pods(one, inZone+apart(zoneLabels[0], "a"), ""), ""},
		"OpenShift":              {manifest("DeploymentConfig", "a", one, "", ""), "replicas: 2"},
		"autoscaler with room":   {scaled("HorizontalPodAutoscaler", "maxReplicas: 2"), "minReplicas: 2"},
		"autoscaler at its most": {scaled("HorizontalPodAutoscaler", "maxReplicas: 1"), "minReplicas: 2 and maxReplicas: 2"},
		"KEDA":                   {scaled("ScaledObject", "maxReplicaCount: 1"), "minReplicaCount: 2 and maxReplicaCount: 2"},
	} {
		s, _ := serviceIn(t, c.manifests, "a")
		var got []string
		for _, setting := range append([]*topology.Setting{s.Setting}, s.Remedies...) {
			if setting != nil && (setting.Change == model.OneMore || setting.Change == model.NoDowntime) {
				got = append(got, setting.Text)
			}
		}
		if strings.Join(got, "; ") != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
