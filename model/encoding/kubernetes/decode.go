package kubernetes

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"nines/model"
	"nines/model/encoding/topology"
	"nines/model/encoding/yaml"
)

// An object is a resource of the cluster.
type object struct {
	*yaml.Node
	kind, group     string // the group of its API: "apps"; "" for Services, Pods and what else is as old
	name, namespace string
	order           int // in the files
}

// A reference names objects, at most one in each namespace.
type reference struct{ kind, name string }

type decoder struct {
	yaml.Reader
	topology  topology.Topology
	objects   []object
	known     map[reference][]object
	twice     []object // that others before them have the name of
	workloads []*workload
	byOrder   map[int]*workload
	labels    map[string]bool // keys of those that their pods have
	byLabel   map[label][]*workload
	services  map[string][]*service // by name
	operated  []*service            // custom resources that others call by their name and something behind it
	outside   map[string][]*pool    // by host
	pools     []*pool
	names     map[string]*pool
	configs   map[int]*config // by the order of their objects
	unseen    []unseen
	steps     int

	compose bool // there is a file with services, as of compose
}

// maxSteps bounds the pairs of objects that are compared.
const maxSteps = 1_000_000

// spend counts steps and says whether there are any left.
func (d *decoder) spend(at model.Pos, steps int) bool {
	if d.steps += steps; d.steps > maxSteps && !d.Failed {
		d.Report(model.Error, "E133", at, "Import one application at a time.",
			"The manifests have too many objects that refer to each other.")
	}
	return d.steps <= maxSteps
}

// Decode reads the manifests of a system. The topology is nil if a diagnostic is an error.
func Decode(files ...topology.File) (*topology.Topology, []model.Diagnostic) {
	d := &decoder{known: map[reference][]object{}, byOrder: map[int]*workload{}, labels: map[string]bool{}, byLabel: map[label][]*workload{},
		services: map[string][]*service{}, outside: map[string][]*pool{}, names: map[string]*pool{}, configs: map[int]*config{}}
	d.topology.Platform = topology.Kubernetes
	if d.sources(files) {
		return nil, d.Diagnostics
	}
	for _, f := range files {
		for _, document := range d.Read(f.Name, f.Data) {
			d.object(document)
		}
	}
	if len(d.twice) > 0 && !d.Failed {
		first := d.twice[0]
		others := ""
		if more := len(d.twice) - 1; more > 0 {
			others = fmt.Sprintf(" (%d duplicates in all)", more+1)
		}
		d.Report(model.Warning, "W162", first.Pos(), "Import the manifests of only one environment.",
			"%s %s is defined more than once%s. Only the first definition is used.", first.kind, first.name, others)
	}
	for _, step := range []func(){d.findWorkloads, d.keepPlatform, d.findPools, d.readBudgets, d.findEntries, d.findCalls, d.readPolicies, d.reportUnseen, d.finish} {
		if d.Failed {
			return nil, d.Diagnostics
		}
		step()
	}
	if len(d.topology.Services) == 0 && !d.Failed {
		at := model.Pos{}
		if len(files) > 0 {
			at.File = files[0].Name
		}
		help := "Import files with Deployments, StatefulSets or Pods, such as the output of `kubectl get all -o yaml`."
		what := "The manifests contain no workload that serves requests"
		var kinds []string
		for _, o := range d.objects {
			if !slices.Contains(kinds, o.kind) {
				kinds = append(kinds, o.kind)
			}
		}
		switch {
		case d.compose:
			help = "If this is a Compose file, use `nines import compose`."
		case kinds == nil:
			what += ". No document has a `kind`"
		default:
			what += ". They only have these kinds: " + strings.Join(kinds, ", ")
		}
		d.Report(model.Error, "E133", at, help, "%.300s.", what)
	}
	if d.Failed {
		return nil, d.Diagnostics
	}
	return &d.topology, d.Diagnostics
}

