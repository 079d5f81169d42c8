package kubernetes

import (
	"strings"
	"testing"

	"nines/model/encoding/topology"
)

// runs is a Deployment, with more of its specification and of that of its pods.
func runs(name, spec, container string) string {
	return "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: " + name + "}\nspec: {" + spec + "selector: {matchLabels: {app: " + name + "}}, template: {metadata: {labels: {app: " + name +
		"}}, spec: {containers: [{name: " + name + ", image: x/" + name + container + "}]}}}\n---\napiVersion: v1\nkind: Service\nmetadata: {name: " + name + "}\nspec: {selector: {app: " + name + "}}\n---\n"
}

// What people and their tools write, and what the cluster makes of it.
func TestManifests(t *testing.T) {
	route := "apiVersion: gateway.networking.k8s.io/v1\nkind: HTTPRoute\nmetadata: {name: r, namespace: edge}\nspec: {parentRefs: [{PARENT}], rules: [{backendRefs: [{name: shop, namespace: prod}]}]}\n---\n"
	shop := strings.ReplaceAll(runs("shop", "", ""), "{name: shop}\n", "{name: shop, namespace: prod}\n")
	tests := []struct{ name, text, want string }{
		{"a store elsewhere", runs("orders", "", ", env: [{name: DB_URL, value: 'jdbc:mysql://orders-mysql.shop.svc.cluster.local:3306/x'}, {name: QUEUE, value: 'amqp://queue.shop:5672'}, {name: PAY_URL, value: 'http://pay'}]"),
			"orders x1\n  orders-mysql by DB_URL\n  queue by QUEUE\n  pay by PAY_URL?\norders-mysql x1, is MySQL, external true, remark not in the Kubernetes manifests, so it is assumed to be a managed service\nqueue x1, is RabbitMQ, external true, remark not in the Kubernetes manifests, so it is assumed to be a managed service\n"},
		{"settings that a program asks for", "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: gateway}\ndata: {a.yaml: 'uri: http://orders:8080'}\n---\n" + runs("gateway", "", "") + runs("orders", "", ""),
			"gateway x1\n  orders by a.yaml?\norders x1\n"},
		{"a store that nobody calls", runs("geo", "", "") + strings.ReplaceAll(runs("mongodb-geo", "", ""), "x/mongodb-geo", "mongo") + runs("db", "", ""),
			"geo x1\n  mongodb-geo by name?\nmongodb-geo x1, is MongoDB, remark no volume, so its data is lost when the container restarts\ndb x1, remark no volume, so its data is lost when the container restarts\n"},
		{"Strimzi", "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaNodePool\nmetadata: {name: broker, labels: {strimzi.io/cluster: my}}\nspec: {replicas: 3, roles: [broker]}\n---\n" +
			"apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaNodePool\nmetadata: {name: controller, labels: {strimzi.io/cluster: my}}\nspec: {replicas: 5, roles: [controller]}\n---\n" +
			"apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: my}\nspec: {kafka: {version: 4.0.0}}",
			"my x3, is Kafka, stateful true, zonal true, detect 30, agreement 1\n"},
		{"a route into another namespace", strings.Replace(route, "PARENT", "name: public", 1) + shop, "shop x1, entry HTTPRoute r\n"},
		{"a route of the mesh", strings.Replace(route, "PARENT", "kind: Service, name: shop", 1) + shop, "shop x1\n"},
		{"switched off", runs("old", "replicas: 0, ", "") + "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: old}\nspec: {scaleTargetRef: {kind: Deployment, name: old}, minReplicas: 2}\n---\n" + runs("new", "", ""),
			"new x1\nwithout old: scaled to 0 replicas\n"},
		{"a bare pod", "apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec: {restartPolicy: Never, containers: [{name: c, image: x/web}]}", "web x1, stays down true\n"},
		{"all ended before new ones start", runs("web", "replicas: 3, strategy: {type: Recreate}, ", ""), "web x3, recreated true\n"},
		{"spread without a selector", strings.Replace(runs("web", "replicas: 3, ", ""), "spec: {containers", "spec: {topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}], containers", 1), "web x3\n"},
		{"spread over all pods", strings.Replace(runs("web", "replicas: 3, ", ""), "spec: {containers", "spec: {topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone, labelSelector: {}}], containers", 1), "web x3, spread over zones\n"},
		{"the platform", strings.ReplaceAll(runs("coredns", "", ""), "{name: coredns}\n", "{name: coredns, namespace: kube-system}\n") + strings.ReplaceAll(runs("istiod", "", ""), "{name: istiod}\n", "{name: istiod, namespace: istio-system}\n") + runs("web", "", ""),
			"web x1\nwithout coredns: cluster infrastructure\nwithout istiod: cluster infrastructure\n"},
		{"the platform alone", strings.ReplaceAll(runs("coredns", "", ""), "{name: coredns}\n", "{name: coredns, namespace: kube-system}\n") + runs("redis", "", ""),
			"coredns x1\nredis x1, is Redis, remark no volume, so its data is lost when the container restarts\n"},
	}
	for _, test := range tests {
		top, list := Decode(topology.File{Name: "k8s.yaml", Data: []byte(test.text)})
		if got := summary(top, list); got != test.want {
			t.Errorf("%s: got\n%s\nwant\n%s", test.name, got, test.want)
		} else if top.Services[0].Alone != (test.name == "a bare pod") {
			t.Errorf("%s: alone is %v", test.name, top.Services[0].Alone)
		}
	}
	_, list := Decode(topology.File{Name: "deploy/kustomization.yaml", Data: []byte("resources: [all.yaml]\nreplicas: [{name: web, count: 5}]\n")}, topology.File{Name: "deploy/all.yaml", Data: []byte(runs("web", "", ""))})
	if len(list) != 1 || !strings.HasPrefix(list[0].Help, "Run `kustomize build deploy") {
		t.Errorf("a kustomization: %v", list)
	}
}
