package kubernetes

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"nines/cmd/internal/importer/topology"
)

// serviceIn returns the named service of the manifests in text, and the claims of their questions.
func serviceIn(t *testing.T, text, name string) (s *topology.Service, claims string) {
	t.Helper()
	top, problems := Decode(topology.File{Name: "a.yaml", Data: []byte(text)})
	if top == nil || top.Find(name) == nil {
		t.Fatalf("no %s in %s: %v", name, text, problems)
	}
	for _, q := range top.Questions {
		claims += q.Subject + "\n"
	}
	return top.Find(name), claims
}

func running(image, text string) string { return strings.ReplaceAll(text, "example/app", image) }

// TestTCPProbes checks which probes detect a hang, and that the fix gives what the corrected manifest gives.
func TestTCPProbes(t *testing.T) {
	const liveness, readiness = "livenessProbe: {tcpSocket: {port: 1}, periodSeconds: 20},", "readinessProbe: {tcpSocket: {port: 1}},"
	for _, c := range []struct {
		image, probes   string
		detect, unready float64
	}{
		{image: "web", probes: liveness + readiness},
		{image: "web", probes: liveness + "readinessProbe: {grpc: {port: 1}},", unready: 30},
		{image: "web", probes: "livenessProbe: {exec: {command: [ok]}}," + readiness, detect: 30},
		{image: "postgres", probes: liveness + readiness},
		{image: "valkey", probes: liveness + readiness, detect: 60, unready: 30},
		{image: "redis", probes: liveness + readiness, detect: 60, unready: 30},
	} {
		text := running(c.image, manifest("Deployment", "a", "", "", c.probes))
		s, claims := serviceIn(t, text, "a")
		if s.Detect != c.detect || s.Unready != c.unready || claims != "" {
			t.Errorf("%+v: got %v, %v and %q", c, s.Detect, s.Unready, claims)
		}
		for _, setting := range s.Remedies {
			if !strings.Contains(setting.Text, "httpGet") {
				t.Errorf("%+v: got the fix %q", c, setting.Text)
			}
			s = s.With(setting)
		}
		if fixed, _ := serviceIn(t, strings.ReplaceAll(text, "tcpSocket", "httpGet"), "a"); s.Detect != fixed.Detect || s.Unready != fixed.Unready {
			t.Errorf("%+v: the fix gives %v and %v, want %v and %v", c, s.Detect, s.Unready, fixed.Detect, fixed.Unready)
		}
	}
}