// sources refuses those of Helm, whose templates are no YAML.
func (d *decoder) sources(files []topology.File) bool {
	for _, f := range files {
		if folder, name := filepath.Split(f.Name); name == "Chart.yaml" {
			d.Report(model.Error, "E133", model.Pos{File: f.Name, Line: 1, Column: 1},
				"Run `helm template "+filepath.Clean(folder)+" | nines import kubernetes -`.",
				"This is a Helm chart, which must be rendered before it can be imported.")
			break // the charts in it are rendered with it
		}
	}
	return d.Failed
}

// object keeps one, or those of a list.
func (d *decoder) object(n *yaml.Node) {
	built := strings.HasPrefix(filepath.Base(n.Pos().File), "kustomization.y") // where group and kind may be left out
	if n.IsMap() && !n.Get("kind").IsText() && built && changes(n) {
		d.toBuild(n)
		return
	}
	if !n.IsMap() || !n.Get("kind").IsText() {
		d.compose = d.compose || n.IsMap() && n.Get("services").IsMap()
		return // the values of a chart, or a file of another tool
	}
	if items := n.Get("items"); items.IsList() {
		for _, item := range items.Items() {
			d.object(item)
		}
		return
	}
	o := object{Node: n, order: len(d.objects), kind: n.Get("kind").Text(), name: n.Get("metadata", "name").Text(), namespace: n.Get("metadata", "namespace").Text()}
	o.group, _, _ = strings.Cut(n.Get("apiVersion").Text(), "/")
	if o.group == "v1" {
		o.group = ""
	}
	if o.group == "kustomize.config.k8s.io" && changes(n) {
		d.toBuild(n)
		return
	}
	if o.name == "" {
		o.name = strings.TrimSuffix(n.Get("metadata", "generateName").Text(), "-")
	}
	if strings.ContainsFunc(o.name, func(c rune) bool {
		return !unicode.IsLetter(c) && !unicode.IsDigit(c) && !strings.ContainsRune("-_.:", c)
	}) {
		d.Report(model.Error, "E133", n.Get("metadata", "name").Pos(),
			"Use only letters, digits, dashes and dots, as in `shop-cart`.", "%.60q is not a valid object name.", o.name)
		return
	}
	r := reference{o.kind, o.name}
	if !d.spend(o.Pos(), len(d.known[r])/100) {
		return
	}
	for _, before := range d.known[r] {
		if before.namespace == o.namespace && before.group == o.group && n.Get("metadata", "name") != nil {
			d.twice = append(d.twice, o)
			return
		}
	}
	d.known[r] = append(d.known[r], o)
	d.objects = append(d.objects, o)
}

// toBuild refuses a kustomization that says how manifests are changed.
func (d *decoder) toBuild(n *yaml.Node) {
	folder := filepath.Dir(n.Pos().File)
	d.Report(model.Error, "E133", n.Pos(), "Run `kustomize build "+folder+" | nines import kubernetes -`.",
		"This kustomization must be built before it can be imported, because it changes manifests or includes others.")
}

// changes says whether a kustomization does more than to list files that are read as well.
func changes(kustomization *yaml.Node) bool {
	harmless := strings.Fields("apiVersion kind metadata resources namespace labels commonLabels commonAnnotations images buildMetadata sortOptions")
	for key, value := range kustomization.Entries() {
		if !slices.Contains(harmless, key.Text()) {
			return true
		}
		if key.Text() == "resources" {
			for _, item := range value.Items() {
				if extension := filepath.Ext(item.Text()); extension != ".yaml" && extension != ".yml" && extension != ".json" || strings.Contains(item.Text(), "/") {
					return true
				}
			}
		}
	}
	return false
}

// of lists the objects of some kinds.
func (d *decoder) of(kinds ...string) []object {
	var list []object
	for _, o := range d.objects {
		if slices.Contains(kinds, o.kind) {
			list = append(list, o)
		}
	}
	return list
}

// find looks up an object as seen from a namespace. A file may leave open in which one it is: that is
// the one that it is applied to.
func (d *decoder) find(kind, name, namespace string) (best object, found bool) {
	for _, o := range d.known[reference{kind, name}] {
		if o.namespace == namespace {
			return o, true
		}
		if !found && (o.namespace == "" || namespace == "") {
			best, found = o, true
		}
	}
	return best, found
}
