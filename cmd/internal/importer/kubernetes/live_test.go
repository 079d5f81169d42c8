package kubernetes

import (
	"strings"
	"testing"
)

// What a cluster adds to the manifests changes neither the replicas nor the questions.
func TestExportOfACluster(t *testing.T) {
	const certificate = "volumes: [{name: api, projected: {sources: [{configMap: {name: kube-root-ca.crt}}]}}],"
	pod := func(owner string) string {
		return "--- {apiVersion: v1, kind: Pod, metadata: {name: web-5f-x, labels: {app: web, pod-template-hash: 5f}, " +
			"ownerReferences: [{kind: ReplicaSet, name: " + owner + "}]}, spec: {containers: [{name: main, image: example/app}]}}\n"
	}
	plain := manifest("Deployment", "web", "", "", "")
	_, want := serviceIn(t, plain, "web")
	for _, export := range []string{plain + pod("web-5f"), manifest("Deployment", "web", "", certificate, "")} {
		if s, claims := serviceIn(t, export, "web"); s.Instances != 1 || claims != want {
			t.Errorf("%s\ngives %d pods and the questions %q", export, s.Instances, claims)
		}
	}
	if s, _ := serviceIn(t, plain+pod("canary-5f"), "web"); s.Instances != 2 {
		t.Errorf("the pod of another Deployment gives %d pods", s.Instances)
	}
}

// The pods of a StatefulSet are no missing hosts, but a pod beyond its replicas is.
func TestOwnPods(t *testing.T) {
	for hosts, want := range map[string]int{"keeper-0,keeper-1,keeper-2": 0, "keeper-0,keeper-3": 1, "keeper-0,other-0": 1} {
		text := manifest("StatefulSet", "keeper", "replicas: 3,", "", `env: [{name: ENSEMBLE_SERVERS, value: "`+hosts+`"}],`)
		if s, _ := serviceIn(t, text, "keeper"); len(s.Calls) != want {
			t.Errorf("%s gives the calls %+v", hosts, s.Calls)
		}
	}
}

// A Gateway of Istio has its own proxy, unless its addresses name another. Without one, there is a question.
func TestProxyOfAGateway(t *testing.T) {
	proxy := func(name string) string {
		return strings.Replace(manifest("Deployment", name, "", "", ""), "spec: {selector", "spec: {type: LoadBalancer, selector", 1)
	}
	for _, c := range []struct{ addresses, others, want string }{
		{"", "", ""},
		{"", proxy("istio-ingressgateway"), ""},
		{"{value: istio-ingressgateway}", proxy("istio-ingressgateway"), "istio-ingressgateway"},
		{"", proxy("istio-ingressgateway") + proxy("public-istio"), "public-istio"},
		{"", manifest("Deployment", "public-istio", "", "", ""), "public-istio"},
	} {
		text := manifest("Deployment", "web", "", "", "") + c.others +
			"--- {kind: Gateway, metadata: {name: public}, spec: {gatewayClassName: istio, addresses: [" + c.addresses + "]}}\n" +
			"--- {kind: HTTPRoute, metadata: {name: web}, spec: {parentRefs: [{name: public}], rules: [{backendRefs: [{name: web}]}]}}\n"
		s, claims := serviceIn(t, text, "web")
		got := ""
		for _, call := range s.Calls {
			got += call.To
		}
		if got != c.want || strings.Contains(claims, "Gateway public") != (c.want == "") {
			t.Errorf("%s\ngives the proxy %q and the questions %q", text, got, claims)
		}
	}
}
