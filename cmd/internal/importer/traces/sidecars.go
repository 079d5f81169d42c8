package traces

import (
	"bytes"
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

// joinSidecars gives each sidecar the name of its application, if that sends spans too. It reports whether there is one.
func (s *spanStore) joinSidecars() (hasJoined bool) {
	if s.sidecars == nil {
		return false
	}
	isSidecar := map[string]bool{}
	applications := map[string][]string{} // the identities with each name
	isSeen := make([]bool, len(s.names))
	for x := range s.all {
		if isSeen[x.service] {
			continue
		}
		isSeen[x.service] = true
		id := s.names[x.service]
		if name, _ := splitIdentity(id); s.sidecars[x.service] {
			isSidecar[id] = true
		} else if !slices.Contains(applications[name], id) {
			applications[name] = append(applications[name], id)
		}
	}
	for i, id := range s.names {
		long, _ := splitIdentity(id)
		name, namespace, hasNamespace := strings.Cut(long, ".")
		if !isSidecar[id] || !hasNamespace {
			continue
		}
		if candidates := applications[name]; len(candidates) == 1 {
			s.names[i] = candidates[0]
		} else if slices.Contains(candidates, identity(name, namespace)) {
			s.names[i] = identity(name, namespace)
		}
		hasJoined = hasJoined || s.names[i] != id
	}
	return hasJoined
}