func TestDataOnNode(t *testing.T) {
	const shared = "--- {kind: PersistentVolumeClaim, metadata: {name: c}, spec: {accessModes: [ReadWriteMany], %s}}\n" +
		"--- {kind: PersistentVolume, metadata: {name: pv}, spec: {storageClassName: manual, hostPath: {path: /mnt}}}\n"
	const claim = "persistentVolumeClaim: {claimName: c}"
	for _, c := range []struct {
		kind, image, volume, mount, pod, claim string
		want                                   bool
	}{
		{"Deployment", "postgres", "hostPath: {path: /srv/db}", "mountPath: /data", "", "", true},
		{"Deployment", "web", "hostPath: {path: /usr/local/uploads}", "mountPath: /data", "", "", true},
		{"Deployment", "web", "hostPath: {path: /usr/share/wiki/data}", "mountPath: /data", "", "", true},
		{"Deployment", "web", "hostPath: {path: /var/cache/nginx}", "mountPath: /var/cache/nginx", "", "", false},
		{"Deployment", "web", "hostPath: {path: /tmp/db}", "mountPath: /var/lib/db", "", "", true},
		{"Deployment", "postgres", "hostPath: {path: /tmp/db}", "mountPath: /data", "", "", true},
		{"Deployment", "kafka", "hostPath: {path: /srv/logs}", "mountPath: /logs", "", "", true},
		{"Deployment", "web", "hostPath: {path: /srv}", "mountPath: /tmp/work", "", "", false},
		{"Deployment", "postgres", "hostPath: {path: /srv}", "mountPath: /tmp/work", "", "", true},
		{"Deployment", "web", "hostPath: {path: /}", "mountPath: /host", "", "", false},
		{"Deployment", "web", "hostPath: {path: /srv/agent, type: Socket}", "mountPath: /agent", "", "", false},
		{"DaemonSet", "minio", "hostPath: {path: /srv}", "mountPath: /data", "", "", true},
		{"DaemonSet", "web", "hostPath: {path: /srv}", "mountPath: /data", "", "", false},
		{"Deployment", "web", "hostPath: {path: /srv}", "mountPath: /data, readOnly: true", "", "", false},
		{"Deployment", "web", "hostPath: {path: /srv}", "mountPath: /data", "nodeName: n1,", "", false},
		{"Deployment", "web", "hostPath: {path: /srv/web}", "mountPath: /app/logs", "", "", false},
		{"Deployment", "web", "hostPath: {path: /srv/logs/web}", "mountPath: /out", "", "", false},
		{"Deployment", "web", "hostPath: {path: /tmp/cache}", "mountPath: /work", "", "", false},
		{"Deployment", "web", "hostPath: {path: /mnt/ssd}", "mountPath: /app/cache", "", "", false},
		{"Deployment", "web", "hostPath: {path: /var/dumps}", "mountPath: /out", "", "", false},
		{"Deployment", "redis", "hostPath: {path: /srv/cache}", "mountPath: /data", "", "", true},
		{"StatefulSet", "postgres", "hostPath: {path: /srv/db}", "mountPath: /data", "", "", true},
		{"Deployment", "web", "hostPath: {path: /usr/local/share/ca-certificates}", "mountPath: /trust", "", "", false},
		{"Deployment", "postgres", "hostPath: {path: /usr/share/zoneinfo/UTC}", "mountPath: /etc/localtime", "", "", false},
		{"Deployment", "postgres", claim, "mountPath: /data", "", "storageClassName: manual", true},
		{"Deployment", "postgres", claim, "mountPath: /data", "", "volumeName: pv", true},
		{"Deployment", "postgres", claim, "mountPath: /data", "", "storageClassName: nfs", false},
	} {
		text := manifest(c.kind, "a", "", c.pod+"volumes: [{name: v, "+c.volume+"}],", "volumeMounts: [{name: v, "+c.mount+"}],")
		if s, _ := serviceIn(t, running(c.image, text)+fmt.Sprintf(shared, c.claim), "a"); s.Zonal != c.want || s.Stateful != c.want {
			t.Errorf("%+v: got %+v", c, s)
		}
	}
}

// Several pods of a Deployment count as stateless unless they run a store. A folder that may hold data gets a question.
func TestReplicasWithHostPath(t *testing.T) {
	for _, c := range []struct {
		kind, image, folder string
		isTied, asks        bool
	}{
		{kind: "Deployment", image: "web", folder: "/srv/files", asks: true},
		{kind: "Deployment", image: "web", folder: "/srv/cache"},
		{kind: "Deployment", image: "minio", folder: "/srv/files", isTied: true},
		{kind: "StatefulSet", image: "web", folder: "/srv/files", isTied: true},
	} {
		text := manifest(c.kind, "a", "replicas: 3,",
			"volumes: [{name: v, hostPath: {path: "+c.folder+"}}],", "volumeMounts: [{name: v, mountPath: /data}],")
		s, claims := serviceIn(t, running(c.image, text), "a")
		if s.Zonal != c.isTied || s.Stateful != c.isTied || strings.Contains(claims, "hostPath") != c.asks || !c.isTied && s.Instances != 3 {
			t.Errorf("%+v: got %+v and %q", c, s, claims)
		}
		one, _ := serviceIn(t, running(c.image, strings.Replace(text, "replicas: 3", "replicas: 1", 1)), "a")
		if one.Zonal && one.Setting != nil {
			t.Errorf("%+v: one pod with data gets the fix %q", c, one.Setting.Text)
		}
	}
}

