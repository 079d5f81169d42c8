// Package backstage reads the catalogue of Backstage: which components a team has, and what they
// depend on. Its files, catalog-info.yaml, have an entity in each document:
//
//	Component  a service, unless it is a library or the like
//	Resource   what others run, as a database
//	API        what components provide and consume, so that one calls the other
//	System     the title, if there is one
//
// Nothing is said of how many instances there are, nor where.
package backstage

import (
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"nines/model"
	"nines/model/encoding/topology"
	"nines/model/encoding/yaml"
)

type decoder struct {
	yaml.Reader
	entities  []entity
	index     map[string]int      // by reference
	providers map[string][]string // names of components, by the API that they provide
}

// An entity is one of the catalogue.
type entity struct {
	*yaml.Node
	kind, namespace, name string
}

// silent are types of components that answer no request.
var silent = strings.Fields("library documentation tool template")

// Decode reads the files of a catalogue. The topology is nil if a diagnostic is an error.
func Decode(files ...topology.File) (*topology.Topology, []model.Diagnostic) {
	r := &decoder{index: map[string]int{}, providers: map[string][]string{}}
	for _, f := range files {
		for _, document := range r.Read(f.Name, f.Data) {
			r.entity(document)
		}
	}
	t := &topology.Topology{Platform: topology.Catalogue}
	var systems []string
	for i := range r.entities {
		e := &r.entities[i]
		about := e.Get("spec", "type").Text()
		switch {
		case e.kind == "system":
			systems = append(systems, e.title())
		case e.kind == "component" && slices.Contains(silent, about):
			t.LeftOut = append(t.LeftOut, topology.LeftOut{Name: e.name, Why: about})
		case e.kind == "component", e.kind == "resource":
			t.Services = append(t.Services, r.service(e))
		}
	}
	if len(systems) == 1 {
		t.Title = systems[0]
	}
	if len(t.Services) == 0 && !r.Failed {
		at := model.Pos{}
		if len(files) > 0 {
			at.File = files[0].Name
		}
		r.Report(model.Error, "E143", at, "Import your catalog-info.yaml files, or the folder that contains them.",
			"There is nothing to import: the files define no Backstage service or resource.")
	}
	if r.Failed {
		return nil, r.Diagnostics
	}
	t.AdoptStores()
	return t, r.Diagnostics
}

// entity keeps one, unless the document is of another tool.
func (r *decoder) entity(n *yaml.Node) {
	if !n.IsMap() || !strings.HasPrefix(n.Get("apiVersion").Text(), "backstage.io/") {
		return
	}
	e := entity{Node: n, kind: strings.ToLower(strings.Trim(norm.NFKC.String(n.Get("kind").Text()), " .")), namespace: "default", name: n.Get("metadata", "name").Text()}
	if namespace := n.Get("metadata", "namespace"); namespace != nil {
		e.namespace = strings.ToLower(namespace.Text())
	}
	if e.name == "" {
		r.Report(model.Warning, "W167", n.Pos(), "Give it a `metadata.name`.", "This entity was skipped, because it has no name.")
		return
	}
	if _, twice := r.index[e.reference()]; twice {
		r.Report(model.Warning, "W167", n.Pos(), "Rename or remove one of the two.",
			"The entity %.60q was skipped, because an earlier entity has the same name.", e.name)
		return
	}
	r.index[e.reference()] = len(r.entities)
	r.entities = append(r.entities, e)
	for _, api := range n.Get("spec", "providesApis").Items() {
		to := referenceOf(api.Text(), "api", e.namespace)
		r.providers[to] = append(r.providers[to], e.name)
	}
}

func (e *entity) reference() string {
	return e.kind + ":" + e.namespace + "/" + strings.ToLower(e.name)
}

// referenceOf is a text like component:default/cart, of which the beginning may be left out.
func referenceOf(text, kind, namespace string) string {
	if before, after, found := strings.Cut(text, ":"); found {
		kind, text = before, after
	}
	if before, after, found := strings.Cut(text, "/"); found {
		namespace, text = before, after
	}
	return strings.ToLower(kind + ":" + namespace + "/" + text)
}

func (e *entity) title() string {
	if title := e.Get("metadata", "title").Text(); title != "" {
		return title
	}
	return e.name
}

// service is what an entity says of itself and of its calls.
func (r *decoder) service(e *entity) topology.Service {
	s := topology.Service{Name: e.name, Title: topology.SoftwareOf(e.name, "").Title, Pos: e.Pos()}
	if e.kind == "resource" {
		s.External, s.Remark = true, "a Resource in the Backstage catalog"
	}
	called := map[string]bool{e.name: true}
	call := func(to string, source string, at model.Pos) {
		if !called[to] {
			called[to] = true
			s.Calls = append(s.Calls, topology.Call{To: to, Source: source, Pos: at})
		}
	}
	for _, on := range e.Get("spec", "dependsOn").Items() {
		to := referenceOf(on.Text(), "component", e.namespace)
		if i, known := r.index[to]; !known {
			call(to[strings.LastIndexByte(to, '/')+1:], "dependsOn", on.Pos())
		} else if other := &r.entities[i]; (other.kind == "component" || other.kind == "resource") && !slices.Contains(silent, other.Get("spec", "type").Text()) {
			call(other.name, "dependsOn", on.Pos())
		}
	}
	for _, api := range e.Get("spec", "consumesApis").Items() {
		to := referenceOf(api.Text(), "api", e.namespace)
		for _, provider := range r.providers[to] {
			call(provider, "consumesApis", api.Pos())
		}
		if r.providers[to] == nil {
			call(to[strings.LastIndexByte(to, '/')+1:], "consumesApis", api.Pos())
		}
	}
	return s
}
