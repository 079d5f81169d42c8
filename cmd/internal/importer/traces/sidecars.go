package traces

import (
	"bytes"
	"maps"
	"slices"
	"strings"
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

// joinSidecars gives each sidecar the name of its application, if that sends spans too. It returns their former names.
// A name alone does not show the application, because other namespaces can have it too.
func (s *spanStore) joinSidecars() (joined []string) {
	if s.sidecars == nil {
		return nil
	}
	s.sortByID()
	isSidecar, isApplication := map[string]bool{}, map[string]bool{} // by identity
	sidecarsOf := map[string][]string{}                              // by the identity of an application
	pair := func(sidecar, application *spanRecord) {
		id, own := s.names[sidecar.service], s.names[application.service]
		name, _ := splitIdentity(own)
		if strings.HasPrefix(id, name+".") && !slices.Contains(sidecarsOf[own], id) {
			sidecarsOf[own] = append(sidecarsOf[own], id)
		}
	}
	for x := range s.all {
		if s.sidecars[x.service] {
			isSidecar[s.names[x.service]] = true
		} else {
			isApplication[s.names[x.service]] = true
		}
		if x.parent == noID {
			continue
		}
		// A sidecar passes what it receives to its application, and sends only for that.
		for _, parent := range s.withID(x.parent) {
			if s.sidecars[parent.service] && !s.sidecars[x.service] && !parent.kind.sends() {
				pair(&parent, x)
			} else if s.sidecars[x.service] && !s.sidecars[parent.service] && x.kind.sends() {
				pair(x, &parent)
			}
		}
	}
	applicationOf := map[string]string{}
	for _, application := range slices.Sorted(maps.Keys(sidecarsOf)) {
		if sidecars := sidecarsOf[application]; len(sidecars) == 1 {
			applicationOf[sidecars[0]] = application
		}
	}
	for i, id := range s.names {
		long, _ := splitIdentity(id)
		name, namespace, hasNamespace := strings.Cut(long, ".")
		if !isSidecar[id] || !hasNamespace {
			continue
		}
		if isApplication[identity(name, namespace)] {
			s.names[i] = identity(name, namespace)
		} else if application := applicationOf[id]; application != "" {
			s.names[i] = application
		}
		if s.names[i] != id && !slices.Contains(joined, long) {
			joined = append(joined, long)
		}
	}
	slices.Sort(joined)
	return joined
}