func TestSpotNodes(t *testing.T) {
	affinity := func(terms ...string) string {
		return "affinity: {nodeAffinity: {" + required + ": {nodeSelectorTerms: [{matchExpressions: [{" +
			strings.Join(terms, "}]}, {matchExpressions: [{") + "}]}]}}},"
	}
	const karpenter = "key: karpenter.sh/capacity-type, operator: "
	const gke = "key: cloud.google.com/gke-spot, operator: "
	for pod, want := range map[string]capacity{
		"": anyCapacity,
		"nodeSelector: {eks.amazonaws.com/capacityType: SPOT},":        onSpot,
		"nodeSelector: {eks.amazonaws.com/capacityType: ON_DEMAND},":   offSpot,
		"nodeSelector: {cloud.google.com/gke-spot: 'true'},":           onSpot,
		"nodeSelector: {kubernetes.azure.com/scalesetpriority: spot},": onSpot,
		"nodeSelector: {team: spot},":                                  anyCapacity,
		"tolerations: [{" + gke + "Exists}],":                          anyCapacity,
		affinity(karpenter + "In, values: [spot, on-demand]"):          onSpot,
		affinity(karpenter + "NotIn, values: [on-demand]"):             onSpot,
		affinity(karpenter + "NotIn, values: [spot]"):                  offSpot,
		affinity(karpenter + "Exists"):                                 anyCapacity,
		affinity(karpenter + "DoesNotExist"):                           anyCapacity,
		affinity(gke + "NotIn, values: ['false']"):                     anyCapacity,
		affinity(gke + "Exists"):                                       onSpot,
		affinity(gke + "DoesNotExist"):                                 offSpot,
		affinity(gke+"DoesNotExist", gke+"Exists"):                     onSpot,
		affinity(gke+"DoesNotExist", "key: disk, operator: Exists"):    anyCapacity,

		"nodeSelector: {karpenter.sh/capacity-type: on-demand}," + affinity(karpenter+"In, values: [spot, on-demand]"): offSpot,
	} {
		operated := "{apiVersion: postgresql.cnpg.io/v1, kind: Cluster, metadata: {name: a}, spec: {" + pod + "}}"
		for _, text := range []string{manifest("Deployment", "a", "", pod, ""), operated} {
			if s, claims := serviceIn(t, text, "a"); s.Spot != (want == onSpot) || s.AvoidsSpot != (want == offSpot) || s.Spot && claims != "" {
				t.Errorf("%s: got %+v and %q", text, s, claims)
			}
		}
	}
}

