package traces

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"strings"

	"nines/cmd/internal/importer/topology"
)

// This file joins the spans of Istio's sidecars with those of their applications.

// noteSidecar records a service such as "cart.shop", if its span x comes from a proxy of Istio.
func (s *spanStore) noteSidecar(service int32, x *span) {
	const tag = "istio.canonical_service"
	name := s.names[service] // "" if it comes after the spans
	if s.sidecars[service] || name != "" && !strings.Contains(name, ".") {
		return
	}
	raw := x.Tags
	if raw == nil {
		raw = x.Attributes
	}
	// Decoding the tags is slow, so look at their bytes first.
	if !bytes.Contains(raw, []byte(tag)) && !bytes.Contains(raw, []byte("sidecar~")) {
		return
	}
	if found := readTags(raw, tag); found[tag] != "" || strings.HasPrefix(found["node_id"], "sidecar~") {
		if s.sidecars == nil {
			s.sidecars = map[int32]bool{}
		}
		s.sidecars[service] = true
	}
}

// A link is the span of a sidecar, and a span that may come from its application.
type link struct{ sidecar, application *spanRecord }

// links yields the links of all spans. A sidecar passes what it receives to its application, and sends only for that.
// An application that ignores the sidecar's trace headers answers the same call as the sidecar. The store must be sorted.
func (s *spanStore) links(yield func(link) bool) {
	isSidecar := func(x *spanRecord) bool { return x != nil && s.sidecars[x.service] }
	receivers := map[uint64]*spanRecord{} // by the ID of a call: the span of the sidecar that got it
	for x := range s.all {
		if parent := s.parentOf(x); isSidecar(x) && x.kind == server && parent != nil {
			receivers[parent.id] = x
			if caller := s.parentOf(parent); isSidecar(parent) && caller != nil {
				receivers[caller.id] = x
			}
		}
	}
	for x := range s.all {
		var l link
		switch parent := s.parentOf(x); {
		case parent == nil:
		case isSidecar(x):
			if x.kind.sends() && !isSidecar(parent) {
				l = link{sidecar: x, application: parent}
			}
		case isSidecar(parent) && !parent.kind.sends():
			l = link{sidecar: parent, application: x}
		case x.kind == server && parent.kind.sends():
			l = link{sidecar: receivers[parent.id], application: x}
		}
		if l.sidecar != nil && !yield(l) {
			return
		}
	}
}

// A mesh says what the spans show about the sidecars. All its names are identities.
type mesh struct {
	joined   map[string]string // by sidecar: the application that it counts for
	doubtful map[string]string // by sidecar that stays a service: another service that may be its application
}

// joinSidecars gives each sidecar the name of its application. That takes a link and a matching name, because other
// namespaces can have the name too, and an application without spans can send calls past its sidecar.
func (s *spanStore) joinSidecars() mesh {
	if s.sidecars == nil {
		return mesh{}
	}
	s.sortByID()
	m := mesh{joined: map[string]string{}, doubtful: map[string]string{}}
	var own []link
	hasSidecar := map[string]bool{}
	for l := range s.links {
		sidecar, application := s.names[l.sidecar.service], s.names[l.application.service]
		if name, _ := splitIdentity(application); strings.HasPrefix(sidecar, name+".") {
			m.joined[sidecar] = application
			hasSidecar[application] = true
			own = append(own, l)
		} else if l.application.kind == server && !l.sidecar.kind.sends() {
			m.doubtful[sidecar] = application
		}
	}
	for _, l := range own {
		l.countOnce()
	}
	lone := map[string]string{} // by name: an application without a sidecar
	for x := range s.all {
		if id := s.names[x.service]; !s.sidecars[x.service] && !hasSidecar[id] {
			name, _ := splitIdentity(id)
			lone[name] = id
		}
	}
	for i, id := range s.names {
		if name, _, hasNamespace := strings.Cut(id, "."); hasNamespace && s.sidecars[int32(i)] && lone[name] != "" {
			m.doubtful[id] = lone[name]
		}
		s.names[i] = cmp.Or(m.joined[id], id)
	}
	maps.DeleteFunc(m.doubtful, func(sidecar, application string) bool { return m.joined[sidecar] != "" || hasSidecar[application] })
	return m
}

// countOnce changes the spans of l, so that they show one call. The spans must be sorted again afterward.
func (l link) countOnce() {
	sidecar, application := l.sidecar, l.application
	if !sidecar.kind.sends() {
		application.parent = sidecar.id
		if application.id == sidecar.id { // Zipkin's tracers can share an ID.
			application.id = noID
		}
	} else if application.hasPeer() {
		if !sidecar.hasPeer() {
			sidecar.label = application.label
		}
		sidecar.toStore = application.toStore
		application.label = noPeer
	}
}

// addSidecars lists the joined sidecars in t, and asks about the others. short is the result of shortNames.
func (r *decoder) addSidecars(t *topology.Topology, short map[string]string) {
	nameOf := func(id string) string { return cmp.Or(short[r.serviceNames[id]], r.serviceNames[id]) }
	sidecarsOf := map[string][]string{} // by application
	for _, id := range slices.Sorted(maps.Keys(r.mesh.joined)) {
		sidecar, _ := splitIdentity(id)
		application := nameOf(r.mesh.joined[id])
		t.Sidecars = append(t.Sidecars, sidecar)
		sidecarsOf[application] = append(sidecarsOf[application], sidecar)
	}
	for _, s := range t.Services {
		if sidecars := sidecarsOf[s.Name]; len(sidecars) > 1 {
			t.Assume(s.Name, s.Name+" is one service, although it has the sidecars "+strings.Join(sidecars, " and "),
				"give its spans a `service.namespace`, and import them into a new file.")
		}
	}
	for _, id := range slices.Sorted(maps.Keys(r.mesh.doubtful)) {
		sidecar, application := nameOf(id), nameOf(r.mesh.doubtful[id])
		if sidecar != application && t.Find(sidecar) != nil && t.Find(application) != nil {
			t.Assume(sidecar, sidecar+" is a service of its own, and not the sidecar of "+application,
				"let "+application+" take its place in all dependencies, and delete it.")
		}
	}
}
