package generate

import (
	"strings"
	"testing"

	"nines/cmd/internal/importer/topology"
	"nines/model"
)

// A draft that gets plain values for other defaults still gets the params whose ranges matter most.
func TestEssentialParams(t *testing.T) {
	d := NewDrafter(&topology.Topology{Platform: topology.Kubernetes})
	d.Declared["crash"] = "param"
	for name, want := range map[string]string{"managed": "managed", "reclaimed": "reclaimed", "noticed": "30m"} {
		if got := d.Param(name); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

// A handwritten model gets no param at all, and a name that is taken is not declared again.
func TestPlainValues(t *testing.T) {
	for name, declared := range map[string]map[string]string{
		"handwritten": {},
		"taken":       {"crash": "param", "reclaimed": "service"},
	} {
		d := NewDrafter(&topology.Topology{Platform: topology.Kubernetes})
		d.Declared = declared
		if got := d.Param("reclaimed"); got != "90d" || d.Params != nil {
			t.Errorf("%s: got %q, with the params %v", name, got, d.Params)
		}
	}
}

// TestSpotFailures checks where the loss of spot capacity counts: for each pod, for all that may share a node, and as a failover.
func TestSpotFailures(t *testing.T) {
	for i, c := range []struct {
		service           topology.Service
		common, failovers bool
	}{
		{service: topology.Service{Instances: 2}},
		{service: topology.Service{Instances: 2, Spot: true}, common: true},
		{service: topology.Service{Instances: 1, Spot: true}},
		{service: topology.Service{Instances: 2, Spot: true, Spread: topology.OverHosts}},
		{service: topology.Service{Instances: 2, Spread: topology.OverHosts, Agreement: topology.Primary}},
		{service: topology.Service{Instances: 2, Spot: true, Spread: topology.OverHosts, Agreement: topology.Primary}, failovers: true},
	} {
		const taken = "fails every reclaimed "
		d := NewDrafter(&topology.Topology{Platform: topology.Kubernetes})
		d.CanAddParams = true
		s := &c.service
		name, common, failovers := d.InstanceComponent(s), d.CommonFailures(s), d.Failovers(s)
		if strings.HasPrefix(name, "pod-spot") != s.Spot || strings.Contains(d.Declarations(), taken) != s.Spot {
			t.Errorf("row %d: got %s in\n%s", i, name, d.Declarations())
		}
		if strings.Contains(common, taken+"/ together") != c.common || strings.Contains(failovers, taken) != c.failovers {
			t.Errorf("row %d: got\n%s%s", i, common, failovers)
		}
		// The failures of ordinary nodes remain.
		if c.common && !strings.Contains(common, "every node") || c.failovers && !strings.Contains(failovers, "every node") {
			t.Errorf("row %d: got only\n%s%s", i, common, failovers)
		}
	}
}

// TestPatches checks which settings become advice, and the file that each names.
func TestPatches(t *testing.T) {
	for _, c := range []struct {
		instances  int
		change     model.Change
		file, want string // want is "" if there is no advice
	}{
		{instances: 2, change: model.OneMore, file: "k8s/web.yaml", want: "more; web.yaml; one_more"},
		{instances: 2, change: model.OneMore, file: "-", want: "more; ; one_more"},
		{instances: 2, change: model.OneMore, want: "more; ; one_more"},
		{instances: 3, change: model.OneMore},
		{instances: 3, change: model.SpreadOut, want: "runs pod x 3 -> runs pod x 4"},
	} {
		setting := &topology.Setting{Text: "more", File: c.file, Change: c.change, Apply: func(s *topology.Service) { s.Instances++ }}
		web := topology.Service{Name: "web", Instances: c.instances, Detect: 30, Setting: setting}
		got := ""
		for _, p := range NewDrafter(&topology.Topology{Platform: topology.Kubernetes, Services: []topology.Service{web}}).patches() {
			got += p.Comment()
		}
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

// A cluster keeps the form that it has in the model, so that its advice still applies.
func TestWrappedQuorumStays(t *testing.T) {
	for declared, want := range map[string]string{"": "quorum etcd {", "quorum": "quorum etcd-members {"} {
		d := NewDrafter(&topology.Topology{Platform: topology.Compose})
		d.called["etcd"] = true
		d.Declared["etcd-members"] = declared
		if got := d.Declaration(&topology.Service{Name: "etcd", Instances: 3, Agreement: topology.Majority}); !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