func TestProxyOfRoute(t *testing.T) {
	proxy := func(name, image string) string {
		text := running(image, manifest("Deployment", name, "", "", ""))
		return strings.Replace(text, "spec: {selector:", "spec: {type: LoadBalancer, selector:", 1)
	}
	const api = "--- {apiVersion: gateway.networking.k8s.io/v1, "
	const route = api + "kind: HTTPRoute, metadata: {name: r}, spec: {parentRefs: [{name: door}], rules: [{backendRefs: [{name: web}]}]}}\n"
	gateway := func(class string) string {
		return route + api + "kind: Gateway, metadata: {name: door}, spec: {gatewayClassName: " + class + "}}\n"
	}
	const class = api + "kind: GatewayClass, metadata: {name: public}, spec: {controllerName: konghq.com/kic-gateway-controller}}\n"
	const istio = "--- {apiVersion: networking.istio.io/v1, kind: VirtualService, metadata: {name: r}, " +
		"spec: {gateways: [door], http: [{route: [{destination: {host: web}}]}]}}\n"
	both := proxy("a", "traefik") + proxy("b", "kong")
	owned := strings.Replace(proxy("a", "envoy"), "labels: {", "labels: {gateway.networking.k8s.io/gateway-name: door, ", 1)
	onNodePort := func(text string) string { return strings.Replace(text, "LoadBalancer", "NodePort", 1) }
	const ingress = "--- {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: r}, " +
		"spec: {defaultBackend: {service: {name: web}}}}\n"
	const ingressRoute = "--- {apiVersion: traefik.io/v1alpha1, kind: IngressRoute, metadata: {name: r}, " +
		"spec: {routes: [{services: [{name: web}]}]}}\n"
	alsoInMesh := strings.Replace(gateway("gke-l7-rilb"), "parentRefs: [", "parentRefs: [{kind: Service, name: web}, ", 1)
	const selecting = "--- {apiVersion: networking.istio.io/v1, kind: Gateway, metadata: {name: door, namespace: edge}, " +
		"spec: {selector: {istio: public}}}\n"
	public := strings.Replace(proxy("a", "auto"), "labels: {", "labels: {istio: public, ", 1)
	elsewhere := strings.Replace(route, "{name: door}", "{name: door, namespace: edge}", 1)
	eastWest := proxy("istio-eastwestgateway", "auto")
	for text, want := range map[string]string{
		public + eastWest + selecting + istio:                                                    "a",
		public + eastWest + selecting + strings.Replace(istio, "[door]", "[mesh, edge/door]", 1): "a",
		eastWest + selecting + istio:                                                             "",

		onNodePort(proxy("a", "traefik")) + gateway("traefik"): "a",
		onNodePort(proxy("a", "traefik")) + ingress:            "",
		onNodePort(proxy("a", "traefik")) + ingressRoute:       "",
		onNodePort(both) + ingress:                             "b",

		proxy("a", "traefik") + elsewhere:             "a?",
		onNodePort(proxy("a", "traefik")) + elsewhere: "",
		onNodePort(proxy("a", "traefik")) + route:     "a?",
		owned + elsewhere:                             "a",

		proxy("a", "traefik") + alsoInMesh:                        "",
		proxy("a", "kong") + proxy("b", "kong") + gateway("kong"): "a? b?",

		both + gateway("traefik"):                      "a",
		both + gateway("public") + class:               "b",
		both + gateway("gke-l7-rilb"):                  "",
		both + route:                                   "a? b?",
		proxy("a", "traefik") + route:                  "a?",
		proxy("a", "ingress-nginx/controller") + route: "",
		proxy("a", "nginx") + gateway("nginx"):         "",
		owned + gateway("any"):                         "a",

		proxy("istio-ingressgateway", "auto") + proxy("a", "istio/example") + istio: "istio-ingressgateway",
	} {
		web, _ := serviceIn(t, text+manifest("Deployment", "web", "", "", ""), "web")
		var got []string
		for _, c := range web.Calls {
			got = append(got, c.To+map[bool]string{true: "?"}[c.Doubt != ""])
		}
		if strings.Join(got, " ") != want || web.Behind != (want != "") {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

// TestSpares checks how many pods count and how many must be up. A pod that does not count gets a question, and no fix
// adds another.
func TestSpares(t *testing.T) {
	resource := func(version, kind, spec string) string {
		return fmt.Sprintf("--- {apiVersion: %s/v1, kind: %s, metadata: {name: a}, spec: {%s}}\n", version, kind, spec)
	}
	postgres := func(instances int, synchronous string) string {
		return resource("postgresql.cnpg.io", "Cluster", fmt.Sprintf("instances: %d, postgresql: {synchronous: {%s}}", instances, synchronous))
	}
	patroni := func(settings string) string {
		return resource("acid.zalan.do", "postgresql", "numberOfInstances: 2, patroni: {synchronous_mode: true, "+settings+"}")
	}
	search := func(sets string) string {
		return resource("elasticsearch.k8s.elastic.co", "Elasticsearch", "nodeSets: ["+sets+"]")
	}
	const masters = "{count: 3, config: {node.roles: [master]}}, "
	versions := resource("networking.istio.io", "DestinationRule", "host: a, subsets: [{name: v1, labels: {v: v1}}, {name: v2, labels: {v: v2}}]") +
		"--- {apiVersion: v1, kind: Service, metadata: {name: a}, spec: {selector: {app: a}}}\n"
	for name, replicas := range map[string]int{"v1": 3, "v2": 2} {
		versions += fmt.Sprintf("--- {kind: Deployment, metadata: {name: %[1]s}, spec: {replicas: %d, "+
			"template: {metadata: {labels: {app: a, v: %[1]s}}, spec: {containers: [{image: a}]}}}}\n", name, replicas)
	}
	routes := func(list string) string {
		list = strings.NewReplacer("v1", "destination: {host: a, subset: v1}", "v2", "destination: {host: a, subset: v2}").Replace(list)
		return versions + resource("networking.istio.io", "VirtualService", "http: ["+list+"]")
	}
	caller := strings.Replace(manifest("Deployment", "b", "", "", "env: [{name: API_URL, value: 'http://a'}],"),
		"spec: {selector:", "spec: {type: LoadBalancer, selector:", 1)
	local := func(more string) string {
		return strings.Replace(manifest("Deployment", "a", "replicas: 3,", "", ""), "spec: {selector:", "spec: {"+more+", selector:", 1)
	}
	for _, c := range []struct {
		text                         string
		instances, needed, uncounted int
	}{
		{postgres(2, "number: 1"), 2, 2, 0},
		{postgres(1, "number: 1"), 1, 0, 0},
		{postgres(2, "number: 2"), 2, 2, 0},
		{postgres(4, "number: 2"), 4, 3, 0},
		{postgres(2, "number: 1, dataDurability: preferred"), 2, 0, 0},
		{patroni("synchronous_mode_strict: true"), 2, 2, 0},
		{patroni(""), 2, 0, 0},
		{search("{count: 3}"), 3, 0, 0},
		{search("{count: 1}, {count: 2, config: {node: {roles: [data]}}}"), 1, 0, 2},
		{search("{count: 1}, {count: 2, config: {node.master: false}}"), 1, 0, 2},
		{search(masters + "{count: 4, config: {node.roles: [data_hot]}}"), 3, 0, 4},
		{search(masters + "{count: 1, config: {node.roles: [data]}}"), 1, 0, 3},
		{search("{count: 2}, {count: 1}"), 3, 0, 0},
		{search("{count: 2, config: {node.roles: [master]}}, {count: 1, config: {node.roles: [data]}}"), 2, 0, 1},
		{search("{count: 5, config: {node.roles: [master]}}, {count: 2, config: {node.roles: [data]}}"), 3, 0, 4},
		{strings.Replace(routes("{route: [{v1}]}"), "labels: {v: v1}", "labels: {app: a}", 1), 5, 0, 0},
		{routes("{route: [{v2, weight: 10}, {v1, weight: 90}]}"), 3, 0, 2},
		{routes("{route: [{v2, weight: 50}, {v1, weight: 50}]}"), 2, 0, 3},
		{routes("{route: [{destination: {host: a}}]}"), 5, 0, 0},
		{routes("{route: [{v1}]}"), 3, 0, 2},
		{routes("{route: [{v1, weight: 90}, {v2, weight: 10}]}"), 3, 0, 2},
		{routes("{route: [{v1, weight: 50}, {v2, weight: 50}]}"), 2, 0, 3},
		{routes("{match: [{headers: {user: {exact: me}}}], route: [{v2}]}, {route: [{v1}]}"), 3, 0, 2},
		{routes("{match: [{queryParams: {beta: {exact: me}}}], route: [{v2}]}, {route: [{v1}]}"), 3, 0, 2},
		{routes("{match: [{sourceLabels: {app: tester}}, {sourceNamespace: test}], route: [{v2}]}, {route: [{v1}]}"), 3, 0, 2},
		{routes("{match: [{sourceLabels: {app: tester}}, {uri: {prefix: /new}}], route: [{v2}]}, {route: [{v1}]}"), 2, 0, 3},
		{routes("{match: [{sourceLabels: {app: web}}], route: [{v2}]}"), 2, 0, 3},
		{routes("{match: [{uri: {prefix: /new}}], route: [{v2}]}, {route: [{v1}]}"), 2, 0, 3},
		{local("internalTrafficPolicy: Local, type: LoadBalancer") + caller, 1, 0, 2},
		{running("traefik", local("internalTrafficPolicy: Local, type: LoadBalancer")) + caller, 3, 0, 0},
		{local("internalTrafficPolicy: Cluster"), 3, 0, 0},
		{local("internalTrafficPolicy: Local"), 1, 0, 2},
		{local("internalTrafficPolicy: Local, type: LoadBalancer"), 3, 0, 0},
	} {
		s, claims := serviceIn(t, c.text, "a")
		isRight := s.Instances == c.instances && s.Needed == c.needed && s.Uncounted == c.uncounted
		if !isRight || (claims != "") != (c.uncounted > 0) || c.uncounted > 0 && s.Setting != nil {
			t.Errorf("%+v: got %+v and %q", c, s, claims)
		}
	}
}

// A policy for the whole namespace can restore a doubtful call, but neither adds nor removes one by itself.
func TestPoliciesAddUp(t *testing.T) {
	const shared = "envFrom: [{configMapRef: {name: common}}],"
	pods := "{kind: ConfigMap, metadata: {name: common}, data: {STORE_URL: 'postgres://db/shop', API_URL: 'http://api'}}\n" +
		manifest("Deployment", "api", "", "", shared) + manifest("Deployment", "worker", "", "", shared) +
		running("postgres", manifest("Deployment", "db", "", "", ""))
	policy := func(name, subject, peer string) string {
		return fmt.Sprintf("--- {kind: NetworkPolicy, metadata: {name: %s}, spec: {podSelector: {%s}, ingress: [{from: [{podSelector: {%s}}]}]}}\n",
			name, subject, peer)
	}
	const api, worker = "matchLabels: {app: api}", "matchLabels: {app: worker}"
	forWorker := policy("db", "matchLabels: {app: db}", worker)
	without, _ := serviceIn(t, pods, "api")
	for policies, hasCall := range map[string]bool{
		forWorker:                         false,
		forWorker + policy("all", "", ""): true,
		forWorker + policy("all", "matchLabels: {}", api):  true,
		forWorker + policy("all", "", worker):              false,
		forWorker + policy("b", "matchLabels: {b: b}", ""): false,
		policy("all", "", worker):                          true,
	} {
		if s, _ := serviceIn(t, pods+policies, "api"); reflect.DeepEqual(s.Calls, without.Calls) != hasCall {
			t.Errorf("%s: got %+v", policies, s.Calls)
		}
	}
}

// The one pod that counts has no spread, and is down during a deploy if its workload stops it first.
func TestOnlyPodThatCounts(t *testing.T) {
	for kind, isRecreated := range map[string]bool{"Deployment": false, "StatefulSet": true} {
		text := strings.Replace(manifest(kind, "a", "replicas: 3,", "", ""),
			"spec: {selector:", "spec: {internalTrafficPolicy: Local, selector:", 1)
		s, claims := serviceIn(t, text, "a")
		if s.Spread != topology.Anywhere || s.Recreated != isRecreated || !strings.Contains(claims, "as 1 of its 3 pods") {
			t.Errorf("%s: got %+v and %q", kind, s, claims)
		}
	}
}

func TestRemarks(t *testing.T) {
	const (
		mount  = "volumeMounts: [{name: v, mountPath: /data}],"
		folder = "volumes: [{name: v, hostPath: {path: /srv}}],"
		volume = "volumes: [{name: v, persistentVolumeClaim: {claimName: c}}],"
		claim  = "--- {kind: PersistentVolumeClaim, metadata: {name: c}, spec: {accessModes: [ReadWriteOnce], volumeName: pv}}\n"
		local  = "--- {kind: PersistentVolume, metadata: {name: pv}, spec: {local: {path: /mnt}}}\n"
		spot   = "nodeSelector: {karpenter.sh/capacity-type: spot},"
	)
	for _, c := range []struct{ spec, pod, container, others, want string }{
		{},
		{pod: spot, want: "it selects spot nodes"},
		{pod: folder, container: mount, want: "its data is in a hostPath, which stays on one node"},
		{pod: spot, container: "livenessProbe: {tcpSocket: {port: 1}},",
			want: "it selects spot nodes; a tcpSocket probe does not detect a hang"},
		{"replicas: 2,", volume, mount, claim, "pods that share a ReadWriteOnce claim share a node, and count as one"},
		{"replicas: 2,", volume, mount, claim + local, "pods that share a folder of one node count as one"},
	} {
		if s, _ := serviceIn(t, manifest("Deployment", "a", c.spec, c.pod, c.container)+c.others, "a"); s.Remark != c.want {
			t.Errorf("%+v: got %q", c, s.Remark)
		}
	}
}

// A hostPath gets no question if the pods are tied to a node or a zone anyway, or are left out.
func TestNoQuestionAboutHostPath(t *testing.T) {
	const folder = "volumes: [{name: v, hostPath: {path: /srv}}"
	for _, c := range []struct{ image, pod string }{
		{"web", "nodeName: n1," + folder + "],"},
		{"web", folder + ", {name: w, persistentVolumeClaim: {claimName: c}}],"},
		{"grafana", folder + "],"},
	} {
		text := running(c.image, manifest("Deployment", "a", "replicas: 3,", c.pod, "volumeMounts: [{name: v, mountPath: /data}],"))
		if _, claims := serviceIn(t, text+manifest("Deployment", "b", "", "", ""), "b"); strings.Contains(claims, "hostPath") {
			t.Errorf("%+v: got %q", c, claims)
		}
	}
}

// Of the workloads behind one Service, the slowest probe counts. A fix names a file only if that has them all.
func TestPoolInTwoFiles(t *testing.T) {
	file := func(name string, period int) topology.File {
		text := manifest("Deployment", name, "", "nodeSelector: {topology.kubernetes.io/zone: z},",
			fmt.Sprintf("livenessProbe: {grpc: {port: 1}, periodSeconds: %d},", period))
		text = strings.NewReplacer("app: b", "app: a", "Service, metadata: {name: b}", "Secret, metadata: {name: b}").Replace(text)
		return topology.File{Name: name + ".yaml", Data: []byte(text)}
	}
	for _, periods := range [][2]int{{5, 20}, {20, 5}} {
		top, _ := Decode(file("a", periods[0]), file("b", periods[1]))
		if s := top.Find("a"); s.Detect != 3*20 || len(s.Remedies) != 1 || s.Remedies[0].File != "" {
			t.Errorf("%v: got %+v", periods, s)
		}
	}
}
